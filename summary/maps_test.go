package summary

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const townCredit = "© <b>surveyors</b> & co"

// town is a grid of streets with a lake, through which a rumour wanders from each junction.
type town struct {
	side  int
	space sim.Space
	// load is the value of an edge in one of 48 intervals, and more declares something else.
	load func(interval, edge int) float32
	more func(b *sim.Builder, n *sim.Network)
	// steady and warmUp are the scenario's record.steady_state and warm_up.
	steady bool
	warmUp sim.Time
	// titles is the scenario's section of that name.
	titles []sim.ResultTitle
}

func smallTown() town {
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}}
	return town{side: 6, space: space, load: func(interval, edge int) float32 {
		return map[[2]int]float32{
			{3, 0}: 0.5,
			{7, 1}: 0.9,
			{7, 2}: 0.3,
			{7, 3}: 0.1,
			{8, 0}: float32(math.NaN()),
		}[[2]int{interval, edge}]
	}}
}

func (w town) setup(b *sim.Builder, _ *struct{}) error {
	b.SetSpace(w.space)
	b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
	junctions := sim.DefineKind[int](b, "junction", "")
	rumour := sim.DefineEvent[sim.None](b, "rumour", sim.Statistics)
	heard := sim.DefineCounter(b, "heard <all>", "", "")
	cornered := sim.DefineCounter(b, "cornered", "", "")
	// Both samples observe 100 s times the column of the junction, counted from 1.
	delay := sim.DefineSample(b, "delay", "s", "")
	byGrade := sim.DefineKeyedSeries(b, sim.SampleSeries, "graded", "m", "", func(uint64) string { return "a" })
	sim.Handle(junctions, rumour, func(c *sim.Context, _ *int, _ sim.None) {
		heard.Add(c, 1)
		value := float64(100 * (1 + (int(c.Self())-1)%w.side))
		delay.Observe(c, value)
		byGrade.Set(c, 0, value)
		if c.Self() == 2 {
			cornered.Add(c, 1)
		}
		c.Logf("passed on")
		rumour.Send(c, sim.EntityID(1+c.Rand().IntN(36)),
			sim.Millisecond+sim.Duration(c.Rand().IntN(1e9)), sim.None{})
	})
	spec := sim.NetworkSpec{Name: "Main Roads"}
	step := 0.125 / float64(w.side)
	for i := range w.side * w.side {
		at := sim.Vec{X: float64(i%w.side) * step, Y: float64(i/w.side) * step}
		spec.Nodes = append(spec.Nodes, fmt.Sprint(i))
		spec.Positions = append(spec.Positions, at)
		if id := sim.Add(junctions, at, 0); i < 36 {
			rumour.Init(b, id, 0, sim.None{})
		}
		for _, j := range []int{i - w.side, i - min(i%w.side, 1)} {
			if j >= 0 && j != i {
				spec.Edges = append(spec.Edges, sim.Edge{
					From:   fmt.Sprint(i),
					To:     fmt.Sprint(j),
					OneWay: true,
				}, sim.Edge{From: fmt.Sprint(j), To: fmt.Sprint(i), OneWay: true})
			}
		}
	}
	n, err := sim.DefineNetwork(b, spec)
	if err != nil {
		return err
	}
	b.DrawBase(townCredit, sim.Figure{
		Shape:  sim.AreaFigure,
		Layer:  "water",
		Points: []sim.Vec{{}, {X: 0.05}, {Y: 0.05}},
		Holes:  [][]sim.Vec{nil},
	})
	b.Draw(sim.Figure{
		Shape:  sim.SectorFigure,
		Layer:  "areas",
		Points: []sim.Vec{{X: 0.05, Y: 0.05}},
		Radius: 0.5,
	})
	n.MapHistory(func(*sim.Final) sim.EdgeHistory {
		h := sim.EdgeHistory{
			Name:   "load",
			Max:    1,
			Start:  sim.Time(7 * sim.Hour),
			Every:  5 * sim.Minute,
			Values: make([][]float32, 48),
		}
		for i := range h.Values {
			for edge := range n.Edges() {
				h.Values[i] = append(h.Values[i], w.load(i, edge))
			}
		}
		return h
	})
	if w.more != nil {
		w.more(b, n)
	}
	return nil
}

func (w town) program() (*sim.Program, error) {
	return sim.NewProgram(sim.Define(sim.Model{Name: "town"}, w.setup), &struct{}{}, sim.Space{}, 1,
		sim.Time(100*sim.Second))
}

// run returns the files of a run by name, and its recorder.
func (w town) run(t *testing.T, o node.Options, level record.Level) (map[string]string, *record.Recorder, error) {
	t.Helper()
	p, err := w.program()
	if err != nil {
		return nil, nil, err
	}
	p.TraceDetails = true
	p.WarmUp = w.warmUp
	r := Run{
		Scenario: &scenario.Scenario{
			Program: p, Record: scenario.Record{Report: true}, SteadyState: w.steady, Titles: w.titles,
		},
		Dir:   t.TempDir(),
		Level: level,
	}
	if r.Recorder, err = record.New(p, record.Options{Level: level, Dir: r.Dir, Places: o.Places}); err != nil {
		return nil, nil, err
	}
	o.Sink = r.Recorder
	o.Bins = PageBins
	o.Trace = level == record.Raw
	if r.Outcome, err = node.Run(t.Context(), p, o); err != nil {
		t.Fatal(err)
	}
	if err := r.Recorder.Finish(r.Outcome.End); err != nil {
		t.Fatal(err)
	}
	s, err := r.Write()
	files := map[string]string{}
	entries, _ := os.ReadDir(r.Dir)
	for _, e := range entries {
		data, _ := os.ReadFile(filepath.Join(r.Dir, e.Name()))
		files[e.Name()] = string(data)
		if s != nil && !slices.Contains(s.Outputs, filepath.Join(r.Dir, e.Name())) {
			t.Errorf("%s is not among the outputs %v", e.Name(), s.Outputs)
		}
	}
	return files, r.Recorder, err
}

func (w town) mustRun(t *testing.T, o node.Options, level record.Level) (map[string]string, *record.Recorder) {
	t.Helper()
	files, recorder, err := w.run(t, o, level)
	if err != nil {
		t.Fatal(err)
	}
	return files, recorder
}

func mapsIn(files map[string]string) string {
	section := regexp.MustCompile(`(?s)<section class="pictures">.*?</section>`)
	return strings.Join(section.FindAllString(files[Page], -1), "")
}

func TestMapsAreTheSameInAnyLayoutAndChangeNoOtherFile(t *testing.T) {
	want, recorder := smallTown().mustRun(t, node.Options{Regions: 1, Places: true}, record.Raw)
	all, _ := recorder.Places(0)
	corner, _ := recorder.Places(1)
	if n := recorder.Stats(0).Count; n < 5000 || len(all) < 800 || len(all) > 2048 ||
		int64(len(corner)) != recorder.Stats(1).Count {
		t.Errorf("%d places of %d observations, and %d of %d, want 800 to 2048 of at least 5000, and all",
			len(all), n, len(corner), recorder.Stats(1).Count)
	}
	if at := slices.Compact(corner); len(at) != 1 || at[0] != (sim.Vec{X: float64(float32(0.125 / 6))}) {
		t.Errorf("junction 2 has observed at %v, want only its own position", at)
	}
	for _, o := range []node.Options{{Regions: 4, Places: true}, {Regions: 3, Places: true, Sync: lbts.Speculative}, {Regions: 1}} {
		got, _ := smallTown().mustRun(t, o, record.Raw)
		if same := mapsIn(got) == mapsIn(want); same != o.Places {
			t.Errorf("%d regions, places %v: the maps are the same: %v, want %v",
				o.Regions, o.Places, same, o.Places)
		}
		for name := range want {
			if name != Page && name != File && got[name] != want[name] {
				t.Errorf("%d regions: %s differs", o.Regions, name)
			}
		}
	}
}

func TestMapsShowValuesAndLeaveOutWhatHappensInOnePlace(t *testing.T) {
	w := smallTown()
	w.space = sim.Space{Kind: sim.Earth} // in degrees, the town fills its map
	files, recorder := w.mustRun(t, node.Options{Regions: 3, Places: true}, record.Summary)
	for _, series := range []int{2, 3} {
		places, _ := recorder.Places(series)
		for i, got := range recorder.PlaceValues(series) {
			if want := 100 * (1 + math.Round(places[i].X*6/0.125)); got != want {
				t.Fatalf("series %d has the value %g at %v, want %g", series, got, places[i], want)
			}
		}
	}
	total := report.Number(recorder.Stats(0).Sum)
	for text, want := range map[string]bool{
		">mean 1.67<": true, ">10 min<": true, ">mean 100<": true, ">600 m<": true,
		"; " + total + " in all<": true, "cornered": false,
	} {
		if got := strings.Contains(mapsIn(files), text); got != want {
			t.Errorf("the maps have %q: %v, want %v", text, got, want)
		}
	}
}

func TestLongRunMeansNeedTheUsersWord(t *testing.T) {
	for _, want := range []bool{false, true} {
		w := smallTown()
		w.steady = want
		files, _ := w.mustRun(t, node.Options{Regions: 1}, record.Summary)
		_, means, got := strings.Cut(files[Page], "Long-run means")
		means, _, _ = strings.Cut(means, "</section>")
		if got != want || strings.Contains(means, "<td>delay</td>") != want {
			t.Errorf("steady state %v: got the long-run means %q", want, means)
		}
	}
}

func TestLongRunMeansStartAfterTheWarmUp(t *testing.T) {
	w := smallTown()
	w.steady = true
	w.warmUp = sim.Time(50 * sim.Second)
	files, _ := w.mustRun(t, node.Options{Regions: 1}, record.Summary)
	for _, want := range []string{"Statistics are collected from 50s,", "(95 %)</td><td>50s<"} {
		if !strings.Contains(files[Page], want) {
			t.Errorf("the report lacks %q", want)
		}
	}
}

func TestTheWarmUpDoesNotThinTheSampleOfPlaces(t *testing.T) {
	w := smallTown()
	w.warmUp = sim.Time(75 * sim.Second) // the sample has room for all later observations
	for _, regions := range []int{1, 4} {
		_, recorder := w.mustRun(t, node.Options{Regions: regions, Places: true}, record.Summary)
		if places, _ := recorder.Places(0); int64(len(places)) != recorder.Stats(0).Count {
			t.Errorf("%d regions: %d places, want %d", regions, len(places), recorder.Stats(0).Count)
		}
	}
}

func TestTheWorstIntervalIsSavedWithItsScaleAndCredit(t *testing.T) {
	files, _ := smallTown().mustRun(t, node.Options{Regions: 1, Places: true}, record.Summary)
	svg := files["main-roads.svg"]
	maps := mapsIn(files)
	if err := xml.Unmarshal([]byte(svg), new(struct{})); err != nil {
		t.Error(err)
	}
	for text, want := range map[string]int{">07:35 to 07:40<": 1, `stroke="#7f0000"`: 1, `stroke="#f2c14e"`: 1, `stroke="#f08a24"`: 0, " m<": 1, "&lt;b&gt;surveyors": 1} {
		if got := strings.Count(svg, text); got != want {
			t.Errorf("the picture has %q %d times, want %d", text, got, want)
		}
	}
	for text, want := range map[string]int{"<input": 24, " checked": 1, `"07:30 to 07:40" style="--level:100%" checked`: 1, "&lt;b&gt;surveyors": 3, "heard &lt;all&gt;": 1, "omitted": 0} {
		if got := strings.Count(maps, text); got != want {
			t.Errorf("the report has %q %d times, want %d", text, got, want)
		}
	}
}

func TestAHistoryOfOneIntervalIsAPlainPicture(t *testing.T) {
	w := smallTown()
	w.more = func(_ *sim.Builder, n *sim.Network) {
		n.MapHistory(func(*sim.Final) sim.EdgeHistory {
			full := slices.Repeat([]float32{1}, len(n.Edges()))
			return sim.EdgeHistory{Name: "density", Every: sim.Second, Values: [][]float32{full}}
		})
	}
	files, _ := w.mustRun(t, node.Options{Regions: 1}, record.Summary)
	for text, want := range map[string]bool{
		">Map of density<": true, `stroke="#7f0000"`: true, "main-roads.svg": true, "<input": false,
	} {
		if got := strings.Contains(mapsIn(files), text); got != want {
			t.Errorf("the maps have %q: %v, want %v", text, got, want)
		}
	}
}

func TestTheReportOfAHugeNetworkHasItsMaps(t *testing.T) {
	w := town{
		side:  60,
		space: sim.Space{Kind: sim.Earth},
		load: func(i, edge int) float32 {
			return float32(sim.Finish(uint64(i), sim.EntityID(edge))%100) / 100
		},
	}
	if tier.IsSlow() {
		w.side = 330
	}
	files, _ := w.mustRun(t, node.Options{Regions: 1, Places: true}, record.Summary)
	maps := mapsIn(files)
	if frames := strings.Count(maps, "<input"); len(maps) > 2_400_000 || frames < 3 ||
		strings.Count(maps, "<figure>") != 3 || strings.Contains(maps, "Natural Earth") {
		t.Errorf("the maps have %d bytes, %d figures and %d frames, want at most 2.4 MB, "+
			"3 figures, 3 frames or more, and no coasts",
			len(maps), strings.Count(maps, "<figure>"), frames)
	}
}

func TestAHistoryWithoutAValueForEachEdgeIsAnError(t *testing.T) {
	w := smallTown()
	w.more = func(_ *sim.Builder, n *sim.Network) {
		n.MapHistory(func(*sim.Final) sim.EdgeHistory {
			return sim.EdgeHistory{Every: 1, Values: [][]float32{{1}}}
		})
	}
	if _, _, err := w.run(t, node.Options{Regions: 1}, record.Summary); err == nil ||
		!strings.Contains(err.Error(), "120 values") {
		t.Errorf("got %v, want an error that asks for 120 values", err)
	}
}

func TestAModelsFileIsWrittenWholeOrNotAtAll(t *testing.T) {
	long := bytes.Repeat([]byte("x"), 100_000)
	with := func(name string, end func() error) town {
		w := smallTown()
		w.more = func(b *sim.Builder, _ *sim.Network) {
			sim.DefineTable[struct {
				N int `col:"n"`
			}](b, "trips", "")
			b.File(name, func(_ *sim.Final, out io.Writer) error {
				_, err := out.Write(long)
				return errors.Join(err, end())
			})
		}
		return w
	}
	one := node.Options{Regions: 1}
	fine := func() error { return nil }
	for level, want := range map[record.Level]string{record.Summary: "", record.Statistical: string(long)} {
		if files, _ := with("links.geojson", fine).mustRun(t, one, level); files["links.geojson"] != want {
			t.Errorf("level %v: %d bytes, want the %d bytes that the model wrote",
				level, len(files["links.geojson"]), len(want))
		}
	}
	for _, end := range []func() error{func() error { return errors.New("no luck") }, func() error { panic("no luck") }} {
		files, _, err := with("links.geojson", end).run(t, one, record.Statistical)
		if err == nil || !strings.Contains(err.Error(), "no luck") ||
			files["links.geojson"]+files["links.geojson.partial"] != "" {
			t.Errorf("%v, with %d files, want the error 'no luck' and no links.geojson", err, len(files))
		}
	}
	for _, name := range []string{"", "../a.csv", "a/b.csv", "a.html", "A.csv", "a.csv.partial", "summary.json", "tracks.geojson", "trips.csv", "trips.parquet"} {
		if _, _, err := with(name, fine).run(t, one, record.Statistical); err == nil ||
			!strings.Contains(err.Error(), fmt.Sprintf("file %q", name)) {
			t.Errorf("%q: %v, want an error that names the file", name, err)
		}
	}
}
