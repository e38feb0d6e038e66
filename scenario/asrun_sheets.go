package scenario

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/filetype"
	"github.com/simnode/simnode/scenario/internal/workbook"
	"github.com/simnode/simnode/stored"
)

// Results are handed on, so their copy of a workbook has only the sheets that the run has read.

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

// withoutUnreadSheets returns an input, or in its place a workbook with fewer sheets.
func (a *AsRun) withoutUnreadSheets(in asRunInput) (asRunInput, error) {
	choices := a.sheets[in.Name]
	if len(choices) == 0 || slices.Contains(choices, wholeWorkbook) {
		return in, nil
	}
	data := in.data
	if in.large != nil {
		var whole bytes.Buffer
		if err := in.large.Copy(&whole, a.options.Tables); err != nil {
			return in, err
		}
		data = whole.Bytes()
	}
	if !workbook.Is(in.Name, inMemory(data)) {
		return in, nil
	}
	trimmed, f := workbook.Trim(data, choices)
	if f != nil {
		return in, fmt.Errorf("%s: %s; %s", a.shown(in.Name), f.Text, f.Help)
	}
	if trimmed == nil {
		return in, nil
	}
	return asRunInput{Name: in.Name, Copy: in.Copy, Bytes: int64(len(trimmed)), SHA256: stored.Hash(trimmed),
		data: trimmed, trimmedFrom: in.SHA256}, nil
}
