package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Numbered databases. Engine.DB is the selected one. dispatch selects that of the client before each request, so
// commands need not know of others. Work between requests selects each database in turn.

// database is a database in use.
type database struct {
	number int
	keys   *keyspace.DB
}

// Select sets the current database. hasDatabase must accept its number.
func (e *Engine) Select(number int) {
	if number != e.selected {
		e.selected, e.DB = number, e.database(number).keys
		e.DB.SetTime(uint32(e.Now.Mono / 1000))
	}
}

// database returns a database, and creates it if necessary.
func (e *Engine) database(number int) *database {
	i, known := slices.BinarySearchFunc(e.databases, number,
		func(db database, number int) int { return cmp.Compare(db.number, number) })
	if !known {
		e.databases = slices.Insert(e.databases, i, database{number, e.databases[0].keys.Sibling()})
	}
	return &e.databases[i]
}

// databaseCount returns the number of databases.
func (e *Engine) databaseCount() int64 {
	if e.Cluster != nil {
		return e.Config.Int("cluster-databases")
	}
	return e.Config.Int("databases")
}

// hasDatabase reports whether a client may select a database.
func (e *Engine) hasDatabase(number int64) bool {
	return number == 0 || number > 0 && number < e.databaseCount()
}

// isSingle reports whether clients are told that a cluster has only one database, as in Redis. Valkey 9 supports more.
func (e *Engine) isSingle() bool {
	return e.Cluster != nil && e.databaseCount() == 1 && !e.Differs(release.ClusterDatabases)
}

// each selects every database in turn for a loop body, and finally the previous one.
func (e *Engine) each(yield func(number int) bool) {
	before := e.selected
	for i := 0; i < len(e.databases); i++ {
		e.Select(e.databases[i].number)
		if !yield(e.selected) {
			break
		}
	}
	e.Select(before)
}

// in runs a function with another database selected.
func (e *Engine) in(number int, do func()) {
	before := e.selected
	e.Select(number)
	do()
	e.Select(before)
}

// sum adds up the results of a method for all databases.
func (e *Engine) sum(of func(*keyspace.DB) int) (n int) {
	for i := range e.databases {
		n += of(e.databases[i].keys)
	}
	return n
}

// Keys returns the number of keys in all databases.
func (e *Engine) Keys() int { return e.sum((*keyspace.DB).Len) }

// KeysInSlot returns the number of keys of a slot in all databases.
func (e *Engine) KeysInSlot(s slot.Slot) int {
	return e.sum(func(db *keyspace.DB) int { return db.LenSlot(s) })
}

// stored returns the memory for the keys of all databases.
func (e *Engine) stored() int { return e.sum((*keyspace.DB).Used) }

// CloseKeys frees the memory of all keys. The engine must not be used after that.
func (e *Engine) CloseKeys() {
	for _, db := range e.databases {
		db.keys.Close()
	}
}

// StreamDatabase returns the selected database of our primary's stream, or of the append-only file being loaded.
func (e *Engine) StreamDatabase() int { return e.upstream.database }

// SetStreamDatabase sets the selected database of that stream.
func (e *Engine) SetStreamDatabase(number int) { e.upstream.database = number }

// CheckDatabase returns an error if a snapshot with keys of this database cannot be loaded.
func (e *Engine) CheckDatabase(number int) error {
	switch {
	case e.hasDatabase(int64(number)):
		return nil
	case e.databaseCount() == 1 && e.Cluster != nil:
		return fmt.Errorf("keys of database %d: a cluster has database 0 only", number)
	case e.Cluster != nil:
		return fmt.Errorf("keys of database %d: there are only %d (cluster-databases)", number, e.databaseCount())
	}
	return fmt.Errorf("keys of database %d: there are only %d (databases)", number, e.databaseCount())
}
