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

// warnOfOverloadedLights names the overloaded light with an assumed plan at which vehicles have
// waited longest in all.
func (r *results) warnOfOverloadedLights(f *sim.Final) {
	t := r.traffic
	if !slices.ContainsFunc(t.Signals, func(s Signal) bool { return s.Assumed }) {
		return
	}
	var overloaded, worst int
	var longest sim.Duration
	byLink, _ := t.tallies(f)
	for i, tallies := range byLink {
		l := &t.links[i]
		if l.signal == nil || !l.signal.Assumed || !t.isOverloaded(l, tallies) {
			continue
		}
		overloaded++
		if waited := sum(tallies).LeftWait; waited >= longest {
			worst, longest = i, waited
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
