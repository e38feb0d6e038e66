package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

const (
	// tendBundlesEvery is the interval at which a node compares its bundle files with the state.
	tendBundlesEvery = time.Second
	// searchAgainAfter is how long a node waits before it looks again for bundles that it has not
	// got. Some are nowhere, because releases before 1.2 did not keep them.
	searchAgainAfter = 15 * time.Second
)

// tendBundles moves the bundles of ended jobs from the state to this node's disk, and removes those
// of deleted jobs, until the node stops. Whatever fails is tried again.
func (n *Node) tendBundles() {
	if n.config.Control.Disposable {
		return
	}
	defer wait.Beside(n.ctx, n.fetchBundles)()
	var previous error
	for range wait.Poll(n.ctx, tendBundlesEvery) {
		leader, _ := n.cluster.Leader()
		if leader == "" { // the node may yet return to an earlier release, which would never remove the files
			continue
		}
		err := errors.Join(n.pruneBundles(), n.writeBundles())
		if err != nil && previous == nil {
			n.log.Warn("the input files of ended jobs cannot be written or removed; the node will retry", "error", err)
		}
		previous = err
		if leader == n.config.Name {
			n.dropBundles()
		}
	}
}

// endedBundles returns the sorted hashes of the bundles that only ended jobs use. inState lists
// those that are complete in the replicated state, and dropped lists the rest.
func endedBundles(state *control.State) (inState, dropped []string) {
	isActive := map[string]bool{}
	for _, job := range state.Jobs {
		isActive[job.Bundle] = isActive[job.Bundle] || !job.Phase.Ended()
	}
	isComplete := map[string]bool{}
	for _, b := range state.Bundles {
		isComplete[b.Hash] = b.Complete
	}
	for hash := range isActive {
		switch {
		case isActive[hash]:
		case isComplete[hash]:
			inState = append(inState, hash)
		default:
			dropped = append(dropped, hash)
		}
	}
	slices.Sort(inState)
	slices.Sort(dropped)
	return inState, dropped
}

// except returns the elements of list that the sorted list others lacks.
func except(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return inSorted(others, s) })
}

// writeBundles writes the files that this node lacks and the state can supply.
func (n *Node) writeBundles() error {
	if !keepsBundles(n.config.Role) {
		return nil
	}
	state := n.machine.state.Load()
	inState, _ := endedBundles(state)
	var first error
	for _, hash := range except(inState, n.bundleFiles.names()) {
		first = cmp.Or(first, n.bundleFiles.write(hash, state.Bundle(hash).Data))
	}
	return first
}

// pruneBundles removes the bundle files that no job uses.
func (n *Node) pruneBundles() error {
	names := n.bundleFiles.names()
	unused := func() []string {
		var used []string
		for _, job := range n.machine.state.Load().Jobs {
			used = append(used, job.Bundle)
		}
		slices.Sort(used)
		return except(names, used)
	}
	// A node that has just started may not have read the jobs from the Raft log yet.
	if len(unused()) == 0 || n.catchUp(n.ctx) != nil {
		return nil
	}
	var first error
	for _, name := range unused() {
		first = cmp.Or(first, n.bundleFiles.remove(name))
	}
	return first
}

// stayingKeepers returns the names of the running nodes that keep bundles and are not draining.
func (n *Node) stayingKeepers() []string {
	var names []string
	if keepsBundles(n.config.Role) && !n.drain.started() {
		names = append(names, n.config.Name)
	}
	for _, node := range n.otherKeepers() {
		if !node.Draining {
			names = append(names, node.Name)
		}
	}
	return names
}

// dropBundles drops a bundle of ended jobs from the replicated state once a majority of
// stayingKeepers has the bundle as a file.
func (n *Node) dropBundles() {
	inState, _ := endedBundles(n.machine.state.Load())
	if len(inState) == 0 {
		return
	}
	keepers := n.stayingKeepers()
	files := map[string]int{}
	for _, node := range keepers {
		for _, hash := range n.bundlesAt(n.ctx, node, inState) {
			files[hash]++
		}
	}
	for _, hash := range inState {
		if files[hash] <= len(keepers)/2 {
			continue
		}
		if n.commitTeam(n.ctx, &team.Command{DropBundle: &team.DropBundle{Hash: hash}}) != nil {
			return
		}
	}
}

// fetchBundles copies from other nodes the files that this node lacks and the state cannot supply,
// until ctx is done.
func (n *Node) fetchBundles(ctx context.Context) {
	if !keepsBundles(n.config.Role) {
		return
	}
	var sought []string
	var searched time.Time
	for range wait.Poll(ctx, tendBundlesEvery) {
		_, dropped := endedBundles(n.machine.state.Load())
		lacking := except(dropped, n.bundleFiles.names())
		if slices.Equal(lacking, sought) && time.Since(searched) < searchAgainAfter {
			continue
		}
		for _, node := range n.otherKeepers() {
			if err := n.fetchBundlesFrom(ctx, node.Name, lacking); err != nil && ctx.Err() == nil {
				n.log.Warn("the input files of ended jobs cannot be copied; the node will retry", "from", node.Name, "error", err)
			}
		}
		sought = except(lacking, n.bundleFiles.names())
		searched = time.Now()
	}
}

// fetchBundlesFrom copies those of the bundles that another node has and this node still lacks.
func (n *Node) fetchBundlesFrom(ctx context.Context, node string, hashes []string) error {
	lacking := except(hashes, n.bundleFiles.names())
	if len(lacking) == 0 {
		return nil
	}
	offered := n.bundlesAt(ctx, node, lacking)
	for _, hash := range lacking {
		if !inSorted(offered, hash) {
			continue
		}
		data, err := n.downloadBundle(ctx, node, hash)
		if err != nil {
			return err
		}
		if err := n.bundleFiles.write(hash, data); err != nil {
			return err
		}
	}
	return nil
}

// passOnBundles is a step of this node's drain. It waits until a node that is not draining has
// copied each bundle that this node has as a file and the replicated state has dropped.
func (n *Node) passOnBundles(ctx context.Context) error {
	for range wait.Poll(ctx, pollInterval) {
		_, dropped := endedBundles(n.machine.state.Load())
		last := n.bundleFiles.among(dropped)
		keepers := n.stayingKeepers()
		for _, node := range keepers {
			last = except(last, n.bundlesAt(ctx, node, last))
		}
		if len(last) == 0 {
			return nil
		}
		if len(keepers) == 0 {
			break
		}
		n.drain.report("waiting for another coordinator node to copy the input files of ended jobs")
	}
	return fmt.Errorf("no other coordinator node has copied the input files of ended jobs from its %s directory; "+
		"start one that has room for them, or delete those jobs, first", bundlesDir)
}
