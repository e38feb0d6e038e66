package scenario

import (
	"cmp"
	"reflect"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/raster"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
)

// Projection returns the content of the .prj file beside the file that v names, or nil. The content
// is no part of Scenario.Hash, so pass the content to DependsOn if results depend on it.
func (v Node) Projection() []byte {
	if !v.IsText() {
		return nil
	}
	type projection struct{}
	key := parsedKey{name: v.fileName(), as: reflect.TypeFor[projection]()}
	files := v.doc.files
	files.mu.Lock()
	defer files.mu.Unlock()
	if files.parsed[key] == nil { // A later setup must see the same content.
		files.parsed[key] = &parsedFile{value: readProjection(files.source, key.name)}
	}
	return files.parsed[key].value.([]byte)
}

// packSideFiles returns a file together with its side files, if it has any.
func packSideFiles(files source, name string, data []byte) (packed []byte, failed *fault) {
	packed = sidefiles.Pack(name, data, func(side string) []byte {
		file, missing := withoutKeeping(files).open(side)
		if missing != nil {
			return nil
		}
		defer file.Close()
		if sizeOf(file) > sidefiles.MaxFile {
			failed = tooLargeGeographic(side)
			return nil
		}
		content, f := readFile(files, side, sidefiles.MaxFile)
		failed = cmp.Or(failed, f)
		return content
	})
	return packed, failed
}

func tooLargeGeographic(name string) *fault {
	return faultf("crop it to the area of the scenario",
		"%s is larger than %s", quote(name), bytesize.MiB(sidefiles.MaxFile))
}

// bindGeographic reads a file parameter that has the tag geo. If isField is set, the .prj file is
// included only if it changes how the grid is read, so that other scenarios keep their hashes.
func (b *binder) bindGeographic(path string, n *node, to reflect.Value, isField bool) {
	data, ok := b.readNamed(path, n, sidefiles.MaxFile, tooLargeGeographic(n.Text))
	if !ok {
		return
	}
	if isField {
		grid := sim.File{Name: n.Text, Data: data}
		if r := openField(grid, readProjection(b.files, n.Text)); r != nil && !r.UsesPrj {
			to.Set(reflect.ValueOf(grid))
			return
		}
	}
	data, failed := packSideFiles(b.files, n.Text, data)
	if failed != nil {
		b.add(n.At, path, failed)
	}
	to.Set(reflect.ValueOf(sim.File{Name: n.Text, Data: data}))
}

func readProjection(files source, grid string) []byte {
	for _, name := range crs.Beside(grid) {
		if data, f := readFile(files, name, crs.MaxDescription); f == nil {
			return data
		}
	}
	return nil
}

// openField reads the header of a grid as sim.ReadRaster does, or returns nil.
func openField(grid sim.File, prj []byte) *raster.Reader {
	r := &raster.Reader{Reader: asciigrid.Reader{MaxBytes: 1 << 30, MaxCells: sim.MaxCells}}
	if r.ReadHeader(grid.Name, grid.Data, prj) != nil || r.MakeSquare() != nil {
		return nil
	}
	return r
}

// rasterWarnings returns warnings about the conversions and assumptions that sim.ReadRaster makes
// for file parameters that are grids. A model with sections knows its space, and checks its own
// grids.
func (l *loader) rasterWarnings() (warnings []placedWarning) {
	for _, f := range l.fields {
		if f.kind != fileField || l.hasSections || f.tag.Get("geo") == "yes" {
			continue
		}
		file := l.valueOf(f).Interface().(sim.File)
		path := join("params", f.name)
		for _, w := range l.flawsOfField(file) {
			code := warning.DoubtfulGeography
			if w.Refuses {
				code = warning.Refused
			}
			warnings = append(warnings, newWarning(code, l.place(path), path, faultf(w.Help, "%s: %s", file.Name, w.Text)))
		}
	}
	return warnings
}

// flawsOfField returns the findings about a file parameter, if it is a grid.
func (l *loader) flawsOfField(file sim.File) []*flaw.Flaw {
	r := openField(file, nil)
	if r == nil {
		return nil
	}
	if r.IsText() && !sidefiles.IsArchive(file.Data) { // The model does not get the .prj file.
		r = openField(file, readProjection(l.files, file.Name))
		if r == nil || r.UsesPrj {
			return []*flaw.Flaw{flaw.New(
				`convert it, for example with: gdal_translate FILE out.tif; or give the model's parameter the tag geo:"field"`,
				"its .prj file says that its numbers are not metres on the ground, but the model does not get that file",
			).Refusing()}
		}
	}
	first := sim.Vec{X: r.X.Centre, Y: r.Y.Centre}
	size := sim.Vec{X: fp.Unfused(float64(r.X.Cells-1) * r.X.Side), Y: fp.Unfused(float64(r.Y.Cells-1) * r.Y.Side)}
	if r.System.Kind == crs.Unnamed && evidence.AreCellsDegrees(sim.Box{Min: first, Max: first.Plus(size)}, r.X.Side) {
		middle := first.Plus(size.Times(0.5))
		return append(r.Warnings, flaw.New(crs.Raster.ConvertDegrees(middle.X, middle.Y)+"; "+crs.Raster.DeclareMetres(),
			"the coordinates look like degrees, but are read as metres").Refusing())
	}
	return r.Warnings
}
