package effects

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// Strength is at every instant in the state of exactly one platform. A platform hands it on only
// after it has been hidden for so long that no effect is on its way to it. At a split that takes
// one event. At a merge, a member leaves at the very time at which its strength arrives.

type aggregateSettings struct {
	Members     platform.Template  `doc:"the template of its members"`
	Spread      float64            `unit:"m" min:"0 m" max:"1e6 m" default:"50 m" doc:"the radius of the circle that the members are spread over"`
	SplitWithin float64            `param:"split_within" unit:"m" above:"0 m" optional:"yes" doc:"it splits automatically when a platform that matches split_for is within this distance"`
	SplitFor    platform.Selection `param:"split_for" default:"hostile" doc:"the templates, sides, groups and relations that trigger a split"`
	MergeAfter  sim.Duration       `param:"merge_after" above:"0 s" optional:"yes" doc:"it merges automatically after this long with no match within split_within of any member, and no member split"`
	Keep        bool               `default:"false" doc:"whether members are kept, dormant, while it is whole, and reused at the next split"`
}

// maxMembers limits one split.
const maxMembers = 10_000

type aggregateStage uint8

const (
	aggregateWhole aggregateStage = iota
	aggregateSplitting
	aggregateSplit
	aggregateMerging
)

type aggregateState struct {
	// Members keeps the places of those that have left.
	Members []memberEntry
	// Left counts those that have not, and Engaged those of them that keep it from merging.
	Left, Engaged int32
	// Due is the next step: to split, to spawn the members or to merge.
	Due sim.Ref
	// Steer is when it next corrects its way to their centre, and Steered when it last did.
	Steer   sim.Ref
	Steered sim.Time
	// Pace is the highest speed that a member has had.
	Pace  float64
	Leg   memberLeg
	Stage aggregateStage
}

type memberEntry struct {
	// ID is 0 once it has left.
	ID      sim.EntityID
	Motion  sim.Motion
	Engaged bool
}

type aggregate struct {
	*aggregateSettings
	slot       *platform.Slot
	state      platform.State[aggregateState]
	member     *aggregateMember
	due, steer sim.Event[sim.None]
	report     sim.Event[memberReport]
	handover   sim.Event[memberStrength]
	farewell   sim.Event[memberStrength]

	hasSplit, hasMerged platform.Signal[sim.None]
	merges              *platform.Ends[sim.None]
	// each is the strength of a full member.
	each float64

	// The following fields implement the setting keep.
	kept        platform.State[[]keptMember]
	stay, rouse sim.Event[keptMember]
	carry       sim.Event[sim.Motion]
	drop        sim.Event[sim.None]
	spend       sim.Event[float64]
}

// aggregates is shared by all parts of a scenario.
type aggregates map[platform.Template]*aggregate

func AggregatePart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "aggregate", Author: builtin.Author, Version: 1,
		Summary: "represents many platforms as one, which can split into its members and merge again",
		Doc: "When the aggregate splits, its platform becomes dormant: it is invisible and its parts do not work, but its " +
			"rules still run. Two lookaheads later, once all pending effects have arrived, its strength is divided among " +
			"at most 10,000 members. Each member has the strength of the member template, except the last, which gets the " +
			"remainder. Their parent is the aggregate. Members can be aggregates themselves.\n\n" +
			"Members that have a mover continue side by side to the end of the aggregate's current leg, unless their rules " +
			"issue other commands. The aggregate follows their centre, but no faster than the fastest member has moved.\n\n" +
			"A merge takes five lookaheads per level. The members are removed, and the aggregate wakes at its current " +
			"position with their remaining strength and resumes its own movement. The members' variables and stores are " +
			"lost unless \"keep\" is set. If no strength remains, the aggregate is removed.\n\n" +
			"An effector misses if its target splits or merges during the use, except in the last two lookaheads of the " +
			"use.",
		Example: "{is: aggregate, members: soldier, split_within: 2 km, merge_after: 5 min}",
	}, installAggregate)
}

func installAggregate(slot *platform.Slot, set *aggregateSettings) {
	slot.Adjustable("spread")
	slot.Hides()
	a := &aggregate{aggregateSettings: set, slot: slot, state: platform.DefineState[aggregateState](slot),
		hasSplit:  platform.DefineSignal[sim.None](slot, "split", "it has become dormant, and its members are about to start"),
		hasMerged: platform.DefineSignal[sim.None](slot, "merged", "it is whole again")}
	a.declareCommands()
	platform.Attribute(slot, "whole", "", "whether it is whole: not split, splitting or merging", a.whole)
	platform.Attribute(slot, "members", "", "the number of remaining members; 0 while it is whole",
		func(p *platform.Platform) int { return int(a.state.Of(p).Left) })
	a.declareEvents()
	slot.Spawns(set.Spread)
	slot.Moves(0) // it follows its members, who declare their speed
	if set.SplitWithin > 0 {
		slot.Watch(platform.Zone{Whom: set.SplitFor, Radius: set.SplitWithin,
			// To hide restarts the watch, so it cannot be done from within.
			Entered: func(p *platform.Platform, _ *sim.Seen) { platform.Reschedule(p, a.due, &a.state.Of(p).Due, p.Now()) },
			Left:    func(*platform.Platform, sim.EntityID, *sim.Seen) {}})
	}
	slot.Draw(func(p *platform.Platform) (links []platform.Figure) {
		for _, m := range a.state.Of(p).Members {
			if m.ID != 0 {
				links = append(links, platform.Figure{Layer: "links", To: m.ID})
			}
		}
		return links
	})
	a.register()
}

func (a *aggregate) declareCommands() {
	declined := platform.NewSignal[sim.None]()
	split := platform.Command(a.slot, "split", "splits the aggregate, if it is working", func(p *platform.Platform, _ sim.None) {
		if !a.canSplit(p) {
			declined.Raise(p, sim.None{})
		}
		a.split(p)
	})
	platform.EndsWith(split, a.hasSplit, declined)
	merge := platform.Command(a.slot, "merge", "merges the aggregate, if it is split", func(p *platform.Platform, _ sim.None) {
		if a.whole(p) {
			a.merges.End(p, p.Caller(), sim.None{})
		}
		a.merge(p)
	})
	a.merges = platform.DefineEnds[sim.None](merge, nil)
	a.merges.TellsSuccess(a.hasMerged)
	a.hasSplit.KeepUntil(a.hasMerged)
	a.hasMerged.KeepUntil(a.hasSplit)
}

// register checks the settings, and joins the aggregate to the template of its members.
func (a *aggregate) register() {
	slot, w := a.slot, a.slot.World()
	for _, name := range []string{"merge_after", "split_for"} {
		if slot.Setting(name).Exists() && !slot.Setting("split_within").Exists() {
			slot.Setting(name).Key().Errorf("add split_within", "this setting needs a distance at which to split")
		}
	}
	all := platform.Shared[aggregates](slot)
	if *all == nil {
		*all = aggregates{}
	}
	if other := (*all)[slot.Template()]; other != nil {
		slot.Errorf("keep one", "%s is already an aggregate", other.slot)
		return
	}
	(*all)[slot.Template()] = a
	if a.Members == 0 {
		return
	}
	if a.each = w.StrengthOf(a.Members); a.each == 0 {
		slot.Setting("members").Errorf("give that template a strength above 0", "a member would have no strength")
	}
	// Every aggregate that closes a circle is refused, so none is in the map.
	for o := a; o != nil; o = (*all)[o.Members] {
		if o.Members == slot.Template() {
			slot.Setting("members").Errorf("use a separate template for each level",
				"%s would be a member of itself", w.TemplateName(o.Members))
			delete(*all, slot.Template())
			return
		}
	}
	if a.Keep {
		a.installKeeper(slot)
	}
	slot.Guests(w.TemplateName(slot.Template())+"_member", func(guest *platform.Slot) {
		if guest.Template() == a.Members {
			a.member = installMember(guest, a, (*all)[a.Members])
			if a.Keep {
				guest.Hides()
			}
		}
	})
}

func (a *aggregate) declareEvents() {
	// The class of these two lets them follow the reports of their instant.
	a.due = platform.DefineEvent(a.slot, "step", sim.State, func(p *platform.Platform, _ sim.None) {
		s := a.state.Of(p)
		switch s.Due = (sim.Ref{}); s.Stage {
		case aggregateWhole:
			a.split(p)
		case aggregateSplitting:
			a.spawnMembers(p)
		default:
			a.merge(p)
		}
	})
	a.steer = platform.DefineEvent(a.slot, "follow", sim.State, func(p *platform.Platform, _ sim.None) { a.follow(p) })
	a.report = platform.DefineEvent(a.slot, "report", sim.Interaction, a.reported)
	a.handover = platform.DefineEvent(a.slot, "handover", sim.Interaction, func(p *platform.Platform, m memberStrength) {
		p.SetStrength(p.Strength() + m.Strength)
	})
	a.farewell = platform.DefineEvent(a.slot, "farewell", sim.Interaction, a.memberLeft)
}

func (a *aggregate) whole(p *platform.Platform) bool { return a.state.Of(p).Stage == aggregateWhole }

func (a *aggregate) canSplit(p *platform.Platform) bool { return a.slot.Working(p) && a.whole(p) }

func (a *aggregate) split(p *platform.Platform) {
	if !a.canSplit(p) {
		return
	}
	s := a.state.Of(p)
	s.Stage, s.Leg = aggregateSplitting, legOf(p)
	p.Hide()
	platform.Reschedule(p, a.due, &s.Due, p.Now().Add(exposure(p)))
	a.hasSplit.Raise(p, sim.None{})
}

// goldenAngle turns the points of a spiral so that any number of them fill a circle evenly.
const goldenAngle = 137.50776405003785

// place returns the position of one of n members.
func (a *aggregate) place(w *platform.World, centre sim.Vec, i int, n float64) sim.Vec {
	if n == 1 {
		return centre
	}
	return w.Ahead(centre, fp.Unfused(float64(i)*goldenAngle), a.Spread*math.Sqrt((float64(i)+0.5)/n))
}

func (a *aggregate) spawnMembers(p *platform.Platform) {
	s := a.state.Of(p)
	w := p.World()
	strength := p.Strength()
	if strength == 0 {
		p.Remove()
		return
	}
	roused := 0.0
	if a.Keep { // their strength passes to them with their call, a lookahead later
		s.Members, strength = a.rouseKept(p, strength)
		roused = p.Strength() - strength
		a.spend.Schedule(p.Context(), w.Lookahead(), roused)
	}
	first := len(s.Members)
	n := float64(first) + math.Ceil(strength/a.each*(1-1e-12)) // an error of rounding makes no member
	if n > maxMembers {
		p.Fail("%s would split into %g members, but at most %d are allowed: increase the strength of their template, and "+
			"make it an aggregate too", a.slot, n, maxMembers)
	}
	s.Stage = aggregateSplit
	s.Members = append(s.Members, make([]memberEntry, int(n)-first)...)
	s.Left = int32(n)
	for i := first; i < len(s.Members); i++ {
		at, share := a.place(w, p.Position(), i, n), a.each
		if i == len(s.Members)-1 {
			share = strength - fp.Unfused(float64(i-first)*a.each)
		}
		s.Members[i] = memberEntry{ID: a.member.state.Spawn(p, at, share, memberState{Place: int32(i + 1), Leg: s.Leg}), Motion: sim.At(at)}
	}
	if p.SetStrength(roused); a.MergeAfter > 0 {
		platform.Reschedule(p, a.due, &s.Due, p.Now().Add(max(a.MergeAfter, w.Lookahead())))
	}
}

func (a *aggregate) merge(p *platform.Platform) {
	switch s := a.state.Of(p); s.Stage {
	case aggregateSplitting:
		a.wake(p)
	case aggregateSplit:
		s.Stage = aggregateMerging
		platform.Reschedule(p, a.due, &s.Due, sim.Never)
		for _, m := range s.Members {
			if m.ID != 0 {
				a.member.recall.Send(p.Context(), m.ID, p.World().Lookahead(), sim.None{})
			}
		}
	}
}

// wake makes the aggregate whole, when it has no members.
func (a *aggregate) wake(p *platform.Platform) {
	s := a.state.Of(p)
	platform.Reschedule(p, a.due, &s.Due, sim.Never)
	platform.Reschedule(p, a.steer, &s.Steer, sim.Never)
	*s = (aggregateState{})
	if p.Strength() == 0 {
		p.Remove()
		return
	}
	p.Move(sim.At(p.Position()))
	p.Show()
	a.hasMerged.Raise(p, sim.None{})
	a.merges.EndAll(p, sim.None{})
}

func (a *aggregate) reported(p *platform.Platform, r memberReport) {
	s := a.state.Of(p)
	m := &s.Members[r.Place-1]
	if a.setEngaged(p, m, r.Engaged); m.Motion != r.Motion {
		m.Motion, s.Pace = r.Motion, max(s.Pace, p.World().Speed(r.Motion, r.Motion.Start))
		a.followSoon(p)
	}
}

func (a *aggregate) memberLeft(p *platform.Platform, m memberStrength) {
	s := a.state.Of(p)
	if m.Place < 0 {
		a.keptLeft(p, p.Context().Source())
		return
	}
	p.SetStrength(p.Strength() + m.Strength)
	a.setEngaged(p, &s.Members[m.Place-1], false)
	s.Members[m.Place-1] = memberEntry{}
	if s.Left--; s.Left == 0 {
		a.wake(p)
	} else if s.Stage == aggregateSplit {
		a.followSoon(p)
	}
}

// setEngaged notes what a member has said a lookahead ago, and waits to merge while none is
// engaged.
func (a *aggregate) setEngaged(p *platform.Platform, m *memberEntry, engaged bool) {
	s, at := a.state.Of(p), sim.Never
	if m.Engaged == engaged || s.Stage != aggregateSplit {
		return
	}
	m.Engaged = engaged
	if engaged {
		s.Engaged++
	} else if s.Engaged--; s.Engaged == 0 {
		at = p.Now().Add(max(a.MergeAfter-p.World().Lookahead(), 0))
	}
	platform.Reschedule(p, a.due, &s.Due, at)
}

// Nothing can jump, so a dormant aggregate has to travel to where it will merge. Since that looks
// at all members, it corrects its way only so often.
const soonestSteer, latestSteer = sim.Second, 10 * sim.Second

func (a *aggregate) followSoon(p *platform.Platform) {
	s := a.state.Of(p)
	if at := max(p.Now(), s.Steered.Add(soonestSteer)); s.Pace > 0 && (s.Steer == sim.Ref{} || at < s.Steer.At) {
		platform.Reschedule(p, a.steer, &s.Steer, at)
	}
}

// follow heads for where the centre of the members will be when the first of them stops.
func (a *aggregate) follow(p *platform.Platform) {
	s := a.state.Of(p)
	space := p.World().Space()
	now := p.Now()
	from := p.Position()
	s.Steer, s.Steered = sim.Ref{}, now
	then, moving := now.Add(latestSteer), false
	for _, m := range s.Members {
		if m.Motion.Moving() && m.Motion.Stop > now {
			then, moving = max(min(then, m.Motion.Stop), now.Add(soonestSteer)), true
		}
	}
	var sum sim.Vec
	for _, m := range s.Members {
		if m.ID != 0 {
			sum = sum.Plus(p.Context().Offset(from, space.Position(m.Motion, then)))
		}
	}
	centre := space.Wrap(sim.Vec{X: from.X + sum.X/float64(s.Left), Y: from.Y + sum.Y/float64(s.Left), Z: from.Z})
	motion, distance := sim.At(from), space.Distance(from, centre)
	const closeEnough = 1e-3 // metres
	switch {
	case distance > closeEnough && moving:
		motion = space.Toward(from, centre, min(distance/then.Sub(now).Seconds(), s.Pace), now)
		then = min(then, motion.Stop)
	case distance > closeEnough:
		motion = space.Toward(from, centre, s.Pace, now)
		then = motion.Stop
	case !moving:
		then = sim.Never
	}
	p.Move(motion)
	platform.Reschedule(p, a.steer, &s.Steer, max(then, now+1))
}
