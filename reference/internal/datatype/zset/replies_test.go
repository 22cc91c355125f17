package zset_test

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
)

func TestSameRepliesAsRedis(t *testing.T) { enginetest.SameAsRedis(t) }

func TestSameRepliesAsRecorded(t *testing.T) { enginetest.SameAsRecorded(t) }
