package engine

import "github.com/clusterspec/clusterspec/reference/keyspace"

// snapshot writes all databases, as they were at one moment, to one file. Databases are written one after the other;
// keys that change before their turn are kept as they were.
type snapshot struct {
	parts []snapshotPart // databases that are not complete
	ahead int            // Ahead of those that are
}

// snapshotPart is one database.
type snapshotPart struct {
	keys *keyspace.Snapshot
	join func() // appends what was read to the file; nil: it was written directly
}

// newSnapshot starts a snapshot of the current data set.
func (e *Engine) newSnapshot(w saveWriter) *snapshot {
	s := &snapshot{}
	for number := range e.each {
		keys, expiring := e.DB.Len(), e.DB.LenExpiring()
		switch {
		case keys == 0:
		case len(s.parts) == 0:
			w.Database(number, keys, expiring)
			s.parts = append(s.parts, snapshotPart{keys: e.DB.SnapshotTo(w)})
		default:
			section, join := w.Section(number, keys, expiring)
			s.parts = append(s.parts, snapshotPart{e.DB.SnapshotTo(section), join})
		}
	}
	return s
}

// Continue writes keys until enough returns true. It reports whether the snapshot is complete.
func (s *snapshot) Continue(enough func() bool) (complete bool) {
	for len(s.parts) > 0 {
		part := s.parts[0]
		if part.join == nil {
			complete = part.keys.Continue(enough)
		} else {
			complete = part.keys.Continue(func() bool {
				part.join()
				return enough()
			})
			part.join()
		}
		if !complete {
			return false
		}
		s.ahead += part.keys.Ahead()
		if s.parts = s.parts[1:]; len(s.parts) > 0 && enough() {
			return false
		}
	}
	return true
}

// Left returns the number of remaining keys.
func (s *snapshot) Left() (n int) {
	for _, part := range s.parts {
		n += part.keys.Left()
	}
	return n
}

// Ahead returns the size of the keys that were written before their turn, because other keys in their slots changed.
func (s *snapshot) Ahead() int {
	n := s.ahead
	for _, part := range s.parts {
		n += part.keys.Ahead()
	}
	return n
}

// Stop aborts a snapshot. It may be called on a complete one.
func (s *snapshot) Stop() {
	for _, part := range s.parts {
		part.keys.Stop()
	}
	s.parts = nil
}
