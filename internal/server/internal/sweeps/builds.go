package sweeps

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// refusedWait is how long a sweep waits by default while every node's model differs from the
// sweep's. A run waits equally long; see control.Config.UnableWait.
const refusedWait = 2 * time.Minute

// errAllRefused ends a sweep for which no node has the right model.
var errAllRefused = errors.New("no remaining node has the sweep's model")

// sweepBuilds decides which builds may add rows to a sweep. One build works alone until a run has
// succeeded. Any other build must then repeat that run. Rows name their builds, so a new leader
// needs nothing but the rows.
type sweepBuilds struct {
	// preferred is the build that goes first if a node has it.
	preferred string

	mu sync.Mutex
	// nodes has the build of each node that has been asked, or "" after a failed request.
	nodes map[control.Node]string
	// first is the build that works while there is no reference.
	first string
	// reference is the run to repeat, or nil.
	reference *sweep.Row
	// verdicts maps a build to nil if the build may work, or to the reason why it was refused.
	verdicts map[string]error
}

// newSweepBuilds prefers the build that was compared with the client, or the leader's if client is
// nil.
func newSweepBuilds(client *spotcheck.Client) *sweepBuilds {
	b := &sweepBuilds{preferred: version.Build(), nodes: map[control.Node]string{}, verdicts: map[string]error{}}
	if client != nil {
		b.preferred = client.CheckedBy
	}
	return b
}

// addRow records a row of the sweep, or the row of a repeated run that agrees with the reference.
func (b *sweepBuilds) addRow(r sweep.Row) {
	if r.Error != "" {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.verdicts[r.Build] = nil
	// A reference from before a correction of the model would let any model pass. The same might
	// happen with a row from an earlier release, which names no build.
	if was := b.reference; was == nil || r.Corrections > was.Corrections || was.Build == "" {
		b.reference = new(r)
	}
}

// admitted returns the builds whose rows count.
func (b *sweepBuilds) admitted() (builds []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, build := range slices.Sorted(maps.Keys(b.verdicts)) {
		if b.verdicts[build] == nil {
			builds = append(builds, build)
		}
	}
	return builds
}

func (b *sweepBuilds) refuse(build string, why error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.verdicts[build] = why
}

func (b *sweepBuilds) setNode(node control.Node, build string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.nodes[node] = build
}

// next tells a node's build what to do: work, repeat a run, or give up with an error. If it returns
// none of these, the node must wait.
func (b *sweepBuilds) next(build string, takers []control.Node) (work bool, repeat *sweep.Row, _ error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if verdict, known := b.verdicts[build]; known {
		return verdict == nil, nil, verdict
	}
	if b.reference != nil {
		return false, b.reference, nil
	}
	if !b.isPresent(b.first) {
		unasked := func(n control.Node) bool {
			_, asked := b.nodes[n]
			return !asked
		}
		preferredIsAbsent := !b.isPresent(b.preferred) && !slices.ContainsFunc(takers, unasked)
		if build == b.preferred || preferredIsAbsent {
			b.first = build
		}
	}
	return build == b.first, nil, nil
}

// isPresent reports whether any responding node has the given build. b.mu must be held.
func (b *sweepBuilds) isPresent(build string) bool {
	return build != "" && slices.Contains(slices.Collect(maps.Values(b.nodes)), build)
}

// refusesAll reports whether takers is not empty and the builds of all its nodes were refused.
func (b *sweepBuilds) refusesAll(takers []control.Node) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	possible := func(n control.Node) bool { return b.verdicts[b.nodes[n]] == nil }
	return len(takers) > 0 && !slices.ContainsFunc(takers, possible)
}

// admit starts the workers of a node, and returns once the node's build may work on the sweep. If
// the build is refused, admit returns only when ctx is done. A node that restarts goes through
// admission again.
func (d *dispatcher) admit(ctx context.Context, node control.Node, crew string) error {
	// The empty blocks also keep the workers' lease while the node waits.
	for b := (block{Crew: crew, First: true}); ctx.Err() == nil; b.First = false {
		a, err := d.send(ctx, node, b)
		if err != nil {
			return err
		}
		d.builds.setNode(node, a.Build)
		work, reference, refused := d.builds.next(a.Build, d.takers())
		switch {
		case work:
			return nil
		case refused != nil:
			d.noteProblem(node.Name, refused.Error())
			<-ctx.Done()
		case reference != nil:
			if err := d.repeat(ctx, node, crew, *reference); err != nil {
				return err
			}
		default:
			_ = wait.Sleep(ctx, blockWait) // the loop ends with ctx
		}
	}
	return ctx.Err()
}

// repeat has a node repeat a run, and records the verdict on its build.
func (d *dispatcher) repeat(ctx context.Context, node control.Node, crew string, was sweep.Row) (err error) {
	b := block{Crew: crew, Runs: []runKey{{was.Point, was.Replication}}, At: map[int][]float64{was.Point: was.At}}
	var a blockResponse
	for len(a.Rows) == 0 {
		a, err = d.send(ctx, node, b)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		b = block{Crew: crew}
	}
	d.deleteCheckpoints(ctx, a.Checkpoints)
	return readRows(bytes.NewReader(a.Rows), func(now sweep.Row) error {
		switch err := d.sweep.CheckRepetition(was, now); {
		case err == nil:
			d.builds.addRow(now)
		case usage.Is(err):
			d.builds.refuse(a.Build, err)
		default:
			return err
		}
		return nil
	})
}

// awaitAllRefused returns errAllRefused once all nodes have been refused for too long, so that the
// sweep does not block the queue. It returns nil when ctx is done.
func (d *dispatcher) awaitAllRefused(ctx context.Context) error {
	limit := cmp.Or(d.host.UnableWait, refusedWait)
	lastUsable := time.Now()
	for range wait.Poll(ctx, blockTime) {
		if !d.builds.refusesAll(d.takers()) {
			lastUsable = time.Now()
		} else if time.Since(lastUsable) >= limit {
			return fmt.Errorf("%w: %s", errAllRefused, d.trouble())
		}
	}
	return nil
}
