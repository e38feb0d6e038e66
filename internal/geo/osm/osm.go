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
	// MaxItems bounds the sum of the objects that are kept, their tags and members, and the
	// vertices of their ways and areas.
	MaxItems = 40_000_000

	cutHelp = "crop it to the area of the scenario, for example with: " +
		"osmium extract -b WEST,SOUTH,EAST,NORTH FILE -o cut.osm.pbf"
	againHelp = "download or export it again"
)

// Error is what is wrong with a file. Line is 0 unless the file is XML.
type Error struct {
	Line       int
	Text, Help string
}

// Data holds objects of a file by ascending ID, each in its newest version and unless that version
// is deleted.
type Data struct {
	Nodes     []Node
	Ways      []Way
	Relations []Relation
	// Bounds is the box that the file claims to cover, or else the box around all its nodes.
	Bounds   sim.Box
	Warnings []*Error
}

// Object is what nodes, ways and relations have in common.
type Object struct {
	ID int64
	// Tags holds keys and values in turn.
	Tags []string
	// version is 0 if the file gives none.
	version int32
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
	// Centre is nil unless Overpass has added the middle of the way's box.
	Centre *sim.Vec
}

// Cut reports whether the file lacks a node of the way.
func (w *Way) Cut() bool { return slices.ContainsFunc(w.Nodes, missing) }

func missing(node int64) bool { return node < 0 }

// Relation is a list of other objects.
type Relation struct {
	Object
	Members []Member
	// Centre is as in Way.
	Centre *sim.Vec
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
	Choice
	// scan shows the objects of the file to a visitor, in the order of the file.
	scan  func(visitor)
	items int
	// outdated counts the versions that a newer one has replaced.
	outdated int
	err      *Error
}

// visitor receives objects. A kind of object is skipped if its function is nil.
type visitor struct {
	node     func(Node)
	way      func(Way)
	relation func(Relation)
}

// Read reads the chosen objects of a file for which Is holds.
func Read(data []byte, choice Choice) (*Data, *Error) {
	r := &reader{Choice: choice}
	switch data, err := unpack(data, MaxUnpacked+1); {
	case err != nil:
		r.failf(againHelp, "the file cannot be unpacked: %v", err)
	case len(data) > MaxUnpacked:
		r.tooLarge()
	case isPBF(data):
		r.openPBF(data)
	default:
		r.openXML(data)
	}
	if r.err == nil {
		r.collect()
	}
	if r.err != nil {
		return nil, r.err
	}
	return new(r.Data), nil
}

func (r *reader) failf(help, format string, args ...any) {
	if r.err == nil {
		r.err = &Error{Text: fmt.Sprintf(format, args...), Help: help}
	}
}

// count counts items before they are stored, and reports whether reading may continue.
func (r *reader) count(items int) bool {
	r.items += items
	if r.items > MaxItems {
		r.failf(cutHelp, "the file has more than %d objects, tags and vertices", MaxItems)
	}
	return r.err == nil
}

func (r *reader) tooLarge() {
	r.failf(cutHelp, "the file is larger than %s when unpacked", bytesize.MiB(MaxUnpacked))
}

func onEarth(lon, lat float64) bool { return math.Abs(lon) <= 180 && math.Abs(lat) <= 90 }

func (r *reader) checkPosition(n Node) {
	if !n.deleted && !onEarth(n.Lon, n.Lat) {
		r.failf(againHelp, "node %d has no valid longitude and latitude", n.ID)
	}
}
