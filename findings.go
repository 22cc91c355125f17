package main

import (
	"context"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/reference/control/server"
	"github.com/clusterspec/clusterspec/steps/check"
)

// findings passes the check of the harness to the controller, which must not import it. It leaves the commands out:
// they need the flags with which their reader connects to the nodes, and not the controller's login.
func findings(ctx context.Context, nodes []string, login server.Credentials) (server.Findings, error) {
	const limit = 2 * time.Second // for each node
	ctx = access.With(ctx, access.Access{TLS: login.TLS, User: login.User, Password: access.Secret(login.Password)})
	report, err := check.Check(ctx, nodes, limit, check.Options{})
	if err != nil {
		return server.Findings{}, err
	}
	found := server.Findings{Unjudged: report.Unjudged}
	for _, f := range report.Findings {
		if len(f.Do) > 0 {
			f.How += " (clusterspec check " + report.Asked + " prints the commands)"
		}
		found.Findings = append(found.Findings, server.Finding{ID: f.ID, Severity: string(f.Severity), What: f.What,
			Why: f.Why, Sure: f.Sure, How: f.How, Nodes: f.Nodes})
	}
	return found, nil
}
