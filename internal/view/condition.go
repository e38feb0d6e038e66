package view

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxConditions limits the conditions that each entity of a frame is tested against.
const maxConditions = 8

// Filtered says how many entities of a frame have passed its filter.
type Filtered struct {
	// Tested counts the entities that would be drawn without the filter, inside the box or not.
	Tested int `json:"tested"`
	// Passed counts the tested entities that meet all conditions.
	Passed int `json:"passed"`
	// Hidden holds the IDs of the selected entities that fail a condition.
	Hidden []string `json:"hidden"`
}

// condition compares a series, or else an attribute, with a number. Breakpoints and filters share
// its syntax, as in "altitude >= 3 km", "side = blue" or "radar.Detections > 5".
type condition struct {
	node.Condition
	series int
	// attribute is nil for a condition on a series. Otherwise it has an entry per kind, which is
	// nil if the kind lacks the attribute.
	attribute []node.Gauge
}

// holds reports whether x meets the condition exactly. A filter compares only the digits shown.
func (c *condition) holds(x float64) bool {
	return (c.Less && x < c.Number) || (c.Equal && x == c.Number) || (c.Greater && x > c.Number)
}

var conditionSyntax = regexp.MustCompile(`^\s*([^<>=!]*[^<>=!\s])\s*(<=|>=|==|!=|<|>|=)\s*("((?s).*)"|'((?s).*)'|([^<>=!]*[^<>=!\s]))\s*$`)

// condition parses a condition on an attribute of the given kinds. A breakpoint's condition may
// test a series instead, but must not test the region, since a replay has only one region.
func (d *description) condition(text string, kinds sim.KindSet, ofBreakpoint bool) (c *condition, err error) {
	parts := conditionSyntax.FindStringSubmatch(text)
	if parts == nil || len(text) > maxText {
		return nil, errorf(Invalid,
			"cannot read the condition %q: expected a name, one of < <= > >= == != and a value, "+
				"such as \"speed > 5\"",
			clip(text))
	}
	name := parts[1]
	operator := strings.Replace(parts[2], "!=", "<>", 1)
	value := parts[3]
	unquoted := parts[4] + parts[5] + parts[6]
	c = &condition{Condition: node.Condition{
		Attribute: name,
		Less:      strings.Contains(operator, "<"),
		Equal:     strings.Contains(operator, "="),
		Greater:   strings.Contains(operator, ">"),
	}}
	what := "attribute"
	var known []string
	if ofBreakpoint {
		what = "series or attribute"
		for _, s := range d.prog.Series {
			known = append(known, s.Name)
		}
	}
	// Names ignore case, and a series wins over an attribute, unless only the attribute has exactly
	// the given spelling.
	spelled := slices.ContainsFunc(d.about.Kinds, func(k Kind) bool {
		return slices.Contains(k.Attributes, name)
	})
	c.series, err = find("series", name, known)
	if err == nil && (!spelled || known[c.series] == name) {
		c.Number, err = numberIn(name, d.prog.Series[c.series].Unit, value)
		return c, err
	}
	var found []sim.Attribute
	asText := &condition{Condition: c.Condition, attribute: make([]node.Gauge, len(d.prog.Kinds))}
	asText.Attribute = sim.TextIndex(name)
	c.attribute = make([]node.Gauge, len(d.prog.Kinds))
	for i, k := range d.about.Kinds {
		if kinds&(1<<i) == 0 {
			continue
		}
		known = slices.Concat(known, k.Attributes, k.Texts)
		asText.attribute[i], _ = asText.Gauge(d.prog, uint16(i))
		if read, a := c.Gauge(d.prog, uint16(i)); read != nil {
			if unit, listed := k.Units[a.Name]; listed { // the program of a recording lacks some units
				a.Unit = unit
			}
			c.attribute[i] = read
			found = append(found, a)
		}
	}
	if d.ofAgentKind(c, unquoted) {
		return c, nil
	}
	if found != nil {
		c.Number, err = d.valueOf(found, value)
	}
	isText := slices.ContainsFunc(asText.attribute, func(g node.Gauge) bool { return g != nil })
	isRegion := func(a sim.Attribute) bool { return a.Name == "region" && a.Read == nil }
	switch {
	case isText && (found == nil || err != nil):
		index, err := find("text", unquoted, d.prog.Texts())
		asText.Number = float64(index)
		return asText, err
	case found == nil:
		for _, k := range d.prog.Kinds {
			if reason := k.Withheld()[strings.ToLower(name)]; reason != "" {
				return nil, errorf(Invalid, "a condition cannot use %s: %s", name, reason)
			}
		}
		known = slices.DeleteFunc(known, func(n string) bool { return ofBreakpoint && n == "region" })
		return nil, unknown(what, name, known)
	case ofBreakpoint && slices.ContainsFunc(found, isRegion):
		return nil, errorf(Invalid,
			"a condition cannot use the region, which differs between runs of a scenario: use a coordinate")
	}
	return c, err
}

// valueOf parses a value of an attribute, which several kinds may have.
func (d *description) valueOf(attributes []sim.Attribute, text string) (float64, error) {
	name := attributes[0].Name
	plain := func(name string) string { return strings.TrimPrefix(strings.ToLower(name), "public.") }
	for _, a := range d.about.Named {
		for _, c := range a.Categories {
			if plain(a.Attribute) == plain(name) && strings.EqualFold(c.Name, text) {
				return c.Value, nil
			}
		}
	}
	first, err := numberIn(name, attributes[0].Unit, text)
	for _, a := range attributes[1:] {
		if x, other := numberIn(name, a.Unit, text); x != first || (other == nil) != (err == nil) {
			return 0, errorf(Invalid,
				"cannot compare %[1]s with %[2]q, since its unit differs between kinds: "+
					"specify the kind, as in KIND.%[1]s",
				name, clip(text))
		}
	}
	return first, err
}

// numberIn parses true, false or a number, and converts it to the unit of the named field. A
// number without a unit is in that unit already.
func numberIn(name, unit, text string) (float64, error) {
	if i := slices.Index([]string{"false", "true"}, strings.ToLower(text)); i >= 0 {
		return float64(i), nil
	}
	if x, err := strconv.ParseFloat(text, 64); err == nil && !math.IsNaN(x) {
		return x, nil
	}
	if unit == "" || unit == "1" {
		return 0, errorf(Invalid,
			"%s has no unit, and %q is not a plain number, true, false or the name of a category",
			name, clip(text))
	}
	measure := quantity.NewMeasure(cmp.Or(units.Spelled(unit), unit))
	if t, err := parseTime(text); err == nil && measure.Dimension == quantity.Duration {
		// A duration is written as for goto, where "m" is a minute and not a metre.
		text = fmt.Sprint(int64(t), " ns")
	}
	exact, problem := measure.Parse(text, true)
	if problem != nil {
		return 0, errorf(Invalid, "%s is in %s: %v", name, unit, problem)
	}
	x, _ := exact.Float64()
	return x, nil
}

// filter parses the conditions of a frame.
func (d *description) filter(texts []string) (all []node.Condition, _ error) {
	if len(texts) > maxConditions {
		return nil, errorf(Invalid, "a filter takes at most %d conditions, not %d: remove some",
			maxConditions, len(texts))
	}
	for _, text := range texts {
		c, err := d.condition(text, sim.AnyKind, false)
		if err != nil {
			return nil, err
		}
		if math.IsInf(c.Number, 0) { // the nodes receive JSON, which cannot encode infinity
			return nil, errorf(Invalid, "filter %q: expected a finite number", clip(text))
		}
		all = append(all, c.Condition)
	}
	return all, nil
}

// filteredOf returns nil if no entity was tested.
func filteredOf(f *node.Frame) *Filtered {
	if f.Tested == 0 {
		return nil
	}
	filtered := &Filtered{f.Tested, f.Passed, []string{}}
	for _, id := range slices.Sorted(slices.Values(f.Failed)) {
		filtered.Hidden = append(filtered.Hidden, strconv.FormatUint(uint64(id), 10))
	}
	return filtered
}
