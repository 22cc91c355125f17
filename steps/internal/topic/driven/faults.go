package driven

import (
	"cmp"
	"time"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) gateActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the next reply about key "([^"]*)" is lost`, func(key string) error {
			return t.inject(gate.Fault{Key: key, LoseReply: true, Times: 1})
		}),
		step.Define(`the next reply about key "([^"]*)" is (\d+) seconds? late`, func(key string, seconds int) error {
			return t.inject(gate.Fault{Key: key, Delay: time.Duration(seconds) * time.Second, Times: 1})
		}),
		step.Define(`the next reply about key "([^"]*)" stalls halfway for (\d+) seconds?`,
			func(key string, seconds int) error {
				return t.inject(gate.Fault{Key: key, Stall: time.Duration(seconds) * time.Second, Times: 1})
			}),
		step.Define(`the next EXEC is refused with "([^"]*)"`, func(reply string) error {
			reply, err := t.Resolve(reply)
			return cmp.Or(err, t.inject(gate.Fault{Command: "EXEC", Error: reply, Times: 1}))
		}),
		step.Define(`node `+step.Node+` refuses key "([^"]*)" with "([^"]*)" (once|on the connections that are open)`,
			t.refuse),
		step.Define(`the connection breaks before the next "([^"]*)"`, func(command string) error {
			return t.inject(gate.Fault{Command: command, Drop: true, Times: 1})
		}),
		step.Define(`node `+step.Node+` refuses key "([^"]*)" with "([^"]*)"( for half a second)?`, t.refuse),
		step.Define(`no node refuses any more`, t.heal),
		step.Define(`the connections of the library to `+step.Who+` are closed`, t.disconnect),
		step.Define(step.Who+` gets? (?:a new address|new addresses)`, t.readdress),
		step.Define(`the nodes announce (no host|the host "\?"|their IP addresses)`, t.announce),
	}
}

func (t *topic) inject(f gate.Fault) error {
	if err := t.openGates(""); err != nil {
		return err
	}
	if i := t.gates.Inject(f); f.Times > 0 || f.For > 0 {
		t.faults = append(t.faults, i)
	}
	t.RecordFault("gate", t.Cluster.Shape.Names()...)
	return nil
}

// faultsHaveHit keeps a scenario from passing without its fault. A library that has refused the call has not met it.
func (t *topic) faultsHaveHit() error {
	faults := t.faults
	t.faults = nil
	for _, i := range faults {
		if i.Hits() == 0 {
			return &verdict.Unsupported{Reason: "the library has sent nothing that the fault could hit; its answer: " +
				t.outcome}
		}
	}
	return nil
}

func (t *topic) refuse(name, key, reply, when string) error {
	m, err := t.Node(name)
	if err == nil {
		reply, err = t.Resolve(reply)
	}
	if err != nil {
		return err
	}
	f := gate.Fault{Node: m.Addr(), Key: key, Error: reply}
	switch when {
	case " for half a second":
		f.For = 500 * time.Millisecond
	case "once":
		f.Times = 1
	case "on the connections that are open":
		f.OnlyOpen, t.maySpin = true, true // other scenarios judge the pauses between attempts
	}
	return t.inject(f)
}

func (t *topic) heal() error {
	if t.gates == nil {
		return errNoClient
	}
	t.RecordFault("heal", t.Cluster.Shape.Names()...)
	t.gates.Heal()
	return nil
}

func (t *topic) disconnect(subject string) error {
	if t.gates == nil {
		return errNoClient
	}
	return t.Each(subject, func(m *cluster.Member) error {
		t.RecordFault("gate", m.Name)
		t.gates.Disconnect(m.Addr())
		return nil
	})
}

func (t *topic) readdress(subject string) error {
	if t.gates == nil {
		return errNoClient
	}
	return t.Each(subject, func(m *cluster.Member) error {
		t.RecordFault("gate", m.Name)
		_, err := t.gates.Readdress(m.Addr(), 0)
		return err
	})
}

// announce sets the option of the nodes. They have no host names, so they announce "?" when they are to use them.
func (t *topic) announce(what string) error {
	if err := t.openGates(""); err != nil {
		return err
	}
	if what == "no host" && t.host == sharedHost {
		return machineLacks("loopback address other than " + sharedHost)
	}
	kinds := map[string]string{"no host": "unknown-endpoint", `the host "?"`: "hostname", "their IP addresses": "ip"}
	return t.SetOption("cluster-preferred-endpoint-type", kinds[what])
}
