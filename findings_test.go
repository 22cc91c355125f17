package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/control/server"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

func TestFindingsUseTheControllersLogin(t *testing.T) {
	node := oracle.Start(t, "--cluster-enabled", "yes")
	node.Must("ACL SETUSER control on >secret ~* +@all")
	node.Must("ACL SETUSER default off")
	nodes := []string{node.Addr()}
	found, err := findings(t.Context(), nodes, server.Credentials{User: "control", Password: "secret"})
	if err != nil || !slices.ContainsFunc(found.Findings, func(f server.Finding) bool {
		return f.ID == "slots-unserved" && f.Severity == "problem" && strings.Contains(f.What, "16384 slots")
	}) {
		t.Errorf("a node without slots has the findings %+v: %v", found, err)
	}
	if found, err := findings(t.Context(), nodes, server.Credentials{}); err == nil {
		t.Errorf("without the login there are the findings %+v", found)
	}
}
