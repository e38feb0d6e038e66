package wildfire

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// crossings returns the share of runs in which the fire crosses a square of 66 cells a side.
func crossings(t *testing.T, runs int, set ...string) float64 {
	v, sum := modeltest.Open(t, Model(), "wildfire", append(set, "params.side=66")...), 0
	for seed := range runs {
		results, _ := modeltest.Run(t, v, seed, 1)
		sum += results["crossed"].(int)
	}
	return float64(sum) / float64(runs)
}

// At the threshold, half of all squares are crossed. With eight neighbours, it is 1 minus that with
// four, since the two lattices are a matching pair.
func TestFireCrossesAboveTheThresholdOfPercolation(t *testing.T) {
	tier.Full(t)
	const runs, threshold = 150, 0.5927
	for neighbours, at := range map[int]float64{4: threshold, 8: 1 - threshold} {
		for offset, want := range map[float64]float64{-0.08: 0, 0: 0.5, 0.08: 1} {
			n := runs
			if offset != 0 {
				n /= 5
			}
			got := crossings(t, n, fmt.Sprint("params.density=", at+offset), fmt.Sprint("params.neighbours=", neighbours))
			if math.Abs(got-want) > 3*0.5/math.Sqrt(runs) {
				t.Errorf("%d neighbours, density %.4f: the fire crosses in %.2f of the runs, not %v", neighbours, at+offset, got, want)
			}
		}
	}
}

// In a single row of trees, the number that catch fire is geometric in the probability of a step.
func TestWindAndSlopeScaleTheSpread(t *testing.T) {
	const runs, spread = 400, 0.4
	for i, c := range []struct {
		rise, wind, from, factor float64
	}{
		{0, 0, 0, 1},
		{0, 10, 270, math.Exp(0.45)},
		{0, 10, 90, math.Exp(0.45 - 2*1.31)},
		{0, 10, 0, math.Exp(0.45 - 1.31)},
		{10 * math.Tan(5*math.Pi/180), 0, 0, math.Exp(0.39)},
		{-10, 0, 0, math.Exp(-3.51)},
	} {
		if !tier.IsFull() && i != 1 && i != 4 {
			continue
		}
		var heights []string
		for x := range 40 {
			heights = append(heights, fmt.Sprint(float64(x)*c.rise))
		}
		path := filepath.Join(t.TempDir(), "slope.asc")
		if err := os.WriteFile(path, []byte("ncols 40\nnrows 1\nxllcorner 5e5\nyllcorner 4e6\ncellsize 10\n"+strings.Join(heights, " ")), 0o600); err != nil {
			t.Fatal(err)
		}
		v := modeltest.Open(t, Model(), "wildfire", "params.terrain="+path, "params.density=1", fmt.Sprint("params.spread=", spread),
			fmt.Sprint("params.wind=", c.wind, " m/s"), fmt.Sprint("params.wind_from=", c.from, " deg"), "end=1 h")
		sum, p := 0, spread*c.factor
		for seed := range runs {
			results, _ := modeltest.Run(t, v, seed, 1)
			sum += results["burnt"].(int)
		}
		if got, want := float64(sum)/runs, 1/(1-p); math.Abs(got-want) > 4*math.Sqrt(p/runs)/(1-p) {
			t.Errorf("%+v: %.3f trees burn on average, not %.3f", c, got, want)
		}
	}
}

func TestATerrainThatIsNotInMetresIsNamed(t *testing.T) {
	for _, c := range []struct{ cell, prj, want string }{
		{"0.000277777778", "", "hills.asc: the coordinates look like degrees"},
		{"0.5", "Projection GEOGRAPHIC", "hills.asc: the coordinates are in degrees"},
		{"30", "EPSG:3857", "Web Mercator"},
		{"0.05", "Projection UTM", "[]"},
		{"30", "", "[]"},
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"s.yaml":    "model: wildfire\nparams: {terrain: hills.asc}",
			"hills.asc": "ncols 2 nrows 2 xllcorner 23.5 yllcorner 0.1 cellsize " + c.cell + "\n1 2\n3 4",
			"hills.prj": c.prj,
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		o := scenario.Options{Models: []sim.Model{Model()}}
		bundle, err := scenario.Pack(filepath.Join(dir, "s.yaml"), o)
		if strings.Contains(c.want, "degrees") {
			if !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%+v: got %v, want a refusal", c, err)
			}
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		s, err := scenario.LoadBundle(bundle.Data, o)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(s.Warnings); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestOnlyVoidsInsideATerrainAreFilled(t *testing.T) {
	for cells, want := range map[string]string{
		"900 900 900 900 -32768 900 900 900 900": "filled from the ground around them (1 cell)",
		"900 -9999 900 900 900 900 900 900 900":  "there is no data at the rim (1 cell)",
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"s.yaml":    "model: wildfire\nparams: {terrain: hills.asc}",
			"hills.asc": "ncols 3 nrows 3 xllcorner 0 yllcorner 0 cellsize 30\n" + cells,
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s, err := scenario.Load(filepath.Join(dir, "s.yaml"), scenario.Options{Models: []sim.Model{Model()}})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(s.Warnings, s.Program.Warnings)
		}
		if !strings.Contains(got, want) || (err != nil) != strings.Contains(want, "rim") {
			t.Errorf("%s: got %s, want %s", cells, got, want)
		}
	}
}

func TestTheProjectionFileCountsOnlyWhereItChangesTheTerrain(t *testing.T) {
	load := func(prj string) *scenario.Scenario {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"s.yaml":    "model: wildfire\nparams: {terrain: hills.asc}",
			"hills.asc": "ncols 2 nrows 2 xllcorner 7e5 yllcorner 1e6 cellsize 100\n1 2\n3 4",
			"hills.prj": prj,
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		bundle, err := scenario.Pack(filepath.Join(dir, "s.yaml"), scenario.Options{Models: []sim.Model{Model()}})
		if err != nil {
			t.Fatal(err)
		}
		return bundle.Scenario
	}
	plain := load("")
	metres := load("EPSG:32632")
	feet := load("EPSG:2222")
	if plain.Hash != metres.Hash || plain.Hash == feet.Hash {
		t.Errorf("the hashes are %x, %x and %x", plain.Hash, metres.Hash, feet.Hash)
	}
	if box := feet.Program.Space.Bounds; math.Abs(box.Max.X-box.Min.X-60.96) > 1e-6 {
		t.Errorf("200 feet give the space %v", box)
	}
}
