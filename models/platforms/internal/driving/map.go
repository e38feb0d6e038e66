package driving

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/tidwall/rtree"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// roadMap is a network of links, cut into straight edges that each lead one way. The drivers of all
// templates share it.
type roadMap struct {
	world *platform.World
	net   *sim.Network
	// limits holds the speed limit of each edge in m/s, which may be infinite.
	limits []float64
	// flat holds the position of each node on a plane, and index finds the edges there.
	flat  []sim.Vec
	index rtree.RTreeG[int]
	// shortcut is the greatest ratio of the distance between an edge's nodes to its length.
	shortcut float64
	streets  *streetMap
}

// roadMaps holds the maps of a scenario by what they are made from.
type roadMaps struct {
	made map[roadSource]*roadMap
	// services holds the map of each roads service, by name. A map is nil if its service has an
	// error.
	services map[string]*roadMap
}

// warnOfUnused warns that the named settings are not used, if the scenario sets them.
func warnOfUnused(slot *platform.Slot, because string, settings ...string) {
	for _, name := range settings {
		if slot.Setting(name).Exists() {
			slot.Setting(name).Warn(warning.UnusedInput, "remove it", "not used, because %s", because)
		}
	}
}

// newRoadMap lays the pieces of links on the ground. It returns nil if it has reported an error.
func newRoadMap(
	slot *platform.Slot, node scenario.Node, streets *streetMap, pieces *platform.Roads,
	terrain platform.Terrain,
) *roadMap {
	m := &roadMap{world: slot.World(), streets: streets, limits: pieces.Limits, shortcut: 1}
	spec := pieces.Spec
	space := slot.World().Space()
	spec.Name = slot.String() + ".roads"
	spec.AnyEdges = true // as every street map has them
	for i, at := range spec.Positions {
		spec.Positions[i] = onGround(m.world, terrain, at)
	}
	var err error
	if m.net, err = sim.DefineNetwork(slot.Builder(), spec); err != nil {
		node.Errorf("", "%v", err)
		return nil
	}
	slot.Builder().DrawBase(streets.Credit, streets.Backdrop...)
	for _, e := range m.net.Edges() {
		if e.Length > 0 {
			m.shortcut = max(m.shortcut, space.Distance(spec.Positions[e.From], spec.Positions[e.To])/e.Length)
		}
	}
	return m
}

// buildIndex prepares the map for nearest.
func (m *roadMap) buildIndex() {
	if m.flat != nil {
		return
	}
	for node := range m.net.Nodes() {
		m.flat = append(m.flat, m.flatten(m.net.Position(node)))
	}
	for i, e := range m.net.Edges() {
		a, b := m.flat[e.From], m.flat[e.To]
		m.index.Insert([2]float64{min(a.X, b.X), min(a.Y, b.Y)}, [2]float64{max(a.X, b.X), max(a.Y, b.Y)}, i)
	}
}

// onGround returns a position on the terrain, if there is any and the space has altitudes.
func onGround(w *platform.World, terrain platform.Terrain, at sim.Vec) sim.Vec {
	if w.Space().Spec().Dims == 2 {
		at.Z = 0
	} else if terrain != nil {
		at.Z = terrain.Height(at)
	}
	return at
}

func (m *roadMap) place(at sim.Vec) string {
	if m.world.Space().Spec().Kind == sim.Earth {
		return fmt.Sprintf("{lat: %.6f deg, lon: %.6f deg}", at.Y, at.X)
	}
	return fmt.Sprintf("{x: %.8g m, y: %.8g m}", at.X, at.Y)
}

// flatten projects the earth so that distances and directions from the first node are kept.
func (m *roadMap) flatten(at sim.Vec) sim.Vec {
	space, origin := m.world.Space(), m.net.Position(0)
	at.Z, origin.Z = 0, 0
	if space.Spec().Kind != sim.Earth {
		return at
	}
	return kinematics.CourseVector(m.world.Bearing(origin, at), space.Distance(origin, at))
}

// roadSpot is a place on an edge, at a share of the way from its first node.
type roadSpot struct {
	edge  int
	share float64
}

// atNode is how near to a node a spot counts as being there, in metres.
const atNode = 0.01

// project returns the spot of an edge that is nearest to a flat position, and its distance.
func (m *roadMap) project(edge int, at sim.Vec) (roadSpot, float64) {
	e := m.net.Edges()[edge]
	back := m.flat[e.From].Times(-1)
	way, to := m.flat[e.To].Plus(back), at.Plus(back)
	length, share := way.Length(), 0.0
	if along := (fp.Unfused(way.X*to.X) + fp.Unfused(way.Y*to.Y)) / length; along > length-atNode {
		share = 1
	} else if along > atNode {
		share = along / length
	}
	return roadSpot{edge, share}, to.Plus(way.Times(-share)).Length()
}

// nearest returns the spot that is nearest to a position, where the first edge wins a tie. It is
// followed by the spots of other edges that pass through the same point, as when a street is listed
// once for each direction. Only the edges count that accept returns true for, and the result is nil
// if there are none.
func (m *roadMap) nearest(position sim.Vec, accept func(edge int) bool) []roadSpot {
	at := m.flatten(position)
	best := roadSpot{}
	least := math.Inf(1)
	var near []roadSpot
	m.index.Nearby(func(low, high [2]float64, _ int, _ bool) float64 {
		return fp.Norm(max(low[0]-at.X, 0, at.X-high[0]), max(low[1]-at.Y, 0, at.Y-high[1]))
	}, func(_, _ [2]float64, edge int, toBox float64) bool {
		if !accept(edge) {
			return toBox <= least+atNode
		}
		spot, d := m.project(edge, at)
		if d < least || (d == least && edge < best.edge) {
			best, least = spot, d
		}
		if d <= least+atNode {
			near = append(near, spot)
		}
		return toBox <= least+atNode
	})
	if near == nil {
		return nil
	}
	near = slices.DeleteFunc(near, func(s roadSpot) bool {
		return s == best || m.distanceTo(s, m.flatAt(best)) > atNode
	})
	slices.SortFunc(near, func(a, b roadSpot) int { return cmp.Compare(a.edge, b.edge) })
	return slices.Insert(near, 0, best)
}

// distanceTo returns the metres from a spot to a flat position.
func (m *roadMap) distanceTo(s roadSpot, at sim.Vec) float64 {
	return m.flatAt(s).Plus(at.Times(-1)).Length()
}

// course returns the flat way from the first node of an edge to the second.
func (m *roadMap) course(edge int) sim.Vec {
	e := m.net.Edges()[edge]
	return m.flat[e.To].Plus(m.flat[e.From].Times(-1))
}

func (m *roadMap) flatAt(s roadSpot) sim.Vec {
	return m.flat[m.net.Edges()[s.edge].From].Plus(m.course(s.edge).Times(s.share))
}

// isWayBack reports whether an edge runs against another, as the other side of its street.
func (m *roadMap) isWayBack(edge, of int) bool {
	a, b := m.course(edge), m.course(of)
	return fp.Unfused(a.X*b.X)+fp.Unfused(a.Y*b.Y) < -0.9999*a.Length()*b.Length()
}

func (m *roadMap) position(s roadSpot) sim.Vec {
	return m.world.Space().OnArc(m.net, m.net.Edges()[s.edge], s.share)
}

// roadLeg is a piece of a way: along an edge, to one of its nodes.
type roadLeg struct{ Edge, Node int32 }

// roadWays finds the ways of least cost through a map.
type roadWays struct {
	*roadMap
	router *roads.Router
	// cost is that of a whole edge.
	cost func(edge int) float64
}

func (m *roadMap) ways(cost func(edge int) float64) roadWays {
	router := m.streets.router(m.world.Team(), cost)
	return roadWays{roadMap: m, router: router, cost: cost}
}
