package sweeps

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

const (
	// trendEvery is the interval at which a sweep's estimates are sampled.
	trendEvery = 250 * time.Millisecond
	// trendOutputs is the number of outputs whose estimates are kept.
	trendOutputs = 8
	// trendFailures is the number of failed runs that are kept.
	trendFailures = 100
	// trendErrorLength is the number of characters of a run's error that are kept.
	trendErrorLength = 500
)

// Trend shows how the estimates of one point of a sweep have narrowed, and the first runs of
// the sweep that have failed.
type Trend struct {
	Point int `json:"point"`
	// Label gives the name or the values of the point.
	Label      string        `json:"label,omitempty"`
	Confidence float64       `json:"confidence"`
	Outputs    []outputTrend `json:"outputs,omitempty"`
	Failures   []FailedRun   `json:"failures,omitempty"`
}

// outputTrend holds the estimates of an output at growing numbers of runs.
type outputTrend struct {
	Name      string           `json:"name"`
	Title     sim.ResultTitle  `json:"title"`
	Estimates []sweep.Estimate `json:"estimates"`
	// Shown is the unit in which the page shows the estimates, as the report will.
	Shown titles.Shown `json:"shown,omitzero"`
}

// FailedRun is a run that has failed, as the overview shows it.
type FailedRun struct {
	Point       int    `json:"point"`
	Label       string `json:"label,omitempty"`
	Replication int    `json:"replication"`
	Error       string `json:"error"`
	// Command repeats the run. It is known once the sweep has ended.
	Command string `json:"command,omitempty"`
}

// trends holds the trend of each sweep that this node has driven and the cluster still keeps.
type trends struct {
	mu    sync.Mutex
	byJob map[string]*Trend
}

// begin starts a job's trend afresh, and drops the trends of jobs that are not in state.
func (t *trends) begin(job string, confidence float64, state *control.State) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byJob == nil {
		t.byJob = map[string]*Trend{}
	}
	maps.DeleteFunc(t.byJob, func(id string, _ *Trend) bool { return state.Job(id) == nil })
	t.byJob[job] = &Trend{Confidence: confidence}
}

// update calls change with a job's trend, if the job has one.
func (t *trends) update(job string, change func(*Trend)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if trend := t.byJob[job]; trend != nil {
		change(trend)
	}
}

// Trend returns a copy of the trend of a sweep that this node has driven, or nil.
func (w *Driver) Trend(job string) (copied *Trend) {
	w.trends.update(job, func(trend *Trend) {
		copied = new(*trend)
		copied.Failures = slices.Clone(trend.Failures)
		copied.Outputs = slices.Clone(trend.Outputs)
		for i, output := range trend.Outputs {
			copied.Outputs[i].Estimates = slices.Clone(output.Estimates)
		}
	})
	return copied
}

// sample adds the current estimates. The outputs in named come first, and then the answers.
func (t *Trend) sample(p sweep.Progress, named []string) {
	if len(p.Estimates) == 0 {
		return
	}
	if p.Point != t.Point {
		t.Point = p.Point
		t.Outputs = nil
	}
	for _, name := range slices.Concat(named, titles.Answers(p.Titles), slices.Sorted(maps.Keys(p.Estimates))) {
		_, estimated := p.Estimates[name]
		listed := slices.ContainsFunc(t.Outputs, func(o outputTrend) bool { return o.Name == name })
		if estimated && !listed && len(t.Outputs) < trendOutputs {
			t.Outputs = append(t.Outputs, outputTrend{Name: name, Title: titles.Find(p.Titles, name)})
		}
	}
	for i := range t.Outputs {
		if estimate, ok := p.Estimates[t.Outputs[i].Name]; ok {
			t.Outputs[i].add(estimate)
			t.Outputs[i].Shown = p.ShownUnits[t.Outputs[i].Name]
		}
	}
}

// add appends an estimate. Apart from the newest, each estimate that stays has over 10 % more runs
// than the one before, so that a million runs leave fewer than 150.
func (o *outputTrend) add(e sweep.Estimate) {
	list := o.Estimates
	n := len(list)
	if (n > 0 && list[n-1].N == e.N) || (n > 1 && 10*list[n-1].N <= 11*list[n-2].N) {
		list = list[:n-1]
	}
	o.Estimates = append(list, e)
}

// sampleTrend samples the sweep's estimates until ctx is done.
func (r *sweepRun) sampleTrend(ctx context.Context) {
	var named []string
	for _, target := range r.drive.Sweep.Until {
		named = append(named, target.Output)
	}
	named = append(named, r.drive.Sweep.Outputs...)
	for wait.Sleep(ctx, trendEvery) == nil {
		p := r.drive.Progress()
		r.trends.update(r.job.ID, func(t *Trend) {
			t.sample(p, named)
			t.Label = r.drive.Sweep.PointLabel(t.Point)
		})
	}
}

// trendLedger is a ledger that adds failed runs to a job's trend.
type trendLedger struct {
	sweep.Ledger
	trends *trends
	job    string
	sweep  *sweep.Sweep
}

// Append implements sweep.Ledger.
func (l trendLedger) Append(r sweep.Row) error {
	l.trends.update(l.job, func(t *Trend) {
		t.Failures = slices.DeleteFunc(t.Failures, func(f FailedRun) bool {
			return f.Point == r.Point && f.Replication == r.Replication
		})
		if r.Error != "" && len(t.Failures) < trendFailures {
			text := fmt.Sprintf("%.*s", trendErrorLength, r.Error)
			t.Failures = append(t.Failures, FailedRun{
				Point: r.Point, Label: l.sweep.PointLabel(r.Point), Replication: r.Replication, Error: text,
			})
		}
	})
	return l.Ledger.Append(r)
}
