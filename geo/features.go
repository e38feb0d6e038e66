package geo

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Feature is a thing on a map. It has at least one point, line or polygon.
type Feature struct {
	// Name is the value of the property "name", or else of "title" or "id".
	Name string
	// Properties holds attributes or tags, with keys in lower case. It has no empty values.
	Properties map[string]string
	Points     []sim.Vec
	Lines      [][]sim.Vec
	// Polygons each have an outline and then its holes. A ring does not repeat its first vertex.
	Polygons [][][]sim.Vec
}

// Where selects the features whose property Key has one of Values. If Values is empty, it selects
// the features that have any value for Key.
type Where struct {
	Key    string
	Values []string
}

// ReadFeatures returns the features of a GeoJSON, GPX, Shapefile or OpenStreetMap file that meet
// all conditions, in the order of the file. It is an error if there are none.
func ReadFeatures(b *sim.Builder, file sim.File, conditions ...Where) ([]Feature, error) {
	hasShape := func(f *geodata.Feature) bool { return !f.IsEmpty() }
	chosen, err := choose(b, file, conditions, hasShape)
	var features []Feature
	for _, f := range chosen {
		feature := Feature{Name: f.Name, Properties: f.Properties, Points: f.Points, Lines: f.Lines}
		for _, p := range f.Polygons {
			feature.Polygons = append(feature.Polygons, p)
		}
		features = append(features, feature)
	}
	return features, err
}

// choose returns the features that meet all conditions. It warns of those that the file has too
// little of to be usable.
func choose(
	b *sim.Builder, file sim.File, conditions []Where, usable func(*geodata.Feature) bool,
) (chosen []*geodata.Feature, err error) {
	content, err := geodata.Read(file.Data, b.Space().Kind == sim.Earth)
	if sidefiles.Kind(file.Name) == sidefiles.Shapefile && !sidefiles.IsArchive(file.Data) {
		b.Warn(warning.DoubtfulGeography, file.Name,
			`%s: its sidecar files were not loaded; if they exist, the model's parameter lacks the tag geo:"yes"`,
			file.Name)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file.Name, err)
	}
	content = content.Moved(ontoPlane(b, content.Conversion))
	meets := func(f *geodata.Feature) bool {
		fails := func(w Where) bool { return !f.Has(w.Key, w.Values...) }
		return !slices.ContainsFunc(conditions, fails)
	}
	for i := range content.Features {
		if f := &content.Features[i]; meets(f) {
			chosen = append(chosen, f)
		}
	}
	leftOut := content.LeftOut(meets, usable)
	if len(chosen) == 0 && len(leftOut) > 0 {
		return nil, fmt.Errorf("%s: %w", file.Name, leftOut[0])
	} else if len(chosen) == 0 {
		return nil, fmt.Errorf("%s: no feature has the properties %q", file.Name, conditions)
	}
	if len(conditions) > 0 {
		content.Warnings = append(content.WarningsOf(chosen), leftOut...)
	}
	warnOf(b, file, content.Warnings)
	warnWithoutSpace(b, file)
	return chosen, nil
}

// ontoPlane returns the conversion that moves a file onto the plane of the model's first map, or nil.
func ontoPlane(b *sim.Builder, c *crs.Conversion) *crs.Conversion {
	move := c.Onto(b.SharedPlane(c))
	if move != nil || c.IsFromProjection() {
		b.Uses(feature.ProjectedMap)
	}
	return move
}

func warnWithoutSpace(b *sim.Builder, file sim.File) {
	if b.Space().Kind == sim.NoSpace {
		b.Warn(warning.DoubtfulGeography, file.Name,
			"%s: it is read as metres on a plane, since the model has no space yet: "+
				"call SetSpace before reading it", file.Name)
	}
}

func warnOf(b *sim.Builder, file sim.File, warnings []*geodata.Problem) {
	for _, p := range warnings {
		b.Warn(p.Code(warning.DoubtfulGeography), file.Name, "%s: %v", file.Name, p)
	}
}

// Area is a union of polygons, without their holes. Handlers may share it.
type Area struct{ area geodata.Area }

// ReadArea unites the polygons of the features that ReadFeatures returns. The space must be set.
// With conditions, a polygon that crosses itself is left out with a warning.
func ReadArea(b *sim.Builder, file sim.File, conditions ...Where) (Area, error) {
	hasPolygon := func(f *geodata.Feature) bool { return len(f.Polygons) > 0 }
	chosen, err := choose(b, file, conditions, hasPolygon)
	if err != nil {
		return Area{}, err
	}
	space, err := spatial.New(b.Space())
	if err != nil {
		return Area{}, fmt.Errorf("%s: an area needs a space: %w", file.Name, err)
	}
	unite := geodata.Unite
	if len(conditions) > 0 {
		unite = geodata.UniteValid
	}
	union, err := unite(space, chosen)
	if err != nil {
		return Area{}, fmt.Errorf("%s: %w", file.Name, err)
	}
	if len(union.Outlines) == 0 {
		return Area{}, fmt.Errorf("%s: none of the chosen features is a polygon", file.Name)
	}
	warnOf(b, file, union.Warnings)
	return Area{union.Area}, nil
}

// Contains reports whether a position is in the area, at any altitude.
func (a Area) Contains(at sim.Vec) bool { return a.area.Contains(at) }
