package docker

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// The test runs itself in a network namespace of its own, as if the engine were in a virtual machine.
func TestEngineOnAnotherMachine(t *testing.T) {
	const inside = "CLUSTERSPEC_TEST_ELSEWHERE"
	const noNetwork = 77 // the exit code if the namespace gives no rights, as on Ubuntu
	if os.Getenv(inside) == "" {
		if !strings.HasPrefix(packed(t).engine.client.DaemonHost(), "unix:") {
			t.Skip("only a unix socket leads to the engine from another network")
		}
		test := again(t, os.Args[0])
		test.Env = append(os.Environ(), inside+"=yes")
		test.SysProcAttr = &syscall.SysProcAttr{
			Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
			UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
			GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
		}
		said, err := test.CombinedOutput()
		if test.ProcessState == nil || test.ProcessState.ExitCode() == noNetwork {
			needs.UserNamespaces.Tried(t, err)
		}
		wantPassed(t, said, err)
		return
	}
	if err := raiseLoopback(); err != nil {
		os.Exit(noNetwork)
	}
	images := packed(t)
	images.hostLimit = time.Second // no answer can come
	c, err := images.Start(t.Context(), target.Topology{Nodes: 1, Neighbours: true})
	if err == nil {
		c.Close()
		t.Fatal("a node met its neighbours from another network")
	}
	unavailable := (*target.Unavailable)(nil)
	if !errors.As(err, &unavailable) || !strings.Contains(unavailable.Reason, "did not answer") ||
		strings.Contains(unavailable.Reason, "\n") {
		t.Errorf("got %v", err)
	}
}

// A server may run as a user whose files we cannot remove.
func TestFilesOfAnotherUser(t *testing.T) {
	images := packed(t)
	if os.Geteuid() == 0 {
		asNobody(t, images.engine.client.DaemonHost())
		return
	}
	withFolder := target.Topology{Nodes: 1, Options: map[string]string{"appendonly": "yes"}}
	apart, err := images.apart(t.Context(), withFolder)
	if err != nil {
		t.Fatal(err)
	}
	defer apart.Close()
	if !apart.sharesFiles() {
		t.Error("the engine does not see our files")
	}
	withFolder.Dir = filepath.Join(t.TempDir(), "shared")
	inHouse, err := images.Start(t.Context(), withFolder)
	if err != nil {
		t.Fatal(err)
	}
	if images.sharedContainers.failed() {
		t.Error("no shared container was started")
	}
	for dir, c := range map[string]target.Cluster{apart.dir: apart, withFolder.Dir: inHouse} {
		if conf, err := c.Nodes()[0].(target.ConfReader).NodesConf(); err != nil || !strings.Contains(conf, "myself") {
			t.Errorf("nodes.conf is %q, %v", conf, err)
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("scratch folder after Close: %v", err)
		}
	}
}

// asNobody runs the test again as a user without rights, except for access to the engine.
func asNobody(t *testing.T, engine string) {
	t.Helper()
	const usual = "/var/run/docker.sock"
	socket := &unix.Stat_t{}
	if engine != "unix://"+usual || unix.Stat(usual, socket) != nil {
		t.Skip("the engine is not at the usual socket, so other users may not reach it")
	}
	const nobody = 65534
	dir, err := os.MkdirTemp("", "nobody")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	program := filepath.Join(dir, "test")
	if err := errors.Join(os.Chown(dir, nobody, nobody), os.Link(os.Args[0], program)); err != nil {
		t.Fatal(err)
	}
	test := again(t, program)
	test.Dir = dir
	test.Env = append(os.Environ(), "TMPDIR="+dir, "HOME="+dir)
	test.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: socket.Gid}}
	said, err := test.CombinedOutput()
	wantPassed(t, said, err)
}

// again is the command that runs this test in another process.
func again(t *testing.T, program string) *exec.Cmd {
	return exec.Command(program, "-test.v", "-test.run=^"+t.Name()+"$")
}

// wantPassed takes the result of that command. A test that was skipped there has not passed.
func wantPassed(t *testing.T, said []byte, err error) {
	t.Helper()
	if err != nil || !strings.Contains(string(said), "--- PASS: "+t.Name()) {
		t.Errorf("%v: %s", err, said)
	}
}

func raiseLoopback() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	loopback, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	loopback.SetUint16(unix.IFF_UP)
	return unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, loopback)
}
