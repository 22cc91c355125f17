package server

import (
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/storm"
)

// damage is something that has happened to a cluster. It strikes the first shard, whatever its roles are by then, and
// ignores nodes that refuse its commands.
type damage struct {
	name     string
	replicas int // of the first shard, if it needs more than one
	strike   func(s *search, primary, replica *machine)
	// settles is how long the cluster needs to come to its damaged state. The controller stands still meanwhile.
	settles time.Duration
}

// failureTakes is how long nodes need to mark a node as failed, and to elect its replica.
const failureTakes = 2 * storm.NodeTimeout

var damages = []damage{
	{name: "primary dead, election to come", strike: func(s *search, primary, _ *machine) { s.kill(primary) }},
	{name: "primary dead, replica elected", settles: failureTakes,
		strike: func(s *search, primary, _ *machine) { s.kill(primary) }},
	{name: "primary dead, no election", settles: failureTakes,
		strike: func(s *search, primary, _ *machine) { s.killForGood(primary) }},
	{name: "primary dead and forgotten", strike: func(s *search, primary, _ *machine) {
		s.killForGood(primary)
		s.tellAll("CLUSTER FORGET " + primary.id)
	}},
	{name: "shard forgotten while it runs", strike: func(s *search, primary, replica *machine) {
		primary.isForgotten, replica.isForgotten = true, true
		for _, a := range slices.Concat(s.second, s.third) {
			_, _ = s.ask(a, "CLUSTER FORGET %s", primary.id)
			_, _ = s.ask(a, "CLUSTER FORGET %s", replica.id)
		}
	}},
	{name: "primary dead, replica paused", settles: failureTakes, strike: func(s *search, primary, replica *machine) {
		s.killForGood(primary)
		s.noteKeys()
		s.pause(replica)
	}},
	{name: "primary dead, one of two replicas behind", replicas: 2, settles: failureTakes,
		strike: func(s *search, primary, replica *machine) {
			s.cutOff(primary, replica)
			s.killForGood(primary)
		}},
	{name: "primary restarted empty, replica cut off", strike: func(s *search, primary, replica *machine) {
		s.cutOff(primary, replica)
		s.kill(primary)
		s.start(primary)
	}},
	{name: "replica empty", strike: func(s *search, _, replica *machine) {
		s.kill(replica)
		replica.options = append(replica.options, "--masteruser", "nobody", "--masterauth", "wrong")
		s.start(replica)
	}},
	{name: "replica reset", strike: func(s *search, primary, replica *machine) {
		_, _ = s.ask(replica, "CONFIG SET masteruser nobody masterauth wrong")
		_, _ = s.ask(replica, "CLUSTER RESET SOFT")
		_, _ = s.ask(replica, "CLUSTER MEET 127.0.0.1 %d", primary.port)
		within(storm.NodeTimeout, func() bool { return s.says(replica, "OK", "CLUSTER REPLICATE "+primary.id) })
	}, settles: storm.NodeTimeout},
	{name: "replica loading", settles: time.Second, strike: func(s *search, _, replica *machine) {
		s.kill(replica)
		s.start(replica, "--key-load-delay", "100000")
	}},
	{name: "replica cut off", strike: (*search).cutOff},
	{name: "replica behind", strike: func(s *search, primary, replica *machine) {
		s.site.with(func(nodes hosts) { nodes.(*storm.Stage).StallReplica(replica.port) })
		s.write(primary, smallTags[0], 10)
	}},
	{name: "target dead", strike: func(s *search, _, _ *machine) { s.kill(s.second[0]) }},
	{name: "majority lost", settles: failureTakes, strike: func(s *search, primary, _ *machine) {
		third, _ := s.roles(s.third)
		s.kill(primary)
		s.kill(third)
	}},
	{name: "stranger at a replica's address", settles: 2 * time.Second,
		strike: func(s *search, _, replica *machine) { s.replace(replica) }},
	{name: "stranger at the target's address", settles: 2 * time.Second,
		strike: func(s *search, _, _ *machine) { s.replace(s.second[0]) }},
	{name: "stranger at the new node's address", settles: 2 * time.Second,
		strike: func(s *search, _, _ *machine) { s.replace(s.spare) }},
	{name: "a node missed a FORGET", strike: func(s *search, _, _ *machine) {
		gone := s.third[1]
		s.kill(gone)
		for _, a := range s.running() {
			if a != s.second[1] {
				_, _ = s.ask(a, "CLUSTER FORGET %s", gone.id)
			}
		}
	}},
	{name: "open slot", strike: func(s *search, primary, _ *machine) {
		third, _ := s.roles(s.third)
		if listed, _ := s.ask(primary, "CLUSTER NODES"); strings.Contains(listed, "[3564-") {
			return // by the operation; nothing keeps a person from moving it too
		} else if _, err := s.ask(primary, "CLUSTER SETSLOT 3564 MIGRATING %s", third.id); err != nil {
			return
		}
		_, _ = s.ask(third, "CLUSTER SETSLOT 3564 IMPORTING %s", primary.id)
		keys, _ := s.ask(primary, "CLUSTER GETKEYSINSLOT 3564 10")
		_, _ = s.ask(primary, `MIGRATE 127.0.0.1 %d "" 0 1000 KEYS %s`, third.port, strings.Trim(keys, "[]"))
	}},
	{name: "commands refused", strike: func(s *search, _, _ *machine) {
		s.tellAll("ACL SETUSER controller -config -client -acl -memory -module")
	}},
	{name: "INFO refused, primary dead", strike: func(s *search, primary, _ *machine) {
		s.tellAll("ACL SETUSER controller -info")
		s.killForGood(primary)
	}},
	{name: "second controller", strike: func(s *search, _, _ *machine) {
		s.rival = s.startController(nil)
		s.rivalOperation, _ = s.rival.request(moveTo(s.third[0], slowly), "")
	}},
}

func (s *search) tellAll(command string) {
	s.note("all get %s", command)
	for _, a := range s.running() {
		_, _ = s.ask(a, "%s", command)
	}
}

// killForGood kills a primary whose replicas do not stand for election.
func (s *search) killForGood(primary *machine) {
	s.tellAll("CONFIG SET cluster-replica-no-failover yes")
	s.kill(primary)
}

// cutOff keeps a replica from its primary, which then gets further keys.
func (s *search) cutOff(primary, replica *machine) {
	s.note("%s is cut off from %s", replica.name, primary.name)
	_, _ = s.ask(replica, "CONFIG SET masteruser nobody masterauth wrong")
	_, _ = s.ask(replica, "CLIENT KILL TYPE master")
	s.write(primary, smallTags[0], 10)
	time.Sleep(replicationTakes)
}

// replace gives the address of a node to the primary of another cluster, which has all slots and a higher epoch.
func (s *search) replace(gone *machine) {
	stranger := s.strangers[0]
	s.kill(gone)
	s.kill(stranger)
	s.note("%s starts at %s", stranger.name, gone.address())
	time.Sleep(time.Second)
	s.site.with(func(nodes hosts) {
		nodes.(*storm.Stage).Swap(gone.port, stranger.port)
		gone.port, stranger.port = stranger.port, gone.port
	})
	s.start(stranger)
}

// addStrangers starts that other cluster.
func (s *search) addStrangers() {
	s.strangers = []*machine{s.add("X"), s.add("X1")}
	for _, a := range s.strangers {
		a.isStranger = true
	}
	s.must(s.strangers[0], "CLUSTER ADDSLOTSRANGE 0 16383")
	s.form(100, s.strangers)
}
