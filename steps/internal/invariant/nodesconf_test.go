package invariant

import (
	"io/fs"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

type unreadable struct {
	target.Node
	err error
}

func (u unreadable) NodesConf() (string, error) { return "", u.err }

func TestUnreadableNodesConfIsAHarnessError(t *testing.T) {
	for err, want := range map[error]reports.Verdict{
		fs.ErrPermission: reports.HarnessError, fs.ErrNotExist: reports.Pass,
	} {
		got := MatchesNodesConf(&cluster.View{Cluster: &cluster.Cluster{},
			Of: &cluster.Member{Node: unreadable{err: err}}})
		if verdict.Of(got) != want {
			t.Errorf("%v: got %v, want the verdict %v", err, got, want)
		}
	}
}
