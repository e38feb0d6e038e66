package voids

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// terrain returns a grid with the heights of a function, and with some rectangles without data that
// stay a margin away from the rim.
func terrain(r *rand.Rand, margin int, height func(i, j int) float64) (heights []float64, columns int) {
	columns, rows := 3+r.IntN(30), 3+r.IntN(30)
	for cell := range columns * rows {
		heights = append(heights, height(cell%columns, cell/columns))
	}
	for range 1 + r.IntN(6) {
		west, south := margin+r.IntN(columns-2*margin), margin+r.IntN(rows-2*margin)
		east, north := min(west+1+r.IntN(12), columns-margin), min(south+1+r.IntN(12), rows-margin)
		for j := south; j < north; j++ {
			copy(heights[j*columns+west:], slices.Repeat([]float64{math.NaN()}, east-west))
		}
	}
	return heights, columns
}

// walk finds the height of a cell without data by going cell by cell in each direction.
func walk(g grid, cell int) float64 {
	i, j := g.place(int32(cell))
	end := func(di, dj int) (height, distance float64) {
		for n := 1; g.has(i+n*di, j+n*dj); n++ {
			if z := g.heights[(j+n*dj)*g.columns+i+n*di]; !math.IsNaN(z) {
				return z, math.Hypot(float64(n*di), float64(n*dj))
			}
		}
		return 0, 0
	}
	var sum, weights float64
	for _, d := range [][2]int{{1, 0}, {1, 1}, {0, 1}, {-1, 1}} {
		z1, d1 := end(d[0], d[1])
		z2, d2 := end(-d[0], -d[1])
		if d1*d2 > 0 {
			sum, weights = sum+(z1*d2+z2*d1)/(d1+d2)/(d1*d2), weights+1/(d1*d2)
		} else if d := d1 + d2; d > 0 {
			sum, weights = sum+(z1+z2)/(d*d), weights+1/(d*d)
		}
	}
	return sum / weights
}

func TestHighGroundIsFilledAsByAWalkInEachDirection(t *testing.T) {
	for seed := range uint64(tier.Pick(200, 2000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		given, columns := terrain(r, 0, func(int, int) float64 { return 500 + 2000*r.Float64() })
		given[r.IntN(len(given))] = 700
		filled := slices.Clone(given)
		report := Fill(filled, columns)
		missing := 0
		for cell, z := range filled {
			want := given[cell]
			if math.IsNaN(want) {
				missing++
				want = walk(grid{given, columns, len(given) / columns}, cell)
			}
			if !(z >= 500 && z <= 2500) || math.Abs(z-want) > 1e-9 {
				t.Fatalf("seed %d: cell %d is at %v m, want %v m", seed, cell, z, want)
			}
		}
		if report.Sea != 0 || report.Enclosed+report.Beyond != missing {
			t.Fatalf("seed %d: %+v for %d cells without data", seed, report, missing)
		}
	}
}

func TestAnEvenSlopeStaysEvenAndALakeLevel(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 2))
		east, north := float64(seed%2)*r.NormFloat64(), float64(seed%2)*r.NormFloat64()
		slope := func(i, j int) float64 { return 372.1 + 20*east*float64(i) + 20*north*float64(j) }
		heights, columns := terrain(r, 1, slope)
		report := Fill(heights, columns)
		for cell, z := range heights {
			if want := slope(cell%columns, cell/columns); !(math.Abs(z-want) <= 1e-9*float64(seed%2)) {
				t.Fatalf("seed %d: cell %d is at %v m, want %v m", seed, cell, z, want)
			}
		}
		if report.Enclosed == 0 || report.Sea+report.Beyond > 0 {
			t.Fatalf("seed %d: %+v, want only enclosed cells", seed, report)
		}
	}
}

func TestOnlyAVoidAtTheRimWithACoastIsTheSea(t *testing.T) {
	x := math.NaN()
	heights := []float64{
		x, 300, 900, 900, x,
		x, 3, 900, 900, 900,
		x, 40, 900, x, 900,
		x, x, 80, 900, 900,
	}
	report := Fill(heights, 5)
	if want := (Report{Enclosed: 1, Sea: 5, Beyond: 1, Cliff: 300}); report != want {
		t.Errorf("got %+v, want %+v", report, want)
	}
	if heights[0] != 0 || heights[16] != 0 || heights[4] != 900 || heights[13] < 800 {
		t.Errorf("got %v, want the sea in the west alone", heights)
	}
	if nothing := []float64{x, x}; Fill(nothing, 1).Sea != 2 || nothing[1] != 0 {
		t.Errorf("a grid without data became %v", nothing)
	}
}

// The terrains have a relief of 1,000 m. No method knows the ground in a void, so the test asks that
// the two differ by less than GDAL errs, and that the error is at most 5 % above GDAL's.
func TestPeerVoidsAreFilledAboutAsByGDAL(t *testing.T) {
	first, end := tier.Seeds(40)
	command := exec.Command(tier.Peer(t, "python"), "testdata/filled.py", fmt.Sprint(first), fmt.Sprint(end))
	command.Stderr = os.Stderr
	out, err := command.Output()
	var cases []struct {
		Columns     int
		Truth, GDAL []float64
		Voids       []int
	}
	if err != nil || json.Unmarshal(out, &cases) != nil || len(cases) == 0 {
		t.Fatalf("GDAL gave the error %v and %.200s, want a list of terrains", err, out)
	}
	var apart, ours, theirs, cells, worst float64
	for _, c := range cases {
		heights := slices.Clone(c.Truth)
		for _, cell := range c.Voids {
			heights[cell] = math.NaN()
		}
		Fill(heights, c.Columns)
		for _, cell := range c.Voids {
			cells++
			apart += math.Abs(heights[cell] - c.GDAL[cell])
			ours += math.Abs(heights[cell] - c.Truth[cell])
			theirs += math.Abs(c.GDAL[cell] - c.Truth[cell])
			worst = max(worst, math.Abs(heights[cell]-c.GDAL[cell]))
		}
	}
	t.Logf("%.0f cells: %.1f m from GDAL on average and %.0f m at worst; %.1f m from the truth, and GDAL %.1f m",
		cells, apart/cells, worst, ours/cells, theirs/cells)
	if !(apart < theirs && ours < 1.05*theirs) {
		t.Error("want less between the two than between GDAL and the truth, and an error within a twentieth of GDAL's")
	}
}
