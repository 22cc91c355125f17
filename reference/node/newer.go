package node

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
)

// checkNewer reads a snapshot without storing it, if its version may have types that we do not know.
func (n *Node) checkNewer(file []byte) error {
	const valkeyHeader = "VALKEY080"
	header := string(file[:min(len(file), len(valkeyHeader))])
	if !rdb.IsSnapshot(file) || header == valkeyHeader || header <= fmt.Sprintf("REDIS%04d", rdb.VersionMax) {
		return nil
	}
	r, err := rdb.NewReader(file, discarder{}, true)
	if err != nil {
		return err
	}
	return readAll(n.paged(r, file))
}

// discarder drops the content of a snapshot.
type discarder struct{}

func (discarder) Aux(_, _ []byte)                  {}
func (discarder) Database(int) error               { return nil }
func (discarder) Function([]byte) error            { return nil }
func (discarder) Key([]byte, keyspace.Value) error { return nil }
