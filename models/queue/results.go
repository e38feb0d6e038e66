package queue

import (
	"math"

	"github.com/simnode/simnode/sim"
)

const confidence = 0.95

func (m *model) results(f *sim.Final) (map[string]any, error) {
	from := f.LaterWarmUp("params.warmup", sim.Time(m.Warmup))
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
	if m.limited {
		blocked := m.blocked.Of(f).Count
		results["blocked"] = average(float64(blocked), blocked+visits)
	}
	if m.Customers > 0 {
		results["throughput_per_s"] = m.throughput(f, from)
	}
	inSystem := f.Interval(m.inSystem, m.Warmup, confidence)
	results["in_system"] = inSystem.Mean
	if math.IsNaN(inSystem.Mean) {
		results["in_system"] = nil
	}
	// The intervals are text so that they do not become outputs of a sweep, which computes its own
	// intervals.
	results["intervals"] = map[string]string{
		"in_system": inSystem.String(),
		"wait_s":    f.Interval(m.wait, m.Warmup, confidence).String(),
	}
	return results, nil
}

// throughput returns each station's services per second from a time on, or nil before that time.
func (m *model) throughput(f *sim.Final, from sim.Time) map[string]any {
	rates, period := map[string]any{}, f.End.Sub(from)
	for i, served := range m.served.Of(f).ByLabel {
		rates[m.stations[i].Name] = average(served.Sum*float64(sim.Second), int64(max(period, 0)))
	}
	return rates
}

// average returns sum/n, or nil if n is 0.
func average(sum float64, n int64) any {
	if n == 0 {
		return nil
	}
	return sum / float64(n)
}
