package platform

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file reads the geographic files that a scenario names.

// geoFiles reads features, heights and road networks. It tells the atlas of each map.
type geoFiles struct {
	*compilation
	// moved holds each file of features as it lies on the plane, by the file as it was read.
	moved map[*geodata.File]*geodata.File
	// networks holds the road networks whose notes have been given.
	networks []*geo.Streets
}

// parsed is the result of parsing a file. Files are cached by name and content type. A sweep may
// vary the space, so S gives the results for the earth and for the plane different types.
type parsed[T, S any] struct {
	content T
	err     error
}

// readGeographic returns what read makes of the file that a node names, and reports its problem.
func readGeographic[T any](
	gf *geoFiles, node scenario.Node, read func(data []byte, earth bool) (T, error),
) (T, bool) {
	type earth struct{}
	if gf.world.earth {
		return readFor[T, earth](gf, node, read)
	}
	return readFor[T, sim.None](gf, node, read)
}

func readFor[T, S any](
	gf *geoFiles, node scenario.Node, read func(data []byte, earth bool) (T, error),
) (T, bool) {
	file, ok := scenario.ReadGeographic(gf.source.resolved(node), func(data []byte) (parsed[T, S], error) {
		content, err := read(data, gf.world.earth)
		return parsed[T, S]{content, err}, nil
	})
	return file.content, ok && gf.accepted(node, file.err)
}

// readFeatures returns the features of a file, in the coordinates of the space.
func (gf *geoFiles) readFeatures(node scenario.Node) (*geodata.File, bool) {
	f, ok := readGeographic(gf, node, geodata.Read)
	if ok && gf.moved[f] == nil {
		m := &mapFile{at: gf.source.resolved(node), conversion: f.Conversion, bounds: f.Bounds}
		gf.moved[f] = f.Moved(gf.atlas.add(m))
	}
	return gf.moved[f], ok
}

// accepted returns true if err is nil. It reports a geodata.Problem as an error in the file.
func (gf *geoFiles) accepted(file scenario.Node, err error) bool {
	if p, ok := errors.AsType[*geodata.Problem](err); ok {
		gf.source.resolved(file).Errorf(p.Help, "%s", gf.inFile(file, p))
	}
	return err == nil
}

func (gf *geoFiles) warn(code string, file scenario.Node, warnings ...*geodata.Problem) {
	for _, p := range warnings {
		if !gf.atlas.tellsOf(p) {
			gf.source.resolved(file).Warn(p.Code(code), p.Help, "%s", gf.inFile(file, p))
		}
	}
}

func (gf *geoFiles) inFile(file scenario.Node, p *geodata.Problem) string {
	if p.Line == 0 {
		return fmt.Sprintf("%s: %s", gf.source.resolved(file).Text(), p.Text)
	}
	return fmt.Sprintf("%s:%d: %s", gf.source.resolved(file).Text(), p.Line, p.Text)
}

// sortOfFeature is what a scenario wants from a file.
type sortOfFeature struct {
	noun string
	in   func(f *geodata.Feature) bool
}

// features reads the file that node names; node must satisfy namesFeatures. It returns the features
// of the given sort that have the name and properties that node asks for. After a problem, it
// returns no features.
func (gf *geoFiles) features(
	node scenario.Node, sort sortOfFeature,
) (file scenario.Node, found []*geodata.Feature) {
	file = node
	if node.IsMapping() {
		node.Known("file", "feature", "where")
		file = node.Get("file")
		if !file.Exists() {
			file.Errorf("specify a file of features, such as GeoJSON", "missing")
			return file, nil
		}
	}
	content, ok := gf.readFeatures(file)
	if !ok {
		return file, nil
	}
	gf.builder.Uses(feature.Shapes)
	gf.usesIf(content.IsOSM, feature.OpenStreetMap)
	wanted, where := node.Get("feature"), node.Get("where")
	if !wanted.Written() && !where.Written() {
		gf.warn(warning.DoubtfulGeography, file, content.Warnings...)
	} else {
		gf.warn(warning.RowsLeftOut, file, content.LeftOut(gf.chooser(wanted, where), sort.in)...)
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
		file.Errorf("draw one, or specify another file",
			"%s has no %s", gf.source.resolved(file).Text(), sort.noun)
	case wanted.Written() || where.Written():
		found = gf.withProperties(where, found, gf.source.resolved(file).Text()+" has no "+sort.noun)
		if wanted.Written() && len(found) > 0 {
			name := gf.source.resolved(wanted).Text()
			help := featureHelp(gf.source.resolved(wanted).Text(), found)
			found = slices.DeleteFunc(found, func(f *geodata.Feature) bool {
				return !f.IsCalled(name)
			})
			if len(found) == 0 {
				wanted.Errorf(help,
					"%s has no %s called %q", gf.source.resolved(file).Text(), sort.noun, name)
			}
		}
		gf.warn(warning.DoubtfulGeography, file, content.WarningsOf(found)...)
	case len(others) > 0:
		gf.warn(warning.RowsLeftOut,
			file, others[0].Problemf("write {file: ..., feature: NAME} to choose a feature",
				"it is not a %s, and is not used here (%d in all)", sort.noun, len(others)))
	}
	return file, found
}

// chooser returns a function that tests a feature against the keys "feature" and "where".
func (gf *geoFiles) chooser(wanted, where scenario.Node) func(*geodata.Feature) bool {
	var tests []func(*geodata.Feature) bool
	if wanted.Written() {
		name := gf.source.resolved(wanted).Text()
		tests = append(tests, func(f *geodata.Feature) bool { return f.Name == name })
	}
	if where.IsMapping() {
		for _, e := range where.Entries() {
			values := gf.valuesOf(e.Value)
			tests = append(tests, func(f *geodata.Feature) bool { return f.Has(e.Key, values...) })
		}
	}
	return func(f *geodata.Feature) bool {
		fails := func(test func(*geodata.Feature) bool) bool { return !test(f) }
		return !slices.ContainsFunc(tests, fails)
	}
}

// valuesOf returns the values that a condition of "where" allows, or nil if it allows any.
func (gf *geoFiles) valuesOf(condition scenario.Node) (values []string) {
	items := []scenario.Node{condition}
	if condition.IsList() && len(condition.Items()) > 0 {
		items = condition.Items()
	}
	for _, item := range items {
		values = append(values, gf.source.resolved(item).Text())
	}
	if values[0] == "any" && !condition.IsList() {
		return nil
	}
	return values
}

// withProperties keeps the features that meet all conditions of the key "where". The argument none
// is the start of its error messages, such as "a.shp has no point".
func (gf *geoFiles) withProperties(
	where scenario.Node, features []*geodata.Feature, none string,
) []*geodata.Feature {
	if where.Written() && !where.IsMapping() {
		where.Errorf("write, for example, {natural: water}, {amenity: [hospital, clinic]} or {building: any}",
			"expected properties with their values")
		return nil
	}
	for _, e := range where.Entries() {
		values := gf.valuesOf(e.Value)
		asked := "any"
		if values != nil {
			asked = strings.Join(values, " or ")
		}
		kept := slices.DeleteFunc(slices.Clone(features), func(f *geodata.Feature) bool {
			return !f.Has(e.Key, values...)
		})
		if len(kept) == 0 {
			e.Value.Errorf(propertyHelp(strings.ToLower(e.Key), asked, features),
				"%s with %s: %s", none, e.Key, asked)
			return nil
		}
		for _, value := range values {
			if !slices.ContainsFunc(kept, func(f *geodata.Feature) bool { return f.Has(e.Key, value) }) {
				e.Value.Warn(warning.UnknownName, propertyHelp(strings.ToLower(e.Key), value, features),
					"%s with %s: %s", none, e.Key, value)
			}
		}
		features = kept
		none = fmt.Sprintf("%s with %s: %s and", none, e.Key, asked)
	}
	return features
}

// propertyHelp suggests a value of a property among some features or, if none has it, a property.
func propertyHelp(key, value string, features []*geodata.Feature) string {
	keys, values := map[string]bool{}, map[string]bool{}
	for _, f := range features {
		for k, v := range f.Properties {
			keys[k] = true
			if k == key {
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

// oneFeature is like features, but requires exactly one match. It returns nil after a problem.
func (gf *geoFiles) oneFeature(node scenario.Node, sort sortOfFeature) (scenario.Node, *geodata.Feature) {
	file, found := gf.features(node, sort)
	if len(found) > 1 {
		file.Errorf("choose one with {file: ..., feature: NAME}; "+featureHelp("", found),
			"%s has %d features that could be this %s", gf.source.resolved(file).Text(), len(found),
			sort.noun)
	}
	if len(found) != 1 {
		return file, nil
	}
	return file, found[0]
}

// pointsOf is the sort of the features that give positions. With where, polygons count too.
func pointsOf(node scenario.Node) sortOfFeature {
	if node.Get("where").Written() {
		return sortOfFeature{"point or polygon", func(f *geodata.Feature) bool {
			return len(f.Spots()) > 0
		}}
	}
	return sortOfFeature{"point", func(f *geodata.Feature) bool { return len(f.Points) > 0 }}
}

// readHeights implements World.ReadHeights.
func (gf *geoFiles) readHeights(node scenario.Node) (Heights, bool) {
	gf.builder.Uses(feature.Heights)
	prj := gf.source.resolved(node).Projection()
	grid, ok := readGeographic(gf, node, func(data []byte, earth bool) (*geodata.Grid, error) {
		return geodata.ReadGrid(gf.source.resolved(node).Text(), data, prj, earth)
	})
	if !ok {
		return Heights{}, false
	}
	if grid.UsesPrj {
		gf.doc.DependsOn(string(prj))
	}
	m := &mapFile{at: gf.source.resolved(node), conversion: grid.Conversion, bounds: grid.Bounds(), prj: prj}
	grid = grid.Moved(gf.atlas.add(m))
	m.terrain = grid
	gf.warn(warning.DoubtfulGeography, node, grid.Warnings...)
	return Heights{geo.HeightsOf(gf.builder, grid)}, true
}
