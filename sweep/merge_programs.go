package sweep

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/usage"
)

// chooseRows decides which builds' parts are merged, and hides all other rows. markers belong to
// the parts that have last worked on this sweep. The function that it returns reports whether a
// part counts as finished if a given build has marked it so.
func (p *Parts) chooseRows(ctx context.Context, markers []marker) (finishes func(build string) bool, _ error) {
	if !p.Sweep.isOwnModel() {
		return func(string) bool { return true }, nil
	}
	var held turns.Store
	for _, store := range p.stores {
		more, err := store.readPrograms(ctx)
		if err != nil {
			return nil, err
		}
		held = held.Join(more)
	}
	turn, authors := turns.ChooseToMerge(held, turns.OfThisProgram(false, ""), p.sharesByBuild(markers))
	p.counted = &counted{Turn: turn, authors: authors}
	p.counted.noteOrigins(held)
	for _, store := range p.stores {
		store.keepOnly(p.counted)
	}
	// The marks of the releases up to 1.1 name no build, and those builds have no turn.
	hasReleased := slices.ContainsFunc(turn.Adopted(), func(build string) bool { return !held.HasTurn(build) })
	return func(build string) bool {
		return slices.Contains(turn.Builds, build) || (build == "" && hasReleased)
	}, nil
}

// changedParameters describes how the parameters of a user's own model differ from those with which
// the sweep began. A new parameter of a built-in model leaves the results as they were.
func (s *Sweep) changedParameters() []string {
	if !s.isOwnModel() {
		return nil
	}
	return s.Template.ChangedParameters
}

// checkAtStart makes the spot check unless it can wait for the first new row. Any machine can merge
// the rows of one executable, if the results then show the parameters that those rows had.
func (e *execution) checkAtStart(check func() error, merging bool) error {
	changes := e.changedParameters()
	if merging && len(e.samples) <= 1 && len(changes) == 0 {
		return nil
	}
	err := check()
	if usage.Is(err) && len(changes) > 0 {
		return usage.Errorf("the sweep began with other parameters (%s), and %w", strings.Join(changes, "; "), err)
	}
	return err
}

// announceOwnRows tells the user if Out already has rows of this program, which the merge will use
// in place of the rows that another program has computed in the sources.
func (e *execution) announceOwnRows(sources []*outputStore) {
	if e.counted == nil {
		return
	}
	isMerged := map[string]bool{}
	mergesOther := false
	for _, source := range sources {
		for _, file := range source.rowFiles(e.id, Part{}) {
			isMerged[file] = true
			mergesOther = mergesOther || e.counted.isAdopted(file)
		}
	}
	isOwnInOut := func(file string) bool { return !e.counted.isAdopted(file) && !isMerged[file] }
	inOut := slices.Concat(e.store.rowFiles(e.id, Part{}), e.familyFiles(e.store))
	if mergesOther && slices.ContainsFunc(inOut, isOwnInOut) {
		e.Notify(fmt.Sprintf("%s already has runs of this program, which are used in place of the same runs that "+
			"another program has computed in the parts; for the results of those parts, merge into a new --out", e.shownOut()))
	}
}

// sharesByBuild returns the shares of the sweep on which each build has started.
func (p *Parts) sharesByBuild(markers []marker) map[string][]turns.Share {
	shares := map[string][]turns.Share{}
	add := func(build string, part Part) {
		if share := turns.Share(part); !slices.Contains(shares[build], share) {
			shares[build] = append(shares[build], share)
		}
	}
	for _, m := range markers {
		if len(m.Builds) > 0 {
			add(m.Builds[0], m.Part)
		}
		if len(m.Builds) > 0 && m.Claims { // Any run may be its work.
			add(m.Builds[0], wholeInParts())
		}
	}
	for _, store := range p.stores {
		for _, name := range store.rowFiles(p.Sweep.id, Part{}) {
			add(buildOf(name), partOf(name))
		}
		for part, builds := range store.finishers(p.Sweep.rule) {
			for _, build := range builds {
				add(build, part)
			}
		}
	}
	return shares
}
