package platforms_test

import (
	"fmt"
	"math"
	"runtime"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Walkers go from one random place to the next. Every second, each looks 100 m far, where it finds
// three others on average, and counts those within 30 m.
const walkersScenario = `
end: %v
space: {kind: plane, max: [%[2]g m, %[2]g m]}
templates:
  walker:
    vars: {close: 0}
    parts:
      move: {is: mover, speed: 10 m/s}
      eye: {is: sensor, range: 100 m, every: 1 s, first: "uniform(0 s, 1 s)"}
    rules:
      - {on: start, do: move.wander(everywhere)}
      - {on: eye.detected, if: it.distance < 30 m, do: close += 1}
platforms: [{template: walker, count: %[3]d, in: everywhere}]
`

const walkersEnd = 20 * sim.Second

func walkersSide(n int) float64 { return 100 * math.Sqrt(float64(n)) }

func walkersInYAML(t testing.TB, n int) *sim.Program {
	return platformtest.New(t, platforms.Model(), fmt.Sprintf(walkersScenario, walkersEnd, walkersSide(n), n)).Load().Program
}

// walkersInGo is the same model as a Go programmer would write it. Unlike the sensor, it does not
// keep whom it holds.
func walkersInGo(t testing.TB, n int) *sim.Program {
	type walker struct{ Close float64 }
	side := walkersSide(n)
	m := sim.Define(sim.Model{Name: "walkers"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: side, Y: side}}})
		b.SetLimits(sim.Limits{Lookahead: 100 * sim.Millisecond, Range: 100, Speed: 10.001})
		space, err := spatial.New(b.Space())
		walkers := sim.DefineKind[walker](b, "walker", "")
		arrive, scan := sim.DefineEvent[sim.None](b, "arrive", sim.Planned), sim.DefineEvent[sim.None](b, "scan", sim.Planned)
		anywhere := func(r *sim.Rand) sim.Vec { return sim.Vec{X: r.Uniform(0, side), Y: r.Uniform(0, side)} }
		wander := func(c *sim.Context, _ *walker, _ sim.None) {
			leg := space.Toward(c.Position(), anywhere(c.Rand()), 10, c.Now())
			c.Publish(leg)
			arrive.ScheduleAt(c, leg.Stop, sim.None{})
		}
		sim.OnStart(walkers, func(c *sim.Context, s *walker) {
			wander(c, s, sim.None{})
			scan.Schedule(c, sim.FromSeconds(c.Rand().Float64()), sim.None{})
		})
		sim.Handle(walkers, arrive, wander)
		sim.Handle(walkers, scan, func(c *sim.Context, s *walker, _ sim.None) {
			near := c.Near(100, walkers.Set())
			for i := range near {
				if near[i].Distance < 30 {
					s.Close++
				}
			}
			c.Again(sim.Second)
		})
		r := b.Stream("places")
		for range n {
			sim.Add(walkers, anywhere(r), walker{})
		}
		return err
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(walkersEnd))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// runWalkers returns the events per second of a run in one region, and the bytes that it holds at
// its end.
func runWalkers(t testing.TB, n int, program func(testing.TB, int) *sim.Program) (speed, bytes float64) {
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // the second empties the pools
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	before := heap()
	p, start := program(t, n), time.Now()
	out, err := node.Run(t.Context(), p, node.Options{Regions: 1, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	speed, bytes = float64(out.Events)/time.Since(start).Seconds(), heap()-before
	runtime.KeepAlive(out)
	return speed, bytes
}

// BenchmarkPlatformsAgainstGo reports the speed of 100,000 platforms with a mover, a sensor and a
// rule as a share of that of the same model in Go, and the bytes that each takes.
//
// The sensor scans every second and finds three others on average. Unlike the sensor, the model in
// Go does not keep its contacts. The live heap at the end is 914 bytes for each platform, against
// 445.
func BenchmarkPlatformsAgainstGo(b *testing.B) {
	n := 100_000
	if testing.Short() {
		n = 2000
	}
	var inGo, inYAML, bytesInGo, bytesInYAML float64
	for b.Loop() {
		var speed float64
		speed, bytesInGo = runWalkers(b, n, walkersInGo)
		inGo += speed
		speed, bytesInYAML = runWalkers(b, n, walkersInYAML)
		inYAML += speed
	}
	b.ReportMetric(inYAML/inGo, "of-Go")
	b.ReportMetric(inYAML/float64(b.N), "events/s")
	b.ReportMetric(bytesInYAML/float64(n), "B/platform")
	b.ReportMetric(bytesInGo/float64(n), "B/entity-in-Go")
}
