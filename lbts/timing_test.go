package lbts

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

func TestPercentilesAgreeWithSorting(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := rapid.SliceOfN(rapid.Int64Min(0), 1, 300).Draw(t, "durations")
		var h histogram
		for _, d := range list {
			h.add(time.Duration(d), 3)
		}
		slices.Sort(list)
		for _, percent := range []int{50, 99} {
			want := time.Duration(list[(len(list)*percent+99)/100-1])
			if got := h.percentile(uint64(percent)); got < want || got-want > want/32 {
				t.Fatalf("percentile %d is %d, not %d", percent, got, want)
			}
		}
	})
}

func TestNextMoveIsFarOffAtExtremePaces(t *testing.T) {
	for _, factor := range []float64{1e-30, 1e-9, 1, 1e9} {
		p := NewPace(factor, 0, time.Hour)
		at, needed := p.NextMove(Standing{Floor: sim.Never, Cut: sim.Never - 1, Fence: sim.Never})
		if !needed || at < time.Hour+time.Second {
			t.Errorf("pace %g: the next move is at %v", factor, at)
		}
	}
}
