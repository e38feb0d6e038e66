package feed

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/live/feedstate"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// bookmark finds the line of a file with which to go on after a resume. Every line of data uses one
// sequence number, also if it is bad or dropped. So the journal alone says how many lines the run
// has had, at the very moment of a crash, and only the number of a file's first line is needed
// here.
type bookmark struct {
	path string
	// earlier is the mark that an earlier attempt has left, and next the first number of this one.
	earlier mark
	next    uint64
	// skip is the number of lines still to be passed over.
	skip uint64
	// begun is set once a first line has been read.
	begun bool
	// current is the mark of the file whose lines are being sent, or nil.
	current *mark
	// guess is set while lines are passed over without a mark that shows them to be repeats, and
	// refusal once they cannot be.
	guess   *guess
	refusal error
	// passed covers the lines of the current file that were sent, and noted is when the mark last
	// got that.
	passed prefix
	noted  time.Time
}

// prefix identifies the first lines of data of a file.
type prefix struct {
	Lines uint64 `json:"lines"`
	Sum   uint32 `json:"sum"`
}

func (p prefix) with(line string) prefix {
	return prefix{p.Lines + 1, crc32.Update(p.Sum, crc32.IEEETable, []byte(line+"\n"))}
}

// guess holds the times of the lines that are taken for repeats, as far as the scenario fixes them.
type guess struct {
	// earliest is Never without such times, and last is 0 if the last good line has none.
	earliest, last sim.Time
}

// mark is what is stored of a file.
type mark struct {
	// Head is the hash of its first line of data, and Sequence the number of that.
	Head     string `json:"head"`
	Sequence uint64 `json:"sequence"`
	// Header is that of CSV, which a file that has replaced another may lack.
	Header string `json:"header,omitempty"`
	// Zero is that of the clock.
	Zero *stamp `json:"zero,omitempty"`
	// Had covers lines that the run has had, by which an edit of them is noticed.
	Had prefix `json:"had,omitzero"`
}

func (b *bookmark) open(path string, next uint64) error {
	b.path, b.next = path, next
	err := feedstate.Read(path, &b.earlier)
	if b.earlier.Sequence > next || next == 1 { // it is of another run
		b.earlier = mark{}
	}
	return err
}

// begin is called for the first line of data of each file. It returns the mark to store before that
// line is sent, or nil if the run has had the line.
func (b *bookmark) begin(p *player, text, header string, timed bool) *mark {
	m := &mark{Head: stored.Hash([]byte(text)), Header: header}
	isFile, first := p.source.file != nil, !b.begun
	b.begun = true
	b.skip = 0
	b.guess = nil
	switch {
	case !first || b.next == 1:
	case m.Head == b.earlier.Head && (isFile || timed): // lines without a time may well repeat
		b.skip, b.current = b.next-b.earlier.Sequence, &b.earlier
		if b.earlier.Zero != nil {
			p.clock.zero = b.earlier.Zero
		}
		return nil
	case isFile && b.refuseSwapped(p.host, m):
	case isFile && b.earlier.Head == "":
		b.skip = b.next - 1
		m.Sequence = 1
		b.current = m
		b.guess = &guess{earliest: sim.Never}
		return nil
	case isFile:
		p.host.Say("this is not the file that the run has read so far: reading it from the start")
	}
	return m
}

// refuseSwapped refuses a file that another feed of the run has read, and reports whether it did.
func (b *bookmark) refuseSwapped(h *Host, m *mark) bool {
	for _, name := range slices.Sorted(maps.Keys(h.OtherStates)) {
		var other mark
		if feedstate.Read(h.OtherStates[name], &other) == nil && other.Head == m.Head {
			b.refusal = usage.Errorf("%s has read this file, so nothing was sent: repeat the --feed flags in their original order",
				name)
			return true
		}
	}
	return false
}

// skipOne passes over an entry. After the last of a guess, it checks that the run can have had
// them.
func (b *bookmark) skipOne(p *player, e *entry) {
	b.skip, p.Skipped = b.skip-1, p.Skipped+1
	if had := b.current.Had; e.upTo.Lines == had.Lines && e.upTo != had {
		p.Skipped = 0
		b.refusal = usage.Errorf("its first %d lines of data have changed since the run received them, so nothing was sent: "+
			"undo the change, or feed a file that has only the remaining lines", had.Lines)
	}
	g := b.guess
	if g == nil {
		return
	}
	if e.timed && p.clock.zero == nil {
		g.earliest, g.last = min(g.earliest, e.at), e.at
	} else if e.problem == nil {
		g.last = 0
	}
	if b.skip > 0 {
		return
	}
	// A paced run is sent lines up to one that lies within its step. Without a pace, lines that are
	// out of order reach further, and all may have been sent just before time was let pass.
	now, at := p.seat.Now(), g.last
	if p.step == 0 {
		at = g.earliest
	}
	b.guess = nil
	if now > 0 && at != sim.Never && at > now.Add(p.step).Add(p.spec.delay) {
		b.refuse(p, fmt.Sprintf("it is at %v, and one of this file's first %d lines is for %v", now, b.next-1, at))
		return
	}
	p.host.Say("the run has received %d lines, which are assumed to be the first lines of this file", b.next-1)
}

// atEnd is called when all that a file holds has been read.
func (b *bookmark) atEnd(p *player) {
	if b.guess != nil {
		b.refuse(p, fmt.Sprintf("this file has only %d", p.Skipped))
	}
}

func (b *bookmark) refuse(p *player, why string) {
	p.Skipped = 0
	b.guess = nil
	b.refusal = usage.Errorf("the run has received %d lines, but %s, so this is not the file that it has read, and nothing was sent: "+
		"append the lines to that file and feed it again, or send them on standard input with the source -; "+
		"a feed can distinguish files if it always uses state=FILE", b.next-1, why)
}

// pass is called before an entry is sent, and stores the mark if that has changed.
func (b *bookmark) pass(ctx context.Context, p *player, e *entry) error {
	b.passed = e.upTo
	if e.head != nil {
		// The run must have all earlier lines, or the mark would be ahead of the journal.
		if err := p.advance(ctx, p.seat.Now()); err != nil {
			return err
		}
		b.current, e.head.Sequence = e.head, p.seat.last.Next
	} else if b.current == nil || b.current.Zero == p.clock.zero {
		return nil
	}
	b.current.Zero = p.clock.zero
	return b.store()
}

// noteEvery is the least wall time between two notes of the lines that the run has had.
const noteEvery = time.Second

// note is called between steps, when the run has all lines that were sent.
func (b *bookmark) note() error {
	if b.current == nil || b.passed.Lines <= b.current.Had.Lines || time.Since(b.noted) < noteEvery {
		return nil
	}
	b.current.Had, b.noted = b.passed, time.Now()
	return b.store()
}

func (b *bookmark) store() error {
	if err := feedstate.Write(b.path, b.current); err != nil {
		return fmt.Errorf("cannot save the position in the file: %w", err)
	}
	return nil
}
