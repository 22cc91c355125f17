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

func TestServersToCompareWith(t *testing.T) {
	for output, want := range map[string]bool{
		"Redis server v=7.0.15": true, "Redis server v=255.255.255": true, "Redis server v=6.0.16": false,
		"Valkey server v=9.1.0": false, "Server v=7.2.7": false,
	} {
		if err := checkVersion(output + " sha=00000000:0\n"); (err == nil) != want {
			t.Errorf("%s: %v", output, err)
		}
	}
}
