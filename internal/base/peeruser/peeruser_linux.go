package peeruser

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"

	"golang.org/x/sys/unix"
)

func isListed(listener netip.AddrPort) bool {
	_, err := find(unix.IPPROTO_TCP, listener, netip.AddrPortFrom(netip.IPv4Unspecified(), 0))
	return err == nil
}

func userOfUnix(c *net.UnixConn) (uint32, error) {
	raw, err := c.SyscallConn()
	if err != nil {
		return 0, err
	}
	var peer *unix.Ucred
	var failed error
	err = raw.Control(func(fd uintptr) {
		peer, failed = unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED)
	})
	if err := cmp.Or(err, failed); err != nil {
		return 0, err
	}
	return peer.Uid, nil
}

func userOfTCP(local, remote netip.AddrPort) (uint32, error) {
	s, err := find(unix.IPPROTO_TCP, remote, local)
	if err != nil {
		return 0, err
	}
	if !s.hasUser(kernelKeepsUser) {
		return 0, ErrGone
	}
	return s.User, nil
}

func userOfUDP(local, remote netip.AddrPort) (uint32, error) {
	// For UDP, the kernel finds the socket that would receive a datagram from source to destination.
	s, err := find(unix.IPPROTO_UDP, local, remote)
	return s.User, err
}

// socketID is the kernel's inet_diag_sockid.
type socketID struct {
	SourcePort, DestinationPort [2]byte
	Source, Destination         [16]byte
	Interface                   uint32
	Cookie                      uint64
}

// question is a message with the kernel's inet_diag_req_v2.
type question struct {
	Header                          unix.NlMsghdr
	Family, Protocol, Extensions, _ uint8
	States                          uint32
	ID                              socketID
}

// socket is the kernel's inet_diag_msg.
type socket struct {
	Family, State, Timer, Retransmits uint8
	ID                                socketID
	Expires, Unread, Unsent           uint32
	User, Inode                       uint32
}

// hasUser reports whether s is the peer of a TCP connection, and User is true. The kernel gives
// root as the user of a closed socket whose user it has forgotten.
func (s socket) hasUser(keepsUser func() bool) bool {
	switch {
	case s.State == unix.BPF_TCP_LISTEN:
		return false // the connection is gone, and this socket only has the same port
	case s.Inode != 0:
		return true
	}
	return s.State == unix.BPF_TCP_FIN_WAIT1 && keepsUser()
}

// kernelKeepsUser reports whether a closed socket has its user until the close is acknowledged.
func kernelKeepsUser() bool {
	var name unix.Utsname
	if unix.Uname(&name) != nil {
		return false
	}
	var major, minor int
	_, _ = fmt.Sscanf(unix.ByteSliceToString(name.Release[:]), "%d.%d", &major, &minor) // 0 is old
	return major > 6 || (major == 6 && minor >= 17)
}

// find returns the socket with two addresses, or ErrGone.
func find(protocol uint8, source, destination netip.AddrPort) (s socket, err error) {
	const loopbackInterface, anyCookie = 1, ^uint64(0)
	q := question{Family: unix.AF_INET6, Protocol: protocol}
	if source.Addr().Unmap().Is4() {
		q.Family = unix.AF_INET // this also finds a socket of IPv6 that has a mapped address
	}
	q.Header = unix.NlMsghdr{Len: uint32(binary.Size(q)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	q.ID = socketID{Interface: loopbackInterface, Cookie: anyCookie}
	binary.BigEndian.PutUint16(q.ID.SourcePort[:], source.Port())
	binary.BigEndian.PutUint16(q.ID.DestinationPort[:], destination.Port())
	copy(q.ID.Source[:], source.Addr().Unmap().AsSlice())
	copy(q.ID.Destination[:], destination.Addr().Unmap().AsSlice())

	answer, err := ask(q)
	if errors.Is(err, unix.ENOENT) {
		return s, ErrGone
	}
	if err != nil {
		return s, fmt.Errorf("the system does not tell its user: %w", err)
	}
	_, err = binary.Decode(answer, binary.NativeEndian, &s)
	return s, err
}

// ask returns the kernel's answer without its header.
func ask(q question) ([]byte, error) {
	request, err := binary.Append(nil, binary.NativeEndian, q)
	if err != nil {
		return nil, err
	}
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return nil, err
	}
	defer unix.Close(fd)
	if err := unix.Sendto(fd, request, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return nil, err
	}
	answer := make([]byte, 1024)
	// The kernel has answered before Sendto returns.
	n, _, err := unix.Recvfrom(fd, answer, unix.MSG_DONTWAIT)
	if err != nil {
		return nil, err
	}
	var header unix.NlMsghdr
	start, err := binary.Decode(answer[:n], binary.NativeEndian, &header)
	if err != nil {
		return nil, err
	}
	if header.Type != unix.SOCK_DIAG_BY_FAMILY {
		return nil, unix.Errno(-int32(binary.NativeEndian.Uint32(answer[start:])))
	}
	return answer[start:n], nil
}
