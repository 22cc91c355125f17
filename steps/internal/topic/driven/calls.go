package driven

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// callPattern matches what the library is asked for: commands, how they are sent, and a key to watch.
const callPattern = `(?:(a pipeline|a transaction) of )?` + step.Texts + `(?: that watches "([^"]*)")?`

func (t *topic) libraryCallActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the library reads every key`, t.readEveryKey),
		step.Define(`the library sends `+callPattern, t.send),
		step.Define(`the library sends `+step.Texts+` (\d+) times`, t.sendOften),
		step.Define(`the library repeats `+callPattern+` while that fails`, t.repeat),
		step.Define(`the library repeats `+step.Texts+` while that is redirected`, t.repeatWhileRedirected),
		step.Define(`the library repeats `+step.Texts+` until node `+step.Node+` answers it`, t.repeatUntilAnswered),
		step.Define(`the library is idle for (\d+) seconds?`, t.isIdle),
		step.Define(`the call succeeds`, t.callSucceeds),
		step.Define(`the call fails`, t.callFails),
		step.Define(`the call fails, and its error tells of the login`, t.failsAtLogin),
		step.Define(`the call fails, and it is noted as "([^"]*)" whether its error has "([^"]*)"`, t.noteCause),
		step.Define(`the call ends`, t.callEnds),
		step.Define(`the outcome is noted as "([^"]*)"`, t.note),
	}
}

const (
	// A library that fails is called again after retryPause, and one that does not answer after overlapAfter.
	retryPause   = 250 * time.Millisecond
	overlapAfter = 2 * time.Second
	// recoveredAfter is how many calls must succeed in a row. A library may take its nodes in turn.
	recoveredAfter = 5
)

// request returns the request for the captures of callPattern.
func (t *topic) request(how, commands, watch string) (r protocol.Request, err error) {
	r.Do = cmp.Or(map[string]string{"a pipeline": protocol.Pipeline, "a transaction": protocol.Transaction}[how],
		protocol.Call)
	for _, line := range parse.Quoted(commands) {
		command, err := parseCommand(line)
		if err != nil {
			return r, err
		}
		r.Commands = append(r.Commands, command)
	}
	switch r.Watch = watch; {
	case t.process == nil:
		return r, errNoClient
	case r.Do == protocol.Call && len(r.Commands) > 1, watch != "" && r.Do != protocol.Transaction:
		return r, verdict.InvalidStep("several commands need a pipeline or a transaction, and only that can watch")
	case r.Do == protocol.Transaction && t.Library.Greeting.SplitsTransactions && spansSlots(r.Commands):
		return r, &verdict.Unsupported{Reason: "the library documents that it splits a transaction by node"}
	case watch != "":
		return r, t.need(protocol.Watch)
	case r.Do != protocol.Call:
		return r, t.need(r.Do)
	case r.Commands[0][0] == "EVAL":
		return r, t.need(protocol.Script)
	}
	return r, nil
}

func spansSlots(commands [][]string) bool {
	first := wire.SlotOf(commands[0][1])
	return slices.ContainsFunc(commands, func(c []string) bool { return wire.SlotOf(c[1]) != first })
}

// begin sends a request to the driver.
func (t *topic) begin(r protocol.Request) *call {
	r.ID = len(t.calls) + 1
	t.last = &call{Request: r, sent: time.Now()}
	t.calls = append(t.calls, t.last)
	t.RecordDialogue(true, r)
	t.process.Send(r)
	return t.last
}

// perform sends a request, and waits for its answer. Later steps look at the traffic of this step.
func (t *topic) perform(r protocol.Request) error {
	t.since = t.StepBegan
	c := t.begin(r)
	if err := t.await(callLimit, c.isAnswered); err != nil {
		return err
	}
	if err := t.hasPaused(c); err != nil {
		return err
	}
	t.outcome = t.describe(c)
	return t.faultsHaveHit()
}

func (t *topic) readEveryKey() error {
	if t.process == nil {
		return errNoClient
	}
	for _, key := range t.Data.Keys() {
		if err := t.perform(protocol.Request{Do: protocol.Call, Commands: [][]string{{"GET", key}}}); err != nil {
			return err
		}
		if err := t.callSucceeds(); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) send(how, commands, watch string) error {
	r, err := t.request(how, commands, watch)
	if err != nil {
		return err
	}
	return t.perform(r)
}

// sendOften makes the first call that has not succeeded "the call".
func (t *topic) sendOften(command string, times int) error {
	r, err := t.request("", command, "")
	if err != nil {
		return err
	}
	t.since = t.StepBegan
	var failed []*call
	for i := 0; i < times && t.last.isAnswered() || i == 0; i++ {
		c := t.begin(r)
		if err := t.await(callLimit, c.isAnswered); err != nil {
			return err
		}
		if c.problem() != "" {
			failed = append(failed, c)
			if err := t.idle(retryPause); err != nil {
				return err
			}
		}
	}
	t.outcome = "ok"
	if len(failed) > 0 {
		t.last, t.outcome = failed[0], fmt.Sprintf("%d of %d fail", len(failed), times)
	}
	return t.faultsHaveHit()
}

// repeat calls the library until it has recovered, or the patience of the run is used up. The outcome is the time until
// the first of the calls that succeed.
func (t *topic) repeat(how, commands, watch string) error {
	r, err := t.request(how, commands, watch)
	if err != nil {
		return err
	}
	t.since = t.StepBegan
	var streak []*call // of calls that have succeeded
	var failed *call
	for first := len(t.calls); len(streak) < recoveredAfter; {
		if time.Since(t.StepBegan) > t.Patience && len(streak) == 0 {
			if t.last.isAnswered() { // otherwise it hangs, which says more than an earlier error
				t.last = cmp.Or(failed, t.last)
			}
			t.outcome = t.never()
			return nil
		}
		c := t.begin(r)
		answered := func() (all []*call) { // an earlier call may end first
			return slices.DeleteFunc(slices.Clone(t.calls[first:]),
				func(other *call) bool { return other.answered.Before(c.sent) })
		}
		if err := t.await(overlapAfter, func() bool { return len(answered()) > 0 }); err != nil {
			return err
		}
		switch ended := answered(); {
		case len(ended) == 0 && len(streak) > 0 && time.Since(streak[len(streak)-1].answered) > callLimit:
			streak, failed = nil, c
		case len(ended) == 0:
		case ended[0].problem() == "":
			streak = append(streak, ended[0])
		default:
			streak, failed = nil, ended[0]
			if err := t.idle(retryPause); err != nil {
				return err
			}
		}
	}
	t.last, t.outcome = streak[0], seconds(streak[0].answered.Sub(t.StepBegan))
	return nil
}

func seconds(d time.Duration) string {
	if d >= 10*time.Second {
		return fmt.Sprintf("%.0f s", d.Seconds())
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

// repeatWhileRedirected gives a library time to refresh its map in the background. Later steps see the last call only.
func (t *topic) repeatWhileRedirected(command string) error {
	r, err := t.request("", command, "")
	for err == nil {
		began := time.Now()
		err = t.perform(r)
		t.since = began
		if err != nil || t.redirection() == "" ||
			time.Since(t.StepBegan) > min(callLimit, t.Patience) {
			break
		}
		err = t.idle(retryPause)
	}
	return err
}

// repeatUntilAnswered measures how long a library takes to use a node.
func (t *topic) repeatUntilAnswered(command, name string) error {
	r, err := t.request("", command, "")
	for err == nil {
		began := time.Now()
		err = t.perform(r)
		t.since = began
		if t.readAt(name) != "" {
			t.outcome = seconds(time.Since(t.StepBegan))
			break
		} else if time.Since(t.StepBegan) > callLimit {
			t.outcome = "not in " + seconds(callLimit)
			break
		}
		err = cmp.Or(err, t.idle(retryPause/5))
	}
	return err
}

func (t *topic) isIdle(seconds int) error {
	if t.process == nil {
		return errNoClient
	}
	return t.idle(time.Duration(seconds) * time.Second)
}

func (t *topic) callSucceeds() error {
	if t.last == nil {
		return errNoClient
	}
	switch got := t.last.problem(); {
	case t.outcome == t.never():
		return t.demand(false, got+" after "+seconds(t.Patience), "a client that recovers")
	case !t.last.isAnswered():
		return t.demandInTime(false, got+" in "+seconds(time.Since(t.last.sent)), "a call that succeeds")
	default:
		return t.demandInTime(got == "", got, "a call that succeeds")
	}
}

// never is the outcome of a library that has not recovered.
func (t *topic) never() string { return "not in " + seconds(t.Patience) }

func (t *topic) callFails() error {
	if err := t.callEnds(); err != nil {
		return err
	}
	return t.demand(t.last.problem() != "", asJSON(t.last.answer.Values), "an error")
}

var aboutLogin = regexp.MustCompile(`(?i)wrongpass|password|auth`)

func (t *topic) failsAtLogin() error {
	if err := t.callFails(); err != nil {
		return err
	}
	return t.demand(aboutLogin.MatchString(asJSON(t.last.answer)), t.last.problem(), "an error that tells of the login")
}

// noteCause reports whether the caller learns why a call has failed.
func (t *topic) noteCause(what, cause string) error {
	if err := t.callFails(); err != nil {
		return err
	}
	t.outcome = "no"
	if strings.Contains(asJSON(t.last.answer), cause) {
		t.outcome = "yes"
	}
	return t.note(what)
}

func (t *topic) callEnds() error {
	if t.last == nil {
		return errNoClient
	}
	return t.demandInTime(t.last.isAnswered(), "no answer in "+seconds(time.Since(t.last.sent)), "a result or an error")
}

// note reports a policy. It is a check too: the step before it has found none of the rules broken that always hold.
func (t *topic) note(what string) error {
	if t.outcome == "" {
		return errNoClient
	}
	t.Checks++
	t.Policies = append(t.Policies, reports.Policy{What: what, Outcome: t.outcome})
	return nil
}
