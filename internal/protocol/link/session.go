package link

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/klauspost/compress/s2"
)

// Config configures a Session. Zero fields take their defaults.
type Config struct {
	// Window is the maximum number of unacknowledged bytes, whether transmitted or not. The default
	// is 16 MiB. A window that is at most half full accepts one message of any allowed size.
	Window int
	// MaxMessage is the maximum size of a sent or received message, in bytes. The default and upper
	// limit is a byte less than 2 GiB.
	MaxMessage int
	// Fragment is the maximum number of bytes of a message in one frame. The default is 2 MiB. It
	// must be at least 64 bytes and fit into MaxFrame.
	Fragment int
	// Resend is the retransmission timeout for unacknowledged frames. While nothing is acknowledged
	// it doubles, up to eight times this value. The default, 0, disables timed retransmission,
	// which suits a channel that loses nothing until it breaks.
	Resend time.Duration
	// HelloEvery is the interval between hellos while the peer does not respond. The default is 1
	// s.
	HelloEvery time.Duration
	// AckBytes is the number of received bytes that triggers an acknowledgement. The default is 256
	// KiB.
	AckBytes int
	// AckDelay is the longest time that an acknowledgement is delayed. The default is 20 ms.
	AckDelay time.Duration
	// Ahead is the maximum number of out-of-order frames buffered. The default is 64. It matters
	// only for channels that reorder or lose frames.
	Ahead int
	// Memory, if not nil, recycles the buffers of frames and messages. A Session only calls its
	// Sent method; Take is for the code that reads frames.
	Memory Memory
	// CompressAbove is the size in bytes above which a message is compressed with s2, if that saves
	// more than an eighth and it has at most 64 MiB. The default, 0, disables compression. A
	// receiver accepts both forms.
	CompressAbove int
}

// Memory is a buffer pool. Its methods must be safe for concurrent use and must not block.
type Memory interface {
	// Take returns an empty slice with capacity for n bytes.
	Take(n int) []byte
	// Sent receives a slice that was passed to Send, once the peer has acknowledged it and the
	// Session no longer reads it. It is not called for every message.
	Sent(message []byte)
}

const (
	maxMessage = math.MaxInt32
	// maxRetired is the number of replaced peers that are remembered. A delayed hello from one of
	// them is refused as stale.
	maxRetired = 1024
)

func (c Config) withDefaults() (Config, error) {
	c.Window = cmp.Or(c.Window, 16<<20)
	c.MaxMessage = cmp.Or(c.MaxMessage, maxMessage)
	c.Fragment = cmp.Or(c.Fragment, 2<<20)
	c.HelloEvery = cmp.Or(c.HelloEvery, time.Second)
	c.AckBytes = cmp.Or(c.AckBytes, 256<<10)
	c.AckDelay = cmp.Or(c.AckDelay, 20*time.Millisecond)
	c.Ahead = cmp.Or(c.Ahead, 64)
	switch {
	case min(c.Window, c.MaxMessage, c.Fragment, c.AckBytes, c.Ahead) < 0 || c.CompressAbove < 0:
		return c, fmt.Errorf("link: negative size in %+v", c)
	case min(c.HelloEvery, c.AckDelay) < 0 || c.Resend < 0:
		return c, fmt.Errorf("link: negative time in %+v", c)
	case c.MaxMessage > maxMessage:
		return c, fmt.Errorf("link: maximum message size of %d bytes exceeds the limit of %d", c.MaxMessage, maxMessage)
	case c.Fragment < frameCost || c.Fragment > MaxFrame-headSize:
		return c, fmt.Errorf("link: fragments of %d bytes, %d to %d are allowed", c.Fragment, frameCost, MaxFrame-headSize)
	}
	return c, nil
}

// Stats holds a Session's counters since its creation.
type Stats struct {
	// MessagesSent and MessagesReceived count the messages accepted by Send and returned by
	// Receive.
	MessagesSent, MessagesReceived uint64
	// FramesSent and BytesSent count what was transmitted, whether or not it arrived.
	FramesSent, BytesSent uint64
	// FramesReceived and BytesReceived include refused frames.
	FramesReceived, BytesReceived uint64
	// Resent counts retransmitted data frames. Acks counts standalone acknowledgements.
	Resent, Acks uint64
	// Duplicates counts data frames that were received again. Early counts out-of-order data frames
	// that were dropped because there was no room to buffer them.
	Duplicates, Early uint64
	// Refused counts malformed frames, and frames of other processes, clusters or versions.
	Refused uint64
	// Replaced counts replacements of the peer. Dropped counts the unacknowledged frames that the
	// replacements discarded.
	Replaced, Dropped uint64
}

// Arrival is the result of receiving a frame.
type Arrival struct {
	// Replaced is set if the peer is now another process, or another session of the same process.
	Replaced bool
	// Messages holds the completed messages, in order. The slice is valid until the next call of
	// Receive. The messages belong to the caller, but may share memory with their frames.
	Messages [][]byte
}

// Session is one end of a link. It is not safe for concurrent use. Times are durations since an
// arbitrary fixed moment, and must never decrease.
type Session struct {
	self Identity
	me   end
	name string // the peer's node name
	cfg  Config

	// peer is the other end. It is zero until known is set.
	peer end
	// known is set once a peer has been adopted. confirmed is set if the peer has responded since
	// the last call of Reconnected.
	known, confirmed bool
	// number is the challenge in outgoing hellos. A new peer must echo one in [minNumber, number].
	number    uint64
	minNumber uint64
	echo      uint64 // the largest challenge in the peer's hellos
	retired   []uint64
	retiredAt int

	// A hello is due immediately if helloNow is set, and otherwise at helloAt unless confirmed is
	// set. If answer is not zero, the hello goes to answer, an end that is not the peer yet, and
	// echoes answerEcho.
	helloNow   bool
	helloAt    time.Duration
	answer     end
	answerEcho uint64

	txToken, rxToken uint64
	tx               sender
	rx               receiver
	head             head
	out              [][]byte
	stats            Stats
}

// sender is the sending half of a Session.
type sender struct {
	// queue[released:] holds the unacknowledged frames.
	queue    []outgoing
	released int // number of acknowledged frames at the front of queue
	// first is the sequence number of queue[released].
	first uint64
	next  int // index in queue at which Next looks for a frame that is due
	// written is the sequence number up to which the caller has finished transmitting frames. The
	// buffers of later frames are not passed to Config.Memory.
	written uint64
	backlog int
	resend  time.Duration
}

// outgoing is a queued frame.
type outgoing struct {
	body []byte
	sum  uint32
	kind kind
	due  bool
	sent bool
	// original is set if body is exactly the slice that was passed to Send. again is set if the
	// frame has been retransmitted.
	original, again bool
	at              time.Duration // time of the last transmission
}

// receiver is the receiving half of a Session.
type receiver struct {
	next      uint64 // the next expected sequence number
	fragments [][]byte
	size      int     // bytes in fragments
	early     []early // ring indexed by sequence number; nil until needed
	ahead     int     // bytes in early
	// An acknowledgement is due immediately if ackNow is set, and otherwise at ackAt if bytes is
	// not 0.
	ackNow bool
	ackAt  time.Duration
	bytes  int
}

// early is a buffered out-of-order frame.
type early struct {
	here bool
	kind kind
	body []byte
}

// New returns a Session for the link between self and the node named peer.
func New(self Identity, peer string, cfg Config) (*Session, error) {
	if err := self.Check(); err != nil {
		return nil, fmt.Errorf("link: own identity: %w", err)
	}
	if len(peer) == 0 || len(peer) > 255 {
		return nil, fmt.Errorf("link: peer name of %d bytes, 1 to 255 expected", len(peer))
	}
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	s := &Session{self: self, me: end{self.Boot, self.Session}, name: peer, cfg: cfg, number: 1, minNumber: 1, helloNow: true}
	s.reset()
	return s, nil
}

// reset discards the state of both directions and restarts their sequence numbers.
func (s *Session) reset() {
	s.tx = sender{first: 1, resend: s.cfg.Resend}
	s.rx = receiver{next: 1}
}

// Peer returns the boot ID of the other end, or "" if it is not known yet.
func (s *Session) Peer() string { return s.peer.boot }

// Connected reports whether the peer has responded since the last call of Reconnected.
func (s *Session) Connected() bool { return s.confirmed }

// Backlog returns the number of unacknowledged bytes, whether transmitted or not, plus a small
// overhead for each frame.
func (s *Session) Backlog() int { return s.tx.backlog }

// Stats returns the current counters.
func (s *Session) Stats() Stats { return s.stats }

// Send queues a message. The Session retains it, so the caller must not modify it afterwards. Send
// returns ErrFull if the window is full and ErrTooLarge if the message could never be sent; in both
// cases the message is not queued.
func (s *Session) Send(message []byte) error {
	if len(message) > s.cfg.MaxMessage {
		return fmt.Errorf("%w: %d bytes, at most %d", ErrTooLarge, len(message), s.cfg.MaxMessage)
	}
	// A large message must not wait for an empty window, which small ones could deny it for ever.
	if s.tx.backlog+min(len(message)+frameCost, (s.cfg.Window+1)/2) > s.cfg.Window {
		return ErrFull
	}
	last := kindData
	if s.cfg.CompressAbove > 0 && len(message) > s.cfg.CompressAbove && len(message) <= maxCompressed {
		//lint:ignore SA1019 The nodes of the last release read S2, and not its successor.
		if compressed := s2.Encode(nil, message); len(compressed) < len(message)-len(message)/8 {
			message, last = compressed, kindCompressed
		}
	}
	original := last == kindData && len(message) <= s.cfg.Fragment
	for len(message) > s.cfg.Fragment {
		s.tx.push(message[:s.cfg.Fragment:s.cfg.Fragment], kindFragment)
		message = message[s.cfg.Fragment:]
	}
	s.tx.push(message, last)
	s.tx.queue[len(s.tx.queue)-1].original = original
	s.stats.MessagesSent++
	return nil
}

func (t *sender) push(body []byte, k kind) {
	if t.released > 0 && len(t.queue) == cap(t.queue) {
		n := copy(t.queue, t.queue[t.released:])
		clear(t.queue[n:])
		t.queue = t.queue[:n]
		t.next -= t.released
		t.released = 0
	}
	t.queue = append(t.queue, outgoing{body: body, sum: checksum(body), kind: k, due: true})
	t.backlog += len(body) + frameCost
}

// Reconnected tells the Session that the channel is new, so frames sent on the old one may be lost.
// Both ends exchange hellos and continue after the last frame received.
func (s *Session) Reconnected(now time.Duration) {
	s.number++
	s.confirmed = false
	s.helloNow = true
	s.helloAt = now
}

// Tick advances the Session's timers. It has no effect before the time that Deadline returns.
func (s *Session) Tick(now time.Duration) {
	if !s.confirmed && now >= s.helloAt {
		s.helloNow = true
	}
	if s.rx.bytes > 0 && now >= s.rx.ackAt {
		s.rx.ackNow = true
	}
	if at, ok := s.resendAt(); ok && now >= at {
		s.tx.again(now - s.tx.resend)
		s.tx.resend = min(2*s.tx.resend, 8*s.cfg.Resend)
	}
}

// resendAt returns when the oldest unacknowledged frame is due for retransmission.
func (s *Session) resendAt() (time.Duration, bool) {
	t := &s.tx
	if s.cfg.Resend == 0 || !s.confirmed || t.released == len(t.queue) || t.queue[t.released].due {
		return 0, false
	}
	return t.queue[t.released].at + t.resend, true
}

// again marks the frames that were sent no later than at for retransmission.
func (t *sender) again(at time.Duration) {
	for i := t.released; i < len(t.queue); i++ {
		if o := &t.queue[i]; o.sent && o.at <= at {
			o.due = true
		}
	}
	t.next = t.released
}

// Deadline returns when Tick must be called next, or false if no timer is running. Other calls of
// the Session may change the result.
func (s *Session) Deadline() (at time.Duration, ok bool) {
	earliest := func(t time.Duration) {
		if !ok || t < at {
			at, ok = t, true
		}
	}
	if !s.confirmed && !s.helloNow {
		earliest(s.helloAt)
	}
	if s.rx.bytes > 0 && !s.rx.ackNow {
		earliest(s.rx.ackAt)
	}
	if t, some := s.resendAt(); some {
		earliest(t)
	}
	return at, ok
}

// Ready reports whether Next would return a frame.
func (s *Session) Ready() bool {
	if s.helloNow {
		return true
	}
	return s.confirmed && (s.rx.ackNow || s.tx.skip())
}

// skip advances next to the first frame that is due, and reports whether there is one.
func (t *sender) skip() bool {
	for t.next < len(t.queue) && !t.queue[t.next].due {
		t.next++
	}
	return t.next < len(t.queue)
}

// Next returns the next frame to be transmitted, or false if there is none now.
func (s *Session) Next(now time.Duration) (f Frame, ok bool) {
	switch {
	case s.helloNow:
		f = s.hello(now)
	case !s.confirmed:
		return Frame{}, false
	case s.tx.skip():
		t := &s.tx
		o := &t.queue[t.next]
		f = s.head.numbered(o.kind, s.txToken, t.first+uint64(t.next-t.released), s.rx.next-1, o.body, o.sum)
		if o.sent {
			s.stats.Resent++
			o.again = true
		}
		o.due = false
		o.sent = true
		o.at = now
		t.next++
		s.rx.acknowledged()
	case s.rx.ackNow:
		f = s.head.numbered(kindAck, s.txToken, 0, s.rx.next-1, nil, 0)
		s.rx.acknowledged()
		s.stats.Acks++
	default:
		return Frame{}, false
	}
	s.stats.FramesSent++
	s.stats.BytesSent += uint64(f.Len())
	return f, true
}

// Transmitted tells the Session that the caller no longer reads the frames that Next has returned.
// Without this call, their buffers are not passed to Config.Memory.
func (s *Session) Transmitted() { s.tx.written = s.tx.first + uint64(s.tx.next-s.tx.released) - 1 }

func (r *receiver) acknowledged() { r.ackNow, r.bytes = false, 0 }

// hello builds the hello that is due.
func (s *Session) hello(now time.Duration) Frame {
	h := hello{from: s.self, toName: s.name, to: s.peer, number: s.number, echo: s.echo, asks: !s.confirmed}
	if s.answer != (end{}) && s.answer != s.peer {
		h.to = s.answer
		h.echo = s.answerEcho
		h.asks = true
	} else if s.known {
		h.received = s.rx.next - 1
		s.rx.acknowledged()
	}
	s.answer, s.answerEcho = end{}, 0
	s.helloNow, s.helloAt = false, now+s.cfg.HelloEvery
	return plain(kindHello, h.append(nil))
}

// Receive handles one complete frame. The Session retains it, so the caller must not modify it
// afterwards. After an error the Session remains usable, and the frame has had no effect except
// that it may trigger a hello. Keepalives and refusals are ignored.
func (s *Session) Receive(now time.Duration, frame []byte) (Arrival, error) {
	s.stats.FramesReceived++
	s.stats.BytesReceived += uint64(len(frame))
	a, err := s.receive(now, frame)
	if err != nil {
		s.stats.Refused++
		return Arrival{}, err
	}
	s.stats.MessagesReceived += uint64(len(a.Messages))
	return a, nil
}

func (s *Session) receive(now time.Duration, frame []byte) (Arrival, error) {
	r, err := parse(frame)
	if err != nil {
		return Arrival{}, err
	}
	switch r.kind {
	case kindHello:
		return s.handleHello(r.body)
	case kindKeepalive, kindRefusal:
		return Arrival{}, nil
	}
	if !s.known || r.token != s.rxToken {
		// The other end may not know this session yet.
		s.helloNow = s.helloNow || now >= s.helloAt
		return Arrival{}, ErrStale
	}
	if err := s.checkAck(r.ack); err != nil {
		return Arrival{}, err
	}
	if r.kind == kindAck {
		s.acked(r.ack)
		return Arrival{}, nil
	}
	if r.seq == 0 {
		return Arrival{}, fmt.Errorf("%w: data frame numbered 0, but numbers start at 1", ErrFrame)
	}
	s.out = s.out[:0]
	if err := s.data(now, r); err != nil {
		return Arrival{}, err
	}
	s.acked(r.ack)
	return Arrival{Messages: s.out}, nil
}

// handleHello handles a hello from the peer or from an end that may become the peer. A new end is
// adopted only once it has echoed a current challenge.
func (s *Session) handleHello(body []byte) (Arrival, error) {
	h, err := parseHello(body, s.self.Version)
	if err != nil {
		return Arrival{}, err
	}
	if err := s.check(&h); err != nil {
		return Arrival{}, err
	}
	from := end{h.from.Boot, h.from.Session}
	forMe := h.to == s.me
	fresh := forMe && h.echo == s.number
	alive := forMe && h.echo >= s.minNumber && h.echo <= s.number
	switch {
	case slices.Contains(s.retired, token(from, s.me)):
		return Arrival{}, fmt.Errorf("%w: process %s of %s was replaced by %s", ErrStale, from, s.name, s.peer)
	case s.known && from == s.peer:
		if forMe {
			if err := s.checkAck(h.received); err != nil {
				return Arrival{}, err
			}
			s.acked(h.received)
		}
		s.echo = max(s.echo, h.number)
		if fresh && !s.confirmed {
			s.confirm()
		}
		s.helloNow = (s.helloNow && !s.confirmed) || h.asks
		return Arrival{}, nil
	case !alive:
		s.answer = from
		s.answerEcho = h.number
		s.helloNow = true
		return Arrival{}, nil
	case h.received != 0:
		return Arrival{}, fmt.Errorf("%w: a hello from a new process acknowledges %d frames", ErrFrame, h.received)
	}
	replaced := s.adopt(from, h.number, fresh)
	s.helloNow = h.asks || !fresh
	return Arrival{Replaced: replaced}, nil
}

// check refuses a hello with another version or cluster, or with the wrong sender or addressee.
func (s *Session) check(h *hello) error {
	switch {
	case h.from.Version != s.self.Version:
		return fmt.Errorf("%w: %s speaks version %d, %s version %d; run the same release on both",
			ErrVersion, s.name, h.from.Version, s.self.Name, s.self.Version)
	case h.from.Cluster != s.self.Cluster:
		return fmt.Errorf("%w: %s belongs to cluster %q, %s to %q", ErrCluster, h.from.Name, h.from.Cluster, s.self.Name, s.self.Cluster)
	case h.from.Name != s.name:
		return fmt.Errorf("%w: %q where %q was expected", ErrName, h.from.Name, s.name)
	case h.toName != s.self.Name:
		return fmt.Errorf("%w: %s is addressing %q, but this is %q", ErrName, s.name, h.toName, s.self.Name)
	}
	return nil
}

// confirm records that the peer has responded on the current channel, and marks all unacknowledged
// frames for transmission.
func (s *Session) confirm() {
	s.confirmed = true
	s.tx.resend = s.cfg.Resend
	for i := s.tx.released; i < len(s.tx.queue); i++ {
		s.tx.queue[i].due = true
	}
	s.tx.next = s.tx.released
}

// adopt makes the given end the peer, and reports whether it replaces another. number is the new
// peer's challenge, and fresh means that the new peer has responded on the current channel.
func (s *Session) adopt(peer end, number uint64, fresh bool) (replaced bool) {
	if s.known {
		s.stats.Replaced++
		s.stats.Dropped += uint64(len(s.tx.queue) - s.tx.released)
		s.retire()
		s.reset()
		replaced = true
	}
	s.peer = peer
	s.known = true
	s.echo = number
	s.answer, s.answerEcho = end{}, 0
	s.txToken, s.rxToken = token(s.me, peer), token(peer, s.me)
	// Invalidate other processes' echoes of the current challenge.
	s.number++
	s.minNumber = s.number
	s.confirmed = false
	if fresh {
		s.confirm()
	}
	return replaced
}

// retire adds the current peer to those whose hellos are refused. Only the latest maxRetired are
// remembered.
func (s *Session) retire() {
	if len(s.retired) < maxRetired {
		s.retired = append(s.retired, s.rxToken)
		return
	}
	s.retired[s.retiredAt] = s.rxToken
	s.retiredAt = (s.retiredAt + 1) % maxRetired
}

// checkAck refuses an acknowledgement of a frame that was never sent.
func (s *Session) checkAck(ack uint64) error {
	t := &s.tx
	if ack < t.first {
		return nil
	}
	if n := ack - t.first + 1; n > uint64(len(t.queue)-t.released) || !t.queue[t.released+int(n)-1].sent {
		return fmt.Errorf("%w: frame %d was acknowledged but never sent", ErrFrame, ack)
	}
	return nil
}

// acked removes the frames with sequence numbers up to ack from the send queue. ack must have
// passed checkAck.
func (s *Session) acked(ack uint64) {
	t := &s.tx
	if ack < t.first {
		return
	}
	t.resend = s.cfg.Resend
	for ; t.first <= ack; t.first++ {
		o := &t.queue[t.released]
		t.backlog -= len(o.body) + frameCost
		if s.cfg.Memory != nil && o.original && !o.again && t.first <= t.written {
			s.cfg.Memory.Sent(o.body)
		}
		t.queue[t.released] = outgoing{}
		t.released++
	}
	if t.released == len(t.queue) {
		t.queue, t.released = t.queue[:0], 0
		t.next = 0
	}
	t.next = max(t.next, t.released)
}
