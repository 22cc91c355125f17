package server

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/resp"
)

var (
	histories   = flag.Int("histories", 500, "how many histories TestHistories draws")
	historySeed = flag.Uint64("seed", 1, "the seed of the first of them")
)

// TestHistories runs nodes through kills, power cuts, full disks, restarts and changed options, with a simulated disk,
// and checks their data after each start. In the histories of a cluster, keys also move between the nodes. A long run:
// go test ./reference/server -run 'TestHistories$' -histories 100000 -timeout 0
func TestHistories(t *testing.T) {
	t.Run("node", func(t *testing.T) {
		tryHistories(t, *histories, func(seed uint64) []event { return drawHistory(seed, false) },
			func(log io.Writer, events []event) error { return play(newMemoryNode(log), events) })
	})
	t.Run("cluster", func(t *testing.T) { tryHistories(t, *histories/5, drawClusterHistory, playCluster) })
	t.Run("failover during a takeover of slots", func(t *testing.T) {
		tryHistories(t, 1, func(uint64) []event { return drawClusterHistory(1145) }, playCluster)
	})
}

// tryHistories plays histories, and reduces those that fail to the events that matter.
func tryHistories(t *testing.T, count int, draw func(seed uint64) []event, play func(io.Writer, []event) error) {
	var next, failed atomic.Int64
	var all sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		all.Go(func() {
			for i := next.Add(1) - 1; i < int64(count) && failed.Load() < 3; i = next.Add(1) - 1 {
				if i > 0 && i%10_000 == 0 {
					fmt.Fprintf(os.Stderr, "%d histories, from seed %d on\n", i, *historySeed)
				}
				seed := *historySeed + uint64(i)
				events := draw(seed)
				if play(io.Discard, events) == nil {
					continue
				}
				failed.Add(1)
				events = shrink(events, func(events []event) bool { return play(io.Discard, events) != nil })
				var log bytes.Buffer
				err := play(&log, events)
				t.Errorf("seed %d: %v\nThe history:\n%sThe log:\n%s", seed, err, describe(events),
					lastLines(log.String(), 20))
			}
		})
	}
	all.Wait()
}

func lastLines(text string, n int) string {
	lines := strings.SplitAfter(text, "\n")
	return strings.Join(lines[max(0, len(lines)-n-1):], "")
}

// splitAt splits words at a separator.
func splitAt(words []string, separator string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		for at := slices.Index(words, separator); at >= 0; at = slices.Index(words, separator) {
			if !yield(words[:at]) {
				return
			}
			words = words[at+1:]
		}
		yield(words)
	}
}

func describe(events []event) string {
	var b strings.Builder
	for i, e := range events {
		fmt.Fprintf(&b, "%4d %v\n", i+1, e)
	}
	return b.String()
}

// memoryNode is a node with a simulated disk and clock.
type memoryNode struct {
	disk    *memoryDisk
	log     io.Writer
	driver  *driver
	time    time.Time
	sleep   time.Duration // until the node has work
	conn    *node.Conn
	replies []byte
	jobs    []func() // pending work in the background
	early   int      // kill the next process at this change
	rand    *rand.Rand
	streams streams // the network of a cluster; nil: none
	seed    uint64
}

func newMemoryNode(log io.Writer) *memoryNode {
	return &memoryNode{disk: newMemoryDisk(), log: log, time: time.UnixMilli(1_700_000_000_000)}
}

func (n *memoryNode) now() clock.Millis { return clock.Millis(n.time.UnixMilli()) }
func (n *memoryNode) troubled() bool    { return n.disk.refused }
func (n *memoryNode) ended() bool       { return n.disk.dead || n.driver.exit != nil }

func (n *memoryNode) killed() bool {
	return n.disk.dead || n.driver.exit != nil && n.driver.exit.Code != 0
}

// flush, hangup, dial and relink implement streams.
func (n *memoryNode) flush(c *node.Conn) {
	if n.disk.dead {
		return
	}
	for len(c.Out()) > 0 {
		n.replies = append(n.replies, c.Out()...)
		n.driver.node.Wrote(n.driver.now(), c, len(c.Out()))
	}
}
func (n *memoryNode) hangup(*node.Conn) {}
func (n *memoryNode) dial(*node.Conn)   {}
func (n *memoryNode) relink()           {}

func (n *memoryNode) start(options []string) error {
	n.disk.restart()
	n.disk.refused, n.disk.left, n.early = false, n.early, 0
	err := n.begin(options)
	if n.disk.dead {
		n.disk.restart()
		err = n.begin(options)
	}
	return err
}

func (n *memoryNode) begin(options []string) error {
	parsed, err := config.Parse(append([]string{"--dir", memoryDir, "--port", "6379", "--cluster-enabled", "no",
		"--enable-debug-command", "yes"}, options...), nil)
	if err != nil {
		return err
	}
	n.jobs, n.replies, n.rand = nil, nil, rand.New(rand.NewPCG(1, 1))
	n.seed++
	d, err := startInMemory(n.disk, parsed, n.log, n.seed, func() time.Time { return n.time },
		func(job func()) { n.jobs = append(n.jobs, job) })
	if err != nil {
		return err
	}
	life := d.node
	n.driver = d
	n.turn()
	for life.Loading() && !n.ended() {
		n.turn()
	}
	if d.exit != nil {
		return errors.New(d.exit.Message)
	}
	n.conn = life.Accept(d.now(), node.Client, netip.AddrPort{}, netip.AddrPort{})
	if n.streams != nil { // its histories change aof-use-rdb-preamble, and so an unfinished base file's name
		return nil
	}
	return n.findStrays()
}

// findStrays returns an error if there are files of the append-only file that would never be deleted or overwritten.
func (n *memoryNode) findStrays() error {
	if !n.driver.config.Bool("appendonly") || n.disk.dead {
		return nil
	}
	manifest, err := readManifest(n.disk, n.driver.config)
	if err != nil {
		return err
	}
	var kept []string
	for _, f := range append(manifest.Files(), manifest.History...) {
		kept = append(kept, f.Name)
	}
	for path := range n.disk.files {
		var seq int64
		name := filepath.Base(path)
		if _, err := fmt.Sscanf(name, "appendonly.aof.%d.", &seq); err != nil || slices.Contains(kept, name) {
			continue
		}
		next := manifest.NextBase("")
		if strings.Contains(name, "incr") {
			next = manifest.NextIncr("")
		}
		if seq < next.Seq { // later ones will be overwritten
			return fmt.Errorf("%s is left behind, and not in the manifest:\n%s", name, manifest.Append(nil))
		}
	}
	return nil
}

func (n *memoryNode) turn() { n.sleep = n.driver.turn(cmp.Or[streams](n.streams, n)) }

// work runs a random job of the background work, if there is any.
func (n *memoryNode) work() bool {
	waiting := len(n.jobs) + min(len(n.driver.dumper.queue), 1)
	if waiting == 0 {
		return false
	}
	if i := n.rand.IntN(waiting); i < len(n.jobs) {
		job := n.jobs[i]
		n.jobs = append(n.jobs[:i:i], n.jobs[i+1:]...)
		job()
		return true
	}
	step, _ := n.driver.dumper.next()
	if err, told := n.driver.dumper.carryOut(step); told {
		n.driver.node.Dumped(n.driver.now(), step.Run, err)
	}
	return true
}

// live advances the time, at most until a moment, and runs background work.
func (n *memoryNode) live(until time.Time) {
	if n.rand.IntN(3) == 0 || !n.work() {
		step := min(n.sleep, until.Sub(n.time), time.Duration(1+n.rand.IntN(100))*time.Millisecond)
		n.time = n.time.Add(max(step, 0))
	}
	n.turn()
}

func (n *memoryNode) happen(e event) (ended bool) {
	n.rand = rand.New(rand.NewPCG(e.chance, 1))
	n.disk.rand = n.rand
	alive := n.driver != nil && !n.ended()
	switch e.kind {
	case pass:
		until := n.time.Add(time.Duration(e.n) * time.Millisecond)
		for alive && n.time.Before(until) && !n.ended() {
			n.live(until)
		}
		n.time = until
	case fill:
		n.disk.free = e.n
	case killSoon:
		if alive {
			n.disk.left = e.n
		} else {
			n.early = e.n
		}
	case killNow:
		n.disk.dead = true
	case cutPower:
		n.disk.cutPower()
	}
	return n.driver == nil || n.ended()
}

func (n *memoryNode) ask(chance uint64, words ...string) (reply string, ended bool, err error) {
	n.rand = rand.New(rand.NewPCG(chance, 2))
	n.disk.rand = n.rand
	var request []byte
	replies := 0
	for words := range splitAt(words, ";") {
		request = resp.AppendCommandStrings(request, words...)
		replies++
	}
	n.replies = nil
	n.driver.node.Receive(n.driver.now(), n.conn, request)
	n.turn()
	for tries := 0; !n.ended(); tries++ {
		if r := bufio.NewReader(bytes.NewReader(n.replies)); len(n.replies) > 0 {
			var err error
			for range replies {
				if reply, err = oracle.ReadReply(r); err != nil {
					break
				}
			}
			if err == nil {
				break
			}
		}
		if tries == 10_000 {
			return "", false, fmt.Errorf("%v is not answered; it is %v", words, n.time.Sub(n.driver.start))
		}
		n.live(n.time.Add(time.Second))
	}
	unanswered := n.ended()
	for range n.rand.IntN(4) {
		if !n.ended() && n.work() {
			n.turn()
		}
	}
	return reply, unanswered, nil
}
