package mapdraw

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/png"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// mostCells is the most cells that are drawn along a side of a field.
	mostCells = 320
	// fieldHeight is the greatest height of a drawn field, in pixels.
	fieldHeight = 480
)

// fieldSample holds every stride-th cell of every stride-th row of a field.
type fieldSample struct {
	stride, width, height int
	// values are by rows, from the south. They are nil if the run has no final states.
	values []float64
}

// Field draws a field at the end of a run. In three dimensions, it draws the middle level.
func Field(f *sim.Final, field sim.DrawnField) (report.Map, error) {
	name := f.Program.Kinds[field.Kind].Name
	m := report.Map{Title: "Field " + name + " at the end"}
	sample := sampleField(f, field)
	if sample.values == nil {
		m.Caption = "Nodes send the cells of a field only if the model has results. " +
			"For a picture, declare some with b.Results, or run in one process."
		m.SVG = []byte(picture.Start(picture.Width, 60) +
			text(picture.Width/2, 35, `text-anchor="middle"`, "no picture") + "</svg>\n")
		m.Bare = true
		return m, nil
	}
	m.Caption = fmt.Sprintf("%s by %s cells at %v.", count(field.Width), count(field.Height), f.End)
	if f.Program.Space.Dims == 3 {
		m.Caption += " Of several levels, the middle one is drawn."
	}
	if sample.stride > 1 {
		m.Caption += fmt.Sprintf(" One row and column in %d is drawn, and the legend covers only those.", sample.stride)
	}
	var err error
	m.SVG, err = sample.draw(name, f.Program.Legend(field.Kind).Meanings["value"], field.Categories)
	return m, err
}

func sampleField(f *sim.Final, field sim.DrawnField) fieldSample {
	stride := (max(field.Width, field.Height)-1)/mostCells + 1
	s := fieldSample{stride: stride, width: (field.Width-1)/stride + 1, height: (field.Height-1)/stride + 1}
	if f.States == nil {
		return s
	}
	toFirstCell := fp.Unfused(field.Size * float64(stride-1) / 2)
	f.States(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		if kind != field.Kind {
			return true
		}
		if s.values == nil {
			s.values = make([]float64, s.width*s.height)
		}
		tile := &f.Program.Tiles[id-f.Program.FirstTile]
		tile.EachSample(state, f.End, stride, func(centre sim.Vec, v float64) {
			cell := field.CellAt(sim.Vec{X: centre.X - toFirstCell, Y: centre.Y - toFirstCell})
			s.values[cell.Y/stride*s.width+cell.X/stride] = v
		})
		return true
	})
	return s
}

// draw returns the cells below their legend. Among categories, a cell with the value 0 is empty.
func (s fieldSample) draw(name string, meaning declared.Meaning, categories []sim.Category) ([]byte, error) {
	colours := newValueColours()
	colours.Meaning = meaning
	colours.named = categories
	for _, v := range s.values {
		colours.include(v)
	}
	cells := image.NewNRGBA(image.Rect(0, 0, s.width, s.height))
	for i, v := range s.values {
		ink := colours.ink(v)
		if v == 0 && len(categories) > 0 {
			ink = picture.Backdrop
		}
		cells.SetNRGBA(i%s.width, s.height-1-i/s.width, ink.Opacity(255))
	}
	var encoded bytes.Buffer
	if err := png.Encode(&encoded, cells); err != nil {
		return nil, fmt.Errorf("drawing field %s: %w", name, err)
	}
	legend := legendLines{x: 10, y: 18}
	colours.explain(&legend, name)
	top := legend.y + 10
	height := max(min(fieldHeight, picture.Width*s.height/s.width), 10)
	return fmt.Appendf(nil, `%s%s<image y="%d" width="%d" height="%d" style="image-rendering:pixelated" href="data:image/png;base64,%s"/></svg>`+"\n",
		picture.Start(picture.Width, top+height), legend.svg, top, picture.Width, height,
		base64.StdEncoding.EncodeToString(encoded.Bytes())), nil
}
