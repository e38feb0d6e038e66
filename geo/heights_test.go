package geo_test

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// The two files have their centres in different zones of UTM.
func TestTheFilesOfAModelShareOnePlane(t *testing.T) {
	type params struct {
		Hut    sim.File `geo:"yes"`
		Ground sim.File `geo:"yes"`
	}
	var height float64
	model := sim.Define(sim.Model{Name: "hut", Version: 1}, func(b *sim.Builder, p *params) error {
		huts, err := geo.ReadFeatures(b, p.Hut)
		if err != nil {
			return err
		}
		sim.Add(sim.DefineKind[sim.None](b, "post", "stands"), sim.Vec{}, sim.None{})
		ground, err := geo.ReadHeights(b, p.Ground)
		if err == nil {
			height = ground.At(huts[0].Points[0])
		}
		return err
	})
	dir := t.TempDir()
	for name, text := range map[string]string{
		"s.yaml":   "model: hut\nend: 1 s\nparams: {hut: hut.gpx, ground: hill.asc}",
		"hut.gpx":  `<gpx><wpt lat="50" lon="11.99"/></gpx>`,
		"hill.asc": "ncols 3 nrows 1 xllcenter 11.99 yllcenter 50 cellsize 0.1\n80 0 0",
		"hill.prj": "EPSG:4326",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := scenario.Pack(filepath.Join(dir, "s.yaml"), scenario.Options{Models: []sim.Model{model}}); err != nil {
		t.Fatal(err)
	}
	if math.Abs(height-80) > 1e-3 {
		t.Errorf("the hut stands at %v m, want 80 m", height)
	}
}

func TestHeightsComeInTheSpaceOfTheRun(t *testing.T) {
	type params struct {
		Ground sim.File `geo:"yes"`
	}
	var heights geo.Heights
	model := sim.Define(sim.Model{Name: "hill", Version: 1}, func(b *sim.Builder, p *params) (err error) {
		sim.Add(sim.DefineKind[sim.None](b, "post", "stands"), sim.Vec{X: 9}, sim.None{})
		heights, err = geo.ReadHeights(b, p.Ground)
		return err
	})
	dir := t.TempDir()
	for name, text := range map[string]string{
		"s.yaml":   "model: hill\nend: 1 s\nspace: {kind: earth}\nparams: {ground: hill.asc}",
		"hill.asc": "ncols 3 nrows 1 xllcenter 499900 yllcenter 0 cellsize 100\n0 80 0",
		"hill.prj": "EPSG:32632",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := scenario.Pack(filepath.Join(dir, "s.yaml"), scenario.Options{Models: []sim.Model{model}}); err != nil {
		t.Fatal(err)
	}
	if got := heights.At(sim.Vec{X: 9}); math.Abs(got-80) > 1e-6 {
		t.Errorf("the summit is %v m high, want 80 m", got)
	}
	for z, want := range map[float64]bool{79: false, 81: true} {
		if heights.Visible(sim.Vec{X: 8.99, Z: z}, sim.Vec{X: 9.01, Z: z}, 1) != want {
			t.Errorf("at %v m, visible is not %v", z, want)
		}
	}
}
