package node

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// maxFigured and maxFigurePoints bound the figures of a frame: with more entities of kinds that
// have figures, or a larger total sim.Figure.Weight, it has only those of the selection. Both are
// sums over processes, so the layout of a run does not change what is shown.
const maxFigured, maxFigurePoints = 500, 50_000

// maxWithVolumes is the same as maxFigured for the volumes of figures.
const maxWithVolumes = 100

// Figures are the figures of the entities in a frame.
type Figures struct {
	Entities []Figured
	// Count is the number of entities that could have figures, and Weight the total of their
	// figures. Both omit the selection, and Weight is incomplete if there are too many.
	Count, Weight int
}

// Figured is an entity with its figures, whose bearings are not relative.
type Figured struct {
	ID       sim.EntityID
	Position sim.Vec
	Selected bool
	Figures  []sim.Figure
	// Volumes is indexed like Figures.
	Volumes map[int]*sim.Volume `json:",omitempty"`
}

// TooMany reports whether Entities holds only the selection.
func (f *Figures) TooMany() bool { return f.Count > maxFigured || f.Weight > maxFigurePoints }

// figures computes the figures of the selection and, unless they are too many, of the entities in
// sight. Of those, it needs no more than maxFigured + 1.
func (w *world) figures(selected, inSight []sim.EntityID, t sim.Time, volumes bool) *Figures {
	f := &Figures{Count: len(inSight)}
	for i, id := range slices.Concat(selected, inSight) {
		r, slot := w.locate(id)
		if r == nil || (i >= len(selected) && f.TooMany()) {
			continue
		}
		x := inspector{r}.figured(slot, t, volumes && (i < len(selected) || f.Count <= maxWithVolumes))
		if x.Selected = i < len(selected); !x.Selected {
			for _, figure := range x.Figures {
				f.Weight += figure.Weight()
			}
		}
		if len(x.Figures) > 0 {
			f.Entities = append(f.Entities, x)
		}
	}
	f.trim()
	return f
}

func (r inspector) figured(slot uint32, t sim.Time, volumes bool) Figured {
	e := r.ents.at(slot)
	// The state is that of the region's own time, and a model need not compute backwards from it.
	figures := r.world.prog.Kinds[e.kind].Figures(e.id, r.kinds[e.kind].store.At(e.state), max(t, r.now))
	x := Figured{ID: e.id, Position: r.drawnAt(slot, t), Figures: figures}
	for i := range figures {
		f := &figures[i]
		if f.Relative {
			f.Bearing, f.Relative = f.Bearing+r.course(slot, t), false
		}
		if f.Volume != nil && volumes {
			if x.Volumes == nil {
				x.Volumes = map[int]*sim.Volume{}
			}
			x.Volumes[i] = f.Volume()
		}
		f.Volume = nil
	}
	return x
}

// course returns the direction of an entity's last motion in degrees clockwise from north, or 0.
func (r inspector) course(slot uint32, t sim.Time) float64 {
	if r.view == nil || !r.view.published(slot) {
		return 0
	}
	m := r.view.latest(slot)
	if m.Vel == (sim.Vec{}) {
		return 0
	}
	v := m.Vel // A motion that stops as it starts may have a velocity to keep its heading.
	if m.Stop != m.Start {
		v = r.world.space.Velocity(m, min(max(t, m.Start), m.Stop-1))
	}
	if r.view.queries.earth {
		return v.X
	}
	return fp.Atan2(v.X, v.Y) / (math.Pi / 180)
}

func (f *Figures) trim() {
	if f.TooMany() {
		f.Entities = slices.DeleteFunc(f.Entities, func(x Figured) bool { return !x.Selected })
	}
	for i, x := range f.Entities {
		if f.Count > maxWithVolumes && !x.Selected {
			f.Entities[i].Volumes = nil
		}
	}
}

// merge adds g, the figures of another process, to f and returns f. Either may be nil.
func (f *Figures) merge(g *Figures) *Figures {
	if f == nil {
		return g
	}
	if g != nil {
		f.Entities = append(f.Entities, g.Entities...)
		f.Count += g.Count
		f.Weight += g.Weight
		f.trim()
	}
	return f
}
