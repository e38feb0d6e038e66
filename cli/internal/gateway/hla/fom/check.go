package fom

import (
	"fmt"
	"math"
	"strings"
	"unicode"
)

// Limits of what a federate can make an RTI read and hold.
const (
	// maxSize is the number of bytes of a module.
	maxSize = 8 << 20
	// maxElements is the number of XML elements of a module.
	maxElements = 200_000
	// maxDepth is how deep they nest.
	maxDepth = 64
	// maxName is the number of bytes of a name; for a class, of its full name.
	maxName = 512
	// maxDefinitions is the number of classes, members, dimensions and so on of a Model.
	maxDefinitions = 50_000
)

// complaint keeps the first error in a module.
type complaint struct {
	module string
	err    error
}

func (c *complaint) failf(line Line, format string, args ...any) {
	if c.err != nil {
		return
	}
	where := fmt.Sprintf("FOM module %q", shortName(c.module))
	if line > 0 {
		where += fmt.Sprintf(", line %d", line)
	}
	c.err = fmt.Errorf("%s: %s", where, fmt.Sprintf(format, args...))
}

// shortName keeps the end of a module's name, which is often a path.
func shortName(name string) string { return name[max(len(name)-maxName, 0):] }

// check finds what is wrong with a module whatever other modules there are.
func (m *Module) check() error {
	c := &complaint{module: m.Name}
	c.checkObject(m.objectRoot(), 0)
	c.checkInteraction(m.interactionRoot(), 0)
	for _, d := range m.Dimensions {
		c.checkName(d.Line, "dimension", d.Name, d.Value)
	}
	for _, t := range m.Transportations {
		c.checkName(t.Line, "transportation", t.Name, t.Reliable)
	}
	for _, r := range m.UpdateRates {
		c.checkName(r.Line, "updateRate", r.Name, "")
		if !(r.Rate >= 0) || math.IsInf(r.Rate, 0) {
			c.failf(r.Line, "update rate %s is %v: expected a number of updates per second", r.Name, r.Rate)
		}
	}
	for _, s := range m.Switches.List {
		c.checkName(0, "switches", s.XMLName.Local, s.ResignAction)
	}
	return c.err
}

// checkName checks the name of an element, and the property that a Model keeps with it.
func (c *complaint) checkName(line Line, element, name, property string) {
	if name == "" {
		c.failf(line, "<%s> has no <name>: add one, as in the 2010 and 2025 formats", element)
	}
	for _, text := range []string{name, property} {
		if len(text) > maxName || strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
			c.failf(line, "%.70q in <%s>: expected at most %d bytes of printable characters", text, element, maxName)
		}
	}
}

// checkClass checks the name of a class, before which its full name has so many bytes.
func (c *complaint) checkClass(line Line, element, name string, before int) {
	c.checkName(line, element, name, "")
	switch {
	case strings.Contains(name, "."):
		c.failf(line, "the name of class %s has a dot: nest a class in its superclass instead", name)
	case before+len(name) > maxName:
		c.failf(line, "the full name of class %s has more than %d bytes: shorten it", name, maxName)
	case before > 0 && (name == ObjectRoot || name == InteractionRoot):
		c.failf(line, "%s is beside or inside another class: nest all classes in one root", name)
	}
}

func (c *complaint) checkObject(o ObjectClass, before int) {
	c.checkClass(o.Line, "objectClass", o.Name, before)
	for _, a := range o.Attributes {
		c.checkName(a.Line, "attribute", a.Name, a.DataType)
		c.checkOrder(a.Line, a.Name, a.Order)
	}
	for _, sub := range o.Classes {
		c.checkObject(sub, before+len(o.Name)+1)
	}
}

func (c *complaint) checkInteraction(i InteractionClass, before int) {
	c.checkClass(i.Line, "interactionClass", i.Name, before)
	c.checkOrder(i.Line, i.Name, i.Order)
	for _, p := range i.Parameters {
		c.checkName(p.Line, "parameter", p.Name, p.DataType)
	}
	for _, sub := range i.Classes {
		c.checkInteraction(sub, before+len(i.Name)+1)
	}
}

func (c *complaint) checkOrder(line Line, name, order string) {
	if order != "" && standardOrder(order) == "" {
		c.failf(line, "%s has the order %.70q: expected %s or %s", name, order, Receive, TimeStamp)
	}
}

// standardOrder returns an order as the standard spells it, or "".
func standardOrder(order string) string {
	for _, standard := range []string{Receive, TimeStamp} {
		if strings.EqualFold(order, standard) {
			return standard
		}
	}
	return ""
}
