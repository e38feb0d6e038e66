package workbook

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
)

// This file makes a copy of a workbook without the sheets that were not read. The copy gets only
// the parts that Read needs, since others, such as the cache of a pivot table, repeat other sheets.

// Trim returns a workbook in which each choice has the same cells as in data, and which has no
// other sheet. It returns nil if the choices leave out no sheet that has data.
func Trim(data []byte, choices []string) ([]byte, *flaw.Flaw) {
	b, f := open(io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))))
	if f != nil {
		return nil, f
	}
	chosen := map[*sheetEntry]bool{}
	for _, choice := range choices {
		b.left = maxUnpacked
		if sheet, _, f := b.choose(choice); f == nil { // a choice that fails has read nothing
			chosen[sheet] = true
		}
	}
	isLeftOut := func(s *sheetEntry) bool { return !chosen[s] && (s.part == "" || !b.isEmpty(s)) }
	if !slices.ContainsFunc(b.Sheets, isLeftOut) {
		return nil, nil
	}
	t := &trimmer{book: b, usedTexts: map[int]bool{}}
	t.zip = zip.NewWriter(&t.out)
	if err := errors.Join(t.zip.SetComment(commentFor(data)), t.writeBook(chosen, choices)); err != nil {
		return nil, damaged(err)
	}
	return seal(t.out.Bytes()), nil
}

// trimmer writes the copy of a book.
type trimmer struct {
	*book
	out bytes.Buffer
	zip *zip.Writer
	// types holds the XML that gives the type of each part of the copy.
	types strings.Builder
	// usedTexts holds the indexes of the shared texts that the copied cells have.
	usedTexts map[int]bool
	// tables is the number of Excel tables in the copy.
	tables int
}

const (
	schemas       = "http://schemas.openxmlformats.org/"
	relationTypes = schemas + "officeDocument/2006/relationships"
)

func (t *trimmer) writeBook(chosen map[*sheetEntry]bool, choices []string) error {
	var related []relation
	var sheets strings.Builder
	for _, sheet := range t.Sheets {
		if !chosen[sheet] || sheet.part == "" {
			continue
		}
		n := len(related) + 1
		r := relation{fmt.Sprint("sheet", n), "worksheet", fmt.Sprintf("worksheets/sheet%d.xml", n)}
		if err := t.writeSheet(sheet, r.Target); err != nil {
			return err
		}
		related = append(related, r)
		fmt.Fprintf(&sheets, `<sheet sheetId="%d" r:id="%s"%s/>`, n, r.ID,
			attributes("name", strings.ReplaceAll(sheet.Name, "_x", "_x005F_x"), "state", sheet.State))
	}
	for _, kind := range []string{"styles", "sharedStrings"} {
		part := target(t.related, kind)
		if t.parts[part] == nil {
			continue
		}
		data, err := t.content(part)
		if err == nil && kind == "sharedStrings" {
			data, err = t.withoutUnusedTexts(data)
		}
		if err := errors.Join(err, t.write("xl/"+kind+".xml", kind, data)); err != nil {
			return err
		}
		related = append(related, relation{kind, kind, kind + ".xml"})
	}
	return errors.Join(
		t.write("xl/workbook.xml", "sheet.main", t.indexOf(sheets.String(), choices)),
		t.writeRelations("xl/_rels/workbook.xml.rels", related),
		t.writeRelations("_rels/.rels", []relation{{"book", "officeDocument", "xl/workbook.xml"}}),
		t.write("[Content_Types].xml", "", fmt.Appendf(nil, `<Types xmlns="%spackage/2006/content-types">`+
			`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>`+
			`%s</Types>`, schemas, t.types.String())),
		t.zip.Close())
}

// indexOf returns the main part, with the XML of its sheets and with the names among the choices.
func (t *trimmer) indexOf(sheets string, choices []string) []byte {
	var names string
	for _, n := range t.Names {
		if slices.ContainsFunc(choices, func(choice string) bool { return sameName(n.Name, choice) }) {
			names += fmt.Sprintf("<definedName%s>%s</definedName>", attributes("name", n.Name), escaped(n.Refers))
		}
	}
	if names != "" {
		names = "<definedNames>" + names + "</definedNames>"
	}
	c := t.Calculation
	return fmt.Appendf(nil, `<workbook xmlns="%sspreadsheetml/2006/main" xmlns:r="%s">`+
		`<workbookPr%s/><sheets>%s</sheets>%s<calcPr%s/></workbook>`,
		schemas, relationTypes, attributes("date1904", t.Properties.Date1904), sheets, names,
		attributes("fullCalcOnLoad", c.OnLoad, "calcMode", c.Mode, "calcOnSave", c.OnSave, "calcCompleted", c.Completed))
}

// writeSheet copies the cells and the Excel tables of a sheet.
func (t *trimmer) writeSheet(sheet *sheetEntry, name string) error {
	data, err := t.content(sheet.part)
	if err != nil {
		return err
	}
	needed := []string{"dimension", "sheetFormatPr", "cols", "sheetData", "sheetCalcPr", "mergeCells", "tableParts"}
	data, err = editChildren(data, func(name string, child []byte) []byte {
		if slices.Contains(needed, name) {
			return child
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := errors.Join(t.noteTexts(data), t.write("xl/"+name, "worksheet", data)); err != nil {
		return err
	}
	related, f := t.relationsOf(sheet.part)
	if f != nil {
		return errors.New(f.Text)
	}
	var tables []relation
	for _, r := range related {
		if !r.is("table") {
			continue
		}
		t.tables++
		table := fmt.Sprintf("tables/table%d.xml", t.tables)
		data, err := t.content(r.Target)
		if err := errors.Join(err, t.write("xl/"+table, "table", data)); err != nil {
			return err
		}
		tables = append(tables, relation{r.ID, "table", "../" + table})
	}
	return t.writeRelations("xl/"+strings.Replace(name, "/", "/_rels/", 1)+".rels", tables)
}

// noteTexts adds the shared texts of a sheet's cells to usedTexts.
func (t *trimmer) noteTexts(sheet []byte) error {
	var c content
	d := xml.NewDecoder(bytes.NewReader(sheet))
	return eachElement(d, func(e xml.StartElement) (bool, error) {
		if e.Name.Local != "c" || attribute(e, "t") != "s" {
			return false, nil
		}
		err := c.read(d)
		if i, err := strconv.Atoi(strings.TrimSpace(string(c.value))); err == nil {
			t.usedTexts[i] = true
		}
		return true, err
	})
}

// withoutUnusedTexts empties the shared texts of other sheets, so that the rest keep their indexes.
func (t *trimmer) withoutUnusedTexts(texts []byte) ([]byte, error) {
	i := -1
	return editChildren(texts, func(name string, child []byte) []byte {
		if name != "si" {
			return nil
		}
		if i++; t.usedTexts[i] {
			return child
		}
		return []byte("<si><t/></si>")
	})
}

// editChildren returns an XML document in which edit has replaced each child of the root.
func editChildren(document []byte, edit func(name string, child []byte) []byte) (edited []byte, _ error) {
	d := xml.NewDecoder(bytes.NewReader(document))
	var copied int64
	for inRoot := false; ; {
		start := d.InputOffset()
		token, err := d.Token()
		if err != nil {
			return nil, unexpectedEnd(err)
		}
		switch e := token.(type) {
		case xml.EndElement:
			return append(edited, document[copied:]...), nil
		case xml.StartElement:
			if !inRoot {
				inRoot = true
				continue
			}
			if err := d.Skip(); err != nil {
				return nil, err
			}
			edited = append(edited, document[copied:start]...)
			copied = d.InputOffset()
			edited = append(edited, edit(e.Name.Local, document[start:copied])...)
		}
	}
}

// content unpacks a part.
func (t *trimmer) content(part string) ([]byte, error) {
	file := t.parts[part]
	if file == nil || file.UncompressedSize64 > maxUnpacked {
		return nil, errors.New("its part " + part + " is missing or too large")
	}
	r, err := file.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}

// write adds a part to the copy. kind is empty for a part that needs no type.
func (t *trimmer) write(name, kind string, data []byte) error {
	if kind != "" {
		fmt.Fprintf(&t.types, `<Override PartName="/%s" `+
			`ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.%s+xml"/>`, name, kind)
	}
	w, err := t.zip.Create(name)
	if err == nil {
		_, err = w.Write(data)
	}
	return err
}

// writeRelations adds a list of relations, whose types are only the last word of a type.
func (t *trimmer) writeRelations(name string, related []relation) error {
	list := fmt.Appendf(nil, `<Relationships xmlns="%spackage/2006/relationships">`, schemas)
	for _, r := range related {
		list = fmt.Appendf(list, "<Relationship%s/>",
			attributes("Id", r.ID, "Type", relationTypes+"/"+r.Type, "Target", r.Target))
	}
	return t.write(name, "", append(list, "</Relationships>"...))
}

// attributes returns the XML of names and values in turn. It leaves out empty values.
func attributes(namesAndValues ...string) (text string) {
	for pair := range slices.Chunk(namesAndValues, 2) {
		if pair[1] != "" {
			text += fmt.Sprintf(` %s="%s"`, pair[0], escaped(pair[1]))
		}
	}
	return text
}

func escaped(text string) string {
	var out strings.Builder
	_ = xml.EscapeText(&out, []byte(text)) // a Builder never fails
	return out.String()
}
