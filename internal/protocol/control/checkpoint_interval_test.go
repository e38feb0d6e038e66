package control

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestYoungInterval(t *testing.T) {
	for _, c := range []struct{ cost, mtbf, want time.Duration }{
		{2 * time.Second, 100 * time.Hour, 20 * time.Minute}, // sqrt(2 x 2 s x 360,000 s) = 1200 s
		{500 * time.Millisecond, 10 * time.Second, 3162277660},
		{0, 24 * time.Hour, leastInterval},
		{time.Hour, 1000 * time.Hour, mostInterval},
	} {
		if got := YoungInterval(c.cost, c.mtbf); got != c.want {
			t.Errorf("cost %v, mtbf %v: %v, not %v", c.cost, c.mtbf, got, c.want)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		cost := time.Duration(rapid.Int64Range(0, int64(1000*time.Hour)).Draw(t, "cost"))
		mtbf := time.Duration(rapid.Int64Range(1, int64(100000*time.Hour)).Draw(t, "mtbf"))
		got := YoungInterval(cost, mtbf)
		if got < leastInterval || got > mostInterval || YoungInterval(2*cost, mtbf) < got {
			t.Fatalf("%v", got)
		}
	})
}

// The interval depends on the cost of the latest checkpoints in the replicated state.
func TestCheckpointsFollowTheirCost(t *testing.T) {
	j := &Job{Spec: Spec{Checkpoints: Checkpoints{Every: 30_000, MTBF: 1_000_000}}}
	want := func(d time.Duration) {
		t.Helper()
		if got := j.checkpointInterval(); got != d {
			t.Errorf("with %d checkpoints: every %v, not %v", len(j.Checkpoints), got, d)
		}
	}
	want(30 * time.Second)
	j.Checkpoints = []Checkpoint{{Cost: 1e9}, {Cost: 40}, {}, {Cost: 60}, {Cost: 50}}
	want(10 * time.Second) // sqrt(2 x 50 ms x 1000 s)
	j.Spec.Checkpoints.MTBF = 0
	want(30 * time.Second)
}
