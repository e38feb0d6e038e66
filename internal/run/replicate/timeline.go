package replicate

import (
	"slices"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// Timeline says what the Bins of a result's series mean.
type Timeline struct {
	// Series has the name, unit and kind of each that the model declares. A series with
	// bins for each label also has Labels, in the order of sim.Stats.ByLabel.
	Series []sim.SeriesInfo
	// End is the planned end of the run, which the model may have stopped earlier.
	End sim.Time
	// Span is the time that the bins divide equally. It exceeds End if that is within a bin.
	Span sim.Time
	// Interval is the length of a bin if the scenario has chosen it, and otherwise 0.
	Interval sim.Duration
}

func timelineOf(p *sim.Program, recorder *record.Recorder) Timeline {
	t := Timeline{End: p.Horizon(0), Interval: p.Interval}
	t.Series = slices.Grow(t.Series, len(p.Series))
	for i, s := range p.Series {
		info := sim.SeriesInfo{Name: s.Name, Unit: s.Unit, Kind: s.Kind}
		for label := range recorder.Curves(i) {
			info.Labels = append(info.Labels, label)
		}
		t.Series = append(t.Series, info)
	}
	_, t.Span = recorder.Intervals(t.End)
	return t
}

// firstBins drops all but n bins, for a run that may last longer than planned.
func firstBins(n int, stats sim.Stats) sim.Stats {
	if stats.Bins == nil {
		return stats
	}
	stats.Bins = slices.Clone(stats.Bins[:n])
	stats.BinCounts = slices.Clone(stats.BinCounts[:min(n, len(stats.BinCounts))])
	stats.ByLabel = slices.Clone(stats.ByLabel)
	for i, label := range stats.ByLabel {
		stats.ByLabel[i] = firstBins(n, label)
	}
	return stats
}
