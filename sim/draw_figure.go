package sim

import (
	"fmt"
	"slices"
	"unsafe"
)

// FigureShape is the shape of a Figure.
type FigureShape string

const (
	// LineFigure runs through Points the way that entities would: along great circles on the earth,
	// and the short way round a torus.
	LineFigure FigureShape = "line"
	// AreaFigure is the polygon through Points, without its Holes. On a torus, let it run over the
	// seam rather than wrapping its points.
	AreaFigure FigureShape = "area"
	// PointFigure is a mark at each of Points.
	PointFigure FigureShape = "point"
	// SectorFigure is a circle or a sector around the first of Points or, without any, around the
	// entity.
	SectorFigure FigureShape = "sector"
	// LinkFigure is a line from the entity to the entity To. It is not drawn if that does not
	// exist.
	LinkFigure FigureShape = "link"
)

// Tone is the condition of what a Figure stands for.
type Tone string

const (
	// NormalTone is the default.
	NormalTone Tone = ""
	// ActiveTone is drawn more strongly.
	ActiveTone Tone = "active"
	// OffTone is dashed and grey.
	OffTone Tone = "off"
	// FailedTone is dashed and in the alarm colour.
	FailedTone Tone = "failed"
)

// Figure is something that the live view draws on its map besides the entities. It affects no
// result. Z counts only in three dimensions, as the altitude of the points of a line or of a mark.
type Figure struct {
	Shape FigureShape `json:"shape"`
	// Layer names the switch in the legend that shows it, such as "coverage".
	Layer string `json:"layer"`
	// Name is written on the map where there is room; for an entity's figure, only while the entity
	// is selected.
	Name string `json:"name,omitempty"`
	// Colour is one of those of a Category. The default is the colour of the entity, or else grey.
	Colour string `json:"colour,omitempty"`
	Tone   Tone   `json:"tone,omitempty"`
	// Dotted tells its lines from those of another layer.
	Dotted bool `json:"dotted,omitempty"`

	Points []Vec   `json:"points,omitempty"`
	Holes  [][]Vec `json:"holes,omitempty"`
	// FromEntity makes a line start where the entity is.
	FromEntity bool `json:"from_entity,omitempty"`

	// Radius is that of a sector, in metres.
	Radius float64 `json:"radius_m,omitempty"`
	// Angle is how wide a sector is, in degrees. 0 means a whole circle.
	Angle float64 `json:"angle_deg,omitempty"`
	// Bearing is the middle of a sector, in degrees clockwise from north, or from the y axis.
	Bearing float64 `json:"bearing_deg,omitempty"`
	// Relative counts Bearing from the course of the entity's last motion instead, unless that is
	// to stand still.
	Relative bool `json:"relative,omitempty"`

	To EntityID `json:"to,omitempty,string"`

	// Volume, unless nil, gives an entity's figure a body in three dimensions. The function is
	// called only for such a view, after all of the entity's figures are drawn. It may return nil.
	Volume func() *Volume `json:"-"`
}

// Volume is a space around an entity, such as the coverage of a sensor. At each of some distances,
// it reaches from a floor up to a ceiling. It is empty where the two are equal.
type Volume struct {
	// Bearing is the middle of the volume's sector, in degrees clockwise from north.
	Bearing float64 `json:"bearing_deg"`
	// Angle is the width of the sector in degrees, which is 360 for a whole circle.
	Angle float64 `json:"angle_deg"`
	// Distances are measured from the entity over the ground, in metres and in ascending order.
	Distances []float32 `json:"distances_m"`
	// Ceilings holds an altitude in metres for each distance.
	Ceilings []float32 `json:"ceilings_m"`
	// Floors holds rows like Ceilings: either one row for all bearings, or rows at equal steps
	// from one edge of the sector to the other, clockwise.
	Floors [][]float32 `json:"floors_m"`
}

// checkedVolume returns v, or nil if v has a number that is not finite. It panics if the lengths of the
// lists differ, which only the code of the kind can have caused.
func checkedVolume(v *Volume, kind string) *Volume {
	if v == nil {
		return nil
	}
	rows := append([][]float32{v.Distances, v.Ceilings}, v.Floors...)
	allFinite := finite(v.Bearing) && finite(v.Angle)
	for _, row := range rows {
		if len(v.Floors) == 0 || len(row) != len(v.Distances) {
			panic(fmt.Sprintf("kind %s: a volume has %d Distances: it needs the same number of Ceilings, "+
				"and one or more rows of Floors of the same length", kind, len(v.Distances)))
		}
		for _, x := range row {
			allFinite = allFinite && finite(float64(x))
		}
	}
	if !allFinite {
		return nil
	}
	return v
}

const (
	// maxLinePoints is the most points of one line or ring of an entity that are drawn.
	maxLinePoints = 1000
	// maxEntityPoints is the total Weight at which an entity's further figures are left out.
	maxEntityPoints = 5000
)

// Draw adds figures that never change to the map of the live view, such as areas and routes. It
// keeps their points, which must not be changed afterwards.
func (b *Builder) Draw(figures ...Figure) {
	b.mustBeInSetup("Draw")
	for _, f := range figures {
		b.checkFixedFigure(f)
	}
	b.prog.Layout.figures = append(b.prog.Layout.figures, figures...)
}

// checkFixedFigure reports whether a figure can be drawn without an entity, and records why not.
func (b *Builder) checkFixedFigure(f Figure) bool {
	least := map[FigureShape]int{LineFigure: 2, AreaFigure: 3, PointFigure: 1, SectorFigure: 1}[f.Shape]
	switch err := f.check(); {
	case err != nil:
		b.faultf("%v", err)
	case f.Shape == LinkFigure || f.FromEntity || f.Relative || f.Volume != nil:
		b.faultf("%s depends on an entity: draw it with DrawFigures", f.title())
	case len(f.Points) < least:
		b.errorf("%s has %d points, and needs at least %d", f.title(), len(f.Points), least)
	case !f.drawable():
		b.errorf("%s has a number that is not finite, or a negative radius or angle", f.title())
	default:
		return true
	}
	return false
}

// DrawFigures gives the entities of a kind figures of their own, such as a route, the coverage of a
// sensor or links to others. While someone watches, figures is called with the time shown, and
// passes each to draw. It must not change the state. A figure with a number that is not finite is
// left out.
func DrawFigures[S any](k Kind[S], figures func(id EntityID, s *S, now Time, draw func(Figure))) {
	info := k.b.prog.Kinds[k.id]
	if k.b.mustBeInSetup("DrawFigures"); figures == nil {
		k.b.faultf("DrawFigures for kind %s has no function", info.Name)
	}
	info.Style.figures = func(id EntityID, state unsafe.Pointer, now Time, draw func(Figure)) {
		figures(id, (*S)(state), now, draw)
	}
}

// DrawnFigures returns the figures of Builder.Draw. It is for engines.
func (p *Program) DrawnFigures() []Figure { return p.Layout.figures }

// HasFigures reports whether DrawFigures was called for the kind.
func (k *KindInfo) HasFigures() bool { return k.Style.figures != nil }

// Figures returns the figures of an entity, which share no memory with its state. It panics if the
// model draws one that can never be right.
func (k *KindInfo) Figures(id EntityID, state unsafe.Pointer, now Time) (list []Figure) {
	if k.Style.figures == nil {
		return nil
	}
	room := maxEntityPoints
	k.Style.figures(id, state, now, func(f Figure) {
		if err := f.check(); err != nil {
			panic(fmt.Sprintf("kind %s: %v", k.Name, err))
		}
		if room <= 0 {
			return
		}
		if volume := f.Volume; volume != nil {
			f.Volume = func() *Volume { return checkedVolume(volume(), k.Name) }
		}
		if f = f.Thinned(maxLinePoints); f.drawable() {
			list, room = append(list, f), room-f.Weight()
		}
	})
	return list
}

// Weight measures the cost of showing a figure: its points, and one more. It is for engines.
func (f Figure) Weight() int {
	n := 1 + len(f.Points)
	for _, hole := range f.Holes {
		n += len(hole)
	}
	return n
}

// Thinned returns a copy to be shown, in which each list of points is an even choice of at most
// most, with both its ends. most must be at least 2. It is for engines.
func (f Figure) Thinned(most int) Figure {
	thin := func(points []Vec) []Vec {
		kept := make([]Vec, min(len(points), most))
		for i := range kept {
			if kept[i] = points[i*(len(points)-1)/max(len(kept)-1, 1)]; !finite(kept[i].Z) {
				kept[i].Z = 0
			}
		}
		return kept
	}
	f.Layer = clipped(f.Layer)
	f.Name = clipped(f.Name)
	f.Points = thin(f.Points)
	f.Holes = slices.Clone(f.Holes)
	for i, hole := range f.Holes {
		f.Holes[i] = thin(hole)
	}
	return f
}

func (f *Figure) title() string {
	if f.Name == "" {
		return fmt.Sprintf("a figure in layer %q", f.Layer)
	}
	return fmt.Sprintf("figure %q in layer %q", f.Name, f.Layer)
}

// check finds the faults that only the model's code can have caused.
func (f *Figure) check() error {
	switch {
	case f.Layer == "":
		return fmt.Errorf("%s: the layer needs a name for the legend", f.title())
	case !slices.Contains([]FigureShape{LineFigure, AreaFigure, PointFigure, SectorFigure, LinkFigure}, f.Shape):
		return fmt.Errorf("%s has the shape %q: use LineFigure, AreaFigure, PointFigure, SectorFigure or LinkFigure", f.title(), f.Shape)
	case !slices.Contains([]Tone{NormalTone, ActiveTone, OffTone, FailedTone}, f.Tone):
		return fmt.Errorf("%s has the tone %q: use NormalTone, ActiveTone, OffTone or FailedTone", f.title(), f.Tone)
	case f.Colour != "" && !isColour(f.Colour):
		return fmt.Errorf("%s has the colour %q: use one of %s", f.title(), f.Colour, categoryColours)
	}
	return nil
}

func (f *Figure) drawable() bool {
	nowhere := func(points []Vec) bool {
		return slices.ContainsFunc(points, func(p Vec) bool { return !finite(p.X) || !finite(p.Y) })
	}
	return f.Radius >= 0 && f.Angle >= 0 && finite(f.Radius) && finite(f.Angle) && finite(f.Bearing) &&
		!nowhere(f.Points) && !slices.ContainsFunc(f.Holes, nowhere)
}
