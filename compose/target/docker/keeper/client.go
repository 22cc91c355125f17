package keeper

import (
	"errors"
	"io/fs"
	"net"
	"net/rpc"
	"os"

	"github.com/clusterspec/clusterspec/compose/target/process"
)

// Host runs processes in the container of a keeper, for package process.
type Host struct {
	calls *rpc.Client
}

// Dial connects to the keeper at a socket.
func Dial(socket string) (*Host, error) {
	connection, err := net.Dial("unix", socket)
	if err != nil {
		return nil, err
	}
	return &Host{rpc.NewClient(connection)}, nil
}

// Close ends the keeper and all processes that it has started.
func (h *Host) Close() error { return h.calls.Close() }

// Start implements process.Host.
func (h *Host) Start(args []string, dir, logFile string) (process.Process, error) {
	started := &remote{calls: h.calls, done: make(chan struct{})}
	if err := h.calls.Call("Keeper.Start", Program{Args: args, Dir: dir, Log: logFile}, &started.pid); err != nil {
		return nil, err
	}
	go func() {
		if err := h.calls.Call("Keeper.Await", started.pid, &started.how); err != nil {
			started.how = "its container is gone: " + err.Error()
		}
		close(started.done)
	}()
	return started, nil
}

// MakeFolder implements process.Host. The server may run as any user of the container, and an entry point may
// have given it the folder.
func (h *Host) MakeFolder(path string) error {
	const worldWritable = 0o777
	if found, err := os.Stat(path); err == nil && found.IsDir() && found.Mode().Perm() == worldWritable {
		return nil
	}
	return errors.Join(os.MkdirAll(path, worldWritable), os.Chmod(path, worldWritable)) // whatever the umask
}

// Remove implements process.Host.
func (h *Host) Remove(path string) error {
	if os.RemoveAll(path) == nil {
		return nil
	}
	return h.calls.Call("Keeper.Remove", path, nil)
}

// ReadFile reads a file with the keeper's permissions.
func (h *Host) ReadFile(path string) (content []byte, err error) {
	err = h.calls.Call("Keeper.ReadFile", path, &content)
	if err == rpc.ServerError(fs.ErrNotExist.Error()) {
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	}
	return content, err
}

// WriteFile creates a file with the keeper's permissions. Any user of the container may change it.
func (h *Host) WriteFile(path string, content []byte) error {
	return h.calls.Call("Keeper.WriteFile", file{path, content}, nil)
}

// remote is a process in the container.
type remote struct {
	calls *rpc.Client
	pid   int // in the container
	done  chan struct{}
	how   string
}

// PID implements process.Process. It is unknown on this side of the container.
func (r *remote) PID() int { return 0 }

func (r *remote) Kill() error      { return r.calls.Call("Keeper.Kill", r.pid, nil) }
func (r *remote) Terminate() error { return r.calls.Call("Keeper.Terminate", r.pid, nil) }
func (r *remote) Pause() error     { return r.calls.Call("Keeper.Pause", r.pid, nil) }
func (r *remote) Resume() error    { return r.calls.Call("Keeper.Resume", r.pid, nil) }

// Paused implements process.Process. A process that has ended counts as paused.
func (r *remote) Paused() (paused bool) {
	return r.calls.Call("Keeper.Paused", r.pid, &paused) != nil || paused
}

// Done implements process.Process.
func (r *remote) Done() <-chan struct{} { return r.done }

// State implements process.Process.
func (r *remote) State() string { return r.how }
