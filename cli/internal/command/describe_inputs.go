package command

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// outsideJSON lists what a program offers to the outside, in the JSON of validate and models.
type outsideJSON struct {
	Inputs []*sim.InputInfo `json:"inputs,omitempty"`
	Agents []*sim.AgentInfo `json:"agents,omitempty"`
}

// defaultProgram returns the program of a model with its default parameters, or an empty one if it
// needs more than those. Only a setup tells which inputs a model has.
func defaultProgram(m sim.Model) *sim.Program {
	s, err := scenario.LoadText(m.Name, []byte("end: 1 s\nmodel: "+strconv.Quote(m.Name)), scenario.Options{Models: []sim.Model{m}})
	if err != nil {
		return new(sim.Program)
	}
	return s.Program
}

// describeOutside returns a line for each input and each agent of a program.
func describeOutside(p *sim.Program) (lines []string) {
	add := func(head, doc string) {
		if doc != "" {
			head += ": " + doc
		}
		lines = append(lines, summary.Printable(head))
	}
	for _, info := range p.Inputs {
		var kinds []string
		for i, k := range p.Kinds {
			if p.Takes(uint16(i), info) {
				kinds = append(kinds, k.Name)
			}
		}
		add(fmt.Sprintf("input %s, for %s", info.Name, strings.Join(kinds, ", ")), info.Doc)
		for _, f := range info.Fields {
			add(fmt.Sprintf("    %s (%s)", f.Name, strings.Join(fieldFacts(f), "; ")), f.Doc)
		}
	}
	for _, a := range p.Agents {
		var observed []string
		for _, f := range a.Observations {
			observed = append(observed, f.Name)
		}
		add("agent "+a.Name, a.Doc)
		add(fmt.Sprintf("    observes %s; is answered by input %s", strings.Join(observed, ", "), a.Action), "")
	}
	return lines
}

// fieldFacts returns the type, the allowed values and the default of a field of an input.
func fieldFacts(f sim.InputField) []string {
	facts := []string{string(f.Type)}
	if f.Unit != "" {
		facts[0] += " in " + f.Unit
	}
	if f.Min != nil {
		facts = append(facts, fmt.Sprintf("at least %g", *f.Min))
	}
	if f.Max != nil {
		facts = append(facts, fmt.Sprintf("at most %g", *f.Max))
	}
	if len(f.Enum) > 0 {
		facts = append(facts, "one of "+spelling.List(f.Enum))
	}
	if f.Default == nil {
		return facts
	}
	var value any = f.Default.Whole
	switch f.Type {
	case sim.NumberInput:
		value = f.Default.Number
	case sim.TextInput:
		value = strconv.Quote(f.Default.Text)
	case sim.BoolInput:
		value = f.Default.Whole != 0
	case sim.DurationInput:
		value = sim.Duration(f.Default.Whole)
	}
	return append(facts, fmt.Sprint("default ", value))
}
