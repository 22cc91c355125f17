package engine

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
)

// DEBUG RELOAD. It saves a snapshot to disk as SAVE does, then writes all keys to a snapshot in memory, deletes them,
// and reads them back. So it shows what a restart would lose. Redis reads the file that it has just written; here,
// other clients may have written in the meantime. With NOSAVE the existing file is read.

// reloadOptions has the options of DEBUG RELOAD.
type reloadOptions struct {
	merge bool // existing keys are replaced (MERGE); otherwise, with stay, they are an error
	stay  bool // existing keys are kept (NOFLUSH)
	old   bool // read the existing file (NOSAVE)
}

func debugReload(c *Call) {
	var how reloadOptions
	for _, option := range c.Args[2:] {
		switch {
		case Is(option, "MERGE"):
			how.merge = true
		case Is(option, "NOFLUSH"):
			how.stay = true
		case Is(option, "NOSAVE"):
			how.old = true
		default:
			c.Error("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.")
			return
		}
	}
	switch {
	case c.InTransaction:
		c.Error(errNotInTransaction)
	case how.old && c.ReadDump == nil:
		c.Error("ERR there is no snapshot on disk to be loaded")
	case how.old:
		file, err := c.ReadDump()
		if err == nil {
			err = rdb.Read(file, unread{}) // check the file first, so that a damaged one does not cost the keys
		}
		if err == nil {
			err = c.reload(file, how)
		}
		c.reloaded(c.Session, err)
	default:
		save(c)
		if c.Session.wait.blocked {
			c.Session.wait.reload = &how
		}
	}
}

// unread ignores the content of a snapshot that is only checked.
type unread struct{}

func (unread) Aux(_, _ []byte)                      {}
func (unread) Key(_ []byte, _ keyspace.Value) error { return nil }
func (unread) Database(_ int) error                 { return nil }
func (unread) Function(_ []byte) error              { return nil }

// reloaded replies to DEBUG RELOAD.
func (e *Engine) reloaded(s *Session, err error) {
	if err != nil {
		e.Host.Warn(err.Error())
		s.lateReply().Error("ERR Error trying to load the RDB dump: " + err.Error())
		return
	}
	s.lateReply().Simple("OK")
}

// debugLoadAOF waits until everything recorded is in the file.
func debugLoadAOF(c *Call) {
	switch {
	case c.InTransaction:
		c.Error(errNotInTransaction)
	case len(c.file.manifest.Files()) == 0:
		c.Error("ERR there is no append-only file to be loaded")
	default:
		c.Block(0, nil)
		c.Session.wait.stays = true
		c.file.readers = append(c.file.readers, c.Session)
	}
}

// reloadFile reads the complete file for clients of DEBUG LOADAOF.
func (e *Engine) reloadFile() {
	if len(e.file.readers) > 0 && len(e.file.buf) == 0 && e.loading == nil {
		if e.ReloadFileInParts == nil {
			e.answerReaders(e.ReloadFile())
			return
		}
		e.ReloadFileInParts(e.answerReaders)
	}
}

func (e *Engine) answerReaders(err error) {
	readers := e.file.readers
	e.file.readers = nil
	if err == nil {
		e.stats.changes = 0 // as in Redis
	}
	for _, s := range readers {
		if err == nil {
			s.lateReply().Simple("OK")
		} else {
			s.lateReply().Error("ERR loading the append-only file: " + err.Error())
		}
		e.Unblock(s)
	}
}

// reload reads the keys and libraries of a snapshot.
func (e *Engine) reload(file []byte, how reloadOptions) error {
	if !how.stay {
		e.Flush()
		e.DropLibraries()
	}
	before := e.selected
	defer e.Select(before)
	e.Select(0)
	e.loaded = loaded{}
	if err := rdb.Read(file, reloading{e, how}); err != nil {
		return fmt.Errorf("reading the snapshot of DEBUG RELOAD: %w", err)
	}
	return nil
}

// reloading receives the keys of a snapshot. Expired keys are left out, except on a replica, whose primary deletes
// them.
type reloading struct {
	*Engine
	how reloadOptions
}

func (r reloading) Aux(_, _ []byte) {}

func (r reloading) Database(number int) error {
	if err := r.CheckDatabase(number); err != nil {
		return err
	}
	r.Select(number)
	return nil
}

func (r reloading) Key(key []byte, v keyspace.Value) error {
	at := r.SlotOf(key)
	if r.isExpired(v.ExpireAt) && !r.replica {
		r.propagate(WordDel, key)
		r.loaded.expired++
		return nil
	}
	if _, there := r.DB.Get(at, key); there && !r.how.merge {
		return fmt.Errorf("the key %.64q is there already: MERGE replaces it", key)
	}
	r.DB.Set(at, key, v)
	r.loaded.keys++
	return nil
}

func (r reloading) Function(source []byte) error { return r.loadLibrary(source, r.how.merge) }
