package server

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/reference/slot"
)

// The first shard owns only the slots of these tags, so that it is drained quickly.
var smallTags = []string{"{b}", "{f}", "{j}"}

const (
	smallSlots = "3168,3300,3564"
	keysPerTag = 80
)

// site is where nodes run: in virtual time, or as processes.
type site interface {
	// with runs a function that may use the nodes, and no other meanwhile.
	with(use func(hosts))
	dial(ctx context.Context, network, address string) (net.Conn, error)
}

// hosts has the methods of storm.Stage that processes have too.
type hosts interface {
	Add() (port int)
	Start(port int, options ...string)
	Runs(port int) bool
	Kill(port int)
	Wipe(port int)
	Pause(port int)
	Heal()
}

// scene is a cluster at a site.
type scene struct {
	*testing.T
	site    site
	options []string // of new nodes
	began   time.Time

	first, second, third []*machine // the shards, as they were formed
	spare                *machine

	mutex    sync.Mutex
	machines []*machine
	story    []string
	keys     int // that were written
}

// machine runs a node of a scene.
type machine struct {
	name, id string
	port     int
	options  []string
	client   *redis.Client

	isDown, isPaused bool // by a damage, so that no supervisor starts it
	wasStruck        bool // it has been either
	isStranger       bool
	isForgotten      bool // by a damage, so that it is no member
}

func (a *machine) address() string { return "127.0.0.1:" + strconv.Itoa(a.port) }

func newScene(t *testing.T, at site, options ...string) *scene {
	s := &scene{T: t, site: at, began: time.Now(), options: append(options, strings.Fields(
		"--repl-diskless-sync-delay 0 --user controller on nopass ~* &* +@all")...)}
	t.Cleanup(func() {
		for _, a := range s.all() {
			a.client.Close()
		}
		if t.Failed() {
			t.Log("\n" + s.told())
		}
	})
	return s
}

// addShard starts the nodes of a shard, such as A, A1 and A2.
func (s *scene) addShard(name string, replicas int) []*machine {
	members := []*machine{s.add(name)}
	for i := range replicas {
		members = append(members, s.add(name+strconv.Itoa(i+1)))
	}
	return members
}

// threeShards returns three primaries with replicas, and an empty node, in virtual time.
func threeShards(t *testing.T, seed uint64, firstReplicas int) *scene {
	s := newScene(t, newStage(t, seed), "--cluster-allow-replica-migration", "no")
	s.first, s.second, s.third = s.addShard("A", firstReplicas), s.addShard("B", 1), s.addShard("C", 1)
	s.must(s.first[0], "CLUSTER ADDSLOTS 3168 3300 3564")
	s.must(s.second[0], "CLUSTER ADDSLOTSRANGE 0 3167 3169 3299 3301 3563 3565 8191")
	s.must(s.third[0], "CLUSTER ADDSLOTSRANGE 8192 16383")
	s.form(1, s.first, s.second, s.third)
	s.spare = s.add("N")
	for _, tag := range smallTags {
		s.write(s.first[0], tag, keysPerTag)
	}
	s.write(s.second[0], "{c}", keysPerTag)
	s.write(s.third[0], "{a}", keysPerTag)
	return s
}

func (s *scene) note(format string, args ...any) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	line := fmt.Sprintf("%8.3f s  ", time.Since(s.began).Seconds()) + fmt.Sprintf(format, args...)
	for _, a := range s.machines {
		line = strings.ReplaceAll(line, a.id, a.name)
	}
	s.story = append(s.story, line)
}

func (s *scene) told() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return strings.Join(s.story, "\n")
}

func (s *scene) all() []*machine {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.Clone(s.machines)
}

// add starts an empty node.
func (s *scene) add(name string) *machine {
	a := &machine{name: name, options: slices.Clone(s.options)}
	s.site.with(func(nodes hosts) { a.port = nodes.Add() })
	a.client = redis.NewClient(&redis.Options{Protocol: 2, DisableIdentity: true, MaxRetries: -1, DialerRetries: 1,
		Addr: a.address(), ReadTimeout: time.Minute, ReadBufferSize: buffer, WriteBufferSize: buffer,
		PoolSize: 1000, // after as many refused connections, go-redis would wait before it dials again
		Dialer: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return s.site.dial(ctx, network, a.address())
		}})
	s.start(a)
	a.id = s.must(a, "CLUSTER MYID")
	s.mutex.Lock()
	s.machines = append(s.machines, a)
	s.mutex.Unlock()
	s.note("%s is at %s", name, a.address())
	return a
}

// form makes a cluster of shards whose primaries have their slots.
func (s *scene) form(epoch int, shards ...[]*machine) {
	members := slices.Concat(shards...)
	for i, a := range members {
		s.must(a, "CLUSTER SET-CONFIG-EPOCH %d", epoch+i)
		for _, other := range members[:i] {
			s.must(a, "CLUSTER MEET 127.0.0.1 %d", other.port)
		}
	}
	for _, shard := range shards {
		for _, replica := range shard[1:] {
			s.until(replica, "OK", "CLUSTER REPLICATE "+shard[0].id)
			s.until(replica, "master_link_status:up", "INFO replication")
			for _, a := range members {
				s.until(a, replica.id, "CLUSTER REPLICAS "+shard[0].id)
			}
		}
	}
	for _, a := range members {
		s.until(a, "cluster_state:ok", "CLUSTER INFO")
	}
}

func (s *scene) start(a *machine, options ...string) {
	s.site.with(func(nodes hosts) {
		a.isDown = false
		if !nodes.Runs(a.port) {
			nodes.Start(a.port, append(slices.Clone(a.options), options...)...)
		}
	})
}

func (s *scene) kill(a *machine) {
	s.note("%s is killed", a.name)
	s.site.with(func(nodes hosts) { a.isDown, a.wasStruck = true, true; nodes.Kill(a.port) })
}

func (s *scene) pause(a *machine) {
	s.note("%s is paused", a.name)
	s.site.with(func(nodes hosts) { a.isPaused, a.wasStruck = true, true; nodes.Pause(a.port) })
}

// heal ends all pauses and stalls.
func (s *scene) heal() {
	all := s.all()
	s.site.with(func(nodes hosts) {
		nodes.Heal()
		for _, a := range all {
			a.isPaused = false
		}
	})
}

// running returns the nodes that would answer.
func (s *scene) running() (found []*machine) {
	all := s.all()
	s.site.with(func(nodes hosts) {
		found = slices.DeleteFunc(all, func(a *machine) bool { return a.isDown || a.isPaused || !nodes.Runs(a.port) })
	})
	return found
}

// supervise starts nodes that were shut down, as systemd does.
func (s *scene) supervise(ctx context.Context) {
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		all := s.all()
		s.site.with(func(nodes hosts) {
			for _, a := range all {
				if !a.isDown && !nodes.Runs(a.port) {
					nodes.Start(a.port, a.options...)
				}
			}
		})
	}
}

// ask returns the reply to a command as text, or the error.
func (s *scene) ask(a *machine, format string, args ...any) (string, error) {
	var words []any
	for word := range strings.FieldsSeq(fmt.Sprintf(format, args...)) {
		words = append(words, strings.Trim(word, `"`))
	}
	reply, err := a.client.Do(context.Background(), words...).Result()
	if err != nil {
		return "", err
	}
	return fmt.Sprint(reply), nil
}

func (s *scene) must(a *machine, format string, args ...any) string {
	s.Helper()
	reply, err := s.ask(a, format, args...)
	if err != nil {
		s.Fatalf("%s on %s: %v", fmt.Sprintf(format, args...), a.name, err)
	}
	return reply
}

func (s *scene) says(a *machine, text, command string) bool {
	reply, _ := s.ask(a, "%s", command)
	return strings.Contains(reply, text)
}

// within waits for a condition, and reports whether it has come.
func within(limit time.Duration, holds func() bool) bool {
	for end := time.Now().Add(limit); !holds(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

func (s *scene) until(a *machine, text, command string) {
	s.Helper()
	if !within(time.Minute, func() bool { return s.says(a, text, command) }) {
		s.Fatalf("%s of %s lacks %q", command, a.name, text)
	}
}

// write adds new keys, unless the node refuses them.
func (s *scene) write(a *machine, tag string, count int) {
	var pairs strings.Builder
	for range count {
		s.keys++
		fmt.Fprintf(&pairs, " %s%d v", tag, s.keys)
	}
	_, _ = s.ask(a, "MSET%s", &pairs)
}

// keysOf returns the keys of a node, if it answers.
func (s *scene) keysOf(a *machine) []string {
	keys, _ := a.client.Keys(context.Background(), "*").Result()
	return slices.DeleteFunc(keys, func(key string) bool { return strings.HasSuffix(key, "probe") })
}

// roles returns today's primary of a shard and its other members. Without a primary, the first member stands for it.
func (s *scene) roles(shard []*machine) (primary *machine, replicas []*machine) {
	at := max(0, slices.IndexFunc(shard, func(a *machine) bool { return s.says(a, "role:master", "INFO replication") }))
	return shard[at], slices.Delete(slices.Clone(shard), at, at+1)
}

// serves reports whether a node owns the slots of the first shard.
func (s *scene) serves(a *machine) bool {
	for line := range strings.Lines(s.must(a, "CLUSTER NODES")) {
		if strings.Contains(line, "myself,master") {
			return !slices.ContainsFunc(smallTags, func(tag string) bool { return !hasSlot(line, slot.OfString(tag)) })
		}
	}
	return false
}

func hasSlot(line string, wanted slot.Slot) bool {
	const slotsAt = 8
	return slices.ContainsFunc(strings.Fields(line)[slotsAt:], func(text string) bool {
		var first, last slot.Slot
		n, _ := fmt.Sscanf(text, "%d-%d", &first, &last)
		return n > 0 && first <= wanted && wanted <= max(first, last)
	})
}
