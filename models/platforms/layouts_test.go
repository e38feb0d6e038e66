package platforms_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/compare"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// randomSpace is a square of about 12 km. Its x and y go from corner to corner + side.
type randomSpace struct {
	yaml, spot, columns string
	corner, side        float64
}

func randomSpaces() []randomSpace {
	const flat, onEarth, inMetres = "[%.4f m, %.4f m]", "{lon: %.5f deg, lat: %.5f deg}", "x (m),y (m)"
	return []randomSpace{
		{"{kind: plane, max: [12 km, 12 km, 1 km]}", flat, inMetres, 0, 12000},
		{"{kind: torus, size: [12 km, 12 km, 20 km]}", flat, inMetres, 0, 12000},
		{"{kind: earth, west: 30 deg, east: 30.12 deg, south: 30 deg, north: 30.12 deg}", onEarth, "lon,lat", 30, 0.12},
		{"{kind: torus, size: [12 km, 12 km]}", flat, inMetres, 0, 12000},
		{"{kind: earth}", onEarth, "lon,lat", 89.87, 0.12}, // by the pole
	}
}

// at returns the coordinate of a fraction of the side.
func (s randomSpace) at(fraction float64) float64 { return s.corner + s.side*fraction }

// files returns random recorded tracks, roads, trips and hills.
func (s randomSpace) files(r *rand.Rand) []string {
	tracks := "id,time," + s.columns + "\n"
	for id := range 6 {
		x, y := 0.2+0.6*r.Float64(), 0.2+0.6*r.Float64()
		for at := r.IntN(3) * 20; at < 140; at += 10 + r.IntN(25) {
			x, y = x+0.1*(r.Float64()-0.5), y+0.1*(r.Float64()-0.5)
			tracks += fmt.Sprintf("v%d,%d s,%.5f,%.5f\n", id, at, s.at(x), s.at(y))
		}
	}
	var roads []string
	for _, a := range []float64{s.at(0.3), s.at(0.5), s.at(0.7)} {
		for _, line := range []string{"[%[1]f,%[2]f],[%[1]f,%[3]f],[%[1]f,%[4]f]", "[%[2]f,%[1]f],[%[3]f,%[1]f],[%[4]f,%[1]f]"} {
			points := fmt.Sprintf(line, a, s.at(0.3), s.at(0.5), s.at(0.7))
			roads = append(roads, `{"type": "Feature", "geometry": {"type": "LineString", "coordinates": [`+points+`]}}`)
		}
	}
	hills := fmt.Sprintf("ncols 8\nnrows 8\nxllcorner %[1]g\nyllcorner %[1]g\ncellsize %g\n", s.corner, s.side/8)
	for range 64 {
		hills += fmt.Sprintln(r.IntN(60))
	}
	trips := "depart,from,to\n"
	for range 150 {
		trips += fmt.Sprintf("%d s,%d,%d\n", r.IntN(50), 1+r.IntN(4), 1+r.IntN(4))
	}
	lines := `{"type": "FeatureCollection", "features": [` + strings.Join(roads, ",") + "]}"
	narrow := strings.ReplaceAll(lines, `"geometry"`, `"properties": {"maxspeed": "900", "capacity": 900}, "geometry"`)
	return []string{"tracks.csv", tracks, "hills.asc", hills, "roads.geojson", lines, "streets.geojson", narrow, "trips.csv", trips}
}

// randomScenario draws a scenario from the pattern in testdata/layouts.txt.
func randomScenario(t *testing.T, r *rand.Rand, s randomSpace) *platformtest.Case {
	text, kept := fmt.Sprintf("seed: %d\nspace: %s\n", r.Uint32(), s.yaml), false
	orbits := strings.Contains(s.yaml, "earth") && r.IntN(2) == 0 // their speed widens every margin
	for line := range strings.Lines(string(readFile(t, "testdata/layouts.txt"))) {
		if line[0] == '?' {
			kept = r.IntN(3) > 0
		} else if line[0] == '~' {
			kept = !strings.Contains(s.yaml, "torus")
		} else if line[0] == '@' {
			kept = orbits
		}
		if rest := strings.TrimLeft(line, "?+~@"); line[0] != '#' && (kept || rest == line) {
			text += rest
		}
	}
	text = regexp.MustCompile(`<<.*?>>|SPOT`).ReplaceAllStringFunc(text, func(match string) string {
		if match == "SPOT" {
			return fmt.Sprintf(s.spot, s.at(r.Float64()), s.at(r.Float64()))
		}
		choices := strings.Split(match[2:len(match)-2], "|")
		return choices[r.IntN(len(choices))]
	})
	if strings.HasSuffix(s.yaml, "12 km]}") { // it has no third axis
		text = strings.NewReplacer(", altitude: 300 m", "", "move.set_altitude(500 m); ", "").Replace(text)
	}
	if s.corner > 0 && strings.Contains(text, "is: jammer") { // waves on the earth need it
		text += "ranges: slant\n"
	}
	if s.corner > 80 {
		text = strings.ReplaceAll(text, "everywhere", "bay")
	}
	c := platformtest.New(t, platforms.Model(), text, s.files(r)...)
	p := c.Load().Program
	c.Inputs = platformtest.RandomInputs(p, r, 60, p.End)
	// The changes come early, so that a shortened run has them too.
	c.Inputs = append(c.Inputs, compare.RandomStretches(r.Uint64(), sim.Time(80*sim.Second), 8)...)
	return c
}

// erraticWeights makes borders move a lot.
type erraticWeights struct {
	loadbalance.ByEntities
	rand *rand.Rand
}

func (e erraticWeights) Region(float64, int) float64 { return math.Pow(e.rand.Float64(), 6) }

func randomLayout(r *rand.Rand, from *node.Restore) node.Options {
	o := node.Options{Regions: 2 + r.IntN(15), Workers: 1 + r.IntN(4), Restore: from}
	if r.IntN(2) == 0 {
		by := erraticWeights{rand: rand.New(rand.NewPCG(r.Uint64(), 0))}
		o.Balance = loadbalance.Policy{Mode: loadbalance.Periodic, Every: 10 * sim.Second, By: by}
	}
	return o
}

// layoutAnswer holds all that must not depend on the layout.
type layoutAnswer struct {
	failure, summary, results, files string
}

func answerIn(t *testing.T, p *sim.Program, o node.Options) (a layoutAnswer) {
	dir := t.TempDir()
	recorder, err := record.New(p, record.Options{Level: record.Statistical, CSV: true, Dir: dir, Bins: 4})
	if err != nil {
		t.Fatal(err)
	}
	defer recorder.Close()
	o.Sink = recorder
	out, err := node.Run(t.Context(), p, o)
	if err != nil {
		return layoutAnswer{failure: err.Error()}
	}
	if err := recorder.Complete(out.Final(recorder)); err != nil {
		t.Fatal(err)
	}
	results, err := p.Results(out.Final(recorder))
	text, jsonErr := json.Marshal(results)
	if err := errors.Join(err, jsonErr); err != nil {
		t.Fatal(err)
	}
	a.summary, a.results = fmt.Sprintf("digest %x at %v", out.Digest, out.End), fmt.Sprint(string(text), out.Events, out.Warnings)
	for _, name := range recorder.Outputs() {
		a.files += name + "\n" + string(readFile(t, filepath.Join(dir, name)))
	}
	return a
}

func TestRandomScenariosHaveOneAnswerInAllLayouts(t *testing.T) {
	for seed, end := tier.Seeds(tier.Sizes[uint64](1, 2, 3)); seed < end; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			c := randomScenario(t, r, randomSpaces()[seed%5])
			if !tier.IsSlow() {
				c.Set = []string{"end=75 s"} // just after the rule that may fail
			}
			compareLayouts(t, r, c)
			if seed%7 == 1 {
				compareEachEvent(t, c)
			}
		})
	}
}

// compareEachEvent compares the states after each event between layouts. That is costly, so only
// the slow tier follows a scenario to its end.
func compareEachEvent(t *testing.T, c *platformtest.Case) {
	mayFail := tier.IsSlow() // by the rule at 70 s
	if !tier.IsSlow() {
		c.Set = []string{"end=15 s"}
	}
	setup := func() (*sim.Program, error) { return c.Load().Program, nil }
	_, err := compare.Runs(t.Context(), setup, []int{1, 5}, nil)
	if _, differs := errors.AsType[*compare.Difference](err); differs || (err != nil && !mayFail) {
		t.Error(err)
	}
}

// watchedUntil returns a checkpoint of a run that the live view has looked at, which must leave no
// trace in it.
func watchedUntil(t *testing.T, p *sim.Program, until sim.Time) *node.Image {
	between := 30 * sim.Second
	if tier.IsSlow() {
		between = 7 * sim.Second
	}
	s, err := node.NewStepper(t.Context(), p, nil, nil)
	for now := sim.Time(0); err == nil && now < until; now, _ = s.Now() {
		_, err = s.Look(node.Question{At: now, Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 1000, Figures: true}})
		for id := sim.EntityID(1); err == nil && id < 50; id += 3 {
			_, err = s.Look(node.Question{At: now, Entity: id})
		}
		if err == nil {
			_, err = s.Run(min(now.Add(between), until), nil)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	image, err := s.Image()
	if err != nil {
		t.Fatal(err)
	}
	return image
}

func compareLayouts(t *testing.T, r *rand.Rand, c *platformtest.Case) {
	same := func(what string, o node.Options, got, want layoutAnswer) {
		if got != want {
			sameFiles := got.files == want.files
			got.files, want.files = "", ""
			t.Errorf("%s in %d regions, %v, balancing %v; the same files: %v\n%+v\nin one region:\n%+v", what, o.Regions, o.Sync, o.Balance.Mode, sameFiles, got, want)
		}
	}
	want := answerIn(t, c.Load().Program, node.Options{})
	if want.failure != "" && !strings.Contains(want.failure, "at simulated time 1m10s") {
		t.Errorf("only the rule at 70 s is meant to fail: %s", want.failure)
	}
	o := randomLayout(r, nil)
	o.Sync = lbts.Speculative
	same("a run", o, answerIn(t, c.Load().Program, o), want)

	image := watchedUntil(t, c.Load().Program, sim.Time(1+r.Int64N(int64(65*sim.Second))))
	// The recorder starts anew, so that only the digest and a failure can be compared.
	o = randomLayout(r, image.Restore())
	o.Sync = lbts.Sync(r.IntN(3))
	got := answerIn(t, c.Load().Program, o)
	got.results, got.files = want.results, want.files
	same("a resume", o, got, want)

	c.Set = append(c.Set, "seed=1")
	o = randomLayout(r, image.Fork())
	same("a fork", o, answerIn(t, c.Load().Program, o), answerIn(t, c.Load().Program, node.Options{Restore: image.Fork()}))
}
