package feed

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/peeruser"
	"github.com/simnode/simnode/internal/base/tier"
)

// dialAs connects with a socket that belongs to a user.
func dialAs(t *testing.T, user int, address string) *net.TCPConn {
	dialer := net.Dialer{Control: func(_, _ string, raw syscall.RawConn) (err error) {
		return errors.Join(raw.Control(func(fd uintptr) { err = syscall.Fchown(int(fd), user, -1) }), err)
	}}
	c, err := dialer.Dial("tcp", address)
	must(t, err)
	return c.(*net.TCPConn)
}

// Senders stay, shut their end, close it or reset it. Nobody of another user gets in, and everybody
// of this user who has not closed does.
//
//simnode:race
func TestRandomSendersGetInOnlyIfTheyAreTheUsers(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give a socket to another user")
	}
	first, end := tier.Seeds(30)
	for seed := first; seed < end; seed++ {
		l, err := ListenForUser("tcp", "127.0.0.1:0")
		must(t, err)
		random := rand.New(rand.NewPCG(seed, 0))
		expected := map[string]bool{}
		var senders []net.Conn
		for i := range 20 {
			user := 65534 * random.IntN(2)
			c := dialAs(t, user, l.Addr().String())
			senders = append(senders, c)
			name := fmt.Sprintf("%5d:%2d", user, i)
			_, _ = io.WriteString(c, name) // it may have been refused already
			ending := random.IntN(4)
			switch ending {
			case 1:
				_ = c.CloseWrite()
			case 2:
				_ = c.Close()
			case 3:
				_ = c.SetLinger(0)
				_ = c.Close()
			}
			if user == 0 && ending < 2 {
				expected[name] = true
			}
		}
		last := dialAs(t, 0, l.Addr().String())
		_, err = io.WriteString(last, "the last")
		must(t, err)
		for name := ""; name != "the last"; {
			name = nextSender(t, l)
			if strings.HasPrefix(name, "65534") {
				t.Errorf("seed %d: sender %s was let in", seed, name)
			}
			delete(expected, name)
		}
		if len(expected) > 0 {
			t.Errorf("seed %d: these were kept out: %v", seed, expected)
		}
		for _, c := range append(senders, last) {
			_ = c.Close()
		}
		must(t, l.Close())
	}
}

// nextSender returns the first 8 bytes of the next connection, or "" for a refusal.
func nextSender(t *testing.T, l net.Listener) string {
	c, err := l.Accept()
	if errors.Is(err, peeruser.ErrOtherUser) || errors.Is(err, peeruser.ErrGone) {
		return ""
	}
	must(t, err)
	defer c.Close()
	name, _ := io.ReadAll(io.LimitReader(c, 8)) // the sender may have reset the connection
	return string(name)
}
