package server

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type (
	ward       struct{ Cured, Dead int }
	editedWard struct {
		Visits      int `default:""`
		Dead, Cured int
	}
)

// hospital returns a model in which each of 30 wards cures two patients and loses one, at the start
// and again after an hour. The edited model also counts visits, and has an inspector.
func hospital[S any](edited bool, fields func(*S) (cured, dead, visits *int)) []sim.Model {
	setup := func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
		var inspector sim.Kind[int]
		var visited sim.Counter
		if edited {
			inspector = sim.DefineKind[int](b, "inspector", "")
			sim.OnStart(inspector, func(_ *sim.Context, reports *int) { *reports++ })
			transfer := sim.DefineEvent[sim.None](b, "transfer", sim.Planned)
			sim.Handle(inspector, transfer, func(*sim.Context, *int, sim.None) {})
			visited = sim.DefineCounter(b, "visited", "1", "")
		}
		wards := sim.DefineKind[S](b, "ward", "")
		round := sim.DefineEvent[sim.None](b, "round", sim.Planned)
		rounds := sim.DefineCounter(b, "rounds", "1", "")
		sim.Handle(wards, round, func(c *sim.Context, s *S, _ sim.None) {
			cured, dead, visits := fields(s)
			*cured += 2
			*dead++
			*visits++
			rounds.Add(c, 1)
			if edited {
				visited.Add(c, 1)
			}
			c.Again(sim.Hour)
		})
		for range 30 {
			round.Init(b, sim.Add(wards, sim.Vec{}, *new(S)), 0, sim.None{})
		}
		if edited {
			sim.Add(inspector, sim.Vec{}, 10)
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			sums := map[string]int{"rounds": int(rounds.Of(f).Sum), "visited": int(visited.Of(f).Sum)}
			sim.Each(f, wards, func(_ sim.EntityID, s *S) {
				cured, dead, visits := fields(s)
				sums["cured"] += *cured
				sums["dead"] += *dead
				sums["visits"] += *visits
			})
			if edited {
				sim.Each(f, inspector, func(_ sim.EntityID, reports *int) { sums["reports"] += *reports })
			}
			return map[string]any{"sums": sums}, nil
		})
		return nil
	}
	return []sim.Model{sim.Define(sim.Model{Name: "hospital", Summary: "wards", Version: 1}, setup)}
}

func TestEditedModelResumesOnThreeNodesOfWhichOneIsFull(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	before := hospital(false, func(s *ward) (_, _, _ *int) { return &s.Cured, &s.Dead, new(int) })
	after := hospital(true, func(s *editedWard) (_, _, _ *int) { return &s.Cured, &s.Dead, &s.Visits })
	nodes := testCluster(t, 3, func(c *Config) {
		oneVoter(c)
		c.Models = before
	})
	c := client(t, nodes[0])
	bundle, err := scenario.Pack(file(t, "model: hospital\nend: 2 h\n"), scenario.Options{Models: before})
	if err != nil {
		t.Fatal(err)
	}
	spec := control.Spec{Values: setting.Values{Pace: "1"}, Checkpoints: control.Checkpoints{EverySim: sim.Hour}}
	job, err := c.Submit(t.Context(), api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: spec})
	if err != nil {
		t.Fatal(err)
	}
	reach(t, c, job, 1)
	if err := c.Move(t.Context(), job, control.Suspending); err != nil {
		t.Fatal(err)
	}
	inState(t, c, job, "suspended")
	dirs := map[string]string{}
	for _, n := range []*Node{nodes[2], nodes[1], nodes[0]} {
		dirs[n.config.Name] = n.config.Dir
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
	}

	nodes = testCluster(t, 3, func(c *Config) {
		oneVoter(c)
		c.Models = after
		c.Dir = dirs[c.Name]
		if c.Name == "c" {
			c.disk.Free = func(string) (uint64, uint64, error) { return 0, math.MaxUint64, nil }
		}
	})
	c = client(t, nodes[0])
	shownAs(t, c, "c", "unhealthy")
	if err := c.Move(t.Context(), job, control.Running); err != nil {
		t.Fatal(err)
	}
	if err := c.SetPace(t.Context(), job, 0); err != nil {
		t.Fatal(err)
	}
	if p := waitForEnd(t, c, job); p.Phase != control.Done {
		t.Fatalf("%+v", p)
	}
	s := fetch(t, c, job).summary
	var got struct{ Sums map[string]int }
	want := map[string]int{"cured": 120, "dead": 60, "rounds": 60, "visits": 30, "visited": 30, "reports": 11}
	if err := json.Unmarshal(s.Results, &got); err != nil || !maps.Equal(got.Sums, want) {
		t.Errorf("%s, want %v: %v", s.Results, want, err)
	}
	wantParts(t, fmt.Sprint(s.Warnings), "kind ward has the new field Visits", "series visited is new")
}
