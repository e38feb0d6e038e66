package server

import (
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
)

func TestProgressAndSummarySayThatTheArchiveFails(t *testing.T) {
	t.Parallel()
	where := filepath.Join(t.TempDir(), "file")
	nodes := testCluster(t, 2, func(c *Config) { c.Archive = where })
	writeFile(t, where, "no directory")
	c := client(t, nodes[0])
	job := submit(t, c, file(t, slowly), slower(4000))
	for _, n := range nodes {
		updates, err := backend{n}.Watch(t.Context(), job)
		if err != nil {
			t.Fatal(err)
		}
		var trouble string
		eventually(t, "trouble in the progress", func() bool {
			trouble = (<-updates).CheckpointTrouble
			return strings.Contains(trouble, where)
		})
		wantParts(t, trouble, "checkpoints are not stored", "can be written")
	}
	runToEnd(t, c, job)
	s := fetch(t, c, job).summary
	wantParts(t, s.Unarchived, "the newest checkpoints are not stored", where)
	if len(s.Warnings) > 0 {
		t.Errorf("missing checkpoints change no result, but the warnings are %q", s.Warnings)
	}
}

func TestALastingTroubleIsLoggedOnceAndRemembered(t *testing.T) {
	var log strings.Builder
	e := &executor{executorHost: executorHost{log: slog.New(slog.NewTextHandler(&log, nil))}}
	a := &archiver{e: e, ctx: t.Context(), job: new(control.Job)}
	for _, name := range []string{"1.tmp", "2.tmp", "3.tmp"} {
		a.note(&fs.PathError{Op: "open", Path: name, Err: syscall.EROFS})
	}
	if n := strings.Count(log.String(), "cannot copy"); n != 1 || !a.isFailing() {
		t.Errorf("the log has the trouble %d times, want once:\n%s", n, log.String())
	}
	a.note(nil)
	if text := a.unarchived(); text != "" || a.isFailing() {
		t.Errorf("after a recovery, the summary says %q", text)
	}
	a.job.Spec.Checkpoints.KeepEvery = 1
	wantParts(t, a.unarchived(), "checkpoints to keep may be missing", "1.tmp")
}

func TestARankSaysWhyItCannotWriteTheResults(t *testing.T) {
	r := newRanked(t)
	r.options.Out = filepath.Join(t.TempDir(), "out")
	r.start("a", 1)
	r.running("a")
	if err := os.RemoveAll(r.options.Out); err != nil {
		t.Fatal(err)
	}
	writeFile(t, r.options.Out, "no directory")
	r.release()
	eventually(t, "the reason in the progress", func() bool {
		said := r.ranks["a"].said.Load()
		return said != nil && strings.Contains(*said, "writing the results")
	})
	removeFile(t, r.options.Out)
	r.finished("a")
}
