package geodata

import (
	"strings"

	"github.com/simnode/simnode/internal/geo/osm"
)

// This file holds the rules of earlier versions. Stored runs depend on them.

// NeedsOSMCorrection reports whether a feature had no place before ruleset.OSMAreas. Runs that began
// then have no platform for such a feature, even if release 5e4d374 has continued them.
func NeedsOSMCorrection(f *Feature) bool { return f.fromOverpass }

// addEarlierShapes is addShapes before ruleset.OSMAreas.
func (f *File) addEarlierShapes(d *osm.Data) {
	for _, w := range d.Ways {
		if tagged(w.Object) {
			f.addShape(f.featureOf("way", w.Object), d.EarlierWayGeometry(&w), nil)
		}
	}
	for _, r := range d.Relations {
		if r.IsArea() {
			f.addShape(f.featureOf("relation", r.Object), d.EarlierRelationGeometry(&r), nil)
		}
	}
}

// earlierNumber is plainNumber before ruleset.MapUnits.
func earlierNumber(cell string) string {
	if strings.Contains(cell, ".") && !strings.ContainsAny(cell, "eE") {
		return strings.TrimSuffix(strings.TrimRight(cell, "0"), ".")
	}
	return cell
}
