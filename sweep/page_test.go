package sweep

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/scenario"
)

// madeUp returns a grid of a number by ten categories, in which every name and message begins with
// text.
func madeUp(points, outputs int, text string, mean func(point int) float64) *Summary {
	s := &Summary{
		Title: text, Scenario: text, Model: text, Design: "grid", Confidence: 0.95, Failed: 1,
		Warnings: []string{text}, Failures: []*Failure{{Reason: text, Command: text}},
		Factors: []scenario.Factor{{Path: text, Numeric: true, Log: true, Unit: text}, {Path: text + "kind"}},
	}
	for i := range outputs {
		s.Outputs = append(s.Outputs, fmt.Sprint(text, i))
	}
	for i := range points {
		x := Number(mean(i))
		o := &Output{Estimate: Estimate{N: 9, Mean: x, Interval: [2]Number{x - 1, x + 1}}, Min: x - 2, Max: x + 2}
		o.Histogram = stats.NewHistogram([]float64{float64(o.Min), float64(o.Max)}, maxBins)
		o.Convergence = []Estimate{o.Estimate}
		p := Point{Point: i, N: 9, Outputs: map[string]*Output{}, Values: []scenario.Value{{Number: float64(1 + i/10)}, {Text: fmt.Sprint(text, i%10)}}}
		for _, name := range s.Outputs {
			p.Outputs[name] = o
		}
		s.Points = append(s.Points, p)
	}
	return s
}

func rising(point int) float64 { return float64(point) }

func pageWith(t *testing.T, s *Summary, wanted ...string) string {
	t.Helper()
	data, err := s.Page()
	check(t, err)
	text := string(data)
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	for _, bad := range []string{"http:", "https:", "ZgotmplZ", "<img", "NaN,", ">NaN", "Inf,"} {
		if strings.Contains(text, bad) {
			t.Errorf("the page holds %q", bad)
		}
	}
	if len(text) >= 5_000_000 {
		t.Errorf("the page has %d bytes", len(text))
	}
	return text
}

func TestPageOfASweep(t *testing.T) {
	s, _ := ran(t, diceSweep(t, "on_error: skip, vary: {params.mean: [1, 2, 4], params.fault: [none, panic]}"), Options{})
	text := pageWith(t, s, "x, by mean", "x, by fault", "fault = panic", ">Distribution<", ">Convergence<",
		"<polyline", "=unlucky", fmt.Sprint("--seed ", s.Failures[0].Seed), "runs failed", "Every value of this output is 0.", "too few values")
	if text != pageWith(t, s) {
		t.Error("the same summary gives another page")
	}
	s, _ = ran(t, diceSweep(t, "replications: 5"), Options{})
	if text := pageWith(t, s, ">Distribution<", ">Convergence<"); strings.Contains(text, ">Response<") {
		t.Error("one point has a response")
	}
	pageWith(t, &Summary{})
}

func TestPageSaysWhatWasSetAndVaried(t *testing.T) {
	sets := []string{"params.fault=none", "sweep.replications=2"}
	s, _ := ran(t, diceSweep(t, "vary: {params.mean: [1, 2, 4]}", sets...), Options{})
	top, _, _ := strings.Cut(pageWith(t, s), "</header>")
	for text, want := range map[string]bool{
		`Set</td><th scope="row">params.fault</th><td>none<`:      true,
		`Varied</td><th scope="row">params.mean</th><td>1; 2; 4<`: true,
		"replications": false,
	} {
		if strings.Contains(top, text) != want {
			t.Errorf("the header has %q: %v", text, !want)
		}
	}
	pageWith(t, madeUp(200, 1, "x", rising), "<td>1 x to 20 x<", "<td>10 values<")
}

func TestPageKeepsTextAsText(t *testing.T) {
	pageWith(t, madeUp(20, 2, "\"></script><img>\x00\xff$", rising), "&lt;img&gt;")
}

func TestPageTakesAnyNumbers(t *testing.T) {
	values := []float64{math.NaN(), math.MaxFloat64, -math.MaxFloat64, math.Inf(1), 5e-324, 1}
	for i := range values {
		pageWith(t, madeUp(20, 1, "x", func(point int) float64 { return values[(i+point%2)%len(values)] }))
	}
}

func TestPageStaysSmall(t *testing.T) {
	tier.Full(t)
	pageWith(t, madeUp(100_000, 1, "x", rising), "of the 100,000 points", `<tr data-point="0">`, `<tr data-point="99999">`, "8 of 10,000 settings")
	pageWith(t, madeUp(200, 200, strings.Repeat("<", 100), rising), "Of 200 outputs", "<polyline")
}

func TestPageCurvesFollowLinkedFactors(t *testing.T) {
	factors := []factor{{at: []float64{2, 2, 1, 1}}, {at: []float64{5, 5, 6, 6}}, {at: []float64{0, 1, 0, 1}}}
	factors[0].findCurves(factors)
	if got, want := factors[0].curves, [][]int{{2, 0}, {3, 1}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
