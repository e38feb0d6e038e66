package command

import (
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/session/supervisor"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// MaxKept is the maximum of the flags that count checkpoints.
const MaxKept = 1_000_000

// RunFlags holds the flags that describe a run. The run, resume, submit and validate commands each
// use a subset.
type RunFlags struct {
	session.Options
	regions, workers, nodes      Count
	keep, keepEvery              Count
	record                       Word
	every, everySim, mtbf, grace string
	quiet                        bool
	// view is the address of the live view, or empty if there is none.
	view string
	live liveFlags
}

func (e *Env) NewRunFlags() *RunFlags {
	return &RunFlags{
		Options: session.Options{Models: e.Models, Program: e.Program, Disk: e.hooks.disk, HungAfter: e.hooks.hungAfter},
		regions: Count{Most: node.MaxRegions}, workers: Count{Most: node.MaxRegions}, nodes: Count{Most: supervisor.MaxNodes},
		keep: Count{Most: MaxKept}, keepEvery: Count{Most: MaxKept},
	}
}

// AddOverrides adds the flags that override values of the scenario.
func (f *RunFlags) AddOverrides(flags *pflag.FlagSet) {
	f.addInputs(flags)
	f.addSetting(flags, setting.Named(setting.Pace))
}

// addInputs adds the overrides that can change a result.
func (f *RunFlags) addInputs(flags *pflag.FlagSet) {
	f.addSetting(flags, setting.Named(setting.Seed))
	f.addSetting(flags, setting.Named(setting.End))
	flags.StringArrayVar(&f.Set, "set", nil, "override a scenario value with `path=value`, such as params.radars=10 (repeatable; the last one wins)")
	addInputsFlag(flags)
}

// addSchedule adds the flags that control when checkpoints are taken and which are kept.
func (f *RunFlags) addSchedule(flags *pflag.FlagSet) {
	flags.StringVar(&f.every, "checkpoint-every", "", "wall time `T` between checkpoints; auto derives it from their cost and --mtbf; none turns them off, except with --data (default 30s unless --checkpoint-every-sim is set)")
	flags.StringVar(&f.everySim, "checkpoint-every-sim", "", "simulated time `T` between checkpoints, such as 10m; can be combined with --checkpoint-every")
	flags.StringVar(&f.mtbf, "mtbf", "", "mean `TIME` between failures, for --checkpoint-every auto (default 24h)")
	flags.Var(&f.keep, "keep", "number of recent checkpoints to keep (default 3)")
	flags.Var(&f.keepEvery, "keep-every", "also keep the first checkpoint at or after each multiple of N")
}

// addLocal adds the flags that run and resume share.
func (f *RunFlags) addLocal(flags *pflag.FlagSet) {
	f.addSchedule(flags)
	flags.StringVar(&f.Checkpoints.Archive, "archive", "", "copy each checkpoint to `WHERE`: a directory, preferably on another disk, or an s3://, gs:// or azblob:// URL")
	flags.StringVar(&f.grace, "grace", "", "time `T` allowed for the final checkpoint after SIGTERM or Ctrl-C (default 30s)")
	flags.StringVar(&f.PagingDir, "paging-dir", "", "`DIR` on a local disk for the file of --paging (default: the run directory, or else the output directory)")
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	f.addParticipants(flags)
	f.live.add(flags)
	f.addView(flags)
}

// AddForPods adds the flags for a run or sweep whose processes are pods.
func (f *RunFlags) AddForPods(cmd *cobra.Command) {
	flags := cmd.Flags()
	f.addRecord(cmd)
	flags.Var(&f.regions, "regions", "number of regions (default: two per worker; 1 with zero lookahead or in a sweep)")
	flags.Var(&f.workers, "workers", "number of regions, or runs of a sweep, each pod runs in parallel (default: its number of CPUs)")
	f.addTuning(flags, defaultOfNewRun)
	flags.StringVar(&f.grace, "grace", "", "time `T` allowed for the final checkpoint when a pod is asked to stop (default 30s)")
	f.keep.Most = control.MostKept
	f.addSchedule(flags)
	flags.Lookup("checkpoint-every").Usage = "wall time `T` between checkpoints; auto derives it from their cost and --mtbf (default 30s unless --checkpoint-every-sim is set)"
}

// Parse completes the options from the flags that were given.
func (f *RunFlags) Parse(flags *pflag.FlagSet) error {
	err := NotEmpty(flags, append(setting.Names(), "name", "out", "data", "from", "archive", "view", "paging-dir")...)
	duration := func(name, text, also string, least sim.Duration) sim.Duration {
		if err != nil || !flags.Changed(name) {
			return 0
		}
		d, bad := sim.ParseDuration(text)
		switch {
		case bad != nil:
			err = usage.Errorf("--%s: %w%s", name, bad, also)
		case d < least:
			err = usage.Errorf("--%s: %v is too short: use at least %v", name, d, least)
		case d == 0:
			err = usage.Errorf("--%s: must be greater than 0", name)
		}
		return d
	}
	p := &f.Checkpoints
	if p.Auto, p.Never = f.every == "auto", f.every == "none"; !p.Auto && !p.Never {
		p.Every = time.Duration(duration("checkpoint-every", f.every, ", or auto or none", sim.Millisecond))
	}
	p.EverySim = duration("checkpoint-every-sim", f.everySim, "", 0)
	p.MTBF = time.Duration(duration("mtbf", f.mtbf, "", sim.Millisecond))
	p.Grace = time.Duration(duration("grace", f.grace, "", sim.Millisecond))
	p.Keep, p.KeepEvery = f.keep.N, f.keepEvery.N
	f.Regions = f.regions.N
	f.Workers = f.workers.N
	f.Nodes = f.nodes.N
	f.Record = f.record.Text
	return err
}
