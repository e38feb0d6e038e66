package osm

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/sim"
)

// The numbers of fields, by message. They are from fileformat.proto and osmformat.proto, which
// define the format: https://wiki.openstreetmap.org/wiki/PBF_Format.
const (
	// BlobHeader
	blobType = 1
	blobSize = 3

	// Blob
	blobRaw     = 1
	blobRawSize = 2
	blobZlib    = 3
	blobLZ4     = 6
	blobZstd    = 7

	// HeaderBlock
	headerBox             = 1
	headerRequiredFeature = 4

	// HeaderBBox
	boxLeft   = 1
	boxRight  = 2
	boxTop    = 3
	boxBottom = 4

	// PrimitiveBlock
	blockStrings     = 1
	blockGroups      = 2
	blockGranularity = 17
	blockLatOffset   = 19
	blockLonOffset   = 20

	// PrimitiveGroup
	groupNode       = 1
	groupDenseNodes = 2
	groupWay        = 3
	groupRelation   = 4

	// Node, DenseNodes, Way and Relation
	objectID     = 1
	objectKeys   = 2
	objectValues = 3
	objectInfo   = 4
	denseInfo    = 5
	nodeLat      = 8
	nodeLon      = 9
	denseTags    = 10
	wayNodes     = 8
	wayLats      = 9
	wayLons      = 10
	memberRoles  = 8
	memberIDs    = 9
	memberTypes  = 10

	// Info and DenseInfo
	infoVersion = 1
)

const rewriteHelp = "rewrite it, for example with: osmium time-filter FILE -o plain.osm.pbf"

func isPBF(data []byte) bool {
	return len(data) > 4 && data[0] == 0 &&
		bytes.Contains(data[:min(len(data), 64)], []byte("\x0a\x09OSMHeader"))
}

func (r *reader) damaged() { r.failf(againHelp, "the PBF file is damaged or truncated") }

// fields iterates over the fields of a message. A number stays encoded, and so can also be read as
// a packed list of one number.
func (r *reader) fields(b []byte) iter.Seq2[int, []byte] {
	return func(yield func(int, []byte) bool) {
		for len(b) > 0 && r.err == nil {
			number, kind, size := protowire.ConsumeField(b)
			if size < 0 {
				r.damaged()
				return
			}
			_, _, start := protowire.ConsumeTag(b)
			value := b[start:size]
			b = b[size:]
			if kind == protowire.BytesType {
				value, _ = protowire.ConsumeBytes(value)
			}
			if !yield(int(number), value) {
				return
			}
		}
	}
}

// message holds fields by their number. The values of a repeated field are joined.
type message [21][]byte

func (r *reader) message(b []byte) (m message) {
	for number, value := range r.fields(b) {
		if number < len(m) && m[number] == nil {
			m[number] = value[:len(value):len(value)]
		} else if number < len(m) {
			m[number] = append(m[number], value...)
		}
	}
	return m
}

func integer(b []byte) int64 {
	x, _ := protowire.ConsumeVarint(b)
	return int64(x)
}

func signed(b []byte) int64 { return protowire.DecodeZigZag(uint64(integer(b))) }

// list decodes packed numbers.
func (r *reader) list(b []byte) []int64 {
	size := 0
	for _, c := range b {
		size += int(^c >> 7) // Only the last byte of a number lacks the highest bit.
	}
	list := make([]int64, 0, size)
	for len(b) > 0 {
		x, size := protowire.ConsumeVarint(b)
		if size < 0 {
			r.damaged()
			break
		}
		list = append(list, int64(x))
		b = b[size:]
	}
	return list
}

// deltas decodes packed numbers of which each is relative to the one before it.
func (r *reader) deltas(b []byte) []int64 {
	list, sum := r.list(b), int64(0)
	for i, x := range list {
		sum += protowire.DecodeZigZag(uint64(x))
		list[i] = sum
	}
	return list
}

// kinds tells which kinds of objects a block may hold.
type kinds struct{ nodes, ways, relations bool }

// packedBlock is a block of objects as the file has it.
type packedBlock struct {
	blob []byte
	kinds
}

// openPBF reads the header, and finds the blocks. Each scan unpacks those that it needs.
func (r *reader) openPBF(data []byte) {
	take := func(size int64) (part []byte) {
		if size < 0 || size > int64(len(data)) {
			r.damaged()
			return make([]byte, 4)
		}
		part, data = data[:size], data[size:]
		return part
	}
	var blocks []packedBlock
	unpacked := 0
	for len(data) > 0 && r.err == nil {
		headerSize := int64(binary.BigEndian.Uint32(take(4)))
		header := r.message(take(headerSize))
		blob := take(integer(header[blobSize]))
		unpacked += r.sizeOf(r.message(blob))
		if unpacked > MaxUnpacked {
			r.tooLarge()
		}
		switch string(header[blobType]) {
		case "OSMHeader":
			r.readHeader(r.inflate(r.message(blob)))
		case "OSMData":
			blocks = append(blocks, packedBlock{blob, kinds{true, true, true}})
		default:
			r.damaged()
		}
	}
	r.scan = func(v visitor) {
		for i, b := range blocks {
			needed := (b.nodes && v.node != nil) || (b.ways && v.way != nil) ||
				(b.relations && v.relation != nil)
			if needed && r.err == nil {
				blocks[i].kinds = r.readBlock(r.inflate(r.message(b.blob)), v)
			}
		}
	}
}

// sizeOf returns the size that a blob declares for its content.
func (r *reader) sizeOf(blob message) int {
	size := max(uint64(integer(blob[blobRawSize])), uint64(len(blob[blobRaw])))
	if size > MaxBlock {
		r.failf(againHelp, "a block is larger than %s when unpacked, which the format forbids",
			bytesize.MiB(MaxBlock))
		return 0
	}
	return int(size)
}

// inflate returns the content of a blob, which must have the size that the blob declares.
func (r *reader) inflate(blob message) (content []byte) {
	size := r.sizeOf(blob)
	if r.err != nil || blob[blobRaw] != nil {
		return blob[blobRaw]
	}
	var n int
	var err error
	content = make([]byte, size+1)
	switch {
	case blob[blobZlib] != nil:
		var z io.Reader
		if z, err = zlib.NewReader(bytes.NewReader(blob[blobZlib])); err == nil {
			n, _ = io.ReadFull(z, content)
			if _, err = z.Read(content[size:]); err == io.EOF { // The checksum was right.
				err = nil
			}
		}
	case blob[blobLZ4] != nil:
		n, err = lz4.UncompressBlock(blob[blobLZ4], content)
	case blob[blobZstd] != nil:
		z, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true))
		defer z.Close()
		content, err = z.DecodeAll(blob[blobZstd], content[:0])
		n = len(content)
	default:
		r.failf(rewriteHelp, "a block is not compressed with zlib, LZ4 or Zstandard")
	}
	if err != nil || n != size {
		r.damaged()
		return nil
	}
	return content[:n]
}

func (r *reader) readHeader(b []byte) {
	known := []string{"OsmSchema-V0.6", "DenseNodes", "LocationsOnWays"}
	for number, value := range r.fields(b) {
		switch number {
		case headerRequiredFeature:
			if feature := string(value); !slices.Contains(known, feature) {
				r.failf(rewriteHelp, "the file needs the feature %s", flaw.Quote(feature))
			}
		case headerBox:
			box := r.message(value)
			side := func(i int) float64 { return float64(signed(box[i])) / 1e9 }
			r.Bounds.Min = sim.Vec{X: side(boxLeft), Y: side(boxBottom)}
			r.Bounds.Max = sim.Vec{X: side(boxRight), Y: side(boxTop)}
		}
	}
}

// block reads the objects that share a table of strings and a grid of coordinates.
type block struct {
	*reader
	visitor
	// found holds the kinds of the objects so far, even of those that the visitor skips.
	found   kinds
	strings []string
	// These are in billionths of a degree.
	granularity, latOffset, lonOffset int64
}

func (r *reader) readBlock(content []byte, v visitor) kinds {
	m := r.message(content)
	b := block{
		reader:      r,
		visitor:     v,
		granularity: 100,
		latOffset:   integer(m[blockLatOffset]),
		lonOffset:   integer(m[blockLonOffset]),
	}
	if m[blockGranularity] != nil {
		b.granularity = integer(m[blockGranularity])
	}
	for _, text := range r.fields(m[blockStrings]) {
		b.strings = append(b.strings, strings.ToValidUTF8(string(text), "\uFFFD"))
	}
	for number, value := range r.fields(m[blockGroups]) {
		switch m := r.message(value); number {
		case groupNode:
			b.readNode(&m)
		case groupDenseNodes:
			b.readDense(&m)
		case groupWay:
			b.readWay(&m)
		case groupRelation:
			b.readRelation(&m)
		}
	}
	return b.found
}

func (b *block) text(i int64) string {
	if i < 0 || i >= int64(len(b.strings)) {
		b.damaged()
		return ""
	}
	return b.strings[i]
}

// parallel checks that the lists have equal lengths, and reports whether reading can continue.
func (b *block) parallel(first []int64, others ...[]int64) bool {
	for _, other := range others {
		if len(other) != len(first) {
			b.damaged()
		}
	}
	return b.err == nil
}

// versions returns the versions in the metadata of an object or of dense nodes.
func (b *block) versions(info []byte) []int64 {
	for number, value := range b.fields(info) {
		if number == infoVersion {
			return b.list(value)
		}
	}
	return nil
}

// versionAt returns a version from a list, or 0 if it is unknown.
func versionAt(versions []int64, i int) int32 {
	if i >= len(versions) {
		return 0
	}
	return max(int32(versions[i]), 0)
}

func (b *block) object(id int64, m *message) Object {
	o := Object{ID: id, version: versionAt(b.versions(m[objectInfo]), 0)}
	keys, values := b.list(m[objectKeys]), b.list(m[objectValues])
	if b.parallel(keys, values) {
		o.Tags = make([]string, 0, 2*len(keys))
		for i := range keys {
			o.Tags = append(o.Tags, b.text(keys[i]), b.text(values[i]))
		}
	}
	return o
}

func (b *block) place(o Object, lon, lat int64) {
	n := Node{
		Object: o,
		Lon:    float64(b.lonOffset+b.granularity*lon) / 1e9,
		Lat:    float64(b.latOffset+b.granularity*lat) / 1e9,
	}
	b.checkPosition(n)
	b.node(n)
}

func (b *block) readNode(m *message) {
	b.found.nodes = true
	if b.node != nil {
		b.place(b.object(signed(m[objectID]), m), signed(m[nodeLon]), signed(m[nodeLat]))
	}
}

func (b *block) readDense(m *message) {
	b.found.nodes = true
	if b.node == nil {
		return
	}
	ids := b.deltas(m[objectID])
	lats := b.deltas(m[nodeLat])
	lons := b.deltas(m[nodeLon])
	versions := b.versions(m[denseInfo])
	tags := b.list(m[denseTags]) // keys and values in turn, with a 0 after each node
	if !b.parallel(ids, lats, lons) {
		return
	}
	for i, id := range ids {
		o := Object{ID: id, version: versionAt(versions, i)}
		for ; len(tags) > 1 && tags[0] != 0; tags = tags[2:] {
			o.Tags = append(o.Tags, b.text(tags[0]), b.text(tags[1]))
		}
		tags = tags[min(1, len(tags)):]
		b.place(o, lons[i], lats[i])
	}
}

func (b *block) readWay(m *message) {
	b.found.ways = true
	if b.way != nil {
		b.way(Way{Object: b.object(integer(m[objectID]), m), Nodes: b.deltas(m[wayNodes])})
	}
	if len(m[wayLats]) > 0 {
		b.readVertices(m)
	}
}

// readVertices reads the positions that a way gives for its nodes.
func (b *block) readVertices(m *message) {
	const unknown = 1<<31 - 1 // what osmium writes for the position of a node that it lacks
	b.found.nodes = true
	if b.node == nil {
		return
	}
	ids := b.deltas(m[wayNodes])
	lats := b.deltas(m[wayLats])
	lons := b.deltas(m[wayLons])
	if !b.parallel(ids, lats, lons) {
		return
	}
	for i, id := range ids {
		if lats[i] != unknown {
			b.place(Object{ID: id}, lons[i], lats[i])
		}
	}
}

func (b *block) readRelation(m *message) {
	b.found.relations = true
	if b.relation == nil {
		return
	}
	relation := Relation{Object: b.object(integer(m[objectID]), m)}
	roles := b.list(m[memberRoles])
	ids := b.deltas(m[memberIDs])
	types := b.list(m[memberTypes])
	if b.parallel(ids, roles, types) {
		for i, id := range ids {
			member := Member{Type: "nwr"[min(uint64(types[i]), 2)], ID: id, Role: b.text(roles[i])}
			relation.Members = append(relation.Members, member)
		}
	}
	b.relation(relation)
}
