// Package needs skips tests for which this machine lacks something, or that take long. `make test` ends with a summary
// of what was skipped, and .ci/run fails if anything was missing.
package needs

import (
	"os/exec"
	"testing"
)

// The attributes with which a skipped test tells `go test -json` why.
const (
	Missing = "missing" // its value is "name: remedy"
	Long    = "long"
)

// Thing is something that not every machine has.
type Thing struct {
	Name   string
	Remedy string // how to get it
}

// What tests need besides programs.
var (
	Browser = Thing{"a browser", "install Chromium or Chrome; .ci/install does"}
	Engine  = Thing{"a container engine", "install Docker or Podman, and let this user use its socket"}

	AbleEngine = Thing{"an engine that pauses containers and limits volumes", "use Docker, with its daemon run by root"}

	UserNamespaces = Thing{"user namespaces",
		"use Linux, outside of a container or chroot; on Ubuntu: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"}
)

// Package is a Debian package that .ci/install installs.
func Package(name string) Thing { return Thing{name, "install it; .ci/install does"} }

// Tried takes the result of trying the thing, and skips the test if it is an error.
func (x Thing) Tried(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Attr(Missing, x.Name+": "+x.Remedy)
		t.Skipf("this test needs %s (%v): %s", x.Name, err, x.Remedy)
	}
}

// Program returns the path of a program on PATH, or skips the test.
func Program(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	Package(name).Tried(t, err)
	return path
}

// Time skips a long test under `go test -short`.
func Time(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Attr(Long, "true")
		t.Skip("this test takes long")
	}
}
