package target

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// Disks are tmpfs mounts, one for the folder of each node. They are mounted in the namespace of an idle process, the
// keeper, so they need no privileges, are invisible to others, and vanish with the keeper, which ends when this process
// does. Other processes reach the files through the keeper's /proc entry.
type Disks struct {
	keeper *exec.Cmd
	hold   io.Closer // the keeper runs until this is closed
}

// keep mounts a tmpfs over each folder, reports it, and waits.
const keep = `for dir; do mount -t tmpfs -o size=$0,mode=755 clusterspec "$dir" || exit; done; echo mounted; exec cat`

// NewDisks makes a disk for each folder. The folders must exist.
func NewDisks(dirs []string) (*Disks, error) {
	// unshare(1) does this because a child that Go starts in a user namespace first gets a copy of our memory.
	keeper := exec.Command("unshare",
		append([]string{"--map-root-user", "--mount", "sh", "-c", keep, strconv.Itoa(DiskBytes)}, dirs...)...)
	keeper.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must not reach the keeper
	var complaints bytes.Buffer
	keeper.Stderr = &complaints
	hold, err := keeper.StdinPipe()
	if err != nil {
		return nil, err
	}
	said, err := keeper.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := keeper.Start(); err != nil {
		return nil, noDisks(err)
	}
	d := &Disks{keeper, hold}
	if _, err := bufio.NewReader(said).ReadString('\n'); err != nil {
		ended := d.Close() // only then are the complaints complete
		return nil, noDisks(errors.Join(errors.New(strings.TrimSpace(complaints.String())), ended))
	}
	return d, nil
}

func noDisks(err error) error {
	return &Unavailable{Reason: fmt.Sprintf(
		"cannot mount a small disk for a node in a user namespace (%s); install unshare (util-linux) and run outside "+
			"of a container or chroot; on Ubuntu: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0",
		strings.ReplaceAll(err.Error(), "\n", ", "))}
}

// Path is the path of a folder's disk from outside the namespace.
func (d *Disks) Path(dir string) string {
	return filepath.Join("/proc", strconv.Itoa(d.keeper.Process.Pid), "root", dir)
}

// Close removes the disks with their content. It may be called on a nil *Disks.
func (d *Disks) Close() error {
	if d == nil {
		return nil
	}
	return errors.Join(d.hold.Close(), d.keeper.Wait())
}
