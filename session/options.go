package session

import (
	"cmp"
	"path/filepath"
	"strings"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session/supervisor"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Options describes a run. The fields correspond to the flags of run and resume. A zero value
// selects the default or, for a resumed run, its previous setting.
type Options struct {
	// Models lists the models that the scenario may name.
	Models []sim.Model
	// File is the scenario. Without it, the run in Data or From is resumed.
	File string
	// Seed, End, Pace, Record and Set override the scenario, in its syntax: End "6 h", Set
	// "params.radars=10".
	Seed, End, Pace, Record string
	Set                     []string

	Regions, Workers int
	// Nodes is the number of node processes. With Start they are this executable, whose main must
	// call cli.Main. With Submit it is the least number of nodes.
	Nodes int
	// MaxNodes is the greatest number of nodes of a submitted job, or 0 for as many as pay.
	MaxNodes int
	// Balance is "auto", "off" or "every=T".
	Balance string
	// Sync is "auto", "conservative" or "speculative".
	Sync string
	// Extra holds the settings that have no field of their own, by the names of their flags.
	Extra map[string]string

	// Out is the output directory; the default for NAME.yaml is out/NAME.
	Out string
	// Data is the run directory, which makes the run resumable. The program must call Init.
	Data string
	// PagingDir is the directory for the file of a run whose setting "paging" is "on". The default is
	// Data, or else Out. It is not stored with the run, and Submit ignores it.
	PagingDir string
	// By default, it is an error if Data already holds a run. Fresh deletes that run instead, and
	// Resume resumes it if it is a run of File.
	Fresh, Resume bool
	// ResumeBuild is for server.RunRank alone. It names the build of another program whose work the
	// ranks adopt.
	ResumeBuild string
	// From is an archive to restore into Data or, with Submit, the name of a run in the cluster's
	// archive.
	From string
	// At is the number of the checkpoint to resume from; the default is the newest.
	At          uint64
	Checkpoints CheckpointPolicy

	// Participants lists the outside programs for whose inputs the run waits; see Join. A resumed
	// run keeps those that it started with, and takes new terms for them from here.
	Participants []participant.Terms

	// View shows the run, both while it runs and afterwards.
	View *View
	// Paused starts the run paused before its first event. It needs a View.
	Paused bool

	// Key is an idempotency key for Submit: while the cluster keeps a job with this key, that job
	// is returned.
	Key string
	// NodesBuilds names other builds than this program that may run a submitted job, with the model as
	// they have it. Without it, the nodes refuse a job of your own model from another program.
	NodesBuilds []string
	// Priority orders the queue of the cluster that Submit calls; see control.Spec.
	Priority int
	// TimeLimit is the wall time for which a submitted job may have the nodes, or 0 for no limit.
	TimeLimit time.Duration
	// Patience is how long Submit waits for a cluster that is not available yet.
	Patience time.Duration

	// Notify receives messages for the user, such as about a failed checkpoint. It may be called
	// from any goroutine, and must not call the Run.
	Notify func(message string)
	// Warn, if not nil, receives the scenario's warnings before the run starts. The summary has
	// them too.
	Warn func(warnings []string)
	// Accept, if not nil, is given the plan before the run starts or resumes, and may refuse it.
	Accept func(*Plan) error
	// Advanced, if not nil, is called with each advance of the committed time: all events before that
	// time have run, and none will be undone. The times increase up to the end of the run. The
	// calls come one at a time and before Wait returns, and must not call the Run. Nodes report only
	// their latest time, several times a second. Submit ignores Advanced.
	Advanced func(committed sim.Time)
	// Program is the command that messages suggest; the default is "simnode".
	Program string
	// Profile is a file for a CPU profile of the run, from reading the scenario to writing the report.
	// Each node writes its own, to this name with a dot and the node's name after it.
	Profile string
	// Scaling, if not 0, is a number of cores. The run has the regions for so many but one worker, and
	// measures its work and critical path; see summary.Scaling.
	Scaling int
	// HungAfter is how long the disk of Data may complete no write before the run is aborted; the
	// default is a minute.
	HungAfter time.Duration
	// Disk replaces the disk operations on Data in tests.
	Disk checkpoint.Disk
	// Internal is for simnode itself, and is not kept compatible.
	Internal plan.Internal
}

// CheckpointPolicy says when a run takes checkpoints, and which it keeps. Its fields correspond to
// flags: Every and EverySim are the wall time and the simulated time between checkpoints, Keep and
// KeepEvery choose those that stay, Archive is a directory or URL for copies, and Grace is how long
// the final checkpoint may take. With Auto, the intervals follow from their cost and from MTBF.
type CheckpointPolicy = saved.Policy

func (o *Options) check() error {
	switch {
	case o.File == "" && o.From != "" && o.Data == "":
		return usage.Errorf("%s is an archive: use --data to specify a directory to restore it into", o.From)
	case o.File == "" && o.Data == "":
		return usage.Errorf("nothing to run: specify a scenario file, or a run directory to resume")
	case o.File != "" && (o.From != "" || o.At != saved.Latest), o.File == "" && o.Fresh:
		return usage.Errorf("specify either a scenario file to start, or an archive or checkpoint to resume")
	case o.ResumeBuild != "":
		return usage.Errorf("a run directory holds the work of one run: set Resume, and leave ResumeBuild to ranks")
	case o.Fresh && o.Resume:
		return usage.Errorf("%w starts over and %w continues: use only one", diagnosis.Flag("--fresh"), diagnosis.Flag("--resume"))
	case o.Data == "" && (o.Fresh || o.Resume || o.Checkpoints.Archive != "" || (o.Nodes == 0 && o.Checkpoints != saved.Policy{})):
		return usage.Errorf("checkpoints and resuming need %w, the directory for checkpoints", diagnosis.Flag("--data"))
	case o.Checkpoints.Never && o.Data != "":
		return usage.Errorf("--checkpoint-every none requires --nodes without --data; to take only a final checkpoint, use a long interval such as 1000d")
	case o.Paused && o.View == nil:
		return usage.Errorf("--paused needs --view, which is used to continue the run")
	case o.HungAfter < 0:
		return usage.Errorf("HungAfter is %v: use a positive duration, or 0 for the default", o.HungAfter)
	case o.Nodes < 0 || o.Nodes > supervisor.MaxNodes:
		return usage.Errorf("%d nodes: use from 1 to %d, or 0 for this process alone", o.Nodes, supervisor.MaxNodes)
	}
	return usage.Wrap(gate.CheckTerms(o.Participants))
}

// Values returns the run's settings. An entry of Extra counts if the field of its name is empty.
func (o *Options) Values() setting.Values {
	fields := setting.Values{
		Seed: o.Seed, End: o.End, Record: o.Record, Pace: o.Pace, Balance: o.Balance, Sync: o.Sync,
	}
	return fields.Over(setting.FromMap(o.Extra))
}

// SetValues replaces all the settings that Values returns.
func (o *Options) SetValues(v setting.Values) {
	o.Seed = v.Seed
	o.End = v.End
	o.Record = v.Record
	o.Pace = v.Pace
	o.Balance = v.Balance
	o.Sync = v.Sync
	o.Extra = v.Extra
}

func (o *Options) spec() control.Spec {
	return control.Spec{
		Values:       o.Values(),
		Set:          o.Set,
		Regions:      o.Regions,
		Workers:      o.Workers,
		Nodes:        o.Nodes,
		Participants: o.Participants,
	}
}

func (o *Options) request() plan.Request {
	return plan.Request{
		File: o.File, Models: o.Models, Spec: o.spec(),
		Resident: o.Internal.Resident, MayContinue: o.Internal.MayContinue,
	}
}

// outlines returns a loader of run directories for a process that does not run the whole scenario.
func outlines(models []sim.Model) plan.Loader { return plan.Loader{Models: models, Keep: plan.Outline} }

// policy returns base with the changes in o.Checkpoints applied.
func (o *Options) policy(base saved.Policy) (saved.Policy, error) {
	p, err := o.Checkpoints.Over(base)
	if err == nil {
		p.Archive, err = saved.ResolveArchive(p.Archive, o.Data)
	}
	return p, err
}

// changesResults reports whether the options may change the output of a resumed run.
func (o *Options) changesResults() bool {
	return o.Values().Any(setting.ChangesOutput) || len(o.Set) > 0
}

func (o *Options) accept(p *plan.Plan) error {
	if o.Accept == nil {
		return nil
	}
	return o.Accept(p)
}

func (o *Options) warn(p *plan.Plan, submitted bool) {
	if o.Warn == nil || p == nil {
		return
	}
	regions, onNodes := p.Spec.Regions, submitted || p.Spec.Nodes > 0
	if !onNodes {
		regions = p.Regions(p.Spec.Workers)
	}
	if warnings := p.WarningsIn(regions, onNodes); len(warnings) > 0 {
		o.Warn(warnings)
	}
}

func (o *Options) resumeCommand() string { return o.Program + " resume " + usage.Quote(o.Data) }

// ScenarioName returns the name of a scenario file without its directory and extension.
func ScenarioName(file string) string {
	if archive.IsObjectStore(file) {
		file, _, _ = strings.Cut(file, "?")
	}
	name := filepath.Base(file)
	return cmp.Or(strings.TrimSuffix(name, filepath.Ext(name)), name)
}
