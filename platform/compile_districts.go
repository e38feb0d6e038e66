package platform

import (
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// District is a polygon of a file, with its name.
type District struct {
	Name string
	// Bounds holds all its corners.
	Bounds sim.Box
	area   geodata.Area
}

// Contains reports whether a position is in the district.
func (d *District) Contains(at sim.Vec) bool {
	low, high := d.Bounds.Min, d.Bounds.Max
	return at.Y >= low.Y && at.Y <= high.Y && ((at.X >= low.X && at.X <= high.X) || high.X > 180) &&
		d.area.Contains(level(at))
}

// readDistricts implements World.ReadDistricts.
func (gf *geoFiles) readDistricts(
	node scenario.Node, property string,
) (districts []District, isFeatures bool) {
	if !gf.source.namesFeatures(node) {
		return nil, false
	}
	file, found := gf.features(node, sortOfFeature{"polygon", func(f *geodata.Feature) bool {
		return len(f.Polygons) > 0
	}})
	for _, f := range found {
		union, err := geodata.Unite(gf.world.space, []*geodata.Feature{f})
		if !gf.accepted(file, err) {
			return nil, true
		}
		gf.warn(warning.DoubtfulGeography, file, union.Warnings...)
		var corners extent
		for _, at := range slices.Concat(slices.Concat(f.Polygons...)...) {
			corners.extend(at)
		}
		d := District{f.Name, corners.box, union.Area}
		if property != "" {
			d.Name = f.Properties[strings.ToLower(property)]
		}
		if d.Name == "" {
			help := "specify which property contains the names; it has " + spelling.List(slices.Sorted(maps.Keys(f.Properties)))
			if len(f.Properties) == 0 {
				help = "give it a property called name; a Shapefile needs its .dbf file"
			}
			gf.accepted(file, f.Problemf(help, "it has no name"))
			return nil, true
		}
		districts = append(districts, d)
	}
	return districts, true
}
