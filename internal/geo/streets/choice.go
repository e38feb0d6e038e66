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
			return w.Tag("highway") != "" || w.Tag("natural") == "coastline" || drawn(w)
		},
		Relation: func(r osm.Object) bool {
			return strings.HasPrefix(r.Tag("type"), "restriction") || drawn(r)
		},
		IgnoreVersions: o.Earlier,
	}
}

// warnOfFile passes on the warnings about a file as a whole.
func (b *builder) warnOfFile(d *osm.Data) {
	for _, warning := range d.Warnings {
		b.Warnings = append(b.Warnings, (*geodata.Problem)(warning))
	}
}
