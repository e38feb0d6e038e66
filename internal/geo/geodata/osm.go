package geodata

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// maxTagged bounds the features from OpenStreetMap, each of which takes about a kilobyte.
const maxTagged = 2_000_000

const (
	wholeHelp = "keep areas whole, for example with: osmium extract --strategy smart; " +
		"or ask Overpass for: out geom"
	mappingHelp = "correct it in an editor, such as JOSM"
)

// incomplete is an object of OpenStreetMap that has less than its whole shape, or no shape.
type incomplete struct {
	Feature
	reason, help string
}

// readOSM adds the objects that have tags. Each object is identified by its property @id, such as
// way/123.
func (f *File) readOSM(data []byte) *Problem {
	f.system = crs.Coded(4326)
	f.IsOSM = true
	choice := osm.Choice{Node: tagged, Way: tagged, Relation: tagged, Most: maxTagged}
	d, problem := osm.Read(data, choice)
	if problem != nil {
		return ProblemOf(problem)
	}
	for _, warning := range d.Warnings {
		f.Warnings = append(f.Warnings, ProblemOf(warning))
	}
	for i, n := range d.Nodes {
		if tagged(n.Object) {
			feature := f.featureOf("node", n.Object)
			feature.Points = []sim.Vec{d.At(int64(i))}
			f.Features = append(f.Features, feature)
		}
	}
	f.addShapes(d)
	if len(f.Features) == 0 {
		return f.empty.first
	}
	return nil
}

func tagged(o osm.Object) bool { return len(o.Tags) > 0 }

// addShapes adds the ways and relations.
func (f *File) addShapes(d *osm.Data) {
	for _, w := range d.Ways {
		if tagged(w.Object) {
			g := d.WayGeometry(&w)
			g.Cut = g.Cut || len(w.Nodes) == 0
			f.addShape(f.featureOf("way", w.Object), g, w.Centre)
		}
	}
	for _, r := range d.Relations {
		if tagged(r.Object) {
			f.addRelation(d, &r)
		}
	}
}

func (f *File) featureOf(kind string, o osm.Object) Feature {
	feature := Feature{
		Number:     len(f.Features) + 1,
		Name:       o.Tag("name"),
		Properties: map[string]string{"@id": fmt.Sprint(kind, "/", o.ID)},
	}
	for i := 0; i < len(o.Tags); i += 2 {
		if o.Tags[i+1] != "" {
			feature.Properties[strings.ToLower(o.Tags[i])] = o.Tags[i+1]
		}
	}
	return feature
}

func (f *File) addRelation(d *osm.Data, r *osm.Relation) {
	feature := f.featureOf("relation", r.Object)
	switch {
	case r.IsArea():
		g := d.RelationGeometry(r)
		g.Cut = g.Cut || len(r.Members) == 0
		f.addShape(feature, g, r.Centre)
	case r.Centre != nil:
		f.addShape(feature, osm.Geometry{}, r.Centre)
	default:
		// Every extract has routes and restrictions, so only a choice of them gets a warning.
		reason := fmt.Sprintf("a relation of type %s has no geometry", flaw.Quote(r.Tag("type")))
		help := "choose its members, or ask Overpass for: out center"
		f.incomplete = append(f.incomplete, incomplete{feature, reason, help})
	}
}

// addShape adds a way or a relation. Its centre, which may be nil, stands in for a missing shape.
func (f *File) addShape(feature Feature, g osm.Geometry, centre *sim.Vec) {
	feature.Lines = g.Lines
	for _, p := range g.Polygons {
		feature.Polygons = append(feature.Polygons, p)
	}
	shapeless := feature.IsEmpty()
	if centre != nil && (shapeless || g.Cut) {
		feature.Points = []sim.Vec{*centre}
	}
	var reason, help string
	switch {
	case shapeless && centre != nil:
		reason, help = "the file has only its centre", wholeHelp
	case g.Cut:
		reason, help = "part of it is missing from the file", wholeHelp
	case shapeless:
		reason, help = "it has too few positions, or its rings do not close", mappingHelp
	default:
		reason, help = g.Flaw, mappingHelp
	}
	if reason != "" {
		f.incomplete = append(f.incomplete, incomplete{feature, reason, help})
	}
	if feature.IsEmpty() {
		f.empty.notef(0, help, "%v: %s, so it is not used", &feature, reason)
		return
	}
	if reason != "" && !shapeless {
		feature.slivers = []*Problem{feature.Problemf(help, "%s", reason)}
	}
	f.Features = append(f.Features, feature)
}

// IsEmpty reports whether the feature has no point, line or polygon.
func (f *Feature) IsEmpty() bool { return len(f.Points)+len(f.Lines)+len(f.Polygons) == 0 }

// LeftOut warns of the objects of OpenStreetMap that are chosen, but are not usable because the
// file lacks their shape. Most such objects are not among Features.
func (f *File) LeftOut(chosen, usable func(*Feature) bool) []*Problem {
	var left tally
	for i := range f.incomplete {
		if o := &f.incomplete[i]; chosen(&o.Feature) && !usable(&o.Feature) {
			left.notef(0, o.help, "%v: %s, so it is not used", &o.Feature, o.reason)
		}
	}
	return left.appendTo(nil)
}

// ProblemOf returns an error of a file of OpenStreetMap as a Problem.
func ProblemOf(e *osm.Error) *Problem { return &Problem{Line: e.Line, Text: e.Text, Help: e.Help} }
