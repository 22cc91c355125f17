package node

import "github.com/clusterspec/clusterspec/reference/cluster"

// carryOut carries out the requests of the cluster machine. It is called after every input to the machine, because
// frames are only valid until the next one.
func (n *Node) carryOut() {
	if n.machine == nil {
		return
	}
	effects := n.machine.Effects()
	if len(effects) == 0 {
		return
	}
	n.encodedOf = nil
	for _, e := range effects {
		n.applyEffect(e)
	}
	if cap(n.encoded) > keptBytes {
		n.encoded = nil
	}
	n.syncRole()
}

func (n *Node) applyEffect(e cluster.Effect) {
	switch e := e.(type) {
	case cluster.Dial:
		n.dialLink(e)
	case cluster.Send:
		n.send(e)
	case cluster.Hangup:
		if c := n.links[e.Link]; c != nil {
			n.hangUp(c)
		}
	case cluster.Save:
		n.turn.save, n.turn.machineSave = true, true
		n.turn.sync = n.turn.sync || e.Sync
	case cluster.Follow:
		n.becomeReplica()
		n.upstream.follow(e)
	case cluster.Promoted:
		n.becomePrimary()
	case cluster.DropSlots:
		n.engine.GiveUpSlots(&e.Slots)
	case cluster.SlotsGone:
		n.engine.SlotsGone(&e.Slots)
	case cluster.FlushAll:
		n.resetData()
	case cluster.PauseWrites:
		n.engine.PauseWrites(e.Until)
	case cluster.ResumeWrites:
		n.engine.ResumeWrites()
	case cluster.Deliver:
		n.engine.Deliver(e.Channel, e.Payload, e.Shard)
	case cluster.Crash:
		n.exit(1, e.Reason)
	case cluster.Note:
		n.log(levelOf(e.Kind), "%s", e.String())
	}
}

// levelOf is the log level of a note. Some are frequent: outdated claims come with each packet in flight when a
// partition heals, and every primary reports a node that is down.
func levelOf(kind cluster.NoteKind) Level {
	switch kind {
	case cluster.UpdateSent, cluster.PeerReported, cluster.SourceFailedOver, cluster.TargetFailedOver:
		return Verbose
	case cluster.FrameSent:
		return Debug
	}
	return Notice
}
