package sim

import (
	"fmt"
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
)

// DeclareAbsence keeps those entities of a kind that are not there yet out of the live view, and
// out of what participants read. It changes no digest or checkpoint, and is only for package
// platform.
func (b *Builder) DeclareAbsence(kind uint16, isAbsent declared.Absence) {
	b.mustBeInSetup("DeclareAbsence")
	b.prog.Kinds[kind].absence = isAbsent
}

// DrawScenery adds to the map of the report. The function is called only if a report is written,
// from any goroutine. It is only for package platform.
func (b *Builder) DrawScenery(scenery declared.Scenery[Figure]) {
	b.mustBeInSetup("DrawScenery")
	b.prog.Layout.scenery = scenery
}

// Scenery returns the function that Builder.DrawScenery was given, or nil.
func (p *Program) Scenery() declared.Scenery[Figure] { return p.Layout.scenery }

// Declared returns the types and layers that setup has declared, from which the engine describes
// the program in its checkpoints. The result is the same for a partial program, and after Release.
func (p *Program) Declared() declared.Program {
	d := declared.Program{
		Publics:  p.public,
		Edits:    p.edits,
		Entities: make([]declared.Entities, len(p.Kinds)),

		Timetables: p.timetables,
		Origin:     &p.origin,

		NearbySends: p.nearbySends,
		Hub:         p.hub,
		Seats:       p.seats,
		Blocks:      p.blocks,
		Expected:    p.expected,
		Reads:       p.reads,

		Stretch: p.declaredStretch(),
		Paging:  p.paging,

		StartHandover: startHandover,

		Sides:   p.sides,
		Margins: p.margins,
		Notes:   p.setupNotes,
	}
	d.Watching, d.WatchingIsHint = p.watching()
	if p.Tracks != nil {
		d.Tracked = &p.Tracks.agents
	}
	if p.totals > 0 {
		d.AddSums = addSums
	}
	d.OnOverdraft = func(context any, warn func(declared.Overdraft)) { context.(*Context).shared.warn = warn }
	d.AppendState = func(dst []byte, kind uint16, state unsafe.Pointer) []byte {
		return p.Kinds[kind].codec.Append(dst, state)
	}
	d.Surroundings = func(tile any) declared.Box { return p.surroundings(tile.(*Tile)) }
	d.Cells = p.cells
	d.Sent = func(kind uint16) any { return p.Kinds[kind].sent() }
	if p.groups != nil {
		d.KeepMembers = &p.groups.keepsLists
	}
	copy(d.Entities, p.census)
	for _, k := range p.Kinds {
		d.States = append(d.States, k.codec.Type)
		d.Agents = append(d.Agents, k.agents)
		d.Absences = append(d.Absences, k.absence)
		d.OffGrid = append(d.OffGrid, k.offGrid)
		d.Project = append(d.Project, k.project)
	}
	for _, e := range p.Events {
		d.Payloads = append(d.Payloads, e.codec.Type)
		d.Initial = append(d.Initial, e.initial)
	}
	for i, t := range p.Tiles {
		if i == 0 || t.layer != p.Tiles[i-1].layer {
			d.Layers = append(d.Layers, t.layer.declaration())
		}
	}
	return d
}

// takeCensus sums up the scenario's entities by kind. The tiles must not have been added yet.
func (p *Program) takeCensus() {
	p.census = make([]declared.Entities, len(p.Kinds))
	for i, kind := range p.EntityKind {
		id := uint64(i + 1)
		entities := &p.census[kind]
		if entities.Count == 0 {
			entities.First = id
		}
		entities.Count++
		entities.IDs += mix64(id)
	}
}

func (t *tiling) layerOfCells(rule string) declared.Layer {
	shape := fmt.Sprintf("%d x %d cells of size %g from (%g, %g)",
		t.Width, t.Height, t.Size, t.Origin.X, t.Origin.Y)
	if t.isDeep {
		shape += fmt.Sprintf(", on %d levels from %g", t.box.Depth, t.Origin.Z)
	}
	if t.Periodic {
		shape += ", periodic"
	}
	return declared.Layer{Name: t.what, Shape: shape + rule, Tiles: t.count()}
}

func (g *Grid[A]) declaration() declared.Layer {
	rule := ""
	if g.single {
		rule = ", one entity per cell"
	}
	l := g.layerOfCells(rule + g.absentText())
	l.Value = reflect.TypeFor[A]()
	l.Sets = []declared.Set{{Name: g.what, Kinds: uint64(g.kinds)}}
	return l
}

func (f *CellField) declaration() declared.Layer {
	if f.rate > 0 {
		return f.layerOfCells(", regrowing")
	}
	return f.layerOfCells("")
}

func (t *Total) declaration() declared.Layer {
	l := declared.Layer{Name: "total " + t.name, Shape: "over the whole run", Tiles: 1}
	if t.perStep {
		l.Shape = "per step"
	}
	return l
}

func (gs *groups) declaration() declared.Layer {
	l := declared.Layer{Name: "the list of groups", Tiles: 1}
	for _, g := range gs.list {
		set := declared.Set{Name: "group " + g.name, Kinds: uint64(g.kinds), Added: len(g.added)}
		l.Sets = append(l.Sets, set)
	}
	return l
}
