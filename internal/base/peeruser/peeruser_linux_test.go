package peeruser

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Java connects to an address of IPv4 with a socket of IPv6.
//
//simnode:norace it has no second goroutine
func TestTheUserOfEverySortOfSocketIsFound(t *testing.T) {
	if !IsKnowable() {
		t.Skip("this kernel has no sock_diag")
	}
	for _, host := range []string{"127.0.0.1", "127.0.0.2", "::1"} {
		l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
		if err != nil {
			t.Logf("%s is left out: %v", host, err)
			continue
		}
		defer l.Close()
		at := l.Addr().(*net.TCPAddr).AddrPort()
		fd, err := unix.Socket(unix.AF_INET6, unix.SOCK_STREAM, 0)
		if err != nil {
			t.Skipf("no IPv6: %v", err)
		}
		defer unix.Close(fd)
		err = unix.Connect(fd, &unix.SockaddrInet6{Port: int(at.Port()), Addr: at.Addr().As16()})
		if !errors.Is(err, unix.EINTR) { // the connection is made all the same
			must(t, err)
		}
		c, err := l.Accept()
		must(t, err)
		defer c.Close()
		if err := Check(c); err != nil {
			t.Errorf("%s: %v", host, err)
		}
		if err := CheckTCP(netip.AddrPortFrom(at.Addr(), 1), at); !errors.Is(err, ErrGone) {
			t.Errorf("%s: a listener was taken for a peer: %v", host, err)
		}
		if os.Geteuid() == 0 {
			must(t, unix.Fchown(fd, 65534, -1))
			if err := Check(c); !errors.Is(err, ErrOtherUser) {
				t.Errorf("%s, as another user: %v", host, err)
			}
		}
	}
}

func TestAClosedSocketIsNotTakenForOneOfRoot(t *testing.T) {
	for _, c := range []struct {
		socket
		kernelKeepsUser, want bool
	}{
		{socket{State: unix.BPF_TCP_FIN_WAIT2, Inode: 7}, false, true},
		{socket{State: unix.BPF_TCP_FIN_WAIT1}, true, true},
		{socket{State: unix.BPF_TCP_FIN_WAIT1}, false, false},
		{socket{State: unix.BPF_TCP_FIN_WAIT2}, true, false},
		{socket{State: unix.BPF_TCP_TIME_WAIT}, true, false},
	} {
		if got := c.hasUser(func() bool { return c.kernelKeepsUser }); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
