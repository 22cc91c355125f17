package steps

import (
	"context"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/cucumber/godog"
	messages "github.com/cucumber/messages/go/v21"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// World has the state of one scenario: its cluster, clients, replies and checks.
type World struct {
	ctx         context.Context
	pool        *pool
	nodeTimeout time.Duration
	seed        uint64

	cluster  *cluster
	changed  []option // changed options, to be restored
	opened   []opened // open slots, to be closed
	atomic   atomicMove
	restored bool // false if the cluster must not be reused

	began  time.Time // when the scenario got its cluster
	faults []injectedFault

	clients     map[string]*client
	last        reply
	beganSave   bool // a client has sent BGSAVE
	subscribers []*subscriber
	waiting     waiting // the connection that waits for a reply
	waiters     []*waitingClient
	follower    *follower // the client that follows the writes of a node
	followers   map[string]*namedFollower
	data        dataset
	writer      *clusterClient               // the last cluster client that wrote
	notedInfo   map[string]map[string]string // by command and node
	noted       map[string]portrait          // of the keys of a node
	traffic     *traffic                     // clients at work in the background
	libraries   libraries
	scrape      scrape // the last metrics of the exporter
	writes      *reports.Writes
	bus         busState
	tool        toolRun        // the last call of redis-cli
	single      *standalone    // a server without cluster mode
	scratch     string         // a temporary folder, created on demand
	unused      []*target.Port // reserved ports without a listener
	unusedText  string         // the value of <unused.port>
	options     givenOptions   // of the node whose options the scenario changes
	control     controlState   // controllers that the scenario has started
	certificate []byte         // the new one that the nodes were given

	recorder     *recorder  // nil: no recording
	unformed     *Recording // of nodes that did not form a cluster
	scenario     *catalogue.Scenario
	otherReplies map[string]string // expected replies that differ in the target's version
	step         string            // the text of the current step
	stepBegan    time.Time
	checks       int
	waits        []reports.Wait
	trace        trace
}

// reply is the last reply to a client of the scenario.
type reply struct {
	from    *member
	request []string
	value   wireValue
}

func newWorld(p *pool) *World {
	return &World{pool: p, nodeTimeout: p.nodeTimeout, clients: map[string]*client{}, restored: true}
}

// sentence defines a step: an expression and its method.
type sentence struct {
	expr   string
	method any
}

// register gives godog the definitions that match a step of the scenario. To add all of them to every scenario would
// take longer than most scenarios do.
func (w *World) register(sc *godog.ScenarioContext, steps []*messages.PickleStep) {
	add := func(expr string, method func() any) {
		p := pattern(expr)
		if slices.ContainsFunc(steps, func(s *messages.PickleStep) bool { return p.MatchString(s.Text) }) {
			sc.Step(p, method())
		}
	}
	for _, s := range slices.Concat(w.actions(), w.earlierActions()) {
		add(s.expr, func() any { return s.method })
	}
	for _, s := range slices.Concat(w.statements(), w.earlierStatements()) {
		add(s.expr, func() any { return s.method })
		add(`within (\d+) node timeouts? `+s.expr, func() any { return w.timed(s.method, w.within) })
		add(`for (\d+) node timeouts? `+s.expr, func() any { return w.timed(s.method, w.throughout) })
	}
}

// patterns caches the compiled expressions, which are the same for every scenario.
var patterns sync.Map // expression to *regexp.Regexp

// pattern compiles an expression that must match a whole step.
func pattern(expr string) *regexp.Regexp {
	if compiled, done := patterns.Load(expr); done {
		return compiled.(*regexp.Regexp)
	}
	compiled := regexp.MustCompile("^" + expr + "$")
	patterns.Store(expr, compiled)
	return compiled
}

// actions returns the steps that do something.
func (w *World) actions() []sentence {
	return slices.Concat(w.setupActions(), w.clientActions(), w.distributionActions(), w.migrationActions(),
		w.trafficActions(),
		w.kindsActions(), w.everyWriteActions(), w.infoActions(),
		w.failureActions(), w.pubsubActions(), w.libraryActions(), w.exporterActions(),
		w.busActions(), w.puppetActions(), w.puppetHeaderActions(), w.puppetTargetActions(),
		w.replicationActions(), w.toolsActions(), w.faultsActions(),
		w.endpointActions(), w.rawActions(), w.waitersActions(), w.eachCommandActions(),
		w.control.actions(w), w.atomicActions(), w.secureActions(), w.optionsActions(), w.conditionsActions(),
		w.everyOptionActions(), w.portraitActions())
}

// statements returns the steps that check something. They may also begin with "within" or "for" a number of node
// timeouts.
func (w *World) statements() []sentence {
	return slices.Concat(w.topologyStatements(), w.infoStatements(), w.clusterSlotsStatements(),
		w.identityStatements(), w.epochStatements(), w.clientStatements(),
		w.distributionStatements(), w.migrationStatements(), w.trafficStatements(), w.kindsStatements(),
		w.everyWriteStatements(), w.everyChangeStatements(), w.expiredStatements(),
		w.eachCommandStatements(), w.everyWaitStatements(), w.modelStatements(),
		w.failureStatements(), w.pubsubStatements(), w.libraryStatements(), w.exporterStatements(),
		w.busStatements(), w.puppetStatements(), w.puppetHeaderStatements(), w.puppetTargetStatements(),
		w.nodeLineStatements(), w.replicationStatements(), w.toolsStatements(), w.faultsStatements(),
		w.endpointStatements(), w.rawStatements(), w.waitersStatements(), w.control.statements(w), w.atomicStatements(),
		w.secureStatements(), w.optionsStatements(), w.survivalStatements(), w.conditionsStatements(),
		w.everyOptionStatements(), w.everyRuleStatements(), w.everyCountStatements(), w.portraitStatements(),
		w.refusedStatements(), w.sameResultStatements())
}

// timed makes the method of `within 5 node timeouts <statement>` from that of the statement: it takes the number as its
// first argument.
func (w *World) timed(method any, waiting func(timeouts int, holds func() error) error) any {
	m := reflect.ValueOf(method)
	in := []reflect.Type{reflect.TypeFor[int]()}
	for i := range m.Type().NumIn() {
		in = append(in, m.Type().In(i))
	}
	signature := reflect.FuncOf(in, []reflect.Type{reflect.TypeFor[error]()}, false)
	return reflect.MakeFunc(signature, func(args []reflect.Value) []reflect.Value {
		err := waiting(int(args[0].Int()), func() error {
			err, _ := m.Call(args[1:])[0].Interface().(error)
			return err
		})
		result := reflect.New(reflect.TypeFor[error]()).Elem()
		if err != nil {
			result.Set(reflect.ValueOf(err))
		}
		return []reflect.Value{result}
	}).Interface()
}

// chance returns a random generator that depends only on the seed and the scenario.
func (w *World) chance() *rand.Rand {
	id := fnv.New64a()
	id.Write([]byte(w.scenario.ID))
	return rand.New(rand.NewPCG(w.seed, id.Sum64()))
}

// check counts a check, and returns a failure with the expected and the actual result if it does not hold. All checks
// of steps go through it.
func (w *World) check(node string, holds bool, got string, want ...string) error {
	w.checks++
	if holds {
		return nil
	}
	return &failure{Node: node, Want: want, Got: got, At: time.Now()}
}

// checkEqual checks that got equals want.
func (w *World) checkEqual(node, got, want string) error {
	return w.check(node, got == want, got, want)
}

// soon polls, at first very often, for what a node does right after something else. The report does not list such
// waits.
func (w *World) soon(limit time.Duration, holds func() error) error {
	began := time.Now()
	for pause := 100 * time.Microsecond; ; pause = min(2*pause, pollInterval) {
		err := holds()
		if err == nil || time.Since(began) >= limit || !canChange(err) {
			return err
		}
		time.Sleep(pause)
	}
}

// within polls until the statement holds or the time is over. All attempts count as one check.
func (w *World) within(timeouts int, holds func() error) error {
	defer w.trace.polling()()
	began, checks := time.Now(), w.checks
	allowed := time.Duration(timeouts) * w.nodeTimeout
	for {
		w.checks = checks
		err := holds()
		used := time.Since(began)
		if err == nil || used >= allowed || !canChange(err) {
			w.recordWait(used, allowed)
			return withTime(err, used, allowed)
		}
		select {
		case <-w.ctx.Done():
			return errInterrupted
		case <-time.After(nextPoll(used)):
		}
	}
}

// throughout polls until the time is over or the statement fails. An attempt that ends late may have seen a later
// state, so its failure counts only if it is the first attempt.
func (w *World) throughout(timeouts int, holds func() error) error {
	defer w.trace.polling()()
	began, checks := time.Now(), w.checks
	allowed := time.Duration(timeouts) * w.nodeTimeout
	for looks := 0; time.Since(began) < allowed; looks++ {
		w.checks = checks
		err := holds()
		used := time.Since(began)
		isLate := looks > 0 && used >= allowed && canChange(err)
		if err != nil && !isLate {
			return withTime(err, used, allowed)
		}
		select {
		case <-w.ctx.Done():
			return errInterrupted
		case <-time.After(pollInterval):
		}
	}
	return nil
}

// canChange reports whether waiting may help. It does not for an invalid step.
func canChange(err error) bool {
	verdict := verdictOf(err)
	return verdict == reports.Fail
}

// withTime adds the time waited to a failure.
func withTime(err error, used, allowed time.Duration) error {
	if f, ok := err.(*failure); ok {
		timed := *f
		timed.Waited = fmt.Sprintf("%s of %s", used.Round(time.Millisecond), allowed)
		return &timed
	}
	return err
}

func (w *World) recordWait(used, allowed time.Duration) {
	w.waits = append(w.waits, reports.Wait{
		What:       strings.TrimSpace(w.step),
		UsedMillis: used.Milliseconds(), AllowedMillis: allowed.Milliseconds(),
		NodeTimeouts: float64(used) / float64(w.nodeTimeout), Allowed: float64(allowed) / float64(w.nodeTimeout),
	})
}

// close releases everything the scenario has. The cluster returns to the pool.
func (w *World) close() {
	for _, s := range w.subscribers {
		s.conn.Close()
	}
	for _, c := range w.clients {
		c.close()
	}
	w.waiting.close()
	for _, x := range w.waiters {
		x.close()
	}
	if w.follower != nil {
		w.follower.conn.Close()
	}
	for _, f := range w.followers {
		f.conn.Close()
	}
	if w.writer != nil {
		w.writer.close()
	}
	w.libraries.close()
	w.bus.close()
	w.closeTools()
	w.control.close()
	for _, port := range w.unused {
		port.Release()
	}
	if w.cluster != nil {
		if w.cluster.guest != nil {
			w.cluster.guest.deleteKeys(context.Background())
		}
		w.restoreOptions()
		w.closeSlots()
		w.endAtomicMoves()
		w.pool.giveBack(w.cluster, w.restored, w.scenario)
	}
}

// nonsense returns the error of an invalid step: the features are wrong, not the target.
func nonsense(format string, args ...any) error {
	return fmt.Errorf("invalid step: "+format, args...)
}

// number returns the value of digits that a regular expression has matched, or 0 for none.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}
