package mapdraw

import (
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// drawSwarm draws agents of two kinds on a torus of 1 km.
func drawSwarm(t *testing.T, dims int, s crowd.Snapshot) report.Map {
	t.Helper()
	space := sim.Space{Kind: sim.Torus, Dims: dims, Periodic: [3]bool{true, true, dims == 3},
		Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000, Z: float64(dims-2) * 1000}}}
	type cell struct {
		Heading float64 `unit:"rad" doc:"where it <swims>"`
	}
	model := sim.Define(sim.Model{Name: "cells"}, func(b *sim.Builder, _ *sim.None) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 1})
		sim.Add(sim.DefineKind[cell](b, "cells", ""), sim.Vec{}, cell{})
		return nil
	})
	p, err := sim.NewProgram(model, new(sim.None), space, 1, sim.Time(sim.Minute))
	if err != nil {
		t.Fatal(err)
	}
	s.Kinds, s.Counts = []string{"alive", "<dead>"}, make([]int, 2)
	for i, a := range s.Agents {
		s.Agents[i].ID = uint64(i + 1)
		s.Counts[a.Kind]++
	}
	m, err := Swarm(p, 0, &s, sim.Time(sim.Minute))
	if err != nil || strings.Contains(string(m.SVG), "NaN") || strings.Contains(string(m.SVG), "Inf") {
		t.Fatalf("%v in %.500s", err, m.SVG)
	}
	return m
}

func wantTexts(t *testing.T, got string, want ...string) {
	t.Helper()
	for _, text := range want {
		if !strings.Contains(got, text) {
			t.Errorf("%q is missing from %.700s", text, got)
		}
	}
}

func TestASmallCrowdFillsItsPictureDespiteStraysAndSeams(t *testing.T) {
	var s crowd.Snapshot
	for i := range 400 {
		at := sim.Vec{X: math.Mod(float64(990+i%20), 1000), Y: float64(500 + i/20)}
		s.Agents = append(s.Agents, crowd.Agent{At: at})
	}
	s.Agents[0].Kind = 1
	s.Agents = append(s.Agents, crowd.Agent{At: sim.Vec{X: 400, Y: 20}}, crowd.Agent{At: sim.Vec{X: 700, Y: 900}})
	m := drawSwarm(t, 2, s)
	wantTexts(t, m.Caption, "All 402 agents at 1m", "kind <dead> is included", "across a seam",
		"x from 985.3 to 1,013.8 m, y from 495.3 to 523.8 m", "left out: 2.")
	wantTexts(t, string(m.SVG), ">alive (401)<", ">&lt;dead&gt; (1)<", ">5 m<", picture.Category(1).Stroke())
	if dots := strings.Count(string(m.SVG), "l 0 0"); dots != 400 {
		t.Errorf("%d dots", dots)
	}
}

func TestASliceShowsTheInsideOfABall(t *testing.T) {
	var s crowd.Snapshot
	inSlice, deadInSlice := 0, 0
	for i := range 21 * 21 * 21 {
		at := sim.Vec{X: float64(i%21 - 10), Y: float64(i/21%21 - 10), Z: float64(i/441 - 10)}
		a := crowd.Agent{At: at.Plus(sim.Vec{X: 500, Y: 500, Z: 300})}
		if at.Length() > 10 {
			continue
		}
		if at.Length() < 5 {
			a.Kind = 1
		}
		if math.Abs(at.Z) <= 1 {
			inSlice++
			deadInSlice += int(a.Kind)
		}
		s.Agents = append(s.Agents, a)
	}
	m := drawSwarm(t, 3, s)
	wantTexts(t, m.Caption, "is 2 m thick, and shows "+count(inSlice))
	outside, slice, _ := strings.Cut(string(m.SVG), "slice at z = 300 m")
	// Agents above one another make one dot.
	_, core, _ := strings.Cut(slice, picture.Category(1).Stroke())
	if dots := strings.Count(core, "l 0 0"); dots != deadInSlice/3 {
		t.Errorf("the slice has %d dots in the core, want %d", dots, deadInSlice/3)
	}
	last := outside[strings.LastIndex(outside, `stroke="`):]
	if !strings.HasPrefix(last, picture.Category(0).Stroke()) {
		t.Errorf("the nearest agents are not drawn last, in their full colour: %.40s", last)
	}
}

func TestAgentsHaveTheColoursOfTheLiveView(t *testing.T) {
	for _, c := range []struct {
		unit   string
		values []float32
		legend string
		inks   []picture.Colour
	}{
		{"", []float32{0, 2}, ">2<", []picture.Colour{picture.Category(0), picture.Category(2)}},
		{"s", []float32{0, 2}, ">to 2 s<", []picture.Colour{picture.Quantity(0), picture.Quantity(0.93)}},
		{"s", []float32{-1, 0.5, float32(math.NaN())}, ">to 0.5 s<", []picture.Colour{picture.Quantity(0), picture.Quantity(0.93), picture.None}},
		{"1", []float32{0, 1}, ">to 1<", []picture.Colour{picture.Quantity(0), picture.Quantity(0.93)}},
		{"s", []float32{1e30}, ">colour: age<", []picture.Colour{shade(shades / 2)}},
	} {
		for _, dims := range []int{2, 3} {
			s := crowd.Snapshot{Attributes: []crowd.Attribute{{Name: "age", Unit: c.unit}}}
			for i, v := range c.values {
				s.Agents = append(s.Agents, crowd.Agent{At: sim.Vec{X: float64(i)}, Values: []float32{v}})
			}
			svg := string(drawSwarm(t, dims, s).SVG)
			wantTexts(t, svg, c.legend)
			for _, ink := range c.inks {
				wantTexts(t, svg, ink.Stroke())
			}
		}
	}
}

func TestOneDirectionHasOneColour(t *testing.T) {
	s := crowd.Snapshot{Attributes: []crowd.Attribute{{Name: "Heading"}}}
	for i, v := range []float32{-math.Pi, math.Pi, 3 * math.Pi} {
		s.Agents = append(s.Agents, crowd.Agent{At: sim.Vec{X: float64(i)}, Values: []float32{v}})
	}
	svg := string(drawSwarm(t, 2, s).SVG)
	wantTexts(t, svg, "Heading (where it &lt;swims&gt;)", ">180°<", picture.Angle(0.5).Fill())
	for step := range hues {
		ink := picture.Angle(float64(step) / hues)
		if isUsed := strings.Contains(svg, ink.Stroke()); isUsed != (2*step == hues) {
			t.Errorf("agents that head south have the colour of %d°: %t", 360*step/hues, isUsed)
		}
	}
}

func TestThePictureOfAnExtinctSwarmSaysSo(t *testing.T) {
	wantTexts(t, drawSwarm(t, 2, crowd.Snapshot{}).Caption, "extinct: it has no agents at 1m")
}
