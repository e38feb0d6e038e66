package sweep

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/internal/recovery/arithmetic"
)

// A user's own model may have been edited between two builds, so its sweep counts only the rows of
// this program. A request adds those of the program that has worked in the store before, with those
// that this earlier program has counted. All other rows stay in the ledger, for their own builds.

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

// turn is the content of a .turn file: the latest work of a build in a store.
type turn struct {
	Started time.Time `json:"started"`
	// Builds lists the builds whose rows have counted, the preferred first.
	Builds []string `json:"builds"`
	// Finished is set once those rows have given complete results.
	Finished bool `json:"finished"`
}

// turns holds the turns in a store, by build. The releases up to 1.1 have left none.
type turns map[string]turn

func (p *outputStore) readTurns(ctx context.Context) (turns, error) {
	all := turns{}
	for _, build := range p.stems(turnSuffix) {
		var t turn
		if err := p.read(ctx, build+turnSuffix, &t); errors.As(err, new(*StoreError)) {
			return nil, err
		} else if err != nil {
			t = turn{Builds: []string{build}} // a damaged turn counts as the oldest
		}
		all[build] = t
	}
	return all, nil
}

// releasedBuilds returns the builds that have stored rows, but no turn.
func (p *outputStore) releasedBuilds() []string {
	rowsName := rowsPattern()
	return buildsOf(slices.DeleteFunc(slices.Collect(maps.Keys(p.sizes)), func(name string) bool {
		if !rowsName.MatchString(name) {
			return true
		}
		_, hasTurn := p.sizes[buildOf(name)+turnSuffix]
		return hasTurn
	}))
}

// latestStart returns when one of the builds has last started.
func (all turns) latestStart(builds []string) (latest time.Time) {
	for _, build := range builds {
		if started := all[build].Started; started.After(latest) {
			latest = started
		}
	}
	return latest
}

// offer is what a request would add to the rows of this program.
type offer struct {
	// builds lists the other builds, the preferred first.
	builds []string
	// finished is set if this program has finished the sweep with the rows of just these builds.
	finished bool
}

// offerIn returns the offer of a store with the given turns. Once this program has finished the
// sweep, the rows that it did without never come back.
func (s *Sweep) offerIn(store *outputStore, all turns) offer {
	stored := buildsOf(slices.Concat(store.rowFiles(s.id, Part{}), s.familyFiles(store)))
	isStored := func(build string) bool { return slices.Contains(stored, build) }
	others := func(builds []string) []string {
		return slices.DeleteFunc(slices.Clone(builds), version.IsThisProgram)
	}
	var latest *turn
	for _, build := range slices.Sorted(maps.Keys(all)) {
		switch t := all[build]; {
		case !slices.ContainsFunc(t.Builds, isStored):
		case version.IsThisProgram(build) && t.Finished:
			return offer{builds: others(t.Builds), finished: true}
		case version.IsThisProgram(build):
		case latest == nil || t.Started.After(latest.Started):
			latest = &t
		}
	}
	if latest != nil {
		return offer{builds: others(latest.Builds)}
	}
	if released := store.releasedBuilds(); slices.ContainsFunc(released, isStored) {
		return offer{builds: others(released)}
	}
	return offer{}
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

// adviseOf tells the user, once, that the runs of an offer are left aside.
func (o Options) adviseOf(aside offer) {
	if len(aside.builds) == 0 {
		return
	}
	resume := diagnosis.Flag("--resume")
	o.Advise(fmt.Sprintf("%s has runs of this sweep from another program (%v), whose model may differ. "+
		"They are kept, but this program (%v) computes its own; to use them, add %v",
		o.Out, Build{Hash: aside.builds[0]}, Build{Hash: version.Build()}, resume), resume)
}

// counted says whose rows count in a sweep. The zero value counts all rows alike.
type counted struct {
	// builds has the preferred build first.
	builds []string
	// rules is the rule version of the sweep.
	rules ruleset.Version
}

// counting returns the choice of this program's rows, and then of those of other builds.
func (s *Sweep) counting(others []string) counted {
	c := counted{builds: version.Builds(), rules: ruleset.At(s.Spec.Rules).Version()}
	for _, build := range others {
		if !slices.Contains(c.builds, build) {
			c.builds = append(c.builds, build)
		}
	}
	return c
}

func (c counted) has(build string) bool { return c.builds == nil || slices.Contains(c.builds, build) }

// rank returns a number that is lower for a row that is preferred, or -1 if the row does not count.
// file is the name of the row's file.
func (c counted) rank(r Row, file string) int {
	if c.builds == nil {
		return 0
	}
	build := r.Build
	if build == "" { // as in early releases
		build = buildOf(file)
	}
	// With a request, this build may have followed the earlier rules of another.
	if build == c.builds[0] && r.Error == "" && r.ruleVersion() != c.rules {
		return -1
	}
	return slices.Index(c.builds, build)
}

// chooseRows decides whose rows count in a store, and reports whether this program has finished the
// sweep with those before.
func (s *Sweep) chooseRows(ctx context.Context, store *outputStore, o Options) (_ counted, finished bool, _ error) {
	if !s.isOwnModel() {
		return counted{}, false, nil
	}
	if o.ofParts != nil {
		return s.counting(o.ofParts), false, nil
	}
	all, err := store.readTurns(ctx)
	if err != nil {
		return counted{}, false, err
	}
	offered := s.offerIn(store, all)
	if o.Resume || len(offered.builds) == 0 {
		return s.counting(offered.builds), offered.finished, nil
	}
	o.adviseOf(offered)
	return s.counting(nil), false, nil
}

// putTurn stores the turn of this build.
func (e *execution) putTurn(ctx context.Context, finished bool) error {
	if !e.isOwnModel() {
		return nil
	}
	t := turn{Started: time.Now(), Builds: e.ledger.counted.builds, Finished: finished}
	return e.store.write(ctx, e.build+turnSuffix, t)
}
