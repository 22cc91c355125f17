package minimal

import (
	"context"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

// subscribe listens to a shard channel until the context ends, at whichever node has it.
func (n *nodes) subscribe(ctx context.Context, channel string, tell func(protocol.Line)) {
	defer n.dropAll()
	for ; ctx.Err() == nil; time.Sleep(retryPause) {
		if n.refresh() != nil {
			continue
		}
		addr := n.nodeFor(n.slotOf(channel), false)
		replies, _, err := n.exchange(addr, []string{"SSUBSCRIBE", channel})
		if err != nil || replies[0].IsError() {
			continue
		}
		if broken := n.listen(ctx, addr, tell); broken && n.defect == neverResubscribes {
			return
		}
		n.drop(addr)
	}
}

// listen passes messages on until the subscription ends, and reports whether its connection has broken.
func (n *nodes) listen(ctx context.Context, addr string, tell func(protocol.Line)) (broken bool) {
	for {
		switch push, err := n.conns[addr].Receive(ctx); {
		case err != nil || len(push.Items) != 3:
			return true
		case push.Items[0].Text == "smessage":
			tell(protocol.Line{Channel: push.Items[1].Text, Message: &push.Items[2].Text})
		case n.defect != ignoresUnsubscribe:
			return false
		}
	}
}
