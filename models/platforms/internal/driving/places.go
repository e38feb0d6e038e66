package driving

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// tripPlaces finds the junctions at which trips start and end.
type tripPlaces struct {
	roads *roadMap
	// ignoresFrontage is set if trips start and end beside any link.
	ignoresFrontage bool
	// isUsual is set for the junctions at which a link of the connected part has frontage. Random
	// trips and zones use these.
	isUsual []bool
	// isCutOff is set for the junctions with frontage that no link of the connected part touches.
	isCutOff []bool
	// inbound and outbound are the roads into and out of the map.
	inbound, outbound gateRoads
}

func newTripPlaces(m *roadMap) *tripPlaces {
	links, junctions := m.streets.Links, len(m.streets.Junctions)
	p := &tripPlaces{
		roads:    m,
		isUsual:  make([]bool, junctions),
		isCutOff: make([]bool, junctions),
	}
	// On a network of motorways alone, trips have nowhere else to start.
	p.ignoresFrontage = !slices.ContainsFunc(links, func(l streets.Link) bool {
		return !l.NoFrontage && !l.Island
	})
	isConnected := make([]bool, junctions)
	for i := range links {
		l := &links[i]
		for _, j := range [2]int32{l.From, l.To} {
			isConnected[j] = isConnected[j] || !l.Island
			p.isUsual[j] = p.isUsual[j] || (p.hasFrontage(l) && !l.Island)
			p.isCutOff[j] = (p.isCutOff[j] || p.hasFrontage(l)) && !isConnected[j]
		}
	}
	p.inbound, p.outbound = findGateRoads(m.streets.Streets)
	return p
}

func (p *tripPlaces) hasFrontage(l *streets.Link) bool { return !l.NoFrontage || p.ignoresFrontage }

// junctionsWhere returns those of the junctions for which is holds.
func junctionsWhere(is []bool, junctions []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(junctions), func(j int32) bool { return !is[j] })
}

// nearestJunction returns the nearer end of the nearest link with frontage, and the distance to
// that link. The first link wins a tie, and so the connected part wins over an island.
func (p *tripPlaces) nearestJunction(position sim.Vec) (junction int32, distance float64) {
	links := p.roads.streets.Links
	link, distance := p.nearestLink(position, func(link int32) bool { return p.hasFrontage(&links[link]) })
	return p.nearerEnd(link, position), distance
}

// nearestLink returns the nearest link that is accepted. The distance is infinite if there is none.
func (p *tripPlaces) nearestLink(position sim.Vec, accept func(int32) bool) (link int32, distance float64) {
	m := p.roads
	m.buildIndex()
	spots := m.nearest(position, func(edge int) bool { return accept(m.streets.linkOf[edge]) })
	if spots == nil {
		return 0, math.Inf(1)
	}
	return m.streets.linkOf[spots[0].edge], m.distanceTo(spots[0], m.flatten(position))
}

// nearerEnd returns a junction of a link that nearestLink has found.
func (p *tripPlaces) nearerEnd(link int32, position sim.Vec) int32 {
	m := p.roads
	l := &m.streets.Links[link]
	at := m.flatten(position)
	away := func(j int32) float64 { return at.Plus(m.flat[j].Times(-1)).Length() }
	if away(l.To) < away(l.From) {
		return l.To
	}
	return l.From
}
