package forecast

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

func near(got, want, tolerance float64) bool { return math.Abs(got-want) <= tolerance*want }

func second(n int) sim.Time { return sim.Time(sim.Second) * sim.Time(n) }

// period has the given events per second, each of which takes a microsecond, and a lookahead of a
// second.
func period(from, to int, rate uint64) Period {
	events := rate * uint64(to-from)
	return Period{From: second(from), To: second(to), Events: events, Handlers: time.Duration(events) * time.Microsecond, Windows: float64(to - from)}
}

func TestWhatWasNotSampledIsLikeWhatIsNextToIt(t *testing.T) {
	start := Period{Events: 5000, Handlers: 5 * time.Millisecond}
	for name, c := range map[string]struct {
		periods []Period
		want    float64
	}{
		"the whole run":                   {[]Period{start, period(0, 60, 1), period(60, 100, 10)}, 5000 + 60 + 400},
		"start events happen once":        {[]Period{start, period(0, 1, 10)}, 5000 + 1000},
		"the rest is like the later half": {[]Period{start, period(0, 5, 1), period(5, 8, 10), period(8, 10, 20)}, 5000 + 75 + 90*14},
		"a short rest is like the end":    {[]Period{start, period(0, 90, 1), period(90, 95, 10)}, 5000 + 90 + 100},
		"a gap is like both its sides":    {[]Period{start, period(0, 10, 1), period(90, 100, 3)}, 5000 + 50 + 150},
	} {
		s := Sample{End: second(100), Periods: c.periods}
		events, perLookahead := s.Events()
		took := s.Time(Layout{1, 1, 1}, choice.Usual(time.Second)).Total()
		if !near(events, c.want, 1e-9) || !near(perLookahead, c.want/100, 1e-9) || !near(took, c.want/1e6, 1e-9) {
			t.Errorf("%s: %v events, %v per lookahead, %v s; want %v events", name, events, perLookahead, took, c.want)
		}
	}
}

func TestGrowthComparesTheLastTwoThirds(t *testing.T) {
	s := Sample{Periods: []Period{{}, period(0, 1, 100), period(1, 3, 10), period(3, 4, 30)}}
	if got := s.Growth(); !near(got, 3, 1e-9) {
		t.Errorf("growth %v, want 3", got)
	}
	s.Periods = s.Periods[:2]
	if s.Growth() != 1 {
		t.Errorf("growth %v of a single period", s.Growth())
	}
}

func TestEachCostGoesIntoItsTerm(t *testing.T) {
	l := Layout{Nodes: 4, Workers: 2, Regions: 16}
	p := period(0, 100, 1e6)
	p.Publications = 8e6
	p.Observations = 8e6
	p.Rows = 16e6
	p.Published = 4e6 - 16*regionWeight
	p.Probes = 1000
	p.Divisions = map[Layout]Division{l: {Busiest: 0.125, Ghosts: 2, RemoteGhosts: 1, RemoteEvents: 0.08, CutEvery: 10 * sim.Second}}
	const us = time.Microsecond
	for _, c := range []struct {
		costs choice.Costs
		want  Time
	}{
		{choice.Costs{Meeting: us}, Time{}},
		{choice.Costs{Latency: 1000 * us}, Time{Waiting: 0.05, Cuts: 0.005 * cutMessages}},
		{choice.Costs{Message: 1000 * us}, Time{Waiting: 0.1, Cuts: 0.01 * cutMessages}},
		{choice.Costs{Report: 1000 * us}, Time{Waiting: 0.3, Cuts: 0.04 * cutMessages}},
		{choice.Costs{Item: us}, Time{Messages: 2}},
		{choice.Costs{Decode: us}, Time{Recording: 4}},
		{choice.Costs{Ghost: us}, Time{Ghosts: 2}},
		{choice.Costs{Survey: us}, Time{Cuts: 10}},
		{choice.Costs{Survey: us, ParallelCuts: 0.5}, Time{Cuts: 7.5}},
		{choice.Costs{Lock: 1000 * us}, Time{Lock: 0.2}},
		{choice.Costs{Slice: 1000 * us}, Time{Handlers: 0.2}},
		{choice.Costs{Merge: us}, Time{Recording: 4}},
		{choice.Costs{Row: us / 2}, Time{Recording: 1}},
		{choice.Costs{Crowding: 0.2}, Time{Handlers: 2.5}},
	} {
		got := p.time(l, c.costs)
		c.want.Handlers += 12.5
		c.want.Imbalance = got.Imbalance
		for i, term := range got.Terms() {
			if !near(*term.Seconds, *c.want.Terms()[i].Seconds, 1e-9) || got.Imbalance > 0.1 {
				t.Errorf("%+v: %+v, want %+v", c.costs, got, c.want)
				break
			}
		}
	}
	p.Recording = 160 * time.Second
	if got := p.time(l, choice.Costs{}).Total(); !near(got, 160, 1e-9) {
		t.Errorf("%v s, although the recorder takes 160", got)
	}
}

func TestWorkThatCannotBeDividedGainsNothing(t *testing.T) {
	l := Layout{Nodes: 1, Workers: 8, Regions: 16}
	sparse, lopsided := period(0, 1e6, 1), period(0, 1, 1e6)
	lopsided.Probes = 1e6
	lopsided.Divisions = map[Layout]Division{l: {Busiest: 1}}
	for _, p := range []Period{sparse, lopsided} {
		if got := p.time(l, choice.Costs{}).Total(); !near(got, 1, 0.01) {
			t.Errorf("%v s for 1 s of %+v", got, p)
		}
	}
}

func TestTwoOfFewProbesOnOneOfManyWorkersAreChance(t *testing.T) {
	l := Layout{Nodes: 16, Workers: 16, Regions: 256}
	p := period(0, 1, 1e7)
	p.Probes = 30
	p.Divisions = map[Layout]Division{l: {Busiest: 2.0 / 30}}
	if got := p.time(l, choice.Costs{}); got.Imbalance > got.Handlers/10 {
		t.Errorf("%+v, want hardly any imbalance", got)
	}
}

func TestWorkersShareTheValuesThatTheySum(t *testing.T) {
	p := period(0, 1, 1e6)
	p.Recording = time.Second
	p.Observations = 1e6
	p.Summed = 1e6
	for _, l := range []Layout{{Nodes: 1, Workers: 16, Regions: 32}, {Nodes: 4, Workers: 4, Regions: 32}} {
		if got := p.time(l, choice.Costs{}); !near(got.Total(), 2.0/16, 0.02) {
			t.Errorf("%+v: %+v, want a sixteenth of 2 s", l, got)
		}
	}
}

func TestALongerLookaheadBetweenRegionsSavesExchanges(t *testing.T) {
	l, p := Layout{Nodes: 2, Workers: 1, Regions: 4}, period(0, 100, 1000)
	usual := p.time(l, choice.Usual(0)).Waiting
	p.Divisions = map[Layout]Division{l: {Lookahead: 10 * sim.Second}}
	if got := p.time(l, choice.Usual(0)).Waiting; !near(got, usual/10, 1e-9) {
		t.Errorf("waiting %v s, want a tenth of %v", got, usual)
	}
}

func TestBusiestAgreesWithDrawing(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, workers := range []int{2, 8, 64} {
		for _, n := range []int{1, 10, 100, 2000} {
			const draws = 200
			sum := 0
			for range draws {
				loads := make([]int, workers)
				for range n {
					loads[rng.IntN(workers)]++
				}
				sum += slices.Max(loads)
			}
			if got, want := busiest(float64(n), float64(workers)), float64(sum)/draws/float64(n); !near(got, want, 0.3) {
				t.Errorf("%d events, %d workers: share %.3f, drawn %.3f", n, workers, got, want)
			}
		}
	}
}

func TestMemoryDividesExceptForSetupAndGhosts(t *testing.T) {
	const gb = 1 << 30
	m := Memory{Empty: gb, Peak: 103 * gb, Undivided: 2 * gb}
	ten := Layout{Nodes: 10, Workers: 1, Regions: 20}
	s := Sample{Periods: []Period{{Entities: 100, Published: 50}}}
	if got := s.PerNode(Layout{1, 1, 1}, m); got != m.Peak {
		t.Errorf("one process: %d", got)
	}
	if got := s.PerNode(ten, m); got != (3+garbage*10)*gb+clusterBytes {
		t.Errorf("ten nodes: %d", got)
	}
	s.Periods[0].Divisions = map[Layout]Division{ten: {Ghosts: 2}}
	if got := s.PerNode(ten, m); got != (3+garbage*20)*gb+clusterBytes {
		t.Errorf("ten nodes with ghosts: %d", got)
	}
}

func TestTheSmallestLayoutNearTheBestIsRecommended(t *testing.T) {
	for want, times := range [][]float64{{8, 4, 2, 1}, {1000, 600, 450, 500}, {1000, 500, 250, 240}, {1000, 500, 250, 125}} {
		if got := Recommend(times); got != want {
			t.Errorf("%v: layout %d, want %d", times, got, want)
		}
	}
}

func TestSpeculationTakesWhatItsTrialTookForEachEvent(t *testing.T) {
	p := period(0, 10_000, 1000)
	s := Sample{End: 2 * p.To, Periods: []Period{p}}
	// The trial has a twentieth of the run.
	trial := &Trial{Layout: Layout{Nodes: 1, Workers: 8, Regions: 8}, Length: 1000 * sim.Second, Events: p.Events / 10, Rounds: 500}
	trial.Work.Times[parallel.Events] = 8 * time.Second
	trial.Computed.Times[parallel.Events] = 3 * time.Second
	trial.Computed.Times[parallel.Scheduler] = time.Second / 2
	trial.Computed.Times[parallel.Cuts] = time.Second / 4
	trial.Computed.Times[parallel.Setup] = time.Hour
	got, ok := s.SpeculativeTime(trial, choice.Costs{Round: 200 * time.Microsecond})
	want := Time{Handlers: 20, Imbalance: 40, Lock: 10, Cuts: 5, Waiting: 2}
	for i, term := range want.Terms() {
		if !ok || math.Abs(*got.Terms()[i].Seconds-*term.Seconds) > 1e-6 {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	}
}

func TestARunLikeItsTrialTakesWhatTheLedgerHasComputed(t *testing.T) {
	l := Layout{Nodes: 1, Workers: 64, Regions: 128}
	p := period(0, 10_000, 1000)
	p.Published, p.Observations = 1000, 1e6
	p.Divisions = map[Layout]Division{l: {CutEvery: 10 * sim.Second}}
	s := Sample{End: p.To, Periods: []Period{p}}
	// The trial has a tenth of the run.
	trial := &Trial{Layout: l, Length: 1000 * sim.Second, Events: 1e6, Cuts: 100}
	for stage, milliseconds := range map[parallel.Stage][2]time.Duration{
		parallel.Events:    {3000, 200},
		parallel.Scheduler: {500, 300},
		parallel.Cuts:      {1000, 100},
		parallel.Merging:   {320, 5},
	} {
		trial.Work.Times[stage] = milliseconds[0] * time.Millisecond
		trial.Computed.Times[stage] = milliseconds[1] * time.Millisecond
	}
	got := s.Time(l, s.Measured(choice.Usual(0), trial))
	for want, seconds := range map[float64]float64{2: got.inSlices(), 3: got.Lock, 1: got.Cuts, 0.05: got.Recording} {
		if !near(seconds, want, 0.01) {
			t.Errorf("got %v s for %v in %+v", seconds, want, got)
		}
	}
}
