package queues

import (
	"math"
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// The values of the settings preemption, shift_end and on_failure that interrupt.
const (
	resumeHold  = "resume"
	restartHold = "restart"
)

func interrupts(manner string) bool { return manner == resumeHold || manner == restartHold }

// begun is a request that has been granted and not released.
type begun struct {
	// Job is the request as it was first granted, with its whole hold.
	Job job[loan]
	// Number is the number of the request's holding. It is 0 while the request is paused, and so
	// waits in the line again.
	Number int
}

func (b *begun) rank() rank { return b.Job.rank() }

// IsGapInState reports whether the request has left its jobList.
func (b *begun) IsGapInState() bool { return b.Job.IsGapInState() }

func (b *begun) BecomeGap() {
	b.Job.BecomeGap()
	b.Number = 0
}

type interrupterState struct {
	// Begun is sorted by rank, so the last element that holds a number is the next to be
	// interrupted. It may have gaps.
	Begun  []begun
	Paused int
}

// interrupter takes a resource back from its holders. Only a resource that can do so has one.
type interrupter struct {
	*resource
	own                    platform.State[interrupterState]
	list                   jobList[begun, *begun]
	byPriority, byCapacity platform.Text
	byFailure              platform.Text
	interruptions, pauses  lineSeries
	pauseLengths           lineSeries
}

func newInterrupter(r *resource) *interrupter {
	slot := r.slot
	in := &interrupter{
		resource:   r,
		own:        platform.DefineState[interrupterState](slot),
		byPriority: slot.World().Text("priority"),
		byCapacity: slot.World().Text("capacity"),
		byFailure:  slot.World().Text("failure"),
	}
	in.list.requestOf = func(b *begun) requestID { return b.Job.What.id() }
	slot.Later(func() {
		in.interruptions = defineLineSeries(slot, sim.CounterSeries, "interrupted", "",
			"the interruptions, by priority, by a failure or at the end of a shift")
		in.pauses = defineLineSeries(slot, sim.GaugeSeries, "paused", "",
			"the interrupted requests that are waiting to resume")
		in.pauseLengths = defineLineSeries(slot, sim.SampleSeries, "pause", "s",
			"the time from an interruption until the request resumes, which is not included in wait")
		slot.Titles(
			sim.ResultTitle{Result: "interrupted", Title: "Interruptions",
				Better: sim.LowerIsBetter},
			sim.ResultTitle{Result: "paused", Title: "Interrupted and waiting",
				Better: sim.LowerIsBetter},
			sim.ResultTitle{Result: "pause", Title: "Length of an interruption",
				Better: sim.LowerIsBetter})
		in.watchRestarts()
	})
	return in
}

// releaseAllPaused is called when the platform is removed.
func (in *interrupter) releaseAllPaused(p *platform.Platform) {
	var paused []rank
	for j := range in.line.each(p) {
		if j.Served {
			paused = append(paused, j.rank())
		}
	}
	for _, last := range slices.Backward(paused) {
		in.releasePaused(p, in.line.list.indexOf(in.line.jobs(p), last))
	}
}

// started notes that a request holds a number, after a grant or a pause.
func (in *interrupter) started(p *platform.Platform, j job[loan], number int) {
	own := in.own.Of(p)
	if len(own.Begun) >= longList {
		if last := sim.Memo[lastHolder](p.Context(), in); j.rank().compare(last.rank) > 0 {
			last.rank = j.rank()
		}
	}
	at := in.list.after(own.Begun, j.rank())
	if at > 0 && own.Begun[at-1].Job.Arrival == j.Arrival { // it was paused
		own.Begun[at-1].Number = number
		in.pauseLengths.write(p, p.Now().Sub(j.Since).Seconds())
		in.countPaused(p, -1)
	} else {
		own.Begun, _ = in.list.insert(p, own.Begun, at, &begun{j, number})
	}
}

// ended forgets a request that has been released.
func (in *interrupter) ended(p *platform.Platform, l loan) {
	own := in.own.Of(p)
	wasLong := len(own.Begun) >= longList
	at := in.list.find(p, own.Begun, l.id())
	in.lending.tickets[l.Ticket].hold.Ended(p, own.Begun[at].Job.Arrival)
	own.Begun = in.list.remove(p, own.Begun, at)
	if wasLong && len(own.Begun) < longList {
		sim.ForgetMemo(p.Context(), in)
	}
}

// lastHolder is the memo of a long list of begun requests. If isKnown is set, no request after the
// rank holds a number.
type lastHolder struct {
	rank    rank
	isKnown bool
}

// holders returns a part of Begun that has all holders. Paused requests pile up after them.
func (in *interrupter) holders(p *platform.Platform) []begun {
	all := in.own.Of(p).Begun
	if len(all) < longList {
		return all
	}
	last := sim.Memo[lastHolder](p.Context(), in)
	if last.isKnown {
		all = all[:in.list.after(all, last.rank)]
	}
	for len(all) > 0 && all[len(all)-1].Number == 0 {
		all = all[:len(all)-1]
	}
	*last = lastHolder{rank{priority: math.NaN()}, true} // NaN comes before every priority
	if len(all) > 0 {
		last.rank = all[len(all)-1].rank()
	}
	return all
}

// releasePaused ends the paused request at an index of the line.
func (in *interrupter) releasePaused(p *platform.Platform, at int) {
	var j job[loan]
	in.line.remove(p, at, &j)
	in.ended(p, j.What)
	in.countPaused(p, -1)
	in.tell(p, released, &j.What, resourceNews{Reason: in.reasonOfEarlyEnd(p, &j.What)})
}

func (in *interrupter) countPaused(p *platform.Platform, change int) {
	in.own.Of(p).Paused += change
	in.pauses.write(p, float64(change))
}

// shed interrupts the holders that a failure or the end of a shift stops.
func (in *interrupter) shed(p *platform.Platform) {
	amount, manner, reason := in.excess(p)
	in.free(p, amount, manner, reason)
}

// yields reports whether a request holds the resource, and can be interrupted for a reason. A crew
// that is working overtime takes no new request, however urgent.
func (in *interrupter) yields(p *platform.Platform, b *begun, reason platform.Text) bool {
	if b.Number == 0 || reason != in.byPriority || !in.overlaps() {
		return b.Number != 0
	}
	return !in.isOvertime(p, in.holdingOf(p, b.Number))
}

// preempt frees an amount for a request of some priority, and reports whether it has done so.
func (in *interrupter) preempt(p *platform.Platform, priority float64, amount int) bool {
	if !interrupts(in.Preemption) {
		return false
	}
	found := 0
	for _, b := range slices.Backward(in.holders(p)) {
		if found >= amount || b.Job.Priority <= priority {
			break
		}
		if in.yields(p, &b, in.byPriority) {
			found += b.Job.What.Amount
		}
	}
	if found < amount {
		return false
	}
	in.free(p, amount, in.Preemption, in.byPriority)
	return true
}

// free interrupts the last holders, who must hold at least the amount.
func (in *interrupter) free(p *platform.Platform, amount int, manner string, reason platform.Text) {
	if amount <= 0 {
		return
	}
	all := in.holders(p)
	for at := len(all) - 1; amount > 0; at-- {
		if b := &all[at]; in.yields(p, b, reason) {
			amount -= b.Job.What.Amount
			in.interrupt(p, b, manner, reason)
		}
	}
}

// interrupt returns a holder to its place in the line.
func (in *interrupter) interrupt(
	p *platform.Platform, b *begun, manner string, reason platform.Text,
) {
	var h holding
	in.vacate(p, b.Number, &h)
	b.Number = 0
	j := b.Job
	j.Since = p.Now()
	j.Deadline = sim.Never
	if manner == resumeHold && h.End != (sim.Ref{}) {
		j.What.Hold = h.End.At.Sub(p.Now())
	}
	if manner == restartHold {
		lasted := b.Job.What.Hold - h.Loan.Hold + p.Now().Sub(h.Since)
		in.lending.tickets[h.Loan.Ticket].hold.Outlasted(p, j.Arrival, lasted)
	}
	in.line.insert(p, &j)
	in.countPaused(p, 1)
	in.interruptions.write(p, 1)
	news := resourceNews{Number: h.Number, Held: p.Now().Sub(h.Since), Reason: reason}
	in.tell(p, interrupted, &h.Loan, news)
}
