package selection

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// study is a choice among generated numbers whose true means are known.
type study struct {
	name         string
	goal         Goal
	alternatives int
	// objective and limited draw a value of an alternative. luck is shared by all alternatives.
	objective, limited func(r *rand.Rand, a int, luck float64) float64
	// isExact is that of the objective, and whole that of both outputs.
	isExact bool
	whole   float64
	// right lists the right choices, in which -1 is none.
	right []int
}

// stalled is the result of a choice that has undecided alternatives, but asks for no observations.
const stalled = -2

// play returns the alternative that was chosen, -1 or stalled, and the number of observations.
func (s study) play(r *rand.Rand) (chosen, observations int) {
	const firstStage = 6
	s.goal.Confidence = 0.95
	s.goal.MostAttempts = math.MaxInt
	p := New(s.goal, s.alternatives)
	observed := make([]Observed, s.alternatives)
	for a := range observed {
		observed[a].Objective = Sample{IsExact: s.isExact, Whole: s.whole}
		observed[a].Limited = slices.Repeat([]Sample{{Whole: s.whole}}, len(s.goal.Limits))
	}
	var lucks []float64
	for open := p.Open(); len(open) > 0; open = p.Open() {
		from := observed[open[0]].Attempts
		for n := from; n < max(Next(from), firstStage); n++ {
			if n == len(lucks) {
				lucks = append(lucks, r.ExpFloat64())
			}
			luck := lucks[n]
			for _, a := range open {
				o := &observed[a]
				o.Attempts++
				o.Objective.Values = append(o.Objective.Values, s.objective(r, a, luck))
				for i := range o.Limited {
					o.Limited[i].Values = append(o.Limited[i].Values, s.limited(r, a, luck))
				}
			}
			observations += len(open)
		}
		p.Judge(observed)
	}
	for a := range s.alternatives {
		if p.Verdict(a).Status == Chosen {
			return a, observations
		}
	}
	if len(p.Undecided()) > 0 {
		return stalled, observations
	}
	return -1, observations
}

// unless returns 0 for the alternative that is excepted, and x for all others.
func unless(a, excepted int, x float64) float64 {
	if a == excepted {
		return 0
	}
	return x
}

func chance(r *rand.Rand, p float64) float64 { return math.Floor(r.Float64() + p) }

func price(_ *rand.Rand, a int, _ float64) float64 { return float64(a) }

// costOfSpares is 1,300 on average without a spare, through a rare loss, and 1,110 with one.
func costOfSpares(r *rand.Rand, spares int, _ float64) float64 {
	return 1000 + 10*r.NormFloat64() + 110*float64(spares) + unless(spares, 1, 6000*chance(r, 0.05))
}

// studies are hard: in most, each wrong alternative is wrong by exactly Within.
func studies() []study {
	return []study{
		{name: "two normal", goal: Goal{Within: 0.5}, alternatives: 2, right: []int{1},
			objective: func(r *rand.Rand, a int, _ float64) float64 { return r.NormFloat64() + unless(a, 1, 0.5) }},
		{name: "equal leaders", goal: Goal{Within: 0.5, Maximize: true}, alternatives: 10, right: []int{7, 8, 9},
			objective: func(r *rand.Rand, a int, luck float64) float64 {
				return luck + r.NormFloat64() - unless(min(a, 7), 7, 0.5)
			}},
		{name: "nearly equal leaders", goal: Goal{Within: 0.5}, alternatives: 10, right: []int{0, 1, 2, 3, 4},
			objective: func(r *rand.Rand, a int, _ float64) float64 { return r.NormFloat64() + 0.1*float64(min(a, 5)) }},
		{name: "exponential", goal: Goal{Within: 0.5}, alternatives: 10, right: []int{3},
			objective: func(r *rand.Rand, a int, _ float64) float64 { return r.ExpFloat64() * (1 + unless(a, 3, 0.5)) }},
		{name: "exponential against a constant", goal: Goal{Within: 0.3}, alternatives: 10, right: []int{3},
			objective: func(r *rand.Rand, a int, _ float64) float64 { return 0.7 + unless(a, 3, r.ExpFloat64()-0.7) }},
		{name: "the cheapest just misses", alternatives: 5, right: []int{1}, objective: price, isExact: true,
			goal:    Goal{Within: 0.5, Limits: []Limit{{Bound: 1, Within: 0.2}}},
			limited: func(_ *rand.Rand, a int, luck float64) float64 { return luck * (1.2 - unless(a, 0, 0.4)) }},
		{name: "all but the dearest just miss", alternatives: 10, right: []int{9}, objective: price, isExact: true,
			goal:    Goal{Within: 0.5, Limits: []Limit{{Bound: 0.75, Within: 0.25}}},
			limited: func(r *rand.Rand, a int, _ float64) float64 { return r.ExpFloat64() * (0.5 + unless(a, 9, 0.5)) }},
		{name: "all just miss", alternatives: 3, right: []int{-1}, objective: price, isExact: true,
			goal:    Goal{Within: 0.5, Limits: []Limit{{AtLeast: true, Bound: 0.3, Within: 0.3}}},
			limited: func(r *rand.Rand, _ int, _ float64) float64 { return r.NormFloat64() }},
		{name: "rare yes", goal: Goal{Within: 0.04}, alternatives: 2, right: []int{1}, whole: 1,
			objective: func(r *rand.Rand, a int, _ float64) float64 { return chance(r, 0.01+unless(a, 1, 0.04)) }},
		{name: "limit on a rare yes", alternatives: 2, right: []int{1}, objective: price, isExact: true, whole: 1,
			goal:    Goal{Within: 0.5, Limits: []Limit{{Bound: 0.03, Within: 0.02}}},
			limited: func(r *rand.Rand, a int, _ float64) float64 { return chance(r, 0.01+unless(a, 1, 0.04)) }},
		{name: "rare loss", goal: Goal{Within: 3}, alternatives: 2, right: []int{1},
			objective: func(r *rand.Rand, a int, luck float64) float64 { return 1 + unless(a, 1, chance(r, 0.02)*200*luck-1) }},
		{name: "rare loss on top of noise", goal: Goal{Within: 100}, alternatives: 2, right: []int{1}, objective: costOfSpares},
		{name: "limit on a rare loss on top of noise", alternatives: 2, right: []int{1}, objective: price, isExact: true,
			goal: Goal{Within: 0.5, Limits: []Limit{{Bound: 1150, Within: 40}}}, limited: costOfSpares},
		{name: "half without a value", goal: Goal{Within: 0.5}, alternatives: 3, right: []int{2},
			objective: func(r *rand.Rand, a int, _ float64) float64 {
				if r.IntN(2) == 0 {
					return math.NaN()
				}
				return r.NormFloat64() + unless(a, 2, 0.5)
			}},
	}
}

func TestChoiceKeepsItsGuarantee(t *testing.T) {
	trials := tier.Sizes(200, 400, 4000)
	for _, s := range studies() {
		r := rand.New(rand.NewPCG(1, 2))
		right, costs := 0, make([]int, trials)
		for i := range costs {
			var chosen int
			if chosen, costs[i] = s.play(r); slices.Contains(s.right, chosen) {
				right++
			}
			if chosen == stalled {
				t.Fatalf("%s: choice %d has stalled", s.name, i)
			}
		}
		slices.Sort(costs)
		share := 100 * float64(right) / float64(trials)
		t.Logf("%s: %.1f %% right, with a median of %d observations", s.name, share, costs[trials/2])
		if share < 95 {
			t.Errorf("%s: only %.1f %% of %d choices are right", s.name, share, trials)
		}
	}
}

// For 10 observations, a risk of 0.025 and a Within of 1, Kim and Nelson's formulas give
// η = (0.05^(-2/9) - 1) / 2 = 0.4729 and h² = 18 η = 8.513. With a variance of 4, the sum of the
// differences must then reach 8.513 * 4 / 2 - 10 / 2 = 12.03.
func TestTriangleIsThatOfKimAndNelson(t *testing.T) {
	for mean, want := range map[float64]bool{1.20: false, 1.21: true, -1.21: true} {
		w := walk{n: 10, mean: mean, variance: 4}
		if got := w.hasLeftTriangle(1, 0.025); got != want {
			t.Errorf("a mean of %g has left the triangle: %v", mean, got)
		}
	}
}

func TestExactValuesAreDecidedAtOnceAndEqualOnesLate(t *testing.T) {
	cost := func(_ *rand.Rand, a int, _ float64) float64 { return []float64{5, 3, 3, 3.001}[a] }
	s := study{goal: Goal{Within: 1}, alternatives: 4, objective: cost, isExact: true}
	r := rand.New(rand.NewPCG(1, 2))
	if chosen, n := s.play(r); chosen != 1 || n != 4*6 {
		t.Errorf("exact values: chose %d after %d observations", chosen, n)
	}
	s.isExact = false
	if chosen, n := s.play(r); chosen != 1 || n < 4*ampleEqualValues {
		t.Errorf("values that may differ rarely: chose %d after %d observations", chosen, n)
	}
}

func BenchmarkThousandEqualAlternatives(b *testing.B) {
	s := study{goal: Goal{Within: 0.5}, alternatives: 1000}
	s.objective = func(r *rand.Rand, _ int, _ float64) float64 { return r.NormFloat64() }
	for b.Loop() {
		_, n := s.play(rand.New(rand.NewPCG(1, 2)))
		b.ReportMetric(float64(n), "observations")
	}
}
