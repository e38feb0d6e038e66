package server

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const usesOneNode = "the job uses the cores of one node"

// sameWithNote is same for a job whose summary must have a note on its nodes. It returns the number of
// events that the job has run ahead.
func sameWithNote(t *testing.T, got, want outcome, note string) (ranAhead uint64) {
	t.Helper()
	s := got.summary
	wantParts(t, strings.Join(s.Warnings, "\n"), note)
	if s.Limit != nil && s.Limit.Sync != nil {
		ranAhead = s.Limit.Sync.Kept + s.Limit.Sync.Undone
	}
	s.Warnings, s.WarningDetails = want.summary.Warnings, want.summary.WarningDetails
	same(t, got, want)
	return ranAhead
}

func awaitNote(t *testing.T, c *api.Client, job, note string) {
	t.Helper()
	await(t, c, job, note, func(j *api.JobStatus) bool { return j.Progress != nil && strings.Contains(j.Progress.Reason, note) })
}

func speculating(pause int) control.Spec {
	spec := slower(pause)
	spec.Values, spec.Nodes = setting.Values{Sync: "speculative"}, 3
	return spec
}

func TestAJobThatSpeculatesHasOneNodeAndSurvivesIt(t *testing.T) {
	t.Parallel()
	path, want := undisturbed(t)
	nodes := testCluster(t, 3, func(c *Config) { c.Workers, c.Control.LostAfter = 2, 300*time.Millisecond })
	job := submit(t, client(t, nodes[0]), path, speculating(8000))
	awaitNote(t, client(t, nodes[0]), job, usesOneNode)
	committed(t, nodes[0], job, 2)
	first := nodes[0].machine.state.Load().Job(job)
	lost := slices.IndexFunc(nodes, func(n *Node) bool { return n.Name() == first.Members[0] })
	must(t, nodes[lost].Close())
	n := nodes[(lost+1)%len(nodes)]
	c := client(t, n)
	runToEnd(t, c, job)
	last := n.machine.state.Load().Job(job)
	if len(first.Members) != 1 || len(last.Members) != 1 || len(last.Owner) != 2 || last.Recoveries != 1 {
		t.Errorf("ran on %v, then in %d regions on %v after %d recoveries; want one node with two regions, and one recovery",
			first.Members, len(last.Owner), last.Members, last.Recoveries)
	}
	if sameWithNote(t, fetch(t, c, job), want, usesOneNode) == 0 {
		t.Error("no event has run ahead")
	}
}

func TestAJobThatOutgrowsItsOneNodeRunsConservatively(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	path, want := undisturbed(t)
	for _, isForOneRun := range []bool{false, true} {
		t.Run(fmt.Sprint(isForOneRun), func(t *testing.T) {
			t.Parallel()
			var first atomic.Pointer[Node]
			nodes := testCluster(t, 3, func(c *Config) {
				var used atomic.Int64
				read := func() footprint.Sample {
					mib := int64(100)
					if n := first.Load(); n != nil && len(n.machine.state.Load().Jobs[0].Nodes()) == 1 {
						mib = min(used.Add(5)+900, 1000)
					}
					return footprint.Sample{Used: mib << 20, Own: mib << 20, Limit: 1000 << 20}
				}
				c.memory = &footprint.System{Read: read, Collect: func() {}, Kills: func() int64 { return 0 }}
				c.Workers, c.Control.Disposable = 2, isForOneRun
			})
			c := client(t, nodes[0])
			job := submit(t, c, path, speculating(8000))
			hasNodes(t, nodes[0], 1)
			first.Store(nodes[0])
			hasNodes(t, nodes[0], 3)
			runToEnd(t, c, job)
			note := "runs conservatively, because only a single node can speculate, and its state needs the memory"
			if n := sameWithNote(t, fetch(t, c, job), want, note); n > 0 {
				t.Errorf("%d events have run ahead on several nodes", n)
			}
		})
	}
}

func TestRanksThatSpeculateAllEndWithTheRunOfOne(t *testing.T) {
	tier.Full(t)
	r := newRanked(t)
	r.options.Pace, r.options.Sync = "", "speculative"
	r.change = func(c *Config) { c.Workers = 2 }
	r.start("abc", 3)
	want, err := local(t, r.options.File, control.Spec{})
	must(t, err)
	for _, name := range []string{"a", "b", "c"} {
		s, err := r.wait(name)
		must(t, err)
		wantParts(t, strings.Join(s.Warnings, "\n"), usesOneNode)
		if s.Digest != want.summary.Digest || s.Regions != 2 {
			t.Errorf("rank %s: digest %v in %d regions, want %v in 2", name, s.Digest, s.Regions, want.summary.Digest)
		}
	}
}

// surge returns a model with one event in a lookahead, or thousands while isDense is set. Its results
// are therefore not repeatable.
func surge(isDense *atomic.Bool) sim.Model {
	return sim.Define(sim.Model{Name: "surge", Summary: "has few events, then many"}, func(b *sim.Builder, _ *struct{}) error {
		b.AllowSpeculation()
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
		k := sim.DefineKind[sim.None](b, "clock", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(k, tick, func(c *sim.Context, _ *sim.None, _ sim.None) {
			if !isDense.Load() {
				tick.Send(c, sim.EntityID(c.Rand().IntN(100)+1), sim.Millisecond+c.Rand().ExpDuration(sim.Second/10), sim.None{})
			} else {
				c.Again(10 * sim.Microsecond)
			}
		})
		for range 100 {
			tick.Init(b, sim.Add(k, sim.Vec{}, sim.None{}), 0, sim.None{})
		}
		return nil
	})
}

func TestAJobHasOneNodeOnlyWhileItsLookaheadsAreSparse(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	var isDense atomic.Bool
	model := surge(&isDense)
	nodes := testCluster(t, 2, func(c *Config) {
		soonHandedOver(c)
		c.Models, c.Control.Stint = []sim.Model{model}, 200*time.Millisecond
	})
	bundle, err := scenario.Pack(file(t, "model: surge\nend: 10000 d\n"), scenario.Options{Models: []sim.Model{model}})
	must(t, err)
	c := client(t, nodes[0])
	// The cuts limit what is granted in sparse times, for which a handover would have to wait.
	spec := control.Spec{Checkpoints: control.Checkpoints{EverySim: sim.Second / 2}}
	job, err := c.Submit(patient(t), api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: spec, MaxNodes: 2})
	must(t, err)
	awaitNote(t, c, job, usesOneNode+", because a lookahead holds too little work")
	hasNodes(t, nodes[0], 1)
	isDense.Store(true)
	hasNodes(t, nodes[0], 2)
	if j := nodes[0].machine.state.Load().Job(job); j.Recoveries > 0 || j.OneNodeNote() != "" {
		t.Errorf("%d recoveries and the note %q, want neither", j.Recoveries, j.OneNodeNote())
	}
}

func TestANodeIsCrowdedIfTheOtherPartsWouldNotFit(t *testing.T) {
	growth := footprint.NewGuard()
	var part [][]byte
	for growth.Grown() < 8<<20 {
		part = append(part, make([]byte, 8<<20))
	}
	for _, c := range []struct {
		members int
		free    uint64
		want    bool
	}{{1, 0, false}, {5, 32 << 20, true}, {5, 1 << 40, false}} {
		x := crowding{growth: growth}
		if got := x.check(c.members, func() uint64 { return c.free }); got != c.want {
			t.Errorf("%d members and %d free bytes: crowded %t, want %t", c.members, c.free, got, c.want)
		}
	}
	runtime.KeepAlive(part)
}
