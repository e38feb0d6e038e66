package agents_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/agents"
)

func kept(s agents.Sample, ids []uint64) []uint64 {
	return slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return !s.Has(id) })
}

func TestAQuotaKeepsTheSameAgentsHoweverTheyAreDivided(t *testing.T) {
	var ids []uint64
	for i := range uint64(10_000) {
		ids = append(ids, 1+64*i) // as the IDs of those born in one block
	}
	var smaller []uint64
	for _, most := range []int{1, 100, 9_999, 10_000} {
		whole, merged := agents.Quota{Most: most}, agents.Quota{Most: most}
		whole.Add(ids...)
		for part := range slices.Chunk(ids, 3000) {
			own := agents.Quota{Most: most}
			own.Add(part...)
			merged.Add(kept(own.Sample(), part)...)
		}
		chosen := kept(whole.Sample(), ids)
		if len(chosen) != most || !slices.Equal(kept(whole.Sample(), smaller), smaller) || !slices.Equal(kept(merged.Sample(), ids), chosen) {
			t.Fatalf("a quota of %d keeps %d agents, and %d after merging", most, len(chosen), len(kept(merged.Sample(), ids)))
		}
		smaller = chosen
	}
	if n := len(kept(agents.Share(0.1), ids)); n < 900 || n > 1100 {
		t.Errorf("a tenth of 10,000 agents are %d", n)
	}
}

func TestRanksNeverChange(t *testing.T) {
	if got := agents.Rank(1); got != 0xe220a8397b1dcdaf { // the first number of SplitMix64
		t.Errorf("agent 1 has the rank %x", got)
	}
}
