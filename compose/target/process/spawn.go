package process

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
)

// Host is where the processes of a cluster run: this machine or a container.
type Host interface {
	// Start starts a program in a folder; "" is the harness's working directory. It appends the output to logFile.
	Start(args []string, dir, logFile string) (Process, error)
	// MakeFolder creates a folder that the program may write to, with its parents.
	MakeFolder(path string) error
	// Remove removes a file or folder with everything that the program wrote there.
	Remove(path string) error
	// Close is called after all processes have ended.
	Close() error
}

// Process is a program that was started, and its process group.
type Process interface {
	PID() int // on this machine; 0 if it is not visible here
	Kill() error
	Terminate() error // also resumes a paused process, which could not act on the signal otherwise
	Pause() error
	Resume() error
	Paused() bool          // every thread of the group has stopped
	Done() <-chan struct{} // closed when it has ended
	State() string         // exit state, once it has ended
}

// spawner starts all children from one locked OS thread that lives until Close. On Linux PR_SET_PDEATHSIG kills a child
// when the *thread* that started it ends, and Go ends idle threads at will.
type spawner struct {
	jobs chan func()
}

// NewHost returns this machine.
func NewHost() Host { return newSpawner() }

func newSpawner() *spawner {
	s := &spawner{make(chan func())}
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		for job := range s.jobs {
			job()
		}
	}()
	return s
}

// Close implements Host by ending the thread.
func (s *spawner) Close() error {
	close(s.jobs)
	return nil
}

// MakeFolder implements Host.
func (s *spawner) MakeFolder(path string) error { return os.MkdirAll(path, 0o755) }

// Remove implements Host.
func (s *spawner) Remove(path string) error { return os.RemoveAll(path) }

// Start implements Host.
func (s *spawner) Start(args []string, dir, logFile string) (Process, error) {
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, log, log
	cmd.SysProcAttr = childAttributes()
	started := make(chan error)
	s.jobs <- func() { started <- cmd.Start() }
	if err := <-started; err != nil {
		return nil, fmt.Errorf("starting %s: %w", args[0], err)
	}
	c := &child{cmd: cmd, done: make(chan struct{})}
	go func() {
		cmd.Wait()       // the result is in cmd.ProcessState
		c.killLeftover() // such as a server whose wrapper script has ended
		close(c.done)
	}()
	return c, nil
}

// child is a process on this machine and its group.
type child struct {
	cmd  *exec.Cmd
	done chan struct{} // closed when the process has ended

	family
}

// PID implements Process.
func (c *child) PID() int { return c.cmd.Process.Pid }

// Done implements Process.
func (c *child) Done() <-chan struct{} { return c.done }

// State implements Process.
func (c *child) State() string { return c.cmd.ProcessState.String() }
