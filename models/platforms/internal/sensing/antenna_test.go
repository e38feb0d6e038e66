package sensing

import (
	"math"
	"math/rand/v2"
	"testing"
)

func TestAMainLobeMissesWhatIsMoreThanHalfItsWidthAway(t *testing.T) {
	const degree = math.Pi / 180
	towards := func(bearing, elevation float64) direction {
		up, level := math.Sincos(elevation * degree)
		east, north := math.Sincos(bearing * degree)
		return direction{bearing: bearing, up: up, level: level, east: level * east, north: level * north}
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 10000 {
		bearing := 360 * r.Float64()
		half := 1 + 80*r.Float64()
		beyond := math.Pow(10, -9*r.Float64()) * float64(2*r.IntN(2)-1)
		lobe := newMainLobe(towards(bearing, 0), 2*half)
		for _, d := range []direction{towards(bearing+half+beyond, 0), towards(bearing, half+beyond)} {
			if lobe.misses(&d) != (beyond > 0) {
				t.Fatalf("%g deg beyond the edge of a lobe of %g deg: misses is %v", beyond, 2*half, beyond < 0)
			}
		}
	}
}
