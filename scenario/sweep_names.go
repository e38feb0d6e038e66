package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/design"
)

// This file reads the names that a table gives to its points. Names enter no hash, so a point can be
// renamed and keeps its runs.

const (
	// nameHeading is the heading, or the key in a line, of a point's name.
	nameHeading = "name"
	// longNameHeading takes its place if a parameter is called name.
	longNameHeading = "point_name"
)

// tableAxis is the axis of the rows of sweep.table, which is read before sweep.vary.
const tableAxis = 0

// pointNames holds the names of the rows of sweep.table. A row without a name has "".
type pointNames struct {
	byRow []string
	// places has the first place of each name.
	places map[string]place
}

// headingOfNames returns the heading of the points' names, or "" if parameters have both headings.
func (ps *paramSet) headingOfNames() string {
	for _, heading := range []string{nameHeading, longNameHeading} {
		isParam := slices.ContainsFunc(ps.fields, func(f *field) bool {
			like, _ := f.namedBy(heading)
			return like != unlike || strings.HasPrefix(f.name, heading+".")
		})
		if !isParam {
			return heading
		}
	}
	return ""
}

// addName records the name of the next row of the table.
func (sr sweepReader) addName(at place, text string) {
	name := tidyName(text)
	sr.names.byRow = append(sr.names.byRow, name)
	if name == "" {
		return
	}
	if first, isTaken := sr.names.places[name]; isTaken {
		help := "give each point a name of its own or none, or begin the heading with " +
			notesPrefix + " to keep the column as notes"
		sr.warn(warning.Refused, at, pointTableKey,
			faultf(help, "%s is also the name of the point in line %d", quote(name), first.Line))
		return
	}
	if sr.names.places == nil {
		sr.names.places = map[string]place{}
	}
	sr.names.places[name] = at
}

// tidyName puts a name on one line, so that names differ only if they look different.
func tidyName(text string) string { return strings.Join(strings.Fields(text), " ") }

// has reports whether a row of the table has a name.
func (n pointNames) has(text string) bool {
	_, found := n.places[tidyName(text)]
	return found
}

// rowNamed returns the row of the table that has a name.
func (n pointNames) rowNamed(text string) (row int, _ *fault) {
	if n.has(text) {
		return slices.Index(n.byRow, tidyName(text)), nil
	}
	help := fmt.Sprintf("name the points in a column %q of %s, or write, for example, 0 or %s",
		nameHeading, pointTableKey, "{params.servers: 2}")
	if len(n.places) > 0 {
		given := slices.DeleteFunc(slices.Clone(n.byRow), func(name string) bool { return name == "" })
		help = choiceHelp(text, "names", given)
	}
	return 0, faultf(help, "no point has the name %s", quote(text))
}

// HasNames reports whether the table of points names any of them.
func (t *Template) HasNames() bool { return len(t.first.names.places) > 0 }

// PointName returns the name that the table of points gives to point i, or "". If sweep.vary makes
// several points of each row, full adds their values to the name. Otherwise it equals the name.
func (t *Template) PointName(i int) (name, full string) {
	if !t.HasNames() || i < 0 || i >= t.Points {
		return "", ""
	}
	name = t.first.names.byRow[design.Grid(t.first.sizes, i)[tableAxis]]
	if name == "" {
		return "", ""
	}
	full = name
	for k, v := range t.Point(i) {
		if f := t.first.factors[k]; !f.tabled {
			full += ", " + strings.TrimPrefix(f.Path, "params.") + "=" + v.Plain()
		}
	}
	return name, full
}
