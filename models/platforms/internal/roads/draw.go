package roads

import (
	"strings"

	"github.com/simnode/simnode/sim"
)

// Draw shows the load of the links on a network, whose edge e is a piece of link linkOf[e]. It also
// adds a GeoJSON file of the links to the run's output.
func (t *Traffic) Draw(net *sim.Network, linkOf []int32) {
	t.describeIterations()
	sim.Draw(t.junctions, sim.Style[junction]{
		Internal: true,
		Label: func(id sim.EntityID, _ *junction) string {
			return t.Network.Junctions[t.junctionOf(id)].Name
		},
	})
	sim.DrawEdges(net, t.junctions, sim.EdgeStyle[junction]{
		Name:   "load",
		Doc:    t.loadDoc(),
		Max:    1,
		Entity: func(a sim.Arc) sim.EntityID { return t.entityOf(t.links[linkOf[a.Edge]].to) },
		Value: func(a sim.Arc, s *junction) float64 {
			link := linkOf[a.Edge]
			return t.load(link, float64(len(s.waiting(t.links[link].queue))))
		},
		Closed: func(a sim.Arc, at sim.Time) bool { return t.IsClosed(int(linkOf[a.Edge]), at) },
		Details: func(a sim.Arc, s *junction, now sim.Time) sim.DetailGroup {
			return linkView{t}.details(linkOf[a.Edge], s, now)
		},
	})
	net.MapHistory(func(f *sim.Final) sim.EdgeHistory {
		all := t.tallies(f)
		return sim.EdgeHistory{
			Name:      "load",
			Doc:       t.loadDoc(),
			Start:     t.startOf(int32(t.Iterations - 1)),
			Every:     t.Interval,
			Intervals: all.intervals,
			OfEdge:    func(edge int, loads []float32) { all.setLoads(linkOf[edge], loads) },
		}
	})
	t.builder.File(t.FileName("_links.geojson"), linkFile{t}.write)
}

// loadDoc says in a legend what linkSet.load returns.
func (t *Traffic) loadDoc() string {
	if t.HasQueues() {
		return "share of the road that its queue fills"
	}
	return "share of the road's capacity that is used"
}

// setLoads sets the mean load of a link in each interval with traffic.
func (all *finalTallies) setLoads(link int32, loads []float32) {
	t := all.traffic
	if t.HasQueues() && !all.hasWaits[link] {
		return
	}
	var scratch [128]tally
	for i, one := range all.ofLink(scratch[:], link) {
		if one.hasWaits() || !t.HasQueues() {
			loads[i] = float32(t.load(link, t.meanQueue(one)))
		}
	}
}

// inFileName replaces the letters that sim.Builder.File refuses.
func inFileName(r rune) rune {
	if r > 'z' {
		return '_'
	}
	return r
}

// FileName returns the name of one of the traffic's output files, given the name's ending.
func (t *Traffic) FileName(ending string) string {
	return strings.Map(inFileName, strings.ToLower(t.Name)) + ending
}
