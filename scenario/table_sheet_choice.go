package scenario

import (
	"crypto/sha256"
	"errors"
	"io"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// This file lets the name of a file choose a sheet of a workbook. The files of a scenario are only
// whole ones, so a bundle holds a workbook once, however many of its sheets are read.

// fileOf returns a name without its choice of a sheet, unless a file has the whole name.
func fileOf(files source, name string) string {
	file, _ := filetype.CutSheet(name)
	if file == name {
		return name
	}
	if whole, missing := withoutKeeping(files).open(name); missing == nil {
		_ = whole.Close() // Nothing was written.
		return name
	}
	return file
}

// openChosen opens the file of a name that may choose a sheet.
func openChosen(files source, name string) (io.ReadCloser, *fault) {
	file := fileOf(files, name)
	noteChoice(files, file, strings.TrimPrefix(name[len(file):], "#"))
	return files.open(file)
}

// shownName is source.shown for a name that may choose a sheet.
func shownName(files source, name string) string {
	file := fileOf(files, name)
	return files.shown(file) + name[len(file):]
}

func (f *documentFiles) shownName(name string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return shownName(f.source, name)
}

// sheetOf returns what a name chooses in a workbook, or "".
func sheetOf(name string) string {
	_, choice := filetype.CutSheet(name)
	return choice
}

// onSheetOf returns the name of a file with the sheet that another name has, if any.
func onSheetOf(name, other string) string {
	if sheet := sheetOf(other); sheet != "" {
		file, _ := filetype.CutSheet(name)
		return file + "#" + sheet
	}
	return name
}

// sumOf returns the hash of what a name chooses in the data of its file.
func sumOf(name string, data []byte) [32]byte {
	sum := workbook.Sum(data)
	if choice := sheetOf(name); choice != "" && workbook.Is(name, inMemory(data)) {
		return sha256.Sum256(append(sum[:], choice...))
	}
	return sum
}

// parseSheet passes a sheet of a workbook as CSV to a reader that is no tableReader.
// Its warnings about the key at path go to a list.
func parseSheet[T any](shown string, data []byte, parse func([]byte) (T, error), path string, to *problemList) (T, *fault) {
	var value T
	sheet, f := workbook.Read(shown, inMemory(data))
	if f != nil {
		return value, faultf(f.Help, "%s: %s", shown, f.Text)
	}
	value, err := parse(sheet.CSV())
	if cell, ok := errors.AsType[*csvtext.CellError](err); ok {
		at := workbook.Position(sheet.Name, cell.Line, sheet.Column(cell.Index))
		return value, faultf(cell.Flaw.Help, "%s: %s", at, cell.Flaw.Text)
	} else if err != nil {
		return value, faultf("", "%s: %s", sheet.Name, shorten(err.Error()))
	}
	warnOfWholeSheet(sheet, path, to)
	return value, nil
}

// fileData returns the data of a file parameter, which is CSV if its name chooses a sheet.
func (b *binder) fileData(path, name string, data []byte) ([]byte, *fault) {
	if sheetOf(name) == "" || !workbook.Is(name, inMemory(data)) {
		noteChoice(b.files, name, wholeWorkbook)
		return data, nil
	}
	asItIs := func(csv []byte) ([]byte, error) { return csv, nil }
	return parseSheet(shownName(b.files, name), data, asItIs, path, &b.problemList)
}
