package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// BenchmarkScans compares a plain sensor with a part that only asks who is near: about 4 others.
func BenchmarkScans(b *testing.B) {
	bare := platform.DefinePart(platform.About{Name: "bare"}, func(s *platform.Slot, _ *struct{}) {
		var scan sim.Event[sim.None]
		again := func(p *platform.Platform) { scan.Schedule(p.Context(), sim.Second, sim.None{}) }
		scan = platform.DefineEvent(s, "scan", sim.Interaction, func(p *platform.Platform, _ sim.None) {
			again(p)
			p.Near(250, platform.Selection{})
		})
		platform.DefineSignal[platform.Contact](s, "found", "")
		s.Looks(250)
		s.OnStart(again)
	})
	for _, c := range [][2]string{{"near", "bare"}, {"sensor", "{is: sensor, range: 250 m, every: 1 s}"}} {
		b.Run(c[0], func(b *testing.B) {
			run := sensing(b, `
end: 100 s
space: {kind: torus, size: [20 km, 20 km]}
templates:
  walker:
    parts: {move: {is: rails, speed: 10 m/s}, eye: `+c[1]+`}
    rules: [{on: start, do: "move.head(uniform(0 deg, 360 deg))"}, {on: eye.found, do: count(found)}]
platforms: [{template: walker, count: 8000, in: everywhere}]
`, bare)
			b.ReportAllocs()
			for b.Loop() {
				run.Run()
			}
		})
	}
}
