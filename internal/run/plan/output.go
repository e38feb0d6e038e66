package plan

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/agentwriter"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// Traces reports whether every event is recorded.
func (p *Plan) Traces() bool { return p.Level == record.Raw }

// IsObserved reports whether the run has any observations to record.
func (p *Plan) IsObserved() bool {
	return p.Traces() || p.Program.Tracks != nil || p.WritesAgents() || len(p.Program.Series) > 0
}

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
func (p *Plan) Places() bool {
	return p.Bins() > 0 && p.Program.Space.Kind != sim.NoSpace
}

// RecordOptions returns the options for recording into dir, for a run with or without checkpoints.
func (p *Plan) RecordOptions(dir string, checkpoints bool) record.Options {
	return record.Options{
		Level: p.Level, Dir: dir, Resumable: checkpoints, Rebin: checkpoints, Places: p.Places(),
		CSV: slices.Contains(p.Record.Formats, "csv"), Parquet: slices.Contains(p.Record.Formats, "parquet"),
		Agents: p.WritesAgents(), Titles: p.TitleSet(),
	}
}

// TitleSet returns the titles of the model and the scenario.
func (p *Plan) TitleSet() titles.Set { return titles.Set{Model: p.Model.Titles, Scenario: p.Titles} }

// LacksValues reports whether the recording keeps too little to fill the bins of another end.
func (p *Plan) LacksValues() bool { return p.Level == record.Off && len(p.Program.Series) > 0 }

// Open starts a recording, or truncates its files to a checkpoint and continues it. It then writes
// the scenario as it runs. The caller reads the regions of that checkpoint.
func (p *Plan) Open(o record.Options, from saved.Recording) (*host.Simulation, error) {
	s, err := host.Open(p.Program, o, nil, from.State)
	if err != nil || o.Dir == "" {
		return s, err
	}
	if o.Agents {
		s.Agents = p.AgentExport(agentwriter.Place{Dir: o.Dir, Durable: o.Resumable})
	}
	if err := p.WriteScenario(o.Dir); err != nil {
		return nil, errors.Join(err, s.Recorder.Close())
	}
	return s, nil
}

// WriteScenario writes the scenario as it runs to the directory of a run that records anything.
func (p *Plan) WriteScenario(dir string) error {
	if p.Level < record.Summary {
		p.asRun = nil
		return nil
	}
	asRun, err := p.scenarioAsRun()
	if err != nil {
		return err
	}
	// A recording that starts again, as after the loss of a node, may have got as far as its summary.
	if err := written.Remove(dir, summary.File); err != nil {
		return &record.DirError{Dir: dir, Err: err}
	}
	p.keptTable = p.replaysTableIn(dir, asRun) && written.Owns(dir, p.tableName())
	if p.writesTable() {
		asRun = asRun.WithTable(p.tableName(), nil)
	} else {
		p.asRun = nil // free the input files that it holds
	}
	return writeAsRun(dir, asRun)
}

// writeAsRun gives the zip file a line in the directory's record, since it has no checksum.
func writeAsRun(dir string, asRun *scenario.AsRun) error {
	if err := written.Open(dir, asrun.Inputs); err != nil {
		return err
	}
	defer written.Close(dir, asrun.Inputs)
	_, err := asRun.Write(dir)
	return err
}

// scenarioAsRun returns the scenario for the output directory.
func (p *Plan) scenarioAsRun() (asRun *scenario.AsRun, err error) {
	if asRun = p.asRun; asRun == nil {
		if asRun, err = scenario.BundleAsRun(p.Bundle, p.OptionsWith([]sim.Model{p.Model})); err != nil {
			return nil, err
		}
	}
	asRun.Level = p.Spec.Record
	asRun.Builds = p.listedBuilds()
	asRun.Origins = spotcheck.Origins(p.Builds)
	return asRun, nil
}

// RemoveAsRun removes the scenario from a directory without results, unless that file is the one
// being run.
func (p *Plan) RemoveAsRun(dir string) {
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
	if !arithmetic.IsBuiltIn(p.Model) {
		_, r.Programs = version.Trace(p.listedBuilds(), spotcheck.Origins(p.Builds))
	}
	r.IsConservative = p.Spec.Sync == lbts.Conservative.String()
	r.ShowBalance = p.Spec.Balance != ""
	if r.ShowSync = p.Spec.Sync != ""; r.ShowSync && r.Outcome.Speculation.Rounds == 0 {
		onNodes := slices.ContainsFunc(r.Outcome.Spent, func(s node.Spent) bool { return s.Node != "" })
		r.Scenario = new(*p.Scenario)
		r.Scenario.Warnings = p.WarningsIn(r.Regions, onNodes)
	}
	if p.WritesAgents() {
		if err := p.warnOfAgents(&r); err != nil {
			return nil, err
		}
	}
	r.Note, r.Repeats = cmp.Or(r.Note, p.note), cmp.Or(r.Repeats, p.repeats)
	r.Corrected = cmp.Or(r.Corrected, p.sample.RepeatLine())
	if err := p.KeepInputs(cmp.Or(r.Path, r.Dir)); err != nil {
		return nil, err
	}
	if p.writesTable() || p.keptTable {
		r.Inputs = p.tableName()
	}
	r.OnlyStretches = p.isGoverned && len(p.Spec.Participants) == 0
	p.tellResident(&r)
	return r.Write()
}
