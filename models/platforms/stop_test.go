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

func TestStopEndsALongRunWithALookaheadAtOnce(t *testing.T) {
	const scenario = `
%s
templates:
  judge: {rules: [{at: 3 s, do: stop()}]}
  clock:
    parts: {move: {is: mover, speed: 1 m/s}, eye: {is: sensor, range: 5 m}}
    rules: [{every: 1 s, do: count(ticks)}, {on: start, do: move.head(0 deg)}, {on: eye.lost, do: count(lost)}]
platforms: [{template: judge}, {template: clock}]
`
	c := caseOf(t, scenario, "end: 1000 d")
	r := c.Run()
	r.Expect("ticks", 3, 0)
	r.Expect("lost", 0, 0)
	if want := sim.Time(3*sim.Second + 1); r.Final.End != want {
		t.Errorf("the run ended at %v, want %v", r.Final.End, want)
	}

	for keys, ticks := range map[string]float64{"end: 100 s": 3, "end: 10000 s\nlookahead: 1 s": 9} {
		parallel := caseOf(t, scenario, keys)
		parallel.Run(2).Expect("ticks", ticks, 0)
	}
}
