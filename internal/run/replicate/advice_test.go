package replicate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// shop counts x each minute. Its further rules are filled in.
const shop = `{model: platforms, end: 3 h, params: {x: 1, later: 1}, platforms: [{template: shop}],
  templates: {shop: {vars: {x: params.x}, rules: [{every: 1 min, do: "count(faults, x)"}, %s]}}}`

func TestTheRuleThatARefusedForkAdvisesWorks(t *testing.T) {
	plain := newStudy(t, fmt.Sprintf(shop, ""))
	from := plain.snapshot(sim.Hour)
	refusal := fmt.Sprint(from.Check(plain.with("params.x=2").setup()))
	_, advice, _ := strings.Cut(refusal, "repeat the original run with a rule")
	_, rule, _ := strings.Cut(advice, "{")
	rule, _, found := strings.Cut(rule, "}")
	if !found {
		t.Fatalf("no rule is advised: %s", refusal)
	}
	prepared := newStudy(t, fmt.Sprintf(shop, "{"+rule+"}"))
	r, err := prepared.with("params.later=2").fork(prepared.snapshot(sim.Hour))
	check(t, err)
	wantAbout(t, faults(r), 120+2*59, 1) // the rules of 2 h are simultaneous
}

func TestAForkSaysThatItCannotAddOrRemoveATimer(t *testing.T) {
	plain := newStudy(t, fmt.Sprintf(shop, ""))
	for _, timer := range []string{"at: 2 h", "at: 1 min", "every: 2 h", "every: exponential(2 h)"} {
		timed := newStudy(t, fmt.Sprintf(shop, "{"+timer+", do: x = 2}"))
		const want = "neither added nor removed after the start"
		wantError(t, plain.snapshot(sim.Hour).Check(timed.setup()), want)
		wantError(t, timed.snapshot(sim.Hour).Check(plain.setup()), want)
	}
}

func TestTheOtherAdviceOfRefusedForksWorks(t *testing.T) {
	const random = `{every: "uniform(1 h, 9 h)", do: x = 2}`
	const passed = "choose a later end or an earlier checkpoint"
	from := newStudy(t, fmt.Sprintf(shop, random)).snapshot(sim.Hour)
	fixed := newStudy(t, fmt.Sprintf(shop, "{every: 2 h, do: x = 2}"))
	wantError(t, from.Check(fixed.setup()), "can only become random, or change from one fixed")
	exponential := newStudy(t, fmt.Sprintf(shop, "{every: exponential(2 h), do: x = 2}"))
	check(t, from.Check(exponential.setup()))
	longer := newStudy(t, fmt.Sprintf(shop, "{every: 150 min, do: x = 2}"))
	check(t, fixed.snapshot(sim.Hour).Check(longer.setup()))

	short := fixed.with("end=30 min")
	wantError(t, fixed.snapshot(sim.Hour).Check(short.setup()), passed)
	check(t, fixed.snapshot(sim.Minute).Check(short.setup()))

	pumps := newStudy(t, "{model: pumps, params: {warmup: 30 s}}")
	later := pumps.with("params.warmup=90 s")
	wantError(t, pumps.snapshot(sim.Minute).Check(later.setup()), "choose an earlier checkpoint")
	check(t, pumps.snapshot(10*sim.Second).Check(later.setup()))
}
