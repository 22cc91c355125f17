package process

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/internal/busguard"
)

// The waiver of package busguard belongs to the command and not to a node's options, since a node may be restarted with
// a program that aborts on it.

// waiverLine is the waiver in a configuration file, as CONFIG REWRITE writes it too.
const waiverLine = busguard.Option + " " + busguard.Off + "\n"

// guardLine matches a line of a configuration file that sets the protection.
var guardLine = regexp.MustCompile(`(?im)^\s*` + busguard.Option + `\s`)

// learnWaiver reports whether a node has not started for lack of a waiver that it may get. All further starts of its
// command then have the waiver, and the refusal is removed from the log.
func (n *Node) learnWaiver() bool {
	log, _ := n.Log()
	if !busguard.Refused(log) || !n.command.mayWaive(n.options) || n.command.setsGuard() {
		return false
	}
	n.command.needsWaiver.Store(true)
	return n.cluster.host.Remove(n.logFile()) == nil
}

// waives reports whether a node with these options gets the waiver.
func (c *command) waives(options map[string]string) bool {
	return c.needsWaiver.Load() && c.mayWaive(options)
}

// mayWaive reports whether the waiver can be passed to a node, and exposes its bus to this machine only.
func (c *command) mayWaive(options map[string]string) bool {
	for _, argument := range strings.Split(strings.Join(c.words, " "), " --") {
		bind, binds := strings.CutPrefix(strings.ToLower(argument), "bind ")
		if binds && !busguard.IsLoopback(strings.ReplaceAll(bind, "{options}", "")) {
			return false
		}
	}
	return c.takesOptions() && busguard.Applies(options) && busguard.IsLoopback(options["bind"])
}

// setsGuard reports whether the user has set the protection, in an argument or in a file that one names.
func (c *command) setsGuard() bool {
	return slices.ContainsFunc(c.words[1:], func(word string) bool {
		if file, err := os.Stat(word); err == nil && file.Mode().IsRegular() && !isRedis(word) {
			text, _ := os.ReadFile(word)
			return guardLine.Match(text)
		}
		return strings.Contains(strings.ToLower(word), "--"+busguard.Option)
	})
}

// prepareWaiver adds the waiver to {conf}. If only the node's last program needed it, it removes it from the node's
// configuration files instead.
func (n *Node) prepareWaiver() error {
	hadWaiver := n.waived
	n.waived = n.command.waives(n.options)
	if n.waived {
		return n.editConf(func(text string) string {
			if guardLine.MatchString(text) {
				return text
			}
			return waiverLine + text
		})
	}
	if !hadWaiver {
		return nil
	}
	remove := func(text string) string { return strings.ReplaceAll(text, waiverLine, "") }
	return errors.Join(n.editConf(remove), n.editRewritten(remove))
}
