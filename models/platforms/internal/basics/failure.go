package basics

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type failureSettings struct {
	After  platform.Number `unit:"s" min:"0 s" read:"wait" doc:"the time to the next failure, from the start or from a repair"`
	Repair platform.Number `unit:"s" above:"0 s" optional:"yes" read:"wait" doc:"the time from a failure to its repair; by default there is no repair"`
	Parts  []string        `optional:"yes" doc:"the parts that fail together; by default all except failure parts and state machines"`
}

type failureState struct {
	// Next is the event of the next failure or repair. While the clock stands still, Left is the
	// time until then.
	Next sim.Ref
	Left sim.Duration
	// Downtime counts up to Since, the last failure or repair.
	Downtime       sim.Duration
	Started, Since sim.Time
	Failures       int
	Down           bool
}

type failure struct {
	slot     *platform.Slot
	set      *failureSettings
	state    platform.State[failureState]
	parts    []*platform.Slot
	due      sim.Event[sim.None]
	down, up platform.Signal[sim.None]
	// after and repair read those settings.
	after, repair *platform.Standby
	// causes holds the failures of its template, itself included.
	causes []*failure
}

// Failures holds all failure parts of a scenario. Other parts get it from platform.Shared.
type Failures []*failure

func FailurePart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "failure", Author: builtin.Author, Version: 1,
		Summary: "makes other parts fail after a given time, and repairs them after a repair time",
		Doc: "Both times are drawn again for each failure. An exponential time is also redrawn when its mean changes in a " +
			"step, so that the rate can follow a table. The affected parts raise their failed and repaired events. A part " +
			"that is listed by several failure parts is repaired once none of them is down. The clock pauses while the " +
			"failure part itself is not working, so switch it off during periods without wear.",
		Example: "{is: failure, after: exponential(100 h), repair: 2 h}",
	}, installFailure)
}

func installFailure(slot *platform.Slot, set *failureSettings) {
	f := &failure{slot: slot, set: set, state: platform.DefineState[failureState](slot), parts: slot.Parts("parts"),
		down: platform.DefineSignal[sim.None](slot, "down", "it has made its parts fail"),
		up:   platform.DefineSignal[sim.None](slot, "up", "the repair is complete")}
	if !slot.Setting("parts").Exists() {
		// A state machine is no equipment, and rules use it to follow the failure.
		f.parts = slices.DeleteFunc(f.parts, func(o *platform.Slot) bool {
			return o.About().Name == slot.About().Name || o.About().Name == machineName
		})
	}
	all := platform.Shared[Failures](slot)
	*all = append(*all, f)
	slot.Later(func() {
		f.causes = slices.DeleteFunc(slices.Clone(*all), func(o *failure) bool { return o.slot.Template() != slot.Template() })
	})
	f.due = platform.DefineEvent(slot, "due", sim.Interaction, func(p *platform.Platform, _ sim.None) {
		f.state.Of(p).Next = sim.Ref{}
		f.setDown(p, !f.state.Of(p).Down)
	})
	slot.OnStart(func(p *platform.Platform) {
		f.state.Of(p).Started = p.Now()
		f.await(p, f.after.Length(p))
	})
	slot.OnSwitch(func(p *platform.Platform, working bool) {
		state := f.state.Of(p)
		if !working && state.Next != (sim.Ref{}) {
			state.Left = state.Next.At.Sub(p.Now())
		}
		f.await(p, state.Left)
	})
	platform.KeepWhile(f.down, func(p *platform.Platform) bool { return f.state.Of(p).Down })
	f.up.KeepUntil(f.down)
	f.after = f.follow("after", set.After, false)
	f.repair = f.follow("repair", set.Repair, true)
	f.declareNames()
	f.declareForks()
	slot.Later(f.refuseIfIdle)
}

// refuseIfIdle refuses breakdowns that change nothing, if the scenario has scripts that would go on.
func (f *failure) refuseIfIdle() {
	slot := f.slot
	isRead := slices.ContainsFunc([]string{"down", "failures", "downtime", "availability"}, slot.Uses)
	isHeard := f.down.Heard(slot.Template()) || f.up.Heard(slot.Template())
	if len(f.parts) > 0 || isRead || isHeard || !slot.HasScripts() {
		return
	}
	slot.Setting("after").Warn(warning.Refused,
		"scripts go on during a failure, so test "+slot.Name()+".down in them, or let them work with a part that fails, "+
			"such as a resource; to measure the failures alone, observe "+slot.Name()+".availability",
		"%s has no part to stop, and no script notices its failures", slot)
}

// follow begins an infinite wait again when its length changes. It also draws an exponential wait
// again at each step of its mean, which makes the rate follow that mean exactly. down tells in which
// state the wait is under way.
func (f *failure) follow(setting string, length platform.Number, down bool) (standby *platform.Standby) {
	again := func(p *platform.Platform) {
		if f.state.Of(p).Down == down {
			f.await(p, max(standby.Length(p), 1))
		}
	}
	if length.Exponential() {
		f.slot.Follow(setting, length, again)
	}
	return f.slot.Standby(setting, length, again)
}

func (f *failure) declareNames() {
	platform.Attribute(f.slot, "down", "", "whether it has made its parts fail and has not repaired them", func(p *platform.Platform) bool {
		return f.state.Of(p).Down
	})
	platform.Attribute(f.slot, "failures", "", "the number of failures so far",
		func(p *platform.Platform) int { return f.state.Of(p).Failures })
	platform.Attribute(f.slot, "downtime", "",
		"the total time that it has been down", f.downtime).Linear(func(p *platform.Platform) float64 {
		if f.state.Of(p).Down {
			return 1
		}
		return 0
	})
	platform.Attribute(f.slot, "availability", "",
		"the fraction of the time since the platform started during which it was not down",
		func(p *platform.Platform) float64 {
			return 1 - float64(f.downtime(p))/float64(max(p.Now().Sub(f.state.Of(p).Started), 1))
		}).Drifts()
	platform.Command(f.slot, "cause", "makes its parts fail immediately, unless it is already down",
		func(p *platform.Platform, _ sim.None) { f.setDown(p, true) })
	platform.Command(f.slot, "mend", "repairs its parts immediately, if it is down",
		func(p *platform.Platform, _ sim.None) { f.setDown(p, false) })
}

func (f *failure) downtime(p *platform.Platform) sim.Duration {
	state := f.state.Of(p)
	if state.Down {
		return state.Downtime + p.Now().Sub(state.Since)
	}
	return state.Downtime
}

// await sets the clock to a time from now.
func (f *failure) await(p *platform.Platform, left sim.Duration) {
	state, at := f.state.Of(p), sim.Never
	state.Left = left
	if f.slot.Working(p) {
		at = p.Now().Add(left)
	}
	platform.Reschedule(p, f.due, &state.Next, at)
}

func (f *failure) setDown(p *platform.Platform, down bool) {
	state := f.state.Of(p)
	if state.Down == down {
		return
	}
	state.Downtime = f.downtime(p)
	state.Since, state.Down = p.Now(), down
	for _, part := range f.parts {
		part.SetFailed(p, slices.ContainsFunc(f.causes, func(o *failure) bool { return o.state.Of(p).Down && slices.Contains(o.parts, part) }))
	}
	if !down {
		f.up.Raise(p, sim.None{})
		f.await(p, f.after.Length(p))
		return
	}
	state.Failures++
	f.down.Raise(p, sim.None{})
	repair := sim.Forever
	if f.set.Repair.Given() {
		repair = max(f.repair.Length(p), 1)
	}
	f.await(p, repair)
}

// CanFail reports whether a failure part or a command can make a part fail. It is for Slot.Later.
func CanFail(part *platform.Slot) bool {
	affects := func(f *failure) bool { return slices.Contains(f.parts, part) }
	return part.Uses("fail") || slices.ContainsFunc(*platform.Shared[Failures](part), affects)
}

// AwaitsMending reports whether a part has failed, and no timer will repair it.
func (all Failures) AwaitsMending(part *platform.Slot, p *platform.Platform) bool {
	willRepair := func(f *failure) bool {
		return slices.Contains(f.parts, part) && f.state.Of(p).Down && f.set.Repair.Given()
	}
	return part.Failed(p) && !slices.ContainsFunc(all, willRepair)
}

// LongestUptime reports whether the failures of a part, at the end of a run, come too often for
// work that needs a time without one. It draws times between failures, a fifth as many as the run
// had and at least 100, and returns the longest if all are too short.
func (all Failures) LongestUptime(
	part *platform.Slot, p *platform.Platform, end sim.Time, needed sim.Duration,
) (longest sim.Duration, tooShort bool) {
	const leastFailures, leastDraws = 10, 100
	for _, f := range all {
		if !slices.Contains(f.parts, part) || f.state.Of(p).Failures < leastFailures {
			continue
		}
		draws := max(f.state.Of(p).Failures/5, leastDraws)
		seconds := 0.0
		for i := 0; i < draws && seconds < needed.Seconds(); i++ {
			drawn, _ := f.set.After.At(p, end-end/2/sim.Time(draws)*sim.Time(i))
			seconds = max(seconds, drawn)
		}
		if seconds < needed.Seconds() {
			return sim.FromSeconds(seconds), true
		}
	}
	return 0, false
}

func (f *failure) declareForks() {
	moveWhile := func(down bool) func(*platform.Platform, platform.Retime) {
		return func(p *platform.Platform, to platform.Retime) {
			state := f.state.Of(p)
			switch {
			case state.Down != down:
			case state.Next != (sim.Ref{}):
				f.await(p, to(state.Next.At).Sub(p.Now()))
			default:
				f.await(p, to.Paused(p, state.Left))
			}
		}
	}
	f.slot.Retimes("after", f.set.After, moveWhile(false))
	f.slot.Retimes("repair", f.set.Repair, moveWhile(true))
}
