package command

import (
	"context"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// BeginRepeat notes the stored results that a command repeats, if its scenario is an as-run.yaml.
// out is the place of the new results, if that is known. design is nil for a single run.
func (e *Env) BeginRepeat(f *RunFlags, design *SweepFlags, out string, isRemote bool) error {
	c := repeat.Command{File: f.File, Out: out, IsRemote: isRemote,
		Options: scenario.Options{Models: e.Models, Seed: f.Seed, End: f.End, Set: f.Set}}
	c.HasParticipants = len(f.Participants) > 0 || len(f.live.feeds) > 0 || f.live.gateways.arguments() != ""
	if design != nil {
		c.Options.Vary = design.Spec.Vary
		c.From = design.Spec.From
	}
	if err := c.CheckOut(); err != nil && f.Record != "off" {
		return err
	}
	e.openOriginal(c)
	return nil
}

// beginRepeatOfSweep is BeginRepeat for a sweep on this machine, without checkRepeatOfSweep.
func (e *Env) beginRepeatOfSweep(s sweep.Spec, out string) { e.openOriginal(e.repeatOf(s, out)) }

func (e *Env) repeatOf(s sweep.Spec, out string) repeat.Command {
	return repeat.Command{File: s.Name, Out: out, From: s.From,
		Options: scenario.Options{Models: e.Models, Seed: s.Seed, End: s.End, Set: s.Set, Vary: s.Vary}}
}

// checkRepeatOfSweep is repeat.Command.CheckOut for a sweep. It allows --fresh, and a sweep that
// continues the stored runs, since the spot check guards those.
func (e *Env) checkRepeatOfSweep(s *sweep.Sweep, f *SweepFlags) error {
	_, err := os.Stat(filepath.Join(f.out(s), "ledger"))
	continues := err == nil && (f.options.Resume || arithmetic.IsBuiltIn(s.Template.Model))
	if continues || f.options.Fresh {
		return nil
	}
	return e.repeatOf(s.Spec, f.out(s)).CheckOut()
}

func (e *Env) openOriginal(c repeat.Command) {
	e.original = repeat.Open(c)
	if kept := e.original.KeptDefaults(); kept != "" {
		e.Notify(kept)
	}
}

// EndRun says how a run compares with the one that it repeats, and returns the error of --strict.
func (e *Env) EndRun(ctx context.Context, s *summary.Summary, r repeat.Results) error {
	return e.CheckStrict(append(e.tell(e.original.CompareRun(ctx, s, r), s.AcceptWarnings), s.Warnings...))
}

// EndSweep is EndRun for a sweep.
func (e *Env) EndSweep(ctx context.Context, s *sweep.Summary, r repeat.Results) error {
	return e.CheckStrict(append(e.tell(e.original.CompareSweep(ctx, s, r), s.AcceptWarnings), s.Warnings...))
}

// tell prints a verdict. It returns the verdict's warning, unless accept has it.
func (e *Env) tell(v repeat.Verdict, accept []string) (warnings []string) {
	if v.Differs {
		warnings = warning.Unaccepted([]string{v.Text}, accept)
		e.Warn(warnings)
	} else if v.Text != "" {
		e.Notify(v.Text)
	}
	return warnings
}
