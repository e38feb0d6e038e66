package driving

import (
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// streetMap ties the edges of a roadMap to links. Each edge is one straight piece of a link.
type streetMap struct {
	*geo.Streets
	// linkOf holds the link of each edge. The edges of link i start at firstEdge[i].
	linkOf, firstEdge []int32
	// traffic is nil unless the map belongs to a roads service.
	traffic *roads.Traffic
}

// holdsStreets reports whether a file's format is always read as a network of links.
func holdsStreets(file scenario.Node) bool {
	name := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(file.Text()), ".gz"), ".bz2")
	return filetype.Streets.Has(name)
}

// newStreetMap returns the map of a network of links, or nil if it has reported an error. seconds
// returns the travel time of a link. The junctions become the first nodes of the map's network.
func newStreetMap(
	slot *platform.Slot, node scenario.Node, streets *geo.Streets,
	seconds func(link int) float64, terrain platform.Terrain,
) *roadMap {
	s, pieces := cutLinks(slot.World(), streets, seconds)
	return newRoadMap(slot, node, s, pieces, terrain)
}

// cutLinks cuts each link into straight edges.
func cutLinks(
	w *platform.World, streets *geo.Streets, seconds func(link int) float64,
) (*streetMap, *platform.Roads) {
	s := &streetMap{Streets: streets, firstEdge: make([]int32, len(streets.Links)+1)}
	for i := range streets.Links {
		s.firstEdge[i+1] = s.firstEdge[i] + int32(len(streets.Links[i].Shape)-1)
	}
	edges := int(s.firstEdge[len(streets.Links)])
	nodes := s.firstBend(len(streets.Links))
	s.linkOf = make([]int32, edges)
	pieces := &platform.Roads{Limits: make([]float64, edges)}
	pieces.Spec.Edges = make([]sim.Edge, edges)
	pieces.Spec.Nodes = make([]string, nodes)
	pieces.Spec.Positions = make([]sim.Vec, nodes)
	for i, j := range streets.Junctions {
		pieces.Spec.Nodes[i], pieces.Spec.Positions[i] = j.Name, j.At
	}
	space := w.Space()
	w.Team().Ranges(len(streets.Links), roadItemsPerTask, func(from, to int) {
		for link := from; link < to; link++ {
			s.cutLink(link, seconds(link), space, pieces)
		}
	})
	return s, pieces
}

// roadItemsPerTask is the number of links or trips that a worker takes at once.
const roadItemsPerTask = 1024

// firstBend returns the node at which the bends of a link start.
func (s *streetMap) firstBend(link int) int {
	return len(s.Junctions) + int(s.firstEdge[link]) - link
}

// cutLink fills in the edges and bends of a link, given its travel time in seconds.
func (s *streetMap) cutLink(link int, seconds float64, space *spatial.Space, pieces *platform.Roads) {
	l, spec := &s.Links[link], &pieces.Spec
	first, end := int(s.firstEdge[link]), int(s.firstEdge[link+1])
	from := spec.Nodes[l.From]
	drawn := 0.0 // the length of the shape, which may differ from l.Length
	for k, at := range l.Shape[1:] {
		to := spec.Nodes[l.To]
		if k < len(l.Shape)-2 {
			to = "bend " + strconv.Itoa(k+1) + " of link " + strconv.Itoa(link+1)
			bend := s.firstBend(link) + k
			spec.Nodes[bend], spec.Positions[bend] = to, at
		}
		length := max(space.Distance(l.Shape[k], at), atNode)
		spec.Edges[first+k] = sim.Edge{From: from, To: to, Length: length, OneWay: true}
		from = to
		drawn += length
	}
	length := max(l.Length, atNode)
	for e := first; e < end; e++ {
		spec.Edges[e].Length *= length / drawn
		pieces.Limits[e] = length / seconds
		s.linkOf[e] = int32(link)
	}
}

// router returns a router in which a link costs the sum of the costs of its edges.
func (s *streetMap) router(team sim.Team, cost func(edge int) float64) *roads.Router {
	// The router limits the cost of a link to a little more than this.
	const highestCost = 500_000
	costs := make([]float64, len(s.Links))
	scale := 1.0
	for e, link := range s.linkOf {
		costs[link] += cost(e)
		if sum := costs[link]; sum > highestCost && !math.IsInf(sum, 1) {
			scale = min(scale, highestCost/sum)
		}
	}
	return roads.NewRouter(team, s.Streets, func(link int) float64 { return costs[link] * scale })
}

func (s *streetMap) link(edge int) *geo.Link { return &s.Links[s.linkOf[edge]] }

func (s *streetMap) endsLink(edge int32) bool { return edge+1 == s.firstEdge[s.linkOf[edge]+1] }

// meanWait returns the mean wait in seconds at the lights at the end of an edge.
func (s *streetMap) meanWait(edge int) float64 {
	if s.traffic == nil || !s.endsLink(int32(edge)) {
		return 0
	}
	return s.traffic.MeanWait(int(s.linkOf[edge]))
}

// limitAt returns the speed limit of an edge in m/s, which a change may lower for a time.
func (m *roadMap) limitAt(edge int, now sim.Time) float64 {
	if m.streets.traffic == nil {
		return m.limits[edge]
	}
	return m.limits[edge] / m.streets.traffic.Slowdown(int(m.streets.linkOf[edge]), now)
}

// shareOfLink returns how far along its link a position on an edge lies, as a fraction.
func (m *roadMap) shareOfLink(edge int32, at sim.Vec) float64 {
	spot, _ := m.project(int(edge), m.flatten(at))
	link := m.streets.linkOf[edge]
	edges := m.net.Edges()
	before := fp.Unfused(spot.share * edges[edge].Length)
	for _, e := range edges[m.streets.firstEdge[link]:edge] {
		before += e.Length
	}
	return before / max(m.streets.Links[link].Length, atNode)
}

// between chooses the cheapest route from any of starts to any of ends, along the allowed turns. It
// returns the chosen end, and the legs up to the last node before it. There are no legs if the
// route stays on one edge.
func (w roadWays) between(
	starts, ends []roadSpot, now sim.Time,
) (to roadSpot, legs []roadLeg, ok bool) {
	least := math.Inf(1)
	for _, start := range starts {
		for _, end := range ends {
			edges, delay, found := w.edgesBetween(start, end, now)
			cost := w.partOf(end) - w.partOf(start) + delay
			for _, e := range edges {
				cost += w.cost(int(e))
			}
			// Treat costs that differ only by rounding as equal, and then prefer fewer edges.
			costlier := cost > least*(1+1e-9)
			noCheaper := cost >= least*(1-1e-9)
			if !found || costlier || (noCheaper && len(edges) >= len(legs)) {
				continue
			}
			least = max(cost, 0)
			to = end
			legs = legs[:0]
			ok = true
			for _, e := range edges {
				legs = append(legs, roadLeg{e, int32(w.net.Edges()[e].To)})
			}
		}
	}
	return to, legs, ok
}

// partOf returns the cost from the start of an edge to a spot on it.
func (w roadWays) partOf(s roadSpot) float64 { return fp.Unfused(s.share * w.cost(s.edge)) }

// edgesBetween returns the edges of the cheapest route between two spots, excluding the edge on
// which the route ends. delay is the cost of the changes that the route meets if it starts now.
func (w roadWays) edgesBetween(
	from, to roadSpot, now sim.Time,
) (edges []int32, delay float64, ok bool) {
	s := w.streets
	add := func(first, end int32) {
		for e := first; e < end; e++ {
			edges = append(edges, e)
		}
	}
	first, last := s.linkOf[from.edge], s.linkOf[to.edge]
	behind := (from.share - to.share) * w.course(from.edge).Length()
	if first == last && (from.edge < to.edge || (from.edge == to.edge && behind <= atNode)) {
		add(int32(from.edge), int32(to.edge))
		return edges, 0, true
	}
	route, delay, ok := s.traffic.Route(w.router, first, last, now)
	add(int32(from.edge), s.firstEdge[first+1])
	for _, link := range route {
		add(s.firstEdge[link], s.firstEdge[link+1])
	}
	add(s.firstEdge[last], int32(to.edge))
	return edges, delay, ok
}
