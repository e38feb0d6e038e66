package streets

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
)

// This file words the doubts about a file of lines, and proposes the mapping that settles them.

const (
	// toFillIn and unitToFillIn are the blanks of a proposal.
	toFillIn     = "?"
	unitToFillIn = units.Blank
	// maxListed bounds the values or properties that a message lists.
	maxListed = 60
)

// Doubts are the open questions about a file of lines.
type Doubts struct {
	List []Doubt
	// proposal is the file's mapping, with a blank for each answer.
	proposal Mapping
}

// Doubt is a question about one tag, or about JoinKey.
type Doubt struct {
	tag, text string
	// edit says how to settle the doubt in the file, for a model without mappings.
	edit string
	// isOfProperty is unset for a doubt about the shapes of the lines.
	isOfProperty bool
}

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
	if slices.ContainsFunc(d.List, func(doubt Doubt) bool { return doubt.isOfProperty }) {
		hints = append(hints, "list a property that means something else under ignore instead")
	}
	hints = append(hints,
		fmt.Sprintf(`complete this mapping and put it into the scenario's section "mappings": %s%s`, key, d.proposal.flow()))
	return strings.Join(hints, "; ")
}

// WithoutMapping returns the doubts as refusals, for a model whose files have no mappings. It
// leaves out those about the tags that the model does not use.
func (d Doubts) WithoutMapping(unused ...string) (problems []*geodata.Problem) {
	for _, doubt := range d.List {
		if !slices.Contains(unused, doubt.tag) {
			problems = append(problems, &geodata.Problem{Text: doubt.text, Help: doubt.edit, Refuses: true})
		}
	}
	return problems
}

func allowedValues(tag string) string {
	switch baseOf(tag) {
	case "oneway":
		return "oneway is yes along the line, -1 against it, no for both ways, or closed"
	case "maxspeed":
		return `maxspeed is a number in km/h or mph, 0 if closed, or "" if unknown`
	case "lanes":
		return `lanes is the number in both directions together (lanes:forward in one), 0 if closed, or "" if unknown`
	case "capacity":
		return `capacity is in vehicles per hour on all lanes of a direction, 0 if closed, or "" if unknown`
	case "highway":
		return "highway is a class such as motorway, primary, residential, service, footway or ferry, or no for what is no road"
	case JoinKey:
		return fmt.Sprintf("%s is the widest gap to close, such as 2 m, or %g m if the gaps are real", JoinKey, usualJoin)
	}
	return ""
}

func (d *Doubts) add(tag, format string, args ...any) {
	edit := "in the file, remove the property or give it the name and values of a tag: " + allowedValues(tag)
	d.List = append(d.List, Doubt{tag, fmt.Sprintf(format, args...), edit, true})
}

// checkMapped checks a property that the mapping names.
func (q *inquiry) checkMapped(r renaming) {
	text, isListed := q.mapping.meaning(r, "")
	if !q.isClear(r, "") {
		q.add(r.tag, "an empty %s cannot mean %s", r.tag, flaw.Quote(text))
	}
	if isListed && r.property == r.tag && q.column(r.property) == nil {
		return // The mapping gives all lines a value.
	}
	if q.column(r.property) == nil {
		var properties []string
		for _, c := range q.columns {
			properties = append(properties, c.Name)
		}
		properties = wording.Abridge(properties, maxListed)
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

// askAbout asks about the properties that seem to hold what a tag means, if there are any. The
// proposal takes the one that most lines have.
func (q *inquiry) askAbout(tag string, topic evidence.Topic, found []*evidence.Column) {
	if len(found) == 0 {
		return
	}
	slices.SortStableFunc(found, func(a, b *evidence.Column) int { return b.Filled() - a.Filled() })
	var names []string
	for _, c := range found {
		names = append(names, flaw.Quote(c.Name))
	}
	q.add(tag, "the property %s seems to give %s, but is not read",
		strings.Join(wording.Abridge(names, maxListed), " or "), topic)
	if !slices.Contains([]string{"maxspeed", "lanes", "capacity"}, tag) {
		q.propose(renaming{property: found[0].Name, tag: tag})
		return
	}
	suffixes := map[string]string{"_ab": sideSuffix(0), "_ba": sideSuffix(1)}
	for _, c := range evidence.ToRead(found) {
		q.propose(renaming{property: c.Name, tag: tag + suffixes[evidence.WayOf(c)]})
	}
}

// propose adds a renaming to the proposal, with the blanks that it needs.
func (q *inquiry) propose(r renaming) {
	q.proposal.renamings = append(q.proposal.renamings, r)
	// The codes that will be read once the proposal is accepted need no blanks.
	trial := *q
	trial.mapping = q.mapping.clone()
	if r.tag == "oneway" {
		trial.readCodes(r)
	}
	trial.askForUnit(r)
	trial.askForValues(r)
	q.proposal = trial.proposal
}

// askAboutShapes raises a doubt if the lines may be directions, or many dead ends almost touch a
// line.
func (q *inquiry) askAboutShapes(s shapes, profile string) {
	hasDoubt := slices.ContainsFunc(q.List, func(d Doubt) bool { return d.tag == "oneway" })
	if evidence.ListsDirections(s.paired, s.lone) && profile != Walking && !hasDoubt {
		q.List = append(q.List, Doubt{
			tag: "oneway",
			text: fmt.Sprintf("%d lines have a reversed duplicate, so the other %d may be one-way streets",
				s.paired, s.lone),
			edit: "give the lines the property oneway: " + allowedValues("oneway"),
		})
		q.proposal.Replace("oneway", "", toFillIn)
	}
	if count, metres := evidence.MissedJunctions(s.gaps, s.deadEnds); count > 0 && q.mapping.joinWithin == "" {
		q.List = append(q.List, Doubt{
			tag: JoinKey,
			text: fmt.Sprintf("%d of %d dead ends lie within %g m of another line, but only gaps of up to %g m are closed",
				count, s.deadEnds, metres, usualJoin),
			edit: "snap the ends to the lines in a GIS, or give the lines whose dead ends are real " +
				"the property noexit with the value yes",
		})
		q.proposal.joinWithin = toFillIn
	}
}

// askForUnit leaves a blank for the unit of a renamed speed, and reports whether it needs one.
func (q *inquiry) askForUnit(r renaming) bool {
	isBare := func(value string) bool {
		text, _ := q.mapping.meaning(r, value)
		return isNumber(text) && !isZero(text)
	}
	if baseOf(r.tag) != "maxspeed" || r.property == r.tag || !slices.ContainsFunc(q.column(r.property).Values(), isBare) {
		return false
	}
	q.proposal.renamings[slices.Index(q.proposal.renamings, r)].unit = unitToFillIn
	return true
}

// askForValues leaves a blank for each value of a property that is unclear, and returns the first.
func (q *inquiry) askForValues(r renaming) (unclear string) {
	var unlisted, blanks []string
	for _, value := range q.column(r.property).Values() {
		_, isListed := q.mapping.meaning(r, value)
		isClear := q.isClear(r, value)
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

// isDirection reports whether a text is a value of the tag oneway.
func isDirection(text string) bool {
	_, ok := geodata.Direction(func(string) string { return text })
	return ok || text == "reversible" || text == "alternating" || text == evidence.Closed
}

// isClear reports whether a value of a property has a meaning for the property's tag.
func (q *inquiry) isClear(r renaming, value string) bool {
	text, isListed := q.mapping.meaning(r, value)
	if text == "" || text == toFillIn {
		return text == ""
	}
	isOwn := isListed || r.property == r.tag
	switch baseOf(r.tag) {
	case "oneway":
		isLetter := len(text) == 1 && !isNumber(text) // T is true in some files, and "to" in others.
		return isDirection(text) && (isListed || !isLetter || (isOwn && strings.EqualFold(text, "b")))
	case "maxspeed":
		_, ok := geodata.SpeedLimit(text)
		return (ok || zoneSpeed(text) > 0) && (isOwn || !isZero(text))
	case "lanes", "capacity":
		return isNumber(text) && text[0] != '-' && (isOwn || !isZero(text))
	case "highway":
		return isKnownClass(text) || (isListed && isKnownNonRoad(text))
	}
	return true
}
