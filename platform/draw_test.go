package platform_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// lampPart moves its platform to the east, and draws one figure of each sort.
func lampPart() platform.Part {
	type moth struct {
		ID   sim.EntityID `param:"id"`
		Size float64      `param:"size" unit:"m"`
	}
	return platform.DefinePart(platform.About{Name: "lamp"}, func(s *platform.Slot, _ *struct{}) {
		state := platform.DefineState[struct{ Way []sim.Vec }](s)
		s.Moves(1)
		s.OnStart(func(p *platform.Platform) {
			state.Of(p).Way = []sim.Vec{{X: 7}}
			p.Move(sim.Motion{Stop: sim.Never, From: p.Position(), Vel: sim.Vec{X: 1}})
		})
		platform.Attribute(s, "next", "", "", func(p *platform.Platform) sim.Vec { return state.Of(p).Way[0] })
		platform.Attribute(s, "moths", "", "", func(p *platform.Platform) []moth { return []moth{{p.ID(), 0.5}} })
		platform.Attribute(s, "nearest", "", "", func(*platform.Platform) moth { return moth{} })
		platform.Attribute(s, "largest", "", "", func(p *platform.Platform) moth { return moth{p.ID(), 2} })
		platform.Attribute(s, "unasked", "", "", func(*platform.Platform) int { return 0 }).OnDemand()
		s.Draw(func(p *platform.Platform) []platform.Figure {
			return []platform.Figure{
				{Layer: "routes", Points: state.Of(p).Way[:1]}, {To: p.ID() + 1}, {},
				{Layer: "coverage", Radius: p.Now().Seconds(), Width: 30, Bearing: 5, Relative: true},
			}
		})
	})
}

func lampScenario(t *testing.T) *sim.Program {
	return platformtest.New(t, platforms.Model(lampPart()), `
end: 1 min
space: {kind: plane, min: [0 m, 0 m], max: [1 km, 1 km]}
sides: [ours, blue, red]
places: {home: [1 m, 2 m]}
areas: {yard: {west: 0 m, east: 9 m, south: 0 m, north: 9 m}}
routes: {lane: [home, [5 m, 5 m]]}
messages: {job: {n: number}}
templates:
  moth: {}
  van:
    side: ours
    group: fleet
    vars: {load: 3 kg, mood: calm, mate: nobody, crates: {list: kg, max: 9, values: [2 kg, 5 kg]}, jobs: {list: job, max: 9}}
    carries: {moth: 2}
    parts: {light: lamp, tank: {is: store, capacity: 100 kg, drain: 1 kg/s}}
    rules:
      - {at: 10 s, do: "light.switch_off(); mate = self; launch(moth); jobs.append(job(7))"}
      - {at: 20 s, do: "light.fail(); side = red"}
platforms: [{template: van, at: home}, {template: moth, in: {centre: home, radius: 1 m}}]
`).Load().Program
}

func TestTheViewShowsSidesAndPlaces(t *testing.T) {
	p := lampScenario(t)
	var figures []string
	for _, f := range p.DrawnFigures() {
		figures = append(figures, fmt.Sprint(f.Layer, ":", f.Name, ":", f.Shape, ":", len(f.Points)))
	}
	if got, want := fmt.Sprint(figures), "[areas:yard:area:4 areas::area:72 routes:lane:line:2 places:home:point:1]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got, want := fmt.Sprint(p.NamedAttributes()), "[{side [{1 ours orange} {2 blue blue} {3 red red}]}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheViewShowsEachPartAsItIsAtTheTime(t *testing.T) {
	p := lampScenario(t)
	recorder, err := record.New(p, record.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s, err := node.NewStepper(t.Context(), p, nil, recorder)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		at               sim.Duration
		side             float32
		figures, details string
	}{
		{0, 1, "", "side=ours|group=fleet|aboard(moth)=2|light.is=lamp|light.working=false (not started)"},
		{5, 1, "line routes  |link light 2 |sector coverage 5 95 ", "speed=1m/s|load=3kg|mood=calm|mate=nobody|light.working=true|tank.level=95kg|" +
			"light.next={x: 7 m, y: 0 m, z: 0 m}|light.len(moths)=1|light.moths[0].id=1|light.moths[0]=size: 0.5 m"},
		{15, 1, "line routes  off|link light 2 off|sector coverage 15 95 off", "len(crates)=2|crates[1]=5kg|jobs[0].sender=1|jobs[0]=sent: 10 s, n: 7|" +
			"mate=1|aboard(moth)=1|light.working=false (switched off)|tank.share=0.85"},
		{25, 3, "line routes  failed|link light 2 failed|sector coverage 25 95 failed", "side=red|light.nearest.id=nobody|light.largest.id=1|light.largest.size=2m|light.working=false (failed)"},
	} {
		until := sim.Time(c.at * sim.Second)
		for now, _ := s.Now(); now < until; now, _ = s.Now() {
			if _, err := s.Run(until, nil); err != nil {
				t.Fatal(err)
			}
		}
		a, err := s.Look(node.Question{Entity: 1, Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 9, Colour: []string{"side", "side"}, Figures: true}})
		if err != nil {
			t.Fatal(err)
		}
		var figures []string
		for _, x := range a.Frame.Figures.Entities {
			for _, f := range x.Figures {
				more := map[sim.FigureShape]string{sim.LinkFigure: fmt.Sprint(f.To), sim.SectorFigure: fmt.Sprint(f.Radius, f.Bearing)}[f.Shape]
				figures = append(figures, fmt.Sprintf("%s %s %s %s", f.Shape, f.Layer, more, f.Tone))
			}
		}
		if got := strings.Join(figures, "|"); got != c.figures || a.Frame.Dots[0].Colour != c.side {
			t.Errorf("at %d s: side %g, figures %s", c.at, a.Frame.Dots[0].Colour, got)
		}
		got := "|"
		for _, f := range a.Entity.State {
			got += f.Name + "=" + f.Value + f.Unit + "|"
		}
		if strings.Contains(got, "unasked") {
			t.Errorf("at %d s: an attribute that is not kept is in %s", c.at, got)
		}
		for want := range strings.SplitSeq(c.details, "|") {
			if !strings.Contains(got, "|"+want+"|") {
				t.Errorf("at %d s: no %s in %s", c.at, want, got)
			}
		}
	}
}

func TestTheViewHasWordsForWhatIsUnknownOrInfinite(t *testing.T) {
	p := platformtest.New(t, platforms.Model(), `
end: 1 min
templates:
  site:
    vars: {limit: inf}
    parts:
      eye: {is: sensor, range: 1 km, every: 9 s}
      log: {is: kalman, max_speed: 9 m/s, confirm: 1}
  buoy: {}
platforms: [{template: site}, {template: buoy, at: [0 m, 90 m]}]`).Load().Program
	recorder, err := record.New(p, record.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s, err := node.NewStepper(t.Context(), p, nil, recorder)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"|log.nearest=none|", "|log.nearest.speed=unknown|"} {
		until := sim.Time(sim.Duration(5+5*i) * sim.Second)
		for now, _ := s.Now(); now < until; now, _ = s.Now() {
			if _, err := s.Run(until, nil); err != nil {
				t.Fatal(err)
			}
		}
		a, err := s.Look(node.Question{Entity: 1})
		if err != nil {
			t.Fatal(err)
		}
		got := "|"
		for _, f := range a.Entity.State {
			got += f.Name + "=" + f.Value + "|"
		}
		if !strings.Contains(got, want) || !strings.Contains(got, "|limit=infinite|") ||
			strings.Contains(got, "NaN") || strings.Contains(got, "Inf") {
			t.Errorf("at %v: got %s, want %s, an infinite limit, and no NaN or Inf", until, got, want)
		}
	}
}
