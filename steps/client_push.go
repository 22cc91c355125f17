package steps

import "github.com/clusterspec/clusterspec/compose/wire"

// pushListener is a RESP3 connection that receives pushes.
type pushListener struct {
	w    *World
	conn *wire.Conn
}

// start sends the requests on a new connection, unless there is one.
func (l *pushListener) start(m *member, requests ...[]string) error {
	if l.conn != nil {
		return nil
	}
	c := l.w.client("listener")
	for _, request := range append([][]string{{"HELLO", "3"}}, requests...) {
		reply, err := c.do(m, request...)
		if err != nil {
			return err
		}
		if err := l.w.checkAccepted(m, request, reply); err != nil {
			return err
		}
	}
	l.conn = c.conns[m]
	return nil
}

// pushes returns the pushes that the node has sent so far.
func (l *pushListener) pushes(m *member) (all []wireValue, err error) {
	ctx, cancel := l.w.commandContext()
	defer cancel()
	if err := l.conn.Send("PING"); err != nil {
		return nil, l.w.noAnswer(m, err)
	}
	for {
		value, err := l.conn.Receive(ctx)
		if err != nil {
			return nil, l.w.noAnswer(m, err)
		}
		if value.Kind != wire.Push {
			return all, nil
		}
		all = append(all, value)
	}
}
