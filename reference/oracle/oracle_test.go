package oracle

import (
	"strings"
	"testing"
)

func TestAnotherServerOnThePortIsNotTakenForOurs(t *testing.T) {
	first := Start(t)
	second := &Server{t: t, Dir: t.TempDir(), Port: first.Port}
	err := second.Restart()
	second.Kill()
	if err == nil || !strings.Contains(err.Error(), "Address already in use") {
		t.Errorf("starting on a port that is taken: %v", err)
	}
}
