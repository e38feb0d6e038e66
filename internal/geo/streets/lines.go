package streets

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/internal/reading/flaw"
	"github.com/simnode/simnode/sim"
)

// signalReach is how many metres before a junction its traffic lights may be mapped.
const signalReach = 40

// mesh is a set of lines that share vertices.
type mesh struct {
	vertices []vertex
	// steps holds each straight piece of a line, followed by the same piece backwards. So step i^1
	// is the reverse of step i.
	steps []step
	roads []road
}

type vertex struct {
	at sim.Vec
	// id is the ID of the node in OpenStreetMap, or 0.
	id int64
	// exits holds the steps that begin here, open or not.
	exits []int32
	// signal says whether lights face the traffic along a line (0), and against the line (1).
	signal [2]bool
	// lit is set at a junction with traffic lights.
	lit bool
	// pinned is set at a junction with a turn restriction.
	pinned bool
	// junction is the index in Network.Junctions, plus 1.
	junction int32
}

type step struct{ to, road int32 }

type road struct {
	id    int64
	lanes [2]lane
}

func (m *mesh) lane(s int32) *lane { return &m.roads[m.steps[s].road].lanes[s&1] }

// addStep extends the last road.
func (m *mesh) addStep(from, to int32) {
	if from == to {
		return
	}
	s := int32(len(m.steps))
	road := int32(len(m.roads) - 1)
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

func signalOf(tag tags) [2]bool {
	is := tag("highway") == "traffic_signals"
	facing := first(tag, "traffic_signals:direction", "direction")
	return [2]bool{is && facing != "backward", is && facing != "forward"}
}

// light marks the junction to which the traffic lights at a vertex belong: the nearest junction
// after the lights. Lights far from any junction, as at a pedestrian crossing, become a junction.
func (b *builder) light(m *mesh, v *vertex) {
	const mostSteps = 32
	best := v
	least := float64(signalReach)
	for _, s := range v.exits {
		if len(v.exits) > 2 || !v.signal[s&1] {
			continue
		}
		from, metres := v, 0.0
		for i := 0; i < mostSteps && m.lane(s).speed > 0; i, s = i+1, m.after(s) {
			to := &m.vertices[m.steps[s].to]
			metres += b.length(from.at, to.at)
			from = to
			if len(to.exits) > 2 && metres < least {
				best, least = to, metres
			}
			if len(to.exits) != 2 {
				break
			}
		}
	}
	best.lit = true
}

// addMesh cuts the lines into links. A link runs on as long as nothing joins it and its lane stays
// the same.
func (b *builder) addMesh(m *mesh) error {
	if len(m.steps) > 2*MaxVertices {
		return problemf(0, cutHelp, "the roads have more than %d vertices", MaxVertices)
	}
	for i := range m.vertices {
		if v := &m.vertices[i]; v.signal != [2]bool{} {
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
	done := make([]bool, len(m.steps))
	for _, rings := range []bool{false, true} {
		for s := range int32(len(m.steps)) {
			from := &m.vertices[m.steps[s^1].to]
			if done[s] || m.lane(s).speed == 0 || from.junction == 0 && !rings {
				continue
			} else if from.junction == 0 { // The lines form a ring that nothing joins.
				pin(from)
			}
			for _, exit := range from.exits {
				if !done[exit] && m.lane(exit).speed > 0 {
					b.addChain(m, exit, done)
				}
			}
		}
	}
	return nil
}

// addChain adds the link that begins with a step, and marks its steps as done.
func (b *builder) addChain(m *mesh, start int32, done []bool) {
	from := &m.vertices[m.steps[start^1].to]
	l := m.lane(start)
	shape := []sim.Vec{from.at}
	for s := start; ; s = m.after(s) {
		to := &m.vertices[m.steps[s].to]
		done[s] = true
		shape = append(shape, to.at)
		if to.junction > 0 {
			length := b.length(shape...)
			b.Links = append(b.Links, Link{
				From:     from.junction - 1,
				To:       to.junction - 1,
				Name:     l.name,
				Shape:    shape,
				Length:   length,
				FreeTime: length / l.speed,
				Lanes:    l.lanes,
				Capacity: l.capacity,
				Signal:   to.lit,
				B:        usualB,
				Power:    usualPower,
			})
			b.ways = append(b.ways, [2]int64{m.roads[m.steps[start].road].id, m.roads[m.steps[s].road].id})
			return
		}
	}
}

// FromLines joins the lines of a file where they share a vertex. If a line has a highway class, the
// file is taken for an extract of OpenStreetMap.
func (o Options) FromLines(f *geodata.File) (*Network, error) {
	return o.build(func(b *builder) error {
		var m mesh
		b.conversion = f.Conversion
		index := map[[2]int64]int32{}
		unused := 0
		extract := slices.ContainsFunc(f.Features, func(f geodata.Feature) bool {
			return featureTags(&f)("highway") != ""
		})
		vertexAt := func(at sim.Vec) int32 {
			key := geodata.VertexKey(at, o.Earth)
			if _, known := index[key]; !known {
				if o.Earth {
					at.X = math.Remainder(at.X, 360)
				}
				index[key] = int32(len(m.vertices))
				m.vertices = append(m.vertices, vertex{at: at})
			}
			return index[key]
		}
		for i := range f.Features {
			feature := &f.Features[i]
			tag := featureTags(feature)
			if first(tag, "osm_id", "osmid", "@id", "fclass") != "" {
				b.Credit = osm.Credit
			}
			lanes := b.rowLanes(tag)
			if signal := signalOf(tag); signal != [2]bool{} && len(feature.Points) > 0 {
				v := vertexAt(feature.Points[0])
				m.vertices[v].signal = signal
			} else if len(feature.Lines) == 0 || lanes == [2]lane{} ||
				extract && tag("highway") == "" && !isPlain(feature) {
				unused++
			} else {
				m.roads = append(m.roads, road{lanes: lanes})
				for _, line := range feature.Lines {
					for k := 1; k < len(line); k++ {
						m.addStep(vertexAt(line[k-1]), vertexAt(line[k]))
					}
				}
			}
		}
		b.Warnings = slices.Concat(f.Warnings, b.Warnings)
		if unused > 0 {
			b.notef("left out %d of %d features, which are no roads for %s",
				unused, len(f.Features), o.Profile)
		}
		if !extract {
			b.warnOfLookalikes(f)
		}
		if err := b.addMesh(&m); err != nil {
			return err
		}
		return b.finish(extract)
	})
}

// warnOfLookalikes names the properties that seem to describe a road, but have a name that is not
// read.
func (b *builder) warnOfLookalikes(f *geodata.File) {
	keys := map[string]bool{}
	for i := range f.Features {
		for key := range f.Features[i].Properties {
			keys[key] = true
		}
	}
	lookalikes := []struct{ fragment, meant string }{
		{"speed", "maxspeed"}, {"lane", "lanes"}, {"cap", "capacity"}, {"way", "oneway"},
	}
	for _, l := range lookalikes {
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			isRead := strings.HasPrefix(key, l.meant+":") || key == "highway"
			if strings.Contains(key, l.fragment) && !keys[l.meant] && !isRead {
				b.warnf("rename it to "+l.meant+" if it is that",
					"the property %s is not used", flaw.Quote(key))
			}
		}
	}
}

// isPlain reports whether a feature has only the properties of a road that is drawn by hand.
func isPlain(f *geodata.Feature) bool {
	for key := range f.Properties {
		if !slices.Contains([]string{"id", "fid", "name", "oneway", "junction", "maxspeed", "lanes", "capacity"}, key) {
			return false
		}
	}
	return true
}

// featureTags returns the properties of a feature under the keys of OpenStreetMap.
func featureTags(f *geodata.Feature) tags {
	return func(key string) string {
		if key == "highway" {
			return single(first(f.Tag, "highway", "fclass"))
		}
		return single(f.Tag(key))
	}
}
