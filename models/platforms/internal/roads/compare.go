package roads

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// maxRouted is how many trips are routed to estimate the number that a change affects.
const maxRouted = 20_000

// comparison provides what a sweep needs to compare the traffic between its points.
type comparison struct {
	traffic *Traffic
	changes []Change
}

// MapFlows lets a sweep compare the traffic between its points. changes includes those that last
// for the whole run.
func (t *Traffic) MapFlows(net *sim.Network, changes []Change) {
	c := comparison{t, changes}
	flows := sim.Flows{
		Unit:     "vehicles",
		Links:    c.links,
		Read:     c.vehiclesByLink,
		Trips:    c.trips,
		Changes:  c.changedLinks,
		Affected: c.affected,
		OnEarth: func(x, y float64) (lon, lat float64) {
			lon, lat, _ = streets.ConversionOf(t.Network).OnEarth(x, y)
			return lon, lat
		},
	}
	if !t.isExact() {
		flows.Margins = func(f *sim.Final) (sim.Margin, []float64) {
			return t.margin(f, t.timeMargin(f)), t.linkMargins(f)
		}
	}
	net.MapFlows(flows)
}

func (c comparison) links() []sim.FlowLink {
	t := c.traffic
	links := make([]sim.FlowLink, len(t.Network.Links))
	for i := range links {
		l := &t.Network.Links[i]
		links[i] = sim.FlowLink{Key: t.Key(i), Name: l.Name, Ways: l.Ways, Course: l.Shape}
	}
	return links
}

// vehiclesByLink returns the vehicles that have left each link in the last iteration or, with
// travel-time functions, the flows of the equilibrium.
func (c comparison) vehiclesByLink(f *sim.Final) []float64 {
	t := c.traffic
	vehicles := make([]float64, len(t.Network.Links))
	if t.assigned != nil {
		for i, flow := range t.assigned.Flows {
			vehicles[i] = t.scaledUp(flow)
		}
		return vehicles
	}
	for i, left := range t.tallies(f).left {
		vehicles[i] = t.scaledUp(float64(left))
	}
	return vehicles
}

func (c comparison) trips(f *sim.Final) (arrived, seconds float64) {
	times := c.traffic.tripTime.Of(f)
	return c.traffic.scaledUp(float64(times.Count)), times.Sum / float64(max(times.Count, 1))
}

func (c comparison) changedLinks() (list []sim.FlowChange) {
	for _, change := range c.changes {
		values := [...]float64{change.Lanes, change.Capacity, change.Speed, change.SpeedLimit}
		if !change.Closed && slices.Max(values[:]) == 0 {
			continue // as with "closed: false"
		}
		effect := fmt.Sprint(values, change.Surprise)
		for _, link := range change.Links {
			list = append(list, sim.FlowChange{
				Key:    c.traffic.Key(int(link)),
				From:   change.From,
				Until:  change.Until,
				Closed: change.Closed,
				Effect: effect,
			})
		}
	}
	return list
}

// affected returns the number of trips whose fastest route on empty roads enters a link during one
// of its changes.
func (c comparison) affected(changes []sim.FlowChange) float64 {
	t := c.traffic
	byKey := map[string][]Window{}
	for _, change := range changes {
		byKey[change.Key] = append(byKey[change.Key], Window{change.From, change.Until})
	}
	windows := make([][]Window, len(t.Network.Links))
	for link := range windows {
		windows[link] = byKey[t.Key(link)]
	}
	routed := min(len(t.trips), maxRouted)
	count := 0
	for i := range routed {
		if c.meets(int32(int64(i)*int64(len(t.trips))/int64(routed)), windows) {
			count++
		}
	}
	return t.scaledUp(float64(count) * float64(len(t.trips)) / float64(max(routed, 1)))
}

// meets reports whether a trip would enter a link within any of that link's windows.
func (c comparison) meets(trip int32, windows [][]Window) (met bool) {
	t := c.traffic
	t.router.find(t.plans.queryOf(trip), func(route []int32, _ int64) {
		at := t.trips[trip].Depart
		for _, link := range route {
			met = met || slices.ContainsFunc(windows[link], func(w Window) bool { return w.contains(at) })
			at = at.Add(sim.Millisecond.Mul(int64(t.router.steps[link].cost)))
		}
	})
	return met
}
