package workbook

import (
	"encoding/xml"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// This file finds the cells that the text after # chooses.

// definedName is a named range, an Excel table, or a name for something else.
type definedName struct {
	Name string `xml:"name,attr"`
	// Refers is a formula, such as Lines!$A$3:$H$40.
	Refers string `xml:",chardata"`
	// totalsRows is the number of rows of totals that an Excel table has below that range.
	totalsRows int
}

func (b *book) choose(choice string) (*sheetEntry, selection, *flaw.Flaw) {
	if choice == "" {
		sheet, f := b.onlySheet()
		return sheet, selection{Range: wholeSheet()}, f
	}
	if sheet := b.sheetCalled(choice); sheet != nil {
		return sheet, selection{Range: wholeSheet()}, nil
	}
	if strings.ContainsAny(choice, "!:") {
		sheet, area, f := b.chooseRange(choice)
		return sheet, selection{Range: area}, f
	}
	names, f := b.names()
	if f != nil {
		return nil, selection{}, f
	}
	found := slices.DeleteFunc(slices.Clone(names), func(n definedName) bool {
		return !sameName(n.Name, choice)
	})
	const help = "name the sheet and the range instead, as in Sheet!A3:H40"
	switch {
	case len(found) == 0:
		return nil, selection{}, b.noSheet(choice, names)
	case len(found) > 1:
		return nil, selection{}, flaw.New(help, "several sheets have a range %s", flaw.Quote(choice))
	}
	sheet, area, f := b.chooseRange(found[0].Refers)
	if f != nil {
		f = flaw.New(help, "the name %s stands for %s, which is not one range of a sheet",
			flaw.Quote(choice), flaw.Quote(found[0].Refers))
	}
	return sheet, selection{area, found[0].Name, found[0].totalsRows}, f
}

// chooseRange reads Sheet!A3:H40, or only a range.
func (b *book) chooseRange(choice string) (*sheetEntry, Range, *flaw.Flaw) {
	i := strings.LastIndexByte(choice, '!')
	area, ok := parseRange(choice[i+1:])
	if !ok {
		return nil, area, flaw.New("expected the top left and the bottom right cell, as in "+
			"Sheet!A3:H40, or Sheet!A3:H for all further rows",
			"%s is not a range", flaw.Quote(choice[i+1:]))
	}
	if i <= 0 {
		sheet, f := b.onlySheet()
		return sheet, area, f
	}
	if sheet := b.sheetCalled(choice[:i]); sheet != nil {
		return sheet, area, nil
	}
	return nil, area, b.noSheet(choice[:i], nil)
}

func sameName(a, b string) bool {
	return spelling.CaselessKey(strings.TrimSpace(a)) == spelling.CaselessKey(strings.TrimSpace(b))
}

// sheetCalled returns nil if there is no such sheet. The name may be in quotes, as in a formula.
func (b *book) sheetCalled(name string) *sheetEntry {
	if len(name) > 2 && name[0] == '\'' && name[len(name)-1] == '\'' {
		name = strings.ReplaceAll(name[1:len(name)-1], "''", "'")
	}
	var alike []*sheetEntry
	for _, sheet := range b.Sheets {
		if sheet.Name == name {
			return sheet
		} else if sameName(sheet.Name, name) {
			alike = append(alike, sheet)
		}
	}
	if len(alike) != 1 {
		return nil
	}
	return alike[0]
}

// names returns the named ranges and the Excel tables.
func (b *book) names() ([]definedName, *flaw.Flaw) {
	names := slices.DeleteFunc(slices.Clone(b.Names), func(n definedName) bool {
		return strings.HasPrefix(n.Name, "_xl") // Excel's own, such as the area to print
	})
	for _, sheet := range b.Sheets {
		related, f := b.relationsOf(sheet.part)
		for _, r := range related {
			if f == nil && r.is("table") {
				var table definedName
				table, f = b.readTable(sheet, r.Target)
				names = append(names, table)
			}
		}
		if f != nil {
			return nil, f
		}
	}
	return names, nil
}

// readTable returns an Excel table as a name for its header and its data.
func (b *book) readTable(sheet *sheetEntry, part string) (definedName, *flaw.Flaw) {
	var table struct {
		Name       string `xml:"displayName,attr"`
		Range      string `xml:"ref,attr"`
		TotalsRows uint8  `xml:"totalsRowCount,attr"`
	}
	f := b.decode(part, &table)
	if area, ok := parseRange(table.Range); ok {
		area.Bottom -= int(table.TotalsRows)
		table.Range = area.String()
	}
	return definedName{table.Name, sheet.Name + "!" + table.Range, int(table.TotalsRows)}, f
}

func (b *book) noSheet(name string, names []definedName) *flaw.Flaw {
	sheets := sheetNames(b.Sheets)
	var ranges []string
	for _, n := range names {
		ranges = append(ranges, n.Name)
	}
	help := "its sheets are " + list(sheets)
	if len(ranges) > 0 {
		help += "; its named ranges and tables are " + list(ranges)
	}
	if near := spelling.Nearest(name, append(sheets, ranges...)); near != "" {
		help = fmt.Sprintf("did you mean %s? %s", flaw.Quote(near), help)
	}
	if b.isTrimmed {
		help += "; this copy has only the sheets that a run has read, so name your own workbook by its full path"
	}
	return flaw.New(help, "the workbook has no sheet %s", flaw.Quote(name))
}

func sheetNames(sheets []*sheetEntry) (names []string) {
	for _, sheet := range sheets {
		names = append(names, sheet.Name)
	}
	return names
}

// list quotes names for a message, and truncates a long list.
func list(names []string) string {
	const most = 30
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, flaw.Quote(name))
	}
	return strings.Join(wording.Abridge(quoted, most), ", ")
}

// onlySheet returns the one visible sheet that has data.
func (b *book) onlySheet() (*sheetEntry, *flaw.Flaw) {
	sheets := slices.DeleteFunc(slices.Clone(b.Sheets), func(s *sheetEntry) bool {
		return s.part == "" || (s.State != "" && s.State != "visible")
	})
	if len(sheets) > 1 {
		sheets = slices.DeleteFunc(sheets, b.isEmpty)
	}
	switch len(sheets) {
	case 0:
		return nil, flaw.New("its sheets are "+list(sheetNames(b.Sheets)),
			"the workbook has no visible sheet with data")
	case 1:
		return sheets[0], nil
	}
	example := flaw.Shorten(filepath.Base(b.name) + "#" + sheets[0].Name)
	return nil, flaw.New("add one of them to the file's name, as in "+example,
		"the workbook has several sheets with data: %s", list(sheetNames(sheets)))
}

// isEmpty reports whether a sheet can be read, and has neither a value nor a formula.
func (b *book) isEmpty(sheet *sheetEntry) bool {
	found := false
	f := b.unpack(sheet.part, maxUnpacked, func(d *xml.Decoder) error {
		return eachElement(d, func(e xml.StartElement) (bool, error) {
			if found = slices.Contains([]string{"v", "is", "f"}, e.Name.Local); found {
				return false, errEnough
			}
			return false, nil
		})
	})
	return f == nil && !found
}
