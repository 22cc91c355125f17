// Package store keeps a controller's Raft log and snapshot in one file, with atomic writes.
package store

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"
	bbolterrors "go.etcd.io/bbolt/errors"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// Store is that file. It implements raft.Storage.
type Store struct {
	*raft.MemoryStorage
	Folder string // random id of this data folder
	file   *bbolt.DB
}

var (
	entries  = []byte("entries") // by index as 8 bytes, big-endian
	facts    = []byte("facts")
	folder   = []byte("folder")
	hard     = []byte("hard-state")
	snapshot = []byte("snapshot")
)

// Open opens the store in a folder, or creates it.
func Open(dir string) (*Store, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	path := filepath.Join(dir, "journal.db")
	file, err := bbolt.Open(path, 0o600, &bbolt.Options{Timeout: time.Second})
	if errors.Is(err, bbolterrors.ErrTimeout) {
		return nil, fmt.Errorf("%s is in use by another controller", path)
	} else if err != nil {
		return nil, fmt.Errorf("opening the journal %s: %w", path, err)
	}
	s := &Store{MemoryStorage: raft.NewMemoryStorage(), file: file}
	if err := s.load(); err != nil {
		file.Close()
		return nil, fmt.Errorf("reading the journal %s: %w", path, err)
	}
	return s, nil
}

// Close closes the file.
func (s *Store) Close() error { return s.file.Close() }

func (s *Store) load() error {
	err := s.file.Update(func(tx *bbolt.Tx) error {
		if _, err := tx.CreateBucketIfNotExists(entries); err != nil {
			return err
		}
		all, err := tx.CreateBucketIfNotExists(facts)
		if err != nil {
			return err
		}
		if all.Get(folder) == nil {
			return all.Put(folder, []byte(rand.Text()))
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.file.View(func(tx *bbolt.Tx) error {
		all := tx.Bucket(facts)
		s.Folder = string(all.Get(folder))
		if data := all.Get(snapshot); data != nil {
			saved := &raftpb.Snapshot{}
			if err := proto.Unmarshal(data, saved); err != nil {
				return err
			}
			if err := s.ApplySnapshot(saved); err != nil {
				return err
			}
		}
		if data := all.Get(hard); data != nil {
			state := &raftpb.HardState{}
			if err := proto.Unmarshal(data, state); err != nil {
				return err
			}
			if err := s.SetHardState(state); err != nil {
				return err
			}
		}
		var log []*raftpb.Entry
		err := tx.Bucket(entries).ForEach(func(_, data []byte) error {
			entry := &raftpb.Entry{}
			log = append(log, entry)
			return proto.Unmarshal(data, entry)
		})
		if err != nil {
			return err
		}
		return s.Append(log)
	})
}

// Save writes what Raft needs on disk before its messages are sent. It is all or nothing.
func (s *Store) Save(ready raft.Ready) error {
	if len(ready.Entries) == 0 && raft.IsEmptyHardState(ready.HardState) && raft.IsEmptySnap(ready.Snapshot) {
		return nil
	}
	err := s.file.Update(func(tx *bbolt.Tx) error {
		if !raft.IsEmptySnap(ready.Snapshot) {
			// it replaces the whole log: later entries are from another leader
			if err := putSnapshot(tx, ready.Snapshot, math.MaxUint64); err != nil {
				return err
			}
		}
		if !raft.IsEmptyHardState(ready.HardState) {
			if err := put(tx, hard, ready.HardState); err != nil {
				return err
			}
		}
		return replace(tx.Bucket(entries), ready.Entries)
	})
	if err != nil {
		return err
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		if err := s.ApplySnapshot(ready.Snapshot); err != nil {
			return err
		}
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		if err := s.SetHardState(ready.HardState); err != nil {
			return err
		}
	}
	return s.Append(ready.Entries)
}

// replace writes entries and drops those that were there from the first index on.
func replace(log *bbolt.Bucket, written []*raftpb.Entry) error {
	if len(written) == 0 {
		return nil
	}
	if err := remove(log, written[0].GetIndex(), math.MaxUint64); err != nil {
		return err
	}
	for _, entry := range written {
		data, err := proto.Marshal(entry)
		if err != nil {
			return err
		}
		if err := log.Put(key(entry.GetIndex()), data); err != nil {
			return err
		}
	}
	return nil
}

func key(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }

func put(tx *bbolt.Tx, name []byte, message proto.Message) error {
	data, err := proto.Marshal(message)
	if err != nil {
		return err
	}
	return tx.Bucket(facts).Put(name, data)
}

// putSnapshot writes a snapshot and drops the entries up to last.
func putSnapshot(tx *bbolt.Tx, saved *raftpb.Snapshot, last uint64) error {
	if err := put(tx, snapshot, saved); err != nil {
		return err
	}
	return remove(tx.Bucket(entries), 0, last)
}

// remove deletes entries. It seeks again for each, since a bbolt cursor may lose its place after a deletion.
func remove(log *bbolt.Bucket, first, last uint64) error {
	cursor := log.Cursor()
	for {
		index, _ := cursor.Seek(key(first))
		if index == nil || binary.BigEndian.Uint64(index) > last {
			return nil
		}
		if err := cursor.Delete(); err != nil {
			return err
		}
	}
}

// Compact replaces the entries up to an index by a snapshot of the state there.
func (s *Store) Compact(index uint64, members *raftpb.ConfState, state []byte) error {
	term, err := s.Term(index)
	if err != nil {
		return err
	}
	saved := &raftpb.Snapshot{Data: state,
		Metadata: &raftpb.SnapshotMetadata{Index: &index, Term: &term, ConfState: members}}
	// the file first, so that a call that fails can be repeated
	if err := s.file.Update(func(tx *bbolt.Tx) error { return putSnapshot(tx, saved, index) }); err != nil {
		return err
	}
	if _, err := s.CreateSnapshot(index, members, state); err != nil {
		return err
	}
	return s.MemoryStorage.Compact(index)
}
