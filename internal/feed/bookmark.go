package feed

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/stored"
)

// bookmark finds the line of a file with which to go on after a resume. Every line of data uses one
// sequence number, also if it is bad or dropped. So the journal alone says how many lines the run
// has had, at the very moment of a crash, and only the number of a file's first line is noted here.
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
}

func (b *bookmark) open(path string, next uint64) error {
	b.path, b.next = path, next
	err := readState(path, &b.earlier)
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
	b.begun, b.skip = true, 0
	switch {
	case !first || b.next == 1:
	case m.Head == b.earlier.Head && (isFile || timed): // lines without a time may well repeat
		b.skip, b.current = b.next-b.earlier.Sequence, &b.earlier
		if b.earlier.Zero != nil {
			p.clock.zero = b.earlier.Zero
		}
		return nil
	case isFile && b.earlier.Head == "":
		b.skip, m.Sequence, b.current = b.next-1, 1, m
		p.host.say("the run has had %d lines, which are taken to be the first of this file", b.skip)
		return nil
	case isFile:
		p.host.say("this is another file than the run has read so far: reading it from its start")
	}
	return m
}

// pass is called before an entry is sent, and stores the mark if that has changed.
func (b *bookmark) pass(ctx context.Context, p *player, e *entry) error {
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
	if err := writeState(b.path, b.current); err != nil {
		return fmt.Errorf("the place in the file cannot be stored: %w", err)
	}
	return nil
}
