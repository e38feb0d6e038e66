package link

import (
	"bytes"
	"fmt"
	"time"

	"github.com/klauspost/compress/s2"
)

// maxCompressed is the size in bytes of the largest message that is compressed. A larger one takes
// the receiver's memory only as its bytes arrive.
const maxCompressed = 64 << 20

// data handles a data frame, and appends the messages that it completes to s.out. A duplicate is
// dropped, and a frame that is out of order is buffered if there is room.
func (s *Session) data(now time.Duration, r received) error {
	x := &s.rx
	switch ahead := r.seq - x.next; {
	case r.seq < x.next:
		s.stats.Duplicates++
		x.ackNow = true
		return nil
	case ahead > uint64(s.cfg.Ahead):
		s.stats.Early++
		return nil
	case ahead > 0:
		if x.early == nil {
			x.early = make([]early, s.cfg.Ahead+1)
		}
		e := &x.early[r.seq%uint64(len(x.early))]
		if e.here {
			s.stats.Duplicates++
			return nil
		}
		if x.ahead+len(r.body)+frameCost > s.cfg.Window {
			s.stats.Early++
			return nil
		}
		x.ahead += len(r.body) + frameCost
		*e = early{true, r.kind, r.body}
		return nil
	}
	if err := s.accept(now, r.kind, r.body); err != nil {
		return err
	}
	for x.early != nil {
		e := &x.early[x.next%uint64(len(x.early))]
		if !e.here {
			return nil
		}
		k, body := e.kind, e.body
		*e = early{}
		x.ahead -= len(body) + frameCost
		if err := s.accept(now, k, body); err != nil {
			// Drop the error, so that the messages before this buffered frame are still delivered.
			// The frame is not acknowledged, and is refused again when the peer resends it.
			s.stats.Refused++
			return nil
		}
	}
	return nil
}

// accept consumes the next frame in sequence.
func (s *Session) accept(now time.Duration, k kind, body []byte) error {
	x := &s.rx
	if x.size+len(body) > s.cfg.MaxMessage || len(x.fragments)*frameCost > s.cfg.MaxMessage {
		return fmt.Errorf("%w: a message of more than %d bytes, or in too many parts", ErrFrame, s.cfg.MaxMessage)
	}
	if k == kindFragment {
		if len(body) == 0 {
			return fmt.Errorf("%w: an empty part of a message", ErrFrame)
		}
		x.fragments, x.size = append(x.fragments, body), x.size+len(body)
	} else {
		message, err := x.reassemble(body, k == kindCompressed, min(s.cfg.MaxMessage, maxCompressed))
		if err != nil {
			return err
		}
		s.out = append(s.out, message)
		x.fragments, x.size = nil, 0
	}
	if x.bytes == 0 {
		x.ackAt = now + s.cfg.AckDelay
	}
	x.bytes += len(body) + frameCost
	x.ackNow = x.ackNow || x.bytes >= s.cfg.AckBytes
	x.next++
	return nil
}

// reassemble joins and decompresses the message whose final fragment is last. limit is the
// most bytes that it may decompress to.
func (x *receiver) reassemble(last []byte, compressed bool, limit int) ([]byte, error) {
	message := last
	if len(x.fragments) > 0 {
		message = bytes.Join(append(x.fragments, last), nil)
	}
	if !compressed {
		return message, nil
	}
	n, err := s2.DecodedLen(message)
	if err != nil || n > limit {
		return nil, fmt.Errorf("%w: a compressed message that claims %d bytes, at most %d are allowed (%v)", ErrFrame, n, limit, err)
	}
	out, err := s2.Decode(nil, message)
	if err != nil {
		return nil, fmt.Errorf("%w: a compressed message: %v", ErrFrame, err)
	}
	return out, nil
}
