package crowd

import (
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// survey measures the series. The order parameter needs a sum over people at one instant, so one
// entity adds it up.
type survey struct {
	observer          sim.EntityID
	answer            sim.Event[tally]
	order, neighbours sim.Sample
}

// tally is a sum over some people.
type tally struct {
	People, Neighbours int64
	Heading            heading
}

func (t *tally) add(o tally) {
	*t = tally{t.People + o.People, t.Neighbours + o.Neighbours, t.Heading.plus(o.Heading)}
}

// order is the length of the mean heading.
func (t *tally) order() float64 { return fp.Norm(t.Heading.X, t.Heading.Y) / float64(t.People) }

func newSurvey(b *sim.Builder) *survey {
	kind := sim.DefineKind[tally](b, "observer", "adds up the answers of the surveyed people")
	sim.Draw(kind, sim.Style[tally]{Internal: true})
	s := &survey{
		observer:   sim.Add(kind, sim.Vec{}, tally{}),
		answer:     sim.DefineEvent[tally](b, "answer", sim.Interaction),
		order:      sim.DefineSample(b, "order", "", "length of the mean heading of the surveyed people: 1 if all walk the same way"),
		neighbours: sim.DefineSample(b, "neighbours", "people", "mean number of neighbours of the surveyed people"),
	}
	count := sim.DefineEvent[sim.None](b, "count", sim.Statistics)
	sim.Handle(kind, s.answer, func(c *sim.Context, t *tally, answer tally) {
		if t.People == 0 {
			count.Schedule(c, 0, sim.None{})
		}
		t.add(answer)
	})
	sim.Handle(kind, count, func(c *sim.Context, t *tally, _ sim.None) {
		s.order.Observe(c, t.order())
		s.neighbours.Observe(c, float64(t.Neighbours)/float64(t.People))
		*t = tally{}
	})
	return s
}

func (s *survey) send(c *sim.Context, h heading, neighbours int) {
	s.answer.Send(c, s.observer, step, tally{1, int64(neighbours), h})
}

func (w *crowd) results(f *sim.Final) (map[string]any, error) {
	f.LaterWarmUp("params.warmup", sim.Time(w.Warmup))
	f.WholeRun() // the states give only the order at the end
	var all tally
	sim.Each(f, w.kind, func(_ sim.EntityID, s *person) { all.add(tally{People: 1, Heading: s.Heading}) })
	results := map[string]any{"people": all.People, "in_groups": w.members(), "final_order": all.order(), "order": nil, "neighbours": nil}
	if order := w.survey.order.Of(f); order.Count > 0 {
		results["order"], results["neighbours"] = order.Mean, w.survey.neighbours.Of(f).Mean
	}
	return results, nil
}
