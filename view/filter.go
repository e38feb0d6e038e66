package view

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxConditions limits the conditions that each entity of a frame is tested against.
const maxConditions = 8

// Filtered says what the conditions of a frame have left of it.
type Filtered struct {
	// Tested counts the entities that would be drawn without them, inside the box or not.
	Tested int `json:"tested"`
	// Passed counts those of them that meet all conditions.
	Passed int `json:"passed"`
	// Hidden holds the IDs of the selected entities that do not.
	Hidden []string `json:"hidden"`
}

// filter parses conditions such as "altitude >= 3000" or "side = blue".
func (d *description) filter(texts []string) (all []node.Condition, _ error) {
	if len(texts) > maxConditions {
		return nil, errorf(Invalid, "a filter takes at most %d conditions, not %d: remove some", maxConditions, len(texts))
	}
	for _, text := range texts {
		parts := conditionSyntax.FindStringSubmatch(text)
		if parts == nil || len(text) > 200 {
			return nil, errorf(Invalid, "cannot read the filter %q: expected an attribute, one of < <= > >= = != and a value, such as \"speed > 5\"", clip(text))
		}
		if err := d.checkAttribute(parts[1]); err != nil {
			return nil, err
		}
		number, err := valueOf(d.about.Named, parts[1], parts[3])
		if err != nil || math.IsInf(number, 0) {
			return nil, errorf(Invalid, "filter %q: expected a number without its unit, true, false or the name of a category", clip(text))
		}
		sign := condition{operator: parts[2]}
		all = append(all, node.Condition{Attribute: parts[1], Number: number, Less: sign.holds(-1), Equal: sign.holds(0), Greater: sign.holds(1)})
	}
	return all, nil
}

func (d *description) checkAttribute(name string) error {
	var known []string
	for i, k := range d.about.Kinds {
		if node.NewGauge(d.prog, uint16(i), name) != nil {
			return nil
		}
		known = append(known, k.Attributes...)
	}
	return unknown("attribute", name, known)
}

// valueOf parses a value of an attribute. It takes no durations, or "300 m" would be five hours.
func valueOf(named []sim.NamedAttribute, attribute, text string) (float64, error) {
	plain := func(name string) string { return strings.TrimPrefix(strings.ToLower(name), "public.") }
	for _, a := range named {
		for _, c := range a.Categories {
			if plain(a.Attribute) == plain(attribute) && strings.EqualFold(c.Name, text) {
				return c.Value, nil
			}
		}
	}
	if t, err := parseTime(text); err == nil && t != 0 {
		return 0, strconv.ErrSyntax
	}
	return parseNumber(text)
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
