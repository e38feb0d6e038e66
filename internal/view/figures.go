package view

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

const (
	// maxSelected is the number of entities whose figures a frame has in any case.
	maxSelected = 20
	// maxFixedPoints and maxBasePoints are about the most points of the answers to "figures" and
	// "base".
	maxFixedPoints, maxBasePoints = 200_000, 600_000
)

// Figure is a sim.Figure as the page draws it. Its bearing is not relative, and a link has the
// position of its far end as its only point. The answer to "figures" is a list of those that never
// change.
type Figure struct {
	sim.Figure
	// Points and each of Holes hold x and y in turn.
	Points []float64   `json:"points"`
	Holes  [][]float64 `json:"holes,omitempty"`
	// Heights answers heights=1 with the z of each of Points, unless all are 0.
	Heights []float64 `json:"heights,omitempty"`
	// Volume answers heights=1 for the coverage of a sensor. With more than 100 entities that can
	// have figures in the box, only the selected ones have volumes.
	Volume *sim.Volume `json:"volume,omitempty"`
}

// Figured is an entity with its figures.
type Figured struct {
	ID       sim.EntityID `json:"id,string"`
	Position Point        `json:"position"`
	Figures  []Figure     `json:"figures"`
}

// FrameFigures are the figures of a frame's entities.
type FrameFigures struct {
	// Entities are in the order of their IDs.
	Entities []Figured `json:"entities"`
	// TooMany is set if they are only those of the selection.
	TooMany bool `json:"too_many"`
}

func figureOf(f sim.Figure, heights bool) Figure {
	flat := func(points []sim.Vec) []float64 {
		list := make([]float64, 0, 2*len(points))
		for _, p := range points {
			list = append(list, p.X, p.Y)
		}
		return list
	}
	shown := Figure{Figure: f, Points: flat(f.Points)}
	for _, hole := range f.Holes {
		shown.Holes = append(shown.Holes, flat(hole))
	}
	if heights && slices.ContainsFunc(f.Points, func(p sim.Vec) bool { return p.Z != 0 }) {
		for _, p := range f.Points {
			shown.Heights = append(shown.Heights, p.Z)
		}
	}
	return shown
}

// fixedFigures returns the answer to "figures" or "base". If the figures have more points than
// limit, the longest lines and rings are thinned.
func fixedFigures(figures []sim.Figure, limit int, heights bool) []Figure {
	const fewest = 4
	most := limit
	points := func() (n int) {
		for _, f := range figures {
			n += min(len(f.Points), most)
			for _, hole := range f.Holes {
				n += min(len(hole), most)
			}
		}
		return n
	}
	for most > fewest && points() > limit {
		most = max(most*3/4, fewest)
	}
	list := []Figure{}
	for _, f := range figures {
		list = append(list, figureOf(f.Thinned(most), heights))
	}
	return list
}

// terrainOf returns the answer to "terrain". ground may be nil.
func terrainOf(ground *playback.Relief) terrain {
	t := cmp.Or(ground, new(playback.Relief))
	return terrain{t.Box, t.Columns, t.Rows, list(t.Heights)}
}

// selection parses a comma-separated list of IDs. They need not exist, since an address that is
// shared may name any.
func selection(text string) (ids []sim.EntityID, _ error) {
	if text == "" {
		return nil, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		id, err := strconv.ParseUint(part, 10, 64)
		if err != nil || len(ids) == maxSelected {
			return nil, errorf(Invalid, "select %q: expected the ids of up to %d entities, separated by commas",
				clip(text), maxSelected)
		}
		ids = append(ids, sim.EntityID(id))
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// frameFigures returns the figures of a frame, or nil if none were asked for.
func (v *Viewer) frameFigures(ctx context.Context, f *node.Frame, heights bool) *FrameFigures {
	if f.Figures == nil {
		return nil
	}
	ends := v.linkEnds(ctx, f)
	all := &FrameFigures{Entities: []Figured{}, TooMany: f.Figures.TooMany()}
	for _, x := range f.Figures.Entities {
		shown := Figured{x.ID, Point{x.Position.X, x.Position.Y, x.Position.Z}, []Figure{}}
		for i, figure := range x.Figures {
			if figure.Shape == sim.LinkFigure {
				if figure.Points = ends[figure.To]; figure.Points == nil {
					continue
				}
			}
			shown.Figures = append(shown.Figures, figureOf(figure, heights))
			shown.Figures[len(shown.Figures)-1].Volume = x.Volumes[i]
		}
		all.Entities = append(all.Entities, shown)
	}
	slices.SortFunc(all.Entities, func(a, b Figured) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

// linkEnds returns the position of each entity that a link leads to, as a list of one point, or nil
// if it does not exist. One that the frame lacks may be on any node, and takes another look.
func (v *Viewer) linkEnds(ctx context.Context, f *node.Frame) map[sim.EntityID][]sim.Vec {
	ends := map[sim.EntityID][]sim.Vec{}
	for _, x := range f.Figures.Entities {
		for _, figure := range x.Figures {
			if figure.Shape == sim.LinkFigure && figure.To != 0 {
				ends[figure.To] = nil
			}
		}
	}
	for _, d := range f.Dots {
		if _, wanted := ends[d.ID]; wanted {
			ends[d.ID] = []sim.Vec{{X: d.X, Y: d.Y, Z: d.Z}}
		}
	}
	var missing []sim.EntityID
	for id, end := range ends {
		if end == nil {
			missing = append(missing, id)
		}
	}
	for id, b := range v.names(ctx, missing) {
		ends[id] = []sim.Vec{b.Position}
	}
	return ends
}

// linked returns the first entities that fields refer to.
func linked(fields []sim.Field) (ids []sim.EntityID) {
	const most = 100
	for _, f := range fields {
		if id, err := strconv.ParseUint(f.Value, 10, 64); f.Entity && err == nil && id != 0 && len(ids) < most {
			ids = append(ids, sim.EntityID(id))
		} else if f.Items != nil {
			within := linked(f.Items.Fields)
			ids = append(ids, within[:min(len(within), most-len(ids))]...)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
