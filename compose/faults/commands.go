package faults

import (
	"strconv"
)

// Limits for the part of a command that is kept.
const (
	keptArgs  = 3
	keptBytes = 64   // per argument
	lineBytes = 1024 // of a length line such as "$5"
)

// commands parses a stream of requests, in pieces of any size, and reports the first arguments of each. At anything
// other than an array of bulk strings, such as an inline command, it stops parsing for good; the stream itself is not
// affected.
type commands struct {
	blind bool
	line  []byte   // the incomplete length line
	args  int      // remaining arguments of the command
	skip  int      // remaining bytes of the argument, including CRLF
	arg   []byte   // the kept part of the argument
	kept  []string // arguments so far
}

// scan parses the next piece of the stream.
func (c *commands) scan(piece []byte, seen func(args []string)) {
	for len(piece) > 0 && !c.blind {
		if c.skip > 0 {
			piece = c.take(piece, seen)
			continue
		}
		b := piece[0]
		piece = piece[1:]
		if c.line = append(c.line, b); len(c.line) > lineBytes {
			c.blind = true
		}
		if b == '\n' {
			c.length(seen)
		}
	}
}

// take consumes bytes of an argument.
func (c *commands) take(piece []byte, seen func([]string)) []byte {
	n := min(c.skip, len(piece))
	if room := keptBytes - len(c.arg); len(c.kept) < keptArgs && room > 0 {
		c.arg = append(c.arg, piece[:min(n, room)]...)
	}
	if c.skip -= n; c.skip == 0 {
		c.endArg(seen)
	}
	return piece[n:]
}

// length reads a line such as "*3" or "$5".
func (c *commands) length(seen func([]string)) {
	const lineEnd = 2
	line := c.line
	c.line = c.line[:0]
	if len(line) < 2+lineEnd {
		c.blind = true
		return
	}
	n, err := strconv.Atoi(string(line[1 : len(line)-lineEnd]))
	switch {
	case err != nil || n < 0:
		c.blind = true
	case line[0] == '*' && c.args == 0:
		c.args, c.kept = n, nil
	case line[0] == '$' && c.args > 0 && n <= maxBulk:
		c.skip = n + lineEnd
	default:
		c.blind = true
	}
}

// maxBulk is Redis's proto-max-bulk-len.
const maxBulk = 512 << 20

func (c *commands) endArg(seen func([]string)) {
	const lineEnd = "\r\n"
	if len(c.kept) < keptArgs {
		arg := string(c.arg)
		if len(arg) >= len(lineEnd) && arg[len(arg)-len(lineEnd):] == lineEnd {
			arg = arg[:len(arg)-len(lineEnd)]
		}
		c.kept = append(c.kept, arg)
	}
	c.arg = c.arg[:0]
	if c.args--; c.args == 0 {
		seen(c.kept)
	}
}
