package enginetest

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/release"
)

func TestLinesForSomeReleases(t *testing.T) {
	for line, want := range map[string]string{
		"PING": "PING", "[since 7.4] PING": "PING", "[since 8.0] PING": "", "[before 7.4] PING": "",
		"[before 8.0] b> PING": "b> PING",
	} {
		if got := lineFor(release.Server{Number: 704}, line); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}
