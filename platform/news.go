package platform

import (
	"math/bits"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// A condition or a setting may read what another platform posts. The compiler knows which templates
// do, so a platform whose posting has changed sends a notice to all their platforms, which arrives
// when the change can be read. To them, the posting is then a value that changes only at events.

// news is what a template needs to send notices, and to take them.
type news struct {
	// announcement is defined only if a posting has readers.
	announcement State[announcement]
	announce     sim.Event[sim.None]
	// readByParts holds what Slot.Reads was given.
	readByParts map[*Slot][]*Posting

	// The other fields are defined only if the template takes notices.
	roll         *Roll
	reader       State[newsReader]
	notice, look sim.Event[sim.None]
}

// templateSet has a bit for the number of each template.
type templateSet uint64

type announcement struct {
	// Readers are those that Due will tell.
	Readers templateSet
	Due     sim.Ref
}

type newsReader struct {
	// IsLooking is set from a notice until the look that follows it.
	IsLooking bool
	// IsInformed is set once the first postings of the listed platforms can be read.
	IsInformed bool
}

// postedRead is a place where a script reads PLATFORM.PART.NAME.
type postedRead struct {
	// postings has an element for each template that posts the name.
	postings []*Posting
	of       *script.Expr
}

// subscription tells a template of the postings of one platform, or with 0 of all.
type subscription struct {
	reader *template
	of     sim.EntityID
}

// readersOf returns the templates that follow the posting of a platform.
func (o *Posting) readersOf(id sim.EntityID) (readers templateSet) {
	for _, s := range o.subscriptions {
		if s.of == 0 || s.of == id {
			readers |= 1 << s.reader.number
		}
	}
	return readers
}

// announceSoon tells readers of a change once the platform has no more events at this instant. So a
// place that is freed and at once granted again wakes nobody in between.
func (p *Platform) announceSoon(readers templateSet) {
	if readers == 0 {
		return
	}
	n := &p.template.news
	state := n.announcement.Of(p)
	state.Readers |= readers
	Reschedule(p, n.announce, &state.Due, p.Now())
}

func (p *Platform) announce() {
	if p.template.news.announcement.template == nil {
		return
	}
	state := p.template.news.announcement.Of(p)
	for ; state.Readers != 0; state.Readers &= state.Readers - 1 {
		n := &p.world.templates[bits.TrailingZeros64(uint64(state.Readers))].news
		for _, id := range n.roll.All(p) {
			n.notice.Send(p.context, id, p.world.leastDelay, sim.None{}) // which is the delay of a total
		}
	}
}

// startReading schedules the looks of a new platform, for the changes that no notice tells it of.
func (p *Platform) startReading() {
	n, w := &p.template.news, p.world
	if n.roll == nil {
		return
	}
	firstPostings := sim.Time(w.leastDelay)
	if p.Now() <= firstPostings {
		n.look.ScheduleAt(p.context, firstPostings, sim.None{})
	} else {
		n.reader.Of(p).IsInformed = true
	}
	if p.Parent() != 0 && !w.instant { // it is not on the roll yet
		n.look.Schedule(p.context, w.leastDelay, sim.None{})
		n.look.Schedule(p.context, w.leastDelay.Mul(2), sim.None{})
	}
}
