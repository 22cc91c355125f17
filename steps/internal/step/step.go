// Package step has what a topic needs to define its steps.
package step

// Topic has the steps about one subject, for one scenario.
type Topic struct {
	// Actions do something, once.
	Actions []Sentence
	// Statements check something, and change nothing. They may also begin with "within" or "for" a number of node
	// timeouts, and are then called many times.
	Statements []Sentence
}

// Sentence defines a step.
type Sentence struct {
	Expr   string // a regular expression for the whole step
	Method any    // gets the captures, and the table of the step if it has one
	// IsDeprecated is set for the former wording of a step. It still works; docs/steps.md does not list it.
	IsDeprecated bool
}

// Define returns the step with a regular expression and the function that gets its captures.
func Define(expr string, method any) Sentence { return Sentence{Expr: expr, Method: method} }

// Deprecated marks a step that only the features of users may still have.
func (s Sentence) Deprecated() Sentence {
	s.IsDeprecated = true
	return s
}
