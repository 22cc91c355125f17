package reference

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/node"
)

// recordedTB is a test whose errors are kept.
type recordedTB struct {
	testing.TB
	cleanups []func()
	errors   string
}

func (t *recordedTB) Cleanup(f func())                  { t.cleanups = append(t.cleanups, f) }
func (t *recordedTB) Errorf(format string, args ...any) { t.errors += fmt.Sprintf(format, args...) }

// TestPanicStopsOneNode: the node logs the stack at any level of the log, the others go on, and the test fails even if
// the node is started again.
func TestPanicStopsOneNode(t *testing.T) {
	test := &recordedTB{TB: t}
	c := StartCluster(test, Options{Nodes: 2, Config: map[string]string{"loglevel": "nothing"}})
	broken, other := c.Nodes()[0], c.Nodes()[1]
	broken.running().Do(func(*node.Node) { panic("on purpose") })
	if err := broken.Wait(); err == nil {
		t.Error("the node has ended without an error")
	}
	if log := broken.Log(); !strings.Contains(log, "\npanic: on purpose\n") || !strings.Contains(log, t.Name()) {
		t.Errorf("the log lacks the panic or its stack:\n%s", log)
	}
	if _, err := other.do(t.Context(), "PING"); err != nil {
		t.Errorf("the other node: %v", err)
	}
	if err := broken.Start(); err != nil {
		t.Errorf("starting the node again: %v", err)
	}
	for _, cleanup := range test.cleanups {
		cleanup()
	}
	if !strings.Contains(test.errors, "panic: on purpose") || !strings.Contains(test.errors, broken.Addr()) {
		t.Errorf("the test does not fail with the node and its panic: %q", test.errors)
	}
}
