//go:build !linux

package faults

import "net/netip"

// socketAt finds no socket on this system.
func socketAt(_, _ netip.AddrPort) socket { return "" }
