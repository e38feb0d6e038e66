package sweep

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/usage"
)

// A sweep of a user's own model chooses once, at its start, which builds' rows count; see package
// turns. keepOnly then removes all other rows from each listing of a ledger, so that no other code
// sees them.

// isOwnModel reports whether the sweep runs a user's own model or part.
func (s *Sweep) isOwnModel() bool { return !arithmetic.IsBuiltIn(s.Template.Model) }

// buildSuffix returns what sets this build's marks in a ledger apart from those of other builds. It
// is empty for a built-in model, whose builds share their work.
func (s *Sweep) buildSuffix() string {
	if s.isOwnModel() {
		return "-" + version.Build()
	}
	return ""
}

// counted says whose rows count in a sweep. A nil *counted stands for a built-in model, and counts
// all rows alike.
type counted struct {
	turns.Turn
	// authors lists the builds whose failed runs count too: the builds of this program and, in a
	// merge, those of the parts. Failed runs of an adopted build do not count, since the model may
	// have been fixed since.
	authors []string
	// choice is how a start has arrived at the Turn. It is zero in a merge.
	choice turns.Choice
	// isStored is set once the store has the turn.
	isStored bool
}

// chooseRows decides whose rows count in a store, which may be nil, and hides all other rows.
func (s *Sweep) chooseRows(ctx context.Context, store *outputStore, o Options) (*counted, error) {
	if !s.isOwnModel() {
		return nil, usage.Wrap(turns.CheckBuild(o.ResumeBuild))
	}
	var held turns.Store
	if store != nil {
		var err error
		if held, err = store.readPrograms(ctx); err != nil {
			return nil, err
		}
	}
	choice, err := turns.Choose(held, turns.OfThisProgram(o.Resume, o.ResumeBuild))
	if err != nil {
		return nil, usage.Errorf("%s: %w", o.shownOut(), err)
	}
	c := &counted{Turn: choice.Turn, authors: choice.Turn.Program, choice: choice}
	c.noteOrigins(held)
	if store != nil {
		c.adoptCheckpoints(store)
		store.keepOnly(c)
	}
	return c, nil
}

// noteOrigins gives the turn the origin of this program, and those in held that the store would
// otherwise lose: a merge copies the rows of other programs, but not their turns.
func (c *counted) noteOrigins(held turns.Store) {
	var known []version.Origin
	builds := slices.Clone(c.Builds)
	for _, t := range held.Turns {
		known = append(known, t.Origins...)
	}
	for _, w := range held.Work {
		if build := w.Authors[0]; !held.HasTurn(build) && !slices.Contains(builds, build) {
			builds = append(builds, build)
		}
	}
	_, c.Origins = version.Trace(builds, known)
}

// announce tells the user whose rows in a store the sweep adopts, and whose it leaves aside.
func (s *Sweep) announce(ctx context.Context, store *outputStore, c *counted, o Options) {
	if c == nil {
		return
	}
	choice := c.choice
	if choice.Adopts != "" && !s.hasAdoptedRows(store, c) && !s.hasAdoptedEdition(ctx, store, c) {
		o.Notify(fmt.Sprintf("no run of build %s is used: its runs in %s have another scenario, input file, "+
			"seed or sweep setting, or a model with other parameters or another version", choice.Adopts, o.shownOut()))
		choice.Adopts = ""
	}
	if text, remedy := choice.Notice(o.shownOut(), s.Program+" prune "+usage.Quote(o.shownOut())); text != "" {
		o.Advise(text, remedy)
	}
}

// hasAdoptedRows reports whether an adopted build has rows of the sweep, or of its family, in a store.
func (s *Sweep) hasAdoptedRows(store *outputStore, c *counted) bool {
	return slices.ContainsFunc(slices.Concat(store.rowFiles(s.id, Part{}), s.familyFiles(store)), c.isAdopted)
}

// isAdopted reports whether an adopted build has written a file of rows.
func (c *counted) isAdopted(file string) bool { return slices.Contains(c.Adopted(), buildOf(file)) }

// readPrograms returns the files of rows in the store's listing, and the turns.
func (p *outputStore) readPrograms(ctx context.Context) (held turns.Store, _ error) {
	held.Work = p.work()
	for _, build := range turns.Stored(p.sizes) {
		var t turns.Turn
		err := p.read(ctx, build+turns.Suffix, &t)
		_, isListed := p.sizes[build+turns.Suffix]
		switch {
		case isStoreFailure(err):
			return held, err
		case err != nil && !isListed:
			continue
		case err != nil: // a damaged turn counts as the oldest
			t = turns.Alone([]string{build})
		case t.Program == nil: // as in release 1.2
			t.Program = []string{build}
		}
		held.Turns = append(held.Turns, t)
	}
	return held, nil
}

// work describes the files of rows that are not empty, sorted by name.
func (p *outputStore) work() (all []turns.Work) {
	rowsName := rowsPattern()
	for _, name := range slices.Sorted(maps.Keys(p.sizes)) {
		if size := p.sizes[name]; size > 0 && rowsName.MatchString(name) {
			all = append(all, turns.Work{Name: name, Authors: []string{buildOf(name)}, Extent: size, Bytes: size})
		}
	}
	return all
}

// keepOnly cuts the store's listing down to the rows that count.
func (p *outputStore) keepOnly(c *counted) {
	if c == nil {
		return
	}
	for _, w := range p.work() {
		if p.sizes[w.Name] = c.Counted(w); p.sizes[w.Name] == 0 {
			delete(p.sizes, w.Name)
		}
	}
}

// buildsOf returns the builds that have written files of rows, sorted.
func buildsOf(names []string) (builds []string) {
	for _, name := range names {
		builds = append(builds, buildOf(name))
	}
	slices.Sort(builds)
	return slices.Compact(builds)
}

func buildOf(rowFile string) string { return strings.Split(rowFile, "-")[1] }

// partOf returns the part that has written a file of rows.
func partOf(rowFile string) (part Part) {
	// rowsPattern admits only digits.
	_, _ = fmt.Sscanf(strings.Split(rowFile, "-")[2], "%dof%d", &part.Index, &part.Of)
	return part
}

// position returns the index of a build in c.Builds, where preferred builds come first, or -1 if
// its rows do not count.
func (c *counted) position(build string) int {
	if c == nil {
		return 0
	}
	return slices.Index(c.Builds, build)
}

// sort orders builds by their position, the preferred first.
func (c *counted) sort(builds []string) {
	slices.SortStableFunc(builds, func(a, b string) int { return c.position(a) - c.position(b) })
}

// countedPrefix returns the part of a file of rows that counts, which is always a prefix.
func (c *counted) countedPrefix(name string, content []byte) []byte {
	if c == nil {
		return content
	}
	w := turns.Work{Name: name, Authors: []string{buildOf(name)}, Extent: int64(len(content))}
	return content[:c.Counted(w)]
}

// rank returns a number that is lower for a row that is preferred, or -1 if the row does not count.
// The rows of this program come first, even its failures. file is the name of the row's file, and
// roundsSums is Sweep.roundsSums.
func (c *counted) rank(r Row, file string, roundsSums bool) int {
	if c == nil {
		return 0
	}
	build := r.Build
	if build == "" { // as in early releases
		build = buildOf(file)
	}
	position := c.position(build)
	isOwn := slices.Contains(c.Program, build)
	switch {
	case position < 0, r.Error != "" && !slices.Contains(c.authors, build):
		return -1
	case r.Error != "" && isOwn:
		return len(c.Program)
	case r.Error != "":
		return len(c.Builds) + 1
	case position == 0 && r.hasRoundedSums() != roundsSums: // it has followed an adopted build
		return -1
	case isOwn:
		return position
	}
	return position + 1
}

// isOwn reports whether no row of another design can take the place of a row that a ledger has read.
func (c *counted) isOwn(r Row) bool { return c == nil || r.rank <= len(c.Program) }

// putTurn stores the turn of this build, unless this command has done so.
func (e *execution) putTurn(ctx context.Context) error {
	c := e.counted
	if c == nil || c.isStored {
		return nil
	}
	err := e.store.write(ctx, e.build+turns.Suffix, c.Turn)
	c.isStored = err == nil
	return err
}
