package server

import (
	"context"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// Policy returns the rules for owners as this node knows them.
func (b backend) Policy() team.Policy { return b.machine.state.Load().Team.Policy }

// LeadersPolicy asks the leader for the rules for owners. It waits for an election for as long as
// a command would.
func (b backend) LeadersPolicy(ctx context.Context) (team.Policy, error) {
	ctx, cancel := context.WithTimeout(ctx, b.config.OrderFor)
	defer cancel()
	for {
		policy, err := askLeader(ctx, b.Node, askPolicy, struct{}{})
		if err == nil {
			return policy, nil
		}
		if wait.Sleep(ctx, watchEvery) != nil {
			return team.Policy{}, err
		}
	}
}

// askPolicy asks the leader for the rules for owners.
var askPolicy = calls.Kind[struct{}, team.Policy]{Name: "policy"}

func (n *Node) servePolicy(ctx context.Context, _ struct{}) (team.Policy, error) {
	if err := n.cluster.Fresh(ctx); err != nil {
		return team.Policy{}, err
	}
	return n.machine.state.Load().Team.Policy, nil
}

// Owners lists those who have limits of their own, unfinished jobs or recent use.
func (b backend) Owners() []*team.Owner {
	state := b.machine.state.Load()
	var jobs []team.Holding
	for _, job := range state.Jobs {
		if !job.Phase.Ended() {
			jobs = append(jobs, team.Holding{Owner: job.User, Nodes: len(job.Nodes()), Queued: job.Waiting()})
		}
	}
	return state.Team.Owners(jobs, time.Now())
}

// ChangeTeam appends a command of a user to the log.
func (b backend) ChangeTeam(ctx context.Context, c team.Command) error {
	_, err := b.commitCommand(ctx, control.Command{Team: &c})
	return err
}

// owners collects the metrics of who has which node.
func (c *collector) owners(s samples) {
	for _, job := range c.n.machine.state.Load().Jobs {
		for _, node := range job.Nodes() {
			s.gauge("node_job", "1 for the job that has a node. An idle node has no series.", 1,
				"node", node, jobLabel, job.ID, "owner", job.User)
		}
	}
	for _, o := range (backend{c.n}).Owners() {
		s.gauge("owner_nodes", "Nodes that the jobs of an owner have.", float64(o.Nodes), "owner", o.Name)
		s.gauge("owner_jobs_queued", "Jobs of an owner in the queue.", float64(o.Queued), "owner", o.Name)
		s.gauge("owner_recent_use_seconds", "An owner's time on nodes, which halves each day.",
			o.Use.Seconds(), "owner", o.Name)
		if o.Limits.Nodes > 0 {
			s.gauge("owner_nodes_limit", "Greatest number of nodes of an owner, if there is a limit.",
				float64(o.Limits.Nodes), "owner", o.Name)
		}
	}
}

// allJobsAsOne returns a job whose members are the nodes of all jobs, so that control.Diagnose
// prefers to blame other nodes for a broken link. The job has the checkpoints of the first job.
func allJobsAsOne(state *control.State) *control.Job {
	all := new(control.Job)
	if first := state.Current(); first != nil {
		all.Members, all.Checkpoints = slices.Clone(first.Members), first.Checkpoints
	}
	for _, job := range state.Jobs {
		all.Members = append(all.Members, job.Nodes()...)
	}
	return all
}
