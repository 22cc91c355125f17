package steps

import (
	"os"
	"regexp"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
)

// placeholder matches details of a node, a port without a listener, and a folder of the scenario: <B.addr>,
// <unused.port>, <scratch.dir>, <255.letters>.
var placeholder = regexp.MustCompile(`<(\w+)\.(\w+)>`)

// resolve replaces placeholders by their values.
func (w *World) resolve(text string) (string, error) {
	var failed error
	resolved := placeholder.ReplaceAllStringFunc(text, func(p string) string {
		m := placeholder.FindStringSubmatch(p)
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
			w.unusedText, err = w.unusedPort()
		}
		return w.unusedText, err
	case "scratch":
		return w.scratchDir()
	}
	if x := w.findNamedClient(name); x != nil && what == "client" {
		return x.id, nil
	} else if x != nil && what == "addr" {
		return x.conn.LocalAddr(), nil
	}
	if p := w.bus.puppets[name]; p != nil && what == "id" {
		return p.ID(), nil
	} else if p != nil && what == "port" {
		return itoa(p.Port()), nil
	}
	if what == "letters" {
		return strings.Repeat("a", number(name)), nil
	}
	m, err := w.node(name)
	if err != nil {
		return "", err
	}
	switch what {
	case "addr":
		return m.Addr(), nil
	case "ip":
		return m.ip(), nil
	case "port":
		return m.port(), nil
	case "busport":
		return itoa(m.BusPort()), nil
	case "plainport":
		return m.plainPort, nil
	case "dir":
		return w.folderOf(m)
	case "password":
		return string(m.access.Password), nil
	case "id":
		if m.id == "" {
			return "", &failure{Node: m.name, Want: []string{"an id"},
				Got: "no answer to CLUSTER MYID, nor to CLUSTER NODES", Absent: "CLUSTER MYID"}
		}
		return m.id, nil
	}
	return "", invalidStep("unknown placeholder <%s.%s>", name, what)
}

// folderOf returns the node's option dir.
func (w *World) folderOf(m *member) (string, error) {
	reply, err := m.ask(w.ctx, "CONFIG", "GET", "dir")
	dir, _ := reply.Get("dir")
	return dir.Text, w.noAnswer(m, err)
}

// unusedPort reserves a port whose bus port is free too. No node or puppet of another scenario gets it before this
// scenario ends.
func (w *World) unusedPort() (string, error) {
	port, err := target.ReservePort()
	if err != nil {
		return "", err
	}
	w.unused = append(w.unused, port)
	return itoa(port.Number), nil
}

// scratchDir returns a temporary folder for files of tools, which is deleted after the scenario.
func (w *World) scratchDir() (string, error) {
	if w.scratch == "" {
		dir, err := os.MkdirTemp("", "clusterspec-scratch-")
		if err != nil {
			return "", err
		}
		w.scratch = dir
	}
	return w.scratch, nil
}
