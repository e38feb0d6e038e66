package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// planFlags holds the flags of plan.
type planFlags struct {
	*RunFlags
	latency, sample time.Duration
}

// workerCount returns the number of workers on each node.
func (f planFlags) workerCount() int { return cmp.Or(f.Workers, limits.Processors()) }

const (
	// plannedNodes is the default of --nodes.
	plannedNodes = 64
	// longestPlanFlag bounds --latency and --sample.
	longestPlanFlag = 24 * sim.Hour
)

func (e *Env) planCommand() *cobra.Command {
	f := planFlags{RunFlags: e.NewRunFlags()}
	f.nodes.Most = node.MaxRegions
	cmd := &cobra.Command{
		Use:   "plan FILE [flags]",
		Short: "Estimate the time and memory of a run on 1, 2, 4, ... nodes",
		Long: `Runs the scenario in FILE for a few seconds, and prints its memory, its events per lookahead, and the time that the
whole run would take in one process and on 2, 4, ... nodes like this machine. It reports how much of the run it has
sampled and what it assumes about the rest. It writes no files. For a model that does not fit into one process on
this machine, or does not start within the sample, it estimates only the memory.

Exit codes: 0 done, 1 the model failed, 2 bad usage or scenario, 130 interrupted.`,
		Args:              OneFile,
		ValidArgsFunction: ScenarioFiles,
	}
	flags, format := cmd.Flags(), FormatFlag(cmd)
	latency := flags.String("latency", "200us", "round-trip time `T` between nodes, as reported by ping; 0s for nodes on one machine")
	sample := flags.String("sample", "5s", "wall time `T` for which to run the scenario, excluding its setup")
	flags.Var(&f.nodes, "nodes", fmt.Sprintf("largest number of nodes to consider (default %d)", plannedNodes))
	flags.Var(&f.workers, "workers", "number of workers on each node (default: number of CPUs on this machine)")
	flags.Var(&f.regions, "regions", "number of regions (default: as in run)")
	f.AddOverrides(flags)
	f.addRecord(cmd)
	sync := setting.Named(setting.Sync)
	sync.Default = "whichever is faster in each layout"
	f.addSetting(flags, sync)
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		f.File = e.Locate(args[0])
		err := cmp.Or(f.Parse(flags), parseWall("latency", *latency, 0, &f.latency), parseWall("sample", *sample, sim.Millisecond, &f.sample))
		if err != nil {
			return err
		}
		p, err := e.plan(cmd.Context(), f)
		if err != nil {
			return err
		}
		e.adviseOnLookahead(cmd.Context(), f, p)
		if err := cmd.Context().Err(); err != nil {
			return err
		}
		if format.Text == "json" {
			return e.PrintJSON(p)
		}
		e.Warn(p.Warnings)
		return p.print(e.Stdout)
	})
	return cmd
}

// parseWall reads the value of a flag that is a wall time.
func parseWall(name, text string, least sim.Duration, to *time.Duration) error {
	d, err := sim.ParseDuration(text)
	switch {
	case err != nil:
		return usage.Errorf("--%s: %w", name, err)
	case d < least || d > longestPlanFlag:
		return usage.Errorf("--%s: %v is out of range: use from %v to %v", name, d, least, longestPlanFlag)
	}
	*to = time.Duration(d)
	return nil
}

// sampledRun is all that plan has measured.
type sampledRun struct {
	plan    *session.Plan
	sample  *forecast.Sample
	layouts []forecast.Layout
	memory  forecast.Memory
	setup   time.Duration
	// busyNote is empty unless other programs have slowed the sample.
	busyNote string
	// trial is nil if the engine's own costs could not be measured.
	trial *forecast.Trial
	// speculation is nil unless speculating regions have had a trial too.
	speculation *forecast.Trial
	// sweep describes the sweep of which this is one run, if any.
	sweep string
	// tooLarge says why there is no sample, if the model is too large for this process or the time.
	tooLarge error
	// outline is what setup has shown of the model's size.
	outline outline
	// resident is the size of the process before setup. Its peak may be inherited from a large parent.
	resident uint64
	// unstarted is nil unless a sample has ended in its first instant, having taken grown bytes.
	unstarted *forecast.Unstarted
	grown     uint64
	// live is the heap after the sample, without garbage. It is 0 unless paging saves memory.
	live uint64
}

func (e *Env) plan(ctx context.Context, f planFlags) (*planJSON, error) {
	progress := e.NewProgress(f.quiet)
	endSetUp := progress.whileSettingUp()
	r := &sampledRun{memory: forecast.Memory{Empty: uint64(summary.PeakRSS())}}
	sampler, err := r.setUp(ctx, f.Options)
	endSetUp()
	if err != nil {
		return nil, err
	}
	most, workers := cmp.Or(f.Nodes, plannedNodes), f.workerCount()
	r.layouts = layoutsOf(r.plan, most, workers)
	if r.tooLarge != nil {
		return r.describeMemory(f.latency, footprint.Free()), nil
	}
	if !f.quiet {
		line := fmt.Sprintf("sampling for about %v", f.sample)
		cancel := afterDelay(firstLine, func() { progress.Say(line) })
		defer cancel()
	}
	room, guard := footprint.Free(), footprint.NewGuard()
	mark := cputime.Now()
	r.sample, err = sampler.Run(ctx, f.sample)
	r.busyNote = forecast.BusyNote(cputime.Since(mark))
	if r.noteUnstarted(err, guard.Grown()) {
		return r.describeMemory(f.latency, room), nil
	} else if errors.Is(err, node.ErrSampleTooShort) {
		return nil, usage.Errorf("%s: %w after %v, so the rest cannot be estimated: use a longer --sample", f.File, err, 2*f.sample)
	} else if err != nil {
		return nil, err
	}
	if r.plan.Level < record.Statistical {
		for i := range r.sample.Periods {
			r.sample.Periods[i].Rows = 0 // no file has them
		}
	}
	peak := uint64(summary.PeakRSS())
	r.memory.Peak = peak - min(r.sample.ImageBytes, peak)
	r.noteLiveHeap()
	process := r.chooseRegions()
	for _, l := range r.layouts {
		if err := sampler.Divide(ctx, l); err != nil {
			return nil, err
		}
	}
	if r.trial, err = r.try(ctx, sampler, process, lbts.Conservative, f.sample); err != nil {
		return nil, err
	}
	costs := choice.Usual(f.latency)
	if r.trial != nil {
		costs = r.sample.Measured(costs, r.trial)
	}
	if l, ok := r.speculating(process, costs); ok {
		if err := sampler.Divide(ctx, l); err != nil {
			return nil, err
		}
		if r.speculation, err = r.try(ctx, sampler, l, lbts.Speculative, f.sample); err != nil {
			return nil, err
		}
	}
	return r.describe(costs), nil
}

// chooseRegions gives the largest layout of one process the conservative regions that a run would
// choose for the sampled work, unless that is one region. It returns that layout.
func (r *sampledRun) chooseRegions() forecast.Layout {
	if len(r.layouts) == 1 || r.layouts[1].Nodes > 1 {
		return r.layouts[0]
	}
	l, work := &r.layouts[1], r.sample.Work()
	work.Searches = choice.Searches(r.plan.Program)
	chooses := r.plan.Spec.Regions == 0 && r.plan.Spec.Sync != lbts.Speculative.String()
	chooser := choice.Chooser{Costs: choice.Usual(0), Workers: l.Workers, MostRegions: l.Regions}
	if best := chooser.BestRegions(work, l.Regions); chooses && best > 1 {
		l.Regions = best
	}
	return *l
}

// try makes a trial, if the layout has several regions.
func (r *sampledRun) try(
	ctx context.Context, s *node.Sampler, l forecast.Layout, sync lbts.Sync, sample time.Duration,
) (*forecast.Trial, error) {
	if l.Regions == 1 {
		return nil, nil
	}
	options, err := r.options(parallel.NewLedger(l.Workers))
	if err != nil {
		return nil, err
	}
	options.Sync = sync
	// Several regions may be far slower than one, and a small run should be planned quickly.
	trial := s.Try(ctx, l, options, min(sample/4, 2*time.Second+r.sample.Work().Busy))
	return trial, ctx.Err()
}

// options returns the options of a sample or a trial, with a recorder that writes no files.
// Only a trial has a ledger.
func (r *sampledRun) options(ledger *parallel.Ledger) (node.Options, error) {
	p := r.plan.Program
	o := node.Options{Trace: r.plan.Traces(), Tracks: p.Tracks, Ledger: ledger}
	if !o.Trace && o.Tracks == nil && len(p.Series) == 0 {
		return o, nil
	}
	simulation, err := host.New(p)
	if err != nil {
		return o, err
	}
	simulation.Recorder.SetTeam(parallel.Team{Workers: 1, Ledger: ledger})
	o.Sink = simulation.Sink
	o.Reducer = simulation.Recorder
	return o, nil
}

// setUp loads the scenario, or the first point of its sweep. It returns no sampler if it sets
// tooLarge.
func (r *sampledRun) setUp(ctx context.Context, o session.Options) (_ *node.Sampler, err error) {
	if session.IsSweep(ctx, o) {
		s, err := loadSweepOf(ctx, o)
		if err != nil {
			return nil, err
		}
		r.sweep = "This is one run of a sweep"
		if len(s.Template.Factors) > 0 {
			o.Set = slices.Concat(o.Set, s.Describe(0))
			r.sweep += ", at " + strings.Join(s.Describe(0), ", ")
		}
	}
	mark, empty := cputime.Now(), limits.Resident(os.Getpid())
	if r.plan, err = session.LoadOutline(ctx, o); err != nil {
		return nil, err
	}
	if err := r.plan.Check(); err != nil {
		return nil, err
	}
	_, r.setup = cputime.Since(mark)
	r.memory.Undivided = undividedBytes(r.plan.Program)
	r.outline, r.resident = outlineOf(r.plan.Program), uint64(empty)
	if r.tooLarge = footprint.Check(footprint.Rest(r.plan.Program)); r.tooLarge != nil {
		return nil, nil
	}
	if r.plan.Program.IsPartial() {
		r.plan = nil
		debug.FreeOSMemory() // the outline must not count in the peak
		mark = cputime.Now()
		if r.plan, err = session.Load(ctx, o); err != nil {
			return nil, err
		}
	}
	options, err := r.options(nil)
	if err != nil {
		return nil, err
	}
	sampler, err := node.NewSampler(ctx, r.plan.Program, options)
	_, r.setup = cputime.Since(mark)
	return sampler, err
}

// layoutsOf returns one worker, one process, and 2, 4, ... nodes up to the most.
func layoutsOf(p *session.Plan, most, workers int) []forecast.Layout {
	layouts := []forecast.Layout{{Nodes: 1, Workers: 1, Regions: p.Regions(1)}}
	if p.Program.NeedsOneRegion() {
		return layouts
	}
	if regions := p.Regions(workers); min(workers, regions) > 1 {
		layouts = append(layouts, forecast.Layout{Nodes: 1, Workers: min(workers, regions), Regions: regions})
	}
	most = min(most, cmp.Or(p.Spec.Regions, most))
	for nodes := 1; nodes < most; {
		nodes = min(2*nodes, most)
		regions := cmp.Or(p.Spec.Regions, p.RegionsOn(nodes, workers))
		layouts = append(layouts, forecast.Layout{Nodes: nodes, Workers: min(workers, (regions+nodes-1)/nodes), Regions: regions})
	}
	return layouts
}

// speculating returns the layout that one process has instead of l if it speculates, and whether
// that is worth a trial.
func (r *sampledRun) speculating(l forecast.Layout, costs choice.Costs) (forecast.Layout, bool) {
	p, t := r.plan, r.sample.Time(l, costs)
	isStuck := t.MostlyWaits() || t.Total() > r.sample.Time(r.layouts[0], costs).Total()
	if p.Spec.Regions == 0 {
		l.Regions = choice.SpeculativeRegions(p.Program, p.Regions(l.Workers), l.Workers)
	}
	sync, _ := lbts.ParseSync(p.Spec.Sync) // Plan.Check has accepted it
	return l, sync == lbts.Speculative || (sync == lbts.Auto && choice.MaySpeculate(p.Program) && isStuck)
}
