package controller

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that send requests to controllers, and check their responses.

func (t *topic) controllerActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`(\d+) controllers? manages? the cluster`, t.start).
			Formerly(`(\d+) controllers? looks? after the cluster`),
		step.Define(`another controller manages the cluster, independently of the first`,
			func() error { return t.start(1) }).
			Formerly(`another controller looks after the cluster, and knows nothing of the first`),
		step.Define(`a controller on a small disk manages the cluster`, t.startOnDisk).
			Formerly(`a controller on a small disk looks after the cluster`),
		step.Define(`a controller with a token for each role manages the cluster`, t.startWithTokens),
		step.Define(`the operator has (?:the token for "(look|change)"|no token)`, t.useToken),
		step.Define(`a supervisor restarts the nodes that shut down, until the operation ends`, t.supervise),
		step.Define(`a supervisor restarts the nodes that shut down, and an operator cancels what is held up for `+
			`(\d+) node timeouts, until every operation ends`, t.attend),
		step.Define(`the disk of the controller is full`, t.fillDisk),
		step.Define(`the disk of the controller has free space again`, func() error { return target.FreeDisk(t.disk) }).
			Formerly(`the disk of the controller has room again`),
		step.Define(`an operator asks for "(GET|POST|DELETE) ([^"]*)"`,
			func(method, path string) error { return t.asks(method, path, "") }),
		step.Define(`an operator asks for "(GET|POST|DELETE) ([^"]*)" with (.+)`, t.asks),
		step.Define(`the leading controller is killed`, t.killLeader),
		step.Define(`the leading controller is paused`, t.pauseLeader),
		step.Define(`the paused controller is resumed`, t.resume).
			Formerly(`the paused controller goes on`),
		step.Define(`every controller is killed and started again`, t.restart),
	}
}

func (t *topic) controllerStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the controller answers (\d+)`, func(status int) error { return t.answers(status, "") }),
		step.Define(`the controller answers (\d+) and says "([^"]*)"`, t.answers),
		step.Define(`the operation is ([a-z]+)`, func(state string) error { return t.operationIs(state, "") }),
		step.Define(`the operation is ([a-z]+) and says "([^"]*)"`, t.operationIs),
		step.Define(`the operation says that (\d+) keys have moved`, t.countsKeys),
		step.Define(`another controller leads`, t.anotherLeads),
		step.Define(`every operation is completed`, t.allCompleted),
		step.Define(`the progress of the operation has never decreased`, t.progressNeverFell).
			Formerly(`the progress of the operation has never gone back`),
		step.Define(`the controller answers "GET ([^"]*)" with (\d+) and says "([^"]*)"`, t.answersGET).
			Formerly(`the controller answers "GET ([^"]*)" by (\d+) and says "([^"]*)"`),
		step.Define(`the operation has moved some slots, not all`, t.isHalfway),
		step.Define(`the controller sees that all nodes agree`, t.seesAgreement),
		step.Define(`the nodes confirm the operation, if it is completed`, t.isConfirmed),
		step.Define(`no node has held writes for longer than one failover may take`, t.heldBriefly),
	}
}

// failoverPath matches the request for a failover, and captures the replica.
var failoverPath = regexp.MustCompile(`^/cluster/nodes/([^/]+)/failover`)

func (t *topic) asks(method, path, body string) error {
	c, err := t.running()
	if err != nil {
		return err
	}
	ids := strings.NewReplacer("<operation>", t.operation, "<plan>", t.plan)
	if path, err = t.Resolve(ids.Replace(path)); err != nil {
		return err
	}
	if body, err = t.Resolve(ids.Replace(body)); err != nil {
		return err
	}
	if m := failoverPath.FindStringSubmatch(path); m != nil && t.Auditor != nil {
		t.Auditor.BeforeFailover(t.Cluster.NameOf(m[1]), strings.Contains(body, `"mode"`))
	}
	t.request = request{method, path, body}
	if t.status, t.answer, err = c.ask(t.Ctx, method, path, body); err != nil {
		return t.Check("", false, err.Error(), "an answer to "+method+" "+path)
	}
	var started struct{ ID string }
	if t.status == http.StatusAccepted && json.Unmarshal(t.answer, &started) == nil {
		t.remember(c, started.ID)
	} else if t.status == http.StatusCreated && json.Unmarshal(t.answer, &started) == nil {
		t.plan = started.ID
	}
	return nil
}

// remember records an operation, unless the request was about an existing one.
func (t *topic) remember(c *controllerProcess, id string) {
	if op := (startedOperation{c, id}); !slices.Contains(t.started, op) {
		t.started = append(t.started, op)
		t.maxProgress, t.decreased, t.polls = 0, "", 0
	}
	t.operation = id
}

func (t *topic) answers(status int, text string) error {
	text, err := t.Resolve(text)
	if err != nil {
		return err
	}
	want := fmt.Sprintf("status %d and %q", status, text)
	return t.Check("", t.status == status && strings.Contains(string(t.answer), text),
		fmt.Sprintf("%d %s", t.status, t.answer), want)
}

// operationState is the controller's response about an operation.
type operationState struct {
	State      string
	Node       string
	TotalSlots int    `json:"total_slots"`
	SlotsMoved int    `json:"slots_moved"`
	LastError  string `json:"last_error"`
	Advice     string
	Warnings   []string
	Progress   float64
	Keys       int `json:"keys_migrated"`
}

func (t *topic) progress() (p operationState, answer string, err error) {
	c, err := t.running()
	if err != nil {
		return p, "", err
	}
	_, data, err := c.ask(t.Ctx, http.MethodGet, "/operations/"+t.operation, "")
	if err != nil {
		return p, "", t.Check("", false, err.Error(), "an answer about operation "+t.operation)
	}
	if err := json.Unmarshal(data, &p); err != nil {
		return p, "", t.Check("", false, string(data), "an operation")
	}
	t.polls++
	if p.Progress < t.maxProgress && t.decreased == "" {
		t.decreased = string(data)
	}
	t.maxProgress = max(t.maxProgress, p.Progress)
	return p, string(data), nil
}

// progressNeverFell checks the progress in all responses about the operation so far.
func (t *topic) progressNeverFell() error {
	if t.polls < 2 {
		return verdict.InvalidStep("no step has polled the operation while it ran; wait for its end first")
	}
	return t.Check("", t.decreased == "" && t.maxProgress <= 1, cmp.Or(t.decreased, fmt.Sprint(t.maxProgress)),
		"progress that only rises, up to 1")
}

// allCompleted asks each controller about the operations it was asked to start.
func (t *topic) allCompleted() error {
	for _, op := range t.started {
		_, data, err := op.by.ask(t.Ctx, http.MethodGet, "/operations/"+op.id, "")
		if err != nil {
			return t.Check("", false, err.Error(), "an answer about operation "+op.id)
		}
		var p operationState
		if err := t.Check("", json.Unmarshal(data, &p) == nil && p.State == "completed", string(data),
			"an operation that is completed"); err != nil {
			return err
		}
	}
	return nil
}

// answersGET sends a GET and checks its response. Unlike answers, it can be polled.
func (t *topic) answersGET(path string, status int, text string) error {
	c, err := t.running()
	if err != nil {
		return err
	}
	if text, err = t.Resolve(text); err != nil {
		return err
	}
	got, data, err := c.ask(t.Ctx, http.MethodGet, path, "")
	if err != nil {
		return t.Check("", false, err.Error(), "an answer to GET "+path)
	}
	return t.Check("", got == status && strings.Contains(string(data), text), fmt.Sprintf("%d %s", got, data),
		fmt.Sprintf("status %d and %q", status, text))
}

func (t *topic) operationIs(state, text string) error {
	p, answer, err := t.progress()
	if err != nil {
		return err
	}
	want := "an operation that is " + state
	if text != "" {
		want += fmt.Sprintf(" and says %q", text)
	}
	said := p.LastError + p.Advice + strings.Join(p.Warnings, "\n")
	return verdict.Found(said, t.Check("", p.State == state && strings.Contains(said, text), answer, want))
}

func (t *topic) countsKeys(keys int) error {
	p, answer, err := t.progress()
	if err != nil {
		return err
	}
	return t.Check("", p.Keys == keys, answer, fmt.Sprintf("%d keys that have moved", keys))
}

func (t *topic) isHalfway() error {
	p, answer, err := t.progress()
	if err != nil {
		return err
	}
	return t.Check("", p.SlotsMoved > 0 && p.SlotsMoved < p.TotalSlots, answer, "some slots moved, not all")
}

func (t *topic) seesAgreement() error {
	c, err := t.running()
	if err != nil {
		return err
	}
	_, data, err := c.ask(t.Ctx, http.MethodGet, "/cluster/info", "")
	if err != nil {
		return t.Check("", false, err.Error(), "an answer")
	}
	var info struct{ Agree bool }
	return t.Check("", json.Unmarshal(data, &info) == nil && info.Agree, string(data), "all nodes agree")
}

func (t *topic) killLeader() error {
	c, err := t.leader()
	if err == nil {
		c.kill()
	}
	return err
}

func (t *topic) pauseLeader() error {
	c, err := t.leader()
	if err != nil {
		return err
	}
	c.paused = true
	return setPaused(c.cmd.Process, true)
}

// anotherLeads checks that one of the controllers that still run leads.
func (t *topic) anotherLeads() error {
	leader, err := t.leader()
	if err != nil {
		return t.Check("", false, err.Error(), "a controller that leads")
	}
	return t.Check("", !leader.paused, "the paused controller still leads", "another controller leads")
}

func (t *topic) resume() error {
	for _, c := range t.all {
		if c.paused {
			c.paused = false
			return setPaused(c.cmd.Process, false)
		}
	}
	return verdict.InvalidStep("no controller is paused")
}

func (t *topic) restart() error {
	for _, c := range t.all {
		c.kill()
	}
	for _, c := range t.all {
		if err := c.run(); err != nil {
			return err
		}
	}
	return t.awaitReady()
}
