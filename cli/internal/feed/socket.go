package feed

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/wait"
)

// maxPeers is the number of connections that a listening socket serves at once.
const maxPeers = 64

// The waits between two attempts to connect double from the first to the second.
const firstRetry, lastRetry = 100 * time.Millisecond, 5 * time.Second

// socket provides the connections of a place: those that it accepts, or one after another that it
// makes.
type socket struct {
	*place
	// listener is nil unless the place listens.
	listener net.Listener
}

func openSocket(p *place) (s *socket, err error) {
	s = (&socket{place: p})
	if !p.listens {
		return s, nil
	}
	// A process that was killed leaves its socket behind.
	if info, err := os.Lstat(p.address); p.network == "unix" && err == nil && info.Mode()&fs.ModeSocket != 0 {
		if c, err := net.Dial(p.network, p.address); err == nil {
			_ = c.Close()
		} else if oserror.IsRefused(err) {
			_ = os.Remove(p.address) // Listen reports a socket that is still there
		}
	}
	listen := ListenForUser
	if p.public {
		listen = net.Listen
	}
	s.listener, err = listen(p.network, p.address)
	return s, err
}

func (s *socket) close() {
	if s != nil && s.listener != nil {
		_ = s.listener.Close() // it may be closed already
	}
}

// serve calls use for each connection, and closes that when use returns or ctx is done. It returns
// once ctx is done and all calls have returned.
func (s *socket) serve(ctx context.Context, h *Host, use func(net.Conn)) {
	within := func(c net.Conn) {
		defer c.Close()
		defer context.AfterFunc(ctx, func() { _ = c.Close() })()
		use(c)
	}
	if s.listener == nil {
		s.connect(ctx, h, within)
		return
	}
	h.Say("listening on %v", s.listener.Addr())
	defer context.AfterFunc(ctx, s.close)()
	var peers sync.WaitGroup
	defer peers.Wait()
	full := sync.OnceFunc(func() { h.Say("further connections wait while %d are open", maxPeers) })
	for slots := make(chan struct{}, maxPeers); ctx.Err() == nil; {
		c, err := s.listener.Accept()
		if errors.Is(err, errRefused) {
			h.Say("%v", err)
			continue
		}
		if err != nil { // such as a lack of file descriptors
			_ = wait.Sleep(ctx, firstRetry) // the loop ends with ctx
			continue
		}
		// A connection that is closed here would lose its lines, and its sender would never know.
		slow := time.AfterFunc(time.Second, full)
		slots <- struct{}{} // The end of ctx closes the others.
		slow.Stop()
		peers.Go(func() {
			within(c)
			<-slots
		})
	}
}

// connect connects again and again. It tells of a loss once, and then of the next connection that
// has lasted.
func (s *socket) connect(ctx context.Context, h *Host, use func(net.Conn)) {
	dialer := net.Dialer{Timeout: lastRetry}
	for pause := firstRetry; ; pause = min(2*pause, lastRetry) {
		c, err := dialer.DialContext(ctx, s.network, s.address)
		began := time.Now()
		if err == nil {
			use(c)
			err = errors.New("the connection has ended")
			if time.Since(began) > time.Second {
				pause = firstRetry
			}
		}
		if pause == firstRetry && ctx.Err() == nil {
			h.Say("%v; retrying until the run ends", err)
		}
		if wait.Sleep(ctx, pause) != nil {
			return
		}
	}
}
