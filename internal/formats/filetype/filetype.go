// Package filetype lists the extensions of the files that simnode reads and writes.
//
// Readers recognize a format by its content. An extension only decides what must be known before
// a file is opened, such as whether a value of a scenario names a file at all.
package filetype

import (
	"path"
	"slices"
	"strings"
)

// Use is a set of purposes that files serve.
type Use uint16

const (
	// Table has rows and columns.
	Table Use = 1 << iota
	// Features has points, lines or polygons. Formats that cannot be read count too, so that their
	// reader can say how to convert them.
	Features
	// Streets is a road network that is read as links, never as plain lines.
	Streets
	// ZippedRaster is a grid that is looked for in a zip archive.
	ZippedRaster
	// YAML is a scenario, or a file that a scenario includes.
	YAML
	// Param means that a param declared by a scenario is treated as a file rather than as text.
	// Adding this use to another extension changes the hash of every scenario that has a param with
	// that extension.
	Param
	// Result is a file of an output directory.
	Result
	// ModelResult is a result that a model may write itself.
	ModelResult
	// Workbook has sheets, of which a name may choose one; see CutSheet. Formats that cannot be read
	// count too.
	Workbook
)

type fileType struct {
	extension string
	uses      Use
}

func fileTypes() []fileType {
	return []fileType{
		{".csv", Table | Param | Result | ModelResult},
		{".tsv", Table | Param},
		{".json", Features | Param | Result | ModelResult},
		{".geojson", Features | Param | Result | ModelResult},
		{".geojsonl", Features},
		{".geojsons", Features},
		{".gpx", Features | Param},
		{".gpkg", Features},
		{".kml", Features | Result | ModelResult},
		{".kmz", Features},
		{".czml", Result | ModelResult},
		{".parquet", Table | Param | Result | ModelResult},
		{".xlsx", Table | Workbook},
		{".xlsm", Table | Workbook},
		{".xlsb", Workbook},
		{".xls", Workbook},
		{".ods", Workbook},
		{".zip", Table | Features | Param},
		{".shp", Features | Param},
		{".osm", Features | Streets | Param},
		{".pbf", Features | Streets | Param},
		{".tntp", Streets | Param},
		{".asc", Param},
		{".tif", ZippedRaster | Param},
		{".tiff", ZippedRaster | Param},
		{".hgt", ZippedRaster | Param},
		{".tle", Param},
		{".yaml", YAML},
		{".yml", YAML},
		{".svg", Result},
		{".html", Result},
		{".play", Result},
	}
}

// Extensions returns the extensions that have the use, each with its dot.
func (u Use) Extensions() (extensions []string) {
	for _, t := range fileTypes() {
		if t.uses&u != 0 {
			extensions = append(extensions, t.extension)
		}
	}
	return extensions
}

// Has reports whether a name ends with an extension of the use, in lower case.
func (u Use) Has(name string) bool {
	extension := path.Ext(name)
	return slices.ContainsFunc(fileTypes(), func(t fileType) bool {
		return t.uses&u != 0 && t.extension == extension
	})
}

// Matches is Has for a name that a user wrote, which may be in any case and end with ".gz". A name
// that chooses a sheet is that of a Table and of a Param.
func (u Use) Matches(name string) bool {
	if _, choice := CutSheet(name); choice != "" && u&(Table|Param) != 0 {
		return true
	}
	return u.Has(strings.TrimSuffix(strings.ToLower(name), ".gz"))
}

// CutSheet splits a name such as feeder.xlsx#Lines!A3:H40 into the file and what follows the #.
// Any other name is all file.
func CutSheet(name string) (file, choice string) {
	// No sheet has a slash in its name, but it may have a #.
	for i := strings.LastIndexAny(name, `/\`) + 1; i < len(name); i++ {
		if name[i] == '#' && Workbook.Has(strings.ToLower(path.Ext(name[:i]))) {
			return name[:i], name[i+1:]
		}
	}
	return name, ""
}
