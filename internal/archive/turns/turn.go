// Package turns decides whose stored work counts, in the store of a sweep or of ranks that several
// programs with a user's model have used. No check can show that two programs have the same model,
// so the rule is about who has computed the work, and what the user has asked for:
//
//  1. Without a request, a program uses only work that it has computed alone.
//  2. With --resume, it continues its own work, with what it has adopted. Only a program without
//     work adopts that of the newest other program. --resume=BUILD adopts the work of that build.
//  3. An adoption leaves out whatever the other program stores later.
//  4. A start without a request ends the adoption.
//
// Choose applies that rule once for each start. The caller then makes its spot check, and stores the
// chosen Turn before it stores any work. docs/reference/changed-programs.md has the outcomes.
package turns

import (
	"maps"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/version"
)

// Suffix follows the build in the name of a stored turn.
const Suffix = ".turn"

// Work is one thing that a store holds: a file of rows, an archived run, or the ending of a run.
type Work struct {
	Name string `json:"name"`
	// Authors lists the builds that have computed the work. A release that did not identify itself
	// is the build "".
	Authors []string `json:"authors"`
	// Extent is positive, and grows with the work: it is the length of a file, or the number of a
	// checkpoint.
	Extent int64 `json:"extent"`
	// Bytes is the room that the work takes in the store.
	Bytes int64 `json:"bytes"`
	// Stored is when the work was last written, or zero if that is not known.
	Stored time.Time `json:"stored,omitzero"`

	// Runs lists the runs of which the work holds a result or a checkpoint. Only Prune reads it.
	Runs []Run `json:"-"`
	// IsFinished is set if the work holds the ends of its Runs. Only Prune reads it.
	IsFinished bool `json:"-"`
}

// Run identifies one run, whichever program computes it.
type Run struct {
	// Scenario is the id of a sweep, or the hash of the scenario of ranks. Both cover the parameters,
	// the seed and the end, so a short trial does not stand for the whole run.
	Scenario string
	// Point and Replication are 0 for ranks.
	Point, Replication int
}

// A Turn is the latest start of one program in a store. It says which work that program uses.
type Turn struct {
	Started time.Time `json:"started"`
	// Program lists the builds of the program itself.
	Program []string `json:"program"`
	// Builds lists the builds of Program and then the adopted builds, the preferred first.
	Builds []string `json:"builds"`
	// Taken maps the name of each adopted work to its Extent at the adoption. Taken is nil in the
	// turns of release 1.2, which adopt all work of their Builds.
	Taken map[string]int64 `json:"taken"`
	// Origins says what the programs of a sweep's rows were built from. The releases up to 1.4 store
	// none.
	Origins []version.Origin `json:"origins,omitempty"`
}

// Alone returns the turn of a program that has adopted nothing.
func Alone(program []string) Turn {
	return Turn{Program: program, Builds: slices.Clone(program), Taken: map[string]int64{}}
}

// Counted returns the extent up to which a work counts in the turn, or 0 if the work does not count.
func (t Turn) Counted(w Work) int64 {
	switch {
	case !containsAll(t.Builds, w.Authors):
		return 0
	case t.Taken == nil, t.isAuthorOf(w):
		return w.Extent
	}
	return min(t.Taken[w.Name], w.Extent)
}

// Counts reports whether all of a work counts in the turn.
func (t Turn) Counts(w Work) bool { return t.Counted(w) == w.Extent }

// Adopted returns the builds of other programs whose work counts, the preferred first.
func (t Turn) Adopted() []string { return without(t.Builds, t.Program) }

// IsOf reports whether the turn is that of the program with the given builds.
func (t Turn) IsOf(program []string) bool { return intersect(t.Program, program) }

func (t Turn) isAuthorOf(w Work) bool { return intersect(t.Program, w.Authors) }

func (t Turn) hasWork(work []Work) bool {
	return slices.ContainsFunc(work, func(w Work) bool { return t.Counted(w) > 0 })
}

// adopting returns a copy of t that has also adopted the work that counts in other, up to its
// present extent.
func (t Turn) adopting(other Turn, work []Work) Turn {
	t.Builds = union(t.Builds, other.Builds)
	t.Taken = maps.Clone(t.Taken)
	// A listing can miss a file that is being replaced, so the entries of other.Taken are kept even
	// if work lacks them.
	for name, extent := range other.Taken {
		t.Taken[name] = max(t.Taken[name], extent)
	}
	for _, w := range work {
		if extent := other.Counted(w); extent > 0 && !t.isAuthorOf(w) {
			t.Taken[w.Name] = max(t.Taken[w.Name], extent)
		}
	}
	return t
}

// Newest returns the turn of the program that has started last, and false if there is no turn.
func Newest(all []Turn) (Turn, bool) {
	if len(all) == 0 {
		return Turn{}, false
	}
	return newestFirst(all)[0], true
}

func newestFirst(all []Turn) []Turn {
	return slices.SortedStableFunc(slices.Values(all), func(a, b Turn) int {
		return b.Started.Compare(a.Started)
	})
}

func without(builds, others []string) []string {
	return slices.DeleteFunc(slices.Clone(builds), func(b string) bool { return slices.Contains(others, b) })
}

func union(builds, others []string) []string {
	all := slices.Clone(builds)
	for _, build := range others {
		if !slices.Contains(all, build) {
			all = append(all, build)
		}
	}
	return all
}

func containsAll(builds, others []string) bool { return len(without(others, builds)) == 0 }

func intersect(builds, others []string) bool { return len(without(builds, others)) < len(builds) }
