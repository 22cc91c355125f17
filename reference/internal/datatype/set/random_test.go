package set_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
)

// TestPoppedMembersLeaveReplicasToo: replicas remove the same random members as SPOP did.
func TestPoppedMembersLeaveReplicasToo(t *testing.T) {
	for _, request := range []string{"SPOP s", "SPOP s 1", "SPOP s 7", "SPOP s 19", "SPOP s 20", "SPOP s 100",
		"MULTI|SPOP s 3|SPOP s|EXEC"} {
		primary, replica := enginetest.New(t), enginetest.New(t)
		link := primary.Replica()
		client := primary.Client()
		for n := range 20 {
			primary.Do(client, "SADD", "s", fmt.Sprint("m", n))
		}
		for _, one := range strings.Split(request, "|") {
			primary.Do(client, strings.Fields(one)...)
		}
		stream := string(link.Reply.Buf)
		if strings.Contains(stream, "SPOP") {
			t.Errorf("%s: the stream says what was asked, not what was done", request)
		}
		replica.CatchUp(link)
		ours, theirs := membersOf(primary, "s"), membersOf(replica, "s")
		if !slices.Equal(ours, theirs) {
			t.Errorf("%s: the primary has %q, its replica %q", request, ours, theirs)
		}
	}
}

// membersOf returns the sorted members of a set.
func membersOf(node *enginetest.Node, key string) []string {
	var members []string
	for _, line := range strings.Split(node.Do(node.Client(), "SMEMBERS", key), "\r\n") {
		if strings.HasPrefix(line, "m") {
			members = append(members, line)
		}
	}
	slices.Sort(members)
	return members
}
