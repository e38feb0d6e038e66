package command

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
)

// File names, which are part of the stored format.
const (
	settingsFile    = "settings"
	scenarioFile    = "scenario"
	endFile         = "end"
	checkpointsName = "checkpoints"
	resultsName     = "results"
	lockFile        = ".lock"
	ballastFile     = "ballast"
	partialEnd      = ".partial"
	runDirPrefix    = ".simnode-run-"
	nodesPrefix     = "nodes-"
)

type settings = saved.Settings

// endless has a pace, so that even on a fast machine it records little before a test stops it.
const endless = "model: probe\nend: 10000 d\npace: 1000\nrecord: {formats: [csv, parquet]}\n"

// suspended creates a run and stops it repeatedly, until it has at least the given number of
// checkpoints.
func suspended(t testing.TB, text string, checkpoints int, args ...string) (dir string) {
	t.Helper()
	dir = tempDirWith(t, map[string]string{"s.yaml": text})
	data := filepath.Join(dir, "d")
	// The checkpoint interval never elapses, so each stop takes exactly one checkpoint.
	first := append([]string{"run", filepath.Join(dir, "s.yaml"), "--data", data, "--out", filepath.Join(dir, "o"), "--checkpoint-every", "10 d", "--no-progress"}, args...)
	r := within(t, 150*time.Millisecond, first...)
	// A stop during the spot check loses that work, so on a busy machine the time must grow quickly.
	for limit := 150 * time.Millisecond; ; limit += limit / 2 {
		if _, err := os.Stat(filepath.Join(data, settingsFile)); err != nil {
			r = within(t, limit, first...)
			continue
		}
		if r.code != Stopped {
			t.Fatalf("exit %d: %s", r.code, r.stderr)
		}
		// On a busy machine a run may be stopped before its next event.
		if list := listed(t, data); len(list) >= checkpoints && (checkpoints < 2 || list[len(list)-1].Digest != list[len(list)-2].Digest) {
			return dir
		}
		r = within(t, limit, "resume", data, "--no-progress")
	}
}

// numbers lists the numbers of a run's checkpoints.
func numbers(t testing.TB, data string) (list []uint64) {
	t.Helper()
	for _, c := range listed(t, data) {
		list = append(list, c.Number)
	}
	return list
}

func listed(t testing.TB, data string) []saved.Entry {
	t.Helper()
	r := simnode(t.Context(), "checkpoint", "ls", data, "-o", "json")
	var list struct{ Checkpoints []saved.Entry }
	if err := json.Unmarshal([]byte(r.stdout), &list); err != nil || r.code != Done {
		t.Fatalf("exit %d: %v: %s", r.code, err, r.stderr)
	}
	return list.Checkpoints
}

// tree returns the contents of all files under dir, except for locks. A ballast file only reserves
// space, and is so large that its size and time of modification stand for its contents.
func tree(t testing.TB, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		if name := e.Name(); name == "lock" || name == lockFile {
			return nil
		}
		if e.Name() == ballastFile {
			info, err := e.Info()
			if err == nil {
				all[path] = fmt.Sprint(info.Size(), info.ModTime().UnixNano())
			}
			return err
		}
		all[path] = read2(t, path)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func sameTree(t testing.TB, dir string, before map[string]string) {
	t.Helper()
	after := tree(t, dir)
	for name, text := range before {
		if got, ok := after[name]; !ok || got != text {
			t.Errorf("%s was changed or removed", name)
		}
	}
	for name := range after {
		if _, ok := before[name]; !ok {
			t.Errorf("%s was made", name)
		}
	}
}

// alter flips a bit of the byte at an offset, which counts from the end if it is negative.
func alter(t testing.TB, path string, at int) {
	t.Helper()
	data := []byte(read2(t, path))
	data[(at+len(data))%len(data)] ^= 1
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// reseal changes the settings of a run.
func reseal(t testing.TB, data string, change func(*settings)) {
	t.Helper()
	d, err := saved.Open(data, false)
	if err != nil {
		t.Fatal(err)
	}
	change(&d.Settings)
	if err := d.SaveSettings(); err != nil {
		t.Fatal(err)
	}
}

// Every refusal of a run directory is one line that says what is wrong and what to do. It changes
// nothing on disk.
func TestRunDirectoryRefusals(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	// Some cases need a scenario file without a pace.
	dir := suspended(t, strings.Replace(endless, "pace: 1000\n", "", 1), 2, "--pace", "1000")
	data := filepath.Join(dir, "d")
	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(data, link); err != nil {
		t.Fatal(err)
	}
	known := numbers(t, data)
	newest := fmt.Sprint(known[len(known)-1])
	for _, c := range []struct {
		name string
		args []string
		// spoil damages the directory, which is restored after the case.
		spoil func()
		want  []string
	}{
		{name: "occupied", args: []string{"run", "S", "--data", "D", "--out", "O"}, want: []string{"contains a run", "model probe", `"resume `, "--fresh"}},
		{name: "resume another run", args: []string{"run", "S", "--data", "D", "--out", "O", "--resume", "--seed", "2"}, want: []string{"another run", "seed was 1 and is now 2", "--fresh"}},
		{name: "resume and fresh", args: []string{"run", "S", "--data", "D", "--resume", "--fresh"}, want: []string{"use only one"}},
		{name: "resume without data", args: []string{"run", "S", "--resume"}, want: []string{"--resume needs --data"}},
		{name: "foreign directory", args: []string{"run", "S", "--data", dir}, want: []string{"not part of a run", "empty directory"}},
		{name: "data is a file", args: []string{"run", "S", "--data", "S"}, want: []string{"--data", "not a directory"}},
		{name: "without data", args: []string{"run", "S", "--keep", "3"}, want: []string{"--keep needs --data"}},
		{name: "fresh without data", args: []string{"run", "S", "--fresh"}, want: []string{"--fresh needs --data"}},
		{name: "too many nodes", args: []string{"resume", "D", "--nodes", "65"}, want: []string{"from 1 to 64"}},
		{name: "no unit", args: []string{"run", "S", "--data", "D", "--checkpoint-every", "30"}, want: []string{"--checkpoint-every", "unit", "auto"}},
		{name: "no time", args: []string{"run", "S", "--data", "D", "--checkpoint-every-sim", "0 s"}, want: []string{"--checkpoint-every-sim", "greater than 0"}},
		{name: "mtbf alone", args: []string{"run", "S", "--data", "D", "--mtbf", "1h"}, want: []string{"--mtbf", "auto"}},
		{name: "grace", args: []string{"run", "S", "--data", "D", "--grace", "soon"}, want: []string{"--grace"}},
		{name: "keep 0", args: []string{"run", "S", "--data", "D", "--keep", "0"}, want: []string{"--keep", "from 1"}},
		{name: "no run there", args: []string{"resume", filepath.Join(dir, "none")}, want: []string{"contains no run", "--data"}},
		{name: "results among the files of the run", args: []string{"run", "S", "--data", filepath.Join(dir, "none"), "--out", filepath.Join(dir, "none")}, want: []string{"--out", "inside the run directory", "results"}},
		{name: "results among the files of a resume", args: []string{"resume", "D", "--out", filepath.Join(link, "o")}, want: []string{"--out", "inside the run directory", "results"}},
		{name: "archive in the directory", args: []string{"run", "S", "--data", filepath.Join(dir, "none"), "--archive", filepath.Join(dir, "none", "a")}, want: []string{"--archive", "inside the run directory", "outside"}},
		{name: "archive is the directory", args: []string{"run", "S", "--data", filepath.Join(dir, "none"), "--archive", "file://" + filepath.Join(dir, "none")}, want: []string{"--archive", "inside the run directory", "outside"}},
		{name: "archive in the directory of a resume", args: []string{"resume", "D", "--at", "99", "--archive", filepath.Join(link, "a")}, want: []string{"--archive", "inside the run directory", "outside"}},
		{name: "no such checkpoint", args: []string{"resume", "D", "--at", "99"}, want: []string{"no checkpoint 99", "available: ", newest}},
		{name: "checkpoint in words", args: []string{"resume", "D", "--at", "last"}, want: []string{`"last"`, "number", "latest"}},
		{name: "changed parameter", args: []string{"resume", "D", "--set", "params.entities=5"}, want: []string{"params.entities was 20 and is now 5", "only end"}},
		{name: "changed seed", args: []string{"resume", "D", "--set", "seed=5"}, want: []string{"seed was 1 and is now 5"}},
		{name: "changed title", args: []string{"resume", "D", "--set", "title=Xyzzy"}, want: []string{`title was "" and is now "Xyzzy"`, "only end"}},
		{name: "pace as a value", args: []string{"resume", "D", "--set", "pace=0"}, want: []string{"--set pace: ", "1 is real time"}},
		{name: "end as a value", args: []string{"resume", "D", "--set", "end=100"}, want: []string{"--set end: ", "no unit"}},
		{name: "pace as a value under the flag", args: []string{"resume", "D", "--pace", "none", "--set", "pace.x=1"}, want: []string{"--set pace: ", "single value"}},
		{name: "level as a value under the flag", args: []string{"resume", "D", "--record", "raw", "--set", "record.level=much"}, want: []string{"--set record.level: ", "much"}},
		{name: "end as a value under the flag", args: []string{"run", "S", "--end", "15 s", "--set", "end=abc"}, want: []string{"--set end: "}},
		{name: "lower level", args: []string{"resume", "D", "--set", "record.level=summary"}, want: []string{"level was statistical and is now summary", "rows.csv has been started"}},
		{name: "level off on nodes", args: []string{"resume", "D", "--nodes", "2", "--record", "off"}, want: []string{"level was statistical and is now off", "once started"}},
		{name: "fewer formats", args: []string{"resume", "D", "--set", "record.formats=[parquet]"}, want: []string{"csv+parquet", "rows.csv has been started"}},
		{name: "impossible pace", args: []string{"resume", "D", "--pace", "-1"}, want: []string{"--pace", "-1", "1 is real time"}},
		{name: "unknown key", args: []string{"resume", "D", "--set", "params.entites=5"}, want: []string{"params.entites", `did you mean "entities"?`}},
		{name: "end before the checkpoint", args: []string{"resume", "D", "--end", "1 ns"}, want: []string{"checkpoint " + newest, "would end at 1ns", "later end"}},
		{name: "flags of both meanings", args: []string{"resume", "D", "--at", "1", "--cluster", "127.0.0.1:1"}, want: []string{"--cluster", "--at"}},
		{name: "no directory named", args: []string{"resume", "--at", "1"}, want: []string{"--at", "specify the directory"}},
		{name: "in use", args: []string{"resume", "D"}, want: []string{"in use by another run"}},
		{name: "settings altered", args: []string{"resume", "D"}, spoil: func() { alter(t, filepath.Join(data, settingsFile), -30) }, want: []string{"settings", "damaged", "SHA-256", "backup"}},
		{name: "settings cut short", args: []string{"resume", "D"}, spoil: func() { truncateTo(t, filepath.Join(data, settingsFile), 40) }, want: []string{"settings", "damaged"}},
		{name: "scenario altered", args: []string{"resume", "D"}, spoil: func() { alter(t, filepath.Join(data, scenarioFile), 50) }, want: []string{"scenario", "has been modified", "backup"}},
		{name: "scenario missing", args: []string{"resume", "D"}, spoil: func() { remove(t, filepath.Join(data, scenarioFile)) }, want: []string{"scenario", "cannot be read"}},
		{name: "other model version", args: []string{"resume", "D"}, spoil: func() { reseal(t, data, func(s *settings) { s.ModelVersion = 7 }) }, want: []string{"version 7 of model probe", "version 1"}},
		{name: "other scenario", args: []string{"resume", "D"}, spoil: func() { reseal(t, data, func(s *settings) { s.Hash = strings.Repeat("0", 64) }) }, want: []string{"sets the scenario up differently", "gets other values"}},
		{name: "other machine", args: []string{"resume", "D"}, spoil: func() { reseal(t, data, func(s *settings) { s.Arch = "pdp11" }) }, want: []string{"architecture pdp11", runtime.GOARCH}},
		{name: "other format", args: []string{"resume", "D"}, spoil: func() { reseal(t, data, func(s *settings) { s.Format = 2 }) }, want: []string{"format 2", "format 1"}},
		{name: "other checkpoints", args: []string{"resume", "D"}, spoil: func() { reseal(t, data, func(s *settings) { s.ID = "x" }) }, want: []string{"checkpoint directory", "belongs to another job"}},
		{name: "database altered", args: []string{"resume", "D"}, spoil: func() { alter(t, anyTable(t, data), 100) }, want: []string{"damaged", ".sst", "SHA-256"}},
		{name: "database file missing", args: []string{"resume", "D"}, spoil: func() { remove(t, anyTable(t, data)) }, want: []string{"damaged", ".sst", "missing"}},
		{name: "checkpoints missing", args: []string{"resume", "D"}, spoil: func() { remove(t, filepath.Join(data, checkpointsName)) }, want: []string{"checkpoints are missing", "backup", "--fresh"}},
		{name: "other output directory in use", args: []string{"resume", "D"}, want: []string{"another run is writing to"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			intact := tree(t, dir)
			if c.spoil != nil {
				c.spoil()
			}
			switch c.name {
			case "in use":
				d, err := saved.Open(data, true)
				if err != nil {
					t.Fatal(err)
				}
				defer func() { _ = d.Close() }()
			case "other output directory in use":
				held, err := saved.LockOutput(filepath.Join(dir, "o"))
				if err != nil {
					t.Fatal(err)
				}
				defer func() { _ = held.Close() }()
			}
			before := tree(t, dir)
			args := slices.Clone(c.args)
			for i, arg := range args {
				if path, ok := map[string]string{"S": filepath.Join(dir, "s.yaml"), "D": data, "O": filepath.Join(dir, "o")}[arg]; ok {
					args[i] = path
				}
			}
			r := simnode(t.Context(), append(args, "--no-progress", "-o", "json")...)
			if r.code != BadUsage || r.stdout != "" || strings.Count(r.stderr, "\n") != 1 {
				t.Errorf("exit %d, output %q, errors:\n%s", r.code, r.stdout, r.stderr)
			}
			for _, w := range c.want {
				if !strings.Contains(r.stderr, w) {
					t.Errorf("no %q in: %s", w, r.stderr)
				}
			}
			sameTree(t, dir, before)
			putBack(t, dir, intact)
		})
	}
	if r := until(t, hasGrown(filepath.Join(dir, "o", "rows.csv.partial")), "resume", data, "--no-progress"); r.code != Stopped {
		t.Errorf("after all that: exit %d: %s", r.code, r.stderr)
	}
}

// putBack restores a directory to the contents that tree returned.
func putBack(t testing.TB, dir string, saved map[string]string) {
	t.Helper()
	now := tree(t, dir)
	for name := range now {
		if _, ok := saved[name]; !ok {
			remove(t, name)
		}
	}
	for name, text := range saved {
		if is, ok := now[name]; ok && is == text {
			continue
		}
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if filepath.Base(name) == ballastFile {
			var size int64
			_, _ = fmt.Sscan(text, &size) // tree has written it
			truncateTo(t, name, size)
		}
	}
}

func truncateTo(t testing.TB, path string, n int64) {
	t.Helper()
	if err := os.Truncate(path, n); err != nil {
		t.Fatal(err)
	}
}

func remove(t testing.TB, path string) {
	t.Helper()
	if _, err := os.Stat(path); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(path); err != nil {
		t.Fatal(err)
	}
}

// anyTable returns the path of one table file of the checkpoint database.
func anyTable(t testing.TB, data string) string {
	t.Helper()
	list, err := filepath.Glob(filepath.Join(data, checkpointsName, "db", "*.sst"))
	if err != nil || len(list) == 0 {
		t.Fatalf("no table: %v", err)
	}
	return list[0]
}

// If a recorded file is damaged, resume refuses and names the newest checkpoint that does not need
// the damaged bytes.
func TestDamagedRecordingNamesTheNewestIntactCheckpoint(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := suspended(t, endless, 1)
	data := filepath.Join(dir, "d")
	rows := filepath.Join(dir, "o", "rows.csv.partial")
	if r := until(t, hasGrown(rows), "resume", data, "--no-progress"); r.code != Stopped {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	known := numbers(t, data)
	alter(t, rows, -1)
	before := tree(t, dir)
	r := simnode(t.Context(), "resume", data, "--no-progress")
	want := fmt.Sprintf("use simnode resume %s --at %d", data, known[len(known)-2])
	if r.code != BadUsage || !strings.Contains(r.stderr, "rows.csv.partial") || !strings.Contains(r.stderr, want) {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
	sameTree(t, dir, before)
	v := simnode(t.Context(), "checkpoint", "verify", data)
	if v.code != Failed || !strings.Contains(v.stdout, fmt.Sprintf("checkpoint %d at", known[len(known)-1])) || !strings.Contains(v.stdout, "rows.csv.partial") || !strings.Contains(v.stdout, ": intact") {
		t.Errorf("verify: exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
	r = until(t, hasGrown(rows), "resume", data, "--at", fmt.Sprint(known[len(known)-2]), "--no-progress")
	if r.code != Stopped {
		t.Fatalf("from the intact one: exit %d: %s", r.code, r.stderr)
	}
	list := listed(t, data)
	for _, c := range list {
		if given := c.Number == known[len(known)-1]; c.GivenUp != given {
			t.Errorf("checkpoint %d: given up %v", c.Number, c.GivenUp)
		}
	}
	r = simnode(t.Context(), "resume", data, "--at", fmt.Sprint(known[len(known)-1]), "--no-progress")
	if r.code != BadUsage || !strings.Contains(r.stderr, "was abandoned") {
		t.Errorf("the one given up: exit %d: %s", r.code, r.stderr)
	}
	if v := simnode(t.Context(), "checkpoint", "verify", data); v.code != Done {
		t.Errorf("verify at last: exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
}

// Resuming a finished run prints its summary without running it again. Files that only a resume
// needs are removed from its output directory.
func TestResumeOfARunThatHasEnded(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	file, out := probeFile(t, "")
	data := filepath.Join(filepath.Dir(file), "d")
	first := simnode(t.Context(), "run", file, "--out", out, "--data", data, "-o", "json")
	if first.code != Done || first.stderr != "" {
		t.Fatalf("exit %d: %s", first.code, first.stderr)
	}
	if slices.ContainsFunc(names(t, out), func(n string) bool { return strings.HasSuffix(n, partialEnd) }) {
		t.Errorf("unfinished files are left: %q", names(t, out))
	}
	before := tree(t, filepath.Dir(file))
	// as left by a process killed at the very end
	left := filepath.Join(out, "series.csv"+partialEnd)
	if err := os.WriteFile(left, []byte("t"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := simnode(t.Context(), "resume", data, "-o", "json")
	if r.code != Done || r.stdout != first.stdout || !strings.Contains(r.stderr, "already finished at 10s") || !strings.Contains(r.stderr, out) {
		t.Errorf("exit %d: %s%s", r.code, r.stdout, r.stderr)
	}
	r = simnode(t.Context(), "resume", data, "--end", "5 s")
	if r.code != BadUsage || !strings.Contains(r.stderr, "has finished") {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
	r = simnode(t.Context(), "resume", data, "--out", out+"2")
	if r.code != BadUsage || !strings.Contains(r.stderr, "its files are in "+out) {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
	if r = simnode(t.Context(), "resume", data, "--out", out, "-o", "json"); r.code != Done || r.stdout != first.stdout {
		t.Errorf("exit %d: %s%s", r.code, r.stdout, r.stderr)
	}
	sameTree(t, filepath.Dir(file), before)
	if r := simnode(t.Context(), "run", file, "--out", out, "--seed", "9"); r.code != Done {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
	if r := simnode(t.Context(), "resume", data, "-o", "json"); r.code != Done || r.stdout != first.stdout || !strings.Contains(r.stderr, "not in "+out+" any more") {
		t.Errorf("exit %d: %s%s", r.code, r.stdout, r.stderr)
	}
	// Only --fresh lets a new run reuse the run directory.
	if r := simnode(t.Context(), "run", file, "--out", out, "--data", data, "--end", "5 s"); r.code != BadUsage || !strings.Contains(r.stderr, "that has finished") {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
	if r := simnode(t.Context(), "run", file, "--out", out, "--data", data, "--end", "5 s", "--fresh", "-o", "json"); r.code != Done || !strings.Contains(r.stdout, `"end_time_s": 5`) {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}

// A resume with another end time gives the same results as a run to that time.
func TestResumeWithAnotherEnd(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := suspended(t, endless, 1)
	data := filepath.Join(dir, "d")
	at := listed(t, data)[0].At
	end := fmt.Sprintf("%g s", at+1000)
	for _, args := range [][]string{
		{"run", filepath.Join(dir, "s.yaml"), "--end", end, "--out", filepath.Join(dir, "ref")},
		{"resume", data, "--set", "end=" + end, "--out", filepath.Join(dir, "elsewhere")},
	} {
		if r := simnode(t.Context(), append(args, "--no-progress")...); r.code != Done {
			t.Fatalf("%v: exit %d: %s", args, r.code, r.stderr)
		}
	}
	equalRuns(t, "resumed with another end", ranIn(t, filepath.Join(dir, "elsewhere")), ranIn(t, filepath.Join(dir, "ref")))
}

// SIGINT or SIGTERM causes a final checkpoint, exit code 75, and a line that says how to resume.
//
//simnode:race
func TestSignalTakesFinalCheckpoint(t *testing.T) {
	t.Parallel()
	for _, s := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		dir := tempDirWith(t, map[string]string{"s.yaml": endless})
		cmd, out, errs := process(t, dir, nil, "run", "s.yaml", "--out", "o", "--data", "d", "-o", "json", "--no-progress")
		start(t, cmd, filepath.Join(dir, "o", "rows.csv.partial"))
		if err := cmd.Process.Signal(s); err != nil {
			t.Fatal(err)
		}
		code := exitCode(cmd.Wait())
		if code != Stopped || out.Len() > 0 || !strings.Contains(errs.String(), ", checkpoint 1; resume with: simnode resume d\n") {
			t.Errorf("%v: exit %d: %s%s", s, code, out, errs)
		}
		if len(numbers(t, filepath.Join(dir, "d"))) != 1 {
			t.Error("there is no checkpoint")
		}
	}
}

// A run whose handlers do not return ends after its grace period, or immediately on a second
// signal.
func TestGraceAndSecondSignal(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, c := range []struct {
		grace string
		code  int
		want  string
	}{
		{"100ms", Stopped, "stopping; press Ctrl-C again to quit\nstopped; the final checkpoint was not written within 100ms; there is no checkpoint yet, so the run will start over; resume with: simnode resume d\n"},
		{"1 h", Interrupted, "stopping; press Ctrl-C again to quit\n"},
	} {
		dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nparams: {mode: hang}\n"})
		cmd, _, _ := process(t, dir, nil, "run", "s.yaml", "--out", "o", "--data", "d", "--grace", c.grace, "--regions", "1", "--no-progress")
		cmd.Stderr = nil
		said, err := cmd.StderrPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		waitForHang(t, dir)
		_ = cmd.Process.Signal(syscall.SIGTERM)
		var text bytes.Buffer
		if c.code == Interrupted {
			line := make([]byte, len(c.want))
			if _, err := io.ReadFull(said, line); err != nil {
				t.Fatal(err)
			}
			text.Write(line)
			time.Sleep(2 * signalWindow)
			_ = cmd.Process.Signal(syscall.SIGTERM)
		}
		_, _ = io.Copy(&text, said)
		if code := exitCode(cmd.Wait()); code != c.code || text.String() != c.want {
			t.Errorf("grace %s: exit %d: %q, not %q", c.grace, code, text.String(), c.want)
		}
	}
}

// waitForHang waits until the run of the probe model hangs.
func waitForHang(t *testing.T, dir string) {
	t.Helper()
	eventually(t, func() bool {
		_, err := os.Stat(filepath.Join(dir, "hangs"))
		return err == nil
	})
}

// A directory with unrelated files is refused and left unchanged.
func TestRefusedDirectoryIsLeftAlone(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": endless})
	before := tree(t, dir)
	if r := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--data", dir, "--no-progress"); r.code != BadUsage || !strings.Contains(r.stderr, "s.yaml, which is not part of a run") {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
	sameTree(t, dir, before)
}

// A run that is refused because of its output directory removes nothing, even with --fresh, and
// leaves no run behind. No run overwrites the output of a resumable run.
func TestRefusedRunsChangeNothing(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := suspended(t, endless, 2)
	data, scenario := filepath.Join(dir, "d"), filepath.Join(dir, "s.yaml")
	before := listed(t, data)
	out := filepath.Join(dir, "o")
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"--data", data, "--fresh", "--out", filepath.Join(scenario, "x")}, "is not writable"},
		{[]string{"--data", data, "--fresh", "--cpuprofile", filepath.Join(scenario, "x")}, "--cpuprofile"},
		{[]string{"--out", out}, "contains the output of the unfinished run in"},
		{[]string{"--data", filepath.Join(dir, "d2"), "--out", out}, "contains the output of the unfinished run in"},
	} {
		r := simnode(t.Context(), append([]string{"run", scenario, "--end", "5 s", "--no-progress"}, c.args...)...)
		if r.code != BadUsage || !strings.Contains(r.stderr, c.want) {
			t.Errorf("%q: exit %d: %s", c.args, r.code, r.stderr)
		}
	}
	if after := listed(t, data); !reflect.DeepEqual(after, before) {
		t.Errorf("checkpoints were %v and are %v", before, after)
	}
	// The run directory of the refused run is still free.
	if r := simnode(t.Context(), "run", scenario, "--end", "5 s", "--no-progress", "--data", filepath.Join(dir, "d2"), "--out", filepath.Join(dir, "o2")); r.code != Done {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}
