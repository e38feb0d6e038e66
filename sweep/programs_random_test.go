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
	"github.com/simnode/simnode/internal/run/turns/turnstest"
	"github.com/simnode/simnode/usage"
)

// editHistory is a store in which this executable plays several programs in turn.
type editHistory struct {
	*testing.T
	random *rand.Rand
	sweep  *Sweep
	out    string
	table  turnstest.Store
	// noted holds the files of rows that table knows.
	noted map[string]bool
}

const randomReplications = 8

func TestRandomStartsKillsAndMergesUseTheRunsThatTheManualNames(t *testing.T) {
	programs := []string{buildNamed("a"), buildNamed("b"), buildNamed("c")}
	for seed, end := tier.CostlySeeds(64); seed < end; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := &editHistory{T: t, random: rand.New(rand.NewPCG(seed, 0)), out: t.TempDir(), noted: map[string]bool{}}
			h.sweep = diceSweep(t, fmt.Sprint("on_error: skip, replications: ", randomReplications))
			inParts := seed%2 == 0
			for step := 0; step < 8 && !t.Failed(); step++ {
				program, request := h.table.Draw(h.random, programs)
				var part Part
				if inParts {
					part = Part{h.random.IntN(2), 2}
				}
				h.start(program, request, part)
				if inParts && len(h.noted) > 0 && h.random.IntN(2) == 0 {
					h.merge(programs[h.random.IntN(len(programs))])
				}
			}
		})
	}
}

// start runs a sweep or a part as a program, and may then make it look killed.
func (h *editHistory) start(program, request string, part Part) {
	want := h.table.Start(program, request)
	h.Logf("%.1s starts %v with %.4q: row %q", program, part, request, want.Row)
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
	renameBuild(h.T, h.out, version.Build(), program)
	if want.IsRefused != usage.Is(err) || (err != nil && !want.IsRefused) {
		h.Fatalf("got %v, want %+v", err, want)
	}
	if want.IsRefused {
		return
	}
	h.compare(want, program, part, last, result)
	if advises := strings.Contains(said, "--resume="); advises != (len(want.Named) > 0) ||
		(advises && !strings.Contains(said, "--resume="+want.Named[0])) {
		h.Errorf("it says %q, but should name %v", said, want.Named)
	}
	if part.Of > 0 {
		h.table.AddPart(program, part.Index)
	}
	h.disturb(program, part)
}

// merge completes a copy of the store as a program.
func (h *editHistory) merge(program string) {
	want := h.table.Merge(program)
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
	h.compare(want, program, Part{}, last, result)
}

// compare checks how many runs a command has reused and, if it has a summary, whose they are.
func (h *editHistory) compare(want turnstest.Outcome, program string, part Part, got Progress, result *Summary) {
	h.Helper()
	reused := 0
	authors := map[string]bool{}
	for i := range randomReplications {
		isOfRun := func(w turnstest.Work) bool { return strings.HasSuffix(w.Name, fmt.Sprint("/", i)) }
		if at := slices.IndexFunc(want.Usable, isOfRun); at >= 0 && h.sweep.owns(part, 0, i) {
			reused++
			authors[want.Usable[at].Authors[0]] = true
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
// table what is stored.
func (h *editHistory) disturb(program string, part Part) {
	files, err := filepath.Glob(filepath.Join(h.out, ledgerDir, "*.rows"))
	check(h, err)
	for _, path := range slices.DeleteFunc(files, func(path string) bool { return h.noted[path] }) {
		h.noted[path] = true
		content, err := os.ReadFile(path)
		check(h, err)
		lines := slices.Collect(bytes.Lines(content))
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
			if h.random.IntN(5) == 0 {
				r = Row{Replication: r.Replication, Build: r.Build, Error: "a fault of this program"}
			}
			line, err = encodeLine(r)
			check(h, err)
			kept = append(kept, line...)
			name := fmt.Sprint(filepath.Base(path), "/", r.Replication)
			h.table.Add(turnstest.Work{Name: name, Authors: []string{program}, Failed: r.Error != ""})
		}
		check(h, os.WriteFile(path, append(kept, torn...), 0o600))
	}
}
