package streets

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
)

// This file finds the properties of a file of lines that would be lost or misread, and proposes the
// mapping that settles them.

const (
	// toFillIn and unitToFillIn are the blanks of a proposal.
	toFillIn     = "?"
	unitToFillIn = "UNIT"
	// maxListed bounds the values or properties that a message lists.
	maxListed = 40
)

// Doubts are the open questions about the properties of a file of lines.
type Doubts struct {
	List []Doubt
	// proposal is the file's mapping, with a blank for each answer.
	proposal Mapping
}

// Doubt is a question about one tag.
type Doubt struct{ tag, text string }

// DoubtsOf returns the doubts about the file of a network.
func DoubtsOf(n *Network) Doubts { return n.doubts }

// Text returns all doubts in one sentence.
func (d Doubts) Text() string {
	var texts []string
	for _, doubt := range d.List {
		texts = append(texts, doubt.text)
	}
	return strings.Join(texts, ", and ")
}

// Help returns the remedy. key begins the file's line in the section mappings.
func (d Doubts) Help(key string) string {
	var hints []string
	for _, doubt := range d.List {
		if hint := allowedValues(doubt.tag); hint != "" && !slices.Contains(hints, hint) {
			hints = append(hints, hint)
		}
	}
	hints = append(hints, "list a property that means something else under ignore instead",
		fmt.Sprintf(`complete this mapping and put it into the scenario's section "mappings": %s%s`, key, d.proposal.flow()))
	return strings.Join(hints, "; ")
}

// WithoutMapping returns the doubts about some tags, for a model whose files have no mappings.
func (d Doubts) WithoutMapping(tags ...string) (problems []*geodata.Problem) {
	for _, doubt := range d.List {
		if slices.Contains(tags, doubt.tag) {
			help := fmt.Sprintf("in the file, remove the property or give it the name and values of a tag: %s", allowedValues(doubt.tag))
			problems = append(problems, &geodata.Problem{Text: doubt.text, Help: help})
		}
	}
	return problems
}

func allowedValues(tag string) string {
	switch baseOf(tag) {
	case "oneway":
		return "oneway is yes along the line, -1 against it, or no"
	case "maxspeed":
		return `maxspeed is a number in km/h or mph, 0 if closed, or "" if unknown`
	case "lanes":
		return `lanes is the number in both directions together, 0 if closed, or "" if unknown`
	case "capacity":
		return `capacity is in vehicles per hour, 0 if closed, or "" if unknown`
	case "highway":
		return "highway is a class such as motorway, primary, residential, service or footway, or no for what is no road"
	}
	return ""
}

// inquiry collects the doubts about one file.
type inquiry struct {
	Doubts
	mapping Mapping
	// columns holds the properties of the lines, by name.
	columns []*evidence.Column
	// values holds the different values of each property, in order.
	values map[string][]string
}

func (m Mapping) doubts(f *geodata.File, profile string) Doubts {
	isOSM := f.IsOSM || slices.ContainsFunc(f.Features, func(f geodata.Feature) bool {
		return first(f.Tag, "osm_id", "osmid", "@id") != ""
	})
	if isOSM && len(m.all()) == 0 {
		return Doubts{} // Its tags have known meanings, and every real map has a few odd values.
	}
	q := inquiry{mapping: m, columns: propertiesOf(f), values: map[string][]string{}}
	for _, c := range q.columns {
		q.values[c.Name] = c.Values()
	}
	q.proposal = Mapping{slices.Clone(m.renamings), slices.Clone(m.replacements), m.ignored}
	for _, r := range m.all() {
		q.checkMapped(r)
	}
	if isOSM || profile == Walking {
		return q.Doubts
	}
	q.lookFor("oneway", evidence.OneWay)
	if profile == Cars {
		q.lookFor("maxspeed", evidence.SpeedLimit)
		q.lookFor("lanes", evidence.Lanes)
	}
	return q.Doubts
}

// propertiesOf returns the properties of the lines, by name.
func propertiesOf(f *geodata.File) []*evidence.Column {
	columns := map[string]*evidence.Column{}
	for _, feature := range f.Features {
		if len(feature.Lines) == 0 {
			continue
		}
		for property, value := range feature.Properties {
			if columns[property] == nil {
				columns[property] = &evidence.Column{Name: property}
			}
			columns[property].Add(plainValue(single(value)))
		}
	}
	byName := func(a, b *evidence.Column) int { return strings.Compare(a.Name, b.Name) }
	return slices.SortedFunc(maps.Values(columns), byName)
}

func (q *inquiry) add(tag, format string, args ...any) {
	q.List = append(q.List, Doubt{tag, fmt.Sprintf(format, args...)})
}

// checkMapped checks a property that the mapping names.
func (q *inquiry) checkMapped(r renaming) {
	if _, exists := q.values[r.property]; !exists {
		properties := wording.Abridge(slices.Sorted(maps.Keys(q.values)), maxListed)
		q.add("", "no line has the property %s (they have: %s)", flaw.Quote(r.property), strings.Join(properties, ", "))
		return
	}
	if q.askForUnit(r) {
		q.add(r.tag, "the speeds in the property %s have no unit", flaw.Quote(r.property))
	}
	q.checkValues(r)
}

func (q *inquiry) checkValues(r renaming) {
	if unclear := q.askForValues(r); unclear != "" {
		q.add(r.tag, "the property %s has values such as %s, whose meaning as %s is not known",
			flaw.Quote(r.property), flaw.Quote(unclear), r.tag)
	}
}

// lookFor asks about the properties that plainly hold what a tag means, unless the file has that
// tag. The proposal takes the first of them.
func (q *inquiry) lookFor(tag string, meaning evidence.Topic) {
	if q.mapping.touches(tag) {
		return
	}
	if len(q.values[tag]) > 0 && q.isFree(tag) {
		if tag == "oneway" {
			q.checkValues(renaming{property: tag, tag: tag})
		}
		return
	}
	var found, names []string
	for _, c := range evidence.Roads().Find(meaning, q.columns) {
		isTag := strings.Contains(c.Name, ":")
		if !isTag && q.isFree(c.Name) {
			found = append(found, c.Name)
			names = append(names, flaw.Quote(c.Name))
		}
	}
	if found == nil {
		return
	}
	q.add(tag, "the property %s seems to give %s, but is not read", strings.Join(names, " or "), meaning)
	r := renaming{property: found[0], tag: tag}
	q.proposal.renamings = append(q.proposal.renamings, r)
	q.askForUnit(r)
	q.askForValues(r)
}

// isFree reports whether the mapping says nothing about a property.
func (q *inquiry) isFree(property string) bool {
	isRenamed := func(r renaming) bool { return r.property == property }
	return !slices.Contains(q.mapping.ignored, property) && !slices.ContainsFunc(q.mapping.renamings, isRenamed)
}

// askForUnit leaves a blank for the unit of a renamed speed, and reports whether it needs one.
func (q *inquiry) askForUnit(r renaming) bool {
	isBare := func(value string) bool {
		text, _ := q.mapping.meaning(r, value)
		return isNumber(text) && !isZero(text)
	}
	if baseOf(r.tag) != "maxspeed" || r.property == r.tag || !slices.ContainsFunc(q.values[r.property], isBare) {
		return false
	}
	q.proposal.renamings[slices.Index(q.proposal.renamings, r)].unit = unitToFillIn
	return true
}

// askForValues leaves a blank for each value of a property that is unclear, and returns the first.
func (q *inquiry) askForValues(r renaming) (unclear string) {
	var unlisted, blanks []string
	for _, value := range q.values[r.property] {
		text, isListed := q.mapping.meaning(r, value)
		isClear := isClearValue(r, text, isListed)
		if !isClear {
			unclear = cmp.Or(unclear, value)
		}
		if !isListed {
			unlisted = append(unlisted, value)
		}
		if !isListed && !isClear {
			blanks = append(blanks, value)
		}
	}
	if r.tag == "oneway" && blanks != nil {
		blanks = unlisted // Beside 2 and 3, nobody knows what 1 means.
	}
	for _, value := range blanks[:min(len(blanks), maxListed)] {
		q.proposal.Replace(r.tag, value, toFillIn)
	}
	return unclear
}

// isClearValue reports whether a tag can take a value. isListed is set if the user has written it.
func isClearValue(r renaming, text string, isListed bool) bool {
	if text == "" || text == toFillIn {
		return text == ""
	}
	isOwn := isListed || r.property == r.tag
	switch baseOf(r.tag) {
	case "oneway":
		_, ok := geodata.Direction(func(string) string { return text })
		isLetter := len(text) == 1 && !isNumber(text) // T is true in some files, and "to" in others.
		return (ok && (isOwn || !isLetter)) || text == "reversible" || text == "alternating"
	case "maxspeed":
		_, ok := geodata.SpeedLimit(text)
		return (ok || zoneSpeed(text) > 0) && (isOwn || !isZero(text))
	case "lanes", "capacity":
		return isNumber(text) && text[0] != '-' && (isOwn || !isZero(text))
	case "highway":
		speed, _, _ := class(text)
		return speed > 0 || isKnownNonRoad(text)
	}
	return true
}
