package e2e

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
)

// storedThreeWays returns a directory with the entries run, archive and export. They hold a stopped
// run with recorded files, whose journal has rolled over since its first checkpoint.
func storedThreeWays(t *testing.T) (dir string) {
	dir = t.TempDir()
	o := twinIn(t, dir)
	o.Checkpoints = saved.Policy{Keep: 1, KeepEvery: 1, Archive: filepath.Join(dir, "archive")}
	stopAt(t, startWithSmallJournal(t, o), 3)
	again := session.Options{Models: o.Models, Data: o.Data}
	stopAt(t, startWithSmallJournal(t, again), 20)

	// A copy of the run directory must share no files with the original.
	d, err := saved.Inspect(t.Context(), o.Data, true, nil)
	check(t, err)
	d.Settings.Out, d.Settings.Policy.Archive = "results", ""
	check(t, os.Rename(o.Out, d.Out()))
	check(t, errors.Join(os.Remove(filepath.Join(d.Out(), ".lock")), os.Remove(o.File)))
	check(t, d.SaveSettings())
	check(t, d.Export(d.Store().Latest(), filepath.Join(dir, "export")))
	check(t, d.Close())
	return dir
}

// complaint returns what Verify finds wrong, and whether it calls that damage.
func complaint(t *testing.T, where string) (text string, damage bool) {
	list, err := session.Verify(t.Context(), where, models.All(), func(string) {})
	if err != nil {
		return err.Error(), saved.IsDamage(err)
	}
	for _, v := range list {
		text += strings.Join(v.Problems, "; ")
	}
	return text, text != ""
}

// resumeToEnd resumes from a checkpoint in a copy of dir, and returns the run's error.
func resumeToEnd(t *testing.T, dir, place string, number uint64) error {
	where := filepath.Join(copyOf(t, dir), place)
	o := session.Options{Models: models.All(), At: number, Data: filepath.Join(t.TempDir(), "new")}
	switch place {
	case "run":
		o.Data = where
	case "archive":
		o.From = where
	default:
		if _, err := saved.Import(where, o.Data); err != nil {
			return err
		}
		o.At = saved.Latest
	}
	run := session.Start(t.Context(), o)
	if p, err := session.Join(t.Context(), run, "ais"); err == nil {
		_, _ = p.Leave(t.Context()) // Wait reports a run that has failed
	}
	_, err := run.Wait(t.Context())
	return err
}

// harm flips a bit in the middle of a file, cuts the file there, or removes the file.
func harm(t *testing.T, path, how string) {
	data, err := os.ReadFile(path)
	check(t, err)
	switch middle := len(data) / 2; {
	case how == "remove":
		check(t, os.Remove(path))
	case len(data) == 0:
		t.Skip("the file is empty")
	case how == "cut":
		check(t, os.Truncate(path, int64(middle)))
	default:
		data[middle] ^= 1
		check(t, os.WriteFile(path, data, 0o600))
	}
}

func TestVerifyComplainsWheneverResumeDoes(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("it opens many stores")
	}
	t.Parallel()
	whole := storedThreeWays(t)
	for _, place := range []string{"run", "archive", "export"} {
		if text, _ := complaint(t, filepath.Join(whole, place)); text != "" {
			t.Fatalf("the undamaged %s: got %q, want no complaint", place, text)
		}
		check(t, resumeToEnd(t, whole, place, 1))
	}
	var files []string
	check(t, fs.WalkDir(os.DirFS(whole), ".", func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			files = append(files, path)
		}
		return err
	}))
	for _, kind := range []string{"run/journal", "run/segments/", "run/results/", "archive/segments/"} {
		if !slices.ContainsFunc(files, func(path string) bool { return strings.HasPrefix(path, kind) }) {
			t.Fatalf("there is no %s among %q", kind, files)
		}
	}
	harms := []string{"flip"}
	if tier.IsSlow() {
		harms = append(harms, "cut", "remove")
	}
	for _, file := range files {
		for _, how := range harms {
			t.Run(how+" "+file, func(t *testing.T) { compareWithResume(t, copyOf(t, whole), file, how) })
		}
	}
}

func compareWithResume(t *testing.T, dir, file, how string) {
	harm(t, filepath.Join(dir, file), how)
	place, _, _ := strings.Cut(file, "/")
	where := filepath.Join(copyOf(t, dir), place)
	if text, damage := complaint(t, where); text != "" {
		noRun := how == "remove" && slices.Contains([]string{"run/settings", "archive/run", "export"}, file)
		if !damage && !noRun {
			t.Errorf("the complaint is not one of damage: %s", text)
		}
		return
	}
	list, err := session.Verify(t.Context(), where, models.All(), func(string) {})
	check(t, err)
	for _, number := range []uint64{list[0].Number, saved.Latest} {
		if err := resumeToEnd(t, dir, place, number); err != nil {
			t.Errorf("all is said to be intact, but a resume from checkpoint %d fails: %v", number, err)
		}
	}
}

func TestVerifyNamesADamagedPlaceOfAFeed(t *testing.T) {
	t.Parallel()
	o := twinIn(t, t.TempDir())
	stopAt(t, session.Start(t.Context(), o), 1)
	path := saved.FeedFile(o.Data, "ais")
	check(t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(t, os.WriteFile(path, []byte("rubbish"), 0o600))
	if text, damage := complaint(t, o.Data); !damage || !strings.Contains(text, path) {
		t.Errorf("got %q (damage: %t), want damage to %s", text, damage, path)
	}
}
