package movement

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// moverLog is what a probe has seen of the one mover of a run in one region.
type moverLog struct {
	mover *mover
	// legs holds each motion, and drawn the first figure.
	legs  []sim.Motion
	drawn []sim.Vec
	area  platform.Area
}

func runMoverProbe(t *testing.T, space, area, start, command string, onChange func(*mover, *platform.Platform)) *moverLog {
	t.Helper()
	log := &moverLog{}
	probe := platform.DefinePart(platform.About{Name: "probe"}, func(s *platform.Slot, set *struct{ Area platform.Area }) {
		log.mover, _ = platform.Find[*mover](s, platform.MoverRole, "")
		log.area = set.Area
		s.OnChange(func(p *platform.Platform) {
			if log.legs = append(log.legs, p.Motion()); log.drawn == nil {
				log.drawn = log.mover.figures(p)[0].Points
			}
			if onChange != nil {
				onChange(log.mover, p)
			}
		})
	})
	model := platform.NewModel(sim.Model{Name: "platforms"}, MoverPart(), probe)
	platformtest.New(t, model, fmt.Sprintf(`
end: 1000 h
space: %s
areas: {field: %s}
templates:
  drone:
    parts: {move: {is: mover, speed: 50 m/s}, probe: {is: probe, area: field}}
    rules: [{on: start, do: %q}]
platforms: [{template: drone, at: %s}]
`, space, area, command, start)).Run()
	return log
}

// passes reports whether one of the legs after the first comes within a distance of a position.
func (l *moverLog) passes(at sim.Vec, distance float64) bool {
	return slices.ContainsFunc(l.legs[1:], func(leg sim.Motion) bool {
		return l.mover.Space.NextWithin(leg, sim.At(at), distance, leg.Start) != sim.Never
	})
}

func TestASweepPassesWithinHalfASpacingOfEveryPoint(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	metres := func(x, y float64) string { return fmt.Sprintf("[%f m, %f m]", 19000+x, 500+y) }
	degrees := func(scale float64) func(x, y float64) string {
		return func(x, y float64) string {
			return fmt.Sprintf("{lat: %f deg, lon: %f deg}", 60+y*scale/111e3, math.Remainder(179.99+x*scale/55e3, 360))
		}
	}
	for _, c := range []struct {
		space    string
		position func(x, y float64) string
		scale    float64
	}{
		{"{kind: plane, max: [20 km, 20 km]}", metres, 1},
		{"{kind: torus, size: [20 km, 20 km]}", metres, 1},
		{"{kind: earth}", degrees(1), 1},
		{"{kind: earth}", degrees(50), 50},
	} {
		for round := range map[bool]int{true: 1, false: 8}[tier.IsReduced()] {
			corners := make([]string, 5+random.IntN(12))
			for i := range corners {
				sin, cos := math.Sincos((float64(i) + 0.9*random.Float64()) / float64(len(corners)) * 2 * math.Pi)
				radius := 500 + 9000*random.Float64()
				corners[i] = c.position(radius*sin, radius*cos)
			}
			spacing, direction := (300+2000*random.Float64())*c.scale, fmt.Sprintf(", direction=%f deg", 360*random.Float64())
			if round == 1 {
				direction = ""
			}
			log := runMoverProbe(t, c.space, "["+strings.Join(corners, ", ")+"]", c.position(3000, -2000),
				fmt.Sprintf("move.sweep(field, %f m%s)", spacing, direction), nil)
			w, points := log.mover.World, []sim.Vec{}
			ring := w.Outline(log.area)[0]
			for i, corner := range ring {
				side := w.Space().Toward(corner, ring[(i+1)%len(ring)], 1, 0)
				for k := range sim.Time(8) {
					points = append(points, w.Space().Position(side, side.Stop/8*k))
				}
			}
			for range 200 {
				x, y := (random.Float64()-0.5)*19000, (random.Float64()-0.5)*19000
				points = append(points, w.Ahead(ring[0], kinematics.VectorCourse(sim.Vec{X: x, Y: y}), math.Hypot(x, y)*c.scale))
			}
			for _, at := range points {
				if (w.Contains(log.area, at) || slices.Contains(ring, at)) && !log.passes(at, spacing/2*(1+1e-4)) {
					t.Fatalf("%s, spacing %g%s: %v of %s is not covered", c.space, spacing, direction, at, corners)
				}
			}
		}
	}
}

func TestASweepOfABoxTakesTheFewestTracksFromTheNearestCorner(t *testing.T) {
	log := runMoverProbe(t, "{kind: plane, max: [9 km, 9 km]}", "{west: 0 m, east: 4 km, south: 0 m, north: 2 km}", "[5 km, 3 km]",
		"move.sweep(field, 1 km)", nil)
	want := []sim.Vec{{X: 4000, Y: 1500}, {Y: 1500}, {Y: 500}, {X: 4000, Y: 500}}
	near := func(a, b sim.Vec) bool { return log.mover.Space.Distance(a, b) < 1e-6 }
	if !slices.EqualFunc(log.drawn, want, near) {
		t.Errorf("it draws %v, not %v", log.drawn, want)
	}
	// The last motion only puts the mover exactly at its end.
	legs := slices.DeleteFunc(slices.Clone(log.legs), func(m sim.Motion) bool { return m.Start == m.Stop })
	if !slices.EqualFunc(legs, want, func(leg sim.Motion, to sim.Vec) bool { return near(log.mover.Space.Position(leg, leg.Stop), to) }) {
		t.Errorf("its legs are %v", log.legs)
	}
}

func TestPatternsCoverAWholeTorus(t *testing.T) {
	for _, command := range []string{"move.sweep(everywhere, 1 km)", "move.sweep(everywhere, 1 km, 30 deg)", "move.square(point(9 km, 1 km), 1 km)"} {
		log := runMoverProbe(t, "{kind: torus, size: [10 km, 10 km]}", "{centre: [0 m, 0 m], radius: 1 m}", "[2 km, 3 km]", command, nil)
		for i := range 400 {
			if at := (sim.Vec{X: float64(i%20)*500 + 130, Y: float64(i/20)*500 + 170}); !log.passes(at, 500.001) {
				t.Fatalf("%s does not cover %v", command, at)
			}
		}
	}
}

func TestAMoverIsSmallAndSteersWithoutAllocating(t *testing.T) {
	if size := unsafe.Sizeof(moverState{}); size > 136 {
		t.Errorf("its state takes %d bytes", size)
	}
	measured := false
	runMoverProbe(t, "{kind: earth}", "{west: 0 deg, east: 1 deg, south: 0 deg, north: 1 deg}", "{lat: 2 deg, lon: 0 deg}",
		"move.sweep(field, 30 km, repeat=once)", func(m *mover, p *platform.Platform) {
			if measured {
				return
			}
			measured = true
			if n := testing.AllocsPerRun(10, func() {
				task := m.state.Of(p).Task
				m.plan(&task)
				m.steer(p)
			}); n > 0 {
				t.Errorf("%g allocations", n)
			}
		})
}
