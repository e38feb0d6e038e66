package server

import (
	"errors"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/partition"
)

func TestEveryNodeReportsTheLoad(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 2, nil)
	c := client(t, nodes[0])
	const crowd = "../../scenarios/crowd.yaml"
	var refused *api.Error
	if _, err := c.Submit(t.Context(), api.Submission{Bundle: packed(t, crowd), Spec: control.Spec{Values: setting.Values{Balance: "often"}}}); !errors.As(err, &refused) || refused.Kind != api.Invalid {
		t.Errorf("a bad policy: %v", err)
	}
	job := submit(t, c, crowd, control.Spec{Regions: 4, Nodes: 2, Values: setting.Values{End: "100 d", Balance: "every=cut", Sync: "conservative"}, Set: []string{"params.people=500"}})
	await := func(n *Node, ready func(*api.Load) bool) {
		t.Helper()
		c := client(t, n)
		var l *api.Load
		eventually(t, "the load from node "+n.Name(), func() bool {
			_, jobs, err := c.Status(t.Context(), job)
			if err != nil {
				return false // the node may not have heard of the job yet
			}
			l = jobs[0].Progress.Load
			return l != nil && l.Measured && l.Last != nil && ready(l)
		})
		var m partition.Map
		if err := m.UnmarshalBinary(l.Map); err != nil || m.Version() < 2 || len(l.Regions) != 4 || l.Regions[0].Node == l.Regions[3].Node {
			t.Errorf("load %+v: %v", l, err)
		}
	}
	for _, n := range nodes {
		await(n, func(l *api.Load) bool { return l.Imbalance >= 1 && l.Regions[0].Busy > 0 && l.Last.Pause > 0 })
	}
	for _, name := range []string{"simnode_load_imbalance", "simnode_balance_changes_total", "simnode_balance_pause_seconds", "simnode_region_busy_ratio"} {
		eventually(t, name, func() bool { return measured(t, nodes[0])[name]+measured(t, nodes[1])[name] > 0 })
	}
	if err := c.Move(t.Context(), job, control.Stopping); err != nil {
		t.Fatal(err)
	}
	waitForEnd(t, c, job)
	await(nodes[0], func(l *api.Load) bool { return l.Imbalance == 0 && l.Regions[0].Events > 0 })
}
