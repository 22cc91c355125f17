//go:build !unix

package server

import (
	"errors"
	"net"
	"syscall"
)

func controlSocket(syscall.RawConn, string) error { return nil }

func setBacklog(net.Listener, int) error { return nil }

// winsockErrors maps Windows' numbers to the constants of package syscall, which no call returns there.
var winsockErrors = map[syscall.Errno]syscall.Errno{
	10013: syscall.EADDRINUSE, // WSAEACCES: another program, or the system, has the port for itself
	10043: syscall.EPROTONOSUPPORT,
	10047: syscall.EAFNOSUPPORT,
	10048: syscall.EADDRINUSE,
	10049: syscall.EADDRNOTAVAIL,
}

// listenError returns the error of a failed listen as other systems have it.
func listenError(err error) error {
	var socket *net.OpError
	var number syscall.Errno
	if errors.As(err, &socket) && errors.As(err, &number) && winsockErrors[number] != 0 {
		socket.Err = winsockErrors[number]
	}
	return err
}
