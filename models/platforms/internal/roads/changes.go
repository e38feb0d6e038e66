package roads

import (
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// Change alters some links, for the whole run or for a time in each iteration.
type Change struct {
	Links []int32
	Window
	// Surprise is set if drivers do not expect the change. It applies only to the last iteration.
	Surprise bool
	Closed   bool
	// Lanes replaces the number of lanes unless it is 0. The capacity changes in proportion.
	Lanes float64
	// Capacity replaces the capacity unless it is 0. It is in vehicles a second.
	Capacity float64
	// Speed replaces the speed unless it is 0. It is in m/s.
	Speed float64
	// SpeedLimit lowers any higher speed unless it is 0. It is in m/s.
	SpeedLimit float64
	// Again is set for the next occurrence of daily hours that are under way at the start.
	Again bool
}

// Window is a span of time that counts from the start of an iteration. Until lies outside the span,
// and is sim.Never if the span has no end.
type Window struct{ From, Until sim.Time }

// IsWhole reports whether the window covers all of an iteration.
func (w Window) IsWhole() bool { return w.From == 0 && w.Until == sim.Never }

func (w Window) contains(at sim.Time) bool { return w.From <= at && at < w.Until }

func (c *Change) apply(l *streets.Link) {
	l.Closed = l.Closed || c.Closed
	if c.Lanes > 0 {
		l.Capacity = l.Capacity * c.Lanes / l.Lanes
		l.Lanes = c.Lanes
	}
	if c.Capacity > 0 {
		l.Capacity = c.Capacity
	}
	if c.Speed > 0 {
		l.FreeTime = l.Length / c.Speed
	}
	if c.SpeedLimit > 0 {
		l.FreeTime = max(l.FreeTime, l.Length/c.SpeedLimit)
	}
}

// Apply returns the network after the changes that last for the whole run, and the other changes.
// A closed link stays in the network, so all links keep their numbers.
func Apply(net *streets.Network, changes []Change) (changed *streets.Network, timed []Change) {
	changed = net
	for _, c := range changes {
		if !c.IsWhole() || c.Surprise {
			timed = append(timed, c)
			continue
		}
		if changed == net { // other runs share net
			changed = new(*net)
			changed.Links = slices.Clone(net.Links)
		}
		for _, link := range c.Links {
			c.apply(&changed.Links[link])
		}
	}
	return changed, timed
}

// Key returns the name by which scenarios and files refer to a link: the names of its junctions, as
// in "a>b". The second link between the same junctions is "a>b#2". exits is streets.Exits(net).
func Key(net *streets.Network, exits [][]int32, link int32) string {
	l := &net.Links[link]
	key := net.Junctions[l.From].Name + ">" + net.Junctions[l.To].Name
	rank := 1
	for _, other := range exits[l.From] {
		if other < link && net.Links[other].To == l.To {
			rank++
		}
	}
	if rank > 1 {
		key += "#" + strconv.Itoa(rank)
	}
	return key
}

// Key returns the key of a link.
func (t *Traffic) Key(link int) string { return Key(t.Network, t.router.exits, int32(link)) }
