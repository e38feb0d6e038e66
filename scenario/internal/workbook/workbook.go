// Package workbook reads one sheet of an Excel workbook (Office Open XML), as the text that a
// table in CSV would have. It calculates nothing: a formula has the value that was stored with it.
package workbook

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"path"
	"strings"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/formats/flaw"
)

const (
	// maxUnpacked limits the bytes of all the XML that is read for one table.
	maxUnpacked = csvtext.MaxTable
	// maxDescription limits the bytes of a part that holds no cells, such as the styles.
	maxDescription = 32 << 20
	// maxItems limits the cells, the texts and the merged ranges. Spreadsheets reach maxUnpacked
	// first, since they write more than the least XML.
	maxItems = 10_000_000
)

// The first bytes of a zip archive, and of the container of older and of encrypted workbooks.
const (
	zipMagic      = "PK\x03\x04"
	compoundMagic = "\xd0\xcf\x11\xe0"
)

const saveHelp = "save it as an Excel workbook (.xlsx), or export it as CSV"

// Is reports whether a file is one for Read, which includes the kinds of workbooks that Read
// refuses. name may choose a sheet.
func Is(name string, file *io.SectionReader) bool {
	name, _ = filetype.CutSheet(name)
	start := magic(file)
	return filetype.Workbook.Has(strings.ToLower(name)) &&
		(start == zipMagic || start == compoundMagic)
}

func magic(file *io.SectionReader) string {
	start := make([]byte, len(zipMagic))
	n, _ := file.ReadAt(start, 0) // The reader of the content reports an error.
	return string(start[:n])
}

// Read returns the cells that name chooses in a file. The name is FILE, FILE#Sheet,
// FILE#Sheet!A3:H40, or FILE#Name for a named range or an Excel table.
func Read(name string, file *io.SectionReader) (*Sheet, *flaw.Flaw) {
	b, f := open(file)
	if f != nil {
		return nil, f
	}
	var choice string
	b.name, choice = filetype.CutSheet(name)
	sheet, chosen, f := b.choose(choice)
	if f != nil {
		return nil, f
	}
	return b.readSheet(sheet, chosen)
}

// book is an open workbook.
type book struct {
	// name is the file's name in messages.
	name string
	// parts holds the files of the archive by partName.
	parts map[string]*zip.File
	// left is the number of bytes that may still be unpacked.
	left int64
	// isTrimmed is set for a copy that Trim has made.
	isTrimmed bool
	// related holds the parts that the index refers to.
	related []relation
	index
}

// index is the main part of a workbook.
type index struct {
	Properties struct {
		Date1904 string `xml:"date1904,attr"`
	} `xml:"workbookPr"`
	Calculation struct {
		OnLoad    string `xml:"fullCalcOnLoad,attr"`
		Mode      string `xml:"calcMode,attr"`
		OnSave    string `xml:"calcOnSave,attr"`
		Completed string `xml:"calcCompleted,attr"`
	} `xml:"calcPr"`
	Sheets []*sheetEntry `xml:"sheets>sheet"`
	Names  []definedName `xml:"definedNames>definedName"`
}

// needsCalculation reports whether the workbook was saved without calculating its formulas.
func (x *index) needsCalculation() bool {
	c := x.Calculation
	return isTrue(c.OnLoad) || isFalse(c.Completed) || (c.Mode == "manual" && isFalse(c.OnSave))
}

type sheetEntry struct {
	Name     string `xml:"name,attr"`
	State    string `xml:"state,attr"`
	Relation string `xml:"id,attr"`
	// part is empty for a sheet without cells, such as a chart.
	part string
}

type relation struct {
	ID   string `xml:"Id,attr"`
	Type string `xml:"Type,attr"`
	// Target is the name of a part, once relationsOf has returned it.
	Target string `xml:"Target,attr"`
}

func (r relation) is(kind string) bool { return path.Base(r.Type) == kind }

func isTrue(attribute string) bool { return attribute == "1" || attribute == "true" }

func isFalse(attribute string) bool { return attribute == "0" || attribute == "false" }

// partName returns the one spelling of the name of a file in the archive.
func partName(name string) string {
	return path.Clean("/" + strings.ToLower(strings.ReplaceAll(name, `\`, "/")))
}

func open(file *io.SectionReader) (*book, *flaw.Flaw) {
	if magic(file) == compoundMagic {
		return nil, compoundFlaw(file)
	}
	archive, err := zip.NewReader(file, file.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // No part becomes a file.
		return nil, damaged(err)
	}
	b := &book{parts: map[string]*zip.File{}, left: maxUnpacked}
	b.isTrimmed = strings.HasPrefix(archive.Comment, commentStart)
	for _, part := range archive.File {
		b.parts[partName(part.Name)] = part
	}
	if b.parts["/content.xml"] != nil && b.parts["/mimetype"] != nil {
		return nil, flaw.New(saveHelp, "the file is an OpenDocument spreadsheet (.ods)")
	}
	return b, b.readIndex()
}

// compoundFlaw tells an encrypted workbook from one in the format of Excel 97.
func compoundFlaw(file *io.SectionReader) *flaw.Flaw {
	// The name of a stream, in UTF-16.
	encrypted := strings.Join(strings.Split("EncryptedPackage", ""), "\x00")
	data, _ := io.ReadAll(io.NewSectionReader(file, 0, maxDescription)) // Both are refused.
	if bytes.Contains(data, []byte(encrypted)) {
		return flaw.New("save a copy without a password", "the workbook is encrypted")
	}
	return flaw.New(saveHelp, "the file is a workbook in the format of Excel 97 (.xls)")
}

func (b *book) readIndex() *flaw.Flaw {
	top, f := b.relationsOf("/")
	if f != nil {
		return f
	}
	main := target(top, "officeDocument")
	if path.Ext(main) == ".bin" {
		return flaw.New(saveHelp, "the file is a binary workbook (.xlsb)")
	}
	if main != "" {
		f = b.decode(main, &b.index)
	}
	if f != nil {
		return f
	} else if len(b.Sheets) == 0 {
		return flaw.New(saveHelp, "the file is a zip archive, but not a workbook")
	}
	b.related, f = b.relationsOf(main)
	worksheets := map[string]string{}
	for _, r := range b.related {
		if r.is("worksheet") {
			worksheets[r.ID] = r.Target
		}
	}
	for _, sheet := range b.Sheets {
		sheet.Name = unescape(sheet.Name)
		sheet.part = worksheets[sheet.Relation]
	}
	return f
}

// relationsOf returns the parts that a part refers to.
func (b *book) relationsOf(part string) ([]relation, *flaw.Flaw) {
	dir, name := path.Split(part)
	list := path.Join(dir, "_rels", name+".rels")
	if b.parts[list] == nil {
		return nil, nil
	}
	var content struct {
		Relations []relation `xml:"Relationship"`
	}
	f := b.decode(list, &content)
	for i, r := range content.Relations {
		if !strings.HasPrefix(r.Target, "/") {
			r.Target = dir + r.Target
		}
		content.Relations[i].Target = partName(r.Target)
	}
	return content.Relations, f
}

// target returns the first part of a kind, or "".
func target(relations []relation, kind string) string {
	for _, r := range relations {
		if r.is(kind) {
			return r.Target
		}
	}
	return ""
}

// decode reads a part that holds no cells into a struct.
func (b *book) decode(part string, to any) *flaw.Flaw {
	return b.unpack(part, maxDescription, func(d *xml.Decoder) error { return d.Decode(to) })
}

// errEnough ends the reading of a part early.
var errEnough = errors.New("enough has been read")

// unpack passes a part to read. A part that is too large is refused before any of it is unpacked:
// package zip fails if there are more bytes than the archive declares.
func (b *book) unpack(part string, limit int64, read func(*xml.Decoder) error) *flaw.Flaw {
	file := b.parts[part]
	if file == nil {
		return damaged(errors.New("its part " + part + " is missing"))
	}
	if file.UncompressedSize64 > uint64(b.left) {
		return tooLarge()
	} else if file.UncompressedSize64 > uint64(limit) {
		return flaw.New("copy the table's values into a new workbook, or export it as CSV",
			"the workbook's part %s unpacks to more than %s", flaw.Quote(part), bytesize.MiB(limit))
	}
	content, err := file.Open()
	if err != nil {
		return damaged(err)
	}
	defer content.Close()
	counted := &io.LimitedReader{R: content, N: b.left + 1}
	err = read(xml.NewDecoder(counted))
	if err == nil {
		_, err = io.Copy(io.Discard, counted) // The checksum is compared at the end.
	}
	b.left = max(counted.N-1, 0)
	switch {
	case err == nil, err == errEnough:
		return nil
	case err == errTooMany:
		return flaw.New(largeHelp, "the workbook has more than %d cells", maxItems)
	}
	return damaged(err)
}

var errTooMany = errors.New("more than maxItems")

const largeHelp = "remove unused columns and rows, or export the sheet as CSV"

func tooLarge() *flaw.Flaw {
	return flaw.New(largeHelp, "the workbook unpacks to more than %s", bytesize.MiB(maxUnpacked))
}

func damaged(err error) *flaw.Flaw {
	return flaw.New("open it in a spreadsheet and save it again",
		"the workbook is damaged: %s", flaw.Shorten(strings.ToValidUTF8(err.Error(), "?")))
}
