package scenario

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// AgentRecord holds the keys record.agents and record.agent_sample.
type AgentRecord struct {
	// Every is the interval at which the agents are written, AgentsAtEnd, or 0 for never.
	Every sim.Duration
	// Sample is the share of the agents that are written, or 1 for all.
	Sample float64
}

// AgentsAtEnd is the value of AgentRecord.Every with which a run writes only its final agents.
const AgentsAtEnd = sim.Duration(sim.Never)

// The words that record.agents may have in place of an interval.
const atEnd, noAgents = "end", "none"

func sampleField() *field {
	share := quantity.NewMeasure("")
	share.Percent = quantity.AsFraction
	return &field{kind: floatField, typ: reflect.TypeFor[float64](), measure: share, above: &limit{"0", 0}}
}

func (rr recordReader) readAgents(n *node) {
	const path, samplePath = "record.agents", "record.agent_sample"
	r, before := &rr.agents, rr.count
	*r = AgentRecord{Sample: 1}
	if e := n.Get("agents"); e != nil {
		r.Every = rr.agentInterval(e.Value)
	}
	hasSample := rr.bindKey(n, "record", "agent_sample", sampleField(), &r.Sample)
	switch {
	case rr.count > before:
		r.Every = 0
	case r.Sample > 1:
		rr.reject(samplePath, "give the share of the agents, such as 1 % or 0.01", "%g is more than all agents", r.Sample)
	case hasSample && n.Get("agents") == nil:
		rr.reject(samplePath, "also set record.agents (--agents) to an interval such as 10 s, or to end",
			"no agents are written, so there is nothing to sample")
	case r.Every > 0 && rr.sweeping:
		rr.warn(warning.UnusedInput,
			rr.place(path), path, faultf("to write the agents of a single run, use the run command",
				"not used, because a sweep writes no agents"))
	}
}

func (rr recordReader) agentInterval(n *node) sim.Duration {
	const help = "expected an interval such as 10 s, end for the final agents only, or none"
	switch n.Text {
	case atEnd:
		return AgentsAtEnd
	case noAgents:
		return 0
	}
	f := &field{kind: durationField, typ: reflect.TypeFor[sim.Duration](), measure: quantity.NewMeasure("s")}
	v, fault := rr.parse(f, n.Text)
	switch {
	case fault != nil:
		fault.Help = help
	case v.Int() <= 0:
		fault = faultf(help, "%s is not above 0", quote(n.Text))
	default:
		return sim.Duration(v.Int())
	}
	rr.add(n.At, "record.agents", fault)
	return 0
}

// checkAgents checks record.agents against the program.
func (rr recordReader) checkAgents(p *sim.Program) {
	every := rr.agents.Every
	if every == 0 {
		return
	}
	const path = "record.agents"
	tables := p.Declared().Exported()
	hasAgents := slices.ContainsFunc(tables, func(t *agents.Table) bool { return t != nil && t.Form != agents.FieldCells })
	switch step := p.Steps.Every; {
	case !tables.Any():
		rr.reject(path, "remove it; to keep the values of entities, let the model write a table, or use record.tracks",
			"model %s has no swarm, no kind on a grid and no field, so it has no agents to write", p.Model.Name)
	case !hasAgents && rr.agents.Sample < 1:
		rr.reject("record.agent_sample", "remove it; to write less, lengthen the interval of record.agents",
			"model %s has only fields to write, and a field is always written whole", p.Model.Name)
	case every == AgentsAtEnd:
	case len(p.Steps.Phases) == 0:
		rr.reject(path, "use end, for the final agents",
			"model %s has no steps with phases, between which its agents could be written", p.Model.Name)
	case every%step != 0:
		rr.reject(path, "use a multiple of the step, such as "+(every-every%step+step).String(),
			"agents are written between steps, but %v is not a whole number of steps of %v", every, step)
	}
}

// addAgentSchema adds the keys for agents to the properties of record.
func addAgentSchema(properties object) object {
	properties["agents"] = object{"oneOf": []any{object{"enum": []string{atEnd, noAgents}}, durationSchema()},
		"description": "Write the agents of swarms and grids, and the cells of fields, to Parquet at this interval, " +
			"a multiple of the step, and at the end; end writes only the final ones."}
	properties["agent_sample"] = object{"oneOf": []any{
		object{"type": "number", "exclusiveMinimum": 0, "maximum": 1},
		object{"type": "string", "pattern": `^\s*` + numberPattern() + `\s*%\s*$`},
	}, "description": "The share of the agents to write, such as \"1 %\". The sample has the same agents at all times."}
	return properties
}
