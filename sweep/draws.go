package sweep

import (
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// drawWatch detects whether a replication draws random numbers, for Row.Random. Its methods do
// nothing if it is nil.
type drawWatch struct{ draws declared.Draws }

// newDrawWatch returns nil for all replications but the first. The runs of a point are equal up to
// their first draw, so either all of them draw or none does.
func newDrawWatch(replication int) *drawWatch {
	if replication > 0 {
		return nil
	}
	return new(drawWatch)
}

// follow watches a program of the replication. p is nil if its setup has failed.
func (w *drawWatch) follow(p *sim.Program) {
	if w != nil && p != nil {
		p.WatchDraws(&w.draws)
	}
}

// found returns Row.Random, once the replication has ended.
func (w *drawWatch) found() *bool {
	if w == nil {
		return nil
	}
	return new(w.draws.Found())
}

// isCertain reports whether the row shows that the runs of its point draw no random numbers.
func (r Row) isCertain() bool { return r.Random != nil && !*r.Random }

// fixedResults returns Row.Fixed: the scenario's own results whose formulas name no result of a run.
func fixedResults(info *sim.ResultsInfo) (names []string) {
	for _, name := range info.Own {
		if sources, isKnown := info.Sources[name]; isKnown && len(sources) == 0 {
			names = append(names, name)
		}
	}
	return names
}

// isFixed reports whether the row shows that an output follows from the parameters alone.
func (r Row) isFixed(name string) bool { return slices.Contains(r.Fixed, name) }
