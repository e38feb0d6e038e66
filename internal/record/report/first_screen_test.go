package report

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestRoundedNumbersDoNotPretendToBeRound(t *testing.T) {
	for v, want := range map[float64]string{
		72.3343: "72.3", 0.0139216: "0.0139", -1126.43: "-1,126", 1234567: "1,234,567", 0.5: "0.5",
		99.9712: "99.97", 0.99962: "0.9996", 59.9712: "59.97", 100.042: "100.04", 0.1 + 1e-12: "0.1",
		1.23456e-7: "1.23e-07", 0: "0", math.Inf(-1): "-Inf", math.NaN(): "–",
	} {
		if got := Rounded(v); got != want {
			t.Errorf("%v is printed %s, want %s", v, got, want)
		}
	}
}

// unfolded returns the text of a page that a reader sees without opening anything.
func unfolded(page string) string {
	var text strings.Builder
	var closed []bool
	inSummary := false
	_, body, _ := strings.Cut(page, "<body>")
	for _, token := range regexp.MustCompile(`<[^>]*>|[^<]+`).FindAllString(body, -1) {
		switch {
		case strings.HasPrefix(token, "<details"):
			closed = append(closed, !strings.Contains(token, " open"))
		case token == "</details>":
			closed = closed[:len(closed)-1]
		case strings.HasSuffix(token, "summary>"):
			inSummary = token == "<summary>"
		case token[0] == '<':
		case !slices.Contains(closed, true), inSummary && !slices.Contains(closed[:len(closed)-1], true):
			text.WriteString(token + " ")
		}
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

func TestThePageOpensWithWarningsAndResults(t *testing.T) {
	r := full()
	r.Pictures = nil
	r.Series = r.Series[3:] // its plot is flat
	r.Own = []Fact{{Name: "in_time", Value: "72.3 %", Doc: "Calls reached in time."}}
	r.WarmUp = sim.Time(2 * sim.Hour)
	for i := range 20 {
		r.Warnings = append(r.Warnings, fmt.Sprint("w", i))
	}
	page := write(t, r)
	check(t, page)
	const want = "A day Model airspace · Scenario us.yaml Warnings w0 w1 w2 w3 w4 w5 w6 w7 w8 and 11 more " +
		"in_time 72.3 % Calls reached in time. Statistics are collected from 2h, the end of the warm-up. " +
		"Results are rounded; summary.json has them at full precision. " +
		"Tables results and statistics in numbers " +
		"Plots over time how the series changed during the run The run seed, digest, speed and regions"
	if got := unfolded(page); got != want {
		t.Errorf("the page shows\n%s\nwant\n%s", got, want)
	}
	if !strings.Contains(page, ">w19<") {
		t.Error("the page lacks the last warning")
	}
}

func TestThePageOpensWithItsBestPictureAndPlots(t *testing.T) {
	drawing := []byte("<svg></svg>")
	r := full()
	r.Pictures = []sim.Picture{{Title: "picture-1", SVG: drawing}, {Title: "picture-2", SVG: drawing}}
	r.Maps = []Map{{Title: "map-1", SVG: drawing}, {Title: "map-2", SVG: drawing, Bare: true}}
	r.ModelPlots = []sim.Plot{{Title: "plot-1", Series: []string{"airborne"}}}
	r.Series[1].Doc = "plot-2"
	r.Series[2].Doc = "plot-3"
	r.Series[3].Doc = "plot-4"
	expect := func(want ...string) {
		t.Helper()
		page := write(t, r)
		got := regexp.MustCompile(`\w+-\d`).FindAllString(unfolded(page), -1)
		if !slices.Equal(got, want) {
			t.Errorf("the page shows %v, want %v", got, want)
		}
		for _, name := range append(want, "map-2", "plot-4") {
			if n := strings.Count(page, ">"+name+"<"); n != 1 {
				t.Errorf("the page has %s %d times, want once", name, n)
			}
		}
	}
	expect("picture-1", "plot-1")
	r.Pictures[0].SVG = []byte("<svg>")
	expect("picture-2", "plot-1")
	r.Pictures = nil
	expect("map-1", "plot-1")
	r.Series[0].Stats.Bins = []float64{7, math.NaN(), 7}
	expect("map-1", "plot-2", "plot-3")
	r.Series[1].Stats.Bins = []float64{0, 1, 0}
	expect("map-1", "plot-3")
	r.Maps = r.Maps[1:]
	expect("plot-3", "plot-2")
	for i := range r.Series {
		r.Series[i].Stats.Bins = []float64{7, 7}
	}
	expect("map-2")
}

func TestPlotsShadeTheWarmUp(t *testing.T) {
	r := full()
	r.ModelPlots = []sim.Plot{{Title: "Both", Series: []string{"airborne", "delay"}}}
	shade := regexp.MustCompile(`d="M([\d.]+),[\d.]+H([\d.]+)V[\d.]+H[\d.]+" fill="#8a8f98"`)
	if page := write(t, r); shade.MatchString(page) || strings.Contains(page, "warm-up") {
		t.Error("a run without a warm-up shows one")
	}
	width := func(warmUp sim.Duration) float64 {
		r.WarmUp = sim.Time(warmUp)
		found := shade.FindAllStringSubmatch(write(t, r), -1)
		if want := 1 + len(r.Series); len(found) != want {
			t.Fatalf("%d plots are shaded, want %d", len(found), want)
		}
		var left, right float64
		if _, err := fmt.Sscan(found[0][1]+" "+found[0][2], &left, &right); err != nil {
			t.Fatal(err)
		}
		return right - left
	}
	if share := width(6*sim.Hour) / width(sim.Day); math.Abs(share-0.25) > 1e-3 {
		t.Errorf("6 hours shade %g of a day, want 0.25", share)
	}
}
