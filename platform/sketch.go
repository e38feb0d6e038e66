package platform

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/edit/sketch"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// sampled returns how many of an entry's n platforms are made. For the editor these are only the
// first, which draw the same positions as in a run.
func (w *World) sampled(n int) int {
	if w.sketch == nil {
		return n
	}
	kept := min(n, max(min(sketch.MaxPlatforms, 3*sketch.MaxPlatforms-w.count), 100))
	w.sketch.Platforms.Total += n - kept
	return kept
}

// layOut gives the editor all that can be placed.
func (w *World) layOut() {
	l := &w.sketch.Layout
	l.Sides = append(l.Sides, sideColours(w.sides.names)...)
	for _, d := range w.definitions {
		t := sketch.Template{Name: d.name, Doc: strings.Join(d.node.Get("doc").Words(), " "), Included: d.node.Included()}
		for _, ancestor := range d.line {
			if side := ancestor.node.Get("side"); side.IsText() {
				t.Side = w.resolved(side).Text()
			}
		}
		if t.Included {
			t.File, t.Value = d.node.Key().Where(), asWritten(d.node)
		}
		l.Templates = append(l.Templates, t)
	}
	for _, section := range []string{"areas", "routes", "places"} {
		for _, e := range w.entries(section) {
			l.Shapes = append(l.Shapes, w.shapeOf(section, e))
		}
	}
	w.layOutPlatforms(&l.Platforms)
}

// asWritten returns a value with texts, lists and maps.
func asWritten(node scenario.Node) any {
	items, entries := []any{}, map[string]any{}
	switch {
	case node.IsText():
		return node.Text()
	case node.IsList():
		for _, item := range node.Items() {
			items = append(items, asWritten(item))
		}
		return items
	}
	for _, e := range node.Entries() {
		entries[e.Key] = asWritten(e.Value)
	}
	return entries
}

func (w *World) shapeOf(section string, e scenario.Entry) sketch.Shape {
	s := sketch.Shape{Section: section, Name: e.Key, Included: e.Value.Included(), Figures: []sketch.Figure{}, Handles: [][2]float64{}}
	before := w.doc.Problems()
	handles := w.handles(section, e.Value)
	if w.doc.Problems() > before {
		return s // a position with a problem would stand at the origin
	}
	for _, at := range handles {
		s.Handles = append(s.Handles, [2]float64{at.X, at.Y})
	}
	figure, rings := sim.Figure{Shape: sim.PointFigure, Layer: section, Name: e.Key}, [][]sim.Vec{}
	switch section {
	case "areas":
		figure.Shape, rings = sim.AreaFigure, firstWith(w.areas, func(a *area) bool { return a.name == e.Key }).outline
	case "routes":
		if rings = append(rings, firstWith(w.routes, func(r *route) bool { return r.name == e.Key }).points); len(rings[0]) > 1 {
			figure.Shape = sim.LineFigure
		}
	default:
		rings = append(rings, []sim.Vec{w.global(e.Key, positionType()).Vec(nil)})
	}
	flat := make([][]float64, len(rings))
	for i, ring := range rings {
		for _, at := range ring {
			flat[i] = append(flat[i], at.X, at.Y)
		}
	}
	if len(flat) > 0 && flat[0] != nil {
		s.Figures = append(s.Figures, sketch.Figure{Figure: figure, Points: flat[0], Holes: flat[1:]})
	}
	return s
}

// handles reads the positions of a place, area or route once more.
func (w *World) handles(section string, node scenario.Node) []sim.Vec {
	switch {
	case w.namesFeatures(node):
		return nil
	case section == "places":
	case node.IsList():
		return w.positions(node)
	case section == "routes" || !node.IsMapping():
		return nil
	case node.Get("radius").Written() || node.Get("centre").Written():
		node = node.Get("centre")
	default:
		box := w.readBox(node)
		return []sim.Vec{box.Min, box.Max}
	}
	at, _ := w.Position(node)
	return []sim.Vec{at}
}

func (w *World) layOutPlatforms(p *sketch.Platforms) {
	add := func(id sim.EntityID, entry, template int, public public, at sim.Vec) {
		if math.Abs(at.X+at.Y+at.Z) < math.MaxFloat64 { // JSON has no NaN or infinity
			p.ID, p.Entry, p.Template = append(p.ID, fmt.Sprint(uint64(id))), append(p.Entry, entry), append(p.Template, template)
			p.Side, p.Name = append(p.Side, int(public.Side)-1), append(p.Name, w.String(Text(public.Name)))
			p.X, p.Y, p.Z = append(p.X, at.X), append(p.Y, at.Y), append(p.Z, at.Z)
		}
	}
	made, stride := map[int]bool{}, max(1, (w.count+sketch.MaxPlatforms/2)/sketch.MaxPlatforms)
	for _, b := range w.batches {
		made[b.index] = true
		template := slices.Index(w.definitions, w.definition(b.template.name))
		for i := 0; i < len(b.positions) && !b.unplaced; i += stride {
			add(b.first+sim.EntityID(i), b.index, template, b.publicOf(i), b.positions[i])
		}
		if !b.unplaced {
			p.Total += len(b.positions)
		}
	}
	// An entry whose template is wrong must stay on the map, to be mended there.
	for i, entry := range w.doc.Section("platforms").Items() {
		if node := entry.Get("at"); !made[i] && node.Exists() && !node.IsText() && !w.namesFeatures(node) {
			if at, ok := w.Position(node); ok {
				add(0, i, -1, public{}, at)
				p.Total++
			}
		}
	}
}
