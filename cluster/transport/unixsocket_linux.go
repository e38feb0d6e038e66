package transport

import (
	"net"
	"os"

	"golang.org/x/sys/unix"
)

// abstractSockets is true if the system supports abstract Unix sockets, whose names start with @
// and have no file.
const abstractSockets = true

// peerIsTrusted reports whether the process at the other end of a Unix socket belongs to this user
// or to root. The check is needed because any local user can bind a free name.
func peerIsTrusted(conn net.Conn) bool {
	c, ok := conn.(*net.UnixConn)
	if !ok {
		return false
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return false
	}
	var peer *unix.Ucred
	var failed error
	err = raw.Control(func(fd uintptr) { peer, failed = unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED) })
	return err == nil && failed == nil && (peer.Uid == 0 || int(peer.Uid) == os.Getuid())
}
