package steps

import (
	"context"
	"reflect"
	"regexp"
	"slices"
	"sync"

	"github.com/cucumber/godog"
	messages "github.com/cucumber/messages/go/v21"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/topic/audit"
	"github.com/clusterspec/clusterspec/steps/internal/topic/client"
	"github.com/clusterspec/clusterspec/steps/internal/topic/commands"
	"github.com/clusterspec/clusterspec/steps/internal/topic/config"
	"github.com/clusterspec/clusterspec/steps/internal/topic/controller"
	"github.com/clusterspec/clusterspec/steps/internal/topic/driven"
	"github.com/clusterspec/clusterspec/steps/internal/topic/fault"
	"github.com/clusterspec/clusterspec/steps/internal/topic/info"
	"github.com/clusterspec/clusterspec/steps/internal/topic/keys"
	"github.com/clusterspec/clusterspec/steps/internal/topic/library"
	"github.com/clusterspec/clusterspec/steps/internal/topic/lookout"
	"github.com/clusterspec/clusterspec/steps/internal/topic/migration"
	"github.com/clusterspec/clusterspec/steps/internal/topic/pubsub"
	"github.com/clusterspec/clusterspec/steps/internal/topic/puppets"
	"github.com/clusterspec/clusterspec/steps/internal/topic/random"
	"github.com/clusterspec/clusterspec/steps/internal/topic/replication"
	"github.com/clusterspec/clusterspec/steps/internal/topic/security"
	"github.com/clusterspec/clusterspec/steps/internal/topic/setup"
	"github.com/clusterspec/clusterspec/steps/internal/topic/tool"
	"github.com/clusterspec/clusterspec/steps/internal/topic/topology"
	"github.com/clusterspec/clusterspec/steps/internal/topic/traffic"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topics lists the packages of internal/topic, in the order of docs/generated/steps.md.
var topics = []func(*world.World) step.Topic{
	setup.Steps, config.Steps, topology.Steps, info.Steps, client.Steps, traffic.Steps, library.Steps, pubsub.Steps,
	keys.Steps, commands.Steps, random.Steps, migration.Steps, fault.Steps, puppets.Steps, replication.Steps,
	security.Steps, tool.Steps, controller.Steps, audit.Steps, lookout.Steps, driven.Steps,
}

// stepsFor returns the steps of all topics for a scenario, in all their wordings.
func stepsFor(w *world.World) (all step.Topic) {
	for _, steps := range topics {
		t := steps(w)
		for _, s := range t.Actions {
			all.Actions = append(all.Actions, s.Wordings()...)
		}
		for _, s := range t.Statements {
			all.Statements = append(all.Statements, s.Wordings()...)
		}
	}
	return all
}

// register passes godog only the definitions that match a step of the scenario. Registering all of them would take
// longer than most scenarios do.
func register(sc *godog.ScenarioContext, w *world.World, steps []*messages.PickleStep) {
	add := func(expr string, method func() any) {
		p := pattern(expr)
		if slices.ContainsFunc(steps, func(s *messages.PickleStep) bool { return p.MatchString(s.Text) }) {
			sc.Step(p, method())
		}
	}
	all := stepsFor(w)
	for _, s := range all.Actions {
		add(s.Expr, func() any { return s.Method })
	}
	for _, s := range all.Statements {
		add(s.Expr, func() any { return s.Method })
		add(`within (\d+) node timeouts? `+s.Expr, func() any { return timed(s.Method, w.Within) })
		add(`for (\d+) node timeouts? `+s.Expr, func() any { return timed(s.Method, w.Throughout) })
	}
}

// allSteps returns the definitions of all steps, for reading their sentences. Their methods must not be called.
var allSteps = sync.OnceValue(func() step.Topic {
	return stepsFor(world.New(context.Background(), world.Options{Pool: &cluster.Pool{}}))
})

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

// timed wraps the method of a statement for its "within" or "for" form, which takes the number of node timeouts as its
// first argument.
func timed(method any, waiting func(timeouts int, holds func() error) error) any {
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
