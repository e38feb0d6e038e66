package geodata

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// ReadOSM reads a file for which osm.Is holds.
func ReadOSM(data []byte, earth bool) (*osm.Data, *Problem) {
	if !earth {
		return nil, problemf(0, earthHelp, "OpenStreetMap is in degrees, but the space is in metres")
	}
	d, err := osm.Read(data)
	return d, (*Problem)(err)
}

// readOSM adds the objects that have tags. The property @id names each, as in way/123.
func (f *File) readOSM(data []byte) *Problem {
	f.system = crs.Coded(4326)
	d, problem := ReadOSM(data, true)
	if problem != nil {
		return problem
	}
	add := func(kind string, o osm.Object, points []sim.Vec, g osm.Geometry) {
		if len(points)+len(g.Lines)+len(g.Polygons) == 0 {
			return
		}
		feature := Feature{Number: len(f.Features) + 1, Name: o.Tag("name"), Points: points, Lines: g.Lines}
		feature.Properties = map[string]string{"@id": fmt.Sprint(kind, "/", o.ID)}
		for i := 0; i < len(o.Tags); i += 2 {
			feature.Properties[strings.ToLower(o.Tags[i])] = o.Tags[i+1]
		}
		for _, p := range g.Polygons {
			feature.Polygons = append(feature.Polygons, p)
		}
		if g.Cut {
			feature.slivers = []*Problem{feature.Problemf("keep areas whole, as with: osmium extract --strategy smart", "the file lacks a part of it")}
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
	return nil
}
