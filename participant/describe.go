package participant

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Description says what a participant can send and read.
type Description struct {
	Model  string                  `json:"model"`
	Title  string                  `json:"title,omitempty"`
	End    sim.Time                `json:"end_ns"`
	Inputs []*sim.InputInfo        `json:"inputs"`
	Names  map[string]sim.EntityID `json:"names"`
	// Start is the date at time 0 as in RFC 3339, or empty.
	Start string `json:"start,omitempty"`
	// Offsets is empty unless the clocks change during the run. Each line then has an instant as in
	// RFC 3339, and the seconds east of UTC from that instant on.
	Offsets string `json:"offsets,omitempty"`
	// Kinds is indexed by the number of the kind. The kinds of the agents of swarms come last.
	Kinds  []Kind           `json:"kinds"`
	Tables []Table          `json:"tables"`
	Agents []*sim.AgentInfo `json:"agents"`
	// Space is plane, torus or earth, or empty if entities have no positions.
	Space string `json:"space,omitempty"`
	// Network names the network at whose nodes entities were placed, if any.
	Network string `json:"network,omitempty"`
	// Sides names the values of the attribute side.
	Sides []sim.Category `json:"sides,omitempty"`
	// Friendly lists the other sides that each side regards as friendly at the start.
	Friendly map[string][]string `json:"friendly,omitempty"`
	// Hostile is like Friendly.
	Hostile map[string][]string `json:"hostile,omitempty"`
	// LeastKey is the least value of a field called key in the run's table of inputs, or 0 if none
	// is negative. Keys below it are free for the entities of other simulators.
	LeastKey int64 `json:"least_key,omitempty"`
	// Punctual is set if the run accepts Request.Lead and Request.Watch.
	Punctual bool `json:"punctual,omitempty"`
}

// Kind describes a kind of entities.
type Kind struct {
	Name       string   `json:"name"`
	Attributes []string `json:"attributes"`
	// Withheld says why other values of its entities are no attributes, by names in lower case.
	Withheld map[string]string `json:"withheld,omitempty"`
	// Inputs names those that it takes.
	Inputs []string `json:"inputs"`
	// Layer is field, grid or table for a kind that only stores one, and so has no entities to read.
	// The totals and the groups are tables.
	Layer string `json:"layer,omitempty"`
	// Swarm is set for a swarm and for each kind of its agents, and names the swarm. Reading either
	// gives agents, whose IDs are not those of entities.
	Swarm string `json:"swarm,omitempty"`
}

// Table describes a table. A row holds its columns in order, little endian and without padding.
type Table struct {
	Name    string   `json:"name"`
	Columns []Column `json:"columns"`
}

// Column describes a column of a table.
type Column struct {
	Name string `json:"name"`
	Unit string `json:"unit,omitempty"`
	// Type is bool, int, uint, float, time (nanoseconds), entity, or text (padded with zero bytes).
	Type string `json:"type"`
	// Size is in bytes.
	Size int `json:"size"`
}

// Describe returns the description of a program.
func Describe(p *sim.Program) *Description {
	d := &Description{Model: p.Model.Name, Title: p.Title, Start: p.Start, Offsets: p.Offsets,
		End: p.End, Inputs: p.Inputs, Names: p.Names, Agents: p.Agents}
	d.Space = map[sim.SpaceKind]string{sim.Plane: "plane", sim.Torus: "torus", sim.Earth: "earth"}[p.Space.Kind]
	d.LeastKey = leastKey(p)
	if p.Placed != nil {
		d.Network = p.DrawnNetworks()[slices.Index(p.Networks, p.Placed)].Title
	}
	for _, a := range p.NamedAttributes() {
		if strings.TrimPrefix(strings.ToLower(a.Attribute), "public.") == "side" {
			d.Sides = a.Categories
		}
	}
	for i, k := range p.Kinds {
		kind := Kind{Name: k.Name, Withheld: k.Withheld()}
		if k.Tiles {
			kind.Layer = layerOf(p, uint16(i))
		} else {
			// The region is left out, since it depends on the layout.
			kind.Attributes = node.Attributes(p, uint16(i))
			if _, own := p.Attribute(uint16(i), "region"); !own {
				kind.Attributes = slices.DeleteFunc(kind.Attributes, func(name string) bool { return name == "region" })
			}
		}
		for _, input := range p.Inputs {
			if p.Takes(uint16(i), input) {
				kind.Inputs = append(kind.Inputs, input.Name)
			}
		}
		d.Kinds = append(d.Kinds, kind)
	}
	declarations := p.Declared()
	d.addAgents(declarations.Agents)
	d.addRelations(declarations.Sides)
	for _, s := range p.Series {
		if s.Kind != sim.TableSeries {
			continue
		}
		t := Table{Name: s.Name}
		for _, c := range s.Columns {
			t.Columns = append(t.Columns, Column{c.Name, c.Unit, typeOf(c.Type), int(c.Type.Size())})
		}
		d.Tables = append(d.Tables, t)
	}
	return d
}

// layerOf returns Kind.Layer for a kind of tiles.
func layerOf(p *sim.Program, kind uint16) string {
	switch {
	case slices.ContainsFunc(p.DrawnFields(), func(f sim.DrawnField) bool { return f.Kind == kind }):
		return "field"
	case slices.ContainsFunc(p.Tiles, func(t sim.Tile) bool { return t.Kind == kind && t.Side > 0 }):
		return "grid"
	}
	return "table"
}

func (d *Description) addRelations(sides []declared.Side) {
	add := func(to *map[string][]string, side string, others []string) {
		if len(others) == 0 {
			return
		}
		if *to == nil {
			*to = map[string][]string{}
		}
		(*to)[side] = others
	}
	for _, side := range sides {
		add(&d.Friendly, side.Name, side.Friendly)
		add(&d.Hostile, side.Name, side.Hostile)
	}
}

func (d *Description) addAgents(tables agents.Set) {
	for i, t := range tables {
		if t == nil {
			continue
		}
		d.Kinds[i].Swarm = t.Name
		d.Kinds[i].Attributes = nil
		for _, c := range t.Columns()[agents.Kind:] {
			d.Kinds[i].Attributes = append(d.Kinds[i].Attributes, c.Name)
		}
		for _, name := range t.Kinds {
			d.Kinds = append(d.Kinds, Kind{Name: name, Attributes: d.Kinds[i].Attributes, Swarm: t.Name})
		}
	}
}

func leastKey(p *sim.Program) (least int64) {
	for _, info := range p.Inputs {
		i := slices.IndexFunc(info.Fields, func(f sim.InputField) bool { return f.Name == "key" })
		if i < 0 {
			continue
		}
		for _, in := range p.Journal.Listed() {
			if in.Name == info.Name {
				least = min(least, in.Values[i].Whole, int64(max(min(in.Values[i].Number, 0), -1<<53)))
			}
		}
	}
	return least
}

func typeOf(t reflect.Type) string {
	switch k := t.Kind(); {
	case t == reflect.TypeFor[sim.Time]() || t == reflect.TypeFor[sim.Duration]():
		return "time"
	case t == reflect.TypeFor[sim.EntityID]():
		return "entity"
	case k == reflect.Bool:
		return "bool"
	case k == reflect.Array:
		return "text"
	case k >= reflect.Float32:
		return "float"
	case k >= reflect.Uint:
		return "uint"
	}
	return "int"
}

// Table returns the table with a name. Its error suggests another.
func (d *Description) Table(name string) (*Table, error) {
	var names []string
	for i := range d.Tables {
		if names = append(names, d.Tables[i].Name); names[i] == name {
			return &d.Tables[i], nil
		}
	}
	return nil, fmt.Errorf("unknown table %.70q: %s", name, spelling.Help(name, "tables", names))
}

// swarmsWith returns the swarms that have a name, or a kind of that name.
func (d *Description) swarmsWith(name string) (swarms []string) {
	for _, k := range d.Kinds {
		if k.Name == name && k.Swarm != "" {
			swarms = append(swarms, k.Swarm)
		}
	}
	return swarms
}

// Question returns the question for attributes of the entities of some kinds, or of all if none is
// named. At least one of those kinds must have each attribute.
func (d *Description) Question(kinds, attributes []string) (*node.ReadQuestion, error) {
	q := &node.ReadQuestion{Attributes: attributes}
	var names, known []string
	for i, k := range d.Kinds {
		if k.Layer == "" {
			names = append(names, k.Name)
		}
		if i >= 64 && slices.Contains(kinds, k.Name) && !slices.Contains(kinds, k.Swarm) {
			return nil, fmt.Errorf("the model has too many kinds to read %s alone: read %s, and select by kind",
				k.Name, k.Swarm)
		}
		if len(kinds) == 0 || slices.Contains(kinds, k.Name) {
			q.Kinds, known = q.Kinds|1<<i, append(known, k.Attributes...)
		}
	}
	for _, name := range kinds {
		if !slices.Contains(names, name) {
			return nil, d.notAKind(name, names)
		}
		if swarms := d.swarmsWith(name); len(swarms) > 1 && !slices.Contains(swarms, name) {
			return nil, fmt.Errorf("the swarms %s each have a kind %s: read one of them, and select by kind",
				strings.Join(swarms, " and "), name)
		}
	}
	slices.Sort(known)
	for _, name := range attributes {
		if !slices.ContainsFunc(known, func(a string) bool { return strings.EqualFold(a, name) || strings.EqualFold(a, "public."+name) }) {
			return nil, d.unreadable(name, q.Kinds, known)
		}
	}
	return q, nil
}

// notAKind explains why a name is none of those of the kinds that have entities.
func (d *Description) notAKind(name string, names []string) error {
	for _, k := range d.Kinds {
		if k.Name == name {
			return fmt.Errorf("%s is a %s, not a kind of entities: %s", name, k.Layer, spelling.Help("", "kinds", names))
		}
	}
	return fmt.Errorf("unknown kind %.70q: %s", name, spelling.Help(name, "kinds", names))
}

// unreadable explains why none of some kinds, which have the known attributes, has another.
func (d *Description) unreadable(name string, kinds sim.KindSet, known []string) error {
	for i, k := range d.Kinds {
		if reason := k.Withheld[strings.ToLower(name)]; reason != "" && kinds&(1<<i) != 0 {
			return fmt.Errorf("cannot read %.70q of %s: %s", name, k.Name, reason)
		}
	}
	help := spelling.Help(name, "attributes", slices.Compact(known))
	coordinates := []string{"x", "y", "z", "longitude", "latitude", "altitude"}
	switch {
	case d.Space != "" || !slices.Contains(coordinates, strings.ToLower(name)):
		return fmt.Errorf("unknown attribute %.70q: %s", name, help)
	case d.Network != "":
		return fmt.Errorf("unknown attribute %q: model %s has no space, and its entities are at the nodes of network %s; %s",
			name, d.Model, d.Network, help)
	}
	return fmt.Errorf("unknown attribute %q: model %s has no space, so its entities have no positions; %s", name, d.Model, help)
}
