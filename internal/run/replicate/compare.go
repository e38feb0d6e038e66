package replicate

import (
	"context"
	"errors"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/run/compare"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Difference describes where two runs of one scenario first diverge.
type Difference struct {
	// Where is "setup", "event", "end" or "results".
	Where string `json:"where"`
	// Time, Entity, Kind, Event and Source name the event; Entity and Kind may also name an entity
	// of the setup.
	Time   sim.Time     `json:"time_ns"`
	Entity sim.EntityID `json:"entity,omitempty"`
	Kind   string       `json:"kind,omitempty"`
	Event  string       `json:"event,omitempty"`
	Source sim.EntityID `json:"source,omitempty"`
	// Runs describes what each of the two runs does differently at that point.
	Runs [2]Side `json:"runs"`
	// Cause gives the likely cause, as far as further runs can determine it, and a remedy.
	Cause string `json:"cause"`
}

// Side is one run's part of a Difference.
type Side struct {
	Regions int      `json:"regions"`
	Lines   []string `json:"lines"`
	// Resumed is true for the run that is resumed from checkpoints along the way.
	Resumed bool `json:"resumed,omitempty"`
	// Repeated is true for the run that undoes its events and runs them again.
	Repeated bool `json:"repeated,omitempty"`
}

func (d *Difference) Error() string {
	return (&compare.Difference{
		Where: d.Where, Time: d.Time, Entity: d.Entity, Kind: d.Kind, Event: d.Event, Source: d.Source,
		Runs: [2]compare.Side{compare.Side(d.Runs[0]), compare.Side(d.Runs[1])}, Cause: d.Cause,
	}).Error()
}

// Compare runs a scenario side by side in several numbers of regions, and once more with
// checkpoints and resumes. It checks that every handler does the same in each: what it sends,
// publishes and records, and the state that it leaves. It returns the common Result without its
// Series, or the first *Difference, or the failure that all runs share. A single number is compared
// with itself. progress may be nil.
//
// A last run undoes and repeats its events. If only that run differs, and the model does not allow
// speculation, the difference is one of the Result's warnings. A broken promise that further runs
// find, such as a label that changes a state, is a usage error.
func Compare(ctx context.Context, setup func() (*sim.Program, error), regions []int, progress func(node.Progress)) (Result, error) {
	r, err := compare.Runs(ctx, setup, regions, progress)
	if d, ok := errors.AsType[*compare.Difference](err); ok {
		err = &Difference{d.Where, d.Time, d.Entity, d.Kind, d.Event, d.Source, [2]Side{Side(d.Runs[0]), Side(d.Runs[1])}, d.Cause}
	}
	if r.Unrepeatable != "" {
		r.Warnings = append(r.Warnings, warning.Mark(warning.Unrepeatable, "", r.Unrepeatable))
	}
	if err == nil {
		r.Warnings = append(r.Warnings, compare.Review(ctx, setup, r)...)
		err = ctx.Err()
	}
	if texts := warning.Refusals(r.Warnings); err == nil && len(texts) > 0 {
		err = usage.Errorf("%s", strings.Join(texts, "\n"))
	}
	return Result{End: r.End, Events: r.Events, Digest: r.Digest, Results: r.Results, Warnings: r.Warnings}, err
}
