package sweep

import (
	"context"
	"errors"
	"math"
	"runtime"
	"time"

	"github.com/simnode/simnode/fp"
)

// Plan estimates the cost of a sweep. Its JSON is the output of "sweep plan", so the keys and their
// order must not change.
type Plan struct {
	Design string `json:"design"`
	Points int    `json:"points"`
	// Runs is the minimum number of runs.
	Runs int `json:"runs"`
	// MostRuns is the maximum number of runs.
	MostRuns int `json:"most_runs"`
	// Round is the number of replications between two checks of precision, or 0 without such
	// checks.
	Round   int `json:"round,omitempty"`
	Workers int `json:"workers"`
	// RunTime is the wall time of one run, in seconds.
	RunTime float64 `json:"run_time_s"`
	// Time is the wall time of Runs runs, in seconds.
	Time float64 `json:"time_s"`
	// MostTime is the wall time of MostRuns runs, in seconds.
	MostTime float64 `json:"most_time_s"`
	// AtLeast is set if a trial did not end in time. The times are then lower bounds, and Memory
	// may be 0.
	AtLeast bool `json:"at_least,omitempty"`
	// Memory is the total, in bytes, for all workers and the process that writes the results.
	Memory int64 `json:"memory_bytes"`
}

// Plan estimates time and memory from trial runs of the first, middle and last point, each limited
// to the duration patience. It writes nothing.
func (s *Sweep) Plan(ctx context.Context, o Options, patience time.Duration) (*Plan, error) {
	o, n := s.completeOptions(o), s.Template.Points
	p := &Plan{Design: s.Design, Points: n, Runs: s.knownPoints() * s.Fewest, MostRuns: n * s.Most, Workers: min(o.Workers, n*s.Most)}
	if len(s.Until) > 0 {
		p.Round = s.Round
	}
	points, outputs := s.trialPoints(), 0
	for _, point := range points {
		r, err := s.trial(ctx, point, o.Regions, patience)
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			r.Wall, p.AtLeast = patience, true
		} else if err != nil {
			return nil, err
		}
		p.RunTime += r.Wall.Seconds() / float64(len(points))
		p.Memory = max(p.Memory, r.Memory*int64(p.Workers))
		outputs = max(outputs, s.countShown(r.Row))
	}
	if p.Memory > 0 {
		p.Memory += s.ownMemory(min(outputs, maxOutputs))
	}
	p.Time = p.RunTime * math.Ceil(float64(p.Runs)/float64(p.Workers))
	p.MostTime = p.RunTime * math.Ceil(float64(p.MostRuns)/float64(p.Workers))
	if fit := s.Fit; fit != nil { // A round waits for the one before it.
		waves := func(points int) float64 { return math.Ceil(float64(points*s.Most) / float64(p.Workers)) }
		p.MostTime = p.RunTime * (waves(fit.Survey) + fp.Unfused(float64(fit.Rounds)*waves(fit.Starts)))
	}
	return p, nil
}

// ownMemory estimates what the process that drives a sweep needs besides the executable, which it
// shares with the workers. The sizes are measured, and include room for garbage.
func (s *Sweep) ownMemory(outputs int) int64 {
	const (
		perPoint, perValue = 600, 100
		perPageCell        = 350
		// A row group of runs.parquet is in memory until it is full.
		groupRows      = 1 << 16
		fixedColumns   = 6
		perRunCell     = 40
		perSampleValue = 16
	)
	var m runtime.MemStats
	runtime.ReadMemStats(&m) // covers the input files
	points, factors := int64(s.Template.Points), int64(len(s.Template.Factors))
	cells := min(min(points, pagePoints)*int64(min(outputs, pageOutputs))*(10+factors), pageCells)
	rows := min(points*int64(s.Most), groupRows)
	means := int64(0)
	if s.block > 1 {
		means = points * int64(outputs) * perSampleValue
	} else if s.Template.IsSample() {
		means = min(points*int64(s.Fewest), maxSample) * int64(outputs) * perSampleValue
	}
	return int64(m.HeapInuse) + means + points*(perPoint+factors*perValue) + cells*perPageCell +
		rows*(fixedColumns+factors+int64(outputs))*perRunCell +
		int64(min(s.Most, maxSample)*outputs)*perSampleValue
}

// trial times one replication of a point. If that replication is short, trial returns the mean of a
// few more instead, because the first also reads the input files.
func (s *Sweep) trial(ctx context.Context, point, regions int, patience time.Duration) (r reply, err error) {
	const more = 10
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	pool := s.NewPool(1, regions)
	defer pool.Close()
	w := <-pool.workers.Idle()
	defer w.Release()
	switch r, err = pool.replicate(ctx, w, batchOf(Row{Point: point})); {
	case err != nil:
		return r, err
	case r.Row.Refused:
		return r, s.refusal(r.Row)
	case r.Row.Error != "" && !s.Skip:
		return r, s.failure(r.Row)
	case r.Row.Error == "":
		err = s.checkOutputs(r.Row)
	}
	if r.Wall > patience/(4*more) {
		return r, err
	}
	total := time.Duration(0)
	for i := 1; i <= more && err == nil; i++ {
		r, err = pool.replicate(ctx, w, batchOf(Row{Point: point, Replication: i}))
		total += r.Wall
	}
	r.Wall = total / more
	return r, err
}
