package rank

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/latest"
	"github.com/simnode/simnode/internal/base/stuck"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved/rankwork"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// Intervals and timeouts of a rank.
const (
	// tickEvery is the interval at which a rank polls the cluster's state.
	tickEvery = 100 * time.Millisecond
	// pollEvery is the interval at which a rank polls an archive that is unlikely to have changed,
	// and at which the leader retries a failed step.
	pollEvery = time.Second
	// showEvery is the interval at which a single rank reports its progress.
	showEvery = 200 * time.Millisecond
	// strandedTimeout is how long a cluster may have no leader before it is abandoned.
	strandedTimeout = 30 * time.Second
	// noQuorumTimeout is how long a rank waits before it abandons a cluster that cannot elect a
	// leader because too many voters have lost their log.
	noQuorumTimeout = 1500 * time.Millisecond
	// storeWait is how long a leader tries to use the archive or the output before it gives up.
	storeWait = 2 * time.Minute
	// leaveTimeout is how long an exiting rank waits for each step, such as its removal from the
	// cluster.
	leaveTimeout = 5 * time.Second
)

// Error reports that a rank cannot continue, although the run can: on another machine, or once
// the storage works.
type Error struct{ Err error }

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// unlessUsage makes err an *Error, unless it is nil or only the user can remove its cause.
func unlessUsage(err error) error {
	if err == nil || (usage.Is(err) && !errors.Is(err, archive.ErrUnavailable)) {
		return err
	}
	return &Error{err}
}

type rank struct {
	config Config
	log    *slog.Logger
	// node holds the options of the rank's next node.
	node NodeOptions
	see  func(job string, p api.Progress)
	// run is what the leader submits unless the archive has a checkpoint.
	run api.Submission
	// out is the location of the results.
	out   string
	store *store
	// failed receives the error when the node cannot continue, such as after a disk failure.
	failed chan error
	// trouble says why this rank, as the leader, cannot start or finish the run. It is empty if the
	// rank can.
	trouble latest.Value[string]
	// abandoned lists the formations of the clusters in which this rank has given way.
	abandoned []uint64
}

// Run runs a node until the run that o describes has ended, and returns its summary. All
// c.Expected ranks need the same o and c.Archive. The results go to o.Out, by default "results" in
// the archive. see is called with the progress. With a user's model, the ranks use the work of
// another program only if o.Resume or o.ResumeBuild is set.
//
// When ctx is done, the rank takes a checkpoint, hands its work over and returns a
// *session.StoppedError.
func Run(ctx context.Context, c Config, o session.Options, see func(job string, p api.Progress)) (_ *summary.Summary, err error) {
	ctx, ended := withAttempt(ctx, c)
	defer func() { ended(err) }()
	r := &rank{config: c, log: c.Log, see: see, failed: make(chan error, 1)}
	o.Resume = o.Resume || o.ResumeBuild != ""
	r.node.TakesAnyProgram = o.Resume
	r.node.Failed = func(err error) {
		select {
		case r.failed <- err:
		default:
		}
	}
	end, err := r.execute(ctx, o)
	switch {
	case end != nil:
		end.Diagnosis = end.Diagnosis.Join(c.LastFault())
		return summaryOf(end)
	case ctx.Err() != nil && !errors.As(err, new(*session.StoppedError)):
		return nil, r.stopped("")
	}
	return nil, err
}

func (r *rank) execute(ctx context.Context, o session.Options) (end *rankwork.Ending, err error) {
	if r.config.Archive == "" {
		return nil, usage.Errorf("--job needs --archive: a directory or object store that all ranks share, for checkpoints and results")
	}
	o.Nodes = r.config.JobNodes
	o.Internal.MayContinue = true
	o.Internal.Keep = plan.KeepWhatFits(r.config.JobNodes)
	// The node has its own watch, so this one ends before the node starts.
	watch := stuck.NewWatch()
	ctx, leave := watch.Include(ctx)
	defer leave()
	endWatch := watch.Follow(ctx, func(warning string) { r.log.Warn(warning) }, func(*stuck.Timer) {})
	defer endWatch()
	var p *session.Plan
	switch r.run, p, err = session.PrepareOutline(ctx, "", o); {
	case usage.Is(err), errors.As(err, new(scenario.Problems)):
		return nil, err
	case err != nil: // for example, an object store does not respond
		return nil, &Error{err}
	}
	r.node.Tables = tablesOf(p.Bundle, p.TableStore())
	// Always set the pace, so that an archived run's pace does not apply.
	r.run.Spec.Pace = "none"
	if p.Pace > 0 {
		r.run.Spec.Pace = strconv.FormatFloat(p.Pace, 'f', -1, 64)
	}
	r.out = cmp.Or(o.Out, archive.Join(r.config.Archive, "results"))
	if err := p.CheckDownload(r.out); err != nil {
		return nil, err
	}
	request := turns.OfThisProgram(o.Resume, o.ResumeBuild)
	if r.store, err = openStore(ctx, r.config, p, r.out, request); err != nil {
		return nil, err
	}
	defer r.store.Close()
	if end, err = r.store.ending(ctx, ""); err == nil && end == nil {
		err = p.CheckObjects(ctx, r.out)
	}
	if err != nil {
		return nil, unlessUsage(err)
	}
	r.node.Closing = p.TakesClosing() && takesCheckpoints(r.run.Spec)
	if end, err = r.spotCheck(ctx, p, end); err != nil {
		return nil, err
	}
	if err := r.store.putTurn(ctx); err != nil && end == nil {
		return nil, &Error{err}
	}
	if end != nil {
		r.log.Info("the run has already finished", "results", end.Out)
		return end, nil
	}
	endWatch()
	r.warnOfMemory(p)
	p.Spec.Pace = r.run.Spec.Pace // It is the same pace, in the words of the job.
	r.node.Spare = new(plan.Spare)
	r.node.Spare.Put(p)
	dir, release, err := claimScratch(r.config)
	if err != nil {
		return nil, err
	}
	defer release()
	r.node.Dir = dir
	for end == nil && err == nil {
		end, err = r.runNode(ctx)
	}
	return end, err
}

// claimScratch locks a directory in the data directory for this rank. release removes it.
func claimScratch(c Config) (dir string, release func(), err error) {
	dir = filepath.Join(c.Dir, "rank-"+c.Name)
	lock, mine := filelock.New(dir+".lock"), false
	if err = os.MkdirAll(c.Dir, 0o700); err == nil {
		mine, err = lock.TryLock()
	}
	switch {
	case err != nil:
		remedy := diagnosis.OtherDataDir.As("choose another one with --data")
		return "", nil, &Error{fmt.Errorf("the data directory cannot be used: %w; %w", err, remedy)}
	case !mine:
		return "", nil, usage.Errorf("another rank named %s is running in %s: give each its own --name", c.Name, c.Dir)
	}
	return dir, func() {
		// Errors are ignored, because the next rank with this name removes any leftovers.
		removed := wait.Go(func() { _ = errors.Join(os.RemoveAll(dir), lock.Close()) })
		wait.Within(context.Background(), leaveTimeout, removed) // the disk may hang
	}, nil
}

// runNode runs one node with an empty data directory. It returns nil, nil if the cluster is lost or
// gives way.
func (r *rank) runNode(ctx context.Context) (*rankwork.Ending, error) {
	if err := os.RemoveAll(r.node.Dir); err != nil {
		return nil, &Error{err}
	}
	v := newRivals(r.store, r.config, len(r.abandoned) > 0)
	r.node.Disposable = &cluster.Disposable{Permit: v.permit, Abandoned: r.abandoned}
	n, err := r.config.Start(ctx, r.node)
	if err != nil {
		return nil, &Error{err}
	}
	n.Go(func(ctx context.Context) { r.lead(ctx, n, v) })
	n.Go(func(ctx context.Context) { v.watch(ctx, n) })

	polled, shown := time.Time{}, time.Now()
	lost := watchClusterLoss(n)
	for tick := time.Tick(tickEvery); ; {
		select {
		case <-ctx.Done():
			return r.leave(n, v)
		case <-n.Drained():
			return r.leave(n, v)
		case err := <-r.failed:
			r.store.noteStop(n.StopNote("could not continue: " + err.Error()))
			n.CloseWithin(leaveTimeout)
			return nil, &Error{err}
		case <-tick:
		}
		state := n.State()
		job := lastJob(state)
		if job != nil && !r.store.isOwn(job) {
			n.CloseWithin(leaveTimeout)
			return nil, usage.Errorf("the other ranks are running a different scenario or program: %w",
				diagnosis.SameScenario.As("give all of them the same program, --job, --resume, input files, seed, end and overrides"))
		}
		r.store.noteWork(job)
		leader, _ := n.Cluster().Leader()
		if (job != nil && job.Phase.Ended()) || ((job == nil || leader == "") && time.Since(polled) >= pollEvery) {
			polled = time.Now()
			// The error is ignored because the leader makes the same call and reports it.
			if end, _ := r.store.ending(ctx, state.ID); end != nil {
				// Let the others learn that the job has ended, so that they do not count this node
				// as lost.
				time.Sleep(2 * tickEvery)
				n.CloseWithin(leaveTimeout)
				return end, nil
			}
		}
		switch seen := v.verdict(); {
		case seen.missed != nil:
			r.log.Warn("this rank started too late to join a run that did not finish; start all ranks to retry the run")
			n.CloseWithin(leaveTimeout)
			return seen.missed, nil
		case seen.over:
			r.log.Warn("another group of ranks owns the run; yielding to it")
			r.store.noteStop(n.StopNote("yielded to another group of ranks"))
			r.abandoned = append(r.abandoned, n.Cluster().Formation())
			return nil, n.Close()
		}
		if why := lost(); why != "" {
			r.log.Warn("the cluster is lost; forming a new one, which resumes from the archive", "cause", why)
			r.store.noteStop(n.StopNote("abandoned its cluster, which " + why))
			return nil, n.Close()
		}
		// Every rank polls the leader, so larger clusters poll less often.
		if time.Since(shown) >= showEvery*time.Duration(min(r.config.JobNodes, 25)) {
			shown = time.Now()
			r.show(ctx, n, v, job)
		}
	}
}

// show reports the job's progress, or what the run is still waiting for.
func (r *rank) show(ctx context.Context, n Node, v *rivals, job *control.Job) {
	if trouble := r.trouble.Get(); trouble != "" {
		phase := control.Stopping
		if job == nil {
			phase = control.Initialising
		}
		r.see("the run", api.Progress{Phase: phase, Reason: trouble})
	} else if job != nil {
		ctx, cancel := context.WithTimeout(ctx, pollEvery)
		defer cancel()
		r.see(job.ID, n.Progress(ctx, job))
	} else if why := v.waitsFor(n.Working()); why != "" {
		r.see("the run", api.Progress{Phase: control.Initialising, Reason: why})
	}
}

// watchClusterLoss returns a function that gives the reason to abandon the node's cluster, or "" if
// there is none.
func watchClusterLoss(n Node) func() string {
	led, hoped := time.Now(), time.Now()
	return func() string {
		stranded, hopeless := n.Cluster().Stranded()
		if !stranded {
			led = time.Now()
		}
		if !hopeless {
			hoped = time.Now()
		}
		switch {
		case time.Since(hoped) > noQuorumTimeout:
			return "had lost at least half of its voters"
		case time.Since(led) > strandedTimeout:
			return fmt.Sprintf("had no leader for %v", strandedTimeout)
		}
		return ""
	}
}

// leave shuts a rank down on request. The rank leaves the cluster permanently, because its
// replacement has an empty disk, and a voter without its log would count against the majority.
func (r *rank) leave(n Node, v *rivals) (*rankwork.Ending, error) {
	note := n.StopNote("was asked to stop")
	n.NoteStop(note)
	n.Go(func(context.Context) { r.store.noteStop(note) })
	ctx, cancel := context.WithTimeout(context.Background(), r.config.Grace)
	defer cancel()
	n.HandOver(ctx)
	state := n.State()
	job := lastJob(state)
	// If the job has ended, wait for the ending, because the leader may still need this node's
	// files to write the results.
	for job != nil && job.Phase.Ended() && ctx.Err() == nil {
		if end, _ := r.store.ending(ctx, state.ID); end != nil {
			n.CloseWithin(leaveTimeout)
			return end, nil
		}
		if leader, _ := n.Cluster().Leader(); leader == "" {
			break
		}
		time.Sleep(tickEvery)
		job = lastJob(n.State())
	}
	ctx, cancel = context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	n.Resign(ctx, fmt.Sprintf("node %s is shutting down", r.config.Name))
	v.signOff(ctx, n)
	if err := n.Cluster().Leave(ctx); err != nil {
		r.log.Info("leaving the cluster without confirmation from the other nodes", "reason", err)
	}
	n.CloseWithin(leaveTimeout)
	return nil, r.stopped(n.StoppedAt(job))
}

func (r *rank) stopped(safe string) error {
	return &session.StoppedError{State: fmt.Sprintf("node %s was asked to stop before the run finished%s", r.config.Name, safe)}
}

// tablesOf returns the store of a rank, which has the files of the bundle that it has packed. It
// takes nothing but the hash from the bundle of a job.
func tablesOf(own []byte, files scenario.TableStore) scenario.TableStore {
	return func(t scenario.LargeTable) (io.ReaderAt, error) {
		for _, have := range scenario.LargeTables(own) {
			if have.SHA256 == t.SHA256 {
				return files(have)
			}
		}
		return nil, errors.New("this rank's scenario has a different table: give all ranks the same files")
	}
}

// warnOfMemory tells beforehand that a rank's share is unlikely to fit, since the system may kill
// the rank before it can say why.
func (r *rank) warnOfMemory(p *plan.Plan) {
	shares := min(r.config.JobNodes, p.MostRegions())
	if text := footprint.ShortageHere(p.Program, shares, p.Spec.Values.IsOn(setting.Paging)); text != "" {
		r.log.Warn(fmt.Sprintf("on this rank, %s", text))
	}
}
