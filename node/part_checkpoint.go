package node

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/sim"
)

// RestoredFrom identifies the checkpoint that a Part resumes from.
type RestoredFrom struct {
	// At is the simulated time of the checkpoint.
	At sim.Time
}

// Checkpoint starts checkpoint n of this member's regions at time at. A cut at that time must have
// just ended, and no region may be running. It returns at once; another goroutine may call
// Capture.Write while the regions continue to run.
func (p *Part) Checkpoint(n uint64, at sim.Time) (*Capture, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.slices.running > 0 || p.cutting >= 0 {
		return nil, fmt.Errorf("internal error: checkpoint %d at %v while %d regions run", n, at, p.slices.running)
	}
	for _, r := range p.own {
		if p.next[r.id] < at || len(p.mail.inbox[r.id]) > 0 {
			return nil, fmt.Errorf("internal error: checkpoint %d at %v while region %d is at %v", n, at, r.id, p.next[r.id])
		}
	}
	return p.beginCapture(n, at)
}

// Restore reads the checkpoint regions for which this member is the source. Records that belong to
// other members are passed to yield in pieces. Every other member gets a piece marked last, even if
// it is empty. The caller may retain the pieces.
func (p *Part) Restore(ctx context.Context, regions []RegionChunks, yield func(to int, data []byte, last bool) error) error {
	if p.options.Restore == nil {
		return fmt.Errorf("internal error: a part that starts from the scenario has nothing to restore")
	}
	x := newRestorer(p.w, p.options.Restore.At)
	// yield is called without the lock, since it may wait for the goroutine that calls
	// TakeRestored.
	do := func(step func() error) error {
		p.mu.Lock()
		x.seenPublications = p.restoredPublications()
		err := step()
		pieces := x.pieces()
		p.mu.Unlock()
		for _, piece := range pieces {
			if err == nil {
				err = yield(piece.to, piece.data, piece.last)
			}
		}
		return err
	}
	for _, chunks := range regions {
		if err := x.readRegion(ctx, chunks, x, do); err != nil {
			return fmt.Errorf("restoring the checkpoint at %v: %w", x.at, err)
		}
	}
	if err := do(x.addNewEntities); err != nil {
		return err
	}
	return do(func() error {
		x.finish()
		return nil
	})
}

func (p *Part) restoredPublications() map[publicationID]bool {
	if p.restoring == nil {
		p.restoring = map[publicationID]bool{}
	}
	return p.restoring
}

// TakeRestored applies a piece that another member's Restore produced for this one.
func (p *Part) TakeRestored(from int, data []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.options.Restore == nil {
		return fmt.Errorf("internal error: member %d restores for a part that starts from the scenario", from)
	}
	return p.w.applyRestorePiece(p.restoredPublications(), from, data, p.options.Restore.At)
}

// EndRestore ends a restore after all pieces from all members have been applied. A cut at the
// checkpoint's time must follow; it creates the ghosts on all members.
func (p *Part) EndRestore() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.options.Restore == nil {
		return fmt.Errorf("internal error: the end of a restore in a part that starts from the scenario")
	}
	at := p.options.Restore.At
	p.restoring = nil
	p.w.finishRestore(at)
	p.delays.paging = p.w.markPaging()
	p.setCap(at)
	p.polls.phase = p.w.summedPhase(at)
	p.stopAsked = p.w.past.stopAsked
	if lead := p.w.past.warnings.lead; lead > p.w.margins.MaxLead {
		p.failure, p.changes = overshoot(lead, at), true // the jump may not be visible yet
	}
	for _, r := range p.own {
		if next := r.next(); next < at {
			return fmt.Errorf("the checkpoint at %v contains an event for region %d at %v", at, r.id, next)
		}
	}
	p.refreshRegions()
	return nil
}
