package raster_test

import (
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
)

func field(t *testing.T, fields tags, block []byte) *sim.Raster {
	t.Helper()
	r, err := sim.ReadRasterWithHoles(sim.File{Name: "a.tif", Data: tiff(fields, block)}, -1)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAFieldKeepsSquareCellsOfMetresOrFeet(t *testing.T) {
	cells := encode([]float64{1, 2, 3, 4, 5, math.NaN()})
	want := &sim.Raster{
		Lattice: sim.Lattice{Width: 3, Height: 2, Size: 0.1, Origin: sim.Vec{X: 5e5, Y: 5e6 - 0.2}},
		Values:  []float64{4, 5, -1, 1, 2, 3},
	}
	for _, code := range []uint16{0, 32632} {
		if got := field(t, image(3, 2, code, 5e5, 5e6, 0.1, 0.1), cells); !reflect.DeepEqual(got, want) {
			t.Errorf("system %d: got %+v, want %+v", code, got, want)
		}
	}
	inFeet := image(3, 2, 2222, 7e5, 1e6+20, 10, 10).with(tags{42112: `<Item name="UNITTYPE" sample="0" role="unittype">ft</Item>`})
	got := field(t, inFeet, cells)
	if math.Abs(got.Size-3.048)+math.Abs(got.Origin.X-213360)+math.Abs(got.Origin.Y-304800) > 1e-9 ||
		got.Values[3] != 0.3048 || got.Values[2] != -1 {
		t.Errorf("feet: got %+v, want cells of 3.048 m from 213360, 304800, and values in metres", got)
	}
	_, err := sim.ReadRaster(sim.File{
		Name: "a.tif",
		Data: tiff(image(3, 2, 32632, 5e5, 5e6, 10, 10), cells),
	})
	if err == nil || !strings.Contains(err.Error(), "a.tif: there is no data at position 500025, 4999985") {
		t.Errorf("a hole: %v, want an error about position 500025, 4999985", err)
	}
}

// Terrain converts each position that is asked for, and the comparison with GDAL vouches for it.
func TestAResampledFieldHasTheHeightsOfTheTerrain(t *testing.T) {
	const columns, rows = 60, 50
	cells := make([]float64, columns*rows)
	for i := range cells {
		cells[i] = float64(i * i % 31)
	}
	for _, c := range []struct {
		fields tags
		side   float64
	}{
		{image(columns, rows, 4326, 11.8, 60, 1.0/3600, 1.0/3600), 21.9},
		{image(columns, rows, 4326, 179.995, -17, 1.0/3600, 1.0/3600), 30.18},
		{image(columns, rows, 4326, 290, -17, 1.0/3600, 1.0/3600), 30.15},
		{image(columns, rows, 3857, 1.2e6, 8399738, 60, 60), 30.05},
		{image(columns, rows, 32632, 5e5, 5e6, 20, 45), 30},
	} {
		got := field(t, c.fields, encode(cells))
		if kept := float64(len(got.Values)) / (columns * rows); math.Abs(got.Size-c.side) > 0.02 ||
			kept < 0.8 || kept > 1 {
			t.Errorf("%v: the lattice is %+v, want cells of %v m, and 80 to 100 %% as many as in the file",
				c.fields, got.Lattice, c.side)
		}
		g, err := geodata.ReadGrid("", tiff(c.fields, encode(cells)), nil, false)
		if err != nil {
			t.Fatal(err)
		}
		for i, z := range got.Values {
			if at := got.Centre(sim.Cell{X: i % got.Width, Y: i / got.Width}); !(math.Abs(z-g.Height(at)) < 0.01) {
				t.Fatalf("%v: %v at %v, but the terrain has %v", c.fields, z, at, g.Height(at))
			}
		}
	}
}

func TestResamplingMixesNeitherClassesNorHoles(t *testing.T) {
	fields := image(20, 20, 4326, 11.8, 60, 0.001, 0.001).with(tags{42113: "9"})
	for want, got := range map[[3]float64]*sim.Raster{
		{-1, 10, 80}: field(t, fields.with(tags{258: uint32(8), 339: nil}), slices.Repeat([]byte{10, 80, 9, 10}, 100)),
		{-1, 10, 10}: field(t, fields, encode(slices.Repeat([]float64{10, 10, 9, 10}, 100))),
	} {
		if values := slices.Compact(slices.Sorted(slices.Values(got.Values))); !slices.Equal(values, slices.Compact(want[:])) {
			t.Errorf("got the values %v, want %v", values, want)
		}
	}
}

func TestAFieldThatFitsNoPlaneIsRefused(t *testing.T) {
	for _, fields := range []tags{image(100, 1, 4326, 11, 60, 0.001, 0.001), image(10, 10, 4326, -180, 90, 36, 18)} {
		if _, err := sim.ReadRaster(sim.File{Data: tiff(fields, make([]byte, 800))}); err == nil ||
			!strings.Contains(err.Error(), "gdalwarp") {
			t.Errorf("%v: %v, want an error that advises gdalwarp", fields, err)
		}
	}
}
