package plan

import (
	"cmp"
	"context"
	"errors"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// ErrNotStarted ends a run that was stopped while it was being set up.
var ErrNotStarted = errors.New("interrupted before the run started; nothing was written")

// Request is a scenario file with a user's choices.
type Request struct {
	// File may be in an object store, or name a built-in scenario.
	File   string
	Models []sim.Model
	Spec   control.Spec
	// Paging is nil unless the run pages in this process; see OpenPaging.
	Paging *paging.File
	// Observer may be nil; see scenario.Options.
	Observer paging.Observer
	// Ledger, unless nil, times the setup.
	Ledger *parallel.Ledger
	// Team, unless nil, sets the run up in place of TeamFor, as on a simulated machine.
	Team *parallel.Team
	// Resident is nil unless the process performs one run after another. Only Load follows it.
	Resident *Resident
	// MayContinue is set if the file may describe a run that an earlier release has stored. Pack then
	// puts a refusal that spares such a run into Plan.Refusal.
	MayContinue bool
}

// Internal holds the options of a session that only simnode itself sets.
type Internal struct {
	// Resident is nil unless the process performs one run after another.
	Resident *Resident
	// MayContinue is Request.MayContinue.
	MayContinue bool
	// Keep, unless nil, replaces Outline in session.PrepareOutline.
	Keep sim.Keep
	// JournalLimit, unless 0, is the size in bytes at which the journal of a run in this process is
	// full. It lets tests reach a roll-over with few inputs.
	JournalLimit int
	// Reads is Reading.Files.
	Reads []string
}

// ErrParticipantFailed is the cause with which a command cancels a run that cannot go on. Like a run
// that has failed itself, such a run replaces no earlier results.
var ErrParticipantFailed = errors.New("a participant has failed")

// Load sets the scenario up with the states that keep names; nil keeps all. A program that lacks
// any cannot run. Load returns ErrNotStarted as soon as ctx is done.
func (r Request) Load(ctx context.Context, keep sim.Keep) (*Plan, error) {
	return interruptibly(ctx, r.File, func() (*Plan, error) {
		options, err := r.fetch(ctx)
		if err != nil {
			return nil, err
		}
		resident := cmp.Or(r.Resident, new(Resident))
		options.Keep, options.Cache = keep, resident.Cache
		s, asRun, err := scenario.LoadAsRun(r.File, options)
		if err != nil {
			return nil, err
		}
		p, err := newPlan(r.File, s, nil, r.Spec, options)
		p.asRun = asRun
		p.follow(resident)
		return p, err
	})
}

// Pack sets the scenario up like Load, and packs it with its input files, for a run that is saved
// or sent elsewhere.
func (r Request) Pack(ctx context.Context, keep sim.Keep) (*Plan, error) {
	p, refusal := r.pack(ctx, keep)
	if !r.MayContinue || !scenario.RefusesOnlyNewWork(refusal) {
		return p, refusal
	}
	r.Spec.Rules = ruleset.Spared
	p, err := r.pack(ctx, keep)
	if err != nil {
		return nil, err
	}
	p.Refusal = refusal
	return p, nil
}

func (r Request) pack(ctx context.Context, keep sim.Keep) (*Plan, error) {
	return interruptibly(ctx, r.File, func() (*Plan, error) {
		options, err := r.fetch(ctx)
		if err != nil {
			return nil, err
		}
		options.Keep = keep
		if r.Spec.Nodes > 0 {
			options.Parsed = new(scenario.ParsedTables)
		}
		b, err := scenario.Pack(r.File, options)
		if err != nil {
			return nil, err
		}
		p, err := newPlan(r.File, b.Scenario, b.Data, r.Spec, options)
		p.parsed = options.Parsed
		return p, err
	})
}

// IsSweep reports whether the scenario is a sweep; see scenario.IsSweep. It returns false
// for a file that cannot be read, and leaves the error to Load.
func (r Request) IsSweep(ctx context.Context) bool {
	options, err := r.fetch(ctx)
	return err == nil && scenario.IsSweep(r.File, options)
}

// fetch returns the options to load the file with, which include its content if it is in an object
// store.
func (r Request) fetch(ctx context.Context) (options scenario.Options, err error) {
	options = overrides(r.Models, r.Spec)
	options.Team = *cmp.Or(r.Team, new(TeamFor(r.Spec, r.Ledger)))
	options.Paging, options.Observer = r.Paging, r.Observer
	places := tablestore.OfScenario(r.File)
	options.Tables = places.Open
	if !archive.IsObjectStore(r.File) {
		return options, nil
	}
	if options.Packed, err = archive.Download(ctx, r.File, scenario.MaxPacked); err != nil {
		return options, err
	}
	return options, places.Fetch(ctx, options.Packed)
}

func overrides(models []sim.Model, spec control.Spec) scenario.Options {
	return scenario.Options{Models: models, Set: spec.Set, Seed: spec.Seed, End: spec.End, Pace: spec.Pace,
		Rules: spec.Rules}
}

func newPlan(name string, s *scenario.Scenario, bundle []byte, spec control.Spec, o scenario.Options) (*Plan, error) {
	s.Record.Level = cmp.Or(spec.Record, s.Record.Level)
	level, err := record.ParseLevel(s.Record.Level)
	if level == record.Off && s.Program.Tracks != nil {
		s.Program.Tracks = nil
		s.Warnings = append(s.Warnings, notRecorded("record.tracks"))
	}
	if level == record.Off && s.AgentRecord.Every > 0 {
		s.Warnings = append(s.Warnings, notRecorded("record.agents"))
	}
	s.Warnings = append(s.Warnings, uselessPaging(s.Program, spec.Values)...)
	return &Plan{
		Scenario: s, Name: name, Spec: spec, Level: level, Bundle: bundle,
		keep: o.Keep, tables: o.Tables, paging: o.Paging,
	}, usage.Wrap(err)
}

// interruptibly calls setUp, but abandons it when ctx is done, because a model's setup may take
// arbitrarily long.
func interruptibly(ctx context.Context, name string, setUp func() (*Plan, error)) (*Plan, error) {
	var p *Plan
	err := usage.Errorf("%s: the model's setup exited its goroutine (runtime.Goexit): this is a bug in the model", name)
	wait.For(ctx, wait.Go(func() { p, err = setUp() }))
	if ctx.Err() != nil {
		return nil, ErrNotStarted
	}
	return p, err
}

func notRecorded(key string) string {
	return warning.Markf(warning.UnusedInput, key,
		"%s: not used, because the recording level is off: use summary or a higher level", key)
}
