package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/usage"
)

// jobFlags holds the flags of a rank.
type jobFlags struct {
	*RunFlags
	// names lists the flags that require --job.
	names []string
}

func (e *Env) addJobFlags(cmd *cobra.Command) *jobFlags {
	f, own := &jobFlags{RunFlags: e.NewRunFlags()}, &cobra.Command{}
	f.keep.Most = control.MostKept
	flags := own.Flags()
	flags.StringVar(&f.Out, "out", "", "directory or object store `WHERE` for the results (default: results in --archive)")
	flags.Var(&f.regions, "regions", "number of regions (default: two per worker)")
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	AddResumeFlag(flags, &f.Resume, &f.ResumeBuild, "--archive")
	f.AddOverrides(flags)
	f.addRecord(own)
	addAgentShorthands(flags)
	f.addTuning(flags, defaultOfNewRun)
	f.addSchedule(flags)
	flags.VisitAll(func(flag *pflag.Flag) {
		flag.Usage = "with --job: " + flag.Usage
		f.names = append(f.names, flag.Name)
		cmd.Flags().AddFlag(flag)
	})
	cmd.Flags().StringVar(&f.File, "job", "",
		"run the scenario in `FILE` as one of --expect ranks, and exit when the run ends; needs --archive")
	return f
}

// check completes the options, and rejects flags that would have no effect.
func (f *jobFlags) check(flags *pflag.FlagSet) error {
	switch stray := FirstGiven(flags, f.names...); {
	case !flags.Changed("job") && stray != "":
		return usage.Errorf("--%s needs --job; for a standing cluster, pass it to submit", stray)
	case !flags.Changed("job"):
		return nil
	case flags.Changed("temporary"):
		return usage.Errorf("--temporary cannot be used with --job, which always removes its data")
	case f.every == "none":
		return usage.Errorf("--checkpoint-every none cannot be used with --job; to take only final checkpoints, use a long interval such as 1000d")
	}
	// Parse only the job's flags, because --grace and some others are node settings here.
	run := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, name := range f.names {
		run.AddFlag(flags.Lookup(name))
	}
	return cmp.Or(NotEmpty(flags, "job"), f.Parse(run))
}

// rank implements the node command with --job.
func (e *Env) rank(ctx context.Context, config server.Config, f *jobFlags, format string) error {
	e.life.markBatch()
	ctx, err := e.life.beginRank(ctx, config, f.Options, e.Notify)
	if err != nil {
		return err
	}
	p := e.NewProgress(f.quiet)
	f.File, f.Warn = e.Locate(f.File), e.warnWith(p.Say)
	if err := e.checkClientOfRank(ctx, f.Options); err != nil {
		return err
	}
	s, err := server.RunRank(ctx, config, f.Options, p.update)
	if s != nil {
		s.ScenarioFile = f.File
	}
	e.full = true // the output of a node is a log
	if err = e.printSummary(ctx, s, err, format, repeat.Results{}); errors.Is(err, ErrInterrupted) {
		return fmt.Errorf("%w by simnode stop at %v; its results so far are written, and new ranks would continue from the last checkpoint", err, s.End)
	}
	return err
}
