package plan

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/agentwriter"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
)

// WritesAgents reports whether the run writes its agents and fields to files.
func (p *Plan) WritesAgents() bool { return p.Level > record.Off && p.AgentRecord.Every > 0 }

// AgentExport returns what makes the engine write the agents to a place, or nil if it writes none.
func (p *Plan) AgentExport(to agentwriter.Place) *agents.Export {
	if !p.WritesAgents() {
		return nil
	}
	every := p.AgentRecord.Every
	if every == scenario.AgentsAtEnd {
		every = 0
	}
	return agentwriter.New(p.Program, every, p.AgentRecord.Sample, to)
}

// AgentsAreStored tells Summarize which files of agents there are, if they are not with the others.
func (p *Plan) AgentsAreStored(files agentfiles.Sizes) { p.storedAgents = files }

// warnOfAgents adds a warning to a run that lacks files of agents, or has written none.
func (p *Plan) warnOfAgents(r *summary.Run) error {
	dir := cmp.Or(r.Path, r.Dir)
	listed, err := agentfiles.LoadIndex(filepath.Join(dir, agentfiles.Index))
	if err != nil {
		return err
	}
	present := p.storedAgents
	if present == nil {
		present = agentfiles.In(dir)
	}
	text := present.Missing(listed)
	if len(listed) == 0 && !r.Outcome.Interrupted {
		text = "record.agents: no file was written, because there were no agents, or none in the sample"
	}
	if text != "" {
		r.Scenario = new(*r.Scenario)
		r.Scenario.Warnings = append(slices.Clip(r.Scenario.Warnings),
			warning.Mark(warning.IncompleteOutput, "record.agents", text))
	}
	return nil
}
