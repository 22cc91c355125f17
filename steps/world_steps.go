package steps

import (
	"reflect"
	"regexp"
	"slices"
	"sync"

	"github.com/cucumber/godog"
	messages "github.com/cucumber/messages/go/v21"
)

// sentence defines a step: a regular expression, and the method that gets its captures.
type sentence struct {
	expr   string
	method any
}

// register passes godog only the definitions that match a step of the scenario. Registering all of them would take
// longer than most scenarios do.
func (w *World) register(sc *godog.ScenarioContext, steps []*messages.PickleStep) {
	add := func(expr string, method func() any) {
		p := pattern(expr)
		if slices.ContainsFunc(steps, func(s *messages.PickleStep) bool { return p.MatchString(s.Text) }) {
			sc.Step(p, method())
		}
	}
	for _, s := range slices.Concat(w.actions(), w.deprecatedActions()) {
		add(s.expr, func() any { return s.method })
	}
	for _, s := range slices.Concat(w.statements(), w.deprecatedStatements()) {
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
	return slices.Concat(
		w.setupActions(), w.administrationActions(), w.configActions(), w.configFileActions(), w.everyOptionActions(),
		w.nodesConfActions(),
		w.notedInfoActions(),
		w.clientActions(), w.rawClientActions(), w.blockedClientActions(), w.namedClientActions(),
		w.backgroundClientActions(), w.clientLibraryActions(), w.pubsubActions(),
		w.keyActions(), w.dataTypeActions(), w.keyStateActions(),
		w.commandTableActions(), w.everyWriteActions(),
		w.migrationActions(), w.atomicMigrationActions(),
		w.nodeFaultActions(), w.diskFaultActions(), w.networkFaultActions(),
		w.busActions(), w.puppetActions(), w.puppetGossipActions(), w.puppetHeaderActions(), w.puppetVoteActions(),
		w.puppetMigrateActions(),
		w.replicaSyncActions(), w.replicationActions(), w.followerActions(), w.namedFollowerActions(), w.aofActions(),
		w.tlsActions(),
		w.redisCLIActions(), w.exporterActions(), w.controllerActions(),
	)
}

// statements returns the steps that check something. They may also begin with "within" or "for" a number of node
// timeouts.
func (w *World) statements() []sentence {
	return slices.Concat(
		w.everyOptionStatements(), w.nodesConfStatements(),
		w.topologyStatements(), w.roleStatements(), w.clusterSlotsStatements(), w.identityStatements(),
		w.epochStatements(), w.nodeLineStatements(), w.nodeFieldStatements(), w.linkStatements(),
		w.infoStatements(), w.notedInfoStatements(), w.infoCounterStatements(),
		w.clientStatements(), w.rawClientStatements(), w.blockedClientStatements(), w.namedClientStatements(),
		w.backgroundClientStatements(), w.clientLibraryStatements(), w.goRedisStatements(), w.pubsubStatements(),
		w.keyStatements(), w.keyCountStatements(), w.scanStatements(), w.dataTypeStatements(), w.keyStateStatements(),
		w.commandTableStatements(), w.everyReadStatements(), w.everyWriteStatements(), w.keyChangeStatements(),
		w.refusedWriteStatements(), w.expiredKeyStatements(), w.executionModeStatements(),
		w.blockingCommandStatements(), w.modelStatements(),
		w.migrationStatements(), w.atomicMigrationStatements(),
		w.nodeFaultStatements(), w.networkFaultStatements(),
		w.busStatements(), w.puppetStatements(), w.puppetHeaderStatements(), w.puppetVoteStatements(),
		w.puppetMigrateStatements(),
		w.replicaSyncStatements(), w.replicationStatements(), w.followerStatements(), w.namedFollowerStatements(),
		w.snapshotStatements(), w.aofStatements(),
		w.aclStatements(), w.aclCommandStatements(), w.tlsStatements(),
		w.redisCLIStatements(), w.exporterStatements(), w.controllerStatements(),
	)
}

// timed wraps the method of a statement for its "within" or "for" form, which takes the number of node timeouts as its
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
