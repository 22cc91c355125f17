//go:build !linux

package usage

import "errors"

// bytesSent is known on Linux only.
func bytesSent(map[uint16]bool) (map[uint64]uint64, error) {
	return nil, errors.New("the bytes of a connection are counted on Linux only (sock_diag)")
}
