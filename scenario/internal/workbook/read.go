package workbook

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/textfile"
)

// This file reads the XML of a sheet and of the texts that its cells share. It uses raw tokens,
// which are faster and keep no stack of open elements.

// eachElement passes the start of each element to read, which reports whether it has consumed the
// rest of the element.
func eachElement(d *xml.Decoder, read func(xml.StartElement) (consumed bool, _ error)) error {
	for depth := 0; ; {
		token, err := d.RawToken()
		switch e := token.(type) {
		case xml.StartElement:
			var consumed bool
			if consumed, err = read(e); !consumed {
				depth++
			}
		case xml.EndElement:
			if depth--; depth == 0 {
				return nil
			}
		}
		if err != nil {
			return unexpectedEnd(err)
		}
	}
}

func unexpectedEnd(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// content is what the element of a cell or of a shared text holds.
type content struct {
	value, text          []byte
	hasValue, hasFormula bool
	formula              formula
}

// read consumes the rest of an element. It joins the runs of a formatted text, and leaves out its
// pronunciation.
func (c *content) read(d *xml.Decoder) error {
	*c = content{value: c.value[:0], text: c.text[:0], formula: formula{text: c.formula.text[:0]}}
	inner, phonetic := "", false
	for depth := 1; depth > 0; {
		token, err := d.RawToken()
		if err != nil {
			return unexpectedEnd(err)
		}
		switch e := token.(type) {
		case xml.StartElement:
			depth++
			inner = e.Name.Local
			phonetic = phonetic || inner == "rPh"
			c.hasValue = c.hasValue || inner == "v"
			if inner == "f" {
				c.hasFormula = true
				c.formula.group = attribute(e, "si")
				c.formula.cells = attribute(e, "ref")
			}
		case xml.EndElement:
			depth--
			inner = ""
			phonetic = phonetic && e.Name.Local != "rPh"
		case xml.CharData:
			if inner == "v" {
				c.value = append(c.value, e...)
			} else if inner == "f" {
				c.formula.text = append(c.formula.text, e...)
			} else if inner == "t" && !phonetic {
				c.text = append(c.text, e...)
			}
		}
	}
	return nil
}

var escapedCharacter = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

// unescape replaces the escapes such as _x000D_, by which a workbook stores control characters.
func unescape(text string) string {
	if !strings.Contains(text, "_x") {
		return text
	}
	return escapedCharacter.ReplaceAllStringFunc(text, func(escape string) string {
		code, _ := strconv.ParseUint(escape[2:6], 16, 16) // The pattern has matched.
		return string(rune(code))
	})
}

// cellText returns a text as it is after an export as CSV, where outer spaces do not count.
func cellText(stored []byte) string {
	text := strings.ReplaceAll(unescape(string(stored)), "\r\n", "\n")
	return strings.TrimFunc(strings.ReplaceAll(text, "\r", "\n"), textfile.IsSpace)
}

func (b *book) sharedTexts() (texts []string, _ *flaw.Flaw) {
	part := target(b.related, "sharedStrings")
	if b.parts[part] == nil { // Some programs refer to the part even if they write none.
		return nil, nil
	}
	var c content
	f := b.unpack(part, maxUnpacked, func(d *xml.Decoder) error {
		return eachElement(d, func(e xml.StartElement) (bool, error) {
			if e.Name.Local != "si" {
				return false, nil
			} else if len(texts) == maxItems {
				return false, errTooMany
			}
			err := c.read(d)
			texts = append(texts, cellText(c.text))
			return true, err
		})
	})
	return texts, f
}

// sheetReader fills a Sheet.
type sheetReader struct {
	*book
	sheet   *Sheet
	area    Range
	texts   []string
	formats *formats
	// row and column are those of the latest cell.
	row, column int
	hiddenRow   bool
	content     content
	summaries   summaryFinder
	// outside counts the cells in the sheet's border.
	outside int
}

func (b *book) readSheet(entry *sheetEntry, chosen selection) (*Sheet, *flaw.Flaw) {
	if entry.part == "" {
		return nil, flaw.New("choose a sheet with cells", "the sheet %s is a chart or the like",
			flaw.Quote(entry.Name))
	}
	if part := b.parts[entry.part]; part != nil && part.UncompressedSize64 > uint64(b.left) {
		return nil, tooLarge() // before any time goes into its texts
	}
	area := chosen.Range
	r := &sheetReader{book: b, sheet: &Sheet{Name: b.name + "#" + entry.Name}, area: area}
	r.sheet.border.selection = chosen
	r.sheet.needsCalculation = b.needsCalculation()
	r.summaries = summaryFinder{latest: map[int]*summary{}, groups: map[string]Origin{}}
	var f *flaw.Flaw
	if r.formats, f = b.readFormats(); f != nil {
		return nil, f
	}
	if r.texts, f = b.sharedTexts(); f != nil {
		return nil, f
	}
	f = b.unpack(entry.part, maxUnpacked, func(d *xml.Decoder) error {
		return eachElement(d, func(e xml.StartElement) (bool, error) { return r.readElement(d, e) })
	})
	switch {
	case f != nil:
		return nil, f
	case len(r.sheet.cells) == 0 && area == wholeSheet():
		return nil, flaw.New("its sheets are "+list(sheetNames(b.Sheets)),
			"the workbook has no data in the sheet %s", flaw.Quote(entry.Name))
	case len(r.sheet.cells) == 0:
		return nil, flaw.New("correct the range", "the sheet %s has no data in %v",
			flaw.Quote(entry.Name), area)
	}
	return r.sheet, r.sheet.finish()
}

func (r *sheetReader) readElement(d *xml.Decoder, e xml.StartElement) (consumed bool, _ error) {
	s := r.sheet
	if len(s.cells)+len(s.merged) > maxItems {
		return false, errTooMany
	}
	switch e.Name.Local {
	case "row":
		return false, r.beginRow(e)
	case "c":
		return true, r.readCell(d, e)
	case "mergeCell":
		if merged, ok := parseRange(attribute(e, "ref")); ok {
			s.merged = append(s.merged, merged)
		}
	case "sheetCalcPr":
		s.needsCalculation = s.needsCalculation || isTrue(attribute(e, "fullCalcOnLoad"))
	}
	return false, nil
}

func (r *sheetReader) beginRow(e xml.StartElement) error {
	row := r.row + 1
	if number := attribute(e, "r"); number != "" {
		row, _ = strconv.Atoi(number) // An error gives a number that is refused.
	}
	if row <= r.row || row > maxRows {
		return fmt.Errorf("the row after row %d has an impossible number", r.row)
	}
	r.row, r.column = row, 0
	r.hiddenRow = isTrue(attribute(e, "hidden"))
	return nil
}

func (r *sheetReader) readCell(d *xml.Decoder, e xml.StartElement) error {
	row, column := r.row, r.column+1
	ok := true
	if name := attribute(e, "r"); name != "" {
		row, column, ok = parseCorner(name)
	}
	if !ok || row == 0 || row != r.row || column <= r.column || column > maxColumns {
		return fmt.Errorf("a cell of row %d is out of place", r.row)
	}
	r.column = column
	if err := r.content.read(d); err != nil {
		return err
	}
	return r.keepCell(e)
}

// keepCell adds the cell that has just been read to the sheet or to its border, if it belongs there.
func (r *sheetReader) keepCell(e xml.StartElement) error {
	s := r.sheet
	c := Cell{row: int32(r.row), column: int16(r.column)}
	isInside := r.area.has(r.row, r.column)
	if isInside || (r.outside < maxItems && s.border.wants(r.row, r.column)) {
		var err error
		c.Text, c.Kind, err = r.value(attribute(e, "t"), attribute(e, "s"))
		if err != nil && isInside {
			return fmt.Errorf("the cell %s %w", cellName(r.row, r.column), err)
		}
	}
	if r.content.hasFormula {
		c.Origin = r.summaries.originOf(&r.content.formula, r.row, r.column, s.cells, isInside && c.Text != "")
	}
	switch {
	case c.Text == "":
	case isInside:
		s.cells = append(s.cells, c)
		if r.hiddenRow {
			s.Hidden = append(s.Hidden, r.row)
			r.hiddenRow = false
		}
	default:
		s.border.add(c)
		r.outside++
	}
	return nil
}

var errorValue = regexp.MustCompile(`^#[A-Z0-9/_]{1,20}[!?]?$`)

// value returns the text of the cell that has just been read. typ and style are its attributes.
func (r *sheetReader) value(typ, style string) (string, Kind, error) {
	c := &r.content
	stored := strings.TrimSpace(string(c.value))
	// XlsxWriter stores 0 for every formula, and leaves the calculation to the next spreadsheet.
	isDummy := stored == "0" && isTrue(r.Calculation.OnLoad)
	isEmptyText := typ == "inlineStr" || (typ == "str" && c.hasValue)
	switch {
	case c.hasFormula && (isDummy || (stored == "" && !isEmptyText)):
		return "=(no stored value)", Uncalculated, nil
	case typ == "inlineStr":
		return cellText(c.text), Text, nil
	case stored == "":
		return "", Text, nil
	case typ == "str", typ == "d": // The latter is a date as ISO 8601 writes it.
		return cellText(c.value), Text, nil
	case typ == "s":
		i, err := strconv.Atoi(stored)
		if err != nil || i < 0 || i >= len(r.texts) {
			return "", Text, errors.New("refers to a text that is missing")
		}
		return r.texts[i], Text, nil
	case typ == "b" && isTrue(stored):
		return "TRUE", Value, nil
	case typ == "b":
		return "FALSE", Value, nil
	case typ == "e" && errorValue.MatchString(stored):
		return stored, Error, nil
	case typ == "e":
		return "#VALUE!", Error, nil
	}
	text, kind := r.formats.of(style).show(stored, c.hasFormula)
	return text, kind, nil
}
