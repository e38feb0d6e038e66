package models_test

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/sweep"
)

// rowsOfOneWorker returns the encoded rows of some replications, which a new process performs in turn.
func rowsOfOneWorker(t *testing.T, s *sweep.Sweep, replications ...int) (rows []string) {
	pool := s.NewPool(1, 1)
	defer pool.Close()
	err := pool.Run(t.Context(), 0, replications, func(r sweep.Row) error {
		if r.Error != "" {
			t.Errorf("replication %d: %s", r.Replication, r.Error)
		}
		data, err := json.Marshal(r)
		rows = append(rows, string(data))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// A worker keeps its setup and its memory, and sweeps do not check built-in models for values that
// a worker carries over.
func TestNothingOfOneReplicationReachesTheNext(t *testing.T) {
	scenarios, tried := sample(), map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(scenarios)) {
		o := scenarios[name]
		spec := sweep.Spec{Name: filepath.Join("..", "scenarios", name+".yaml"), End: o.End, Replications: 4}
		spec.Set = append(o.Set, "sweep={}")
		s, err := sweep.Load(t.Context(), spec, models.All())
		if err != nil {
			t.Fatal(err)
		}
		tried[s.Template.Model.Name] = true
		used := rowsOfOneWorker(t, s, 0, 1, 2, 3)
		for _, i := range tier.Pick([]int{3}, []int{1, 3}) {
			if fresh := rowsOfOneWorker(t, s, i)[0]; used[i] != fresh {
				t.Errorf("%s: after other runs, the row is\n%s\nand in a new process\n%s", name, used[i], fresh)
			}
		}
	}
	for _, m := range models.All() {
		if tier.IsFull() && !tried[m.Name] {
			t.Errorf("no scenario has the model %s", m.Name)
		}
	}
}
