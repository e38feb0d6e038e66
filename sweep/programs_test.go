package sweep

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/usage"
)

func buildNamed(digit string) string { return strings.Repeat(digit, 16) }

// attribute makes all that this build has stored in out the work of the build with the given digit.
func attribute(t *testing.T, out, digit string) {
	t.Helper()
	check(t, os.RemoveAll(filepath.Join(out, crewDir))) // whose names stand for this build too
	renameBuild(t, out, version.Build(), buildNamed(digit))
}

func renameBuild(t *testing.T, out, from, to string) {
	t.Helper()
	swap := func(text []byte) []byte { return bytes.ReplaceAll(text, []byte(from), []byte(to)) }
	store, err := openOutputStore(t.Context(), out)
	check(t, err)
	defer store.Close()
	for name := range store.sizes {
		path := filepath.Join(out, ledgerDir, name)
		switch filepath.Ext(name) {
		case turns.Suffix, checkSuffix, ".part", filepath.Ext(usedFile):
			var content json.RawMessage
			check(t, store.read(t.Context(), name, &content))
			check(t, store.write(t.Context(), name, json.RawMessage(swap(content))))
		case ".rows":
			was, err := os.ReadFile(path)
			check(t, err)
			var now []byte
			for line := range bytes.Lines(was) {
				var r Row
				if _, _, data, ok := decodeLine(line); ok {
					check(t, json.Unmarshal(swap(data), &r))
					line, err = encodeLine(r)
					check(t, err)
				}
				now = append(now, line...)
			}
			check(t, os.WriteFile(path, now, 0o600))
		}
		check(t, os.Rename(path, string(swap([]byte(path)))))
	}
}

// asReleased makes the ledger in out look like one of a release that stored no turns.
func asReleased(t *testing.T, out string) {
	t.Helper()
	store, err := openOutputStore(t.Context(), out)
	check(t, err)
	defer store.Close()
	check(t, store.Delete(t.Context(), ledgerDir+"/"+version.Build()+turns.Suffix))
	check(t, store.Delete(t.Context(), ledgerDir+"/"+usedFile))
	for name := range store.sizes {
		switch path := filepath.Join(out, ledgerDir, name); filepath.Ext(name) {
		case doneSuffix, resultsSuffix:
			check(t, os.Rename(path, strings.Replace(path, "-"+version.Build(), "", 1)))
		case ".part":
			var m marker
			check(t, store.read(t.Context(), name, &m))
			m.Builds = nil
			check(t, store.write(t.Context(), name, m))
		}
	}
	attribute(t, out, "0")
}

// told runs a sweep, and also returns all that it has said.
func told(t *testing.T, s *Sweep, o Options) (result *Summary, last Progress, said string) {
	t.Helper()
	o.Notify = func(text string) { said += text + "\n" }
	result, last = ran(t, s, o)
	return result, last, said
}

func TestRunsOfAnotherProgramCountOnlyOnRequest(t *testing.T) {
	type step struct {
		replications    string
		resume          bool
		reused          int
		advised, warned bool
		// becomes is the build to which the work so far is then attributed.
		becomes string
	}
	for name, steps := range map[string][]step{
		"anew": {
			{replications: "3", becomes: "a"},
			{replications: "3", advised: true},
			{replications: "4", reused: 3, advised: true},
		},
		"a request holds for one command": {
			{replications: "3", becomes: "a"},
			{replications: "4", resume: true, reused: 3, warned: true},
			{replications: "4", resume: true, reused: 4, warned: true},
			{replications: "4", reused: 1, advised: true},
		},
		"what was left aside does not come back": {
			{replications: "5", becomes: "a"},
			{replications: "2", advised: true},
			{replications: "3", resume: true, reused: 2, advised: true, becomes: "b"},
			{replications: "5", resume: true, reused: 3, advised: true, warned: true},
		},
		"what was taken over is passed on": {
			{replications: "2", becomes: "a"},
			{replications: "3", resume: true, reused: 2, warned: true, becomes: "b"},
			{replications: "4", resume: true, reused: 3, warned: true},
		},
	} {
		out := t.TempDir()
		for i, want := range steps {
			result, p, said := told(t, diceSweep(t, "replications: "+want.replications), Options{Out: out, Resume: want.resume})
			got := want
			got.reused = p.Reused
			got.advised = strings.Count(said, "--resume="+buildNamed("a")) == 1
			got.warned = strings.Contains(strings.Join(result.Warnings, " "), "[other-program]")
			if got != want {
				t.Errorf("%s, step %d: got %+v, want %+v; it said %q", name, i, got, want, said)
			}
			if want.becomes != "" {
				attribute(t, out, want.becomes)
			}
		}
	}
}

func TestTheAdviceToResumeStillWorksAfterANewStart(t *testing.T) {
	out := t.TempDir()
	s := diceSweep(t, "replications: 6")
	ran(t, s, Options{Out: out})
	attribute(t, out, "a")
	if _, p, said := told(t, s, Options{Out: out, Part: Part{0, 3}}); p.Reused != 0 || !strings.Contains(said, "--resume") {
		t.Fatalf("got %+v and %q", p, said)
	}
	if _, p := ran(t, s, Options{Out: out, ResumeBuild: buildNamed("a")}); p.Reused != 6 {
		t.Errorf("got %+v, want all runs reused", p)
	}
}

func TestBuildsOfOneProgramShareTheirRuns(t *testing.T) {
	out := t.TempDir()
	s := diceSweep(t, "replications: 3")
	ran(t, s, Options{Out: out})
	attribute(t, out, "a")
	t.Setenv(version.BuildsVariable, strings.Repeat("a", 16)+","+version.Build())
	if result, p, said := told(t, s, Options{Out: out}); p.Reused != 3 || said != "" || len(result.Warnings) > 0 {
		t.Errorf("got %+v, %q and the warnings %q", p, said, result.Warnings)
	}
}

func TestPartsOfAnEditedModelGiveItsResults(t *testing.T) {
	for _, c := range []struct{ merge, released bool }{{false, false}, {true, false}, {false, true}, {true, true}} {
		out, want := t.TempDir(), t.TempDir()
		s := diceSweep(t, "replications: 4")
		part := func(i int) *Summary {
			result, _ := ran(t, s, Options{Out: out, Part: Part{i, 2}, Merge: c.merge})
			return result
		}
		t.Setenv("DICE_EDIT", "")
		part(0)
		part(1)
		if c.released {
			asReleased(t, out)
		} else {
			attribute(t, out, "a")
		}
		t.Setenv("DICE_EDIT", "yes")
		if isMerged := part(0) != nil; isMerged != c.merge {
			t.Errorf("%+v: the first part has merged: %t", c, isMerged)
		}
		if _, err := os.Stat(filepath.Join(out, "points.csv")); err != nil && c.merge {
			t.Errorf("%+v: the earlier results are gone", c)
		}
		if part(1) == nil {
			mergeIn(t, out)
		}
		ran(t, s, Options{Out: want})
		sameResults(t, "the edited model", out, want)
	}
}

func mergeIn(t *testing.T, out string) (result *Summary, last Progress) {
	t.Helper()
	parts, err := FindParts(t.Context(), []string{out}, testModels())
	check(t, err)
	defer parts.Close()
	if len(parts.Unfinished) > 0 {
		t.Fatalf("the parts %v are unfinished", parts.Unfinished)
	}
	result, err = parts.Merge(t.Context(), Options{Out: out, Workers: 1, Progress: func(p Progress) { last = p }})
	check(t, err)
	return result, last
}

func TestPartsOfDifferentProgramsAreMerged(t *testing.T) {
	for _, c := range []struct{ merge, released bool }{{false, false}, {true, false}, {false, true}} {
		out := t.TempDir()
		s := diceSweep(t, "replications: 4")
		ran(t, s, Options{Out: out, Part: Part{0, 2}, Merge: c.merge})
		if c.released {
			asReleased(t, out)
		} else {
			attribute(t, out, "a")
		}
		result, p := ran(t, s, Options{Out: out, Part: Part{1, 2}, Merge: c.merge})
		if !c.merge {
			result, p = mergeIn(t, out)
		}
		// Only sweep merge is a request, and uses the other program's runs.
		if result == nil || result.Runs != 4 || (len(result.Warnings) == 0) != c.merge || (!c.merge && p.Reused != 4) {
			t.Errorf("%+v: got %+v after %+v", c, result, p)
		}
	}
}

func TestAMergeSaysThatItsRunsAreFromAnotherProgram(t *testing.T) {
	out := t.TempDir()
	ran(t, diceSweep(t, "replications: 4"), Options{Out: out, Part: Part{0, 1}})
	if own, _ := mergeIn(t, out); own.OtherProgram != "" || len(own.Warnings) > 0 {
		t.Errorf("its own runs: got %+v", own)
	}
	attribute(t, out, "a")
	if other, _ := mergeIn(t, out); other.OtherProgram == "" || len(other.Warnings) == 0 {
		t.Errorf("the runs of another program: got %+v", other)
	}
}

func TestARequestIsRefusedIfARunDoesNotRepeat(t *testing.T) {
	for _, after := range []string{"[1, 2]", "[1, 2, 3]"} {
		design := func(means string) *Sweep { return diceSweep(t, "replications: 2, vary: {params.mean: "+means+"}") }
		o := Options{Out: t.TempDir(), Workers: 1, Resume: true}
		t.Setenv("DICE_EDIT", "")
		ran(t, design("[1, 2]"), o)
		attribute(t, o.Out, "a")
		t.Setenv("DICE_EDIT", "yes")
		if _, err := design(after).Run(t.Context(), o); !usage.Is(err) || !strings.Contains(err.Error(), "without --resume") {
			t.Errorf("%s: got %v", after, err)
		}
		o.Resume = false
		if _, p := ran(t, design(after), o); p.Reused != 0 {
			t.Errorf("%s: without the request, got %+v", after, p)
		}
	}
}

func TestAnEarlierDesignOfAnotherProgramCountsOnlyOnRequest(t *testing.T) {
	out := t.TempDir()
	ran(t, diceSweep(t, "replications: 2, vary: {params.mean: [1, 2]}"), Options{Out: out})
	attribute(t, out, "a")
	s := diceSweep(t, "replications: 2, vary: {params.mean: [1, 2, 3]}")
	if _, p := ran(t, s, Options{Out: out, Resume: true}); p.Reused != 4 {
		t.Errorf("on request: got %+v", p)
	}
	// This build has now copied those runs to files of its own.
	if _, p, said := told(t, s, Options{Out: out}); p.Reused != 2 || !strings.Contains(said, "--resume") {
		t.Errorf("without one: got %+v and %q", p, said)
	}
}

func TestAMergeLeavesThePartsOfAReplacedProgramUnfinished(t *testing.T) {
	out := t.TempDir()
	s := diceSweep(t, "replications: 4")
	ran(t, s, Options{Out: out, Part: Part{0, 2}})
	ran(t, s, Options{Out: out, Part: Part{1, 2}})
	attribute(t, out, "a")
	ran(t, s, Options{Out: out, Part: Part{0, 2}})
	for _, merger := range []string{"the edited program", "a third program"} {
		parts, err := FindParts(t.Context(), []string{out}, testModels())
		check(t, err)
		parts.Close()
		if want := []Part{{1, 2}}; !slices.Equal(parts.Unfinished, want) || !slices.Equal(parts.Replaced, want) {
			t.Errorf("for %s, %v are unfinished and %v replaced", merger, parts.Unfinished, parts.Replaced)
		}
		attribute(t, out, "b")
	}
	renameBuild(t, out, buildNamed("a"), version.Build())
	if own, p := mergeIn(t, out); p.Reused != 4 || len(own.Warnings) > 0 {
		t.Errorf("the first program has reused %d runs, and warns %q", p.Reused, own.Warnings)
	}
}

func TestAMergeAdoptsOnlyToAddOrCopyRuns(t *testing.T) {
	hasTurn := func(out string) bool {
		_, err := os.Stat(filepath.Join(out, ledgerDir, version.Build()+turns.Suffix))
		return err == nil
	}
	out, other := t.TempDir(), t.TempDir()
	ran(t, diceSweep(t, "replications: 4"), Options{Out: out, Part: Part{0, 2}})
	attribute(t, out, "a")
	ran(t, diceSweep(t, "replications: 4"), Options{Out: other, Part: Part{0, 1}})
	attribute(t, other, "a")
	if mergeIn(t, other); hasTurn(other) {
		t.Error("a merge that adds no run has stored a turn")
	}
	for source, to := range map[string]string{out: out, other: t.TempDir()} {
		parts, err := FindParts(t.Context(), []string{source}, testModels())
		check(t, err)
		_, err = parts.Merge(t.Context(), Options{Out: to, Workers: 1})
		if parts.Close(); err != nil || !hasTurn(to) {
			t.Errorf("a merge that adds or copies runs has stored no turn (%v)", err)
		}
	}
}

// The edit makes every check fail, so a start that succeeds has made none.
func TestAnAdoptionIsCheckedOnce(t *testing.T) {
	out := t.TempDir()
	s := diceSweep(t, "replications: 6")
	ran(t, diceSweep(t, "replications: 3"), Options{Out: out})
	attribute(t, out, "a")
	t.Setenv("DICE_EDIT", "yes")
	for range 2 {
		if _, err := s.Run(t.Context(), Options{Out: out, Part: Part{0, 3}, Workers: 1, Resume: true}); !usage.Is(err) {
			t.Fatalf("a refused program is not checked again: %v", err)
		}
	}
	t.Setenv("DICE_EDIT", "")
	ran(t, s, Options{Out: out, Part: Part{0, 3}, Resume: true})
	t.Setenv("DICE_EDIT", "yes")
	for i := 1; i < 3; i++ {
		if _, p := ran(t, s, Options{Out: out, Part: Part{i, 3}, Resume: true}); p.Reused != 1 {
			t.Errorf("part %d has reused %d runs", i, p.Reused)
		}
	}
}

func TestAnAdoptionLeavesOutTheRowsThatAFileGetsLater(t *testing.T) {
	out := t.TempDir()
	ran(t, diceSweep(t, "replications: 4"), Options{Out: out, Workers: 1})
	attribute(t, out, "a")
	files, _ := filepath.Glob(filepath.Join(out, ledgerDir, "*.rows"))
	whole, err := os.ReadFile(files[0])
	check(t, err)
	check(t, os.WriteFile(files[0], whole[:bytes.IndexByte(whole, '\n')+20], 0o600))
	ran(t, diceSweep(t, "replications: 1"), Options{Out: out, Resume: true})
	check(t, os.WriteFile(files[0], whole, 0o600))
	if _, p, said := told(t, diceSweep(t, "replications: 3"), Options{Out: out, Resume: true}); p.Reused != 1 || said == "" {
		t.Errorf("%d runs are reused, and it says %q", p.Reused, said)
	}
	if _, p := ran(t, diceSweep(t, "replications: 4"), Options{Out: out, ResumeBuild: buildNamed("a")}); p.Reused != 4 {
		t.Errorf("after the advice, %d runs are reused", p.Reused)
	}
}

func TestPruningKeepsWhatTheLastProgramUses(t *testing.T) {
	out := t.TempDir()
	ledger := func() string {
		entries, err := os.ReadDir(filepath.Join(out, ledgerDir))
		check(t, err)
		return fmt.Sprint(entries)
	}
	for _, digit := range []string{"a", "b"} {
		ran(t, diceSweep(t, "replications: 2"), Options{Out: out, Part: Part{0, 1}})
		attribute(t, out, digit)
	}
	s := diceSweep(t, "replications: 3")
	ran(t, s, Options{Out: out, Resume: true})
	for _, onlyShow := range []bool{true, false} {
		p, err := Prune(t.Context(), out, nil, onlyShow)
		check(t, err)
		if len(p.Removed) != 1 || p.Removed[0].Build != buildNamed("a") || strings.Contains(ledger(), buildNamed("a")) != onlyShow {
			t.Errorf("got %+v, and the ledger has %s", p, ledger())
		}
	}
	if _, p, said := told(t, s, Options{Out: out, Resume: true}); p.Reused != 3 || said != "" {
		t.Errorf("%d runs are reused, and it says %q", p.Reused, said)
	}
}

func TestPruningKeepsTheRunsBehindTheResultsOfAMerge(t *testing.T) {
	for name, c := range map[string]struct {
		partsOfA []int
		merger   string
	}{
		"the replaced program merges": {[]int{0, 1}, "a"},
		"two programs did the parts":  {[]int{1}, "b"},
	} {
		out := t.TempDir()
		s := diceSweep(t, "replications: 4")
		for _, i := range c.partsOfA {
			ran(t, s, Options{Out: out, Part: Part{i, 2}})
		}
		attribute(t, out, "a")
		ran(t, s, Options{Out: out, Part: Part{0, 2}})
		attribute(t, out, "b")
		renameBuild(t, out, buildNamed(c.merger), version.Build())
		mergeIn(t, out)
		p, err := Prune(t.Context(), out, nil, false)
		check(t, err)
		if _, last := mergeIn(t, out); len(p.Removed) > 0 || len(p.Kept) != 2 || last.Reused != 4 {
			t.Errorf("%s: %d runs are left after %+v", name, last.Reused, p)
		}
		attribute(t, out, c.merger)
		ran(t, s, Options{Out: out})
		if p, err := Prune(t.Context(), out, nil, false); len(p.Removed) != 2 || err != nil {
			t.Errorf("%s: after the whole sweep of another program, got %+v (%v)", name, p, err)
		}
	}
}

func TestAMergeSaysThatItPrefersTheRunsInItsOutput(t *testing.T) {
	source, used := t.TempDir(), t.TempDir()
	s := diceSweep(t, "replications: 2")
	ran(t, s, Options{Out: source, Part: Part{0, 1}})
	attribute(t, source, "a")
	ran(t, s, Options{Out: used})
	for _, out := range []string{used, t.TempDir(), source} {
		parts, err := FindParts(t.Context(), []string{source}, testModels())
		check(t, err)
		said := ""
		_, err = parts.Merge(t.Context(), Options{Out: out, Workers: 1, Notify: func(text string) { said += text }})
		if parts.Close(); err != nil || strings.Contains(said, "already has runs of this program") != (out == used) {
			t.Errorf("into the used directory: %t; it says %q (%v)", out == used, said, err)
		}
	}
}

func TestACompletedMergeCanBeRepeated(t *testing.T) {
	for _, isRebuilt := range []bool{false, true} {
		out := t.TempDir()
		ran(t, diceSweep(t, "replications: 4"), Options{Out: out, Part: Part{0, 2}})
		if isRebuilt {
			attribute(t, out, "a")
		}
		parts, err := FindParts(t.Context(), []string{out}, testModels())
		check(t, err)
		_, err = parts.Merge(t.Context(), Options{Out: out, Workers: 1})
		parts.Close()
		check(t, err)
		if _, p := mergeIn(t, out); p.Reused != 4 {
			t.Errorf("rebuilt: %t; %d runs are reused", isRebuilt, p.Reused)
		}
	}
}

func TestAMistypedBuildIsRefusedWithTheRightOnes(t *testing.T) {
	out := t.TempDir()
	s := diceSweep(t, "replications: 1")
	ran(t, s, Options{Out: out})
	attribute(t, out, "a")
	_, err := s.Run(t.Context(), Options{Out: out, ResumeBuild: "aaaa"})
	if !usage.Is(err) || !strings.Contains(err.Error(), "name one of build "+buildNamed("a")) {
		t.Errorf("got %v", err)
	}
}

func TestAnAdoptionPrefersOwnRunsOfASmallerDesign(t *testing.T) {
	design := func(means string) *Sweep { return diceSweep(t, "replications: 2, vary: {params.mean: "+means+"}") }
	out := t.TempDir()
	ran(t, design("[1, 2, 3]"), Options{Out: out})
	attribute(t, out, "a")
	ran(t, design("[1, 2]"), Options{Out: out})
	o := Options{Out: out, ResumeBuild: buildNamed("a")}
	whole := design("[1, 2, 3]")
	if _, p := ran(t, whole, o); p.Reused != p.Done {
		t.Errorf("%d of %d runs are reused, want all", p.Reused, p.Done)
	}
	used, err := whole.copyLedger(t.Context(), o.withDefaults(), t.TempDir())
	check(t, err)
	for point, want := range []string{version.Build(), version.Build(), buildNamed("a")} {
		if rows, err := used.Read(point, 0, 2); err != nil || rows[0].Build != want || rows[1].Build != want {
			t.Errorf("point %d has the runs %+v (%v), want those of %s", point, rows, err, want)
		}
	}
}

func TestTheSpotCheckPassesOverRunsThatTheMendedModelHasReplaced(t *testing.T) {
	design := func(replications, means string) *Sweep {
		return diceSweep(t, "replications: "+replications+", vary: {params.mean: "+means+"}")
	}
	out := t.TempDir()
	ran(t, design("2", "[1, 2]"), Options{Out: out})
	attribute(t, out, "a")
	t.Setenv("DICE_EDIT", "mended")
	o := Options{Out: out, ResumeBuild: buildNamed("a"), Workers: 1}
	ran(t, design("1", "[1, 2, 3]"), Options{Out: out})
	if _, err := design("2", "[1, 2]").Run(t.Context(), o); !usage.Is(err) {
		t.Errorf("got %v, want a refusal of the second replications, which only the old model has", err)
	}
	ran(t, design("2", "[1, 2, 3]"), Options{Out: out})
	s, want := design("2", "[1, 2]"), t.TempDir()
	ran(t, s, o)
	ran(t, s, Options{Out: want})
	sameResults(t, "after the adoption", out, want)
}
