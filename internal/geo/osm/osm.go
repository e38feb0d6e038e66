// Package osm reads OpenStreetMap data as PBF or XML, and assembles its areas. Positions are
// longitudes and latitudes. The result does not depend on the order of the objects in the file.
package osm

import (
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/sim"
)

const (
	// Credit is the line that the licence of OpenStreetMap demands on every map.
	Credit = "© OpenStreetMap contributors"
	// MaxBlock is the most bytes that a block of PBF may expand to, as in the format's definition.
	MaxBlock = 32 << 20
	// MaxUnpacked is the most bytes that a file, or all its blocks together, may expand to.
	MaxUnpacked = 512 << 20
	// MaxItems bounds the sum of objects, tags, members, and the vertices of ways and areas.
	MaxItems = 40_000_000

	cutHelp = "cut it to the area of the scenario, as with: " +
		"osmium extract -b WEST,SOUTH,EAST,NORTH FILE -o cut.osm.pbf"
	againHelp = "download or export it again"
)

// Error is what is wrong with a file. Line is 0 unless the file is XML.
type Error struct {
	Line       int
	Text, Help string
}

// Data holds the objects of a file by ascending ID, without the deleted ones.
type Data struct {
	Nodes     []Node
	Ways      []Way
	Relations []Relation
	// Bounds is the box that the file claims to cover, or else the box around its nodes.
	Bounds sim.Box
}

// Object is what nodes, ways and relations have in common.
type Object struct {
	ID int64
	// Tags holds keys and values in turn.
	Tags    []string
	deleted bool
}

// Tag returns the value of a key, or "".
func (o Object) Tag(key string) string {
	for i := 0; i < len(o.Tags); i += 2 {
		if o.Tags[i] == key {
			return o.Tags[i+1]
		}
	}
	return ""
}

func (o Object) object() Object { return o }

// Node is a point.
type Node struct {
	Object
	Lon, Lat float64
}

// Way is a line.
type Way struct {
	Object
	// Nodes holds indexes into Data.Nodes. Each node that the file lacks gets a distinct negative
	// number instead. Until the whole file has been read, Nodes holds node IDs.
	Nodes []int64
}

// Cut reports whether the file lacks a node of the way.
func (w *Way) Cut() bool { return slices.ContainsFunc(w.Nodes, missing) }

func missing(node int64) bool { return node < 0 }

// Relation is a list of other objects.
type Relation struct {
	Object
	Members []Member
}

// Member is an object in a relation.
type Member struct {
	// Type is 'n' for a node, 'w' for a way and 'r' for a relation.
	Type byte
	ID   int64
	Role string
}

// At returns the position of the node with an index.
func (d *Data) At(node int64) sim.Vec { return sim.Vec{X: d.Nodes[node].Lon, Y: d.Nodes[node].Lat} }

// Find returns the index of an object in a list of Data, or -1.
func Find[T interface{ object() Object }](list []T, id int64) int64 {
	compareID := func(o T, id int64) int { return cmp.Compare(o.object().ID, id) }
	if i, ok := slices.BinarySearchFunc(list, id, compareID); ok {
		return int64(i)
	}
	return -1
}

var xmlStart = regexp.MustCompile(`(?s)^[^<{\w]*(<.*)?<osm(Change)?[\s>]`)

// Is reports whether a file holds OpenStreetMap data, also if it is packed with gzip or bzip2.
func Is(data []byte) bool {
	head, _ := unpack(data, 4096)
	return isPBF(head) || xmlStart.Match(bytes.ReplaceAll(head, []byte{0}, nil))
}

// unpack returns the content of a file, which may be packed, cut off after most bytes.
func unpack(data []byte, most int) (_ []byte, err error) {
	var r io.Reader
	if bytes.HasPrefix(data, []byte("BZh")) {
		r = bzip2.NewReader(bytes.NewReader(data))
	} else if r, err = gzip.NewReader(bytes.NewReader(data)); err != nil {
		return data[:min(len(data), most)], nil
	}
	return io.ReadAll(io.LimitReader(r, int64(most)))
}

// reader keeps the first error, after which all its loops end.
type reader struct {
	Data
	items, unpacked int
	err             *Error
}

// Read reads a file for which Is holds.
func Read(data []byte) (*Data, *Error) {
	r := &reader{}
	switch data, err := unpack(data, MaxUnpacked+1); {
	case err != nil:
		r.failf(againHelp, "the file cannot be unpacked: %v", err)
	case len(data) > MaxUnpacked:
		r.expand(len(data))
	case isPBF(data):
		r.readPBF(data)
	default:
		r.readXML(data)
	}
	if r.err == nil {
		r.link()
	}
	if r.err != nil {
		return nil, r.err
	}
	return &r.Data, nil
}

func (r *reader) failf(help, format string, args ...any) {
	if r.err == nil {
		r.err = &Error{Text: fmt.Sprintf(format, args...), Help: help}
	}
}

// count counts items before they are stored, and reports whether reading goes on.
func (r *reader) count(items int) bool {
	r.items += items
	if r.items > MaxItems {
		r.failf(cutHelp, "the file has more than %d objects, tags and vertices", MaxItems)
	}
	return r.err == nil
}

// expand counts size bytes against MaxUnpacked, and reports whether reading may continue.
func (r *reader) expand(size int) bool {
	r.unpacked += size
	if r.unpacked > MaxUnpacked {
		r.failf(cutHelp, "the file is larger than %s when unpacked", bytesize.MiB(MaxUnpacked))
	}
	return r.err == nil
}

func (r *reader) addNode(n Node) {
	if !n.deleted && !(math.Abs(n.Lon) <= 180 && math.Abs(n.Lat) <= 90) {
		r.failf(againHelp, "node %d has no valid longitude and latitude", n.ID)
	}
	r.Nodes = append(r.Nodes, n)
}

// link sorts the objects, and finds the nodes of the ways.
func (r *reader) link() {
	r.Nodes = current(r.Nodes)
	r.Ways = current(r.Ways)
	r.Relations = current(r.Relations)
	lacking := map[int64]int64{}
	for _, w := range r.Ways {
		for i, id := range w.Nodes {
			w.Nodes[i] = Find(r.Nodes, id)
			if w.Nodes[i] < 0 {
				w.Nodes[i] = cmp.Or(lacking[id], -1-int64(len(lacking)))
				lacking[id] = w.Nodes[i]
			} else {
				r.count(len(r.Nodes[w.Nodes[i]].Tags) / 32) // Readers of a way search its nodes' tags.
			}
		}
	}
	low, high := r.Bounds.Min, r.Bounds.Max
	validLongitudes := -180 <= low.X && low.X < high.X && high.X <= 180
	validLatitudes := -90 <= low.Y && low.Y < high.Y && high.Y <= 90
	if !validLongitudes || !validLatitudes {
		r.Bounds = BoxOf(nil)
		for i := range int64(len(r.Nodes)) {
			r.Bounds = grown(r.Bounds, r.At(i))
		}
	}
	// Many areas can share one long way, so that a small file would take long to assemble.
	for _, relation := range r.Relations {
		for _, m := range relation.Members {
			if w := Find(r.Ways, m.ID); m.Type == 'w' && w >= 0 && relation.IsArea() {
				r.count(len(r.Ways[w].Nodes))
			}
		}
	}
}

// current keeps the last version of each object, and drops the object if that version is deleted. A
// repeated object without tags does not count as a new version, because Overpass lists a tagged
// node again as a vertex.
func current[T interface{ object() Object }](list []T) []T {
	slices.SortStableFunc(list, func(a, b T) int { return cmp.Compare(a.object().ID, b.object().ID) })
	kept := list[:0]
	for _, item := range list {
		o := item.object()
		last := len(kept) - 1
		if last < 0 || kept[last].object().ID != o.ID {
			kept = append(kept, item)
		} else if o.deleted || len(o.Tags) > 0 {
			kept[last] = item
		}
	}
	return slices.DeleteFunc(kept, func(o T) bool { return o.object().deleted })
}
