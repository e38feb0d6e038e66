package server

import (
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

func TestAnyNodeLearnsThePolicyFromTheLeader(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 2, oneVoter)
	protect := team.Command{Protect: &team.Protect{On: true}}
	if err := (backend{nodes[0]}).ChangeTeam(t.Context(), protect); err != nil {
		t.Fatal(err)
	}
	for _, n := range nodes {
		if policy, err := (backend{n}).LeadersPolicy(t.Context()); err != nil || !policy.OwnersOnly {
			t.Errorf("%s: %+v, %v", n.config.Name, policy, err)
		}
	}
}

func TestABrokenLinkIsBlamedOnTheNodeWithoutAJob(t *testing.T) {
	state := &control.State{Jobs: []*control.Job{
		{ID: "job-1", Phase: control.Running, Epoch: 1, Members: []string{"a"}},
		{ID: "job-2", Phase: control.Running, Epoch: 2, Members: []string{"c"}},
	}}
	var nodes []control.Node
	for _, name := range []string{"a", "b", "c"} {
		nodes = append(nodes, control.Node{Name: name, Role: control.Works, Workers: 1, Alive: true})
	}
	nodes[1].Unreached = "c"
	for _, n := range control.Diagnose(nodes, allJobsAsOne(state)) {
		if blamed := n.Faults&control.BrokenLink != 0; blamed != (n.Name == "b") {
			t.Errorf("%s has the faults %v", n.Name, n.Faults)
		}
	}
}
