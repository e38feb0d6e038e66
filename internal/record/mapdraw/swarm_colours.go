package mapdraw

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

const (
	// shades is the number of colours for a quantity.
	shades = 16
	// hues is the number of colours for an angle.
	hues = 24
	// wholeCategories is the number of whole values that the live view takes for categories.
	wholeCategories = 6
)

// valueColours colours values by the rules of the live view, which web/src/map/styling.ts has.
type valueColours struct {
	declared.Meaning
	// named holds the categories that the model has given to the values.
	named []sim.Category
	// areKinds is set if the values are the numbers of kinds.
	areKinds bool
	// least and most are the extremes of the finite values, and whole is set if all are integers.
	least, most float64
	whole       bool
}

func newValueColours() valueColours {
	return valueColours{least: math.Inf(1), most: math.Inf(-1), whole: true}
}

// include widens the scale to a value.
func (c *valueColours) include(v float64) {
	if math.Abs(v) <= math.MaxFloat64 {
		c.least, c.most = min(c.least, v), max(c.most, v)
		c.whole = c.whole && v == math.Trunc(v)
	}
}

// agentColours colours agents by their kind, or by their first attribute.
type agentColours struct {
	*crowd.Snapshot
	valueColours
}

func newAgentColours(p *sim.Program, kind uint16, s *crowd.Snapshot) agentColours {
	c := agentColours{Snapshot: s, valueColours: newValueColours()}
	c.areKinds = len(s.Attributes) == 0
	attribute := "kind"
	if !c.areKinds {
		attribute = s.Attributes[0].Name
		c.Meaning = p.Legend(kind).Meanings[attribute]
		c.Unit = cmp.Or(c.Unit, s.Attributes[0].Unit)
	}
	for _, a := range p.NamedAttributes() {
		if strings.EqualFold(a.Attribute, attribute) {
			c.named = a.Categories
		}
	}
	for _, a := range s.Agents {
		c.include(c.value(a))
	}
	return c
}

func (c valueColours) isCategorical() bool {
	return c.areKinds || (c.Unit == "" && c.whole && c.least >= 0 && c.most < wholeCategories)
}

func (c valueColours) isLogarithmic() bool {
	return c.whole && c.least >= 0 && c.most > 1e5 && c.most > 1e3*c.least
}

func (c agentColours) value(a crowd.Agent) float64 {
	if c.areKinds {
		return float64(a.Kind)
	}
	return float64(a.Values[0])
}

func (c agentColours) of(a crowd.Agent) picture.Colour { return c.ink(c.value(a)) }

func (c valueColours) ink(v float64) picture.Colour {
	switch {
	case !(math.Abs(v) <= math.MaxFloat64):
		return picture.None
	case len(c.named) > 0:
		i := slices.IndexFunc(c.named, func(n sim.Category) bool { return float32(n.Value) == float32(v) })
		if i < 0 || c.named[i].Colour == "grey" {
			return picture.Border
		}
		return picture.Category(slices.Index(sim.Colours(), c.named[i].Colour))
	case c.Turn > 0:
		return picture.Angle(math.Round(hues*v/c.Turn) / hues)
	case c.isCategorical():
		return picture.Category(int(v))
	case c.least == c.most:
		return shade(shades / 2)
	case c.isLogarithmic():
		return shade(int(shades * sim.Log(1+v-c.least) / sim.Log(1+c.most-c.least)))
	}
	return shade(int(shades * (v - c.least) / (c.most - c.least)))
}

// shade omits the end of the scale that would be lost on white.
func shade(step int) picture.Colour {
	return picture.Quantity(0.93 * float64(min(step, shades-1)) / (shades - 1))
}

// legend counts the agents of each kind, and explains the colours. It is in pixels.
func (c agentColours) legend() (svg string, height int) {
	l := legendLines{x: 10, y: 18}
	for kind, name := range c.Kinds {
		label := report.Shorten(name, 40) + " (" + count(c.Counts[kind]) + ")"
		if c.areKinds {
			l.add(label, c.ink(float64(kind)))
		} else {
			l.add(label)
		}
	}
	if !c.areKinds {
		c.explain(&l, c.Attributes[0].Name)
	}
	return l.svg, l.y + 10
}

// explain adds the colours of a quantity to a legend.
func (c valueColours) explain(l *legendLines, quantity string) {
	name := "colour: " + report.Shorten(quantity, 40)
	if c.Doc != "" && len(c.named) == 0 {
		name += " (" + report.Shorten(c.Doc, 70) + ")"
	}
	switch {
	case c.least > c.most:
		l.add(name + " has no values")
	case len(c.named) > 0:
		l.add(name)
		for _, n := range c.named {
			l.add(report.Shorten(n.Name, 40), c.ink(n.Value))
		}
	case c.Turn > 0:
		l.add(name)
		l.newLine()
		for degrees := 0; degrees < 360; degrees += 45 {
			l.add(fmt.Sprint(degrees, "°"), picture.Angle(float64(degrees)/360))
		}
	case c.isCategorical() || c.least == c.most:
		l.add(name)
		for i := range int(c.most-c.least) + 1 {
			l.add(withUnit(c.least+float64(i), c.Unit), c.ink(c.least+float64(i)))
		}
	default:
		var inks []picture.Colour
		for step := range shades {
			inks = append(inks, shade(step))
		}
		high := withUnit(c.most, c.Unit)
		if c.isLogarithmic() {
			high += ", logarithmic"
		}
		l.add(name + ", from " + report.Rounded(c.least))
		l.add("to "+high, inks...)
	}
}

// legendLines lays out labels from left to right, and then in further lines.
type legendLines struct {
	svg  string
	x, y int
}

func (l *legendLines) newLine() {
	const margin, lineHeight = 10, 18
	l.x = margin
	l.y += lineHeight
}

// add adds a label after its colours.
func (l *legendLines) add(label string, inks ...picture.Colour) {
	const side, perLetter = 10, 7
	const gap = 14
	width := len(inks)*side + 5 + perLetter*len([]rune(label))
	if l.x+width > picture.Width {
		l.newLine()
	}
	for i, ink := range inks {
		l.svg += fmt.Sprintf(`<rect x="%d" y="%d" width="%d" height="%[3]d" %s/>`, l.x+i*side, l.y-side, side, ink.Fill())
	}
	l.svg += text(l.x+len(inks)*side+5, l.y, "", label)
	l.x += width + gap
}
