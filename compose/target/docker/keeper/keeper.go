// Package keeper starts and stops servers inside a container, so that the nodes of many clusters can share one.
//
// A program that links this package in becomes the keeper if Variable is set when it starts. The harness mounts itself
// into the container for this, whatever the image contains. The keeper serves one harness on a Unix socket. When that
// connection closes, it ends with all processes that it has started.
package keeper

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/rpc"
	"os"
	"os/exec"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target/internal/proc"
	"github.com/clusterspec/clusterspec/compose/target/process"
)

// Variable is the environment variable with the path of the socket.
const Variable = "CLUSTERSPEC_KEEPER"

// acceptLimit is how long the keeper waits for its harness, which may have ended.
const acceptLimit = time.Minute

const worldWritable = 0o666

func init() {
	socket := os.Getenv(Variable)
	if socket == "" {
		return
	}
	os.Unsetenv(Variable)
	if err := serve(socket); err != nil {
		fmt.Fprintln(os.Stderr, "clusterspec in a container:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

func serve(socket string) error {
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	// The harness may be another user; the socket's folder is closed to others.
	if err := os.Chmod(socket, worldWritable); err != nil {
		return err
	}
	listener.(*net.UnixListener).SetDeadline(time.Now().Add(acceptLimit))
	harness, err := listener.Accept()
	if err != nil {
		return err
	}
	server := rpc.NewServer()
	if err := server.Register(&Keeper{host: process.NewHost()}); err != nil {
		return err
	}
	server.ServeConn(harness)
	return nil
}

// Keeper is the service that the harness calls with net/rpc.
type Keeper struct {
	host     process.Host
	starting sync.Mutex // held while a process is not in started yet, or reapOrphans could take it for one
	started  sync.Map   // process id to process.Process; signals must not wait for others to start
}

// Program says what to start.
type Program struct {
	Args []string
	Dir  string
	Log  string // the file to append its output to
}

// Start starts a program from the container's PATH.
func (k *Keeper) Start(p Program, pid *int) error {
	path, err := exec.LookPath(p.Args[0])
	if err != nil {
		return err
	}
	p.Args[0] = path
	k.starting.Lock()
	defer k.starting.Unlock()
	running, err := k.host.Start(p.Args, p.Dir, p.Log)
	if err != nil {
		return err
	}
	*pid = running.PID()
	k.started.Store(*pid, running)
	return nil
}

var errGone = errors.New("there is no such process")

func (k *Keeper) find(pid int) (process.Process, error) {
	if found, is := k.started.Load(pid); is {
		return found.(process.Process), nil
	}
	return nil, errGone
}

// Await returns when the process has ended, with its exit state.
func (k *Keeper) Await(pid int, how *string) error {
	running, err := k.find(pid)
	if err != nil {
		return err
	}
	<-running.Done()
	*how = running.State()
	k.started.CompareAndDelete(pid, running)
	go k.reapOrphans()
	return nil
}

// reapOrphans waits for the processes that have lost their parent, such as a server that was killed together with its
// init. They become children of the keeper, which is the container's first process.
func (k *Keeper) reapOrphans() {
	k.starting.Lock()
	defer k.starting.Unlock()
	for _, pid := range proc.Adopted() {
		if _, own := k.started.Load(pid); !own {
			proc.Reap(pid)
		}
	}
}

// Kill, Terminate, Pause and Resume call the methods of process.Process. They do nothing to a process that has ended.
func (k *Keeper) Kill(pid int, _ *struct{}) error      { return k.do(pid, process.Process.Kill) }
func (k *Keeper) Terminate(pid int, _ *struct{}) error { return k.do(pid, process.Process.Terminate) }
func (k *Keeper) Pause(pid int, _ *struct{}) error     { return k.do(pid, process.Process.Pause) }
func (k *Keeper) Resume(pid int, _ *struct{}) error    { return k.do(pid, process.Process.Resume) }

func (k *Keeper) do(pid int, send func(process.Process) error) error {
	running, err := k.find(pid)
	if err != nil {
		return nil
	}
	return send(running)
}

// Paused reports whether a process is stopped.
func (k *Keeper) Paused(pid int, paused *bool) error {
	running, err := k.find(pid)
	if err == nil {
		*paused = running.Paused()
	}
	return err
}

// Remove removes a file or folder. The keeper is root, or the user that the servers run as.
func (k *Keeper) Remove(path string, _ *struct{}) error { return k.host.Remove(path) }

// ReadFile reads a file. Errors are sent as text, so a missing file has exactly that of fs.ErrNotExist.
func (k *Keeper) ReadFile(path string, content *[]byte) (err error) {
	if *content, err = os.ReadFile(path); errors.Is(err, fs.ErrNotExist) {
		return fs.ErrNotExist
	}
	return err
}

// file is an alias, since net/rpc refuses types with an unexported name.
type file = struct {
	Path    string
	Content []byte
}

// WriteFile creates a file that any user may change.
func (k *Keeper) WriteFile(f file, _ *struct{}) error {
	return errors.Join(os.WriteFile(f.Path, f.Content, worldWritable), os.Chmod(f.Path, worldWritable))
}
