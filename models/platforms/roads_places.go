package platforms

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// tripPlaces finds the junctions at which trips start and end.
type tripPlaces struct {
	roads *roadMap
	// hasFrontage tells for each link whether trips start and end beside it.
	hasFrontage []bool
	// isUsual is set for the junctions at which a link of the connected part has frontage. Random
	// trips and zones use these.
	isUsual []bool
	// isCutOff is set for the junctions with frontage that no link of the connected part touches.
	isCutOff []bool
}

func newTripPlaces(m *roadMap) *tripPlaces {
	links, junctions := m.streets.Links, len(m.streets.Junctions)
	p := &tripPlaces{
		roads:       m,
		hasFrontage: make([]bool, len(links)),
		isUsual:     make([]bool, junctions),
		isCutOff:    make([]bool, junctions),
	}
	// On a network of motorways alone, trips have nowhere else to start.
	hasStreets := slices.ContainsFunc(links, func(l streets.Link) bool {
		return !l.NoFrontage && !l.Island
	})
	isConnected := make([]bool, junctions)
	for i := range links {
		l := &links[i]
		p.hasFrontage[i] = !l.NoFrontage || !hasStreets
		for _, j := range [2]int32{l.From, l.To} {
			isConnected[j] = isConnected[j] || !l.Island
			p.isUsual[j] = p.isUsual[j] || p.hasFrontage[i] && !l.Island
			p.isCutOff[j] = (p.isCutOff[j] || p.hasFrontage[i]) && !isConnected[j]
		}
	}
	return p
}

// junctionsWhere returns those of the junctions for which is holds.
func junctionsWhere(is []bool, junctions []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(junctions), func(j int32) bool { return !is[j] })
}

// nearestJunction returns the nearer end of the nearest link with frontage, and the distance to that
// link. The first link wins a tie, and so the connected part wins over an island.
func (p *tripPlaces) nearestJunction(position sim.Vec) (junction int32, distance float64) {
	m := p.roads
	m.buildIndex()
	at := m.flatten(position)
	nearest := 0
	distance = math.Inf(1)
	m.index.Nearby(func(low, high [2]float64, _ int, _ bool) float64 {
		return fp.Norm(max(low[0]-at.X, 0, at.X-high[0]), max(low[1]-at.Y, 0, at.Y-high[1]))
	}, func(_, _ [2]float64, edge int, toBox float64) bool {
		if p.hasFrontage[m.streets.linkOf[edge]] {
			if _, d := m.project(edge, at); d < distance || d == distance && edge < nearest {
				nearest, distance = edge, d
			}
		}
		return toBox <= distance+atNode
	})
	l := &m.streets.Links[m.streets.linkOf[nearest]]
	away := func(j int32) float64 { return at.Plus(m.flat[j].Times(-1)).Length() }
	if away(l.To) < away(l.From) {
		return l.To, distance
	}
	return l.From, distance
}
