package process

import (
	"syscall"

	"github.com/clusterspec/clusterspec/compose/target"
)

func childAttributes() *syscall.SysProcAttr { return nil }

func (c *child) Kill() error { return c.cmd.Process.Kill() }

// family is empty: descendants are not followed.
type family struct{}

// killLeftover does nothing: there are no process groups.
func (c *child) killLeftover() {}

// Windows has no signals for ending or pausing a console program.
func (c *child) Terminate() error { return c.Kill() }
func (c *child) Pause() error     { return errNoPause }
func (c *child) Resume() error    { return errNoPause }
func (c *child) Paused() bool     { return false }

var errNoPause = &target.Unavailable{Reason: "processes cannot be paused on Windows; use WSL, or a docker: target"}
