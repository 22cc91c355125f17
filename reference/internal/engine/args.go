package engine

import (
	"fmt"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Is compares a word with an option, ignoring case.
func Is(word []byte, option string) bool {
	if len(word) != len(option) {
		return false
	}
	for i, b := range word {
		if ToLower(b) != ToLower(option[i]) {
			return false
		}
	}
	return true
}

// ToLower converts an ASCII letter to lower case.
func ToLower(b byte) byte {
	if 'A' <= b && b <= 'Z' {
		return b + 'a' - 'A'
	}
	return b
}

// IntArg parses an argument as a 64-bit integer, or replies with an error.
func (c *Call) IntArg(i int) (int64, bool) { return c.IntArgOr(i, ErrNotInteger) }

// IntArgOr is IntArg with another error reply.
func (c *Call) IntArgOr(i int, problem string) (int64, bool) {
	n, ok := resp.ParseInt(c.Args[i])
	if !ok {
		c.Error(problem)
	}
	return n, ok
}

// RangeArg parses an argument as an integer from least to most. Otherwise it replies with problem or, if that is empty,
// with a default error.
func (c *Call) RangeArg(i int, least, most int64, problem string) (int64, bool) {
	n, ok := resp.ParseInt(c.Args[i])
	switch {
	case ok && least <= n && n <= most:
		return n, true
	case problem != "":
		c.Error(problem)
	case !ok:
		c.Error(ErrNotInteger)
	default:
		c.Error(fmt.Sprintf("ERR value is out of range, value must between %d and %d", least, most))
	}
	return 0, false
}

// CountArg parses an argument as a count of 0 or more.
func (c *Call) CountArg(i int) (int64, bool) {
	return c.RangeArg(i, 0, math.MaxInt64, "ERR value is out of range, must be positive")
}

// TimeoutArg parses an argument as a timeout in milliseconds and returns its deadline (mono), or 0 for 0.
func (c *Call) TimeoutArg(i int) (clock.Millis, bool) {
	n, ok := c.IntArgOr(i, "ERR timeout is not an integer or out of range")
	switch {
	case !ok:
		return 0, false
	case n == 0:
		return 0, true
	case n < 0:
		c.Error("ERR timeout is negative")
		return 0, false
	case n > math.MaxInt64-int64(c.Now.Mono):
		c.Error("ERR timeout is out of range")
		return 0, false
	}
	return c.Now.Mono + clock.Millis(n), true
}

// dbArg parses a database number, or replies with an error.
func (c *Call) dbArg(i int) (int64, bool) {
	n, ok := c.int32Arg(i)
	limit := c.databaseCount()
	if c.isSingle() {
		limit = c.Config.Int("databases") // a cluster reports databases other than 0 with another error
	}
	if ok && (n < 0 || n >= limit) {
		c.Error(errNoDatabase)
		return 0, false
	}
	return n, ok
}

// int32Arg parses an argument as a C int, or replies with an error.
func (c *Call) int32Arg(i int) (int64, bool) { return c.int32ArgOr(i, ErrNotInteger) }

// int32ArgOr is int32Arg with another error reply.
func (c *Call) int32ArgOr(i int, problem string) (int64, bool) {
	n, ok := resp.ParseInt(c.Args[i])
	if !ok {
		c.Error(problem)
		return 0, false
	}
	if n < math.MinInt32 || n > math.MaxInt32 {
		c.Error("ERR value is out of range, value must between " + strconv.Itoa(math.MinInt32) + " and " +
			strconv.Itoa(math.MaxInt32))
		return 0, false
	}
	return n, true
}
