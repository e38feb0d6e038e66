//go:build linux

package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/sim"
)

const (
	// accounts is the number of states of the model ledger, which take 768 MiB.
	accounts = 3 << 16
	// activeEvery is the distance between its active accounts.
	activeEvery = 20
)

// ledger is a model with states of 4 KiB, of which a twentieth are active.
func ledger() sim.Model {
	type account struct{ Entries [512]uint64 }
	model := sim.Model{
		Name: "ledger", Summary: "has large states", Doc: "A model for tests.", Source: "none", Check: "none", Version: 1,
	}
	return sim.Define(model, func(b *sim.Builder, _ *struct{}) error {
		b.SetEnd(sim.Time(20 * sim.Second))
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k := sim.DefineKind[account](b, "account", "keeps its entries")
		pay := sim.DefineEvent[uint64](b, "pay", sim.Planned)
		sim.Handle(k, pay, func(c *sim.Context, s *account, amount uint64) {
			r := c.Rand()
			s.Entries[r.IntN(512)] += amount
			to := sim.EntityID(1 + activeEvery*r.IntN(accounts/activeEvery))
			pay.Send(c, to, sim.Second+r.ExpDuration(sim.Second), s.Entries[0])
		})
		r := b.Stream("entries")
		for i := range accounts {
			var s account
			s.Entries[0] = r.Uint64()
			if id := sim.Add(k, sim.Vec{}, s); i%activeEvery == 0 {
				pay.Init(b, id, 0, 1)
			}
		}
		return nil
	})
}

func TestAPodPagesAModelOfThreeTimesItsMemory(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	file, out := s.file("ledger.yaml", "model: ledger\n"), t.TempDir()
	s.simnode("k8s", "run", file, "--claim", "store", "--ranks", "1", "--workers", "1", "--memory", "256Mi", "--paging",
		"--value", "job.backoffLimitPerIndex=0", "--out", out)
	s.sameResults(out, s.local("run", file))
	var summary struct {
		Paging struct {
			Bytes    int64
			ReadBack int64 `json:"read_back_bytes"`
		}
	}
	data, err := os.ReadFile(filepath.Join(out, "summary.json"))
	s.must("", err)
	s.must("", json.Unmarshal(data, &summary))
	// Without a limit that holds, no page would be read back.
	if summary.Paging.Bytes < 700<<20 || summary.Paging.ReadBack < 10<<20 {
		t.Errorf("the pod has paged too little: %+v", summary.Paging)
	}
}
