package queues

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func TestAReviewOfABacklogLeavesNothingForTheNextToTest(t *testing.T) {
	probe := platform.DefinePart(platform.About{Name: "probe"}, func(s *platform.Slot, _ *struct{}) {
		all := platform.Shared[dispatching](s)
		platform.Attribute(s, "profiles", "", "", func(p *platform.Platform) int {
			return len(all.desks[0].sieve(p).profiles)
		})
		platform.Attribute(s, "untested", "", "", func(p *platform.Platform) (pairs int) {
			d := all.desks[0]
			for _, f := range d.sieve(p).free {
				pairs += len(f.open) + len(d.line.jobs(p)) - d.line.list.after(d.line.jobs(p), f.through)
			}
			return pairs
		})
	})
	model := platform.NewModel(sim.Model{Name: "platforms"}, DispatcherPart(), ResponderPart(), probe)
	r := platformtest.New(t, model, `
end: 21 s
areas: {town: {centre: [0 km, 0 km], radius: 3 km}}
messages: {job: {at: position}}
templates:
  office:
    parts:
      desk: {is: dispatcher, task: job, cost: 0 if it.distance < 1 mm else inf}
      probe: {is: probe}
    rules:
      - {every: 1 s, do: desk.add(job(anywhere(town)))}
      - {at: 20.5 s, do: "count(profiles, probe.profiles); count(untested, probe.untested)"}
  van: {parts: {crew: {is: responder, task: job}}}
platforms: [{template: office}, {template: van, count: 8, in: town}]
`).Run()
	r.Expect("profiles", 8, 0)
	r.Expect("untested", 0, 0)
}
