package sweep

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/testing/turnstest"
	"github.com/simnode/simnode/usage"
)

// editHistory is a store in which this executable plays several programs in turn.
type editHistory struct {
	*testing.T
	random *rand.Rand
	// design has the means of the points that sweep, the latest sweep, has.
	design []int
	sweep  *Sweep
	out    string
	table  turnstest.Store
	// noted holds the files of rows that table knows.
	noted map[string]bool
}

const randomReplications = 4

func TestRandomStartsKillsAndMergesUseTheRunsThatTheManualNames(t *testing.T) {
	programs := []string{buildNamed("a"), buildNamed("b"), buildNamed("c")}
	for seed, end := tier.CostlySeeds(64); seed < end; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := &editHistory{T: t, random: rand.New(rand.NewPCG(seed, 0)), out: t.TempDir(), noted: map[string]bool{}}
			inParts := seed%2 == 0
			designs := [][]int{{1, 2}, {1, 2, 3}, {3, 1}}
			if seed%4 == 3 {
				designs = designs[:1]
			}
			for step := 0; step < 8 && !t.Failed(); step++ {
				h.choose(designs[h.random.IntN(len(designs))])
				program, request := h.table.Draw(h.random, programs)
				var part Part
				if inParts {
					part = Part{h.random.IntN(2), 2}
				}
				hasStarted := h.start(program, request, part)
				if inParts && hasStarted && h.random.IntN(2) == 0 {
					h.merge(programs[h.random.IntN(len(programs))])
				}
			}
		})
	}
}

// choose sets the design of the next commands. Points with the same mean have the same runs.
func (h *editHistory) choose(design []int) {
	means, err := json.Marshal(design)
	check(h, err)
	const section = "on_error: skip, common: true, replications: %d, vary: {params.mean: %s}"
	h.design = design
	h.sweep = diceSweep(h.T, fmt.Sprintf(section, randomReplications, means))
}

// runName ends the name of each work that holds a run of the present design, whichever design has
// stored the run.
func (h *editHistory) runName(point, replication int) string {
	return fmt.Sprint("/", h.design[point], "/", replication)
}

// start runs a sweep or a part as a program, and may then make it look killed. It returns false if
// the request is refused.
func (h *editHistory) start(program, request string, part Part) bool {
	want := h.table.Start(program, request)
	h.Logf("%.1s starts %v of %v with %.4q: row %q", program, part, h.design, request, want.Row)
	var last Progress
	said := ""
	o := Options{Out: h.out, Part: part, Workers: 1, Resume: request != ""}
	o.Progress = func(p Progress) { last = p }
	o.Notify = func(text string) { said += text }
	if request == program {
		o.ResumeBuild = version.Build()
	} else if request != turnstest.Newest {
		o.ResumeBuild = request
	}
	renameBuild(h.T, h.out, program, version.Build())
	result, err := h.sweep.Run(h.Context(), o)
	var used Ledger
	if err == nil {
		used, err = h.sweep.copyLedger(h.Context(), Options{Out: h.out, Resume: true}.withDefaults(), h.TempDir())
	}
	renameBuild(h.T, h.out, version.Build(), program)
	if want.IsRefused != usage.Is(err) || (err != nil && !want.IsRefused) {
		h.Fatalf("got %v, want %+v", err, want)
	}
	if want.IsRefused {
		return false
	}
	h.compare(want, program, part, used, last, result)
	if advises := strings.Contains(said, "--resume="); advises != (len(want.Named) > 0) ||
		(advises && !strings.Contains(said, "--resume="+want.Named[0])) {
		h.Errorf("it says %q, but should name %v", said, want.Named)
	}
	if part.Of > 0 {
		h.table.AddPart(h.sweep.id, program, part.Index)
	}
	h.disturb(program, part)
	return true
}

// merge completes a copy of the store as a program.
func (h *editHistory) merge(program string) {
	want := h.table.Merge(h.sweep.id, program)
	h.Logf("%.1s merges: row %q", program, want.Row)
	out := h.TempDir()
	check(h, os.CopyFS(out, os.DirFS(h.out)))
	renameBuild(h.T, out, program, version.Build())
	parts, err := FindParts(h.Context(), []string{out}, testModels())
	check(h, err)
	defer parts.Close()
	var last Progress
	result, err := parts.Merge(h.Context(), Options{Out: out, Workers: 1, Progress: func(p Progress) { last = p }})
	check(h, err)
	h.compare(want, program, Part{}, nil, last, result)
}

// reusedWork returns the work that a program should reuse for a run, if there is any.
func (h *editHistory) reusedWork(usable []turnstest.Work, program, run string) (_ turnstest.Work, is bool) {
	all := slices.DeleteFunc(slices.Clone(usable), func(w turnstest.Work) bool { return !strings.HasSuffix(w.Name, run) })
	for _, w := range all {
		isOwn := w.Origin() == program
		isAmongBest := w.Failed == all[0].Failed && isOwn == (all[0].Origin() == program)
		if strings.HasPrefix(w.Name, h.sweep.id) && (isOwn || (w.Failed && isAmongBest)) {
			return w, true
		}
	}
	// A failure in another design is repeated.
	if len(all) == 0 || all[0].Failed {
		return turnstest.Work{}, false
	}
	return all[0], true
}

// compare checks how many runs a command has reused, and whose they are according to the ledger that
// it has used and to its summary. Either may be nil.
func (h *editHistory) compare(
	want turnstest.Outcome, program string, part Part, used Ledger, got Progress, result *Summary,
) {
	h.Helper()
	reused := 0
	authors := map[string]bool{}
	for run := range len(h.design) * randomReplications {
		point, i := run/randomReplications, run%randomReplications
		if !(&Drive{Sweep: h.sweep, Part: part}).owns(point, i) {
			continue
		}
		author := program
		if w, isReused := h.reusedWork(want.Usable, program, h.runName(point, i)); isReused {
			reused++
			author = w.Origin()
			authors[author] = true
		}
		if used == nil {
			continue
		}
		rows, err := used.Read(point, i, i+1)
		check(h, err)
		if build := strings.Replace(rows[i].Build, version.Build(), program, 1); build != author {
			h.Errorf("replication %d of point %d is from %.1s, want %.1s", i, point, build, author)
		}
	}
	if got.Reused != reused {
		h.Errorf("%d runs are reused, want %d of %+v", got.Reused, reused, want.Usable)
	}
	if result == nil {
		return
	}
	warnings := strings.Join(result.Warnings, " ")
	for _, digit := range "abc" {
		if other := buildNamed(string(digit)); other != program && strings.Contains(warnings, other) != authors[other] {
			h.Errorf("the runs are from %v, but the summary says %q", authors, warnings)
		}
	}
}

// disturb may cut the new file of rows as a kill does, and fails some of its runs. It then tells the
// table what is stored. The rows forget their workers, since the program that checks a worker becomes
// the author of the run that it repeats.
func (h *editHistory) disturb(program string, part Part) {
	files, err := filepath.Glob(filepath.Join(h.out, ledgerDir, "*.rows"))
	check(h, err)
	for _, path := range slices.DeleteFunc(files, func(path string) bool { return h.noted[path] }) {
		h.noted[path] = true
		content, err := os.ReadFile(path)
		check(h, err)
		lines := slices.DeleteFunc(slices.Collect(bytes.Lines(content)), func(line []byte) bool {
			return bytes.Contains(line, []byte(`"confirms":`))
		})
		var torn, kept []byte
		if n := 1 + h.random.IntN(2*len(lines)); n < len(lines) {
			torn = lines[n][:len(lines[n])/2]
			lines = lines[:n]
			done := fmt.Sprintf("%s-%dof%d-%s%s", h.sweep.rule, part.Index, part.Of, program, doneSuffix)
			check(h, os.RemoveAll(filepath.Join(h.out, ledgerDir, done)))
		}
		for _, line := range lines {
			var r Row
			_, _, data, _ := decodeLine(line)
			check(h, json.Unmarshal(data, &r))
			r.After = WorkerPast{}
			if r.Build == program && h.random.IntN(5) == 0 {
				r = Row{Point: r.Point, Replication: r.Replication, Key: r.Key, Build: r.Build, Error: "a fault of this program"}
			}
			line, err = encodeLine(r)
			check(h, err)
			kept = append(kept, line...)
			name := filepath.Base(path) + h.runName(r.Point, r.Replication)
			h.table.Add(turnstest.Work{Name: name, Authors: []string{program}, Failed: r.Error != "", CopyOf: r.Build})
		}
		check(h, os.WriteFile(path, append(kept, torn...), 0o600))
	}
}
