package steps

import (
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps with several blocked clients: which is served first, with what reply, and which stay blocked.

func (w *World) blockedClientActions() []sentence {
	return []sentence{{`clients send to node ` + one + ` one after the other, and wait:`, w.blockInOrder}}
}

func (w *World) blockedClientStatements() []sentence {
	return []sentence{{`the clients that wait are answered:`, w.blockedAreAnswered}}
}

// blockInOrder waits until each client is blocked before it starts the next, so that their order is certain.
func (w *World) blockInOrder(name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		args, err := w.command(row.Cells[1].Value)
		if err != nil {
			return err
		}
		if err := w.addBlockedClient(m, row.Cells[0].Value, args); err != nil {
			return err
		}
	}
	return nil
}

func (w *World) addBlockedClient(m *member, name string, args []string) error {
	before, err := m.info(w.ctx, "INFO", "clients")
	if err != nil {
		return w.noAnswer(m, err)
	}
	ctx, cancel := w.commandContext()
	defer cancel()
	conn, err := wire.Dial(ctx, m.Addr())
	if err != nil {
		return w.noAnswer(m, err)
	}
	x := &namedClient{pendingReply: pendingReply{on: m, conn: conn, request: args}, name: name}
	w.namedClients = append(w.namedClients, x)
	conn.Trace(func(e wire.Exchange) { w.trace.add(m.name, e) })
	id, err := conn.Do(ctx, "CLIENT", "ID")
	if err != nil {
		return w.noAnswer(m, err)
	}
	x.id = id.Text
	if err := conn.Send(args...); err != nil {
		return w.noAnswer(m, err)
	}
	for deadline := time.Now().Add(askLimit); time.Now().Before(deadline); {
		now, err := m.info(w.ctx, "INFO", "clients")
		if err != nil {
			return w.noAnswer(m, err)
		}
		if number(now["blocked_clients"]) > number(before["blocked_clients"]) {
			return nil
		}
		if x.receive(w.ctx, pollInterval); x.got != nil || x.err != nil {
			break
		}
	}
	return w.check(m.name, false, x.describe(), "client "+name+" waits")
}

// blockedAreAnswered checks the clients of a table, first those that expect a reply.
func (w *World) blockedAreAnswered(table *godog.Table) error {
	for _, silent := range []bool{false, true} {
		for _, row := range table.Rows[1:] {
			want, name := row.Cells[0].Value, row.Cells[1].Value
			x := w.findNamedClient(name)
			if x == nil {
				return invalidStep("no client %s waits", name)
			}
			if (want == "nothing") != silent {
				continue
			}
			x.receive(w.ctx, pollInterval)
			var err error
			switch {
			case silent || x.got == nil:
				err = w.check(x.on.name, silent && x.got == nil && x.err == nil, "client "+name+": "+x.describe(),
					"client "+name+": "+want)
			default:
				err = w.checkReply(x.on, *x.got, want)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
