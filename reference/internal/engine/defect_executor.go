package engine

import "github.com/clusterspec/clusterspec/reference/defect"

// Executor runs requests.
type Executor interface {
	Prepare(requests []Request)
	ExecutePrepared(s *Session, r *Request) Status
}

// ExecutorOf chooses between the rules and their faulty twin once, which saves a call for every request.
func ExecutorOf(e *Engine) Executor {
	if e.Defects == (defect.Set{}) {
		return core{e}
	}
	return e
}
