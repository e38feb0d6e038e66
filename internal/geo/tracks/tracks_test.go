package tracks

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"html"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sort"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	second = sim.Time(sim.Second)
	// startMs is the Unix time at which all tests start.
	startMs = 1_700_000_000_250
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func earth() sim.Space {
	return sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}}
}

func program(space sim.Space, tolerance float64) *sim.Program {
	harbour := sim.Define(sim.Model{Name: "harbour"}, func(b *sim.Builder, _ *sim.None) error {
		sim.Add(sim.DefineKind[sim.None](b, "boat", ""), sim.Vec{}, sim.None{})
		sim.DefineKind[sim.None](b, "tower", "")
		return nil
	})
	declared, err := sim.NewProgram(harbour, new(sim.None), sim.Space{}, 1, 1)
	if err != nil {
		panic(err)
	}
	return &sim.Program{Space: space, Kinds: declared.Kinds,
		Tracks: &sim.Tracks{Formats: Formats()[:3], Kinds: []bool{true, true}, Tolerance: tolerance, Start: time.UnixMilli(startMs)}}
}

// written is the output of a Set, with the files in the order of Formats.
type written struct {
	files    [3]bytes.Buffer
	warnings []string
}

func write(t testing.TB, p *sim.Program, end sim.Time, moves []Move, change ...func(*Set)) *written {
	t.Helper()
	dir := t.TempDir()
	s, w := NewSet(p, filepath.Join(dir, "scratch")), &written{}
	for _, f := range change {
		f(s)
	}
	for i, m := range slices.Backward(moves) {
		m.Seq = uint64(i)
		check(t, s.Add(&sim.Observation{Kind: m.Kind, Entity: m.Entity, Time: m.Time, Row: m.AppendRow(nil)}))
	}
	var err error
	w.warnings, err = s.Write(end, []io.Writer{&w.files[0], &w.files[1], &w.files[2]})
	check(t, err)
	check(t, s.Close())
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
	return w
}

// line is a part as read from a file.
type line struct {
	Entity, Kind, Label string
	Part                int
	points              []point
}

func readGeoJSON(t testing.TB, data []byte) (lines []line) {
	var doc struct {
		Features []struct {
			Properties line
			Geometry   struct{ Coordinates [][4]float64 }
		}
	}
	check(t, json.Unmarshal(data, &doc))
	for _, f := range doc.Features {
		l := f.Properties
		if len(f.Geometry.Coordinates) < 2 {
			t.Errorf("a LineString has %d positions", len(f.Geometry.Coordinates))
		}
		for _, c := range slices.Compact(f.Geometry.Coordinates) {
			l.points = append(l.points, point{int64(math.Round(c[3]*1000)) - startMs, sim.Vec{X: c[0], Y: c[1], Z: c[2]}})
		}
		lines = append(lines, l)
	}
	return lines
}

func readDate(t testing.TB, text string) int64 {
	date, err := time.Parse(time.RFC3339, text)
	check(t, err)
	return date.UnixMilli() - startMs
}

func readCZML(t testing.TB, data []byte) (lines []line) {
	var packets []struct {
		Availability string
		Properties   line
		Position     struct {
			Epoch               string
			CartographicDegrees []float64
		}
	}
	check(t, json.Unmarshal(data, &packets))
	for _, p := range packets[1:] {
		l, numbers := p.Properties, p.Position.CartographicDegrees
		from, to, _ := strings.Cut(p.Availability, "/")
		if len(numbers) == 3 {
			at := sim.Vec{X: numbers[0], Y: numbers[1], Z: numbers[2]}
			l.points = slices.Compact([]point{{readDate(t, from), at}, {readDate(t, to), at}})
			numbers = nil
		}
		for c := range slices.Chunk(numbers, 4) {
			l.points = append(l.points, point{readDate(t, p.Position.Epoch) + int64(math.Round(c[0]*1000)), sim.Vec{X: c[1], Y: c[2], Z: c[3]}})
		}
		if l.points[0].ms != readDate(t, from) || l.points[len(l.points)-1].ms != readDate(t, to) {
			t.Errorf("the availability %s is not that of the positions", p.Availability)
		}
		lines = append(lines, l)
	}
	return lines
}

type placemark struct {
	Name        string   `xml:"name"`
	Description string   `xml:"description"`
	Data        []string `xml:"ExtendedData>Data>value"`
	When        []string `xml:"Track>when"`
	Coord       []string `xml:"Track>coord"`
}

func placemarks(t testing.TB, data []byte) []placemark {
	var doc struct {
		Marks []placemark `xml:"Document>Folder>Placemark"`
	}
	check(t, xml.Unmarshal(data, &doc))
	return doc.Marks
}

func readKML(t testing.TB, data []byte) (lines []line) {
	for _, m := range placemarks(t, data) {
		l := line{Entity: m.Data[0], Kind: m.Data[1], Label: m.Data[2]}
		_, err := fmt.Sscan(m.Data[3], &l.Part)
		check(t, err)
		for i, when := range m.When {
			p := point{ms: readDate(t, when)}
			_, err := fmt.Sscan(m.Coord[i], &p.pos.X, &p.pos.Y, &p.pos.Z)
			check(t, err)
			l.points = append(l.points, p)
		}
		lines = append(lines, l)
	}
	return lines
}

func (w *written) lines(t testing.TB) []line { return readGeoJSON(t, w.files[0].Bytes()) }

// story draws the moves of an entity: motions that continue, jump, stop early or started earlier,
// with hidden periods and several moves at one time.
func story(r *rand.Rand, space *spatial.Space, id sim.EntityID, end sim.Time, motion func() sim.Motion) (moves []Move) {
	var m sim.Motion
	for now := sim.Time(r.Int64N(2)) * sim.Time(r.Int64N(int64(end/4))); now < end; {
		if len(moves) > 0 && r.IntN(4) == 0 {
			moves = append(moves, Move{Entity: id, Time: now, Action: Leave})
		} else {
			next := motion()
			next.Start = now
			next.Stop = []sim.Time{sim.Never, now + sim.Time(r.Int64N(int64(end/4))), now}[r.IntN(5)%3]
			if r.IntN(4) == 0 {
				next.Start -= end / 7
			} else if len(moves) > 0 && r.IntN(4) > 0 {
				next.From = space.Position(m, now)
			}
			m = next
			moves = append(moves, Move{Entity: id, Time: now, Action: Publish, Motion: next})
		}
		now += sim.Time(r.Int64N([]int64{1, 2e6, int64(end / 3), int64(end / 3)}[r.IntN(4)]))
	}
	return moves
}

func solid(p sim.Vec) sim.Vec {
	lon := p.X * degree
	lat := p.Y * degree
	r := spatial.EarthRadius + p.Z
	return sim.Vec{X: r * math.Cos(lat) * math.Cos(lon), Y: r * math.Cos(lat) * math.Sin(lon), Z: r * math.Sin(lat)}
}

// onEarth places a point of a plane by turning the origin, without package spatial.
func onEarth(origin, p sim.Vec) sim.Vec {
	lon := origin.X * degree
	lat := origin.Y * degree
	far := math.Hypot(p.X, p.Y)
	east := sim.Vec{X: -math.Sin(lon), Y: math.Cos(lon)}
	north := sim.Vec{X: -math.Sin(lat) * math.Cos(lon), Y: -math.Sin(lat) * math.Sin(lon), Z: math.Cos(lat)}
	sin, cos := math.Sincos(far / spatial.EarthRadius)
	return solid(origin).Unit().Times(cos).Plus(east.Times(p.X).Plus(north.Times(p.Y)).Unit().Times(sin)).Times(spatial.EarthRadius + p.Z)
}

// shown returns where a map and a globe show the entity, in metres from the earth's centre.
func shown(lines []line, ms int64) []sim.Vec {
	for _, l := range lines {
		i := sort.Search(len(l.points), func(i int) bool { return l.points[i].ms >= ms })
		switch {
		case i < len(l.points) && l.points[i].ms == ms:
			return []sim.Vec{solid(l.points[i].pos)}
		case i > 0 && i < len(l.points):
			a, b := l.points[i-1], l.points[i]
			share := float64(ms-a.ms) / float64(b.ms-a.ms)
			mix := func(a, b sim.Vec) sim.Vec { return a.Times(1 - share).Plus(b.Times(share)) }
			return []sim.Vec{solid(mix(a.pos, b.pos)), mix(solid(a.pos), solid(b.pos))}
		}
	}
	return nil
}

// compare checks the lines of one entity against its moves, at evenly spread times and around every
// move and every end of a line. It returns the greatest miss.
func compare(t *testing.T, p *sim.Program, space *spatial.Space, moves []Move, lines []line, end sim.Time) (worst float64) {
	var times []int64
	for i := range int64(1001) {
		times = append(times, int64(end/millisecond)*i/1000)
	}
	around := func(ms int64) { times = append(times, ms-1, ms, ms+1) }
	for _, m := range moves {
		around(int64(m.Time / millisecond))
		around(int64(m.Motion.Stop / millisecond))
	}
	for _, l := range lines {
		around(l.points[0].ms)
		around(l.points[len(l.points)-1].ms)
		for i, q := range l.points[1:] {
			if a := l.points[i]; q.ms <= a.ms || math.Abs(q.pos.X-a.pos.X) > 180.001 {
				t.Fatalf("entity %s goes from %v to %v", l.Entity, a, q)
			}
		}
	}
	for _, ms := range times {
		if ms < 0 || ms > int64(end/millisecond) {
			continue
		}
		now, got := sim.Time(ms)*millisecond, shown(lines, ms)
		n := sort.Search(len(moves), func(i int) bool { return moves[i].Time > now })
		if n == 0 || moves[n-1].Action == Leave {
			if got != nil && (n == 0 || moves[n-1].Time < now) {
				t.Fatalf("entity %d is shown at %v, when it is hidden", moves[0].Entity, now)
			}
			continue
		}
		if got == nil {
			t.Fatalf("entity %d is not shown at %v", moves[0].Entity, now)
		}
		at := space.Position(moves[n-1].Motion, now)
		want := solid(at)
		if p.Space.Kind != sim.Earth {
			want = onEarth(p.Tracks.Origin, at)
		}
		for _, g := range got {
			worst = max(worst, minus(g, want).Length())
		}
	}
	return worst
}

func TestTracksStayWithinTheToleranceAtAllTimes(t *testing.T) {
	seeds := uint64(18)
	if tier.IsReduced() {
		seeds = 3
	}
	closest := 0.0
	for seed := range seeds {
		r := rand.New(rand.NewPCG(seed, 0))
		within := func(most float64) float64 { return (2*r.Float64() - 1) * most }
		place := func() sim.Vec {
			return sim.Vec{X: []float64{within(180), 179.999}[r.IntN(2)], Y: []float64{within(90), within(1), 89.9, -90}[r.IntN(7)%4]}
		}
		spec := earth()
		size := 0.0
		end := 3000*second + 12345
		tolerance := []float64{200, 3000, 1e5}[r.IntN(3)]
		motion := func() sim.Motion {
			return sim.Motion{From: place().Plus(sim.Vec{Z: r.Float64() * []float64{1e4, 2e7}[r.IntN(2)]}),
				Vel: sim.Vec{X: []float64{within(360), 0, 180}[r.IntN(4)%3], Y: within(8000), Z: r.Float64() * 20}}
		}
		if seed%3 > 0 {
			size = []float64{100, 1e4, 3e7}[r.IntN(3)]
			tolerance = min(1e5, size*[]float64{3e-4, 3e-3, 2}[r.IntN(3)])
			spec = sim.Space{Kind: sim.Plane, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: -size / 3}, Max: sim.Vec{X: size, Y: size, Z: 50}}}
			motion = func() sim.Motion {
				return sim.Motion{From: sim.Vec{X: within(size), Y: within(size), Z: 20}, Vel: sim.Vec{X: within(size / 1000), Y: within(size / 1000), Z: within(0.1)}}
			}
		}
		if seed%3 == 2 {
			spec.Kind = sim.Torus
			spec.Periodic = [3]bool{true, r.IntN(3) > 0, size < 1e5 && r.IntN(2) > 0}
		}
		p := program(spec, tolerance)
		p.Tracks.Origin = place()
		space, err := spatial.New(spec)
		check(t, err)
		stories := [][]Move{story(r, space, 1, end, motion), story(r, space, 2, end, motion), story(r, space, 1<<60+7, end, motion)}
		w := write(t, p, end, slices.Concat(stories...))
		for format, read := range []func(testing.TB, []byte) []line{readGeoJSON, readCZML, readKML} {
			if format == 2 && seed%5 > 0 {
				continue // reading XML is slow
			}
			lines := read(t, w.files[format].Bytes())
			for _, moves := range stories {
				own := slices.DeleteFunc(slices.Clone(lines), func(l line) bool { return l.Entity != fmt.Sprint(uint64(moves[0].Entity)) })
				worst := compare(t, p, space, moves, own, end)
				closest = max(closest, worst/tolerance)
				if !(worst <= tolerance) {
					t.Errorf("seed %d, %s: off by %g m, with a tolerance of %g m", seed, Formats()[format], worst, tolerance)
				}
			}
		}
	}
	if closest < 0.5 {
		t.Errorf("no track uses more than %.2f of its tolerance", closest)
	}
}

// spans describes each line by its entity, part, times and number of points.
func spans(lines []line) (list []string) {
	for _, l := range lines {
		list = append(list, fmt.Sprintf("%s %s/%d %d-%d %d", l.Kind, l.Entity, l.Part, l.points[0].ms, l.points[len(l.points)-1].ms, len(l.points)))
	}
	return list
}

func TestWhatSplitsAndThinsATrack(t *testing.T) {
	torus := sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}}
	walk := func(id sim.EntityID, at sim.Time, x float64) Move {
		return Move{Entity: id, Time: at, Action: Publish, Motion: sim.Motion{Stop: sim.Never, From: sim.Vec{X: x}, Vel: sim.Vec{X: 1}}}
	}
	leave := func(id sim.EntityID, at sim.Time) Move { return Move{Entity: id, Time: at, Action: Leave} }
	moves := []Move{
		{Kind: 1, Entity: 1, Action: Add, Motion: sim.At(sim.Vec{X: 5})},
		{Entity: 2, Action: Add}, // others of its kind publish, so it is one that stays unseen
		walk(3, 0, 95),
		walk(4, 0, 0), leave(4, 2*second), walk(4, 3*second, 0), leave(4, 5*second), walk(4, 5*second, 0), leave(4, 8*second), leave(4, 9*second),
		walk(5, second, 0), leave(5, second),
		{Kind: 1, Entity: 7, Action: Add}, {Kind: 1, Entity: 7, Action: Leave, Time: 4 * second},
	}
	for i := range sim.Time(100) {
		moves = append(moves, walk(6, i*second/10, 0))
	}
	w := write(t, program(torus, 0.01), 10*second, moves)
	want := []string{"boat 3/1 0-4999 2", "boat 3/2 5000-10000 2", "boat 4/1 0-2000 2", "boat 4/2 3000-8000 2", "boat 6/1 0-10000 2",
		"tower 1/1 0-10000 2", "tower 7/1 0-4000 2"}
	lines := w.lines(t)
	if got := spans(lines); !slices.Equal(got, want) || w.warnings != nil {
		t.Errorf("got %q and warnings %q, want %q", got, w.warnings, want)
	}
	c := readCZML(t, w.files[1].Bytes())
	k := readKML(t, w.files[2].Bytes())
	if !reflect.DeepEqual(c, lines) || !reflect.DeepEqual(k, lines) {
		t.Errorf("the formats differ:\n%v\n%v\n%v", lines, c, k)
	}
	if n := strings.Count(w.files[0].String(), `"latitude"`); n != 2 {
		t.Errorf("%d features have a fixed place, want the 2 towers", n)
	}
}

func TestSortingOnDiskChangesNoByte(t *testing.T) {
	space, err := spatial.New(earth())
	check(t, err)
	r := rand.New(rand.NewPCG(1, 2))
	var moves []Move
	for range 50 {
		moves = append(moves, story(r, space, sim.EntityID(r.Uint64()), 100*second, func() sim.Motion {
			return sim.Motion{From: sim.Vec{X: r.Float64()}, Vel: sim.Vec{Y: 100}}
		})...)
	}
	slices.SortStableFunc(moves, func(a, b Move) int { return int(a.Time/second - b.Time/second) })
	want := write(t, program(earth(), 1), 100*second, moves)
	for _, limit := range []int{1, 1000, 20_000} {
		spilled := false
		got := write(t, program(earth(), 1), 100*second, moves, func(s *Set) {
			create := s.sorter.Create
			s.sorter.Limit = limit
			s.sorter.Create = func() (*os.File, error) { spilled = true; return create() }
		})
		if !spilled || got.files[0].String() != want.files[0].String() {
			t.Errorf("batches of %d bytes give other tracks, or none was written (%t)", limit, !spilled)
		}
	}
}

func TestTextStaysText(t *testing.T) {
	const text = "<img src=x onerror=\"f('&amp;')\"> ]]> $[name] %d \\ \u2028\n Zürich"
	p := program(earth(), 1)
	p.Title, p.Kinds[0].Name = text, text
	w := write(t, p, second, []Move{{Entity: 1, Action: Publish, Label: text + "\x01"}})
	for _, l := range slices.Concat(w.lines(t), readCZML(t, w.files[1].Bytes()), readKML(t, w.files[2].Bytes())) {
		if l.Kind != text || !strings.HasPrefix(l.Label, text) {
			t.Errorf("kind %q, label %q", l.Kind, l.Label)
		}
	}
	m := placemarks(t, w.files[2].Bytes())[0]
	name, _, _ := strings.Cut(m.Description, "<br/>")
	if strings.ContainsAny(strings.Replace(m.Description, "<br/>", "", 1), "<>$") || html.UnescapeString(name) != m.Name {
		t.Errorf("name %q, description %q", m.Name, m.Description)
	}
}

func TestMissingTracksAreNamed(t *testing.T) {
	fast := func(vel sim.Vec) []Move {
		return []Move{{Entity: 1, Action: Publish, Motion: sim.Motion{Stop: sim.Never, Vel: vel}}}
	}
	for _, c := range []struct {
		named bool
		moves []Move
		want  string
	}{
		{false, nil, "no tracks of kind boat, tower,"},
		{true, fast(sim.Vec{}), "no tracks of kind tower,"},
		{false, fast(sim.Vec{X: 45, Y: 1e300}), "1 of the tracks end early, at 1000 points"},
		{false, fast(sim.Vec{Z: 1e308}), "1 of the tracks end early"},
	} {
		p := program(earth(), 1)
		p.Tracks.Named = c.named
		w := write(t, p, 1e9*second, c.moves, func(s *Set) { s.limit = 1000 })
		if len(w.warnings) != 1 || !strings.Contains(w.warnings[0], c.want) {
			t.Errorf("warnings %q, want %q", w.warnings, c.want)
		}
		if n := len(w.lines(t)); len(readCZML(t, w.files[1].Bytes())) != n || len(readKML(t, w.files[2].Bytes())) != n {
			t.Errorf("%s: the formats differ", c.want)
		}
	}
}

func FuzzMoves(f *testing.F) {
	for _, m := range []Move{{Action: Leave}, {Action: Add, Label: "a"}, {Action: Publish, Motion: sim.Motion{Stop: sim.Never, Vel: sim.Vec{X: 1, Y: 2e5}}}} {
		f.Add(m.AppendRow(nil))
	}
	f.Fuzz(func(t *testing.T, row []byte) {
		m, err := Decode(&sim.Observation{Entity: 1, Time: second, Row: row})
		if err != nil {
			return
		}
		if again, err := Decode(&sim.Observation{Entity: 1, Time: second, Row: m.AppendRow(nil)}); err != nil || !bytes.Equal(again.AppendRow(nil), m.AppendRow(nil)) || again.Motion != m.Motion {
			t.Fatalf("%+v comes back as %+v, %v", m, again, err)
		}
		write(t, program(earth(), 1000), 2*second, []Move{m}, func(s *Set) { s.limit = 100 }).lines(t)
	})
}

// BenchmarkManyMoves sorts and writes more moves than fit into one batch.
func BenchmarkManyMoves(b *testing.B) {
	const entities, steps = 10_000, 100
	p := program(earth(), 1)
	p.Tracks.Formats = []string{"geojson"}
	for b.Loop() {
		s := NewSet(p, filepath.Join(b.TempDir(), "scratch"))
		o := sim.Observation{}
		for i := range entities * steps {
			m := Move{Action: Leave, Seq: uint64(i)} // which leaves the tracer nothing to do
			o.Entity = sim.EntityID(1 + i*7919%entities)
			o.Time = sim.Time(i)
			o.Row = m.AppendRow(o.Row[:0])
			if err := s.Add(&o); err != nil {
				b.Fatal(err)
			}
		}
		_, err := s.Write(second, []io.Writer{io.Discard})
		check(b, errors.Join(err, s.Close()))
	}
}

func TestMovesOfEarlierReleasesAreRead(t *testing.T) {
	row := append([]byte{byte(Publish), 7, 0, 2, 0x40, 0, 0, 0, 0, 0}, "boat"...)
	got, err := Decode(&sim.Observation{Entity: 3, Time: 5, Row: row})
	want := Move{Action: Publish, Entity: 3, Time: 5, Seq: 7, Motion: sim.Motion{Start: 5, Stop: 6, From: sim.Vec{X: 2}}, Label: "boat"}
	if err != nil || !reflect.DeepEqual(got, want) || got.PublicFields(program(earth(), 1)) != nil {
		t.Errorf("got %+v, %v", got, err)
	}
}
