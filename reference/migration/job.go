// Package migration implements the protocols of MIGRATE (docs/protocol/migration.md) and of atomic slot migration
// (docs/protocol/atomic-migration.md) without I/O. The node has the connections, and package command pauses writes to
// the keys.
package migration

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Job is a MIGRATE. A key belongs to the source until the target's reply was read, and then to the target, whatever
// happens to the connection.
type Job struct {
	// Client is the client that waits for the result. Job does not use it.
	Client any

	// Host and Port are those that the client gave; Host may be a name.
	Host, Port string
	// DB is the destination database.
	DB int
	// TimeoutMillis is the timeout for each step.
	TimeoutMillis clock.Millis
	// Copy keeps the keys on the source; Replace overwrites existing keys on the target.
	Copy, Replace bool
	// User and Password are sent with AUTH; without a Password there is none.
	User, Password string
	// Plain sends RESTORE instead of RESTORE-ASKING, if the source is not in cluster mode.
	Plain bool
	// Keys are the keys to be moved. Job changes their order.
	Keys [][]byte
	// Dump appends the DUMP payload of a key to dst, and returns its expiry (wall; 0: none). Missing keys are skipped.
	// It is called when a key is about to be sent, and the key must not change from then on until the Job ends.
	Dump func(dst, key []byte) (payload []byte, expireAt clock.Millis, ok bool)
	// DumpOther is Dump in the format of the other family, Redis or Valkey. It is used for the remaining keys if the
	// target could not read the first one; nil: not available.
	DumpOther func(dst, key []byte) (payload []byte, expireAt clock.Millis, ok bool)
	// Defects are the defects of the source.
	Defects defect.Set

	// Keys is sorted: first those that the target has acknowledged, then those that were sent, those that did not
	// exist, and those that are still to be sent.
	acked, sent, next int

	selected        int // selected database of the connection; -1: unknown
	begun           bool
	preamble        int // number of expected replies to AUTH and SELECT
	read            int // replies read in the current attempt
	attempts        int
	payload         []byte
	refused         bool   // the target has returned an error
	refusal         string // the first error, without "-"; may be empty
	preambleRefused bool   // it was the reply to AUTH or SELECT
	other           bool   // use DumpOther
	failed          Failure
}

// Failure is a connection error.
type Failure uint8

const (
	// Connecting: the connection could not be established in time.
	Connecting Failure = iota + 1
	// Writing: the connection was lost or timed out before all data was sent. A refused connection counts as this too,
	// because Redis notices it at the first write.
	Writing
	// Reading: the connection was lost or timed out after that.
	Reading
)

// maxReplyBytes is the longest line from the target.
const maxReplyBytes = 64 << 10

// job has the rules: the methods of a Job, which internal/twin generates from them and defects.edits.
type job struct{ *Job }

// Addr returns host:port, the key of the connection cache.
func (j job) Addr() string { return j.Host + ":" + j.Port }

// Begin starts an attempt on a connection with this selected database; -1: unknown.
func (j job) Begin(selected int) {
	j.attempts++
	j.selected, j.begun = selected, false
	j.preamble, j.read, j.sent, j.next = 0, 0, 0, 0
}

// Append appends the next requests to dst, in total about so many bytes. So the target can restore the first keys while
// the next ones are being read. now is the wall clock. See MIGRATE-1.
func (j job) Append(dst []byte, now clock.Millis, bytes int) []byte {
	if !j.begun {
		j.begun = true
		dst = j.appendPreamble(dst)
	}
	for enough := len(dst) + bytes; j.next < len(j.Keys) && len(dst) < enough; j.next++ {
		dump := j.Dump
		if j.other {
			dump = j.DumpOther
		}
		name := j.Keys[j.next]
		payload, expireAt, ok := dump(j.payload[:0], name)
		if !ok {
			continue
		}
		dst = j.appendRestore(dst, name, payload, expireAt, now)
		j.payload = payload
		j.swap(j.sent, j.next)
		j.sent++
	}
	if cap(j.payload) > bytes {
		j.payload = nil // it may be large
	}
	return dst
}

func (j job) swap(a, b int) { j.Keys[a], j.Keys[b] = j.Keys[b], j.Keys[a] }

// Unsent reports whether there is more to send.
func (j job) Unsent() bool { return !j.begun || j.next < len(j.Keys) }

func (j job) appendPreamble(b []byte) []byte {
	if j.Password != "" {
		auth := []string{"AUTH", j.User, j.Password}
		if j.User == "" {
			auth = []string{"AUTH", j.Password}
		}
		b = resp.AppendCommandStrings(b, auth...)
		j.preamble++
	}
	if j.selected != j.DB {
		b = resp.AppendCommandStrings(b, "SELECT", strconv.Itoa(j.DB))
		j.preamble++
	}
	return b
}

func (j job) appendRestore(b, key, payload []byte, expireAt, now clock.Millis) []byte {
	name, words, ttl := "RESTORE-ASKING", 4, clock.Millis(0)
	if j.Plain {
		name = "RESTORE"
	}
	if j.Replace {
		words++
	}
	if expireAt != 0 {
		ttl = max(1, expireAt-now)
	}
	var digits [20]byte
	w := resp.Writer{Buf: b}
	w.Array(words)
	w.BulkString(name)
	w.Bulk(key)
	w.Bulk(strconv.AppendInt(digits[:0], int64(ttl), 10))
	w.Bulk(payload)
	if j.Replace {
		w.BulkString("REPLACE")
	}
	return w.Buf
}

// Receive processes replies at the start of data, and returns their length n. done reports that all replies were read.
// Replies of other types, or without a request, are errors: close the connection. See MIGRATE-7.
func (j job) Receive(data []byte) (n int, done bool, err error) {
	for n < len(data) && !j.Done() {
		line, used := resp.ReplyLine(data[n:])
		if used == 0 {
			if len(data)-n > maxReplyBytes {
				return n, false, fmt.Errorf("a reply of the target is longer than %d bytes", maxReplyBytes)
			}
			return n, false, nil
		}
		n += used
		if len(line) == 0 || line[0] != '+' && line[0] != '-' || j.read == j.preamble+j.sent {
			return n, false, fmt.Errorf("the target replied %q to RESTORE", line)
		}
		j.reply(line)
	}
	if j.Done() {
		j.tryOther()
	}
	return n, j.Done(), nil
}

// tryOther starts again with the remaining keys in the other format, if the target could not read the first one.
func (j job) tryOther() {
	unread := strings.HasPrefix(j.refusal, "ERR DUMP payload version") ||
		strings.HasPrefix(j.refusal, "ERR Bad data format")
	if !j.refused || !unread || j.preambleRefused || j.other || j.DumpOther == nil {
		return
	}
	j.other, j.refused, j.refusal = true, false, ""
	j.sent, j.next, j.read = j.acked, j.acked, j.preamble+j.acked
}

// reply processes a reply. If AUTH or SELECT has failed, the replies to RESTORE do not count. See MIGRATE-2, MIGRATE-3.
func (j job) reply(line []byte) {
	key := j.read - j.preamble
	j.read++
	switch {
	case line[0] == '-':
		if !j.refused {
			j.refused, j.refusal = true, string(line[1:])
			j.preambleRefused = key < 0
		}
	case key >= 0 && !j.preambleRefused:
		j.swap(j.acked, key)
		j.acked++
	}
}

// Done reports whether all requests were sent and have a reply. See MIGRATE-6.
func (j job) Done() bool { return !j.Unsent() && j.read == j.preamble+j.sent }

// Retry reports whether to try again on a new connection after a disconnection, but not a timeout: only once, and only
// before the first reply to a RESTORE. See MIGRATE-5.
func (j job) Retry() bool { return j.attempts < 2 && j.read <= j.preamble && !j.refused }

// Fail ends the Job with a connection error. Acknowledged keys stay acknowledged.
func (j job) Fail(f Failure) { j.failed = f }

// Selected returns the selected database of the connection; -1: unknown.
func (j job) Selected() int {
	if j.refused || j.failed != 0 {
		return -1
	}
	return j.DB
}

// Acked returns the keys that the target has. Unless Copy is set, they have to be deleted.
func (j job) Acked() [][]byte {
	return j.Keys[:j.acked]
}

// Outcome returns the reply for the client. An error from the target takes precedence over a connection error.
func (j job) Outcome() (text string, ok bool) {
	switch {
	case j.refused:
		return "ERR Target instance replied with error: " + j.refusal, false
	case j.failed == Connecting:
		return "IOERR error or timeout connecting to the client", false
	case j.failed == Writing:
		return "IOERR error or timeout writing to target instance", false
	case j.failed == Reading:
		return "IOERR error or timeout reading to target instance", false
	}
	return "OK", true
}
