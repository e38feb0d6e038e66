package command

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

func (e *Env) runCommand() *cobra.Command {
	f := e.NewRunFlags()
	cmd := &cobra.Command{
		Use:   "run FILE [flags]",
		Short: "Run a scenario",
		Long: `Runs the scenario in FILE, prints a summary and writes the results to a directory. FILE can also be the name
of a built-in scenario (see examples), or an output directory, whose as-run.yaml repeats its run.

With --nodes, the run uses a temporary cluster of local processes. If one dies, it is restarted and the run
resumes from its last checkpoint. Results do not depend on --nodes, --regions or --workers.

With --view, you can watch and control the run in a browser, or control it with the commands pause, step, goto,
break and continue.

With --hla, the run is the RTI of an HLA 4 federation and one of its federates (see fom and rti). With --dis, a
paced run exchanges entities with DIS simulators. Both kinds of run can be replayed without the other simulators.

Ctrl-C stops the run cleanly and keeps the output recorded so far; a second Ctrl-C quits immediately.

With --data, the run takes checkpoints and can be resumed after a stop or a crash (see resume).
Ctrl-C and SIGTERM then take a final checkpoint and exit with code 75. With --resume, the same command
starts the run or continues it, which suits Kubernetes, systemd and shell loops.

Exit codes: 0 done, 1 the run failed, 2 bad usage or scenario, 74 disk or store unresponsive,
75 stopped with a checkpoint, 130 interrupted.`,
		Args:              OneFile,
		ValidArgsFunction: ScenarioFiles,
	}
	flags := cmd.Flags()
	flags.Var(&f.regions, "regions", "number of regions (default: chosen from the events per lookahead, at most four per worker)")
	flags.Var(&f.workers, "workers", "number of regions to run in parallel (default: number of CPUs, at most one per region)")
	flags.Var(&f.nodes, "nodes", "number of node processes, which share the workers")
	f.addTuning(flags, defaultOfNewRun)
	f.AddOverrides(flags)
	flags.StringVar(&f.Out, "out", "", "output directory `DIR`, created if missing; replaces the files of an earlier run and leaves others alone (default out/NAME for NAME.yaml)")
	format := FormatFlag(cmd)
	f.addRecord(cmd)
	AddRecordShorthands(flags)
	flags.StringVar(&f.Profile, "cpuprofile", "", "write a CPU profile of the whole run to `FILE`, and each node's profile to FILE.NAME, for go tool pprof")
	flags.IntVar(&f.Scaling, "scaling", 0, "measure the work and critical path on one worker, and compute the time on up to `N` cores")
	flags.StringVar(&f.Data, "data", "", "run directory `DIR` for checkpoints, created if missing; enables resume")
	flags.BoolVar(&f.Fresh, "fresh", false, "delete the existing run in --data and start over")
	flags.BoolVar(&f.Resume, "resume", false, "continue this run if --data or --archive contains it, and start it otherwise")
	f.addLocal(flags)
	e.addProgressJSON(cmd)
	e.AddSummaryFlags(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		f.File = e.Locate(args[0])
		if err := cmp.Or(f.Parse(flags), f.checkData(flags)); err != nil {
			return err
		}
		e.noteLists(f.Set)
		out := cmp.Or(f.Out, filepath.Join("out", session.ScenarioName(f.File)))
		if err := e.BeginRepeat(f, nil, out, false); err != nil {
			return err
		}
		return e.run(cmd.Context(), f, format.Text)
	})
	return cmd
}

// AddRecordShorthands adds the flags that stand for a --set of a key in the section record.
func AddRecordShorthands(flags *pflag.FlagSet) {
	flags.Func("tracks", "write tracks in these comma-separated `FORMATS`: play (for the view command), geojson, czml, kml",
		func(formats string) error { return flags.Set("set", "record.tracks=["+formats+"]") })
	flags.BoolFunc("profile", "list the wall time by kind and event, and for platforms by part and rule",
		func(on string) error { return flags.Set("set", "record.profile="+on) })
	addAgentShorthands(flags)
}

// addAgentShorthands adds the flags for record.agents and record.agent_sample.
func addAgentShorthands(flags *pflag.FlagSet) {
	flags.Func("agents", "write the agents of swarms and grids, and fields, to Parquet at this simulated `INTERVAL` and at the end; end writes only the final ones",
		func(every string) error { return flags.Set("set", "record.agents="+every) })
	flags.Func("agent-sample", "write only this `SHARE` of the agents, such as 1%, and the same ones at all times",
		func(share string) error { return flags.Set("set", "record.agent_sample="+share) })
}

// checkData returns an error for a flag that has no effect without --data.
func (f *RunFlags) checkData(flags *pflag.FlagSet) error {
	names := []string{"keep", "keep-every", "archive", "grace", "fresh", "resume"}
	why := ": with --nodes alone, checkpoints are temporary"
	if f.Nodes == 0 {
		names = append([]string{"checkpoint-every", "checkpoint-every-sim", "mtbf"}, names...)
		why = ""
	}
	if i := slices.IndexFunc(names, flags.Changed); i >= 0 && f.Data == "" {
		return usage.Errorf("%w needs %w, the directory for checkpoints%s",
			diagnosis.Flag("--"+names[i]), diagnosis.Flag("--data"), why)
	}
	return nil
}

// run starts or resumes a run on this machine, with its view if it has one.
func (e *Env) run(ctx context.Context, f *RunFlags, format string) (err error) {
	limits.CollectEarly(ctx)
	go version.Build() // as-run.yaml names the build, and hashing the executable need not delay the setup
	p := e.NewProgress(f.quiet)
	resumes := f.File == "" || f.Resume
	if f.view == "" && slices.ContainsFunc(f.Participants, func(t participant.Terms) bool { return !resumes || !t.Release || t.Silence == 0 }) {
		return usage.Errorf("--participant needs --view, the address at which participants join%s",
			map[bool]string{true: "; to continue without one, use --participant NAME,silence=1ms,lost=release"}[resumes])
	}
	if f.view == "" {
		return e.follow(ctx, f, p, format)
	}
	v, closeView, err := e.openView(f.view, p.Say)
	if err != nil {
		return err
	}
	defer closeView()
	f.View = v
	err = e.follow(ctx, f, p, format)
	if !f.View.Shows() {
		return err
	}
	code := e.exit(err) // print the run's error before waiting
	e.linger(ctx, f.View, p.Say)
	if err == nil {
		return nil
	}
	return Printed(err, code)
}

// follow executes a run, shows its progress and prints its summary.
func (e *Env) follow(ctx context.Context, f *RunFlags, p *progress, format string) error {
	f.Notify, f.Warn = p.Say, e.warnWith(p.Say)
	live, err := e.openLiveFor(f)
	if err != nil {
		return err
	}
	defer live.close()
	e.refuseIfStrict(&f.Options)
	f.Internal.Resident = e.life.resident
	endSetUp := p.whileSettingUp()
	running, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	run := session.Start(running, f.Options)
	awaitEnd := live.start(ctx, run, f, fail)
	var endAnnouncing func()
	untilEnd := context.WithoutCancel(ctx)
	// Follow fails only if its context is done, which untilEnd never is.
	_ = run.Follow(untilEnd, func(now session.Progress) {
		// Until the scenario is loaded, an interrupt ends the command immediately.
		if now.End > 0 && endAnnouncing == nil {
			endAnnouncing = announceStop(ctx, p)
		}
		p.update("", now)
	})
	if endAnnouncing != nil {
		endAnnouncing()
	}
	endSetUp()
	s, err := awaitEnd()
	if err == nil && format == "json" {
		e.warnOfRun(s, p.Say)
	}
	return e.printSummary(ctx, s, err, format, repeat.Results{Where: placeOf(s), MayBeStored: f.Resume})
}

// announceStop acknowledges an interrupt immediately, because a handler may take long to return.
func announceStop(ctx context.Context, p *progress) (end func()) {
	return wait.Beside(ctx, func(either context.Context) {
		<-either.Done()
		if ctx.Err() != nil {
			p.Say("stopping; press Ctrl-C again to quit")
		}
	})
}

// placeOf returns the directory that has the files of a run on this machine, or "". s may be nil.
func placeOf(s *summary.Summary) string {
	if s == nil || len(s.Outputs) == 0 {
		return ""
	}
	return filepath.Dir(s.Outputs[len(s.Outputs)-1])
}

// printSummary prints a run's summary, or returns err if the run failed.
func (e *Env) printSummary(ctx context.Context, s *summary.Summary, err error, format string, r repeat.Results) error {
	if err != nil {
		return err
	}
	if err := e.ToPrint(s, format).Print(e.Stdout, e.SummaryFormat(format)); err != nil {
		return err
	}
	if s.Interrupted {
		return ErrInterrupted
	}
	return e.EndRun(ctx, s, r)
}
