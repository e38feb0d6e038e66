package server

import (
	"context"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/latest"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// readyWithin is how long a look waits for a job that is being set up or recovered, and readyEvery
// is its polling interval.
const readyWithin, readyEvery = 3 * time.Second, 5 * time.Millisecond

// maxGateQueries is the number of queries of members that participants may cause at once. It is
// well below the limit of calls.Quick, above which members drop requests.
const maxGateQueries = 8

// liveJob is the live.Viewed of a job, on the leader. Its viewer has one, and so has its gate.
type liveJob struct {
	node *Node
	id   string
	// life is the context of that viewer or gate. Commands for the Raft log use life and not the
	// call's context, because a command cancelled with its call could still take effect after the
	// next command.
	life context.Context
	// now is the sim.Time that the coordinator reported last.
	now atomic.Int64
	// ended caches the status of a job that has ended, whose result is costly to decode.
	ended atomic.Pointer[view.Status]
	// position is the coordinator's. The methods of live.Reader wait for it, and so need the loop to
	// keep it up to date; see gates.follow.
	position latest.Value[control.Position]
	// queries has an element for each query of members that participants have caused.
	queries chan struct{}
}

var _ live.Viewed = (*liveJob)(nil)

func (n *Node) liveJob(life context.Context, id string) *liveJob {
	return &liveJob{node: n, id: id, life: life, queries: make(chan struct{}, maxGateQueries)}
}

// job returns the job and the replicated state. The error is view.ErrGone if the job has ended, is
// suspended or is unknown.
func (j *liveJob) job() (*control.Job, *control.State, error) {
	state := j.node.machine.state.Load()
	job := state.Job(j.id)
	if job == nil || job.Phase.Ended() || job.Phase == control.Suspended {
		return job, state, view.ErrGone
	}
	return job, state, nil
}

// Status implements view.Run.
func (j *liveJob) Status(ctx context.Context) (view.Status, error) {
	job, state, gone := j.job()
	if gone != nil {
		return j.lastStatus(job), nil
	}
	at, err := j.node.loop.position(ctx, j.id)
	if err == nil && at.Job == j.id && job.Phase == control.Paused && !at.Steered {
		// A job that was paused without the viewer has no exact time, so ask the coordinator for a
		// hold.
		j.node.loop.put(control.Hold{Job: j.id, Paused: state.Applied})
		at, err = j.node.loop.position(ctx, j.id)
	}
	s := view.Status{Pace: job.Pace, Paused: job.Phase == control.Paused}
	if at.Job == j.id {
		j.now.Store(int64(at.Now))
		s.Held, s.Waiting = s.Paused && at.Held, job.Gate.Waiting(at.Now, at.Ending)
		if k := j.node.gates.keeper(j.id); k != nil {
			s.Waiting = k.Explain(s.Waiting, at.Ending)
		}
	}
	s.Now = sim.Time(j.now.Load())
	return s, err
}

// lastStatus returns the status of a job that has ended or is suspended. job is nil if it has been
// forgotten.
func (j *liveJob) lastStatus(job *control.Job) view.Status {
	if s := j.ended.Load(); s != nil {
		return *s
	}
	s := view.Status{Over: true}
	if job == nil {
		return s
	}
	if c := job.Newest(); c != nil {
		s.Now = c.At
	}
	if r, _ := decodeResult(job); r != nil {
		s.Now = r.Reached
		if told, err := summary.Parse([]byte(r.Summary)); err == nil && !told.Interrupted {
			// If the digest cannot be parsed, it stays unset and replays are not compared with the
			// run.
			s.Digest, _ = strconv.ParseUint(told.Digest, 16, 64)
		}
	}
	if seen := displayedJob(job); seen.Phase == control.Failed {
		s.Failure = seen.Reason
	}
	if job.Phase.Ended() {
		j.ended.Store(&s)
	}
	return s
}

// Hold implements view.Run.
func (j *liveJob) Hold(ctx context.Context, until sim.Time) error {
	for {
		job, state, err := j.job()
		switch {
		case err != nil:
			return err
		case job.Phase == control.Running:
			err = j.move(control.Paused)
		case job.Phase == control.Initialising: // only a running job can be paused
			err = wait.Sleep(ctx, readyEvery)
		case job.Phase == control.Paused:
			j.node.loop.put(control.Hold{Job: j.id, Until: until, Paused: state.Applied})
			return nil
		default: // the job is about to end or be suspended
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Pause implements live.Run.
func (j *liveJob) Pause(ctx context.Context) error { return j.Hold(ctx, 0) }

// Continue implements live.Run.
func (j *liveJob) Continue(context.Context) error {
	job, _, err := j.job()
	if err != nil || job.Phase != control.Paused {
		return err
	}
	return j.move(control.Running)
}

// move changes the job's phase. A conflict with a concurrent change is not an error.
func (j *liveJob) move(to control.Phase) error {
	_, err := backend{j.node}.commitCommand(j.life, control.Command{Move: &control.Move{Job: j.id, To: to}})
	if hasKind(err, api.Conflict) {
		return nil
	}
	return err
}

// SetPace implements live.Run.
func (j *liveJob) SetPace(_ context.Context, pace float64) error {
	err := backend{j.node}.SetPace(j.life, j.id, pace)
	if _, _, gone := j.job(); gone != nil {
		return gone
	}
	return err
}

// Admit implements live.Run. It commits the change to the log.
func (j *liveJob) Admit(_ context.Context, c gate.Change) error { return j.node.take(j.id, c) }

// take commits a change on the leader. No member runs on before it has heard of the commit.
func (n *Node) take(job string, c gate.Change) error {
	_, err := backend{n}.commitCommand(n.ctx, control.Command{Take: &control.Take{Job: job, Change: c}})
	if now := n.machine.state.Load().Job(job); err == nil && now != nil && slices.ContainsFunc(now.Members, func(m string) bool { return m != n.config.Name }) {
		n.cluster.Announce()
	}
	return err
}
