package sim

import "slices"

// DrawBase adds areas and lines to the base map, which lies under everything else in the live view
// and on the report's maps. The layers "water", "parks", "railways" and "buildings" have styles
// of their own, and other layers a neutral one. Only a figure's Shape, Layer, Points and Holes
// count; the points must not be changed afterwards. The credit, if not empty, is on every map.
func (b *Builder) DrawBase(credit string, figures ...Figure) {
	b.mustBeInSetup("DrawBase")
	for _, f := range figures {
		if f.Shape != LineFigure && f.Shape != AreaFigure {
			b.faultf("%s has the shape %q: a base map accepts only LineFigure and AreaFigure", f.title(), f.Shape)
			return
		}
		if !b.checkFixedFigure(f) {
			return
		}
	}
	base := &b.prog.Layout.baseMap
	base.Figures = append(base.Figures, figures...)
	credit = clipped(credit)
	if credit != "" && !slices.Contains(base.Credits, credit) {
		base.Credits = append(base.Credits, credit)
	}
}

// BaseMap holds what Builder.DrawBase was given. It is for engines.
type BaseMap struct {
	Figures []Figure
	// Credits names the sources of the figures, each once.
	Credits []string
}

// BaseMap returns the base map, whose slices the caller must not change.
func (p *Program) BaseMap() BaseMap { return p.Layout.baseMap }

// Terrain is the ground that the live view shows. It affects no result.
type Terrain struct {
	// Bounds reaches from the centre of the first cell to the centre of the last. Z is ignored. On
	// the earth, the greater longitude may exceed 180.
	Bounds Box
	// Columns and Rows count the cells along x and y. The view shows at most 512 of each.
	Columns, Rows int
	// Height returns the altitude of the ground in metres. It may be called from any goroutine.
	Height func(at Vec) float64
}

// DrawTerrain gives the live view and recordings a ground. Only the first call has an effect.
func (b *Builder) DrawTerrain(t Terrain) {
	b.mustBeInSetup("DrawTerrain")
	low, high := t.Bounds.Min, t.Bounds.Max
	if t.Height == nil || !finite(high.X-low.X) || !finite(high.Y-low.Y) {
		b.faultf("DrawTerrain needs a Height function and finite Bounds")
		return
	}
	if b.prog.Layout.terrain == nil {
		b.prog.Layout.terrain = &t
	}
}

// Terrain returns the ground that Builder.DrawTerrain was given, or nil.
func (p *Program) Terrain() *Terrain { return p.Layout.terrain }

// EdgeHistory is a quantity of a network's edges over time, such as their load.
type EdgeHistory struct {
	// Name, Unit and Doc describe the values in the legend.
	Name, Unit, Doc string
	// Max is the top of the scale of colours, which starts at 0. The default is the greatest value.
	Max float64
	// Start is the time of the run at which the first interval starts.
	Start Time
	// Every is the length of an interval.
	Every Duration
	// Values is indexed by interval and then by edge, and holds NaN where an edge has no value.
	Values [][]float32
	// OfEdge, unless nil, replaces Values, for a history that is too large for memory. It sets the
	// values of one edge, which start at 0, and is called from several goroutines at once.
	OfEdge func(edge int, values []float32)
	// Intervals is the number of values that OfEdge sets.
	Intervals int
}

// MapHistory makes the report show the network coloured interval by interval, and save the interval
// with the highest values as a picture that is named after the network. read is called at the end
// of a run that writes a report. The network needs positions.
func (n *Network) MapHistory(read func(f *Final) EdgeHistory) {
	n.b.mustBeInSetup("MapHistory")
	if read == nil || !n.HasPositions() {
		n.b.faultf("MapHistory for network %s needs a function, and a network with Positions", n.name)
		return
	}
	n.history = read
}

// History returns the function that Network.MapHistory was given, or nil.
func (n DrawnNetwork) History() func(*Final) EdgeHistory { return n.history }

// HasEdgeHistories reports whether setup has called Network.MapHistory.
func (p *Program) HasEdgeHistories() bool {
	return slices.ContainsFunc(p.Networks, func(n *Network) bool { return n.history != nil })
}
