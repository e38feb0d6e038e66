package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"time"

	"github.com/gofrs/flock"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// runFlags are the flags of the run command as they were given.
type runFlags struct {
	file             string
	regions, workers count
	nodes            count
	seed, end, pace  string
	balance          balanceFlag
	set              []string
	dir              string
	record           *word
	format           *word
	quiet            bool
	profile          string
	// data is the folder of a run with checkpoints, fresh whether one that is there may be removed.
	data   string
	fresh  bool
	saving savingText
}

// paceUsage describes the flag of the pace.
const paceUsage = "run at most `X` simulated seconds per second: 1 is real time, none is unlimited (default: from the scenario)"

func (e *env) runCommand() *cobra.Command {
	f := &runFlags{regions: count{most: node.MaxRegions}, workers: count{most: node.MaxRegions}, nodes: count{most: mostChildren},
		format: newWord("FORMAT", "text", "json"), record: &word{allowed: record.Levels(), name: "LEVEL"}}
	cmd := &cobra.Command{
		Use:   "run FILE [flags]",
		Short: "Run a scenario",
		Long: `Runs the scenario in FILE, prints a summary and writes the results to a directory. FILE can also be the name
of a built-in scenario (see examples).

With --nodes, the run uses a temporary cluster of local processes. If one dies, it is restarted and the run
resumes from its last checkpoint. Results do not depend on --nodes, --regions or --workers.

Ctrl-C stops the run cleanly and keeps the output recorded so far; a second Ctrl-C quits immediately.

With --data, the run takes checkpoints and can be resumed after a stop or a crash (see resume).
Ctrl-C and SIGTERM then take a final checkpoint and exit with code 75.

Exit codes: 0 done, 1 the run failed, 2 bad usage or scenario, 74 checkpoint disk unresponsive,
75 stopped with a checkpoint, 130 interrupted.`,
		Args:              oneFile,
		ValidArgsFunction: scenarioFiles,
		RunE: e.begin(func(cmd *cobra.Command, args []string) error {
			f.file = e.locate(args[0])
			for _, name := range []string{"seed", "end", "pace", "out", "data"} {
				if flag := cmd.Flags().Lookup(name); flag.Changed && flag.Value.String() == "" {
					return usagef("--%s must not be empty: set a value or omit the flag", name)
				}
			}
			if err := f.checkSaving(cmd.Flags()); err != nil {
				return err
			}
			switch {
			case f.nodes.n > 0 && f.profile != "":
				return usagef("--cpuprofile profiles a single process and cannot be used with --nodes")
			case f.data != "":
				return e.runSaved(cmd.Context(), f, cmd.Flags())
			case f.nodes.n > 0:
				return e.runNodes(cmd.Context(), f, cmd.Flags())
			}
			return e.run(cmd.Context(), f)
		}),
	}
	flags := cmd.Flags()
	flags.Var(&f.regions, "regions", "number of regions (default: two per worker; 1 with a single worker or zero lookahead)")
	flags.Var(&f.workers, "workers", "number of regions to run in parallel (default: number of CPUs, at most one per region)")
	flags.Var(&f.nodes, "nodes", "number of node processes, which share the workers")
	f.balance.add(flags, "auto")
	f.addOverrides(flags)
	flags.StringVar(&f.dir, "out", "", "output directory `DIR`, created if missing; replaces the files of an earlier run and leaves others alone (default out/NAME for NAME.yaml)")
	flags.VarP(f.format, "output", "o", "summary format: text or json")
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	flags.Var(f.record, "record", "override the scenario's recording level: "+strings.Join(record.Levels(), ", "))
	flags.StringVar(&f.profile, "cpuprofile", "", "write a CPU profile of the run to `FILE`, for go tool pprof")
	flags.StringVar(&f.data, "data", "", "run directory `DIR` for checkpoints, created if missing; enables resume")
	flags.BoolVar(&f.fresh, "fresh", false, "delete the existing run in --data and start over")
	f.saving.add(flags)
	for name, complete := range map[string]cobra.CompletionFunc{"output": f.format.complete, "record": f.record.complete} {
		if err := cmd.RegisterFlagCompletionFunc(name, complete); err != nil {
			panic(err) // the flag is missing above
		}
	}
	return cmd
}

// addOverrides adds the flags that override values of the scenario.
func (f *runFlags) addOverrides(flags *pflag.FlagSet) {
	flags.StringVar(&f.seed, "seed", "", "random seed `S` (default: from the scenario)")
	flags.StringVar(&f.end, "end", "", "end time `T`, such as \"6 h\" (default: from the scenario)")
	flags.StringVar(&f.pace, "pace", "", paceUsage)
	flags.StringArrayVar(&f.set, "set", nil, "override a scenario value with `path=value`, such as params.radars=10 (repeatable; the last one wins)")
}

// overrides returns the options to load the scenario with.
func (f *runFlags) overrides(models []sim.Model) scenario.Options {
	return scenario.Options{Models: models, Set: f.set, Seed: f.seed, End: f.end, Pace: f.pace}
}

// stopWait is how long an interrupted run without checkpoints waits for its regions to reach one time.
const stopWait = 250 * time.Millisecond

// run is the run command: validate, open, run, close, tell.
func (e *env) run(ctx context.Context, f *runFlags) error {
	job, err := e.validate(ctx, f)
	if err != nil {
		return err
	}
	job.options.StopWait = stopWait
	return errors.Join(job.whole(ctx), job.unlock())
}

// whole is the run from the opening of its files to its summary.
func (j *job) whole(ctx context.Context) error {
	if err := j.open(); err != nil {
		return err
	}
	defer j.announceStop(ctx)()
	runErr := j.run(ctx)
	if errors.Is(runErr, errEarly) {
		return errors.Join(runErr, j.recorder.Discard(), j.closeProfile())
	}
	if err := errors.Join(runErr, j.close()); err != nil {
		return err
	}
	return j.tell()
}

// announceStop says at once that an interrupt was noticed, since a handler may take long to return.
// The function that it returns ends the watch.
func (j *job) announceStop(ctx context.Context) func() {
	said := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(said)
		if hung := (*hungError)(nil); errors.As(context.Cause(ctx), &hung) {
			return // that is told by who found it out
		}
		j.progress.say("stopping; press Ctrl-C again to quit")
	})
	return func() {
		if !stop() {
			<-said
		}
	}
}

// job is one run, wired up.
type job struct {
	// data is the run folder, empty without one.
	data string

	env      *env
	flags    *runFlags
	scenario *scenario.Scenario
	program  *sim.Program
	options  node.Options
	dir      string
	level    record.Level

	recorder *record.Recorder
	profile  *os.File
	progress *progress
	held     *flock.Flock

	// saved says that the run takes checkpoints; recording is the state of the recording that it goes on with.
	saved     bool
	recording []byte
	// before is for how long the run had gone on where it goes on, from the simulated time there.
	before time.Duration
	from   sim.Time

	wall    time.Duration
	outcome *node.Outcome
}

// validate checks everything that can be checked before anything is written or run.
func (e *env) validate(ctx context.Context, f *runFlags) (*job, error) {
	defer e.whileLoading(f.quiet)()
	s, err := e.load(ctx, f.file, f.overrides(e.models))
	if err != nil {
		return nil, err
	}
	return e.jobOf(f, s)
}

// jobOf is a run of a scenario, checked.
func (e *env) jobOf(f *runFlags, s *scenario.Scenario) (*job, error) {
	j, err := e.newJob(f, s)
	if err != nil {
		return nil, err
	}
	j.options.Regions, j.options.Workers = f.regions.n, f.workers.n // the nodes choose what is 0
	if f.nodes.n == 0 {
		j.options.Regions, j.options.Workers = regionsAndWorkers(f, s.Program.Limits.Lookahead)
	}
	if err := s.CheckRun(max(j.options.Regions, 1), max(j.options.Workers, 1)); err != nil {
		return nil, usageError{err}
	}
	if err := node.Check(s.Program, j.options); err != nil {
		return nil, usageError{err}
	}
	return j, nil
}

// newJob is a run of a scenario, with its folder and level of recording.
func (e *env) newJob(f *runFlags, s *scenario.Scenario) (j *job, err error) {
	j = &job{env: e, flags: f, scenario: s, program: s.Program, dir: f.dir, progress: e.jobProgress(f.quiet)}
	if f.record.text != "" {
		s.Record.Level = f.record.text
	}
	if j.level, err = record.ParseLevel(s.Record.Level); err != nil {
		return nil, usageError{err}
	}
	if j.options.Balance, err = loadbalance.ParsePolicy(f.balance.text); err != nil {
		return nil, usagef("the run's balance setting: %w; override it with --balance", err)
	}
	j.options.Pace, j.progress.pace = s.Pace, s.Pace
	if j.dir == "" {
		j.dir = filepath.Join("out", scenarioName(f.file))
	}
	return j, nil
}

// load is scenario.Load, which it leaves to itself when ctx is done.
func (e *env) load(ctx context.Context, file string, o scenario.Options) (*scenario.Scenario, error) {
	return inBackground(ctx, file, func() (*scenario.Scenario, error) { return scenario.Load(file, o) })
}

// inBackground sets a model up by setUp, which it leaves to itself when ctx is done: a model's setup may take
// any time, and nobody else waits for it.
func inBackground[T any](ctx context.Context, file string, setUp func() (T, error)) (T, error) {
	type made struct {
		value T
		err   error
	}
	var none T
	done := make(chan made, 1)
	go func() {
		defer close(done)
		v, err := setUp()
		done <- made{v, err}
	}()
	select {
	case <-ctx.Done():
		return none, errEarly
	case m, ok := <-done:
		switch {
		case ctx.Err() != nil:
			return none, errEarly
		case !ok:
			return none, usagef("%s: the model's setup exited its goroutine (runtime.Goexit): this is a bug in the model", file)
		}
		return m.value, m.err
	}
}

// regionsAndWorkers fills in the defaults.
func regionsAndWorkers(f *runFlags, lookahead sim.Duration) (regions, workers int) {
	regions, workers = f.regions.n, f.workers.n
	if workers == 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	switch {
	case regions > 0:
	case lookahead == 0 || workers == 1:
		regions = 1
	default:
		// Twice, so that a worker has another region to go on with where one must wait.
		regions = min(2*workers, node.MaxRegions)
	}
	return regions, min(workers, regions)
}

// scenarioName is the name of a scenario file without folder and ending.
func scenarioName(file string) string {
	name := filepath.Base(file)
	if trimmed := strings.TrimSuffix(name, filepath.Ext(name)); trimmed != "" {
		return trimmed
	}
	return name
}

// canOpen locks the output folder and tries what else open needs.
func (j *job) canOpen() error {
	if name := j.flags.profile; name != "" {
		f, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o666)
		if err != nil {
			return usagef("--cpuprofile: %w", err)
		}
		if err := f.Close(); err != nil {
			return usagef("--cpuprofile: %w", err)
		}
	}
	if j.level >= record.Summary || j.hasOld() {
		return j.lock()
	}
	return nil
}

// open makes the output folder and opens the files; what fails here leaves nothing half done.
func (j *job) open() (err error) {
	o := j.recordOptions()
	if name := j.flags.profile; name != "" {
		// Emptied when the run begins: it may be that of another run in this folder.
		if j.profile, err = os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o666); err != nil {
			return usagef("--cpuprofile: %w", err)
		}
	}
	if j.level >= record.Summary || j.hasOld() {
		if err := j.lock(); err != nil {
			return errors.Join(err, j.closeProfile())
		}
	}
	if j.recording != nil {
		j.recorder, err = record.Resume(j.program, o, j.recording)
	} else {
		j.recorder, err = record.New(j.program, o)
	}
	if err != nil {
		return errors.Join(err, j.closeProfile())
	}
	if err := removeRun(j.dir); err != nil {
		return errors.Join(err, j.abandon(), j.closeProfile())
	}
	j.options.Trace = j.level == record.Raw
	if j.options.Trace || len(j.program.Series) > 0 {
		j.options.Sink = j.recorder
	}
	if j.level >= record.Summary && j.scenario.Record.Report {
		j.options.Bins = summary.PageBins
	}
	if !j.flags.quiet {
		j.options.Progress = j.progress.show
	}
	return nil
}

func (j *job) recordOptions() record.Options {
	formats := j.scenario.Record.Formats
	return record.Options{
		Level: j.level, Dir: j.dir, Resumable: j.saved, Rebin: j.saved,
		CSV: slices.Contains(formats, "csv"), Parquet: slices.Contains(formats, "parquet"),
	}
}

// abandon ends a recording to which nothing was added.
func (j *job) abandon() error {
	if j.recording != nil {
		return j.recorder.Close()
	}
	return j.recorder.Finish(0)
}

// hasOld tells whether a run has ended in the folder.
func (j *job) hasOld() bool {
	info, err := os.Stat(filepath.Join(j.dir, summary.File))
	return err == nil && info.Mode().IsRegular()
}

// run runs the simulation.
func (j *job) run(ctx context.Context) error {
	if j.profile != nil {
		if err := errors.Join(truncate(j.profile), pprof.StartCPUProfile(j.profile)); err != nil {
			return fmt.Errorf("--cpuprofile: %w", err)
		}
		defer pprof.StopCPUProfile()
	}
	defer j.progress.whileSettingUp()()
	start := time.Now()
	out, err := node.Run(ctx, j.program, j.options)
	j.wall = j.before + time.Since(start)
	j.outcome = out
	if out == nil && err != nil && ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		return errEarly
	}
	return err
}

// close ends what open began, in the opposite order.
func (j *job) close() error {
	j.progress.close()
	reached := sim.Time(0)
	if j.outcome != nil {
		reached = j.outcome.End
	}
	return errors.Join(j.recorder.Finish(reached), j.closeProfile())
}

// truncate empties a file; a device such as /dev/null has nothing to empty.
func truncate(f *os.File) error {
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		return err
	}
	return f.Truncate(0)
}

func (j *job) closeProfile() error {
	if j.profile == nil {
		return nil
	}
	return j.profile.Close()
}

// summarise makes the model's results, and writes the page and the summary.
func (j *job) summarise() (*summary.Summary, error) {
	return summary.Run{
		Scenario: j.scenario, Name: j.flags.file, Dir: j.dir, Level: j.level, Regions: j.options.Regions,
		Workers: j.options.Workers, Recorder: j.recorder, Outcome: j.outcome, Wall: j.wall, From: j.from,
		ShowBalance: j.flags.balance.text != "",
	}.Write()
}

// tell completes the folder and prints the summary.
func (j *job) tell() error {
	s, err := j.summarise()
	if err != nil {
		return err
	}
	if err := s.Print(j.env.stdout, j.flags.format.text); err != nil {
		return err
	}
	if s.Interrupted {
		return errInterrupted
	}
	return nil
}
