package grid

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// loadCurve is the load of the whole system over time. All loads are in MW.
type loadCurve struct {
	// hourly repeats for ever, and is not empty.
	hourly []float64
	// lowest and highest bound hourly.
	lowest, highest float64
	// peaks holds the peak of each whole day before hourly first repeats.
	peaks []float64
}

func newLoadCurve(p *Params) loadCurve {
	l := loadCurve{hourly: []float64{p.Peak}}
	if len(p.Load) > 0 {
		l.hourly = make([]float64, len(p.Load))
	}
	for hour, row := range p.Load {
		l.hourly[hour] = p.Peak * row.Factor
	}
	l.lowest = slices.Min(l.hourly)
	l.highest = slices.Max(l.hourly)
	for day := range len(l.hourly) / 24 {
		l.peaks = append(l.peaks, slices.Max(l.hourly[24*day:][:24]))
	}
	return l
}

func (l *loadCurve) at(t sim.Time) float64 {
	hour := int(t / sim.Time(sim.Hour))
	if hour >= len(l.hourly) { // a division is slow
		hour %= len(l.hourly)
	}
	return l.hourly[hour]
}

// dailyPeak returns the highest load of the day that begins at midnight. Runs record it in place of
// the hourly load, since recording every hour would double their cost.
func (l *loadCurve) dailyPeak(midnight sim.Time) float64 {
	if day := int(midnight / sim.Time(sim.Day)); day < len(l.peaks) {
		return l.peaks[day]
	}
	peak := l.at(midnight)
	for h := range int64(24) {
		peak = max(peak, l.at(midnight.Add(sim.Hour.Mul(h))))
	}
	return peak
}

// demandOf returns how much of the system's load falls to buses with the given sum of shares.
func (m *model) demandOf(load, shares float64) watts { return fromMW(load * shares / m.shares) }

// mostDemandOf returns a bound of demandOf for all hours. Each step of demandOf multiplies or
// divides by a constant, or rounds. Such a step keeps or reverses the order of any two loads, in
// floating point too, so the demand is highest at the lowest or the highest load. The exception
// is a demand that does not fit into watts: then the bound is the largest capacity.
func (m *model) mostDemandOf(shares float64) watts {
	const overflow = math.MinInt64 // as fp.Int64 reports it
	atLowest := m.demandOf(m.load.lowest, shares)
	atHighest := m.demandOf(m.load.highest, shares)
	if atLowest == overflow || atHighest == overflow {
		return math.MaxInt64
	}
	return max(atLowest, atHighest)
}
