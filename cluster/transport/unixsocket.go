package transport

import (
	"context"
	"net"
	"net/netip"
	"runtime"

	"github.com/simnode/simnode/internal/base/peeruser"
)

// A node that listens on a loopback address also listens on an abstract Unix socket, where the
// system supports them. A frame costs a third as much on that socket as on TCP. With TLS the socket
// is not used, because certificates then decide who may connect.

// abstractSockets is true if the system supports abstract Unix sockets, whose names start with @
// and have no file.
const abstractSockets = runtime.GOOS == "linux"

// listenUnix listens on the Unix socket that corresponds to the TCP address. It returns nil with
// TLS, or if there is no such socket or listening fails; diallers then use TCP.
func (t *Transport) listenUnix() net.Listener {
	name, ok := unixSocketName(t.listener.Addr().String())
	if !ok || t.server != nil {
		return nil
	}
	l, err := net.Listen("unix", name)
	if err != nil {
		return nil
	}
	return l
}

// connect opens a raw connection to an address, preferring the Unix socket to TCP.
func (t *Transport) connect(ctx context.Context, addr string) (net.Conn, error) {
	var d net.Dialer
	if name, ok := unixSocketName(addr); ok && t.client == nil {
		if conn, err := d.DialContext(ctx, "unix", name); err == nil {
			if peeruser.Check(conn) == nil { // any user of the machine can bind a free name
				enlargeBuffer(conn)
				return conn, nil
			}
			_ = conn.Close()
		}
	}
	return d.DialContext(ctx, "tcp", addr)
}

// enlargeBuffer lets a Unix socket hold megabytes, as far as the system allows; unlike that of TCP,
// its buffer does not grow by itself. A node whose processors are all busy reads only every 10 ms.
func enlargeBuffer(conn net.Conn) {
	if c, ok := conn.(*net.UnixConn); ok {
		_ = c.SetWriteBuffer(4 << 20) // the default only costs time
	}
}

// unixSocketName returns the name of the Unix socket that corresponds to a loopback address.
func unixSocketName(addr string) (string, bool) {
	a, err := netip.ParseAddrPort(addr)
	if err != nil || !a.Addr().IsLoopback() || !abstractSockets {
		return "", false
	}
	return "@simnode/" + a.String(), true
}

// remote returns the address of the other side, or "this machine" for a Unix socket.
func remote(conn net.Conn) string {
	if a := conn.RemoteAddr(); a.Network() != "unix" {
		return a.String()
	}
	return "this machine"
}
