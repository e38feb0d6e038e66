package scenario

import (
	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/reading/asciigrid"
	"github.com/simnode/simnode/internal/reading/flaw"
	"github.com/simnode/simnode/sim"
)

// Projection returns the content of the .prj file beside the file that v names, or nil. The content
// is no part of Scenario.Hash, so it may decide warnings but no result.
func (v Node) Projection() []byte {
	if !v.IsText() {
		return nil
	}
	name := v.fileName()
	v.doc.files.mu.Lock()
	defer v.doc.files.mu.Unlock()
	return readProjection(v.doc.files.source, name)
}

func readProjection(files source, grid string) []byte {
	const maxProjection = 1 << 16
	for _, name := range crs.Beside(grid) {
		if data, f := readFile(files, name, maxProjection); f == nil {
			return data
		}
	}
	return nil
}

// rasterWarnings names the file parameters that are grids whose cells are not in metres, which
// sim.ReadRaster takes them for. A model with sections knows its space, and checks its own grids.
func (l *loader) rasterWarnings() (warnings []Problem) {
	for _, f := range l.fields {
		if f.kind != fileField || l.hasSections {
			continue
		}
		file, path := l.valueOf(f).Interface().(sim.File), join("params", f.name)
		r := asciigrid.Reader{MaxBytes: 1 << 30, MaxCells: sim.MaxCells}
		if r.ReadHeader(file.Data) != nil {
			continue
		}
		system := crs.Parse(readProjection(l.files, file.Name))
		for _, w := range []*flaw.Flaw{system.GridAsMetres(r.X, r.Y, crs.Raster), system.AsHeights()} {
			if w != nil {
				warnings = append(warnings, newWarning(l.place(path), path, faultf(w.Help, "%s: %s", file.Name, w.Text)))
			}
		}
	}
	return warnings
}
