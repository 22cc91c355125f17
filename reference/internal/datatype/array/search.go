package array

import (
	"bytes"
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/ere"
	"github.com/clusterspec/clusterspec/reference/glob"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// arraySearchCommands list existing elements in a range of indexes.
var arraySearchCommands = []engine.Command{
	{
		Name: "arscan", Arity: -4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of values in the range",
		Summary: "Returns the values in a range with their indexes", Run: arscan,
	},
	{
		Name: "argrep", Arity: -6, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of values in the range",
		Summary: "Returns the indexes of values in a range that match texts or patterns", Run: argrep,
	},
	{
		Name: "arop", Arity: -5, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "array", Since: "8.8.0", Complexity: "O(N) in the number of values in the range",
		Summary: "Returns the sum, minimum, maximum, count or bitwise combination of the values in a range", Run: arop,
	},
}

// positiveLimitArg parses a maximum number of results.
func positiveLimitArg(c *engine.Call, i int) (n int64, ok bool) {
	if n, ok = c.IntArg(i); ok && n <= 0 {
		c.Error("ERR LIMIT must be positive")
		return 0, false
	}
	return n, ok
}

// foundValue is an element with its index.
type foundValue struct {
	index uint64
	value []byte
}

// replyFound replies with indexes, or with pairs of index and value.
func replyFound(c *engine.Call, found []foundValue, withValues bool) {
	c.Reply.Array(len(found))
	for _, f := range found {
		if withValues {
			c.Reply.Array(2)
		}
		unsigned(c, f.index)
		if withValues {
			c.Reply.Bulk(f.value)
		}
	}
}

// findIn returns at most limit elements of a range that match.
func findIn(a *keyspace.Array, from, to uint64, limit int64, wanted func([]byte) bool) (found []foundValue) {
	if a == nil {
		return nil
	}
	for index, value := range a.Range(from, to) {
		if !wanted(value) {
			continue
		}
		found = append(found, foundValue{index, value})
		if int64(len(found)) == limit {
			break
		}
	}
	return found
}

func arscan(c *engine.Call) {
	from, to, ok := rangeArgs(c)
	if !ok {
		return
	}
	limit := int64(math.MaxInt64)
	switch {
	case len(c.Args) == 4:
	case len(c.Args) != 6:
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return
	case !engine.Is(c.Args[4], "LIMIT"):
		c.Error(engine.ErrSyntax)
		return
	default:
		if limit, ok = positiveLimitArg(c, 5); !ok {
			return
		}
	}
	if a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1]); ok {
		replyFound(c, findIn(a, from, to, limit, func([]byte) bool { return true }), true)
	}
}

// grepOptions are the options of ARGREP after its range.
type grepOptions struct {
	tests      []grepTest
	all        bool // all tests must match, not just one
	withValues bool
	foldCase   bool
	limit      int64
}

// grepTest is a condition of ARGREP.
type grepTest struct {
	word, pattern []byte
	holds         func(value []byte) bool
}

// The limits of ARGREP.
const (
	grepTestsMax   = 250
	grepPatternMax = 2048 // length of a regular expression in bytes
)

func isGrepTest(word []byte) bool {
	return engine.Is(word, "EXACT") || engine.Is(word, "MATCH") || engine.Is(word, "GLOB") || engine.Is(word, "RE")
}

// parse parses the options, or replies with an error.
func (o *grepOptions) parse(c *engine.Call) (ok bool) {
	o.limit = math.MaxInt64
	for i := 4; i < len(c.Args); i++ {
		word, more := c.Args[i], i+1 < len(c.Args)
		switch {
		case isGrepTest(word) && more:
			i++
			switch {
			case len(o.tests) == grepTestsMax:
				c.Error(fmt.Sprintf("ERR too many predicates, maximum is %d", grepTestsMax))
				return false
			case engine.Is(word, "RE") && len(c.Args[i]) > grepPatternMax:
				c.Error(fmt.Sprintf("ERR regular expression is too long, maximum is %d bytes", grepPatternMax))
				return false
			}
			o.tests = append(o.tests, grepTest{word: word, pattern: c.Args[i]})
		case engine.Is(word, "LIMIT") && more:
			i++
			if o.limit, ok = positiveLimitArg(c, i); !ok {
				return false
			}
		case engine.Is(word, "WITHVALUES"):
			o.withValues = true
		case engine.Is(word, "NOCASE"):
			o.foldCase = true
		case engine.Is(word, "AND"), engine.Is(word, "OR"):
			o.all = engine.Is(word, "AND")
		default:
			c.Error(engine.ErrSyntax)
			return false
		}
	}
	if len(o.tests) == 0 {
		c.Error(engine.ErrSyntax)
		return false
	}
	for i := range o.tests {
		if problem := o.tests[i].prepare(o.foldCase); problem != "" {
			c.Error(problem)
			return false
		}
	}
	return true
}

// prepare sets the match function, or returns what is wrong with the pattern.
func (t *grepTest) prepare(foldCase bool) (problem string) {
	pattern := t.pattern
	switch {
	case engine.Is(t.word, "GLOB"):
		t.holds = func(value []byte) bool { return glob.Match(pattern, value, foldCase) }
	case engine.Is(t.word, "RE"):
		if len(pattern) == 0 {
			return "ERR regular expression is empty"
		}
		r, err := ere.Compile(pattern, foldCase)
		switch {
		case err != nil:
			return "ERR invalid regular expression: " + err.Error()
		case r.References:
			return "ERR regular expression backreferences are not supported"
		}
		t.holds = r.Match
	default:
		compare := bytes.Equal
		if engine.Is(t.word, "MATCH") {
			compare = bytes.Contains
		}
		t.holds = func(value []byte) bool { return compare(value, pattern) }
		if foldCase {
			pattern = lowered(pattern)
			t.holds = func(value []byte) bool { return compare(lowered(value), pattern) }
		}
	}
	return ""
}

// lowered converts ASCII letters to lower case.
func lowered(word []byte) []byte {
	lower := make([]byte, len(word))
	for i, b := range word {
		lower[i] = engine.ToLower(b)
	}
	return lower
}

// holds reports whether a value matches.
func (o *grepOptions) holds(value []byte) bool {
	for i := range o.tests {
		if o.tests[i].holds(value) != o.all {
			return !o.all
		}
	}
	return o.all
}

// grepBound parses a bound of ARGREP: an index, - for the first, or + for the last.
func grepBound(c *engine.Call, i int) (index uint64, isLast, ok bool) {
	switch string(c.Args[i]) {
	case "-":
		return 0, false, true
	case "+":
		return 0, true, true
	}
	index, ok = indexArg(c, i)
	return index, false, ok
}

func argrep(c *engine.Call) {
	from, fromLast, ok := grepBound(c, 2)
	if !ok {
		return
	}
	to, toLast, ok := grepBound(c, 3)
	if !ok {
		return
	}
	var o grepOptions
	if !o.parse(c) {
		return
	}
	a, ok := engine.ReadObject[keyspace.Array](c, c.Args[1])
	if !ok {
		return
	}
	if a != nil && fromLast {
		from = a.Span() - 1
	}
	if a != nil && toLast {
		to = a.Span() - 1
	}
	replyFound(c, findIn(a, from, to, o.limit, o.holds), o.withValues)
}
