package driving

import (
	"slices"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// A gate is a place where the border of a map cuts a dual carriageway. One carriageway only leads
// into the connected part of the roads, and the other only out of it, so trips must start on the
// first and end on the second.

// widestGate is how much further than the nearest road the other carriageway may be, in metres. An
// extract often cuts the two at different places.
const widestGate = 1000

// gateRoads holds the links outside the connected part that lead into it, or those that lead out.
type gateRoads struct {
	// outerEnd holds, by link, the junction that is further from the connected part.
	outerEnd map[int32]int32
	// has is set for those junctions.
	has []bool
}

func findGateRoads(net *streets.Network) (inbound, outbound gateRoads) {
	before, after := map[int32][]int32{}, map[int32][]int32{}
	for link := range int32(len(net.Links)) {
		for _, next := range net.Links[link].Next {
			if net.Links[link].Island {
				before[next] = append(before[next], link)
			}
			if net.Links[next].Island {
				after[link] = append(after[link], next)
			}
		}
	}
	inbound = followOutwards(net, before, func(l *streets.Link) int32 { return l.From })
	outbound = followOutwards(net, after, func(l *streets.Link) int32 { return l.To })
	return inbound, outbound
}

// followOutwards collects the links that can be reached from the connected part by way of further.
func followOutwards(
	net *streets.Network, further map[int32][]int32, outerEnd func(*streets.Link) int32,
) gateRoads {
	g := gateRoads{
		outerEnd: map[int32]int32{},
		has:      make([]bool, len(net.Junctions)),
	}
	var queue []int32
	for link := range int32(len(net.Links)) {
		if !net.Links[link].Island {
			queue = append(queue, further[link]...)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		link := queue[0]
		if _, seen := g.outerEnd[link]; seen {
			continue
		}
		j := outerEnd(&net.Links[link])
		g.outerEnd[link] = j
		g.has[j] = true
		queue = append(queue, further[link]...)
	}
	return g
}

// gateOf returns the junctions of a zone that lies on the roads into or out of the map, and has no
// connected street.
func (p *tripPlaces) gateOf(z zone) (end terminus, ok bool) {
	if slices.ContainsFunc(z.junctions, func(j int32) bool { return p.isUsual[j] }) {
		return end, false
	}
	end.origins = junctionsWhere(p.inbound.has, z.junctions)
	end.destinations = junctionsWhere(p.outbound.has, z.junctions)
	junctions := p.roads.streets.Junctions
	switch {
	case len(end.origins)+len(end.destinations) == 0:
		if slices.ContainsFunc(z.junctions, func(j int32) bool { return p.isCutOff[j] }) {
			return end, false // an island
		}
		return p.gateNear(z.middle)
	case len(end.origins) == 0:
		end.origins = p.roadNear(junctions[end.destinations[0]].At, &p.inbound)
	case len(end.destinations) == 0:
		end.destinations = p.roadNear(junctions[end.origins[0]].At, &p.outbound)
	}
	return end, len(end.origins) > 0 && len(end.destinations) > 0
}

// gateNear returns the junctions for a position whose nearest road leads into or out of the map.
func (p *tripPlaces) gateNear(position sim.Vec) (end terminus, ok bool) {
	link, distance := p.nearestLink(position, func(int32) bool { return true })
	_, leadsIn := p.inbound.outerEnd[link]
	_, leadsOut := p.outbound.outerEnd[link]
	if (!leadsIn && !leadsOut) || distance > farFromRoads {
		return end, false
	}
	end.origins = p.roadNear(position, &p.inbound)
	end.destinations = p.roadNear(position, &p.outbound)
	return end, end.origins != nil && end.destinations != nil
}

// dualCarriagewayAt returns the junctions for a trip's position, if its nearest junction serves only
// one direction and the street has another carriageway. A trip never moves to another street.
func (p *tripPlaces) dualCarriagewayAt(position sim.Vec, nearest int32) (end terminus, ok bool) {
	end = terminusAt([]int32{nearest})
	switch leadsIn, leadsOut := p.inbound.has[nearest], p.outbound.has[nearest]; {
	case leadsIn == leadsOut:
		return end, false
	case leadsIn:
		end.destinations = p.carriagewayNear(position, &p.outbound)
	default:
		end.origins = p.carriagewayNear(position, &p.inbound)
	}
	return end, end.origins != nil && end.destinations != nil
}

// carriagewayNear returns one junction of g on the street that is nearest to a position, or nil.
func (p *tripPlaces) carriagewayNear(position sim.Vec, g *gateRoads) []int32 {
	links := p.roads.streets.Links
	own, toOwn := p.nearestLink(position, func(int32) bool { return true })
	link, distance := p.nearestLink(position, func(link int32) bool {
		_, has := g.outerEnd[link]
		return has && links[link].Name == links[own].Name
	})
	if distance > toOwn+widestGate || (links[own].Name == "" && distance > toOwn+widestStreet) {
		return nil
	}
	return []int32{g.outerEnd[link]}
}

// roadNear is like carriagewayNear, but falls back on any road that serves the direction of g.
func (p *tripPlaces) roadNear(position sim.Vec, g *gateRoads) []int32 {
	if junctions := p.carriagewayNear(position, g); junctions != nil {
		return junctions
	}
	link, distance := p.nearestLink(position, func(link int32) bool {
		_, has := g.outerEnd[link]
		return has || !p.roads.streets.Links[link].Island
	})
	if distance > widestGate {
		return nil
	}
	if j, has := g.outerEnd[link]; has {
		return []int32{j}
	}
	return []int32{p.nearerEnd(link, position)}
}
