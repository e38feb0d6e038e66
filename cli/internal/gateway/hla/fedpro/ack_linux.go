package fedpro

import "syscall"

// acknowledge has TCP acknowledge what has arrived now, rather than with the next data or after
// 40 ms. A client without TCP_NODELAY holds back its next call until then.
func (c *conn) acknowledge() {
	socket, ok := c.socket.(syscall.Conn)
	if !ok {
		return
	}
	if raw, err := socket.SyscallConn(); err == nil {
		raw.Control(func(fd uintptr) {
			// An even value sends the pending acknowledgement, and goes on delaying later ones.
			syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 2)
		})
	}
}
