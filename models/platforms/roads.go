package platforms

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"

	"github.com/tidwall/rtree"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// roadMap is a network of roads, which the drivers of all templates share.
type roadMap struct {
	world *platform.World
	net   *sim.Network
	// limits holds the speed limit of each edge in m/s, which may be infinite.
	limits []float64
	oneWay []bool
	// flat holds the position of each node on a plane, and index finds the edges there.
	flat  []sim.Vec
	index rtree.RTreeG[int]
	// shortcut is the greatest ratio of the distance between an edge's nodes to its length.
	shortcut float64
	// streets is nil unless the edges are pieces of links.
	streets *streetMap
}

// roadMaps holds the maps of a scenario by what they are made from.
type roadMaps struct {
	made map[roadSource]*roadMap
	// services holds the map of each roads service, by name. A map is nil if its service has an
	// error.
	services map[string]*roadMap
}

type roadSource struct {
	file         *platform.Roads
	streets      *geo.Streets
	edges, nodes uintptr
	terrain      string
}

type roadRow struct {
	From   string  `col:"from" also:"u,source"`
	To     string  `col:"to" also:"v,target"`
	Length float64 `col:"length" unit:"m" default:"0 m" min:"0 m"`
	OneWay bool    `col:"one_way" default:"false"`
	Limit  float64 `col:"speed_limit" also:"maxspeed,speed" unit:"m/s" default:"0 m/s" min:"0 m/s"`
}

// readRoads returns the map that a driver's settings name, or nil after a problem.
func readRoads(slot *platform.Slot, set *driverSettings, terrain platform.Terrain) *roadMap {
	w, maps := slot.World(), platform.Shared[roadMaps](slot)
	source, roads := roadSource{terrain: set.Terrain}, &platform.Roads{}
	var ok bool
	shared, isShared := maps.services[set.Roads.Text()]
	switch {
	case w.Space().Spec().Kind == sim.Torus:
		slot.Errorf("use a plane or the earth", "roads do not wrap around a torus")
	case !set.Roads.Exists():
	case isShared:
		warnOfUnused(slot, "the roads are those of the service "+set.Roads.Text(), "nodes", "for")
		return shared.forDrivers(set.Roads)
	case holdsStreets(set.Roads) || slot.Setting("for").Exists():
		source.streets, ok = w.ReadStreets(set.Roads, set.Nodes, set.For)
	case set.Nodes.Exists():
		ok = readRoadTables(w, set, roads, &source)
	default:
		source.file, ok = w.ReadRoads(set.Roads)
		roads = source.file
	}
	if !ok {
		return nil
	}
	if maps.made == nil {
		maps.made = map[roadSource]*roadMap{}
	}
	if maps.made[source] == nil && source.streets != nil {
		freeTime := func(link int) float64 { return source.streets.Links[link].FreeTime }
		maps.made[source] = newStreetMap(slot, set.Roads, source.streets, freeTime, terrain).forDrivers(set.Roads)
	} else if maps.made[source] == nil {
		maps.made[source] = newRoadMap(slot, set.Roads, roads, terrain).forDrivers(set.Roads)
	}
	return maps.made[source]
}

// warnOfUnused warns that the named settings are not used, if the scenario sets them.
func warnOfUnused(slot *platform.Slot, because string, settings ...string) {
	for _, name := range settings {
		if slot.Setting(name).Exists() {
			slot.Setting(name).Warnf("remove it", "not used, because %s", because)
		}
	}
}

func readRoadTables(w *platform.World, set *driverSettings, to *platform.Roads, source *roadSource) bool {
	nodeRow := reflect.TypeFor[sim.Node]()
	if w.Space().Spec().Kind == sim.Earth {
		nodeRow = reflect.TypeFor[sim.EarthNode]()
	}
	nodes, nodesOK := set.Nodes.Table(nodeRow)
	edges, ok := set.Roads.Table(reflect.TypeFor[roadRow]())
	if !ok || !nodesOK {
		return false
	}
	source.nodes, source.edges = nodes.Rows.Pointer(), edges.Rows.Pointer()
	switch rows := nodes.Rows.Interface().(type) {
	case []sim.Node:
		to.Spec.Nodes, to.Spec.Positions = sim.NodesOf(rows)
	case []sim.EarthNode:
		to.Spec.Nodes, to.Spec.Positions = sim.NodesOf(rows)
	}
	names := slices.Sorted(slices.Values(to.Spec.Nodes))
	var unknown []scenario.Node
	for i, row := range edges.Rows.Interface().([]roadRow) {
		for _, name := range []string{row.From, row.To} {
			if _, known := slices.BinarySearch(names, name); !known {
				unknown = append(unknown, edges.Cell(i, "from", name))
				break
			}
		}
		to.Spec.Edges = append(to.Spec.Edges, sim.Edge{From: row.From, To: row.To, Length: row.Length, OneWay: row.OneWay})
		to.Limits = append(to.Limits, row.Limit)
	}
	if len(to.Limits) == 0 {
		set.Roads.Errorf("add some rows", "there are no roads")
	} else if len(unknown) > 0 {
		unknown[0].Errorf("use a name from "+set.Nodes.Text(), "unknown node %q (%d of the roads name one)", unknown[0].Text(), len(unknown))
	}
	return len(to.Limits) > 0 && len(unknown) == 0
}

func newRoadMap(slot *platform.Slot, node scenario.Node, roads *platform.Roads, terrain platform.Terrain) *roadMap {
	m := &roadMap{world: slot.World(), shortcut: 1}
	spec := roads.Spec
	space := slot.World().Space()
	spec.Name, spec.Positions = slot.String()+".roads", slices.Clone(spec.Positions)
	for i, at := range spec.Positions {
		spec.Positions[i] = onGround(m.world, terrain, at)
	}
	var err error
	if m.net, err = sim.DefineNetwork(slot.Builder(), spec); err != nil {
		node.Errorf("", "%v", err)
		return nil
	}
	m.limits = make([]float64, len(spec.Edges))
	m.oneWay = make([]bool, len(spec.Edges))
	for i, e := range m.net.Edges() {
		m.limits[i] = cmp.Or(roads.Limits[i], math.Inf(1))
		m.oneWay[i] = spec.Edges[i].OneWay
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

// forDrivers prepares a map, which may be nil, and warns of what would mislead drivers.
func (m *roadMap) forDrivers(node scenario.Node) *roadMap {
	if m == nil {
		return nil
	}
	m.buildIndex()
	if m.warnOfIslands(node); m.shortcut > 100 {
		node.Warnf("are the lengths in degrees or kilometres? convert them, or leave them out",
			"the ends of a road are %.0f times as far apart as its length in metres", m.shortcut)
	}
	return m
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

func (m *roadMap) warnOfIslands(node scenario.Node) {
	parts, _ := m.net.Components(func(int) bool { return true })
	edges := m.net.Edges()
	if i := slices.IndexFunc(edges, func(e sim.Arc) bool { return parts[e.From] != parts[edges[0].From] }); i >= 0 {
		node.Warnf("roads join only where they share a vertex or a node", "the roads are not all connected: none leads from %s to %s",
			m.place(m.net.Position(edges[0].From)), m.place(m.net.Position(edges[i].From)))
	}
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
	if at.Z, origin.Z = 0, 0; space.Spec().Kind != sim.Earth {
		return at
	}
	return courseVector(m.world.Bearing(origin, at), space.Distance(origin, at))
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
// once for each direction.
func (m *roadMap) nearest(position sim.Vec) []roadSpot {
	at := m.flatten(position)
	best := roadSpot{}
	least := math.Inf(1)
	var near []roadSpot
	m.index.Nearby(func(low, high [2]float64, _ int, _ bool) float64 {
		return fp.Norm(max(low[0]-at.X, 0, at.X-high[0]), max(low[1]-at.Y, 0, at.Y-high[1]))
	}, func(_, _ [2]float64, edge int, toBox float64) bool {
		spot, d := m.project(edge, at)
		if d < least || d == least && edge < best.edge {
			best, least = spot, d
		}
		if d <= least+atNode {
			near = append(near, spot)
		}
		return toBox <= least+atNode
	})
	near = slices.DeleteFunc(near, func(s roadSpot) bool {
		// Without links, all the edges of a node are open to a spot at that node anyway.
		return s == best || s.isEnd() && best.isEnd() && m.streets == nil || m.flatAt(s).Plus(m.flatAt(best).Times(-1)).Length() > atNode
	})
	slices.SortFunc(near, func(a, b roadSpot) int { return cmp.Compare(a.edge, b.edge) })
	return slices.Insert(near, 0, best)
}

func (s roadSpot) isEnd() bool { return s.share == 0 || s.share == 1 }

// course returns the flat way from the first node of an edge to the second.
func (m *roadMap) course(edge int) sim.Vec {
	e := m.net.Edges()[edge]
	return m.flat[e.To].Plus(m.flat[e.From].Times(-1))
}

func (m *roadMap) flatAt(s roadSpot) sim.Vec {
	return m.flat[m.net.Edges()[s.edge].From].Plus(m.course(s.edge).Times(s.share))
}

// isWayBack reports whether an edge runs against a one-way edge, as the other side of its street.
func (m *roadMap) isWayBack(edge, of int) bool {
	a, b := m.course(edge), m.course(of)
	return m.oneWay[of] && fp.Unfused(a.X*b.X)+fp.Unfused(a.Y*b.Y) < -0.9999*a.Length()*b.Length()
}

func (m *roadMap) position(s roadSpot) sim.Vec {
	return m.world.Space().OnArc(m.net, m.net.Edges()[s.edge], s.share)
}

// roadLeg is a piece of a way: along an edge, to one of its nodes.
type roadLeg struct{ Edge, Node int32 }

// roadWays finds the ways of least cost through a map.
type roadWays struct {
	*roadMap
	// routes is nil on a map of links, which has a router instead.
	routes *sim.Routes
	router *roads.Router
	// cost is that of a whole edge.
	cost func(edge int) float64
}

func (m *roadMap) ways(cost func(edge int) float64) roadWays {
	if m.streets != nil {
		return roadWays{roadMap: m, router: m.streets.router(m.world.Team(), cost), cost: cost}
	}
	return roadWays{roadMap: m, routes: m.net.Routes(func(a sim.Arc) float64 { return cost(a.Edge) }), cost: cost}
}

// roadLink is a node that is joined to a spot by a part of the spot's edge.
type roadLink struct {
	node int
	cost float64
}

// links returns the nodes to which one can drive from a spot or, unless leaving, the reverse.
func (w roadWays) links(s roadSpot, leaving bool) (links []roadLink) {
	e, twoWay := w.net.Edges()[s.edge], !w.oneWay[s.edge]
	if twoWay || !leaving || s.share == 0 {
		links = append(links, roadLink{e.From, fp.Unfused(s.share * w.cost(s.edge))})
	}
	if twoWay || leaving || s.share == 1 {
		links = append(links, roadLink{e.To, fp.Unfused((1 - s.share) * w.cost(s.edge))})
	}
	return links
}

// between chooses the cheapest route from any of starts to any of ends. It returns the chosen end,
// and the legs up to the last node before it. There are no legs if the route stays on one edge.
func (w roadWays) between(starts, ends []roadSpot) (to roadSpot, legs []roadLeg, ok bool) {
	if w.streets != nil {
		return w.alongLinks(starts, ends)
	}
	least := math.Inf(1)
	first := -1
	last := -1
	from := starts[0]
	for _, start := range starts {
		for _, end := range ends {
			// Rounding must not decide between ways of the same cost.
			if cost, exit, entry := w.cheapest(start, end); cost < least*(1-1e-9) {
				least = cost
				first = exit
				last = entry
				from = start
				to = end
				ok = true
			}
		}
	}
	if first < 0 {
		return to, nil, ok
	}
	legs = []roadLeg{{int32(from.edge), int32(first)}}
	arcs, _ := w.routes.Path(first, last)
	for _, a := range arcs {
		legs = append(legs, roadLeg{int32(a.Edge), int32(a.To)})
	}
	return to, legs, true
}

// cheapest returns the least cost from one spot to another, which may be infinite, and the first
// and last node of that way. These are -1 if the way stays on one edge.
func (w roadWays) cheapest(from, to roadSpot) (least float64, first, last int) {
	least = math.Inf(1)
	first = -1
	last = -1
	if behind := (from.share - to.share) * w.course(from.edge).Length(); from.edge == to.edge && (behind <= atNode || !w.oneWay[from.edge]) {
		least = math.Abs(to.share-from.share) * w.cost(from.edge)
	}
	for _, exit := range w.links(from, true) {
		for _, entry := range w.links(to, false) {
			if cost, found := w.routes.Cost(exit.node, entry.node); found && exit.cost+cost+entry.cost < least {
				least = exit.cost + cost + entry.cost
				first = exit.node
				last = entry.node
			}
		}
	}
	return least, first, last
}
