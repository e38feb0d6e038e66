package driving

import (
	"slices"

	"github.com/simnode/simnode/internal/base/boxindex"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type planeZone struct {
	Name   string  `col:"name" also:"zone,id" key:"yes"`
	X      float64 `col:"x" unit:"m"`
	Y      float64 `col:"y" unit:"m"`
	Radius float64 `col:"radius" unit:"m" default:"0 m" min:"0 m"`
}

type earthZone struct {
	Name   string  `col:"name" also:"zone,id" key:"yes"`
	X      float64 `col:"lon" also:"longitude,lng,x" unit:"deg" min:"-180 deg" max:"180 deg"`
	Y      float64 `col:"lat" also:"latitude,y" unit:"deg" min:"-90 deg" max:"90 deg"`
	Radius float64 `col:"radius" unit:"m" default:"0 m" min:"0 m"`
}

// zone is a named area in which trips start and end. Several may share a name.
type zone struct {
	// at is where the scenario defines the zone.
	at     scenario.Node
	name   string
	middle sim.Vec
	// junctions lists all junctions in the zone.
	junctions []int32
}

// muchCutOff is the share of cut-off junctions from which a zone gets a warning. Near the border of
// any extract, a few are cut off.
const muchCutOff = 0.25

// readZones makes the names of ends stand for zones.
func (r *demandReader) readZones() {
	if !r.Zones.Exists() {
		warnOfUnused(r.slot, "there are no zones", "zone_name")
		return
	}
	r.ends = map[string]*terminus{}
	r.labels.ZoneNames = []string{""}
	r.zoneOf = make([]int32, len(r.all))
	areas := r.readAreas()
	for _, z := range mergeZones(areas) {
		number := int32(len(r.labels.ZoneNames))
		r.labels.ZoneNames = append(r.labels.ZoneNames, z.name)
		end, isGate := r.places.gateOf(z)
		if isGate {
			r.describeGate(z, end)
		} else {
			end = terminusAt(r.junctionsOf(z))
		}
		end.zone = number
		r.ends[z.name] = &end
		for _, j := range z.junctions {
			if r.zoneOf[j] == 0 {
				r.zoneOf[j] = number
			}
		}
	}
}

// describeGate notes that a zone is a gate, and warns if the zone lacks one of the carriageways.
func (r *demandReader) describeGate(z zone, end terminus) {
	from, to := end.origins[0], end.destinations[0]
	if r.places.inbound.has[from] && r.places.outbound.has[to] {
		r.slot.Note("zone %q uses the one-way roads into and out of the map", z.name)
		return
	}
	junctions := r.roads.streets.Junctions
	z.at.Warn(warning.Unreachable, "move or enlarge the zone, or use a larger extract",
		"the roads of zone %q lead only one way, so its trips start near junction %s and end near %s",
		z.name, junctions[from].Name, junctions[to].Name)
}

// readAreas returns a zone for each polygon, or for each row of a table.
func (r *demandReader) readAreas() (areas []zone) {
	w := r.slot.World()
	junctionsIn := r.junctionFinder()
	districts, isFeatures := w.ReadDistricts(r.Zones, r.ZoneName)
	for _, d := range districts {
		z := zone{at: r.Zones, name: d.Name, middle: d.Bounds.Min.Plus(d.Bounds.Max).Times(0.5)}
		z.junctions = junctionsIn(w.Space().Around(d.Bounds, 0), d.Contains)
		areas = append(areas, z)
	}
	if isFeatures {
		r.failed = r.failed || len(areas) == 0 // ReadDistricts has reported the error
		return areas
	}
	warnOfUnused(r.slot, "the zones come from a table", "zone_name")
	table, rows := readEither(r, r.Zones, func(z earthZone) planeZone { return planeZone(z) })
	r.failed = r.failed || !table.Rows.IsValid()
	for i, z := range rows {
		middle := w.Locate(sim.Vec{X: z.X, Y: z.Y})
		bounds := w.Space().Around(sim.Box{Min: middle, Max: middle}, z.Radius)
		junctions := junctionsIn(bounds, func(at sim.Vec) bool {
			return z.Radius > 0 && w.Space().Distance(middle, sim.Vec{X: at.X, Y: at.Y}) <= z.Radius
		})
		areas = append(areas, zone{at: table.Cell(i, "name", z.Name), name: z.Name, middle: middle, junctions: junctions})
	}
	return areas
}

// junctionFinder returns a function that lists the junctions in a shape, given bounds that hold the
// shape. The list is in no order, and may repeat a junction.
func (r *demandReader) junctionFinder() func(bounds sim.Box, contains func(sim.Vec) bool) []int32 {
	space := r.slot.World().Space()
	junctions := r.roads.streets.Junctions
	index := boxindex.New(len(junctions), func(j int) boxindex.Box {
		at := space.Wrap(junctions[j].At)
		return boxindex.At(at.X, at.Y)
	})
	return func(bounds sim.Box, contains func(sim.Vec) bool) (found []int32) {
		for _, part := range space.Pieces(bounds, nil) {
			index.Overlapping(boxindex.At(part.Min.X, part.Min.Y).With(part.Max.X, part.Max.Y), func(j int) bool {
				if contains(junctions[j].At) {
					found = append(found, int32(j))
				}
				return true
			})
		}
		return found
	}
}

// mergeZones returns one zone for each name, with its junctions in ascending order.
func mergeZones(areas []zone) (zones []zone) {
	index := map[string]int{}
	for _, area := range areas {
		if i, known := index[area.name]; known {
			zones[i].junctions = append(zones[i].junctions, area.junctions...)
		} else {
			index[area.name] = len(zones)
			zones = append(zones, area)
		}
	}
	for i := range zones {
		slices.Sort(zones[i].junctions)
		zones[i].junctions = slices.Compact(zones[i].junctions)
	}
	return zones
}

// junctionsOf returns the junctions at which the trips of a zone start and end.
func (r *demandReader) junctionsOf(z zone) []int32 {
	const help = "look for a closed or missing road, or use a larger extract"
	usual := junctionsWhere(r.places.isUsual, z.junctions)
	cutOff := junctionsWhere(r.places.isCutOff, z.junctions)
	if len(usual)+len(cutOff) == 0 {
		nearest := []int32{r.junctionNear(z)}
		if !r.places.isCutOff[nearest[0]] {
			return nearest
		}
		cutOff = nearest
	}
	if len(usual) == 0 {
		z.at.Warn(warning.Unreachable,
			help, "zone %q is cut off from the other roads, so its trips may have no route",
			z.name)
		return cutOff
	}
	if all := len(usual) + len(cutOff); float64(len(cutOff)) >= muchCutOff*float64(all) {
		z.at.Warn(warning.Unreachable,
			help, "%d of the %d junctions of zone %q are cut off from the other roads, "+
				"so its trips use only the rest", len(cutOff), all, z.name)
	}
	return usual
}

// junctionNear returns the junction that stands for the middle of a zone.
func (r *demandReader) junctionNear(z zone) int32 {
	j, distance := r.places.nearestJunction(z.middle)
	if distance > farFromRoads {
		z.at.Warn(warning.DoubtfulGeography, "do the zones and the roads use the same coordinates?",
			"zone %q is %.1f km from the nearest road, where its trips start and end",
			z.name, distance/1000)
	}
	return j
}
