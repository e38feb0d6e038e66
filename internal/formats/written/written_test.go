package written_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/usage"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func put(t *testing.T, dir, name, text string) {
	t.Helper()
	check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
}

func want(t *testing.T, dir, name, text string) {
	t.Helper()
	if got, _ := os.ReadFile(filepath.Join(dir, name)); string(got) != text {
		t.Errorf("%s holds %.40q, not %.40q", name, got, text)
	}
}

// results fills a directory with a summary and tables that hold the given text.
func results(t *testing.T, dir, text string, tables ...string) string {
	t.Helper()
	for _, name := range tables {
		put(t, dir, name, text)
	}
	put(t, dir, "summary.json", fmt.Sprintf(`{"digest": "%d", "outputs": ["%s"]}`, len(text), strings.Join(tables, `", "`)))
	return dir
}

func deliver(t *testing.T, from, out string) {
	t.Helper()
	if where, err := written.Deliver(from, out); err != nil || where != out {
		t.Fatalf("delivered to %s: %v", where, err)
	}
}

func TestEditOfTheSameSizeIsNoticed(t *testing.T) {
	for _, size := range []int{10, 5 << 20} {
		out, text := t.TempDir(), strings.Repeat("a", size)
		deliver(t, results(t, t.TempDir(), text, "a.csv"), out)
		path := filepath.Join(out, "a.csv")
		check(t, os.Chtimes(path, time.Time{}, time.Unix(1, 0)))
		check(t, written.Check(out, []string{"a.csv"}))
		put(t, out, "a.csv", "b"+text[1:])
		check(t, os.Chtimes(path, time.Time{}, time.Unix(2, 0)))
		if err := written.Check(out, []string{"a.csv"}); !usage.Is(err) {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}

func TestDeliveryRemovesOnlyUnchangedResultsAndKeepsModes(t *testing.T) {
	out := t.TempDir()
	deliver(t, results(t, t.TempDir(), "old", "kept.csv", "gone.csv", "edited.csv"), out)
	put(t, out, "edited.csv", "new")
	deliver(t, results(t, t.TempDir(), "newer", "kept.csv"), out)
	want(t, out, "kept.csv", "newer")
	want(t, out, "gone.csv", "")
	want(t, out, "edited.csv", "new")
	if info, err := os.Stat(filepath.Join(out, "kept.csv")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the mode has changed: %v, %v", info, err)
	}
}

func TestLinkIsTheUsers(t *testing.T) {
	out, elsewhere := t.TempDir(), t.TempDir()
	deliver(t, results(t, t.TempDir(), "old", "a.csv"), out)
	check(t, os.Rename(filepath.Join(out, "a.csv"), filepath.Join(elsewhere, "a.csv")))
	check(t, os.Symlink(filepath.Join(elsewhere, "a.csv"), filepath.Join(out, "a.csv")))
	if where, err := written.Deliver(results(t, t.TempDir(), "newer", "a.csv"), out); !usage.Is(err) {
		t.Errorf("delivered to %s: %v", where, err)
	}
	want(t, out, "a.csv", "old")
	want(t, filepath.Join(out, written.Aside), "a.csv", "newer")
}

func TestWithoutARecordTheSummaryListsTheOwnFiles(t *testing.T) {
	out := results(t, t.TempDir(), "old", "listed.csv", "edited.csv")
	put(t, out, "other.csv", "mine")
	check(t, os.Chtimes(filepath.Join(out, "edited.csv"), time.Time{}, time.Now().Add(time.Hour)))
	check(t, os.Chtimes(filepath.Join(out, "listed.csv"), time.Time{}, time.Unix(1, 0)))
	for range 2 {
		for name, isOwn := range map[string]bool{"listed.csv": true, "edited.csv": false, "other.csv": false} {
			if written.Owns(out, name) != isOwn {
				t.Errorf("%s is simnode's: %t", name, !isOwn)
			}
		}
		check(t, written.Guard(out))
	}
}

func TestRecordCannotNameAFileOutside(t *testing.T) {
	parent := t.TempDir()
	out := filepath.Join(parent, "out")
	check(t, os.Mkdir(out, 0o777))
	put(t, parent, "a.csv", "mine")
	put(t, out, written.Record, "0 -1 0 \"../a.csv\"\ntorn li")
	deliver(t, results(t, t.TempDir(), "new", "b.csv"), out)
	want(t, parent, "a.csv", "mine")
}

// withNewResults returns a directory with the results "old", and its folder with the results "newer".
func withNewResults(t *testing.T) (out, work string) {
	out = t.TempDir()
	deliver(t, results(t, t.TempDir(), "old", "a.csv", "b.csv"), out)
	work, err := written.Begin(out, nil)
	check(t, err)
	made := results(t, t.TempDir(), "newer", "a.csv", "b.csv")
	check(t, os.Mkdir(filepath.Join(work, "b"), 0o777))
	put(t, made, "c.csv", "newer")
	check(t, written.Place(written.File{From: filepath.Join(made, "c.csv"), Dir: work, Name: "b/c.csv"}))
	for _, name := range []string{"a.csv", "b.csv", "summary.json"} {
		check(t, written.Move(made, work, name))
	}
	return out, work
}

func TestFailedDeliveryLeavesBothResultsWhole(t *testing.T) {
	out, work := withNewResults(t)
	put(t, out, "b", "in the way")
	before := filesBelow(t, out)
	if where, err := written.Deliver(work, out); err == nil || usage.Is(err) || where != work {
		t.Fatalf("delivered to %s: %v", where, err)
	}
	if after := filesBelow(t, out); !maps.Equal(after, before) {
		t.Errorf("the files were %q, and are %q", before, after)
	}
	check(t, os.Remove(filepath.Join(out, "b")))
	deliver(t, work, out)
}

// The kill comes when the earlier results have left, and the first new table has arrived.
func TestInterruptedDeliveryIsCompletedByTheNextRun(t *testing.T) {
	out, work := withNewResults(t)
	check(t, os.Mkdir(filepath.Join(work, ".replaced"), 0o777))
	for i, name := range []string{"a.csv", "b.csv", "summary.json"} {
		check(t, os.Rename(filepath.Join(out, name), filepath.Join(work, ".replaced", fmt.Sprint(i))))
	}
	check(t, written.Move(work, out, "a.csv"))
	check(t, written.Check(out, []string{"a.csv", "b.csv", "summary.json"}))
	_, err := written.Begin(out, nil)
	check(t, err)
	for _, name := range []string{"a.csv", "b.csv", "b/c.csv"} {
		want(t, out, name, "newer")
	}
}

//simnode:race
func TestPartsDeliverEqualResultsAtOnce(t *testing.T) {
	out := t.TempDir()
	for round := range 10 {
		text := strings.Repeat("x", round+1)
		var parts errgroup.Group
		for range 4 {
			from := results(t, t.TempDir(), text, "a.csv", "b.csv")
			parts.Go(func() error {
				_, err := written.Deliver(from, out)
				return err
			})
		}
		check(t, parts.Wait())
		want(t, out, "b.csv", text)
		check(t, written.Check(out, []string{"a.csv", "b.csv", "summary.json"}))
	}
}
