package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
)

func TestRunsAsCSVEqualATableWrittenAsCSV(t *testing.T) {
	dir := t.TempDir()
	columns := []record.Column{{Name: "z", Like: 0}, {Name: "x", Like: 0.0}, {Name: "ok", Like: false}, {Name: "error", Like: ""}}
	for _, name := range []string{"runs.parquet", "want.csv"} {
		table, err := record.NewTable(dir, name, columns)
		if err != nil {
			t.Fatal(err)
		}
		for i := 0; i < 600 && err == nil; i++ {
			row := []any{-i, float64(i) / 7, i%2 == 0, strings.Repeat("=\"\n", i%3)}
			row[i%4] = nil
			err = table.Write(row)
		}
		if err := table.Close(err); err != nil {
			t.Fatal(err)
		}
	}
	if err := copyAsCSV(filepath.Join(dir, "runs.parquet"), filepath.Join(dir, "got.csv")); err != nil {
		t.Fatal(err)
	}
	if got, want := read(t, filepath.Join(dir, "got.csv")), read(t, filepath.Join(dir, "want.csv")); got != want {
		t.Errorf("got\n%.300s\nwant\n%.300s", got, want)
	}
}

func TestRunsAsCSVAreRefusedBeforeTheSweep(t *testing.T) {
	file, out := probeFile(t, "")
	for want, flags := range map[string][]string{
		"must end in .csv":     {"--runs-csv", out + ".txt"},
		"create its directory": {"--runs-csv", filepath.Join(out, "missing", "runs.csv")},
		"needs a whole sweep":  {"--runs-csv", out + ".csv", "--only", "0:0"},
		"sweep's own files":    {"--runs-csv", filepath.Join(filepath.Dir(file), "points.csv"), "--out", filepath.Dir(file)},
	} {
		r := simnode(t.Context(), append([]string{"sweep", file, "--out", out}, flags...)...)
		if r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%v: exit code %d, %s", flags, r.code, r.stderr)
		}
	}
}
