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

func TestSeriesAreUnfinishedUntilTheEnd(t *testing.T) {
	b := watch(t, example("grid-fault", shipped()["grid-fault"]), 1)
	for _, at := range []sim.Time{1, b.prog.End / 2, b.prog.End - 1, b.prog.End} {
		b.goTo(at)
		if got := ask[Series](b, "series", "").Unfinished; got != (at < b.prog.End) {
			t.Errorf("at %v, unfinished is %v", at, got)
		}
	}
}
