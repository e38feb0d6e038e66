package platforms

import (
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// aggregateMember is the guest of an aggregate in the template of its members.
type aggregateMember struct {
	of *aggregate
	// own is the member's own aggregate, and watch tells who is near it. Either may be nil.
	own   *aggregate
	watch *platform.Watch
	state platform.State[memberState]

	recall, offer, leave sim.Event[sim.None]
}

type memberState struct {
	Leg memberLeg
	// Handed is the strength that it has sent to the aggregate.
	Handed float64
	// Place counts from 1. It is 0 in a platform of the template that is no member.
	Place   int32
	Stage   memberStage
	Engaged bool
}

type memberStage uint8

const (
	memberActive memberStage = iota
	// memberGathering waits for its own members, and memberWithdrawn for effects on their way.
	memberGathering
	memberWithdrawn
	memberMerged
)

// memberLeg is what was left of the aggregate's leg when it split.
type memberLeg struct{ Course, Distance float64 }

type memberReport struct {
	Motion  sim.Motion
	Place   int32
	Engaged bool
}

// memberStrength is what a member adds to the strength of the aggregate.
type memberStrength struct {
	Strength float64
	Place    int32
}

// legOf returns the rest of a platform's motion. An endless one is cut to where the shortest way
// still leads along it.
func legOf(p *platform.Platform) memberLeg {
	w, m, now := p.World(), p.Motion(), p.Now()
	if !m.Moving() || m.Stop <= now {
		return memberLeg{}
	}
	if m.Stop != sim.Never {
		from, to := p.Position(), w.Space().Position(m, m.Stop)
		to.Z = from.Z
		return memberLeg{w.Course(m, now), w.Space().Distance(from, to)}
	}
	leg := memberLeg{w.Course(m, now), 10_000e3}
	if space := w.Space().Spec(); space.Kind == sim.Torus {
		leg.Distance = 0.49 * min(space.Bounds.Max.X-space.Bounds.Min.X, space.Bounds.Max.Y-space.Bounds.Min.Y)
	}
	return leg
}

func installMember(guest *platform.Slot, of, own *aggregate) *aggregateMember {
	m := &aggregateMember{of: of, own: own, state: platform.DefineState[memberState](guest)}
	m.recall = platform.DefineEvent(guest, "recall", sim.Interaction, m.recalled)
	m.offer = platform.DefineEvent(guest, "offer", sim.State, func(p *platform.Platform, _ sim.None) {
		s, lookahead := m.state.Of(p), p.World().Lookahead()
		s.Handed = p.Strength()
		of.handover.Send(p.Context(), p.Parent(), lookahead, memberStrength{s.Handed, s.Place})
		m.leave.Schedule(p.Context(), lookahead, sim.None{})
	})
	m.leave = platform.DefineEvent(guest, "leave", sim.System, func(p *platform.Platform, _ sim.None) {
		m.state.Of(p).Stage = memberMerged
		p.Remove()
	})
	removal(guest).Listen(guest, m.removed)
	if own != nil {
		own.hasMerged.Listen(guest, func(p *platform.Platform, _ *sim.None) {
			if m.state.Of(p).Stage == memberGathering {
				m.withdraw(p)
			}
		})
	}
	if mover, ok := platform.Find[platform.Mover](guest, platform.MoverRole, "mover"); ok {
		guest.OnStart(func(p *platform.Platform) {
			if leg := m.state.Of(p).Leg; leg.Distance > 0 {
				mover.Go(p, p.World().Ahead(p.Position(), leg.Course, leg.Distance))
			}
		})
	}
	if of.MergeAfter > 0 {
		m.installWatch(guest)
	}
	guest.OnChange(m.report)
	return m
}

func (m *aggregateMember) installWatch(guest *platform.Slot) {
	update := func(p *platform.Platform) {
		if m.engaged(p) != m.state.Of(p).Engaged {
			m.report(p)
		}
	}
	m.watch = guest.Watch(platform.Zone{Whom: m.of.SplitFor, Radius: m.of.SplitWithin,
		Test: func(p *platform.Platform, other *sim.Seen) (bool, sim.Time) {
			if m.state.Of(p).Place == 0 {
				return false, sim.Never
			}
			return p.Within(other, m.of.SplitWithin)
		},
		Entered: func(p *platform.Platform, _ *sim.Seen) { update(p) },
		Left:    func(p *platform.Platform, _ sim.EntityID, _ *sim.Seen) { update(p) }})
}

// engaged reports whether the member keeps the aggregate from merging by itself.
func (m *aggregateMember) engaged(p *platform.Platform) bool {
	if m.watch == nil {
		return false
	}
	for range m.watch.Inside(p) {
		return true
	}
	return m.own != nil && !m.own.whole(p)
}

// report tells the aggregate of a change. None follows the farewell, which may end the split.
func (m *aggregateMember) report(p *platform.Platform) {
	if s := m.state.Of(p); s.Place != 0 && s.Stage == memberActive && !p.Removed() {
		s.Engaged = m.engaged(p)
		m.of.report.Send(p.Context(), p.Parent(), p.World().Lookahead(), memberReport{p.Motion(), s.Place, s.Engaged})
	}
}

func (m *aggregateMember) recalled(p *platform.Platform, _ sim.None) {
	if m.own == nil || m.own.whole(p) {
		m.withdraw(p)
		return
	}
	m.state.Of(p).Stage = memberGathering
	m.own.merge(p)
}

func (m *aggregateMember) withdraw(p *platform.Platform) {
	m.state.Of(p).Stage = memberWithdrawn
	p.Hide()
	m.offer.Schedule(p.Context(), exposure(p), sim.None{})
}

// removed says farewell, with what rules have done to the member since it sent its strength.
func (m *aggregateMember) removed(p *platform.Platform, _ *sim.None) {
	s := m.state.Of(p)
	if s.Place == 0 {
		return
	}
	change := 0 - s.Handed
	if s.Stage == memberMerged {
		change += p.Strength()
	}
	m.of.farewell.Send(p.Context(), p.Parent(), p.World().Lookahead(), memberStrength{change, s.Place})
}
