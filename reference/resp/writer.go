// Package resp reads and writes versions 2 and 3 of RESP, the protocol between Redis and its clients.
//
// Writer appends replies to a buffer, Parser parses requests in a read buffer. They do no I/O, and do not allocate
// memory once their buffers are large enough.
package resp

import (
	"math"
	"strconv"
	"strings"
)

// Writer appends replies to Buf in the client's protocol version. The zero value writes RESP2 to an empty buffer.
//
// Array, Map, Set and Push write only a header. The elements must follow.
type Writer struct {
	Buf   []byte // the replies so far; the caller may append complete replies and remove sent ones
	Proto int    // 2 or 3, from HELLO; 0 means 2
	// Shortest writes floating-point numbers with as few digits as possible, like Redis since 7.2.
	Shortest bool
	// Grow returns Buf with room for n more bytes, for Reserve. Nil: use append.
	Grow func(buf []byte, n int) []byte
}

// Simple writes a simple string such as OK. It must not contain line breaks.
func (w *Writer) Simple(s string) {
	w.Buf = append(w.Buf, '+')
	w.Buf = append(w.Buf, s...)
	w.crlf()
}

// Error writes an error; s starts with the code, as in "ERR no such key". Line breaks are replaced by blanks
// (addReplyErrorFormat), because the text may quote arguments, which must not be able to forge replies.
func (w *Writer) Error(s string) {
	w.Buf = append(w.Buf, '-')
	if strings.IndexByte(s, '\n') < 0 && strings.IndexByte(s, '\r') < 0 {
		w.Buf = append(w.Buf, s...)
		w.crlf()
		return
	}
	from := len(w.Buf)
	w.Buf = append(w.Buf, strings.Trim(s, "\r\n")...)
	for i, c := range w.Buf[from:] {
		if c == '\r' || c == '\n' {
			w.Buf[from+i] = ' '
		}
	}
	w.crlf()
}

// Int writes an integer.
func (w *Writer) Int(n int64) { w.header(':', n) }

// Bulk writes a bulk string.
func (w *Writer) Bulk(b []byte) {
	const frame = len("$9223372036854775807\r\n\r\n")
	w.Reserve(len(b) + frame)
	w.Buf = appendBulk(w.Buf, b)
}

// Reserve makes room for n more bytes before large replies.
func (w *Writer) Reserve(n int) {
	if cap(w.Buf)-len(w.Buf) < n && w.Grow != nil {
		w.Buf = w.Grow(w.Buf, n)
	}
}

// BulkString writes a bulk string.
func (w *Writer) BulkString(s string) { w.Buf = appendBulk(w.Buf, s) }

// Null writes null; in RESP2, a null bulk string.
func (w *Writer) Null() { w.null("$-1\r\n") }

// NullArray writes null; in RESP2, a null array.
func (w *Writer) NullArray() { w.null("*-1\r\n") }

func (w *Writer) null(resp2 string) {
	if w.Proto == 3 {
		resp2 = "_\r\n"
	}
	w.Buf = append(w.Buf, resp2...)
}

// Array starts an array of n elements.
func (w *Writer) Array(n int) { w.header('*', int64(n)) }

// Map starts a map of n pairs; in RESP2, an array of 2n elements.
func (w *Writer) Map(n int) {
	if w.Proto == 3 {
		w.header('%', int64(n))
		return
	}
	w.header('*', 2*int64(n))
}

// Set starts a set of n elements; in RESP2, an array.
func (w *Writer) Set(n int) { w.aggregate('~', n) }

// Push starts a push message of n elements, such as a published message; in RESP2, an array.
func (w *Writer) Push(n int) { w.aggregate('>', n) }

// Attribute starts n pairs of attributes for the reply that follows. There are none in RESP2, so the caller must omit
// them.
func (w *Writer) Attribute(n int) { w.header('|', int64(n)) }

// BigNumber writes an integer of any length; in RESP2, a bulk string.
func (w *Writer) BigNumber(digits string) {
	if w.Proto != 3 {
		w.BulkString(digits)
		return
	}
	w.Buf = append(append(w.Buf, '('), digits...)
	w.crlf()
}

func (w *Writer) aggregate(resp3 byte, n int) {
	if w.Proto != 3 {
		resp3 = '*'
	}
	w.header(resp3, int64(n))
}

// Double writes a floating-point number, with 17 digits unless Shortest is set (addReplyDouble). In RESP2 it is a bulk
// string.
func (w *Writer) Double(f float64) {
	const digitsMax = len("-1.7976931348623157e+308")
	var scratch [digitsMax]byte
	text := scratch[:0]
	if w.Shortest {
		text = AppendShortest(text, f)
	} else {
		text = appendDouble(text, f)
	}
	if w.Proto != 3 {
		w.Bulk(text)
		return
	}
	w.Buf = append(w.Buf, ',')
	w.Buf = append(w.Buf, text...)
	w.crlf()
}

// Bool writes a boolean; in RESP2, the integer 1 or 0.
func (w *Writer) Bool(b bool) {
	text := ":0\r\n"
	switch {
	case b && w.Proto == 3:
		text = "#t\r\n"
	case w.Proto == 3:
		text = "#f\r\n"
	case b:
		text = ":1\r\n"
	}
	w.Buf = append(w.Buf, text...)
}

// Verbatim writes a verbatim string with a format of three letters ("txt" or "mkd"); in RESP2, a bulk string.
func (w *Writer) Verbatim(ext string, b []byte) {
	if w.Proto != 3 {
		w.Bulk(b)
		return
	}
	w.header('=', int64(len(ext)+1+len(b)))
	w.Buf = append(w.Buf, ext...)
	w.Buf = append(w.Buf, ':')
	w.Buf = append(w.Buf, b...)
	w.crlf()
}

func (w *Writer) header(kind byte, n int64) { w.Buf = appendHeader(w.Buf, kind, n) }

func (w *Writer) crlf() { w.Buf = append(w.Buf, '\r', '\n') }

// AppendCommand appends a request as an array of bulk strings.
func AppendCommand(dst []byte, args ...[]byte) []byte { return appendCommand(dst, args) }

// AppendCommandStrings appends a request as an array of bulk strings.
func AppendCommandStrings(dst []byte, args ...string) []byte { return appendCommand(dst, args) }

func appendCommand[T []byte | string](dst []byte, args []T) []byte {
	dst = appendHeader(dst, '*', int64(len(args)))
	for _, arg := range args {
		dst = appendBulk(dst, arg)
	}
	return dst
}

func appendBulk[T []byte | string](dst []byte, b T) []byte {
	dst = appendHeader(dst, '$', int64(len(b)))
	dst = append(dst, b...)
	return append(dst, '\r', '\n')
}

func appendHeader(dst []byte, kind byte, n int64) []byte {
	switch u := uint64(n); {
	case u < 10:
		return append(dst, kind, '0'+byte(u), '\r', '\n')
	case u < 100:
		return append(dst, kind, '0'+byte(u/10), '0'+byte(u%10), '\r', '\n')
	}
	dst = append(dst, kind)
	dst = strconv.AppendInt(dst, n, 10)
	return append(dst, '\r', '\n')
}

// appendDouble formats f like C's "%.17g".
func appendDouble(dst []byte, f float64) []byte {
	const wholeMax = 1e17 // smaller integers have no exponent with "%.17g"
	switch {
	case math.IsInf(f, 1):
		return append(dst, "inf"...)
	case math.IsInf(f, -1):
		return append(dst, "-inf"...)
	case math.IsNaN(f):
		return append(dst, "nan"...)
	case math.Abs(f) < wholeMax && f == math.Trunc(f) && !(f == 0 && math.Signbit(f)):
		return strconv.AppendInt(dst, int64(f), 10)
	}
	return strconv.AppendFloat(dst, f, 'g', 17, 64)
}
