package streets

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/simnode/simnode/sim"
)

// mesh is a set of lines that share vertices.
type mesh struct {
	vertices []vertex
	// steps holds each straight piece of a line, followed by the same piece backwards. So step i^1
	// is the reverse of step i.
	steps []step
	roads []road
	// linkOf holds the index of each step's link plus 1, or 0 while the step has no link.
	linkOf []int32
}

type vertex struct {
	at sim.Vec
	// id is the ID of the node in OpenStreetMap, or 0.
	id int64
	// exits holds the steps that begin here, open or not.
	exits  []int32
	signal signal
	// lit is set at a junction with traffic lights.
	lit bool
	// pinned is set at a vertex that must stay a junction, such as one with a turn restriction.
	pinned bool
	// junction is the index in Network.Junctions, plus 1.
	junction int32
}

type step struct{ to, road int32 }

type road struct {
	lanes [2]lane
	// ways holds the IDs of the ways of OpenStreetMap that each of the two lanes stands for.
	ways       [2][]int64
	otherNames string
	noFrontage bool
	motorway   bool
	// isOffGround is set for a bridge or a tunnel.
	isOffGround bool
}

// roadOf returns the road with some lanes, tags and ways.
func (b *builder) roadOf(lanes [2]lane, tag tags, ways []int64) road {
	r := road{lanes: lanes, ways: [2][]int64{ways, ways}, otherNames: otherNamesOf(tag)}
	if len(ways) > 1 {
		r.ways[1] = slices.Clone(ways)
		slices.Reverse(r.ways[1])
	}
	r.noFrontage = lacksFrontage(tag)
	r.isOffGround = isOffGround(tag)
	r.motorway = tag("highway") == "motorway"
	if len(ways) > 1 { // osmnx gives a joined edge the tag bridge if any part has the tag.
		onTheGround := withTag(withTag(tag, "bridge", ""), "tunnel", "")
		r.noFrontage = r.noFrontage && lacksFrontage(onTheGround)
	}
	return r
}

// addRoad returns the index of the road.
func (m *mesh) addRoad(r road) int32 {
	m.roads = append(m.roads, r)
	return int32(len(m.roads) - 1)
}

func (m *mesh) road(s int32) *road { return &m.roads[m.steps[s].road] }

func (m *mesh) lane(s int32) *lane { return &m.road(s).lanes[s&1] }

func (m *mesh) addStep(from, to, road int32) {
	if from == to {
		return
	}
	s := int32(len(m.steps))
	m.steps = append(m.steps, step{to, road}, step{from, road})
	m.vertices[from].exits = append(m.vertices[from].exits, s)
	m.vertices[to].exits = append(m.vertices[to].exits, s+1)
}

// after returns the step that follows s at a vertex with two exits.
func (m *mesh) after(s int32) int32 {
	exits := m.vertices[m.steps[s].to].exits
	return exits[0] + exits[1] - (s ^ 1)
}

// runsThrough reports whether a vertex is a mere bend: two steps meet there, with the same lanes,
// and without lights or a restriction.
func (m *mesh) runsThrough(v *vertex) bool {
	if len(v.exits) != 2 || v.lit || v.pinned {
		return false
	}
	a, b := v.exits[0], v.exits[1]
	return *m.lane(a ^ 1) == *m.lane(b) && *m.lane(b ^ 1) == *m.lane(a)
}

// addMesh cuts the lines into links. A link runs on as long as nothing joins it and its lane stays
// the same.
func (b *builder) addMesh(m *mesh) error {
	if len(m.steps) > 2*maxVertices {
		return problemf(0, cutHelp, "the roads have more than %d vertices", maxVertices)
	}
	for i := range m.vertices {
		if v := &m.vertices[i]; v.signal != (signal{}) {
			b.light(m, v)
		}
	}
	pin := func(v *vertex) {
		name := strconv.FormatInt(cmp.Or(v.id, int64(len(b.Junctions)+1)), 10)
		b.Junctions = append(b.Junctions, Junction{name, v.at})
		v.junction = int32(len(b.Junctions))
	}
	for i := range m.vertices {
		v := &m.vertices[i]
		if len(v.exits) > 0 && !m.runsThrough(v) {
			pin(v)
		}
	}
	m.linkOf = make([]int32, len(m.steps))
	for _, rings := range []bool{false, true} {
		for s := range int32(len(m.steps)) {
			from := &m.vertices[m.steps[s^1].to]
			if m.linkOf[s] > 0 || m.lane(s).speed == 0 || (from.junction == 0 && !rings) {
				continue
			} else if from.junction == 0 { // The lines form a ring that nothing joins.
				pin(from)
			}
			for _, exit := range from.exits {
				if m.linkOf[exit] == 0 && m.lane(exit).speed > 0 {
					b.addChain(m, exit)
				}
			}
		}
	}
	return nil
}

// addChain adds the link that begins with a step.
func (b *builder) addChain(m *mesh, start int32) {
	from := &m.vertices[m.steps[start^1].to]
	lane := m.lane(start)
	l := Link{
		From:       from.junction - 1,
		Name:       lane.name,
		Shape:      []sim.Vec{from.at},
		Lanes:      lane.lanes,
		Capacity:   lane.capacity,
		B:          usualB,
		Power:      usualPower,
		NoFrontage: true,
		Local:      lane.local,
		measured:   true,
		noSpeed:    lane.noSpeed,
		ferry:      lane.ferry,
	}
	var last *road
	for s := start; ; s = m.after(s) {
		m.linkOf[s] = int32(len(b.Links) + 1)
		if r := m.road(s); r != last {
			l.Ways = append(l.Ways, r.ways[s&1]...)
			l.NoFrontage = l.NoFrontage && r.noFrontage
			l.OtherNames = joinNames(l.OtherNames, r.otherNames)
			last = r
		}
		to := &m.vertices[m.steps[s].to]
		l.Shape = append(l.Shape, to.at)
		if to.junction > 0 {
			l.To = to.junction - 1
			l.Signal = to.lit
			break
		}
	}
	l.Ways = slices.Compact(l.Ways)
	l.Length = b.length(l.Shape...)
	l.FreeTime = l.Length / lane.speed
	b.Links = append(b.Links, l)
}
