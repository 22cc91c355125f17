package cluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlySilentNodesHang(t *testing.T) {
	const never, slow = time.Hour, 3 * time.Second
	type delays = map[string]time.Duration
	for name, c := range map[string]struct {
		delays  delays
		suspect string
		hung    int
		after   time.Duration
	}{
		"all answer":             {delays{"A": 0, "B": 0}, "A", 0, 0},
		"one is silent":          {delays{"A": never, "B": 0}, "", 1, 8 * time.Second},
		"the suspect is silent":  {delays{"A": never, "B": 0}, "A", 1, 2 * time.Second},
		"the only one is silent": {delays{"A": never}, "", 1, 16 * time.Second},
		"all are silent":         {delays{"A": never, "B": never}, "", 2, 26 * time.Second},
		"slow among the prompt":  {delays{"A": slow, "B": 0}, "", 1, 8 * time.Second},
		"slow among the late":    {delays{"A": slow, "B": time.Second}, "A", 0, 5 * time.Second},
		"all are slow":           {delays{"A": slow, "B": slow}, "A", 0, 5 * time.Second},
		"silent among the late":  {delays{"A": never, "B": time.Second}, "A", 1, 26 * time.Second},
	} {
		ping := func(_ context.Context, m *Member, limit time.Duration) error {
			time.Sleep(min(limit, c.delays[m.Name]))
			if c.delays[m.Name] > limit {
				return context.DeadlineExceeded
			}
			return nil
		}
		var members []*Member
		for node := range c.delays {
			members = append(members, &Member{Name: node})
		}
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			hung := pingUntilSure(t.Context(), members, c.suspect, ping)
			if len(hung) != c.hung || time.Since(began) != c.after {
				t.Errorf("%s: %d hang after %s", name, len(hung), time.Since(began))
			}
		})
	}
}
