package platform

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/scenario"
)

// This file passes the mapping of a table of links to its reader, and the reader's questions back.

// listsLinks reports whether files of a format have rows about which their reader may have questions.
func listsLinks(format streets.Format) bool {
	return format == streets.Table || format == streets.Known || format == streets.TNTP
}

// streetOptions returns the options for a file, with what the scenario says about its links.
func (gf *geoFiles) streetOptions(
	file scenario.Node, format streets.Format, units streets.Units, profile string,
) streets.Options {
	o := streets.Options{Profile: profile, Earth: gf.world.earth}
	if listsLinks(format) {
		entry, _ := gf.source.resolved(file).Mapping()
		o.OneWay = entry.Get(streets.OneWayKey).Text()
		o.TrustsLengths = entry.Get(streets.CheckLengthsKey).Text() == "false"
		o.Units = streets.Units{CapacityPer: units.CapacityPer, CapacityFactor: units.CapacityFactor}
	}
	if format == streets.TNTP {
		o.Units = units
	} else if units != o.Units {
		file.Warn(warning.UnusedInput, "remove them; a table has its units in its headings, or in its mapping",
			"the settings for the units and capacities of TNTP are not used for this format")
	}
	return o
}

// refuseUnreadDirections refuses a column that seems to tell directions under a heading of its own.
func refuseUnreadDirections(table scenario.Table) {
	unread := table.Unread()
	found := evidence.TellingDirections(unread.Columns)
	if len(found) == 0 {
		return
	}
	c, blanks := found[0], map[string]string{}
	for _, value := range c.Values() {
		blanks[value] = "?"
	}
	if c.Filled() < table.Rows.Len() {
		blanks[""] = "?"
	}
	unread.Refuse(found, streets.DirectionValues+"; "+unread.ReadingHelp(c, "direction", blanks),
		"the column %q seems to give %s, but is not read", c.Name, evidence.OneWay)
}

// refuseUnreadAmounts refuses the columns that seem to hold what would otherwise be a default.
func refuseUnreadAmounts(file scenario.Node, table scenario.Table, o streets.Options) {
	const blank = " (" + units.Blank + ")"
	unread := table.Unread()
	// An empty column says that the default is meant.
	has := func(column string) bool { return table.Has(column) || table.Missing(0, column) }
	lookFor := func(topic evidence.Topic, column, unit string) {
		found := evidence.ToRead(evidence.Roads().Find(topic, unread.Columns))
		if len(found) == 0 || has(column) {
			return
		}
		var answers [][]string
		for _, c := range found {
			meant := strings.TrimSuffix(column+evidence.WayOf(c), "_ab")
			answers = append(answers, []string{"headings", c.Name, meant + unit})
		}
		unread.Refuse(found, "to read it, complete this mapping and put it "+file.MappingWith(answers...),
			"the column %q seems to give %s, but is not read", found[0].Name, topic)
	}
	if !has("free_time") {
		lookFor(evidence.SpeedLimit, "speed_limit", blank)
	}
	if !o.IgnoresCapacity {
		lookFor(evidence.Lanes, "lanes", "")
	}
	if !o.IgnoresCapacity && !has("lane_capacity") {
		lookFor(evidence.Capacity, "capacity", blank)
	}
}

// otherNamesHelp returns the remedy if the links name their ends by a column of the table of nodes
// that is not read, and otherwise "".
func (gf *geoFiles) otherNamesHelp(nodes scenario.Node, links []streets.Row) string {
	if !nodes.Exists() {
		return ""
	}
	if f, ok := gf.streetFile(nodes); !ok || f.format != streets.Table {
		return ""
	}
	fields := reflect.VisibleFields(gf.nodeRow())
	fields[0].Tag += ` offers_unread:"yes"`
	table, ok := gf.source.resolved(nodes).Table(reflect.StructOf(fields))
	if !ok {
		return ""
	}
	var names evidence.Column
	for i := range table.Rows.Len() {
		names.Add(table.Rows.Index(i).Field(0).String())
	}
	ends := map[string]bool{}
	for _, l := range links {
		ends[l.From], ends[l.To] = true, true
	}
	unread := table.Unread()
	c := evidence.NamingNodes(unread.Columns, &names, func(name string) bool { return ends[name] })
	if c == nil {
		return ""
	}
	return fmt.Sprintf("the links seem to use the names in its column %q; %s", c.Name, unread.ReadingHelp(c, "name", nil))
}

// translationOf returns the mapping of a table in a known format.
func translationOf(file scenario.Node) streets.Translation {
	entry, _ := file.Mapping()
	t := streets.Translation{Headings: map[string]string{}, Values: map[string]map[string]string{}}
	for _, e := range entry.Get("headings").Entries() {
		t.Headings[e.Key] = e.Value.Text()
	}
	for _, heading := range entry.Get("ignore").Words() {
		t.Headings[heading] = ""
	}
	for _, column := range entry.Get("values").Entries() {
		t.Values[column.Key] = map[string]string{}
		for _, e := range column.Value.Entries() {
			t.Values[column.Key][e.Key] = e.Value.Text()
		}
	}
	return t
}

// refuseQuestions refuses a file of links, with one line for its mapping that answers all questions.
func refuseQuestions(file scenario.Node, questions []streets.Question) {
	if len(questions) == 0 {
		return
	}
	var texts, helps []string
	var answers [][]string
	for _, q := range questions {
		texts, helps = append(texts, q.Text), append(helps, q.Help)
		answers = slices.Concat(answers, q.Answers)
	}
	if answers != nil {
		helps = append(helps, "complete this mapping and put it "+file.MappingWith(answers...))
	}
	file.Warn(warning.Refused, strings.Join(helps, "; "), "%s: %s", file.Text(), strings.Join(texts, "; and "))
}

// readKnownJunctions is readJunctions for the nodes beside a table in a known format. They are a
// plain table if they have a mapping, or other headings.
func (gf *geoFiles) readKnownJunctions(node scenario.Node) (*streetFile, *streets.Places, bool) {
	f, ok := gf.streetFile(node)
	if !ok {
		return nil, nil, false
	}
	if entry, _ := gf.source.resolved(node).Mapping(); f.format == streets.Table && !entry.Exists() {
		type knownPlaces struct{ *streets.Places }
		known, ok := readGeographic(gf, node, func(data []byte, _ bool) (knownPlaces, error) {
			places, err := streets.ReadKnownPlaces(data)
			return knownPlaces{places}, err
		})
		if !ok || known.Places != nil {
			return f, known.Places, ok
		}
	}
	return gf.readJunctions(node)
}
