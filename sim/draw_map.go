package sim

import (
	"slices"

	"github.com/simnode/simnode/internal/base/annex"
)

// DrawBase adds areas and lines to the base map, which lies under everything else in the live view
// and on the report's maps. The layers "water", "parks", "railways" and "buildings" have styles
// of their own, and other layers a neutral one. Only a figure's Shape, Layer, Points and Holes
// count; the points must not be changed afterwards. The credit, if not empty, stands on every map.
func (b *Builder) DrawBase(credit string, figures ...Figure) {
	b.mustBeInSetup("DrawBase")
	for _, f := range figures {
		if f.Shape != LineFigure && f.Shape != AreaFigure {
			b.faultf("%s has the shape %q: a base map takes LineFigure and AreaFigure", f.title(), f.Shape)
			return
		}
		if !b.checkFixedFigure(f) {
			return
		}
	}
	a := annex.Of(b.prog)
	a.Base = append(a.Base, figures...)
	if credit = clipped(credit); credit != "" && !slices.Contains(a.Credits, credit) {
		a.Credits = append(a.Credits, credit)
	}
}

// EdgeHistory is a quantity of a network's edges over time, such as their load.
type EdgeHistory struct {
	// Name and Unit describe the values in the legend.
	Name, Unit string
	// Max is the top of the scale of colours, which starts at 0. The default is the greatest value.
	Max float64
	// Start is the time at which the first interval is said to begin. It serves only for labels.
	Start Time
	// Every is the length of an interval.
	Every Duration
	// Values is indexed by interval and then by edge, and holds NaN where an edge has no value.
	Values [][]float32
}

// MapHistory makes the report show the network coloured interval by interval, and save the interval
// with the highest values as a picture that is named after the network. read is called at the end
// of a run that writes a report. The network needs positions.
func (n *Network) MapHistory(read func(f *Final) EdgeHistory) {
	if n.b.mustBeInSetup("MapHistory"); read == nil || !n.HasPositions() {
		n.b.faultf("MapHistory for network %s needs a function, and a network with Positions", n.name)
		return
	}
	a := annex.Of(n.b.prog)
	if a.Histories == nil {
		a.Histories = map[*Network]func(*Final) EdgeHistory{}
	}
	a.Histories[n] = read
}
