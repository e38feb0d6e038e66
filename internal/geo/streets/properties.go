package streets

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
)

// This file asks package evidence what the properties of a file of lines mean. It completes the
// mapping where they have one meaning, and raises a doubt where they would be lost or misread.

// inquiry is what is found out about one file.
type inquiry struct {
	Doubts
	evidence.Lines
	// mapping is the user's, completed by what the values show.
	mapping Mapping
	// columns holds the properties of the lines, by name.
	columns []*evidence.Column
	// classes is the property that has been found to hold the classes, if any.
	classes *evidence.Column
	// notes says what is read although no tag or mapping names it.
	notes []string
}

func inquire(f *geodata.File, m Mapping, profile string) *inquiry {
	q := &inquiry{mapping: m.clone()}
	q.proposal = m.clone()
	q.IsRoad, q.IsKnown = isRoadClass, isKnownClass
	q.collect(f)
	q.findClasses(profile)
	if profile != Walking || m.touches("oneway") {
		q.findDirections()
	}
	for _, r := range m.all() {
		q.checkMapped(r)
	}
	if profile == Cars {
		q.lookFor("maxspeed", evidence.SpeedLimit)
		q.lookFor("lanes", evidence.Lanes)
		q.lookFor("capacity", evidence.Capacity)
	}
	return q
}

func (q *inquiry) collect(f *geodata.File) {
	columns := map[string]*evidence.Column{}
	for _, feature := range f.Features {
		if len(feature.Lines) == 0 {
			continue
		}
		q.Count++
		for property, value := range feature.Properties {
			c := columns[property]
			if c == nil {
				c = &evidence.Column{Name: property}
				columns[property] = c
			}
			c.Add(plainValue(single(value)))
		}
	}
	byName := func(a, b *evidence.Column) int { return strings.Compare(a.Name, b.Name) }
	q.columns = slices.SortedFunc(maps.Values(columns), byName)
	has := func(property string) bool { return columns[property] != nil }
	q.FromOSM = f.IsOSM || has("osm_id") || has("osmid") || has("@id")
	q.FromGeofabrik = has("fclass") && !q.HasOwnClasses(columns["fclass"])
}

// column returns a property, or nil.
func (q *inquiry) column(property string) *evidence.Column {
	byName := func(c *evidence.Column, name string) int { return strings.Compare(c.Name, name) }
	if i, exists := slices.BinarySearchFunc(q.columns, property, byName); exists {
		return q.columns[i]
	}
	return nil
}

// own returns the property with a tag's name, unless it is empty or the mapping gives it a meaning.
func (q *inquiry) own(tag string) *evidence.Column {
	if c := q.column(tag); c != nil && c.Filled() > 0 && q.mapping.leaves(tag) {
		return c
	}
	return nil
}

// unread returns the properties that may still get a meaning.
func (q *inquiry) unread() []*evidence.Column {
	hasMeaning := func(c *evidence.Column) bool {
		// OpenStreetMap tells the sense of roundabouts and signs by the key direction.
		return strings.Contains(c.Name, ":") || !q.mapping.leaves(c.Name) || (q.FromOSM && c.Name == "direction")
	}
	return slices.DeleteFunc(slices.Clone(q.columns), hasMeaning)
}

func (q *inquiry) notef(format string, args ...any) {
	q.notes = append(q.notes, fmt.Sprintf(format, args...))
}

// findClasses finds the property that says which lines are roads, and of which class.
func (q *inquiry) findClasses(profile string) {
	if q.mapping.touches("highway") {
		return
	}
	for _, tag := range []string{"highway", "fclass"} {
		if c := q.own(tag); c != nil {
			q.checkOwnClasses(c)
			return
		}
	}
	found := slices.DeleteFunc(q.unread(), func(c *evidence.Column) bool { return !q.GivesClasses(c) })
	switch {
	case len(found) == 1:
		q.classes = found[0]
		q.mapping.renamings = append(q.mapping.renamings, renaming{property: q.classes.Name, tag: "highway"})
		q.notef("the property %s gives the classes of the roads", flaw.Quote(q.classes.Name))
	case len(found) > 1:
		q.askAbout("highway", "the classes of the roads", found)
	default:
		topic := map[string]evidence.Topic{
			Cars: evidence.NotForCars, Bicycles: evidence.NotForBicycles, Walking: evidence.NotForWalking,
		}[profile]
		// The tag route is read, whatever else it holds.
		others := slices.DeleteFunc(q.unread(), func(c *evidence.Column) bool {
			return c.Name == "route" && c.Count(isFerry) > 0
		})
		q.askAbout("highway", topic, evidence.Barring(topic, others))
	}
}

func (q *inquiry) checkOwnClasses(c *evidence.Column) {
	isRespelt := func(value string) bool { return classOf(value) != value && isKnownClass(value) }
	if c.Count(isRespelt) > 0 {
		q.notef("the classes in the property %s are read in lower case", flaw.Quote(c.Name))
	}
	if q.HasOwnClasses(c) {
		r := renaming{property: c.Name, tag: "highway"}
		if c.Name != "highway" {
			q.proposal.renamings = append(q.proposal.renamings, r)
		}
		q.checkValues(r)
	}
}

// findDirections finds the property that says which streets are one-way, and reads its codes.
func (q *inquiry) findDirections() {
	if q.mapping.touches("oneway") {
		q.readCodes(q.mapping.renamingTo("oneway"))
		return
	}
	own := q.own("oneway")
	found := evidence.Roads().Find(evidence.OneWay, q.unread())
	found = slices.DeleteFunc(found, func(c *evidence.Column) bool { return c == own })
	if own != nil && own.Count(isDirection) > 0 {
		// Beside plain tags, another property counts only if it turns some streets round.
		found = slices.DeleteFunc(found, func(c *evidence.Column) bool {
			return !slices.Contains(slices.Collect(maps.Values(q.Directions(c))), evidence.Against)
		})
	}
	switch {
	case own != nil && len(found) == 0:
		r := renaming{property: "oneway", tag: "oneway"}
		q.readCodes(r)
		if !q.IsOdd(own, own.Count(func(value string) bool { return !q.isClear(r, value) })) {
			q.checkValues(r)
		}
	case own == nil && len(found) == 1 && len(q.Directions(found[0])) > 0:
		r := renaming{property: found[0].Name, tag: "oneway"}
		q.mapping.renamings = append(q.mapping.renamings, r)
		q.proposal.renamings = append(q.proposal.renamings, r)
		q.readCodes(r)
		q.checkValues(r)
	default:
		q.askAbout("oneway", evidence.OneWay, found)
	}
}

// readCodes gives the codes for directions their meanings, unless the user has done so.
func (q *inquiry) readCodes(r renaming) {
	c := q.column(r.property)
	if c == nil {
		return
	}
	meanings := q.Directions(c)
	var read []string
	for _, code := range slices.Sorted(maps.Keys(meanings)) {
		if _, isListed := q.mapping.meaning(r, code); isListed {
			continue
		}
		q.mapping.Replace("oneway", code, meanings[code])
		if r.property != "oneway" || !isDirection(code) {
			read = append(read, flaw.Quote(code)+" as "+meanings[code])
		}
	}
	if read != nil {
		q.notef("the property %s gives oneway, with %s", flaw.Quote(r.property), strings.Join(read, ", "))
	}
}

// lookFor asks about the properties that plainly hold what a tag means, unless the file has the
// tag.
func (q *inquiry) lookFor(tag string, topic evidence.Topic) {
	if !q.mapping.touches(tag) && q.own(tag) == nil {
		q.askAbout(tag, topic, evidence.Roads().Find(topic, q.unread()))
	}
}
