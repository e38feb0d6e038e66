package command

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/usage"
)

// This file tests the rule for files: a command checks everything before it touches anything, and in
// doubt it keeps.

const shipColumns = ",time=when,at.lon=LON,at.lat=LAT,speed=SOG:kt,course=COG"

// runLine runs a command line in this process, with dir in the place of each @.
func runLine(t *testing.T, dir, line string) result {
	words := strings.Fields(line)
	for i := range words {
		words[i] = strings.ReplaceAll(words[i], "@", dir+string(filepath.Separator))
	}
	return simnode(t.Context(), words...)
}

func wantExit(t *testing.T, code int, dir, line string) result {
	t.Helper()
	r := runLine(t, dir, line)
	if r.code != code {
		t.Fatalf("%s: exit %d, not %d: %s", line, r.code, code, r.stderr)
	}
	return r
}

func wantRefusal(t *testing.T, dir, line, reason string) {
	t.Helper()
	before := tree(t, dir)
	if r := wantExit(t, BadUsage, dir, line); !strings.Contains(r.stderr, reason) {
		t.Errorf("%s: no %q in: %s", line, reason, r.stderr)
	}
	sameTree(t, dir, before)
}

// afterLiveRun returns a directory with the run directory d and the output o of a live run.
func afterLiveRun(t *testing.T) (dir, inputs string) {
	t.Parallel()
	dir = tempDirWith(t, map[string]string{
		"ships.csv": "when,MMSI,LAT,LON,SOG,COG\n2020-06-30T00:00:02,111000333,40.63,-74.04,7,200\n",
		"mine.txt":  "mine",
	})
	wantExit(t, Done, dir, "run harbour-live --end 1min --pace none --data @d --out @o --feed @ships.csv,entity=traffic"+shipColumns)
	return dir, read2(t, filepath.Join(dir, "o", "inputs.csv"))
}

//simnode:norace the sockets are closed before anything uses them
func TestLinesAreCheckedBeforeAnyFileIsTouched(t *testing.T) {
	dir, _ := afterLiveRun(t)
	for flags, reason := range map[string]string{
		"--feed @ships.csv,entity=trafic":                  "trafic",
		"--feed @ships.csv,entity=traffic,sped=SOG":        "sped",
		"--feed @ships.csv,entity=traffic,state=@mine.txt": "state file",
		"--feed @o/series.csv,entity=traffic":              "would replace or remove it",
		"--emit nosuch":                                    "nosuch",
		"--dis 127.0.0.1:0,type.nosuch=1.3":                "nosuch",
		"--hla 127.0.0.1:0,type.nosuch=1.3":                "nosuch",
		"--cpuprofile @profile --archive @mine.txt/a":      "mine.txt",
	} {
		wantRefusal(t, dir, "run harbour-live --pace 60 --data @d --fresh --out @o "+flags, reason)
	}
	putFile(t, dir, "s.yaml", "model: probe\n")
	for flags, reason := range map[string]string{
		"--emit rows=@mine.txt":                 "would be replaced",
		"--emit rows=@s.yaml":                   "an input of the run",
		"--emit rows=@rows.jsonl --emit nosuch": "nosuch",
	} {
		wantRefusal(t, dir, "run @s.yaml --data @d --fresh --out @o "+flags, reason)
	}
	putFile(t, dir, "o/new-results/notes.txt", "mine")
	wantRefusal(t, dir, "run harbour-live --data @d --fresh --out @o", "new-results")
	wantRefusal(t, dir, "run harbour-live --data @other --out @o", "new-results")
	if _, err := os.Stat(filepath.Join(dir, "other")); err == nil {
		t.Error("a refused run has left its run directory")
	}
}

func TestLaterResultsLeaveTheRecordedInputs(t *testing.T) {
	dir, inputs := afterLiveRun(t)
	out := filepath.Join(dir, "o")
	live := contentsOf(t, out)
	r := wantExit(t, Done, dir, "run harbour-live --end 2min --pace none --out @o")
	kept, err := written.KeptInputs(out)
	if err != nil || len(kept) != 1 || !strings.Contains(r.stderr, kept[0]) {
		t.Fatalf("%q are kept: %v: %s", kept, err, r.stderr)
	}
	maps.DeleteFunc(live, func(name, _ string) bool {
		return name != "inputs.csv" && name != "summary.json" && !strings.HasPrefix(name, "as-run.")
	})
	if got := contentsOf(t, kept[0]); got["inputs.csv"] != inputs || !maps.Equal(got, live) {
		t.Errorf("the folder has %d files of %d, with the inputs %q", len(got), len(live), got["inputs.csv"])
	}
	wantExit(t, Done, dir, "run @o/earlier-inputs/"+filepath.Base(kept[0])+" --out @o")
}

func TestReplayRemovesNothingThatItReads(t *testing.T) {
	dir, _ := afterLiveRun(t)
	wantExit(t, Done, dir, "run harbour-live --end 1min --pace none --out @day")
	if err := os.Rename(filepath.Join(dir, "o"), filepath.Join(dir, "day", written.Aside)); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		"run harbour-live --inputs @day/new-results/inputs.csv", "run @day/new-results",
		"sweep harbour-live --replications 2 --inputs @day/new-results",
	} {
		wantRefusal(t, dir, line+" --end 1min --out @day", "would replace or remove it")
	}
}

func TestStoppedRunKeepsItsFilesWhereverItIs(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	rename := func(from, to string) {
		if err := os.Rename(filepath.Join(dir, from), filepath.Join(dir, to)); err != nil {
			t.Fatal(err)
		}
	}
	refusesIn := func(folder string) {
		t.Helper()
		for _, command := range []string{"run", "run --data @%s/new", "sweep --replications 2"} {
			line := strings.ReplaceAll(command+" @%s/s.yaml --end 1s --out @%s/o", "%s", folder)
			wantRefusal(t, dir, line, "contains the output of the unfinished run")
		}
	}
	putFile(t, dir, "study/s.yaml", endless)
	at := func(name string) string { return filepath.Join(dir, "study", name) }
	r := until(t, hasGrown(at("o/rows.csv.partial")), "run", at("s.yaml"), "--data", at("d"), "--out", at("o"))
	if r.code != Stopped {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	if err := os.CopyFS(filepath.Join(dir, "copy"), os.DirFS(at(""))); err != nil {
		t.Fatal(err)
	}
	refusesIn("copy")
	rename("study", "renamed")
	refusesIn("renamed")
	wantExit(t, Done, dir, "run @copy/s.yaml --end 1s --data @copy/d --fresh --out @copy/o")

	rename("renamed", "study")
	rename("study/d", "unmounted")
	refusesIn("study")
	wantRefusal(t, dir, "run @study/s.yaml --end 1s --data @study/d --out @study/o", "may have moved")
	if r := until(t, hasGrown(at("o/rows.csv.partial")), "resume", filepath.Join(dir, "unmounted")); r.code != Stopped {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}

func TestFullDiskIsNeverBadUsage(t *testing.T) {
	for _, cause := range []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG, syscall.EIO, syscall.EACCES} {
		want := Failed
		if cause == syscall.EACCES {
			want = BadUsage
		}
		for _, err := range []error{usage.Errorf("--data: %w", cause), fmt.Errorf("x: %w", &record.DirError{Err: cause})} {
			if got := codeOf(err); got != want {
				t.Errorf("%v: exit %d, not %d", err, got, want)
			}
		}
	}
}

func TestACopiedRunDoesNotReplaceTheResultsOfItsOriginal(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	wantExit(t, Done, dir, "run phold --end 1s --set params.entities=20 --data @study/d --out @study/o")
	wantExit(t, Done, dir, "run phold --end 1s --set params.entities=20 --out @study/o")
	if err := os.CopyFS(filepath.Join(dir, "copy"), os.DirFS(filepath.Join(dir, "study"))); err != nil {
		t.Fatal(err)
	}
	wantRefusal(t, dir, "resume @copy/d --end 2s", "name its output directory")
	wantExit(t, Done, dir, "resume @copy/d --end 2s --out @copy/o")
	wantExit(t, Done, dir, "resume @study/d --end 2s")
}

func TestAReplayIntoItsOwnDirectoryKeepsTheSettingsOfTheLiveRun(t *testing.T) {
	dir, _ := afterLiveRun(t)
	live := read2(t, filepath.Join(dir, "o", "summary.json"))
	for range 2 {
		wantExit(t, Done, dir, "run harbour-live --end 1min --pace none --seed 7 --inputs @o --out @o")
	}
	kept, err := written.KeptInputs(filepath.Join(dir, "o"))
	if err != nil || len(kept) != 1 || read2(t, filepath.Join(kept[0], "summary.json")) != live {
		t.Errorf("%q are kept: %v", kept, err)
	}
}
