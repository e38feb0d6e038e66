package session

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/outdir/asrun"
	"github.com/simnode/simnode/internal/run/spotcheck"
	"github.com/simnode/simnode/internal/run/tablestore"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// Plan is a scenario that is set up with a user's choices. It determines what to run and what to
// record, both in this process and on every node of a cluster.
type Plan struct {
	*scenario.Scenario
	// Name is the scenario as the user gave it.
	Name  string
	Spec  control.Spec
	Level record.Level
	// Bundle is the scenario packed with its input files. It is nil after Load.
	Bundle []byte
	// tables has the large tables that Bundle names.
	tables scenario.TableStore
	// parsed has the tables that local nodes need not parse again. It may be nil.
	parsed *scenario.ParsedTables
	// asRun is the scenario as it runs, for the output directory. Only Load sets it, since it can
	// otherwise be derived from Bundle.
	asRun *scenario.AsRun
	// keep is what Program was set up with; nil keeps all states.
	keep sim.Keep
	// sample is set by SpotCheck.
	sample *spotcheck.Sample
	// note and repeats are summary.Run.Note and Repeats.
	note, repeats string
	// keptTable is set if the output directory has kept the table of inputs that the run replays.
	keptTable bool
	// table is the name of that table once Program has been freed.
	table string
}

// Load sets up the scenario in o.File. It returns ErrNotStarted as soon as ctx is done.
func Load(ctx context.Context, o Options) (*Plan, error) { return LoadKeeping(ctx, o, nil) }

// LoadOutline is Load with a plan like that of Unpacker.UnpackOutline.
func LoadOutline(ctx context.Context, o Options) (*Plan, error) { return LoadKeeping(ctx, o, outline) }

// LoadKeeping is Load with only the states that keep names; nil keeps all. A program that lacks
// any cannot run.
func LoadKeeping(ctx context.Context, o Options, keep sim.Keep) (*Plan, error) {
	return interruptibly(ctx, o.File, func() (*Plan, error) {
		options, err := o.fetch(ctx)
		if err != nil {
			return nil, err
		}
		options.Keep = keep
		s, asRun, err := scenario.LoadAsRun(o.File, options)
		if err != nil {
			return nil, err
		}
		p, err := newPlan(o.File, s, nil, o.spec())
		p.asRun, p.keep = asRun, keep
		p.tables = options.Tables
		return p, err
	})
}

// Pack is Load for a run that is saved or sent elsewhere.
func Pack(ctx context.Context, o Options) (*Plan, error) { return pack(ctx, o, nil) }

// PackOutline is Pack with a plan like that of Unpacker.UnpackOutline.
func PackOutline(ctx context.Context, o Options) (*Plan, error) { return pack(ctx, o, outline) }

func pack(ctx context.Context, o Options, keep sim.Keep) (*Plan, error) {
	return interruptibly(ctx, o.File, func() (*Plan, error) {
		options, err := o.fetch(ctx)
		if err != nil {
			return nil, err
		}
		options.Keep = keep
		if o.Nodes > 0 {
			options.Parsed = new(scenario.ParsedTables)
		}
		b, err := scenario.Pack(o.File, options)
		if err != nil {
			return nil, err
		}
		p, err := newPlan(o.File, b.Scenario, b.Data, o.spec())
		p.keep, p.tables = keep, options.Tables
		p.parsed = options.Parsed
		return p, err
	})
}

// IsSweep reports whether the scenario in o.File is a sweep; see scenario.IsSweep. It returns false
// for a file that cannot be read, and leaves the error to Load.
func IsSweep(ctx context.Context, o Options) bool {
	options, err := o.fetch(ctx)
	return err == nil && scenario.IsSweep(o.File, options)
}

// fetch returns the options to load o.File with, which include its content if it is in an object
// store.
func (o *Options) fetch(ctx context.Context) (options scenario.Options, err error) {
	options = overrides(o.Models, o.spec())
	options.Team = teamFor(ctx, o.spec())
	places := tablestore.OfScenario(o.File)
	options.Tables = places.Open
	if !archive.IsObjectStore(o.File) {
		return options, nil
	}
	if options.Packed, err = archive.Download(ctx, o.File, scenario.MaxPacked); err != nil {
		return options, err
	}
	return options, places.Fetch(ctx, options.Packed)
}

// Unpack sets up a scenario that was packed on this machine; see scenario.InPlace.
func Unpack(name string, bundle []byte, models []sim.Model, spec control.Spec) (*Plan, error) {
	return Unpacker{scenario.InPlace}.Unpack(name, bundle, models, spec)
}

// outlineBytes is the size of all states up to which a second setup is not worth its time.
const outlineBytes = 8 << 20

// outline is a sim.Keep that keeps all states only if they are few.
func outline(id sim.EntityID, size uintptr) bool { return uint64(id)*uint64(size) <= outlineBytes }

// SetUpShare replaces the plan's Program by one with the states that keep names. It fails if
// this setup differs from the outline's, since the nodes would not give the answer of one process.
func (p *Plan) SetUpShare(ctx context.Context, keep sim.Keep) error {
	first := p.Program.StatesDigest()
	if err := p.setUpAgain(ctx, p.Spec, keep); err != nil {
		return err
	}
	if p.Program.StatesDigest() != first {
		return fmt.Errorf("model %s: a second setup produced different states or initial events than the first: "+
			"setup must depend only on the parameters and the streams of its Builder; simnode check finds the difference", p.Model.Name)
	}
	return nil
}

// AnotherProgram sets a packed plan up again with the given states, and leaves the plan unchanged.
func (p *Plan) AnotherProgram(keep sim.Keep) (*sim.Program, error) {
	again, err := Unpacker{p.tables}.unpack(p.Name, p.Bundle, []sim.Model{p.Model}, p.Spec, keep)
	if err != nil {
		return nil, err
	}
	return again.Program, nil
}

func (u Unpacker) unpack(name string, bundle []byte, models []sim.Model, spec control.Spec, keep sim.Keep) (*Plan, error) {
	return u.unpackSized(name, bundle, models, spec, keep, 0)
}

// unpackSized is unpack with scenario.Options.Entities.
func (u Unpacker) unpackSized(name string, bundle []byte, models []sim.Model, spec control.Spec, keep sim.Keep, entities int) (*Plan, error) {
	options := overrides(models, spec)
	options.Keep, options.Entities = keep, entities
	// Without a number in the job, the limit is a node's own, which is not known here.
	options.Team.Workers = min(spec.Workers, limits.Processors())
	return u.unpackWith(name, bundle, spec, options)
}

func (u Unpacker) unpackWith(name string, bundle []byte, spec control.Spec, options scenario.Options) (*Plan, error) {
	options.Tables = u.Tables
	s, err := scenario.LoadBundle(bundle, options)
	if err != nil {
		return nil, err
	}
	p, err := newPlan(name, s, bundle, spec)
	p.keep, p.tables = options.Keep, u.Tables
	return p, err
}

func overrides(models []sim.Model, spec control.Spec) scenario.Options {
	return scenario.Options{Models: models, Set: spec.Set, Seed: spec.Seed, End: spec.End, Pace: spec.Pace,
		Rules: spec.Rules}
}

func newPlan(name string, s *scenario.Scenario, bundle []byte, spec control.Spec) (*Plan, error) {
	s.Record.Level = cmp.Or(spec.Record, s.Record.Level)
	level, err := record.ParseLevel(s.Record.Level)
	if level == record.Off && s.Program.Tracks != nil {
		s.Program.Tracks = nil
		s.Warnings = append(s.Warnings, "record.tracks: not used, because the recording level is off: use summary or a higher level")
	}
	return &Plan{Scenario: s, Name: name, Spec: spec, Level: level, Bundle: bundle}, usage.Wrap(err)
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

// Check returns an error if the scenario cannot run with the settings in Spec.
func (p *Plan) Check() error {
	if err := p.Spec.Values().Check(); err != nil {
		return usage.Errorf("the run's setting %w", err)
	}
	regions := p.Spec.Regions
	if p.Program.IsSequential() {
		regions = 1
	}
	return usage.Wrap(cmp.Or(p.CheckRun(max(regions, 1), max(p.Spec.Workers, 1)), journal.CheckFrom(p.Program.Journal, 0),
		node.Check(p.Program, node.Options{Regions: regions, Workers: p.Spec.Workers, Pace: p.Pace})))
}

// warningsIn returns the scenario's warnings, and one more if the run cannot have the layout or the
// speculation that was asked for. regions is 0 if their number is not known yet.
func (p *Plan) warningsIn(regions int, onNodes bool) []string {
	var why string
	switch {
	case p.Program.IsSequential() && max(p.Spec.Regions, p.Spec.Nodes) > 1:
		return append(slices.Clip(p.Warnings), "the run uses one region on one node, because it has "+
			"lookahead 0: to use more, sweep it, or set a lookahead such as 1 ms")
	case p.Spec.Sync != lbts.Speculative.String():
		return p.Warnings
	case p.MostRegions() == 1:
		why = "the model has lookahead 0 here and runs in one region"
	case regions == 1:
		why = "the run has one region: use more --workers or --regions"
	case onNodes && p.Pace > 0:
		why = "nodes do not speculate when a pace is set: use --pace none, or one process"
	default:
		return p.Warnings
	}
	return append(slices.Clip(p.Warnings), "--sync speculative: not used, because "+why)
}

// MostRegions returns the number of regions that the program allows.
func (p *Plan) MostRegions() int {
	if p.Program.Limits.Lookahead == 0 {
		return 1
	}
	return control.MaxRegions
}

// Regions returns the number of regions with which the run starts in one process, with the given
// number of workers.
func (p *Plan) Regions(workers int) int {
	regions, _ := regionsAndWorkers(control.Spec{Regions: p.Spec.Regions, Workers: workers}, p.Program)
	return regions
}

func (p *Plan) hash() string { return hex.EncodeToString(p.Hash[:]) }

// Saved describes the run for its checkpoints and its archive.
func (p *Plan) Saved(policy saved.Policy) saved.Run {
	settings := saved.NewSettings(p.Name, p.Scenario, p.Bundle, p.Spec, policy)
	return saved.Run{Settings: settings, Bundle: p.Bundle, Seed: p.Program.Seed, End: p.Program.End, Level: p.Level, Sample: p.sample, Tables: p.tables}
}

// Traces reports whether every event is recorded.
func (p *Plan) Traces() bool { return p.Level == record.Raw }

// Bins returns the number of intervals in which the report needs the load of the regions.
func (p *Plan) Bins() int {
	if p.Level >= record.Summary && p.Record.Report {
		// A run that may last longer than planned gets further bins of the same width.
		laps := p.Program.End / max(p.Program.Horizon(0), 1)
		return summary.PageBins * int(min(max(laps, 1), 1000))
	}
	return 0
}

// Places reports whether the report needs to know where observations happen.
func (p *Plan) Places() bool { return p.Bins() > 0 && p.Program.Space.Kind != sim.NoSpace }

// RecordOptions returns the options for recording into dir, for a run with or without checkpoints.
func (p *Plan) RecordOptions(dir string, checkpoints bool) record.Options {
	return record.Options{
		Level: p.Level, Dir: dir, Resumable: checkpoints, Rebin: checkpoints, Places: p.Places(),
		CSV: slices.Contains(p.Record.Formats, "csv"), Parquet: slices.Contains(p.Record.Formats, "parquet"),
	}
}

// OpenRecorder starts a recording, or truncates its files to a checkpoint and continues it. It then
// removes the results of an earlier run, and writes the scenario as it runs.
func (p *Plan) OpenRecorder(o record.Options, from saved.Recording) (r *record.Recorder, err error) {
	if from.State == nil {
		r, err = record.New(p.Program, o)
	} else {
		r, err = record.Resume(p.Program, o, from.State)
	}
	if err != nil || o.Dir == "" {
		return r, err
	}
	if err := p.replaceOutput(o.Dir); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// replaceOutput removes the results of an earlier run from an output directory, and replaces its
// scenario.
func (p *Plan) replaceOutput(dir string) error {
	if p.Level < record.Summary && !saved.HasResults(dir) {
		p.asRun = nil
		p.removeAsRun(dir)
		return nil
	}
	asRun, err := p.scenarioAsRun()
	if err != nil {
		return err
	}
	if err := p.removeResults(dir, asRun); err != nil {
		return err
	}
	if p.writesTable() {
		asRun = asRun.WithTable(p.tableName(), nil)
	} else {
		p.asRun = nil // free the input files that it holds
	}
	if p.Level < record.Summary {
		p.removeAsRun(dir)
		return nil
	}
	_, err = asRun.Write(dir)
	return err
}

// scenarioAsRun returns the scenario for the output directory.
func (p *Plan) scenarioAsRun() (asRun *scenario.AsRun, err error) {
	if asRun = p.asRun; asRun == nil {
		if asRun, err = scenario.BundleAsRun(p.Bundle, p.options([]sim.Model{p.Model})); err != nil {
			return nil, err
		}
	}
	asRun.Level = p.Spec.Record
	return asRun, nil
}

// removeAsRun removes the scenario from a directory without results, unless that file is the one
// being run.
func (p *Plan) removeAsRun(dir string) {
	own, _ := os.Stat(p.Path)
	if there, err := os.Stat(filepath.Join(dir, asrun.Scenario)); err == nil && !os.SameFile(own, there) {
		_ = asrun.Remove(dir) // Remove keeps a file that the user has edited
	}
}

// Summarize completes r from the plan, lets the model compute its results, and writes them.
func (p *Plan) Summarize(r summary.Run) (*summary.Summary, error) {
	r.Scenario = p.Scenario
	r.Name = p.Name
	r.Level = p.Level
	r.ShowBalance = p.Spec.Balance != ""
	if r.ShowSync = p.Spec.Sync != ""; r.ShowSync && r.Outcome.Speculation.Rounds == 0 {
		onNodes := slices.ContainsFunc(r.Outcome.Spent, func(s node.Spent) bool { return s.Node != "" })
		r.Scenario = new(*p.Scenario)
		r.Scenario.Warnings = p.warningsIn(r.Regions, onNodes)
	}
	r.Note, r.Repeats = cmp.Or(r.Note, p.note), cmp.Or(r.Repeats, p.repeats)
	if p.writesTable() {
		if err := p.finishTable(cmp.Or(r.Path, r.Dir)); err != nil {
			return nil, err
		}
	}
	if p.writesTable() || p.keptTable {
		r.Inputs = p.tableName()
	}
	return r.Write()
}
