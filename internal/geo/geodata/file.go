// Package geodata reads geographic files as people save them: features from GeoJSON, GPX,
// Shapefiles and OpenStreetMap, and terrain.
//
// A position is a sim.Vec in the space of the run: longitude, latitude and altitude on the earth,
// and metres otherwise. Package crs converts what a file has. What the functions return does not
// change afterwards, so handlers can share it.
package geodata

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/codepage"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

const (
	// maxFile is the size in bytes of the largest GeoJSON or GPX file, also when unpacked.
	maxFile = 64 << 20
	// maxMetres bounds coordinates on a plane, and all heights, so that their squares are finite.
	maxMetres = 1e12
	// antarctic is the latitude south of which a whole file is more likely swapped than meant.
	antarctic = -60
)

// Problem is an error in a file, or a warning about it.
type Problem struct {
	// Line counts from 1. It is 0 if the problem concerns the whole file.
	Line int
	Text string
	// Help is the remedy, unless Text has it.
	Help string
	// Refuses is flaw.Flaw.Refuses.
	Refuses bool
}

// Code returns the code of the warning, which is usual unless the warning is a refusal.
func (p *Problem) Code(usual string) string {
	if p.Refuses {
		return warning.Refused
	}
	return usual
}

func (p *Problem) Error() string {
	text := (&flaw.Flaw{Text: p.Text, Help: p.Help}).String()
	if p.Line > 0 {
		return fmt.Sprintf("line %d: %s", p.Line, text)
	}
	return text
}

func problemf(line int, help, format string, args ...any) *Problem {
	return &Problem{Line: line, Text: fmt.Sprintf(format, args...), Help: help}
}

// appendFlaw appends a flaw of the whole file, unless it is nil.
func appendFlaw(list []*Problem, f *flaw.Flaw) []*Problem {
	if f == nil {
		return list
	}
	return append(list, &Problem{Text: f.Text, Help: f.Help, Refuses: f.Refuses})
}

// File is the content of a file of features.
type File struct {
	// Features are in the order of the file. Each has a point, a line or a polygon.
	Features []Feature
	Warnings []*Problem
	// Conversion has brought the positions into the space of the run.
	Conversion *crs.Conversion
	// Bounds holds all positions, as seen from above.
	Bounds sim.Box
	// IsOSM is set for data of OpenStreetMap.
	IsOSM bool
	earth bool
	// system is the one that the file names.
	system                   crs.System
	empty, slivers, longLegs tally
	incomplete               []incomplete
	// stretch is the warning of checkStretch, or nil.
	stretch *Problem
}

// Feature is a GeoJSON feature, a shape, or a waypoint, route or track of GPX.
type Feature struct {
	// Number counts the features of the file from 1.
	Number int
	// Line is where the feature begins in the file, or 0 if the file is no text.
	Line int
	Name string
	// Properties has its keys in lower case. Values that are not text are in JSON.
	Properties map[string]string
	Points     []sim.Vec
	// Lines have at least two positions each, except for the segments of a GPX track.
	Lines    [][]sim.Vec
	Polygons []Polygon
	// Times holds, for a GPX track, the time of each position of Lines, or the zero time.
	Times [][]time.Time
	// HasAltitude is set if the file gives any altitude for the feature.
	HasAltitude bool
	// slivers holds the rings and lines with too few positions.
	slivers []*Problem
}

// Polygon is an outline followed by its holes. A ring has at least three vertices, none of which
// repeats the one before it, and its last vertex is not its first.
type Polygon [][]sim.Vec

// String names the feature in messages.
func (f *Feature) String() string {
	label := fmt.Sprintf("feature %d", f.Number)
	if id := f.Properties["@id"]; f.Line == 0 && osmID.MatchString(id) {
		label = id // No program shows the number of an object in a file of OpenStreetMap.
	}
	if f.Name == "" {
		return label
	}
	return fmt.Sprintf("%s (%s)", label, flaw.Quote(f.Name))
}

var osmID = regexp.MustCompile(`^(node|way|relation)/-?\d+$`)

// Problemf returns a problem that names the feature and its line.
func (f *Feature) Problemf(help, format string, args ...any) *Problem {
	return problemf(f.Line, help, "%v: %s", f, fmt.Sprintf(format, args...))
}

// Has reports whether a property has one of some values or, if none are given, any value.
func (f *Feature) Has(key string, values ...string) bool {
	value := f.Properties[strings.ToLower(key)]
	matches := func(wanted string) bool { return spelling.Same(wanted, value) }
	return value != "" && (len(values) == 0 || slices.ContainsFunc(values, matches))
}

// IsCalled reports whether the feature has a name.
func (f *Feature) IsCalled(name string) bool { return spelling.Same(f.Name, name) }

// lists returns the points, lines and rings of the feature.
func (f *Feature) lists() [][]sim.Vec {
	lists := append([][]sim.Vec{f.Points}, f.Lines...)
	for _, p := range f.Polygons {
		lists = append(lists, p...)
	}
	return lists
}

// positions iterates over all positions of the feature.
func (f *Feature) positions(yield func(sim.Vec) bool) {
	for _, list := range f.lists() {
		for _, p := range list {
			if !yield(p) {
				return
			}
		}
	}
}

// roundToPoles mends the vertices of polygons that rounding has moved beyond a pole.
func (f *Feature) roundToPoles() {
	const rounding = 1e-3
	for _, ring := range slices.Concat(f.Polygons...) {
		for i, p := range ring {
			if math.Abs(p.Y) < 90+rounding {
				ring[i].Y = min(max(p.Y, -90), 90)
			}
		}
	}
}

// Read reads the format that data holds, for a run on the earth or else on a plane or torus. A
// Shapefile's side files come with it in a zip archive. The error is a *Problem.
func Read(data []byte, earth bool) (*File, error) {
	f := &File{earth: earth}
	problem := f.read(data)
	if problem == nil {
		problem = f.check()
	}
	if problem != nil {
		return nil, problem
	}
	return f, nil
}

func (f *File) read(data []byte) *Problem {
	if sidefiles.IsArchive(data) || bytes.HasPrefix(data, []byte(shapeMagic)) {
		return f.readShapefile(data)
	}
	if osm.Is(data) {
		return f.readOSM(data)
	}
	text, problem := decode(data)
	if problem != nil {
		return problem
	}
	switch start := bytes.TrimLeft(text, " \t\n"+recordSeparator); {
	case len(start) == 0:
		return problemf(0, "export it again", "the file is empty")
	case start[0] == '<':
		return f.readGPX(text)
	case start[0] == '{':
		return f.readGeoJSON(text)
	default:
		return problemf(0, convertHelp, "the file is not GeoJSON, GPX, OpenStreetMap or a Shapefile: it begins with %s",
			flaw.Quote(string(start[:min(len(start), 20)])))
	}
}

const convertHelp = "convert it, for example with: ogr2ogr -t_srs EPSG:4326 out.geojson FILE"

// GDAL takes a file that names no system for degrees, and would leave it as it is.
const (
	unnamedToDegrees = "-s_srs EPSG:CODE -t_srs EPSG:4326"
	unnamedHelp      = ", with the code of the file's coordinate system"
)

// decode unpacks a file and converts it to UTF-8.
func decode(data []byte) ([]byte, *Problem) {
	if len(data) > maxFile {
		return nil, problemf(0, "crop it to the area of the scenario", "the file is larger than %s", bytesize.MiB(maxFile))
	}
	data, err := textfile.Gunzip(data, maxFile)
	if err != nil {
		return nil, problemf(0, "", "%v", err)
	}
	if data, err = codepage.DecodeXML(data); err != nil {
		return nil, problemf(0, "", "%v", err)
	}
	return data, nil
}

// check drops the features that have no position, and converts and checks the others.
func (f *File) check() *Problem {
	f.Features = slices.DeleteFunc(f.Features, func(feature Feature) bool {
		for _, p := range feature.slivers {
			f.slivers.note(new(*p))
		}
		empty := feature.IsEmpty()
		if empty {
			f.empty.note(feature.Problemf("remove it", "it has no positions and is not used"))
		}
		return empty
	})
	if len(f.Features) == 0 {
		return cmp.Or(f.slivers.first, problemf(0, "export it again; was a filter active?", "the file has no points, "+
			"lines or polygons"))
	}
	if problem := f.convert(); problem != nil {
		return problem
	}
	swapped := f.Conversion.IsIdentity()
	for i := range f.Features {
		feature := &f.Features[i]
		if f.earth {
			feature.roundToPoles()
			feature.noteLongLegs(&f.longLegs)
		}
		for p := range feature.positions {
			if text, help := Misplaced(p, f.earth); text != "" {
				return feature.Problemf(help, "%s", text)
			}
			swapped = swapped && p.Y < antarctic && math.Abs(p.X) <= 90
		}
	}
	f.Warnings = f.longLegs.appendTo(f.slivers.appendTo(f.empty.appendTo(f.Warnings)))
	f.Bounds = boxOf(f.positions).bounds()
	switch {
	case f.earth && swapped:
		f.Warnings = append(f.Warnings, problemf(0, "if that is not intended, put the longitude before the latitude",
			"all positions are in the Antarctic"))
	case !f.earth && f.system.Kind == crs.Unnamed && evidence.AreDegrees(f.Bounds, f.decimals()):
		f.Warnings = append(f.Warnings, &Problem{
			Text:    likeDegrees,
			Help:    earthHelp + "; " + crs.Features.DeclareMetres(),
			Refuses: true,
		})
	}
	f.checkStretch()
	return nil
}

// WarningsOf is Warnings without the flaws of features other than the chosen ones.
func (f *File) WarningsOf(chosen []*Feature) []*Problem {
	var slivers, longLegs tally
	for _, feature := range chosen {
		for _, p := range feature.slivers {
			slivers.note(new(*p))
		}
		if f.longLegs.count > 0 {
			feature.noteLongLegs(&longLegs)
		}
	}
	ofFeature := func(p *Problem) bool { return p == f.empty.first || p == f.slivers.first || p == f.longLegs.first }
	return longLegs.appendTo(slivers.appendTo(slices.DeleteFunc(slices.Clone(f.Warnings), ofFeature)))
}

const (
	likeDegrees = "the coordinates look like degrees, but are read as metres"
	earthHelp   = "for longitudes and latitudes, set space: {kind: earth}"
)

// decimals returns the most decimals that a coordinate has, counted up to 3.
func (f *File) decimals() (most int) {
	scale := 1.0
	for p := range f.positions {
		for math.Round(p.X*scale)/scale != p.X || math.Round(p.Y*scale)/scale != p.Y {
			most++
			scale *= 10
			if most == 3 {
				return most
			}
		}
	}
	return most
}

// Misplaced says what is wrong with a position, if anything.
func Misplaced(p sim.Vec, earth bool) (text, help string) {
	x, y := math.Abs(p.X), math.Abs(p.Y)
	if !(max(x, y, math.Abs(p.Z)) <= maxMetres) {
		return fmt.Sprintf("the position %g, %g, %g is out of range", p.X, p.Y, p.Z), "correct or remove it"
	}
	switch {
	case !earth, x <= 360 && y <= 90: // Longitudes run on beyond 180 in maps of the Pacific.
		return "", ""
	case x <= 90 && y <= 180:
		return fmt.Sprintf("%s is not a latitude: the coordinates look swapped", number(p.Y)), "put the longitude before the latitude"
	}
	return fmt.Sprintf("%s, %s is not a longitude and a latitude: the coordinates look projected", number(p.X), number(p.Y)),
		crs.Features.Convert(unnamedToDegrees) + unnamedHelp
}

// tally counts the places that deserve the same warning, so that it is given once.
type tally struct {
	first *Problem
	count int
}

func (t *tally) note(p *Problem) {
	if t.count++; t.count == 1 {
		t.first = p
	}
}

// notef is note without the cost of formatting more than the first problem.
func (t *tally) notef(line int, help, format string, args ...any) {
	if t.count++; t.count == 1 {
		t.first = problemf(line, help, format, args...)
	}
}

func (t *tally) appendTo(list []*Problem) []*Problem {
	if t.count == 0 {
		return list
	}
	t.first.Text += wording.MoreLikeIt(t.count - 1)
	return append(list, t.first)
}

// lineCounter finds the lines of offsets that do not decrease.
type lineCounter struct {
	text          []byte
	offset, ended int
}

func (c *lineCounter) at(offset int) int {
	offset = min(max(offset, c.offset), len(c.text))
	c.ended += bytes.Count(c.text[c.offset:offset], []byte("\n"))
	c.offset = offset
	return c.ended + 1
}

func number(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }
