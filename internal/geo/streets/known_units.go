package streets

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// This file finds the units and the coordinate system of a network in a known format.

// knownUnits holds the sizes of a table's units, in metres and seconds.
type knownUnits struct{ length, speed, time float64 }

// flatLength is the length of a line in its own coordinates.
func flatLength(line ...sim.Vec) (length float64) {
	for i := 1; i < len(line); i++ {
		length += fp.Norm(line[i].X-line[i-1].X, line[i].Y-line[i-1].Y)
	}
	return length
}

func spansOf(lengths []float64, lines [][]sim.Vec, measure func(...sim.Vec) float64) evidence.Spans {
	spans := make(evidence.Spans, len(lines))
	for i, line := range lines {
		spans[i] = evidence.Span{Stated: lengths[i], Drawn: measure(line...)}
	}
	return spans
}

// survey is what the lengths of links show about coordinates that name no system.
type survey struct {
	// mayBeDegrees is set if all coordinates are in the range of degrees.
	mayBeDegrees bool
	// areDegrees is set if the lengths fit them as degrees.
	areDegrees bool
	// coordinates is the unit on a plane.
	coordinates, lengths evidence.Unit
}

// surveyOf compares lengths with their lines. stated is the size of their declared unit, or 0.
func surveyOf(lengths []float64, lines [][]sim.Vec, stated float64) (s survey) {
	isOffEarth := func(p sim.Vec) bool { return math.Abs(p.X) > 360 || math.Abs(p.Y) > 90 }
	s.mayBeDegrees = !slices.ContainsFunc(lines, func(line []sim.Vec) bool { return slices.ContainsFunc(line, isOffEarth) })
	if s.mayBeDegrees {
		earth, _ := spaceOf(true)
		s.lengths = spansOf(lengths, lines, (&builder{space: earth}).length).LengthUnit()
		s.areDegrees = s.lengths.Size > 0
	}
	if !s.areDegrees {
		s.coordinates, s.lengths = spansOf(lengths, lines, flatLength).PlaneUnits(stated)
	}
	return s
}

// setting returns a value of config.csv, or "".
func (r *knownReader) setting(heading string) string {
	if len(r.config.rows) == 0 {
		return ""
	}
	return r.config.find(heading).text(0)
}

// declaredUnit returns the size of the unit in the heading of a column, or else of a usual one, or 0.
func (r *knownReader) declaredUnit(c column, usual string, dimension quantity.Dimension) float64 {
	if !c.exists() || c.units[c.at] == "" {
		return sizeOf(strings.NewReplacer("kmph", "km/h", "kph", "km/h").Replace(strings.ToLower(usual)), dimension)
	}
	size := sizeOf(c.units[c.at], dimension)
	if size == 0 {
		c.fail(0, "write the unit of its numbers", "%s is not a unit for %s", flaw.Quote(c.units[c.at]), c.headings[c.at])
	}
	return size
}

// settleUnits brings the positions into the space, and returns the units. It asks for those that
// neither the files state nor the coordinates show.
func (r *knownReader) settleUnits(isOpen []bool) (u knownUnits, _ error) {
	s, f := r.links, r.format
	length := s.find(f.length)
	speed, time := s.findBoth(f.speed), s.findBoth(f.time)
	u.length = r.declaredUnit(length, cmp.Or(f.lengthUnit, r.setting("long_length")), "length")
	u.speed = r.declaredUnit(either(speed), cmp.Or(f.speedUnit, r.setting("speed")), "speed")
	u.time = r.declaredUnit(either(time), f.timeUnit, quantity.Duration)
	if r.shapes != nil {
		fitting, err := r.locate(u.length)
		if err != nil {
			return u, err
		}
		u.length = r.testLengthUnit(length, u.length, fitting)
	}
	if raw := s.find("free_speed_raw"); u.speed == 0 && raw.exists() {
		u.speed = kmh
		r.convertPostedMiles(raw)
	} else if u.speed == 0 && f.name == gmns {
		var speeds []float64
		for row, x := range r.speeds[0] {
			if x > 0 && (isOpen[row] || r.Profile != Cars) {
				speeds = append(speeds, x)
			}
		}
		found := evidence.SpeedUnitBeside(u.length, speeds)
		if u.speed = found.Size; u.speed > 0 && speeds != nil {
			r.notef("no file states the unit of the speeds, which are read in %s to go with the lengths", found.Name)
		}
	}
	var open []column
	need := func(size *float64, values []float64, columns ...column) {
		if *size == 0 && slices.ContainsFunc(values, func(x float64) bool { return x > 0 }) {
			open = append(open, slices.DeleteFunc(slices.Compact(columns), func(c column) bool { return !c.exists() })...)
		}
		*size = cmp.Or(*size, 1)
	}
	need(&u.length, r.lengths, length)
	need(&u.speed, slices.Concat(r.speeds[:]...), speed[:]...)
	need(&u.time, slices.Concat(r.times[:]...), time[:]...)
	r.askForUnits(open)
	return u, s.err
}

// convertPostedMiles converts to km/h the speeds that osm2gmns has copied from tags such as "35 mph".
func (r *knownReader) convertPostedMiles(raw column) {
	const kilometresPerMile = 1.609344
	for row, speed := range r.speeds[0] { // The way back has the same list.
		number, isInMiles := strings.CutSuffix(raw.text(row), "mph")
		if posted, _ := strconv.ParseFloat(strings.TrimSpace(number), 64); isInMiles && posted == speed {
			r.speeds[0][row] *= kilometresPerMile
		}
	}
}

// either returns the first of two columns that exists.
func either(both [2]column) column {
	if !both[0].exists() {
		return both[1]
	}
	return both[0]
}

func (r *knownReader) askForUnits(columns []column) {
	if len(columns) == 0 {
		return
	}
	q := Question{
		Help:   "a unit is one such as m, km, ft, mi, km/h, mph, m/s, min or s",
		inFile: `write each unit into its heading, as in "length (` + unitToFillIn + `)"`,
	}
	var names []string
	for _, c := range columns {
		names = append(names, c.written[c.at])
		q.Answers = append(q.Answers, []string{"headings", c.written[c.at], c.headings[c.at] + " (" + unitToFillIn + ")"})
	}
	q.Text = fmt.Sprintf("no file states the unit of %s, and no positions show it", strings.Join(names, " or "))
	r.ask(q)
}

// testLengthUnit returns the unit of the lengths, given the stated one and the one that fits.
func (r *knownReader) testLengthUnit(c column, stated float64, fitting evidence.Unit) float64 {
	// No road winds so much that it looks ten times as long.
	isFarOff := max(stated, fitting.Size) > 10*min(stated, fitting.Size)
	isByUser := c.exists() && c.units[c.at] != ""
	switch {
	case fitting.Size > 0 && stated == 0:
		r.notef("the lengths are read in %s, which alone fits the coordinates", fitting.Name)
		return fitting.Size
	case fitting.Size > 0 && isFarOff && !isByUser && !r.TrustsLengths:
		r.notef("the lengths are read in %s, since the coordinates rule out the unit that is stated", fitting.Name)
		return fitting.Size
	case stated > 0:
		spans := spansOf(r.lengths, r.shapes, r.length)
		for i := range spans {
			spans[i].Stated *= stated
		}
		r.checkLengths(spans)
	}
	return stated
}

// system returns the coordinate system that config.csv names, if it is a known one.
func (r *knownReader) system() (_ crs.System, isKnown bool) {
	name := r.setting("crs")
	system := crs.Parse([]byte(name))
	if code, err := strconv.Atoi(name); err == nil {
		system = crs.Coded(code)
	}
	return system, system.Kind != crs.Unnamed && system.Kind != crs.Unknown
}

// locate brings the positions into the space, and returns the unit of length that fits them.
func (r *knownReader) locate(stated float64) (evidence.Unit, error) {
	const wgs84 = 4326
	const help = "name the coordinate system under crs in config.csv, beside a table of GMNS"
	system, isNamed := r.system()
	if !isNamed {
		s := surveyOf(r.lengths, r.shapes, stated)
		hasFractions := slices.ContainsFunc(r.Junctions, func(j Junction) bool { return j.At.X != math.Floor(j.At.X) })
		isPlane := !s.areDegrees && (!s.mayBeDegrees || (!r.Earth && (s.coordinates.Size > 0 || !hasFractions)))
		switch {
		case isPlane && r.Earth:
			return s.lengths, problemf(0, help+", or use a plane", "the coordinates are not degrees")
		case isPlane && s.coordinates.Size == 0 && !slices.ContainsFunc(r.lengths, func(x float64) bool { return x > 0 }):
			return s.lengths, problemf(0, help, "the links have no lengths, and the coordinates no unit")
		case isPlane:
			size := cmp.Or(s.coordinates.Size, 1)
			return s.lengths, r.move(func(x, y float64) (float64, float64) { return x * size, y * size })
		}
		system = crs.Coded(wgs84)
	}
	box := osm.BoxOf(r.positions())
	c, flawed := system.Into(r.Earth, (box.Min.X+box.Max.X)/2, (box.Min.Y+box.Max.Y)/2)
	if flawed != nil {
		return evidence.Unit{}, problemf(0, help, "%s", flawed.Text)
	}
	r.conversion = c
	if w := c.Warning; w != nil {
		r.Warnings = append(r.Warnings, &geodata.Problem{Text: w.Text, Help: w.Help, Refuses: w.Refuses})
	}
	if err := r.move(c.Forward); err != nil {
		return evidence.Unit{}, err
	}
	return spansOf(r.lengths, r.shapes, r.length).LengthUnit(), nil
}

// move converts all positions.
func (r *knownReader) move(convert func(x, y float64) (float64, float64)) error {
	for i := range r.Junctions {
		at := &r.Junctions[i].At
		at.X, at.Y = convert(at.X, at.Y)
	}
	for _, line := range r.shapes {
		for i := range line {
			line[i].X, line[i].Y = convert(line[i].X, line[i].Y)
		}
		if err := r.misplaced(line...); err != nil {
			return err
		}
	}
	return nil
}
