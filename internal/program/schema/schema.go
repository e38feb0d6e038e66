// Package schema lets a stored run continue after its model was edited.
//
// A checkpoint refers to declarations by number, and holds values as plain bytes. A Description
// gives those numbers their names, and those bytes their types. Match pairs a stored description
// with that of the running program by name, as Avro resolves a writer's schema against a reader's.
// The result is a Mapping that converts the stored data, or a refusal that names what does not fit.
package schema

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// Description holds the names and types of a program's declarations. It never changes.
type Description struct {
	contents
	// program is empty in a description that was decoded.
	program declared.Program
	// omitsSeries is set if the program may have series that are not described.
	omitsSeries bool
	// mayDropLookahead is set for a run of an earlier release that now has lookahead 0 for its queues.
	mayDropLookahead bool
}

// contents is the stored form of a Description. Its lists are in the order of declaration, and its
// texts are compared, so their wording must never change.
type contents struct {
	Types   typeTable `json:"types"`
	Kinds   []kind    `json:"kinds"`
	Events  []event   `json:"events,omitempty"`
	Publics []public  `json:"publics,omitempty"`
	Layers  []layer   `json:"layers,omitempty"`
	Series  []series  `json:"series,omitempty"`

	// The rest is what the times and places of pending events and publications rely on.
	Lookahead  sim.Duration   `json:"lookahead,omitempty"`
	Visibility sim.Duration   `json:"visibility,omitempty"`
	Step       sim.Duration   `json:"step,omitempty"`
	Activation sim.Activation `json:"activation,omitempty"`
	Space      string         `json:"space"`

	// Marks names the renames and conversions that the program declares, and so has behind it.
	Marks []string `json:"marks,omitempty"`
}

type kind struct {
	Name string `json:"name"`
	// Tiles is set for the kind of a layer, whose State is not described.
	Tiles    bool              `json:"tiles,omitempty"`
	State    typeID            `json:"state"`
	Entities declared.Entities `json:"entities,omitzero"`
}

type event struct {
	Name    string `json:"name"`
	Class   string `json:"class"`
	Payload typeID `json:"payload"`
	// Offset is the time from the start of a step to the event of a phase.
	Offset sim.Duration `json:"offset,omitempty"`
	// Initial is set if setup has scheduled an event of this type.
	Initial bool `json:"initial,omitempty"`
}

// public is a type of published attributes, which is named after its Go type.
type public struct {
	Name string `json:"name"`
	Type typeID `json:"type"`
}

type layer struct {
	Name  string `json:"name"`
	Shape string `json:"shape,omitempty"`
	Tiles int    `json:"tiles"`
	// Value is nil unless the layer is a grid.
	Value *typeID        `json:"value,omitempty"`
	Sets  []declared.Set `json:"sets,omitempty"`
}

// Of describes a program, which may be partial and may have run.
func Of(p *sim.Program) *Description {
	return describe(p, true)
}

// OfEntities is Of for the entities and events of a checkpoint. It leaves out the series, which the
// recorder stores itself, unless a state or a payload can refer to one.
func OfEntities(p *sim.Program) *Description {
	return describe(p, false)
}

func describe(p *sim.Program, withSeries bool) *Description {
	from := p.Declared()
	types := newTypeLister()
	c := contents{
		Lookahead:  p.Limits.Lookahead,
		Visibility: max(p.Limits.Visibility, p.Limits.Lookahead),
		Step:       p.Steps.Every,
		Activation: p.Steps.Activation,
		Space:      spaceText(p.Space),
		Marks:      from.Edits.Marks(),
	}
	for i, k := range p.Kinds {
		state := from.States[i]
		if k.Tiles {
			state = reflect.TypeFor[sim.None]()
		}
		c.Kinds = append(c.Kinds, kind{k.Name, k.Tiles, types.add(state), from.Entities[i]})
	}
	for i, e := range p.Events {
		example := sim.Message{Key: sim.MakeKey(e.Priority, 0)}
		c.Events = append(c.Events, event{
			Name:    e.Name,
			Class:   example.Class(),
			Payload: types.add(from.Payloads[i]),
			Initial: from.Initial[i],
		})
	}
	for _, phase := range slices.Backward(p.Steps.Phases) { // a phase's first batch stands for it
		c.Events[phase.Event].Offset = phase.Offset
	}
	for _, t := range from.Publics {
		c.Publics = append(c.Publics, public{goName(t), types.add(t)})
	}
	for _, l := range from.Layers {
		own := layer{Name: l.Name, Shape: l.Shape, Tiles: l.Tiles, Sets: l.Sets}
		if l.Value != nil {
			own.Value = new(types.add(l.Value))
		}
		c.Layers = append(c.Layers, own)
	}
	withSeries = withSeries || types.table.uses(roleSeries)
	if withSeries {
		for _, s := range p.Series {
			c.Series = append(c.Series, describeSeries(s, types))
		}
	}
	c.Types = types.table
	return &Description{contents: c, program: from, omitsSeries: !withSeries,
		mayDropLookahead: compat.Changes(compat.QueueLookahead, p)}
}

// spaceText leaves out the bounds of a plane and of the earth, which only guide the partition.
func spaceText(s sim.Space) string {
	switch s.Kind {
	case sim.Plane:
		return fmt.Sprintf("a plane of %d dimensions", s.Dims)
	case sim.Torus:
		from, to := s.Bounds.Min, s.Bounds.Max
		return fmt.Sprintf("a torus of %d dimensions from (%g, %g, %g) to (%g, %g, %g), periodic %v",
			s.Dims, from.X, from.Y, from.Z, to.X, to.Y, to.Z, s.Periodic)
	case sim.Earth:
		return "the earth"
	}
	return "absent"
}

// firstTile returns the ID that follows those of the model's own entities.
func (d *Description) firstTile() sim.EntityID {
	id := sim.EntityID(1)
	for _, k := range d.Kinds {
		id += sim.EntityID(k.Entities.Count)
	}
	return id
}
