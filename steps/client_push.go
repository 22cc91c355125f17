package steps

import "github.com/clusterspec/clusterspec/compose/wire"

// listener is a RESP3 connection that receives pushes.
type listener struct {
	w    *World
	conn *wire.Conn
}

// start sends the requests on a new connection, unless there is one.
func (l *listener) start(m *member, requests ...[]string) error {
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

// pushes returns what the node has sent until now.
func (l *listener) pushes(m *member) (all []wireValue, err error) {
	ctx, cancel := l.w.limited()
	defer cancel()
	if err := l.conn.Send("PING"); err != nil {
		return nil, l.w.silence(m, err)
	}
	for {
		value, err := l.conn.Receive(ctx)
		if err != nil {
			return nil, l.w.silence(m, err)
		}
		if value.Kind != wire.Push {
			return all, nil
		}
		all = append(all, value)
	}
}
