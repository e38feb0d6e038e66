package geodata

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/twpayne/go-geom"
	"github.com/twpayne/go-geom/encoding/geojson"

	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/reading/flaw"
	"github.com/simnode/simnode/sim"
)

const (
	// maxNesting bounds geometry collections within each other.
	maxNesting = 8
	// recordSeparator precedes each feature of a GeoJSON text sequence (RFC 8142).
	recordSeparator = "\x1e"

	typesHelp = "expected FeatureCollection, Feature, Point, LineString, Polygon, their Multi forms, or GeometryCollection"
)

// object is any GeoJSON object. Features stay undecoded, so that a problem can name its feature.
type object struct {
	Type       string
	CRS        *geojson.CRS
	Features   []json.RawMessage
	ID         json.RawMessage
	Properties json.RawMessage
	Geometry   *geojson.Geometry
	// Coordinates and Geometries are those of a bare geometry.
	Coordinates, Geometries *json.RawMessage
}

// readGeoJSON reads one object, or several in a row, as in a file with one feature on each line.
func (f *File) readGeoJSON(text []byte) *Problem {
	text = bytes.ReplaceAll(text, []byte(recordSeparator), []byte(" "))
	lines := lineCounter{text: text}
	for d := json.NewDecoder(bytes.NewReader(text)); ; {
		start := len(text) - len(bytes.TrimLeft(text[d.InputOffset():], " \t\n"))
		var o object
		if err := d.Decode(&o); err == io.EOF {
			return nil
		} else if err != nil {
			return syntaxProblem(err, start, &lines)
		}
		if o.Type != "FeatureCollection" {
			if p := f.addFeature(&o, lines.at(start)); p != nil {
				return p
			}
			continue
		}
		if p := f.checkCRS(o.CRS); p != nil {
			return p
		}
		for _, raw := range o.Features {
			start += max(bytes.Index(text[start:], raw), 0)
			var member object
			if err := json.Unmarshal(raw, &member); err != nil {
				p := syntaxProblem(err, start, &lines)
				p.Text = fmt.Sprintf("feature %d: %s", len(f.Features)+1, p.Text)
				return p
			}
			if p := f.addFeature(&member, lines.at(start)); p != nil {
				return p
			}
			start = min(start+len(raw), len(text))
		}
	}
}

// syntaxProblem explains the error of decoding the object at the offset start.
func syntaxProblem(err error, start int, lines *lineCounter) *Problem {
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return problemf(lines.at(start), "see RFC 7946 for the form of GeoJSON", "%s cannot be a JSON %s",
			cmp.Or(strings.ToLower(wrong.Field), "a feature"), wrong.Value)
	}
	if err == io.ErrUnexpectedEOF {
		return problemf(lines.at(len(lines.text)-1), "close the brackets, or export it again", "the file ends in the middle of the JSON")
	}
	// The offset in the error of a Decoder leaves out some of the space between objects.
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(lines.text[start:], new(struct{}))); ok {
		start += int(syntax.Offset) - 1
	}
	return problemf(lines.at(start), "look for a missing or extra comma, quote or bracket", "this is not JSON: %v", err)
}

// checkCRS refuses a system that cannot be meant for the space, and notes any other for check.
func (f *File) checkCRS(member *geojson.CRS) *Problem {
	if member == nil {
		return nil
	}
	name := member.Type
	for _, key := range []string{"href", "urn", "wkid", "code", "name"} {
		if v, ok := member.Properties[key]; ok {
			name = fmt.Sprint(v)
		}
	}
	if name == "" || name == f.system.Name {
		return nil
	}
	switch f.system = crs.Parse([]byte(name)); {
	case f.earth && !f.system.WGS84:
		return problemf(0, convertHelp, "the coordinates are in the system %s, not in WGS 84", flaw.Quote(f.system.Name))
	case !f.earth && f.system.WGS84:
		return problemf(0, earthHelp, "the coordinates are in degrees (%s), but the space is in metres", flaw.Quote(f.system.Name))
	}
	return nil
}

// addFeature adds a feature, or a bare geometry as a feature without properties.
func (f *File) addFeature(o *object, line int) *Problem {
	feature := Feature{Number: len(f.Features) + 1, Line: line, Properties: map[string]string{}}
	addProperties(feature.Properties, o.Properties)
	p := feature.Properties
	feature.Name = strings.TrimSpace(cmp.Or(p["name"], p["title"], p["id"], plain(o.ID)))
	g := o.Geometry
	if o.Type != "Feature" {
		g = &geojson.Geometry{Type: o.Type, Coordinates: o.Coordinates, Geometries: o.Geometries}
	}
	if g != nil {
		if problem := cmp.Or(f.checkCRS(o.CRS), f.checkCRS(g.CRS), feature.addGeometry(g, 0)); problem != nil {
			return problem
		}
	}
	for _, p := range feature.slivers {
		f.slivers.note(new(*p))
	}
	if f.earth {
		feature.noteLongLegs(&f.longLegs)
	}
	f.Features = append(f.Features, feature)
	return nil
}

// osmTag matches a pair in the property other_tags, where GDAL puts most tags of OpenStreetMap.
var osmTag = regexp.MustCompile(`"([^"]+)"=>"([^"]*)"`)

// addProperties adds the members of a JSON object, and the tags of OpenStreetMap within them.
func addProperties(to map[string]string, raw json.RawMessage) {
	add := func(key, value string) {
		if key = strings.ToLower(key); to[key] == "" && value != "" {
			to[key] = value
		}
	}
	addMembers := func(raw []byte) {
		var members map[string]json.RawMessage
		if json.Unmarshal(raw, &members) != nil {
			return // PHP writes an object without members as [].
		}
		for _, key := range slices.Sorted(maps.Keys(members)) {
			add(key, plain(members[key]))
		}
	}
	addMembers(raw)
	addMembers([]byte(to["tags"]))
	for _, pair := range osmTag.FindAllStringSubmatch(to["other_tags"], -1) {
		add(pair[1], pair[2])
	}
}

// plain returns a JSON string without its quotes, null as "", and any other value as it is.
func plain(raw json.RawMessage) string {
	var text string
	if json.Unmarshal(raw, &text) != nil {
		return string(raw)
	}
	return text
}

func (f *Feature) addGeometry(g *geojson.Geometry, depth int) *Problem {
	if g.Type == "GeometryCollection" {
		return f.addCollection(g, depth)
	}
	// Package json would read it as 0.
	if g.Coordinates != nil && bytes.Contains(*g.Coordinates, []byte("null")) {
		return f.Problemf("correct or remove the position", "a coordinate is null")
	}
	decoded, err := g.Decode()
	if err != nil {
		return f.geometryProblem(g.Type, err)
	}
	if decoded.Empty() {
		return nil
	}
	f.HasAltitude = f.HasAltitude || decoded.Stride() > 2
	switch t := decoded.(type) {
	case *geom.Point, *geom.MultiPoint:
		f.Points = append(f.Points, vecs(t)...)
	case *geom.LineString:
		f.addLines([]geom.T{t})
	case *geom.MultiLineString:
		f.addLines(parts(t.NumLineStrings(), t.LineString))
	case *geom.Polygon:
		f.addPolygon(t)
	case *geom.MultiPolygon:
		for i := range t.NumPolygons() {
			f.addPolygon(t.Polygon(i))
		}
	}
	return nil
}

func (f *Feature) addCollection(g *geojson.Geometry, depth int) *Problem {
	if depth == maxNesting {
		return f.Problemf("put the geometries into one collection", "geometry collections are nested more than %d deep", maxNesting)
	}
	var members []geojson.Geometry
	if g.Geometries != nil && json.Unmarshal(*g.Geometries, &members) != nil {
		return f.Problemf("see RFC 7946 for the form of GeoJSON", "geometries is not a list of geometries")
	}
	for i := range members {
		if p := f.addGeometry(&members[i], depth+1); p != nil {
			return p
		}
	}
	return nil
}

func (f *Feature) geometryProblem(kind string, err error) *Problem {
	switch err.(type) {
	case geojson.ErrUnsupportedType:
		if kind == "Topology" {
			return problemf(0, convertHelp, "the file is TopoJSON, not GeoJSON")
		}
		return f.Problemf(typesHelp, "%s is not a type of geometry", flaw.Quote(kind))
	case geom.ErrStrideMismatch, geojson.ErrDimensionalityTooLow:
		return f.Problemf("give two coordinates for all positions, or three for all", "a position of the %s has too few or too many coordinates", kind)
	}
	depth := map[string]int{"Point": 1, "MultiPoint": 2, "LineString": 2, "MultiLineString": 3, "Polygon": 3, "MultiPolygon": 4}[kind]
	return f.Problemf(fmt.Sprintf("expected numbers without quotes, as in %s8.5, 47.4%s", strings.Repeat("[", depth), strings.Repeat("]", depth)),
		"the coordinates are not those of a %s", kind)
}

func (f *Feature) addLines(lines []geom.T) {
	for _, l := range lines {
		switch line := vecs(l); len(line) {
		case 0:
		case 1:
			f.slivers = append(f.slivers, f.Problemf("add another, or make it a Point", "a line has only one position, and is not used"))
		default:
			f.Lines = append(f.Lines, line)
		}
	}
}

// addPolygon leaves out a ring that rounding has flattened, and the holes of such an outline.
func (f *Feature) addPolygon(p *geom.Polygon) {
	var rings Polygon
	for i, r := range parts(p.NumLinearRings(), p.LinearRing) {
		same := func(a, b sim.Vec) bool { return a.X == b.X && a.Y == b.Y }
		ring := slices.CompactFunc(vecs(r), same)
		if n := len(ring); n > 1 && same(ring[0], ring[n-1]) {
			ring = ring[:n-1]
		}
		if len(ring) >= 3 {
			rings = append(rings, ring)
			continue
		}
		f.slivers = append(f.slivers, f.Problemf("give at least 3, or remove it",
			"ring %d of polygon %d has %d different positions, and is not used", i+1, len(f.Polygons)+1, len(ring)))
		if i == 0 {
			return
		}
	}
	if len(rings) > 0 {
		f.Polygons = append(f.Polygons, rings)
	}
}

func parts[T geom.T](n int, part func(int) T) []geom.T {
	list := make([]geom.T, n)
	for i := range list {
		list[i] = part(i)
	}
	return list
}

// vecs returns all positions of a geometry, without any fourth coordinate.
func vecs(g geom.T) []sim.Vec {
	list := make([]sim.Vec, 0, len(g.FlatCoords())/g.Stride())
	for c := range slices.Chunk(g.FlatCoords(), g.Stride()) {
		p := sim.Vec{X: c[0], Y: c[1]}
		if len(c) > 2 {
			p.Z = c[2]
		}
		list = append(list, p)
	}
	return list
}
