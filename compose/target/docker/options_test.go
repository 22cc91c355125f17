package docker

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/busguard"
	"github.com/clusterspec/clusterspec/internal/needs"
)

func TestSettings(t *testing.T) {
	for settings, want := range map[string]string{
		"A=1 --HZ 20 --save 60 1":    "map[A:1] map[hz:20 save:60 1]",
		"--save '' --masterauth a=b": "map[] map[masterauth:a=b save:]",
		"--hz":                       "as separate words",
		"--hz=20":                    "as separate words",
		"-hz 20":                     "expected NAME=VALUE",
		"--bind 0.0.0.0":             "sets --bind for each node",
		"--hz 1 --hz 2":              "--include",
		"--rename-command KEYS ''":   "--include",
	} {
		images, err := New("docker:redis", "redis "+settings, target.Env{})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(images.variables, images.options)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", settings, got, want)
		}
	}
}

func TestWaiverLeavesTheHostProtected(t *testing.T) {
	var i image
	i.needsWaiver.Store(true)
	if options := i.nodeOptions(&host{}, nil, map[string]string{"bind": "0.0.0.0"}); options[busguard.Option] != "" {
		t.Errorf("the options are %v", options)
	}
}

// guarded returns the target of an image whose server protects its bus.
func guarded(t *testing.T, settings string) *Target {
	t.Helper()
	packed(t)
	waiver := strings.Join(needs.BusWaiver("redis-server"), " ")
	images, err := New("docker:packed", fmt.Sprintf("packed 'WAIVER=%s' %s", waiver, settings), target.Env{})
	if err == nil {
		err = images.Probe(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	images.found.command = []string{"sh", "-c", needs.GuardedServer, "redis-server"}
	return images
}

func TestOptionsAndWaiverReachTheServer(t *testing.T) {
	for _, mode := range []string{"shared", "host", "published"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			images := guarded(t, "--appendonly yes --hz 20")
			images.publish, images.sharedContainers.none = mode == "published", mode != "shared"
			c, err := images.Start(t.Context(), target.Topology{Nodes: 1, Options: map[string]string{"hz": "30"}})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			n := c.Nodes()[0]
			for name, want := range map[string]string{"appendonly": "yes", "hz": "30"} {
				reply, err := target.Ask(t.Context(), n.Addr(), "CONFIG", "GET", name)
				if got, _ := reply.Get(name); got.Text != want {
					t.Errorf("%s is %s, %v; want %s", name, reply, err, want)
				}
			}
			if log, err := n.(target.LogReader).Log(); err != nil || busguard.Refused(log) {
				t.Errorf("the log is %q, %v", log, err)
			}
		})
	}
}

func TestProtectionOfTheUserStays(t *testing.T) {
	t.Parallel()
	c, err := guarded(t, "--"+busguard.Option+" yes").Start(t.Context(), target.Topology{Nodes: 1})
	if err == nil {
		c.Close()
	}
	if err == nil || !busguard.Refused(err.Error()) {
		t.Errorf("got %v", err)
	}
}
