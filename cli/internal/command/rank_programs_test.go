package command

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/testing/turnstest"
	"github.com/simnode/simnode/sim"
)

//simnode:norace the ranks are other processes, whose paths the tests of server cover
func TestRanksUseTheWorkOfAnotherProgramOnlyOnRequest(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	at := func(name string) string { return filepath.Join(dir, name) }
	edited, third := rebuild(t, dir), rebuild(t, dir)
	if err := os.WriteFile(third.path, []byte(read2(t, third.path)+"\n"), 0o777); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	rank := append([]string{"node"}, onLoopback("--job", at("s.yaml"), "--data", at("rank"), "--archive", at("a"))...)
	resuming := append([]string{"node", "--resume"}, rank[1:]...)
	stored := func() string {
		var s struct{ Digest string }
		if err := json.Unmarshal([]byte(read2(t, at("a/results/summary.json"))), &s); err != nil {
			t.Fatal(err)
		}
		return s.Digest
	}
	succeeds(t, rank...)
	first := stored()

	cmd, stderr := edited.command(true, rank...)
	err := cmd.Run()
	if line, _, _ := strings.Cut(stderr.String(), "\n"); err != nil || !strings.Contains(line, "--resume") {
		t.Fatalf("%v: %s", err, stderr.String())
	}
	second := stored()
	if second == first {
		t.Fatal("the edited program has the earlier answer")
	}
	edited.says(true, Done, "already finished", rank...)

	// A program without work adopts that of the newest other.
	third.says(false, BadUsage, "this program gives different events or states", resuming...)
	third.says(false, BadUsage, "own run, without --resume", resuming...)
	third.says(true, Done, "has computed only the results", resuming...)
	if got := stored(); got != second {
		t.Errorf("--resume gives %s, not %s", got, second)
	}

	r := simnode(t.Context(), rank...)
	if r.code != Done || strings.Contains(r.stderr, "from=\"the beginning\"") || stored() != first {
		t.Errorf("the first program has not found its own work: exit %d: %s", r.code, r.stderr)
	}

	// A start that was interrupted is continued, and only the advice reaches the finished run.
	cmd, stderr = third.command(false, append(rank, "--pace", "0.001")...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, stderr, "run submitted")
	_ = cmd.Process.Signal(os.Interrupt)
	_ = cmd.Wait()
	advice := "--resume=" + version.Build()
	if !strings.Contains(stderr.String(), advice) {
		t.Errorf("the start does not advise %s: %s", advice, stderr)
	}
	third.says(false, Done, "found no difference", append(rank, advice)...)
	if got := stored(); got != first {
		t.Errorf("%s gives %s, not %s", advice, got, first)
	}
	third.says(false, BadUsage, "name one of build "+version.Build(), append(rank, "--resume=0123456789abcdef")...)

	runs := func() int {
		dirs, _ := filepath.Glob(at("a/*-job-*/checkpoints"))
		return len(dirs)
	}
	before := runs()
	if table := succeeds(t, "prune", at("a"), "--dry-run"); !strings.Contains(table, edited.build()) || runs() != before {
		t.Errorf("%d of %d runs are left after a dry run, which prints %s", runs(), before, table)
	}
	if succeeds(t, "prune", at("a")); runs() >= before {
		t.Errorf("%d of %d runs are left", runs(), before)
	}
	third.says(false, Done, "already finished", resuming...)
	if table := succeeds(t, "prune", at("a"), "--dry-run"); !strings.Contains(table, version.Build()) {
		t.Errorf("a dry run does not list the adopted build: %s", table)
	}
}

//simnode:norace the ranks are other processes, whose paths the tests of server cover
func TestPruningKeepsAFinishedRunUntilAnEditHasFinished(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	edited := rebuild(t, dir)
	t.Parallel()
	store := filepath.Join(dir, "a")
	rank := append([]string{"node"}, onLoopback("--job", filepath.Join(dir, "s.yaml"), "--data", filepath.Join(dir, "rank"),
		"--archive", store)...)
	succeeds(t, rank...)

	cmd, stderr := edited.command(false, append(rank, "--pace", "0.001")...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, stderr, "run submitted")
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	if table := succeeds(t, "prune", store); !strings.Contains(table, "has finished in place of "+version.Build()) {
		t.Errorf("the finished run is not kept:\n%s", table)
	}

	edited.says(false, Done, "run submitted", rank...)
	// An edit that fails in its results leaves a closing checkpoint, but no final ending.
	ending, aside := filepath.Join(store, "ranks", "ended", "finished"), filepath.Join(dir, "ending")
	if err := os.Rename(ending, aside); err != nil {
		t.Fatal(err)
	}
	if table := succeeds(t, "prune", store); !strings.Contains(table, "has finished in place of "+version.Build()) {
		t.Errorf("the finished run is not kept after an edit without results:\n%s", table)
	}
	if err := os.Rename(aside, ending); err != nil {
		t.Fatal(err)
	}
	if table := succeeds(t, "prune", store); !regexp.MustCompile(version.Build() + ".* removed").MatchString(table) {
		t.Errorf("the replaced run is not removed:\n%s", table)
	}
}

func TestTheLogOfARankNamesTheCommandsOfItsProgram(t *testing.T) {
	c := Console{Program: "harbour"}
	root := new(cobra.Command)
	root.AddCommand(&cobra.Command{Use: "prune"})
	c.nameProgram(root)
	var log strings.Builder
	slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{ReplaceAttr: c.nameInLog})).Warn("use simnode prune a")
	if !strings.Contains(log.String(), "use harbour prune a") {
		t.Errorf("got %s", &log)
	}
}

func (b rebuilt) build() string { return version.BuildOf([]byte(read2(b.t, b.path))) }

// rankHistory is an archive in which several programs start, finish and are killed.
type rankHistory struct {
	*testing.T
	random   *rand.Rand
	dir      string
	programs map[string]rebuilt
	table    turnstest.Store
	// reached has the time of the furthest checkpoint from which a run can continue, by archived run.
	reached map[string]sim.Time
	// ending is the name in table of the stored ending, or "".
	ending string
}

//simnode:norace the ranks are other processes, whose paths the tests of server cover
func TestRandomStartsAndKillsOfRanksUseTheCheckpointsThatTheManualNames(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	programs := map[string]rebuilt{}
	for i := range 3 {
		b := rebuild(t, "")
		if err := os.WriteFile(b.path, []byte(read2(t, b.path)+strings.Repeat("\n", i)), 0o777); err != nil {
			t.Fatal(err)
		}
		programs[b.build()] = b
	}
	t.Parallel()
	// The hashes depend on the compiler, so the order is that of the files.
	builds := slices.SortedFunc(maps.Keys(programs), func(a, b string) int {
		return strings.Compare(programs[a].path, programs[b].path)
	})
	for seed, end := tier.CostlySeeds(16); seed < end; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := &rankHistory{T: t, random: rand.New(rand.NewPCG(seed, 0)), programs: programs, reached: map[string]sim.Time{}}
			h.dir = tempDirWith(t, map[string]string{"s.yaml": "model: ferry\n"})
			for step := 0; step < 7 && !t.Failed(); step++ {
				h.start(h.table.Draw(h.random, builds))
			}
		})
	}
}

func (h *rankHistory) start(program, request string) {
	want := h.table.Start(program, request)
	// With --keep-every, ranks remove none of their earlier runs.
	args := onLoopback("--job", "s.yaml", "--data", "rank", "--archive", "a", "--checkpoint-every-sim", "300h", "--keep-every", "1")
	if request != "" {
		args = append(args, "--resume="+request)
	}
	isFinished := slices.ContainsFunc(want.Usable, func(w turnstest.Work) bool { return w.Name == h.ending })
	isKilled := h.random.IntN(3) > 0 && !isFinished && !want.IsRefused
	h.Logf("%s starts with %q, killed %t: row %q", program, request, isKilled, want.Row)
	said, code := h.run(program, append([]string{"node"}, args...), isKilled)
	switch {
	case want.IsRefused != (code == BadUsage), !isKilled && !want.IsRefused && code != Done:
		h.Fatalf("exit code %d, want %+v: %s", code, want, said)
	case want.IsRefused:
		return
	case strings.Contains(said, "--resume=") != (len(want.Named) > 0), strings.Contains(said, "already finished") != isFinished:
		h.Fatalf("want %+v: %s", want, said)
	case isFinished:
		return
	}
	h.table.Remove(h.ending)
	h.ending = ""
	authors := []string{program}
	from := regexp.MustCompile(`run submitted.* from="?([^@"]+)`).FindStringSubmatch(said)
	var furthest sim.Time
	for _, w := range want.Usable {
		furthest = max(furthest, h.reached[w.Name])
		if w.Name == from[1] {
			authors = append(authors, w.Authors...)
		}
	}
	if h.reached[from[1]] != furthest || (furthest > 0 && len(authors) == 1) {
		h.Fatalf("it continues %s, but the furthest of %+v is at %v, in %v", from[1], want.Usable, furthest, h.reached)
	}
	h.noteWork(authors)
}

// run returns the log and the exit code of a rank, which may be killed after its first checkpoint.
func (h *rankHistory) run(program string, args []string, isKilled bool) (string, int) {
	b := h.programs[program]
	b.dir = h.dir
	if isKilled {
		args = append(args, "--pace", "7200000") // the whole run takes a second
	}
	cmd, stderr := b.command(false, args...)
	if err := cmd.Start(); err != nil {
		h.Fatal(err)
	}
	var code int
	ended := wait.Go(func() { code = exitCode(cmd.Wait()) })
	// A first checkpoint comes after the rank has removed an ending that does not count.
	for !wait.Within(context.Background(), 5*time.Millisecond, ended) {
		if isKilled && strings.Contains(stderr.String(), "checkpoint archived") {
			_ = cmd.Process.Kill()
		}
	}
	return stderr.String(), code
}

// noteWork tells the table what the last rank has stored.
func (h *rankHistory) noteWork(authors []string) {
	a, err := archive.Open(h.Context(), filepath.Join(h.dir, "a"))
	if err != nil {
		h.Fatal(err)
	}
	defer a.Close()
	names, _ := a.Names(h.Context())
	for _, name := range names {
		run, _ := a.Sub(name)
		list, _ := run.Checkpoints(h.Context())
		if _, known := h.reached[name]; known || len(list) == 0 {
			continue
		}
		h.reached[name] = 0
		for _, c := range list {
			if !c.Manifest.Closing {
				h.reached[name] = c.Manifest.At
			}
		}
		h.table.Add(turnstest.Work{Name: name, Authors: authors})
	}
	if _, err := os.Stat(filepath.Join(h.dir, "a/ranks/ended/finished")); err == nil {
		h.ending = "the ending"
		h.table.Add(turnstest.Work{Name: h.ending, Authors: authors})
	}
}
