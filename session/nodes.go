package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/session/supervisor"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// nodes is the backend that runs a Job on a temporary cluster of local processes. They write their
// checkpoints through the workspace's Writer and record directly into its output directory, so the
// run leaves the same files as one process. Without a run directory, both are in the cluster's
// temporary directory, and the files are moved out at the end.
type nodes struct {
	*Job
	live.Relay
	w       *workspace
	publish func(Progress)
	cluster *supervisor.Cluster
	writer  *saved.Writer
	last    Progress
	waits   exchangeWatch
	// alive and giveUp are those of supervise.
	alive  context.Context
	giveUp func(error)
	// recorded is set once the nodes have completed the recorded files.
	recorded bool
	// steerable is set once the job can be steered. A job that starts paused is first held by a
	// special pace that the nodes set.
	steerable bool
}

func (n *nodes) execute(ctx context.Context) (s *summary.Summary, err error) {
	w, parent := n.w, ""
	if w.outLock != nil {
		parent = w.out
	}
	if n.cluster, err = supervisor.New(parent); err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, n.cluster.Close()) }()
	if w.dir != nil {
		n.writer = w.writer
		return n.run(ctx, w.dir, w.work)
	}
	run := w.plan.Saved(w.policy)
	scratch := &saved.Dir{Path: n.cluster.Dir(), Settings: run.Settings}
	if err := w.plan.KeepTables(ctx, scratch); err != nil {
		return nil, err
	}
	if n.writer, err = scratch.NewWriter(run, saved.Point{}, w.Notify); err != nil {
		return nil, err
	}
	if err := os.Mkdir(scratch.Out(), 0o700); err != nil {
		return nil, err
	}
	if err := written.Guard(scratch.Out()); err != nil { // Its record spares reading the files again.
		return nil, err
	}
	salvager := record.NewSalvager(w.plan.Program, w.plan.RecordOptions(w.work, false))
	s, err = n.run(ctx, scratch, scratch.Out())
	_ = scratch.Close() // its checkpoints are about to be removed
	switch {
	case w.work == "":
	case n.recorded:
		err = errors.Join(err, w.plan.WriteScenario(w.work), moveResults(scratch.Out(), w.work))
	case errors.Is(err, ErrNotStarted):
	case w.plan.Level >= record.Statistical:
		err = errors.Join(err, w.plan.WriteScenario(w.work), n.salvage(salvager, scratch.Out()))
	default:
		err = errors.Join(err, w.plan.WriteScenario(w.work))
	}
	return s, err
}

// run starts the nodes, runs the job on them, and stops them. They find the large tables in dir.
func (n *nodes) run(ctx context.Context, dir *saved.Dir, recordIn string) (s *summary.Summary, err error) {
	p := n.w.plan
	n.waits = newExchangeWatch(p)
	brief := p.Brief()
	brief.Out = n.w.out
	brief.Paused = n.w.Paused
	labels := label.Deal(control.Labels(control.ApartOf(p.Program)), p.Spec.Nodes)
	spec := n.spec()
	n.shareSetup(ctx, &brief, spec.Regions)
	advice := pagingAdvice(p)
	pagingDir, err := n.w.nodesPagingDir()
	if err != nil {
		return nil, err
	}
	p.FreeProgram() // the nodes set the scenario up themselves
	brief.Temporary = n.w.dir == nil && n.w.View == nil
	if brief.Gate, err = n.w.gate.packed(); err != nil {
		return nil, err
	}
	if brief.Tables, err = filepath.Abs(dir.TableDir()); err != nil {
		return nil, err
	}
	if p.Level >= record.Summary {
		if brief.RecordIn, err = filepath.Abs(recordIn); err != nil {
			return nil, err
		}
	}
	service, err := n.writer.Serve(brief, n.cluster.Kill)
	if err != nil {
		return nil, err
	}
	defer service.Close()
	profilesDone, err := n.w.claimProfiles(spec.Nodes)
	if err != nil {
		return nil, err
	}
	defer profilesDone()
	// Before the start and after the results, the nodes have nothing to finish but their profiles.
	defer func() { n.cluster.Stop((err == nil && n.w.Profile == "") || errors.Is(err, ErrNotStarted)) }()
	options := supervisor.Options{
		Nodes: spec.Nodes, Workers: spec.Workers, Paced: p.Pace > 0, Ticket: service.Ticket(), Labels: strings.Join(labels, " "),
		Profile: n.w.Profile, PagingDir: pagingDir,
	}
	if err = n.cluster.Start(ctx, options); err == nil {
		s, err = n.supervise(ctx, api.Submission{Name: "run", Bundle: p.Bundle, Spec: spec})
	}
	if n.Job == nil && ctx.Err() != nil {
		err = ErrNotStarted
	}
	// The nodes cannot tell whether paging would help, since they submit the job without a setup.
	if diagnosis.Of(err).Cause == diagnosis.OutOfMemory {
		err = fmt.Errorf("%w%s", err, advice)
	}
	return s, err
}

// shareSetup writes files that spare the nodes work which this process has done. Without the files
// the nodes only take longer, and they report any fault of the program.
func (n *nodes) shareSetup(ctx context.Context, brief *saved.Brief, regions int) {
	dir, err := filepath.Abs(n.cluster.Dir())
	if err != nil {
		return
	}
	p := n.w.plan
	needsRegions := p.Program.IsPartial() && regions > 0 && n.w.start.Manifest == nil
	if needsRegions && p.WriteRegions(ctx, dir, regions, plan.TeamFor(p.Spec, nil)) == nil {
		brief.RegionsIn = dir
	}
	if p.WriteParsed(dir) {
		brief.ParsedIn = dir
	}
}

// spec returns the settings of the job. It fixes the number of regions, since a lost node is
// restarted, unless the coordinator must add some for entities that are kept apart.
func (n *nodes) spec() control.Spec {
	p := n.w.plan
	spec := p.Spec
	spec.Checkpoints = n.w.policy.Job()
	spec.Workers = cmp.Or(spec.Workers, limits.Processors())
	if job := (control.Job{Spec: spec, Pace: p.Pace, Apart: control.ApartOf(p.Program)}); job.KeepsToOneNode() {
		return spec // the other nodes leave it their cores
	}
	spec.Workers = (spec.Workers + spec.Nodes - 1) / spec.Nodes
	if spec.Regions == 0 && len(p.Program.Apart) == 0 && p.MostRegions() >= spec.Nodes {
		spec.Regions = p.RegionsOn(spec.Nodes, spec.Workers)
	}
	return spec
}

// supervise submits the job and follows it to its end, while nodes that exit are restarted.
func (n *nodes) supervise(ctx context.Context, job api.Submission) (s *summary.Summary, err error) {
	// alive outlasts ctx, which only asks the job to stop. Its cause is the reason for giving up on
	// the job.
	alive, giveUp := context.WithCancelCause(context.Background())
	var watchers sync.WaitGroup
	defer func() {
		if err != nil {
			err = cmp.Or(context.Cause(alive), err)
		}
		giveUp(nil)
		watchers.Wait()
		n.Relay.Close()
	}()
	n.alive, n.giveUp = alive, giveUp
	watchers.Go(func() { n.cluster.Watch(alive, n.reportLoss, giveUp) })
	if err := n.submit(ctx, job); err != nil {
		return nil, err
	}
	watchers.Go(func() { n.watchDisk(alive, giveUp) })
	watchers.Go(func() {
		if !wait.For(alive, ctx.Done()) {
			return
		}
		if err := n.halt(alive, context.Cause(ctx)); err != nil {
			giveUp(err)
		}
	})
	if err := n.Follow(alive, n.report); err != nil {
		return nil, err
	}
	_, missing := n.results(alive)
	n.recorded = missing == nil
	if s, err = n.Wait(alive); isKind(err, api.NotFound) {
		return nil, ErrNotStarted
	} else if err == nil {
		s.End = n.last.Now
		n.awaitClosing(alive)
	}
	return s, err
}

func (n *nodes) submit(ctx context.Context, s api.Submission) error {
	return n.cluster.Ask(ctx, func(c *api.Client) error {
		var id string
		_, jobs, err := c.Status(ctx, "")
		if len(jobs) > 0 { // the response to an earlier attempt was lost
			id = jobs[0].ID
		} else if err == nil {
			id, err = c.Submit(ctx, s)
		}
		if err == nil {
			n.Job = &Job{ID: id, ask: n.cluster.Ask}
			n.Relay.JobID = id
			n.Relay.Ask = n.cluster.Ask
		}
		return err
	})
}

func (n *nodes) report(p Progress) {
	if p.CheckpointTrouble != "" && p.CheckpointTrouble != n.last.CheckpointTrouble {
		n.writer.Failed(errors.New(summary.OneLine(p.CheckpointTrouble)), "shortly")
	}
	if hint := n.waits.hint(p); hint != "" {
		n.w.Notify(hint)
	}
	n.reportStuck(p)
	n.last = p
	n.steerable = n.steerable || !n.w.Paused || (p.Phase == control.Paused && p.Pace == n.w.plan.Pace)
	// The session itself reports the start and the end.
	if n.steerable && (p.Phase == control.Running || p.Phase == control.Paused) {
		p.Wall, p.CheckpointTrouble = p.Wall+n.w.start.Wall, ""
		switch {
		case p.Cause == diagnosis.AwaitsParticipants && n.w.gate != nil:
			p.Reason = n.w.gate.keeper.Explain(p.Reason, p.Now >= p.End)
		case p.Cause != diagnosis.SilentNodes: // reportLoss gives a better message
			p.Reason = ""
			p.Cause = ""
		}
		n.w.advance(p.Now)
		n.publish(p)
	}
}

func (n *nodes) reportLoss(what string) {
	from := "the beginning, since there is no checkpoint yet"
	if c := n.writer.Newest(); c != nil {
		from = fmt.Sprintf("checkpoint %d at %v", c.Number, wording.SpokenTime(c.At))
	}
	n.w.Notify(what + "; restarting it and resuming from " + from)
}

func (n *nodes) requestSave(ctx context.Context) (uint64, error) {
	c, err := n.Save(ctx)
	if err != nil {
		return 0, err
	}
	return c.Number, nil
}

// halt stops the job. It returns nil if the job will end with results, and otherwise the error that
// ends the run.
func (n *nodes) halt(ctx context.Context, cause error) error {
	if errors.As(cause, new(*HungError)) {
		return cause
	}
	if n.w.dir != nil {
		return n.suspend(ctx)
	}
	if s, _ := n.Status(ctx); s.Phase == control.Initialising && (s.Progress == nil || s.Progress.Events == 0) {
		return ErrNotStarted // nothing has been recorded, and setting up may take long
	}
	// A conflict means that the job may have ended already.
	if err := n.Stop(ctx); err != nil && !isKind(err, api.Conflict) {
		return fmt.Errorf("the run could not be stopped: %w", err)
	}
	return nil
}

// suspend makes the nodes take a final checkpoint within the grace period.
func (n *nodes) suspend(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.w.policy.Grace)
	defer cancel()
	_, err := n.await(ctx, func(s *api.JobStatus) (bool, error) {
		switch stored := n.writer.Newest(); s.Phase {
		case control.Initialising:
			// Once the end is known, handlers may run before the log says that the job does.
			if s.Progress == nil || s.Progress.End == 0 {
				return false, ErrNotStarted
			}
		case control.Running, control.Paused:
			if err := n.Suspend(ctx); !isKind(err, api.Conflict) {
				return false, err
			}
		case control.Suspended:
			// A run that a participant holds at its start has nothing to save.
			if s.Checkpoint == nil || (stored != nil && stored.Number >= s.Checkpoint.Number) {
				return false, errSuspended
			}
		}
		return s.Phase.Ended(), nil
	})
	if err != nil && ctx.Err() != nil {
		return unsavedError{fmt.Errorf("stopped; the final checkpoint was not written: timed out after %v", n.w.policy.Grace)}
	}
	return err
}

// watchDisk fails a run that is stalled on a full disk. Its nodes cannot do that, since even a
// failure has to be written to their Raft log.
func (n *nodes) watchDisk(ctx context.Context, giveUp func(error)) {
	reached := sim.Time(-1)
	for wait.Sleep(ctx, supervisor.UnableWait) == nil {
		soon, cancel := context.WithTimeout(ctx, 2*time.Second)
		s, _ := n.Status(soon)
		cancel()
		if s.Progress != nil && s.Progress.Now != reached {
			reached = s.Progress.Now
			continue
		}
		probe := filepath.Join(n.cluster.Dir(), "probe")
		if err := errors.Join(os.WriteFile(probe, make([]byte, 64<<10), 0o600), os.Remove(probe)); record.DiskFull(err) {
			giveUp(fmt.Errorf("the run cannot continue: no space left on the disk of %s; free some space and run again", filepath.Dir(n.cluster.Dir())))
			return
		}
	}
}

// salvage moves the rows of an aborted recording to the output directory.
func (n *nodes) salvage(s *record.Salvager, from string) error {
	files, err := s.Take(from)
	if files > 0 {
		n.w.Notify("the rows recorded so far are in " + n.w.work)
	}
	if err != nil {
		return fmt.Errorf("not all recorded rows could be kept: %w", err)
	}
	return nil
}

// moveResults moves complete files to another directory on the same disk, the summary last.
func moveResults(from, to string) error {
	move := func(name string) error { return written.Move(from, to, name) }
	entries, err := stray.ReadDirWithout(from)
	err = errors.Join(err, agentfiles.Move(from, to))
	for _, e := range entries {
		if saved.IsResult(e.Name()) && e.Name() != summary.File {
			err = errors.Join(err, move(e.Name()))
		}
	}
	if err == nil && saved.HasResults(from) {
		return move(summary.File)
	}
	return err
}

// awaitClosing gives the nodes of a job that has reached its end a moment to pass on the commit of
// its closing checkpoint, which they do in the background.
func (n *nodes) awaitClosing(ctx context.Context) {
	if !n.w.closing || n.last.Now < n.last.End {
		return
	}
	next := n.writer.After() + 1
	if c := n.writer.Newest(); c != nil {
		if c.At >= lbts.ClosingTime(n.last.End) {
			return
		}
		next = c.Number + 1
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	// Without that checkpoint, a later end starts from an older one.
	_ = n.writer.Await(ctx, func(context.Context) (uint64, error) { return next, nil })
}
