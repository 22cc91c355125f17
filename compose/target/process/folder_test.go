package process

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// A node runs in its own folder, but a script is found by its relative path. A program that needs the user's folder
// gets it.
func TestNodesRunInTheirOwnFolders(t *testing.T) {
	needs.Program(t, "redis-server")
	home := t.TempDir()
	t.Chdir(home)
	for name, text := range map[string]string{
		"start.sh": "pwd > where; exec redis-server --port $1 --save ''",
		"needy.sh": "test -f needed || exit 1; exec redis-server --port $1 --save ''",
		"needed":   "",
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, script := range []string{"start.sh", "needy.sh"} {
		server, err := New("exec:sh "+script+" {port}", "sh "+script+" {port}")
		if err != nil {
			t.Fatal(err)
		}
		c, err := server.Start(t.Context(), target.Topology{Nodes: 2})
		if err != nil {
			t.Fatalf("%s: %v", script, err)
		}
		for _, n := range c.Nodes() {
			own := n.(*Node).dir
			if where, _ := os.ReadFile(filepath.Join(own, "where")); script == "start.sh" &&
				strings.TrimSpace(string(where)) != own {
				t.Errorf("node %s ran in %q, and its folder is %s", n.Name(), where, own)
			}
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
	if _, err := os.Stat("where"); err == nil {
		t.Error("the nodes wrote into the user's folder")
	}
}

func TestAbsolutePaths(t *testing.T) {
	home := t.TempDir()
	t.Chdir(home)
	for _, name := range []string{"server.py", "start"} {
		if err := os.WriteFile(name, nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	home, _ = os.Getwd()
	for word, want := range map[string]string{
		"server.py": home + "/server.py", "./start": home + "/start", "--app=server.py": "--app=" + home + "/server.py",
		"start": "start", "other.py": "other.py", "--port={port}": "--port={port}", "/etc/hosts": "/etc/hosts",
	} {
		if got := absolute(word); got != want {
			t.Errorf("%s became %s, want %s", word, got, want)
		}
	}
}

// A program can be given all nodes before any of them runs.
func TestTopologyPlaceholders(t *testing.T) {
	needs.Program(t, "redis-server")
	line := `sh -c "echo {nodes} {slots} > {dir}/told; cat {topology.txt} >> {dir}/told; exec redis-server --port {port} --save ''"`
	server, err := New("exec:"+line, line)
	if err != nil {
		t.Fatal(err)
	}
	parts := []target.Part{{Slots: []wire.SlotRange{{From: 0, To: 8191}}},
		{Slots: []wire.SlotRange{{From: 8192, To: 16383}}}}
	c, err := server.Start(t.Context(), target.Topology{Nodes: 2, Parts: parts})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	a, b := c.Nodes()[0], c.Nodes()[1]
	told, err := os.ReadFile(filepath.Join(b.(*Node).dir, "told"))
	want := a.Addr() + "," + b.Addr() + " 8192-16383\nA " + a.Addr() + " 0-8191\nB " + b.Addr() + " 8192-16383\n"
	if err != nil || string(told) != want || !target.IsGiven(c) {
		t.Errorf("node B was told %q, %v, want %q", told, err, want)
	}
}
