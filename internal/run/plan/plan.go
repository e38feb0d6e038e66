// Package plan sets a run up: a scenario with the user's choices, from a file, a packed scenario, a
// run directory, a job or the checkpoint of a fork. A Plan says what to run, in which layout, and
// what to record. It checks that this program may continue a stored run, and writes the results.
package plan

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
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
	// Refusal, unless nil, forbids a new run of the plan; see Request.MayContinue.
	Refusal error
	// tables has the large tables that Bundle names.
	tables scenario.TableStore
	// parsed has the tables that local nodes need not parse again. It may be nil.
	parsed *scenario.ParsedTables
	// asRun is the scenario as it runs, for the output directory. Only Load sets it, since it can
	// otherwise be derived from Bundle.
	asRun *scenario.AsRun
	// keep is what Program was set up with; nil keeps all states.
	keep sim.Keep
	// paging is what Program was set up with, or nil.
	paging *paging.File
	// sample is set by SpotCheck.
	sample *spotcheck.Sample
	// Builds lists the builds that are known to have computed the run, for as-run.yaml.
	Builds []spotcheck.Build
	// note and repeats are summary.Run.Note and Repeats.
	note, repeats string
	// isGoverned is set by SetGoverned.
	isGoverned bool
	// keptTable is set if the output directory has kept the table of inputs that the run replays.
	keptTable bool
	// table is the name of that table once Program has been freed.
	table string
	// storedAgents is nil unless the files of agents are in an archive.
	storedAgents agentfiles.Sizes
	// resident is set only by Load.
	resident *Resident
	// size is that of Program before it has run. Only Load sets it.
	size *SmallRun
}

// Check returns an error if the scenario cannot run with the settings in Spec.
func (p *Plan) Check() error {
	if err := p.Spec.Values.Check(); err != nil {
		return usage.Errorf("the run's setting %w", err)
	}
	regions := p.Spec.Regions
	if p.Program.IsSequential() {
		regions = 1
	}
	return usage.Wrap(cmp.Or(p.CheckRun(max(regions, 1), max(p.Spec.Workers, 1)), journal.CheckFrom(p.Program.Journal, 0),
		node.Check(p.Program, node.Options{Regions: regions, Workers: p.Spec.Workers, Pace: p.Pace})))
}

// WarningsIn returns the warnings to show before a run: the scenario's, and one more if the run
// cannot have the layout or the speculation that was asked for. regions is 0 if their number is not
// known yet.
func (p *Plan) WarningsIn(regions int, onNodes bool) []string {
	lines := slices.Clip(p.Warnings)
	if text := p.unusedLayout(regions, onNodes); text != "" {
		lines = append(lines, warning.Mark(warning.Speed, "", text))
	}
	return warning.Unaccepted(lines, p.AcceptWarnings)
}

func (p *Plan) unusedLayout(regions int, onNodes bool) string {
	var why string
	switch reason, remedy := p.Program.WhyOneRegion(); {
	case reason != "" && max(p.Spec.Regions, p.Spec.Nodes) > 1:
		return fmt.Sprintf("the run uses one region on one node, because %s: to use more, sweep it, or %s",
			reason, remedy)
	case p.Spec.Sync != lbts.Speculative.String():
		return ""
	case reason != "":
		why = "the model runs in one region: " + reason
	case regions == 1:
		why = "the run has one region: use more --workers or --regions"
	case onNodes && p.Pace > 0:
		why = "nodes do not speculate when a pace is set: use --pace none, or one process"
	default:
		return ""
	}
	return "--sync speculative: not used, because " + why
}

// HexHash returns the hash of the scenario as stored settings have it.
func (p *Plan) HexHash() string { return hex.EncodeToString(p.Hash[:]) }

// Saved describes the run for its checkpoints and its archive.
func (p *Plan) Saved(policy saved.Policy) saved.Run {
	settings := saved.NewSettings(p.Name, p.Scenario, p.Bundle, p.Spec, policy)
	return saved.Run{
		Settings: settings, Bundle: p.Bundle, Tables: p.tables, Sample: p.sample,
		Seed: p.Program.Seed, End: p.Program.End, Level: p.Level,
	}
}

// OptionsWith returns the options that load the plan's scenario again, among the given models.
func (p *Plan) OptionsWith(models []sim.Model) scenario.Options {
	options := overrides(models, p.Spec)
	options.Tables = p.tables
	return options
}

// Paging returns the file in which the plan's programs keep their states, or nil.
func (p *Plan) Paging() *paging.File { return p.paging }

// TableStore returns the store of the large tables that the plan's bundle names.
func (p *Plan) TableStore() scenario.TableStore { return p.tables }

// KeepTables copies the plan's large tables into a directory, and reads them there from then on, so
// that the user's files may change.
func (p *Plan) KeepTables(ctx context.Context, d *saved.Dir) error {
	err := d.KeepTables(ctx, p.Bundle, p.tables)
	if ctx.Err() != nil {
		return ErrNotStarted
	}
	p.tables = d.Tables()
	return usage.Wrap(err)
}

// Identity returns what identifies the run of a packed plan among the given models.
func (p *Plan) Identity(models []sim.Model) scenario.Identity {
	return scenario.Identity{Bundle: p.Bundle, Options: p.OptionsWith(models), Hash: p.HexHash(),
		ModelVersion: p.Model.Version, Declarations: p.Declarations}
}

// Match returns an error unless the plan has the results of a stored run, or else a note for the
// user; see scenario.Match. It returns ErrNotStarted as soon as ctx is done.
func (p *Plan) Match(ctx context.Context, run scenario.Identity, models []sim.Model) (string, error) {
	var note string
	own := p.Identity(models)
	_, err := interruptibly(ctx, p.Name, func() (_ *Plan, err error) {
		note, err = scenario.Match(run, own, scenario.SameResults)
		return nil, err
	})
	if err != nil {
		return "", err
	}
	return note, nil
}

// Repeats notes that the run should end with a digest, which the summary then confirms.
func (p *Plan) Repeats(digest string) { p.repeats = digest }
