package written_test

import (
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/usage"
)

const inputsHeader = "time,entity,input,participant,sequence\n"

// filesBelow returns the contents of the files below dir that are not hidden, by relative path.
func filesBelow(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || strings.Contains("/"+name, "/.") {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(data)
		return err
	}))
	return files
}

func filesIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := filesBelow(t, dir)
	maps.DeleteFunc(files, func(name, _ string) bool { return strings.Contains(name, "/") })
	return files
}

// drawResults returns the files of a run that may be live, and may have been interrupted.
func drawResults(random *rand.Rand, step int) map[string]string {
	files := map[string]string{asrun.Scenario: string(asrun.Seal(fmt.Appendf(nil, "seed: %d\n", step)))}
	for _, name := range []string{"a.csv", "b.csv", "c.csv"} {
		if random.IntN(3) > 0 {
			files[name] = fmt.Sprint(random.IntN(2))
		}
	}
	if random.IntN(2) == 0 {
		files[asrun.JournalNames()[random.IntN(2)]] = fmt.Sprintf("%s%d,x,y,z,1\n", inputsHeader, step)
	}
	files["summary.json"] = fmt.Sprintf(`{"digest": "%d", "interrupted": %t, "outputs": ["%s"]}`,
		step, random.IntN(3) == 0, strings.Join(slices.Sorted(maps.Keys(files)), `", "`))
	return files
}

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		check(t, written.Write(written.File{Dir: dir, Name: name}, 0o666, func(f *os.File) error {
			_, err := f.WriteString(text)
			return err
		}))
	}
}

// holdFile makes the next delivery from a directory fail at the nth earlier file, as a spreadsheet
// does that holds the file on Windows.
func holdFile(t *testing.T, from string, n int) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Join(from, ".replaced", fmt.Sprint(n), "taken"), 0o777))
}

// Runs and downloads are completed, killed or held up at random. The directory must have the whole
// results of one run, and every recorded input must stay beside its scenario.
func TestRandomRunsLoseNoInputsAndMixNoResults(t *testing.T) {
	for seed := range uint64(tier.Pick(10, 40)) {
		random, out := rand.New(rand.NewPCG(seed, 0)), t.TempDir()
		scenarioOf := map[string]string{}
		var shown map[string]string
		for step := range 8 {
			files := drawResults(random, step)
			isRun := random.IntN(3) > 0
			isKilled := isRun && random.IntN(4) == 0
			if isKilled {
				delete(files, "summary.json")
			}
			if perform(t, random, out, files, isRun) {
				shown = files
			}
			for _, name := range asrun.JournalNames() {
				if files[name] != "" {
					scenarioOf[files[name]] = files[asrun.Scenario]
				}
			}
			if got := filesIn(t, out); shown != nil && !maps.Equal(got, shown) {
				t.Fatalf("seed %d, step %d: the results are %q, not %q", seed, step, got, shown)
			}
			lost, all := maps.Clone(scenarioOf), filesBelow(t, out)
			for name, text := range all {
				if lost[text] == all[filepath.ToSlash(filepath.Join(filepath.Dir(name), asrun.Scenario))] {
					delete(lost, text)
				}
			}
			if len(lost) > 0 {
				t.Fatalf("seed %d, step %d: %q are lost", seed, step, lost)
			}
		}
	}
}

// perform takes files to out as a run or a download does, and reports whether they are its results.
func perform(t *testing.T, random *rand.Rand, out string, files map[string]string, isRun bool) bool {
	t.Helper()
	from, err := t.TempDir(), error(nil)
	if isRun {
		from, err = written.Begin(out, nil)
		check(t, err)
		check(t, written.KeepInputs(from, nil))
	}
	write(t, from, files)
	if files["summary.json"] == "" {
		return false
	}
	if from == out {
		check(t, written.RemoveUnlisted(out))
		return true
	}
	// A download that is less complete goes to the folder Aside, and has no third place.
	replacesMain := isRun || strings.Contains(files["summary.json"], `"interrupted": false`)
	isHeld := random.IntN(3) == 0 && filesIn(t, out)["summary.json"] != "" && replacesMain
	if isHeld {
		holdFile(t, from, random.IntN(4))
	}
	where, err := written.Deliver(from, out)
	if where == "" || usage.Is(err) || (err != nil && !isHeld) {
		t.Fatalf("delivered to %q: %v", where, err)
	}
	if got := filesIn(t, where); !maps.Equal(got, files) {
		t.Fatalf("%s has %q, not %q", where, got, files)
	}
	return where == out
}

func TestResumeKeepsNoSecondTableUnlessItLacksInputs(t *testing.T) {
	out := t.TempDir()
	check(t, written.Guard(out))
	write(t, out, map[string]string{asrun.Journal: inputsHeader + "2,x\n1,x\n3,"})
	for _, c := range []struct {
		rows string
		kept int
	}{{"1,x\n2,x\n", 0}, {"1,x\n", 1}, {"", 1}} {
		check(t, written.KeepInputs(out, []byte(inputsHeader+c.rows)))
		if kept, err := written.KeptInputs(out); len(kept) != c.kept {
			t.Errorf("before the rows %q, %q are kept: %v", c.rows, kept, err)
		}
	}
}

// A link to itself stands for any error other than "not found".
func TestWhatCannotBeSeenIsNotAbsent(t *testing.T) {
	loop := filepath.Join(t.TempDir(), "loop")
	check(t, os.Symlink(loop, loop))
	_, unread := written.ResultsIn(loop)
	_, unlisted := written.Earlier(loop)
	for call, err := range map[string]error{
		"ResultsIn": unread, "Earlier": unlisted, "Check": written.Check(loop, nil),
		"CheckBegin": written.CheckBegin(loop), "CheckFile": written.CheckFile(filepath.Join(loop, "a")),
		"KeepInputs": written.KeepInputs(loop, nil), "Open": written.Open(loop, "a.csv"),
		"Remove": written.Remove(loop, "a.csv"), "RemoveUnlisted": written.RemoveUnlisted(loop),
	} {
		if err == nil {
			t.Errorf("%s has taken the directory for an empty one", call)
		}
	}
}

func TestTornLineDoesNotSpoilTheNext(t *testing.T) {
	out := t.TempDir()
	put(t, out, written.Record, "torn li")
	check(t, written.Guard(out))
	write(t, out, map[string]string{"a.csv": "new"})
	check(t, written.Check(out, []string{"a.csv"}))
}
