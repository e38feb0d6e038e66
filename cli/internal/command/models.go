package command

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

func (e *Env) modelsCommand() *cobra.Command {
	var format *Word
	cmd := &cobra.Command{
		Use:   "models [NAME] [flags]",
		Short: "List the models, or describe one with its parameters",
		Args:  AtMostOneName,
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return e.modelNames(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: e.WrapRun(func(_ *cobra.Command, args []string) error {
			models := e.Models
			if len(args) == 1 {
				m, err := e.findModel(args[0])
				if err != nil {
					return err
				}
				models = []sim.Model{m}
			}
			switch {
			case format.Text == "json":
				return e.modelsJSON(models, len(args) == 1)
			case len(args) == 0:
				return e.listModels()
			}
			return e.describeModel(models[0])
		}),
	}
	format = FormatFlag(cmd)
	return cmd
}

func (e *Env) modelNames() []string {
	var names []string
	for _, m := range e.Models {
		names = append(names, m.Name)
	}
	return names
}

func (e *Env) listModels() error {
	t := tabwriter.NewWriter(e.Stdout, 0, 0, 2, ' ', 0)
	for _, m := range e.Models {
		fmt.Fprintf(t, "%s\t%s\n", m.Name, m.Summary)
	}
	return t.Flush()
}

func (e *Env) findModel(name string) (sim.Model, error) {
	i := slices.IndexFunc(e.Models, func(m sim.Model) bool { return m.Name == name })
	if i < 0 {
		return sim.Model{}, usage.Errorf("unknown model %q: %savailable models: %s", name, spelling.DidYouMean(name, e.modelNames()), strings.Join(e.modelNames(), ", "))
	}
	return e.Models[i], nil
}

// modelJSON is a model in the JSON output of models.
type modelJSON struct {
	Name    string      `json:"name"`
	Summary string      `json:"summary"`
	Doc     string      `json:"doc,omitempty"`
	Source  string      `json:"source,omitempty"`
	Check   string      `json:"check,omitempty"`
	Limits  string      `json:"limits,omitempty"`
	Version int         `json:"version"`
	Params  []paramJSON `json:"params"`
	// Inputs and agents are listed only for a model that is asked for by name.
	outsideJSON
}

// paramJSON describes a parameter, or a column of a table.
type paramJSON struct {
	Name string `json:"name"`
	Type string `json:"type"`
	// Unit is the unit of bare numbers in a column's cells.
	Unit  string   `json:"unit,omitempty"`
	Units []string `json:"units,omitempty"`
	// Default is the default value, as it would be written in a scenario.
	Default  string      `json:"default,omitempty"`
	Required bool        `json:"required,omitempty"`
	Allowed  string      `json:"allowed,omitempty"`
	Unique   bool        `json:"unique,omitempty"`
	Doc      string      `json:"doc,omitempty"`
	Columns  []paramJSON `json:"columns,omitempty"`
	Used     string      `json:"used,omitempty"`
}

// modelsJSON prints one object with the models and their parameters.
func (e *Env) modelsJSON(models []sim.Model, named bool) error {
	list := make([]modelJSON, len(models))
	for i, m := range models {
		params, err := scenario.Describe(m)
		if err != nil {
			return err
		}
		list[i] = modelJSON{m.Name, m.Summary, m.Doc, m.Source, m.Check, m.Limits, m.Version, paramsJSON(params), outsideJSON{}}
		if named {
			p := defaultProgram(m)
			list[i].outsideJSON = outsideJSON{p.Inputs, p.Agents}
		}
	}
	return e.PrintJSON(map[string]any{"models": list})
}

func paramsJSON(params []scenario.ParamDoc) []paramJSON {
	list := make([]paramJSON, len(params))
	for i, p := range params {
		list[i] = paramJSON{p.Name, p.Type, p.Unit, p.Units, p.Default, p.Required, p.Allowed, p.Unique, p.Doc, paramsJSON(p.Columns), p.Used}
	}
	return list
}

func (e *Env) describeModel(m sim.Model) error {
	params, err := scenario.Describe(m)
	if err != nil {
		return err
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n\n", m.Name, m.Summary)
	for _, part := range []struct{ name, text string }{{"", m.Doc}, {"Source: ", m.Source}, {"Check: ", m.Check}, {"Limits: ", m.Limits}} {
		if part.text != "" {
			fmt.Fprintf(&b, "%s\n\n", wrap(part.name+part.text, "", lineWidth))
		}
	}
	if manual.Has(m) {
		fmt.Fprintf(&b, "Parameters: those that the scenario declares under params:\n"+
			"Parts, keys and functions: %s parts lists them\n", e.Program)
	}
	if len(params) > 0 {
		b.WriteString("Parameters (under params: in the scenario)\n")
	}
	for _, p := range params {
		describeParam(&b, p, "  ", false)
	}
	if lines := describeOutside(defaultProgram(m)); len(lines) > 0 {
		fmt.Fprintf(&b, "\nInputs and agents (with the default parameters)\n  %s\n", strings.Join(lines, "\n  "))
	}
	return e.Printf("%s", &b)
}

// lineWidth is the width, in bytes, at which descriptions are wrapped.
const lineWidth = 96

// describeParam prints a parameter, or a column of a table, with its allowed values.
func describeParam(b *strings.Builder, p scenario.ParamDoc, indent string, column bool) {
	facts := []string{p.Type}
	if len(p.Units) > 0 {
		facts = append(facts, "units "+strings.Join(p.Units, " "))
		if column {
			facts = append(facts, "the unit may stand in the heading")
		}
	}
	if p.Allowed != "" {
		facts = append(facts, p.Allowed)
	}
	if p.Unique {
		facts = append(facts, "no duplicates")
	}
	switch {
	case p.Required:
		facts = append(facts, "required")
	case p.Default != "":
		facts = append(facts, "default "+p.Default)
	}
	if p.Used != "" {
		facts = append(facts, p.Used)
	}
	fmt.Fprintf(b, "%s%s\n", indent, p.Name)
	within := indent + "    "
	if p.Doc != "" {
		fmt.Fprintf(b, "%s\n", wrap(p.Doc, within, lineWidth))
	}
	fmt.Fprintf(b, "%s\n", wrap(strings.Join(facts, "; "), within, lineWidth))
	if len(p.Columns) > 0 {
		fmt.Fprintf(b, "%scolumns:\n", within)
	}
	for _, c := range p.Columns {
		describeParam(b, c, within+"  ", true)
	}
}

// wrap breaks text into lines of at most width bytes, each starting with indent.
func wrap(text, indent string, width int) string {
	var b strings.Builder
	at := 0
	for _, w := range strings.Fields(text) {
		switch {
		case at == 0:
			b.WriteString(indent)
			at = len(indent)
		case at+1+len(w) > width:
			b.WriteString("\n" + indent)
			at = len(indent)
		default:
			b.WriteByte(' ')
			at++
		}
		b.WriteString(w)
		at += len(w)
	}
	return b.String()
}
