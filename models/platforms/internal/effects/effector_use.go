package effects

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// A use sends its stroke two lookaheads before its end, so that the target's receipt is back just
// then. Only the target knows whether it is still there and what it has left, so done is never
// raised without a receipt. A target that is gone answers nothing.

type useStage uint8

const (
	useIdle useStage = iota
	// useClaiming waits for the answer to a claim, and useStopping does so only to give it back.
	useClaiming
	useStopping
	useWorking
	useStruck
	// useCommanded replaces useClaiming when the command use names the target of an effector that
	// normally seeks its own.
	useCommanded
)

type effectorState struct {
	Target sim.EntityID
	// Amount is the damage or the gift. Cost is what the use has yet to take from the store.
	Amount, Cost float64
	// Began and Until are the ends of the use, and Due is its next event.
	Began, Until sim.Time
	Due          sim.Ref
	Stage        useStage
	// Miss is why the use will have no effect, if that is known.
	Miss missReason
}

type missReason uint8

const (
	notMissed missReason = iota
	missedBusy
	missedStopped
	missedEmpty
	missedUnfit
	missedOutOfReach
	missedGone
	missedTaken
	missedByChance
)

func (r missReason) String() string {
	return [...]string{"", "busy", "stopped", "empty", "unfit", "out_of_reach", "gone", "taken", "chance"}[r]
}

// sliver is the share of an amount up to which a difference counts as an error of rounding.
const sliver = 1e-9

func (e *effector) declareEvents() {
	e.due = platform.DefineEvent(e.slot, "strike", sim.State, func(p *platform.Platform, _ sim.None) { e.strike(p) })
	e.stroke = platform.DefineEvent(e.slot, "effect", sim.Interaction, e.land)
	e.receipt = platform.DefineEvent(e.slot, "receipt", sim.Interaction, func(p *platform.Platform, r receipt) {
		p.Context().Cancel(e.state.Of(p).Due)
		e.finish(p, r)
	})
	e.end = platform.DefineEvent(e.slot, "no-receipt", sim.State, func(p *platform.Platform, _ sim.None) {
		e.finish(p, receipt{Miss: missedGone})
	})

	// A target that cannot be seen is far away if it answers, and otherwise gone.
	e.ask = platform.DefineEvent(e.slot, "ask", sim.Interaction, func(p *platform.Platform, silence sim.Ref) {
		if !p.Hidden() {
			e.present.Send(p.Context(), p.Context().Source(), p.World().Lookahead(), silence)
		}
	})
	e.present = platform.DefineEvent(e.slot, "present", sim.Interaction, func(p *platform.Platform, silence sim.Ref) {
		p.Context().Cancel(silence)
		e.waits.answer(p, e.miss(p, p.Context().Source(), missedOutOfReach))
	})
	e.silence = platform.DefineEvent(e.slot, "silence", sim.State, func(p *platform.Platform, target sim.EntityID) {
		e.waits.answer(p, e.miss(p, target, missedGone))
	})
}

func (e *effector) busy(p *platform.Platform) bool { return e.state.Of(p).Stage != useIdle }

// miss tells the rules of a miss, and returns the record for a process that waits for the use.
func (e *effector) miss(p *platform.Platform, target sim.EntityID, why missReason) useEnd {
	e.missed.Raise(p, effectMissed{target, e.reasons[why]})
	return useEnd{effectDone{Target: target}, e.reasons[why]}
}

// decline is miss for a use that the running command cannot start.
func (e *effector) decline(p *platform.Platform, target sim.EntityID, why missReason) {
	e.waits.ends.End(p, p.Caller(), e.miss(p, target, why))
}

func (e *effector) use(p *platform.Platform, target sim.EntityID) {
	e.waits.forget(p)
	switch seen, visible := p.See(target); {
	case !e.slot.Working(p) || p.Removed():
		e.decline(p, target, missedStopped)
	case e.busy(p):
		e.decline(p, target, missedBusy)
	case target == 0 || target == p.ID():
		e.decline(p, target, missedUnfit)
	case !visible || slant(p, &seen) > e.Reach.Of(p):
		e.waits.ask(p, target)
		c, lookahead := p.Context(), p.World().Lookahead()
		e.ask.Send(c, target, lookahead, e.silence.Schedule(c, 2*lookahead, target))
	case !p.Matches(e.Targets, &seen) || !e.canFill(p, &seen):
		e.decline(p, target, missedUnfit)
	default:
		e.waits.begin(p)
		e.start(p, &seen, p.Now())
		if s := e.state.Of(p); s.Stage == useClaiming && e.seeks() {
			s.Stage = useCommanded
		}
	}
}

// slant returns the distance to a platform with the difference in altitude, which distances on the
// earth leave out.
func slant(p *platform.Platform, other *sim.Seen) float64 {
	if p.World().Space().Spec().Kind != sim.Earth {
		return other.Distance
	}
	return fp.Norm(other.Distance, other.Position.Z-p.Position().Z)
}

func (e *effector) canFill(p *platform.Platform, target *sim.Seen) bool {
	return !e.Gives.Given() || e.receivers[p.World().TemplateOf(target)] != nil
}

// canPay reports whether the store holds the cost of a use, and something to give besides.
func (e *effector) canPay(p *platform.Platform, cost float64) bool {
	if e.store == nil {
		return true
	}
	level := e.unpromised(p)
	return level > cost || (!e.Gives.Given() && level >= cost*(1-sliver))
}

// unpromised returns what the store holds besides the gifts that are on their way. Those leave it
// only with their receipts, so that it is not emptied by one that the target has no room for.
func (e *effector) unpromised(p *platform.Platform) float64 {
	level := e.store.Level(p)
	for _, o := range e.givers {
		if s := o.state.Of(p); s.Stage == useStruck {
			level -= s.Amount
		}
	}
	return max(level, 0)
}

// start begins a use on a suitable target in reach. The use is timed from began, the time of the
// first claim.
func (e *effector) start(p *platform.Platform, seen *sim.Seen, began sim.Time) {
	target, cost := p.Contact(seen), max(e.uses.Of(p), 0)
	if !e.canPay(p, cost) {
		e.waits.finish(p, e.miss(p, target.ID, missedEmpty))
		return
	}
	s := e.state.Of(p)
	*s = effectorState{Target: target.ID, Cost: cost, Began: began,
		Until: max(began.Add(sim.FromSeconds(e.Takes.Of(p, target))), p.Now().Add(e.lookaheads()*p.World().Lookahead()))}
	if share := e.share(p, target); share > 0 {
		s.Amount = share * (e.Damage.Of(p, target) + e.Gives.Of(p))
	} else {
		s.Miss = missedByChance
	}
	if !e.Exclusive {
		e.work(p)
		return
	}
	s.Stage = useClaiming
	e.effect.claim.On(p.Context(), target.ID)
}

// share draws how much of the effect reaches a target.
func (e *effector) share(p *platform.Platform, target platform.Contact) float64 {
	chance := 1.0
	if e.Probability.Given() {
		chance = e.Probability.Of(p, target)
	} else if e.outcome != nil {
		chance = min(e.outcome.Of(p.Rand(), e.Effect, p.Template(), target), 1)
		if e.Damage.Given() || e.Gives.Given() {
			return chance
		}
	}
	if chance == 1 || p.Rand().Float64() < chance {
		return 1
	}
	return 0
}

// awaits reports whether the answer to a claim is that of this effector.
func (e *effector) awaits(p *platform.Platform, a sim.Answer) bool {
	s := e.state.Of(p)
	claim := 2 * p.World().Lookahead()
	isDue := claim == 0 || (p.Now() > s.Began && p.Now().Sub(s.Began)%claim == 0)
	return (s.Stage == useClaiming || s.Stage == useCommanded || s.Stage == useStopping) && s.Target == a.Target && isDue
}

func (e *effector) answered(p *platform.Platform, won bool) {
	switch s := e.state.Of(p); {
	case !won && s.Stage == useClaiming && e.seeks() && e.claimNext(p):
	case !won:
		e.finish(p, receipt{Miss: missedTaken})
	case s.Stage == useStopping:
		e.giveUp(p, missedStopped)
	case !e.canPay(p, s.Cost):
		e.giveUp(p, missedEmpty)
	default:
		e.work(p)
	}
}

func (e *effector) work(p *platform.Platform) {
	s := e.state.Of(p)
	if s.Cost > 0 {
		e.store.Add(p, -withSliver(s.Cost, e.store.Level(p)))
	}
	s.Stage, s.Cost = useWorking, 0
	switch at := s.Until - sim.Time(2*p.World().Lookahead()); {
	case at == p.Now():
		e.strike(p)
	case s.Until != sim.Never:
		s.Due = e.due.ScheduleAt(p.Context(), at, sim.None{})
	}
}

// withSliver returns how much to take from a stock: all if no more than a sliver would be left.
func withSliver(amount, stock float64) float64 {
	if stock <= amount*(1+sliver) {
		return stock
	}
	return amount
}

func (e *effector) strike(p *platform.Platform) {
	s, c := e.state.Of(p), p.Context()
	if e.Stay {
		if seen, ok := p.See(s.Target); !ok || slant(p, &seen) > e.Reach.Of(p) {
			s.Miss = missedOutOfReach
		}
	}
	if s.Miss == notMissed && e.Gives.Given() {
		s.Amount = min(s.Amount, e.unpromised(p))
		if !e.canPay(p, 0) {
			s.Miss = missedEmpty
		}
	}
	if s.Miss != notMissed {
		s.Amount = 0
	}
	e.stroke.Send(c, s.Target, p.World().Lookahead(), stroke{s.Amount, p.Side(), s.Miss})
	s.Stage, s.Due = useStruck, e.end.ScheduleAt(c, s.Until, sim.None{})
}

func (e *effector) stop(p *platform.Platform, _ sim.None) {
	switch s := e.state.Of(p); s.Stage {
	case useClaiming, useCommanded:
		s.Stage = useStopping
	case useWorking:
		if s.Due != (sim.Ref{}) {
			p.Context().Cancel(s.Due)
		}
		e.giveUp(p, missedStopped)
	}
}

// giveUp ends a use that holds its target, if it is exclusive, and has not struck.
func (e *effector) giveUp(p *platform.Platform, why missReason) {
	if e.Exclusive {
		e.effect.release.Send(p.Context(), e.state.Of(p).Target, p.World().Lookahead(), sim.None{})
	}
	e.finish(p, receipt{Miss: why})
}

// leave frees the target of a platform that leaves the run. The extra tick lets the release follow
// a claim that was made at this instant.
func (e *effector) leave(p *platform.Platform, _ *sim.None) {
	if s := e.state.Of(p); s.Stage != useIdle && s.Stage != useStruck {
		e.effect.release.Send(p.Context(), s.Target, p.World().Lookahead()+1, sim.None{})
	}
}

func (e *effector) finish(p *platform.Platform, r receipt) {
	s := e.state.Of(p)
	target := s.Target
	*s = (effectorState{})
	if r.Miss != notMissed {
		e.waits.finish(p, e.miss(p, target, r.Miss))
		return
	}
	if e.Gives.Given() {
		e.store.Add(p, -r.Amount)
	}
	if e.drains != nil && r.Amount > 0 {
		e.drains.Made(p, p.ID())
	}
	done := effectDone{target, r.Amount}
	e.done.Raise(p, done)
	e.waits.finish(p, useEnd{effectDone: done})
}

// retimeUse moves the end of a use that has not struck yet.
func (e *effector) retimeUse(p *platform.Platform, to platform.Retime) {
	s, stroke := e.state.Of(p), 2*p.World().Lookahead()
	if s.Until == sim.Never {
		return
	}
	switch s.Stage {
	case useClaiming, useCommanded: // The answer to its claim may take two more lookaheads.
		s.Until = max(to(s.Until), min(s.Until, p.Now().Add(2*stroke)))
	case useWorking:
		at := to(s.Until - sim.Time(stroke))
		s.Until = at.Add(stroke)
		platform.Reschedule(p, e.due, &s.Due, at)
	}
}
