package platform_test

// The part in this file does what the built-in ones do, with public packages alone.

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

const (
	towers       = 4
	bellsInTower = 50
)

// belfry is a part with many bells. Bell i rings every i+1 seconds.
type belfry struct {
	periods []sim.Duration
	// rings and rebuilds are counted only for the test.
	rings, rebuilds atomic.Int64
}

type belfryState struct{ Due []sim.Time }

func earshot() *sim.Volume {
	return &sim.Volume{
		Angle:     360,
		Distances: []float32{0, 100},
		Ceilings:  []float32{100, 0},
		Floors:    [][]float32{{0, 0}},
	}
}

func (b *belfry) install(s *platform.Slot, _ *struct{}) {
	b.periods = make([]sim.Duration, bellsInTower)
	s.World().Team().Each(bellsInTower, func(i int) { b.periods[i] = sim.Second.Mul(int64(i + 1)) })

	state := platform.DefineState[belfryState](s)
	var wake sim.Event[sim.None]
	wake = platform.DefineEvent(s, "wake", sim.Planned, func(p *platform.Platform, _ sim.None) {
		next := b.ring(p, state.Of(p).Due)
		wake.Schedule(p.Context(), next.Sub(p.Now()), sim.None{})
	})
	s.OnStart(func(p *platform.Platform) {
		state.Of(p).Due = make([]sim.Time, bellsInTower)
		wake.Schedule(p.Context(), 0, sim.None{})
	})

	s.Draw(func(*platform.Platform) []platform.Figure {
		return []platform.Figure{{Radius: 100, Volume: earshot}}
	})
	s.Builder().DrawTerrain(sim.Terrain{
		Bounds:  sim.Box{Max: sim.Vec{X: 1000, Y: 1000}},
		Columns: 2,
		Rows:    2,
		Height:  func(at sim.Vec) float64 { return at.X / 10 },
	})
}

// ring rings the bells that are due, and returns when the next one is.
func (b *belfry) ring(p *platform.Platform, due []sim.Time) sim.Time {
	agenda := sim.Memo[sim.Agenda[int]](p.Context(), b)
	if agenda.Len() == 0 {
		b.rebuilds.Add(1)
		for bell, at := range due {
			agenda.Add(bell, at)
		}
	}
	bells := agenda.TakeDue(nil, p.Now())
	slices.Sort(bells)
	for _, bell := range bells {
		b.rings.Add(1)
		due[bell] = due[bell].Add(b.periods[bell])
		agenda.Add(bell, due[bell])
	}
	return agenda.Next(func(bell int) sim.Time { return due[bell] })
}

// belfryScenario returns a model with a belfry, and the file of a scenario that lasts a minute.
func belfryScenario(t *testing.T, install func(*platform.Slot, *struct{})) (sim.Model, string) {
	text := fmt.Sprintf(`model: platforms
end: 1 min
space: {kind: plane, min: [0 m, 0 m], max: [1 km, 1 km]}
templates: {tower: {parts: {bells: belfry}}}
platforms: [{template: tower, count: %d, in: {centre: [500 m, 500 m], radius: 400 m}}]
`, towers)
	file := filepath.Join(t.TempDir(), "towers.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	about := platform.About{Name: "belfry", AllowSpeculation: true}
	return platforms.Model(platform.DefinePart(about, install)), file
}

func TestAnOwnPartKeepsAMemoAndDrawsInThreeDimensions(t *testing.T) {
	const seconds = 30
	b := new(belfry)
	model, file := belfryScenario(t, b.install)
	loaded, err := scenario.Load(file, scenario.Options{
		Models: []sim.Model{model},
		Team:   sim.Team{Workers: 2},
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := loaded.Program.Terrain().Height(sim.Vec{X: 70}); got != 7 {
		t.Errorf("the terrain is %v m high, want 7 m", got)
	}
	frame := frameAt(t, loaded.Program, sim.Time(seconds*sim.Second))

	var wantRings int64
	for _, period := range b.periods {
		wantRings += towers * int64(math.Ceil(seconds/period.Seconds()))
	}
	if got := b.rings.Load(); got != wantRings {
		t.Errorf("the bells rang %d times, want %d", got, wantRings)
	}
	if got := b.rebuilds.Load(); got != towers {
		t.Errorf("%d agendas were built, want %d: one for each tower", got, towers)
	}
	if got := frame.Figures.Entities[0].Volumes[0]; !reflect.DeepEqual(got, earshot()) {
		t.Errorf("the view got the volume %+v, want %+v", got, earshot())
	}
}

func TestAnOwnPartsMemoChangesNothingInResumesAndUndoneEvents(t *testing.T) {
	install := func(s *platform.Slot, settings *struct{}) { new(belfry).install(s, settings) }
	model, file := belfryScenario(t, install)
	simtest.Same(t, model, file, 1, 3)
}

// frameAt runs a program up to a time, and returns what a view in three dimensions shows then.
func frameAt(t *testing.T, p *sim.Program, at sim.Time) *node.Frame {
	t.Helper()
	recorder, err := record.New(p, record.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s, err := node.NewStepper(t.Context(), p, nil, recorder)
	if err != nil {
		t.Fatal(err)
	}
	for now, _ := s.Now(); now < at; now, _ = s.Now() {
		if _, err := s.Run(at, nil); err != nil {
			t.Fatal(err)
		}
	}
	question := node.FrameQuestion{Kinds: sim.AnyKind, Limit: towers, Figures: true, Heights: true}
	answer, err := s.Look(node.Question{Frame: &question})
	if err != nil {
		t.Fatal(err)
	}
	return answer.Frame
}
