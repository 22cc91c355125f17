//go:build !linux

package figures

import "net"

// receivedSegments is known on Linux only.
func receivedSegments(*net.TCPConn) float64 { return unmeasurable }
