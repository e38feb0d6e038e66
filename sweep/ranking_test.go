package sweep

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/summary"
)

// onTerminal returns the short summary, with single spaces between its words.
func onTerminal(t *testing.T, s *Summary) string {
	t.Helper()
	var b strings.Builder
	check(t, s.Print(&b, summary.Short))
	return strings.Join(strings.Fields(b.String()), " ")
}

func TestAlternativesAreRankedOnThePageAndATerminalButNotOnAPipe(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{3, 1}, [2]float64{1, 1})
	s.ShownUnits = s.chooseUnits()
	for _, text := range []string{openingOf(t, s), onTerminal(t, s)} {
		wantInOrder(t, text, "Wait, from highest to lowest",
			"doctors = 1 12.00 [11.50, 12.50] +6.00 [+5.50, +6.50] higher 2",
			"doctors = 2 6.00 [5.50, 6.50] baseline 0",
			"doctors = 3 4.00 [3.50, 4.50] -2.00 [-2.50, -1.50] lower 1", "Other answers")
	}
	wantInOrder(t, printed(t, s), "OUTPUT", "Differences from point 0", "Points that may be the best")
}

func TestARankingPlotsDifferencesOrElseMeans(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{1, 1})
	// The axis runs from 0 to 8 h, and the difference is 6 h.
	if got := *newPage(s).Ranking.Plot().Bars[0]; got != (rankingBar{"66.1%", "71.5%", "76.9%"}) {
		t.Errorf("the difference is drawn at %v", got)
	}
	s.Comparison = nil
	for _, o := range s.Points[1].Outputs {
		o.Difference = nil
	}
	// The axis runs from 4 to 14 h, and the mean is 12 h.
	if got := newPage(s).Ranking.Plot().Bars[0].Mean; got != "75.8%" {
		t.Errorf("the mean is drawn at %v", got)
	}
	wantInOrder(t, openingOf(t, s), "doctors = 1 12.00 [11.50, 12.50] 1", "--set sweep.baseline=0")
}

func TestAFetchedSummaryNamesItsAlternatives(t *testing.T) {
	s, _ := ran(t, diceSweep(t, "replications: 3, outputs: [x], vary: {params.mean: [1, 50]}"), Options{})
	data, err := summary.Encode(s)
	check(t, err)
	var fetched Summary
	check(t, json.Unmarshal(data, &fetched))
	wantInOrder(t, onTerminal(t, &fetched), "mean = 50", "mean = 1")
}

func TestABriefSummaryHasBothEndsOfALongRanking(t *testing.T) {
	d := madeUpDrive(t, "replications: 1, vary: {params.mean: {from: 1, to: 3000, step: 1}}")
	var texts []string
	for _, brief := range []bool{false, true} {
		d.Brief = brief
		s, err := d.Write(t.Context(), t.TempDir())
		check(t, err)
		s.declared.Asked = []string{"mixed"}
		texts = append(texts, onTerminal(t, s))
	}
	if texts[0] != texts[1] {
		t.Errorf("got %s, want %s", texts[1], texts[0])
	}
	wantInOrder(t, texts[1], "from highest to lowest", "… 2,990 more in points.csv")
}

func TestOnlyChosenPointsAreAlternatives(t *testing.T) {
	for design, want := range map[string]bool{"grid": true, "table": true, "sobol": false, morrisDesign: false} {
		s := staffing([2]float64{2, 1}, [2]float64{1, 1})
		s.Design = design
		if got := s.rank() != nil; got != want {
			t.Errorf("the design %s is ranked: %v", design, got)
		}
		s.Fit = &Fitted{}
		if s.rank() != nil {
			t.Errorf("a fit with the design %s is ranked", design)
		}
	}
}

func TestAWarningIsPrintedOnce(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{1, 1})
	line := warning.Mark(warning.NotFinite, "wait", "gaps in the wait")
	s.AddWarnings(line)
	for i := range s.Points {
		s.Points[i].Warned = 1
		s.Points[i].Warnings = []RunWarning{{Text: line, Runs: 1, Code: warning.NotFinite, Subject: "wait", CanBias: true}}
	}
	for _, text := range []string{pageWith(t, s), onTerminal(t, s)} {
		if n := strings.Count(text, "gaps in the wait"); n != 1 {
			t.Errorf("the warning is printed %d times in %s", n, text)
		}
	}
}

func TestADelayHasTheVerdictOfItsJointInterval(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{1, 1})
	d := &Delay{PerTrip: Estimate{Mean: 5, Interval: [2]Number{1, 9}}, Joint: [2]Number{-1, 11}}
	s.Comparison.Flows = []FlowComparison{{Point: 1, Delay: d}}
	wantInOrder(t, printed(t, s), "Trip times do not differ clearly")
}

func TestARankingSaysWhereOtherTripsArrive(t *testing.T) {
	s := &Summary{Comparison: &Comparison{Flows: []FlowComparison{
		{Point: 1, Delay: &Delay{Trips: 815, BaselineTrips: 1500}},
		{Point: 2, Delay: &Delay{Trips: 1499.5, BaselineTrips: 1500}},
		{Point: 3, Delay: &Delay{Trips: 1510, BaselineTrips: 1500}},
	}}}
	for point, want := range []string{"", "685 fewer trips arrive", "", "10 more trips arrive"} {
		if got := s.otherArrivals(point); got != want {
			t.Errorf("point %d has the remark %q, want %q", point, got, want)
		}
	}
}
