package replicate

import (
	"context"
	"slices"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// splitter estimates a probability by fixed-effort multilevel splitting (P. L'Ecuyer, V. Demers, B.
// Tuffin, "Rare events, splitting, and quasi-Monte Carlo", 2007). Each stage forks the paths that
// reached the previous level, and the product of the stages' success rates is unbiased. A level
// counts as soon as it is touched, even if the series has fallen again by the time of the fork, so
// Split.Every affects only the variance.
type splitter struct {
	Options
	setup  Setup
	rand   sim.Rand
	result Result
	// forked is set once a trial has continued another.
	forked bool
	// shared holds the findings about the draws that such trials have in common.
	shared []string
}

// path is a run up to some simulated time. It is immutable once it has been run.
type path struct {
	// seed and antithetic are the arguments of its setup.
	seed       uint64
	antithetic bool
	peak       *record.Peak
	// image is nil if the run has ended.
	image checkpoint
}

func split(ctx context.Context, setup Setup, o Options) (_ Result, err error) {
	s := &splitter{Options: o, setup: setup, rand: sim.NewRand(o.Seed, 0)}
	var paths []path
	probability, reached := 1.0, make([]float64, len(o.Split.Levels))
	for i, level := range o.Split.Levels {
		if paths, err = s.stage(ctx, paths, level); err != nil {
			return Result{}, err
		}
		probability *= float64(len(paths)) / float64(o.Split.Effort)
		reached[i] = probability
		if len(paths) == 0 {
			break
		}
	}
	s.result.Warnings = append(s.result.Warnings, s.shared...)
	s.result.Results, err = summary.Encode(map[string]any{"probability": probability, "reached": reached[:max(len(reached)-1, 0)]})
	return s.result, err
}

// stage returns the trials that reach a level. The first stage has no parents.
func (s *splitter) stage(ctx context.Context, parents []path, level float64) (hits []path, err error) {
	// A random offset gives every parent the same expected number of children.
	offset := int(s.rand.IntN(int64(max(len(parents), 1))))
	seeds := sim.NewRand(s.rand.Uint64(), 0)
	for i := range s.Split.Effort {
		var trial path
		if parents == nil {
			trial, err = s.root(ctx, seeds.Uint64(), level)
		} else {
			trial, err = s.child(ctx, parents[(offset+i)%len(parents)], seeds.Uint64(), level)
		}
		if err != nil {
			return nil, err
		}
		if trial.peak.Max >= level {
			hits = append(hits, trial)
		}
	}
	return hits, nil
}

// root runs a path from the start of the replication.
func (s *splitter) root(ctx context.Context, seed uint64, level float64) (path, error) {
	simulation, image, err := s.open(s.setup, seed, dropStates)
	if err != nil {
		return path{}, err
	}
	p := simulation.Program
	series, err := findSeries(p, s.Split.Series)
	if err != nil {
		return path{}, err
	}
	s.result.End = p.End
	return s.extend(ctx, p, path{p.Seed, p.Antithetic, simulation.Recorder.Peak(series), image}, seed, level)
}

func (s *splitter) child(ctx context.Context, parent path, seed uint64, level float64) (path, error) {
	if parent.image == nil || parent.peak.Max >= level {
		return parent, nil
	}
	p, err := s.setup(parent.seed, parent.antithetic)
	if err != nil {
		return path{}, err
	}
	if !s.forked {
		s.forked = true
		s.shared = sharedWaits(p, "when a trial of the splitting reaches a level")
		if err := refusal(p, s.shared); err != nil {
			return path{}, err
		}
	}
	return s.extend(ctx, p, parent, seed, level)
}

// extend runs a copy of a path until it has reached the level or its end.
func (s *splitter) extend(ctx context.Context, p *sim.Program, from path, seed uint64, level float64) (path, error) {
	peak := from.peak.Clone()
	trial := host.Unrecorded(p, peak)
	s.branch(trial, from.image, seed)
	out, image, err := trial.RunUntil(ctx, s.Split.Every, func() bool { return peak.Max >= level })
	if err != nil {
		return path{}, err
	}
	// A trial computes no results, with which other runs are refused.
	if err := refusal(p, out.Warnings); err != nil {
		return path{}, err
	}
	peak.Reach(out.End)
	if len(s.result.Warnings) == 0 { // one trial's warnings represent all
		s.result.Warnings = append(s.stretchWarnings(p, p.Horizon(out.End)), out.Warnings...)
	}
	s.result.Events += out.Events
	// Like Events, the digest covers each trial from its restore on. Stored sweeps hold this digest.
	s.result.Digest = sim.Digest(s.result.Digest, out.DigestSinceRestore, uint64(out.End))
	extended := path{seed: from.seed, antithetic: from.antithetic, peak: peak}
	if image != nil {
		extended.image = image
	}
	return extended, nil
}

// CheckSplit reports an error if the model lacks the series to split on. A setup that fails is left
// for the runs to report, since that may depend on the seed.
func CheckSplit(setup Setup, series string) error {
	p, err := setup(0, false)
	if err != nil {
		return nil
	}
	_, err = findSeries(p, series)
	return err
}

func findSeries(p *sim.Program, name string) (int, error) {
	var names []string
	for _, s := range p.Series {
		names = append(names, s.Name)
	}
	i := slices.Index(names, name)
	if i < 0 {
		return 0, usage.Errorf("sweep.split.series: model %s has no series %q; its series are %q", p.Model.Name, name, names)
	}
	return i, nil
}
