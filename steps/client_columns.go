package steps

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
)

// DefaultPatience is how long a client library gets to recover. Some reload their slot map once a minute.
const DefaultPatience = 70 * time.Second

// ClientNames returns the names of the drivers that ship with the program, for Options.Clients.
func ClientNames() []string { return driver.Names() }

// libraries parses Options.Clients.
func (o *Options) libraries() (all []*driver.Library, err error) {
	if o.Patience < 0 {
		return nil, &UsageError{Reason: "the patience must not be negative"}
	}
	for _, text := range o.Clients {
		l, err := driver.Parse(text)
		if err != nil {
			return nil, &UsageError{Reason: err.Error()}
		}
		all = append(all, l)
	}
	return all, nil
}

// withClients returns a candidate for each library on each target. Those of one target share what is known of it.
func withClients(ctx context.Context, targets []*candidate, libraries []*driver.Library) (all []*candidate, _ error) {
	missing := make([]error, len(libraries))
	var finding sync.WaitGroup
	for i, l := range libraries {
		finding.Go(func() { missing[i] = l.Find(ctx) })
	}
	finding.Wait()
	for i, l := range libraries {
		if err := l.CheckOptions(); missing[i] == nil && err != nil {
			return nil, &UsageError{Reason: err.Error()}
		}
		for _, t := range targets {
			c := *t
			c.library, c.report = l, columnOf(l, missing[i], t.report)
			if len(targets) > 1 {
				c.report.Name += " on " + t.report.Name
			}
			all = append(all, &c)
		}
	}
	uniqueNames(all)
	return all, nil
}

// columnOf describes a library on a target. missing is why its driver does not start, or nil.
func columnOf(l *driver.Library, missing error, on reports.Target) reports.Target {
	g := l.Greeting
	on.Client = &reports.Client{Spec: l.Spec, Label: l.Label, Library: g.Library, Version: g.Version,
		Options: g.Options}
	on.Name, on.Named = cmp.Or(l.Label, strings.TrimSpace(g.Library+" "+g.Version), l.Spec), true
	if unavailable := (*target.Unavailable)(nil); errors.As(missing, &unavailable) {
		on.Joined, on.Reason = false, unavailable.Reason
	} else if missing != nil {
		on.Joined, on.Broken, on.Reason = false, true, missing.Error()
	}
	return on
}
