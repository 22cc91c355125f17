package control_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports/browsertest"
)

func TestPageShowsCrashAndFailover(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	browser := browsertest.Find(t)
	cluster := startCluster(t, 1, 1, quick...)
	primary, replica := cluster[0], cluster[1]
	c := startController(t, replica)
	page := browser.Open("http://"+c.address+"/", browsertest.Phone)
	see := func(text, id string) {
		t.Helper()
		if wide := page.Ask(onPage + fmt.Sprintf(`await see(%q, $(%q)); return wide();`, text, id)); wide != "" {
			t.Error("wider than the screen: ", wide)
		}
	}
	see("bytes behind", "nodes")
	primary.Kill()
	see(primary.Addr()+" does not answer", "log")
	replica.Must("CLUSTER FAILOVER TAKEOVER")
	see(replica.Addr()+" has taken over as primary from "+primary.Addr(), "log")
	if err := primary.Restart(); err != nil {
		t.Fatal(err)
	}
	see(primary.Addr()+" has restarted", "log")
	see(primary.Addr()+" is now a replica of "+replica.Addr(), "log")
	if _, audit := c.ask("GET", "/audit", ""); strings.Contains(string(audit), "node-") {
		t.Errorf("the audit has incidents: %s", audit)
	}
}
