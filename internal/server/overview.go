package server

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
)

// overviewTimeout is how long an overview waits for other nodes. Late answers are left out.
const overviewTimeout = time.Second

// overview holds what the page shows of a cluster beyond the answers to Status and Nodes.
// web/src/cluster/answers.ts mirrors it.
type overview struct {
	// Usage has the requested nodes that answered, by name.
	Usage map[string]*nodeUsage `json:"usage"`
	Lost  []lostNode            `json:"lost,omitempty"`
	// History and Sweep describe the requested job.
	History []milestone   `json:"history,omitempty"`
	Sweep   *sweeps.Trend `json:"sweep,omitempty"`
	// Elapsed is the wall time of that job in milliseconds, across all restarts.
	Elapsed int64 `json:"elapsed_ms,omitempty"`
}

// lostNode is a node that does not respond, and has not announced a shutdown.
type lostNode struct {
	Name string       `json:"name"`
	Role control.Role `json:"role"`
	// Time is when the loss was noticed, in Unix milliseconds, or 0 if that is unknown.
	Time int64 `json:"time_ms,omitempty"`
}

func lostNodes(roster []cluster.NodeInfo) (list []lostNode) {
	for _, n := range roster {
		if stateOf(n) != api.Suspect {
			continue
		}
		lost := lostNode{Name: n.Name, Role: n.Role}
		if !n.Since.IsZero() {
			lost.Time = n.Since.UnixMilli()
		}
		list = append(list, lost)
	}
	return list
}

// Overview answers the API's path /overview.
func (b backend) Overview(ctx context.Context, id string, nodes []string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, overviewTimeout)
	defer cancel()
	o := overview{
		Usage:   map[string]*nodeUsage{},
		Lost:    lostNodes(b.cluster.Roster()),
		History: b.machine.milestones.of(id),
	}
	job := b.machine.state.Load().Job(id)
	if job != nil {
		o.Elapsed = elapsed(job, o.History, time.Now().UnixMilli())
	}
	var group sync.WaitGroup
	if job != nil && job.Spec.Sweep {
		group.Go(func() {
			if trend, err := askLeader(ctx, b.Node, askTrend, trendRequest{Job: id}); err == nil {
				o.Sweep = trend
			}
		})
	}
	var mu sync.Mutex
	for _, name := range nodes {
		if name != b.config.Name && !b.nodes.isAlive(name) {
			continue
		}
		group.Go(func() {
			use, err := askUsage.Ask(ctx, b.peers, name, struct{}{})
			if err != nil || use == nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			o.Usage[name] = use
		})
	}
	group.Wait()
	return json.Marshal(o)
}

// askTrend asks the leader for the trend of a sweep, which is nil if it has none.
var askTrend = calls.Kind[trendRequest, *sweeps.Trend]{Name: "trend"}

type trendRequest struct{ Job string }

func (n *Node) serveTrend(_ context.Context, q trendRequest) (*sweeps.Trend, error) {
	return n.sweeper.Trend(q.Job), nil
}
