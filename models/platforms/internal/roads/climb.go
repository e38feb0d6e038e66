package roads

import (
	"math"

	"github.com/simnode/simnode/models/platforms/internal/roads/internal/hierarchy"
	"github.com/simnode/simnode/sim"
)

// buildHierarchy gives the router a hierarchy of its states, unless that needs a cut of more than
// widestCut junctions.
func (r *Router) buildHierarchy(team sim.Team, widestCut int) bool {
	g := &hierarchy.Graph{
		Places:  make([]hierarchy.Place, r.junctions),
		PlaceOf: make([]int32, r.graph.size()),
		Arcs:    make([]hierarchy.Arc, 0, len(r.graph.arcs)),
	}
	for j := range g.Places {
		p := &g.Places[j]
		p.At = r.net.Junctions[j].At
		for _, a := range r.graph.arcsOf(int32(j)) { // the speed of the fastest exit
			p.Importance = max(p.Importance, r.steps[a.link].length/float64(a.cost+1))
		}
	}
	for state := range int32(r.graph.size()) {
		g.PlaceOf[state] = r.junctionOf(state)
		for _, a := range r.graph.arcsOf(state) {
			g.Arcs = append(g.Arcs, hierarchy.Arc{From: state, To: a.to, Label: a.link})
		}
	}
	shape := hierarchy.NewShape(team, g, widestCut)
	if shape == nil {
		return false
	}
	r.emptyRoads = shape.Customize(team, func(i int) int64 {
		return int64(r.graph.arcs[i].cost) + int64(r.graph.arcs[i].penalty)
	})
	return true
}

// cutOfRoads returns the widest cut of a network that is not a mesh. A square grid has cuts of the
// square root of its junctions, and real roads of a fifth of that or less.
func cutOfRoads(junctions int) int { return int(math.Sqrt(float64(junctions)) / 2) }

// snapshot returns the hierarchy with the costs that a query gives the links at its time of
// departure, or nil if the router has no hierarchy.
func (r *Router) snapshot(q query) *hierarchy.Metric {
	if r.emptyRoads == nil {
		return nil
	}
	return r.emptyRoads.Customize(sim.Team{}, func(i int) int64 {
		a := &r.graph.arcs[i]
		return q.withDelays(int64(a.cost), a.link, false, 0) + int64(a.penalty)
	})
}

// propose calls use with the cheapest route of a whole trip in a snapshot, and with the cost of that
// route for the query. It proposes no route that breaks a rule, or that begins with a wait in a
// driveway, of which a snapshot knows nothing.
func (r *Router) propose(m *hierarchy.Metric, q query, use func(route []int32, cost int64)) {
	s := r.scratch.Get().(*search)
	defer r.scratch.Put(s)
	if s.climb(m, &q) && q.delays.inDriveway(s.route[0], q.depart) == 0 {
		use(s.route, r.costOf(q, s.route))
	}
}

// climb searches a hierarchy for a whole trip, and leaves the route in s.route. It fails if the
// route takes a U-turn that only the graph allows.
func (s *search) climb(m *hierarchy.Metric, q *query) bool {
	s.route = s.climber.Route(s.route[:0], m, q.from, s.statesOf(q.to), q.salt)
	return len(s.route) > 0 && s.router.allowsTurns(s.route)
}

// statesOf returns all states at a junction, until the next call.
func (s *search) statesOf(junction int32) []int32 {
	s.states = append(append(s.states[:0], junction), s.router.statesAt[junction]...)
	return s.states
}

// boundByHierarchy is setBounds with the exact costs of empty roads.
func (s *search) boundByHierarchy() {
	for i, e := range s.improved {
		s.improved[i].key = unconnected
		if bound, mayReach := s.climber.Bound(e.state); mayReach {
			s.improved[i].key = uint64(min(bound, farthest))
		}
	}
}
