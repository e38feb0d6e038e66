package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestStopEndsARunWithLookaheadZeroAfterItsInstant(t *testing.T) {
	c := caseOf(t, `
end: 10000 s
lookahead: 0
templates:
  judge: {rules: [{at: 3 s, do: stop()}]}
  clock: {rules: [{every: 1 s, do: count(ticks)}]}
platforms: [{template: judge}, {template: clock}]
`)
	r := c.Run()
	r.Expect("ticks", 3, 0)
	if want := sim.Time(3*sim.Second + 1); r.Final.End != want {
		t.Errorf("the run ended at %v, want %v", r.Final.End, want)
	}
}
