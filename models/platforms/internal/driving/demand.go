package driving

import (
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type demandSettings struct {
	Trips    scenario.Node `optional:"yes" doc:"a number of trips between random junctions; or a table with the columns depart, from and to (or their coordinates), and optionally id"`
	Matrix   scenario.Node `optional:"yes" doc:"the trips between zones or junctions: a table with the columns from, to and trips, and optionally hour, period, or start and end; a square table; or a TNTP file"`
	Zones    scenario.Node `optional:"yes" doc:"a file of named polygons, or a table with name, position and radius"`
	ZoneName string        `param:"zone_name" optional:"yes" doc:"the property that contains the polygons' names, if it is not name, title or id"`
	Profile  scenario.Node `optional:"yes" doc:"the weight of each hour from the start, for trips without a departure time or a period; by default all depart in the first hour"`
	Scale    float64       `default:"1" min:"0" doc:"a factor applied to all trip counts"`
	Sample   float64       `default:"1" min:"0.001" max:"1" doc:"the share of the trips to simulate; the capacity and room of links shrink with it, and flows are scaled back up"`
	Times    string        `optional:"yes" enum:"elapsed,clock" doc:"elapsed if 07:00 in trips, matrices, changes, flows and counts means seven hours after the start, or clock if it is a time of day even where that is earlier than the start"`
	Stream   string        `optional:"yes" doc:"the name of the random stream from which the trips are drawn; defaults to the service's name"`
}

// demandReader reads the trips of a service.
type demandReader struct {
	*demandSettings
	slot   *platform.Slot
	roads  *roadMap
	places *tripPlaces
	demand roads.Demand
	labels roads.Labels
	// ends maps the name of each zone to its junctions. Without zones, it maps the name of each
	// junction to that junction.
	ends map[string]*terminus
	// zoneOf holds the first zone that contains each junction. It is nil without zones.
	zoneOf []int32
	// respell returns a name as ends has it.
	respell func(name string) string
	// all holds the numbers of all junctions.
	all    []int32
	failed bool
}

// terminus is the origin or destination of some trips.
type terminus struct {
	// origins and destinations hold junctions. They differ only on one-way roads into or out of the
	// map.
	origins, destinations []int32
	// zone is an index in Labels.ZoneNames, where 0 stands for none.
	zone int32
}

// terminusAt returns a terminus whose trips start and end at the same junctions.
func terminusAt(junctions []int32) terminus {
	return terminus{origins: junctions, destinations: junctions}
}

// farFromRoads is the distance from the nearest road at which a position gets a warning, in metres.
const farFromRoads = 1000

func newDemandReader(slot *platform.Slot, m *roadMap, set *demandSettings) *demandReader {
	junctions := m.streets.Junctions
	r := &demandReader{
		demandSettings: set,
		slot:           slot,
		roads:          m,
		places:         newTripPlaces(m),
		ends:           make(map[string]*terminus, len(junctions)),
		all:            make([]int32, len(junctions)),
	}
	ends := make([]terminus, len(junctions))
	for j, junction := range junctions {
		r.all[j] = int32(j)
		ends[j] = terminusAt(r.all[j : j+1 : j+1])
		r.ends[junction.Name] = &ends[j]
	}
	r.demand = roads.Demand{
		Profile: []float64{1},
		Scale:   set.Scale * set.Sample,
		Rand:    slot.Builder().Stream("trips of " + slot.NameOr("stream")),
	}
	return r
}

func readTable[R any](node scenario.Node) (scenario.Table, []R) {
	table, ok := node.Table(reflect.TypeFor[R]())
	if !ok {
		return table, nil
	}
	return table, table.Rows.Interface().([]R)
}

func (r *demandReader) fail(at scenario.Node, help, format string, args ...any) {
	at.Errorf(help, format, args...)
	r.failed = true
}

func (r *demandReader) junctionHelp() string {
	return "use the junction names in " + r.slot.Setting("file").Text() + ", such as " +
		r.roads.streets.Junctions[0].Name
}

func (r *demandReader) onEarth() bool { return r.slot.World().Space().Spec().Kind == sim.Earth }

// read returns the demand, or nil if it has reported an error.
func (r *demandReader) read() *roads.Demand {
	r.readProfile()
	r.readZones()
	r.respell = r.matcher(spelling.Key)
	isTable := r.Trips.Exists() && namesTable(r.Trips)
	switch {
	case isTable:
		r.readTrips()
	case r.Trips.Exists():
		count, fixed := r.slot.Number(r.Trips, "").Fixed()
		if !fixed || count < 0 {
			r.fail(r.Trips, "specify a number or a table",
				"the number of trips must be known before the run, and must not be negative")
		}
		anywhere := terminusAt(junctionsWhere(r.places.isUsual, r.all))
		r.add(r.Trips, anywhere, anywhere, count, byProfile())
	}
	switch {
	case r.Matrix.Exists():
		r.useZonesOfNodes()
		r.readMatrix()
	case isTable:
		warnOfUnused(r.slot, "each trip has its own departure time", "profile")
	case r.Trips.Exists():
		warnOfUnused(r.slot, "the trips are random", "zones")
	default:
		warnOfUnused(r.slot, "there are no trips", "zones", "profile", "scale")
	}
	if r.failed {
		return nil
	}
	r.slot.Note("%d trips", len(r.demand.Trips))
	if r.Sample < 1 {
		r.slot.Note("each vehicle stands for %.4g in capacities, flows and counts", 1/r.Sample)
	}
	if r.demand.Circular > 0 {
		at := r.Trips
		if r.Matrix.Exists() {
			at = r.Matrix
		}
		at.Warn(warning.RowsLeftOut, "remove them, or give their zones several junctions",
			"%.6g trips end at the junction where they start, and are ignored", r.demand.Circular)
	}
	if r.labels.Longest() > roads.MaxLabel {
		r.slot.Setting("file").Key().Warn(warning.IncompleteOutput,
			"shorten them, or join the tables on the trip column",
			"the trips table truncates IDs and zone names to %d bytes", roads.MaxLabel)
	}
	return &r.demand
}

// matcher returns a function that spells a name as ends has it. pandas writes zone 19 as 19.0.
func (r *demandReader) matcher(key func(string) string) func(name string) string {
	match := spelling.Matcher(r.ends, key)
	return func(name string) string {
		if whole, ok := strings.CutSuffix(name, ".0"); ok && r.ends[name] == nil && r.ends[whole] != nil {
			return whole
		}
		return match(name)
	}
}

// namesTable reports whether a node is a file name, rather than a number or an expression.
func namesTable(node scenario.Node) bool {
	extension := strings.TrimPrefix(path.Ext(node.Text()), ".")
	return extension != "" && !strings.Contains(node.Text(), "params.") &&
		!strings.ContainsAny(extension, "0123456789 )")
}

// add adds trips that are spread over a period.
func (r *demandReader) add(at scenario.Node, from, to terminus, trips float64, period roads.Window) {
	if !r.failed {
		r.label(at, from, to, r.demand.AddDuring(from.origins, to.destinations, trips, period))
	}
}

// label notes the zones of the trips that have just been added, or reports that they did not fit.
func (r *demandReader) label(at scenario.Node, from, to terminus, added bool) {
	if !added {
		r.fail(at, "reduce the scale", "there are more than %d trips", roads.MaxTrips)
	}
	for r.zoneOf != nil && len(r.labels.Zones) < int(r.demand.Numbered) {
		r.labels.Zones = append(r.labels.Zones, [2]int32{from.zone, to.zone})
	}
}

func (r *demandReader) readProfile() {
	if !r.Profile.Exists() {
		return
	}
	var weights []float64
	for _, item := range r.Profile.Items() {
		weight, fixed := r.slot.Number(item, "").Fixed()
		weights = append(weights, weight)
		if !fixed || weight < 0 {
			r.fail(item, "use a number of at least 0",
				"the weight of an hour must be known before the run, and must not be negative")
		}
	}
	r.demand.Profile = weights
	if !slices.ContainsFunc(weights, func(w float64) bool { return w > 0 }) {
		r.fail(r.Profile, "write a list such as [1, 3, 2]", "no hour has a weight")
	}
}

// readEither reads a table whose rows have one type on a plane, and another on the earth.
func readEither[P, E any](
	r *demandReader, node scenario.Node, convert func(E) P,
) (scenario.Table, []P) {
	clock := clockOf(r.slot, r.demandSettings)
	if !r.onEarth() {
		return readTimedTable[P](clock, node)
	}
	table, given := readTimedTable[E](clock, node)
	rows := make([]P, len(given))
	for i, row := range given {
		rows[i] = convert(row)
	}
	return table, rows
}

// named returns the junctions that a name stands for. It reports an error for an unknown name,
// unless reading has failed already.
func (r *demandReader) named(name string, at func() scenario.Node) terminus {
	switch end := r.ends[r.respell(name)]; {
	case end != nil:
		return *end
	case r.failed:
	case r.zoneOf != nil:
		r.fail(at(), spelling.Help(name, "zones", slices.Sorted(maps.Keys(r.ends))),
			"there is no zone called %q", name)
	default:
		r.fail(at(),
			r.junctionHelp()+"; a junction may have been dropped, or may lie within a link; to use zones, add the zones setting",
			"there is no junction called %q", name)
	}
	return terminus{}
}

type planeTrip struct {
	ID     string       `col:"id" default:"" offers_unread:"yes"`
	Depart sim.Duration `col:"depart" also:"departure,departure_time,start,time" time:"point" min:"0 s" max:"100 d"`
	From   string       `col:"from" also:"origin" default:""`
	To     string       `col:"to" also:"destination" default:""`
	FromX  float64      `col:"from_x" also:"origin_x" unit:"m" default:"0 m"`
	FromY  float64      `col:"from_y" also:"origin_y" unit:"m" default:"0 m"`
	ToX    float64      `col:"to_x" also:"destination_x" unit:"m" default:"0 m"`
	ToY    float64      `col:"to_y" also:"destination_y" unit:"m" default:"0 m"`
}

type earthTrip struct {
	ID     string       `col:"id" default:"" offers_unread:"yes"`
	Depart sim.Duration `col:"depart" also:"departure,departure_time,start,time" time:"point" min:"0 s" max:"100 d"`
	From   string       `col:"from" also:"origin" default:""`
	To     string       `col:"to" also:"destination" default:""`
	FromX  float64      `col:"from_lon" also:"origin_lon,from_x" unit:"deg" default:"0 deg" min:"-180 deg" max:"180 deg"`
	FromY  float64      `col:"from_lat" also:"origin_lat,from_y" unit:"deg" default:"0 deg" min:"-90 deg" max:"90 deg"`
	ToX    float64      `col:"to_lon" also:"destination_lon,to_x" unit:"deg" default:"0 deg" min:"-180 deg" max:"180 deg"`
	ToY    float64      `col:"to_lat" also:"destination_lat,to_y" unit:"deg" default:"0 deg" min:"-90 deg" max:"90 deg"`
}

func (r *demandReader) readTrips() {
	table, rows := readEither(r, r.Trips, func(t earthTrip) planeTrip { return planeTrip(t) })
	refuseTripCounts(table)
	table.Release()
	x, y := "x", "y"
	if r.onEarth() {
		x, y = "lon", "lat"
	}
	snapped := map[sim.Vec]terminus{}
	far := 0
	var incomplete []scenario.Node
	end := func(i int, column, name string, at sim.Vec) terminus {
		cell := func() scenario.Node { return table.Cell(i, column, name) }
		if name != "" {
			return r.named(name, cell)
		}
		xColumn, yColumn := column+"_"+x, column+"_"+y
		if !table.Has(xColumn) || !table.Has(yColumn) || (r.onEarth() && at == (sim.Vec{})) {
			r.fail(cell(),
				"specify a zone or junction under "+column+", or specify "+xColumn+" and "+yColumn,
				"the trip has no origin or no destination")
			return terminus{}
		}
		if table.Missing(i, xColumn) || table.Missing(i, yColumn) {
			incomplete = append(incomplete, cell())
		}
		if _, known := snapped[at]; !known {
			inSpace := r.slot.World().Locate(at)
			j, distance := r.places.nearestJunction(inSpace)
			if distance > farFromRoads {
				far++
				if far == 1 {
					cell().Warn(warning.DoubtfulGeography,
						"do the trips and the roads use the same coordinates?",
						"this end of a trip, and perhaps others, is %.1f km from the nearest road",
						distance/1000)
				}
			}
			snapped[at] = r.endAt(inSpace, j)
		}
		return snapped[at]
	}
	// Look up known names in parallel. Any other origin or destination may cause an error or a
	// warning, so those are resolved in order.
	known := make([][2]*terminus, len(rows))
	r.slot.World().Team().Ranges(len(rows), roadItemsPerTask, func(from, to int) {
		for i := from; i < to; i++ {
			if t := &rows[i]; t.From != "" && t.To != "" {
				known[i] = [2]*terminus{r.ends[t.From], r.ends[t.To]}
			}
		}
	})
	r.demand.Trips = slices.Grow(r.demand.Trips, len(rows))
	for i := 0; i < len(rows) && !r.failed; i++ {
		t := &rows[i]
		var from, to terminus
		if known[i][0] != nil && known[i][1] != nil {
			from, to = *known[i][0], *known[i][1]
		} else {
			from = end(i, "from", t.From, sim.Vec{X: t.FromX, Y: t.FromY})
			to = end(i, "to", t.To, sim.Vec{X: t.ToX, Y: t.ToY})
		}
		if !r.failed {
			added := r.demand.AddRow(from.origins, to.destinations, sim.Time(t.Depart))
			r.label(r.Trips, from, to, added)
		}
	}
	if len(incomplete) > 0 {
		incomplete[0].Warn(warning.Refused, "fill in both coordinates, or name a zone or junction",
			"this end of a trip lacks a coordinate, which is read as 0 (%d in all)", len(incomplete))
	}
	if len(rows) > 0 && table.Has("id") {
		r.labels.IDs = make([]string, len(rows))
		for i := range rows {
			r.labels.IDs[i] = rows[i].ID
		}
	}
}

// endAt returns the end of a trip at a position, given the junction that is nearest to it.
func (r *demandReader) endAt(position sim.Vec, junction int32) terminus {
	end := terminusAt(r.all[junction : junction+1])
	if r.places.isCutOff[junction] {
		if gate, ok := r.places.dualCarriagewayAt(position, junction); ok {
			end = gate
		}
	}
	if r.zoneOf != nil {
		end.zone = r.zoneOf[junction]
	}
	return end
}
