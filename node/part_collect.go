package node

import (
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// What a part hands out: event frames for other members, and reports for the coordinator.

// flushAfter is for how long a part with work to do keeps what others wait for. Sooner, but not before flushNext, it
// hands that out when it has come half a lookahead further: others then get their next bounds while all still work, and
// nobody waits for the way there and back.
const (
	flushAfter = 5 * time.Millisecond
	flushNext  = 300 * time.Microsecond
)

// Memory is where event frames have their memory. Its methods are called with the lock of the part held.
type Memory interface {
	// Take returns an empty slice with room for n bytes.
	Take(n int) []byte
	// Give takes the memory of a frame that was read.
	Give(frame []byte)
}

// newMemory is made anew for each frame.
type newMemory struct{}

func (newMemory) Take(n int) []byte { return make([]byte, 0, n) }
func (newMemory) Give([]byte)       {}

// Collect takes what there is to send and to report since the last call.
func (p *Part) Collect() control.Collected {
	p.mu.Lock()
	c := control.Collected{
		Busy: p.running > 0, Changed: p.changes, StopAsked: p.stopAsked, Fault: p.fault,
	}
	outgoing := p.number(&c)
	if p.changes {
		c.Reports = p.reports()
		p.changes = false
	}
	if f := p.failure; f != nil && f.hop > 0 {
		c.Hop = f.hop
	} else if f != nil {
		c.Failure = &control.Failure{Time: f.Time, Key: f.key, Seq: f.seq, Text: f.Error()}
	}
	pending := p.pending
	p.flushed, p.flushedAt = time.Now(), p.slowest()
	if len(pending) > 0 {
		p.pending, p.npending = nil, 0
		p.changed() // workers may wait for room
	}
	c.Events = p.w.past.events
	p.mu.Unlock()
	for _, r := range p.own {
		c.Events += r.shownEvents.Load()
	}
	for i := range c.Batches {
		frame := join(outgoing[i])
		c.Batches[i].Room, c.Batches[i].Data = frame[:control.FrameRoom], frame[control.FrameRoom:]
	}
	p.recycle(outgoing)
	c.Observations = appendObservations(nil, pending)
	return c
}

// number numbers the event frames that go out now and returns the pieces of each.
func (p *Part) number(c *control.Collected) (outgoing [][]*piece) {
	for m, pieces := range p.outgoing {
		if len(pieces) == 0 {
			continue
		}
		p.frames[m]++
		c.Batches = append(c.Batches, control.Outgoing{To: m, Number: p.frames[m]})
		outgoing = append(outgoing, pieces)
		p.outgoing[m] = nil
	}
	return outgoing
}

// join makes a frame of pieces. It takes the memory of the first, which is mostly the only one.
func join(pieces []*piece) []byte {
	first := pieces[0]
	frame := first.data
	for _, p := range pieces[1:] {
		frame = append(frame, p.data[control.FrameRoom:]...)
	}
	first.data, first.gave = nil, len(frame)
	return frame
}

// reports tells of the regions that changed since the last time.
func (p *Part) reports() (list []lbts.Report) {
	for _, r := range p.own {
		i := r.id
		if !p.dirty[i] {
			continue
		}
		p.dirty[i] = false
		report := lbts.Report{Region: i, Next: p.next[i]}
		for j, least := range p.sent[i] {
			if least != sim.Never {
				report.Sent = append(report.Sent, lbts.Sent{To: j, Batch: p.frames[p.w.members.owner[j]], Least: least})
				p.sent[i][j] = sim.Never
			}
		}
		for j, n := range p.got[i] {
			if n > 0 {
				report.Received = append(report.Received, lbts.Received{From: j, Batch: n})
				p.got[i][j] = 0
			}
		}
		list = append(list, report)
	}
	return list
}

// flushDue tells whether others should hear now what a part with work to do has done.
func (p *Part) flushDue() bool {
	since := time.Since(p.flushed)
	return since > flushAfter || since > flushNext && p.slowest() >= p.flushedAt.Add(p.w.lookahead/2)
}

// slowest returns the least next event of the member's regions.
func (p *Part) slowest() sim.Time {
	least := sim.Never
	for _, r := range p.own {
		least = min(least, p.next[r.id])
	}
	return least
}

// sparePiece returns an empty piece with room, or nil if there is none.
func (p *Part) sparePiece() *piece {
	n := len(p.spares)
	if n == 0 {
		return nil
	}
	spare := p.spares[n-1]
	p.spares = p.spares[:n-1]
	return spare
}

// recycle takes back pieces that were made frames, and gives memory to those whose own has gone with the frame.
func (p *Part) recycle(outgoing [][]*piece) {
	if len(outgoing) == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, pieces := range outgoing {
		for _, piece := range pieces {
			piece.data, piece.sent = piece.data[:0], piece.sent[:0]
			if piece.data == nil {
				piece.data = p.options.Memory.Take(piece.gave + piece.gave/8)
			}
		}
		p.spares = append(p.spares, pieces...)
	}
}
