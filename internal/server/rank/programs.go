package rank

import (
	"context"
	"slices"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/usage"
)

// Ranks with a user's model choose once, at their start, whose work in the archive counts; see
// package turns. All other work is set aside: ranks neither read it again nor remove it.

func (s *store) hasUsersModel() bool { return !arithmetic.IsBuiltIn(s.model) }

// chooseWork sets s.turn and s.aside, and tells the user what it has chosen.
func (s *store) chooseWork(ctx context.Context) error {
	if !s.hasUsersModel() {
		return usage.Wrap(turns.CheckBuild(s.request.Build))
	}
	listing, err := rankwork.List(ctx, s.Archive)
	if err != nil {
		return err
	}
	choice, err := turns.Choose(listing.Store, s.request)
	if err != nil {
		return usage.Errorf("%s: %w", s, err)
	}
	s.turn = choice.Turn
	s.aside = map[string]bool{}
	for name, newest := range listing.Newest {
		s.aside[name] = s.isRunAside(name, newest)
	}
	if text, _ := choice.Notice(s.String(), "simnode prune "+usage.Quote(s.String())); text != "" {
		s.log.Warn(text)
	}
	return nil
}

// isRunAside reports whether an archived run is set aside, because none of its checkpoints counts
// in this program's turn. newest is the run's newest manifest. A run of another model is not set
// aside, so that the rank refuses it.
func (s *store) isRunAside(name string, newest *checkpoint.Manifest) bool {
	isOfModel := strings.HasPrefix(newest.Model, s.model.Name+" ")
	return isOfModel && s.turn.Counted(saved.WorkOf(name, newest)) == 0
}

// hasWorkThatCounts reports whether an archived run of the rank's model has a checkpoint that counts.
func (s *store) hasWorkThatCounts(ctx context.Context, name string) (bool, error) {
	if !s.hasUsersModel() {
		return true, nil
	}
	newest, err := rankwork.NewestManifest(ctx, s.Archive, name)
	return newest != nil && !s.isRunAside(name, newest), err
}

// countsCheckpoint reports whether this program may use the checkpoint m of the named archived run.
func (s *store) countsCheckpoint(name string, m *checkpoint.Manifest) bool {
	return !s.hasUsersModel() || s.turn.Counts(saved.WorkOf(name, m))
}

// countsEnding reports whether an ending applies to this program. The ending of another model
// applies too, so that the rank refuses it. That of a run which is to be computed again does not.
func (s *store) countsEnding(e *rankwork.Ending) bool {
	hasOtherModel := e.Sample != nil && e.Sample.Model != "" && e.Sample.Model != s.model.Name
	if !hasOtherModel && s.decideEnding(e).Action == compat.Repeat {
		return false
	}
	return !s.hasUsersModel() || hasOtherModel || s.turn.Counts(rankwork.OfEnding(e.Sample, e.Summary))
}

// supersedes reports whether the archived run named from makes the run named other needless. With a
// user's model, both runs must have the same authors, and this program must be among them.
func (s *store) supersedes(ctx context.Context, from, other string) (bool, error) {
	if isKept, err := s.holdsUncorrected(ctx, other); isKept || err != nil {
		return false, err
	}
	if !s.hasUsersModel() {
		return true, nil
	}
	var authors [2][]string
	for i, name := range []string{from, other} {
		newest, err := rankwork.NewestManifest(ctx, s.Archive, name)
		if newest == nil {
			return false, err
		}
		authors[i] = slices.Sorted(slices.Values(saved.WorkOf(name, newest).Authors))
	}
	return slices.Equal(authors[0], authors[1]) && s.turn.IsOf(authors[0]), nil
}

// putTurn records in the archive that this program has started last, and what it has adopted.
func (s *store) putTurn(ctx context.Context) error {
	if !s.hasUsersModel() {
		return nil
	}
	return callWithShortTimeout(ctx, func(ctx context.Context) error { return turns.WriteRanks(ctx, s.Archive, s.turn) })
}

// isOvertaken reports whether a program that started after this rank has finished the run. A
// straggler must not replace its results.
func (s *store) isOvertaken(ctx context.Context) (bool, error) {
	if end, err := s.readEnding(ctx, rankwork.Finished); end == nil {
		return false, err
	}
	var all []turns.Turn
	err := callWithShortTimeout(ctx, func(ctx context.Context) (err error) {
		all, err = turns.ReadRanks(ctx, s.Archive, nil)
		return err
	})
	if err != nil {
		return false, err
	}
	newest, hasTurn := turns.Newest(all)
	return hasTurn && !newest.IsOf(version.Builds()), nil
}
