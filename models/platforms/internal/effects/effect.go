package effects

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// effect is what the exclusive effectors with one name of an effect share.
type effect struct {
	claim   *sim.Claim
	release sim.Event[sim.None]
	// effectors are those, and holders the platform that is working on one of a template.
	effectors []*effector
	holders   map[platform.Template]platform.State[sim.EntityID]
}

// effects is shared by all parts of a scenario.
type effects struct {
	effectors []*effector
	exclusive map[string]*effect
	// removers holds, for each template, the effectors that seek its platforms to remove them.
	removers [64][]*effector
}

// stroke is an effect on its way. One that has missed still frees the target.
type stroke struct {
	Amount float64
	Side   platform.Side
	Miss   missReason
}

// receipt says what a stroke has done.
type receipt struct {
	Amount float64
	Miss   missReason
}

// Witness calls report whenever a stroke reaches its target. The argument part is the name of the
// effector, and what is the name of the effect or the reason for a miss.
func Witness(
	slot *platform.Slot,
	report func(target *platform.Platform, part, what platform.Text, amount float64),
) {
	slot.Later(func() {
		w := slot.World()
		for _, e := range platform.Shared[effects](slot).effectors {
			name, effect := w.Text(e.slot.Name()), w.Text(e.Effect)
			e.witness = func(p *platform.Platform, r receipt) {
				report(p, name, cmp.Or(e.reasons[r.Miss], effect), r.Amount)
			}
		}
	})
}

// joinEffect makes an effector known to the others. It returns nil unless it is exclusive.
func joinEffect(e *effector) *effect {
	all := platform.Shared[effects](e.slot)
	all.effectors = append(all.effectors, e)
	e.slot.Later(func() {
		for _, o := range all.effectors {
			if o.Gives.Given() && o.store == e.store {
				e.givers = append(e.givers, o)
			}
			if o != e && o.slot.Template() == e.slot.Template() && o.Exclusive && e.Exclusive && (o.effect == e.effect || (o.Removes && e.Removes)) {
				e.rivals = append(e.rivals, o)
			}
		}
	})
	if !e.Exclusive {
		return nil
	}
	if all.exclusive == nil {
		all.exclusive = map[string]*effect{}
	}
	f := all.exclusive[e.Effect]
	if f == nil {
		f = newEffect(e.slot, e.Effect)
		all.exclusive[e.Effect] = f
	}
	f.effectors = append(f.effectors, e)
	builtin.Removal(e.slot).Listen(e.slot, e.leave)
	return f
}

func newEffect(slot *platform.Slot, name string) *effect {
	f := &effect{holders: map[platform.Template]platform.State[sim.EntityID]{}}
	f.claim = platform.DefineClaim(slot, name+"-claim", f.decide, f.answer)
	f.release = platform.DefineEvent(slot, "release", sim.Interaction, func(p *platform.Platform, _ sim.None) { f.free(p) })
	slot.Guests(name+"_by", func(guest *platform.Slot) {
		if slices.ContainsFunc(f.effectors, func(e *effector) bool { return slot.World().Includes(e.Targets, guest.Template()) }) {
			f.holders[guest.Template()] = platform.DefineState[sim.EntityID](guest)
		}
	})
	return f
}

func (f *effect) holder(target *platform.Platform) *sim.EntityID {
	return f.holders[target.Template()].Of(target)
}

func (f *effect) decide(target *platform.Platform) bool {
	holder := f.holder(target)
	if *holder != 0 {
		return false
	}
	*holder = target.Context().Source()
	return true
}

// free ends the hold of the event's source, if it has one.
func (f *effect) free(target *platform.Platform) {
	if holder := f.holder(target); *holder == target.Context().Source() {
		*holder = 0
	}
}

func (f *effect) answer(p *platform.Platform, a sim.Answer) {
	for _, e := range f.effectors {
		if e.slot.Template() == p.Template() && e.awaits(p, a) {
			e.answered(p, a.Won)
			return
		}
	}
}

// exposure returns how long after a platform has hidden itself a stroke may arrive from one that
// still saw it.
func exposure(p *platform.Platform) sim.Duration { return 2 * p.World().Lookahead() }

// land handles a stroke at its target.
func (e *effector) land(p *platform.Platform, s stroke) {
	if e.Exclusive {
		e.effect.free(p)
	}
	if p.Hidden() && p.Now().Sub(p.Since()) >= exposure(p) {
		return
	}
	by, r := p.Context().Source(), receipt{Miss: s.Miss}
	if s.Miss == notMissed {
		switch {
		case e.Removes:
			r.Amount = p.Strength()
		case e.Gives.Given():
			r.Amount = e.receivers[p.Template()].Add(p, s.Amount)
			if r.Amount > 0 {
				e.fills[p.Template()].Made(p, by)
			}
		case s.Amount > 0:
			r.Amount = withSliver(s.Amount, p.Strength())
			p.SetStrength(p.Strength() - r.Amount)
		}
		e.felt.Raise(p, effectFelt{by, e.slot.Template(), s.Side, r.Amount})
		if e.Removes || (e.Damage.Given() && s.Amount > 0 && p.Strength() == 0) {
			p.Remove()
		}
	}
	if e.witness != nil {
		e.witness(p, r)
	}
	e.receipt.Send(p.Context(), by, p.World().Lookahead(), r)
}

func storeEffects(sign float64) map[string]float64 {
	return map[string]float64{"level": sign, "share": sign}
}

// findReceivers finds the store that the effector fills in each template among its targets.
func (e *effector) findReceivers() {
	w, unit := e.slot.World(), e.store.Unit()
	e.receivers = map[platform.Template]platform.Store{}
	e.fills = map[platform.Template]*platform.LateChange{}
	e.slot.Guests(e.slot.String(), func(guest *platform.Slot) {
		if !w.Includes(e.Targets, guest.Template()) {
			return
		}
		var names []string
		for _, part := range guest.Parts("") {
			if s, ok := part.Provided().(platform.Store); ok && s.Unit() == unit && (e.Into == "" || e.Into == part.Name()) {
				e.receivers[guest.Template()], names = s, append(names, part.Name())
				e.fills[guest.Template()] = platform.DefineLateChange(part.Name(), e.using, storeEffects(1))
			}
		}
		if len(names) > 1 {
			e.slot.Setting("gives").Errorf("choose one with \"into: NAME\"", "%s has several matching stores: %s",
				w.TemplateName(guest.Template()), strings.Join(names, ", "))
		}
	})
	for _, part := range e.slot.Parts("") {
		if part.Provided() == any(e.store) {
			e.drains = platform.DefineLateChange(part.Name(), e.using, storeEffects(-1)).Own()
		}
	}
	e.slot.Later(func() {
		at, what := "gives", "store"
		if len(e.receivers) == 0 {
			if e.Into != "" {
				at, what = "into", fmt.Sprintf("store %q", e.Into)
			}
			e.slot.Setting(at).Errorf("add one to the targets, or correct \"into\" or \"targets\"",
				"none of its targets has a %s with the same unit", what)
		}
	})
}
