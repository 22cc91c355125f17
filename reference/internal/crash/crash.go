// Package crash has the error of a node that a panic has stopped.
package crash

import "fmt"

// Panic is a panic that was recovered.
type Panic struct {
	Value any
	Stack []byte
}

// Error has the format of Go's runtime, which the harness and people recognise in a log.
func (p *Panic) Error() string {
	return fmt.Sprintf("clusterspec crashed; please report this bug.\npanic: %v\n\n%s", p.Value, p.Stack)
}
