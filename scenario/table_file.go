package scenario

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/scenario/internal/parquettext"
)

// tableFile records the positions of a table's rows and headings, for messages.
type tableFile struct {
	path string
	// lines holds the line number of each data row.
	lines rowLines
	tableParts
	// headings holds the place of each declared column that has values.
	headings map[string]place
	// missing holds column.missing by the column's name.
	missing map[string][]int
	// units holds column.writtenUnit by the column's name.
	units map[string]string
	// export names the known export that the table is, or is empty.
	export string
	// onGround is rowFindings.onGround.
	onGround []int
	use      columnUse
	// features is tableReader.features.
	features []string
}

// tableFile returns the positions of what has been read.
func (t *tableReader) tableFile() *tableFile {
	facts := t.log.source.facts()
	table := &tableFile{path: facts.name, lines: t.lines, tableParts: facts.tableParts, features: t.features(),
		headings: map[string]place{}, missing: map[string][]int{}, units: map[string]string{}}
	h := t.header
	if h == nil {
		return table
	}
	if h.export != nil {
		table.export = h.export.name
	}
	table.onGround = t.onGround
	table.use = t.use
	table.use.Read = h.readHeadings()
	for _, c := range h.columns {
		table.missing[c.name] = c.missing
		table.units[c.name] = c.writtenUnit
		if c.at >= 0 && h.hasValues[c.at] {
			table.headings[c.name] = t.log.place(h.cells[c.at].Line, h.cells[c.at].Column)
		}
	}
	return table
}

// features returns the features of the table's rows and file; see package feature.
func (t *tableReader) features() (names []string) {
	if t.header == nil {
		return nil
	}
	if t.header.joined.isSet {
		names = append(names, feature.JoinedTimes)
	}
	if t.header.recorded != nil {
		names = append(names, t.header.recordedFeatures(t.onGround)...)
	}
	if t.totals.skippedUnlabelled {
		names = append(names, feature.Totals)
	}
	return append(names, t.header.source.facts().features...)
}

// named returns the same positions in a file of another name.
func (t *tableFile) named(path string) *tableFile {
	file := new(*t)
	file.path = path
	file.headings = map[string]place{}
	for name, at := range t.headings {
		at.File = path
		file.headings[name] = at
	}
	return file
}

// rowPlace returns the place of a line of the table. In a sheet, that is its cell in the named
// column or else in the first column that is read.
func (t *tableFile) rowPlace(line int, column string) place {
	at := t.placeIn(t.path, line, 1)
	if sheetOf(t.path) == "" {
		return at
	}
	var columns []int
	for name, heading := range t.headings {
		if name == column {
			at.Column = heading.Column
			return at
		}
		columns = append(columns, heading.Column)
	}
	if len(columns) > 0 {
		at.Column = slices.Min(columns)
	}
	return at
}

// tableParts lists the parts of a Parquet table that is a directory. Other tables have none.
type tableParts struct {
	parts parquettext.Parts
}

// placeIn returns the place of a cell in the table at path, which may have parts.
func (p *tableParts) placeIn(path string, line, column int) place {
	if name, row := p.parts.Locate(line); name != "" {
		return place{File: path + "/" + name, Line: row, Column: column}
	}
	return place{File: path, Line: line, Column: column}
}

// rowsInParts names two rows of a table that has parts.
func (p *tableParts) rowsInParts(first, second int) string {
	name := func(line int) string {
		part, row := p.parts.Locate(line)
		return fmt.Sprintf("row %d of %s", row, part)
	}
	return name(first) + " and " + name(second)
}
