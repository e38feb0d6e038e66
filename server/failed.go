package server

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/spoken"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/team"
)

// expireEvery is the interval at which the leader looks for failed jobs whose time is over.
const expireEvery = time.Second

// keepFailed returns the command that makes this node's time to keep failed jobs the cluster's, or
// nil if it is already. A cluster for one run keeps none: its checkpoints are elsewhere.
func (n *Node) keepFailed(state *control.State) *team.Command {
	millis := max(cmp.Or(n.config.keepFailed, team.DefaultKeepFailed).Milliseconds(), 1)
	if n.config.Control.Disposable || state.Team.KeepFailed == millis {
		return nil
	}
	return &team.Command{KeepFailed: &team.KeepFailed{Millis: millis}}
}

// expireFailed lets failed jobs go when their time is over, while this node leads and until it
// stops. A command that fails is proposed again.
func (n *Node) expireFailed() {
	for wait.Sleep(n.ctx, expireEvery) == nil {
		if leader, _ := n.cluster.Leader(); leader != n.config.Name {
			continue
		}
		state := n.machine.state.Load()
		if setting := n.keepFailed(state); setting != nil {
			_ = n.commitTeam(n.ctx, setting)
		}
		for _, job := range state.Jobs {
			isOver := job.Team.IsKept() && time.Now().UnixMilli() >= job.Team.KeptUntil
			if isOver && n.commitTeam(n.ctx, &team.Command{Expire: &team.Expire{Job: job.ID}}) == nil {
				n.log.Info("the time to resume a failed job is over; its checkpoints are removed", "job", job.ID)
			}
		}
	}
}

func (n *Node) commitTeam(ctx context.Context, c *team.Command) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	return n.commitCommand(ctx, control.Command{Team: c})
}

// withAdvice returns a job whose reason says how to continue, if it is kept.
func withAdvice(job *control.Job) *control.Job {
	if !job.Team.IsKept() {
		return job
	}
	from := "with its finished runs"
	if c := job.Newest(); c != nil {
		from = fmt.Sprintf("from checkpoint %d at %v", c.Number, spoken.Time(c.At))
	}
	advised := *job
	advised.Reason += fmt.Sprintf("; once the cause is removed (for a mended model, restart the nodes with it), "+
		"simnode resume %s continues %s; a corrected scenario must be submitted as a new job", job.ID, from)
	return &advised
}
