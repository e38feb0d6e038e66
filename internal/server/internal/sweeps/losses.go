package sweeps

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
)

// A sweep has no epochs whose changes could tell its history. So the leader adds a note to
// control.Job.Stops when a node of the sweep fails. A node that stops in order says so itself.

// lossMark and the job's ID end the note of a loss. It is a stored mark, and must not change.
const lossMark = " while running "

// Loss returns a note of control.Job.Stops without its time if the note tells of a node that a
// sweep has lost, and otherwise "".
func Loss(job *control.Job, note string) string {
	if !job.Spec.Sweep || !strings.HasSuffix(note, lossMark+job.ID) {
		return ""
	}
	_, text, _ := strings.Cut(note, " ")
	return text
}

func (d *dispatcher) noteLoss(node, how string) {
	d.host.Note(d.job, fmt.Sprintf("node %s %s%s%s", node, how, lossMark, d.job.ID))
}

// watchedNode is a node of the sweep, or one that the sweep has lost.
type watchedNode struct {
	// boot is "" until gossip has told of the node.
	boot   string
	isLost bool
}

// noteLosses notes what happens to the sweep's nodes, until ctx is done.
func (d *dispatcher) noteLosses(ctx context.Context) {
	watched := map[string]*watchedNode{}
	own := d.job.Nodes()
	for range wait.Poll(ctx, sweepTick) {
		for _, name := range own {
			if watched[name] == nil {
				watched[name] = new(watchedNode)
			}
		}
		// The log follows gossip. So the log is read first, and gossip then explains what it has lost.
		if job := d.host.State().Job(d.job.ID); job != nil {
			own = job.Nodes()
		}
		nodes := d.host.Nodes()
		for _, name := range slices.Sorted(maps.Keys(watched)) {
			node := control.Node{Name: name}
			if i := slices.IndexFunc(nodes, func(n control.Node) bool { return n.Name == name }); i >= 0 {
				node = nodes[i]
			}
			if !d.follow(watched[name], node, slices.Contains(own, name)) {
				delete(watched, name)
			}
		}
	}
}

// follow notes what has become of a node, and reports whether the node is to be watched further.
func (d *dispatcher) follow(was *watchedNode, node control.Node, isOwn bool) bool {
	isRestarted := was.boot != "" && was.boot != node.Boot
	switch {
	case node.Leaving || (node.Draining && node.Alive):
		return false
	case !node.Alive && was.isLost:
		return true
	case !node.Alive:
		d.noteLoss(node.Name, "was lost")
	case was.isLost && isRestarted:
		d.host.Note(d.job, fmt.Sprintf("node %s was restarted", node.Name))
	case was.isLost:
		d.host.Note(d.job, fmt.Sprintf("node %s is back", node.Name))
	case isRestarted:
		d.noteLoss(node.Name, "was restarted")
	case !isOwn && node.Faults != 0:
		d.noteLoss(node.Name, fmt.Sprintf("became unhealthy (%.300s)", node.Problem()))
	}
	*was = watchedNode{boot: node.Boot, isLost: !node.Alive}
	return isOwn || was.isLost
}
