package summary

import (
	"bytes"
	"encoding/base64"
	"image/color"
	"image/png"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// finalPond returns the end of a model whose only field has weed in its north-western quarter.
func finalPond(t *testing.T, cells sim.Lattice, regions int) *sim.Final {
	t.Helper()
	m := sim.Define(sim.Model{Name: "pond"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		water := sim.DefineField(b, "water", "", cells)
		sim.DrawField(water, sim.Category{Value: 1, Name: "<weed>", Colour: sim.Colours()[2]})
		water.Fill(func(c sim.Cell) float64 {
			if 2*c.X < cells.Width && 2*c.Y >= cells.Height {
				return 1
			}
			return 0
		})
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	out, err := node.Run(t.Context(), p, node.Options{Regions: regions})
	if err != nil {
		t.Fatal(err)
	}
	return out.Final(nil)
}

func TestAFieldIsDrawnWithNorthAtTheTop(t *testing.T) {
	for regions, cells := range map[int]sim.Lattice{
		1: {Width: 4, Height: 2},
		3: {Width: 701, Height: 100, Size: 0.3, Origin: sim.Vec{X: -7, Y: 11}, Periodic: true},
	} {
		maps, err := fieldMaps(finalPond(t, cells, regions))
		if err != nil || len(maps) != 1 {
			t.Fatalf("got %d maps: %v", len(maps), err)
		}
		var page bytes.Buffer
		if err := report.Write(&page, report.Report{Maps: maps}); err != nil {
			t.Fatal(err)
		}
		encoded := regexp.MustCompile(`base64,([^"]*)`).FindSubmatch(page.Bytes())
		if encoded == nil || !strings.Contains(page.String(), "&lt;weed&gt;") {
			t.Fatal("the page lacks the cells or their legend")
		}
		drawn, err := png.Decode(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(encoded[1])))
		if err != nil {
			t.Fatal(err)
		}
		size := drawn.Bounds().Size()
		for i := range size.X * size.Y {
			x, y := i%size.X, i/size.X
			want := picture.Backdrop
			if 2*x < size.X && 2*y < size.Y {
				want = picture.Category(2)
			}
			if got := color.NRGBAModel.Convert(drawn.At(x, y)); got != want.Opacity(255) {
				t.Fatalf("%+v: pixel %d, %d of %v is %v, want %v", cells, x, y, size, got, want)
			}
		}
	}
}

func TestAFieldWithoutFinalStatesSaysHowToGetItsPicture(t *testing.T) {
	f := finalPond(t, sim.Lattice{Width: 4, Height: 2}, 1)
	f.States = nil
	if maps, err := fieldMaps(f); err != nil || len(maps) != 1 || !strings.Contains(maps[0].Caption, "b.Results") {
		t.Errorf("got %+v: %v", maps, err)
	}
}
