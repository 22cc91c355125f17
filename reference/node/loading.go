package node

import (
	"bytes"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// loading reads a snapshot or an append-only file (replay.go) at startup, one part per turn. Until it has finished,
// clients get LOADING errors, the cluster machine does not tick, and a replica does not connect to its primary.
type loading struct {
	n      *Node
	reader reader
	replay *replay      // nil: a snapshot
	since  clock.Millis // mono

	complete      bool // everything was read, but sooner than key-load-delay allows
	commands      int  // number of commands read from an append-only file
	keys, expired int
	empty         int       // number of keys skipped because they were empty
	gone          []goneKey // keys skipped because they had expired
	database      int       // database of the following keys
	history       replication.ID
	offset        int64
	hasOffset     bool
}

// goneKey is a key with its database.
type goneKey struct {
	database int
	key      []byte
}

// reader reads a file in parts of a given size, and reports its progress.
type reader interface {
	Read(bytes int) (complete bool, err error)
	Offset() int
}

// loadBytes is how much is read per turn, which takes a few milliseconds.
const loadBytes = 256 << 10

// startLoading starts reading a snapshot. If its checksum is wrong, it returns an error at once.
func (n *Node) startLoading(file []byte) error {
	l := &loading{n: n, since: n.now.Mono}
	r, err := rdb.NewReader(file, l, n.options.Bool("rdbchecksum"))
	if err != nil {
		return err
	}
	n.loading, l.reader = l, n.paged(r, file)
	n.engine.BeginLoading(len(file))
	n.log(Notice, "Loading RDB of %d bytes", len(file))
	return nil
}

// tick reads the next part, unless it has to wait because of key-load-delay.
func (l *loading) tick() {
	n := l.n
	if n.now.Mono < l.due() {
		return
	}
	if l.complete {
		l.finish()
		return
	}
	complete, err := l.reader.Read(loadBytes)
	n.engine.Loaded(l.reader.Offset())
	switch {
	case l.replay != nil && l.replay.reloaded != nil:
		if complete || err != nil {
			l.replay.reloaded(err)
		}
	case err != nil && l.replay != nil:
		n.exit(1, fmt.Sprintf("Reading the append-only file: %v", err))
	case err != nil:
		n.log(Warning, "Internal error in RDB reading offset %d: %v", l.reader.Offset(), err)
		n.exit(1, fmt.Sprintf("Fatal error loading the DB: %v. Terminating server after rdb file reading failure. "+
			"The file is left as it is.", err))
	case complete && n.now.Mono < l.due():
		l.complete = true
	case complete:
		l.finish()
	}
}

// due is when Redis would have read what was read so far with key-load-delay (mono).
func (l *loading) due() clock.Millis {
	delay := max(l.n.options.Millis("key-load-delay"), 0) // microseconds
	return l.since + clock.Millis(l.keys+l.expired+l.commands)*delay/1000
}

// deadline is when tick has something to do, or the option key-load-delay may have changed (mono).
func (l *loading) deadline() clock.Millis {
	return max(min(l.due(), l.n.now.Mono+slowLoadStep), l.n.now.Mono)
}

// finish starts normal operation.
func (l *loading) finish() {
	n := l.n
	n.loading = nil
	n.engine.EndLoading(l.keys, l.expired)
	took := float64(n.now.Mono-l.since) / 1000
	if l.replay != nil {
		n.log(Notice, "DB loaded from append only file: %.3f seconds", took)
		l.replay.finish()
	} else {
		if l.empty > 0 {
			n.log(Notice, "Done loading RDB, keys loaded: %d, keys expired: %d, empty keys skipped: %d.", l.keys,
				l.expired, l.empty)
		} else {
			n.log(Notice, "Done loading RDB, keys loaded: %d, keys expired: %d.", l.keys, l.expired)
		}
		n.log(Notice, "DB loaded from disk: %.3f seconds", took)
	}
	if l.hasOffset && !l.history.IsZero() && (l.replay == nil || n.engine.Defects.Has(defect.AppendedTwice)) {
		l.resume()
	}
	if n.machine != nil {
		n.engine.EndWatching()
		n.machine.VerifyData(n.now)
		n.carryOut()
	}
	n.log(Notice, readyLine)
}

// readyLine is the log line that scripts wait for.
const readyLine = "Ready to accept connections tcp"

// resume continues the replication history of the snapshot. A replica asks its primary for what is missing. A primary
// continues under a new replication id, so that its replicas need no full synchronization (Redis: loadDataFromDisk);
// expired keys are deleted in the replication stream.
func (l *loading) resume() {
	n := l.n
	if n.upstream.active && n.engine.Defects.Has(defect.RestartCopiesAll) {
		return
	}
	n.source.Adopt(l.history, l.offset)
	if n.upstream.active {
		n.log(Notice, "going on in history %s at %d", l.history, l.offset)
		return
	}
	n.source.Shift(replication.NewID(n.rand))
	if n.engine.Defects.Has(defect.ExpiryAtLoadNotReplicated) {
		return
	}
	for _, gone := range l.gone {
		n.engine.Select(gone.database)
		n.engine.Propagate([]byte("DEL"), gone.key)
	}
}

func (l *loading) Aux(name, value []byte) {
	switch string(name) {
	case "repl-id":
		l.history, _ = replication.ParseID(value)
	case "repl-offset":
		l.offset, l.hasOffset = resp.ParseInt(value)
	case streamDatabaseField:
		if l.replay == nil {
			l.n.resumeStream(value)
		}
	case rdb.SlotImportField:
		l.n.engine.WatchMove(string(value))
	}
}

// Key stores a key. A primary skips expired keys, while a replica keeps them until its primary deletes them. With an
// append-only file no key is skipped, because its commands were executed with all of them.
func (l *loading) Key(key []byte, v keyspace.Value) error {
	n := l.n
	keeps := n.upstream.active && !n.engine.Defects.Has(defect.ReplicaSkipsExpired)
	if v.ExpireAt != 0 && v.ExpireAt < n.now.Wall && !keeps && l.replay == nil {
		l.expired++
		if l.hasOffset {
			l.gone = append(l.gone, goneKey{l.database, bytes.Clone(key)})
		}
		return nil
	}
	if n.engine.Defects.Has(defect.LoadsForever) {
		v.ExpireAt = 0
	}
	s := n.engine.SlotOf(key)
	n.engine.Select(l.database)
	if _, twice := n.engine.DB.Get(s, key); twice {
		return fmt.Errorf("the key %q comes twice", key)
	}
	n.engine.DB.Set(s, key, v)
	l.keys++
	return nil
}

// Database sets the database of the following keys.
func (l *loading) Database(number int) error {
	l.database = number
	return l.n.engine.CheckDatabase(number)
}

// Empty counts an empty key, which some old releases have written.
func (l *loading) Empty(key []byte) {
	l.empty++
	l.n.log(Notice, "skipping empty key: %s", key)
}

// Function loads a function library.
func (l *loading) Function(source []byte) error { return l.n.engine.LoadLibrary(source) }
