package steps

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
)

// Steps that send requests to controllers, and check their responses.

func (w *World) controllerActions() []sentence {
	s := &w.control
	return []sentence{
		{`(\d+) controllers? looks? after the cluster`, func(count int) error { return s.start(w, count) }},
		{`another controller looks after the cluster, and knows nothing of the first`,
			func() error { return s.start(w, 1) }},
		{`a controller on a small disk looks after the cluster`, func() error { return s.startOnDisk(w) }},
		{`the disk of the controller is full`, func() error { return target.FillDisk(s.disk) }},
		{`the disk of the controller has room again`, func() error { return target.FreeDisk(s.disk) }},
		{`an operator asks for "(GET|POST|DELETE) ([^"]*)"`,
			func(method, path string) error { return s.asks(w, method, path, "") }},
		{`an operator asks for "(GET|POST|DELETE) ([^"]*)" with (.+)`,
			func(method, path, body string) error { return s.asks(w, method, path, body) }},
		{`the leading controller is killed`, func() error { return s.killLeader(w) }},
		{`the leading controller is paused`, func() error { return s.pauseLeader(w) }},
		{`the paused controller goes on`, func() error { return s.resume() }},
		{`every controller is killed and started again`, func() error { return s.restart(w) }},
	}
}

func (w *World) controllerStatements() []sentence {
	s := &w.control
	return []sentence{
		{`the controller answers (\d+)`, func(status int) error { return s.answers(w, status, "") }},
		{`the controller answers (\d+) and says "([^"]*)"`,
			func(status int, text string) error { return s.answers(w, status, text) }},
		{`the operation is ([a-z]+)`, func(state string) error { return s.operationIs(w, state, "") }},
		{`the operation is ([a-z]+) and says "([^"]*)"`,
			func(state, text string) error { return s.operationIs(w, state, text) }},
		{`the operation says that (\d+) keys have moved`, func(keys int) error { return s.countsKeys(w, keys) }},
		{`another controller leads`, func() error { return s.anotherLeads(w) }},
		{`every operation is completed`, func() error { return s.allCompleted(w) }},
		{`the progress of the operation has never gone back`, func() error { return s.progressNeverFell(w) }},
		{`the controller answers "GET ([^"]*)" by (\d+) and says "([^"]*)"`,
			func(path string, status int, text string) error { return s.answersGET(w, path, status, text) }},
		{`the operation has moved some slots, not all`, func() error { return s.isHalfway(w) }},
		{`the controller sees that all nodes agree`, func() error { return s.seesAgreement(w) }},
	}
}

func (s *controlState) asks(w *World, method, path, body string) error {
	c, err := s.running()
	if err != nil {
		return err
	}
	if path, err = w.resolve(strings.ReplaceAll(path, "<operation>", s.operation)); err != nil {
		return err
	}
	if body, err = w.resolve(strings.ReplaceAll(body, "<operation>", s.operation)); err != nil {
		return err
	}
	if s.status, s.answer, err = c.ask(w.ctx, method, path, body); err != nil {
		return w.check("", false, err.Error(), "an answer to "+method+" "+path)
	}
	var started struct{ ID string }
	if s.status == http.StatusAccepted && json.Unmarshal(s.answer, &started) == nil {
		s.remember(c, started.ID)
	}
	return nil
}

// remember records an operation, unless the request was about an existing one.
func (s *controlState) remember(c *controllerProcess, id string) {
	if op := (startedOperation{c, id}); !slices.Contains(s.started, op) {
		s.started = append(s.started, op)
		s.maxProgress, s.decreased, s.polls = 0, "", 0
	}
	s.operation = id
}

func (s *controlState) answers(w *World, status int, text string) error {
	text, err := w.resolve(text)
	if err != nil {
		return err
	}
	want := fmt.Sprintf("status %d and %q", status, text)
	return w.check("", s.status == status && strings.Contains(string(s.answer), text),
		fmt.Sprintf("%d %s", s.status, s.answer), want)
}

// operationState is the controller's response about an operation.
type operationState struct {
	State      string
	TotalSlots int    `json:"total_slots"`
	SlotsMoved int    `json:"slots_moved"`
	LastError  string `json:"last_error"`
	Advice     string
	Progress   float64
	Keys       int `json:"keys_migrated"`
}

func (s *controlState) progress(w *World) (p operationState, answer string, err error) {
	c, err := s.running()
	if err != nil {
		return p, "", err
	}
	_, data, err := c.ask(w.ctx, http.MethodGet, "/operations/"+s.operation, "")
	if err != nil {
		return p, "", w.check("", false, err.Error(), "an answer about operation "+s.operation)
	}
	if err := json.Unmarshal(data, &p); err != nil {
		return p, "", w.check("", false, string(data), "an operation")
	}
	if s.polls++; p.Progress < s.maxProgress && s.decreased == "" {
		s.decreased = string(data)
	}
	s.maxProgress = max(s.maxProgress, p.Progress)
	return p, string(data), nil
}

// progressNeverFell checks the progress in all responses about the operation so far.
func (s *controlState) progressNeverFell(w *World) error {
	if s.polls < 2 {
		return invalidStep("no step has polled the operation while it ran; wait for its end first")
	}
	return w.check("", s.decreased == "" && s.maxProgress <= 1, cmp.Or(s.decreased, fmt.Sprint(s.maxProgress)),
		"progress that only rises, up to 1")
}

// allCompleted asks each controller about the operations it was asked to start.
func (s *controlState) allCompleted(w *World) error {
	for _, op := range s.started {
		_, data, err := op.by.ask(w.ctx, http.MethodGet, "/operations/"+op.id, "")
		if err != nil {
			return w.check("", false, err.Error(), "an answer about operation "+op.id)
		}
		var p operationState
		if err := w.check("", json.Unmarshal(data, &p) == nil && p.State == "completed", string(data),
			"an operation that is completed"); err != nil {
			return err
		}
	}
	return nil
}

// answersGET sends a GET and checks its response. Unlike answers, it can be polled.
func (s *controlState) answersGET(w *World, path string, status int, text string) error {
	c, err := s.running()
	if err != nil {
		return err
	}
	if text, err = w.resolve(text); err != nil {
		return err
	}
	got, data, err := c.ask(w.ctx, http.MethodGet, path, "")
	if err != nil {
		return w.check("", false, err.Error(), "an answer to GET "+path)
	}
	return w.check("", got == status && strings.Contains(string(data), text), fmt.Sprintf("%d %s", got, data),
		fmt.Sprintf("status %d and %q", status, text))
}

func (s *controlState) operationIs(w *World, state, text string) error {
	p, answer, err := s.progress(w)
	if err != nil {
		return err
	}
	want := "an operation that is " + state
	if text != "" {
		want += fmt.Sprintf(" and says %q", text)
	}
	return w.check("", p.State == state && strings.Contains(p.LastError+p.Advice, text), answer, want)
}

func (s *controlState) countsKeys(w *World, keys int) error {
	p, answer, err := s.progress(w)
	if err != nil {
		return err
	}
	return w.check("", p.Keys == keys, answer, fmt.Sprintf("%d keys that have moved", keys))
}

func (s *controlState) isHalfway(w *World) error {
	p, answer, err := s.progress(w)
	if err != nil {
		return err
	}
	return w.check("", p.SlotsMoved > 0 && p.SlotsMoved < p.TotalSlots, answer, "some slots moved, not all")
}

func (s *controlState) seesAgreement(w *World) error {
	c, err := s.running()
	if err != nil {
		return err
	}
	_, data, err := c.ask(w.ctx, http.MethodGet, "/cluster/info", "")
	if err != nil {
		return w.check("", false, err.Error(), "an answer")
	}
	var info struct{ Agree bool }
	return w.check("", json.Unmarshal(data, &info) == nil && info.Agree, string(data), "all nodes agree")
}

func (s *controlState) killLeader(w *World) error {
	c, err := s.leader(w)
	if err == nil {
		c.kill()
	}
	return err
}

func (s *controlState) pauseLeader(w *World) error {
	c, err := s.leader(w)
	if err != nil {
		return err
	}
	c.paused = true
	return setPaused(c.cmd.Process, true)
}

// anotherLeads checks that one of the controllers that still run leads.
func (s *controlState) anotherLeads(w *World) error {
	leader, err := s.leader(w)
	if err != nil {
		return w.check("", false, err.Error(), "a controller that leads")
	}
	return w.check("", !leader.paused, "the paused controller still leads", "another controller leads")
}

func (s *controlState) resume() error {
	for _, c := range s.all {
		if c.paused {
			c.paused = false
			return setPaused(c.cmd.Process, false)
		}
	}
	return invalidStep("no controller is paused")
}

func (s *controlState) restart(w *World) error {
	for _, c := range s.all {
		c.kill()
	}
	for _, c := range s.all {
		if err := c.run(); err != nil {
			return err
		}
	}
	return s.awaitReady(w)
}
