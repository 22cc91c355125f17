package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strings"
	"syscall"

	"github.com/clusterspec/clusterspec/reference"
)

// withAdvice adds advice to a start error that is due to the machine's configuration.
func withAdvice(err error) error {
	var socket *net.OpError
	if errors.Is(err, syscall.EADDRINUSE) && errors.As(err, &socket) {
		use := ""
		if strings.Contains(err.Error(), "bus port") {
			use = fmt.Sprintf(", which the cluster bus needs, %d above a client port,", reference.BusPortOffset)
		}
		return rewordedError{fmt.Sprintf(
			"%v%s is in use by another program: choose another --port, or leave it out to have free ones", socket.Addr,
			use), err}
	}
	var file *fs.PathError
	if errors.As(err, &file) {
		for _, reason := range []error{fs.ErrPermission, syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS,
			syscall.ENOTDIR} {
			if errors.Is(err, reason) {
				return rewordedError{fmt.Sprintf("the nodes cannot keep their files: %v: name another folder with --dir", file),
					err}
			}
		}
	}
	return err
}

// rewordedError is an error with a different text.
type rewordedError struct {
	text string
	error
}

func (t rewordedError) Error() string { return t.text }
func (t rewordedError) Unwrap() error { return t.error }
