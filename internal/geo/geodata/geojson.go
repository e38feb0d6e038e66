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

	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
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
	// Elements holds the objects in the JSON of Overpass, which is often mistaken for GeoJSON.
	Elements *json.RawMessage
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
		if o.Type == "" && o.Elements != nil {
			return problemf(0, "ask for [out:xml], or export GeoJSON from overpass turbo",
				"the file is Overpass JSON, not GeoJSON")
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
		return problemf(lines.at(start), "see RFC 7946 for the GeoJSON format", "%s cannot be a JSON %s",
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

// checkCRS notes the system of the file, and refuses a second one that needs another conversion.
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
	before := f.system
	f.system = crs.Parse([]byte(name))
	bothDegrees := before.WGS84 && f.system.WGS84
	bothPlanar := !f.earth && before.Kind == crs.Metres && f.system.Kind == crs.Metres
	if before.Kind == crs.Unnamed || bothDegrees || bothPlanar {
		return nil
	}
	return problemf(0, "use a separate file for each", "the file has features in two coordinate systems, %s and %s",
		flaw.Quote(before.Name), flaw.Quote(f.system.Name))
}

// addFeature adds a feature, or a bare geometry as a feature without properties.
func (f *File) addFeature(o *object, line int) *Problem {
	feature := Feature{Number: len(f.Features) + 1, Line: line}
	feature.setProperties(properties(o.Properties))
	feature.Name = cmp.Or(feature.Name, strings.TrimSpace(plain(o.ID)))
	g := o.Geometry
	if o.Type != "Feature" {
		g = &geojson.Geometry{Type: o.Type, Coordinates: o.Coordinates, Geometries: o.Geometries}
	}
	if g != nil {
		if problem := cmp.Or(f.checkCRS(o.CRS), f.checkCRS(g.CRS), feature.addGeometry(g, 0)); problem != nil {
			return problem
		}
	}
	f.Features = append(f.Features, feature)
	return nil
}

// osmTag matches a pair in the property other_tags, where GDAL puts most tags of OpenStreetMap.
var osmTag = regexp.MustCompile(`"([^"]+)"=>"([^"]*)"`)

// setProperties takes the properties, with the tags that GDAL has put into one, and the name.
func (f *Feature) setProperties(p map[string]string) {
	for _, pair := range osmTag.FindAllStringSubmatch(p["other_tags"], -1) {
		addProperty(p, pair[1], pair[2])
	}
	f.Properties = p
	f.Name = strings.TrimSpace(cmp.Or(p["name"], p["title"], p["id"]))
}

// addProperty keeps the first value of a key.
func addProperty(to map[string]string, key, value string) {
	if key = strings.ToLower(key); value != "" && to[key] == "" {
		to[key] = value
	}
}

// properties returns the members of a JSON object, and the tags of OpenStreetMap within them.
func properties(raw json.RawMessage) map[string]string {
	to := map[string]string{}
	addMembers := func(raw []byte) {
		var members map[string]json.RawMessage
		if json.Unmarshal(raw, &members) != nil {
			return // PHP writes an object without members as [].
		}
		for _, key := range slices.Sorted(maps.Keys(members)) {
			addProperty(to, key, plain(members[key]))
		}
	}
	addMembers(raw)
	addMembers([]byte(to["tags"]))
	return to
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
		f.addLines(vecs(t))
	case *geom.MultiLineString:
		f.addLines(parts(t.NumLineStrings(), t.LineString)...)
	case *geom.Polygon:
		f.addPolygons(parts(t.NumLinearRings(), t.LinearRing))
	case *geom.MultiPolygon:
		for i := range t.NumPolygons() {
			p := t.Polygon(i)
			f.addPolygons(parts(p.NumLinearRings(), p.LinearRing))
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
		return f.Problemf("see RFC 7946 for the GeoJSON format", "geometries is not a list of geometries")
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
		return f.Problemf(typesHelp, "%s is not a valid geometry type", flaw.Quote(kind))
	case geom.ErrStrideMismatch, geojson.ErrDimensionalityTooLow:
		return f.Problemf("use two coordinates for all positions, or three for all", "a position of the %s has too few or too "+
			"many coordinates", kind)
	}
	depth := map[string]int{"Point": 1, "MultiPoint": 2, "LineString": 2, "MultiLineString": 3, "Polygon": 3, "MultiPolygon": 4}[kind]
	return f.Problemf(fmt.Sprintf("expected numbers without quotes, as in %s8.5, 47.4%s", strings.Repeat("[", depth), strings.Repeat("]", depth)),
		"the coordinates do not form a %s", kind)
}

func (f *Feature) addLines(lines ...[]sim.Vec) {
	for _, line := range lines {
		switch len(line) {
		case 0:
		case 1:
			f.slivers = append(f.slivers, f.Problemf("add another, or make it a Point", "a line has only one position, and is not used"))
		default:
			f.Lines = append(f.Lines, line)
		}
	}
}

func (f *Feature) addPolygons(polygons ...Polygon) {
	for _, p := range polygons {
		f.addPolygon(p)
	}
}

// addPolygon leaves out a ring that rounding has flattened, and the holes of such an outline.
func (f *Feature) addPolygon(p Polygon) {
	var rings Polygon
	for i, r := range p {
		same := func(a, b sim.Vec) bool { return a.X == b.X && a.Y == b.Y }
		ring := slices.CompactFunc(r, same)
		if n := len(ring); n > 1 && same(ring[0], ring[n-1]) {
			ring = ring[:n-1]
		}
		if len(ring) >= 3 {
			rings = append(rings, ring)
			continue
		}
		f.slivers = append(f.slivers, f.Problemf("use at least 3, or remove it",
			"ring %d of polygon %d has %d different positions, and is not used", i+1, len(f.Polygons)+1, len(ring)))
		if i == 0 {
			return
		}
	}
	if len(rings) > 0 {
		f.Polygons = append(f.Polygons, rings)
	}
}

func parts[T geom.T](n int, part func(int) T) [][]sim.Vec {
	list := make([][]sim.Vec, n)
	for i := range list {
		list[i] = vecs(part(i))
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
