package steps

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strconv"
	"syscall"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// A cluster with the tag @needs:tls has a password and accepts only TLS until a step opens a plain port.

// connectsHow matches how a client or a node connects.
const connectsHow = `(in plain text|without a certificate|with an expired certificate|with a certificate of strangers|with a certificate of the cluster)`

func (w *World) tlsActions() []sentence {
	return []sentence{
		{`every node takes clients in plain text as well`, w.openPlainPorts},
		{`a client in plain text sends "([^"]*)" to node ` + one, w.sendsInPlainText},
		{`every node is given a new certificate`, w.renewsCertificates},
		{`every node is given another certificate in the same file`, w.replacesCertificates},
	}
}

func (w *World) tlsStatements() []sentence {
	return []sentence{
		{who + ` (serves?|turns? away) a client ` + connectsHow,
			func(subject, verb, how string) error { return w.checkAcceptance(subject, verb, how, w.serves) }},
		{who + ` (answers?|turns? away) a peer ` + connectsHow,
			func(subject, verb, how string) error { return w.checkAcceptance(subject, verb, how, w.answersPeer) }},
		{`(CLUSTER SLOTS|CLUSTER NODES) on ` + who +
			` gives clients by TLS the TLS port of every node, and those in plain text the other`,
			w.reportsMatchingPorts},
		{`every node shows its new certificate`, w.showsNewCertificate},
	}
}

// tlsKit returns the certificates of the scenario's cluster.
func (w *World) tlsKit() (*secure.Kit, error) {
	if w.cluster == nil || w.cluster.kit == nil || !w.cluster.kit.TLS {
		return nil, invalidStep("the cluster does not speak TLS; the scenario needs the tag @needs:tls")
	}
	return w.cluster.kit, nil
}

// openPlainPorts makes every node accept plain text too. The cluster cannot be reused, because other scenarios use
// another option for the port.
func (w *World) openPlainPorts() error {
	if _, err := w.tlsKit(); err != nil {
		return err
	}
	w.reusable = false
	for _, m := range w.cluster.members {
		if err := w.openPlainPort(m); err != nil {
			return err
		}
		// Redis notices its new port only when it updates the announced addresses, which this option triggers.
		if err := w.configSet(m, "cluster-announce-bus-port", itoa(m.BusPort())); err != nil {
			return err
		}
	}
	return nil
}

// openPlainPort opens a port for plain text. It tries another one if another process has taken the first.
func (w *World) openPlainPort(m *member) (err error) {
	for range 3 {
		if m.plainPort, err = w.unusedPort(); err != nil {
			return err
		}
		if err = w.configSet(m, "port", m.plainPort); err == nil {
			return nil
		}
	}
	return err
}

func (w *World) configSet(m *member, option, value string) error {
	reply, err := target.Ask(w.ctx, m.Addr(), "CONFIG", "SET", option, value)
	if err == nil && reply.IsError() {
		err = w.check(m.name, false, reply.String(), `simple "OK" in answer to CONFIG SET `+option)
	}
	return err
}

// plainTextAddr returns a context and an address for connecting in plain text.
func (m *member) plainTextAddr(ctx context.Context) (context.Context, string) {
	return access.With(ctx, access.Access{User: m.access.User, Password: m.access.Password}),
		net.JoinHostPort(m.host(), m.plainPort)
}

func (w *World) sendsInPlainText(command, name string) error {
	m, args, err := w.nodeAndCommand(name, command)
	if err != nil {
		return err
	}
	began := time.Now()
	ctx, addr := m.plainTextAddr(w.ctx)
	value, err := target.Ask(ctx, addr, args...)
	w.trace.add(m.name, wire.Exchange{At: began, Request: args, Reply: value, Err: err})
	w.last = reply{m, args, value}
	return w.noAnswer(m, err)
}

// reportsMatchingPorts asks a node with TLS and in plain text, and compares the port it reports for every node.
func (w *World) reportsMatchingPorts(where, subject string) error {
	return w.each(subject, func(m *member) error {
		ctx, addr := m.plainTextAddr(w.ctx)
		for _, way := range []struct {
			ctx  context.Context
			addr string
			port func(*member) string
			name string
		}{{w.ctx, m.Addr(), (*member).port, "by TLS"},
			{ctx, addr, func(m *member) string { return m.plainPort }, "in plain text"}} {
			ports, err := reportedPorts(way.ctx, way.addr, where)
			if err != nil {
				return w.noAnswer(m, err)
			}
			for _, about := range w.cluster.members {
				if err := w.checkEqual(m.name, about.name+" has port "+ports[about.id]+" "+way.name,
					about.name+" has port "+way.port(about)+" "+way.name); err != nil {
					return err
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
func (w *World) checkAcceptance(
	subject, verb, how string, reached func(m *member, shown *tls.Config) (bool, string),
) error {
	kit, err := w.tlsKit()
	if err != nil {
		return err
	}
	shown, err := tlsConfigFor(kit, how)
	if err != nil {
		return err
	}
	taken := verb[0] != 't'
	return w.each(subject, func(m *member) error {
		is, what := reached(m, shown)
		if w.ctx.Err() != nil {
			return errInterrupted
		}
		want := "turned away"
		if taken {
			want = "taken"
		}
		return w.check(m.name, is == taken, what, "somebody "+how+" is "+want)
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
	case "with a certificate of strangers":
		quality = secure.Foreign
	}
	issued, err := kit.Issue("guest", quality)
	return kit.Dials(issued), err
}

// serves reports whether a node answers a client. A refused connection does not count as a rejection, since nothing
// listens there.
func (w *World) serves(m *member, shown *tls.Config) (bool, string) {
	way := m.access
	way.TLS = shown
	reply, err := target.Ask(access.With(w.ctx, way), m.Addr(), "PING")
	if err != nil {
		return errors.Is(err, syscall.ECONNREFUSED), err.Error()
	}
	return reply.Text == "PONG", reply.String()
}

// answersPeer reports whether a node answers a ping on its bus port.
func (w *World) answersPeer(m *member, shown *tls.Config) (bool, string) {
	ctx, cancel := w.commandContext()
	defer cancel()
	conn, err := access.Access{TLS: shown}.Dial(ctx, m.busAddr())
	if err != nil {
		return errors.Is(err, syscall.ECONNREFUSED), err.Error()
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(clientLimit))
	if _, err := conn.Write(strangerPing()); err != nil {
		return false, err.Error()
	}
	frame, err := bus.NewReader(conn).Frame()
	if err != nil {
		var timeout net.Error
		return errors.As(err, &timeout) && timeout.Timeout(), err.Error() // silence is not a rejection
	}
	return true, "a " + frame.Type.String()
}

func (w *World) renewsCertificates() error {
	kit, err := w.tlsKit()
	if err != nil {
		return err
	}
	w.reusable = false
	w.certificate = kit.Renewal()
	return w.each("every node", func(m *member) error {
		return m.expectOK(w.ctx, "CONFIG", "SET", "tls-cert-file", kit.File(secure.Renewed), "tls-key-file",
			kit.KeyFile(secure.Renewed))
	})
}

// replacesCertificates writes a second certificate over the first, as programs that renew certificates do.
func (w *World) replacesCertificates() error {
	kit, err := w.tlsKit()
	if err != nil {
		return err
	}
	w.reusable = false
	name := "own-" + w.cluster.members[0].port() // other clusters use the same kit
	for range 2 {
		issued, err := kit.Issue(name, secure.Good)
		if err != nil {
			return err
		}
		w.certificate = issued.Certificate[0]
		err = w.each("every node", func(m *member) error {
			return m.expectOK(w.ctx, "CONFIG", "SET", "tls-cert-file", kit.File(name),
				"tls-key-file", kit.KeyFile(name))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *World) showsNewCertificate() error {
	if _, err := w.tlsKit(); err != nil {
		return err
	}
	return w.each("every node", func(m *member) error {
		var shown []byte
		config := m.access.TLS.Clone()
		trusts := config.VerifyConnection
		config.VerifyConnection = func(state tls.ConnectionState) error {
			shown = state.PeerCertificates[0].Raw
			return trusts(state)
		}
		conn, err := access.Access{TLS: config}.Dial(w.ctx, m.Addr())
		if err != nil {
			return w.noAnswer(m, err)
		}
		conn.Close()
		return w.check(m.name, bytes.Equal(shown, w.certificate), "another certificate", "the new certificate")
	})
}
