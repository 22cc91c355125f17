package faults

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"syscall"
)

// socketAt returns the TCP socket with these IPv4 addresses, or "". It asks for just this one (sock_diag(7)):
// reading all of /proc/net/tcp for each link would hold up the traffic.
func socketAt(local, remote netip.AddrPort) socket {
	if !local.Addr().Is4() || !remote.Addr().Is4() {
		return ""
	}
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, syscall.NETLINK_INET_DIAG)
	if err != nil {
		return ""
	}
	defer syscall.Close(fd)
	if _, err := syscall.Write(fd, diagRequest(local, remote)); err != nil {
		return ""
	}
	const typeAt, inodeAt = 4, syscall.NLMSG_HDRLEN + 68 // in nlmsghdr and inet_diag_msg
	reply := make([]byte, 1024)
	n, err := syscall.Read(fd, reply)
	if err != nil || n < inodeAt+4 || binary.NativeEndian.Uint16(reply[typeAt:]) != sockDiagByFamily {
		return ""
	}
	inode := binary.NativeEndian.Uint32(reply[inodeAt:])
	if inode == 0 { // its process has closed it
		return ""
	}
	return socket(fmt.Sprintf("socket:[%d]", inode))
}

const sockDiagByFamily = 20

// diagRequest returns a netlink message with an inet_diag_req_v2.
func diagRequest(local, remote netip.AddrPort) []byte {
	const length, all = syscall.NLMSG_HDRLEN + 56, ^uint32(0)
	host, network := binary.NativeEndian, binary.BigEndian
	b := host.AppendUint32(nil, length)
	b = host.AppendUint16(host.AppendUint16(b, sockDiagByFamily), syscall.NLM_F_REQUEST)
	b = host.AppendUint64(b, 0)                                                       // sequence number and sender
	b = host.AppendUint32(append(b, syscall.AF_INET, syscall.IPPROTO_TCP, 0, 0), all) // states
	b = network.AppendUint16(network.AppendUint16(b, local.Port()), remote.Port())
	for _, end := range []netip.AddrPort{local, remote} {
		var addr [16]byte
		copy(addr[:], end.Addr().AsSlice())
		b = append(b, addr[:]...)
	}
	b = host.AppendUint32(b, 0)                              // any interface
	return host.AppendUint32(host.AppendUint32(b, all), all) // no cookie
}
