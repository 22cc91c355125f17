// Package needs skips tests for which this machine lacks something. `make test` ends with a summary of what was
// missing, and .ci/run fails if anything was.
package needs

import (
	"os/exec"
	"testing"
)

// Attribute is the key under which a skipped test tells `go test -json` what is missing, as "name: remedy".
const Attribute = "missing"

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
		t.Attr(Attribute, x.Name+": "+x.Remedy)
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
