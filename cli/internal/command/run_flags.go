package command

import (
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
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
	balance                      balanceFlag
	sync                         syncFlag
	every, everySim, mtbf, grace string
	quiet                        bool
	// view is the address of the live view, or empty if there is none.
	view string
	live liveFlags
}

func (e *Env) NewRunFlags() *RunFlags {
	return &RunFlags{
		Options: session.Options{Models: e.Models, Program: e.Program, Disk: e.disk, HungAfter: e.hungAfter},
		regions: Count{Most: node.MaxRegions}, workers: Count{Most: node.MaxRegions}, nodes: Count{Most: supervisor.MaxNodes},
		keep: Count{Most: MaxKept}, keepEvery: Count{Most: MaxKept}, record: Word{allowed: record.Levels(), name: "LEVEL"},
	}
}

// AddOverrides adds the flags that override values of the scenario.
func (f *RunFlags) AddOverrides(flags *pflag.FlagSet) {
	f.addInputs(flags)
	flags.StringVar(&f.Pace, "pace", "", "run at most `X` simulated seconds per second: 1 is real time, none is unlimited (default: from the scenario)")
}

// addInputs adds the overrides that can change a result.
func (f *RunFlags) addInputs(flags *pflag.FlagSet) {
	flags.StringVar(&f.Seed, "seed", "", "random seed `S` (default: from the scenario)")
	flags.StringVar(&f.End, "end", "", "end time `T`, such as \"6 h\" (default: from the scenario)")
	flags.StringArrayVar(&f.Set, "set", nil, "override a scenario value with `path=value`, such as params.radars=10 (repeatable; the last one wins)")
	addInputsFlag(flags)
}

func (f *RunFlags) addRecord(cmd *cobra.Command, help string) {
	f.record.Add(cmd, "record", "", help+": "+strings.Join(record.Levels(), ", "))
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
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	f.addParticipants(flags)
	f.live.add(flags)
	f.addView(flags)
}

// AddForPods adds the flags for a run or sweep whose processes are pods.
func (f *RunFlags) AddForPods(cmd *cobra.Command) {
	flags := cmd.Flags()
	f.addRecord(cmd, "override the scenario's recording level")
	flags.Var(&f.regions, "regions", "number of regions (default: two per worker; 1 with zero lookahead or in a sweep)")
	flags.Var(&f.workers, "workers", "number of regions, or runs of a sweep, each pod runs in parallel (default: its number of CPUs)")
	f.balance.add(flags, "auto")
	f.sync.add(flags, "auto")
	flags.StringVar(&f.grace, "grace", "", "time `T` allowed for the final checkpoint when a pod is told to end (default 30s)")
	f.keep.Most = control.MostKept
	f.addSchedule(flags)
	flags.Lookup("checkpoint-every").Usage = "wall time `T` between checkpoints; auto derives it from their cost and --mtbf (default 30s unless --checkpoint-every-sim is set)"
}

// Parse completes the options from the flags that were given.
func (f *RunFlags) Parse(flags *pflag.FlagSet) error {
	err := NotEmpty(flags, "name", "seed", "end", "pace", "out", "data", "from", "archive", "view")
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
	f.Regions, f.Workers, f.Nodes, f.Record, f.Balance = f.regions.N, f.workers.N, f.nodes.N, f.record.Text, f.balance.text
	f.Sync = f.sync.text
	return err
}

// balanceFlag holds a valid load balancing policy as the user wrote it. It is empty if the flag was
// not given.
type balanceFlag struct{ text string }

func (b *balanceFlag) add(flags *pflag.FlagSet, byDefault string) {
	flags.Var(b, "balance", "when region borders move to even out the load: auto, off, or every=T in simulated time (default: "+byDefault+")")
}

func (b *balanceFlag) String() string { return b.text }
func (b *balanceFlag) Type() string   { return "WHEN" }

func (b *balanceFlag) Set(text string) error {
	if text == "" {
		return errors.New("expected auto, off or every=T, such as every=30s")
	}
	b.text = text
	_, err := loadbalance.ParsePolicy(text)
	return err
}

// syncFlag holds a valid synchronization. It is empty if the flag was not given.
type syncFlag struct{ text string }

func (s *syncFlag) add(flags *pflag.FlagSet, byDefault string) {
	flags.Var(s, "sync", "how regions keep in step: conservative ones wait, speculative ones run ahead and undo, and auto chooses (default: "+byDefault+")")
}

func (s *syncFlag) String() string { return s.text }
func (s *syncFlag) Type() string   { return "HOW" }

func (s *syncFlag) Set(text string) error {
	if _, err := lbts.ParseSync(text); err != nil || text == "" {
		return errors.New("expected auto, conservative or speculative")
	}
	s.text = text
	return nil
}
