package check

import (
	"cmp"
	"fmt"
	"math"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
)

// inFilesToo ends the instructions for a CONFIG SET, which a restart undoes.
const inFilesToo = ", also in the configuration files"

// restartStake ends the advice to restart running nodes.
const restartStake = "; use clusterspec ctl restart, since a node loses the keys and settings that its files lack"

// commandLine joins quoted words, the options for connecting, and further words. Much of it is the text of servers.
func (p *clusterView) commandLine(before []string, after ...string) string {
	line := strings.TrimSpace(reports.CommandLine(before) + " " + p.options.CLI)
	return strings.TrimSpace(line + " " + reports.CommandLine(after))
}

// unaddressed replaces a command for a node whose own address does not work. Its finding then has no commands.
const unaddressed = ""

// cli returns the command line that sends a command to a node that answers.
func (p *clusterView) cli(m *member, command ...string) string {
	if m.facts.detour != "" {
		return unaddressed
	}
	return p.cliAt(m.facts.Addr, command...)
}

func (p *clusterView) cliAt(addr string, command ...string) string {
	host, port, _ := net.SplitHostPort(addr)
	return p.commandLine([]string{"redis-cli", "-h", host, "-p", port}, command...)
}

// cliEach returns the command lines that send a command to some nodes: a single one if these are all nodes.
func (p *clusterView) cliEach(members []*member, command ...string) (lines []string) {
	// redis-cli --cluster only finds nodes at their IP addresses, and ignores arguments after its options
	direct := only(members, func(m *member) bool { return m.facts.Addr == m.Addr && m.facts.detour == "" })
	if len(members) > 1 && len(direct) == len(p.members) && len(unexplained(members)) == len(members) {
		return []string{p.commandLine(append([]string{"redis-cli", "--cluster", "call", p.entry()}, command...))}
	}
	for _, m := range members {
		lines = append(lines, p.cli(m, command...))
	}
	return lines
}

// configure returns the command lines that set an option on some nodes.
func (p *clusterView) configure(members []*member, option, value string) []string {
	return p.cliEach(members, "CONFIG", "SET", option, value)
}

// raise returns the command lines that raise an option on all nodes, since any may become a primary. They lower it on
// none, and leave 0, which means no limit.
func (p *clusterView) raise(option string, least float64) []string {
	limited := only(p.running(), func(m *member) bool { return numberIn(m.option(option)) > 0 })
	value := math.Ceil(least)
	lower := only(limited, func(m *member) bool { return numberIn(m.option(option)) < value })
	return p.configure(lower, option, fmt.Sprintf("%.0f", value))
}

// ctl returns a command line for a controller that runs only for this command. Unlike redis-cli --cluster, it moves
// the keys of all databases, and first checks that they fit.
func (p *clusterView) ctl(command ...string) string {
	if p.entry() == "" {
		return unaddressed
	}
	program := []string{cmp.Or(p.options.Program, "clusterspec"), "ctl"}
	return p.commandLine(slices.Concat(program, command, []string{"--cluster", p.entry()}))
}

// move returns the command line that moves slots with their keys.
func (p *clusterView) move(slots []int, to *member) string {
	return p.ctl("move", strings.Join(rangeNames(slots), ","), "--to", to.ID)
}

// slotsCommand returns the command line for CLUSTER ADDSLOTS or DELSLOTS.
func (p *clusterView) slotsCommand(m *member, name string, slots []int) string {
	if m.isBeforeRedis7() && m.facts.detour == "" {
		line := p.cli(m, "CLUSTER", name)
		for _, r := range rangesOf(slots) {
			line += fmt.Sprintf(" $(seq %d %d)", r.From, r.To)
		}
		return line
	}
	command := []string{"CLUSTER", name + "RANGE"}
	for _, r := range rangesOf(slots) {
		command = append(command, strconv.Itoa(r.From), strconv.Itoa(r.To))
	}
	return p.cli(m, command...)
}

// meet returns the command line that makes a node connect to another, or nothing if that one's address is in doubt.
func (p *clusterView) meet(from, to *member, ip string) []string {
	if net.ParseIP(ip) == nil {
		return nil
	}
	command := []string{"CLUSTER", "MEET", ip, strconv.Itoa(to.Port), strconv.Itoa(to.BusPort)}
	if p.hasMoved(from) { // nobody announces its new address yet
		return []string{p.cliAt(from.facts.Addr, command...)}
	}
	return []string{p.cli(from, command...)}
}
