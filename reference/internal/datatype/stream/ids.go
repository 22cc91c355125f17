package stream

import (
	"math"
	"strings"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Parsing and writing stream IDs and entries.

const errStreamID = "ERR Invalid stream ID specified as stream command argument"

// streamIDBytesMax is the longest text of an ID.
const streamIDBytesMax = 127

// parseStreamID parses "milliseconds-sequence", or milliseconds with the default seq.
func parseStreamID(word []byte, seq uint64) (id keyspace.StreamID, ok bool) {
	if len(word) > streamIDBytesMax {
		return id, false
	}
	millis, rest, complete := strings.Cut(string(engine.CString(word, len(word))), "-")
	id.Seq = seq
	if id.Millis, ok = datatype.ParseUnsigned(millis); ok && complete {
		id.Seq, ok = datatype.ParseUnsigned(rest)
	}
	return id, ok
}

// streamIDArg parses an argument as an ID, or replies with an error.
func streamIDArg(c *engine.Call, i int) (id keyspace.StreamID, ok bool) {
	if id, ok = parseStreamID(c.Args[i], 0); !ok {
		c.Error(errStreamID)
	}
	return id, ok
}

// streamIDArgs parses all arguments from the i-th on as IDs.
func streamIDArgs(c *engine.Call, i int) (ids []keyspace.StreamID, ok bool) {
	ids = make([]keyspace.StreamID, len(c.Args)-i)
	for n := range ids {
		if ids[n], ok = streamIDArg(c, i+n); !ok {
			return nil, false
		}
	}
	return ids, true
}

// idForm is the form in which a request gives a new ID.
type idForm int

const (
	noID     idForm = iota // "*"
	millisID               // "1526919030474-*"
	wholeID
)

// newIDArg parses the ID of a new entry.
func newIDArg(c *engine.Call, i int) (id keyspace.StreamID, form idForm, ok bool) {
	if i == len(c.Args) { // the ID is missing
		return id, noID, true
	}
	word := engine.CString(c.Args[i], len(c.Args[i]))
	if string(word) == "*" {
		return id, noID, true
	}
	if millis, ok := strings.CutSuffix(string(word), "-*"); ok && !strings.Contains(millis, "-") &&
		len(c.Args[i]) <= streamIDBytesMax {
		id.Millis, ok = datatype.ParseUnsigned(millis)
		if !ok {
			c.Error(errStreamID)
		}
		return id, millisID, ok
	}
	id, ok = streamIDArg(c, i)
	return id, wholeID, ok
}

// boundArg parses a bound of a range: "-" and "+" are the first and last ID, and a leading "(" excludes the ID.
func boundArg(c *engine.Call, i int, seq uint64) (id keyspace.StreamID, excluded, ok bool) {
	word := c.Args[i]
	switch string(engine.CString(word, len(word))) {
	case "-":
		return id, false, true
	case "+":
		return keyspace.StreamIDMax, false, true
	}
	if excluded = len(word) > 1 && word[0] == '('; excluded {
		word = word[1:]
	}
	if id, ok = parseStreamID(word, seq); !ok {
		c.Error(errStreamID)
	}
	return id, excluded, ok
}

// lowerIDArg parses the start of a range.
func lowerIDArg(c *engine.Call, i int) (keyspace.StreamID, bool) {
	id, excluded, ok := boundArg(c, i, 0)
	if !ok || !excluded {
		return id, ok
	}
	if id == keyspace.StreamIDMax {
		c.Error("ERR invalid start ID for the interval")
		return id, false
	}
	return id.Next(), true
}

// upperIDArg parses the end of a range.
func upperIDArg(c *engine.Call, i int) (keyspace.StreamID, bool) {
	id, excluded, ok := boundArg(c, i, math.MaxUint64)
	if !ok || !excluded {
		return id, ok
	}
	if id == (keyspace.StreamID{}) {
		c.Error("ERR invalid end ID for the interval")
		return id, false
	}
	return id.Previous(), true
}

func writeStreamID(w *resp.Writer, id keyspace.StreamID) {
	var text [2*20 + 1]byte
	w.Bulk(id.AppendText(text[:0]))
}

// writeEntry writes an entry: its ID, and a list of fields and values.
func writeEntry(w *resp.Writer, id keyspace.StreamID, words [][]byte) {
	w.Array(2)
	writeStreamID(w, id)
	w.Array(len(words))
	for _, word := range words {
		w.Bulk(word)
	}
}

// writeEntries replies with the entries of a range, at most count if that is positive.
func writeEntries(c *engine.Call, s *keyspace.Stream, from, to keyspace.StreamID, count int, reverse bool) {
	writeCounted(c.Reply, c.Reply.Array, func() (n int) {
		for id, words := range s.Range(from, to, reverse) {
			writeEntry(c.Reply, id, words)
			if n++; n == count {
				break
			}
		}
		return n
	})
}

// writeCounted writes an array whose length is known only after its elements. head must write a short text.
func writeCounted(w *resp.Writer, head func(n int), elements func() (n int)) {
	start := len(w.Buf)
	n := elements()
	end := len(w.Buf)
	head(n)
	var scratch [128]byte
	first := scratch[:copy(scratch[:], w.Buf[end:])]
	copy(w.Buf[start+len(first):], w.Buf[start:end])
	copy(w.Buf[start:], first)
}
