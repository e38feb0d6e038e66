package spotcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// A sample runs the whole scenario in one process, and nodes may have been chosen to avoid just
// that. So a run on several nodes takes no new sample of a scenario that exceeds either of these.
// Nor does a run that pages, which would write all its states to the disk several times.
const (
	maxEntities = 500_000
	MaxBytes    = 128_000_000
	// sharedRoom limits what the handlers of such a sample may add, with indexes and garbage.
	sharedRoom = 4 * MaxBytes
)

// Purpose is what this program is about to do with a run.
type Purpose int

const (
	// Run starts or continues the run.
	Run Purpose = iota
	// Report hands out the stored results of a finished run.
	Report
	// Fork starts other runs from a checkpoint, perhaps on other machines.
	Fork
	// View replays the run.
	View
	// Results computes the results of a finished run anew, from its closing checkpoint.
	Results
)

// Scenario is the scenario of a run as this program sets it up. It serves for one check.
type Scenario struct {
	// Program may be an outline. A check that runs or replaces the program sets the field to nil.
	Program *sim.Program
	// SetUp returns a new program with all states and the given end.
	SetUp func(end sim.Time) (*sim.Program, error)
	// NoRoom is the reason why the whole program does not fit into this process, or nil.
	NoRoom error
	// Bundled is the list of corrections in the run's bundle.
	Bundled []string
	// Nodes is the number of nodes that share the run.
	Nodes int
	// Open is set if the result depends on what no sample has: participants, or a sweep's other runs.
	Open bool

	// room, unless 0, limits the bytes that a check may take, for tests.
	room uint64
}

// Verdict is the outcome of a check that lets this program continue.
type Verdict struct {
	// Sample is the sample to store from now on.
	Sample *Sample
	// Change says how this program differs from the run's last program. It may be nil.
	Change *Change
	// Note is all that the user must be told about the run's programs. It may be empty.
	Note string
}

// Refusal says why this program must not use a run. The caller adds the remedy.
type Refusal struct{ error }

func refuse(why error) error { return usage.Wrap(&Refusal{why}) }

// Check decides whether this program may use the run whose stored sample is was, which is nil for
// a new run. If not, the error is a usage error that wraps a *Refusal. Check takes a run that lacks
// a correction of simnode to be one that cannot be repeated, so ask compat.Decide first.
func (sc *Scenario) Check(ctx context.Context, was *Sample, purpose Purpose) (Verdict, error) {
	now := describe(sc.Program)
	defer now.Declarations.forgetProgram()
	now.Corrected = was.RepeatLine()
	if was.IsBlank() {
		err := sc.takeIfUseful(ctx, now, purpose)
		return Verdict{Sample: now}, err
	}
	change, err := was.changeTo(now, sc.Program, sc.Bundled)
	if err != nil {
		return Verdict{}, refuse(err)
	}
	if was.IsOwn() && !change.IsEdit() && !change.Unrepeatable {
		return Verdict{Sample: was, Note: was.Warning(nil)}, nil
	}
	change.Purpose = purpose
	c := comparison{was: was, now: now, change: change, end: sc.end(), skipped: sc.NoRoom}
	if err := now.inheritArithmetic(was, sc.Program.Model); err != nil {
		switch purpose {
		case Run:
			return Verdict{}, refuse(err)
		case Fork: // The machines that run the forks may have the right arithmetic.
			c.skipped = err
		}
	}
	if err := c.checkConversions(ctx, sc); err != nil {
		return Verdict{}, err
	}
	switch {
	case purpose == View: // A replay is compared with the run's digest.
		return c.verdict(""), nil
	case was.At == 0:
		err = sc.takeIfUseful(ctx, now, purpose)
	case c.skipped == nil && change.IsEdit():
		return c.decideEdit(ctx, sc)
	case c.skipped == nil:
		var again Start
		again, err = sc.repeat(ctx, was.Start)
		now.setStart(again)
		if errors.Is(err, footprint.ErrFull) {
			c.skipped, err = err, nil
		}
	}
	if err != nil {
		return Verdict{}, err
	}
	return c.decide()
}

// end returns the time that a sample must reach to cover the whole result.
func (sc *Scenario) end() sim.Time {
	if sc.Open {
		return sim.Never
	}
	return sc.Program.End
}

func (sc *Scenario) isLarge() bool {
	return footprint.Population(sc.Program) > maxEntities || footprint.Of(sc.Program) > MaxBytes
}

// whole returns a program that has all states and has not run yet.
func (sc *Scenario) whole(end sim.Time) (*sim.Program, error) {
	p := sc.Program
	sc.Program = nil
	if p != nil && p.End == end && !p.IsPartial() {
		return p, nil
	}
	return sc.SetUp(end)
}

// takeIfUseful sets s.Start, provided that the sample will be stored and is affordable.
func (sc *Scenario) takeIfUseful(ctx context.Context, s *Sample, purpose Purpose) error {
	isShort := sc.Nodes > 1 || footprint.Pages(sc.Program)
	if purpose != Run || sc.NoRoom != nil || (isShort && sc.isLarge()) {
		return nil
	}
	room := sc.room
	if sc.Nodes > 1 {
		room = sharedRoom
	}
	start, err := sc.take(ctx, room)
	s.setStart(start)
	return err
}

// comparison holds what a check has found out about the run's last program and this program.
type comparison struct {
	was, now *Sample
	change   Change
	// end is Scenario.end.
	end sim.Time
	// skipped is the reason why the stored sample cannot be repeated, or nil.
	skipped error
}

func (c *comparison) decide() (Verdict, error) {
	was := c.was
	c.compareStarts()
	from := "the run is from " + was.author().String()
	switch {
	case was.At == 0:
		return c.verdict(from + ", and has no sample to compare this program with"), nil
	case c.skipped != nil:
		note := fmt.Sprintf("%s, and the spot check of this program is skipped: %v", from, c.skipped)
		v := c.verdict(note)
		if v.Change == nil {
			v.Sample = was.continuedUnchecked(c.now) // a larger machine can still repeat it
		}
		return v, nil
	}
	corrected := c.isCorrected()
	// A run that continues computes its own results, but a correction may not reach what is recorded.
	what := was.difference(c.now.Start, corrected || c.change.Purpose == Report)
	if what != "" && !corrected {
		reason := fmt.Sprintf("this program gives different %s in the first %v", what, was.At)
		return Verdict{}, refuse(fmt.Errorf("%s, and %s", from, c.change.withStarts(reason)))
	}
	c.change.Differs = what != ""
	if c.change.matters() {
		return c.verdict(""), nil
	}
	return c.verdict(fmt.Sprintf("%s; a spot check of the first %s events found no difference, but "+
		"would miss an edit that acts later", from, summary.Group(was.Events))), nil
}

func (c *comparison) isCorrected() bool {
	return c.was.Corrections < c.now.Corrections || len(c.change.Corrections) > 0
}

// verdict makes the new sample the successor of the stored sample. note is about this check only.
func (c *comparison) verdict(note string) Verdict {
	now := c.now
	v := Verdict{Sample: now}
	now.inheritBuilds(c.was, c.end)
	now.Mixed = c.was.Mixed
	now.Changes = c.was.Changes
	if c.change.matters() {
		v.Change = &c.change
		now.Changes = append(slices.Clip(now.Changes), c.change)
	}
	v.Note = JoinNotes(now.changesWarning(), note)
	switch {
	case !c.was.MayDiffer: // The note names the only other build.
	case c.change.Purpose == Run:
		v.Note = JoinNotes(v.Note, now.buildsWarning(nil))
	case c.change.Purpose == Fork, c.change.Purpose == Results:
		v.Note = JoinNotes(v.Note, c.was.buildsWarning(nil))
	}
	return v
}

// describe returns this program's sample for p, so far without a Start.
func describe(p *sim.Program) *Sample {
	s := identify(p.Model)
	s.Arithmetic = arithmetic.Of(p.Model)
	s.Rules = p.Rules.OrLatest()
	s.Declarations = declarationsOf(p)
	s.SetupEvents = schema.OutlineOf(p.Declared().Timetables).Packed()
	return s
}
