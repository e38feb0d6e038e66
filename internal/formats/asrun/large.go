package asrun

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
)

// Inputs has each large table as an uncompressed entry. In a store that keeps the table for all
// its studies, and on the way to a client that has it, a gap takes its place: an empty entry whose
// comment identifies the table.

const gapComment = "left out: %d bytes with the SHA-256 %s"

// A Table identifies the content of an entry of Inputs.
type Table struct {
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// Input is a file that Scenario lists.
type Input struct {
	Table
	// Name is the name that the scenario uses, and Copy that of the entry.
	Name, Copy string
}

// listedInput matches what package scenario writes for each input.
var listedInput = regexp.MustCompile(
	`(?m)^    - name: (".*")\n      copy: (".*")\n      bytes: (\d+)\n      sha256: "([0-9a-f]{64})"$`)

// Listed returns the inputs that the text of an unedited Scenario lists.
func Listed(scenario []byte) (inputs []Input) {
	for _, m := range listedInput.FindAllSubmatch(scenario, -1) {
		in := Input{Table: Table{SHA256: string(m[4])}}
		in.Name, _ = strconv.Unquote(string(m[1]))
		in.Copy, _ = strconv.Unquote(string(m[2]))
		in.Bytes, _ = strconv.ParseInt(string(m[3]), 10, 64)
		inputs = append(inputs, in)
	}
	return inputs
}

// Gap returns the table that an entry stands for, if it is a gap.
func Gap(entry *zip.File) (t Table, ok bool) {
	_, err := fmt.Sscanf(entry.Comment, gapComment, &t.Bytes, &t.SHA256)
	return t, err == nil
}

// An Edit says what Rewrite does with large tables.
type Edit struct {
	// LeaveOut has the tables that become gaps or remain so, by the names of their entries.
	LeaveOut map[string]Table
	// Fill writes the table of any other gap. If it is nil, gaps remain.
	Fill func(Table, io.Writer) error
}

// Rewrite writes an edited copy of Inputs. Filling its gaps restores the bytes that it had.
func Rewrite(to io.Writer, from *zip.Reader, e Edit) error {
	z := zip.NewWriter(to)
	for _, entry := range from.File {
		if err := e.rewrite(z, entry); err != nil {
			return err
		}
	}
	return errors.Join(z.SetComment(from.Comment), z.Close())
}

func (e Edit) rewrite(z *zip.Writer, entry *zip.File) error {
	header := &zip.FileHeader{Name: entry.Name, Method: zip.Store, Modified: entry.Modified}
	if t, ok := e.LeaveOut[entry.Name]; ok && entry.Method == zip.Store {
		header.Comment = fmt.Sprintf(gapComment, t.Bytes, t.SHA256)
		_, err := z.CreateHeader(header)
		return err
	}
	if t, ok := Gap(entry); ok && e.Fill != nil {
		w, err := z.CreateHeader(header)
		if err != nil {
			return err
		}
		return e.Fill(t, w)
	}
	// The time may be followed by the entry's offset in a file of over 4 GiB, which changes.
	const timeField = 9
	moved := *entry
	moved.Extra = slices.Clip(entry.Extra[:min(len(entry.Extra), timeField)])
	return z.Copy(&moved)
}
