package osm

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/simnode/simnode/sim"
)

// forms are the files that osmium made of testdata/small.opl; see TestPeerOsmium.
var forms = []string{"small.osm", "small.osm.bz2", "small.osm.pbf", "plain.osm.pbf", "lz4.osm.pbf"}

func testdata(t testing.TB, name string) []byte {
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func always(Object) bool { return true }

var everything = Choice{Node: always, Way: always, Relation: always}

func mustRead(t testing.TB, data []byte) *Data {
	t.Helper()
	d, err := Read(data, everything)
	if err != nil || !Is(data) {
		t.Fatalf("%v; recognised: %v, want no error and true", err, Is(data))
	}
	return d
}

// opl prints the data as osmium does, if no text needs escapes and no node is missing.
func opl(d *Data) string {
	var b strings.Builder
	start := func(kind string, o Object) {
		var tags []string
		for pair := range slices.Chunk(o.Tags, 2) {
			tags = append(tags, pair[0]+"="+pair[1])
		}
		fmt.Fprintf(&b, "%s%d T%s ", kind, o.ID, strings.Join(tags, ","))
	}
	for _, n := range d.Nodes {
		start("n", n.Object)
		fmt.Fprintf(&b, "x%.7f y%.7f\n", n.Lon, n.Lat)
	}
	for _, w := range d.Ways {
		var refs []string
		for _, n := range w.Nodes {
			refs = append(refs, fmt.Sprint("n", d.Nodes[n].ID))
		}
		start("w", w.Object)
		fmt.Fprintf(&b, "N%s\n", strings.Join(refs, ","))
	}
	for _, r := range d.Relations {
		var members []string
		for _, m := range r.Members {
			members = append(members, fmt.Sprintf("%c%d@%s", m.Type, m.ID, m.Role))
		}
		start("r", r.Object)
		fmt.Fprintf(&b, "M%s\n", strings.Join(members, ","))
	}
	return b.String()
}

func gzipped(data []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write(data)
	w.Close()
	return b.Bytes()
}

func TestAllFormsGiveTheSameObjects(t *testing.T) {
	want, xml := string(testdata(t, "small.opl")), testdata(t, "small.osm")
	files := map[string][]byte{
		"gzip":            gzipped(xml),
		"a mark and CRLF": append([]byte("\ufeff"), bytes.ReplaceAll(xml, []byte("\n"), []byte("\r\n"))...),
	}
	for _, name := range forms {
		files[name] = testdata(t, name)
	}
	for name, data := range files {
		if got := opl(mustRead(t, data)); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
		}
	}
	for _, other := range []string{"", `<gpx creator="osm">`, `{"a": "<osm>"}`, "name\n<osm>"} {
		if Is([]byte(other)) {
			t.Errorf("%q is taken for OpenStreetMap", other)
		}
	}
}

func TestTheOutputOfEditorsAndOfOverpassIsRead(t *testing.T) {
	d := mustRead(t, []byte(`<osm><note>x</note><bounds minlat="0" minlon="0" maxlat="1" maxlon="1"/><bounds minlat="1" minlon="1" maxlat="2" maxlon="3"/>
<way id="-7" action="modify"><bounds minlat="0" minlon="0" maxlat="9" maxlon="9"/><nd ref="2" lat="2" lon="2"/><nd ref="-1"/></way>
<way id="8" action="delete"><nd ref="2"/></way><node id="5" visible="false"/>
<node id="-1" lat="1" lon="1"><tag k="a" v="b"/></node><node id="-1" lat="1" lon="1"/></osm>`))
	if got, want := opl(d), "n-1 Ta=b x1.0000000 y1.0000000\nn2 T x2.0000000 y2.0000000\nw-7 T Nn2,n-1\n"; got != want || d.Bounds.Max != (sim.Vec{X: 3, Y: 2}) {
		t.Errorf("got\n%swithin %v, want\n%sup to 3, 2", got, d.Bounds, want)
	}
}

func field(number int, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, protowire.Number(number), protowire.BytesType),
		value)
}

func numberField(number int, x uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(nil, protowire.Number(number), protowire.VarintType),
		x)
}

func blob(kind string, fields ...[]byte) []byte {
	body := slices.Concat(fields...)
	header := append(field(1, []byte(kind)), numberField(3, uint64(len(body)))...)
	return slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(header))), header, body)
}

func pbf(fields ...[]byte) []byte {
	return append(blob("OSMHeader", field(1, field(4, []byte("DenseNodes")))),
		blob("OSMData", fields...)...)
}

func TestABlockHasItsOwnGridAndMayUseZstandard(t *testing.T) {
	node := slices.Concat(numberField(1, 2), numberField(8, 4), numberField(9, 5))
	block := slices.Concat(field(2, field(1, node)), numberField(17, 1e6), numberField(19, 1e9),
		numberField(20, 2e9))
	z, _ := zstd.NewWriter(nil)
	if got := opl(mustRead(t, pbf(numberField(2, uint64(len(block))), field(7, z.EncodeAll(block, nil))))); got != "n1 T x1.9970000 y1.0020000\n" {
		t.Errorf("got %q, want node 1 at 1.997, 1.002", got)
	}
}

func TestBadFilesAreRefusedByName(t *testing.T) {
	var zeros bytes.Buffer
	w := zlib.NewWriter(&zeros)
	w.Write(make([]byte, 1<<20))
	w.Close()
	z, _ := zstd.NewWriter(nil)
	whole := testdata(t, "small.osm.pbf")
	for _, c := range []struct{ want, data string }{
		{"larger than 32 MiB", string(pbf(numberField(2, MaxBlock+1), field(3, zeros.Bytes())))},
		{"damaged", string(pbf(numberField(2, 10), field(3, zeros.Bytes())))},
		{"damaged", string(pbf(numberField(2, 10), field(7, z.EncodeAll(make([]byte, 1<<20), nil))))},
		{"larger than 512 MiB", strings.Repeat(string(pbf(numberField(2, MaxBlock))), 16)},
		{"damaged", string(whole[:len(whole)-1])},
		{"damaged", string(whole[:len(whole)-1]) + "x"},
		{"damaged", string(pbf(field(1, field(2, field(3, slices.Concat(field(2, []byte{9}), field(3, []byte{9})))))))},
		{"not compressed with", string(pbf(field(4, []byte("lzma"))))},
		{"HistoricalInformation", string(blob("OSMHeader", field(1, field(4, []byte("HistoricalInformation")))))},
		{"cannot be unpacked", string(gzipped(whole)[:100])},
		{"truncated", "<osm>\n<way id='1'>"},
		{"node 1 has no valid", "<osm><node id='1' lat='91' lon='0'/></osm>"},
		{"not a whole number", "<osm><way id='x'/></osm>"},
		{"contains changes", "<osmChange></osmChange>"},
		{"did not finish", "<osm><remark>runtime error: Query timed out</remark></osm>"},
		{"nested", "<osm>" + strings.Repeat("<a>", 20)},
	} {
		if _, err := Read([]byte(c.data), everything); err == nil || !strings.Contains(err.Text, c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

// drawn returns data with ways on the grid of 0 to 10, whose node x*100+y is at x, y. Nodes
// beyond 5000 are missing.
func drawn(t *testing.T, more, tags string, ways ...[]int) *Data {
	text := `<osm><bounds minlat="1" minlon="1" maxlat="9" maxlon="9"/>` + more
	for i, w := range ways {
		refs := ""
		for _, n := range w {
			refs += fmt.Sprintf(`<nd ref="%d"/>`, n)
			if n < 5000 {
				text += fmt.Sprintf(`<node id="%d" lon="%d" lat="%d"/>`, n, n/100, n%100)
			}
		}
		text += fmt.Sprintf(`<way id="%d">%s%s</way>`, i+1, refs, tags)
	}
	return mustRead(t, []byte(text+"</osm>"))
}

func areas(polygons []Polygon) (list []float64) {
	for _, p := range polygons {
		sum := 0.0
		for i, ring := range p {
			twice := 0.0
			for k, a := range ring {
				b := ring[(k+1)%len(ring)]
				twice += a.X*b.Y - a.Y*b.X
			}
			sum += math.Copysign(twice/2, 0.5-float64(i))
		}
		list = append(list, math.Round(sum*1e6)/1e6)
	}
	slices.Sort(list)
	return list
}

func TestRingsAreJoinedAndHolesFindTheirOutlines(t *testing.T) {
	relation := `<relation id="1"><tag k="type" v="multipolygon"/>`
	for i, role := range []string{"outer", "inner", "", "outer", "inner", "outer", "outer"} {
		relation += fmt.Sprintf(`<member type="way" ref="%d" role="%s"/>`, i+1, role)
	}
	// A lake has an island with a pond, which has an island too. The last outline does not close.
	d := drawn(t, relation+"</relation>", "", []int{0, 1000, 1010}, []int{101, 901, 909, 109, 101},
		[]int{0, 10, 1010},
		[]int{303, 703, 707, 307, 303}, []int{404, 504, 505, 405, 404}, []int{2000, 2001, 2101})
	if g := d.RelationGeometry(&d.Relations[0]); !slices.Equal(areas(g.Polygons), []float64{15, 36}) || !g.Cut {
		t.Errorf("got %v, %v, want the areas [15 36], and Cut set", areas(g.Polygons), g.Cut)
	}
	d = drawn(t, "", "", []int{6000, 0, 100, 101, 6001}, []int{6000, 0, 100, 101, 6000})
	if a, b := d.WayGeometry(&d.Ways[0]), d.WayGeometry(&d.Ways[1]); len(a.Lines) != 1 ||
		len(b.Polygons) != 1 {
		t.Errorf("ways with missing ends give %v and %v, want one line and one polygon", a, b)
	}
}

func TestTheSeaIsToTheRightOfTheCoast(t *testing.T) {
	island := []int{202, 302, 303, 203, 202}
	for _, c := range []struct {
		want []float64
		ways [][]int
	}{
		{nil, nil},
		{[]float64{24}, [][]int{{4, 504, 1004}}},
		{[]float64{40}, [][]int{{504, 4}, {1004, 504}}},
		{[]float64{23}, [][]int{{6000, 204, 804, 6001}, island}},
		{[]float64{63}, [][]int{island}},
		{[]float64{16}, [][]int{{6, 506, 1006}, {1004, 504, 4}}},
		{[]float64{24, 24}, [][]int{{4, 504, 1004}, {1006, 506, 6}}},
		{[]float64{60}, [][]int{{303, 3, 0, 300, 303}}},
	} {
		if got := areas(drawn(t, "", `<tag k="natural" v="coastline"/>`, c.ways...).Sea()); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%v: got %v, want %v", c.ways, got, c.want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, name := range forms {
		f.Add(testdata(f, name))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		d, err := Read(data, everything)
		if err != nil {
			return
		}
		polygons := d.Sea()
		for i := range d.Ways {
			polygons = append(polygons, d.WayGeometry(&d.Ways[i]).Polygons...)
		}
		for i := range d.Relations {
			polygons = append(polygons, d.RelationGeometry(&d.Relations[i]).Polygons...)
		}
		for _, ring := range slices.Concat(polygons...) {
			if b := BoxOf(ring); len(ring) < 3 ||
				!(b.Min.X >= -180 && b.Max.X <= 180 && b.Min.Y >= -90 && b.Max.Y <= 90) {
				t.Errorf("the ring %v cannot be drawn", ring)
			}
		}
	})
}
