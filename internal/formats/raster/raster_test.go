package raster_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/raster"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
)

func content(t testing.TB, path string) []byte {
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func asItIs(c asciigrid.Cell) (float64, *flaw.Flaw) { return c.Value, nil }

func read(name string, data []byte) (*raster.Reader, []float64, *flaw.Flaw) {
	r := &raster.Reader{Reader: asciigrid.Reader{MaxBytes: 32 << 20, MaxCells: sim.MaxCells}}
	if f := r.ReadHeader(name, data, nil); f != nil {
		return r, nil, f
	}
	cells, f := r.ReadValues(asItIs)
	return r, cells, f
}

// tags are the fields of a TIFF directory: uint32, []uint16, []uint32, []float64 or string. A field
// that is nil is left out.
type tags map[uint16]any

func (t tags) with(more tags) tags {
	t = maps.Clone(t)
	maps.Copy(t, more)
	return t
}

// image returns the tags of one strip of float64, whose north-western corner is x, y.
func image(columns, rows uint32, code uint16, x, y, dx, dy float64) tags {
	key := uint16(3072)
	if code/1000 == 4 {
		key = 2048
	}
	return tags{
		256:   columns,
		257:   rows,
		258:   uint32(64),
		339:   uint32(3),
		33550: []float64{dx, dy, 0},
		33922: []float64{0, 0, 0, x, y, 0},
		34735: []uint16{1, 1, 0, 1, key, 0, 1, code},
	}
}

func encode(value any) []byte {
	data, _ := binary.Append(nil, binary.LittleEndian, value)
	return data
}

// tiff returns a file with one block. The last four bytes are the link to the next directory.
func tiff(fields tags, block []byte) []byte {
	fields = tags{273: uint32(8), 279: uint32(len(block))}.with(fields)
	file := append([]byte("II*\x00...."), block...)
	var entries []byte
	for _, tag := range slices.Sorted(maps.Keys(fields)) {
		kind := 4
		size := 4
		var data []byte
		switch value := fields[tag].(type) {
		case nil:
			continue
		case string:
			kind = 2
			size = 1
			data = []byte(value + "\x00")
		case []uint16:
			kind = 3
			size = 2
			data = encode(value)
		case []float64:
			kind = 12
			size = 8
			data = encode(value)
		default:
			data = encode(value)
		}
		entries = slices.Concat(entries, encode([]uint16{tag, uint16(kind)}),
			encode(uint32(len(data)/size)))
		if len(data) > 4 {
			file, data = append(file, data...), encode(uint32(len(file)))
		}
		entries = append(entries, append(data, 0, 0, 0)[:4]...)
	}
	copy(file[4:], encode(uint32(len(file))))
	return slices.Concat(file, encode(uint16(len(entries)/12)), entries, make([]byte, 4))
}

func zipped(data []byte, names ...string) []byte {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for _, name := range names {
		member, _ := archive.Create(name)
		_, _ = member.Write(data)
	}
	_ = archive.Close()
	return packed.Bytes()
}

func badFiles() map[string][]byte {
	good := image(2, 2, 32632, 5e5, 5e6, 10, 10)
	cells := encode([]float64{1, 2, 3, 4})
	with := func(more tags) []byte { return tiff(good.with(more), cells) }
	loop := with(nil)
	copy(loop[len(loop)-4:], loop[4:8])
	var deflated bytes.Buffer
	z, _ := zlib.NewWriterLevel(&deflated, zlib.NoCompression)
	_, _ = z.Write(cells)
	_ = z.Close()
	deflated.Bytes()[10]++
	return map[string][]byte{
		"directory 1 cannot be read":      with(nil)[:60],
		"they form a loop":                loop,
		"block 1 lies beyond its end":     with(tags{273: uint32(1 << 31)}),
		"unpacked (unexpected EOF)":       with(tags{279: uint32(31)}),
		"invalid checksum":                tiff(good.with(tags{259: uint32(8)}), deflated.Bytes()),
		"does not list all of its blocks": with(tags{278: uint32(1)}),
		"more bytes than the file": with(tags{
			278: uint32(1),
			273: []uint32{8, 8},
			279: []uint32{200, 200},
		}),
		"does not specify the size":     with(tags{278: uint32(0)}),
		"9000 by 9000 cells, more than": with(tags{256: uint32(9000), 257: uint32(9000), 279: uint32(0)}),
		"more than 16 MiB in one row":   with(tags{322: uint32(1<<32 - 1), 323: uint32(1<<32 - 1)}),
		"unpack to more than 1024 MiB": with(tags{
			256: uint32(1000),
			257: uint32(1000),
			277: uint32(200),
		}),
		"JPEG is not supported; convert": with(tags{259: uint32(7)}),
		"LERC is not supported; convert": with(tags{259: uint32(34887)}),
		"64 bits in format 6":            with(tags{339: uint32(6)}),
		"the predictor":                  with(tags{259: uint32(5), 317: uint32(34892)}),
		"gdal_translate -a_srs":          with(tags{33550: nil, 33922: nil}),
		"control points":                 with(tags{33550: nil}),
		"sheared; convert it":            with(tags{33550: nil, 34264: []float64{1: 0.1, 15: 1}}),
		"cells of NaN":                   with(tags{33550: []float64{math.NaN(), 1}}),
		`no-data value is "none"`:        with(tags{42113: "none"}),
		"+Inf in row 2 from the top":     tiff(good, encode([]float64{1, 2, math.Inf(1), 4})),
		"-31000 in row 1 from the top":   tiff(good, encode([]float64{1, -31000, 3, 4})),
		`"EPSG:1234" is unknown`:         tiff(image(2, 2, 1234, 5e5, 5e6, 10, 10), cells),
		"with another unit":              with(tags{34735: []uint16{1, 1, 0, 2, 3072, 0, 1, 32632, 3076, 0, 1, 9002}}),
		"with 2 .hgt or .tif files":      zipped(cells, "a.tif", "b.hgt"),
		"the zip archive is damaged":     zipped(cells, "a.tif")[:50],
		"the file has 32 bytes":          zipped(cells, "N47E008.hgt"),
		"known only from its file name":  make([]byte, 2*1201*1201),
	}
}

func TestBadFilesAreRefusedWithTheirCause(t *testing.T) {
	for want, data := range badFiles() {
		for _, earth := range []bool{false, true} {
			if _, err := geodata.ReadGrid("a", data, nil, earth); err == nil ||
				!strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	}
	r := raster.Reader{Reader: asciigrid.Reader{MaxBytes: 1 << 20}}
	if f := r.ReadHeader("", zipped(make([]byte, 1<<20+1), "a.tif"), nil); !strings.Contains(fmt.Sprint(f), "larger than 1 MiB") {
		t.Errorf("a large member of an archive: %v, want 'larger than 1 MiB'", f)
	}
}

func TestAFileThatIsCutShortIsRefusedOrComplete(t *testing.T) {
	names, _ := filepath.Glob("testdata/*.tif")
	for _, name := range names {
		data := content(t, name)
		_, want, _ := read(name, data)
		for size := 0; size < len(data); size += 13 {
			if _, got, f := read(name, data[:size]); f == nil && fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("%s gives other cells when cut to %d bytes", name, size)
			}
		}
	}
}

func TestWhatIsNotUsedOrNotKnownGetsAWarning(t *testing.T) {
	good := image(1, 1, 32632, 5e5, 5e6, 10, 10)
	for want, fields := range map[string]tags{
		"[]":                          good,
		"only the first of 2 bands":   good.with(tags{277: uint32(2)}),
		"but the values have no unit": image(1, 1, 2263, 1e6, 2e5, 10, 10),
		"look like degrees":           image(1, 1, 0, 8, 47, 0.001, 0.001),
		"to metres of UTM zone 32N":   image(1, 1, 4326, 8, 47, 0.001, 0.001),
		"a plane distorts lengths":    image(1, 1, 4326, -20, 47, 60, 1),
		"no cell has data":            good.with(tags{42113: "7"}),
	} {
		if g, err := geodata.ReadGrid("", tiff(fields, encode([]float64{7, 8})), nil, false); err != nil {
			t.Errorf("%s: %v", want, err)
		} else if got := fmt.Sprint(g.Warnings); !strings.Contains(got, want) {
			t.Errorf("got %s, want %q", got, want)
		}
	}
}

func TestATileHasItsCornersOnWholeDegrees(t *testing.T) {
	const side = 1201
	cells := make([]int16, side*side)
	cells[0] = 1234
	cells[1] = math.MinInt16
	cells[len(cells)-1] = -56
	tile, _ := binary.Append(nil, binary.BigEndian, cells)
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write(tile)
	_ = z.Close()
	for name, data := range map[string][]byte{
		"N01E001/s17w070.HGT": tile, "S17W070.hgt.gz": packed.Bytes(), "download.zip": zipped(tile, "S17W070.hgt", "__MACOSX/._S17W070.hgt", "S17W070.num"),
	} {
		g, err := geodata.ReadGrid(name, data, nil, true)
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []sim.Vec{{X: -70, Y: -16, Z: 1234}, {X: -70 + 0.5/1200, Y: -16, Z: 617}, {X: -69, Y: -17, Z: -56}} {
			if got := g.Height(want); math.Abs(got-want.Z) > 1e-6 || len(g.Warnings) != 1 {
				t.Errorf("%s: got %v with %v, want %v", name, got, g.Warnings, want)
			}
		}
	}
}

func FuzzRead(f *testing.F) {
	names, _ := filepath.Glob("testdata/*.tif")
	for _, name := range names {
		f.Add(content(f, name))
	}
	for _, data := range badFiles() {
		f.Add(data[:min(len(data), 1000)])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		r := &raster.Reader{Reader: asciigrid.Reader{MaxBytes: 1 << 20, MaxCells: 1 << 12}}
		if r.ReadHeader("N00E000.hgt", data, nil) != nil {
			return
		}
		if g, err := geodata.ReadGrid("", data, nil, len(data)%2 == 0); err == nil {
			x, y := g.Conversion.Forward(r.X.Centre, r.Y.Centre)
			if a := (sim.Vec{X: x, Y: y, Z: 3}); !(math.Abs(g.Height(a)) <= 30001) ||
				g.Visible(a, sim.Vec{Z: 9}, 1) != g.Visible(sim.Vec{Z: 9}, a, 1) {
				t.Errorf("an unusable terrain at %v, want a height within 30 km, "+
					"and the same sight in both directions",
					a)
			}
		}
		if r.MakeSquare() != nil {
			return
		}
		if cells, f := r.ReadValues(asItIs); f == nil &&
			(len(cells) != r.X.Cells*r.Y.Cells || !r.IsText() && r.X.Side != r.Y.Side) {
			t.Errorf("%d cells for the axes %v and %v, want a value for each cell, and square cells",
				len(cells), r.X, r.Y)
		}
	})
}
