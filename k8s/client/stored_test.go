package client

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/saved/tablestore"
)

// describe does what the commands of "simnode k8s store" do that print JSON.
func (s *server) describe(ctx context.Context, verb, where string, w io.Writer) (err error) {
	var answer any
	var other []byte
	if s.locked(func() { other = s.sends }); other != nil {
		_, err := w.Write(other)
		return err
	}
	switch verb {
	case "list":
		answer, err = SurveyStore(ctx, where)
	case "tidy":
		answer, err = tablestore.TidyShared(ctx, where)
	case "inputs":
		answer, err = tablestore.LargeInputs(ctx, where)
	case "show":
		answer, err = DescribePlace(ctx, where)
	case "delete":
		answer, err = ErasePlace(ctx, where)
	case "programs":
		s.locked(func() { answer = s.held })
	case "held-alone":
		answer, err = tablestore.HeldAlone(ctx, where)
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(answer)
}

// prune does what "simnode k8s store prune-study" does, but leaves s.held as it is.
func (s *server) prune(ctx context.Context, where, request string, w io.Writer) error {
	var r PruneRequest
	var p Pruned
	err := json.Unmarshal([]byte(request), &r)
	if err == nil {
		s.locked(func() { p.Pruning, err = turns.Prune(s.held, nil, r.Named) })
	}
	if err == nil {
		p.Programs, err = tablestore.PrunePrograms(ctx, where, r.Pinned, p.Pruning, r.OnlyShow)
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(p)
}

type fileSet = map[string]string

const (
	runSummary     = `{"scenario": "town", "digest": "abc", "results": {"partial": true}}`
	partialSummary = `{"scenario": "town", "interrupted": true, "digest": "abc"}`
	sweepSummary   = `{"scenario": "town", "output_names": []}`
	// killed stands for the exit code of an attempt that has no end.
	killed = -1
)

// attempt returns the record of a rank, or of a part if name says so, that started at minute n.
func attempt(n int, job, name string, code int, message string) fileSet {
	r := attempts.Record{Name: name, Job: job, Started: time.Date(2030, 1, 1, 0, n, 0, 0, time.UTC)}
	if code != killed {
		r.End = &attempts.End{At: r.Started.Add(time.Second), Code: code, Message: message}
	}
	dir := checkpointsDir
	if strings.HasPrefix(name, "part-") {
		dir = resultsDir
	}
	data, _ := json.Marshal(r)
	return fileSet{fmt.Sprintf("%s/%s/%s-%s.json", dir, attempts.Dir, r.Started.Format("20060102T150405.000000Z"), name): string(data)}
}

func union(sets ...fileSet) fileSet {
	all := fileSet{}
	for _, set := range sets {
		maps.Copy(all, set)
	}
	return all
}

// tree lists the files and the empty directories below dir.
func tree(dir string) (names []string) {
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, _ error) error {
		if entries, _ := os.ReadDir(filepath.Join(dir, name)); name != "." && len(entries) == 0 {
			names = append(names, name)
		}
		return nil
	})
	return names
}

func TestStoreTellsWhatBecameOfTheWork(t *testing.T) {
	ending, _ := stored.Seal(endingHeader, map[string]string{"hash": "x", "failure": "old fuse"})
	checkpoint := fileSet{"checkpoints/town-abcdefgh-job-1/run": ""}
	for _, c := range []struct {
		want  string
		files fileSet
	}{
		{"run done 0 ", fileSet{summaryKey: runSummary}},
		{"sweep done 0 ", fileSet{summaryKey: `{"output_names": [` + strings.Repeat(" ", 1<<20)}},
		{"run stopped 0 ", checkpoint},
		{"run stopped 0 ", union(checkpoint, fileSet{summaryKey: "\x00", endingsDir + "a": "damaged"})},
		{"sweep stopped 0 ", fileSet{"results/ledger/a.rows": ""}},
		{"run partial 0 ", fileSet{summaryKey: partialSummary}},
		{"run partial 130 a: exit code 130: early", union(fileSet{summaryKey: partialSummary}, attempt(1, "j", "a", 130, "early"))},
		{"run failed 0 old fuse", fileSet{endingsDir + "a": string(ending)}},
		{"run stopped 0 ", union(fileSet{endingsDir + "a": string(ending)}, attempt(1, "j", "a", 75, "told to end"))},
		{"run failed 1 b: exit code 1: fuse", union(attempt(1, "j", "a", 75, ""), attempt(2, "j", "b", 1, "fuse"))},
		{"run stopped 0 ", union(attempt(1, "j", "a", 1, "fuse"), attempt(2, "k", "b", 75, ""))},
		{"run failed 1 a: exit code 1: fuse", union(fileSet{summaryKey: partialSummary}, attempt(1, "j", "a", 130, ""), attempt(2, "k", "a", 1, "fuse"))},
		{"sweep failed 0 part-1: killed", union(attempt(1, "j", "part-0", 0, ""), attempt(2, "j", "part-1", killed, ""))},
	} {
		dir := t.TempDir()
		writeFiles(t, dir, c.files)
		before := tree(dir)
		s, err := DescribePlace(t.Context(), dir)
		if err != nil || s == nil {
			t.Fatalf("%s: %v, %v", c.want, s, err)
		}
		if got := fmt.Sprint(s.Shape, " ", s.State, " ", s.Last.ExitCode, " ", s.Last.Reason); !strings.HasPrefix(got, c.want) {
			t.Errorf("%q is described as %q, want %q", before, got, c.want)
		}
		if !slices.Equal(tree(dir), before) {
			t.Errorf("%q has become %q", before, tree(dir))
		}
	}
}

// sharedStore returns the files of a store with two runs, one below the other, a sweep, and files
// of a user. ofDay are those that simnode has written at the place "day".
func sharedStore() (all fileSet, ofDay []string) {
	all = fileSet{
		"day/results/notes.txt": "", "day/results/mine/a.csv": "", "day/checkpoints/model.pt": "", "day/input.csv": "",
		"day/wide/results/summary.json": partialSummary, "day2/results/ledger/a.rows": "",
		"paper/results/a.csv": "", "paper/results/summary.json": `{"mine": 1}`, "paper/checkpoints/model.pt": "",
	}
	ofDay = []string{
		"day/results/summary.json", "day/results/trips.csv", "day/results/.lock", "day/results/trips.csv.1.tmp", "day/scenario-0123456789/day.simnode",
		"day/checkpoints/ranks/ended/finished", "day/checkpoints/day-abcdefgh-job-1/parts/1",
	}
	for _, name := range ofDay {
		all[name] = runSummary
	}
	return all, ofDay
}

// checkSurveyAndErase works on a sharedStore. left lists its files.
func checkSurveyAndErase(t *testing.T, at func(path string) string, left func() []string) {
	all, ofDay := sharedStore()
	found, err := SurveyStore(t.Context(), at(""))
	var got []string
	for _, s := range found {
		got = append(got, fmt.Sprint(s.Path, " ", s.Shape, " ", s.State, " ", s.Files))
	}
	if want := []string{"day run done 7", "day/wide run partial 1", "day2 sweep stopped 1"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("found %q, want %q; %v", got, want, err)
	}
	for _, path := range []string{"/paper", "/missing", "/missing/too", "/da"} {
		if s, err := ErasePlace(t.Context(), at(path)); s != nil || err != nil {
			t.Errorf("%s: %+v, %v", path, s, err)
		}
	}
	s, err := ErasePlace(t.Context(), at("/day"))
	if err != nil || s.Files != len(ofDay) || s.Bytes != int64(len(ofDay)*len(runSummary)) || s.Others != 3 {
		t.Errorf("erased %+v, %v", s, err)
	}
	if _, err := ErasePlace(t.Context(), at("/day2")); err != nil {
		t.Error(err)
	}
	maps.DeleteFunc(all, func(name, _ string) bool { return slices.Contains(ofDay, name) || strings.HasPrefix(name, "day2/") })
	if got, want := slices.Sorted(slices.Values(left())), slices.Sorted(maps.Keys(all)); !slices.Equal(got, want) {
		t.Errorf("left %q, want %q", got, want)
	}
}

func TestOnlyWhatSimnodeWroteIsListedAndErased(t *testing.T) {
	dir := t.TempDir()
	all, _ := sharedStore()
	writeFiles(t, dir, all)
	checkSurveyAndErase(t, func(path string) string { return dir + path }, func() []string { return tree(dir) })
}
