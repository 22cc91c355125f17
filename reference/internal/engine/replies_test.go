package engine_test

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

// Package enginetest also installs the data types, for all tests of this folder.

func TestSameRepliesAsRedis(t *testing.T) { enginetest.SameAsRedis(t) }

func TestSameRepliesAsRecorded(t *testing.T) { enginetest.SameAsRecorded(t) }

func TestDatabases(t *testing.T) {
	t.Parallel()
	server := oracle.Start(t, "--enable-debug-command", "yes")
	enginetest.SameAs(t, server, "testdata/standalone", func(t *testing.T) *enginetest.Node {
		node := enginetest.Like(t, server, "enable-debug-command", "yes")
		node.Cluster = nil
		return node
	})
}
