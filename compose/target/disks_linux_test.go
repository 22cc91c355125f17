package target

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/internal/needs"
)

// A killed run must leave no disks behind. The test runs itself again as that run.
func TestDisksGoWithTheRun(t *testing.T) {
	const killed = "CLUSTERSPEC_TEST_KILLED"
	if dir := os.Getenv(killed); dir != "" {
		disks, err := NewDisks([]string{dir})
		if err != nil {
			t.Fatal(err)
		}
		fmt.Println(disks.Path(dir))
		io.Copy(io.Discard, os.Stdin)
		disks.Close()
		return
	}
	dir := t.TempDir()
	tried, err := NewDisks([]string{dir})
	needs.UserNamespaces.Tried(t, err)
	if err := tried.Close(); err != nil {
		t.Fatal(err)
	}
	run := exec.Command(os.Args[0], "-test.run=^TestDisksGoWithTheRun$")
	run.Env = append(os.Environ(), killed+"="+dir)
	if _, err := run.StdinPipe(); err != nil { // it lives as long as this is open
		t.Fatal(err)
	}
	said, err := run.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(said).ReadString('\n')
	path := strings.TrimSpace(line)
	if err != nil || !filepath.IsAbs(path) {
		t.Fatalf("the other run said %q, %v", line, err)
	}
	if err := errors.Join(FillDisk(path), FreeDisk(path)); err != nil {
		t.Error("a disk that should be there: ", err)
	}
	run.Process.Kill()
	run.Wait()
	const patience, pollInterval = time.Minute, 10 * time.Millisecond
	for begun := time.Now(); ; time.Sleep(pollInterval) {
		if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
			break
		}
		if time.Since(begun) > patience {
			t.Fatalf("%s is still there after %v", path, patience)
		}
	}
	if mounts, err := os.ReadFile("/proc/self/mounts"); err != nil || strings.Contains(string(mounts), dir) {
		t.Errorf("a mount is left in %s, %v", dir, err)
	}
}

// Without user namespaces, the reason says on one line what was refused and what helps.
func TestNoDisks(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	want := func(cause string) {
		t.Helper()
		_, err := NewDisks([]string{dir})
		unavailable := (*Unavailable)(nil)
		if !errors.As(err, &unavailable) || strings.Contains(unavailable.Reason, "\n") ||
			!strings.Contains(unavailable.Reason, cause) || !strings.Contains(unavailable.Reason, "sysctl") {
			t.Errorf("got %v, want %q and a remedy", err, cause)
		}
	}
	want("not found")
	refusing := "#!/bin/sh\necho 'unshare: Operation not permitted' >&2; exit 1\n"
	if err := os.WriteFile(filepath.Join(dir, "unshare"), []byte(refusing), 0o755); err != nil {
		t.Fatal(err)
	}
	want("Operation not permitted")
}
