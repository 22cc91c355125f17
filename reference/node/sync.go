package node

import (
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// These methods and Stream implement replication.Handler: what the primary sends, in this order
// (docs/protocol/replication.md).

// FullSync sets the replication id and offset of the snapshot that follows.
func (u coreUpstream) FullSync(id replication.ID, offset int64) {
	u.id, u.offset = id, offset
	u.tookOver()
	u.n.log(Notice, "Full resync from master: %s:%d", id, offset)
}

// Spool returns where the snapshot is kept until it is loaded.
func (u *upstream) Spool() replication.Spool { return u.spool }

// SnapshotBegins logs the line that scripts wait for, and rejects clients if Redis would.
func (u *upstream) SnapshotBegins() {
	u.arriving = arrival{since: u.n.now.Mono}
	u.n.log(Notice, "MASTER <-> REPLICA sync: Loading DB in memory")
	if u.rejects = u.replacesOther(); u.rejects {
		u.n.engine.BeginLoading(0)
	}
}

// replacesOther reports whether the snapshot is loaded while it arrives (repl-diskless-load), and our keys are not an
// earlier state of it. They are kept until it is complete, but clients get LOADING.
func (u *upstream) replacesOther() bool {
	switch u.n.options.String("repl-diskless-load") {
	case "swapdb":
		return u.id != u.n.source.ID()
	case "on-empty-db":
		return u.n.engine.Keys() == 0
	}
	return false
}

// acceptClients ends what SnapshotBegins began.
func (u *upstream) acceptClients() {
	if u.rejects {
		u.rejects = false
		u.n.engine.EndLoading(0, 0)
	}
}

// Snapshot loads the primary's snapshot. If a newer server has sent what we cannot read, our keys stay.
func (u *upstream) Snapshot(file []byte) error {
	u.acceptClients()
	if err := u.n.checkNewer(file); err != nil {
		u.spool.Reset()
		return err
	}
	if u.holds(file) {
		return nil
	}
	return u.load(file)
}

// load replaces all keys by those of a snapshot. Our own replicas have to synchronize again. See REPL-8, REPL-11.
func (u coreUpstream) load(file []byte) error {
	n := u.n
	defer u.spool.Reset()
	defer n.engine.RestartFile()
	n.engine.DropReplicas()
	n.engine.Flush()
	n.engine.DropLibraries()
	u.empty = true
	n.engine.SetStreamDatabase(0)
	l := &loader{n: n}
	r, err := rdb.NewReader(file, l, true)
	if err == nil {
		err = readAll(n.paged(r, file))
	}
	if err != nil {
		n.engine.Flush()
		return err
	}
	u.empty, u.closeReason, u.upSince = false, "", n.now.Mono
	n.source.Adopt(u.id, u.offset)
	n.engine.CountLoaded(l.keys, 0)
	n.log(Notice, "MASTER <-> REPLICA sync: Finished with success, keys loaded: %d", n.engine.Keys())
	return nil
}

// Continue continues after a partial resynchronization. Our own replicas have to learn a new replication id.
func (u coreUpstream) Continue(id replication.ID) {
	u.closeReason = ""
	defer u.tookOver()
	old := u.n.source.ID()
	u.n.source.Continue(id)
	if u.n.source.ID() != old {
		u.n.engine.DropReplicas()
	}
	u.n.log(Notice, "Successful partial resynchronization with master, from %d on", u.n.source.Offset()+1)
}

// loader stores the keys of a snapshot.
type loader struct {
	n        *Node
	database int // database of the following keys
	keys     int
}

func (l *loader) Aux(name, value []byte) {
	switch string(name) {
	case rdb.SlotImportField:
		l.n.engine.WatchMove(string(value))
	case command.OpenSlotsField:
		l.n.engine.FollowOpenSlots(value)
	case streamDatabaseField:
		l.n.resumeStream(value)
	}
}

// streamDatabaseField is the RDB field with the database that is selected in the stream after the snapshot.
const streamDatabaseField = "repl-stream-db"

// resumeStream applies the value of that field.
func (n *Node) resumeStream(value []byte) {
	if database, ok := resp.ParseInt(value); ok && n.engine.CheckDatabase(int(database)) == nil {
		n.engine.SetStreamDatabase(int(database))
	}
}

func (l *loader) Database(number int) error {
	l.database = number
	return l.n.engine.CheckDatabase(number)
}

func (l coreLoader) Key(key []byte, v keyspace.Value) error {
	l.n.engine.Select(l.database)
	l.n.engine.DB.Set(l.n.engine.SlotOf(key), key, v)
	l.keys++
	return nil
}

func (l *loader) Function(source []byte) error { return l.n.engine.LoadLibrary(source) }
