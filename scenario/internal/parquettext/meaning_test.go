package parquettext

import (
	"bytes"
	"encoding/base64"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func sample(t testing.TB, name string) *file {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("../../testdata/parquet/frames", name))
	if err != nil {
		t.Fatal(err)
	}
	opened, f := openFile(io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))))
	if f != nil {
		t.Fatal(f)
	}
	return opened
}

func metadataOf(f *file) (arrow []byte, pandas string) {
	for _, entry := range f.metadata {
		if entry.Key == "pandas" {
			pandas = entry.Value
		} else {
			arrow, _ = base64.StdEncoding.DecodeString(entry.Value)
		}
	}
	return arrow, pandas
}

// checkMetadata checks that a file keeps its rows, whatever its metadata says.
func checkMetadata(t *testing.T, f file, arrow []byte, pandas string) {
	f.metadata = []keyValue{{"ARROW:schema", base64.StdEncoding.EncodeToString(arrow)}, {"pandas", pandas}}
	f.describe()
	text, flaw := (&Table{Columns: f.columns, only: &f, limit: 1 << 30}).Text()
	if flaw == nil && strings.Count(text, "\n") <= int(f.rows) {
		t.Errorf("rows are missing from %q", text)
	}
}

func FuzzMetadata(f *testing.F) {
	plain := sample(f, "pyarrow.parquet")
	for _, name := range []string{"pyarrow", "fastparquet", "polars", "labelled"} {
		arrow, pandas := metadataOf(sample(f, name+".parquet"))
		f.Add(arrow, pandas)
	}
	f.Fuzz(func(t *testing.T, arrow []byte, pandas string) { checkMetadata(t, *plain, arrow, pandas) })
}

func TestDamagedArrowSchemaNeverPanics(t *testing.T) {
	plain := sample(t, "polars.parquet")
	arrow, _ := metadataOf(plain)
	for i := range arrow {
		checkMetadata(t, *plain, arrow[:i], "{}")
		for _, b := range []byte{0, 0x7f, 0xff} {
			damaged := slices.Clone(arrow)
			damaged[i] = b
			checkMetadata(t, *plain, damaged, "{}")
		}
	}
}

func TestLimitHoldsForTheSumOfTheParts(t *testing.T) {
	data, _ := io.ReadAll(sample(t, "polars.parquet").data)
	dir := t.TempDir()
	textOf := func(part string, limit int64) (string, string) {
		if err := os.WriteFile(filepath.Join(dir, part), data, 0o644); err != nil {
			t.Fatal(err)
		}
		d, f := OpenDirectory(dir)
		if f != nil {
			t.Fatal(f)
		}
		table, f := Open(io.NewSectionReader(d, 0, d.Size()), limit)
		if f != nil {
			t.Fatal(f)
		}
		text, f := table.Text()
		if f != nil {
			return "", f.Text
		}
		return text, ""
	}
	const limit = 2000
	if text, refusal := textOf("a", limit); text == "" {
		t.Fatal(refusal)
	}
	refusal := ""
	for _, part := range strings.Fields("b c d e f g") {
		_, refusal = textOf(part, limit)
	}
	if !strings.Contains(refusal, "larger than") {
		t.Errorf("got %q", refusal)
	}
}
