package engine

import "slices"

// Injection replaces the replies of matching requests by an error, for tests of clients. Commands that only cluster
// nodes send are not affected.
type Injection struct {
	// Error is the reply without "-".
	Error string
	// Command is a command name in any case; empty: all commands with keys.
	Command string
	// Key must be among the keys of the request; empty: any.
	Key string
	// Times limits the number of errors; 0: until Withdraw.
	Times int
	// Hits counts the errors.
	Hits int
}

// Inject adds an injection. If several match, the oldest one applies.
func (e *Engine) Inject(i *Injection) {
	if i.Times == 0 || i.Hits < i.Times {
		e.injections = append(e.injections, i)
	}
}

// Withdraw removes an injection.
func (e *Engine) Withdraw(i *Injection) {
	e.injections = slices.DeleteFunc(e.injections, func(other *Injection) bool { return other == i })
}

// injected returns the injected error for a request, or an empty text.
func (e *Engine) injected(c *Call) string {
	if c.Session.Primary || c.Session.Replica != nil || c.Cmd.Flags.Has(AsksItself) {
		return ""
	}
	for _, i := range e.injections {
		if i.fits(c) {
			i.Hits++
			if i.Hits == i.Times {
				e.Withdraw(i)
			}
			return i.Error
		}
	}
	return ""
}

func (i *Injection) fits(c *Call) bool {
	if i.Command != "" && !Is([]byte(i.Command), c.Cmd.Name) {
		return false
	}
	if i.Command != "" && i.Key == "" {
		return true
	}
	var keys keyWalk
	keys.begin(c)
	for key, ok := keys.next(); ok; key, ok = keys.next() {
		if i.Key == "" || i.Key == string(key) {
			return true
		}
	}
	return false
}
