package world

import (
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Placeholder matches details of a node, a port without a listener, and a folder of the scenario: <B.addr>,
// <unused.port>, <scratch.dir>, <255.letters>.
var Placeholder = regexp.MustCompile(`<(\w+)\.(\w+)>`)

// Resolve replaces placeholders by their values.
func (w *World) Resolve(text string) (string, error) {
	var failed error
	resolved := Placeholder.ReplaceAllStringFunc(text, func(p string) string {
		m := Placeholder.FindStringSubmatch(p)
		value, err := w.placeholderValue(m[1], m[2])
		if err != nil {
			failed = err
		}
		return value
	})
	return resolved, failed
}

func (w *World) placeholderValue(name, what string) (string, error) {
	switch name {
	case "unused":
		var err error
		if w.unusedText == "" {
			w.unusedText, err = w.UnusedPort()
		}
		return w.unusedText, err
	case "scratch":
		return w.scratchDir()
	}
	if x := w.FindNamedClient(name); x != nil && what == "client" {
		return x.ID, nil
	} else if x != nil && what == "addr" {
		return x.Conn.LocalAddr(), nil
	}
	if p := w.Puppets[name]; p != nil && what == "id" {
		return p.ID(), nil
	} else if p != nil && what == "port" {
		return strconv.Itoa(p.Port()), nil
	}
	if what == "letters" {
		return strings.Repeat("a", parse.Number(name)), nil
	}
	m, err := w.Node(name)
	if err != nil {
		return "", err
	}
	switch what {
	case "addr":
		return m.Addr(), nil
	case "ip":
		return m.IP(), nil
	case "port":
		return m.Port(), nil
	case "busport":
		return strconv.Itoa(m.BusPort()), nil
	case "plainport":
		return m.PlainPort, nil
	case "dir":
		return w.folderOf(m)
	case "password":
		return string(m.Access.Password), nil
	case "id":
		if m.ID == "" {
			return "", &verdict.Failure{Node: m.Name, Want: []string{"an id"},
				Got: "no answer to CLUSTER MYID, nor to CLUSTER NODES", Absent: "CLUSTER MYID"}
		}
		return m.ID, nil
	}
	return "", verdict.InvalidStep("unknown placeholder <%s.%s>", name, what)
}

// folderOf returns the node's option dir.
func (w *World) folderOf(m *cluster.Member) (string, error) {
	reply, err := m.Ask(w.Ctx, "CONFIG", "GET", "dir")
	dir, _ := reply.Get("dir")
	return dir.Text, w.NoAnswer(m, err)
}

// UnusedPort reserves a port whose bus port is free too. No node or puppet of another scenario gets it before this
// scenario ends.
func (w *World) UnusedPort() (string, error) {
	port, err := target.ReservePort()
	if err != nil {
		return "", err
	}
	w.unused = append(w.unused, port)
	return strconv.Itoa(port.Number), nil
}

// scratchDir returns a temporary folder for files of tools, which is deleted after the scenario.
func (w *World) scratchDir() (string, error) {
	if w.Scratch == "" {
		dir, err := os.MkdirTemp("", "clusterspec-scratch-")
		if err != nil {
			return "", err
		}
		w.Scratch = dir
	}
	return w.Scratch, nil
}

// Command resolves the placeholders of a command and splits it.
func (w *World) Command(text string) ([]string, error) {
	resolved, err := w.Resolve(text)
	if err != nil {
		return nil, err
	}
	return parse.Command(resolved)
}

// NodeAndCommand returns the node of a step, and its command as words.
func (w *World) NodeAndCommand(name, command string) (*cluster.Member, []string, error) {
	m, err := w.Node(name)
	if err != nil {
		return nil, nil, err
	}
	args, err := w.Command(command)
	return m, args, err
}
