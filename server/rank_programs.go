package server

import (
	"context"
	"errors"
	"slices"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/internal/recovery/arithmetic"
	"github.com/simnode/simnode/internal/run/attempts"
	"github.com/simnode/simnode/internal/run/spotcheck"
	"github.com/simnode/simnode/saved"
)

// Ranks with a user's model use the work of other programs only with --resume. Each checkpoint and
// ending names the builds that have computed it, and attempts.Programs lists the builds that count.
// All other work is set aside: it stays in the archive, and ranks neither read nor prune it.

func (s *rankStore) hasUsersModel() bool { return !arithmetic.IsBuiltIn(s.model) }

// isAside reports whether the work that a sample describes does not count. sample may be nil.
func (s *rankStore) isAside(sample *spotcheck.Sample) bool {
	if sample == nil {
		sample = new(spotcheck.Sample) // an earlier release
	}
	if sample.Model != "" && sample.Model != s.model.Name {
		return false // it is another run, which is refused
	}
	return spotcheck.NeedsRequest(s.model, sample.Builds()...) && !sample.IsBy(s.programs.Latest)
}

// newestSample returns the sample of a run's newest intact checkpoint, or nil if there is none.
func newestSample(ctx context.Context, run *archive.Archive) (*spotcheck.Sample, error) {
	list, err := run.Checkpoints(ctx)
	if errors.As(err, new(*archive.DamageError)) {
		err = nil
	}
	if len(list) == 0 {
		return nil, err
	}
	return saved.PointOf(list[len(list)-1].Manifest).Sample, err
}

// storedSamples describes all work in the archive, whether it counts or not.
func (s *rankStore) storedSamples(ctx context.Context) (samples []*spotcheck.Sample, _ error) {
	end, err := s.readEnding(ctx, finished)
	if err != nil {
		return nil, err
	}
	if end != nil && end.Sample == nil {
		samples = append(samples, new(spotcheck.Sample))
	} else if end != nil {
		samples = append(samples, end.Sample)
	}
	names, err := s.Names(ctx)
	for _, name := range names {
		run, _ := s.Sub(name) // Names returns only valid names
		sample, err := newestSample(ctx, run)
		if err != nil {
			return nil, err
		}
		if sample != nil {
			samples = append(samples, sample)
		}
	}
	return samples, err
}

// choosePrograms decides whose work counts, and says so if the run is computed anew for that reason.
func (s *rankStore) choosePrograms(ctx context.Context) error {
	if !s.hasUsersModel() {
		return nil
	}
	programs, err := attempts.ReadPrograms(ctx, s.Archive)
	if err != nil {
		return err
	}
	samples, err := s.storedSamples(ctx)
	if err != nil {
		return err
	}
	if programs.Latest == nil { // An earlier release has continued whatever it found.
		for _, sample := range samples {
			for _, build := range slices.Backward(sample.Builds()) {
				programs.Latest = append(programs.Latest, build.Hash)
			}
		}
	}
	s.programs = programs.Started(s.resume)
	counts := func(sample *spotcheck.Sample) bool { return !s.isAside(sample) }
	if len(samples) > 0 && !slices.ContainsFunc(samples, counts) && !s.resume {
		s.log.Warn("the archive has work of another program, so this program computes the run anew; "+
			"the earlier checkpoints stay, and --resume uses them", "archive", s.String())
	}
	return nil
}

// noteProgram records in the archive that this program has started last.
func (s *rankStore) noteProgram(ctx context.Context) error {
	if !s.hasUsersModel() {
		return nil
	}
	return callWithShortTimeout(ctx, func(ctx context.Context) error { return s.programs.Write(ctx, s.Archive) })
}

// isOvertaken reports whether a program that started after this rank has finished the run. A
// straggler must not replace its results.
func (s *rankStore) isOvertaken(ctx context.Context) (bool, error) {
	var programs attempts.Programs
	err := callWithShortTimeout(ctx, func(ctx context.Context) (err error) {
		programs, err = attempts.ReadPrograms(ctx, s.Archive)
		return err
	})
	if err != nil || !programs.IsOtherLatest() {
		return false, err
	}
	end, err := s.readEnding(ctx, finished)
	return end != nil, err
}
