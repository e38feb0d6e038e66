package osm

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"io"
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/codepage"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/sim"
)

// maxDepth bounds the nesting of elements, which is 4 in the output of Overpass.
const maxDepth = 16

// lastMadeUp is the highest of the IDs that are made up for vertices without one.
const lastMadeUp = -1e18

// document holds all objects of an XML file, because parsing is too slow to repeat for each scan.
type document struct {
	*reader
	nodes     pile[Node]
	ways      pile[Way]
	relations pile[Relation]
	// members holds the ways that Overpass draws within relations. A way that the file also lists
	// by itself takes precedence.
	members pile[Way]
	// drawing is set if the latest member of a relation is the last of members.
	drawing bool
}

// pile is a list that grows without being copied.
type pile[T any] [][]T

func (p *pile[T]) add(item T) {
	const size = 1024
	if len(*p) == 0 || len((*p)[len(*p)-1]) == size {
		*p = append(*p, make([]T, 0, size))
	}
	top := &(*p)[len(*p)-1]
	*top = append(*top, item)
}

func (p pile[T]) last() *T {
	top := p[len(p)-1]
	return &top[len(top)-1]
}

// show calls visit for each item, unless visit is nil.
func (p pile[T]) show(visit func(T)) {
	if visit == nil {
		return
	}
	for _, part := range p {
		for _, item := range part {
			visit(item)
		}
	}
}

func (r *reader) openXML(data []byte) {
	doc := &document{reader: r}
	doc.parse(data)
	r.scan = func(v visitor) {
		doc.nodes.show(v.node)
		doc.ways.show(v.way)
		doc.members.show(v.way)
		doc.relations.show(v.relation)
	}
}

func (r *document) parse(data []byte) {
	data, err := codepage.DecodeXML(data)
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
			r.failf(againHelp, "the file is damaged or truncated: %s", flaw.Shorten(err.Error()))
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

func (a attributes) position() sim.Vec { return sim.Vec{X: a.degrees("lon"), Y: a.degrees("lat")} }

func (a attributes) box() sim.Box {
	return sim.Box{
		Min: sim.Vec{X: a.degrees("minlon"), Y: a.degrees("minlat")},
		Max: sim.Vec{X: a.degrees("maxlon"), Y: a.degrees("maxlat")},
	}
}

// centre returns the position in an element center, or the middle of an element bounds, or nil.
func (a attributes) centre() *sim.Vec {
	at := a.position()
	if b := a.box(); math.IsNaN(at.X) && b.Min.X <= b.Max.X {
		at = midpoint(b.Min, b.Max)
	}
	if !onEarth(at.X, at.Y) {
		return nil
	}
	return &at
}

func (r *document) id(a attributes, name string) int64 {
	id, err := strconv.ParseInt(a.text(name), 10, 64)
	if err != nil {
		r.failf(againHelp, "the %s is %s, which is not a whole number",
			name, flaw.Quote(a.text(name)))
	}
	return id
}

func (r *document) object(a attributes) Object {
	o := Object{
		ID:      r.id(a, "id"),
		deleted: a.text("action") == "delete" || a.text("visible") == "false",
	}
	if text := a.text("version"); text != "" {
		version, _ := strconv.ParseUint(text, 10, 31)
		o.version = int32(version)
	}
	return o
}

func (r *document) addNode(o Object, at sim.Vec) {
	n := Node{o, at.X, at.Y}
	r.checkPosition(n)
	r.nodes.add(n)
}

// addVertex adds a node to a way. Overpass gives positions there, and may omit IDs.
func (r *document) addVertex(w *Way, a attributes) {
	placed := a.text("lat") != ""
	var id int64
	switch {
	case a.text("ref") != "":
		id = r.id(a, "ref")
	case placed:
		id = idAt(a.position())
	default: // a vertex beyond the box of the query
		id = lastMadeUp - int64(r.items)
	}
	if placed {
		r.addNode(Object{ID: id}, a.position())
	}
	w.Nodes = append(w.Nodes, id)
}

// idAt makes up an ID for a position, so that ways which meet there share a node.
func idAt(p sim.Vec) int64 {
	if !onEarth(p.X, p.Y) {
		return lastMadeUp
	}
	lon := int64(math.Round(p.X*1e7)) + 180e7
	lat := int64(math.Round(p.Y*1e7)) + 90e7
	return math.MinInt64 + lon<<31 + lat
}

func (r *document) readElement(path string, a attributes) {
	tag := func(o *Object) { o.Tags = append(o.Tags, a.text("k"), a.text("v")) }
	r.count(1)
	switch path {
	case "osmChange":
		r.failf("apply it to an extract, with osmium apply-changes",
			"the file contains changes, not a map")
	case "osm/bounds":
		b := a.box()
		if r.Bounds != (sim.Box{}) { // JOSM lists each download.
			b = BoxOf([]sim.Vec{b.Min, b.Max, r.Bounds.Min, r.Bounds.Max})
		}
		r.Bounds = b
	case "osm/node":
		r.addNode(r.object(a), a.position())
	case "osm/way":
		r.ways.add(Way{Object: r.object(a)})
	case "osm/relation":
		r.relations.add(Relation{Object: r.object(a)})
	case "osm/node/tag":
		tag(&r.nodes.last().Object)
	case "osm/way/tag":
		tag(&r.ways.last().Object)
	case "osm/relation/tag":
		tag(&r.relations.last().Object)
	case "osm/way/center", "osm/way/bounds":
		r.ways.last().Centre = a.centre()
	case "osm/relation/center", "osm/relation/bounds":
		r.relations.last().Centre = a.centre()
	case "osm/way/nd":
		r.addVertex(r.ways.last(), a)
	case "osm/relation/member":
		relation := r.relations.last()
		relation.Members = append(relation.Members, Member{
			Type: cmp.Or(a.text("type"), "?")[0],
			ID:   r.id(a, "ref"),
			Role: a.text("role"),
		})
		r.drawing = false
	case "osm/relation/member/nd":
		if !r.drawing {
			members := r.relations.last().Members
			r.members.add(Way{Object: Object{ID: members[len(members)-1].ID}})
			r.drawing = true
		}
		r.addVertex(r.members.last(), a)
	}
}
