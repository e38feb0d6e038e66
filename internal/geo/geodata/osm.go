package geodata

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// maxTagged bounds the features from OpenStreetMap, each of which takes about a kilobyte.
const maxTagged = 2_000_000

// readOSM adds the objects that have tags. Each object is identified by its property @id, such as
// way/123.
func (f *File) readOSM(data []byte) *Problem {
	f.system = crs.Coded(4326)
	d, problem := osm.Read(data)
	if problem != nil {
		return (*Problem)(problem)
	}
	add := func(kind string, o osm.Object, points []sim.Vec, g osm.Geometry) {
		if len(points)+len(g.Lines)+len(g.Polygons) == 0 || len(f.Features) > maxTagged {
			return
		}
		feature := Feature{Number: len(f.Features) + 1, Name: o.Tag("name"), Points: points, Lines: g.Lines}
		feature.Properties = map[string]string{"@id": fmt.Sprint(kind, "/", o.ID)}
		for i := 0; i < len(o.Tags); i += 2 {
			if o.Tags[i+1] != "" {
				feature.Properties[strings.ToLower(o.Tags[i])] = o.Tags[i+1]
			}
		}
		for _, p := range g.Polygons {
			feature.Polygons = append(feature.Polygons, p)
		}
		if g.Cut {
			feature.slivers = []*Problem{feature.Problemf(
				"keep areas whole, as with: osmium extract --strategy smart",
				"the file lacks a part of it")}
		}
		f.Features = append(f.Features, feature)
	}
	for i, n := range d.Nodes {
		if len(n.Tags) > 0 {
			add("node", n.Object, []sim.Vec{d.At(int64(i))}, osm.Geometry{})
		}
	}
	for _, w := range d.Ways {
		if len(w.Tags) > 0 {
			add("way", w.Object, nil, d.WayGeometry(&w))
		}
	}
	for _, r := range d.Relations {
		if r.IsArea() {
			add("relation", r.Object, nil, d.RelationGeometry(&r))
		}
	}
	if len(f.Features) > maxTagged {
		return problemf(0, "keep what is needed, with osmium tags-filter or osmium extract",
			"the file has more than %d objects with tags", maxTagged)
	}
	return nil
}
