package fom

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// With returns the model with more modules, which may refer to each other in any order. A module
// may repeat what another defines, and add members, dimensions and directed interactions to its
// classes. An error means that the modules are inconsistent, or exceed maxDefinitions.
func (m *Model) With(modules ...*Module) (*Model, error) {
	g := &merger{Model: &Model{
		Objects: m.Objects.clone(), Interactions: m.Interactions.clone(), Dimensions: m.Dimensions.clone(),
		Transportations: m.Transportations.clone(), UpdateRates: m.UpdateRates.clone(), switches: m.switches.clone(), size: m.size,
	}}
	// Each pass refers only to what earlier passes have defined.
	for _, pass := range []func(*Module){
		func(module *Module) { g.err = module.check() },
		g.addTables,
		func(module *Module) { g.addInteraction(module.interactionRoot(), nil) },
		func(module *Module) { g.addObject(module.objectRoot(), nil) },
	} {
		for _, module := range modules {
			g.module = strings.Clone(shortName(module.Name))
			pass(module)
			if g.err != nil {
				return nil, g.err
			}
		}
	}
	if err := cmp.Or(g.Objects.checkInherited(), g.Interactions.checkInherited()); err != nil {
		return nil, err
	}
	return g.Model, nil
}

// merger adds modules to a model that nobody else has yet.
type merger struct {
	*Model
	complaint
}

// grow counts a new definition.
func (g *merger) grow(line Line) {
	if g.size++; g.size > maxDefinitions {
		g.failf(line, "the modules of a federation can contain at most %d classes, attributes and other definitions: remove some",
			maxDefinitions)
	}
}

// addTables keeps only what an RTI uses, so that no text of unlimited length stays in memory.
func (g *merger) addTables(m *Module) {
	const differs = "%s %s has %s %v, but %v where it was first defined: make them match"
	for _, d := range m.Dimensions {
		switch old := g.Dimensions.Named(d.Name); {
		case old == nil:
			g.grow(d.Line)
			g.Dimensions.add(d.Name, Dimension{Name: d.Name, UpperBound: cmp.Or(d.UpperBound, noBound), Value: d.Value})
		case d.UpperBound == 0:
		case old.UpperBound == noBound:
			old.UpperBound, old.Value = d.UpperBound, cmp.Or(old.Value, d.Value)
		case old.UpperBound != d.UpperBound:
			g.failf(d.Line, differs, "dimension", d.Name, "the upper bound", d.UpperBound, old.UpperBound)
		}
	}
	for _, t := range m.Transportations {
		if old := g.Transportations.Named(t.Name); old == nil {
			g.grow(t.Line)
			g.Transportations.add(t.Name, Transportation{Name: t.Name, Reliable: t.Reliable})
		} else if old.Reliable = cmp.Or(old.Reliable, t.Reliable); t.Reliable != "" && !strings.EqualFold(old.Reliable, t.Reliable) {
			g.failf(t.Line, differs, "transportation", t.Name, "<reliable>", t.Reliable, old.Reliable)
		}
	}
	for _, r := range m.UpdateRates {
		if old := g.UpdateRates.Named(r.Name); old == nil {
			g.grow(r.Line)
			g.UpdateRates.add(r.Name, UpdateRate{Name: r.Name, Rate: r.Rate})
		} else if old.Rate != r.Rate {
			g.failf(r.Line, differs, "update rate", r.Name, "the rate", r.Rate, old.Rate)
		}
	}
	for _, s := range m.Switches.List {
		if g.switches.Named(s.XMLName.Local) == nil {
			g.grow(0)
			g.switches.add(s.XMLName.Local, s)
		}
	}
}

// place is a declaration that is being merged.
type place struct {
	line  Line
	class *Class
	// member is empty for the class itself.
	member string
	// origin is the module with the earlier declaration.
	origin string
}

func (p place) String() string {
	if p.member == "" {
		return "class " + p.class.Name
	}
	return p.member + " of class " + p.class.Name
}

func (g *merger) addObject(decl ObjectClass, parent *Class) {
	c := g.class(&g.Objects, parent, decl.Name, decl.Line)
	g.addDimensions(c, decl.Dimensions, decl.Line)
	for _, d := range decl.Directed {
		if target := g.Interactions.Named(d.Name); target != nil {
			g.link(&c.directed, target.Handle, decl.Line)
		} else if !strings.HasPrefix(strings.TrimPrefix(d.Name, InteractionRoot+"."), "HLAmanager.") {
			g.undefined(place{line: decl.Line, class: c}, "directed interaction", d.Name)
		}
	}
	for _, a := range decl.Attributes {
		if parent == nil && a.Name == PrivilegeToDelete {
			continue // the standard defines it, and editors repeat it in many ways
		}
		member, at := g.member(&g.Objects, c, Parameter{Line: a.Line, Name: a.Name, DataType: a.DataType})
		g.setDelivery(at, &member.Delivery, a.Order, a.Transportation)
		g.addDimensions(c, a.Dimensions, a.Line)
	}
	for _, sub := range decl.Classes {
		g.addObject(sub, c)
	}
}

func (g *merger) addInteraction(decl InteractionClass, parent *Class) {
	c := g.class(&g.Interactions, parent, decl.Name, decl.Line)
	g.addDimensions(c, decl.Dimensions, decl.Line)
	// The root keeps the standard's delivery, like the privilege to delete.
	if parent != nil && (decl.Order != "" || decl.Transportation != "") {
		c.origin = cmp.Or(c.origin, g.module)
		g.setDelivery(place{line: decl.Line, class: c, origin: c.origin}, &c.Delivery, decl.Order, decl.Transportation)
	}
	for _, p := range decl.Parameters {
		g.member(&g.Interactions, c, p)
	}
	for _, sub := range decl.Classes {
		g.addInteraction(sub, c)
	}
}

// class finds or adds a class.
func (g *merger) class(tree *Classes, parent *Class, name string, line Line) *Class {
	if parent != nil {
		name = parent.Name + "." + name
	}
	if c := tree.At(tree.byName[name]); c != nil {
		return c
	}
	g.grow(line)
	return tree.add(name, parent)
}

// member finds or adds a member.
func (g *merger) member(tree *Classes, c *Class, decl Parameter) (*Member, place) {
	if c.own.Named(decl.Name) == nil {
		g.grow(decl.Line)
		tree.members++
		c.own.add(decl.Name, Member{Handle: tree.members, Name: decl.Name, Delivery: Delivery{Transportation: ReliableHandle}, origin: g.module})
	}
	m := c.own.Named(decl.Name)
	at := place{decl.Line, c, m.Name, m.origin}
	g.agree(at, "data type", &m.DataType, decl.DataType)
	return m, at
}

// agree sets a property that no module has stated yet, and refuses a contradiction.
func (g *merger) agree(at place, property string, known *string, stated string) {
	if *known = cmp.Or(*known, stated); stated != "" && stated != *known {
		g.failf(at.line, "%v has the %s %q, but %q in module %q: make them match", at, property, stated, *known, at.origin)
	}
}

func (g *merger) setDelivery(at place, d *Delivery, order, transportation string) {
	g.agree(at, "order", &d.order, standardOrder(order))
	g.agree(at, "transportation", &d.transportation, transportation)
	d.TimeStamped = d.order == TimeStamp
	d.Transportation = g.Transportations.Handle(cmp.Or(d.transportation, Reliable))
	if d.Transportation == 0 {
		g.undefined(at, "transportation", transportation)
	}
}

func (g *merger) addDimensions(c *Class, names []string, line Line) {
	for _, name := range names {
		if handle := g.Dimensions.Handle(name); handle != 0 {
			g.link(&c.dimensions, handle, line)
		} else if name != "" && name != "NA" {
			g.undefined(place{line: line, class: c}, "dimension", name)
		}
	}
}

// link adds a handle to a sorted set.
func (g *merger) link(set *[]uint32, handle uint32, line Line) {
	if i, found := slices.BinarySearch(*set, handle); !found && g.err == nil {
		g.grow(line)
		*set = slices.Insert(*set, i, handle)
	}
}

func (g *merger) undefined(at place, what, name string) {
	g.failf(at.line, "%v has the %s %.200q, which no module defines: add the module that defines it", at, what, name)
}

// checkInherited refuses a member with the name of an inherited one. Either may be the newer.
func (t *Classes) checkInherited() error {
	for _, c := range t.list {
		for _, m := range c.own.list {
			if inherited := c.Parent.MemberNamed(m.Name); inherited != nil {
				return fmt.Errorf("FOM module %q: class %s declares %s, which it also inherits according to module %q: "+
					"remove or rename one",
					m.origin, c.Name, m.Name, cmp.Or(inherited.origin, "HLAstandardMIM"))
			}
		}
	}
	return nil
}
