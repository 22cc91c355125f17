package server

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/internal/virtual"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Histories of two primaries and a replica with appendfsync always, in which keys arrive and leave in every way. The
// owner of a slot must have each acknowledged write, no other primary may have keys of that slot, and an orderly
// restart must change nothing.

// historyTags are the hash tags of the slots in use.
var historyTags = []string{"{a}", "{b}", "{c}"}

// The ways in which keys arrive and leave.
const (
	byImport       = "CLUSTER MIGRATION IMPORT"
	byMigrateSlots = "CLUSTER MIGRATESLOTS"
	byMigrate      = "MIGRATE"
	byLoss         = "a claim without the keys"
	byFullSync     = "the replica changes its primary"
)

func drawClusterHistory(seed uint64) (events []event) {
	r := rand.New(rand.NewPCG(seed, 1))
	add := func(kind eventKind, member, n int, words ...string) {
		events = append(events, event{kind: kind, member: member, n: n, words: [][]string{words}, chance: r.Uint64()})
	}
	write := func(tag string) {
		words := drawWrite(r, 100_000_000)
		for i, word := range words {
			if slices.Contains(datasetKeys, word) {
				words[i] = tag + word
			}
		}
		if len(words) > 1 { // not FLUSHALL
			add(request, 0, 0, words...)
		}
	}
	trouble := func(member int) {
		switch r.IntN(12) {
		case 0, 1:
			add(killSoon, member, 1+r.IntN(12))
		case 2:
			add(killNow, member, 0)
		case 3:
			add(cutPower, member, 0)
		case 4, 5:
			add(request, member, 0, "CONFIG", "SET", "aof-use-rdb-preamble", one(r, "yes", "no"))
			add(request, member, 0, "BGREWRITEAOF")
		case 6:
			add(request, member, 0, "CLUSTER", "FAILOVER")
		case 7:
			add(request, member, 0, strings.Fields(one(r, "CLUSTER MIGRATION CANCEL ALL",
				"CLUSTER CANCELSLOTMIGRATIONS"))...)
		}
	}
	for range 1 + r.IntN(4) {
		tag := one(r, historyTags...)
		for range r.IntN(8) {
			write(tag)
		}
		if r.IntN(6) == 0 {
			add(request, 0, 0, "FILL", tag)
		}
		trouble(1 + r.IntN(3))
		add(shift, 0, 0, one(r, byImport, byImport, byMigrateSlots, byMigrateSlots, byMigrate, byLoss, byFullSync), tag)
		for range r.IntN(5) {
			add(pass, 0, r.IntN(1<<r.IntN(6)))
			write(tag)
			trouble(1 + r.IntN(3))
		}
		for member := range r.IntN(4) {
			add(start, 1+member, 0, "--aof-use-rdb-preamble", one(r, "yes", "no"))
		}
	}
	return events
}

// clusterJudge knows what each slot has to hold.
type clusterJudge struct {
	memoryCluster
	data   map[string]dataset // by hash tag
	filled map[string]bool    // the slot also has fillers

	handover bool // a manual failover may be in progress
}

// fillers is a number of keys that a node does not delete in one turn.
const fillers = 600

func playCluster(log io.Writer, events []event) (err error) {
	j := &clusterJudge{data: map[string]dataset{}, filled: map[string]bool{}}
	doing := "forming the cluster"
	defer func() {
		if problem := recover(); problem != nil {
			b, ok := problem.(broken)
			if !ok {
				panic(problem)
			}
			err = fmt.Errorf("%s: %w", doing, b.error)
		}
	}()
	j.form(log)
	for i, e := range events {
		doing, j.Chance = fmt.Sprintf("event %d, %v", i+1, e), rand.New(rand.NewPCG(e.chance, 3))
		j.happen(e)
	}
	doing = "at the end"
	j.check()
	return nil
}

func (j *clusterJudge) form(log io.Writer) {
	j.Network = virtual.New(rand.New(rand.NewPCG(1, 3)))
	a, b, replica := j.add(log), j.add(log), j.add(log)
	a.insist("CLUSTER", "ADDSLOTSRANGE", "0", "8191")
	b.insist("CLUSTER", "ADDSLOTSRANGE", "8192", "16383")
	a.insist("CLUSTER", "MEET", "127.0.0.1", "7002")
	a.insist("CLUSTER", "MEET", "127.0.0.1", "7003")
	b.insist("CLUSTER", "MEET", "127.0.0.1", "7003")
	replica.insist("CLUSTER", "REPLICATE", a.id())
	for _, tag := range historyTags {
		j.data[tag] = dataset{}
	}
	j.settle()
}

func (m *member) id() string      { return m.insist("CLUSTER", "MYID") }
func (m *member) isReplica() bool { return m.driver.node.IsReplica() }

func slotOfTag(tag string) string { return strconv.Itoa(int(slot.OfString(tag))) }

func (j *clusterJudge) happen(e event) {
	if e.member == 0 {
		switch e.kind {
		case pass:
			j.pass(e.n)
		case shift:
			j.shift(e.words[0][0], e.words[0][1])
		default:
			j.write(e.words[0])
		}
		return
	}
	switch m := j.members[e.member-1]; e.kind {
	case request:
		if e.words[0][len(e.words[0])-1] == "FAILOVER" {
			j.until("the replica is in sync", j.inSync) // otherwise Redis's way of replicating loses writes
			j.handover = true
		}
		m.say(e.words[0]...)
	case killSoon:
		m.disk.left = e.n
	case start:
		j.settle()
		m.disk.left, m.options = 0, e.words[0]
		before := m.insist("DEBUG", "DIGEST")
		if reply := m.say("SHUTDOWN"); reply != "" {
			breakOff("SHUTDOWN gave %q", reply)
		}
		if after := m.say("DEBUG", "DIGEST"); after != before {
			breakOff("the digest of the keys was %s before the restart, and is %s", before, after)
		}
	default:
		m.memoryNode.happen(e)
		m.restart()
	}
}

// route sends a command to the primary that serves its key.
func (j *clusterJudge) route(words ...string) (reply string, by *member, ended bool) {
	j.until(fmt.Sprintf("a node serves %.80v", words), func() bool {
		for _, by = range j.members {
			life := by.lives
			reply = by.say(words...)
			if ended = life != by.lives; ended || !elsewhere.MatchString(reply) {
				return true
			}
		}
		return false
	})
	return reply, by, ended
}

var elsewhere = regexp.MustCompile(`^-(MOVED|CLUSTERDOWN|LOADING)`)

// write sends a write, and adds it to the model.
func (j *clusterJudge) write(words []string) {
	tag, now := words[1][:len("{a}")], j.members[0].now()
	if words[0] == "FILL" {
		words = []string{"MSET"}
		for i := range fillers {
			words = append(words, tag+strconv.Itoa(i), "x")
		}
		for ended := true; ended; {
			_, _, ended = j.route(words...)
		}
		j.filled[tag] = true
		return
	}
	words, bare := slices.Clone(words), make([]string, len(words))
	for i, word := range words {
		if strings.HasPrefix(word, "+") {
			words[i] = fmt.Sprint(rounded(now + millis(word)))
		}
		bare[i] = strings.TrimPrefix(words[i], tag)
	}
	next := j.data[tag].after(now, bare)
	reply, _, ended := j.route(words...)
	if ended {
		j.settle() // the node may have been about to announce that the slot is its own
	}
	if ended && maps.Equal(j.read(tag), next) || !ended && !strings.HasPrefix(reply, "-") {
		j.data[tag] = next
	}
}

// read returns the keys of a slot as a client finds them.
func (j *clusterJudge) read(tag string) dataset {
	found, err := look(func(words ...string) string {
		switch words[0] {
		case "FCALL":
			return "-ERR there is no library"
		case "DBSIZE":
			count := j.owner(tag).count(tag)
			if j.filled[tag] {
				count -= fillers
			}
			return fmt.Sprint(":", count)
		}
		words[1] = tag + words[1]
		for {
			if reply, _, ended := j.route(words...); !ended {
				return reply
			}
		}
	})
	if err != nil {
		breakOff("slot %s: %w", tag, err)
	}
	for key, v := range found {
		found[key] = datasetValue{v.text, rounded(v.at)}
	}
	return found
}

// rounded rounds an expiry down. MIGRATE sends the time that is left, so a key gains the time that it is on its way.
func rounded(at clock.Millis) clock.Millis { return at - at%10_000 }

func (j *clusterJudge) owner(tag string) *member {
	for {
		if _, by, ended := j.route("EXISTS", tag); !ended {
			return by
		}
	}
}

func (m *member) count(tag string) int {
	return int(millis(strings.TrimPrefix(m.insist("CLUSTER", "COUNTKEYSINSLOT", slotOfTag(tag)), ":")))
}

var (
	moveStates = regexp.MustCompile(`(?m)^state\n(.*)`)
	overStates = []string{"success", "completed", "failed", "canceled", "cancelled"}
	offsetLine = regexp.MustCompile(`master_repl_offset:\d+`)
	portLine   = regexp.MustCompile(`master_port:(\d+)`)
)

// inSync reports whether there is one replica, which has all writes in its append-only file.
func (j *clusterJudge) inSync() bool {
	replicas := slices.DeleteFunc(slices.Clone(j.members), func(m *member) bool { return !m.isReplica() })
	if len(replicas) != 1 {
		return false
	}
	info := replicas[0].say("INFO", "replication", "persistence")
	for _, line := range []string{"master_link_status:up", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"} {
		if !strings.Contains(info, line) {
			return false
		}
	}
	primary := j.members[millis(portLine.FindStringSubmatch(info)[1])-7001]
	return offsetLine.FindString(primary.say("INFO", "replication")) == offsetLine.FindString(info)
}

// settle waits until no keys are on their way, and the nodes agree.
func (j *clusterJudge) settle() {
	if j.handover {
		j.handover = false
		j.pass(5500) // until its timeout
	}
	quiet := 0
	j.until("the cluster is quiet", func() bool {
		var views []string
		for _, m := range j.members {
			moves := m.say("CLUSTER", "MIGRATION", "STATUS", "ALL") + "\n" + m.say("CLUSTER", "GETSLOTMIGRATIONS")
			if !strings.Contains(m.say("CLUSTER", "INFO"), "cluster_state:ok") ||
				slices.ContainsFunc(moveStates.FindAllStringSubmatch(moves, -1),
					func(state []string) bool { return !slices.Contains(overStates, state[1]) }) {
				quiet = 0
				return false
			}
			m.say("CLUSTER", "MIGRATION", "CANCEL", "ALL") // a failed one would be tried again
			views = append(views, m.say("CLUSTER", "SLOTS"))
		}
		quiet++
		if len(slices.Compact(views)) > 1 || !j.inSync() {
			quiet = 0
		}
		j.pass(100)
		return quiet == 4
	})
}

// check compares the cluster with the model.
func (j *clusterJudge) check() {
	j.settle()
	for _, tag := range historyTags {
		if found := j.read(tag); !maps.Equal(found, j.data[tag]) {
			breakOff("slot %s has\n\t%v\nand it should have\n\t%v", tag, found, j.data[tag])
		}
		for _, m := range j.members {
			if m.isReplica() || m == j.owner(tag) {
				continue
			}
			if n := m.count(tag); n > 0 {
				breakOff("node %d has %d keys of the slot %s, which it does not own", m.Port, n, tag)
			}
		}
	}
}

// shift moves a slot to the other primary. Atomic migrations go on during the next events.
func (j *clusterJudge) shift(way, tag string) {
	j.check()
	source, at := j.owner(tag), slotOfTag(tag)
	target := j.members[slices.IndexFunc(j.members, func(m *member) bool { return m != source && !m.isReplica() })]
	switch way {
	case byImport:
		target.say("CLUSTER", "MIGRATION", "IMPORT", at, at)
	case byMigrateSlots:
		source.say("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", at, at, "NODE", target.id())
	case byFullSync:
		replica := j.members[slices.IndexFunc(j.members, (*member).isReplica)]
		replica.insist("CLUSTER", "REPLICATE", []*member{source, target}[j.Chance.IntN(2)].id())
	case byLoss:
		j.data[tag], j.filled[tag] = dataset{}, false
		fallthrough
	case byMigrate:
		target.insist("CLUSTER", "SETSLOT", at, "IMPORTING", source.id())
		for way == byMigrate && source.count(tag) > 0 {
			source.insist("CLUSTER", "SETSLOT", at, "MIGRATING", target.id())
			keys := strings.Fields(source.insist("CLUSTER", "GETKEYSINSLOT", at, "200"))
			source.insist(append([]string{"MIGRATE", "127.0.0.1", strconv.Itoa(target.Port), "", "0", "1000",
				"REPLACE", "KEYS"}, keys...)...)
		}
		target.insist("CLUSTER", "SETSLOT", at, "NODE", target.id())
		j.settle()
		source.insist("CLUSTER", "SETSLOT", at, "STABLE")
	}
}
