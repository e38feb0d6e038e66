package streets

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
)

// noTime is the value of Row.FreeTime when a row does not specify a time.
const noTime = 1e9

// Row is a row of a table of links. Its tags are those that sim.Define describes.
type Row struct {
	From     string  `col:"from" also:"u,source" offers_unread:"yes"`
	To       string  `col:"to" also:"v,target"`
	Length   float64 `col:"length" unit:"m" default:"0 m" min:"0 m" max:"1e9 m" zero:"the distance between the nodes, or else the free time at the speed limit"`
	OneWay   string  `col:"one_way" default:""`
	Limit    float64 `col:"speed_limit" also:"maxspeed,speed,speed_ab,ab_speed" unit:"m/s" default:"0 m/s" min:"0 m/s" zero:"an open road without a speed limit of its own"`
	Lanes    float64 `col:"lanes" also:"lanes_ab,ab_lanes" default:"" above:"0" max:"1e6" usual_max:"12"`
	Capacity float64 `col:"capacity" also:"capacity_ab,ab_capacity" unit:"1/h" default:"" above:"0 1/h"`
	// FreeTime is noTime if it is not given, since 0 is a time.
	FreeTime float64 `col:"free_time" also:"free_flow_time,free_time_ab" unit:"s" default:"1e9 s" min:"0 s" max:"1e9 s"`
	Signal   bool    `col:"signal" default:"false"`
	Name     string  `col:"name" default:""`
	B        float64 `col:"b" default:"0.15" min:"0" usual_max:"10" sometimes_used:"yes"`
	Power    float64 `col:"power" default:"4" min:"0" usual_max:"20" sometimes_used:"yes"`

	// These tell the directions of a table without OneWay.

	Directed  string `col:"directed" default:"" rare:"yes" standard:"yes"`
	TwoWay    string `col:"two_way" default:"" rare:"yes" standard:"yes"`
	Direction string `col:"direction" also:"dir,dir_flag" default:"" rare:"yes" standard:"yes"`

	LaneCapacity float64 `col:"lane_capacity" also:"capacity_per_lane" unit:"1/h" default:"" min:"0 1/h" rare:"yes" standard:"yes"`

	// These are for the way back. They are 0 if it has the same values, or does not exist.

	BackLimit    float64 `col:"speed_limit_ba" also:"speed_ba,ba_speed" unit:"m/s" default:"" min:"0 m/s" rare:"yes" standard:"yes"`
	BackLanes    float64 `col:"lanes_ba" also:"ba_lanes" default:"" min:"0" max:"1e6" rare:"yes" standard:"yes"`
	BackCapacity float64 `col:"capacity_ba" also:"ba_capacity" unit:"1/h" default:"" min:"0 1/h" rare:"yes" standard:"yes"`
	BackTime     float64 `col:"free_time_ba" unit:"s" default:"" min:"0 s" max:"1e9 s" rare:"yes" standard:"yes"`
}

// back returns a row with the values of its way back.
func (r Row) back() Row {
	r.Limit = cmp.Or(r.BackLimit, r.Limit)
	r.Lanes = cmp.Or(r.BackLanes, r.Lanes)
	r.Capacity = cmp.Or(r.BackCapacity, r.Capacity)
	r.FreeTime = cmp.Or(r.BackTime, r.FreeTime)
	return r
}

// hasLengthOf reports whether two lengths differ by at most 1 %.
func (r *Row) hasLengthOf(other *Row) bool { return math.Abs(r.Length-other.Length) <= r.Length/100 }

// isLike reports whether two rows give their links the same values.
func (r *Row) isLike(other *Row) bool {
	return r.hasLengthOf(other) && r.Limit == other.Limit && r.FreeTime == other.FreeTime &&
		r.Lanes == other.Lanes && r.Capacity == other.Capacity && r.Signal == other.Signal
}

// LinkTable is a plain table of links.
type LinkTable struct {
	Rows []Row
	// HasOneWay is set if the table has the column one_way, even without values.
	HasOneWay bool
}

// PartOfRow returns a struct with only the named fields of Row, to read a table without checking
// its other columns.
func PartOfRow(names ...string) reflect.Type {
	fields := make([]reflect.StructField, len(names))
	for i, name := range names {
		fields[i], _ = reflect.TypeFor[Row]().FieldByName(name)
	}
	return reflect.StructOf(fields)
}

// RowsOf returns the rows in a slice of Row, or of a type from PartOfRow.
func RowsOf(table reflect.Value) []Row {
	if rows, ok := table.Interface().([]Row); ok {
		return rows
	}
	rows := slices.Repeat([]Row{{FreeTime: noTime, B: usualB, Power: usualPower}}, table.Len())
	whole := reflect.ValueOf(rows)
	for k := range table.Type().Elem().NumField() {
		to, _ := whole.Type().Elem().FieldByName(table.Type().Elem().Field(k).Name)
		for i := range rows {
			whole.Index(i).FieldByIndex(to.Index).Set(table.Index(i).Field(k))
		}
	}
	return rows
}

// Places is a table of junctions.
type Places struct {
	Junctions []Junction
	// lit holds the names of the junctions with traffic lights.
	lit map[string]bool
	// centroids holds the names of the junctions that stand for their zones.
	centroids map[string]bool
	// zoneOf holds the name of each junction's zone, or is nil.
	zoneOf []string
}

// addJunctions returns a function that gives the index of a junction, and adds it if it is new.
func (b *builder) addJunctions() func(name string) int32 {
	index := map[string]int32{}
	return func(name string) int32 {
		i, known := index[name]
		if !known {
			i = int32(len(b.Junctions))
			b.Junctions = append(b.Junctions, Junction{Name: name})
			index[name] = i
		}
		return i
	}
}

// firstLine returns a function that finds the first line with a junction, given that of each link.
func (b *builder) firstLine(lines []int) func(junction int32) int {
	return func(j int32) int {
		return lines[slices.IndexFunc(b.Links, func(l Link) bool { return l.From == j || l.To == j })]
	}
}

// place gives the junctions their positions. line returns a line of the file that has a junction.
func (b *builder) place(places *Places, line func(junction int32) int) error {
	known := make(map[string]sim.Vec, len(places.Junctions))
	var repeated []string
	for _, j := range places.Junctions {
		if at, seen := known[j.Name]; seen && at != j.At {
			repeated = append(repeated, j.Name)
		}
		known[j.Name] = j.At
	}
	if len(repeated) > 0 {
		b.warnf("give each junction a unique name", "the node file repeats a name such as %s "+
			"in %d of its rows, and the last position is used", flaw.Quote(repeated[0]), len(repeated))
	}
	respell := spelling.Matcher(known, spelling.Key)
	isJunction := make(map[string]bool, len(b.Junctions))
	for _, j := range b.Junctions {
		isJunction[j.Name] = true
	}
	for i := range b.Junctions {
		j := &b.Junctions[i]
		at, isPlaced := known[j.Name]
		// Links that have both 1 and 1.0 would not meet, and so one of the names stays unknown.
		if twin := otherWhole(j.Name); !isPlaced && !isJunction[twin] {
			at, isPlaced = known[twin]
		}
		if !isPlaced {
			at, isPlaced = known[respell(j.Name)]
		}
		if !isPlaced {
			return problemf(line(int32(i)), "add it there, or correct the name",
				"the node file has no junction %s", flaw.Quote(j.Name))
		}
		j.At = at
	}
	return nil
}

// otherWhole returns 19.0, as pandas may write it, for the name 19, and 19 for 19.0.
func otherWhole(name string) string {
	if whole, ok := strings.CutSuffix(name, ".0"); ok {
		return whole
	}
	return name + ".0"
}

// misplaced returns a problem if one of the points lies outside the space.
func (b *builder) misplaced(points ...sim.Vec) error {
	for _, p := range points {
		if text, help := geodata.Misplaced(p, b.Earth); text != "" {
			return problemf(0, help, "%s", text)
		}
	}
	return nil
}

func (b *builder) positions() []sim.Vec {
	list := make([]sim.Vec, 0, len(b.Junctions))
	for _, j := range b.Junctions {
		list = append(list, j.At)
	}
	return list
}

// arrange makes up positions from the links.
func (b *builder) arrange() {
	arcs := make([]sim.Arc, len(b.Links))
	for i, l := range b.Links {
		arcs[i] = sim.Arc{From: int(l.From), To: int(l.To)}
	}
	for i, p := range netdraw.Arrange(len(b.Junctions), arcs) {
		b.Junctions[i].At = sim.Vec{X: p.X, Y: p.Y}
	}
	b.rescale()
	b.IsArranged = true
	b.notef("without a node file, the positions are generated and used only for drawing")
}

// rescale moves the junctions to the origin, and scales them so that the links are drawn with their
// true total length.
func (b *builder) rescale() {
	const metresPerDegree, mostDegrees = 111_195, 60
	var drawn, length float64
	for _, l := range b.Links {
		from, to := b.Junctions[l.From].At, b.Junctions[l.To].At
		drawn += fp.Norm(to.X-from.X, to.Y-from.Y)
		length += l.Length
	}
	box := osm.BoxOf(b.positions())
	scale := length / max(drawn, 1e-9)
	if b.Earth {
		scale = min(scale/metresPerDegree, mostDegrees/max(box.Max.X-box.Min.X, box.Max.Y-box.Min.Y))
	}
	for i, j := range b.Junctions {
		b.Junctions[i].At = sim.Vec{
			X: fp.Unfused((j.At.X - box.Min.X) * scale),
			Y: fp.Unfused((j.At.Y - box.Min.Y) * scale),
		}
	}
}

// straighten gives a straight shape to each link without one, and ends all shapes at the junctions.
func (b *builder) straighten() {
	b.eachLink(func(_ int, l *Link) {
		if l.Shape == nil {
			l.Shape = make([]sim.Vec, 2)
		}
		l.Shape[0] = b.Junctions[l.From].At
		l.Shape[len(l.Shape)-1] = b.Junctions[l.To].At
	})
}

// eachLink visits the links in parallel.
func (b *builder) eachLink(visit func(i int, l *Link)) {
	b.Team.Ranges(len(b.Links), linksPerTask, func(from, to int) {
		for i := from; i < to; i++ {
			visit(i, &b.Links[i])
		}
	})
}

// lanesFor returns the lanes that a capacity in vehicles a second needs.
func lanesFor(capacity float64) float64 { return min(max(math.Round(capacity/laneCapacity), 1), 1e6) }

// rowSide is one direction of a row: along the row (0), or back (1).
type rowSide struct{ row, side int32 }

// in returns the values of the direction.
func (s rowSide) in(rows []Row) Row {
	if s.side == 1 {
		return rows[s.row].back()
	}
	return rows[s.row]
}

// addRows adds the junctions and links of a table, and returns where each link comes from.
func (b *builder) addRows(t LinkTable) (sources []rowSide) {
	rows := t.Rows
	junction := b.addJunctions()
	ends := make([][2]int32, len(rows))
	for i := range rows {
		ends[i] = [2]int32{junction(rows[i].From), junction(rows[i].To)}
	}
	sources = make([]rowSide, 0, 2*len(rows))
	for i, w := range b.waysOfRows(t, newPairing(len(b.Junctions), ends)) {
		for side, leads := range w {
			if leads {
				sources = append(sources, rowSide{int32(i), int32(side)})
			}
		}
	}
	factor := cmp.Or(b.Units.CapacityFactor, 1)
	b.Links = make([]Link, len(sources))
	b.eachLink(func(i int, l *Link) {
		s := sources[i]
		r := s.in(rows)
		*l = Link{
			From:     ends[s.row][s.side],
			To:       ends[s.row][1-s.side],
			Name:     r.Name,
			Length:   r.Length,
			FreeTime: r.FreeTime,
			Signal:   r.Signal,
			B:        r.B,
			Power:    r.Power,
		}
		lanes := cmp.Or(r.Lanes, 1)
		capacity := cmp.Or(r.Capacity, r.LaneCapacity*lanes) * factor
		if b.Units.CapacityPer == "lane" && r.Capacity > 0 {
			capacity *= lanes
		}
		l.Lanes = max(cmp.Or(r.Lanes, lanesFor(capacity/hour)), 1)
		l.Capacity = cmp.Or(capacity/hour, l.Lanes*laneCapacity)
	})
	return sources
}

// reviewRows tests the capacities, and reports the features of the rows.
func (b *builder) reviewRows(rows []Row) {
	var capacities evidence.Capacities
	hasMore := b.Units.CapacityPer == "lane" || b.Units.CapacityFactor != 0
	for i := range rows {
		r := &rows[i]
		capacities.Add(r.Capacity, r.Lanes)
		hasMore = hasMore || max(r.LaneCapacity, r.BackLimit, r.BackLanes, r.BackCapacity, r.BackTime) > 0
	}
	if hasMore {
		b.use(feature.LinkColumns)
	}
	if capacities.SeemPerLane() {
		b.askIfPerLane()
	}
}

// placeRows gives the links of a table their positions, and tests their lengths against those.
func (b *builder) placeRows(rows []Row, sources []rowSide, places *Places) error {
	firstRow := func(j int32) int {
		name := b.Junctions[j].Name
		return 1 + slices.IndexFunc(rows, func(r Row) bool { return r.From == name || r.To == name })
	}
	if err := cmp.Or(b.place(places, firstRow), b.misplaced(b.positions()...)); err != nil {
		return err
	}
	b.straighten()
	spans := make(evidence.Spans, len(rows))
	b.eachLink(func(i int, l *Link) {
		drawn := b.length(l.Shape...)
		if i == 0 || sources[i].row != sources[i-1].row {
			spans[sources[i].row] = evidence.Span{Stated: l.Length, Drawn: drawn}
		}
		l.measured = l.Length == 0 && drawn > 0
		l.Length = cmp.Or(l.Length, drawn)
	})
	b.checkLengths(spans)
	return nil
}

// FromRows builds a network from a table. places may be nil. The Line of an error is a row number,
// counted from 1.
func (o Options) FromRows(t LinkTable, places *Places) (*Network, error) {
	rows := t.Rows
	return o.build(func(b *builder) error {
		sources := b.addRows(t)
		b.reviewRows(rows)
		if places != nil {
			if err := b.placeRows(rows, sources, places); err != nil {
				return err
			}
		}
		for i := 0; places == nil && i < len(rows); i++ {
			if r := &rows[i]; r.FreeTime == noTime && r.Length == 0 {
				return problemf(i+1, "give it a length or a free_time, or specify a node table",
					"the road from %s to %s has no length and no time",
					flaw.Quote(r.From), flaw.Quote(r.To))
			}
		}
		b.eachLink(func(i int, l *Link) {
			limit := sources[i].in(rows).Limit
			speed := cmp.Or(limit, usualSpeed)
			l.noSpeed = l.FreeTime == noTime && limit == 0
			if l.FreeTime == noTime {
				l.FreeTime = l.Length / max(speed, 1e-3)
			} else {
				l.Length = cmp.Or(l.Length, l.FreeTime*min(speed, noTime))
			}
		})
		if places == nil && len(rows) > 0 {
			b.arrange()
			b.straighten()
		}
		return b.finish(false)
	})
}
