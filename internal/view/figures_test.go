package view

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type patrol struct {
	Side   int
	Broken bool
	Mate   sim.EntityID
}

var patrolPlane = sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000}}}

// patrols start in a row along y = 10, move with the given velocity for 5 s, and then break down
// and change sides. Each has a link to the one at the other end of the row.
func patrols(space sim.Space, n int, vel sim.Vec, more func(sim.EntityID, func(sim.Figure))) setup {
	return custom(space, 10*sim.Second, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 10, Speed: 100})
		k := sim.DefineKind[patrol](b, "patrol", "")
		fail := sim.DefineEvent[struct{}](b, "fail", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, _ *patrol) {
			c.Publish(sim.Motion{Stop: sim.Time(5 * sim.Second), From: c.Position(), Vel: vel})
			fail.Schedule(c, 5*sim.Second, struct{}{})
		})
		sim.Handle(k, fail, func(_ *sim.Context, s *patrol, _ struct{}) { s.Broken, s.Side = true, 1 })
		for i := range n {
			sim.Add(k, sim.Vec{X: 100 * float64(i) / float64(n), Y: 10}, patrol{Mate: sim.EntityID(n - i)})
		}
		sim.Draw(k, sim.Style[patrol]{Colour: "side", Label: func(id sim.EntityID, _ *patrol) string { return fmt.Sprint("P", id) }})
		b.DrawCategories("side", sim.Category{Name: "ours", Colour: "blue"}, sim.Category{Value: 1, Name: "theirs", Colour: "red"})
		sim.DrawFigures(k, func(id sim.EntityID, s *patrol, now sim.Time, draw func(sim.Figure)) {
			eye := sim.Figure{Shape: sim.SectorFigure, Layer: "coverage", Radius: now.Seconds(), Angle: 60, Bearing: 10, Relative: true}
			if s.Broken {
				eye.Tone = sim.FailedTone
			}
			draw(eye)
			for _, to := range []sim.EntityID{s.Mate, 0, 1 << 40, 1<<60 | 5, math.MaxUint64} {
				draw(sim.Figure{Shape: sim.LinkFigure, Layer: "links", To: to})
			}
			if more != nil {
				more(id, draw)
			}
		})
		sim.DrawDetails(k, func(_ sim.EntityID, s *patrol, now sim.Time) []sim.DetailGroup {
			return []sim.DetailGroup{
				{Fields: []sim.Field{sim.EntityField("mate", s.Mate)}},
				{Name: "eye", Fields: []sim.Field{sim.NumberField("range", now.Seconds(), "m"), {Name: "broken", Value: fmt.Sprint(s.Broken)}}},
			}
		})
	})
}

func TestFiguresAndSidesFollowTheStateAndTheTimeInRunsAndReplays(t *testing.T) {
	for space, vel := range map[sim.Space]sim.Vec{
		patrolPlane: {X: -3, Y: 3},
		{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 20}}}: {X: 315, Y: 3},
	} {
		b := watch(t, patrols(space, 4, vel, nil), 3)
		if about := ask[About](b, "about", ""); !about.Kinds[0].Figures || about.Named[0].Categories[1].Name != "theirs" {
			t.Fatalf("%+v", about)
		}
		// The last is a replay.
		for _, seconds := range []sim.Duration{2, 7, 3} {
			b.goTo(sim.Time(seconds * sim.Second))
			f := frameOf(b, "figures=1&colour=style")
			for i, x := range f.Figures.Entities {
				eye, link, late := x.Figures[0], x.Figures[1], seconds > 5
				turned := math.Remainder(eye.Bearing-325, 360)
				if eye.Radius != float64(seconds) || math.Abs(turned) > 1e-3 || eye.Relative || (eye.Tone == sim.FailedTone) != late || (f.dots[5][i] == 1) != late {
					t.Errorf("at %d s: side %g, %+v", seconds, f.dots[5][i], eye)
				}
				if mate := f.Figures.Entities[3-i].Position; len(x.Figures) != 2 || !slices.Equal(link.Points, mate[:2]) {
					t.Errorf("at %d s: the mate is at %v, and the links are %+v", seconds, mate, x.Figures[1:])
				}
			}
		}
		if f := frameOf(b, "select=1"); f.Figures != nil {
			t.Error("figures that nobody asked for")
		}
	}
}

func TestTheSelectionHasItsFiguresHoweverManyThereAre(t *testing.T) {
	long := func(_ sim.EntityID, draw func(sim.Figure)) {
		draw(sim.Figure{Shape: sim.LineFigure, Layer: "routes", Points: make([]sim.Vec, 1000)})
	}
	for _, c := range []struct {
		n     int
		more  func(sim.EntityID, func(sim.Figure))
		query string
		shown int
	}{
		{500, nil, "", 500}, {501, nil, "", 0}, {501, nil, "select=7", 501}, {600, nil, "select=7,9,7,9999", 2},
		{600, nil, "box=-1,0,9.9,20", 60}, {600, nil, "box=-1,0,9.9,20&select=300", 61}, {600, nil, "kinds=&select=3", 1},
		{49, long, "", 49}, {50, long, "", 0}, {60, long, "select=60", 1},
	} {
		b := watch(t, patrols(patrolPlane, c.n, sim.Vec{}, c.more), 2)
		f := frameOf(b, "figures=1&"+c.query).Figures
		if len(f.Entities) != c.shown || f.TooMany != (c.shown < 3 && !strings.Contains(c.query, "kinds")) {
			t.Errorf("%d entities, %s: figures of %d, too many: %v", c.n, c.query, len(f.Entities), f.TooMany)
		}
		for _, x := range f.Entities {
			if want := 100 * float64(c.n-int(x.ID)) / float64(c.n); x.Figures[1].Points[0] != want {
				t.Fatalf("%s: the link of %d ends at %v, not at x = %g", c.query, x.ID, x.Figures[1].Points, want)
			}
		}
	}
}

func TestFiguresOfSeveralNodesAreThoseOfOne(t *testing.T) {
	b := watch(t, patrols(patrolPlane, 600, sim.Vec{X: 1}, nil), 1)
	look := func(from, to float64, selected ...sim.EntityID) *node.Answer {
		box := &sim.Box{Min: sim.Vec{X: from}, Max: sim.Vec{X: to, Y: 20}}
		q := &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 1000, Box: box, Figures: true, Selected: selected}
		sent, received := must(json.Marshal(must(b.run.lens.Look(node.Question{Frame: q}))(t)))(t), &node.Answer{}
		if err := json.Unmarshal(sent, received); err != nil {
			t.Fatal(err)
		}
		return received
	}
	for _, to := range []float64{70.1, 100} {
		var all node.Answer
		all.Merge("a", look(-1, 50.1, 2))
		all.Merge("b", look(50.1, to))
		got, want := b.frameFigures(t.Context(), all.Frame, false), b.frameFigures(t.Context(), look(-1, to, 2).Frame, false)
		if !reflect.DeepEqual(got, want) || got.TooMany != (to == 100) || len(got.Entities) == 0 {
			t.Errorf("up to x = %g: figures of %d entities, and of %d in one process", to, len(got.Entities), len(want.Entities))
		}
	}
}

func TestDetailsReplaceTheStateInThePanelAndTheHistory(t *testing.T) {
	b := watch(t, patrols(patrolPlane, 4, sim.Vec{}, nil), 2)
	b.goTo(sim.Time(7 * sim.Second))
	text := func(fields []sim.Field) (s string) {
		for _, f := range fields {
			s += f.Name + "=" + f.Value + f.Unit + " "
		}
		return s
	}
	e := ask[Entity](b, "entity", "id=1")
	if text(e.State) != "mate=4 eye.range=7m eye.broken=true " || text(e.Details[1].Fields) != "range=7m broken=true " || e.Linked[0].Label != "P4" {
		t.Errorf("%+v", e)
	}
	if events := ask[Trace](b, "trace", "id=1").Events; text(events[0].State)+text(events[1].State) != "mate=4 eye.range=0m eye.broken=false mate=4 eye.range=5m eye.broken=true " {
		t.Errorf("%+v", events)
	}
}

func TestMistakesAboutFiguresAreToldAndTheRunGoesOn(t *testing.T) {
	s := patrols(patrolPlane, 2, sim.Vec{}, func(_ sim.EntityID, draw func(sim.Figure)) { draw(sim.Figure{Shape: "blob", Layer: "x"}) })
	b := watch(t, s, 2)
	for query, want := range map[string]string{
		"figures=1":  `kind patrol: a figure in layer "x" has the shape "blob"`,
		"select=1,x": "expected the ids", "select=" + strings.Repeat("1,", maxSelected) + "1": "up to 20",
	} {
		if _, err := b.Serve(t.Context(), Call{Name: FrameCall, Query: query}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", query, err, want)
		}
	}
	b.do(Command{Action: "continue"})
	if <-b.run.done; b.run.out.Digest != undisturbed(t, s, sim.Never).Digest {
		t.Error("looking has changed the result")
	}
}

func TestOnlyTheLongestFixedFiguresAreThinned(t *testing.T) {
	box, hole := []sim.Vec{{}, {X: 9}, {Y: 9}}, []sim.Vec{{X: 1, Y: 1}, {X: 2, Y: 1}, {X: 1, Y: 2}}
	b := watch(t, custom(patrolPlane, sim.Second, func(b *sim.Builder) {
		sim.Add(sim.DefineKind[patrol](b, "patrol", ""), sim.Vec{}, patrol{})
		b.Draw(sim.Figure{Shape: sim.AreaFigure, Layer: "areas", Name: "<b>", Points: box, Holes: [][]sim.Vec{hole}})
		b.Draw(sim.Figure{Shape: sim.LineFigure, Layer: "coast", Points: make([]sim.Vec, maxFixedPoints)})
	}), 1)
	figures := *ask[[]Figure](b, "figures", "")
	if got := fmt.Sprint(figures[0].Name, figures[0].Points, figures[0].Holes); got != "<b>[0 0 9 0 0 9] [[1 1 2 1 1 2]]" {
		t.Error(got)
	}
	if n := len(figures[1].Points) / 2; n+6 > maxFixedPoints || n < maxFixedPoints/2 || ask[About](b, "about", "").Figures != 2 {
		t.Errorf("the coast has %d points", n)
	}
}

func TestARecordingHasNoRingsInPlaceOfFigures(t *testing.T) {
	played := must(playing(t, recordingOf(t, example("exercise", scenario.Options{End: "1 s"}), 1)))(t)
	for _, k := range ask[About](played, "about", "").Kinds {
		if k.Ring != 0 {
			t.Errorf("%s has a ring of %v m", k.Name, k.Ring)
		}
	}
	played = must(playing(t, recordingOf(t, example("boids", scenario.Options{End: "1 s"}), 1)))(t)
	if k := ask[About](played, "about", "").Kinds[0]; k.Ring == 0 {
		t.Errorf("%s, which has no figures, has lost its ring", k.Name)
	}
}
