package target

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// The child holds a named pipe open, whose reader gets to the end when the child has ended.
func TestChildrenEndWithTheirAdapter(t *testing.T) {
	const child = `sh -c 'echo; exec sleep 3600' >"$PIPE"`
	for name, test := range map[string]struct {
		script        string
		isInterrupted bool
	}{
		"a child":               {child + "; true", true},
		"an orphan":             {"(" + child + " &); sleep 3600", true},
		"in a group of its own": {"timeout 3600 " + child + "; true", true},
		"after a failure":       {`exec >"$PIPE"; sleep 3600 2>&- & echo; exit 1`, false},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "pipe")
			if err := syscall.Mkfifo(path, 0o600); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PIPE", path)
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			ended := make(chan error)
			go func() { ended <- AdapterProgram(test.script+" #").Apply(ctx, Change{Operation: Form}) }()
			pipe, err := os.Open(path)
			if err != nil {
				t.Fatal(err)
			}
			defer pipe.Close()
			if _, err := pipe.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			if test.isInterrupted {
				interrupt()
			}
			if <-ended == nil {
				t.Error("the adapter has succeeded")
			}
			if _, err := io.ReadAll(pipe); err != nil {
				t.Error(err)
			}
		})
	}
}
