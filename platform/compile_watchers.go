package platform

import (
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// minReview is the shortest time between two reviews, unless a small torus needs a shorter one.
const minReview = 10 * sim.Second

func addWatcher(v *watcher) *watcher {
	if v.whom.selection != nil {
		v.whom.idle = false
	}
	v.template.watchers = append(v.template.watchers, v)
	return v
}

// derive sets reach and period. Others are seen a lookahead late, and are told a lookahead late.
func (v *watcher) derive(w *World, speed float64) {
	v.reach = min(v.radius, w.everywhere)
	v.period = sim.Forever
	if speed == 0 || v.radius > w.everywhere {
		return
	}
	late := fp.Unfused(2 * w.lookahead.Seconds())
	usual := max(v.radius/speed/4, minReview.Seconds())
	longest := min(w.everywhere, w.space.HalfPeriod())
	period := min(usual, fp.Unfused((longest-v.radius)/speed/2)-late)
	isTooShort := period < max(w.lookahead, 1).Seconds() && w.space.Spec().Kind == sim.Torus
	if isTooShort || (w.earth && period < minReview.Seconds()) {
		period = usual // the reach may then cover the whole space, so nobody can come from beyond it
		longest = w.everywhere
	}
	period = max(period, max(w.lookahead, 1).Seconds())
	v.period = sim.FromSeconds(period)
	v.reach = min(v.radius+fp.Unfused(2*speed*(period+late)), longest)
}

// joinWatchers gives each template its audience, and gives both the watching and the watched
// templates the range that they need.
func (c *compiler) joinWatchers(speed float64) {
	w := c.world
	for _, t := range w.templates {
		for _, v := range t.watchers {
			v.derive(w, speed)
			t.looks.raise(v.reach, v.at.Path())
			for _, seen := range w.templates {
				if w.Includes(v.whom, seen.handle) {
					seen.addAudience(v)
				}
			}
		}
	}
	if slices.ContainsFunc(w.templates, func(t *template) bool { return t.watchers != nil }) {
		w.told = defineEvent(c, "changed-nearby", sim.System, (*Platform).hearOfChange)
	}
}

func (t *template) addAudience(v *watcher) {
	a, by := &t.audience, v.template
	a.reach = max(a.reach, v.reach)
	t.looks.raise(v.reach, v.at.Path())
	follows := func(v *watcher) bool { return v.follows && t.world.Includes(v.whom, t.handle) }
	if slices.ContainsFunc(by.watchers, follows) {
		if roll := by.roll(); !slices.Contains(a.rolls, roll) {
			a.rolls = append(a.rolls, roll)
		}
		return
	}
	if by.spawned || by.count > maxFew {
		a.kinds |= by.kind.Set()
		return
	}
	a.kindsOfFew |= by.kind.Set()
	a.few = append(a.few, by.ids...)
	slices.Sort(a.few)
	a.few = slices.Compact(a.few)
}
