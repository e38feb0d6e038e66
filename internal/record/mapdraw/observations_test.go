package mapdraw

import (
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func observed(name string, kind sim.SeriesKind, spots ...Spot) Observed {
	o := Observed{SeriesInfo: &sim.SeriesInfo{Name: name, Kind: kind, Unit: "kg"}, Title: name, Spots: spots}
	for _, s := range spots {
		o.Stats.Count++
		o.Stats.Sum += s.Value
	}
	return o
}

func spot(x, value float64) Spot { return Spot{sim.Vec{X: x}, value} }

func mapOf(t *testing.T, series ...Observed) (svg string) {
	t.Helper()
	maps, err := Observations(&sim.Program{Space: sim.Space{Kind: sim.Plane, Dims: 2}}, series)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range maps {
		svg += string(m.SVG)
	}
	return svg
}

func TestSeriesThatWouldShowOneDiscHaveNoMap(t *testing.T) {
	empty := observed("empty", sim.SampleSeries)
	still := observed("still", sim.SampleSeries, spot(5, 1), spot(5, 2))
	zeros := observed("zeros", sim.CounterSeries, spot(0, 0), spot(900, 0))
	if got := mapOf(t, empty, still, zeros); got != "" {
		t.Errorf("got the map %s, want none", got)
	}
	huddled := observed("huddled", sim.SampleSeries, spot(5, 1), spot(6, 2))
	spread := observed("spread", sim.SampleSeries, spot(0, 1), spot(900, 2))
	if got := mapOf(t, huddled, spread); strings.Contains(got, "huddled") || !strings.Contains(got, "spread") {
		t.Errorf("got %s, want a map of spread alone", got)
	}
}

func TestDiscsHaveTheColourOfTheirMean(t *testing.T) {
	got := mapOf(t, observed("load", sim.SampleSeries,
		spot(0, 10), spot(0, 30), spot(0, math.NaN()), spot(400, 50), spot(900, 80)))
	inks := valueInks()
	for _, want := range []string{
		">mean 20<", ">80 kg<",
		inks[0].Stroke() + ` stroke-width="16.0"`,
		inks[colourSteps/2].Stroke() + ` stroke-width="11.0"`,
		inks[colourSteps-1].Stroke() + ` stroke-width="11.0"`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the map lacks %s: %s", want, got)
		}
	}
}

func TestDiscsOfACounterHaveTheAreaOfTheirTotal(t *testing.T) {
	o := observed("cargo", sim.CounterSeries, spot(0, 100))
	for range 99 {
		o.Spots = append(o.Spots, spot(900, 400.0/99))
	}
	// The sample has a tenth of the observations.
	o.Stats = sim.Stats{Count: 1000, Sum: 5000}
	got := mapOf(t, o)
	for _, want := range []string{"= 4,000 kg; 5,000 in all", `stroke-width="16.0"`, `stroke-width="8.0"`} {
		if !strings.Contains(got, want) {
			t.Errorf("the map lacks %s: %s", want, got)
		}
	}
}
