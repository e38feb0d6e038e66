package hla

import (
	"fmt"
	"strings"
	"testing"
)

func TestAnObjectAboveItsMaxSpeedIsNamedOnce(t *testing.T) {
	t.Parallel()
	// A ship goes at 200 m/s at most, and the space has no heights.
	for speed, want := range map[float64]int{200: 0, 210: 1, 5000: 1} {
		x := startWith(t, optionsFor(t, harbour+"space: {kind: plane, max: [100 km, 100 km]}"), patient)
		p := x.join("a")
		_, update := p.owns("ship")
		update(1, encodeNumbers(0, 0, 0), encodeNumbers(10, 0, 0))
		for _, at := range []float64{3, 3.1, 5} {
			update(at, nil, encodeNumbers(0.6*speed, 0.8*speed, 300))
		}
		p.goTo(11)
		x.end(p)
		text := fmt.Sprintf("moves at %g m/s and falls behind in the run: raise the max_speed of ship, which is 200 m/s", speed)
		if strings.Count(x.said, text) != want || strings.Count(x.said, "max_speed") != want {
			t.Errorf("at %g m/s the gateway says:\n%s\nwant %d warnings about max_speed",
				speed, x.said, want)
		}
	}
}

func TestAnObjectWithoutAVelocityIsNamedForItsPositionsUnlessItJumps(t *testing.T) {
	t.Parallel()
	for positions, want := range map[[4]float64]int{{0, 500, 1000, 1500}: 1, {0, 100, 9000, 9100}: 0} {
		x := start(t, "")
		p := x.join("a")
		_, update := p.owns("ship")
		for i, east := range positions {
			update(float64(i+1), encodeNumbers(east, 0, 0))
		}
		p.goTo(11)
		x.end(p)
		if strings.Count(x.said, "moves at 500 m/s") != want || strings.Count(x.said, "max_speed") != want {
			t.Errorf("for %v the gateway says:\n%s\nwant %d warnings about max_speed",
				positions, x.said, want)
		}
	}
}
