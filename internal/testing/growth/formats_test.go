package growth

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"google.golang.org/protobuf/encoding/protowire"
)

// This file writes the least of each format that its reader accepts. All of it writes to memory, so
// an error is a mistake in this file.

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func gzipped(content []byte) []byte {
	var file bytes.Buffer
	w := gzip.NewWriter(&file)
	must(w.Write(content))
	must(0, w.Close())
	return file.Bytes()
}

// zipped takes pairs of a name and a content.
func zipped(pairs ...string) []byte {
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	for pair := range slices.Chunk(pairs, 2) {
		must(must(w.Create(pair[0])).Write([]byte(pair[1])))
	}
	must(0, w.Close())
	return file.Bytes()
}

func packed(order binary.ByteOrder, values ...any) (data []byte) {
	for _, value := range values {
		data = must(binary.Append(data, order, value))
	}
	return data
}

func (t table) separated(separator string) []byte {
	return []byte(lines(len(t), func(i int) string { return strings.Join(t[i], separator) }))
}

func (t table) parquet() []byte {
	columns := parquet.Group{}
	for _, heading := range t[0] {
		columns[heading] = parquet.String()
	}
	var file bytes.Buffer
	w := parquet.NewWriter(&file, parquet.NewSchema("table", columns))
	headings := slices.Sorted(maps.Keys(columns)) // the order of the schema
	for _, cells := range t[1:] {
		var row parquet.Row
		for column, heading := range headings {
			row = append(row, parquet.ValueOf(cells[slices.Index(t[0], heading)]).Level(0, 0, column))
		}
		must(w.WriteRows([]parquet.Row{row}))
	}
	must(0, w.Close())
	return file.Bytes()
}

func (t table) workbook() []byte {
	const relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	relation := func(kind, target string) string {
		return fmt.Sprintf(`<Relationship Id="%s" Type="%s/%[1]s" Target="%[3]s"/>`, kind, relations, target)
	}
	var texts []string
	rows := lines(len(t), func(i int) (row string) {
		for _, cell := range t[i] {
			if _, err := strconv.ParseFloat(cell, 64); err == nil {
				row += "<c><v>" + cell + "</v></c>"
				continue
			}
			row += fmt.Sprintf(`<c t="s"><v>%d</v></c>`, len(texts))
			texts = append(texts, "<si><t>"+cell+"</t></si>")
		}
		return "<row>" + row + "</row>"
	})
	return zipped("[Content_Types].xml", "<Types/>",
		"_rels/.rels", "<Relationships>"+relation("officeDocument", "xl/workbook.xml")+"</Relationships>",
		"xl/workbook.xml", `<workbook xmlns:r="`+relations+`"><sheets><sheet name="Data" sheetId="1" r:id="worksheet"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels",
		"<Relationships>"+relation("worksheet", "sheet.xml")+relation("sharedStrings", "sharedStrings.xml")+"</Relationships>",
		"xl/sharedStrings.xml", "<sst>"+strings.Join(texts, "")+"</sst>",
		"xl/sheet.xml", "<worksheet><sheetData>"+rows+"</sheetData></worksheet>")
}

func features(shapes []shape) (texts []string) {
	for i, s := range shapes {
		kind, coordinates := "Polygon", any(s.rings)
		if s.line != nil {
			kind, coordinates = "LineString", s.line
		}
		texts = append(texts, fmt.Sprintf(`{"type":"Feature","properties":{"name":"z%d"},"geometry":{"type":%q,"coordinates":%s}}`,
			i, kind, must(json.Marshal(coordinates))))
	}
	return texts
}

func geoJSON(shapes []shape) []byte {
	return []byte(`{"type":"FeatureCollection","features":[` + strings.Join(features(shapes), ",\n") + "]}")
}

func gpx(n int) []byte {
	return []byte(`<gpx version="1.1"><trk><name>walk</name><trkseg>` + lines(n, func(i int) string {
		at := lattice(float64(i%1000)/100, float64(i)/1000)
		return fmt.Sprintf(`<trkpt lon="%v" lat="%v"><time>%s</time></trkpt>`,
			at[0], at[1], time.Unix(1.7e9+10*int64(i), 0).UTC().Format(time.RFC3339))
	}) + "</trkseg></trk></gpx>")
}

// shapefile writes polygons. It leaves their boxes empty.
func shapefile(shapes []shape) []byte {
	const polygon = int32(5)
	var records []byte
	for i, s := range shapes {
		var starts []int32
		var corners []corner
		for _, ring := range s.rings {
			starts = append(starts, int32(len(corners)))
			corners = append(corners, ring...)
		}
		content := packed(binary.LittleEndian, polygon, [4]float64{}, int32(len(starts)), int32(len(corners)), starts, corners)
		records = append(records, packed(binary.BigEndian, int32(i+1), int32(len(content)/2), content)...)
	}
	return slices.Concat(packed(binary.BigEndian, int32(9994), [5]int32{}, int32(50+len(records)/2)),
		packed(binary.LittleEndian, int32(1000), polygon, [8]float64{}), records)
}

// osmObjects returns the nodes of shapes, whose IDs count from 1, and a way for each shape.
func osmObjects(shapes []shape) (nodes []corner, ways [][]int) {
	ids := map[corner]int{}
	for _, s := range shapes {
		var way []int
		for _, at := range append(slices.Concat(s.rings...), s.line...) {
			if ids[at] == 0 {
				nodes = append(nodes, at)
				ids[at] = len(nodes)
			}
			way = append(way, ids[at])
		}
		ways = append(ways, way)
	}
	return nodes, ways
}

// osmXML writes lines as streets, and polygons as buildings.
func osmXML(shapes []shape) []byte {
	nodes, ways := osmObjects(shapes)
	return []byte(`<osm version="0.6">` + lines(len(nodes), func(i int) string {
		return fmt.Sprintf(`<node id="%d" lon="%.7f" lat="%.7f"/>`, i+1, nodes[i][0], nodes[i][1])
	}) + lines(len(ways), func(i int) string {
		tag := `<tag k="highway" v="residential"/>`
		if shapes[i].line == nil {
			tag = `<tag k="building" v="yes"/>`
		}
		references := lines(len(ways[i]), func(j int) string { return fmt.Sprintf(`<nd ref="%d"/>`, ways[i][j]) })
		return fmt.Sprintf(`<way id="%d">%s%s</way>`, i+1, references, tag)
	}) + "</osm>")
}

// osmPBF writes streets. The numbers of the fields are those of osmformat.proto.
func osmPBF(shapes []shape) []byte {
	field := func(number protowire.Number, parts ...[]byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), slices.Concat(parts...))
	}
	whole := func(number protowire.Number, value uint64) []byte {
		return protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.VarintType), value)
	}
	signed := func(value float64) uint64 { return protowire.EncodeZigZag(int64(math.Round(value))) }
	blob := func(kind string, content []byte) []byte {
		body := field(1, content)
		header := slices.Concat(field(1, []byte(kind)), whole(3, uint64(len(body))))
		return packed(binary.BigEndian, int32(len(header)), header, body)
	}
	nodes, ways := osmObjects(shapes)
	var objects [][]byte
	for i, at := range nodes {
		objects = append(objects, field(1, whole(1, signed(float64(i+1))), whole(8, signed(at[1]*1e7)), whole(9, signed(at[0]*1e7))))
	}
	for i, way := range ways {
		steps := protowire.AppendVarint(protowire.AppendVarint(nil, signed(float64(way[0]))), signed(float64(way[1]-way[0])))
		objects = append(objects, field(3, whole(1, uint64(i+1)), field(2, []byte{1}), field(3, []byte{2}), field(8, steps)))
	}
	texts := field(1, field(1), field(1, []byte("highway")), field(1, []byte("residential")))
	file := blob("OSMHeader", field(4, []byte("OsmSchema-V0.6")))
	for group := range slices.Chunk(objects, 8000) {
		file = append(file, blob("OSMData", slices.Concat(texts, field(2, group...)))...)
	}
	return file
}

// hills returns the heights of a square raster, in metres.
func hills(side int) []int16 {
	heights := make([]int16, side*side)
	for i := range heights {
		heights[i] = int16(i * 7 % 10)
	}
	return heights
}

// asciiGrid lies under the area "field".
func asciiGrid(n int) []byte {
	side := root(n)
	heights := hills(side)
	header := fmt.Sprintf("ncols %d\nnrows %[1]d\nxllcorner %d\nyllcorner %[2]d\ncellsize 400\n", side, -200*side)
	return []byte(header + lines(side, func(row int) string { return strings.Trim(fmt.Sprint(heights[row*side:][:side]), "[]") }))
}

func geoTIFF(n int) []byte {
	const long, double, header = 4, 12, 8
	side := uint32(root(n))
	position := packed(binary.LittleEndian, [3]float64{400, 400}, [6]float64{})
	cells := packed(binary.LittleEndian, hills(int(side)))
	type entry struct {
		Tag, Type    uint16
		Count, Value uint32
	}
	directory := []entry{
		{256, long, 1, side},                           // width
		{257, long, 1, side},                           // height
		{258, long, 1, 16},                             // bits of a sample
		{273, long, 1, header + uint32(len(position))}, // where the only strip begins
		{278, long, 1, side},                           // its rows
		{279, long, 1, uint32(len(cells))},             // its bytes
		{33550, double, 3, header},                     // the size of a cell
		{33922, double, 6, header + 3*8},               // the tie point
	}
	return packed(binary.LittleEndian, []byte("II*\x00"), uint32(header+len(position)+len(cells)), position, cells,
		uint16(len(directory)), directory, uint32(0))
}

// srtmTile returns the smaller or the larger of the only two sizes, which are a factor of 9 apart.
func srtmTile(n int) []byte {
	if n < 10_000 {
		return packed(binary.BigEndian, hills(1201))
	}
	return packed(binary.BigEndian, hills(3601))
}
