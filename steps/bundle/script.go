package bundle

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps"
)

// reproduce returns a script that runs the scenario with the suite.
func (b *Bundle) reproduce() string {
	unlabelled := b.target()
	unlabelled.Label = ""
	return "#!/bin/sh\n" +
		"# Reruns the scenario. Start it in the same folder as the original run.\n" +
		"exec " + b.Report.RerunOn(unlabelled, b.id()) + "\n"
}

// goTest returns the same as a Go test.
func (b *Bundle) goTest() string {
	options := fmt.Sprintf("IDs: []string{%q}, Seed: %d", b.id(), b.Report.Seed)
	if c := b.target().Client; c != nil {
		options += ", Client: " + strconv.Quote(c.Spec)
	}
	flags := b.Report.Flags
	for _, field := range []string{"Features", "Form", "Adapter"} {
		if value := flags[strings.ToLower(field)]; value != "" {
			options += fmt.Sprintf(", %s: %q", field, value)
		}
	}
	imports := `"testing"`
	for _, t := range [][2]string{{"Patience", flags["patience"]}, {"NodeTimeout", flags["node-timeout"] + "ms"}} {
		if d, err := time.ParseDuration(t[1]); err == nil {
			options += fmt.Sprintf(", %s: %d * time.Millisecond", t[0], d.Milliseconds())
			imports = "\"testing\"\n\t\"time\""
		}
	}
	var lacking string
	for _, flag := range []string{"secure", "profile", "own-keys", "destructive"} {
		if flags[flag] != "" {
			lacking += fmt.Sprintf("// The run also had --%s, which only reproduce.sh repeats.\n", flag)
		}
	}
	return fmt.Sprintf(`package reproduce

import (
	%s

	"github.com/clusterspec/clusterspec/conformance"
)

%sfunc TestReproduce(t *testing.T) {
	conformance.Test(t, %q, conformance.Options{%s})
}
`, imports, lacking, b.target().Spec, options)
}

// clientScript returns a script that sends the requests of the scenario's clients to another cluster. Successive
// requests to a node use one connection, which MULTI and ASKING need. Ids, addresses and ports of nodes are variables.
func (b *Bundle) clientScript() string {
	var t strings.Builder
	fmt.Fprintf(&t, "#!/bin/sh\n# The requests of scenario %s on %s, to replay on your own cluster:\n",
		text.OneLine(b.id(), 0), text.OneLine(b.target().Name, 0))
	for _, step := range b.Report.Cases[0].Steps {
		t.WriteString("#   " + strings.ReplaceAll(text.Printable(step), "\n", "\n#     ") + "\n")
	}
	t.WriteString("# Set the addresses of your nodes below. The recorded replies are listed before each block.\n" +
		"# The script pauses where you have to cause a fault, such as killing a node.\n")
	for _, n := range b.nodes() {
		fmt.Fprintf(&t, "%[1]s=${%[1]s:-%[2]s}; %[1]s_HOST=${%[1]s%%:*}; %[1]s_PORT=${%[1]s##*:}; "+
			"%[1]s_ID=$(redis-cli -h \"$%[1]s_HOST\" -p \"$%[1]s_PORT\" CLUSTER MYID)\n",
			n.Name, text.ShellQuote(n.Addr))
	}
	names, faults := b.variables(), b.Recording.Faults
	var next block
	for _, s := range b.Recording.Wire {
		for ; len(faults) > 0 && faults[0].AtMillis <= s.At.Sub(b.Recording.Began).Milliseconds(); faults = faults[1:] {
			next.writeTo(&t)
			writeFault(&t, faults[0])
		}
		if s.Judge || len(s.Request) == 0 || !b.isNode(s.Node) {
			continue
		}
		if next.node != s.Node {
			next.writeTo(&t)
		}
		next.add(s, names)
	}
	next.writeTo(&t)
	for _, f := range faults {
		writeFault(&t, f)
	}
	return t.String()
}

// block has the requests for one node on one connection.
type block struct {
	node              string
	requests, replies strings.Builder
}

func (b *block) add(s steps.RecordedExchange, names *strings.Replacer) {
	b.node = s.Node
	b.requests.WriteString(names.Replace(quoted(s.Request)) + "\n")
	b.replies.WriteString("# reply: " + text.OneLine(s.Reply.String(), 0) + "\n")
}

func (b *block) writeTo(t *strings.Builder) {
	if b.node != "" {
		fmt.Fprintf(t, "\n%[2]sredis-cli -h \"$%[1]s_HOST\" -p \"$%[1]s_PORT\" <<EOF\n%[3]sEOF\n", b.node,
			b.replies.String(), b.requests.String())
	}
	*b = block{}
}

func writeFault(t *strings.Builder, f reports.Fault) {
	fmt.Fprintf(t, "\nprintf '%%s, then press enter: ' %s; read _\n", text.ShellQuote(text.Printable(f.Text)))
}

func (b *Bundle) isNode(name string) bool {
	for _, n := range b.nodes() {
		if n.Name == name {
			return true
		}
	}
	return false
}

// variables replaces ids, addresses and ports by shell variables.
func (b *Bundle) variables() *strings.Replacer {
	var pairs []string
	add := func(n steps.NodeRecord, value, variable string) {
		if value != "" {
			pairs = append(pairs, value, "${"+n.Name+variable+"}")
		}
	}
	for _, n := range b.nodes() {
		_, port, _ := net.SplitHostPort(n.Addr)
		add(n, n.ID, "_ID")
		add(n, n.Addr, "")
		add(n, "127.0.0.1 "+port, "_HOST} ${"+n.Name+"_PORT")
	}
	return strings.NewReplacer(pairs...)
}
