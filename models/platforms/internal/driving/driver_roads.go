package driving

import (
	"math"
	"slices"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// roadSource is what the map of a file is made from.
type roadSource struct {
	// network is a pointer that the same files always give.
	network any
	terrain string
}

// readRoads returns the map that a driver's settings name, or nil after a problem.
func readRoads(slot *platform.Slot, set *driverSettings, terrain platform.Terrain) *roadMap {
	w := slot.World()
	shared, isShared := platform.Shared[roadMaps](slot).services[set.Roads.Text()]
	switch {
	case w.Space().Spec().Kind == sim.Torus:
		slot.Errorf("use a plane or the earth", "roads do not wrap around a torus")
		return nil
	case !set.Roads.Exists():
		return nil
	case isShared:
		warnOfUnused(slot, "the roads come from the service "+set.Roads.Text(), "nodes", "for")
		return shared.forDrivers(set.Roads)
	}
	net, ok := w.ReadEmptyStreets(set.Roads, set.Nodes, set.For)
	if !ok {
		return nil
	}
	return sharedMap(slot, set, net, func() *roadMap { return newEmptyMap(slot, set.Roads, net, terrain) })
}

// sharedMap returns the map of a network, and calls build if no other driver has the map yet.
func sharedMap(slot *platform.Slot, set *driverSettings, network any, build func() *roadMap) *roadMap {
	maps := platform.Shared[roadMaps](slot)
	if maps.made == nil {
		maps.made = map[roadSource]*roadMap{}
	}
	source := roadSource{network, set.Terrain}
	if maps.made[source] == nil {
		maps.made[source] = build().forDrivers(set.Roads)
	}
	return maps.made[source]
}

// newEmptyMap returns the map of roads without traffic, or nil if it has reported an error. Traffic
// needs a speed and a length for every link. A driver alone needs no assumed speed, and drives a
// measured link along its slope.
func newEmptyMap(
	slot *platform.Slot, node scenario.Node, net *geo.Streets, terrain platform.Terrain,
) *roadMap {
	s, pieces := cutLinks(slot.World(), net, func(link int) float64 {
		if l := &net.Links[link]; streets.HasSpeed(l) {
			return l.FreeTime
		}
		return 0
	})
	for edge := range pieces.Spec.Edges {
		if streets.IsMeasured(s.link(edge)) {
			pieces.Spec.Edges[edge].Length = 0 // sim.DefineNetwork measures it, with altitudes
		}
	}
	return newRoadMap(slot, node, s, pieces, terrain)
}

// forDrivers prepares a map, which may be nil, and warns if a driver could find no way.
func (m *roadMap) forDrivers(node scenario.Node) *roadMap {
	if m == nil {
		return nil
	}
	m.buildIndex()
	if m.nearest(m.net.Position(0), m.isUsable) == nil {
		node.Errorf("leave some open", "all roads are closed")
		return nil
	}
	parts, _ := m.net.Components(nil)
	edges := m.net.Edges()
	first := edges[0].From
	for i, e := range edges {
		if parts[e.From] != parts[first] && !m.streets.link(i).Island {
			node.Warn(warning.Unreachable, "roads that merely cross are not joined",
				"the roads are not all connected: there is no route from %s to %s",
				m.place(m.net.Position(first)), m.place(m.net.Position(e.From)))
			break
		}
	}
	return m
}

// paceOn returns the speed on an edge of a driver who could go at own, under a limit.
func (m *roadMap) paceOn(edge int, own, limit float64) float64 {
	if streets.IsFerry(m.streets.link(edge)) && !math.IsInf(limit, 1) {
		return limit
	}
	return min(own, limit)
}

// fastestFerry returns the highest speed at which a driver is carried, or 0.
func (m *roadMap) fastestFerry() (speed float64) {
	for edge, limit := range m.limits {
		speed = max(speed, m.paceOn(edge, 0, limit))
	}
	return speed
}

// isUsable reports whether a driver may join or leave the roads at an edge.
func (m *roadMap) isUsable(edge int) bool {
	l := m.streets.link(edge)
	return !l.Island && !l.Closed
}

const (
	// onRoad is how many metres from the line of a link a position still lies on the road.
	onRoad = 5
	// frontageReach is how many metres further a driver goes across country, to use a link with
	// frontage rather than the nearest link.
	frontageReach = 300
)

// access returns the spots at which a driver joins or leaves the roads for a position.
func (m *roadMap) access(position sim.Vec) []roadSpot {
	spots := m.nearest(position, m.isUsable)
	at := m.flatten(position)
	distance := m.distanceTo(spots[0], at)
	if distance <= onRoad || !m.streets.link(spots[0].edge).NoFrontage {
		return spots
	}
	street := m.nearest(position, func(edge int) bool {
		return m.isUsable(edge) && !m.streets.link(edge).NoFrontage
	})
	if street != nil && m.distanceTo(street[0], at) <= distance+frontageReach {
		return street
	}
	return spots
}

// startsOn returns the spots from which a driver on an edge can set out. The driver may turn round
// in a two-way street, but not change to another road that is as near, as under a bridge.
func (m *roadMap) startsOn(edge int, position sim.Vec) []roadSpot {
	here, _ := m.project(edge, m.flatten(position))
	edges := m.net.Edges()
	// With traffic, the junction has already counted the driver into the link.
	atJunction := here.share == 0 && m.streets.traffic == nil
	others := slices.DeleteFunc(m.nearest(position, m.isUsable), func(s roadSpot) bool {
		otherExit := atJunction && s.edge != edge && edges[s.edge].From == edges[edge].From
		return !otherExit && !m.isWayBack(s.edge, edge)
	})
	return slices.Insert(others, 0, here)
}
