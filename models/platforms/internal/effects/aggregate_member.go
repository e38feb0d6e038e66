package effects

import (
	"slices"
	"sort"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/movement"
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
	mover platform.Mover

	recall, offer, leave sim.Event[sim.None]
}

type memberState struct {
	Leg memberLeg
	// Handed is the strength that it has sent to the aggregate.
	Handed float64
	// Place counts from 1. It is 0 in a platform that is no member, and -1 while kept.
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
	w := p.World()
	m := p.Motion()
	now := p.Now()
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
	m.leave = platform.DefineEvent(guest, "leave", sim.System, m.merged)
	builtin.Removal(guest).Listen(guest, m.removed)
	if own != nil {
		own.hasMerged.Listen(guest, func(p *platform.Platform, _ *sim.None) {
			if m.state.Of(p).Stage == memberGathering {
				m.withdraw(p)
			}
		})
	}
	m.mover, _ = platform.Find[platform.Mover](guest, platform.MoverRole, "mover")
	guest.OnStart(m.march)
	if of.MergeAfter > 0 {
		m.installWatch(guest)
	}
	guest.OnChange(m.report)
	return m
}

func (m *aggregateMember) march(p *platform.Platform) {
	if leg := m.state.Of(p).Leg; leg.Distance > 0 && m.mover != nil {
		m.mover.Go(p, p.World().Ahead(p.Position(), leg.Course, leg.Distance))
	}
}

func (m *aggregateMember) merged(p *platform.Platform, _ sim.None) {
	s := m.state.Of(p)
	s.Stage = memberMerged
	if !m.of.Keep || p.Strength() == 0 {
		p.Remove()
		return
	}
	if m.mover != nil && !movement.IsDrifter(m.mover) {
		m.mover.Stop(p)
	}
	m.of.stay.Send(p.Context(), p.Parent(), p.World().Lookahead(), keptMember{ID: p.ID(), Strength: p.Strength(), Change: p.Strength() - s.Handed, Place: s.Place})
	s.Place = -1
	p.Stow(p.Parent(), sim.At(p.Position()))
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

// keptMember is a member on its way into or out of the aggregate, or kept there.
type keptMember struct {
	ID sim.EntityID
	// Strength is the strength that the member brought, and Change is what the receiver adds to its
	// own strength.
	Strength, Change float64
	Place            int32
	Leg              memberLeg
	// Told is the last motion that was sent to the member.
	Told sim.Motion
}

func (a *aggregate) installKeeper(slot *platform.Slot) {
	slot.Carries(a.Members)
	a.kept = platform.DefineState[[]keptMember](slot)
	a.stay = platform.DefineEvent(slot, "stay", sim.Interaction, func(p *platform.Platform, m keptMember) {
		// Members that return together come in the order of their IDs, which must not move them.
		kept := a.kept.Of(p)
		at := sort.Search(len(*kept), func(i int) bool { return (*kept)[i].Place > m.Place })
		*kept = slices.Insert(*kept, at, m)
		a.memberLeft(p, memberStrength{m.Change, m.Place})
	})
	a.carry = platform.DefineEvent(slot, "carry", sim.Interaction, func(p *platform.Platform, m sim.Motion) { p.Stow(p.Parent(), m) })
	a.rouse = platform.DefineEvent(slot, "rouse", sim.Interaction, func(p *platform.Platform, m keptMember) {
		*a.member.state.Of(p) = memberState{Place: m.Place, Leg: m.Leg}
		p.SetStrength(p.Strength() + m.Change)
		p.Alight()
		p.Show()
		a.member.march(p)
	})
	a.drop = platform.DefineEvent(slot, "drop", sim.Interaction, func(p *platform.Platform, _ sim.None) { p.Remove() })
	a.spend = platform.DefineEvent(slot, "spend", sim.System, a.weaken)
	slot.OnChange(func(p *platform.Platform) {
		for i, kept := 0, *a.kept.Of(p); i < len(kept) && a.state.Of(p).Stage != aggregateMerging; i++ {
			m := p.Motion()
			m.From = a.place(p.World(), m.From, i, float64(len(kept)))
			if m != kept[i].Told {
				kept[i].Told = m
				a.carry.Send(p.Context(), kept[i].ID, p.World().Lookahead(), m)
			}
		}
	})
	builtin.Removal(slot).Listen(slot, func(p *platform.Platform, _ *sim.None) {
		a.rouseKept(p, 0)
		for _, m := range a.state.Of(p).Members {
			if m.ID != 0 && a.state.Of(p).Stage == aggregateMerging {
				a.drop.Send(p.Context(), m.ID, p.World().Lookahead(), sim.None{})
			}
		}
	})
}

func (a *aggregate) weaken(p *platform.Platform, by float64) {
	if p.SetStrength(p.Strength() - by); p.Strength() == 0 && a.whole(p) {
		p.Remove()
	}
}

// rouseKept divides a strength among the kept members, and drops the members that get none.
func (a *aggregate) rouseKept(p *platform.Platform, strength float64) (members []memberEntry, left float64) {
	left = strength
	for _, m := range *a.kept.Of(p) {
		if left == 0 {
			a.drop.Send(p.Context(), m.ID, p.World().Lookahead(), sim.None{})
			continue
		}
		share := withSliver(m.Strength, left)
		members, left = append(members, memberEntry{ID: m.ID, Motion: sim.At(p.Position())}), left-share
		a.rouse.Send(p.Context(), m.ID, p.World().Lookahead(), keptMember{Change: share - m.Strength, Place: int32(len(members)), Leg: a.state.Of(p).Leg})
	}
	*a.kept.Of(p) = nil
	return members, left
}

// keptLeft handles the farewell of a member that was kept, which may have been roused meanwhile.
func (a *aggregate) keptLeft(p *platform.Platform, id sim.EntityID) {
	kept := a.kept.Of(p)
	if i := slices.IndexFunc(*kept, func(m keptMember) bool { return m.ID == id }); i >= 0 {
		a.weaken(p, (*kept)[i].Strength)
		*kept = slices.Delete(*kept, i, i+1)
	} else if i := slices.IndexFunc(a.state.Of(p).Members, func(m memberEntry) bool { return m.ID == id }); i >= 0 {
		a.memberLeft(p, memberStrength{0, int32(i + 1)})
	}
}
