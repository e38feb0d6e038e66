package raster_test

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/raster"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
)

// written is a file that GDAL wrote, with what GDAL and PROJ read from it.
type written struct {
	File, Form string
	Size       [2]int
	// Place is the south-western corner, and the sides of a cell.
	Place [4]float64
	// Cells has every so many cells from the south-west, with nil for a hole.
	Every int
	Cells []*float64
	// Heights holds longitudes, latitudes and heights.
	Heights [][3]float64
	// Shifted is set for a datum shift, whose inverse is exact to millimetres only.
	Shifted bool
}

// compare returns the greatest difference of a height, in metres, without a datum shift.
func (w *written) compare(t *testing.T) (worst float64) {
	data := content(t, w.File)
	r, cells, f := read(w.File, data)
	if f != nil {
		t.Errorf("%s (%s): %v", w.File, w.Form, f)
		return 0
	}
	for i, got := range []float64{r.X.Edge, r.Y.Edge, r.X.Side, r.Y.Side} {
		if math.Abs(got-w.Place[i]) > 1e-9*r.X.Side || w.Size != [2]int{r.X.Cells, r.Y.Cells} {
			t.Errorf("%s (%s): the axes are %v and %v, not %v at %v",
				w.File, w.Form, r.X, r.Y, w.Size, w.Place)
			return 0
		}
	}
	for i, want := range w.Cells {
		if want == nil {
			want = new(math.NaN())
		}
		if got := cells[i*w.Every]; got != *want && !(math.IsNaN(got) && math.IsNaN(*want)) {
			t.Errorf("%s (%s): cell %d is %v, not %v", w.File, w.Form, i*w.Every, got, *want)
			return 0
		}
	}
	g, err := geodata.ReadGrid(w.File, data, nil, true)
	if err != nil && len(w.Heights) > 0 {
		t.Errorf("%s (%s): %v", w.File, w.Form, err)
		return 0
	}
	for _, want := range w.Heights {
		if x, y := g.Conversion.Inverse(want[0], want[1]); isBesideHole(r, cells, x, y) {
			continue // package voids has its own comparison with GDAL
		}
		worst = max(worst, math.Abs(g.Height(sim.Vec{X: want[0], Y: want[1]})-want[2]))
	}
	if w.Shifted && worst < 0.1 {
		return 0
	}
	if !(worst <= 0.01) {
		t.Errorf("%s (%s): a height is off by %v m, want at most 0.01 m", w.File, w.Form, worst)
	}
	return worst
}

// isBesideHole reports whether one of the four cells around a position has no data.
func isBesideHole(r *raster.Reader, cells []float64, x, y float64) bool {
	if r.System.Kind == crs.Degrees {
		x = r.X.Edge + math.Mod(x-r.X.Edge+720, 360)
	}
	around := func(a asciigrid.Axis, at float64) []int {
		below := int(math.Floor((at - a.Centre) / a.Side))
		return []int{min(max(below, 0), a.Cells-1), min(max(below+1, 0), a.Cells-1)}
	}
	for _, row := range around(r.Y, y) {
		for _, column := range around(r.X, x) {
			if math.IsNaN(cells[row*r.X.Cells+column]) {
				return true
			}
		}
	}
	return false
}

func compareAll(t *testing.T, list []byte) {
	var files []written
	if err := json.Unmarshal(list, &files); err != nil || len(files) == 0 {
		t.Fatalf("got the error %v and %.200s, want a list of files", err, list)
	}
	worst := 0.0
	for _, w := range files {
		worst = max(worst, w.compare(t))
	}
	t.Logf("%d files, heights without a datum shift within %.2g m", len(files), worst)
}

func TestSamplesReadAsInGDAL(t *testing.T) { compareAll(t, content(t, "testdata/samples.json")) }

func TestPeerCellsAndHeightsAreThoseOfGDAL(t *testing.T) {
	first, end := tier.Seeds(300)
	command := exec.Command(tier.Peer(t, "python"), "testdata/rasters.py", fmt.Sprint(first),
		fmt.Sprint(end), t.TempDir())
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		t.Fatal(err)
	}
	compareAll(t, out)
}
