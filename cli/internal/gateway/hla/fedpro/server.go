package fedpro

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Stopped is why sessions are lost when their server stops.
const Stopped = "the RTI has stopped"

// Options are the settings of Serve.
type Options struct {
	// Silence is how long a session may send nothing, or lack a connection, before it is lost.
	// Zero means defaultSilence.
	Silence time.Duration
	// Notify, if set, is told of refusals, resumptions and failed callbacks: one at a time, and at
	// most ten a minute. It is for the Ambassador to report a lost session.
	Notify func(string)
}

type server struct {
	Options
	service Service
	toll    toll
	waiting atomic.Int64 // bytes in the backlogs of all sessions

	mu         sync.Mutex
	sessions   map[uint64]*session
	handshakes []*conn // oldest first

	noticeMu sync.Mutex
	minute   time.Time // since when notices have been counted
	notices  int
}

// Serve serves sessions until ctx is done, when it returns nil, or the listener is closed. Before
// it returns, it closes the listener, sends each peer what is queued and then the callback
// connectionLost, and closes the Ambassadors with the reason Stopped.
func Serve(ctx context.Context, listener net.Listener, service Service, options Options) error {
	if options.Silence <= 0 {
		options.Silence = defaultSilence
	}
	s := &server{Options: options, service: service, sessions: map[uint64]*session{}}
	var running sync.WaitGroup
	defer running.Wait()
	defer s.stop()
	defer listener.Close()
	defer context.AfterFunc(ctx, func() { listener.Close() })()
	for {
		socket, err := listener.Accept()
		switch {
		case err == nil:
			c := newConn(socket)
			s.await(c)
			running.Go(func() { s.welcome(c) })
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("accepting federates: %w", err)
		default: // such as a lack of file descriptors, which must not end the sessions
			s.notify("cannot accept a federate: %v", err)
			time.Sleep(100 * time.Millisecond)
		}
	}
}

// await makes room for a handshake at the cost of the oldest, so idle connections lock nobody out.
func (s *server) await(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.handshakes) == maxHandshakes {
		s.handshakes[0].cut()
		s.handshakes = slices.Delete(s.handshakes, 0, 1)
	}
	s.handshakes = append(s.handshakes, c)
}

func (s *server) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.handshakes {
		c.cut()
	}
	s.handshakes = nil
	for _, session := range s.sessions {
		session.dismiss(Stopped, Stopped)
	}
}

// welcome reads the first frame of a connection. If that opens a session, it runs it to its end.
func (s *server) welcome(c *conn) {
	c.SetDeadline(time.Now().Add(handshakeTime))
	f, err := c.read(headerSize + 8)
	session, awaited := s.sessionFor(c, f, err)
	refuse := func(format string, args ...any) {
		c.cut()
		s.notify("refused %v: %s", c.RemoteAddr(), fmt.Sprintf(format, args...))
	}
	status := header{seq: none, session: f.session, received: none, kind: f.kind + 1}
	switch {
	case !awaited || err == io.EOF:
		c.cut()
	case err != nil:
		refuse("%v; it must speak the HLA 4 Federate Protocol, with TLS only if this port uses TLS", err)
	case session != nil && f.kind == newSession:
		session.run(c)
	case session != nil && session.offer(c, f):
	case f.kind == resume:
		c.greet(status, unknownSession, none)
		refuse("the session that it wants to resume has ended; it must connect and join again")
	case f.kind != newSession:
		refuse("it sent a frame of type %d before it opened a session", f.kind)
	case f.word(0) != version:
		c.greet(status, otherVersion)
		refuse("it speaks version %d of the Federate Protocol instead of %d", f.word(0), version)
	default:
		c.greet(status, outOfResources)
		refuse("the limit of %d sessions is reached; disconnect a federate first", maxSessions)
	}
}

// sessionFor ends a handshake, and returns the session that its frame opens or resumes, if any.
func (s *server) sessionFor(c *conn, f frame, err error) (_ *session, awaited bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.handshakes, c)
	if i < 0 {
		return nil, false
	}
	s.handshakes = slices.Delete(s.handshakes, i, i+1)
	if err == nil && f.kind == resume {
		return s.sessions[f.session], true
	}
	if err != nil || f.kind != newSession || f.word(0) != version || len(s.sessions) == maxSessions {
		return nil, true
	}
	// Whoever knows the ID can take the session over.
	var id uint64
	for id == 0 || s.sessions[id] != nil {
		var b [8]byte
		rand.Read(b[:])
		id = binary.BigEndian.Uint64(b[:]) >> 1 // clients keep it in a signed number
	}
	opened := &session{server: s, conn: c, offers: make(chan offer, 1), done: make(chan struct{})}
	opened.init(id, &s.waiting)
	s.sessions[id] = opened
	return opened, true
}

func (s *server) notify(format string, args ...any) {
	if s.Notify == nil {
		return
	}
	s.noticeMu.Lock()
	defer s.noticeMu.Unlock()
	if time.Since(s.minute) > time.Minute {
		s.minute, s.notices = time.Now(), 0
	}
	if s.notices++; s.notices == 10 {
		format += " (further connection messages are suppressed for up to a minute)"
	}
	if s.notices <= 10 {
		s.Notify(fmt.Sprintf(format, args...))
	}
}
