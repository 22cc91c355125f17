package engine

import (
	"slices"
	"testing"
)

// lines is a Host with only the required methods, which records the calls.
type lines struct {
	Host
	said []string
}

func (l *lines) Warn(line string) { l.said = append(l.said, line) }
func (l *lines) Shutdown()        { l.said = append(l.said, "shutdown") }

// TestPlainHostIsEnough: a program's own Host needs only the methods of Host.
func TestPlainHostIsEnough(t *testing.T) {
	l := &lines{}
	able := calling(l)
	able.Connect(&Session{}, "127.0.0.1", 1)
	able.Crash("as somebody said")
	want := []string{"as somebody said", "shutdown"}
	if able.Unwritten(&Session{}) != 0 || !slices.Equal(l.said, want) {
		t.Errorf("it was asked for %q", l.said)
	}
}
