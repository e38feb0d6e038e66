package command

import (
	"context"

	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// BeginRepeat notes the stored results that a command repeats, if its scenario is an as-run.yaml.
// out is the place of the new results, if that is known. design is nil for a single run.
func (e *Env) BeginRepeat(f *RunFlags, design *SweepFlags, out string, isRemote bool) {
	c := repeat.Command{File: f.File, Out: out, IsRemote: isRemote,
		Options: scenario.Options{Models: e.Models, Seed: f.Seed, End: f.End, Set: f.Set}}
	c.HasParticipants = len(f.Participants) > 0 || len(f.live.feeds) > 0 || f.live.gateways.arguments() != ""
	if design != nil {
		c.Options.Vary = design.Spec.Vary
		c.From = design.Spec.From
	}
	e.openOriginal(c)
}

// beginRepeatOfSweep is BeginRepeat for a sweep on this machine.
func (e *Env) beginRepeatOfSweep(s sweep.Spec, out string) {
	e.openOriginal(repeat.Command{File: s.Name, Out: out, From: s.From,
		Options: scenario.Options{Models: e.Models, Seed: s.Seed, End: s.End, Set: s.Set, Vary: s.Vary}})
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
