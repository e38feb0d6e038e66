package streets

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/internal/reading/flaw"
	"github.com/simnode/simnode/sim"
)

const noTime = 1e9

// Row is a row of a table of links. Its tags are those that sim.Define describes.
type Row struct {
	From     string  `col:"from" also:"u,source"`
	To       string  `col:"to" also:"v,target"`
	Length   float64 `col:"length" unit:"m" default:"0 m" min:"0 m" max:"1e9 m"`
	OneWay   bool    `col:"one_way" default:"false"`
	Limit    float64 `col:"speed_limit" also:"maxspeed,speed" unit:"m/s" default:"0 m/s" min:"0 m/s"`
	Lanes    float64 `col:"lanes" default:"" above:"0" max:"1e6"`
	Capacity float64 `col:"capacity" unit:"1/h" default:"" above:"0 1/h"`
	// FreeTime is noTime if it is not given, since 0 is a time.
	FreeTime float64 `col:"free_time" also:"free_flow_time" unit:"s" default:"1e9 s" min:"0 s" max:"1e9 s"`
	Signal   bool    `col:"signal" default:"false"`
	Name     string  `col:"name" default:""`
	B        float64 `col:"b" default:"0.15" min:"0"`
	Power    float64 `col:"power" default:"4" min:"0"`
}

// Places is a table of junctions.
type Places struct {
	Junctions []Junction
	// lit holds the names of those with traffic lights.
	lit map[string]bool
}

// addJunctions returns a function that gives the index of a junction, and adds it if it is new.
func (b *builder) addJunctions() func(name string) int32 {
	index := map[string]int32{}
	return func(name string) int32 {
		i, known := index[name]
		if !known {
			i, b.Junctions = int32(len(b.Junctions)), append(b.Junctions, Junction{Name: name})
			index[name] = i
		}
		return i
	}
}

// place gives the junctions their positions. line returns the line of a link in the file.
func (b *builder) place(places *Places, line func(link int) int) error {
	known := make(map[string]sim.Vec, len(places.Junctions))
	for _, j := range places.Junctions {
		known[j.Name] = j.At
	}
	for i, l := range b.Links {
		for _, end := range []int32{l.From, l.To} {
			j, ok := &b.Junctions[end], false
			if j.At, ok = known[j.Name]; !ok {
				return problemf(line(i), "add it there, or correct the name", "the file of nodes has no junction %s", flaw.Quote(j.Name))
			}
		}
	}
	return nil
}

// misplaced returns the problem of a position that the space does not have.
func (b *builder) misplaced(points ...sim.Vec) error {
	for _, p := range points {
		if text, help := geodata.Misplaced(p, b.Earth); text != "" {
			return problemf(0, help, "%s", text)
		}
	}
	return nil
}

func (b *builder) positions() (list []sim.Vec) {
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
	b.notef("without a file of nodes, the positions are made up, and serve only for drawing")
}

// rescale moves the junctions to the origin, and as far apart as the links are long on average.
func (b *builder) rescale() {
	const metresPerDegree, mostDegrees = 111_195, 60
	var drawn, length float64
	for _, l := range b.Links {
		from, to := b.Junctions[l.From].At, b.Junctions[l.To].At
		drawn, length = drawn+fp.Norm(to.X-from.X, to.Y-from.Y), length+l.Length
	}
	box, scale := osm.BoxOf(b.positions()), length/max(drawn, 1e-9)
	if b.Earth {
		scale = min(scale/metresPerDegree, mostDegrees/max(box.Max.X-box.Min.X, box.Max.Y-box.Min.Y))
	}
	for i, j := range b.Junctions {
		b.Junctions[i].At = sim.Vec{X: fp.Unfused((j.At.X - box.Min.X) * scale), Y: fp.Unfused((j.At.Y - box.Min.Y) * scale)}
	}
}

// straighten gives the links that have no shape a straight one, and ends all at their junctions.
func (b *builder) straighten() {
	for i := range b.Links {
		l := &b.Links[i]
		if l.Shape == nil {
			l.Shape = make([]sim.Vec, 2)
		}
		l.Shape[0], l.Shape[len(l.Shape)-1] = b.Junctions[l.From].At, b.Junctions[l.To].At
	}
}

// lanesFor returns the lanes that a capacity in vehicles a second needs.
func lanesFor(capacity float64) float64 { return min(max(math.Round(capacity/laneCapacity), 1), 1e6) }

// twins returns a test of whether a two-way row is listed in reverse too, with its length to 1%.
func twins(rows []Row) func(Row) bool {
	const mostParallel = 16
	lengths := map[[2]string][]float64{}
	for _, r := range rows {
		if ends := [2]string{r.From, r.To}; !r.OneWay && len(lengths[ends]) < mostParallel {
			lengths[ends] = append(lengths[ends], r.Length)
		}
	}
	return func(r Row) bool {
		return slices.ContainsFunc(lengths[[2]string{r.To, r.From}], func(length float64) bool { return math.Abs(length-r.Length) <= length/100 })
	}
}

// FromRows makes a network of a table. places may be nil. The Line of an error is a row, from 1.
// A street that is listed once for each direction gets one link for each.
func (o Options) FromRows(rows []Row, places *Places) (*Network, error) {
	return o.build(func(b *builder) error {
		junction, twinned := b.addJunctions(), twins(rows)
		var rowOf []int
		for i, r := range rows {
			l := Link{From: junction(r.From), To: junction(r.To), Name: r.Name, Length: r.Length, FreeTime: r.FreeTime, Signal: r.Signal, B: r.B, Power: r.Power}
			l.Lanes = max(cmp.Or(r.Lanes, lanesFor(r.Capacity/hour)), 1)
			l.Capacity = cmp.Or(r.Capacity/hour, l.Lanes*laneCapacity)
			if b.Links, rowOf = append(b.Links, l), append(rowOf, i); !r.OneWay && !twinned(r) {
				l.From, l.To = l.To, l.From
				b.Links, rowOf = append(b.Links, l), append(rowOf, i)
			}
		}
		if places != nil {
			if err := cmp.Or(b.place(places, func(link int) int { return rowOf[link] + 1 }), b.misplaced(b.positions()...)); err != nil {
				return err
			}
			b.straighten()
		}
		for i := range b.Links {
			l, r := &b.Links[i], rows[rowOf[i]]
			speed := cmp.Or(r.Limit, usualSpeed)
			switch l.Length = cmp.Or(l.Length, b.length(l.Shape...)); {
			case l.FreeTime != noTime:
				l.Length = cmp.Or(l.Length, l.FreeTime*min(speed, noTime))
			case l.Length > 0 || places != nil:
				l.FreeTime = l.Length / max(speed, 1e-3)
			default:
				return problemf(rowOf[i]+1, "give it a length or a free_time, or name a table of nodes", "the road from %s to %s has no length and no time", flaw.Quote(r.From), flaw.Quote(r.To))
			}
		}
		if places == nil && len(rows) > 0 {
			b.arrange()
			b.straighten()
		}
		if slices.ContainsFunc(b.Links, func(l Link) bool { return l.Length > 0 && b.length(l.Shape...) > 100*l.Length }) && places != nil {
			b.Warnings = append(b.Warnings, problemf(0, "are the lengths in degrees or kilometres? convert them, or leave them out", "the ends of a road are over 100 times as far apart as its length in metres"))
		}
		return b.finish(false)
	})
}
