package sim

import (
	"slices"
	"strings"
)

// Category is a value of a field or an attribute that stands for a state, such as a burning tree or
// a side.
type Category struct {
	Value float64 `json:"value"`
	Name  string  `json:"name"`
	// Colour is blue, orange, green, pink, sky, red or grey.
	Colour string `json:"colour"`
}

const categoryColours = "blue, orange, green, pink, sky, red, grey"

// Colours returns the names of the colours of categories and figures.
func Colours() []string { return strings.Split(categoryColours, ", ") }

func isColour(name string) bool { return slices.Contains(Colours(), name) }

// NamedAttribute is an attribute whose values are categories. It is for engines.
type NamedAttribute struct {
	Attribute  string     `json:"attribute"`
	Categories []Category `json:"categories"`
}

// DrawCategories names the values of an attribute, and gives each a colour, for all kinds that have
// it. Other values are grey. A kind starts with these colours if its Style.Colour is the attribute.
func (b *Builder) DrawCategories(attribute string, categories ...Category) {
	b.mustBeInSetup("DrawCategories")
	b.checkCategories("attribute "+attribute, categories)
	layout := &b.prog.Layout
	if slices.ContainsFunc(layout.named, func(a NamedAttribute) bool { return strings.EqualFold(a.Attribute, attribute) }) {
		b.faultf("style of attribute %s: its categories are given twice", attribute)
	}
	layout.named = append(layout.named, NamedAttribute{attribute, append([]Category{}, categories...)})
}

// NamedAttributes returns what DrawCategories has declared.
func (p *Program) NamedAttributes() []NamedAttribute { return p.Layout.named }

func (b *Builder) checkCategories(what string, categories []Category) {
	for i, c := range categories {
		switch {
		case !isColour(c.Colour):
			b.faultf("style of %s: category %q has the colour %q: use one of %s", what, c.Name, c.Colour, categoryColours)
		case !finite(c.Value):
			b.faultf("style of %s: category %q has the value %g, which is not drawn", what, c.Name, c.Value)
		case slices.ContainsFunc(categories[:i], func(earlier Category) bool { return earlier.Value == c.Value }):
			b.faultf("style of %s: two categories have the value %g", what, c.Value)
		}
	}
}

// checkNamedAttributes runs after setup, since the kinds may be declared later.
func (b *Builder) checkNamedAttributes() {
	p := b.prog
	var names []string
	for _, a := range p.Layout.named {
		names = append(names, a.Attribute)
	}
	for _, a := range p.Layout.described {
		names = append(names, a.Name)
	}
	for _, name := range names {
		found := false
		for kind := range p.Kinds {
			found = found || p.hasAttribute(uint16(kind), name)
		}
		if !found {
			b.faultf("style of attribute %s: no kind has this attribute: "+
				"specify a numeric field of a state, or add it to a style's Derived", name)
		}
	}
}
