package streets

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
)

// Mapping translates the properties of a file of lines into the tags of OpenStreetMap. Like those
// of a feature, its properties are in lower case. The zero value changes nothing.
type Mapping struct {
	renamings    []renaming
	replacements []replacement
	ignored      []string
	// joinWithin is the value of JoinKey as it was written, or empty.
	joinWithin string
	// widestGap is that value in metres.
	widestGap float64
}

// JoinKey is the key of a mapping that gives the widest gap to close at the end of a line.
const JoinKey = "join_within"

// JoinWithin sets the value of JoinKey.
func (m *Mapping) JoinWithin(text string, metres float64) *flaw.Flaw {
	if !(metres >= 0 && metres <= maxJoin) {
		return &flaw.Flaw{Text: "the gap is out of range", Help: fmt.Sprintf("expected 0 m to %d m", maxJoin)}
	}
	m.joinWithin, m.widestGap = text, metres
	return nil
}

// clone returns a mapping that can grow without a change to m.
func (m Mapping) clone() Mapping {
	m.renamings = slices.Clone(m.renamings)
	m.replacements = slices.Clone(m.replacements)
	m.ignored = slices.Clone(m.ignored)
	return m
}

// renaming says which tag a property stands for. unit is that of the plain numbers of a speed.
type renaming struct{ property, tag, unit string }

// replacement gives a meaning to one value. key is a tag, or the property that stands for one.
type replacement struct{ key, value, meaning string }

// mappableTags returns the tags that a property can stand for. A tag may continue after a colon, as
// lanes:forward does.
func mappableTags() []string {
	return []string{"oneway", "maxspeed", "lanes", "capacity", "highway", "name", "ref", "junction",
		"bridge", "tunnel", "access", "vehicle", "motor_vehicle", "motorcar", "bicycle", "foot",
		"service", "cycleway", "busway", "motorroad", "route", "duration", "noexit", "osm_id"}
}

func baseOf(tag string) string {
	base, _, _ := strings.Cut(tag, ":")
	return base
}

// Rename makes a property stand for a tag, which may have a unit as in "maxspeed (mph)".
func (m *Mapping) Rename(property, target string) *flaw.Flaw {
	tag, unit, _ := strings.Cut(strings.ToLower(target), "(")
	r := renaming{strings.ToLower(property), strings.TrimSpace(tag), strings.Trim(unit, " )")}
	if r.unit == "unit" { // It is still the blank of a proposal.
		r.unit = ""
	}
	_, isSpeed := geodata.SpeedLimit("1 " + r.unit)
	switch {
	case !slices.Contains(mappableTags(), baseOf(r.tag)):
		return &flaw.Flaw{Text: "roads have no tag " + flaw.Quote(r.tag), Help: "allowed: " + strings.Join(mappableTags(), ", ")}
	case r.unit != "" && (baseOf(r.tag) != "maxspeed" || !isSpeed):
		return &flaw.Flaw{Text: r.tag + " cannot have the unit " + flaw.Quote(r.unit), Help: "only maxspeed has one: km/h, mph, kt or m/s"}
	case m.renamingTo(r.tag).property != r.tag:
		return &flaw.Flaw{Text: "two properties stand for " + r.tag, Help: "keep one"}
	}
	m.renamings = append(m.renamings, r)
	return nil
}

// Replace gives a meaning to a value of a tag, or of the property that stands for a tag.
func (m *Mapping) Replace(key, value, meaning string) {
	m.replacements = append(m.replacements, replacement{strings.ToLower(key), plainValue(value), meaning})
}

// Ignore leaves a property unread.
func (m *Mapping) Ignore(property string) { m.ignored = append(m.ignored, strings.ToLower(property)) }

// plainValue makes 1.0, as a Shapefile may have it, equal to 1.
func plainValue(text string) string {
	text = strings.TrimSpace(text)
	if !strings.Contains(text, ".") {
		return text
	}
	if x, err := strconv.ParseFloat(text, 64); err == nil {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	return text
}

func isNumber(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil
}

// renamingTo returns the renaming that gives a tag. Without one, the tag stands for itself.
func (m Mapping) renamingTo(tag string) renaming {
	if i := slices.IndexFunc(m.renamings, func(r renaming) bool { return r.tag == tag }); i >= 0 {
		return m.renamings[i]
	}
	return renaming{property: tag, tag: tag}
}

// all returns the renamings, and one for each tag that only has its values replaced.
func (m Mapping) all() []renaming {
	all := slices.Clone(m.renamings)
	for _, e := range m.replacements {
		if !slices.ContainsFunc(all, func(r renaming) bool { return r.tag == e.key || r.property == e.key }) {
			all = append(all, renaming{property: e.key, tag: e.key})
		}
	}
	return all
}

// leaves reports whether the mapping neither renames nor ignores a property.
func (m Mapping) leaves(property string) bool {
	isRenamed := func(r renaming) bool { return r.property == property }
	return !slices.Contains(m.ignored, property) && !slices.ContainsFunc(m.renamings, isRenamed)
}

// touches reports whether the mapping gives a tag its property or values.
func (m Mapping) touches(tag string) bool {
	return slices.ContainsFunc(m.all(), func(r renaming) bool { return r.tag == tag })
}

// meaning returns a value of a property as that of its tag, and whether the mapping lists the value.
func (m Mapping) meaning(r renaming, value string) (text string, isListed bool) {
	text = plainValue(value)
	for _, e := range m.replacements {
		if e.value == text && (e.key == r.tag || e.key == r.property) {
			text, isListed = e.meaning, true
			break
		}
	}
	if r.unit != "" && isNumber(text) {
		text += " " + r.unit
	}
	return text, isListed
}

// translate returns the file with the translated properties. It leaves f as it is.
func (m Mapping) translate(f *geodata.File) *geodata.File {
	all := m.all()
	if len(all)+len(m.ignored) == 0 {
		return f
	}
	translated := *f
	translated.Features = slices.Clone(f.Features)
	for i, feature := range f.Features {
		if len(feature.Lines) == 0 {
			continue
		}
		tags := map[string]string{}
		maps.Copy(tags, feature.Properties)
		for _, property := range m.ignored {
			delete(tags, property)
		}
		for _, r := range all {
			delete(tags, r.property)
		}
		for _, r := range all {
			tags[r.tag], _ = m.meaning(r, feature.Tag(r.property))
		}
		translated.Features[i].Properties = tags
	}
	return &translated
}

// flow returns the mapping as YAML on one line.
func (m Mapping) flow() string {
	var headings, values, parts []string
	for _, r := range m.renamings {
		target := r.tag
		if r.unit != "" {
			target += " (" + r.unit + ")"
		}
		headings = append(headings, yamlText(r.property)+": "+yamlText(target))
	}
	for _, r := range m.all() {
		var pairs []string
		for _, e := range m.replacements {
			if e.key == r.tag || e.key == r.property {
				pairs = append(pairs, yamlText(e.value)+": "+yamlText(e.meaning))
			}
		}
		if pairs != nil {
			values = append(values, yamlText(r.tag)+": {"+strings.Join(pairs, ", ")+"}")
		}
	}
	if headings != nil {
		parts = append(parts, "headings: {"+strings.Join(headings, ", ")+"}")
	}
	if values != nil {
		parts = append(parts, "values: {"+strings.Join(values, ", ")+"}")
	}
	var ignored []string
	for _, property := range m.ignored {
		ignored = append(ignored, yamlText(property))
	}
	if ignored != nil {
		parts = append(parts, "ignore: ["+strings.Join(ignored, ", ")+"]")
	}
	if m.joinWithin != "" {
		parts = append(parts, JoinKey+": "+yamlText(m.joinWithin))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// yamlText puts quotes around any text that might need them.
func yamlText(text string) string {
	const plain = "abcdefghijklmnopqrstuvwxyz0123456789_()/ "
	lower := strings.ToLower(text)
	if isNumber(text) || (strings.Trim(lower, plain) == "" && strings.TrimSpace(text) == text && text != "" && lower != "null") {
		return text
	}
	return strconv.Quote(text)
}
