package commands

import (
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// pushListener is a RESP3 connection that receives pushes.
type pushListener struct {
	t    *topic
	conn *wire.Conn
}

// start sends the requests on a new connection, unless there is one.
func (l *pushListener) start(m *cluster.Member, requests ...[]string) error {
	if l.conn != nil {
		return nil
	}
	c := l.t.Client("listener")
	for _, request := range append([][]string{{"HELLO", "3"}}, requests...) {
		reply, err := c.Do(m, request...)
		if err != nil {
			return err
		}
		if err := l.t.CheckAccepted(m, request, reply); err != nil {
			return err
		}
	}
	l.conn = c.Conns[m]
	return nil
}

// pushes returns the pushes that the node has sent so far.
func (l *pushListener) pushes(m *cluster.Member) (all []wire.Value, err error) {
	ctx, cancel := l.t.CommandContext()
	defer cancel()
	if err := l.conn.Send("PING"); err != nil {
		return nil, l.t.NoAnswer(m, err)
	}
	for {
		value, err := l.conn.Receive(ctx)
		if err != nil {
			return nil, l.t.NoAnswer(m, err)
		}
		if value.Kind != wire.Push {
			return all, nil
		}
		all = append(all, value)
	}
}
