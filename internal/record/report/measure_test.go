package report

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

func TestASeriesIsShownInTheUnitOfItsAnswerOrOfItsValues(t *testing.T) {
	const sample, gauge, counter = sim.SampleSeries, sim.GaugeSeries, sim.CounterSeries
	for _, c := range []struct {
		kind             sim.SeriesKind
		unit, answerUnit string
		run              sim.Duration // of two bins
		value            float64
		title            string
		shown            float64
	}{
		{sample, "s", "h", sim.Day, 324000, "Queue, mean (h)", 90},
		{sample, "s", "", sim.Day, 324000, "Queue, mean (d)", 3.75},
		{sample, "s", "", sim.Day, 40, "Queue, mean (s)", 40},
		{sample, "s", "", sim.Day, 0.002, "Queue, mean (ms)", 2},
		{sample, "s", "km", sim.Day, 40, "Queue, mean (s)", 40},
		{sample, "", "%", sim.Day, 0.25, "Queue (%)", 25},
		{gauge, "m/s", "km/h", sim.Day, 10, "Queue (km/h)", 36},
		{gauge, "W", "", sim.Day, 5e7, "Queue (MW)", 50},
		{gauge, "1", "", sim.Day, 3, "Queue", 3},
		{gauge, "queue", "", sim.Day, 3, "Queue", 3},
		{counter, "", "", sim.Day, 24, "Queue (per hour)", 2},
		{counter, "ships", "", 10 * sim.Day, 20, "Queue (ships per day)", 4},
		{counter, "", "1/h", 10 * sim.Day, 240, "Queue (per hour)", 2},
		{counter, "kg", "t", 3650 * sim.Day, 5000, "Queue (t per year)", 1},
		{counter, "pallets", "1/d", 10 * sim.Hour, 10, "Queue (pallets per 5 h)", 10},
		{counter, "", "1/d", 60 * sim.Hour, 20, "Queue (per 30 h)", 20},
		{counter, "", "", 10 * sim.Minute, 70, "Queue (per 5 min)", 70},
		{counter, "", "1/d", 2 * sim.Hour, 70, "Queue (per hour)", 70},
		{counter, "", "", 400 * sim.Millisecond, 70, "Queue (per 200 ms)", 70},
		{counter, "", "", 650 * sim.Second, 70, "Queue (running total)", 70},
		{counter, "ships", "", 10 * sim.Minute, 7, "Queue (ships, running total)", 7},
		{gauge, "m", "", sim.Day, 191859, "Queue (km)", 191.859},
		{sim.TableSeries, "", "", sim.Minute, 60, "Queue (per second)", 2},
	} {
		s := Series{Kind: c.kind, Unit: c.unit, AnswerUnit: titles.Unit(c.answerUnit)}
		s.Stats = sim.Stats{Mean: c.value, Bins: []float64{c.value, math.NaN()}}
		d := period{end: sim.Time(c.run)}
		m := measureOf(d, s)
		if title, shown := m.title("Queue"), m.bins(s, d)[0]; title != c.title || math.Abs(shown/c.shown-1) > 1e-12 {
			t.Errorf("%+v: the axis is %q, and the value %g", c, title, shown)
		}
	}
}

func TestARunningTotalIncludesWhatWasCountedAtTheStart(t *testing.T) {
	s := Series{Kind: sim.CounterSeries, Stats: sim.Stats{Bins: make([]float64, 288)}}
	s.Stats.Bins[0], s.Stats.Bins[200], s.Stats.Bins[205] = 5, 1, 2
	v := view{Report: Report{End: sim.Time(sim.Day)}}
	e := v.excerptOf(s)
	totals := measureOf(e.period, e.series[0]).bins(e.series[0], e.period)
	if totals[0] != 5 || totals[len(totals)-1] != 8 {
		t.Errorf("the total goes from %g to %g, want 5 to 8", totals[0], totals[len(totals)-1])
	}
}

func TestARunningTotalLeavesOutTheWarmUp(t *testing.T) {
	d := period{warmUp: sim.Time(2 * sim.Hour), end: sim.Time(4 * sim.Hour)}
	if got := runningTotals([]float64{1, 2, 3, 4}, d); !slices.Equal(got, []float64{0, 0, 3, 7}) {
		t.Errorf("the totals are %v", got)
	}
}

func TestTimesHaveTheUnitOfTheirMeanUnlessThePeakIsFarAbove(t *testing.T) {
	for peak, want := range map[float64]string{8000: "min", 300_000: "d"} {
		if got, _ := suitableUnit("s", peak, 200); got != want {
			t.Errorf("times of up to %g s with a mean of 200 s are in %s, want %s", peak, got, want)
		}
	}
}

func TestOnlyASampleOfNoughtsAndOnesIsAShareByItself(t *testing.T) {
	for want, stats := range map[string]sim.Stats{
		"%": {Count: 4, Max: 1, Mean: 0.25, Variance: 0.25}, // 0, 0, 0, 1
		"":  {Count: 3, Max: 1, Mean: 0.5, Variance: 0.25},  // 0, 0.5, 1
	} {
		if m := measureOf(period{}, Series{Kind: sim.SampleSeries, Stats: stats}); m.unit != want {
			t.Errorf("%+v is shown in %q", stats, m.unit)
		}
	}
}

func TestTheTitleOfASeriesCanMakeItAShareOrASum(t *testing.T) {
	for name, want := range map[string]string{
		"Share lost":              "Share lost (%)",
		"Loss, summed over ships": "Loss, summed over ships",
		"Loss in summer":          "Loss in summer, mean",
	} {
		s := Series{Name: name, Kind: sim.SampleSeries, Stats: sim.Stats{Min: 0.1, Max: 0.3}}
		if got := measureOf(period{}, s).title(name); got != want {
			t.Errorf("the axis is %q, want %q", got, want)
		}
	}
}

func TestTablesHaveTheUnitsOfThePlots(t *testing.T) {
	late := sim.Stats{Count: 4, Sum: 1, Max: 1, Mean: 0.25, Variance: 0.25, Bins: []float64{0.5, 0}}
	page := write(t, Report{End: sim.Time(10 * sim.Day), Series: []Series{
		{Name: "late", Kind: sim.SampleSeries, Stats: late},
		{Name: "wait", Unit: "s", AnswerUnit: "h", Kind: sim.SampleSeries,
			Stats: sim.Stats{Count: 2, Sum: 10800, Mean: 5400, Variance: 3600 * 3600}},
		{Name: "left", Kind: sim.CounterSeries, Stats: sim.Stats{Count: 1},
			LongRun: sim.Interval{Mean: 5.0 / 86400, Low: 4.0 / 86400, High: 6.0 / 86400}},
	}})
	for _, want := range []string{
		">%</td><td>4</td><td>–</td><td>25</td><td>50</td>", ">late (%)<",
		">h</td><td>2</td><td>3</td><td>1.5</td><td>1</td>", ">per day</td><td>5.0",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestEventsAreNotScaledUpBeyondTheirBins(t *testing.T) {
	page := write(t, Report{End: sim.Time(sim.Second), Rate: []float64{20, 0}, Load: [][]float64{{4, 0}, {6, 0}},
		RegionEvents: []uint64{4, 6}})
	if n := strings.Count(page, "per simulated 500 ms"); n != 2 || strings.Contains(page, ">20<") {
		t.Errorf("%d plots count the events of a bin, want 2, and none with 20 of them", n)
	}
}

func TestAnAxisHasOneNotation(t *testing.T) {
	for want, ticks := range map[string][]tick{
		"0 5,000,000 10,000,000":  ticks(0, 1e7, 5e6),
		"0 5e+09 1.0e+10 1.5e+10": ticks(0, 1.5e10, 5e9),
		"0 5e-05 1.0e-04":         ticks(0, 1e-4, 5e-5),
		"0 0.0001 0.0002":         ticks(0, 2e-4, 1e-4),
		"1e-05 1e-04 1e-03 1e-02": logTicks(-5.1, -1.9),
		"0.5 1 2 5 10 20":         logTicks(-0.4, 1.4),
	} {
		var labels []string
		for _, tick := range ticks {
			labels = append(labels, tick.Label)
		}
		if got := strings.Join(labels, " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestASteadyCountIsPlottedForTheWholeRun(t *testing.T) {
	bins := append([]float64{0}, slices.Repeat([]float64{100}, 89)...)
	for kind, want := range map[sim.SeriesKind]int{sim.CounterSeries: 89, sim.GaugeSeries: 1} {
		if _, last := changesOf(Series{Kind: kind, Stats: sim.Stats{Bins: bins}}); last != want {
			t.Errorf("a %v last changes in bin %d, want %d", kind, last, want)
		}
	}
}

func TestACaptionSaysIfThePlotHidesPeaks(t *testing.T) {
	weekly := slices.Repeat([]float64{700, 0, 0, 0, 0, 0, 0}, 1000)
	for name, c := range map[string]struct {
		series Series
		says   bool
	}{
		"a brief level":      {Series{Kind: sim.GaugeSeries, Stats: sim.Stats{Max: 330, Bins: []float64{0, 112}}}, true},
		"a lasting level":    {Series{Kind: sim.GaugeSeries, Stats: sim.Stats{Max: 330, Bins: []float64{0, 320}}}, false},
		"each interval":      {Series{Kind: sim.CounterSeries, Stats: sim.Stats{Bins: weekly[:700]}}, false},
		"averaged intervals": {Series{Kind: sim.CounterSeries, Stats: sim.Stats{Bins: weekly}}, true},
	} {
		if caption := captionOf(c.series); (caption != "") != c.says {
			t.Errorf("%s: the caption is %q", name, caption)
		}
	}
}
