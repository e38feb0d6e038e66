package rank

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/summary"
)

// Ranks submit a run that lacks a correction from its newest checkpoint like any other, and the job
// then starts from its scenario; see correction.go of package server. Each job archives under a
// name of its own, so the old checkpoints stay where they are. A finished run first has its results
// copied, and its ending does not count.

// decide is compat.Decide for stored work of the rank's run. It does not know of a journal that has
// rolled over, which only the job finds out.
func (s *store) decide(was *spotcheck.Sample) compat.Decision {
	if was.IsBlank() {
		return compat.Decision{}
	}
	return compat.Decide(was.Stored(s.model, s.bundled), s.uses)
}

// isUncorrected reports whether a checkpoint is of a run that is to be computed again.
func (s *store) isUncorrected(m *checkpoint.Manifest) bool {
	return s.decide(saved.PointOf(m).Sample).Action == compat.Repeat
}

// isFurther reports whether the run had better continue from checkpoint m than from other.
func (s *store) isFurther(m, other *checkpoint.Manifest) bool {
	if isOld := s.isUncorrected(m); isOld != s.isUncorrected(other) {
		return !isOld
	}
	return cmp.Or(cmp.Compare(m.At, other.At), cmp.Compare(m.Number, other.Number)) > 0
}

// holdsUncorrected reports whether an archived run is the earlier work of a repeat.
func (s *store) holdsUncorrected(ctx context.Context, name string) (bool, error) {
	newest, err := rankwork.NewestManifest(ctx, s.Archive, name)
	return newest != nil && s.isUncorrected(newest), err
}

// decideEnding is decide for the run that has written an ending.
func (s *store) decideEnding(e *rankwork.Ending) compat.Decision {
	if !e.Final {
		return compat.Decision{}
	}
	return s.decide(cmp.Or(e.Sample, new(spotcheck.Sample))) // Early releases stored no sample.
}

// whyKey names the object that says why the results of a finished run were replaced.
const whyKey = compat.KeptFolder + "/why.txt"

// keepUncorrected copies the results of a finished run that is to be computed again from out, and
// sets s.corrected. Several ranks may do that at once, and any may be killed meanwhile.
func (s *store) keepUncorrected(ctx context.Context, out string) error {
	e, err := s.readEnding(ctx, rankwork.Finished)
	if err != nil {
		return err
	}
	if e != nil && s.decideEnding(e).Action == compat.Repeat {
		if err := s.matchEnding(ctx, e); err != nil {
			return err
		}
		if err := s.copyResults(ctx, e, out); err != nil {
			return fmt.Errorf("the earlier results cannot be kept: %w", err)
		}
	}
	kept, err := s.List(ctx, compat.KeptFolder)
	if _, has := kept[path.Base(whyKey)]; !has {
		return err
	}
	var line bytes.Buffer
	err = s.Get(ctx, whyKey, &line)
	s.corrected = line.String()
	return err
}

// copyResults copies the results of an ending from out into a folder that is named by their digest.
func (s *store) copyResults(ctx context.Context, e *rankwork.Ending, out string) error {
	stored, err := summaryOf(e)
	if err != nil {
		return err
	}
	folder := compat.KeptFolder + "/" + stored.Digest
	kept, err := s.List(ctx, folder)
	if _, isComplete := kept[summary.File]; isComplete || err != nil {
		return err
	}
	from, err := archive.OpenResults(ctx, out)
	if err != nil {
		return err
	}
	defer from.Close()
	agents, err := agentfiles.InStore(ctx, from)
	if err != nil {
		return err
	}
	names := slices.Sorted(maps.Keys(agents))
	for _, output := range stored.Outputs {
		if path.Base(output) != summary.File {
			names = append(names, path.Base(output))
		}
	}
	for _, name := range names {
		// A file that is gone does not hold up the repeat.
		if err := s.copyFrom(ctx, from, name, folder+"/"+name); err != nil && !saved.IsDamage(err) {
			return err
		}
	}
	line := s.decideEnding(e).Line(fmt.Sprintf("%s, the results under %s", s, folder))
	if err := s.Put(ctx, whyKey, strings.NewReader(line), int64(len(line))); err != nil {
		return err
	}
	return s.Put(ctx, folder+"/"+summary.File, strings.NewReader(e.Summary), int64(len(e.Summary)))
}

// copyFrom copies an object of another store through a temporary file.
func (s *store) copyFrom(ctx context.Context, from *archive.Archive, name, to string) error {
	f, err := os.CreateTemp("", "simnode-results-")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	if err := from.Get(ctx, name, f); err != nil {
		return err
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return s.Put(ctx, to, f, info.Size())
}

// withRepeatLine returns a summary that says why the ranks have replaced earlier results.
func (s *store) withRepeatLine(text []byte) ([]byte, error) {
	if s.corrected == "" {
		return text, nil
	}
	result, err := summary.Parse(text)
	if err != nil {
		return nil, err
	}
	result.Corrected = s.corrected
	return result.JSON()
}
