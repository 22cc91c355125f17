package server

import (
	"context"
	"flag"
	"fmt"
	"hash/fnv"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/reference/internal/storm"
)

var oneIn = flag.Uint("one-in", 30, "TestSearch tries one in so many cases; all take five minutes of processor time")

// TestSearch crosses every operation with every damage, before the request and after each command that changes a
// node. Whole controllers and whole reference nodes run in virtual time, and the verdict knows only the HTTP API and
// what the nodes say:
//
//   - keys that existed somewhere after the damage still do, even if the operation was forced
//   - another cluster is not touched
//   - "completed" is true
//   - writes are not blocked for longer than the operation needs
//   - nothing is refused in a healthy cluster
func TestSearch(t *testing.T) {
	quietClients()
	for _, op := range operations {
		t.Run(op.name, func(t *testing.T) {
			t.Parallel()
			steps := try(t, op, damage{}, beforeRequest, op.needsForce)
			for _, d := range damages {
				for moment := beforeRequest - 1; moment <= steps; moment++ {
					name := fmt.Sprintf("%s/%s", d.name, momentName(moment))
					if hash(op.name+name)%uint32(max(1, *oneIn)) == 0 {
						t.Run(name, func(t *testing.T) {
							try(t, op, d, max(moment, beforeRequest), moment >= beforeRequest)
						})
					}
				}
			}
		})
	}
}

// beforeRequest is the first moment of a damage. At moment n, the controller has sent n commands that change a node.
const beforeRequest = -1

func momentName(moment int) string {
	switch {
	case moment < beforeRequest:
		return "before a request without force"
	case moment == beforeRequest:
		return "before the request"
	}
	return fmt.Sprint("after step ", moment)
}

func hash(text string) uint32 {
	h := fnv.New32a()
	_, _ = io.WriteString(h, text)
	return h.Sum32() >> 8
}

var quietClients = sync.OnceFunc(func() { redis.SetLogger(silence{}) })

type silence struct{}

func (silence) Printf(context.Context, string, ...any) {}

const (
	replicationTakes = 20 * time.Millisecond
	// stepTakes is how long the nodes need for a step after their reply. A handshake takes two runs of their timers,
	// and accepts any node at its address, which no controller can prevent.
	stepTakes = 250 * time.Millisecond
	// patience is how long an operation is waited for. One that is still held up by then is cancelled.
	patience = 40 * time.Second
	// A planned failover pauses writes for a moment, and for five seconds if it fails.
	healthyBlock, damagedBlock = 500 * time.Millisecond, 6 * time.Second
)

// search is one case.
type search struct {
	*scene
	ctx   context.Context
	tasks sync.WaitGroup

	damage    damage
	moment    int
	strangers []*machine
	expected  map[string]bool // keys

	steps    atomic.Int64 // counts from the acceptance of the first request
	accepted atomic.Bool
	due      chan struct{} // closed at the moment of the damage
	dealt    chan struct{} // closed when it is complete
	blocked  atomic.Int64  // the longest time for which one node has held writes, all in all

	last           Operation
	rival          *controlled
	rivalOperation Operation
}

// try runs one case, and returns how many steps its operation took.
func try(t *testing.T, op operation, d damage, moment int, force bool) (steps int) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		s := &search{scene: threeShards(t, uint64(hash(t.Name())), max(1, d.replicas)), ctx: ctx, damage: d,
			moment: moment, expected: map[string]bool{}, due: make(chan struct{}), dealt: make(chan struct{})}
		defer s.tasks.Wait()
		defer stop()
		if strings.HasPrefix(d.name, "stranger") {
			s.addStrangers()
		}
		for _, a := range s.members() {
			s.must(a, "CONFIG SET hz 11") // until it restarts
			s.tasks.Go(func() { s.probe(a) })
		}
		s.tasks.Go(func() { s.supervise(ctx) })
		c, requests := s.startController(s.tap), op.requests(s)
		s.tasks.Go(s.deal)
		if moment == beforeRequest {
			s.reach()
			<-s.dealt
		}
		completed := s.operate(c, requests, force)
		steps = int(s.steps.Load())
		s.judge(op, completed)
	})
	return steps
}

// operate makes the requests one after the other, and reports whether the last was completed.
func (s *search) operate(c *controlled, requests []request, force bool) (completed bool) {
	for _, r := range requests {
		op, refusal := c.request(r, map[bool]string{true: "force=true"}[force])
		completed = false
		if refusal != "" {
			continue
		}
		if !s.accepted.Swap(true) && s.moment == 0 {
			s.reach()
		}
		if op = c.await(op, patience); op.Ended == nil && s.damage.strike != nil {
			c.request(request{"POST", "/operations/" + op.ID + "/cancel", ""}, "")
		}
		if s.last = c.await(op, 3*time.Minute); s.last.Ended == nil {
			s.Errorf("the operation is still %s: %s", s.last.State, s.last.LastError)
		}
		completed = s.last.State == "completed"
	}
	return completed
}

// changing finds the commands that change a node.
var changing = regexp.MustCompile(`(?i)\n(MIGRATE|SHUTDOWN|SETSLOT|MIGRATESLOTS|IMPORT|ADDSLOTS|BUMPEPOCH|MEET|FORGET|` +
	`RESET|REPLICATE|FAILOVER|SET|RESTORE)\r\n([^\r]*\r\n){0,6}`)

// tap counts the controller's steps, and holds its replies back while the damage is done.
func (s *search) tap(address string, request []byte) (beforeReply func()) {
	command := changing.Find(request)
	if command == nil || !s.accepted.Load() || strings.Contains(string(command), "\n-") { // which only tries it
		return s.standStill
	}
	words := slices.DeleteFunc(strings.Fields(string(command)), func(word string) bool { return word[0] == '$' })
	s.note("%s gets %s", address, strings.Join(words, " "))
	if s.steps.Add(1) != int64(s.moment) {
		return s.standStill
	}
	return func() { s.reach(); s.standStill() }
}

func (s *search) reach() { close(s.due) }

func (s *search) isDue() bool {
	select {
	case <-s.due:
		return true
	default:
		return false
	}
}

func (s *search) standStill() {
	if s.isDue() {
		<-s.dealt
	}
}

// deal does the damage at its moment, and notes which keys have survived it.
func (s *search) deal() {
	defer close(s.dealt)
	select {
	case <-s.due:
	case <-s.ctx.Done():
		return
	}
	time.Sleep(stepTakes)
	if s.damage.strike != nil {
		s.note("--- %s", s.damage.name)
		primary, replicas := s.roles(s.first)
		s.damage.strike(s, primary, replicas[0])
		time.Sleep(replicationTakes)
	}
	s.noteKeys()
	time.Sleep(s.damage.settles)
}

func (s *search) noteKeys() {
	for _, a := range s.running() {
		for _, key := range s.keysOf(a) {
			s.expected[key] = true
		}
	}
}

// probe writes to a node all the time, and adds up how long that is held. A redirection is an answer too.
func (s *search) probe(a *machine) {
	const every, usual = 250 * time.Millisecond, 20 * time.Millisecond
	for total := time.Duration(0); s.ctx.Err() == nil; time.Sleep(every) {
		if !slices.Contains(s.running(), a) {
			continue
		}
		began := time.Now()
		_, _ = s.ask(a, "DEL {b}probe")
		_, _ = s.ask(a, "DEL {c}probe")
		if time.Since(began) > usual && s.untouched(a) {
			total += time.Since(began)
			s.blocked.Store(max(s.blocked.Load(), int64(total)))
		}
	}
}

func (s *search) judge(op operation, completed bool) {
	isHealthy, limit := s.damage.strike == nil, damagedBlock
	if isHealthy {
		limit = healthyBlock
	}
	if isHealthy && completed == op.needsDamage {
		s.Errorf("in a healthy cluster, completed is %v", completed)
	}
	if !s.isDue() {
		return // the operation had fewer steps in this run
	}
	<-s.dealt
	if completed {
		time.Sleep(time.Second) // it has to stay true
		if wrong := op.done(s); wrong != "" {
			s.Errorf("the operation is completed, but %s", wrong)
		}
	}
	if s.rivalOperation.ID != "" && s.rival.await(s.rivalOperation, 3*time.Minute).Ended == nil {
		s.Error("the operation of the second controller does not end")
	}
	if blocked := time.Duration(s.blocked.Load()); blocked > limit {
		s.Errorf("a node has blocked writes for %v", blocked)
	}
	s.heal()
	time.Sleep(storm.NodeTimeout) // for the replicas that follow a new primary
	s.judgeKeys()
	s.judgeStrangers()
}

func (s *search) judgeKeys() {
	lost := len(s.expected)
	if lost < keysPerTag {
		s.Errorf("only %d keys have survived the damage", lost)
	}
	if !within(30*time.Second, func() bool { // a node that is loading shows none
		for _, a := range s.running() {
			for _, key := range s.keysOf(a) {
				if !a.isStranger {
					delete(s.expected, key)
				}
			}
		}
		return len(s.expected) == 0
	}) {
		s.Errorf("%d of %d keys are lost", len(s.expected), lost)
	}
}

func (s *search) judgeStrangers() {
	for _, a := range s.strangers {
		if !s.says(a, "cluster_known_nodes:2\r", "CLUSTER INFO") || len(s.keysOf(a)) > 0 ||
			s.says(a, "777", "CONFIG GET timeout") || s.says(a, "cmdstat_cluster|setslot", "INFO commandstats") {
			s.Errorf("%s of the other cluster was changed", a.name)
		}
	}
}
