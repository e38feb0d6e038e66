package sweep

import (
	"html"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// staffing returns a sweep over the given numbers of doctors and nurses, whose wait is 12 hours
// divided by the number of doctors. The first point is the baseline.
func staffing(points ...[2]float64) *Summary {
	s := &Summary{
		Model: "m", Design: "grid", Confidence: 0.95, Runs: 10 * len(points), Comparison: &Comparison{},
		Outputs: []string{"aside", "late", "wait"}, declared: titles.Set{Units: map[string]string{"wait": "s"}},
		Factors: []scenario.Factor{{Path: "params.nurses", Numeric: true}, {Path: "params.doctors", Numeric: true}},
		Titles:  []sim.ResultTitle{{Result: "wait", Title: "Wait", Rank: 1}, {Result: "late", Title: "Late", Rank: 2}},
	}
	around := func(x, reach float64) Estimate {
		return Estimate{N: 10, Mean: Number(x), Interval: [2]Number{Number(x - reach), Number(x + reach)}}
	}
	for i, at := range points {
		doctors, nurses := at[0], at[1]
		p := Point{Point: i, N: 10, Values: []scenario.Value{{Number: nurses}, {Number: doctors}}}
		p.Outputs = map[string]*Output{
			"aside": {Estimate: around(nurses, 1), Max: 9},
			"late":  {Estimate: around(0.6/doctors, 0.05), Max: 1, Proportion: true},
			"wait":  {Estimate: around(43200/doctors, 1800), Max: 90000},
		}
		for name, o := range p.Outputs {
			if i > 0 {
				d := around(float64(o.Mean-s.Points[0].Outputs[name].Mean), float64(o.Interval[1]-o.Mean))
				o.Difference = &Difference{Estimate: d, Joint: d.Interval}
			}
		}
		s.Points = append(s.Points, p)
	}
	return s
}

// openingOf returns the text of the page before its folds.
func openingOf(t *testing.T, s *Summary) string {
	t.Helper()
	_, body, _ := strings.Cut(pageWith(t, s), "</header>")
	body, _, _ = strings.Cut(body, `<details class="fold"`)
	text := html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(body, " "))
	return strings.ReplaceAll(strings.Join(strings.Fields(text), " "), " ,", ",")
}

func wantInOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or out of order in %s", part, text)
		}
	}
}

func TestPageOpensWithAnswersPlotsAndVerdicts(t *testing.T) {
	s := staffing([2]float64{2, 1}, [2]float64{3, 1}, [2]float64{2, 2}, [2]float64{3, 2}, [2]float64{4, 1}, [2]float64{4, 2})
	s.Points[0].Warned = 3
	s.Points[4].Outputs["wait"].Difference.Margin = &Margin{Size: 14400, Within: true, Advice: "set gap to 1"}
	s.AddWarnings(warning.Mark(warning.UnusedInput, "", "unused"), warning.Mark(warning.NotFinite, "aside", "gaps aside"),
		warning.Mark(warning.NotFinite, "wait", "gaps in the wait"))
	wantInOrder(t, openingOf(t, s), "nurses = 1, doctors = 2 baseline",
		"nurses = 1, doctors = 3 4.00 [3.50, 4.50] lower -2.00 [-2.50, -1.50] 20.0",
		"nurses = 2, doctors = 2 6.00 [5.50, 6.50] no clear difference 0.00 [-0.50, +0.50]",
		"nurses = 1, doctors = 4 3.00 [2.50, 3.50] perhaps lower † -3.00 [-3.50, -2.50]",
		"The baseline has warnings", "† Wait: the remaining gaps could explain up to ±4 h: set gap to 1.",
		"Warning: gaps in the wait",
		"Wait, by doctors", "Wait (h)", "nurses = 1 nurses = 2", "Late, by doctors", "Late (%)",
		"Notices", "unused", "gaps aside")
	if got := s.Points[0].Outputs["wait"].Mean; got != 21600 {
		t.Errorf("the page has changed the summary's wait to %v", got)
	}
}

func TestPageJoinsNoUnrelatedPoints(t *testing.T) {
	var points [][2]float64
	for i := range 12 {
		points = append(points, [2]float64{float64(1 + i), float64(i * 5 % 12)})
	}
	s := staffing(points...)
	s.Design = "table"
	wantInOrder(t, openingOf(t, s), "Wait, by doctors", "vary from dot to dot")
}

func TestPageShowsSharesAsPercentages(t *testing.T) {
	between := func(low, high Number) *Output {
		return &Output{Estimate: Estimate{Mean: (low + high) / 2}, Min: low, Max: high}
	}
	s := &Summary{Points: []Point{{Outputs: map[string]*Output{
		"late.mean": between(0.1, 0.3), "late.min": between(0, 0), "late.max": between(1, 1), "late.sum": between(1, 3),
		"size.mean": between(0.1, 0.3), "size.min": between(0, 0), "size.max": between(1, 2), "size.sum": between(1, 3),
		"busy.mean": between(0.1, 0.3), "busy.min": between(0, 0), "busy.max": between(1, 1),
		"lost": between(0.1, 0.3), "price": between(0.1, 3),
	}}}}
	s.Outputs = slices.Sorted(maps.Keys(s.Points[0].Outputs))
	s.Titles = []sim.ResultTitle{{Result: "lost", Title: "Share lost"}, {Result: "price", Title: "Share price"}}
	for name, want := range map[string]string{"late.mean": "%", "size.mean": "", "busy.mean": "", "lost": "%", "price": ""} {
		if got := s.chooseUnits()[name].Unit; got != want {
			t.Errorf("%s is shown in %q, want %q", name, got, want)
		}
	}
}

func TestPageFindsAnswersWithoutTitles(t *testing.T) {
	s := madeUp(2, 0, "x", rising)
	s.Outputs = []string{"a.count", "a.mean", "b", "reached.0"}
	for _, name := range s.Outputs {
		for _, p := range s.Points {
			p.Outputs[name] = &Output{}
		}
	}
	s.Points[1].Outputs["b"].Mean = 1
	if got := newPage(s).answerNames; !slices.Equal(got, []string{"b", "a.mean"}) {
		t.Errorf("got %q, want the value that changes, and then the mean", got)
	}
	s.declared = titles.Set{Asked: []string{"a.count"}}
	if got := newPage(s).answerNames; !slices.Equal(got, s.declared.Asked) {
		t.Errorf("got %q, want the output that the sweep names", got)
	}
}

func TestWrapKeepsEveryCharacter(t *testing.T) {
	got, want := wrap("ab cd.é_fghijklm", 5), []string{"ab ", "cd.é_", "fghij", "klm"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPageWritesTimesAndRatesAsOneSaysThem(t *testing.T) {
	s := staffing([2]float64{30, 1}, [2]float64{300, 1}, [2]float64{130, 1}, [2]float64{7200, 1})
	s.Factors[1].Unit = "s"
	s.declared.Units["wait"] = "1/d"
	wantInOrder(t, openingOf(t, s), "Wait (per day)", "doctors = 30 s baseline 1,440", "doctors = 5 min",
		"doctors = 130 s", "doctors = 2 h", "doctors (h)")
}

func TestPageMentionsNamedResultsWithoutAColumn(t *testing.T) {
	s := madeUp(2, 0, "x", rising)
	s.Outputs = strings.Fields("a b c d e f g h i j k l m unnamed")
	s.declared.Own = s.Outputs[:13]
	for _, name := range s.Outputs {
		for _, p := range s.Points {
			p.Outputs[name] = &Output{}
		}
	}
	wantInOrder(t, openingOf(t, s), "k l x = ", "under “Outputs”: m.")
}

func TestParallelLabelsAreWrappedAndKeptApart(t *testing.T) {
	got := placeLabels(map[int]string{0: "first value", 20: "hidden", 120: "mid", 240: "last value"}, 6, false)
	want := map[int]string{-6: "first ", 10: "value", 124: "mid", 255: "last ", 271: "value"}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
