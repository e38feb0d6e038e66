package platform

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file reads the geographic files that a scenario names.

// parsed is what was made of a file. Files are kept by their name and the type of their content,
// and a sweep may vary the space, so S tells the earth from the plane.
type parsed[T, S any] struct {
	content T
	err     error
}

// readGeographic returns what read makes of the file that a node names, and reports its problem.
func readGeographic[T any](w *World, node scenario.Node, read func(data []byte, earth bool) (T, error)) (T, bool) {
	type earth struct{}
	if w.earth {
		return readFor[T, earth](w, node, read)
	}
	return readFor[T, sim.None](w, node, read)
}

func readFor[T, S any](w *World, node scenario.Node, read func(data []byte, earth bool) (T, error)) (T, bool) {
	file, ok := scenario.ReadGeographic(w.resolved(node), func(data []byte) (parsed[T, S], error) {
		content, err := read(data, w.earth)
		return parsed[T, S]{content, err}, nil
	})
	return file.content, ok && w.fileAccepted(node, file.err)
}

// fileAccepted reports the error of a file, if there is one.
func (w *World) fileAccepted(file scenario.Node, err error) bool {
	if p, ok := errors.AsType[*geodata.Problem](err); ok {
		w.resolved(file).Errorf(p.Help, "%s", w.inFile(file, p))
	}
	return err == nil
}

func (w *World) warnOfFile(file scenario.Node, warnings ...*geodata.Problem) {
	for _, p := range warnings {
		w.resolved(file).Warnf(p.Help, "%s", w.inFile(file, p))
	}
}

// placedFile is a geographic file, and how its coordinates were brought into the space.
type placedFile struct {
	name       string
	conversion *crs.Conversion
}

// noteSystem says once how a file was converted, and warns if it does not fit the files before it.
func (w *World) noteSystem(file scenario.Node, c *crs.Conversion) {
	name := w.resolved(file).Text()
	if c == nil || slices.ContainsFunc(w.placedFiles, func(f placedFile) bool { return f.name == name }) {
		return
	}
	if c.Note != "" {
		w.doc.Note("%s: %s", name, c.Note)
	}
	if i := slices.IndexFunc(w.placedFiles, func(f placedFile) bool { return !c.Agrees(f.conversion) }); i >= 0 {
		w.resolved(file).Warnf("set space: {kind: earth}, or convert both to one system with ogr2ogr -t_srs or gdalwarp -t_srs",
			"%s is in metres of %s, but %s in those of %s, so they do not line up", name, c.Plane, w.placedFiles[i].name, w.placedFiles[i].conversion.Plane)
	}
	w.placedFiles = append(w.placedFiles, placedFile{name, c})
}

func (w *World) inFile(file scenario.Node, p *geodata.Problem) string {
	if p.Line == 0 {
		return fmt.Sprintf("%s: %s", w.resolved(file).Text(), p.Text)
	}
	return fmt.Sprintf("%s:%d: %s", w.resolved(file).Text(), p.Line, p.Text)
}

// hasExtension reports whether a node names a file with one of the extensions, packed or not.
func (w *World) hasExtension(node scenario.Node, extensions ...string) bool {
	if !node.IsText() {
		return false
	}
	name := strings.TrimSuffix(strings.ToLower(w.resolved(node).Text()), ".gz")
	return slices.ContainsFunc(extensions, func(e string) bool { return strings.HasSuffix(name, e) })
}

// namesFeatures reports whether a node is a file of features, or {file: ..., feature: ...}. Formats
// that cannot be read count too, so that the problem says how to convert them.
func (w *World) namesFeatures(node scenario.Node) bool {
	return node.Get("file").Written() || node.Get("feature").Written() || node.Get("where").Written() ||
		w.hasExtension(node, ".geojson", ".geojsonl", ".geojsons", ".json", ".gpx", ".kml", ".kmz", ".shp", ".zip", ".osm", ".pbf", ".gpkg")
}

// sortOfFeature is what a scenario wants from a file.
type sortOfFeature struct {
	noun string
	in   func(f *geodata.Feature) bool
}

// features returns the file of a node that namesFeatures, and those of its features that are of a
// sort and have the name and properties that the node asks for. There are none after a problem.
func (w *World) features(node scenario.Node, sort sortOfFeature) (file scenario.Node, found []*geodata.Feature) {
	if file = node; node.IsMapping() {
		node.Known("file", "feature", "where")
		if file = node.Get("file"); !file.Exists() {
			file.Errorf("name a file of features, such as GeoJSON", "missing")
			return file, nil
		}
	}
	content, ok := readGeographic(w, file, geodata.Read)
	if !ok {
		return file, nil
	}
	w.noteSystem(file, content.Conversion)
	wanted, where := node.Get("feature"), node.Get("where")
	if !wanted.Written() && !where.Written() {
		w.warnOfFile(file, content.Warnings...)
	}
	var others []*geodata.Feature
	for i := range content.Features {
		if f := &content.Features[i]; sort.in(f) {
			found = append(found, f)
		} else {
			others = append(others, f)
		}
	}
	switch {
	case len(found) == 0:
		file.Errorf("draw one, or name another file", "%s has no %s", w.resolved(file).Text(), sort.noun)
	case wanted.Written() || where.Written():
		found = w.withProperties(where, found, w.resolved(file).Text()+" has no "+sort.noun)
		if wanted.Written() && len(found) > 0 {
			name, help := w.resolved(wanted).Text(), featureHelp(w.resolved(wanted).Text(), found)
			if found = slices.DeleteFunc(found, func(f *geodata.Feature) bool { return f.Name != name }); len(found) == 0 {
				wanted.Errorf(help, "%s has no %s called %q", w.resolved(file).Text(), sort.noun, name)
			}
		}
		w.warnOfFile(file, content.WarningsOf(found)...)
	case len(others) > 0:
		w.warnOfFile(file, others[0].Problemf("write {file: ..., feature: NAME} to choose what is used",
			"it is no %s, and is not used here (%d in all)", sort.noun, len(others)))
	}
	return file, found
}

// withProperties keeps the features that meet all conditions of a key where. Its problems begin
// with none, such as "a.shp has no point".
func (w *World) withProperties(where scenario.Node, features []*geodata.Feature, none string) []*geodata.Feature {
	if where.Written() && !where.IsMapping() {
		where.Errorf("write, for example, {natural: water}, {amenity: [hospital, clinic]} or {building: any}", "expected properties with their values")
		return nil
	}
	for _, e := range where.Entries() {
		items, values := []scenario.Node{e.Value}, []string{}
		if e.Value.IsList() && len(e.Value.Items()) > 0 {
			items = e.Value.Items()
		}
		for _, item := range items {
			values = append(values, w.resolved(item).Text())
		}
		asked := strings.Join(values, " or ")
		if asked == "any" && !e.Value.IsList() {
			values = nil
		}
		kept := slices.DeleteFunc(slices.Clone(features), func(f *geodata.Feature) bool { return !f.Has(e.Key, values...) })
		if len(kept) == 0 {
			e.Value.Errorf(propertyHelp(strings.ToLower(e.Key), asked, features), "%s with %s: %s", none, e.Key, asked)
			return nil
		}
		for _, value := range values {
			if !slices.ContainsFunc(kept, func(f *geodata.Feature) bool { return f.Has(e.Key, value) }) {
				e.Value.Warnf(propertyHelp(strings.ToLower(e.Key), value, features), "%s with %s: %s", none, e.Key, value)
			}
		}
		features, none = kept, fmt.Sprintf("%s with %s: %s and", none, e.Key, asked)
	}
	return features
}

// propertyHelp suggests a value of a property among some features or, if none has it, a property.
func propertyHelp(key, value string, features []*geodata.Feature) string {
	keys, values := map[string]bool{}, map[string]bool{}
	for _, f := range features {
		for k, v := range f.Properties {
			if keys[k] = true; k == key {
				values[v] = true
			}
		}
	}
	if len(values) > 0 {
		return suggest(value, "values", slices.Sorted(maps.Keys(values)))
	}
	return suggest(key, "properties", slices.Sorted(maps.Keys(keys)))
}

// featureHelp suggests a name among those of some features.
func featureHelp(got string, features []*geodata.Feature) string {
	var names []string
	for _, f := range features {
		if f.Name != "" {
			names = append(names, f.Name)
		}
	}
	if len(names) == 0 {
		return "give the features a property called name"
	}
	return suggest(got, "names", names)
}

func suggest(got, noun string, known []string) string {
	const listed = 20
	if near := spelling.Nearest(got, known); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	} else if len(known) > listed {
		return fmt.Sprintf("the first %s are %q", noun, known[:listed])
	}
	return fmt.Sprintf("the %s are %q", noun, known)
}

// oneFeature is features where only one will do. It returns nil after a problem.
func (w *World) oneFeature(node scenario.Node, sort sortOfFeature) (scenario.Node, *geodata.Feature) {
	file, found := w.features(node, sort)
	if len(found) > 1 {
		file.Errorf("choose one with {file: ..., feature: NAME}; "+featureHelp("", found),
			"%s has %d features that could be this %s", w.resolved(file).Text(), len(found), sort.noun)
	}
	if len(found) != 1 {
		return file, nil
	}
	return file, found[0]
}

// fitted returns a position from a file as the space has it.
func (w *World) fitted(at sim.Vec) sim.Vec {
	if w.space.Spec().Dims == 2 {
		at.Z = 0
	}
	return w.space.Wrap(at)
}

// pointsOf is the sort of the features that give positions. With where, polygons count too.
func pointsOf(node scenario.Node) sortOfFeature {
	if node.Get("where").Written() {
		return sortOfFeature{"point or polygon", func(f *geodata.Feature) bool { return len(f.Spots()) > 0 }}
	}
	return sortOfFeature{"point", func(f *geodata.Feature) bool { return len(f.Points) > 0 }}
}

func (w *World) placeFromFile(node scenario.Node) (sim.Vec, bool) {
	file, f := w.oneFeature(node, pointsOf(node))
	if f == nil || len(f.Points) > 1 && !w.fileAccepted(file, f.Problemf("make each a feature with a name", "it has %d points, not one", len(f.Points))) {
		return sim.Vec{}, false
	}
	at := w.fitted(f.Spots()[0])
	w.extend(at)
	return at, true
}

// placeFromPoints puts some platforms of a batch at each point that its key at chooses.
func (w *World) placeFromPoints(b *batch, each int) {
	b.exclude("at", "in")
	node := b.node.Get("at")
	_, found := w.features(node, pointsOf(node))
	for _, f := range found {
		for _, at := range f.Spots() {
			if len(b.positions) <= maxPlatforms { // addBatch refuses more.
				b.positions = append(b.positions, slices.Repeat([]sim.Vec{w.fitted(at)}, each)...)
			}
		}
	}
	if name := b.node.Get("name"); name.Written() && len(b.positions) > 1 {
		name.Errorf("remove it, or choose one with feature: NAME", "there are %d points, whose platforms cannot have one name", len(b.positions))
		b.positions = b.positions[:1]
	}
}

// routeFromFile joins the lines of a feature, such as the segments of a track, in their order.
func (w *World) routeFromFile(node scenario.Node) (points []sim.Vec) {
	_, f := w.oneFeature(node, sortOfFeature{"line", func(f *geodata.Feature) bool { return len(f.Lines) > 0 }})
	if f == nil {
		return nil
	}
	for _, at := range slices.Compact(slices.Concat(f.Lines...)) {
		points = append(points, w.fitted(at))
		w.extend(w.fitted(at))
	}
	return points
}

// areaFromFile unites all the polygons that a node chooses.
func (w *World) areaFromFile(node scenario.Node) *area {
	file, found := w.features(node, sortOfFeature{"polygon", func(f *geodata.Feature) bool { return len(f.Polygons) > 0 }})
	unite := geodata.Unite
	if node.Get("where").Written() {
		unite = geodata.UniteValid
	}
	union, err := unite(w.space, found)
	if !w.fileAccepted(file, err) || len(found) == 0 {
		return &area{}
	}
	w.warnOfFile(file, union.Warnings...)
	var outlines, rings [][]sim.Vec
	for _, polygon := range union.Outlines {
		outlines = append(outlines, w.levelled(polygon[0]))
		for _, ring := range polygon {
			rings = append(rings, w.levelled(ring))
		}
	}
	return &area{shape: union.Area, outline: rings, draw: w.aroundPolygons(outlines)}
}

// levelled returns a ring at the altitude 0. On a torus it may run over the edge.
func (w *World) levelled(ring []sim.Vec) []sim.Vec {
	corners := make([]sim.Vec, len(ring))
	for i, at := range ring {
		if corners[i] = level(at); w.earth {
			corners[i] = w.space.Wrap(corners[i])
		}
	}
	return corners
}

// Roads is the graph of the lines in a file. It is shared, and must not be changed.
type Roads struct {
	// Spec has the nodes, their positions and the edges, for sim.DefineNetwork.
	Spec sim.NetworkSpec
	// Limits holds the speed limit of each edge in m/s, or 0 if it has none.
	Limits     []float64
	warnings   []*geodata.Problem
	conversion *crs.Conversion
}

// ReadRoads reads the GeoJSON or GPX file that a setting names, and reports its problems. Lines are
// joined where they share a vertex, and their properties are read as those of OpenStreetMap. The
// same file gives the same pointer.
func (w *World) ReadRoads(node scenario.Node) (*Roads, bool) {
	roads, ok := readGeographic(w, node, func(data []byte, earth bool) (*Roads, error) {
		if osm.Is(data) {
			return roadsOf(data, earth)
		}
		file, err := geodata.Read(data, earth)
		if err != nil {
			return nil, err
		}
		graph, err := file.Roads()
		if err != nil {
			return nil, err
		}
		return &Roads{graph.Spec, graph.Limits, slices.Concat(file.Warnings, graph.Warnings), file.Conversion}, nil
	})
	if ok {
		w.noteSystem(node, roads.conversion)
		w.warnOfFile(node, roads.warnings...)
	}
	return roads, ok
}
