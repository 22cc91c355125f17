package engine

import (
	"bufio"
	"bytes"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/sim"
)

// FuzzExecute sends arbitrary requests. Nothing may panic, and all replies must be valid RESP.
func FuzzExecute(f *testing.F) {
	texts := transcripts(f, "diff")
	for _, file := range slices.Sorted(maps.Keys(texts)) {
		f.Add(texts[file], false)
		f.Add(texts[file], true)
	}
	f.Fuzz(func(t *testing.T, text string, resp3 bool) {
		executeAll(t, newBench(t,
			testSetup{options: map[string]string{"enable-debug-command": "yes", "proto-max-bulk-len": "1mb"}}), text,
			resp3)
	})
}

// FuzzCluster is FuzzExecute in a cluster of three nodes with open slots. The slot tables must stay consistent.
func FuzzCluster(f *testing.F) {
	f.Add("CLUSTER SETSLOT 1 NODE "+nodeB+"\nCLUSTER FORGET "+nodeB+"\nCLUSTER NODES\nCLUSTER SLOTS\nCLUSTER SHARDS",
		true, false)
	f.Add("CLUSTER REPLICATE "+nodeB+
		"\nCLUSTER FAILOVER TAKEOVER\nCLUSTER BUMPEPOCH\nCLUSTER RESET HARD\nCLUSTER ADDSLOTSRANGE 1 9 11 12", false,
		true)
	f.Add("ASKING\nMULTI\nSET a b\nEXEC\nCLUSTER SLOT-STATS ORDERBY network-bytes-in LIMIT 3 ASC\nCLUSTER MEET "+
		"10.0.0.9 1 2\nCLUSTER LINKS", true, false)
	f.Fuzz(func(t *testing.T, text string, resp3, replica bool) {
		b := view{replica: replica,
			conf: map[string]string{"cluster-slot-stats-enabled": "yes", "proto-max-bulk-len": "1mb"}}.bench(t)
		executeAll(t, b, text, resp3)
		if err := sim.SoundTables(b.Cluster); err != nil {
			t.Fatal(err)
		}
	})
}

// executeAll runs one request per line.
func executeAll(t *testing.T, b *bench, text string, resp3 bool) {
	s := b.client()
	if resp3 {
		s.Reply.Proto = 3
	}
	for line := range strings.SplitSeq(text, "\n") {
		args, ok := resp.SplitArgs([]byte(strings.TrimSpace(line)))
		if !ok || len(args) == 0 {
			continue
		}
		s.Reply.Buf = s.Reply.Buf[:0]
		if b.Execute(s, args) == Blocked {
			b.Unblock(s) // a blocked session must not get requests
		}
		reply := s.Reply.Buf
		if cmd := s.lastCommand; cmd != nil && (cmd.Name == "psync" || cmd.Name == "sync") &&
			bytes.Contains(reply, []byte("\r\nREDIS0")) {
			reply = append(reply, "\r\n"...) // a snapshot does not end with it
		}
		if err := wellFormed(reply); err != nil {
			t.Fatalf("%q is answered with %q: %v", line, s.Reply.Buf, err)
		}
		b.Tick(b.Now.Add(1))
		b.Cluster.BeforeSleep(b.Now)
	}
}

// wellFormed returns an error unless the bytes are complete RESP values.
func wellFormed(b []byte) error {
	r := bufio.NewReader(bytes.NewReader(b))
	for {
		if _, err := r.Peek(1); err == io.EOF {
			return nil
		}
		if _, err := redistest.ReadValue(r, nil); err != nil {
			return err
		}
	}
}
