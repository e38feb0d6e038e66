package platform

import (
	"math"
	"reflect"
	"slices"
	"unsafe"

	engine "github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file gives the map of the report what setup knows of the platforms: where the fixed ones
// stand, how far their sensors reach, and where recorded tracks run.

const (
	// maxStations is the most fixed platforms that the map shows.
	maxStations = 200
	// maxDrawnTracks is the most tracks that the map shows, and maxTrackPoints their total points.
	maxDrawnTracks = 400
	maxTrackPoints = 16_000
)

// stations holds the platforms that cannot move, and have a name or a figure of Slot.DrawFixed.
type stations struct {
	list []station
	// incomplete is set if an entry of the section platforms was left out for lack of room.
	incomplete bool
}

type station struct {
	template *template
	id       sim.EntityID
	// state is a copy of the platform's state before its start.
	state *core
}

// admit reports whether the platforms of a batch are stations, and all have room in the list.
func (s *stations) admit(b *batch) bool {
	t := b.template
	if t.canMove() {
		return false
	}
	hasFigures := slices.ContainsFunc(t.slots, func(s *Slot) bool { return s.fixedFigures != nil })
	hasNames := b.public.Name != 0 || (len(b.publics) > 0 && b.publics[0].Name != 0)
	// A platform to which the scenario gives no position, such as a desk, is at the origin.
	isPlaced := b.node.Get("at").Written() ||
		slices.ContainsFunc(b.positions, func(at sim.Vec) bool { return at != sim.Vec{} })
	isStation := hasFigures || (hasNames && isPlaced)
	if !isStation {
		return false
	}
	hasRoom := len(s.list)+len(b.positions) <= maxStations
	s.incomplete = s.incomplete || !hasRoom
	return hasRoom
}

func (s *stations) add(t *template, id sim.EntityID, state *core) {
	kept := reflect.New(t.stateType())
	kept.Elem().Set(reflect.NewAt(kept.Type().Elem(), unsafe.Pointer(state)).Elem())
	s.list = append(s.list, station{t, id, (*core)(kept.UnsafePointer())})
}

// scenery is a declared.Scenery. It changes the states of the stations, so call it only once.
func (w *World) scenery() (figures []sim.Figure, omitted []string) {
	for _, s := range w.stations.list {
		figures = append(figures, s.figures()...)
	}
	if w.stations.incomplete {
		omitted = append(omitted, engine.StationLayer)
	}
	if w.replay == nil {
		return figures, omitted
	}
	tracks := w.replay.tracks
	drawn := min(len(tracks), maxDrawnTracks)
	for i := range drawn {
		figures = append(figures, tracks[i*len(tracks)/drawn].lines(maxTrackPoints/drawn)...)
	}
	if drawn < len(tracks) {
		omitted = append(omitted, engine.TrackLayer)
	}
	return figures, omitted
}

// figures returns a mark for the station, and what its parts draw around it.
func (s station) figures() []sim.Figure {
	t := s.template
	at := []sim.Vec{s.state.Motion.From}
	name := t.world.String(Text(s.state.Public.Name))
	list := []sim.Figure{{Shape: sim.PointFigure, Layer: engine.StationLayer, Name: name, Points: at}}
	t.look(s.id, s.state, 0, func(p *Platform) {
		t.setKnownVariables(p)
		for _, slot := range t.slots {
			for _, f := range slot.knownFigures(p) {
				shown := slot.figure(p, f)
				if shown.Shape == sim.SectorFigure {
					shown.Points = at
				}
				if isDrawable(shown) {
					list = append(list, shown)
				}
			}
		}
	})
	if around := list[1:]; len(around) == 1 {
		around[0].Name = "" // only several figures need to be told apart
	}
	return list
}

// isDrawable reports whether a figure has a place of its own, and only finite numbers.
func isDrawable(f sim.Figure) bool {
	sum := f.Radius + f.Angle + f.Bearing
	for _, at := range f.Points {
		sum += at.X + at.Y
	}
	return len(f.Points) > 0 && !f.FromEntity && !math.IsNaN(sum) && !math.IsInf(sum, 0)
}

// setKnownVariables gives the variables of a platform that has not started their initial values. A
// number that only the run can know becomes NaN.
func (t *template) setKnownVariables(p *Platform) {
	for _, v := range t.vars {
		if p.core.Given&v.bit != 0 {
			continue
		}
		if v.Type.Kind == script.Number {
			*(*float64)(unsafe.Add(p.frame.Self, v.Offset)) = math.NaN()
		}
		unlessUnknown(func() { v.set(&p.frame) })
	}
}

// knownFigures returns those figures of DrawFixed that do not depend on the run.
func (s *Slot) knownFigures(p *Platform) (list []Figure) {
	for _, figures := range s.fixedFigures {
		unlessUnknown(func() { list = append(list, figures(p)...) })
	}
	return list
}

// unlessUnknown evaluates scripts outside the run. It gives up at one that fails, or that needs a
// random number or the context of an event, since a picture must not cost a run its results.
func unlessUnknown(evaluate func()) {
	defer func() { _ = recover() }()
	evaluate()
}

// lines returns the track as a line for each stretch between its gaps. The lines pass through
// evenly spaced reports, whose number is limited to most.
func (r *recorded) lines(most int) (lines []sim.Figure) {
	count := min(len(r.Reports), most)
	var points []sim.Vec
	flush := func() {
		if len(points) > 1 {
			lines = append(lines, sim.Figure{Shape: sim.LineFigure, Layer: engine.TrackLayer, Points: points})
		}
		points = nil
	}
	report := 0
	for i := range count {
		chosen := i * (len(r.Reports) - 1) / max(count-1, 1)
		for ; report < chosen; report++ {
			if r.gapAfter(report) {
				flush()
			}
		}
		points = append(points, r.Reports[chosen].Position)
	}
	flush()
	return lines
}
