package sweeps

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// needWindow is how long a node of a sweep has no work before the sweep gives it up. It bridges the
// gaps between batches of replications, since starting the workers again takes time.
const needWindow = time.Second

func (d *dispatcher) noteHolding(node string, replications int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.holding[node] = replications
}

// need returns for how many nodes the sweep has work at this moment, or control.MaxMembers if that
// is all there are. It adds the nodes that hold replications to busy.
func (d *dispatcher) need(busy map[string]bool) int {
	all := d.job.Takers(d.host.Nodes())
	perNode := maxBlock
	for _, n := range all {
		perNode = min(perNode, runsAtOnce(d.job, n.Workers))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	holders := 0
	for node, replications := range d.holding {
		if replications > 0 {
			busy[node] = true
			holders++
		}
	}
	need := max(holders, (len(d.wanted)+perNode-1)/perNode, 1)
	if need >= len(all) {
		return control.MaxMembers
	}
	return need
}

// reportNeed logs for how many nodes the sweep has work, until ctx is done. A rise is logged at
// once, and a fall when it has lasted for needWindow.
func (d *dispatcher) reportNeed(ctx context.Context) {
	for ctx.Err() == nil {
		job := d.host.State().Job(d.job.ID)
		if job == nil {
			return
		}
		logged := cmp.Or(job.Team.Need, control.MaxMembers)
		need, busy := 1, map[string]bool{}
		for end := time.Now().Add(needWindow); time.Now().Before(end) && need <= logged; {
			if wait.Sleep(ctx, sweepTick) != nil {
				return
			}
			need = max(need, d.need(busy))
		}
		if need == logged {
			continue
		}
		idle := slices.DeleteFunc(slices.Clone(job.Nodes()), func(node string) bool { return busy[node] })
		excess := min(max(len(job.Nodes())-need, 0), len(idle))
		command := &team.Command{Need: &team.Need{Job: job.ID, Nodes: need, Idle: idle[:excess]}}
		_ = d.host.Commit(ctx, control.Command{Team: command}) // the next round tries again
	}
}
