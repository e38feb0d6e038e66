package session

import (
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
)

func TestScheduleOfCheckpoints(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := saved.DefaultPolicy()
		s := newSchedule(f)
		due := 0
		for range 1000 { // 100 s
			time.Sleep(100 * time.Millisecond)
			if s.due() {
				due++
				s.wrote(50 * time.Millisecond)
			}
		}
		if due != 3 {
			t.Errorf("every 30 s: %d in 100 s", due)
		}
		f.Auto, f.MTBF = true, 1000*time.Second
		s = newSchedule(f)
		due = 0
		for range 1000 {
			time.Sleep(100 * time.Millisecond)
			if s.due() {
				due++
				s.wrote(50 * time.Millisecond) // from now on every 10 s
			}
		}
		if due != 8 {
			t.Errorf("auto: %d in 100 s", due)
		}
		f.Every, f.Auto = 0, false
		s = newSchedule(f)
		time.Sleep(time.Hour)
		if s.due() {
			t.Error("by simulated time only, and one is due by wall time")
		}
	})
}

func regionsAndWorkers(spec control.Spec, p *sim.Program) (regions, workers int) {
	o := (&plan.Plan{Spec: spec}).Layout(p)
	return o.Regions, o.Workers
}

func TestDefaultRegions(t *testing.T) {
	f, serial, parallel := control.Spec{}, &sim.Program{}, &sim.Program{Limits: sim.Limits{Lookahead: 5}}
	stepped := &sim.Program{Limits: parallel.Limits, Steps: sim.Steps{Phases: make([]sim.PhaseInfo, 1)}}
	if r, w := regionsAndWorkers(f, serial); r != 1 || w != 1 {
		t.Errorf("lookahead 0: %d regions, %d workers", r, w)
	}
	if r, w := regionsAndWorkers(f, parallel); w != limits.Processors() || r != 2*w && r != 1 {
		t.Errorf("%d regions, %d workers", r, w)
	}
	for workers, regions := range map[int]int{1: 1, 2: 4, 5: 10} {
		f.Workers = workers
		if r, w := regionsAndWorkers(f, parallel); r != regions || w != workers {
			t.Errorf("%d workers: %d regions, %d workers", workers, r, w)
		}
		if r, w := regionsAndWorkers(f, stepped); r != workers || w != workers {
			t.Errorf("steps, %d workers: %d regions, %d workers", workers, r, w)
		}
	}
	f.Regions, f.Workers = 3, 8
	if r, w := regionsAndWorkers(f, serial); r != 3 || w != 3 {
		t.Errorf("given: %d regions, %d workers", r, w)
	}
}

func TestScenarioName(t *testing.T) {
	for file, want := range map[string]string{"a/b.yaml": "b", "b.c.yml": "b.c", "plain": "plain", "../.yaml": ".yaml"} {
		if got := ScenarioName(file); got != want {
			t.Errorf("%s: %q, not %q", file, got, want)
		}
	}
}

// FuzzIsOutputName checks that an accepted name cannot escape its directory.
func FuzzIsOutputName(f *testing.F) {
	for _, name := range []string{"rows.csv", "../x.csv", "a/b.csv", "a\\b.csv", ".csv", "nul.csv", "x.csv\x00"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		if isOutputName(name) && (!filepath.IsLocal(name) || filepath.Base(name) != name || filepath.Dir(filepath.Join("d", name)) != "d" || name == ".lock") {
			t.Errorf("%q passes", name)
		}
	})
}
