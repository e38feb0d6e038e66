package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/gofrs/flock"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// A rank is a node that exists for one run, as in a batch job. Only the archive outlives it. The cluster that the ranks form
// is disposable: when it is lost, they form another, whose leader submits the run again from the newest archived checkpoint.
// Each cluster archives under a name of its own, so a straggler of an old one cannot disturb the new one.

// Times of a rank.
const (
	// rankTick is between looks at the cluster, and rankPoll between those at an archive that is unlikely to have news.
	rankTick = 100 * time.Millisecond
	rankPoll = time.Second
	// A cluster without a leader is given up after strandedFor, or after hopelessFor if it cannot elect one.
	strandedFor = 30 * time.Second
	hopelessFor = 1500 * time.Millisecond
	// storeWait is how long a leader tries to use the archive or the output before it gives up.
	storeWait = 2 * time.Minute
	// leaveFor is how long a rank that has handed its work over waits for the others to take it out of the cluster.
	leaveFor = 5 * time.Second
)

// RankError ends a rank that cannot go on, although the run can: on another machine, or once the storage works.
type RankError struct{ Err error }

func (e *RankError) Error() string { return e.Err.Error() }
func (e *RankError) Unwrap() error { return e.Err }

type rank struct {
	config Config
	log    *slog.Logger
	see    func(job string, p api.Progress)
	// run is what the leader submits unless the archive has a checkpoint. Results go to out.
	run   api.Submission
	out   string
	store *rankStore
	// failed receives why the disk of the node is of no use any more.
	failed chan error
}

// RunRank runs a node until the run that o describes has ended, and returns its summary. The c.Expected ranks need the same
// o and c.Archive; the results go to o.Out, by default "results" in the archive. see is told of the progress.
//
// When ctx is done, the rank saves and hands over its work and returns a *session.StoppedError.
func RunRank(ctx context.Context, c Config, o session.Options, see func(job string, p api.Progress)) (*summary.Summary, error) {
	r := &rank{config: c, log: c.logger(), see: see, failed: make(chan error, 1)}
	r.config.Failed = func(err error) {
		select {
		case r.failed <- err:
		default:
		}
	}
	end, err := r.carryOut(ctx, o)
	switch {
	case end != nil:
		return end.summary()
	case ctx.Err() != nil && !errors.As(err, new(*session.StoppedError)):
		return nil, r.stopped("")
	}
	return nil, err
}

func (r *rank) carryOut(ctx context.Context, o session.Options) (end *ending, err error) {
	if r.config.Archive == "" {
		return nil, usage.Errorf("--job needs --archive: a directory or s3:// URL that all ranks share, for checkpoints and results")
	}
	o.Nodes = r.config.JobNodes
	var plan *session.Plan
	switch r.run, plan, err = session.Prepare(ctx, "", o); {
	case usage.Is(err), errors.As(err, new(scenario.Problems)):
		return nil, err
	case err != nil: // such as an object store that does not answer
		return nil, &RankError{err}
	}
	if r.run.Spec.Pace = "none"; plan.Pace > 0 { // and not that of an archived run
		r.run.Spec.Pace = strconv.FormatFloat(plan.Pace, 'f', -1, 64)
	}
	r.out = cmp.Or(o.Out, archive.Join(r.config.Archive, "results"))
	if r.store, err = openRankStore(ctx, r.config, plan, r.out); err != nil {
		return nil, err
	}
	defer r.store.Close()
	end, _ = r.store.ending(ctx, "")
	if err := r.spotCheck(ctx, plan, end); err != nil {
		return nil, err
	}
	if end != nil {
		r.log.Info("the run has already finished", "results", end.Out)
		return end, nil
	}
	dir, release, err := claimScratch(r.config)
	if err != nil {
		return nil, err
	}
	defer release()
	for r.config.Dir = dir; end == nil && err == nil; {
		end, err = r.live(ctx)
	}
	return end, err
}

// claimScratch locks a directory in the data directory for this rank. release removes it.
func claimScratch(c Config) (dir string, release func(), err error) {
	dir = filepath.Join(c.Dir, "rank-"+c.Name)
	lock, mine := flock.New(dir+".lock"), false
	if err = os.MkdirAll(c.Dir, 0o700); err == nil {
		mine, err = lock.TryLock()
	}
	switch {
	case err != nil:
		return "", nil, &RankError{fmt.Errorf("the data directory cannot be used: %w; choose another one with --data", err)}
	case !mine:
		return "", nil, usage.Errorf("another rank named %s is running in %s: give each its own --name", c.Name, c.Dir)
	}
	return dir, func() {
		removed := make(chan struct{})
		go func() {
			defer close(removed)
			_ = errors.Join(os.RemoveAll(dir), lock.Close()) // the next rank of this name removes what is left
		}()
		select {
		case <-removed:
		case <-time.After(leaveFor): // the disk hangs
		}
	}, nil
}

// live runs one node with an empty disk. It returns neither an ending nor an error if its cluster is lost.
func (r *rank) live(ctx context.Context) (*ending, error) {
	if err := os.RemoveAll(r.config.Dir); err != nil {
		return nil, &RankError{err}
	}
	n, err := Start(ctx, r.config)
	if err != nil {
		return nil, &RankError{err}
	}
	r.config.Bind, r.config.API = keepPort(r.config.Bind, n.Address()), keepPort(r.config.API, n.API())
	n.group.Go(func() { r.lead(n.ctx, n) })

	polled, shown := time.Time{}, time.Now()
	lost := lostSince(n)
	for tick := time.Tick(rankTick); ; {
		select {
		case <-ctx.Done():
			return r.leave(n)
		case <-n.Drained():
			return r.leave(n)
		case err := <-r.failed:
			r.store.noteStop(stopNote("node %s could not go on: %v", n.Name(), err))
			n.CloseWithin(leaveFor)
			return nil, &RankError{err}
		case <-tick:
		}
		state := n.machine.state.Load()
		job := rankJob(state)
		if job != nil && !r.store.isOwn(job) {
			n.CloseWithin(leaveFor)
			return nil, usage.Errorf("the other ranks run another scenario: give all of them the same --job, input files, seed, end and overrides")
		}
		leader, _ := n.cluster.Leader()
		if job != nil && job.Phase.Ended() || (job == nil || leader == "") && time.Since(polled) >= rankPoll {
			polled = time.Now()
			if end, _ := r.store.ending(ctx, state.ID); end != nil { // the leader tells of an archive that fails
				time.Sleep(2 * rankTick) // the others learn that the job has ended, and do not take this node for lost
				n.CloseWithin(leaveFor)
				return end, nil
			}
		}
		if why := lost(); why != "" {
			r.log.Warn("the cluster is lost; forming a new one, which resumes from the archive", "cause", why)
			r.store.noteStop(stopNote("node %s gave up its cluster, which %s", n.Name(), why))
			return nil, n.Close()
		}
		if time.Since(shown) >= watchEvery*time.Duration(min(r.config.JobNodes, 25)) { // each rank asks the leader
			shown = time.Now()
			r.show(ctx, n, job)
		}
	}
}

// show tells how far the job is, or how many ranks it still waits for.
func (r *rank) show(ctx context.Context, n *Node, job *control.Job) {
	if job != nil {
		ctx, cancel := context.WithTimeout(ctx, rankPoll)
		defer cancel()
		r.see(job.ID, backend{n}.far(ctx, job))
	} else if there := n.nodes.working(); there < r.config.JobNodes {
		r.see("the run", api.Progress{Phase: control.Initialising, Reason: fmt.Sprintf("waiting for %d ranks, %d are there", r.config.JobNodes, there)})
	}
}

// keepPort returns an address to listen on with the port that was in use, so that port 0 is resolved only once.
func keepPort(address, used string) string {
	host, port, _ := net.SplitHostPort(address)
	if port == "0" {
		_, port, _ = net.SplitHostPort(used)
	}
	return net.JoinHostPort(host, port)
}

// lostSince returns a function that tells why the node's cluster should be given up, or "".
func lostSince(n *Node) func() string {
	led, hoped := time.Now(), time.Now()
	return func() string {
		stranded, hopeless := n.cluster.Stranded()
		if !stranded {
			led = time.Now()
		}
		if !hopeless {
			hoped = time.Now()
		}
		switch {
		case time.Since(hoped) > hopelessFor:
			return "had lost half of its voters or more"
		case time.Since(led) > strandedFor:
			return fmt.Sprintf("had no leader for %v", strandedFor)
		}
		return ""
	}
}

// leave ends a rank that was told to. It leaves the cluster for good: its replacement has an empty disk, and a voter without its
// log would count against the majority.
func (r *rank) leave(n *Node) (*ending, error) {
	note := stopNote("node %s was told to end", n.Name())
	n.noteStop(note)
	n.group.Go(func() { r.store.noteStop(note) })
	ctx, cancel := context.WithTimeout(context.Background(), r.config.Grace)
	defer cancel()
	if !n.endDrain() {
		n.windDown(ctx, true)
	}
	state := n.machine.state.Load()
	job := rankJob(state)
	for job != nil && job.Phase.Ended() && ctx.Err() == nil { // the leader may need this node's files
		if end, _ := r.store.ending(ctx, state.ID); end != nil {
			n.CloseWithin(leaveFor)
			return end, nil
		}
		if leader, _ := n.cluster.Leader(); leader == "" {
			break
		}
		time.Sleep(rankTick)
		job = rankJob(n.machine.state.Load())
	}
	ctx, cancel = context.WithTimeout(context.Background(), leaveFor)
	defer cancel()
	n.resign(ctx, fmt.Sprintf("node %s is shutting down", n.Name()))
	if err := n.cluster.Leave(ctx); err != nil {
		r.log.Info("leaving without the consent of the others", "reason", err)
	}
	n.CloseWithin(leaveFor)
	return nil, r.stopped(safeUpTo(job))
}

// safeUpTo names the newest checkpoint of a job that is in the archive, if there is one.
func safeUpTo(job *control.Job) (text string) {
	if job == nil {
		return ""
	}
	for _, c := range job.Checkpoints {
		if job.Origin(&c) || c.Number == archivedUpTo(job) {
			text = fmt.Sprintf("; checkpoint %d at %v is archived", c.Number, c.At)
		}
	}
	return text
}

func (r *rank) stopped(safe string) error {
	return &session.StoppedError{State: fmt.Sprintf("node %s was told to end before the run was done%s", r.config.Name, safe)}
}
