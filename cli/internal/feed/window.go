package feed

import (
	"context"
	"errors"
	"slices"

	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// A stream's lines are sent in their order, but read ahead. So neither a line that is a little out
// of order is late, nor does one with a wrong time far in the future hold up those behind it.

// A window is full with this many lines, or bytes.
const windowLines, windowSize = 2048, 2 << 20

// entry is a line of data that has been read ahead.
type entry struct {
	number, size int
	input        participant.Input
	at           sim.Time
	timed        bool
	// problem is nil unless the line is bad.
	problem error
	// head is set for the first entry of a file that the run has not had.
	head *mark
	// upTo covers the lines of its file up to this one.
	upTo prefix
}

func (s *stream) isFull() bool { return len(s.window) >= windowLines || s.size >= windowSize }

// due returns how many entries must be sent before the run goes to until.
func (s *stream) due(until sim.Time) (n int) {
	for i := range s.window {
		if e := &s.window[i]; (e.problem != nil && i == n) || (e.problem == nil && (!e.timed || e.at < until)) {
			n = i + 1
		}
	}
	return n
}

// certain returns how many entries a run without a pace is sent at once.
func (s *stream) certain() int {
	if s.isFull() && !s.ended {
		return (len(s.window) + 1) / 2
	}
	return len(s.window)
}

// fill moves the lines that have come into the windows, without waiting, and returns their number.
// Each stream has the same share.
func (p *player) fill() (read int) {
	behind := p.source.isBehind()
	for more := true; more && !p.closed && len(p.streams) < 2*maxPeers; {
		select {
		case s, ok := <-p.source.streams:
			p.closed = !ok
			if ok {
				s.parser.isUsed = p.mapping.isUsed
				p.streams = append(p.streams, s)
			}
		default:
			more = false
		}
	}
	for _, s := range p.streams {
		// The player is the only receiver, so only the end can be there without being counted.
		for n := max(len(s.batches), 1); n > 0 && !s.isFull() && !s.ended; n-- {
			select {
			case lines, ok := <-s.batches:
				s.ended, read = !ok, read+max(len(lines), 1)
				for _, l := range lines {
					p.read(s, l)
				}
			default:
			}
		}
		if s.ended || (!behind && len(s.batches) == 0) {
			p.bookmark.atEnd(p)
		}
	}
	return read
}

// read adds a line to the window, unless it has no data or the run has it already.
func (p *player) read(s *stream, l line) {
	if p.bookmark.refusal != nil {
		return
	}
	if l.first && s.parser.header == "" && p.source.file != nil && p.bookmark.earlier.Header != "" {
		s.parser.takeHeader(p.bookmark.earlier.Header)
	}
	s.atHead = s.atHead || l.first
	cells, err := s.parser.parse(l)
	if errors.Is(err, errNoData) {
		if l.text == s.parser.header {
			p.nameUnused(slices.DeleteFunc(slices.Clone(s.parser.columns), p.mapping.isUsed))
			p.checkHeader(s)
		}
		return
	}
	var r reading
	if err == nil {
		decimalComma := l.text[0] != '{' && s.parser.separator != ','
		r, err = p.mapping.read(cells, decimalComma)
		p.nameUnused(r.unused)
		if err == nil && decimalComma {
			err = p.checkMarks(s, l.number, cells)
		}
		if l.text[0] != '{' && p.mapping.needs(s.lacking, &r) {
			err = errHeader
		}
		if err == nil && r.time == "" && s.atHead {
			p.explainUntimed(whereIs(s.peer, l.number), cells)
		}
	}
	e := entry{number: l.number, size: len(l.text), input: r.input, timed: err == nil && r.time != ""}
	if s.atHead && p.isReplayable() {
		e.head = p.bookmark.begin(p, l.text, s.parser.header, e.timed)
		s.read = prefix{}
	}
	s.read = s.read.with(l.text)
	e.upTo = s.read
	s.atHead = false
	if e.timed {
		e.at, err = p.clock.timeOf(r.time, r.timeUnit, p.timeOfFirst())
		if p.clock.assumed != "" && p.clock.followsScenario() {
			p.sayOnce("assumed", "%s: %.400s", whereIs(s.peer, l.number), p.clock.assumed)
		}
	}
	e.problem, e.timed = err, e.timed && err == nil
	if e.timed {
		p.latest = e.at
	} else if p.step == 0 {
		e.at = p.latest // without a pace, the present is the time of the line before
	}
	if p.bookmark.skip > 0 {
		p.bookmark.skipOne(p, &e)
		return
	}
	s.window, s.size = append(s.window, e), s.size+e.size
}

// isReplayable reports whether the source may deliver the same lines again after a resume.
func (p *player) isReplayable() bool { return p.source.socket == nil }

// queueEach queues the first count entries of every stream, and forgets the streams that are done.
// timely reports whether one of the lines had a time that has not passed.
func (p *player) queueEach(ctx context.Context, count func(*stream) int) (sent int, timely bool, err error) {
	if p.bookmark.refusal != nil {
		return 0, false, p.bookmark.refusal
	}
	for _, s := range p.streams {
		n := count(s)
		for i := range n {
			e := &s.window[i]
			if err := p.bookmark.pass(ctx, p, e); err != nil {
				return 0, false, err
			}
			timely = timely || (e.timed && e.at >= p.seat.Now())
			s.size -= e.size
			p.queue(s.peer, e)
		}
		s.window, sent = slices.Delete(s.window, 0, n), sent+n
		if p.queued >= windowLines {
			if err := p.advance(ctx, p.seat.Now()); err != nil {
				return 0, false, err
			}
		}
	}
	p.streams = slices.DeleteFunc(p.streams, func(s *stream) bool { return s.ended && len(s.window) == 0 })
	return sent, timely, nil
}

// sentLine is a line whose input the run has not answered.
type sentLine struct {
	peer   string
	number int
	late   bool
}

func (p *player) queue(peer string, e *entry) {
	now := p.seat.Now()
	late := e.timed && e.at < now
	if late && !p.warnedLate {
		p.warnedLate = true
		p.host.Say("%s is late: it is for %v, but the run has already passed %v; late lines are counted; "+
			"use delay=T to allow for them", whereIs(peer, e.number), e.at, now)
	}
	switch {
	case e.problem != nil:
		p.Lines++
		p.bad(whereIs(peer, e.number), e.problem)
	case late && p.spec.dropsLate:
		p.Lines++
		p.Late++
		p.Dropped++
	default:
		e.input.Time = new(max(e.at, now))
		p.sent[e.input.Time] = sentLine{peer, e.number, late}
		p.seat.Send(e.input)
		p.queued++
		return
	}
	if p.isReplayable() { // an input that is refused uses up the line's number; see bookmark
		p.seat.Send(participant.Input{})
		p.queued++
	}
}

// answered counts the lines that were sent, of which the run has refused some.
func (p *player) answered(refused []participant.Refused) {
	p.Lines += int64(len(p.sent))
	for _, r := range refused {
		if l, ok := p.sent[r.Input.Time]; ok {
			p.bad(whereIs(l.peer, l.number), r.Reason)
			delete(p.sent, r.Input.Time)
		}
	}
	for _, l := range p.sent {
		p.Applied++
		if l.late {
			p.Late++
		}
	}
	clear(p.sent)
	p.queued = 0
}
