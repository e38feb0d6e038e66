package session

import (
	"context"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// This file offers the plans of package internal/run/plan to users. Its types are no aliases, so
// that a new method there does not become a promise here.

// Plan is a scenario that is set up with a user's choices. It determines what to run and what to
// record, both in this process and on every node of a cluster. Its fields are:
//
//	*scenario.Scenario
//	Name   string // the scenario as the user gave it
//	Spec   control.Spec
//	Level  record.Level
//	Bundle []byte // the scenario packed with its input files; nil after Load
type Plan plan.Plan

func (p *Plan) inner() *plan.Plan { return (*plan.Plan)(p) }

func offered(p *plan.Plan, err error) (*Plan, error) { return (*Plan)(p), err }

// Load sets up the scenario in o.File. It returns ErrNotStarted as soon as ctx is done.
func Load(ctx context.Context, o Options) (*Plan, error) { return LoadKeeping(ctx, o, nil) }

// LoadOutline is Load with a plan like that of Unpacker.UnpackOutline.
func LoadOutline(ctx context.Context, o Options) (*Plan, error) {
	return LoadKeeping(ctx, o, plan.Outline)
}

// LoadKeeping is Load with only the states that keep names; nil keeps all. A program that lacks
// any cannot run.
func LoadKeeping(ctx context.Context, o Options, keep sim.Keep) (*Plan, error) {
	return offered(o.request().Load(ctx, keep))
}

// Pack is Load for a run that is saved or sent elsewhere.
func Pack(ctx context.Context, o Options) (*Plan, error) { return offered(o.request().Pack(ctx, nil)) }

// PackOutline is Pack with a plan like that of Unpacker.UnpackOutline.
func PackOutline(ctx context.Context, o Options) (*Plan, error) {
	return offered(o.request().Pack(ctx, plan.Outline))
}

// IsSweep reports whether the scenario in o.File is a sweep; see scenario.IsSweep. It returns false
// for a file that cannot be read, and leaves the error to Load.
func IsSweep(ctx context.Context, o Options) bool { return o.request().IsSweep(ctx) }

// LoadSaved sets up the scenario of a run directory. It fails if this program cannot continue the
// run; see scenario.Scenario.CheckStored.
func LoadSaved(ctx context.Context, d *saved.Dir, models []sim.Model) (*Plan, error) {
	return offered(plan.Loader{Models: models}.Load(ctx, d))
}

// LoadSavedOutline is LoadSaved with a plan like that of Unpacker.UnpackOutline.
func LoadSavedOutline(ctx context.Context, d *saved.Dir, models []sim.Model) (*Plan, error) {
	return offered(outlines(models).Load(ctx, d))
}

// Unpack sets up a scenario that was packed on this machine; see scenario.InPlace.
func Unpack(name string, bundle []byte, models []sim.Model, spec control.Spec) (*Plan, error) {
	return Unpacker{scenario.InPlace}.Unpack(name, bundle, models, spec)
}

// An Unpacker sets up packed scenarios whose large tables are in a store.
type Unpacker struct{ Tables scenario.TableStore }

func (u Unpacker) inner() plan.Unpacker { return plan.Unpacker{Tables: u.Tables} }

// Unpack sets up a packed scenario.
func (u Unpacker) Unpack(name string, bundle []byte, models []sim.Model, spec control.Spec) (*Plan, error) {
	return offered(u.inner().Unpack(name, bundle, models, spec))
}

// UnpackOutline is Unpack for a process that does not run the whole scenario. The program of a
// large one is partial, and cannot run before Plan.SetUpShare.
func (u Unpacker) UnpackOutline(name string, bundle []byte, models []sim.Model, spec control.Spec) (*Plan, error) {
	return offered(u.inner().UnpackOutline(name, bundle, models, spec))
}

// UnpackFor is UnpackOutline, but the program is likely to have the states that the member needs.
func (u Unpacker) UnpackFor(m Member, bundle []byte, models []sim.Model) (*Plan, error) {
	return offered(u.inner().UnpackFor(plan.Member(m), bundle, models))
}

// Member names one member of a job.
type Member struct {
	Job *control.Job
	// Index is the member's place in Job.Members.
	Index int
	// RegionsIn is saved.Brief.RegionsIn, and ParsedIn is saved.Brief.ParsedIn. Both are empty if
	// the member has no parent.
	RegionsIn, ParsedIn string
	// Workers is the number of workers of the member's node, unless the job overrides it.
	Workers int
}

// SpecOf returns the settings with which a job is set up: its Spec, with the rule version that it
// began with. It uses only the replicated state, so that all members get the same version.
func SpecOf(job *control.Job) control.Spec { return plan.SpecOf(job) }

// Check returns an error if the scenario cannot run with the settings in Spec.
func (p *Plan) Check() error { return p.inner().Check() }

// CheckClient returns a usage error if the plan's model computes differently from the model of a
// job's client. client may be nil. Like SpotCheck, CheckClient replaces the plan's Program.
func (p *Plan) CheckClient(ctx context.Context, client *Submitter) error {
	return p.inner().CheckClient(ctx, client)
}

// CheckDownload returns a usage error if downloading the run's results to dir, which may be "",
// would replace or remove the scenario or one of its input files.
func (p *Plan) CheckDownload(dir string) error { return p.inner().CheckDownload(dir) }

// SpotCheck gives a packed plan the sample that Saved stores with its checkpoints. was is the run's
// stored sample, or nil for a new run. SpotCheck returns a usage error if this program must not use
// the run, or else a note for the user. finished is true if the stored results are wanted.
//
// It replaces the plan's Program, so it must be called before that is used.
func (p *Plan) SpotCheck(ctx context.Context, was *spotcheck.Sample, finished bool) (note string, err error) {
	return p.inner().SpotCheck(ctx, was, finished)
}

// SpotCheckOn is SpotCheck for a run on the given number of nodes. With several, a large scenario
// gets an empty sample in place of a new one.
func (p *Plan) SpotCheckOn(ctx context.Context, nodes int, was *spotcheck.Sample, finished bool) (note string, err error) {
	return p.inner().SpotCheckOn(ctx, nodes, was, finished)
}

// Sample returns the sample of SpotCheck, or nil.
func (p *Plan) Sample() *spotcheck.Sample { return p.inner().Sample() }

// Identity returns what identifies the run of a packed plan among the given models.
func (p *Plan) Identity(models []sim.Model) scenario.Identity { return p.inner().Identity(models) }

// SetUpShare replaces the plan's Program by one with the states that keep names. It fails if
// this setup differs from the outline's, since the nodes would not give the answer of one process.
func (p *Plan) SetUpShare(ctx context.Context, keep sim.Keep) error {
	return p.inner().SetUpShare(ctx, keep)
}

// AnotherProgram sets a packed plan up again with the given states, and leaves the plan unchanged.
func (p *Plan) AnotherProgram(keep sim.Keep) (*sim.Program, error) {
	return p.inner().AnotherProgram(keep)
}

// TableStore returns the store of the large tables that the plan's bundle names.
func (p *Plan) TableStore() scenario.TableStore { return p.inner().TableStore() }

// MostRegions returns the number of regions that the program allows.
func (p *Plan) MostRegions() int { return p.inner().MostRegions() }

// Regions returns the number of regions with which the run starts in one process, with the given
// number of workers.
func (p *Plan) Regions(workers int) int { return p.inner().Regions(workers) }

// Saved describes the run for its checkpoints and its archive.
func (p *Plan) Saved(policy saved.Policy) saved.Run { return p.inner().Saved(policy) }

// Traces reports whether every event is recorded.
func (p *Plan) Traces() bool { return p.inner().Traces() }

// Bins returns the number of intervals in which the report needs the load of the regions.
func (p *Plan) Bins() int { return p.inner().Bins() }

// Places reports whether the report needs to know where observations happen.
func (p *Plan) Places() bool { return p.inner().Places() }

// RecordOptions returns the options for recording into dir, for a run with or without checkpoints.
func (p *Plan) RecordOptions(dir string, checkpoints bool) record.Options {
	return p.inner().RecordOptions(dir, checkpoints)
}

// OpenRecorder starts a recording, or truncates its files to a checkpoint and continues it. It then
// removes the results of an earlier run, and writes the scenario as it runs.
func (p *Plan) OpenRecorder(o record.Options, from saved.Recording) (r *record.Recorder, err error) {
	s, err := p.inner().Open(o, from)
	if err != nil {
		return nil, err
	}
	return s.Recorder, nil
}

// StartWallClock starts the model's wall-clock events. progress must set Phase, Now and Pace. stop
// does not wait for a call into the model that is in progress.
func (p *Plan) StartWallClock(progress func() Progress, warn func(string)) (stop func()) {
	return live.StartWallClock(p.Program.WallClock, progress, warn)
}

// KeepInputs leaves the table of inputs in the output directory of a job that has failed, so that
// the failure can be replayed. Summarize does that for any other job.
func (p *Plan) KeepInputs(dir string) error { return p.inner().KeepInputs(dir) }

// Summarize completes r from the plan, lets the model compute its results, and writes them.
func (p *Plan) Summarize(r summary.Run) (*summary.Summary, error) { return p.inner().Summarize(r) }
