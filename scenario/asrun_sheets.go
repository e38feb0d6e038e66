package scenario

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// Results are handed on, so their copy of a workbook has only the sheets that were read. So has the
// bundle of a sweep, which its ledger holds.

// sheetChoices holds, by the name of a workbook, the sorted texts after # with which it was read.
type sheetChoices map[string][]string

// wholeWorkbook is the choice of a model that takes the file itself. No sheet can have this name.
const wholeWorkbook = "*"

// noteChoice notes what is read of a file, if the source keeps its files and that is a workbook.
func noteChoice(files source, file, choice string) {
	k, keeps := files.(*keepingSource)
	if !keeps || !filetype.Workbook.Has(strings.ToLower(file)) {
		return
	}
	if k.sheets == nil {
		k.sheets = sheetChoices{}
	}
	if i, found := slices.BinarySearch(k.sheets[file], choice); !found {
		k.sheets[file] = slices.Insert(k.sheets[file], i, choice)
	}
}

// trim returns a file without the sheets that were not read, or nil if it has none.
func (c sheetChoices) trim(name string, data []byte) ([]byte, error) {
	if len(c[name]) == 0 || slices.Contains(c[name], wholeWorkbook) || !workbook.Is(name, inMemory(data)) {
		return nil, nil
	}
	trimmed, f := workbook.Trim(data, c[name])
	if f != nil {
		return nil, fmt.Errorf("%s: %s; %s", name, f.Text, f.Help)
	}
	return trimmed, nil
}

// dropUnreadSheets trims the workbooks that have been kept.
func (k *keepingSource) dropUnreadSheets() error {
	for _, name := range slices.Sorted(maps.Keys(k.sheets)) {
		trimmed, err := k.sheets.trim(name, k.kept[name])
		if err != nil {
			return err
		}
		if trimmed != nil {
			k.kept[name] = trimmed
		}
	}
	return nil
}

// withoutUnreadSheets returns an input, or in its place a workbook with fewer sheets.
func (a *AsRun) withoutUnreadSheets(in asRunInput) (asRunInput, error) {
	data := in.data
	if in.large != nil && len(a.sheets[in.Name]) > 0 {
		var whole bytes.Buffer
		if err := in.large.Copy(&whole, a.options.Tables); err != nil {
			return in, err
		}
		data = whole.Bytes()
	}
	trimmed, err := a.sheets.trim(in.Name, data)
	if trimmed == nil {
		return in, err
	}
	return asRunInput{Name: in.Name, Copy: in.Copy, Bytes: int64(len(trimmed)), SHA256: stored.Hash(trimmed), data: trimmed}, nil
}

// sourceHash returns the SHA-256 of the user's file, of which the input may have only some sheets.
func (in asRunInput) sourceHash() string {
	if in.large != nil || !filetype.Workbook.Has(strings.ToLower(in.Name)) {
		return in.SHA256
	}
	sum := workbook.Sum(in.data)
	return hex.EncodeToString(sum[:])
}

// followWorkbooks takes the whole workbooks of a stored run in place of their trimmed copies. The id
// of a sweep depends on the bytes of its table of inputs, and earlier releases have trimmed nothing.
func (u *bundleSource) followWorkbooks(run *bundleSource) {
	for name := range u.index.Sheets {
		if whole, ok := run.files[name]; ok && sha256.Sum256(whole) == workbook.Sum(u.files[name]) {
			u.files[name] = whole
		}
	}
}
