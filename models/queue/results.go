package queue

import "github.com/simnode/simnode/sim"

func (m *model) results(f *sim.Final) (map[string]any, error) {
	wait, reneged := m.wait.Of(f), m.reneged.Of(f).Count
	visits := wait.Count + reneged
	results := map[string]any{
		"visits":  visits,
		"wait_s":  average(wait.Sum, wait.Count),
		"delayed": average(float64(m.delayed.Of(f).Count+reneged), visits),
		"reneged": average(float64(reneged), visits),
	}
	if m.Urgent > 0 && m.Urgent < 1 {
		results["wait_urgent_s"] = average(wait.ByLabel[urgent].Sum, wait.ByLabel[urgent].Count)
		results["wait_ordinary_s"] = average(wait.ByLabel[ordinary].Sum, wait.ByLabel[ordinary].Count)
	}
	bins, sum, n := m.inSystem.Of(f).Bins, 0.0, int64(0)
	for i, level := range bins {
		if start := f.Program.End / sim.Time(len(bins)) * sim.Time(i); start >= sim.Time(m.Warmup) && start < f.End {
			sum, n = sum+level, n+1
		}
	}
	results["in_system"] = average(sum, n)
	return results, nil
}

// average is nil if there is nothing to average.
func average(sum float64, n int64) any {
	if n == 0 {
		return nil
	}
	return sum / float64(n)
}
