package server

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/sizing/stepclock"
)

// expireEvery is the interval at which the leader looks for jobs whose time is over.
const expireEvery = time.Second

// keepEnded returns the command that sets the cluster's time for keeping ended jobs to this node's
// setting, and so recomputes when those jobs expire. It returns nil if there is nothing to change.
// A cluster for one run keeps no job: its checkpoints are elsewhere.
func (n *Node) keepEnded(state *control.State) *team.Command {
	millis := max(cmp.Or(n.config.keepEnded, team.KeepForever).Milliseconds(), 1)
	lacksEnd := func(job *control.Job) bool { return job.Phase.Ended() && job.Team.EndedAt == 0 }
	isSet := state.Team.KeepEnded == millis && !slices.ContainsFunc(state.Jobs, lacksEnd)
	if n.config.Control.Disposable || isSet {
		return nil
	}
	return &team.Command{KeepEnded: &team.KeepEnded{Millis: millis}}
}

// expireEnded deletes the jobs whose time is over, while this node leads and until it stops. A
// command that fails is proposed again.
func (n *Node) expireEnded() {
	for wait.Sleep(n.ctx, expireEvery) == nil {
		if leader, _ := n.cluster.Leader(); leader != n.config.Name {
			continue
		}
		state := n.machine.state.Load()
		if setting := n.keepEnded(state); setting != nil {
			_ = n.commitTeam(n.ctx, setting)
			continue // no job may expire by a date that this node's setting would move
		}
		for _, job := range state.Jobs {
			if !job.Team.IsKept() || time.Now().UnixMilli() < job.Team.KeptUntil {
				continue
			}
			if n.commitTeam(n.ctx, &team.Command{Expire: &team.Expire{Job: job.ID}}) != nil {
				break
			}
			n.log.Info("the time to keep a job is over; its results and checkpoints are removed", "job", job.ID)
		}
	}
}

func (n *Node) commitTeam(ctx context.Context, c *team.Command) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	return n.commitCommand(ctx, control.Command{Team: c})
}

// withAdvice returns a job whose reason says how to continue, if it has failed with work behind it.
func withAdvice(job *control.Job) *control.Job {
	hasWork := len(job.Rows) > 0 || (job.Newest() != nil && !job.Unreadable)
	if job.Phase != control.Failed || !job.Team.IsResumable() || !hasWork {
		return job
	}
	from := "with its finished runs"
	if c := job.Newest(); c != nil {
		from = fmt.Sprintf("from checkpoint %d at %v", c.Number, wording.SpokenTime(c.At))
	}
	advised := *job
	advised.Reason += fmt.Sprintf("; once the cause is removed (for a mended model, restart the nodes with it), "+
		"simnode resume %s continues %s; a corrected scenario must be submitted as a new job", job.ID, from)
	return &advised
}

// endedJobs holds what users see of the jobs that have ended. There may be thousands, and to decode
// their results would take seconds at each request.
type endedJobs struct {
	mu   sync.Mutex
	byID map[string]*endedJob
}

// endedJob is derived from one version of a job in the replicated state. Nobody may modify it.
type endedJob struct {
	of *control.Job
	// displayed is the result of displayedJob.
	displayed *control.Job
	// progress includes the load.
	progress api.Progress
	// result has no summary. It is nil if the job has no result that can be read.
	result *result
}

// describe returns what users see of a job that has ended.
func (e *endedJobs) describe(job *control.Job) *endedJob {
	e.mu.Lock()
	defer e.mu.Unlock()
	if known := e.byID[job.ID]; known != nil && known.of == job {
		return known
	}
	ended := &endedJob{of: job, displayed: displayedJob(job)}
	ended.progress = finalProgress(ended.displayed)
	var load *loadReading
	if ended.result, _ = decodeResult(job); ended.result != nil {
		ended.result.Summary = ""
		load = ended.result.Load
	}
	if len(job.Owner) > 0 {
		ended.progress.Load = describeLoad(job, load)
	}
	if e.byID == nil {
		e.byID = map[string]*endedJob{}
	}
	e.byID[job.ID] = ended
	return ended
}

// displayed is displayedJob for any job of the replicated state.
func (e *endedJobs) displayed(job *control.Job) *control.Job {
	if !job.Phase.Ended() {
		return job
	}
	return e.describe(job).displayed
}

// follow drops the jobs that have changed or left the state, and describes the others ahead of the
// next request.
func (e *endedJobs) follow(state *control.State) {
	e.mu.Lock()
	maps.DeleteFunc(e.byID, func(id string, known *endedJob) bool { return state.Job(id) != known.of })
	e.mu.Unlock()
	for _, job := range state.Jobs {
		e.displayed(job)
	}
}

// finalProgress returns the progress of a job from displayedJob that has ended.
func finalProgress(job *control.Job) api.Progress {
	p := api.Progress{Phase: job.Phase, Reason: job.Reason, Cause: diagnoseEnd(job).Cause}
	if r, _ := decodeResult(job); r != nil {
		p.Now = r.Reached
		p.End = r.End
		p.Done = stepclock.Clock{}.Done(0, r.Reached, r.End) // a result does not describe the steps
		p.Events = r.Events
		p.Wall = r.Wall
		p.Sweep = r.Sweep
		if r.Wall > 0 {
			p.Rate = float64(r.Events) / r.Wall.Seconds()
		}
	}
	return p
}
