package server

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/oracle"
)

func TestRepliesDoNotShowThePassword(t *testing.T) {
	server := oracle.Start(t, "--requirepass", "hunter2", "--rename-command", "MIGRATE", "hidden")
	n := newNodes(nil, Credentials{Password: "hunter2"})
	defer n.close()
	replies, err := n.sendTo(t.Context(), endpoint{address: server.Addr()}, commandTimeout,
		[][]string{{"MIGRATE", "127.0.0.1", "1", "", "0", "1", "KEYS", "a"}})
	if err != nil {
		t.Fatal(err)
	}
	if reply := replies[0].Err; !strings.Contains(reply, "unknown command") || strings.Contains(reply, "hunter") {
		t.Errorf("the reply is %q", reply)
	}
}
