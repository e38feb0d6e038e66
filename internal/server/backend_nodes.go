package server

import (
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
)

// Nodes implements api.Backend.
func (b backend) Nodes() []api.NodeStatus {
	var list []api.NodeStatus
	health, shared := b.health(), b.machine.state.Load()
	for _, n := range b.cluster.Roster() {
		if n.Name == b.config.Name {
			n.LastHeard = time.Now()
		}
		state := stateOf(n)
		problem := health[n.Name].Problem()
		if state == "alive" && problem != "" {
			state = "unhealthy"
		}
		status := api.NodeStatus{
			Name: n.Name, Role: n.Role, Address: n.Addr, API: n.API, Workers: n.Workers, State: state,
			Voter: n.Voter, Leader: n.Leader, Heard: n.LastHeard, Version: n.Release, Labels: n.Labels,
			Problem: problem,
		}
		if job := shared.JobOn(n.Name); job != nil {
			status.Job, status.Owner = job.ID, job.User
		}
		list = append(list, status)
	}
	return list
}

func stateOf(n cluster.NodeInfo) string {
	switch {
	case n.Leaving && n.Alive:
		return api.Leaving
	case n.Leaving:
		return api.Gone
	case n.Stopping && n.Alive:
		return "stopping"
	case n.Stopping:
		return "stopped"
	case !n.Alive:
		return api.Suspect
	case n.Draining:
		return api.Draining
	}
	return "alive"
}
