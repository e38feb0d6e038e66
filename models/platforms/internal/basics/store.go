package basics

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/rounding"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type storeSettings struct {
	Capacity platform.Number `unit:"own" above:"0" read:"steps" doc:"the maximum amount that it can hold, in any unit"`
	Level    platform.Number `unit:"own" min:"0" optional:"yes" read:"initial" doc:"its initial level; full by default"`
	Drain    platform.Number `unit:"own/s" default:"0" read:"steps" command:"set_drain" doc:"the amount lost per unit of time; a negative value fills it"`
}

type storeState struct {
	// Level is that at the time Since.
	Level, Capacity float64
	Since           sim.Time
	// Drain is the store's own, and Load that of other parts.
	Drain, Load float64
	Working     bool
	// Bound is the event at which it is empty or full.
	Bound sim.Ref
}

// flow returns the change of the level in a second, if no bound is in the way.
func (s *storeState) flow() float64 {
	if rounding.Amount.Equal(-s.Drain, s.Load) {
		return 0
	}
	return -(s.Drain + s.Load)
}

func (s *storeState) inflow() float64 {
	if !s.Working {
		return 0
	}
	return max(-s.Drain, 0)
}

// upTo limits a level to the capacity, which it also reaches if only rounding is missing.
func upTo(capacity, level float64) float64 {
	if rounding.Amount.AtMost(capacity, level) {
		return capacity
	}
	return level
}

type store struct {
	slot                    *platform.Slot
	state                   platform.State[storeState]
	bound                   sim.Event[sim.None]
	emptied, full, refilled platform.Signal[sim.None]
	revived                 platform.Signal[sim.None]
}

func StorePart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "store", Role: platform.StoreRole, Author: builtin.Author, Version: 1,
		Summary: "holds fuel, charge or goods, and drains or fills steadily",
		Doc: "The level stays between 0 and the capacity. If the capacity falls below the level, the excess is lost. The " +
			"store does not drain while it is not working.",
		Example: "{is: store, capacity: 1 kWh, drain: 1.2 kW}",
	}, installStore)
}

func installStore(slot *platform.Slot, set *storeSettings) {
	s := &store{slot: slot, state: platform.DefineState[storeState](slot), revived: platform.NewSignal[sim.None](),
		emptied:  platform.DefineSignal[sim.None](slot, "empty", "it has become empty, or a command, a mover or its first drain begins to draw on it while it is empty"),
		full:     platform.DefineSignal[sim.None](slot, "full", "it has become full, or a command or its first drain begins to fill it while it is full"),
		refilled: platform.DefineSignal[sim.None](slot, "refilled", "an amount has been added, or it has become full")}
	s.bound = platform.DefineForecast(slot, "bound", func(p *platform.Platform, _ sim.None) {
		s.state.Of(p).Bound = sim.Ref{}
		s.Add(p, 0)
	})
	platform.KeepWhile(s.full, func(p *platform.Platform) bool {
		return s.Level(p) == s.state.Of(p).Capacity && s.rate(p) == 0
	})
	platform.KeepWhile(s.emptied, func(p *platform.Platform) bool { return s.Level(p) == 0 && s.rate(p) == 0 })
	slot.Provide(s)
	slot.WarnIfIdle("set consumption or drain on a mover, or \"uses\" on an effector; " +
		"or add a rule such as \"on: " + slot.Name() + ".empty\"")
	least, _ := set.Level.Range()
	if set.Capacity.Given() {
		if _, most := set.Capacity.Range(); rounding.Amount.Less(most, least) {
			slot.Setting("level").Errorf("reduce it, or increase the capacity", "the level is more than the capacity")
		}
	}
	slot.OnStart(func(p *platform.Platform) {
		state := s.state.Of(p)
		state.Capacity = set.Capacity.Of(p)
		state.Level, state.Since = state.Capacity, p.Now()
		if set.Level.Given() {
			state.Level = upTo(state.Capacity, set.Level.Of(p))
		}
		state.Drain, state.Working = set.Drain.Of(p), slot.Working(p)
		s.Add(p, 0)
		s.tellFirstBound(p)
	})
	slot.OnSwitch(func(p *platform.Platform, working bool) {
		s.change(p, func(state *storeState) { state.Working = working })
	})
	slot.Follow("capacity", set.Capacity, func(p *platform.Platform) {
		s.change(p, func(state *storeState) {
			state.Capacity = set.Capacity.Of(p)
			state.Level = upTo(state.Capacity, state.Level)
		})
	})
	slot.Follow("drain", set.Drain, func(p *platform.Platform) {
		drain := set.Drain.Of(p)
		if set.Drain.ReadsState() { // A script has changed it, as if by set_drain.
			s.repeatBoundFor(p, drain)
		}
		s.change(p, func(state *storeState) { state.Drain = drain })
	})
	s.declareNames()
}

func (s *store) declareNames() {
	type amount struct {
		Amount float64 `param:"amount" unit:"own" min:"0"`
	}
	type drain struct {
		Drain float64 `param:"drain" unit:"own/s"`
	}
	capacity := func(p *platform.Platform) float64 { return s.state.Of(p).Capacity }
	platform.Attribute(s.slot, "level", "own", "the amount that it holds", s.Level).Linear(s.rate)
	platform.Attribute(s.slot, "share", "", "the level as a fraction of the capacity",
		func(p *platform.Platform) float64 { return s.Level(p) / capacity(p) },
	).Linear(func(p *platform.Platform) float64 { return s.rate(p) / capacity(p) })
	platform.Attribute(s.slot, "capacity", "own", "the maximum amount that it can hold", capacity)
	platform.Attribute(s.slot, "drain", "own/s", "the amount lost per unit of time, including what other parts consume",
		func(p *platform.Platform) float64 { return 0 - s.rate(p) })
	platform.Command(s.slot, "add", "adds an amount, up to the capacity",
		func(p *platform.Platform, a amount) { s.addByCommand(p, a.Amount) })
	platform.Command(s.slot, "take", "removes an amount, or whatever is left if that is less",
		func(p *platform.Platform, a amount) { s.addByCommand(p, -a.Amount) })
	platform.Command(s.slot, "fill", "fills it immediately",
		func(p *platform.Platform, _ sim.None) { s.addByCommand(p, math.Inf(1)) })
	platform.Command(s.slot, "set_drain", "changes its own drain", func(p *platform.Platform, a drain) {
		s.repeatBoundFor(p, a.Drain)
		s.change(p, func(state *storeState) { state.Drain = a.Drain })
	})
}

// tellFirstBound raises full or empty for a store that starts at the bound to which it flows. The
// rules and parts may still change that flow as they start.
func (s *store) tellFirstBound(p *platform.Platform) {
	if state := s.state.Of(p); state.Drain == 0 || s.rate(p) != 0 {
		return
	}
	p.AtEnd(func() {
		switch state := s.state.Of(p); {
		case !state.Working || p.Removed():
		case state.flow() > 0 && state.Level == state.Capacity:
			s.full.RepeatToRules(p, sim.None{})
		case state.flow() < 0 && state.Level == 0:
			s.emptied.RepeatToRules(p, sim.None{})
		}
	})
}

func (s *store) addByCommand(p *platform.Platform, amount float64) {
	s.repeatBound(p, amount)
	s.Add(p, amount)
}

// repeatBoundFor is repeatBound for a new drain. To adjust the rate begins no new filling or
// draining, but a process that does so may go on to wait for the event.
func (s *store) repeatBoundFor(p *platform.Platform, drain float64) {
	state := s.state.Of(p)
	event, isAtBound := s.boundAhead(p, -(drain + state.Load))
	switch isAdjustment := state.Drain != 0 && (state.Drain > 0) == (drain > 0); {
	case drain == 0 || !state.Working || !isAtBound:
	case !isAdjustment:
		event.Repeat(p, sim.None{})
	case p.InProcess():
		event.RepeatToProcesses(p, sim.None{})
	}
}

// repeatBound raises full or empty if a command is about to fill a full store, or to drain an empty
// one. Only the sign of the change counts.
func (s *store) repeatBound(p *platform.Platform, change float64) {
	if event, isAtBound := s.boundAhead(p, change); isAtBound {
		event.Repeat(p, sim.None{})
	}
}

// boundAhead returns the event of the bound to which a change leads, and whether the store is there.
func (s *store) boundAhead(p *platform.Platform, change float64) (event platform.Signal[sim.None], isThere bool) {
	state := s.state.Of(p)
	// If the bound is reached just now, the command itself raises the event.
	isSettled := s.Level(p) == state.Level
	if change > 0 {
		return s.full, isSettled && state.Level == state.Capacity
	}
	return s.emptied, isSettled && change < 0 && state.Level == 0
}

func (s *store) Unit() string                        { return s.slot.Unit() }
func (s *store) Emptied() platform.Signal[sim.None]  { return s.emptied }
func (s *store) Refilled() platform.Signal[sim.None] { return s.refilled }
func (s *store) Revived() platform.Signal[sim.None]  { return s.revived }
func (s *store) Inflow(p *platform.Platform) float64 { return s.state.Of(p).inflow() }
func (s *store) Lack(p *platform.Platform)           { s.repeatBound(p, -1) }

// rate returns the change of the level in a second.
func (s *store) rate(p *platform.Platform) float64 {
	state := s.state.Of(p)
	rate := state.flow()
	if !state.Working || (rate < 0 && state.Level == 0) || (rate > 0 && state.Level == state.Capacity) {
		return 0
	}
	return rate
}

// until returns when the store will be empty or full.
func (s *store) until(p *platform.Platform) sim.Time {
	state, rate := s.state.Of(p), s.rate(p)
	switch {
	case rate < 0:
		return state.Since.Add(max(sim.FromSeconds(state.Level/-rate), 1))
	case rate > 0:
		return state.Since.Add(max(sim.FromSeconds((state.Capacity-state.Level)/rate), 1))
	}
	return sim.Never
}

func (s *store) Level(p *platform.Platform) float64 {
	state, rate := s.state.Of(p), s.rate(p)
	switch {
	case rate == 0 || p.Now() == state.Since:
		return state.Level
	case p.Now() >= s.until(p): // exactly, whatever the rounding
		return max(0, math.Copysign(state.Capacity, rate))
	}
	change := fp.Unfused(rate * p.Now().Sub(state.Since).Seconds())
	return max(0, min(rounding.Sum(state.Level, change), state.Capacity))
}

func (s *store) Add(p *platform.Platform, amount float64) (added float64) {
	s.change(p, func(state *storeState) {
		before := state.Level
		state.Level = max(0, rounding.Sum(before, amount))
		if amount > 0 {
			state.Level = upTo(state.Capacity, state.Level)
		}
		added = state.Level - before
	})
	if state := s.state.Of(p); added > 0 && state.Level < state.Capacity {
		s.refilled.Raise(p, sim.None{})
	}
	return added
}

func (s *store) Load(p *platform.Platform, change float64) {
	s.change(p, func(state *storeState) { state.Load += change })
}

// change brings the state up to date, changes it, and waits for the store to be empty or full.
func (s *store) change(p *platform.Platform, apply func(*storeState)) {
	state := s.state.Of(p)
	s.setLevel(p, state.Level, s.Level(p))
	before := state.Level
	inflow := state.inflow()
	apply(state)
	if before == 0 && (state.Level > 0 || state.inflow() != inflow) {
		s.revived.Raise(p, sim.None{})
	}
	s.setLevel(p, before, state.Level)
	platform.Reschedule(p, s.bound, &state.Bound, s.until(p))
}

func (s *store) setLevel(p *platform.Platform, from, to float64) {
	state := s.state.Of(p)
	state.Level, state.Since = to, p.Now()
	switch {
	case from == to:
	case to == 0:
		s.emptied.Raise(p, sim.None{})
	case to == state.Capacity:
		s.full.Raise(p, sim.None{})
		s.refilled.Raise(p, sim.None{})
	}
}
