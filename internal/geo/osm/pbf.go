package osm

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"io"
	"iter"
	"strings"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/reading/flaw"
	"github.com/simnode/simnode/sim"
)

// The numbers of the fields in this file are those of fileformat.proto and osmformat.proto, which
// define the format: https://wiki.openstreetmap.org/wiki/PBF_Format.

const rewriteHelp = "rewrite it, as with: osmium time-filter FILE -o plain.osm.pbf"

func isPBF(data []byte) bool {
	return len(data) > 4 && data[0] == 0 && bytes.Contains(data[:min(len(data), 64)], []byte("\x0a\x09OSMHeader"))
}

func (r *reader) damaged() { r.failf(againHelp, "the PBF file is damaged or cut short") }

// fields iterates over the fields of a message. A number comes in its encoded form, which is also
// that of a packed list of one number.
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
			if b = b[size:]; kind == protowire.BytesType {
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

func integer(b []byte) int64 { x, _ := protowire.ConsumeVarint(b); return int64(x) }
func signed(b []byte) int64  { return protowire.DecodeZigZag(uint64(integer(b))) }

// list decodes packed numbers.
func (r *reader) list(b []byte) []int64 {
	list := make([]int64, 0, len(b)/2)
	for len(b) > 0 {
		x, size := protowire.ConsumeVarint(b)
		if size < 0 {
			r.damaged()
			break
		}
		list, b = append(list, int64(x)), b[size:]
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

func (r *reader) readPBF(data []byte) {
	take := func(size int64) (part []byte) {
		if size < 0 || size > int64(len(data)) {
			r.damaged()
			return make([]byte, 4)
		}
		part, data = data[:size], data[size:]
		return part
	}
	for len(data) > 0 && r.err == nil {
		header := r.message(take(int64(binary.BigEndian.Uint32(take(4)))))
		switch blob := r.message(take(integer(header[3]))); string(header[1]) {
		case "OSMHeader":
			r.readHeader(r.inflate(blob))
		case "OSMData":
			r.readBlock(r.inflate(blob))
		default:
			r.damaged()
		}
	}
}

// inflate returns the content of a blob, which must have the size that the blob declares.
func (r *reader) inflate(blob message) (content []byte) {
	size := max(uint64(integer(blob[2])), uint64(len(blob[1])))
	if size > MaxBlock {
		r.failf(againHelp, "a block is larger than %s when unpacked, which the format forbids", bytesize.MiB(MaxBlock))
	}
	if r.err != nil || !r.expand(int(size)) || blob[1] != nil {
		return blob[1]
	}
	var n int
	var err error
	switch content = make([]byte, size+1); {
	case blob[3] != nil:
		var z io.Reader
		if z, err = zlib.NewReader(bytes.NewReader(blob[3])); err == nil {
			n, _ = io.ReadFull(z, content)
			if _, err = z.Read(content[size:]); err == io.EOF { // The checksum was right.
				err = nil
			}
		}
	case blob[6] != nil:
		n, err = lz4.UncompressBlock(blob[6], content)
	case blob[7] != nil:
		z, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true))
		defer z.Close()
		content, err = z.DecodeAll(blob[7], content[:0])
		n = len(content)
	default:
		r.failf(rewriteHelp, "a block is not compressed with zlib, LZ4 or Zstandard")
	}
	if err != nil || n != int(size) {
		r.damaged()
		return nil
	}
	return content[:n]
}

func (r *reader) readHeader(b []byte) {
	for number, value := range r.fields(b) {
		if feature := string(value); number == 4 && feature != "OsmSchema-V0.6" && feature != "DenseNodes" && feature != "LocationsOnWays" {
			r.failf(rewriteHelp, "the file needs the feature %s", flaw.Quote(feature))
		} else if number == 1 {
			box := r.message(value)
			side := func(i int) float64 { return float64(signed(box[i])) / 1e9 }
			r.Bounds = sim.Box{Min: sim.Vec{X: side(1), Y: side(4)}, Max: sim.Vec{X: side(2), Y: side(3)}}
		}
	}
}

// block reads the objects that share a table of strings and a grid of coordinates.
type block struct {
	*reader
	strings []string
	// These are in billionths of a degree.
	granularity, latOffset, lonOffset int64
}

func (r *reader) readBlock(content []byte) {
	m := r.message(content)
	b := block{reader: r, granularity: 100, latOffset: integer(m[19]), lonOffset: integer(m[20])}
	if m[17] != nil {
		b.granularity = integer(m[17])
	}
	for _, text := range r.fields(m[1]) {
		r.count(1)
		b.strings = append(b.strings, strings.ToValidUTF8(string(text), "\uFFFD"))
	}
	for number, value := range r.fields(m[2]) {
		switch m := r.message(value); number {
		case 1:
			b.place(b.object(signed(m[1]), &m), signed(m[9]), signed(m[8]))
		case 2:
			b.readDense(&m)
		case 3:
			b.readWay(&m)
		case 4:
			b.readRelation(&m)
		}
	}
}

func (b *block) text(i int64) string {
	if i < 0 || i >= int64(len(b.strings)) {
		b.damaged()
		return ""
	}
	return b.strings[i]
}

// parallel counts the items of lists that belong together, and reports whether they can be used.
func (b *block) parallel(first []int64, others ...[]int64) bool {
	for _, other := range others {
		if len(other) != len(first) {
			b.damaged()
		}
	}
	return b.count(len(first))
}

func (b *block) object(id int64, m *message) Object {
	o := Object{ID: id}
	if keys, values := b.list(m[2]), b.list(m[3]); b.count(1) && b.parallel(keys, values) {
		o.Tags = make([]string, 0, 2*len(keys))
		for i := range keys {
			o.Tags = append(o.Tags, b.text(keys[i]), b.text(values[i]))
		}
	}
	return o
}

func (b *block) place(o Object, lon, lat int64) {
	b.addNode(Node{o, float64(b.lonOffset+b.granularity*lon) / 1e9, float64(b.latOffset+b.granularity*lat) / 1e9})
}

func (b *block) readDense(m *message) {
	ids, lats, lons, tags := b.deltas(m[1]), b.deltas(m[8]), b.deltas(m[9]), b.list(m[10])
	if !b.parallel(ids, lats, lons) {
		return
	}
	for i, id := range ids {
		o := Object{ID: id}
		for ; len(tags) > 1 && tags[0] != 0 && b.count(1); tags = tags[2:] {
			o.Tags = append(o.Tags, b.text(tags[0]), b.text(tags[1]))
		}
		tags = tags[min(1, len(tags)):]
		b.place(o, lons[i], lats[i])
	}
}

func (b *block) readWay(m *message) {
	const unknown = 1<<31 - 1 // what osmium writes for the position of a node that it lacks
	w, lats, lons := Way{b.object(integer(m[1]), m), b.deltas(m[8])}, b.deltas(m[9]), b.deltas(m[10])
	if b.count(len(w.Nodes)) && len(lats) > 0 && b.parallel(w.Nodes, lats, lons) {
		for i, id := range w.Nodes {
			if lats[i] != unknown {
				b.place(Object{ID: id}, lons[i], lats[i])
			}
		}
	}
	b.Ways = append(b.Ways, w)
}

func (b *block) readRelation(m *message) {
	relation := Relation{Object: b.object(integer(m[1]), m)}
	if roles, ids, types := b.list(m[8]), b.deltas(m[9]), b.list(m[10]); b.parallel(ids, roles, types) {
		for i, id := range ids {
			relation.Members = append(relation.Members, Member{"nwr"[min(uint64(types[i]), 2)], id, b.text(roles[i])})
		}
	}
	b.Relations = append(b.Relations, relation)
}
