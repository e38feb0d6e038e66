package summary

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

const (
	// mostOrdered is the maximum length of Limit.Ordered.
	mostOrdered = 3
	// costlyRecording is the share of the time spent on recording from which Limit.Ordered is set,
	// even if something else has limited the run more.
	costlyRecording = 0.25
)

// ordered returns Limit.Ordered.
func (r Run) ordered(l *Limit) []string {
	if (l.By != "recording" && l.Recording < costlyRecording) || r.Recorder == nil {
		return nil
	}
	series := r.Scenario.Program.Series
	counts, events := make([]int64, len(series)), int64(0)
	for i := range series {
		counts[i] = r.Recorder.Stats(i).Count
	}
	if r.Level == record.Raw {
		events = int64(r.Outcome.Events)
	}
	return busiestInOrder(series, counts, events)
}

// busiestInOrder names the gauges and tables that each account for over a tenth of all that was
// recorded, the busiest first. counts has the observations of each series, and events is the number
// of recorded events.
func busiestInOrder(series []*sim.SeriesInfo, counts []int64, events int64) (names []string) {
	all := events
	var inOrder []int
	for i, s := range series {
		all += counts[i]
		if s.Kind == sim.GaugeSeries || s.Kind == sim.TableSeries {
			inOrder = append(inOrder, i)
		}
	}
	slices.SortStableFunc(inOrder, func(a, b int) int { return cmp.Compare(counts[b], counts[a]) })
	for _, i := range inOrder[:min(len(inOrder), mostOrdered)] {
		if counts[i] > all/10 {
			names = append(names, series[i].Name)
		}
	}
	return names
}
