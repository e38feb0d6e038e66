package hla

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// The classes below the roots. Their prefix keeps them apart from those of other modules.
const (
	prefix      = "Simnode"
	entityClass = prefix + "Entity"
	inputClass  = prefix + "Input"
	rowClass    = prefix + "Row"
	endClass    = prefix + "End"
)

// The places of the attributes that every entity has. Those of its kind follow.
const (
	idAt = iota
	nameAt
	sideAt
	positionAt
	velocityAt
)

const textType, boolType = "HLAunicodeString", "HLAboolean"

// Every class may be published and subscribed to, as by a recorder that plays a run back.
const sharing = "PublishSubscribe"

// model is the FOM of a run, with what its classes stand for.
type model struct {
	module *fom.Module
	// kinds has a class for each of exchange.Kinds; inputs and tables have one for each of the
	// description's.
	kinds, inputs, tables []*class
	end                   *class
	axes                  []axis

	typeNames names
}

// class is an object class or an interaction class.
type class struct {
	// name is the path from the root, and members includes the inherited ones.
	name    string
	members []string
	// index is that of the kind, input or table in the description.
	index int
	// attributes holds a kind's own attributes, by the names that the run knows.
	attributes []string

	// The RTI gives the handles, once the run has joined.
	handle  uint32
	handles []uint32
}

// axis is a dimension: a coordinate from least on, in cells.
type axis struct {
	name, coordinate string
	least, perUnit   float64
	cells            uint32
}

func (a *axis) cell(x float64) uint32 {
	return uint32(min(max(math.Floor((x-a.least)*a.perUnit), 0), float64(a.cells-1)))
}

// FOM returns the module that describes a run to federates.
func FOM(d *participant.Description) *fom.Module { return newModel(d).module }

func newModel(d *participant.Description) *model {
	m := &model{typeNames: names{}, module: &fom.Module{Name: "simnode", Identification: fom.Identification{
		Name: cmp.Or(d.Title, d.Model), Type: "FOM", Version: "1", Description: "A simnode run of the model " + d.Model,
	}}}
	if d.Space != "" {
		m.module.Objects = []fom.ObjectClass{m.entities(d)}
	}
	end := interaction(endClass, "the run has reached its end, and resigns",
		fom.Parameter{Name: "Time", DataType: m.whole("ns"), Semantics: "when it ended"})
	m.end = &class{name: endClass, members: []string{"Time"}}
	m.module.Interactions = []fom.InteractionClass{m.inputClasses(d), m.rowClasses(d), end}
	return m
}

func attribute(name, dataType, semantics string) fom.Attribute {
	return fom.Attribute{Name: name, DataType: dataType, UpdateType: "Conditional", UpdateCondition: "On change",
		Ownership: "NoTransfer", Sharing: sharing, Transportation: fom.Reliable, Order: fom.TimeStamp, Semantics: semantics}
}

func interaction(name, semantics string, parameters ...fom.Parameter) fom.InteractionClass {
	return fom.InteractionClass{Name: name, Sharing: sharing, Transportation: fom.Reliable, Order: fom.TimeStamp,
		Semantics: semantics, Parameters: parameters}
}

// entity returns the superclass of all kinds, and adds the dimensions.
func (m *model) entity(d *participant.Description) fom.ObjectClass {
	position := [3]string{"X", "Y", "Z"}
	velocity := [3]string{"X", "Y", "Z"}
	unit := "m"
	m.axes = []axis{{prefix + "X", "x", -1e9, 1, 2e9}, {prefix + "Y", "y", -1e9, 1, 2e9}}
	if d.Space == "earth" {
		position = [3]string{"Longitude", "Latitude", "Altitude"}
		velocity = [3]string{"East", "North", "Up"}
		unit = "deg"
		m.axes = []axis{{prefix + "Longitude", "longitude", -180, 1000, 360_000}, {prefix + "Latitude", "latitude", -90, 1000, 180_000}}
	}
	sides := "empty"
	for _, side := range d.Sides {
		sides += ", or " + side.Name
	}
	base := fom.ObjectClass{Name: entityClass, Sharing: sharing, Semantics: "an entity that has a position", Attributes: []fom.Attribute{
		idAt:       attribute("ID", m.whole(""), "its ID in the run, as used in table rows"),
		nameAt:     attribute("Name", textType, "its name or label, which may be empty"),
		sideAt:     attribute("Side", textType, sides),
		positionAt: attribute("Position", m.record("Position", position, unit, unit, "m"), "its position at the time stamp"),
		velocityAt: attribute("Velocity", m.record("Velocity", velocity, "m/s", "m/s", "m/s"), "its velocity from then on"),
	}}
	for _, a := range m.axes {
		base.Dimensions = append(base.Dimensions, a.name)
		m.module.Dimensions = append(m.module.Dimensions, fom.Dimension{
			Name: a.name, InputTypes: []string{m.number(unit)}, InputDescription: "the " + a.coordinate + " of an entity",
			UpperBound: uint64(a.cells), Normalization: fmt.Sprintf("floor((%s + %.0f) * %g)", a.coordinate, -a.least, a.perUnit),
			OutputSemantics: "the cell that contains it", Value: "Excluded",
		})
	}
	return base
}

func (m *model) entities(d *participant.Description) fom.ObjectClass {
	base := m.entity(d)
	classes := names{}
	inlets := exchange.Inlets(d)
	// Position and Side tell these already.
	told := []string{"position.x", "position.y", "position.z", "position.lon", "position.lat", "position.alt", "x", "y", "z"}
	if d.Space == "earth" {
		told = append(told[:6], "longitude", "latitude", "altitude")
	}
	if len(d.Sides) > 0 {
		told = append(told, "side")
	}
	for _, i := range exchange.Kinds(d) {
		kind, members := &d.Kinds[i], names{}
		sub := fom.ObjectClass{Name: classes.add(kind.Name), Sharing: sharing, Semantics: "the kind " + kind.Name}
		if slices.ContainsFunc(inlets, func(in *exchange.Inlet) bool { return in.Kind == i }) {
			sub.Semantics += "; a federate's objects of this class become entities of the run"
		}
		c := &class{name: entityClass + "." + sub.Name, index: i}
		for _, a := range base.Attributes {
			c.members = append(c.members, members.add(a.Name))
		}
		for _, name := range kind.Attributes {
			if !slices.Contains(told, name) {
				a := attribute(members.add(name), m.number(""), "the attribute "+name+", or NaN while it has no value")
				sub.Attributes = append(sub.Attributes, a)
				c.members = append(c.members, a.Name)
				c.attributes = append(c.attributes, name)
			}
		}
		base.Classes, m.kinds = append(base.Classes, sub), append(m.kinds, c)
	}
	return base
}

func (m *model) inputClasses(d *participant.Description) fom.InteractionClass {
	base := interaction(inputClass, "an input for the run",
		fom.Parameter{Name: "Entity", DataType: textType, Semantics: "the name of the receiver, or its ID in decimal digits"})
	classes := names{}
	for _, info := range d.Inputs {
		sub := interaction(classes.add(info.Name), cmp.Or(info.Doc, "the input "+info.Name))
		for _, f := range info.Fields {
			sub.Parameters = append(sub.Parameters, fom.Parameter{Name: f.Name, DataType: m.dataType(string(f.Type), f.Unit), Semantics: describeField(&f)})
		}
		m.inputs = append(m.inputs, addSubclass(&base, sub))
	}
	return base
}

func describeField(f *sim.InputField) string {
	parts := []string{cmp.Or(f.Doc, f.Name)}
	if f.Min != nil {
		parts = append(parts, strings.TrimSpace(fmt.Sprintf("at least %g %s", *f.Min, f.Unit)))
	}
	if f.Max != nil {
		parts = append(parts, strings.TrimSpace(fmt.Sprintf("at most %g %s", *f.Max, f.Unit)))
	}
	if len(f.Enum) > 0 {
		parts = append(parts, fmt.Sprintf("one of %q", f.Enum))
	}
	if f.Type == sim.EntityInput {
		parts = append(parts, "a name, or an ID in decimal digits")
	}
	if f.Default != nil {
		parts = append(parts, "optional")
	}
	return strings.Join(parts, "; ")
}

func (m *model) rowClasses(d *participant.Description) fom.InteractionClass {
	base := interaction(rowClass, "a row that the run has written",
		fom.Parameter{Name: "Row", DataType: m.whole(""), Semantics: "its number in its table, from 0"},
		fom.Parameter{Name: "Time", DataType: m.whole("ns"), Semantics: "when it was written"},
		fom.Parameter{Name: "Entity", DataType: m.whole(""), Semantics: "the ID of the entity that wrote it"})
	classes := names{}
	for _, t := range d.Tables {
		sub := interaction(classes.add(t.Name), "the table "+t.Name)
		for _, c := range t.Columns {
			if c.Type == "entity" {
				c.Type = "int" // unlike an input, a row has no names
			}
			sub.Parameters = append(sub.Parameters, fom.Parameter{Name: c.Name, DataType: m.dataType(c.Type, c.Unit), Semantics: "the column " + c.Name})
		}
		m.tables = append(m.tables, addSubclass(&base, sub))
	}
	return base
}

// addSubclass also makes the names of its parameters legal.
func addSubclass(base *fom.InteractionClass, sub fom.InteractionClass) *class {
	c := &class{name: base.Name + "." + sub.Name, index: len(base.Classes)}
	members := names{}
	for _, p := range base.Parameters {
		c.members = append(c.members, members.add(p.Name))
	}
	for i, p := range sub.Parameters {
		sub.Parameters[i].Name = members.add(p.Name)
		c.members = append(c.members, sub.Parameters[i].Name)
	}
	base.Classes = append(base.Classes, sub)
	return c
}

// dataType returns that for the type of a field or a column.
func (m *model) dataType(typ, unit string) string {
	switch sim.InputType(typ) {
	case sim.TextInput, sim.EntityInput:
		return textType
	case sim.BoolInput:
		return boolType
	case sim.NumberInput, "float":
		return m.number(unit)
	case sim.DurationInput, "time":
		return m.whole("ns")
	}
	return m.whole(unit)
}

func (m *model) number(unit string) string { return m.simple("Number", "HLAfloat64BE", unit) }
func (m *model) whole(unit string) string  { return m.simple("Integer", "HLAinteger64BE", unit) }

// simple finds or adds a data type. A FOM states units only there.
func (m *model) simple(name, representation, unit string) string {
	for _, t := range m.module.SimpleTypes {
		if t.Representation == representation && t.Units == cmp.Or(unit, "NA") {
			return t.Name
		}
	}
	if unit != "" {
		name += "_" + strings.ReplaceAll(unit, "/", "_per_")
	}
	name = m.typeNames.add(prefix + name)
	m.module.SimpleTypes = append(m.module.SimpleTypes, fom.SimpleType{Name: name, Representation: representation,
		Units: cmp.Or(unit, "NA"), Resolution: "NA", Accuracy: "NA", Semantics: "NA"})
	return name
}

func (m *model) record(name string, fields [3]string, units ...string) string {
	t := fom.RecordType{Name: prefix + name, Encoding: "HLAfixedRecord", Semantics: "NA"}
	for i, field := range fields {
		t.Fields = append(t.Fields, fom.Parameter{Name: field, DataType: m.number(units[i]), Semantics: "NA"})
	}
	m.module.RecordTypes = append(m.module.RecordTypes, t)
	return t.Name
}

// names holds those that are taken in some scope.
type names map[string]bool

// add takes the nearest free name that both the standard and generators of code allow.
func (taken names) add(name string) string {
	legal := strings.Map(func(r rune) rune {
		if ('a' <= r && r <= 'z') || ('A' <= r && r <= 'Z') || ('0' <= r && r <= '9') {
			return r
		}
		return '_'
	}, fmt.Sprintf("%.200s", strings.TrimSuffix(name, ")")))
	if lower := strings.ToLower(legal); legal == "" || legal[0] <= '9' || lower == "na" || strings.HasPrefix(lower, "hla") {
		legal = "_" + legal
	}
	name = legal
	for n := 2; taken[name]; n++ {
		name = fmt.Sprint(legal, "_", n)
	}
	taken[name] = true
	return name
}
