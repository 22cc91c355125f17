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

// Sentence defines a step. Define makes one, and its methods add declarations.
type Sentence struct {
	Expr   string // a regular expression for the whole step
	Method any    // gets the captures, and the table of the step if it has one
	// IsDeprecated is set for a step that only the features of users may still have. The docs do not list it.
	IsDeprecated bool

	former []string // earlier expressions
	needs  needs
}

// Define returns the step with a regular expression and the function that gets its captures.
func Define(expr string, method any) Sentence { return Sentence{Expr: expr, Method: method} }

// Deprecated marks a released step that another one with different captures has replaced.
func (s Sentence) Deprecated() Sentence {
	s.IsDeprecated = true
	return s
}

// Formerly adds the released wording of a step that was reworded. It must have the same captures, and match no step
// that the new one matches.
func (s Sentence) Formerly(expr string) Sentence {
	s.former = append(s.former, expr)
	return s
}

// Wordings returns the step, and a deprecated one for each former wording.
func (s Sentence) Wordings() []Sentence {
	all := []Sentence{s}
	for _, expr := range s.former {
		all = append(all, Sentence{Expr: expr, Method: s.Method, IsDeprecated: true, needs: s.needs})
	}
	return all
}
