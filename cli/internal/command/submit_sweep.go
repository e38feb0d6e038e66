package command

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// FirstGiven returns the first of the named flags that was given, or "".
func FirstGiven(flags *pflag.FlagSet, names ...string) string {
	if i := slices.IndexFunc(names, flags.Changed); i >= 0 {
		return names[i]
	}
	return ""
}

// submitJob submits a sweep if the flags ask for one, or if the scenario does and once is false.
// Otherwise it submits a single run.
func (e *Env) submitJob(cmd *cobra.Command, c *api.Client, name string, f *RunFlags, design *SweepFlags, once bool) (*session.Job, error) {
	// The model's setup runs here, and what it prints must not be taken for the job's ID.
	if e.usesProcessStdout() {
		stdout := os.Stdout
		os.Stdout = os.Stderr
		defer func() { os.Stdout = stdout }()
	}
	flags, single := cmd.Flags(), once || f.From != ""
	switch asked := FirstGiven(flags, "replications", "vary", "fork"); {
	case single && asked != "":
		return nil, usage.Errorf("--%s requests a sweep, and --%s a single run: use only one",
			asked, FirstGiven(flags, "from", "once"))
	case single, asked == "" && !session.IsSweep(cmd.Context(), f.Options):
		return session.Submit(cmd.Context(), c, name, f.Options)
	}
	onlyForRuns := append(setting.NamesWithout(setting.AppliesToSweeps),
		"checkpoint-every", "checkpoint-every-sim", "mtbf", "keep", "keep-every", "participant")
	if flag := FirstGiven(flags, onlyForRuns...); flag != "" {
		return nil, usage.Errorf("--%s does not apply to a sweep: omit it, or submit a single run with --once", flag)
	}
	if err := NotEmpty(flags, "fork"); err != nil {
		return nil, err
	}
	design.Spec.Seed = f.Seed
	design.Spec.End = f.End
	design.Spec.Set = f.Set
	s, err := e.LoadSweep(cmd, design, f.File)
	if err != nil {
		return nil, err
	}
	if err := s.CheckOutput(f.Out); err != nil {
		return nil, err
	}
	return session.SubmitSweep(cmd.Context(), c, name, s, f.Options)
}

// printSweep prints the summary of a sweep that has ended. last is its final progress.
func (e *Env) printSweep(ctx context.Context, job *session.Job, last session.Progress, format, out string) error {
	s, err := job.SweepResults(ctx, out)
	if last.Reason != "" || last.Phase == control.Failed { // it has partial results or none
		if err == nil {
			err = e.printFetchedSweep(s, format, out)
		}
		if told, ok := errors.AsType[*api.Error](err); err != nil && (!ok || told.Kind != api.NotFound) {
			e.Notify(err.Error())
		}
		if last.Phase == control.Failed {
			return errors.New(summary.Printable(last.Reason))
		}
		e.Notify(phaseText(job.ID, last))
		return ErrInterrupted
	}
	if err != nil {
		return err
	}
	if err := e.printFetchedSweep(s, format, out); err != nil || s.Failed < s.Runs {
		return cmp.Or(err, e.EndSweep(ctx, s, repeat.Results{Where: cmp.Or(s.KeptIn, out)}))
	}
	return errors.New("every run failed")
}

// showLine displays a progress line if an update is due.
func (p *progress) showLine(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running = true
	if p.due() {
		p.draw(summary.OneLine(line))
	}
}
