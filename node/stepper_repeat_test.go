package node_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// repeatToEnd runs a program in a Stepper that undoes and repeats its events.
func repeatToEnd(t *testing.T, p *sim.Program, sink sim.Sink) (*node.Outcome, error) {
	s, err := node.NewStepper(t.Context(), p, nil, sink)
	if err != nil {
		return nil, err
	}
	s.Repeat()
	for now, _ := s.Now(); now < s.End(); now, _ = s.Now() {
		if _, err := s.Run(sim.Never, nil); err != nil {
			return nil, err
		}
	}
	out := s.Outcome()
	out.Digest, err = s.Digest()
	return out, err
}

// Windows undo only a few of a run's events. Here nearly all are undone.
func TestRandomModelsRepeatTheirEvents(t *testing.T) {
	t.Parallel()
	withInputs := func(seed uint64) *recipe { return drawInputRecipe(t, seed) }
	draws := []func(uint64) *recipe{drawRecipe, drawLayeredRecipe, drawReachRecipe, drawGrowingRecipe, withInputs}
	answer := func(out *node.Outcome, sink *hashedTape) string {
		return fmt.Sprint(sink.hash, out.Digest, out.Events, out.Dropped, out.End, out.Warnings)
	}
	first, end := tier.CostlySeeds(100)
	for seed := first; seed < end; seed++ {
		p := draws[seed%uint64(len(draws))](seed)
		plain, repeated := new(hashedTape), new(hashedTape)
		want, err := node.Run(t.Context(), p.program(t), node.Options{Sink: plain, ChainLimit: chainLimit})
		if err != nil || p.program(t).Limits.Lookahead == 0 {
			continue // check repeats neither
		}
		got, err := repeatToEnd(t, p.program(t), repeated)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if answer(got, repeated) != answer(want, plain) {
			t.Fatalf("seed %d: %s\nwant %s", seed, answer(got, repeated), answer(want, plain))
		}
	}
}

func TestARepeatingStepperCallsEachHandlerTwice(t *testing.T) {
	for _, dense := range []func(int64) bool{always, never} {
		calls := uint64(0)
		setup := tickers(100, dense, func(*sim.Context, *int64) { calls++ })
		out, err := repeatToEnd(t, loadProgram(t, 5*sim.Second, setup), nil)
		if err != nil {
			t.Fatal(err)
		}
		if out.Events != 500 || calls < 2*out.Events { // a preempted time slice causes more
			t.Errorf("%d calls for %d events, want 1,000 for 500", calls, out.Events)
		}
	}
}
