package security

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/internal/syserr"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// A cluster with the tag @needs:tls has a password and accepts only TLS until a step opens a plain port.

// connectsHow matches how a client or a node connects, and formerlyHow is its released wording.
const (
	connectsHow = `(in plain text|without a certificate|with an expired certificate|` +
		`with a certificate from an unknown CA|with a certificate of the cluster)`
	formerlyHow = `(in plain text|without a certificate|with an expired certificate|` +
		`with a certificate of strangers|with a certificate of the cluster)`
)

func (t *topic) tlsActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`every node also accepts clients in plain text`, t.openPlainPorts).
			Formerly(`every node takes clients in plain text as well`),
		step.Define(`a client in plain text sends "([^"]*)" to node `+step.Node, t.sendsInPlainText).Sends("$1"),
		step.Define(`every node is given a new certificate`, t.renewsCertificates),
		step.Define(`every node is given another certificate in the same file`, t.replacesCertificates),
	}
}

func (t *topic) tlsStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(step.Who+` (accepts?|rejects?) a client `+connectsHow,
			func(subject, verb, how string) error { return t.checkAcceptance(subject, verb, how, t.serves) }).
			Formerly(step.Who + ` (serves?|turns? away) a client ` + formerlyHow),
		step.Define(step.Who+` (accepts?|rejects?) a peer `+connectsHow,
			func(subject, verb, how string) error { return t.checkAcceptance(subject, verb, how, t.answersPeer) }).
			Formerly(step.Who + ` (answers?|turns? away) a peer ` + formerlyHow),
		step.Define(`(CLUSTER SLOTS|CLUSTER NODES) on `+step.Who+
			` gives clients by TLS the TLS port of every node, and those in plain text the other`,
			t.reportsMatchingPorts).Sends("$1"),
		step.Define(`every node shows its new certificate`, t.showsNewCertificate),
	}
}

// tlsKit returns the certificates of the scenario's cluster.
func (t *topic) tlsKit() (*secure.Kit, error) {
	if t.Cluster == nil || t.Cluster.Kit == nil || !t.Cluster.Kit.TLS {
		return nil, verdict.InvalidStep("the cluster does not speak TLS; the scenario needs the tag @needs:tls")
	}
	return t.Cluster.Kit, nil
}

// openPlainPorts makes every node accept plain text too. The cluster cannot be reused, because other scenarios use
// another option for the port.
func (t *topic) openPlainPorts() error {
	if _, err := t.tlsKit(); err != nil {
		return err
	}
	t.Reusable = false
	for _, m := range t.Cluster.Members {
		if err := t.openPlainPort(m); err != nil {
			return err
		}
		// Redis notices its new port only when it updates the announced addresses, which this option triggers.
		if err := t.configSet(m, "cluster-announce-bus-port", strconv.Itoa(m.BusPort())); err != nil {
			return err
		}
	}
	return nil
}

// openPlainPort opens a port for plain text. It tries another one if another process has taken the first.
func (t *topic) openPlainPort(m *cluster.Member) (err error) {
	for range 3 {
		if m.PlainPort, err = t.UnusedPort(); err != nil {
			return err
		}
		if err = t.configSet(m, "port", m.PlainPort); err == nil {
			return nil
		}
	}
	return err
}

func (t *topic) configSet(m *cluster.Member, option, value string) error {
	reply, err := target.Ask(t.Ctx, m.Addr(), "CONFIG", "SET", option, value)
	if err == nil && reply.IsError() {
		err = t.Check(m.Name, false, reply.String(), `simple "OK" in answer to CONFIG SET `+option)
	}
	return err
}

// plainTextAddr returns a context and an address for connecting in plain text.
func plainTextAddr(m *cluster.Member, ctx context.Context) (context.Context, string) {
	return access.With(ctx, access.Access{User: m.Access.User, Password: m.Access.Password}),
		net.JoinHostPort(m.Host(), m.PlainPort)
}

func (t *topic) sendsInPlainText(command, name string) error {
	m, args, err := t.NodeAndCommand(name, command)
	if err != nil {
		return err
	}
	began := time.Now()
	ctx, addr := plainTextAddr(m, t.Ctx)
	value, err := target.Ask(ctx, addr, args...)
	t.Trace.Add(m.Name, wire.Exchange{At: began, Request: args, Reply: value, Err: err})
	t.Last = world.Reply{From: m, Request: args, Value: value}
	return t.NoAnswer(m, err)
}

// reportsMatchingPorts asks a node with TLS and in plain text, and compares the port it reports for every node.
func (t *topic) reportsMatchingPorts(where, subject string) error {
	return t.Each(subject, func(m *cluster.Member) error {
		ctx, addr := plainTextAddr(m, t.Ctx)
		for _, way := range []struct {
			ctx  context.Context
			addr string
			port func(*cluster.Member) string
			name string
		}{{t.Ctx, m.Addr(), (*cluster.Member).Port, "by TLS"},
			{ctx, addr, func(m *cluster.Member) string { return m.PlainPort }, "in plain text"}} {
			ports, err := reportedPorts(way.ctx, way.addr, where)
			if err != nil {
				return t.NoAnswer(m, err)
			}
			for _, about := range t.Cluster.Members {
				if err := t.CheckEqual(m.Name, about.Name+" has port "+ports[about.ID]+" "+way.name,
					about.Name+" has port "+way.port(about)+" "+way.name); err != nil {
					return verdict.Found(ports[about.ID], err)
				}
			}
		}
		return nil
	})
}

// reportedPorts returns the client ports that a node reports, by node id.
func reportedPorts(ctx context.Context, addr, where string) (map[string]string, error) {
	reply, err := target.Ask(ctx, addr, "CLUSTER", where[len("CLUSTER "):])
	if err != nil {
		return nil, err
	}
	ports := map[string]string{}
	if where == "CLUSTER NODES" {
		lines, err := wire.ParseNodes(reply.Text)
		for _, l := range lines {
			ports[l.ID] = strconv.Itoa(l.Port)
		}
		return ports, err
	}
	entries, err := wire.ParseSlots(reply)
	for _, e := range entries {
		for _, n := range e.Nodes {
			ports[n.ID] = strconv.Itoa(n.Port)
		}
	}
	return ports, err
}

// checkAcceptance checks whether nodes accept a kind of connection. reached tries one, and returns whether it was
// accepted and what happened.
func (t *topic) checkAcceptance(
	subject, verb, how string, reached func(m *cluster.Member, shown *tls.Config) (bool, string),
) error {
	kit, err := t.tlsKit()
	if err != nil {
		return err
	}
	shown, err := tlsConfigFor(kit, how)
	if err != nil {
		return err
	}
	accepts := !strings.HasPrefix(verb, "reject") && !strings.HasPrefix(verb, "turn")
	return t.Each(subject, func(m *cluster.Member) error {
		is, what := reached(m, shown)
		if t.Ctx.Err() != nil {
			return verdict.ErrInterrupted
		}
		want := "rejected"
		if accepts {
			want = "accepted"
		}
		return t.Check(m.Name, is == accepts, what, "a connection "+how+" is "+want)
	})
}

// tlsConfigFor returns the TLS configuration for a kind of connection, or nil for plain text.
func tlsConfigFor(kit *secure.Kit, how string) (*tls.Config, error) {
	quality := secure.Good
	switch how {
	case "in plain text":
		return nil, nil
	case "without a certificate":
		return kit.Dials(), nil
	case "with an expired certificate":
		quality = secure.Expired
	case "with a certificate from an unknown CA", "with a certificate of strangers":
		quality = secure.Foreign
	}
	issued, err := kit.Issue("guest", quality)
	return kit.Dials(issued), err
}

// serves reports whether a node answers a client. A refused connection does not count as a rejection, since nothing
// listens there.
func (t *topic) serves(m *cluster.Member, shown *tls.Config) (bool, string) {
	way := m.Access
	way.TLS = shown
	reply, err := target.Ask(access.With(t.Ctx, way), m.Addr(), "PING")
	if err != nil {
		return syserr.Refused(err), err.Error()
	}
	return reply.Text == "PONG", reply.String()
}

// answersPeer reports whether a node answers a ping on its bus port.
func (t *topic) answersPeer(m *cluster.Member, shown *tls.Config) (bool, string) {
	ctx, cancel := t.CommandContext()
	defer cancel()
	conn, err := access.Access{TLS: shown}.Dial(ctx, m.BusAddr())
	if err != nil {
		return syserr.Refused(err), err.Error()
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(cluster.ClientLimit))
	if _, err := conn.Write(sample.StrangerPing()); err != nil {
		return false, err.Error()
	}
	frame, err := bus.NewReader(conn).Frame()
	if err != nil {
		var timeout net.Error
		return errors.As(err, &timeout) && timeout.Timeout(), err.Error() // silence is not a rejection
	}
	return true, "a " + frame.Type.String()
}

func (t *topic) renewsCertificates() error {
	kit, err := t.tlsKit()
	if err != nil {
		return err
	}
	t.Reusable = false
	t.certificate = kit.Renewal()
	return t.Each("every node", func(m *cluster.Member) error {
		return m.ExpectOK(t.Ctx, "CONFIG", "SET", "tls-cert-file", kit.File(secure.Renewed), "tls-key-file",
			kit.KeyFile(secure.Renewed))
	})
}

// replacesCertificates writes a second certificate over the first, as programs that renew certificates do.
func (t *topic) replacesCertificates() error {
	kit, err := t.tlsKit()
	if err != nil {
		return err
	}
	t.Reusable = false
	name := "own-" + t.Cluster.Members[0].Port() // other clusters use the same kit
	for range 2 {
		issued, err := kit.Issue(name, secure.Good)
		if err != nil {
			return err
		}
		t.certificate = issued.Certificate[0]
		err = t.Each("every node", func(m *cluster.Member) error {
			return m.ExpectOK(t.Ctx, "CONFIG", "SET", "tls-cert-file", kit.File(name),
				"tls-key-file", kit.KeyFile(name))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) showsNewCertificate() error {
	if _, err := t.tlsKit(); err != nil {
		return err
	}
	return t.Each("every node", func(m *cluster.Member) error {
		var shown []byte
		config := m.Access.TLS.Clone()
		trusts := config.VerifyConnection
		config.VerifyConnection = func(state tls.ConnectionState) error {
			shown = state.PeerCertificates[0].Raw
			return trusts(state)
		}
		conn, err := access.Access{TLS: config}.Dial(t.Ctx, m.Addr())
		if err != nil {
			return t.NoAnswer(m, err)
		}
		conn.Close()
		return t.Check(m.Name, bytes.Equal(shown, t.certificate), "another certificate", "the new certificate")
	})
}
