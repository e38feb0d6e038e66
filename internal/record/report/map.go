package report

import (
	"cmp"
	"fmt"
	"html/template"

	"github.com/simnode/simnode/internal/formats/opening"
	"github.com/simnode/simnode/sim"
)

// Map is a picture with optional frames. The reader can choose one frame to lay over the picture.
type Map struct {
	Title, Caption string
	SVG            []byte
	Frames         []Frame
	// Legend says what the colours of the picture stand for.
	Legend []opening.Key
	// Shown is the index of the frame that is shown at first.
	Shown int
	// Bare is set if the map shows nothing from which an answer is computed. The report opens with
	// such a map only if it has no other picture, and no plot whose values change.
	Bare bool
}

// Frame is a transparent picture of the same proportions as its Map.
type Frame struct {
	Label string
	// Level, which is not negative, sets the height of the bar that selects the frame.
	Level float64
	SVG   []byte
}

// mapFigure is a Map or a picture, ready for the template.
type mapFigure struct {
	Figure
	Frames []frameFigure
	// Number tells the buttons of this map from those of other maps.
	Number int
	bare   bool
}

type frameFigure struct {
	Label  string
	Height template.CSS
	Shown  bool
	SVG    template.HTML
}

// addMaps adds the maps for which the model's pictures have left room.
func (v *view) addMaps(remaining budget) {
	shown := 0
	for _, m := range v.Maps {
		left, most := remaining, 0.0
		f := mapFigure{Figure: drawing(sim.Picture{Title: m.Title, Caption: m.Caption, SVG: m.SVG}, budget(len(m.SVG)+1<<20))}
		for _, key := range m.Legend {
			f.Legend = append(f.Legend, entry{Colour: template.CSS(key.Colour), Name: clip(key.Name)})
			left.spend(60, key.Name)
		}
		for _, frame := range m.Frames {
			most = max(most, frame.Level)
		}
		for i, frame := range m.Frames {
			svg, _ := inline(frame.SVG) // one that is not a drawing stays empty
			height := template.CSS(fmt.Sprintf("%.0f%%", 8+92*frame.Level/cmp.Or(most, 1)))
			f.Frames = append(f.Frames, frameFigure{clip(frame.Label), height, i == m.Shown, template.HTML(svg)})
			left.spend(150+len(svg), frame.Label, frame.Label)
		}
		if left.spend(len(f.SVG), f.Title, f.Caption) {
			f.Number = shown
			f.bare = m.Bare
			v.Drawings = append(v.Drawings, f)
			shown++
			remaining = left
		}
	}
	if n := len(v.Maps) - shown; n > 0 {
		v.Omitted.Maps = fmt.Sprintf("%d of %d maps are omitted to keep the page small.", n, len(v.Maps))
	}
}
