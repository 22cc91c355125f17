package server

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/storm"
)

// operation is what a user asks of a controller.
type operation struct {
	name     string
	requests func(s *search) []request
	// done says what is wrong if the last request was "completed". It need not hold for nodes that a damage has ended.
	done func(s *search) string
	// needsDamage says that it is refused in a healthy cluster.
	needsDamage bool
}

type request struct{ method, path, body string }

// slowly is a rate at which keys move one by one, and for a second.
const slowly = 250

func moveTo(target *machine, keysPerSecond int) request {
	return request{"POST", "/cluster/migration/start", fmt.Sprintf(
		`{"moves": [{"slots": %q, "to": %q}], "keys_per_second": %d}`, smallSlots, target.id, keysPerSecond)}
}

func one(method, path, body string) []request { return []request{{method, path, body}} }

func failover(mode string) operation {
	return operation{name: mode + " failover",
		requests: func(s *search) []request {
			return one("POST", "/cluster/nodes/"+s.first[1].id+"/failover", `{"mode": "`+mode+`"}`)
		},
		done: func(s *search) string { return s.servedBy(s.first[1]) }}
}

var operations = []operation{
	{name: "move key by key", requests: func(s *search) []request { return []request{moveTo(s.second[0], slowly)} },
		done: func(s *search) string { return s.servedBy(s.second...) }},
	{name: "move atomically", requests: func(s *search) []request { return []request{moveTo(s.second[0], 0)} },
		done: func(s *search) string { return s.servedBy(s.second...) }},
	{name: "drain and remove",
		requests: func(s *search) []request { return one("DELETE", "/cluster/nodes/"+s.first[0].id+"?drain=true", "") },
		done:     func(s *search) string { return s.forgotten(s.first[0]) }},
	{name: "remove the replica",
		requests: func(s *search) []request { return one("DELETE", "/cluster/nodes/"+s.first[1].id, "") },
		done:     func(s *search) string { return s.forgotten(s.first[1]) }},
	{name: "give up the primary and assign", needsDamage: true,
		requests: func(s *search) []request {
			return []request{{"DELETE", "/cluster/nodes/" + s.first[0].id + "?lost=true", ""},
				{"POST", "/cluster/slots/assign", fmt.Sprintf(`{"slots": %q, "to": %q}`, smallSlots, s.second[0].id)}}
		},
		done: func(s *search) string { return s.servedBy(s.second...) }},
	{name: "add a primary",
		requests: func(s *search) []request {
			return one("POST", "/cluster/nodes", `{"address": "`+s.spare.address()+`"}`)
		},
		done: func(s *search) string { return s.claims(s.spare, s.second[1].id, "CLUSTER NODES") }},
	{name: "add a replica",
		requests: func(s *search) []request {
			return one("POST", "/cluster/nodes",
				fmt.Sprintf(`{"address": %q, "replica_of": %q}`, s.spare.address(), s.first[0].id))
		},
		done: func(s *search) string { return s.claims(s.spare, "master_link_status:up", "INFO replication") }},
	{name: "give the replica another primary",
		requests: func(s *search) []request {
			return one("POST", "/cluster/nodes/"+s.first[1].id+"/replicate", `{"replica_of": "`+s.third[0].id+`"}`)
		},
		done: func(s *search) string { return s.claims(s.first[1], "{a}", "KEYS *") }},
	failover("planned"), failover("force"), failover("takeover"),
	{name: "restart", requests: func(*search) []request { return one("POST", "/cluster/rolling", `{"restart": true}`) },
		done: func(s *search) string { return s.allMembers("CONFIG GET hz", "10") }},
	{name: "configure",
		requests: func(*search) []request {
			return one("POST", "/cluster/rolling", `{"config": {"timeout": "777"}, "temporary": true}`)
		},
		done: func(s *search) string { return s.allMembers("CONFIG GET timeout", "777") }},
}

// untouched reports whether the damage has neither ended nor paused a node.
func (s *search) untouched(a *machine) (is bool) {
	s.stage.with(func(*storm.Stage) { is = !a.wasStruck })
	return is
}

func (s *search) claims(a *machine, text, command string) string {
	if s.untouched(a) && !s.says(a, text, command) && s.moment == beforeRequest {
		return fmt.Sprintf("%s of %s lacks %q", command, a.name, text)
	}
	return ""
}

func (s *search) servedBy(shard ...*machine) string {
	if s.rival != nil || slices.ContainsFunc(shard, func(a *machine) bool { return !s.untouched(a) || s.serves(a) }) {
		return ""
	}
	return shard[0].name + " does not serve the slots"
}

// forgotten looks for a member that still lists a node, and that no warning names.
func (s *search) forgotten(gone *machine) string {
	for _, a := range s.members() {
		if a != gone && s.says(a, gone.id, "CLUSTER NODES") && !s.warnsOf(a) {
			return a.name + " still lists " + gone.name
		}
	}
	return ""
}

func (s *search) warnsOf(a *machine) bool {
	return strings.Contains(strings.Join(s.last.Warnings, " "), a.address())
}

func (s *search) members() []*machine {
	isOutside := func(a *machine) bool { return a.isStranger || a.isForgotten || a == s.spare }
	return slices.DeleteFunc(s.running(), isOutside)
}

func (s *search) allMembers(command, want string) string {
	for _, a := range s.members() {
		if s.untouched(a) && !s.says(a, want, command) && !s.warnsOf(a) {
			return fmt.Sprintf("%s of %s lacks %q", command, a.name, want)
		}
	}
	return ""
}

// controlled is a controller on the stage.
type controlled struct {
	s    *search
	http *http.Client
}

// startController starts a controller, whose requests to nodes pass tap.
func (s *search) startController(tap func(address string, request []byte) func()) *controlled {
	listener := newPipeListener()
	dir, err := os.MkdirTemp(inMemory(), "journal")
	if err != nil {
		s.Fatal(err)
	}
	config := Config{ID: "1", Dir: dir, Log: slog.New(slog.DiscardHandler),
		Login:  Credentials{User: "controller", Password: "any"},
		listen: func(_, _ string) (net.Listener, error) { return listener, nil },
		dial: func(_ context.Context, _, address string) (net.Conn, error) {
			return s.stage.dial(address, func(request []byte) func() {
				if tap == nil {
					return nil
				}
				return tap(address, request)
			}), nil
		}}
	for _, a := range s.third {
		config.Seeds = append(config.Seeds, a.address())
	}
	s.tasks.Go(func() {
		defer os.RemoveAll(dir)
		if err := Run(s.ctx, config, nil); err != nil {
			s.Error(err)
		}
	})
	c := &controlled{s, &http.Client{Transport: &http.Transport{DialContext: listener.dial, DisableKeepAlives: true}}}
	within(10*time.Second, func() bool { return c.call(request{"GET", "/readyz", ""}, nil) == "" })
	return c
}

// inMemory returns a folder where fsync takes no time, or "" for the usual one.
func inMemory() string {
	if _, err := os.Stat("/dev/shm"); err != nil {
		return ""
	}
	return "/dev/shm"
}

// call sends a request, and returns why it was refused.
func (c *controlled) call(r request, answer any) (refusal string) {
	sent, _ := http.NewRequest(r.method, "http://localhost"+r.path, strings.NewReader(r.body))
	response, err := c.http.Do(sent)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusBadRequest {
		return string(bytes.TrimSpace(body))
	}
	_ = json.Unmarshal(body, answer) // /readyz answers in words
	return ""
}

// request starts an operation.
func (c *controlled) request(r request, query string) (op Operation, refusal string) {
	if query != "" {
		r.path += map[bool]string{false: "?", true: "&"}[strings.Contains(r.path, "?")] + query
	}
	c.s.note("%s %s %s", r.method, r.path, r.body)
	if refusal = c.call(r, &op); refusal != "" {
		c.s.note("refused: %s", refusal)
	}
	return op, refusal
}

// await waits for the end of an operation, for at most a time.
func (c *controlled) await(op Operation, limit time.Duration) Operation {
	for end, pause := time.Now().Add(limit), 50*time.Millisecond; op.Ended == nil && time.Now().Before(end); {
		time.Sleep(pause)
		pause = min(2*pause, time.Second)
		before := op
		op = Operation{}
		if refusal := c.call(request{"GET", "/operations/" + before.ID, ""}, &op); refusal != "" {
			c.s.Fatal(refusal)
		} else if op.LastError != before.LastError || op.Ended != nil {
			c.s.note("%s is %s: %s %s %q", op.ID, op.State, op.LastError, op.Advice, op.Warnings)
		}
	}
	return op
}
