package roads

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// An assumed plan gives both streets the same green time. That hardly matters until one of them
// needs more, and then the assumption decides the delay.

const (
	// judgedCycles is the least number of cycles over which a light is judged, since a single green
	// time can be full by chance.
	judgedCycles = 10
	// fullGreen is the share of the green time whose use counts as an overload.
	fullGreen = 0.95
	// idleGreen is the share of the green time below whose use a light has green to spare. Vehicles
	// that wait long at such a light are held up by a full link beyond it, whatever its plan.
	idleGreen = 0.2
)

// isOverloaded reports whether, for some time, the lights of a link have used nearly all of their
// green time, or were not idle and made vehicles wait for longer than a cycle on average. The first
// test finds a short link whose queue stands further back. The second finds a brief peak, or a link
// that has lost lanes.
func (ls *linkSet) isOverloaded(l *link, tallies []tally) bool {
	cycle := l.signal.Cycle
	intervals := int((cycle.Mul(judgedCycles) + ls.interval - 1) / ls.interval)
	green := ls.interval.Mul(int64(intervals)).Seconds() * l.signal.Green.Seconds() / cycle.Seconds()
	for some := range slices.Chunk(tallies, intervals) {
		all := sum(some)
		used := l.headway.Mul(int64(all.Left)).Seconds()
		waitsLong := all.LeftWait > cycle.Mul(int64(all.Left))
		if used >= fullGreen*green || (waitsLong && used >= idleGreen*green) {
			return true
		}
	}
	return false
}

type overloadedLight struct {
	link int
	// waited sums the waits of all vehicles.
	waited sim.Duration
}

// overloadedLights lists those with an assumed plan, in the order of the links.
func (t *Traffic) overloadedLights(f *sim.Final) []overloadedLight {
	all := t.tallies(f)
	found := make([][]overloadedLight, len(t.links)/linksPerTask+1)
	f.Team.Ranges(len(t.links), linksPerTask, func(from, to int) {
		task := from / linksPerTask
		var tallies []tally
		for i := from; i < to; i++ {
			l := &t.links[i]
			if l.signal == nil || !l.signal.Assumed {
				continue
			}
			if tallies = all.ofLink(tallies, int32(i)); t.isOverloaded(l, tallies) {
				found[task] = append(found[task], overloadedLight{i, sum(tallies).LeftWait})
			}
		}
	})
	return slices.Concat(found...)
}

// warnOfOverloadedLights names the overloaded light with an assumed plan at which vehicles have
// waited longest in all.
func (r *results) warnOfOverloadedLights(f *sim.Final) {
	t := r.traffic
	if !slices.ContainsFunc(t.Signals, func(s Signal) bool { return s.Assumed }) {
		return
	}
	var worst int
	var longest sim.Duration
	lights := t.overloadedLights(f)
	overloaded := len(lights)
	for _, light := range lights {
		if light.waited >= longest {
			worst, longest = light.link, light.waited
		}
	}
	if overloaded == 0 {
		return
	}
	others := ""
	if overloaded > 1 {
		others = fmt.Sprintf(" (%d such lights in all)", overloaded)
	}
	street := ""
	if name := t.Network.Links[worst].Name; name != "" {
		street = " on " + name
	}
	l := &t.links[worst]
	f.Warn(warning.OverloadedLight, t.Name,
		"%s: the light%s at junction %q from %q is overloaded%s, but its green time of %v in %v is only "+
			"assumed, and may decide the delays: give the junction's plan in a table under signals",
		t.Name, street, t.Network.Junctions[l.to].Name, t.Network.Junctions[l.from].Name,
		others, l.signal.Green, l.signal.Cycle)
}
