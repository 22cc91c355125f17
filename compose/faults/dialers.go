package faults

import (
	"cmp"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// Dialers finds out which node has opened a connection, whatever it sends: the one whose process holds both the other
// end of the connection and the socket on which the node listens. It reads /proc, and so it knows only nodes that are
// processes below this one, on Linux. The zero value is ready, and safe for concurrent use.
type Dialers struct {
	mutex   sync.Mutex
	holders map[socket]string // the process of each socket, at the last search
}

// socket is the name of a socket in /proc/PID/fd: "socket:[4711]".
type socket string

// Of returns the node that has opened an accepted connection, or "". addrs has the address on which each node listens.
func (d *Dialers) Of(conn net.Conn, addrs map[string]string) string {
	dialed := socketAt(addrPort(conn.RemoteAddr().String()), addrPort(conn.LocalAddr().String()))
	if dialed == "" {
		return ""
	}
	nobody := netip.AddrPortFrom(netip.IPv4Unspecified(), 0)
	for name, addr := range addrs {
		if pid := d.holderOf(socketAt(addrPort(addr), nobody)); pid != "" && slices.Contains(socketsOf(pid), dialed) {
			return name
		}
	}
	return ""
}

func addrPort(addr string) netip.AddrPort {
	parsed, _ := netip.ParseAddrPort(addr) // no socket has an invalid address
	return parsed
}

// holderOf returns the process that holds a listening socket, or "". One search finds those of all nodes.
func (d *Dialers) holderOf(listening socket) string {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if listening == "" || d.holders[listening] != "" {
		return d.holders[listening]
	}
	d.holders = map[socket]string{}
	for next := childrenOf("self"); len(next) > 0; next = append(next[1:], childrenOf(next[0])...) {
		for _, s := range socketsOf(next[0]) {
			d.holders[s] = cmp.Or(d.holders[s], next[0]) // a child may have inherited it
		}
	}
	return d.holders[listening]
}

// socketsOf returns the sockets of a process; none if it has ended.
func socketsOf(pid string) (all []socket) {
	files, _ := filepath.Glob("/proc/" + pid + "/fd/*")
	for _, file := range files {
		if name, _ := os.Readlink(file); strings.HasPrefix(name, "socket:") {
			all = append(all, socket(name))
		}
	}
	return all
}

// childrenOf returns the children of all threads of a process.
func childrenOf(pid string) (all []string) {
	files, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	for _, file := range files {
		list, _ := os.ReadFile(file) // the thread may have ended
		all = append(all, strings.Fields(string(list))...)
	}
	return all
}
