package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/summary"
)

// A file size limit simulates the full disk.
func TestFullDiskKeepsTheRowsOfNodes(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	file, out := probeFile(t, "end: 10000 d\nrecord: {level: raw, formats: [csv, parquet]}\n")
	cmd, _, stderr := process(t, filepath.Dir(file), nil, "run", file, "--nodes", "2", "--out", out, "--no-progress")
	cmd.Path = "/bin/sh"
	cmd.Args = append([]string{"sh", "-c", `ulimit -f 2000 && exec "$@"`, "sh"}, cmd.Args...)
	if code := exitCode(cmd.Run()); code != Failed || !strings.Contains(stderr.String(), "so far are in "+out) {
		t.Fatalf("exit %d: %s", code, stderr)
	}
	if rows := read2(t, filepath.Join(out, "events.csv.partial")); len(rows) < 1e5 || !strings.HasSuffix(rows, "\n") {
		t.Errorf("%d bytes are kept, or the last row is torn", len(rows))
	}
	if !strings.HasSuffix(read2(t, filepath.Join(out, "events.parquet.partial")), "PAR1") {
		t.Error("the Parquet file has no footer")
	}
}

func TestNoRoomForTheReportKeepsTheSummary(t *testing.T) {
	file, _ := probeFile(t, "")
	out := t.TempDir()
	putFile(t, out, written.Record, "")
	if err := os.Symlink("/dev/full", filepath.Join(out, summary.Page+partialEnd)); err != nil {
		t.Fatal(err)
	}
	if r := simnode(t.Context(), "run", file, "--out", out); r.code != Failed || !strings.Contains(r.stderr, summary.Page) {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	if s := read2(t, filepath.Join(out, summary.File)); !strings.Contains(s, `"answer": 42`) || strings.Contains(s, summary.Page) {
		t.Errorf("the summary lacks the results or names the missing report: %s", s)
	}
}
