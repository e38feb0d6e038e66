package crowd

import (
	"runtime/debug"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
)

func raceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// unevenness returns the events of the busiest region relative to the mean, averaged over the
// intervals of a run.
func unevenness(out *node.Outcome) (mean float64) {
	bins := len(out.Regions[0].Bins)
	for bin := range bins {
		var all, most float64
		for _, r := range out.Regions {
			all, most = all+float64(r.Bins[bin]), max(most, float64(r.Bins[bin]))
		}
		mean += most * float64(len(out.Regions)) / all / float64(bins)
	}
	return mean
}

// TestBordersFollowTheCrowd balances 40,000 people in 16 regions once a second. Their range of
// sight is shorter than the default, which saves time and hardly changes where they go.
//
// The largest region has 1.07 times the mean, and at most 8.6% of the people move.
func TestBordersFollowTheCrowd(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	if raceDetector() {
		t.Skip("four million events")
	}
	policy, _ := loadbalance.ParsePolicy("every=1s,by=entities")
	out, _ := run(t, 1, "101s", "radius=0.5m surveyed=1", node.Options{Regions: 16, Bins: 101, Balance: policy})
	moved := float64(out.Balanced.MostMoved) / float64(out.Entities)
	t.Logf("largest to mean %.2f, %d changes, at most %.1f %% moved", unevenness(out), out.Balanced.Map.Version()-1, 100*moved)
	if unevenness(out) > 1.15 || moved > 0.1 {
		t.Error("want at most 1.15 and 10 %")
	}
}
