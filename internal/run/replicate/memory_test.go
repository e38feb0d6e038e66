package replicate_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

type vaultParams struct {
	Boxes int `default:"6000"`
	// Expected is a number of agents that makes the model count as large, at no cost.
	Expected int `default:"0"`
	// Table is the sort of table that the results read.
	Table string `default:"full" enum:"full,plain,unread"`
	// Closing has no fork tag, so a fork that changes it compares the starts of two runs.
	Closing sim.Duration `default:"1 h" time:"point"`
}

// box is a state of 1 KiB that cannot be compressed.
type box struct{ Coins [128]uint64 }

type visit struct {
	Coin float64 `col:"coin"`
}

// vault calls look in each phase of a run. Its first box writes a row every second.
func vault(look func(phase string)) sim.Model {
	return sim.Define(sim.Model{Name: "vault", Version: 1}, func(b *sim.Builder, p *vaultParams) error {
		b.SetEnd(sim.Time(10 * sim.Second))
		b.ExpectAgents(p.Expected, 64)
		boxes, open := sim.DefineKind[box](b, "box", ""), sim.DefineEvent[sim.None](b, "open", sim.Planned)
		sim.OnFork(boxes, func(*sim.Context, *box) {})
		write, count := defineVisits(b, p.Table)
		sim.OnStart(boxes, func(c *sim.Context, _ *box) {
			if c.Self() == 1 {
				look("start")
			}
		})
		sim.Handle(boxes, open, func(c *sim.Context, s *box, _ sim.None) {
			look("handler")
			s.Coins[c.Rand().IntN(128)] += uint64(p.Closing / sim.Hour)
			write(c, visit{c.Rand().Float64()})
			c.Again(sim.Second)
		})
		coins := b.Stream("coins")
		for range p.Boxes {
			var s box
			for i := range s.Coins {
				s.Coins[i] = coins.Uint64()
			}
			sim.Add(boxes, sim.Vec{}, s)
		}
		open.Init(b, 1, 1, sim.None{})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			defer look("results")
			return map[string]any{"visits": count(f)}, nil
		})
		look("setup")
		return nil
	})
}

func defineVisits(b *sim.Builder, sort string) (write func(*sim.Context, visit), count func(*sim.Final) int) {
	if sort == "full" {
		table := sim.DefineFullTable[visit](b, "visits", "")
		return table.Write, func(f *sim.Final) (n int) {
			for range table.All(f) {
				n++
			}
			return n
		}
	}
	table := sim.DefineTable[visit](b, "visits", "")
	if sort == "unread" {
		return table.Write, func(*sim.Final) int { return 10 }
	}
	return table.Write, func(f *sim.Final) int { return len(table.Rows(f)) }
}

func quietVault() []sim.Model { return []sim.Model{vault(func(string) {})} }

// saveVault returns a sweep that forks a run of the scenario from the checkpoint at 5 s.
func saveVault(t *testing.T, params string) sweep.Spec {
	file := scenarioFile(t, "{model: vault, params: {"+params+"}, sweep: {replications: 2}}")
	dir := filepath.Join(t.TempDir(), "run")
	_, err := session.Start(t.Context(), session.Options{
		Models: quietVault(), File: file, Regions: 1, Data: dir, Out: t.TempDir(),
		Checkpoints: saved.Policy{EverySim: 5 * sim.Second, Keep: 10},
	}).Wait(t.Context())
	check(t, err)
	return sweep.Spec{Name: file, From: dir + "@5s"}
}

func heapBytes() int64 {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// The collector is off, so all garbage counts that the fork does not collect itself.
func TestALargeForkHoldsItsStatesOnce(t *testing.T) {
	tier.Full(t)
	const boxes = 80_000
	from := saveVault(t, fmt.Sprint("table: plain, boxes: ", boxes))
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	runtime.GC()
	before, peaks := heapBytes(), map[string]int64{}
	look := func(phase string) { peaks[phase] = max(peaks[phase], heapBytes()-before) }
	models := []sim.Model{vault(look)}

	from.Set = []string{"params.closing=2h", "warm_up=0s"}
	s, err := sweep.Load(t.Context(), from, models)
	check(t, err)
	if held := heapBytes() - before; held > boxes<<10/8 {
		t.Errorf("the loaded sweep holds %d MiB", held>>20)
	}
	for i := range 2 {
		if row := s.Replicate(t.Context(), 0, i, 1); row.Error != "" || fmt.Sprint(row.Outputs["visits"]) != "10" {
			t.Errorf("fork %d: got %+v, want 10 visits", i, row)
		}
	}
	for _, phase := range []string{"setup", "start", "handler", "results"} {
		if ratio := float64(peaks[phase]) / (boxes << 10); ratio < 1 || ratio > 1.5 {
			t.Errorf("%s: the heap has %.2f times the states, want 1 to 1.5", phase, ratio)
		}
	}
}

func TestALargeForkRunsTwiceOnlyToLearnThatItsResultsReadAPlainTable(t *testing.T) {
	// The original run has 5 events before the checkpoint, and each fork has 5.
	for table, want := range map[string]int{"full": 5 + 2*5, "plain": 5 + 3*5, "unread": 2 * 5} {
		events := 0
		model := vault(func(phase string) {
			if phase == "handler" {
				events++
			}
		})
		study := newStudy(t, "{model: vault, params: {boxes: 1, expected: 1000000, table: "+table+"}}")
		study.options.Models = []sim.Model{model}
		from := study.snapshot(5 * sim.Second)
		events = 0
		for range 2 {
			r, err := study.fork(from)
			if check(t, err); !strings.Contains(string(r.Results), "10") {
				t.Errorf("%s: got %s, want 10 visits", table, r.Results)
			}
		}
		if events != want {
			t.Errorf("%s: two forks have handled %d events, want %d", table, events, want)
		}
	}
}

func TestACheckpointInAFileGivesTheForksOfOneInMemory(t *testing.T) {
	ctx, from := t.Context(), saveVault(t, "")
	temporary := t.TempDir()
	out, parts := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temporary)
	inFile, err := sweep.Load(ctx, from, quietVault())
	check(t, err)
	if left, _ := os.ReadDir(temporary); len(inFile.Spec.Fork) > 200 || len(left) > 0 {
		t.Errorf("the spec has %d bytes of checkpoint, and TMPDIR has %v", len(inFile.Spec.Fork), left)
	}
	t.Setenv("TMPDIR", filepath.Join(temporary, "missing"))
	inMemory, err := sweep.Load(ctx, from, quietVault())
	check(t, err)
	if !strings.Contains(fmt.Sprint(inMemory.Template.Warnings), "set TMPDIR") {
		t.Errorf("without a temporary file, the warnings are %q", inMemory.Template.Warnings)
	}
	t.Setenv("TMPDIR", temporary)
	for _, most := range []int{0, 1 << 30} {
		if !bytes.Equal(inFile.Parcel(most).Spec.Fork, inMemory.Parcel(most).Spec.Fork) {
			t.Errorf("the parcels with up to %d bytes of checkpoint differ", most)
		}
	}
	want := inMemory.Replicate(ctx, 0, 0, 1)
	if got := inFile.Replicate(ctx, 0, 0, 1); want.Error != "" || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v from a file, and %+v from memory", got, want)
	}

	// A part's worker inherits the temporary file. The merge's worker opens the ledger's copy.
	_, err = inFile.Run(ctx, sweep.Options{Out: parts, Part: sweep.Part{Index: 0, Of: 2}, Workers: 1})
	check(t, err)
	found, err := sweep.FindParts(ctx, []string{parts}, quietVault())
	check(t, err)
	defer found.Close()
	var last sweep.Progress
	o := sweep.Options{Out: out, Workers: 1, Progress: func(p sweep.Progress) { last = p }}
	merged, err := found.Merge(ctx, o)
	if check(t, err); last.Done != 2 || last.Reused != 1 {
		t.Errorf("the merge has %+v, want one run of its own", last)
	}
	o.Out = t.TempDir()
	whole, err := inMemory.Run(ctx, o)
	check(t, err)
	a, _ := json.Marshal(merged.Points)
	b, _ := json.Marshal(whole.Points)
	if !bytes.Equal(a, b) {
		t.Errorf("got %s from files, and %s from memory", a, b)
	}
	if _, err = inFile.Run(ctx, o); err != nil || last.Reused != 2 {
		t.Errorf("the sweep does not continue the ledger of a checkpoint in memory: %+v, %v", last, err)
	}
}

func TestAForkNoticesThatItsFileHasChanged(t *testing.T) {
	data, err := packCheckpoint(t.Context(), save(t, clocks, ""), 1)
	check(t, err)
	from, err := replicate.UnpackFrom(bytes.NewReader(data), int64(len(data)), nil)
	check(t, err)
	data[bytes.Index(data, []byte(`"data":"`))+10] ^= 1
	_, err = replicate.Run(t.Context(), load(t, clocks), replicate.Options{From: from})
	wantError(t, err, "has changed since the sweep began")
}
