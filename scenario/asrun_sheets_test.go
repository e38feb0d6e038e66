package scenario

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"io"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// unpacked returns the content of all entries of a zip file, and of the zip files in it.
func unpacked(t *testing.T, data []byte) (text string) {
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return string(data)
	}
	for _, entry := range z.File {
		r, err := entry.Open()
		if err != nil {
			t.Fatal(err)
		}
		content, _ := io.ReadAll(r)
		text += unpacked(t, content)
	}
	return text
}

func TestResultsHoldOnlyTheSheetsThatWereRead(t *testing.T) {
	for _, table := range []string{"openpyxl.xlsx#My airports", "libreoffice.xlsx#Two!A:D", "libreoffice.xlsx#Others"} {
		files := workbooks(t)
		files["s.yaml"] = withAirports(table)
		path := filepath.Join(writeFiles(t, files), "s.yaml")
		o := Options{Models: testModels()}
		want, loaded := mustLoadAsRun(t, path, o)
		packed, err := BundleAsRun(mustPack(t, path, o).Data, o)
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range []*AsRun{loaded, packed} {
			written, _ := writeAsRun(t, a)
			copied := unpacked(t, bytesOf(t, filepath.Dir(written), asrun.Inputs))
			for _, unread := range []string{"Faults", "checked in May", "anna", "radars"} {
				if strings.Contains(copied, unread) {
					t.Errorf("%s: the copy has %q", table, unread)
				}
			}
			if got, _ := mustLoadAsRun(t, written, o); got.Hash != want.Hash {
				t.Errorf("%s: the copy gives another scenario", table)
			}
		}
	}
}

func TestATrimmedWorkbookReadsAsTheWholeOne(t *testing.T) {
	choices := []string{"", "Typed", "My airports", "'My airports'!$B$3:$E$5", "Two!A1:D3", "Others", "Formulas", "Faults",
		"Filtered", "Minutes", "Inputs", "Points", "Lists"}
	compared := 0
	for name, whole := range workbooks(t) {
		for i, first := range choices {
			both := []string{first, choices[(i+5)%len(choices)]}
			trimmed, f := workbook.Trim([]byte(whole), both)
			if f != nil {
				t.Fatalf("%s, %q: %v", name, both, f)
			}
			for _, choice := range both {
				want, f := workbook.Read(name+"#"+choice, inMemory([]byte(whole)))
				if f != nil || trimmed == nil {
					continue
				}
				compared++
				if got, f := workbook.Read(name+"#"+choice, inMemory(trimmed)); !reflect.DeepEqual(got, want) {
					t.Errorf("%s#%s: %v\n got %+v\nwant %+v", name, choice, f, got, want)
				}
				edited := bytes.Clone(trimmed)
				edited[len(edited)/2]++
				if sum := sha256.Sum256([]byte(whole)); workbook.Sum(trimmed) != sum || workbook.Sum(edited) == sum ||
					workbook.Size(trimmed) != int64(len(whole)) {
					t.Errorf("%s, %q: only the unedited copy may stand for the whole workbook", name, both)
				}
				if again, f := workbook.Trim(trimmed, both); again != nil || f != nil {
					t.Errorf("%s, %q: a second trim changes the workbook: %v", name, both, f)
				}
			}
		}
	}
	if compared < 40 {
		t.Errorf("only %d sheets were compared", compared)
	}
}
