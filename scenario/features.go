package scenario

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/sim"
)

// reportFiles adds to p the features of the scenario's tables and file parameters, whatever its
// model is.
func (l *loader) reportFiles(p *sim.Program) {
	for _, table := range l.tables {
		if table != nil {
			p.Uses(table.features...)
		}
	}
	if l.hasSections {
		for name := range l.document.features {
			p.Uses(name)
		}
	}
	for _, f := range l.fields {
		if f.kind != fileField {
			continue
		}
		file := l.valueOf(f).Interface().(sim.File)
		if file.Name == "" {
			continue
		}
		switch grid := openField(file, nil); {
		case grid == nil && (f.tag.Get("geo") != "" || isNamedAsMap(file.Name)):
			p.Uses(feature.Map)
			if mayHaveLinesOrFerries(file.Data) {
				p.Uses(feature.LinesOrFerries)
			}
		case grid != nil && (!grid.IsText() || sidefiles.IsArchive(file.Data)):
			p.Uses(feature.Heights)
			if grid.IsConverted && grid.System.Kind != crs.Degrees {
				p.Uses(feature.ProjectedMap)
			}
		}
	}
}

// isNamedAsMap reports whether a file has the extension of features or roads.
func isNamedAsMap(name string) bool {
	extensions := []string{".osm", ".pbf", ".geojson", ".gpx", ".tntp", ".shp"}
	return slices.Contains(extensions, strings.ToLower(path.Ext(name)))
}

// mayHaveLinesOrFerries is false only for the plain XML of OpenStreetMap without the tags of ferries.
func mayHaveLinesOrFerries(data []byte) bool {
	has := func(text string) bool { return bytes.Contains(data, []byte(text)) }
	isXML := bytes.HasPrefix(data, []byte("<")) && has("<osm")
	return !isXML || has("ferry") || has("shuttle_train")
}
