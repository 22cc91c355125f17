package node

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// cronMillis is the interval for work that needs no exact time.
const cronMillis clock.Millis = 1000

// cron does periodic work once a second (Redis: replicationCron, clientsCron).
type cron struct {
	next         clock.Millis // mono
	pingedAt     clock.Millis // last PING to replicas (mono)
	lastFollower clock.Millis // when there was last a replica (mono)
}

func (c *cron) start(now clock.Instant) {
	c.next, c.pingedAt, c.lastFollower = now.Mono+cronMillis, now.Mono, now.Mono
}

// See SLOTS-4.
func (n core) runCron() {
	c, now := &n.cron, n.now.Mono
	if now < c.next {
		return
	}
	c.next = now + cronMillis
	if n.engine.CronPaused() {
		return
	}
	period := 1000 * n.options.Millis("repl-ping-replica-period")
	// A replica with the offset 0 counts as loading, and is left out of CLUSTER SLOTS.
	unwritten := n.machine != nil && n.engine.Following() > 0 && n.source.Offset() == 0
	if now-c.pingedAt >= period || unwritten {
		c.pingedAt = now
		n.engine.PingReplicas()
	}
	n.engine.KeepWaiting()
	n.engine.DropSilentReplicas(1000 * n.options.Millis("repl-timeout"))
	n.checkClients()
	n.spares.release()
	keep := 1000 * n.options.Millis("repl-backlog-ttl")
	switch {
	case n.engine.Following() > 0 || n.upstream.active:
		c.lastFollower = now
	case n.source.Active() && keep > 0 && now-c.lastFollower > keep:
		n.source.Close(replication.NewID(n.rand))
		n.log(Notice, "backlog dropped: there was no replica for %d seconds", keep/1000)
	}
}
