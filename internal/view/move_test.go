package view

import (
	"context"
	"testing"

	"github.com/simnode/simnode/sim"
)

//simnode:race
func TestInterruptedStepLeavesTheViewWhereItWas(t *testing.T) {
	const from = sim.Time(3 * sim.Second)
	for _, c := range []Command{{}, {Count: -1}, {By: "1ms", Count: -1}} {
		b := watch(t, example("phold", shipped()["phold"]), 1)
		// This leaves a replay at the start, from which the step has to catch up.
		b.do(Command{Action: "step"})
		b.goTo(from)
		step := must(b.stepOrder(c, must(b.program())(t)))(t)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		err := step(ctx)
		if s := must(b.State(t.Context()))(t); err == nil || s.Replay || s.Now != moment(from) {
			t.Errorf("%+v: %v, at %+v", c, err, s)
		}
	}
}

//simnode:race
func TestContinuePlaysOnFromThePastAndResumeSkipsIt(t *testing.T) {
	for action, want := range map[string]sim.Time{"continue": second(90), "resume": second(10)} {
		b := watch(t, walkers(nil), 2)
		b.goTo(second(90))
		b.goTo(second(10))
		past := b.shownReplay()
		s := b.do(Command{Action: action})
		if replayed, _ := past.now(); replayed != want || s.Phase != Ended || s.Replay {
			t.Errorf("%s replays up to %v and leads to %+v, want %v and the end of the run", action, replayed, s, want)
		}
	}
}

func TestSeriesAreUnfinishedUntilTheEnd(t *testing.T) {
	b := watch(t, example("grid-fault", shipped()["grid-fault"]), 1)
	for _, at := range []sim.Time{1, b.prog.End / 2, b.prog.End - 1, b.prog.End} {
		b.goTo(at)
		if got := ask[Series](b, "series", "").Unfinished; got != (at < b.prog.End) {
			t.Errorf("at %v, unfinished is %v", at, got)
		}
	}
}
