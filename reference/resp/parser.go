package resp

import (
	"bytes"
	"math"
	"slices"
)

// Parser parses the requests of a client: arrays of bulk strings (multibulk), or lines of words (inline).
//
// It does not copy data, and its memory depends on the received data, not on announced lengths.
type Parser struct {
	Limits Limits

	args [][]byte // last result of Next

	// Progress in an incomplete request at the start of the buffer.
	scanned int   // bytes of the last line that were already searched for its end
	at      int   // position of the next header line or argument
	missing int   // missing arguments; 0: their number was not parsed yet
	need    int   // length of the next argument including CRLF; 0: not parsed yet
	lengths []int // lengths of arguments parsed by earlier calls
}

// idleArgsMax is the capacity for arguments that an idle parser keeps.
const idleArgsMax = 64

// Next parses the request at the start of buf; n is its length. If it is 0, the request is incomplete: call Next again
// with the same data and more after it. The buffer may have moved. Data is not scanned twice.
//
// The arguments are parts of buf, except in inline requests with quotes, and the slice is reused by the next call. A
// request without arguments (an empty line, *0, *-1) has n > 0; Redis ignores it. err is a *ProtocolError with the text
// of Redis, or ErrQueryBytes; the parser cannot be used after that.
func (p *Parser) Next(buf []byte) (args [][]byte, n int, err error) {
	p.args, n, err = p.AppendNext(p.args[:0], buf)
	if n == 0 {
		p.rest()
	}
	return p.args, n, err
}

// Reset discards the progress in an incomplete request, so that it can be parsed again from its start.
func (p *Parser) Reset() {
	p.scanned, p.at, p.missing, p.need, p.lengths = 0, 0, 0, 0, p.lengths[:0]
}

// Missing returns the number of missing bytes of an incomplete argument, if buf had n bytes from the start of the
// request in the last call of Next or AppendNext; 0 if there is none.
func (p *Parser) Missing(n int) int { return max(0, p.at+p.need-n) }

// Parsed returns how many bytes of an incomplete request do not have to be parsed again.
func (p *Parser) Parsed() int { return p.at }

// rest is called before waiting for more data. It drops references to old buffers.
func (p *Parser) rest() {
	if cap(p.args) > idleArgsMax {
		p.args = nil
	}
	clear(p.args[:cap(p.args)])
}

// AppendNext is Next for batches of requests: it appends the arguments to a slice of the caller. They are valid as long
// as buf.
//
// Errors depend only on the data. In Redis they also depend on packets: it accepts a line longer than InlineBytes if it
// is complete when it is first read.
func (p *Parser) AppendNext(dst [][]byte, buf []byte) (_ [][]byte, n int, err error) {
	if len(buf) == 0 {
		return dst, 0, nil
	}
	buf = clip(buf, p.Limits.QueryBytes)
	if p.at > len(buf) {
		return dst, 0, ErrQueryBytes // the limit was lowered during a request
	}
	if buf[0] == '*' {
		dst, n, err = p.multibulk(dst, buf)
	} else {
		dst, n, err = p.inline(dst, buf)
	}
	if n == 0 && err == nil && len(buf) > p.Limits.QueryBytes {
		err = ErrQueryBytes
	}
	return dst, n, err
}

// inline parses an inline request (processInlineBuffer).
func (p *Parser) inline(dst [][]byte, buf []byte) (_ [][]byte, n int, err error) {
	newline, err := p.lineEnd(buf, '\n', errInlineBytes)
	if newline < 0 {
		return dst, 0, err
	}
	p.scanned = 0
	words, ok := appendWords(dst, bytes.TrimSuffix(buf[:newline], []byte{'\r'}))
	if !ok {
		return dst, 0, errQuotes
	}
	return words, newline + 1, nil
}

// multibulk parses an array of bulk strings (processMultibulkBuffer). As in Redis, only the first byte of a CRLF is
// checked.
func (p *Parser) multibulk(dst [][]byte, buf []byte) (_ [][]byte, n int, err error) {
	at, missing, need, first := p.at, p.missing, p.need, len(dst)
	if missing == 0 {
		missing, at = shortNumber(buf, '*')
		if at == 0 || missing > min(p.Limits.MultibulkCount, unauthenticatedCountMax) {
			missing, at, err = p.count(buf)
		}
		if at > 0 {
			p.scanned = 0
		}
		if missing == 0 {
			return dst, at, err
		}
		dst = slices.Grow(dst, min(missing, (len(buf)-at)/len("$0\r\n\r\n")))
	}
	for ; missing > 0; missing-- {
		if need == 0 {
			length, used := shortNumber(buf[at:], '$')
			if used == 0 || length > p.Limits.BulkBytes {
				if length, used, err = p.bulkLength(buf[at:]); err != nil {
					return dst[:first], 0, err
				}
				if used == 0 {
					break
				}
			}
			p.scanned = 0
			at += used
			need = length + len("\r\n")
		}
		if len(buf)-at < need {
			break
		}
		end := at + need - len("\r\n")
		dst = append(dst, buf[at:end:end])
		at += need
		need = 0
	}
	if missing > 0 {
		p.at, p.missing, p.need = at, missing, need
		p.addLengths(dst[first:])
		return dst[:first], 0, nil
	}
	if p.at > 0 {
		dst = p.gather(dst, first, buf)
	}
	return dst, at, nil
}

// shortNumber is a fast path for header lines with one to three digits. used is 0 if the line has another form or is
// incomplete. Such numbers are never above unauthenticatedBulkBytesMax.
func shortNumber(buf []byte, kind byte) (n, used int) {
	const longest = "$123\r\n"
	if len(buf) < len(longest) || buf[0] != kind {
		return 0, 0
	}
	first, second, third := buf[1]-'0', buf[2]-'0', buf[3]-'0'
	switch {
	case first > 9:
		return 0, 0
	case buf[2] == '\r':
		return int(first), len("$1\r\n")
	case first == 0 || second > 9:
		return 0, 0
	case buf[3] == '\r':
		return int(first)*10 + int(second), len("$12\r\n")
	case third <= 9 && buf[4] == '\r':
		return int(first)*100 + int(second)*10 + int(third), len("$123\r\n")
	}
	return 0, 0
}

// count parses the line "*count". used is 0 if it is incomplete.
func (p *Parser) count(buf []byte) (count, used int, err error) {
	end, err := p.headerEnd(buf, errCountBytes)
	if end < 0 {
		return 0, 0, err
	}
	n, ok := ParseInt(buf[1:end])
	if !ok || n > int64(p.Limits.MultibulkCount) {
		return 0, 0, errCount
	}
	if !p.Limits.Authenticated && n > unauthenticatedCountMax {
		return 0, 0, errCountUnauthenticated
	}
	return int(max(n, 0)), end + len("\r\n"), nil
}

// bulkLength parses the line "$length". used is 0 if it is incomplete.
func (p *Parser) bulkLength(buf []byte) (length, used int, err error) {
	end, err := p.headerEnd(buf, errLengthBytes)
	if end < 0 {
		return 0, 0, err
	}
	if buf[0] != '$' {
		return 0, 0, errExpectedBulk(buf[0])
	}
	n, ok := ParseInt(buf[1:end])
	if !ok || n < 0 || n > int64(min(p.Limits.BulkBytes, math.MaxInt-len("\r\n"))) {
		return 0, 0, errLength
	}
	if !p.Limits.Authenticated && n > unauthenticatedBulkBytesMax {
		return 0, 0, errLengthUnauthenticated
	}
	return int(n), end + len("\r\n"), nil
}

// headerEnd returns the position of the CR of the header line at the start of buf, or -1 if it or the next byte is
// missing.
func (p *Parser) headerEnd(buf []byte, tooLong error) (int, error) {
	end, err := p.lineEnd(buf, '\r', tooLong)
	if end+1 >= len(buf) {
		return -1, nil
	}
	return end, err
}

// lineEnd returns the end of the line at the start of buf, or -1. Redis uses strchr, which stops at a NUL: such a line
// never ends, and becomes an error when it is too long.
func (p *Parser) lineEnd(buf []byte, end byte, tooLong error) (int, error) {
	line := clip(buf, p.Limits.InlineBytes)
	p.scanned = min(p.scanned, len(line))
	fresh := line[p.scanned:]
	found := bytes.IndexByte(fresh, end)
	if found >= 0 {
		fresh = fresh[:found]
	}
	nul := bytes.IndexByte(fresh, 0)
	switch {
	case nul >= 0:
		p.scanned += nul
	case found >= 0:
		p.scanned += found
		return p.scanned, nil
	default:
		p.scanned = len(line)
	}
	if len(line) > p.Limits.InlineBytes {
		return -1, tooLong
	}
	return -1, nil
}

// clip truncates b to one byte above a limit, which is enough to detect that it is exceeded.
func clip(b []byte, limit int) []byte {
	if len(b)-1 > limit {
		return b[:limit+1]
	}
	return b
}

// addLengths stores the lengths of the arguments of this call, because the buffer may move before the next one.
func (p *Parser) addLengths(args [][]byte) {
	for _, arg := range args {
		p.lengths = append(p.lengths, len(arg))
	}
}

// gather completes a request that took several calls: it replaces dst[first:], the arguments of the last call, by all
// of them. As lengths have a unique format (ParseInt), the positions of arguments follow from their lengths.
func (p *Parser) gather(dst [][]byte, first int, buf []byte) [][]byte {
	p.addLengths(dst[first:])
	dst = slices.Grow(dst[:first], len(p.lengths))
	at := headerBytes(len(p.lengths))
	for _, length := range p.lengths {
		at += headerBytes(length)
		dst = append(dst, buf[at:at+length:at+length])
		at += length + len("\r\n")
	}
	p.at, p.missing, p.need = 0, 0, 0
	p.lengths = p.lengths[:0]
	if cap(p.lengths) > idleArgsMax {
		p.lengths = nil
	}
	return dst
}

// headerBytes returns the length of a header line with the number n.
func headerBytes(n int) int {
	digits := 1
	for ; n >= 10; n /= 10 {
		digits++
	}
	return digits + len("*\r\n")
}
