package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cli/internal/repeat"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/rank"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// manyPoints is the number of points above which a sweep needs --yes.
const manyPoints = 100_000

// SweepFlags holds the flags that define a sweep, and those that control how it runs on this
// machine.
type SweepFlags struct {
	Spec                           sweep.Spec
	options                        sweep.Options
	Replications, workers, regions Count
	Yes, quiet, asRun              bool
	part, only, health, lostAfter  string
	runsCSV, view, grace           string
	format                         *Word
	pinned                         pinnedFork
	// mayContinue is set if the sweep uses the rows that its output has.
	mayContinue bool
}

func NewSweepFlags() *SweepFlags {
	return &SweepFlags{Replications: Count{Most: 1_000_000_000}, workers: Count{Most: node.MaxRegions}, regions: Count{Most: node.MaxRegions}}
}

// AddDesign adds the flags that turn any scenario into a sweep.
func (f *SweepFlags) AddDesign(flags *pflag.FlagSet) {
	flags.Var(&f.Replications, "replications", "number of runs at each point; replaces sweep.until, and is the most with sweep.choose (default: from the scenario, or 30)")
	flags.StringArrayVar(&f.Spec.Vary, "vary", nil, "vary a scenario value with `path=values`, such as params.radars=10,20,40 or params.load=0.5:0.9:0.1 (repeatable)")
	flags.BoolVar(&f.Yes, "yes", false, "allow more than 100,000 points")
}

func (f *SweepFlags) addSpec(flags *pflag.FlagSet) {
	f.AddDesign(flags)
	flags.StringVar(&f.Spec.Seed, "seed", "", "seed `S` of the sweep, from which the runs' seeds are derived (default: from the scenario)")
	flags.StringVar(&f.Spec.End, "end", "", "end time `T` of each run; with --from, from+T counts from the checkpoint (default: from the scenario)")
	flags.StringArrayVar(&f.Spec.Set, "set", nil, "override a scenario value with `path=value`, such as sweep.antithetic=true (repeatable)")
	addInputsFlag(flags)
	flags.StringVar(&f.Spec.From, "from", "", "start every run from the newest checkpoint in `DIR`, or from DIR@N or DIR@TIME")
}

func (f *SweepFlags) addMachine(cmd *cobra.Command) {
	cmd.Flags().Var(&f.workers, "workers", "number of parallel runs (default: number of CPUs divided by --regions)")
	cmd.Flags().Var(&f.regions, "regions", "number of regions and threads of each run, for large models (default 1)")
	f.format = FormatFlag(cmd)
}

// LoadSweep loads the sweep that a scenario file and the flags define.
func (e *Env) LoadSweep(cmd *cobra.Command, f *SweepFlags, file string) (*sweep.Sweep, error) {
	if err := NotEmpty(cmd.Flags(), "seed", "end", "from", "out"); err != nil {
		return nil, err
	}
	f.Spec.Name, f.Spec.Replications = e.Locate(file), f.Replications.N
	f.pinned.prepare(&f.Spec)
	s, err := f.loadUntilDone(cmd.Context(), e.Models)
	if err != nil {
		return nil, err
	}
	s.Program = e.Program
	if s.Template.Points > manyPoints && !f.Yes {
		return nil, usage.Errorf("the design has %s points and at least %s runs: check it with sweep plan, and add --yes to run it",
			summary.Group(uint64(s.Template.Points)), summary.Group(uint64(s.Template.Points*s.Fewest)))
	}
	refusal := e.WarnOfInput(s.Template.Warnings, s.Template.AcceptWarnings)
	if err := cmp.Or(refusal, f.checkNotOwn(s), f.pinned.check(s)); err != nil {
		return nil, err
	}
	return s, nil
}

// loadUntilDone is like sweep.Load, but returns as soon as ctx is done, although reading a file and
// a model's setup cannot be interrupted.
func (f *SweepFlags) loadUntilDone(ctx context.Context, models []sim.Model) (*sweep.Sweep, error) {
	var s *sweep.Sweep
	var err error
	load := func() {
		if f.mayContinue {
			s, err = sweep.LoadFor(ctx, f.Spec, models, f.out)
		} else {
			s, err = sweep.Load(ctx, f.Spec, models)
		}
	}
	if !wait.For(ctx, wait.Go(load)) {
		return nil, ctx.Err()
	}
	return s, err
}

func (e *Env) sweepCommand() *cobra.Command {
	f := NewSweepFlags()
	cmd := &cobra.Command{
		Use:   "sweep FILE [flags]",
		Short: "Run a scenario many times and estimate its outputs",
		Long: `Runs the scenario in FILE with many seeds and parameter values, as specified by its sweep section or by
--replications and --vary. Writes a table of all runs, means with confidence intervals, and a report.

Each run is stored when it ends. After Ctrl-C or a crash, the same command continues with the missing runs,
and long runs continue from their checkpoints.
After a rebuild of your own Go model it computes all runs anew, unless you add --resume; see also prune.
A sweep that is stopped, or ended by a failed run, writes its results so far and marks them as partial.
Results do not depend on --workers, --regions, --part or interruptions.

Exit codes: 0 done, 1 a run failed, 2 bad usage or scenario, 74 the storage of a part failed or a store is unresponsive,
75 interrupted and can be continued.`,
		Args:              OneFile,
		ValidArgsFunction: ScenarioFiles,
	}
	flags := cmd.Flags()
	f.addSpec(flags)
	f.addMachine(cmd)
	flags.StringVar(&f.options.Out, "out", "", "output directory or object store `WHERE` (default out/NAME-sweep for NAME.yaml)")
	flags.StringVar(&f.part, "part", "", "run as part `I/N`, counting from 0 or from 1; without --merge, it has a fixed share, and sweep merge combines the parts")
	flags.BoolVar(&f.options.Merge, "merge", false, "with --part: claim runs in an --out that all parts share, and merge them; /N may then be left out")
	flags.StringVar(&f.lostAfter, "lost-after", "", "with --merge: "+lostAfterUsage)
	flags.StringVar(&f.grace, "grace", "", "time `T` allowed for the checkpoints of runs after SIGTERM or Ctrl-C (default 15s)")
	flags.StringVar(&f.health, "health", "", "serve /healthz and /readyz for probes at `HOST:PORT`, over plain HTTP")
	flags.StringVar(&f.only, "only", "", "run only `POINT:REPLICATION`, in this process, and print its row")
	flags.StringVar(&f.view, "view", "", "with --only: open that run in the live view instead; --view=`HOST:PORT` chooses its address")
	flags.Lookup("view").NoOptDefVal = "127.0.0.1"
	flags.BoolVar(&f.options.Fresh, "fresh", false, "discard the runs stored in --out")
	AddResumeFlag(flags, &f.options.Resume, &f.options.ResumeBuild, "--out")
	f.AddRunsCSV(flags)
	f.pinned.add(flags)
	flags.BoolVar(&f.asRun, "repeat-as-run", false,
		"make the commands for repeating runs refer to as-run.yaml in --out; use it if the input files are temporary")
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	e.addProgressJSON(cmd)
	e.AddSummaryFlags(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		return e.sweepFile(cmd, f, args[0])
	})
	cmd.AddCommand(e.sweepPlan(), e.sweepMerge())
	return cmd
}

// sweepFile implements "sweep FILE".
func (e *Env) sweepFile(cmd *cobra.Command, f *SweepFlags, file string) (err error) {
	ctx, flags := cmd.Context(), cmd.Flags()
	if flags.Changed("view") && !flags.Changed("only") {
		return usage.Errorf("--view shows one run of a sweep: add --only POINT:REPLICATION, such as --only 0:17")
	}
	if flags.Changed("part") {
		e.life.markBatch()
		f.options.Part, err = sweep.ParsePart(f.part)
		if err == nil && !f.options.Merge && !strings.Contains(f.part, "/") {
			err = usage.Errorf("--part %q: expected I/N such as 2/8, or add --merge if all parts share --out", f.part)
		}
	} else if f.options.Merge {
		err = usage.Errorf("--merge needs --part I/N: a sweep without parts writes its results anyway")
	}
	err = cmp.Or(err, NotEmpty(flags, "health", "lost-after", "grace", "runs-csv", "view"))
	if err = cmp.Or(err, f.ParseLostAfter(), f.parseGrace(), f.CheckRunsCSV()); err != nil {
		return err
	}
	if ctx, err = e.life.beginPart(ctx, f, e.Notify); err != nil {
		return err
	}
	var loaded atomic.Bool
	if f.health != "" {
		probes, err := api.ServeProbes(f.health, func() error {
			if !loaded.Load() {
				return errors.New("the scenario is being loaded")
			}
			return nil
		}, nil)
		if err != nil {
			return usage.Wrap(err)
		}
		defer probes.Close()
		e.Notify(fmt.Sprintf("answering probes at http://%s", probes.Addr()))
	}
	f.Yes = f.Yes || flags.Changed("only")
	f.mayContinue = !f.options.Fresh
	s, err := e.LoadSweep(cmd, f, file)
	if f.options.Part.Of > 0 {
		err = e.checkClientOfPart(ctx, s, err)
	}
	if ctx.Err() == nil && f.options.Part.Of > 0 && errors.As(err, new(*sweep.StoreError)) {
		return &rank.Error{Err: err}
	}
	if err != nil {
		return stoppedOr(ctx, err, "before the first run")
	}
	loaded.Store(true)
	if f.asRun && !saved.HasResults(f.out(s)) { // Earlier results keep their own scenario.
		s.AsRun = strings.TrimRight(f.out(s), "/") + "/" + asrun.Scenario
	}
	if flags.Changed("only") {
		return e.sweepOnly(ctx, s, f)
	}
	if err := e.checkRepeatOfSweep(s, f); err != nil {
		return err
	}
	return e.runSweep(ctx, s, f, s.Run)
}

const lostAfterUsage = "take the runs of a part that has been silent for `D` (default 1m)"

// AddForPods adds the flags of a sweep whose parts are pods, which always merge.
func (f *SweepFlags) AddForPods(flags *pflag.FlagSet) {
	f.options.Merge = true
	flags.StringVar(&f.lostAfter, "lost-after", "", lostAfterUsage)
	flags.StringVar(&f.Spec.From, "from", "", "start every run of a sweep from the newest checkpoint of "+
		"`WHERE`, or from WHERE@N or WHERE@TIME: the name of a job, or what sweep --from takes")
}

// ParseLostAfter checks and applies --lost-after.
func (f *SweepFlags) ParseLostAfter() error {
	if f.lostAfter == "" {
		return nil
	}
	if !f.options.Merge {
		return usage.Errorf("--lost-after needs --part I/N and --merge: only such parts take runs from each other")
	}
	d, err := sim.ParseDuration(f.lostAfter)
	if err != nil || d < sim.Second {
		return usage.Errorf("--lost-after %q: expected a duration of at least 1s, such as 5m", f.lostAfter)
	}
	f.options.LostAfter = time.Duration(d)
	return nil
}

// parseGrace checks and applies --grace.
func (f *SweepFlags) parseGrace() error {
	if f.grace == "" {
		return nil
	}
	d, err := sim.ParseDuration(f.grace)
	if err != nil || d < sim.Millisecond {
		return usage.Errorf("--grace %q: expected a duration of at least 1ms, such as 30s", f.grace)
	}
	f.options.Grace = time.Duration(d)
	return nil
}

// stoppedOr converts any error that follows a signal into a session.StoppedError. A scheduler
// should then restart the command, and a real fault will recur.
func stoppedOr(ctx context.Context, err error, when string) error {
	if ctx.Err() == nil {
		return err
	}
	if !errors.Is(err, context.Canceled) {
		when += fmt.Sprintf(" (%v)", err)
	}
	stopped := &session.StoppedError{State: "stopped " + when, Command: "the same command"}
	return diagnosis.Repeat.As("resume with: " + stopped.Command).Wrap(stopped)
}

func (e *Env) sweepOnly(ctx context.Context, s *sweep.Sweep, f *SweepFlags) error {
	a, b, _ := strings.Cut(f.only, ":")
	point, badPoint := strconv.Atoi(a)
	replication, bad := strconv.Atoi(b)
	if cmp.Or(badPoint, bad) != nil || point < 0 || point >= s.Template.Points || replication < 0 {
		return usage.Errorf("--only %q: expected POINT:REPLICATION such as 0:17, with a point from 0 to %d", f.only, s.Template.Points-1)
	}
	o := sweep.Options{
		Out: f.out(s), Workers: f.workers.N, Regions: f.regions.N,
		Resume: f.options.Resume, ResumeBuild: f.options.ResumeBuild, Notify: e.Notify,
	}
	if f.options.Out == "" && filepath.Base(f.Spec.Name) == asrun.Scenario {
		o.Out = filepath.Dir(f.Spec.Name)
	}
	s, err := s.WithSeedsIn(ctx, o)
	if err != nil {
		return err
	}
	if err := s.Locate(ctx, point, o); err != nil {
		return err
	}
	e.beginRepeatOfSweep(s.Spec, "")
	if f.view != "" {
		return e.viewReplication(ctx, s, f, point, replication)
	}
	row := s.Replicate(ctx, point, replication, f.regions.N)
	if row.Refused {
		return usage.Errorf("%s", row.Error)
	}
	if row.Error != "" {
		return cmp.Or(ctx.Err(), errors.New(row.Error))
	}
	if err := e.PrintJSON(row); err != nil {
		return err
	}
	seed, _ := s.Seed(point, replication)
	return e.CheckStrict(e.tell(e.original.CompareRow(row, seed), s.Template.AcceptWarnings))
}

// out returns --out or its default.
func (f *SweepFlags) out(s *sweep.Sweep) string {
	return cmp.Or(f.options.Out, filepath.Join("out", session.ScenarioName(s.Spec.Name)+"-sweep"))
}

// runSweep runs or merges a sweep, shows its progress and prints its summary.
func (e *Env) runSweep(ctx context.Context, s *sweep.Sweep, f *SweepFlags, run func(context.Context, sweep.Options) (*sweep.Summary, error)) error {
	p, o := e.NewProgress(f.quiet), f.options
	o.Out = f.out(s)
	e.beginRepeatOfSweep(s.Spec, o.Out)
	var last sweep.Progress
	o.Brief = true
	o.Spares = e.life.spares
	if f.format.Text == "json" {
		o.JSON = afterProgress{p, e.Stdout}
	}
	hint := sync.OnceFunc(func() { p.Say(slowHint(s, last.Timing)) })
	o.Workers = f.workers.N
	o.Regions = f.regions.N
	o.Notify = e.notingWarnings(p.Say)
	o.Advise = p.advise
	o.Progress = func(now sweep.Progress) {
		last = now
		if now.Timing.Slow() && now.Timing.Finished > 0 && s.Timeout == 0 && !f.quiet {
			hint()
		}
		p.showSweep(s, now)
	}
	result, err := run(ctx, o)
	p.close()
	if result != nil {
		o.Out = cmp.Or(result.KeptIn, o.Out)
		err = cmp.Or(err, f.WriteRunsCSV(o.Out))
	} else {
		e.life.attempt.SetUnmerged()
	}
	runs := fmt.Sprintf("%s runs", summary.Group(uint64(last.Done)))
	if last.Reused > 0 && o.Merge && result != nil {
		runs += fmt.Sprintf(" (%s already stored, or from other parts)", summary.Group(uint64(last.Reused)))
	} else if last.Reused > 0 && !o.Merge {
		runs += fmt.Sprintf(" (%s already stored)", summary.Group(uint64(last.Reused)))
	}
	if result != nil && f.format.Text != "json" {
		shown := *result
		shown.Warnings = e.unrepeated(result.Warnings)
		printed := e.PrintSweep(&shown, f.format.Text)
		files := strings.Join(append(result.Files(), asrun.Scenario), ", ")
		if printed == nil {
			took := time.Since(p.made).Round(10 * time.Millisecond)
			printed = e.Printf("\n%s in %v; %s contains %s\n", runs, took, o.Out, files)
		}
		err = cmp.Or(err, printed, e.NameReport(o.Out))
	}
	switch {
	case err != nil && ctx.Err() != nil:
		return stoppedOr(ctx, err, "after "+runs)
	case errors.As(err, new(*sweep.Failure)):
		return fmt.Errorf("%w\nfinished runs are stored; to continue past failures, add %w",
			err, diagnosis.Set("sweep.on_error=skip"))
	case err != nil && o.Part.Of > 0 && (errors.As(err, new(*sweep.StoreError)) || (!usage.Is(err) && !errors.As(err, new(scenario.Problems)))):
		return &rank.Error{Err: err} // the storage failed; another pod may succeed
	case err != nil:
		return err
	case result == nil && f.format.Text == "json" && last.IsMerged:
		return nil // It has printed the summary that another part has written.
	case result == nil && f.format.Text == "json":
		return e.PrintJSON(map[string]any{"part": o.Part, "runs": last.Done, "reused": last.Reused, "failed": last.Failed})
	case result == nil && last.IsMerged:
		return e.Printf("part %v is done: %s, %d failed; the sweep is complete, and its results are in %s\n",
			o.Part, runs, last.Failed, archive.Shown(o.Out))
	case result == nil && o.Merge:
		return e.Printf("part %v is done: %s, %d failed; other parts have the remaining runs, and merge\n", o.Part, runs, last.Failed)
	case result == nil:
		return e.Printf("part %v is done: %s, %d failed; when all parts are done, use %s sweep merge %s\n",
			o.Part, runs, last.Failed, e.Program, usage.Quote(o.Out))
	case result.Failed == result.Runs:
		return errors.New("every run failed")
	}
	return e.EndSweep(ctx, result, repeat.Results{Where: o.Out, MayBeStored: last.Reused > 0})
}

// PrintSweep prints the summary of a sweep, for the value of --output.
func (e *Env) PrintSweep(s *sweep.Summary, output string) error {
	format := e.SummaryFormat(output)
	if format == summary.Short {
		if width, _, err := term.GetSize(int(e.stdoutFile.Fd())); err == nil && width > 0 {
			return sweep.PrintWithin(e.Stdout, s, format, width)
		}
	}
	return s.Print(e.Stdout, format)
}

// NameReport ends the summary of a sweep with the path of its report, which is in dir.
func (e *Env) NameReport(dir string) error {
	return e.Printf("report     %s\n", summary.OneLine(archive.Join(dir, summary.Page)))
}

// printFetchedSweep prints the summary of a cluster's sweep. dir has its files, unless it is empty.
func (e *Env) printFetchedSweep(s *sweep.Summary, format, dir string) error {
	if err := e.PrintSweep(s, format); err != nil || format == "json" || dir == "" {
		return err
	}
	return cmp.Or(e.Printf("\n"), e.NameReport(cmp.Or(s.KeptIn, dir)))
}

// afterProgress is a writer that erases the progress bar before each write.
type afterProgress struct {
	progress *progress
	to       io.Writer
}

func (w afterProgress) Write(data []byte) (int, error) {
	w.progress.close()
	return w.to.Write(data)
}

// slowHint explains how to investigate a slow run, and how to keep it from delaying the sweep.
func slowHint(s *sweep.Sweep, t sweep.Timing) string {
	return fmt.Sprintf("%v; repeat it with: %s\nto make such runs fail and continue past them, "+
		"add --set sweep.timeout=DURATION --set sweep.on_error=skip", t, s.Command(t.Point, t.Replication))
}

// showSweep displays a sweep's progress if an update is due.
func (p *progress) showSweep(s *sweep.Sweep, now sweep.Progress) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.quiet && p.due() {
		p.record = progressRecord{
			Done:   float64(now.Done) / float64(max(now.Done+now.Left, 1)),
			Events: now.Events, Runs: now.Done, Failed: now.Failed, Left: now.Left,
		}
		ran := float64(now.Done - now.Reused)
		p.draw(summary.OneLine(s.Status(now, timeLeft(ran/max(ran+float64(now.Left), 1), p.clock().Sub(p.made)))))
	}
}

func (e *Env) sweepMerge() *cobra.Command {
	f, complete := NewSweepFlags(), false
	cmd := &cobra.Command{
		Use:   "merge WHERE... [flags]",
		Short: "Combine the parts of a sweep",
		Long: `Combines the runs that sweep --part has stored in directories or object stores. The results are byte for byte those
of a single machine. If the requested precision needs more runs than the parts have completed, merge performs them.`,
	}
	f.addMachine(cmd)
	cmd.Flags().StringVar(&f.options.Out, "out", "", "output directory or object store `WHERE` (default: the source if there is only one, else out/NAME-sweep)")
	cmd.Flags().BoolVar(&complete, "complete", false, "also perform the remaining runs of unfinished parts on this machine")
	cmd.Flags().BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	e.AddSummaryFlags(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		parts, err := sweep.FindParts(cmd.Context(), args, e.Models)
		if err != nil {
			return stoppedOr(cmd.Context(), err, "before the merge")
		}
		defer parts.Close()
		if parts.HaveClaimed && len(parts.Unfinished) > 0 && !complete {
			return usage.Errorf("the parts are unfinished, and status tells why: start any of them again, " +
				"or add --complete to run the rest here")
		}
		if old := parts.Outdated; len(old) > 0 && !complete {
			return usage.Errorf("%d of %d parts, such as %v, ran with a different scenario, input file, seed, sweep setting "+
				"or default of the model than the part that started last: run all parts with the same ones, or add "+
				"--complete to finish the sweep of that last part here", len(old), old[0].Of, old[0])
		}
		if old := parts.Replaced; len(old) > 0 && !complete {
			return usage.Errorf("%d of %d parts, such as %v, are unfinished: the program that finished them has "+
				"been replaced in other parts, and its model may differ; run them again, or add --complete to "+
				"run the rest here", len(old), old[0].Of, old[0])
		}
		if left := parts.Unfinished; len(left) > 0 && !complete {
			return usage.Errorf("%d of %d parts are missing or unfinished, such as %v: run them and list their directories, or add --complete to run the rest here", len(left), left[0].Of, left[0])
		}
		parts.Sweep.Program = e.Program
		if len(args) == 1 {
			f.options.Out = cmp.Or(f.options.Out, args[0])
		}
		return e.runSweep(cmd.Context(), parts.Sweep, f, parts.Merge)
	})
	return cmd
}

func (e *Env) sweepPlan() *cobra.Command {
	const patience, shown = 5 * time.Second, 10
	f := NewSweepFlags()
	cmd := &cobra.Command{
		Use:   "plan FILE [flags]",
		Short: "Show the points, runs, time and memory of a sweep",
		Long: `Checks a sweep and shows the resources that it will need, without starting it or writing anything. Time and memory
are estimated from trials of up to three points, of at most 5 s each.`,
		Args:              OneFile,
		ValidArgsFunction: ScenarioFiles,
	}
	f.addSpec(cmd.Flags())
	f.addMachine(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		f.Yes = true
		s, err := e.LoadSweep(cmd, f, args[0])
		if err != nil {
			return err
		}
		o := sweep.Options{Workers: f.workers.N, Regions: f.regions.N, Notify: e.Notify}
		p, err := s.Plan(cmd.Context(), o, patience)
		if err != nil {
			return err
		}
		if f.format.Text == "json" {
			return e.PrintJSON(p)
		}
		rows := planRows(s, p)
		for i := 0; i < min(p.Points, shown) && len(s.Describe(i)) > 0; i++ {
			values := strings.Join(s.Describe(i), ", ")
			if name, _ := s.Template.PointName(i); name != "" {
				values = name + ": " + values
			}
			rows = append(rows, []string{fmt.Sprint("point ", i), values})
		}
		return e.Table(rows)
	})
	return cmd
}

func planRows(s *sweep.Sweep, p *sweep.Plan) [][]string {
	runs := summary.Group(uint64(p.Runs))
	took := roughly(p.Time)
	about := "about "
	memory := "unknown"
	if p.Round > 0 {
		runs += fmt.Sprintf(" to %s; precision is checked after %d runs per point, then in rounds of %d",
			summary.Group(uint64(p.MostRuns)), s.Fewest, p.Round)
		took += " to " + roughly(p.MostTime)
	} else if s.Choose != nil {
		runs += fmt.Sprintf(" to %s; a choice ends when one alternative is left", summary.Group(uint64(p.MostRuns)))
		took += " to " + roughly(p.MostTime)
	} else if s.Fit != nil {
		runs += fmt.Sprintf(" to %s; a fit ends when its searches have converged", summary.Group(uint64(p.MostRuns)))
		took += " to " + roughly(p.MostTime)
	}
	if p.AtLeast {
		about = "at least "
	}
	if p.Memory > 0 {
		memory = about + bytesize.Format(uint64(p.Memory))
	}
	return [][]string{
		{"points", fmt.Sprintf("%s (%s)", summary.Group(uint64(p.Points)), p.Design)}, {"runs", runs}, {"one run", about + roughly(p.RunTime)},
		{"time", about + took + " on " + wording.Counted(p.Workers, "worker")}, {"memory", memory},
	}
}

// roughly formats seconds with three significant digits, in a suitable unit.
func roughly(seconds float64) string {
	for i, unit := range []float64{86400, 3600, 60, 1} {
		if seconds >= unit {
			return fmt.Sprintf("%.3g %s", seconds/unit, []string{"d", "h", "min", "s"}[i])
		}
	}
	return fmt.Sprintf("%.3g ms", 1000*seconds)
}
