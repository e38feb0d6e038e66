package lockstep

import (
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// finished is a run that was complete when it was resumed. Only its summary is left.
type finished struct {
	description *participant.Description
	summary     *summary.Summary
}

func (f finished) describe() *participant.Description { return f.description }

func (f finished) status() (now sim.Time, over bool) { return f.summary.End, true }

func (f finished) send([]participant.Input) error { return endedAt(f.summary.End) }

func (finished) advance(sim.Time) error { return nil }

func (finished) read(*node.ReadQuestion) (*node.Readings, error) {
	return nil, usage.Errorf("the run had finished before it was resumed, and has only its results: " +
		"pass a different data= to run it again")
}

func (finished) subscribe(*subscription) error { return nil }

func (f finished) outcome() (*outcome, error) { return outcomeOf(f.summary), nil }

func (f finished) results() (results, error) { return resultsOf(f.summary), nil }

func (finished) close(bool) error { return nil }

func endedAt(t sim.Time) error {
	return refusal{"the run has ended at " + t.String() + ", and accepts no more inputs"}
}

func outcomeOf(s *summary.Summary) *outcome {
	return &outcome{Seed: s.Seed, Events: s.Events, Dropped: s.Dropped, Digest: s.Digest}
}
