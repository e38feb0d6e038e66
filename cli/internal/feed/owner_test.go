package feed

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyItsOwnRunContinuesAFileOfRows(t *testing.T) {
	dir := t.TempDir()
	rows := filepath.Join(dir, "rows.csv")
	stopped := ownership{rows: rows, state: filepath.Join(dir, "d", "feeds", "emit.1")}
	trial := ownership{rows: rows}
	if err := os.WriteFile(rows, []byte("row\n0\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	for i, step := range []struct {
		writer                ownership
		isOver                bool
		mayResume, mayBeTried bool
	}{{stopped, false, true, false}, {stopped, true, true, true}, {trial, false, false, true}} {
		if err := step.writer.take(step.isOver); err != nil {
			t.Fatal(err)
		}
		resume, try := stopped.check(true), trial.check(false)
		if (resume == nil) != step.mayResume || (try == nil) != step.mayBeTried {
			t.Errorf("after step %d, a resume gets %v, and a trial %v", i, resume, try)
		}
	}
}
