package feed

import (
	"errors"
	"fmt"
	"net"
	"runtime"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/peeruser"
)

// maxWaiting is the number of checked connections that can wait for Accept.
const maxWaiting = 1024

// errRefused is in the errors with which Accept tells of connections that it has closed.
var errRefused = errors.New("refused")

// ListenForUser is net.Listen on loopback or a Unix socket, for the processes of this user and of
// root alone. Accept returns an error for some of the connections that it refuses, and may be
// called again.
func ListenForUser(network, address string) (net.Listener, error) {
	switch {
	case network == "unix" && runtime.GOOS != "linux":
		return net.Listen(network, address) // the permissions of the file decide
	case network == "tcp" && !peeruser.IsKnowable():
		return nil, fmt.Errorf("this system does not tell which user a connection belongs to: %s", publicHelp(address))
	}
	inner, err := net.Listen(network, address)
	if err != nil {
		return nil, err
	}
	l := &userListener{Listener: inner, arrivals: make(chan arrival, maxWaiting)}
	l.checking.Go(l.check)
	return l, nil
}

// publicHelp names the whole address, since public=yes without a host means every network.
func publicHelp(address string) string {
	return fmt.Sprintf("to let in every user of this machine, listen on %s,public=yes", address)
}

// userListener checks each connection as it arrives, even while nobody calls Accept, because the
// system soon forgets the user of a sender that has closed its end.
type userListener struct {
	net.Listener
	// arrivals is closed once the listener is.
	arrivals chan arrival
	checking sync.WaitGroup
}

// arrival is a result of Accept.
type arrival struct {
	conn net.Conn
	err  error
}

func (l *userListener) check() {
	defer close(l.arrivals)
	// Other users are counted apart, so that they cannot hide the loss of the user's own lines.
	var ofOthers, ofUnknown int
	for {
		c, err := l.Listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as a lack of file descriptors
			l.arrivals <- arrival{err: err}
			time.Sleep(firstRetry)
			continue
		}
		if err = peeruser.Check(c); err == nil {
			l.arrivals <- arrival{conn: c}
			continue
		}
		_ = c.Close() // nothing was read or written
		count := &ofUnknown
		if errors.Is(err, peeruser.ErrOtherUser) {
			count = &ofOthers
		}
		if *count++; isWorthTelling(*count) {
			l.arrivals <- arrival{err: l.refusal(err, *count)}
		}
	}
}

// isWorthTelling is true of 1, 2, 4, 8 and so on, so that no peer can fill the terminal.
func isWorthTelling(count int) bool { return count&(count-1) == 0 }

func (l *userListener) refusal(cause error, count int) error {
	remedy := publicHelp(l.Addr().String())
	if errors.Is(cause, peeruser.ErrGone) {
		remedy = "let the sender wait for the other end to close, as nc -N does; or, " + remedy
	}
	return fmt.Errorf("a connection was %w (%d so far): %w; %s", errRefused, count, cause, remedy)
}

// Accept implements net.Listener.
func (l *userListener) Accept() (net.Conn, error) {
	a, open := <-l.arrivals
	if !open {
		return nil, net.ErrClosed
	}
	return a.conn, a.err
}

// Close implements net.Listener. It also closes the connections that wait.
func (l *userListener) Close() error {
	err := l.Listener.Close()
	for a := range l.arrivals {
		if a.conn != nil {
			_ = a.conn.Close() // nothing was read or written
		}
	}
	l.checking.Wait()
	return err
}
