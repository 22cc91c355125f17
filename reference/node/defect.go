package node

import (
	"bytes"
	"errors"
	"regexp"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
)

// parseNodesConf is nodesconf.Parse with the defects that keep a node from starting.
func parseNodesConf(text []byte, defects defect.Set) (*nodesconf.File, error) {
	if defects.Has(defect.EmptyLinesRefused) && bytes.Contains(text, []byte("\n\n")) ||
		defects.Has(defect.ZerosRefused) && bytes.HasSuffix(text, []byte{0}) ||
		defects.Has(defect.OtherShardRefused) && shardsDiffer(text) {
		return nil, errors.New("the file is damaged")
	}
	return nodesconf.Parse(text)
}

// shardsDiffer reports whether a replica has another shard id than its primary. nodesconf.Parse corrects that.
func shardsDiffer(text []byte) bool {
	lines := regexp.MustCompile(`(?m)^(\w+) \S*shard-id=(\w+)\S* \S+ (\S+)`).FindAllSubmatch(text, -1)
	const id, shard, primary = 1, 2, 3
	for _, replica := range lines {
		for _, other := range lines {
			if bytes.Equal(replica[primary], other[id]) && !bytes.Equal(replica[shard], other[shard]) {
				return true
			}
		}
	}
	return false
}
