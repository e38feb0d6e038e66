package cli

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// nodesRun is a run that node processes on this machine carry out: they form a cluster on loopback and end with it.
type nodesRun struct {
	*job
	submission api.Submission
	// planned is the end of the run.
	planned sim.Time
	// args are further arguments of the nodes.
	args []string
	// halt ends the job when the run is interrupted. An error ends the run at once, nil when the job has ended.
	halt func(ctx context.Context, p *pack, id string) error
	// look looks for new checkpoints, again and again beside the job; nil is nothing.
	look func(ctx context.Context)
	// trouble is what was told last of checkpoints that cannot be stored; empty when one has reached the run's folder since,
	// one after afterwards.
	trouble    string
	afterwards uint64
	// complete is called when the run has reached its end and all its files are there; nil is nothing.
	complete func(reached sim.Time, s *summary.Summary) error
	// salvager keeps the rows of a run that fails; nil if it has none or can be resumed.
	salvager *record.Salvager
}

// runNodes is the run command with --nodes and without a folder for checkpoints.
func (e *env) runNodes(ctx context.Context, f *runFlags, flags *pflag.FlagSet) error {
	checkpoints, err := f.nodesCheckpoints(flags)
	if err != nil {
		return err
	}
	j, bundle, err := e.validatePacked(ctx, f)
	if err != nil {
		return err
	}
	r := j.onNodes(checkpoints)
	r.submission.Bundle, r.halt = bundle, stopJob
	if j.level >= record.Statistical {
		r.salvager = record.NewSalvager(j.program, j.recordOptions())
	}
	return joined(r.whole(ctx), j.unlock())
}

// onNodes is the run on node processes; what it begins from is still to be said.
func (j *job) onNodes(checkpoints control.Checkpoints) *nodesRun {
	name := j.flags.file
	if len(name) > 200 {
		name = scenarioName(name)
	}
	spec := j.spec()
	spec.Checkpoints = checkpoints
	return &nodesRun{job: j, submission: api.Submission{Name: name, Spec: spec}, planned: j.program.End}
}

// whole is the run from the locking of its folder to its summary.
func (r *nodesRun) whole(ctx context.Context) (err error) {
	r.program, r.scenario.Program = nil, nil // The nodes set the scenario up; here it needs no memory.
	temporary := ""
	if r.level >= record.Summary || r.hasOld() {
		if err := r.lock(); err != nil {
			return err
		}
		if err := removeRun(r.dir); err != nil {
			return err
		}
		temporary = r.dir
	}
	defer r.progress.whileSettingUp()()
	pack, err := r.startPack(ctx, temporary, r.args)
	defer func() { err = joined(err, pack.end(errors.Is(err, errEarly))) }()
	if err != nil {
		return early(ctx, err)
	}
	err = r.carryOut(ctx, pack)
	if err != nil && r.salvager != nil && !pack.fetched {
		return errors.Join(err, r.salvage(pack))
	}
	return err
}

// carryOut has the nodes carry out the job and replaces those that are lost.
func (r *nodesRun) carryOut(ctx context.Context, p *pack) error {
	all, cancel := context.WithCancelCause(context.Background())
	var tending sync.WaitGroup
	defer tending.Wait()
	defer cancel(nil)
	tending.Go(func() { p.tend(all, func(c *child) { r.tellLost(all, p, c) }, cancel) })
	id, err := p.submit(ctx, r.submission)
	if err != nil {
		return gaveUp(all, early(ctx, err))
	}
	tending.Go(func() { r.watchOver(all, p, id) })
	tending.Go(func() { p.watchDisk(all, id, cancel) })
	last, err := r.follow(ctx, all, p, id)
	r.progress.endSetUp()
	if err != nil {
		return gaveUp(all, err)
	}
	return gaveUp(all, r.tell(all, p, id, last))
}

// gaveUp is why a run was given up, if it was, or another error.
func gaveUp(all context.Context, err error) error {
	if cause := context.Cause(all); err != nil && cause != nil {
		return cause
	}
	return err
}

// tellLost says that a node process is lost.
func (j *job) tellLost(ctx context.Context, p *pack, c *child) {
	from := p.whence(ctx)
	if ctx.Err() == nil {
		j.progress.say(fmt.Sprintf("%s %s; restarting it and resuming from %s", c.name, c.end(), from))
	}
}

// submit hands the job in, once.
func (p *pack) submit(ctx context.Context, s api.Submission) (id string, err error) {
	err = p.ask(ctx, func(c *api.Client) error {
		_, jobs, err := c.Status(ctx, "")
		if err == nil && len(jobs) > 0 { // The answer was lost.
			id = jobs[0].ID
			return nil
		}
		if err == nil {
			id, err = c.Submit(ctx, s)
		}
		return err
	})
	return id, err
}

// early tells an interrupt before the run from other errors.
func early(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return errEarly
	}
	return err
}

func (j *job) spec() control.Spec {
	f := j.flags
	return control.Spec{Seed: f.seed, End: f.end, Set: f.set, Record: f.record.text, Pace: f.pace, Regions: f.regions.n, Nodes: f.nodes.n, Workers: j.workersEach(),
		Balance: f.balance.text}
}

// workersEach is how many regions each node works on at once: together as many as were asked for, at least
// one each.
func (j *job) workersEach() int {
	all := j.flags.workers.n
	if all == 0 {
		all = runtime.GOMAXPROCS(0)
	}
	return max((all+j.flags.nodes.n-1)/j.flags.nodes.n, 1)
}

// follow shows progress until the job has ended, or the run is given up, which ends all. When ctx is done the job is
// halted.
func (r *nodesRun) follow(ctx, all context.Context, p *pack, id string) (last api.Progress, err error) {
	defer r.announceStop(ctx)()
	watch, cancel := context.WithCancelCause(all)
	defer cancel(nil)
	stop := context.AfterFunc(ctx, func() {
		if hung := (*hungError)(nil); errors.As(context.Cause(ctx), &hung) {
			cancel(hung) // the nodes end, who would go on for nobody
			return
		}
		if err := r.halt(watch, p, id); err != nil {
			cancel(err)
		}
	})
	defer stop()
	err = p.ask(watch, func(c *api.Client) (err error) {
		last, err = follow(watch, c, id, r.progress, r.flags.quiet, true)
		return err
	})
	if cause := context.Cause(watch); err != nil && cause != nil {
		err = cause
	}
	return last, err
}

// stopJob ends a job at one time everywhere, with what was recorded so far.
func stopJob(ctx context.Context, p *pack, id string) error {
	err := p.ask(ctx, func(c *api.Client) error {
		if _, jobs, err := c.Status(ctx, id); err == nil && len(jobs) == 1 && isSettingUp(&jobs[0]) {
			return errEarly // Nothing has been recorded, and setting up may take long.
		}
		return c.Move(ctx, id, control.Stopping)
	})
	if errors.Is(err, errEarly) {
		return err
	}
	if err == nil || isConflict(err) { // It may be over.
		return nil
	}
	return fmt.Errorf("the run could not be stopped: %w", err)
}

// isSettingUp reports whether a job has yet to handle its first event.
func isSettingUp(j *api.JobStatus) bool {
	return j.Phase == control.Initialising && (j.Progress == nil || j.Progress.Events == 0)
}

func isConflict(err error) bool {
	var told *api.Error
	return errors.As(err, &told) && told.Kind == api.Conflict
}

// tell fetches the results and prints the summary.
func (r *nodesRun) tell(ctx context.Context, p *pack, id string, last api.Progress) error {
	var results api.Results
	err := p.ask(ctx, func(c *api.Client) (err error) {
		results, err = c.Results(ctx, id)
		return err
	})
	if last.Phase == control.Failed {
		if err != nil {
			results.Files = nil // It failed before there was anything to keep.
		}
		return joined(errors.New(visible(last.Reason)), r.fetchRest(ctx, p, id, results.Files))
	}
	var none *api.Error
	if errors.As(err, &none) && none.Kind == api.NotFound {
		return errEarly // It was stopped before it began.
	}
	if err != nil {
		return err
	}
	s, err := summary.Parse(results.Summary)
	if err != nil {
		return err
	}
	s.Scenario, s.Planned = r.flags.file, r.planned
	if r.level >= record.Summary {
		if err := p.fetch(ctx, id, s, results.Files, r.dir); err != nil {
			return err
		}
	}
	if r.complete != nil {
		if err := r.complete(last.Now, s); err != nil {
			return err
		}
	}
	if err := s.Print(r.env.stdout, r.flags.format.text); err != nil {
		return err
	}
	if s.Interrupted {
		return errInterrupted
	}
	return nil
}

// fetchRest fetches what a run that failed has recorded.
func (j *job) fetchRest(ctx context.Context, p *pack, id string, files []api.File) error {
	if j.level < record.Summary || len(files) == 0 {
		return nil
	}
	return p.fetch(ctx, id, &summary.Summary{}, files, j.dir)
}

// fetch writes the files of a job into a folder that is ours.
func (p *pack) fetch(ctx context.Context, id string, s *summary.Summary, files []api.File, dir string) error {
	err := p.ask(ctx, func(c *api.Client) error { return fetchInto(ctx, c, id, s, files, dir) })
	p.fetched = err == nil
	return err
}
