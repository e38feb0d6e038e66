package osm

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"io"
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/reading/flaw"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// maxDepth bounds the nesting of elements, which is 4 in the output of Overpass.
const maxDepth = 16

func (r *reader) readXML(data []byte) {
	// textfile.Decode refuses a file that starts with "<?xml ". To XML, a tab there means the same.
	data, err := textfile.Decode(bytes.Replace(data, []byte("<?xml "), []byte("<?xml\t"), 1))
	if err != nil {
		r.failf("", "%v", err)
		return
	}
	d := xml.NewDecoder(bytes.NewReader(data))
	d.CharsetReader = func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }
	var path []string
	for r.err == nil {
		token, err := d.Token()
		if err == io.EOF {
			return
		} else if err != nil {
			r.failf(againHelp, "the file is damaged or cut short: %s", flaw.Shorten(err.Error()))
		}
		switch t := token.(type) {
		case xml.StartElement:
			path = append(path, flaw.Clip(t.Name.Local, 20))
			if len(path) > maxDepth {
				r.failf(againHelp, "elements are nested more than %d deep", maxDepth)
			}
			r.readElement(strings.Join(path, "/"), t.Attr)
		case xml.EndElement:
			path = path[:len(path)-1]
		case xml.CharData:
			if len(path) == 2 && path[1] == "remark" && bytes.Contains(t, []byte("error")) {
				r.failf("ask for a smaller area",
					"Overpass did not finish: %s", flaw.Quote(strings.TrimSpace(string(t))))
			}
		}
	}
	r.err.Line, _ = d.InputPos()
}

type attributes []xml.Attr

func (a attributes) text(name string) string {
	for i := range a {
		if a[i].Name.Local == name {
			return a[i].Value
		}
	}
	return ""
}

func (a attributes) degrees(name string) float64 {
	if x, err := strconv.ParseFloat(a.text(name), 64); err == nil {
		return x
	}
	return math.NaN()
}

func (r *reader) readElement(path string, a attributes) {
	id := func(name string) int64 {
		id, err := strconv.ParseInt(a.text(name), 10, 64)
		if err != nil {
			r.failf(againHelp, "the %s is %s, which is not a whole number", name, flaw.Quote(a.text(name)))
		}
		return id
	}
	object := func() Object {
		return Object{ID: id("id"), deleted: a.text("action") == "delete" || a.text("visible") == "false"}
	}
	tag := func(o *Object) { o.Tags = append(o.Tags, a.text("k"), a.text("v")) }
	r.count(1)
	switch path {
	case "osmChange":
		r.failf("apply it to an extract, with osmium apply-changes", "the file holds changes, not a map")
	case "osm/bounds":
		b := sim.Box{
			Min: sim.Vec{X: a.degrees("minlon"), Y: a.degrees("minlat")},
			Max: sim.Vec{X: a.degrees("maxlon"), Y: a.degrees("maxlat")},
		}
		if r.Bounds != (sim.Box{}) { // JOSM lists each download.
			b = BoxOf([]sim.Vec{b.Min, b.Max, r.Bounds.Min, r.Bounds.Max})
		}
		r.Bounds = b
	case "osm/node":
		r.addNode(Node{object(), a.degrees("lon"), a.degrees("lat")})
	case "osm/way":
		r.Ways = append(r.Ways, Way{Object: object()})
	case "osm/relation":
		r.Relations = append(r.Relations, Relation{Object: object()})
	case "osm/node/tag":
		tag(&r.Nodes[len(r.Nodes)-1].Object)
	case "osm/way/tag":
		tag(&r.Ways[len(r.Ways)-1].Object)
	case "osm/relation/tag":
		tag(&r.Relations[len(r.Relations)-1].Object)
	case "osm/way/nd":
		w := &r.Ways[len(r.Ways)-1]
		w.Nodes = append(w.Nodes, id("ref"))
		if a.text("lat") != "" {
			r.addNode(Node{Object{ID: id("ref")}, a.degrees("lon"), a.degrees("lat")})
		}
	case "osm/relation/member":
		relation := &r.Relations[len(r.Relations)-1]
		member := Member{Type: cmp.Or(a.text("type"), "?")[0], ID: id("ref"), Role: a.text("role")}
		relation.Members = append(relation.Members, member)
	}
}
