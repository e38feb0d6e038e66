package fedpro

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// maxWrite bounds one write, so that progress shows during a long backlog.
const maxWrite = 256 << 10

// A link is one end of a session, the same in server and client. It numbers frames, and keeps them
// until they are acknowledged, so that each durable one arrives once however connections break.
// The caller of its methods holds mu, unless they say otherwise.
type link struct {
	id uint64

	mu        sync.Mutex
	changed   sync.Cond // wakes the writer
	log       []byte    // whole frames; never overwritten, so the writer needs no lock for them
	written   int       // bytes of log that the writer has taken
	ready     int       // bytes of log that the writer may take
	sent      uint32    // the newest frame
	forgotten uint32    // the newest durable frame that has left the log
	received  uint32    // the newest durable frame from the peer
	progress  time.Time // when the peer last took or acknowledged anything
	sealed    bool      // nothing more will be added

	// The frames after log wait in blocks, so that no sender has to copy a long backlog.
	waiting      [][]byte
	waitingBytes int
	allWaiting   *atomic.Int64 // the sum over a server's links
}

func (l *link) init(id uint64, allWaiting *atomic.Int64) {
	l.allWaiting = allWaiting
	l.id = id
	l.changed.L = &l.mu
	l.forgotten = none
	l.received = none
}

// add numbers a frame, which goes out with the next flush.
func (l *link) add(kind uint32, body []byte) {
	l.sent = following(l.sent)
	l.addAs(l.sent, kind, body)
}

func (l *link) addAs(seq, kind uint32, body []byte) {
	size, to := headerSize+len(body), &l.log
	if l.waitingBytes > 0 || l.backlog() > maxWrite {
		if n := len(l.waiting); n == 0 || len(l.waiting[n-1])+size > maxWrite {
			l.waiting = append(l.waiting, nil)
		}
		to = &l.waiting[len(l.waiting)-1]
		l.count(size)
	}
	if size > cap(*to)-len(*to) {
		*to = slices.Grow(*to, max(size, 4<<10))
	}
	*to = appendFrame(*to, header{seq: seq, session: l.id, received: l.received, kind: kind}, body)
}

func (l *link) count(waiting int) {
	l.waitingBytes += waiting
	l.allWaiting.Add(int64(waiting))
}

// refill reports whether there is anything to write.
func (l *link) refill() bool {
	if l.written == len(l.log) && len(l.waiting) > 0 {
		l.log = append(l.log, l.waiting[0]...)
		l.ready = len(l.log)
		l.count(-len(l.waiting[0]))
		l.waiting = slices.Delete(l.waiting, 0, 1)
	}
	return l.written < l.ready
}

func (l *link) flush() {
	l.ready = len(l.log)
	l.changed.Signal()
}

func (l *link) backlog() int { return len(l.log) - l.written + l.waitingBytes }

// forget drops the written frames up to seq, and those beyond the limit. A peer that reads without
// acknowledging is healthy: federates only answer callbacks when they evoke them.
func (l *link) forget(seq uint32) {
	for l.written > 0 {
		h := parseHeader(l.log)
		size := int(h.size)
		if size > l.written || (after(h.seq, seq) && l.written-size < maxHistory) {
			return
		}
		if h.durable() {
			l.forgotten = h.seq
		}
		l.log = l.log[size:]
		l.written -= size
		l.ready -= size
	}
}

// rewind prepares to write again what follows seq, and reports whether all of that is still there.
func (l *link) rewind(seq uint32) bool {
	if after(l.forgotten, seq) || after(seq, l.sent) {
		return false
	}
	l.forget(seq)
	kept := make([]byte, 0, len(l.log))
	for rest := l.log; len(rest) > 0; {
		h := parseHeader(rest)
		if h.durable() || h.kind == terminate {
			kept = append(kept, rest[:h.size]...)
		}
		rest = rest[h.size:]
	}
	l.log = kept
	l.written = 0
	l.ready = len(kept)
	return true
}

// admit notes the arrival of a frame, and reports whether it is to be acted on. It takes mu.
func (l *link) admit(h header) (bool, error) {
	if h.session != l.id {
		return false, violation("it sent a frame with the ID of another session")
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	before := len(l.log)
	l.forget(h.received)
	if len(l.log) < before {
		l.progress = time.Now()
	}
	if h.durable() {
		if h.seq >= none {
			return false, violated("it sent a frame of type %d without a sequence number", h.kind)
		}
		if !after(h.seq, l.received) {
			return false, nil
		}
		l.received = h.seq
	}
	return true, nil
}

// exchange writes the log to c while read runs, and then closes c. It takes mu.
func (l *link) exchange(c *conn, read func(*conn) error) error {
	var writer sync.WaitGroup
	stop := false
	writer.Go(func() { l.write(c, &stop) })
	err := read(c)
	c.cut()
	l.mu.Lock()
	stop = true
	l.changed.Signal()
	l.mu.Unlock()
	writer.Wait()
	return err
}

// write leaves it to the reader to find a broken connection, after the frames that did arrive.
func (l *link) write(c *conn, stop *bool) {
	for {
		l.mu.Lock()
		for !l.refill() && !l.sealed && !*stop {
			l.changed.Wait()
		}
		if *stop || l.written == l.ready {
			l.mu.Unlock()
			break
		}
		chunk := l.log[l.written:min(l.ready, l.written+maxWrite)]
		l.written += len(chunk)
		l.forget(none)
		l.progress = time.Now()
		l.mu.Unlock()
		if _, err := c.Write(chunk); err != nil {
			return
		}
	}
	// A socket that is closed with unread input is reset, and the peer loses the last frames.
	if half, ok := c.Conn.(interface{ CloseWrite() error }); !ok || half.CloseWrite() != nil {
		c.cut()
	}
}
