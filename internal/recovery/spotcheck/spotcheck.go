// Package spotcheck detects that a model has changed since a run was stored, even if its version
// has not.
//
// A Sample is the start of the run, computed in memory and stored with its checkpoints and its end.
// Another executable repeats the sample before it resumes the run or hands out its results. The
// length of a sample depends on wall time; no result does.
//
// The check misses an edit that takes effect only after the sample's end. So a sample also lists
// the builds that have computed its run, and the summary names them.
package spotcheck

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/recovery/arithmetic"
	"github.com/simnode/simnode/internal/recovery/stuck"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// A sample aims to cover 1/share of the simulated time. It runs for at least leastWall, so that
	// a small run is covered completely. It runs for at most mostWall, or for twice the time of its
	// setup if that is longer.
	share     = 50
	leastWall = 20 * time.Millisecond
	mostWall  = 250 * time.Millisecond
	// overtime is the factor by which a sample may exceed its time limit to complete its last
	// instant.
	overtime = 4
)

// Sample is what a program computes at the start of a run.
type Sample struct {
	// Build is the hash of the executable, and Program its version.
	Build   string `json:"build"`
	Program string `json:"program"`
	// Commit is version.Commit.
	Commit string `json:"commit,omitempty"`
	// Model is the name of the model. Older samples have none, and no ModelVersion.
	Model        string `json:"model,omitempty"`
	ModelVersion int    `json:"model_version,omitempty"`
	// Others lists the other builds that have computed parts of the run.
	Others []Build `json:"others,omitempty"`
	// MayDiffer is set if some build has not been shown to agree with the other builds over the
	// whole run.
	MayDiffer bool `json:"may_differ,omitempty"`
	// Skipped is set if one of the builds was not compared at all.
	Skipped bool `json:"skipped,omitempty"`
	// End is the planned end of the run. The sample covers all events before At. If At is 0, the
	// sample only identifies the program.
	End    sim.Time `json:"end,omitempty"`
	At     sim.Time `json:"at,omitempty"`
	Events uint64   `json:"events,omitempty"`
	// Digest, Observations and Results are hashes of a run that is stopped at At.
	Digest       uint64 `json:"digest,omitempty,string"`
	Observations uint64 `json:"observations,omitempty,string"`
	Results      uint64 `json:"results,omitempty,string"`
	// Corrections is the length of the model's Corrections.
	Corrections int `json:"corrections,omitempty"`
	// Arithmetic is the label of arithmetic.Of. Older samples have none.
	Arithmetic string `json:"arithmetic,omitempty"`
	// Mixed is the warning of a run that went on after a correction. Later samples inherit it.
	Mixed string `json:"mixed,omitempty"`
}

// Empty returns a sample without events.
func Empty() *Sample {
	return &Sample{Build: version.Build(), Program: version.Program(), Commit: version.Commit()}
}

// IsOwn reports whether this executable has taken the sample.
func (s *Sample) IsOwn() bool { return s.Build != "" && s.Build == version.Build() }

// Take runs p to take a sample, after which p cannot be used again. If a handler takes too long,
// Take calls setUpAgain for a fresh program and takes a sample that ends before the slow handler.
// setUpAgain may return nil. If the model fails or is slow from the start, the sample is empty.
func Take(ctx context.Context, p *sim.Program, setUpAgain func() *sim.Program) *Sample {
	ctx, leave := stuck.Exclude(ctx) // a slow sample is left behind, and holds nothing up
	defer leave()
	s, shorter := takeUntil(ctx, p, p.End)
	if shorter > 0 && ctx.Err() == nil {
		if again := setUpAgain(); again != nil {
			s, _ = takeUntil(ctx, again, shorter)
		}
	}
	return s
}

// takeUntil takes a sample that ends no later than end. If that takes too long, the sample is
// empty, and shorter is an end that was reached in time.
func takeUntil(ctx context.Context, p *sim.Program, end sim.Time) (_ *Sample, shorter sim.Time) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	began := time.Now()
	r, err := newRun(ctx, p)
	if err != nil {
		return Empty(), 0
	}
	limit := max(mostWall, 2*time.Since(began))
	defer time.AfterFunc(overtime*limit, cancel).Stop()
	began = time.Now()
	enough := func(now sim.Time) bool {
		took := time.Since(began)
		return took > limit || took > leastWall && now >= p.End/share
	}
	var reached atomic.Int64
	s, err := await(ctx, func() (*Sample, error) {
		now := sim.Time(0)
		for now < min(end, r.End()) && !enough(now) {
			// Doubling the step means that a slow handler costs at most half of the sample.
			until := min(now.Add(sim.Duration(now)+1), end)
			if err := r.advance(ctx, until, enough); err != nil {
				return nil, err
			}
			now, _ = r.Now()
			if time.Since(began) <= limit {
				reached.Store(int64(now))
			}
		}
		return r.sample(ctx, min(now, end-1)+1, math.MaxUint64)
	})
	switch {
	case err == nil:
		return s, 0
	case ctx.Err() != nil:
		return Empty(), sim.Time(reached.Load())
	}
	return Empty(), 0
}

// Repeat computes the sample again by running p, which must end at s.End and cannot be used again.
// If the model fails, the sample is empty. The only possible error is ctx.Err().
func (s *Sample) Repeat(ctx context.Context, p *sim.Program) (*Sample, error) {
	again, err := await(ctx, func() (*Sample, error) {
		r, err := newRun(ctx, p)
		if err != nil {
			return nil, err
		}
		return r.sample(ctx, s.At, s.Events)
	})
	if err != nil {
		return Empty(), ctx.Err()
	}
	return again, nil
}

// Compare returns an error if a repetition differs from the sample, and otherwise a note for the
// user. The model's results matter only for a finished run, since a resumed one computes its own.
func (s *Sample) Compare(again *Sample, finished bool) (note string, err error) {
	other := s.author()
	if s.At == 0 {
		return "the run is from " + other + ", and has no sample to compare this program with", nil
	}
	if what := s.difference(again, finished); what != "" {
		return "", fmt.Errorf("the run is from %s, and this program gives different %s in the first %v",
			other, what, s.At)
	}
	return fmt.Sprintf("the run is from %s; this program agrees with it in a spot check of the "+
		"first %s events", other, summary.Group(s.Events)), nil
}

// difference names what differs in a repetition of the sample, or returns "".
func (s *Sample) difference(again *Sample, withResults bool) string {
	switch {
	case again.At != s.At || again.Events != s.Events || again.Digest != s.Digest:
		return "events or states"
	case again.Observations != s.Observations:
		return "recorded values"
	case again.Results != s.Results && withResults:
		return "results"
	}
	return ""
}

// Follow compares s with the earlier sample that it replaces, like was.Compare; was may be nil. It
// accepts a difference if the model has been corrected since, and then adds a warning to s.Mixed.
func (s *Sample) Follow(was *Sample, m sim.Model, finished bool) (note string, err error) {
	s.Arithmetic = arithmetic.Of(m)
	if was == nil {
		return "", nil
	}
	if err := s.inheritArithmetic(was, m); err != nil && !finished {
		return "", err
	}
	s.Mixed = was.Mixed
	oldRounding := was.hasOldRounding()
	corrected := CorrectedSince(m, was.Corrections, oldRounding)
	// Compare results too after a correction, which may not apply to what is already recorded.
	note, err = was.Compare(s, finished || corrected != "")
	// A difference in rounding may appear only after the end of the sample.
	if err == nil && !oldRounding || corrected == "" {
		return s.Warning(note), err
	}
	outcome := "the run continues, so its results mix both programs"
	if finished {
		outcome = "the run had finished, so its results are not corrected"
	}
	s.Mixed = s.Warning(fmt.Sprintf("the run is from %s, and %s; %s: for corrected results, start over "+
		"with run --fresh, or with a new job or archive", was.author(), corrected, outcome))
	return s.Mixed, nil
}

// Warning returns s.Mixed followed by a note. Either may be empty.
func (s *Sample) Warning(note string) string { return JoinNotes(s.Mixed, note) }

// CorrectedSince describes m.Corrections[known:], or returns "" if there are none. With
// oldRounding, it adds the correction that arithmetic.IsOld describes.
func CorrectedSince(m sim.Model, known int, oldRounding bool) string {
	var corrections []string
	if known >= 0 && known < len(m.Corrections) {
		corrections = append(corrections, m.Corrections[known:]...)
	}
	if oldRounding {
		corrections = append(corrections, "floating-point rounding on "+runtime.GOARCH)
	}
	if len(corrections) == 0 {
		return ""
	}
	return fmt.Sprintf("model %s has since been corrected (%s)", m.Name, strings.Join(corrections, "; "))
}

// Unchecked returns the note for a sample that cannot be repeated here.
func (s *Sample) Unchecked(why error) string {
	return fmt.Sprintf("the run is from %s, and the spot check of this program is skipped: %v",
		s.author(), why)
}

func (s *Sample) author() string {
	return fmt.Sprintf("another program (%s, build %s)",
		summary.OneLine(s.Program), summary.OneLine(s.Build))
}

// await returns the result of f. It abandons f when ctx is done, since a handler may never return.
func await(ctx context.Context, f func() (*Sample, error)) (*Sample, error) {
	var s *Sample
	err := errors.New("the model panicked or exited its goroutine")
	done := wait.Go(func() {
		defer func() { _ = recover() }() // The run itself reports what is wrong with the model.
		s, err = f()
	})
	if !wait.For(ctx, done) {
		return nil, ctx.Err()
	}
	return s, err
}

// run is a program in one region, and the sink of its observations.
type run struct {
	*node.Stepper
	program  *sim.Program
	recorder *record.Recorder
	observed *xxhash.Digest
}

func newRun(ctx context.Context, p *sim.Program) (r *run, err error) {
	r = &run{program: p, observed: xxhash.New()}
	if r.recorder, err = record.New(p, record.Options{}); err == nil {
		r.Stepper, err = node.NewStepper(ctx, p, nil, r)
	}
	return r, err
}

// Observe implements sim.Sink.
func (r *run) Observe(obs []sim.Observation) error {
	var b []byte
	for i := range obs {
		o := &obs[i]
		b = b[:0]
		for _, x := range [...]uint64{uint64(o.Time), uint64(o.Series), math.Float64bits(o.Value)} {
			b = binary.LittleEndian.AppendUint64(b, x)
		}
		b = append(b, o.Row...)
		_, _ = r.observed.Write(b) // Writing to a hash cannot fail.
	}
	return r.recorder.Observe(obs)
}

// advance runs the events before until in batches, and stops early once enough returns true.
func (r *run) advance(ctx context.Context, until sim.Time, enough func(now sim.Time) bool) error {
	for ctx.Err() == nil {
		if now, _ := r.Now(); now >= min(until, r.End()) || enough(now) {
			return nil
		}
		if _, err := r.Run(until, nil); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// sample stops the run at until, or earlier once it has more than most events.
func (r *run) sample(ctx context.Context, until sim.Time, most uint64) (*Sample, error) {
	err := r.advance(ctx, until, func(sim.Time) bool { return r.Events() > most })
	if err != nil {
		return nil, err
	}
	s := Empty()
	s.At, _ = r.Now()
	s.End = r.program.End
	s.Events = r.Events()
	s.Observations = r.observed.Sum64()
	s.Corrections = len(r.program.Model.Corrections)
	if s.Digest, err = r.Digest(); err == nil {
		err = r.recorder.Finish(s.At)
	}
	if err != nil {
		return nil, err
	}
	// Ignore errors, since a model may have no results this early.
	results, _, _ := summary.Results(r.Outcome().Final(r.recorder))
	s.Results = xxhash.Sum64(results)
	return s, nil
}
