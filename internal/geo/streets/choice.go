package streets

import (
	"strings"

	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
)

// choice selects what the roads and the backdrop need from a file of OpenStreetMap.
func (o Options) choice() osm.Choice {
	drawn := func(x osm.Object) bool {
		return layerOf(x.Tag, true) != "" || layerOf(x.Tag, false) != ""
	}
	return osm.Choice{
		Way: func(w osm.Object) bool {
			return w.Tag("highway") != "" || isFerry(w.Tag("route")) || w.Tag("man_made") == "pier" ||
				w.Tag("natural") == "coastline" || drawn(w)
		},
		Relation: func(r osm.Object) bool {
			return strings.HasPrefix(r.Tag("type"), "restriction") || drawn(r)
		},
	}
}

// warnOfFile passes on the warnings about a file as a whole.
func (b *builder) warnOfFile(d *osm.Data) {
	for _, warning := range d.Warnings {
		b.Warnings = append(b.Warnings, geodata.ProblemOf(warning))
	}
}

// checkVertices refuses roads that are sure to pass maxVertices, before their mesh takes gigabytes.
func (o Options) checkVertices(d *osm.Data) error {
	if len(d.Nodes) <= maxVertices {
		return nil
	}
	// A node with tags may be a barrier, at which a way has no step.
	plain := func(node int64) bool { return node >= 0 && len(d.Nodes[node].Tags) == 0 }
	trial := builder{Options: o} // takes the warnings, which meshOf gives again
	steps := 0
	for _, w := range d.Ways {
		if tag := wayTags(&w, nil); tag("highway") == "" || trial.lanesOf(tag) == [2]lane{} {
			continue
		}
		for i := 1; i < len(w.Nodes); i++ {
			if from, to := w.Nodes[i-1], w.Nodes[i]; from != to && plain(from) && plain(to) {
				steps++
			}
		}
	}
	if steps > maxVertices {
		return problemf(0, cutHelp+", for example with osmium extract",
			"the roads have more than %d vertices", maxVertices)
	}
	return nil
}
