package driven

import (
	"cmp"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"net"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) driverActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the keys? `+step.Texts+` exists?`, t.writeKeys),
		step.Define(`clients reach the nodes over IPv6`, func() error { return t.openGates("::1") }),
		step.Define(`clients reach the nodes by TLS`, t.openSecuredGates),
		step.Define(`the library tries to connect to node `+step.Node+
			`(?: with (a wrong password|reads from replicas))?, and to read "([^"]*)"`, t.tryToConnect),
		step.Define(`the library connects to (nodes?|a fixed address of node) `+step.Nodes+
			`(?: with (a timeout of 1 second|reads from replicas|a password))?`, t.connect).SendsBy(requestsOfOption),
	}
}

// requestsOfOption names what a server must have for an option of a library, so that the library is not blamed.
func requestsOfOption(u step.Use) []step.Request {
	if u.Captures[3] == "reads from replicas" {
		return []step.Request{{Text: "READONLY"}}
	}
	return nil
}

const (
	// callLimit is how long a step waits for the answer to a call.
	callLimit = 15 * time.Second
	// mostExchanges bounds what is kept of a client that spins.
	mostExchanges = 50_000
)

// writeKeys gives each key a value of its own, so that the reply to another request is a false answer.
func (t *topic) writeKeys(keys string) error {
	if t.Cluster == nil {
		return errNoCluster
	}
	t.Data.Values = map[string]string{}
	for _, key := range parse.Quoted(keys) {
		t.Data.Values[key] = "value of " + key
	}
	return t.Write(&t.Data)
}

var (
	errNoCluster = verdict.InvalidStep("there is no cluster; create one with a Given step")
	errNoClient  = verdict.InvalidStep(`there is no client; create one with "the library connects to node A"`)
)

// sharedHost is the host of the gates on a machine that has no other for them.
const sharedHost = "127.0.0.1"

// ownHost returns a loopback address for this scenario alone. At localhost, a library that loses a host would find the
// gates by accident.
func ownHost() string {
	host := fmt.Sprintf("127.%d.%d.%d", 1+mathrand.IntN(254), mathrand.IntN(256), 1+mathrand.IntN(254))
	if canListen(host) {
		return host
	}
	return sharedHost
}

func canListen(host string) bool {
	socket, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err == nil {
		socket.Close()
	}
	return err == nil
}

// machineLacks ends a scenario as unsupported, through no fault of the library.
func machineLacks(what string) error {
	return &verdict.LackError{Lack: reports.Lack{Of: reports.LackMachine, Name: what},
		Err: &verdict.Unsupported{Reason: "this machine has no " + what}}
}

// openSecuredGates leaves the nodes as they are: the gates end TLS.
func (t *topic) openSecuredGates() error {
	if err := t.need(protocol.TLS); err != nil {
		return err
	}
	kit, err := secure.NewKit(secure.Means{TLS: true})
	if err != nil {
		return err
	}
	t.OnClose(func() { kit.Close() })
	t.ca = kit.File("ca")
	_, serves := kit.Peer()
	return t.openGatesWith(sharedHost, serves) // the certificate is for this host
}

// openGates opens the gates at a host, or at one of their own, unless they are open.
func (t *topic) openGates(host string) error { return t.openGatesWith(host, nil) }

func (t *topic) openGatesWith(host string, secured *tls.Config) (err error) {
	switch way := access.Of(t.Ctx); {
	case t.Library == nil:
		return verdict.InvalidStep("this step is about a client library; name one with --client")
	case t.Cluster == nil:
		return errNoCluster
	case t.gates != nil:
		return nil
	case way.Password != "" || way.TLS != nil:
		return &verdict.Unsupported{Reason: "drivers are not given the certificates and passwords of a target"}
	case host == "":
		host = ownHost()
	case !canListen(host):
		return machineLacks("address " + host)
	}
	var nodes []string
	names := map[string]string{}
	for _, m := range t.Cluster.Members {
		nodes, names[m.Addr()] = append(nodes, m.Addr()), m.Name
	}
	observe := func(e gate.Exchange) { e.Node = names[e.Node]; t.observe(e) }
	options := gate.Options{Hosts: []string{host}, ClientTLS: secured, AlterTopology: t.alter, Observe: observe}
	if t.gates, err = gate.Open(nodes, options); err != nil {
		return err
	}
	t.host = host
	t.OnClose(t.gates.Close)
	return nil
}

func (t *topic) observe(e gate.Exchange) {
	if e.Command() == "command" { // the reply has a hundred kilobytes
		e.Reply.Items = nil
	}
	traced := wire.Exchange{At: e.At, Request: e.Request, Reply: e.Reply}
	if e.Lost {
		traced.Err = fmt.Errorf("%s, which the client did not get", e.Reply.Brief())
	}
	t.Trace.AddOfLibrary(e.Node, traced)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if len(t.wire) < mostExchanges {
		t.wire = append(t.wire, e)
	}
}

// need ends the scenario as unsupported unless the driver has an ability.
func (t *topic) need(ability string) error {
	if t.Library == nil || slices.Contains(t.Library.Greeting.Can, ability) {
		return nil
	}
	return &verdict.Unsupported{Reason: fmt.Sprintf("the driver does not name the ability %q", ability)}
}

func (t *topic) connect(where, names, with string) error {
	if err := t.open(where, names, with); err != nil {
		return err
	}
	return t.callSucceeds()
}

// tryToConnect reads a key, unless the library refuses to create a client. Either is "the call".
func (t *topic) tryToConnect(name, with, key string) error {
	t.maySpin = true
	if err := t.open("node", name, with); err != nil || t.last.problem() != "" {
		return cmp.Or(err, t.oddityHasHit())
	}
	return cmp.Or(t.perform(protocol.Request{Do: protocol.Call, Commands: [][]string{{"GET", key}}}), t.oddityHasHit())
}

// open starts the driver, and has it create its only client.
func (t *topic) open(where, names, with string) error {
	if err := t.openGates(""); err != nil {
		return err
	}
	if t.process != nil {
		return verdict.InvalidStep("the library has a client already, and never gets another")
	}
	r := protocol.Request{Do: protocol.Open, CA: t.ca, Options: t.Library.Options}
	members, err := t.Nodes(names)
	for i := 0; i < len(members) && err == nil; i++ {
		err = t.addSeed(&r, members[i], where == "a fixed address of node")
	}
	if err == nil {
		err = t.configure(&r, with)
	}
	if err == nil {
		t.process, err = t.Library.Start(t.Ctx)
	}
	if err != nil {
		return err
	}
	t.OnClose(t.process.Close)
	return t.perform(r)
}

func (t *topic) addSeed(r *protocol.Request, m *cluster.Member, fixed bool) (err error) {
	addr := t.gates.Addr(m.Addr())
	if fixed {
		addr, err = t.gates.Alias(m.Addr())
	}
	host, port, _ := net.SplitHostPort(addr)
	r.Seeds = append(r.Seeds, protocol.Seed{Host: host, Port: parse.Number(port)})
	return err
}

func (t *topic) configure(r *protocol.Request, with string) error {
	switch with {
	case "a timeout of 1 second":
		r.TimeoutMillis = 1000
		return t.need(protocol.Timeout)
	case "reads from replicas":
		r.Replicas = true
		return t.need(protocol.Replicas)
	case "a password", "a wrong password":
		if err := t.need(protocol.Login); err != nil {
			return err
		}
		r.User, r.Password, t.Reusable = "library", rand.Text(), false
		right := r.Password
		if with == "a wrong password" {
			r.Password = rand.Text()
		}
		return t.Each("every node", func(m *cluster.Member) error {
			return m.ExpectOK(t.Ctx, "ACL", "SETUSER", r.User, "on", ">"+right, "~*", "&*", "+@all")
		})
	}
	return nil
}

// await takes the lines of the driver until done is true, or the time is over. It fails if the library breaks one of
// the rules that always hold.
func (t *topic) await(limit time.Duration, done func() bool) error {
	over, look := time.After(limit), time.NewTicker(250*time.Millisecond)
	defer look.Stop()
	for !done() {
		var err error
		select {
		case line, more := <-t.process.Lines:
			if !more {
				return t.driverError()
			}
			err = t.take(line)
		case <-look.C:
			err = t.doesNotSpin()
		case <-over:
			return t.doesNotSpin()
		case <-t.Ctx.Done():
			return verdict.ErrInterrupted
		}
		if err != nil {
			return err
		}
	}
	return t.doesNotSpin()
}

// idle lets time pass.
func (t *topic) idle(d time.Duration) error { return t.await(d, func() bool { return false }) }

func (t *topic) take(line protocol.Line) error {
	t.RecordDialogue(false, line)
	switch {
	case line.ID == 0:
		return t.takeEvent(line)
	case line.ID < 0 || line.ID > len(t.calls) || t.calls[line.ID-1].isAnswered():
		return fmt.Errorf("the driver has answered the id %d, but no request with that id waits for an answer", line.ID)
	}
	c := t.calls[line.ID-1]
	c.answer, c.answered = line, time.Now()
	return t.judge(c)
}

// driverError blames a crash on the library, and output that is no line of the protocol on nobody.
func (t *topic) driverError() error {
	if ended := (*driver.Ended)(nil); errors.As(t.process.Err(), &ended) {
		return t.demand(false, "a crash: "+ended.How+"\n"+ended.Stderr, "a program that keeps running")
	}
	return t.process.Err()
}
