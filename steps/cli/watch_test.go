package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// output collects what a command prints.
type output struct {
	mutex sync.Mutex
	text  strings.Builder
}

func (s *output) Write(text []byte) (int, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.text.Write(text)
}

func (s *output) String() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.text.String()
}

// TestLadderWatch expects that --watch first reruns the scenario that failed before.
func TestLadderWatch(t *testing.T) {
	server := filepath.Join(t.TempDir(), "my-server")
	write := func(kind string) {
		t.Helper()
		script := fmt.Sprintf("#!/bin/sh\nexec env '%s=%s' %s $1\n", serverKind, kind, os.Args[0])
		if err := os.WriteFile(server, []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	write("PING is PONG")
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	defer stop()
	var out output
	cmd := Ladder("test")
	cmd.SetArgs([]string{"--target", "exec:" + server + " {port}", "--up-to", "30", "--watch"})
	cmd.SetOut(&out)
	ended := make(chan error, 1)
	go func() { ended <- cmd.ExecuteContext(ctx) }()
	await := func(text string) {
		t.Helper()
		for !strings.Contains(out.String(), text) {
			if ctx.Err() != nil {
				t.Fatalf("%q is not said:\n%s", text, &out)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}
	await("first failure: basics/ping/2")
	await("to change")
	write("PING repeats")
	await("basics/ping/2 passes now")
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
