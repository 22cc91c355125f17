package engine

import "github.com/clusterspec/clusterspec/reference/clock"

// minReplicas has the options min-replicas-to-write and min-replicas-max-lag.
type minReplicas struct {
	replicas int          // 0: none needed
	lag      clock.Millis // longest time since the last ACK
}

// secureWrites applies the options.
func (e *Engine) secureWrites() {
	e.minReplicas = minReplicas{int(e.Config.Int("min-replicas-to-write")),
		1000 * e.Config.Millis("min-replicas-max-lag")}
	if e.minReplicas.lag == 0 {
		e.minReplicas.replicas = 0
	}
}

// lacksReplicas reports whether writes are rejected with NOREPLICAS (checkGoodReplicasStatus). See REPL-9.
func (e core) lacksReplicas() bool {
	return e.minReplicas.replicas > 0 && !e.replica && e.goodReplicas() < e.minReplicas.replicas
}

// goodReplicas counts the replicas with a recent ACK.
func (e core) goodReplicas() (n int) {
	for _, s := range e.replicas {
		if s.Replica.Online && e.Now.Mono-s.Replica.AckAt <= e.minReplicas.lag {
			n++
		}
	}
	return n
}
