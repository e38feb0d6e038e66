package streets

import (
	"cmp"
	"math"
	"reflect"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// noTime is the value of Row.FreeTime when a row does not specify a time.
const noTime = 1e9

// Row is a row of a table of links. Its tags are those that sim.Define describes.
type Row struct {
	From     string  `col:"from" also:"u,source"`
	To       string  `col:"to" also:"v,target"`
	Length   float64 `col:"length" unit:"m" default:"0 m" min:"0 m" max:"1e9 m" zero:"the distance between the nodes, or else the free time at the speed limit"`
	OneWay   bool    `col:"one_way" default:"false"`
	Limit    float64 `col:"speed_limit" also:"maxspeed,speed" unit:"m/s" default:"0 m/s" min:"0 m/s" zero:"an open road without a speed limit of its own"`
	Lanes    float64 `col:"lanes" default:"" above:"0" max:"1e6" usual_max:"12"`
	Capacity float64 `col:"capacity" unit:"1/h" default:"" above:"0 1/h"`
	// FreeTime is noTime if it is not given, since 0 is a time.
	FreeTime float64 `col:"free_time" also:"free_flow_time" unit:"s" default:"1e9 s" min:"0 s" max:"1e9 s"`
	Signal   bool    `col:"signal" default:"false"`
	Name     string  `col:"name" default:""`
	B        float64 `col:"b" default:"0.15" min:"0" usual_max:"10" sometimes_used:"yes"`
	Power    float64 `col:"power" default:"4" min:"0" usual_max:"20" sometimes_used:"yes"`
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

// place gives the junctions their positions. line returns the line of a link in the file.
func (b *builder) place(places *Places, line func(link int) int) error {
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
	placed := make([]bool, len(b.Junctions))
	for i := range b.Links {
		for _, end := range []int32{b.Links[i].From, b.Links[i].To} {
			if placed[end] {
				continue
			}
			j := &b.Junctions[end]
			j.At, placed[end] = known[respell(j.Name)]
			if !placed[end] {
				return problemf(line(i), "add it there, or correct the name",
					"the node file has no junction %s", flaw.Quote(j.Name))
			}
		}
	}
	return nil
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

// twins reports, for each row, whether a two-way row has the same ends in reverse, and the same
// length to within 1%.
func (b *builder) twins(rows []Row, ends [][2]int32) []bool {
	const mostParallel = 16
	leaving := group(len(b.Junctions), len(rows), func(row int) int32 { return ends[row][0] })
	compareEnd := func(row, end int32) int { return cmp.Compare(ends[row][1], end) }
	for j, list := range leaving {
		leaving[j] = slices.DeleteFunc(list, func(row int32) bool { return rows[row].OneWay })
		slices.SortStableFunc(leaving[j], func(x, y int32) int { return compareEnd(x, ends[y][1]) })
	}
	twinned := make([]bool, len(rows))
	for i := range rows {
		from, back := ends[i][0], leaving[ends[i][1]]
		first, _ := slices.BinarySearchFunc(back, from, compareEnd)
		back = back[first:min(first+mostParallel, len(back))]
		twinned[i] = slices.ContainsFunc(back, func(row int32) bool {
			return ends[row][1] == from && math.Abs(rows[row].Length-rows[i].Length) <= rows[row].Length/100
		})
	}
	return twinned
}

// addRows adds the junctions and links of a table, and returns the row of each link.
func (b *builder) addRows(rows []Row) (rowOf []int) {
	junction := b.addJunctions()
	ends := make([][2]int32, len(rows))
	for i := range rows {
		ends[i] = [2]int32{junction(rows[i].From), junction(rows[i].To)}
	}
	twinned := b.twins(rows, ends)
	rowOf = make([]int, 0, 2*len(rows))
	for i := range rows {
		rowOf = append(rowOf, i)
		if !rows[i].OneWay && !twinned[i] {
			rowOf = append(rowOf, i)
		}
	}
	b.Links = make([]Link, len(rowOf))
	b.eachLink(func(i int, l *Link) {
		r := &rows[rowOf[i]]
		*l = Link{
			Name:     r.Name,
			Length:   r.Length,
			FreeTime: r.FreeTime,
			Signal:   r.Signal,
			B:        r.B,
			Power:    r.Power,
		}
		l.From, l.To = ends[rowOf[i]][0], ends[rowOf[i]][1]
		if i > 0 && rowOf[i-1] == rowOf[i] {
			l.From, l.To = l.To, l.From
		}
		l.Lanes = max(cmp.Or(r.Lanes, lanesFor(r.Capacity/hour)), 1)
		l.Capacity = cmp.Or(r.Capacity/hour, l.Lanes*laneCapacity)
	})
	return rowOf
}

// FromRows builds a network from a table. places may be nil. The Line of an error is a row number,
// counted from 1. A street that is listed once per direction gets one link per direction.
func (o Options) FromRows(rows []Row, places *Places) (*Network, error) {
	return o.build(func(b *builder) error {
		rowOf := b.addRows(rows)
		if places != nil {
			if err := b.place(places, func(link int) int { return rowOf[link] + 1 }); err != nil {
				return err
			}
			if err := b.misplaced(b.positions()...); err != nil {
				return err
			}
			b.straighten()
		}
		for i := 0; places == nil && i < len(rows); i++ {
			if r := &rows[i]; r.FreeTime == noTime && r.Length == 0 {
				return problemf(i+1, "give it a length or a free_time, or specify a node table",
					"the road from %s to %s has no length and no time",
					flaw.Quote(r.From), flaw.Quote(r.To))
			}
		}
		tooShort := make([]bool, len(b.Links))
		b.eachLink(func(i int, l *Link) {
			speed := cmp.Or(rows[rowOf[i]].Limit, usualSpeed)
			drawn := b.length(l.Shape...)
			l.measured = l.Length == 0 && drawn > 0
			l.noSpeed = l.FreeTime == noTime && rows[rowOf[i]].Limit == 0
			l.Length = cmp.Or(l.Length, drawn)
			if l.FreeTime == noTime {
				l.FreeTime = l.Length / max(speed, 1e-3)
			} else {
				l.Length = cmp.Or(l.Length, l.FreeTime*min(speed, noTime))
			}
			tooShort[i] = l.Length > 0 && drawn > 100*l.Length
		})
		if places == nil && len(rows) > 0 {
			b.arrange()
			b.straighten()
		}
		if slices.Contains(tooShort, true) {
			b.warnf("are the lengths in degrees or kilometres? convert or omit them",
				"the ends of a road are over 100 times as far apart as its length in metres")
		}
		return b.finish(false)
	})
}
