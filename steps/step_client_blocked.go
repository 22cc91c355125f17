package steps

import (
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps with several blocked clients: which is served first, with what reply, and which stay blocked.

func (w *World) blockedClientActions() []sentence {
	return []sentence{{`clients send to node ` + one + ` one after the other, and wait:`, w.waitTogether}}
}

func (w *World) blockedClientStatements() []sentence {
	return []sentence{{`the clients that wait are answered:`, w.waitersAreAnswered}}
}

// waitTogether waits until each client is blocked before it starts the next, so that their order is certain.
func (w *World) waitTogether(name string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		args, err := w.command(row.Cells[1].Value)
		if err != nil {
			return err
		}
		if err := w.addWaiter(m, row.Cells[0].Value, args); err != nil {
			return err
		}
	}
	return nil
}

func (w *World) addWaiter(m *member, name string, args []string) error {
	before, err := m.info(w.ctx, "INFO", "clients")
	if err != nil {
		return w.silence(m, err)
	}
	ctx, cancel := w.limited()
	defer cancel()
	conn, err := wire.Dial(ctx, m.Addr())
	if err != nil {
		return w.silence(m, err)
	}
	x := &waitingClient{waiting: waiting{on: m, conn: conn, asked: args}, name: name}
	w.waiters = append(w.waiters, x)
	conn.Trace(func(e wire.Exchange) { w.trace.add(m.name, e) })
	id, err := conn.Do(ctx, "CLIENT", "ID")
	if err != nil {
		return w.silence(m, err)
	}
	x.id = id.Text
	if err := conn.Send(args...); err != nil {
		return w.silence(m, err)
	}
	for deadline := time.Now().Add(lookLimit); time.Now().Before(deadline); {
		now, err := m.info(w.ctx, "INFO", "clients")
		if err != nil {
			return w.silence(m, err)
		}
		if number(now["blocked_clients"]) > number(before["blocked_clients"]) {
			return nil
		}
		if x.look(w.ctx, pollInterval); x.got != nil || x.err != nil {
			break
		}
	}
	return w.check(m.name, false, x.said(), "client "+name+" waits")
}

// waitersAreAnswered checks the clients of a table, first those that expect a reply.
func (w *World) waitersAreAnswered(table *godog.Table) error {
	for _, silent := range []bool{false, true} {
		for _, row := range table.Rows[1:] {
			want, name := row.Cells[0].Value, row.Cells[1].Value
			x := w.waiter(name)
			if x == nil {
				return nonsense("no client %s waits", name)
			}
			if (want == "nothing") != silent {
				continue
			}
			x.look(w.ctx, pollInterval)
			var err error
			switch {
			case silent || x.got == nil:
				err = w.check(x.on.name, silent && x.got == nil && x.err == nil, "client "+name+": "+x.said(),
					"client "+name+": "+want)
			default:
				err = w.judge(x.on, *x.got, want)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
