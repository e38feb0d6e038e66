package node

import (
	"time"

	"github.com/simnode/simnode/internal/base/tree"
	"github.com/simnode/simnode/node/internal/poll"
	"github.com/simnode/simnode/sim"
)

// This file lets a Part take part in polls, which serve two ends. Within a window, members that have
// too many neighbours for promises advance by the floor that a poll finds. And with or without a
// window, polls sum what each phase has added to totals.

// polls is a Part's state of the polls.
type polls struct {
	*poll.Voter
	// floor is that of the last complete poll. No region affects another before it plus a lookahead.
	floor sim.Time
	// completed is the wall time at which that poll became complete.
	completed time.Time
	// leastSent is the earliest event that the member has sent since its last vote.
	leastSent sim.Time
	// isUnmarked holds, by member, whether the next frame has content that no poll counts yet.
	isUnmarked []bool

	// phase is the time of the first phase whose sums have not all arrived, or Never without totals.
	phase sim.Time
	// sums holds those of the local regions since the last vote.
	sums []sim.Patch
}

func newPolls(w *world) polls {
	m := w.members
	return polls{
		Voter:     poll.NewVoter(m.n, m.me, w.declared.AddSums),
		leastSent: sim.Never, isUnmarked: make([]bool, m.n), phase: w.summedPhase(0),
	}
}

// pollsSums reports whether polls sum what phases add to totals.
func (w *world) pollsSums() bool { return w.declared.AddSums != nil && w.hasOtherMembers() }

// summedPhase returns the time of the first phase from t on whose sums need a poll, or Never.
func (w *world) summedPhase(t sim.Time) sim.Time {
	if !w.pollsSums() {
		return sim.Never
	}
	return w.actingPhase(t)
}

// sumsDue returns the time at which the first sums that have not arrived yet must become visible.
func (p *Part) sumsDue() sim.Time { return p.polls.phase.Add(p.w.lookahead) }

// floor returns the time before which the member has nothing left to do. It keeps the coordinator's
// floor from passing a phase whose sums are still on their way, so that no sums are in flight at a
// cut.
func (p *Part) floor() sim.Time { return min(p.slowest(), p.polls.phase) }

// voteDue reports whether the member should vote now. All members vote under the same conditions,
// and each meets them in time. So every poll that begins also completes.
func (p *Part) voteDue() bool {
	s := &p.polls
	if !s.MayVote() || p.pacing.hold {
		return false
	}
	if p.slowest() > s.phase {
		return true
	}
	allowed := s.floor.Add(p.least)
	if p.near != nil || allowed >= p.window.end || p.failure != nil {
		return false
	}
	// A vote after half a lookahead brings the next bound while the member still has work.
	effect := p.effects.least()
	isHalfway := effect > s.floor.Add(p.least/2-1) && effect > s.floor
	return effect >= allowed || (isHalfway && (!p.workersStarted || time.Since(s.completed) > flushNext))
}

// vote casts the member's vote. All its frames must be marked.
func (p *Part) vote() {
	s := &p.polls
	s.Vote(poll.Ballot{Floor: min(p.effects.least(), s.leastSent), Phase: p.w.summedPhase(p.slowest()), Sums: s.sums})
	s.leastSent, s.sums = sim.Never, nil
	p.completePoll()
}

// markFrame lets the next poll count the frame for a member, if that has any content.
func (p *Part) markFrame(member int) {
	if p.polls.isUnmarked[member] {
		p.polls.isUnmarked[member] = false
		last := p.lastPiece(member)
		last.data = append(last.data, segmentMark, p.polls.CountSent(member))
	}
}

// addLetters appends the member's letters to frames, and returns their receivers. A member that is
// held sends none, since a takeover counts on its silence.
func (p *Part) addLetters() (receivers []int) {
	if p.pacing.hold {
		return nil
	}
	for _, letter := range p.polls.Letters() {
		p.markFrame(letter.To)
		last := p.lastPiece(letter.To)
		last.data = appendBallot(append(last.data, segmentBallot), &letter.Ballot)
		receivers = append(receivers, letter.To)
	}
	return receivers
}

// marked implements recipient.
func (p *Part) marked(mark uint8) { p.polls.CountArrived(mark) }

// balloted implements recipient.
func (p *Part) balloted(from int, b poll.Ballot) error { return p.polls.Take(from, b) }

// completePoll applies the result of the poll, if that has become complete.
func (p *Part) completePoll() {
	s := &p.polls
	result, ok := s.Complete()
	if !ok {
		return
	}
	s.floor, s.completed = max(s.floor, result.Floor), time.Now()
	for _, r := range p.own {
		p.deliverSums(r, result.Sums)
		if result.Phase > s.phase {
			p.markDirty(r.id)
		}
	}
	s.phase = max(s.phase, result.Phase)
	p.changed()
}

func (p *Part) deliverSums(r *region, sums []sim.Patch) {
	if len(sums) == 0 {
		return
	}
	o := p.inboxOf(r.id)
	for _, sum := range sums {
		sum.Shared = true
		o.writes.patches = append(o.writes.patches, sum)
	}
	if p.w.checksPromises && o.writes.least() < p.ready.bounds[r.id] {
		p.end(brokenPromise("a poll", r.id, o.writes.least(), p.ready.bounds[r.id]))
	}
}

func appendBallot(dst []byte, b *poll.Ballot) []byte {
	dst = le.AppendUint64(le.AppendUint64(dst, uint64(b.Floor)), uint64(b.Phase))
	dst = le.AppendUint32(dst, uint32(len(b.Frames)))
	for _, c := range b.Frames {
		dst = le.AppendUint32(le.AppendUint16(dst, uint16(c.Member)), c.Messages)
	}
	return (&writes{patches: b.Sums}).append(dst)
}

// ballot decodes a ballot of a job that runs p.
func (d *reader) ballot(p *sim.Program) (b poll.Ballot) {
	b.Floor, b.Phase = sim.Time(d.Uint64()), sim.Time(d.Uint64())
	if b.Floor < 0 || b.Phase < 0 {
		d.fail("a ballot with a floor of %v and a phase at %v", b.Floor, b.Phase)
	}
	for range d.count(2 + 4) {
		b.Frames = append(b.Frames, tree.Count{Member: int(d.Uint16()), Messages: d.Uint32()})
	}
	var sums writes
	isTotal := func(tile uint32) bool { return p.Tiles[tile].Side == 0 }
	if d.writes(p, isTotal, &sums); len(sums.changes) > 0 {
		d.fail("a ballot with changes of cells")
	}
	b.Sums = sums.patches
	return b
}
