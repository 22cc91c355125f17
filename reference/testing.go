package reference

import "context"

// TB is the part of testing.TB that StartCluster needs. It keeps package testing out of other programs.
type TB interface {
	Helper()
	Context() context.Context
	Cleanup(func())
	Failed() bool
	Logf(format string, args ...any)
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// StartCluster starts a cluster for a test, and stops it with all its files, ports and goroutines at the end. If the
// test has failed, the logs of the nodes are added to its output. A node that panics fails the test.
func StartCluster(t TB, o Options) *Cluster {
	t.Helper()
	c, err := Start(t.Context(), o)
	if err != nil {
		t.Fatalf("%v", err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			for _, n := range c.Nodes() {
				t.Logf("log of node %s:\n%s", n.Addr(), n.Log())
			}
		}
		if err := c.Close(); err != nil {
			t.Errorf("ending the cluster: %v", err)
		}
	})
	return c
}
