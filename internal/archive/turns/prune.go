package turns

import (
	"fmt"
	"slices"
	"time"
)

// Pruning describes the removal of other programs' work from a store.
type Pruning struct {
	// Kept lists the work that stays. The first entry is of the program that has started last, even
	// if it has no work. Kept is empty if the store has no turn, and then nothing is removed.
	Kept []Program `json:"kept"`
	// Removed describes the work to remove, by program, the newest program first.
	Removed []Program `json:"removed"`
	// Unreplaced lists the builds whose work stays only because no newer work has finished in its
	// place.
	Unreplaced []string `json:"unreplaced,omitempty"`

	// Work lists the work to remove.
	Work []Work `json:"-"`
	// Builds lists the builds whose turns are to be removed.
	Builds []string `json:"-"`
}

// Prune decides what to remove from a store. The work that counts in the newest turn stays, and so
// does the work that counts in the turns inUse, such as that of a sweep's results. The work of any
// other program goes if the user has named its build, or if newer programs have finished all its
// runs. Prune refuses a named build of which it would remove nothing.
func Prune(s Store, inUse []Turn, named []string) (Pruning, error) {
	p := Pruning{Kept: []Program{}, Removed: []Program{}}
	newest, ok := Newest(s.Turns)
	if !ok {
		return p, p.checkRemoves(s, named)
	}
	// Ranks of different builds may be at work on their joint run.
	inUse = append(slices.Clip(inUse), newest.withJointWork(s.Work))
	unreplaced := s.unreplaced(named)
	var needed []string
	for _, t := range slices.Concat(inUse, unreplaced) {
		needed = union(needed, t.Builds)
	}
	var kept, spared []Work
	for _, w := range s.Work {
		switch {
		case countsInAny(inUse, w):
			kept = append(kept, w)
		case countsInAny(unreplaced, w):
			kept = append(kept, w)
			spared = append(spared, w)
		default:
			p.Work = append(p.Work, w)
		}
	}
	p.Kept = append(p.Kept, s.byAuthors(kept)...)
	if len(p.Kept) == 0 || p.Kept[0].Build != newest.name() {
		p.Kept = slices.Insert(p.Kept, 0, Program{Build: newest.name(), Started: newest.Started})
	}
	p.Removed = append(p.Removed, s.byAuthors(p.Work)...)
	for _, program := range s.byAuthors(spared) {
		p.Unreplaced = union(p.Unreplaced, []string{program.Build})
	}
	for _, t := range s.Turns {
		p.Builds = union(p.Builds, without(t.Program, needed))
	}
	return p, p.checkRemoves(s, named)
}

func countsInAny(all []Turn, w Work) bool {
	return slices.ContainsFunc(all, func(t Turn) bool { return t.Counted(w) > 0 })
}

// checkRemoves refuses a named build of which the pruning removes no work.
func (p Pruning) checkRemoves(s Store, named []string) error {
	_, programs := s.programs(nil)
	for _, build := range named {
		isNamed := func(w Work) bool { return lastAuthorOf(programs, w).isNamed(build) }
		if !slices.ContainsFunc(s.Work, isNamed) {
			return fmt.Errorf("there is no work of build %q, so nothing was removed: omit it, and "+
				"add --dry-run to list the builds", build)
		}
		if !slices.ContainsFunc(p.Work, isNamed) {
			return fmt.Errorf("the results or a program whose work stays use the work of build %s, "+
				"so nothing was removed: omit that build", build)
		}
	}
	return nil
}

// unreplaced returns turns in which all the work counts that newer programs have not replaced,
// except the work of the named builds. A program is replaced as a whole, since the rest of its
// work would give no results.
func (s Store) unreplaced(named []string) (kept []Turn) {
	_, programs := s.programs(nil)
	finished := finishedRuns{}
	for _, t := range programs {
		isOpen := func(w Work) bool { return t.Counted(w) > 0 && !finished.replaces(w) }
		if slices.ContainsFunc(named, t.isNamed) || !slices.ContainsFunc(s.Work, isOpen) {
			continue
		}
		kept = append(kept, t)
		for _, w := range s.Work {
			if w.IsFinished && t.isAuthorOf(w) && t.Counts(w) {
				finished.add(w)
			}
		}
	}
	// A continuation counts in no turn once its adoption has ended.
	for _, w := range s.Work {
		author := lastAuthorOf(programs, w)
		if !countsInAny(programs, w) && !finished.replaces(w) && !slices.ContainsFunc(named, author.isNamed) {
			kept = append(kept, Turn{Builds: w.Authors, Taken: map[string]int64{w.Name: w.Extent}})
		}
	}
	return kept
}

// finishedRuns holds the time at which each run was last finished.
type finishedRuns map[Run]time.Time

func (f finishedRuns) add(w Work) {
	for _, run := range w.Runs {
		if w.latest().After(f[run]) {
			f[run] = w.latest()
		}
	}
}

// replaces reports whether each run of a work has been finished since that work was stored.
func (f finishedRuns) replaces(w Work) bool {
	return !slices.ContainsFunc(w.Runs, func(run Run) bool { return f[run].Before(w.latest()) })
}

// latest returns the latest time at which the work may have been stored. Among work without a time,
// only the order of the turns decides.
func (w Work) latest() time.Time {
	if w.Stored.IsZero() {
		return time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	return w.Stored
}

// lastAuthorOf returns the turn, among programs, of the program that has computed a work last.
func lastAuthorOf(programs []Turn, w Work) Turn {
	return programOf(programs, w.Authors[len(w.Authors)-1])
}

func programOf(programs []Turn, build string) Turn {
	if i := slices.IndexFunc(programs, func(t Turn) bool { return t.IsOf([]string{build}) }); i >= 0 {
		return programs[i]
	}
	return Alone([]string{build})
}

// byAuthors adds up the sizes of work, with one entry for each sequence of authors: the program
// that has computed the work last, and the programs that it has continued. The newest program comes
// first.
func (s Store) byAuthors(work []Work) (sums []Program) {
	_, programs := s.programs(nil)
	for _, w := range work {
		var names []string
		for _, build := range slices.Backward(w.Authors) {
			names = union(names, []string{programOf(programs, build).name()})
		}
		i := slices.IndexFunc(sums, func(p Program) bool {
			return p.Build == names[0] && slices.Equal(p.Continues, names[1:])
		})
		if i < 0 {
			i = len(sums)
			last := lastAuthorOf(programs, w)
			sums = append(sums, Program{Build: names[0], Continues: names[1:], Started: last.Started})
		}
		sums[i].Bytes += w.Bytes
	}
	slices.SortStableFunc(sums, func(a, b Program) int { return b.Started.Compare(a.Started) })
	return sums
}
