package queues

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func TestAReviewOfABacklogTestsOnlyNewResponders(t *testing.T) {
	probe := platform.DefinePart(platform.About{Name: "probe"}, func(s *platform.Slot, _ *struct{}) {
		all := platform.Shared[dispatching](s)
		platform.Attribute(s, "fresh", "", "", func(p *platform.Platform) int {
			return len(all.desks[0].newSieve(p).fresh)
		})
		platform.Attribute(s, "known", "", "", func(p *platform.Platform) int {
			return len(all.desks[0].newSieve(p).known.tasks)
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
      - {at: 0.5 s, do: "count(before, probe.fresh)"}
      - {at: 20.5 s, do: "count(later, probe.fresh); count(tasks, probe.known)"}
  van: {parts: {crew: {is: responder, task: job}}}
platforms: [{template: office}, {template: van, count: 8, in: town}]
`).Run()
	r.Expect("before", 8, 0)
	r.Expect("later", 0, 0)
	r.Expect("tasks", 19, 0) // the first is passed over before there is a sieve
}
