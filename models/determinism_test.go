package models_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// shipped returns options that make each shipped scenario small.
func shipped() map[string]scenario.Options {
	return map[string]scenario.Options{
		"airspace-us":    {End: "20 min", Set: []string{"params.traffic=0.2"}},
		"boids":          {End: "6 s", Set: []string{"params.birds=100", "params.activation=all-at-once"}},
		"cartpole":       {End: "1 s", Set: []string{"params.carts=20", "params.controller=random"}},
		"schelling":      {End: "3 s", Set: []string{"params.side=20", "params.people=320", "params.activation=all-at-once"}},
		"wolf-sheep":     {End: "4 s", Set: []string{"params.side=20", "params.sheep=100", "params.wolves=50", "params.activation=all-at-once"}},
		"traffic-town":   {End: "40 s", Set: []string{"params.warmup=0 s"}},
		"vicsek":         {End: "3 s", Set: []string{"params.birds=4000"}},
		"wildfire":       {End: "20 min", Set: []string{"params.side=70", "params.wind=5 m/s", "params.spread=0.9"}},
		"crowd":          {End: "15 s", Set: []string{"params.people=200", "params.group_radius=5 m"}},
		"dispatch":       {End: "1 d", Set: []string{"lookahead=100 ms"}},
		"emergency":      {End: "1 d", Set: []string{"warm_up=6 h", "lookahead=100 ms"}},
		"epidemic-world": {End: "8 d", Set: []string{"params.infected=200", "params.travel=0.2", "params.decay=1"}},
		"exercise":       {End: "2 min"},
		"grid-chain":     {},
		"grid-fault":     {},
		"grid-rbts2":     {End: "3 d", Set: []string{"params.faults_per_km_year=200", "params.transient=0.3", "params.plan=recloser"}},
		"grid-rts79":     {End: "10 d", Set: []string{"params.peak=3800 MW"}},
		"ising":          {End: "3 s", Set: []string{"params.side=12", "params.temperature=3", "params.warmup=0 s"}},
		"job-shop":       {End: "30 h", Set: []string{"warm_up=2 h", "lookahead=100 ms"}},
		"lanchester":     {End: "4 min", Set: []string{"params.split=true", "params.blue=20", "params.red=12"}},
		"harbour":        {End: "4 min"},
		"harbour-live":   {End: "4 min"},
		"harbour-surge":  {End: "3 min", Set: []string{"params.boats=10", "params.surge=40"}},
		"pursuit":        {End: "35 s"},
		"radar":          {End: "15 min", Set: []string{"params.raiders=3"}},
		"rescue":         {End: "40 min"},
		"survey":         {End: "10 min"},
		"phold":          {End: "4 s", Set: []string{"params.entities=600", "params.destinations=spatial"}},
		"queue-network":  {End: "1 d", Set: []string{"params.urgent=0.3", "params.warmup=1 h"}},
		"life-r-pentomino": {Set: []string{"params.generations=60", "params.report=[60]",
			"params.width=120", "params.height=120", "params.column=58", "params.row=58"}},
	}
}

// sample is like shipped, but gives the usual tier only a few scenarios.
func sample() map[string]scenario.Options {
	few := []string{"boids", "dispatch", "grid-fault", "pursuit", "queue-network", "wildfire"}
	all := shipped()
	maps.DeleteFunc(all, func(name string, _ scenario.Options) bool {
		return !tier.IsFull() && !slices.Contains(few, name)
	})
	return all
}

// answer holds everything that must not depend on how a run is executed.
type answer struct {
	digest  uint64
	events  uint64
	results string
	files   string
}

func load(t *testing.T, name string, seed uint64) *scenario.Scenario {
	t.Helper()
	options := shipped()[name]
	options.Models, options.Seed = models.All(), fmt.Sprint(seed)
	s, err := scenario.Load(filepath.Join("..", "scenarios", name+".yaml"), options)
	if err != nil {
		t.Fatal(err)
	}
	if name == "harbour-live" || name == "exercise" { // little happens in them without reports
		s.Program.Journal = sim.NewJournal(platformtest.RandomInputs(s.Program, rand.New(rand.NewPCG(1, 0)), 40, s.Program.End))
	}
	return s
}

// run runs a shipped scenario. Unless level is off, it records to a directory and includes the
// files in the answer.
func run(t *testing.T, name string, seed uint64, level record.Level, o node.Options) answer {
	t.Helper()
	s := load(t, name, seed)
	dir := t.TempDir()
	rec, err := record.New(s.Program, record.Options{Level: level, CSV: true, Parquet: level == record.Raw, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	o.Sink, o.Trace = rec, level == record.Raw
	out, err := node.Run(context.Background(), s.Program, o)
	if err != nil {
		t.Fatal(err)
	}
	if err := rec.Complete(out.Final(rec)); err != nil {
		t.Fatal(err)
	}
	results, err := s.Program.Results(out.Final(rec))
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(results)
	if err != nil {
		t.Fatal(err)
	}
	a := answer{digest: out.Digest, events: out.Events, results: string(text)}
	for _, f := range rec.Outputs() {
		data, err := os.ReadFile(filepath.Join(dir, f))
		if err != nil {
			t.Fatal(err)
		}
		a.files += f + "\n" + string(data)
	}
	return a
}

// TestOneAnswer checks that every shipped model gives the same digest, results and recorded bytes
// for every number of regions, workers and processors. The full tier takes every sixth combination
// with 4 or 16 regions. The slow tier takes every third, which pairs each number of regions
// with each number of workers, and the long tier all.
//
//simnode:race
func TestOneAnswer(t *testing.T) {
	every := 3
	switch {
	case tier.IsLong():
		every = 1
	case !tier.IsSlow():
		every = 6
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	all := []int{1, 2, 3, 4, 8, 16}
	taken := tier.Sizes([]int{4}, []int{4, 16}, all)
	for name := range shipped() {
		want := run(t, name, 1, record.Raw, node.Options{Regions: 1, Workers: 1})
		for i, regions := range all {
			for j, workers := range []int{1, 2} {
				for k, procs := range []int{1, 2, 8} {
					if (i+j+k)%every != 0 || !slices.Contains(taken, regions) {
						continue
					}
					runtime.GOMAXPROCS(procs)
					got := run(t, name, 1, record.Raw, node.Options{Regions: regions, Workers: workers})
					if got != want {
						t.Errorf("%s: %d regions, %d workers, %d processors: digest %x, results %s; one region: %x, %s; records equal: %v",
							name, regions, workers, procs, got.digest, got.results, want.digest, want.results, got.files == want.files)
					}
				}
			}
		}
		if !tier.IsFull() {
			continue
		}
		off := run(t, name, 1, record.Off, node.Options{Regions: 3, Workers: 2})
		if off.digest != want.digest || off.results != want.results {
			t.Errorf("%s: without recording the digest is %x, not %x", name, off.digest, want.digest)
		}
	}
}

// TestSeeds checks that each seed gives a different answer for each model, and that the
// answer is the same in 4 regions.
func TestSeeds(t *testing.T) {
	tier.Full(t)
	seeds := uint64(2)
	if tier.IsSlow() {
		seeds = 10
	}
	for name := range shipped() {
		seen := make(map[uint64]uint64)
		for seed := range seeds {
			one := run(t, name, seed, record.Statistical, node.Options{Regions: 1, Workers: 1})
			four := run(t, name, seed, record.Statistical, node.Options{Regions: 4, Workers: 2})
			if one != four {
				t.Errorf("%s, seed %d: digest %x in one region, %x in four", name, seed, one.digest, four.digest)
			}
			if other, ok := seen[one.digest]; ok {
				t.Errorf("%s: seeds %d and %d give one digest", name, seed, other)
			}
			seen[one.digest] = seed
		}
	}
}

// TestResume stops each model just after half time, which in grid-fault is between the breaker and
// the islands, and continues in three regions.
func TestResume(t *testing.T) {
	for name := range sample() {
		p := load(t, name, 1).Program
		_, image, err := node.RunUntil(t.Context(), p, node.Until{Every: sim.Duration(p.End) / 100 * 51, Reached: func() bool { return true }})
		if err != nil || image == nil {
			t.Fatalf("%s: no checkpoint: %v", name, err)
		}
		// Unlike a fork, a restore keeps the random streams.
		restore := &node.Restore{At: image.At, Regions: image.Fork().Regions}
		got, err := node.Run(t.Context(), load(t, name, 1).Program, node.Options{Regions: 3, Restore: restore})
		if err != nil {
			t.Fatal(err)
		}
		if want := run(t, name, 1, record.Off, node.Options{}); got.Digest != want.digest {
			t.Errorf("%s: digest %x, without the stop %x", name, got.Digest, want.digest)
		}
	}
}
