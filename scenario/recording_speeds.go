package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// The key of a mapping that says that the speeds are right, whatever the positions show.
const (
	speedsKey       = "speeds"
	uncheckedSpeeds = "unchecked"
)

// speedReview tests the units of a recording's speeds against its positions. It comes before the
// rows are read, since it chooses between exports that have the same headings.
type speedReview struct {
	header *tableHeader
	body   *tableBody
	cells  *cellParser
	log    *tableLog
}

// unitSource is where the unit of a column of speeds is stated.
type unitSource uint8

const (
	inExport unitSource = iota
	// inBrackets is a unit in the file that no mapping can overrule.
	inBrackets
	// inWords is a unit among the words of a heading, as in speed_kt.
	inWords
	inMapping
	// inColumns is the tag heading.
	inColumns
)

// declaredSpeeds is a heading that has a unit of speed.
type declaredSpeeds struct {
	at int
	// column is the first that reads the heading as a speed, or nil.
	column *column
	unit   quantity.Unit
	source unitSource
	kind   evidence.SpeedKind
}

func (r speedReview) review() {
	h := r.header
	if h.export != nil && h.export.rival != nil {
		r.chooseExport()
	}
	if h.mapping.choice(speedsKey) == uncheckedSpeeds {
		return
	}
	for i := range h.cells {
		s, found := r.speedsAt(i)
		if !found || s.kind == evidence.OtherSpeed || (s.source == inExport && h.export.rival != nil) {
			continue
		}
		if shown, isOther := r.measure(i).OtherUnit(unitSize(s.unit), s.kind); isOther {
			r.refuse(s, shown.Name)
		}
	}
}

func unitSize(u quantity.Unit) float64 {
	size, _ := u.Ratio().Float64()
	return size
}

// speedsAt returns what is declared about heading i, whether or not a column reads it.
func (r speedReview) speedsAt(i int) (_ declaredSpeeds, found bool) {
	h := r.header
	speeds := &field{kind: floatField, measure: quantity.NewMeasure("m/s")}
	s := declaredSpeeds{at: i}
	names := h.cells[i].Text + " " + h.mappedName(i)
	unit, isSure := speeds.unitIn(h.cells[i].Text)
	for _, c := range slices.Backward(h.columns) {
		if c.at == i && c.measure.Dimension == speeds.measure.Dimension {
			s.column, names = c, names+" "+c.name
		}
	}
	var chosen, bound string
	if s.column != nil {
		_, chosen = s.column.cutHeading()
		bound = s.column.unit
	}
	switch {
	case h.renamings[i].ignoredBy != nil:
		return s, false
	case isSure && unit != "" && (s.column != nil || !h.restates(i)):
		s.source = inBrackets
	case h.renamings[i].entry != nil && h.statedUnit(i) != "":
		s.source, unit = inMapping, h.statedUnit(i)
	case chosen != "" && unit == "":
		s.source = inColumns
	case unit != "":
		s.source = inWords
	case bound != "" && (s.column.exported == nil || !s.column.exported.givesUnit):
		s.source = inBrackets // It is in a row of units.
	case h.export != nil:
		unit = declaredFor(h.export.units, h.cells[i])
	}
	s.kind = evidence.KindOfSpeed(slices.DeleteFunc(termsOf(names), func(word string) bool {
		return word == "min" && strings.Contains(unit, word)
	}))
	s.unit, found = speeds.headingUnit(cmp.Or(bound, unit))
	return s, found && s.unit.Dimension == speeds.measure.Dimension
}

// measure compares the numbers below heading i with the positions of the first tracks that move.
// It stops as soon as they say enough.
func (r speedReview) measure(i int) evidence.Stretches {
	const mostTracks, enough = 100, 100
	h := r.header
	id := h.trackColumn("id")
	if id == nil {
		return nil
	}
	metres := func(a, b evidence.Fix) float64 { return fp.Hypot(b.X-a.X, b.Y-a.Y) }
	if h.trackColumn("lat") != nil {
		metres = metresOnEarth()
	}
	var tracks [][]evidence.Fix
	numbers := map[string]int{}
	count, next := 0, surveyedRows
	for row := range r.body.rows {
		n, isKnown := numbers[id.in(row).Text]
		if !isKnown && len(tracks) == mostTracks {
			continue
		}
		speed, isNumber := plainNumberIn(textAt(row, i))
		if isUsable := isNumber && speed >= 0 && speed < 1e6 && (isKnown || speed >= 1); !isUsable {
			continue
		}
		fix, ok := r.fixIn(row)
		if !ok {
			continue
		}
		if !isKnown {
			n, numbers[strings.Clone(id.in(row).Text)] = len(tracks), len(tracks)
			tracks = append(tracks, nil)
		}
		fix.Speed = speed
		tracks[n] = append(tracks[n], fix)
		if count++; count == next {
			if all := evidence.MeasureSpeeds(tracks, metres); len(all) >= enough {
				return all
			}
			next *= 4
		}
	}
	return evidence.MeasureSpeeds(tracks, metres)
}

func metresOnEarth() func(a, b evidence.Fix) float64 {
	whole := sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}
	earth, _ := spatial.New(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: whole}) // This space is valid.
	return func(a, b evidence.Fix) float64 {
		return earth.Distance(sim.Vec{X: a.X, Y: a.Y}, sim.Vec{X: b.X, Y: b.Y})
	}
}

// fixIn returns the time and the position of a row, without its speed.
func (r speedReview) fixIn(row []cell) (_ evidence.Fix, ok bool) {
	h := r.header
	var values [3]float64
	for k, c := range [...]*column{h.trackColumn("time"), h.trackColumn("lon", "x"), h.trackColumn("lat", "y")} {
		if c == nil {
			return evidence.Fix{}, false
		}
		v, f := r.cells.value(c, c.recordedCell(row).Text)
		if f != nil || !v.IsValid() {
			return evidence.Fix{}, false
		}
		values[k] = magnitude(v)
	}
	at := sim.Duration(values[0]) - h.recorded.age(row)
	isOnEarth := h.trackColumn("lat") != nil
	return evidence.Fix{Seconds: at.Seconds(), X: values[1], Y: values[2]}, !isOnEarth || (math.Abs(values[1]) <= 360 && math.Abs(values[2]) <= 90)
}

// chooseExport lets the speeds decide between an export and its rival.
func (r speedReview) chooseExport() {
	h := r.header
	shared := h.export
	at := h.exportIndex(shared.rival.speed)
	// Whoever has written a unit into the heading may have converted only this column.
	if _, unit := cutBrackets(h.cells[at].Text); unit == "" && h.renamings[at].ignoredBy == nil {
		stretches := r.measure(at)
		for _, e := range []*export{shared, &shared.rival.export} {
			if u, _ := quantity.FindUnit(declaredFor(e.units, h.cells[at])); stretches.Shows(unitSize(u)) {
				h.recorded.isRival = e != shared
				r.readAs(e)
				return
			}
		}
	}
	open := r.exportedMotions()
	undecided := *shared
	undecided.name = shared.rival.eitherName
	h.export = &undecided
	if len(open) == 0 {
		return
	}
	entry := h.mapping.copyOfEntry()
	for _, i := range open {
		r.putUnit(entry, i, units.Blank)
	}
	f := faultf("", "%s has no unit, and the speeds between the positions do not show whether the file is "+
		"from %s, or from %s", quote(h.cells[open[0]].Text), shared.name, shared.rival.name)
	r.log.warn(warning.Refused, h.cells[open[0]], "", f.Advise(diagnosis.MapColumns.As(h.mapping.proposing(entry, "m", "m/s"))))
}

// readAs gives the columns the units of an export that has the same headings as the present one.
func (r speedReview) readAs(e *export) {
	r.header.export = e
	for _, c := range r.header.columns {
		if c.exported != nil && c.exported.givesUnit {
			c.takeUnit(declaredFor(e.units, r.header.cells[c.at]))
		}
	}
}

// exportedMotions returns the indexes of the altitudes and speeds that are read in the export's
// units. Whoever converts one of these tends to convert them all.
func (r speedReview) exportedMotions() (found []int) {
	h := r.header
	altitudes := h.declaredHeadings("alt")
	for _, c := range h.columns {
		if c.exported == nil || !c.exported.givesUnit {
			continue
		}
		isSpeed := c.measure.Dimension == quantity.NewMeasure("m/s").Dimension
		hasValues := func(s exportedSource) bool { return r.body.firstText(&column{at: s.at}) != "" }
		if (isSpeed || slices.Contains(altitudes, c.at)) && slices.ContainsFunc(c.exported.sources, hasValues) {
			for _, source := range c.exported.sources {
				found = append(found, source.at)
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// putUnit makes a mapping state the unit of heading i, which keeps its meaning.
func (r speedReview) putUnit(entry *node, i int, unit string) {
	key := singleSpaced(r.header.cells[i].Text)
	name := singleSpaced(r.header.mappedName(i))
	if e := r.header.renamings[i].entry; e != nil {
		key = e.Key
	} else if c := r.header.columnAt(i); c != nil && c.exported == nil && c.heading == "" {
		name = c.name
	}
	putText(entry, name+" ("+unit+")", headingsKey, key)
}

// refuse reports that the speeds have another unit than the declared one.
func (r speedReview) refuse(s declaredSpeeds, shown string) {
	h := r.header
	heading := h.cells[s.at]
	name, _ := cutBrackets(heading.Text)
	f := faultf("if the unit is right, "+h.mapping.addHelp(speedsKey, uncheckedSpeeds),
		"%s is declared to have the unit %s, but the speeds between the positions show %s",
		quote(heading.Text), s.unit.Name, shown)
	switch {
	case s.column != nil && s.source == inBrackets:
		f.Help += fmt.Sprintf("; otherwise correct the unit in the file, as in %q", name+" ("+shown+")")
	case s.source == inColumns:
		f.Help += fmt.Sprintf("; otherwise write `%s: %s` under columns", s.column.name, yamltree.Quote(name+" ("+shown+")"))
	default:
		entry := h.mapping.copyOfEntry()
		if s.source == inExport {
			for _, i := range r.exportedMotions() {
				r.putUnit(entry, i, units.Blank)
			}
		}
		r.putUnit(entry, s.at, shown)
		f = f.Advise(diagnosis.MapColumns.As("; otherwise " + h.mapping.proposing(entry, "m", "m/s")))
	}
	r.log.warn(warning.Refused, heading, "", f)
}
