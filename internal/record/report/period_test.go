package report

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/sim"
)

// busyIn returns a series of n bins, whose values change in [from, to) and are otherwise quiet.
func busyIn(kind sim.SeriesKind, n, from, to int, quiet float64) Series {
	bins := slices.Repeat([]float64{quiet}, n)
	for i := from; i < to; i++ {
		bins[i] = float64(1 + i%7)
	}
	return Series{Name: "trips", Kind: kind, Stats: sim.Stats{Count: 1, Bins: bins}}
}

func clockFrom(start string) spans.Clock { return spans.ClockOf(&sim.Program{Start: start}) }

// timeAxis returns the title and the labels of the time axis of a report's first series.
func timeAxis(r Report) string {
	v := &view{Report: r}
	axis := v.excerptOf(r.Series[0]).period.timeScale()
	var labels []string
	for _, t := range axis.ticks {
		labels = append(labels, t.Label)
	}
	return axis.title + ": " + strings.Join(labels, "|")
}

func TestPlotsShowTheTimeInWhichSomethingHappens(t *testing.T) {
	const hour, day = sim.Time(sim.Hour), sim.Time(sim.Day)
	nan := math.NaN()
	tenMornings := []sim.Iterations{{Count: 10, Period: 4 * sim.Hour}}
	for _, c := range []struct {
		report Report
		series Series
		want   string
	}{
		{Report{End: 100 * hour}, busyIn(sim.CounterSeries, 100, 0, 90, 0),
			"simulated time (d): 0|1|2|3|4"},
		{Report{End: 100 * hour}, busyIn(sim.GaugeSeries, 100, 0, 15, 0),
			"simulated time (h): 0|2|4|6|8|10|12|14|16"},
		{Report{End: 100 * hour}, busyIn(sim.SampleSeries, 100, 60, 75, nan),
			"simulated time (h): 58|60|62|64|66|68|70|72|74|76"},
		{Report{End: 40 * hour, Iterations: tenMornings, Clock: clockFrom("2025-03-04T07:00:00+02:00")},
			busyIn(sim.SampleSeries, 1152, 1037, 1140, nan),
			"time of day, Tue 4 Mar 2025: 07:00|07:30|08:00|08:30|09:00|09:30|10:00|10:30|11:00"},
		{Report{End: 40 * hour, Iterations: tenMornings}, busyIn(sim.GaugeSeries, 960, 912, 936, 0),
			"time of day: 02:00|02:10|02:20|02:30|02:40|02:50|03:00"},
		{Report{End: 40 * hour, Iterations: tenMornings}, busyIn(sim.SampleSeries, 960, 0, 200, nan),
			"simulated time (h): 0|6|12|18|24|30|36"}, // it was interrupted in the third
		{Report{End: day, Clock: clockFrom("2025-03-04T18:00:00Z")}, busyIn(sim.GaugeSeries, 24, 0, 24, 0),
			"time of day, Tue 4 Mar 2025: 18:00|21:00|5 Mar|03:00|06:00|09:00|12:00|15:00|18:00"},
		{Report{End: 28 * day, Clock: clockFrom("2025-03-04T00:00:00Z")}, busyIn(sim.GaugeSeries, 24, 0, 24, 0),
			"date, from Tue 4 Mar 2025: 10 Mar|17 Mar|24 Mar|31 Mar"},
		{Report{End: 365 * day, Clock: clockFrom("2025-03-04T00:00:00Z")}, busyIn(sim.GaugeSeries, 24, 0, 24, 0),
			"date: May 2025|Jul 2025|Sep 2025|Nov 2025|Jan 2026|Mar 2026"},
	} {
		c.report.Series = []Series{c.series}
		if got := timeAxis(c.report); got != c.want {
			t.Errorf("the axis is %q, want %q", got, c.want)
		}
	}
}

func TestConvergenceSkipsTheIterationsThatStayedEmpty(t *testing.T) {
	s := Series{Name: "time", Kind: sim.SampleSeries, Stats: sim.Stats{Count: 6}}
	for i := range 50 {
		s.Labels = append(s.Labels, Series{Name: strconv.Itoa(i + 1)})
	}
	for i, sum := range map[int]float64{0: 90, 1: 30, 49: 24} {
		s.Labels[i].Stats = sim.Stats{Count: 2, Sum: sum}
	}
	r := Report{End: sim.Time(50 * sim.Hour), WarmUp: sim.Time(49 * sim.Hour), Series: []Series{s},
		Iterations: []sim.Iterations{{Count: 50, Period: sim.Hour, Throughout: []string{"time"}}}}
	v := newView(r)
	c := v.chartByIteration(s, v.busyIterations())
	if !slices.Equal(c.X.Names, []string{"1", "2", "50"}) || c.Curves[0].Marks[2].Y != 12 {
		t.Errorf("the chart has the iterations %v and the marks %v", c.X.Names, c.Curves[0].Marks)
	}
	shown := unfolded(write(t, r))
	want := regexp.MustCompile(`are of the last iteration, unless they are marked. Iterations .* time`)
	if !want.MatchString(shown) {
		t.Errorf("the page shows %s", shown)
	}
}

func TestACountAtTheStartDoesNotOpenThePage(t *testing.T) {
	r := Report{End: sim.Time(sim.Hour), Series: []Series{busyIn(sim.CounterSeries, 288, 0, 1, 0)},
		Maps: []Map{{Title: "map", SVG: []byte("<svg></svg>"), Bare: true}}}
	if v := newView(r); v.Lead == nil || len(v.LeadPlots) > 0 {
		t.Error("the page should open with the map")
	}
}
