package transport

import (
	"crypto/tls"
	"errors"
	"net"
	"os"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/simnode/simnode/internal/base/tier"
)

// way returns the kind of network that a new link from a to b uses.
func way(t *testing.T, a, b *node) string {
	t.Helper()
	c, err := a.dialLink(b)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if s, ok := c.(*tls.Conn); ok {
		c = s.NetConn()
	}
	return c.RemoteAddr().Network()
}

//simnode:race
func TestNodesOfOneMachineUseUnixSockets(t *testing.T) {
	n := newNetwork()
	a, b := start(t, n, "a", "1"), start(t, n, "b", "1")
	if got := way(t, a, b); got != "unix" {
		t.Errorf("on loopback: %s", got)
	}
	everywhere := start(t, n, "b", "2", func(o *Options, _ *MeshOptions) { o.Bind = "0.0.0.0:0" })
	if got := way(t, a, everywhere); got != "tcp" {
		t.Errorf("to a node that other machines can reach: %s", got)
	}
	ca := newAuthority(t)
	c, d := start(t, n, "c", "1", secure(ca.config(t, "c", "c"))), start(t, n, "b", "3", secure(ca.config(t, "b", "b")))
	if got := way(t, c, d); got != "tcp" {
		t.Errorf("with certificates: %s", got)
	}
}

// Any user can bind the name of an abstract Unix socket. A link must not use another user's socket.
func TestSocketOfAnotherUserIsNotUsed(t *testing.T) {
	tier.Slow(t)
	if os.Getuid() != 0 {
		t.Skip("only root can act as another user")
	}
	n := newNetwork()
	a, b := start(t, n, "a", "1"), start(t, n, "b", "1")
	name, _ := unixSocketName(b.Addr().String())
	if err := b.unixListener.Close(); err != nil {
		t.Fatal(err)
	}
	type result struct {
		net.Listener
		err error
	}
	done := make(chan result)
	go func() {
		// The thread changes its user, so it must exit with this goroutine.
		runtime.LockOSThread()
		if _, _, e := unix.RawSyscall(unix.SYS_SETRESUID, 65534, 65534, 65534); e != 0 {
			done <- result{err: e}
			return
		}
		l, err := net.Listen("unix", name)
		done <- result{l, err}
	}()
	foreign := <-done
	if errors.Is(foreign.err, unix.EPERM) {
		t.Skip("not allowed to act as another user")
	}
	if foreign.err != nil {
		t.Fatal(foreign.err)
	}
	defer foreign.Close()
	if got := way(t, a, b); got != "tcp" {
		t.Errorf("a link to the socket of another user: %s", got)
	}
}
