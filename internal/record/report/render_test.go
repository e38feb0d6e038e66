package report

import (
	"fmt"
	"html"
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAPixelHasFiveSignificantDigits(t *testing.T) {
	pixels := []float64{0, -3.25, 9.99996, 99.9996, 999.996, 1234.56, math.Inf(1), math.NaN()}
	for i := range 40_000 { // Many of these lie halfway between two results.
		pixels = append(pixels, float64(i*51)/2000)
	}
	for _, pixel := range pixels {
		if got, want := string(appendPixel([]byte("H"), pixel)), fmt.Sprintf("H%.5g", pixel); got != want {
			t.Fatalf("%v is written as %s, want %s", pixel, got, want)
		}
	}
}

func TestAPlotHoldsOnlyWhatAPictureMay(t *testing.T) {
	const markup = `</text><script>"&'`
	line := Line{Values: []float64{1, math.NaN(), 3, 2}}
	svg, err := plotLine(line, sim.Time(sim.Hour), markup+"\x00\xff", true)
	if err != nil {
		t.Fatal(err)
	}
	chart := Chart{X: Axis{Names: []string{markup + "\x00\xff"}}, Curves: []Curve{{Marks: []Mark{{}}}}}
	for _, plot := range []string{string(svg), string(chart.Figure().SVG)} {
		if _, err := inline([]byte(plot)); err != nil || !strings.Contains(plot, html.EscapeString(markup)) {
			t.Errorf("%v in %s", err, plot)
		}
	}
}

func TestTheAllocationsOfALineDoNotGrowWithItsSteps(t *testing.T) {
	allocations := func(steps int) float64 {
		line := Line{Values: make([]float64, steps)}
		for i := 0; i < steps; i += 2 {
			line.Values[i] = math.NaN()
		}
		return testing.AllocsPerRun(10, func() { _, _ = plotLine(line, sim.Time(sim.Hour), "x", true) })
	}
	if few, many := allocations(2), allocations(maxSteps); many > few+maxSteps/10 {
		t.Errorf("%v allocations for 2 steps, and %v for %d", few, many, maxSteps)
	}
}
