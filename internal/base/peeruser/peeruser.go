// Package peeruser tells whether the other end of a local socket is a process of this user.
// Root counts as this user, since nothing can be kept from root, and since the port forwarders of
// containers run as root.
//
// Only Linux tells. For TCP and UDP it is asked for the one socket with the peer's address
// (sock_diag). Reading /proc/net/tcp instead takes milliseconds, and can miss a socket while others
// come and go.
package peeruser

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
)

var (
	// ErrOtherUser means that the peer is known to belong to another user.
	ErrOtherUser = errors.New("it belongs to another user")
	// ErrGone means that the system has no user for the peer. Linux forgets the user of a closed
	// TCP socket within 40 ms, and before version 6.17 at once.
	ErrGone = errors.New("its user is unknown, because it was closed at once or is not on this machine")
)

// IsKnowable reports whether this system tells the user of a TCP connection.
func IsKnowable() bool {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return false
	}
	defer l.Close()
	return isListed(l.Addr().(*net.TCPAddr).AddrPort())
}

// Check returns nil only if the peer of a TCP connection or a Unix socket is known to be this user.
func Check(c net.Conn) error {
	switch c := c.(type) {
	case *net.UnixConn:
		return check(userOfUnix(c))
	case *net.TCPConn:
		return CheckTCP(c.LocalAddr().(*net.TCPAddr).AddrPort(), c.RemoteAddr().(*net.TCPAddr).AddrPort())
	}
	return errors.ErrUnsupported
}

// CheckTCP is Check for the connection between two addresses.
func CheckTCP(local, remote netip.AddrPort) error { return check(userOfTCP(local, remote)) }

// CheckUDP checks the socket that has the address from which a datagram came. Its result proves
// nothing: a program can send under the address of another.
func CheckUDP(local, remote netip.AddrPort) error { return check(userOfUDP(local, remote)) }

func check(user uint32, err error) error {
	if err == nil && user != 0 && int(user) != os.Geteuid() {
		return fmt.Errorf("%w (uid %d)", ErrOtherUser, user)
	}
	return err
}
