package raster_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAnUndeclaredMarkIsReadAsADeclaredOne(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	marks := []float64{-999, -9999, -32767, -32768, -99999, -math.MaxFloat32, math.MaxFloat32}
	for range 100 {
		mark := marks[r.IntN(len(marks))]
		marked, holed := make([]float64, 12), make([]float64, 12)
		for i := range marked {
			marked[i] = float64(r.IntN(3000) - 400)
			holed[i] = marked[i]
			if r.IntN(4) == 0 {
				marked[i], holed[i] = mark, math.NaN()
			}
		}
		fields := image(4, 3, 32632, 5e5, 5e6, 10, 10)
		want := field(t, fields, encode(holed)).Values
		text := "ncols 4 nrows 3 xllcorner 0 yllcorner 0 cellsize 10 nodata_value 12345\n" +
			strings.Trim(fmt.Sprintf("%.7g", marked), "[]")
		fromText, err := sim.ReadRasterWithHoles(sim.File{Data: []byte(text)}, -1)
		if err != nil {
			t.Fatal(err)
		}
		if got := field(t, fields, encode(marked)).Values; !slices.Equal(got, want) || !slices.Equal(fromText.Values, want) {
			t.Fatalf("%v: got %v, and as text %v, want %v", marked, got, fromText.Values, want)
		}
	}
}

func TestAMarkAmongValuesLikeItIsAValue(t *testing.T) {
	for _, depths := range [][]float64{{-9999, -9950}, {-999, -4000}} {
		if got := field(t, image(2, 1, 32632, 5e5, 5e6, 10, 10), encode(depths)).Values; !slices.Equal(got, depths) {
			t.Errorf("got %v, want %v", got, depths)
		}
	}
}
