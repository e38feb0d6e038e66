package driving

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/evidence"
)

// factorColumn multiplies the trips of a row. A mapping makes it of a column such as the mode.
const factorColumn = "row_factor"

// pairColumns lists the columns to read from a matrix that has a row for each pair. They depend on
// the headings, since a wide matrix has a column for each period.
type pairColumns struct {
	usual evidence.MatrixColumns
	// start and end have no heading if the table lacks them.
	start, end timeColumn
	trips      []tripsColumn
	// tripsUnit is the unit that a known format gives the trips.
	tripsUnit string
}

type timeColumn struct {
	evidence.TimeHeading
	// heading is as in the file.
	heading  string
	isMapped bool
}

type tripsColumn struct {
	name, heading string
	// period is what the heading says, in a wide matrix.
	period string
}

// addedTrips matches the columns of a mapping whose trips are added to those under trips.
var addedTrips = regexp.MustCompile(`^trips_\d+$`)

func pairColumnsOf(headings []string, m matrixMapping) *pairColumns {
	// names holds the headings as the mapping leaves them.
	names := slices.Clone(headings)
	isMapped := make([]bool, len(headings))
	for i, heading := range headings {
		if column, ok := m.meaning(heading); ok {
			names[i], isMapped[i] = column, true
		}
	}
	// The header may lie too deep to be found, but the mapping still names its columns.
	for _, e := range m.entry.Get("headings").Entries() {
		if !slices.Contains(names, e.Value.Text()) {
			headings = append(slices.Clip(headings), e.Key)
			names, isMapped = append(names, e.Value.Text()), append(isMapped, true)
		}
	}
	c := &pairColumns{usual: evidence.UsualColumns(names)}
	if c.usual.From != "" && c.usual.To != "" { // Otherwise start and end may be the zones.
		c.findTimes(headings, names, isMapped)
	}
	if c.start.heading+c.end.heading == "" {
		c.findPeriods(headings, names)
	}
	if evidence.IsUXsim(names) {
		c.usual.Trips, c.tripsUnit = "q", "veh/s"
		c.start.Unit, c.end.Unit = "s", "s"
	}
	if c.trips == nil {
		c.findTrips(headings, names, isMapped)
	}
	return c
}

// findTimes prefers a column that the mapping names, and then the surest heading.
func (c *pairColumns) findTimes(headings, names []string, isMapped []bool) {
	rank := func(t timeColumn) int {
		if t.isMapped {
			return -1
		}
		return slices.Index(evidence.TimeColumns(), t.Column)
	}
	for i, name := range names {
		h, ok := evidence.ReadTimeHeading(name)
		if !ok {
			continue
		}
		own, _ := evidence.ReadTimeHeading(headings[i])
		h.Unit = cmp.Or(h.Unit, own.Unit)
		found, best := timeColumn{h, headings[i], isMapped[i]}, &c.start
		if h.Column == "end" {
			best = &c.end
		}
		if best.heading == "" || rank(found) < rank(*best) {
			*best = found
		}
	}
	c.start.Unit, c.end.Unit = cmp.Or(c.start.Unit, c.end.Unit), cmp.Or(c.end.Unit, c.start.Unit)
}

func (c *pairColumns) findPeriods(headings, names []string) {
	for i, period := range evidence.PeriodHeadings(names) {
		isTwin := func(t tripsColumn) bool { return t.name == names[i] }
		if period != "" && !slices.ContainsFunc(c.trips, isTwin) {
			c.trips = append(c.trips, tripsColumn{names[i], headings[i], period})
		}
	}
}

func (c *pairColumns) findTrips(headings, names []string, isMapped []bool) {
	c.trips = []tripsColumn{{name: "trips"}}
	for i, name := range names {
		if name == c.usual.Trips && name != "" {
			c.trips[0].heading = headings[i]
		} else if isMapped[i] && addedTrips.MatchString(name) {
			c.trips = append(c.trips, tripsColumn{name: name, heading: headings[i]})
		}
	}
}

func (c *pairColumns) isWide() bool { return c.trips[0].period != "" }

// The fields of a row. Those of the trips follow, and then those of the start and the end.
const (
	fromField = iota
	toField
	factorField
	firstTripsField
)

// rowType returns the type of the table's rows.
func (c *pairColumns) rowType() reflect.Type {
	var fields []reflect.StructField
	add := func(typ reflect.Type, name, also, heading, tags string) {
		if names := otherNames(name, strings.Fields(also), heading); len(names) > 0 {
			tags += fmt.Sprintf(" also:%q", strings.Join(names, ","))
		}
		tag := reflect.StructTag(fmt.Sprintf("col:%q%s", name, tags))
		fields = append(fields, reflect.StructField{Name: fmt.Sprint("F", len(fields)), Type: typ, Tag: tag})
	}
	text, number := reflect.TypeFor[string](), reflect.TypeFor[float64]()
	add(text, "from", "origin o", c.usual.From, ` offers_unread:"yes"`)
	add(text, "to", "destination d", c.usual.To, "")
	add(number, factorColumn, "", "", ` default:"1" min:"0" rare:"yes"`)
	for _, t := range c.trips {
		tags := ` min:"0" any_unit:"yes"`
		if t.heading != "" {
			tags += ` default:"0"`
		}
		if t.name == "trips" {
			add(number, t.name, "demand flow count volume", c.usual.Trips, tags)
		} else {
			add(number, t.name, "", "", tags)
		}
	}
	for _, t := range []timeColumn{c.start, c.end} {
		if t.heading != "" {
			add(text, t.Column, "", t.heading, ` default:"" rare:"yes"`)
		}
	}
	return reflect.StructOf(fields)
}

// otherNames adds a heading, without its unit, to the other names of a column unless it is known.
func otherNames(name string, also []string, heading string) []string {
	if i := strings.IndexAny(heading, "(["); i >= 0 {
		heading = strings.TrimSpace(heading[:i])
	}
	isTwin := func(other string) bool { return headingKey(other) == headingKey(heading) }
	if heading == "" || strings.Contains(heading, ",") || isTwin(name) || slices.ContainsFunc(also, isTwin) {
		return also
	}
	return append(also, heading)
}
