package store

import (
	"strings"
	"testing"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// entriesFrom makes the entries from one index to another, all of one term.
func entriesFrom(from, to, term uint64) []*raftpb.Entry {
	var all []*raftpb.Entry
	for index := from; index <= to; index++ {
		all = append(all, &raftpb.Entry{Index: &index, Term: &term, Data: []byte("entry")})
	}
	return all
}

func open(t *testing.T, dir string) *Store {
	t.Helper()
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// expect checks which entries a store has, and the term of the last one.
func expect(t *testing.T, s *Store, first, last, term uint64) {
	t.Helper()
	gotFirst, _ := s.FirstIndex()
	gotLast, _ := s.LastIndex()
	gotTerm, err := s.Term(gotLast)
	if err != nil || gotFirst != first || gotLast != last || gotTerm != term {
		t.Errorf("entries %d-%d, the last of term %d (%v), instead of %d-%d and %d", gotFirst, gotLast, gotTerm, err,
			first, last, term)
	}
}

// TestReopen saves entries, overwrites the last ones as a new leader does, and compacts, reopening the store after each
// step.
func TestReopen(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	folder := s.Folder
	term, vote, commit := uint64(1), uint64(2), uint64(4)
	save := func(entries []*raftpb.Entry) {
		t.Helper()
		if err := s.Save(raft.Ready{Entries: entries,
			HardState: &raftpb.HardState{Term: &term, Vote: &vote, Commit: &commit}}); err != nil {
			t.Fatal(err)
		}
	}
	again := func() {
		t.Helper()
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = open(t, dir)
	}

	save(entriesFrom(1, 10, 1))
	again()
	expect(t, s, 1, 10, 1)
	if hard, _, err := s.InitialState(); err != nil || hard.GetVote() != 2 || hard.GetCommit() != 4 {
		t.Errorf("the vote was forgotten: %v (%v)", hard, err)
	}
	term, commit = 2, 6
	save(entriesFrom(7, 8, 2))
	again()
	expect(t, s, 1, 8, 2)

	if err := s.Compact(6, &raftpb.ConfState{Voters: []uint64{1, 2, 3}}, []byte("state")); err != nil {
		t.Fatal(err)
	}
	again()
	expect(t, s, 7, 8, 2)
	saved, err := s.Snapshot()
	if err != nil || string(saved.GetData()) != "state" || len(saved.GetMetadata().GetConfState().GetVoters()) != 3 {
		t.Errorf("the snapshot is %v (%v)", saved, err)
	}
	if s.Folder != folder {
		t.Error("the folder has another mark")
	}
	s.Close()
}

// TestReceivedSnapshotReplacesLog gives a follower a snapshot from the middle of its entries, which are of an old term.
func TestReceivedSnapshotReplacesLog(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	index, term := uint64(6), uint64(2)
	for _, ready := range []raft.Ready{{Entries: entriesFrom(1, 10, 1)}, {Snapshot: &raftpb.Snapshot{
		Metadata: &raftpb.SnapshotMetadata{Index: &index, Term: &term, ConfState: &raftpb.ConfState{}}}}} {
		if err := s.Save(ready); err != nil {
			t.Fatal(err)
		}
	}
	s.Close()
	s = open(t, dir)
	defer s.Close()
	expect(t, s, 7, 6, 2)
}

func TestStoreIsLocked(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	defer s.Close()
	if _, err := Open(dir); err == nil || !strings.Contains(err.Error(), "in use by another controller") {
		t.Errorf("a second controller gets %v", err)
	}
}
