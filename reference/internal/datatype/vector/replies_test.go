package vector_test

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
)

func TestSameRepliesAsRecorded(t *testing.T) { enginetest.SameAsRecorded(t) }
