package geodata

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func gridIn(t testing.TB, system, text string, earth bool) *Grid {
	t.Helper()
	g, err := ReadGrid("", []byte(text), []byte(system), earth)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

// A spike of one cell hides only the lines that pass within that cell, so a line that strays on the
// way through the conversion misses it.
func TestSightFindsASpikeInAConvertedGrid(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, c := range []struct {
		system     string
		x, y, side float64
		earth      bool
	}{
		{"EPSG:32632", 7e5, 6.6e6, 0.5, true}, {"EPSG:3857", 2e6, 1.4e7, 1, true}, {"EPSG:27700", 3e5, 5e5, 1, true}, {"EPSG:3031", 0, 0, 1, true},
		{"EPSG:32760", 819451, 8118000, 30, true}, {"EPSG:4326", 11.9, 70, 1e-5, false}, {"EPSG:3857", 2e6, 1e7, 1, false}, {"EPSG:2263", 1e6, 2e5, 3, false},
	} {
		g := gridIn(t, c.system, fmt.Sprintf(
			"ncols 3 nrows 3 xllcenter %v yllcenter %v cellsize %v\n0 0 0\n0 9000 0\n0 0 0",
			c.x-c.side, c.y-c.side, c.side),
			c.earth)
		space := mustSpace(t, c.earth)
		x, y := g.Conversion.Forward(c.x, c.y)
		spike := space.Wrap(sim.Vec{X: x, Y: y})
		if got := g.Height(spike); math.Abs(got-9000) > 50 {
			t.Fatalf("%+v: the spike is %v m high, want about 9000 m", c, got)
		}
		for range 50 {
			a, b := throughSpot(spike, c.earth, r)
			for z, want := range map[float64]bool{8800: false, 9500: true} {
				a.Z, b.Z = z, z
				if g.Visible(a, b, 1000) != want {
					t.Fatalf("%+v: from %v to %v, visible is not %v", c, a, b, want)
				}
			}
		}
		far := space.Wrap(spike.Plus(map[bool]sim.Vec{
			true:  {X: 90, Y: -spike.Y},
			false: {X: 1e9},
		}[c.earth]))
		if !g.Meets(sim.Box{Min: spike, Max: spike}) || g.Meets(sim.Box{Min: far, Max: far}) ||
			g.Height(far) != seaLevel {
			t.Errorf("%+v: the grid is not at %v alone", c, spike)
		}
	}
}

// throughSpot returns the ends of a line of up to 100 km that passes over a position.
func throughSpot(at sim.Vec, earth bool, r *rand.Rand) (a, b sim.Vec) {
	way := sim.Vec{X: r.NormFloat64(), Y: r.NormFloat64()}.Unit()
	if !earth {
		return at.Plus(way.Times(5e4 * r.Float64())), at.Plus(way.Times(-5e4 * r.Float64()))
	}
	way.Z = r.NormFloat64()
	end := func(share float64) sim.Vec {
		up := upAt(at).Plus(way.Unit().Times(share))
		return sim.Vec{
			X: math.Atan2(up.Y, up.X) / degree,
			Y: math.Atan2(up.Z, math.Hypot(up.X, up.Y)) / degree,
		}
	}
	return end(0.008 * r.Float64()), end(-0.008 * r.Float64())
}

func TestTheProjectionFileOfAGridIsHonoured(t *testing.T) {
	const level = "ncols 1 nrows 1 xllcorner 1000 yllcorner 0 cellsize 100\n1000"
	for system, want := range map[string]sim.Vec{
		"EPSG:2222":                   {X: 320, Y: 10, Z: 1000},
		"Projection UTM\nZunits FEET": {X: 1050, Y: 10, Z: 304.8},
		`PROJCS["a",PROJECTION["Transverse_Mercator"],UNIT["Meter",1]],VERTCS["b",UNIT["Centimeter",0.01]]`: {X: 1050, Y: 10, Z: 10},
	} {
		if got := gridIn(t, system, level, false).Height(want); got != want.Z {
			t.Errorf("%s: got %v, want %v", system, got, want)
		}
	}
	old := gridIn(t, "Projection GEOGRAPHIC\nDatum NAD27",
		"ncols 1 nrows 1 xllcorner 8 yllcorner 47 cellsize 1\n5", true)
	if !strings.Contains(fmt.Sprint(old.Warnings), "read as WGS 84") ||
		old.Height(sim.Vec{X: 8.5, Y: 47.5}) != 5 {
		t.Errorf("a datum without numbers: %v, want 'read as WGS 84' and a height of 5 m", old.Warnings)
	}
}
