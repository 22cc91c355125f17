package engine

import "github.com/clusterspec/clusterspec/reference/clock"

// Subcommands of DEBUG that change how the node works, or stop it.

// debugging has the settings made by DEBUG.
type debugging struct {
	cronPaused        bool         // PAUSE-CRON
	allowsDenyScripts bool         // SET-DISABLE-DENY-SCRIPTS
	skipsSums         bool         // SET-SKIP-CHECKSUM-VALIDATION
	appendTakes       clock.Micros // AOF-FLUSH-SLEEP
}

// CronPaused reports whether the periodic work is paused.
func (e *Engine) CronPaused() bool { return e.debugging.cronPaused }

// AppendTakes returns how long the node must sleep before it carries out an AppendStep.
func (e *Engine) AppendTakes(step *AppendStep) clock.Micros {
	if step == nil || len(step.Data) == 0 {
		return 0
	}
	return e.debugging.appendTakes
}

// debugSwitch returns a subcommand that sets a flag to 0 or 1.
func debugSwitch(what func(*debugging) *bool) func(*Call) {
	return func(c *Call) {
		*what(&c.debugging) = string(c.Args[2]) != "0"
		c.OK()
	}
}

func debugAppendSleep(c *Call) {
	if micros, ok := c.IntArg(2); ok {
		c.debugging.appendTakes = clock.Micros(min(max(micros, 0), maxSleepSeconds*1_000_000))
		c.OK()
	}
}

func debugReplicate(c *Call) {
	c.Propagate(c.Args[2:]...)
	c.OK()
}

func debugCrash(c *Call) {
	c.host.Crash("clusterspec crashed by signal: 11, as DEBUG " + string(c.Args[1]) + " said")
}
