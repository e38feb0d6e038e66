package orbit

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

const (
	// Fastest is an upper bound on the ground speed of any satellite, in m/s.
	Fastest     = 12_000
	maxSets     = 100_000
	maxWarnings = 10
	maxBytes    = 32 << 20
	lineLength  = 69
)

// Elements are the mean elements of a satellite.
type Elements struct {
	// Name may be empty. Number is the catalogue number, as written.
	Name, Number string
	Epoch        time.Time
	shape
	motion, bStar float64
	// launch and gone bound the satellite's life. Each is zero if the set does not say.
	launch, gone time.Time
}

// Member is a satellite that is a platform, with the handles of its template and name.
type Member struct {
	*Satellite
	Template, Name uint64
}

// Fleet holds the satellites of a scenario. Package platform fills it, and parts read it.
type Fleet map[sim.EntityID]Member

// Walker is a constellation of circular orbits. Its nodes are spread over an angle.
type Walker struct {
	Altitude    float64 `unit:"m" min:"100 km" max:"100000 km"`
	Inclination float64 `unit:"deg" min:"0 deg" max:"180 deg"`
	Spread      float64 `unit:"deg" default:"360 deg" min:"0 deg" max:"360 deg"`
	Satellites  int     `min:"0" max:"100000"`
	Planes      int     `default:"1" min:"1"`
	Phasing     int     `default:"0" min:"0" max:"100000"`
}

// Elements returns the constellation's satellites, ordered by plane. At the given date, the first
// satellite is over the equator at longitude 0.
func (w Walker) Elements(name string, date time.Time) (all []Elements) {
	each := w.Satellites / w.Planes
	motion := ke / math.Sqrt(cube((equator+w.Altitude)/earthRadius))
	for i := range w.Satellites {
		plane, place := i/each, i%each
		initial := shape{
			inclination: w.Inclination * degree,
			node:        sum(siderealAngle(date), w.Spread*degree*float64(plane)/float64(w.Planes)),
			anomaly:     turn * float64(place*w.Planes+plane*w.Phasing) / float64(w.Satellites),
		}
		all = append(all, Elements{
			Name:   fmt.Sprintf("%s_%d_%d", name, plane+1, place+1),
			Epoch:  date,
			motion: motion,
			shape:  initial,
		})
	}
	return all
}

// File is what a text of two-line elements or a table of OMM holds.
type File struct {
	Sets []Elements
	// Warnings holds at most maxWarnings warnings.
	Warnings []string
	// Refusal is the first reason, if any, why the sets would give wrong positions.
	Refusal string
	// HasSplitEpochs is set if the fractions of the epochs' seconds are in a column of their own.
	HasSplitEpochs bool
	// err is the first error, after which the remaining lines are ignored.
	err error
}

// line is a line of a file. Lines are numbered from 1.
type line struct {
	text   string
	number int
}

var (
	linePattern     = regexp.MustCompile(`^[12]\s[ \dA-Z][ \d]{3}\d`)
	decimalPattern  = regexp.MustCompile(`^-?\d*\.?\d+$`)
	exponentPattern = regexp.MustCompile(`^([-+]?)(\d{5})([-+ ]\d\d?)$`)
)

// IsInline reports whether a text holds elements, rather than the name of a file.
func IsInline(text string) bool {
	return strings.Contains(text, "\n") || linePattern.MatchString(text)
}

// Read parses two-line element sets, each of which may be preceded by a line with its name, or a
// table of OMM.
func Read(data []byte) (f *File, err error) {
	if data, err = textfile.Gunzip(data, maxBytes); err == nil {
		data, err = textfile.Decode(data)
	}
	f = &File{err: err}
	if separator := ommSeparator(string(data)); separator != 0 {
		f.readOMM(string(data), separator)
		return f, f.err
	}
	var name, first, l line
	// The extra line is taken for a name, and so reveals an incomplete set at the end of the file.
	for text := range strings.Lines(string(data) + "\nend") {
		l = line{strings.TrimFunc(textfile.PlainSpaces(text), textfile.IsSpace), l.number + 1}
		isElements := linePattern.MatchString(l.text)
		switch {
		case l.text == "" || l.text[0] == '#' || f.err != nil:
		case isElements && l.text[0] == '2' && first.text != "":
			f.add(name, first, l)
			name, first = line{}, line{}
		case first.text != "" || (isElements && l.text[0] == '2'):
			l = cmp.Or(first, l)
			f.fail(l, `keep each on a separate line; in a scenario, put them below "elements: |"`,
				"line %c of a set lacks its other line", l.text[0])
		case isElements:
			first = l
		case name.text != "":
			f.warn(name, "begin a comment with #",
				"%s is not followed by elements, and is not used", flaw.Quote(name.text))
			fallthrough
		default:
			name = l
		}
	}
	if f.Sets == nil && f.err == nil {
		f.err = errors.New("there are no two-line elements, whose lines begin with 1 and 2; " +
			"download the TLE, 3LE or CSV format")
	}
	return f, f.err
}

func (f *File) fail(at line, help, format string, args ...any) {
	if f.err == nil {
		f.err = fmt.Errorf("line %d: %s; %s", at.number, fmt.Sprintf(format, args...), help)
	}
}

func (f *File) refuse(at line, help, format string, args ...any) {
	if f.Refusal == "" {
		f.Refusal = fmt.Sprintf("line %d: %s; %s", at.number, fmt.Sprintf(format, args...), help)
	}
}

func (f *File) warn(at line, help, format string, args ...any) {
	if len(f.Warnings) < maxWarnings {
		problem := fmt.Sprintf(format, args...)
		f.Warnings = append(f.Warnings, fmt.Sprintf("line %d: %s; %s", at.number, problem, help))
	}
}

func (f *File) add(name, first, second line) {
	if !f.whole(first) || !f.whole(second) {
		return
	}
	title := strings.TrimPrefix(name.text, "0 ")
	el := Elements{Name: flaw.Clip(title, 100), Number: catalogueNumber(first)}
	if other := catalogueNumber(second); other != el.Number {
		f.fail(second, "is a line missing?", "this is satellite %s, but the previous line is for %s",
			other, el.Number)
	} else if len(f.Sets) == maxSets {
		f.fail(first, "remove some", "there are more than %d sets", maxSets)
	}
	// Two-digit years run from 1957 to 2056.
	year := (int(f.field(first, 19, 20, "year", 0, 99))+43)%100 + 1957
	day := f.field(first, 21, 32, "day", 0, 367)
	const dayResolution = 864 * time.Microsecond // the eighth decimal of a day
	dayZero := time.Date(year, 1, 0, 0, 0, 0, 0, time.UTC)
	el.Epoch = dayZero.Add(time.Duration(math.Round(day*1e8)) * dayResolution)
	el.inclination = f.field(second, 9, 16, "inclination", 0, 180) * degree
	el.node = f.field(second, 18, 25, "ascending node", -360, 360) * degree
	// The eccentricity is written without its leading decimal point.
	decimals := strings.ReplaceAll(second.text[26:33], " ", "0")
	pointed := line{second.text[:25] + "." + decimals, second.number}
	el.eccentricity = f.field(pointed, 26, 33, "eccentricity", 0, 1)
	el.perigee = f.field(second, 35, 42, "argument of perigee", -360, 360) * degree
	el.anomaly = f.field(second, 44, 51, "mean anomaly", -360, 360) * degree
	el.motion = f.field(second, 53, 63, "mean motion", 1e-8, 20) * turn / 1440
	if g := exponentPattern.FindStringSubmatch(strings.TrimSpace(first.text[53:61])); g != nil {
		el.bStar, _ = strconv.ParseFloat(g[1]+"."+g[2]+"e"+strings.TrimSpace(g[3]), 64)
	} else {
		f.fail(first, "expected a number such as 12345-4",
			"the drag term in columns 54 to 61 is %q", first.text[53:61])
	}
	if first.text[62] == '4' {
		f.fail(first, "download elements for SGP4",
			"these elements are for SGP4-XP, according to column 63")
	}
	f.Sets = append(f.Sets, el)
}

func catalogueNumber(l line) string { return strings.ReplaceAll(l.text[2:7], " ", "0") }

// whole reports whether a line has all its columns, and warns of a wrong checksum. A remark may
// follow the last column.
func (f *File) whole(l line) bool {
	n := len(l.text)
	if n < lineLength || (n > lineLength && !textfile.IsSpace(rune(l.text[lineLength]))) {
		f.fail(l, "copy it again in full, including all spaces",
			"it has %d characters, not %d", n, lineLength)
		return false
	}
	checksum := strings.Count(l.text[:lineLength-1], "-")
	for _, c := range l.text[:lineLength-1] {
		checksum += max(strings.IndexRune("0123456789", c), 0)
	}
	if last := l.text[lineLength-1]; int(last-'0') != checksum%10 {
		f.warn(l, "unless you have edited the line, copy it again",
			"the checksum is %q, but the digits give %d", last, checksum%10)
	}
	return true
}

// field parses the number in an inclusive range of columns, which are numbered from 1.
func (f *File) field(l line, from, to int, name string, low, high float64) float64 {
	text := strings.TrimSpace(l.text[from-1 : to])
	x, _ := strconv.ParseFloat(text, 64)
	if !decimalPattern.MatchString(text) || x < low || x > high {
		f.fail(l,
			fmt.Sprintf("expected a number from %g to %g; have the columns shifted?", low, high),
			"the %s in columns %d to %d is %q", name, from, to, text)
	}
	return x
}
