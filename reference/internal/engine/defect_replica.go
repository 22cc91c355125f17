package engine

import "github.com/clusterspec/clusterspec/reference/defect"

// takeHeldWrite reports whether a replica executes a write that was paused while it was a primary, and resets that.
func (e *Engine) takeHeldWrite(s *Session) bool {
	held := s.held
	s.held = false
	return held
}

// dropsWrite reports whether a defect applies min-replicas-to-write to a command from our primary.
func (e *Engine) dropsWrite(args [][]byte) bool {
	if !e.Defects.Has(defect.ReplicaNeedsReplicas) {
		return false
	}
	cmd, _ := e.names.lookup(args)
	return cmd != nil && cmd.Flags.Has(Write) && e.goodReplicas() < e.minReplicas.replicas
}
