package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

func (e *Env) validateCommand() *cobra.Command {
	var format *Word
	f := e.NewRunFlags()
	cmd := &cobra.Command{
		Use:   "validate FILE [flags]",
		Short: "Check a scenario without running it",
		Long: `Checks the scenario in FILE and prints every problem, one per line, with file:line:column, the field, the allowed
values and a spelling suggestion. A valid scenario gets a one-line summary, and on standard error a warning for any
input that is unused or whose meaning had to be assumed. If its platforms are made of parts, the summary is followed
by the limits that are derived from them, each with the part that set it. The scenario's inputs and agents are
listed last.

Exit codes: 0 valid, 2 invalid or, with --strict, warned of.`,
		Args:              OneFile,
		ValidArgsFunction: ScenarioFiles,
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			file := e.Locate(args[0])
			f.File = file
			s, err := loadOrFirstPoint(cmd.Context(), f.Options)
			if errors.Is(err, session.ErrNotStarted) {
				return err
			}
			var warnings []string
			if err == nil {
				warnings = slices.Concat(inputWarnings(cmd.Context(), s, f.Options), s.Program.Warnings)
			}
			if format.Text == "json" {
				return e.validateJSON(file, s, warnings, err)
			}
			if err != nil {
				return err
			}
			if err := e.WarnOfInput(warnings, s.AcceptWarnings); err != nil {
				return err
			}
			entities := summary.Group(uint64(len(s.Program.EntityKind))) + " entities"
			if len(s.Program.EntityKind) == 1 {
				entities = "1 entity"
			}
			if held := s.Program.Declared().Agents; held.Any() {
				entities += " including blocks, agents " + summary.Group(uint64(held.Initial()))
			}
			err = e.Printf("ok: %s: model %s, %s, end %v, %s\n", file, s.Model.Name,
				entities, s.Program.Horizon(0), possibleRegions(s))
			for _, note := range s.Notes {
				fmt.Fprintf(e.Stdout, "  %s\n", summary.Printable(note))
			}
			for _, line := range describeOutside(s.Program) {
				fmt.Fprintf(e.Stdout, "  %s\n", line)
			}
			return err
		}),
	}
	f.AddOverrides(cmd.Flags())
	e.addStrict(cmd)
	format = FormatFlag(cmd)
	return cmd
}

// loadOrFirstPoint loads a scenario. If the scenario leaves a required value to its sweep, it loads
// the sweep's first point.
func loadOrFirstPoint(ctx context.Context, o session.Options) (*session.Plan, error) {
	p, err := session.LoadOutline(ctx, o)
	if !errors.As(err, new(scenario.Problems)) {
		return p, err
	}
	s, noSweep := loadSweepOf(ctx, o)
	if noSweep != nil || len(s.Template.Factors) == 0 {
		return nil, err
	}
	o.Set = slices.Concat(o.Set, s.Describe(0))
	return session.LoadOutline(ctx, o)
}

func loadSweepOf(ctx context.Context, o session.Options) (*sweep.Sweep, error) {
	return sweep.Load(ctx, sweep.Spec{Name: o.File, Seed: o.Seed, End: o.End, Set: o.Set}, o.Models)
}

// inputWarnings returns the warnings of the scenario's run and of its sweep, if it has one.
func inputWarnings(ctx context.Context, p *session.Plan, o session.Options) []string {
	if !session.IsSweep(ctx, o) {
		return p.Warnings
	}
	s, err := loadSweepOf(ctx, o)
	if err != nil {
		return slices.Concat(p.Warnings, sweepRefusals(err))
	}
	warnings := s.Template.Warnings
	for _, w := range p.Warnings {
		if !slices.Contains(warnings, w) {
			warnings = append(warnings, w)
		}
	}
	return warnings
}

// sweepRefusals words the problems that only a sweep has as warnings, since a single run works.
func sweepRefusals(err error) (warnings []string) {
	problems, _ := errors.AsType[scenario.Problems](err)
	for _, p := range problems {
		warnings = append(warnings, warning.Markf(warning.RefusedSweep, p.Field,
			"the sweep would be refused: %s", p))
	}
	if len(problems) == 0 {
		return []string{warning.Markf(warning.RefusedSweep, "sweep", "the sweep would be refused: %v", err)}
	}
	return warnings
}

// possibleRegions describes how many regions a scenario allows.
func possibleRegions(s *session.Plan) string {
	if how := s.Program.Steps.Activation; how == sim.OneAfterAnother {
		return fmt.Sprintf("1 region only (activation %s)", how)
	}
	if s.Program.Limits.Lookahead == 0 {
		return "1 region only (lookahead 0)"
	}
	if s.Program.NeedsOneRegion() {
		return fmt.Sprintf("1 region only, so that it can stop at any instant (lookahead %v)", s.Program.Limits.Lookahead)
	}
	if l := s.Program.Limits; l.Visibility > l.Lookahead {
		return fmt.Sprintf("any number of regions (lookahead %v, visibility after %v)", l.Lookahead, l.Visibility)
	}
	return fmt.Sprintf("any number of regions (lookahead %v)", s.Program.Limits.Lookahead)
}

// verdict is the JSON output of validate.
type verdict struct {
	File           string            `json:"file"`
	OK             bool              `json:"ok"`
	Problems       []problemJSON     `json:"problems"`
	Warnings       []string          `json:"warnings,omitempty"`
	WarningDetails []warning.Warning `json:"warning_details,omitempty"`
	// The remaining fields are set only for a valid scenario.
	Model    string  `json:"model,omitempty"`
	Entities int     `json:"entities,omitempty"`
	EndTime  float64 `json:"end_time_s,omitempty"`
	// A Lookahead of 0 allows only one region.
	Lookahead *float64 `json:"lookahead_s,omitempty"`
	// Visibility is 0 unless the model declares that delay.
	Visibility float64 `json:"visibility_s,omitempty"`
	// Notes says what the model has derived from the scenario.
	Notes []string `json:"notes,omitempty"`
	// SwarmAgents counts the agents of all swarms at the start. Entities counts their blocks.
	SwarmAgents int `json:"swarm_agents,omitempty"`
	outsideJSON
}

type problemJSON struct {
	File   string `json:"file"`
	Line   int    `json:"line,omitempty"`
	Column int    `json:"column,omitempty"`
	Field  string `json:"field,omitempty"`
	Text   string `json:"text"`
	Help   string `json:"help,omitempty"`
}

// validateJSON prints the verdict as one JSON object. Problems are included in it and are not
// printed separately.
func (e *Env) validateJSON(file string, s *session.Plan, warnings []string, err error) error {
	v := verdict{File: file, OK: err == nil, Problems: []problemJSON{}}
	var problems scenario.Problems
	switch {
	case err == nil:
		v.Warnings = warning.Unaccepted(warnings, s.AcceptWarnings)
		v.WarningDetails = warning.Details(warnings, s.AcceptWarnings)
		p := s.Program
		v.Model = s.Model.Name
		v.Entities = len(p.EntityKind)
		v.SwarmAgents = p.Declared().Agents.Initial()
		v.EndTime = p.Horizon(0).Seconds()
		v.Lookahead = new(p.Limits.Lookahead.Seconds())
		v.Visibility = p.Limits.Visibility.Seconds()
		v.Notes, v.outsideJSON = s.Notes, outsideJSON{p.Inputs, p.Agents}
	case errors.As(err, &problems):
		for _, p := range problems {
			v.Problems = append(v.Problems, problemJSON{
				File: p.File, Line: p.Line, Column: p.Column, Field: p.Field, Text: p.Text, Help: p.Help,
			})
		}
	default:
		return err
	}
	if err := e.PrintJSON(v); err != nil || v.OK {
		return cmp.Or(err, usage.Wrap(e.CheckStrict(v.Warnings)))
	}
	return errInvalid
}
