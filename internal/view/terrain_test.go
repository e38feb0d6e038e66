package view

import (
	"encoding/json"
	"math"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestAFrameHasHeightsOnlyOnRequest(t *testing.T) {
	space := sim.Space{Kind: sim.Plane, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000, Z: 1000}}}
	route := func(_ sim.EntityID, draw func(sim.Figure)) {
		draw(sim.Figure{
			Shape:  sim.LineFigure,
			Layer:  "routes",
			Points: []sim.Vec{{Z: 70}, {X: 5, Z: math.NaN()}},
		})
	}
	b := watch(t, patrols(space, 2, sim.Vec{Z: 3}, route), 2)
	b.goTo(sim.Time(2 * sim.Second))
	f := frameOf(b, "figures=1&heights=1")
	figures := f.Figures.Entities[0].Figures
	if !slices.Equal(f.heights, []float32{6, 6, 3, 3}) ||
		!slices.Equal(figures[1].Heights, []float64{6}) ||
		!slices.Equal(figures[2].Heights, []float64{70, 0}) {
		t.Errorf("got the heights %v and the figures %+v, want [6 6 3 3], and figures at [6] and [70 0]",
			f.heights, figures)
	}
	f = frameOf(b, "figures=1")
	if f.Heights || f.Figures.Entities[0].Figures[2].Heights != nil {
		t.Errorf("got %+v, want no heights", f.FrameHeader)
	}
}

func TestClimbsAndVolumesSurviveTheWayBetweenNodes(t *testing.T) {
	all := &node.Answer{}
	for id := range sim.EntityID(2) {
		figured := node.Figured{ID: id, Selected: id == 0, Volumes: map[int]*sim.Volume{0: {Angle: 90}}}
		sent := node.Answer{Frame: &node.Frame{
			Dots:    node.Dots{{ID: id}},
			Limit:   9,
			Climbs:  map[sim.EntityID]float64{id: 4},
			Figures: &node.Figures{Entities: []node.Figured{figured}, Count: 60},
		}}
		var got node.Answer
		if err := json.Unmarshal(must(json.Marshal(sent))(t), &got); err != nil {
			t.Fatal(err)
		}
		all.Merge("node", &got)
	}
	// Together the nodes have too many entities for volumes outside the selection.
	if f := all.Frame; f.Climbs[0] != 4 || f.Climbs[1] != 4 ||
		f.Figures.Entities[0].Volumes[0].Angle != 90 || f.Figures.Entities[1].Volumes != nil {
		t.Errorf("got the climbs %v and %+v, want climbs of 4, and a volume only for the selection",
			f.Climbs, f.Figures)
	}
}

func TestTheTerrainIsSampledUpToALimit(t *testing.T) {
	slope := &sim.Terrain{
		Bounds:  sim.Box{Min: sim.Vec{X: 10, Y: 20}, Max: sim.Vec{X: 521, Y: 22}},
		Columns: 5000,
		Rows:    3,
		Height:  func(at sim.Vec) float64 { return at.X + 1000*at.Y },
	}
	if got := terrainOf(playback.SampleRelief(slope)); got.Columns != 512 || got.Rows != 3 ||
		got.Heights[1] != 20011 || got.Heights[3*512-1] != 22521 {
		t.Errorf("%d by %d, %v, want 512 by 3, from 20010 to 22521", got.Columns, got.Rows, got.Heights[:3])
	}
	b := watch(t, example("survey", scenario.Options{End: "1 s"}), 1)
	if got := ask[terrain](b, "terrain", ""); got.Box != *ask[About](b, "about", "").Terrain ||
		slices.Max(got.Heights) < 500 {
		t.Errorf("%v, up to %v m, want the box of 'about' and at least 500 m",
			got.Box, slices.Max(got.Heights))
	}
	b = watch(t, patrols(patrolPlane, 1, sim.Vec{}, nil), 1)
	if ask[About](b, "about", "").Terrain != nil || len(ask[terrain](b, "terrain", "").Heights) > 0 {
		t.Error("terrain in a scenario without any")
	}
}
