package node_test

import (
	"context"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// testCluster simulates a cluster on one thread: the Parts of one run, links that deliver in order
// at random moments, and a minimal coordinator around an lbts.Solver.
type testCluster struct {
	t      testing.TB
	rand   *sim.Rand
	parts  []*node.Part
	owner  []int
	solver *lbts.Solver
	shape  control.Shape

	links [][]func() // by from*(n+1)+to; the coordinator is n
	late  []func()   // grants, which may overtake one another

	// windows is set if the members have a PartOptions.Window, and window is the end of the last.
	windows bool
	window  sim.Time
	width   sim.Duration
	reports int
	// speculative, if not 0, is the width of windows in which the only member speculates.
	speculative sim.Duration
	// sums is set if the members have an Adder.
	sums bool

	// cap is the next cut, stopAt the next time at which entities may end the run.
	cap, stopAt sim.Time
	stopAsked   bool
	// failure is the first that was reported, and hop the largest Collected.Hop.
	failure  *control.Failure
	hop      float64
	nextObs  []uint64
	merger   *node.Merger
	assembly *node.Assembly
	cuts     int
	last     []sim.Time // bounds sent, by region
	// before, if not nil, is called before a cut.
	before func()
	// after, if not nil, is called at the end of a cut.
	after func(at sim.Time)
	// also holds background tasks that may run at any step. Each is removed once it returns false.
	also []func() bool
	// keep, if not nil, is called with everything that is sent to member 0.
	keep func(sort string, data []byte)
}

func (c *testCluster) show(sort string, to int, data []byte) {
	if c.keep != nil && to == 0 {
		c.keep(sort, data)
	}
}

func newTestCluster(t testing.TB, seed uint64, members, each int, program func() *sim.Program, sink sim.Sink) *testCluster {
	return newTestClusterWith(t, seed, members, each, program, sink, func(int, *node.PartOptions) {})
}

func newTestClusterWith(t testing.TB, seed uint64, members, each int, program func() *sim.Program, sink sim.Sink, adjust func(m int, o *node.PartOptions)) *testCluster {
	r := sim.NewRand(seed, 1234)
	c := &testCluster{t: t, rand: &r, nextObs: make([]uint64, members)}
	for m := range members {
		for range each {
			c.owner = append(c.owner, m)
		}
	}
	for m := range members {
		o := node.PartOptions{Owner: c.owner, Me: m, Workers: 1, Observe: true, Trace: true, Bins: 10}
		adjust(m, &o)
		c.windows = o.Window > 0
		p, err := node.NewPart(context.Background(), program(), o)
		if err != nil {
			t.Fatal(err)
		}
		c.parts = append(c.parts, p)
	}
	c.shape = c.parts[0].Shape()
	for m, p := range c.parts {
		if p.Shape().Digest != c.shape.Digest {
			t.Fatalf("member %d sees another program", m)
		}
	}
	c.links = make([][]func(), (members+1)*(members+1))
	prog := program()
	c.merger, c.assembly = node.NewMerger(prog, members, sink), node.NewAssembly(prog, members)
	c.open()
	return c
}

func (c *testCluster) open() {
	c.newSolver()
	c.reopen(0)
}

func (c *testCluster) newSolver() {
	s, err := lbts.New(c.matrix())
	c.must(err)
	c.solver = s
}

func (c *testCluster) matrix() *lbts.Matrix {
	n := len(c.owner)
	m := lbts.NewMatrix(n)
	for to := range n {
		for from := range n {
			switch {
			case from == to:
			case len(c.shape.Lookahead) == 1:
				m.Set(from, to, c.shape.Lookahead[0])
			default:
				m.Set(from, to, c.shape.Lookahead[to*n+from])
			}
		}
	}
	c.must(m.Close())
	return m
}

// nexts lists the next event of every region.
func (c *testCluster) nexts() (next []sim.Time) {
	for _, p := range c.parts {
		for _, s := range p.State() {
			next = append(next, s.Next)
		}
	}
	return next
}

func (c *testCluster) must(err error) {
	if err != nil {
		c.t.Helper()
		c.t.Fatal(err)
	}
}

func (c *testCluster) reopen(at sim.Time) {
	c.shape = c.parts[0].Shape()
	c.must(c.solver.Reopen(at, c.matrix(), c.nexts()))
	c.window, c.width = 0, sim.Forever
	for _, p := range c.parts {
		c.width = min(c.width, p.WindowWidth())
	}
	c.cap, c.stopAt = lbts.Cuts{Regions: len(c.owner), End: c.shape.End, Every: c.shape.CutEvery, StopEvery: c.shape.StopEvery}.Next(at, at)
	c.grant()
}

// grant queues new grants for the regions.
func (c *testCluster) grant() {
	defer c.moveWindow()
	if c.hop > 0 {
		return
	}
	if c.solver.Cap(c.cap); c.failure != nil {
		c.solver.Cap(min(c.cap, c.failure.Time+1))
	}
	for i, m := range c.owner {
		if bound := c.solver.Offer(i); bound == c.solver.Given(i) || bound <= c.solver.Effective(i) && c.rand.Bernoulli(0.8) {
			continue
		}
		g := c.solver.Grant(i, nil)
		c.late = append(c.late, func() { c.must(c.parts[m].Grant([]lbts.Grant{g})) })
	}
}

// moveWindow queues a new window for all members, or closes the last after a failure.
func (c *testCluster) moveWindow() {
	if !c.windows && c.speculative == 0 {
		return
	}
	width, end := c.width, sim.Time(0)
	if c.speculative > 0 {
		width = c.speculative
	}
	if c.failure == nil && c.hop == 0 && width > 0 {
		end = c.solver.Window(width)
	}
	if end == c.window {
		return
	}
	c.window = end
	n := len(c.parts)
	for m, p := range c.parts {
		if c.speculative > 0 {
			c.links[n*(n+1)+m] = append(c.links[n*(n+1)+m], func() { p.Speculate(end) })
			continue
		}
		var needs []lbts.Need
		for i, owner := range c.owner {
			if owner == m {
				needs = c.solver.Needs(i, end, needs)
			}
		}
		c.links[n*(n+1)+m] = append(c.links[n*(n+1)+m], func() { c.must(p.Open(end, needs)) })
	}
}

// flush collects what a part has to send and to report.
func (c *testCluster) flush(m int) {
	n := len(c.parts)
	got := c.parts[m].Collect()
	c.must(got.Fault)
	c.stopAsked = c.stopAsked || got.StopAsked
	for _, b := range got.Batches {
		c.show("events", b.To, b.Data)
		c.links[m*(n+1)+b.To] = append(c.links[m*(n+1)+b.To], func() { c.must(c.parts[b.To].Receive(m, b.Number, b.Data)) })
	}
	if got.Observations != nil {
		c.nextObs[m]++
		c.show("observations", 0, got.Observations)
		c.must(c.merger.Take(m, c.nextObs[m], got.Observations))
	}
	if got.Changed {
		c.links[m*(n+1)+n] = append(c.links[m*(n+1)+n], func() {
			if f := got.Failure; f != nil && (c.failure == nil || f.Before(c.failure)) {
				c.failure = f
			}
			c.hop = max(c.hop, got.Hop)
			c.reports++
			if c.must(c.solver.ReportAll(got.Reports)); c.sums && c.hop == 0 && c.rand.Bernoulli(0.3) {
				c.release()
			}
			c.grant()
		})
	}
}

// step performs one random action, and reports whether there may be more to do.
func (c *testCluster) step() bool {
	link := slices.IndexFunc(c.links, func(l []func()) bool { return len(l) > 0 })
	pick := func(n int) int { return int(c.rand.IntN(int64(n))) }
	switch what := pick(4); {
	case what == 0 && link >= 0:
		for link = pick(len(c.links)); len(c.links[link]) == 0; {
			link = pick(len(c.links))
		}
		deliver := c.links[link][0]
		c.links[link] = c.links[link][1:]
		deliver()
	case what == 1 && len(c.late) > 0:
		i := pick(len(c.late))
		grant := c.late[i]
		c.late = slices.Delete(c.late, i, i+1)
		grant()
	case what == 2 && len(c.also) > 0:
		if i := pick(len(c.also)); !c.also[i]() {
			c.also = slices.Delete(c.also, i, i+1)
		}
	default:
		m := pick(len(c.parts))
		ran := c.parts[m].Turn()
		if c.rand.Bernoulli(0.5) {
			c.flush(m)
		}
		return ran || link >= 0 || len(c.late) > 0
	}
	return true
}

// settle runs until no region can run and nothing is in flight.
func (c *testCluster) settle() {
	for quiet := 0; quiet < 1; {
		for c.step() {
		}
		moved := false
		for m, p := range c.parts {
			for p.Turn() {
				moved = true
			}
			c.flush(m)
		}
		for _, l := range c.links {
			moved = moved || len(l) > 0
		}
		if !moved && len(c.late) == 0 {
			quiet++
		}
	}
}

// run runs a model that does not fail.
func (c *testCluster) run() *node.Outcome {
	out := c.tryRun()
	if out == nil {
		c.t.Fatalf("failure %v, hop %g", c.failure, c.hop)
	}
	return out
}

// tryRun runs to the end and returns the outcome, or nil after a failure or a long jump.
func (c *testCluster) tryRun() *node.Outcome {
	for {
		if c.settle(); c.sums {
			c.collectDeferred()
		}
		floor, end := c.solver.Floor(), c.shape.End
		switch {
		case c.hop > 0:
			return nil
		case c.failure != nil:
			c.must(c.merger.Floor(c.failure.Time, c.nextObs))
			return nil
		case floor < c.cap || !c.solver.Drained():
			c.t.Fatalf("stuck below %v: %s", c.cap, c.solver.Describe())
		case c.stopAsked && c.stopAt <= floor && c.stopAt < end:
			return c.finish(c.stopAt, control.EndStopped)
		case c.cap >= end || floor >= end:
			return c.finish(end, control.EndReached)
		}
		c.must(c.merger.Floor(floor, c.nextObs))
		c.cut(floor)
	}
}

func (c *testCluster) cut(at sim.Time) {
	c.cuts++
	if c.before != nil {
		c.before()
	}
	c.late = nil
	clear(c.links[len(c.parts)*(len(c.parts)+1):])
	parcels := make([][][]byte, len(c.parts))
	for m, p := range c.parts {
		out, err := p.Cut(at)
		c.must(err)
		parcels[m] = out
	}
	for from := range c.parts {
		for to, p := range c.parts {
			if to != from {
				c.show("parcel", to, parcels[from][to])
				c.must(p.TakeParcel(from, parcels[from][to]))
			}
		}
	}
	for _, p := range c.parts {
		_, err := p.EndCut()
		c.must(err)
	}
	if c.after != nil {
		c.after(at)
	}
	c.reopen(at)
}

func (c *testCluster) finish(at sim.Time, how control.Ending) *node.Outcome {
	c.must(c.merger.Floor(at, c.nextObs))
	for len(c.also) > 0 {
		if !c.also[0]() {
			c.also = c.also[1:]
		}
	}
	for m, p := range c.parts {
		c.must(p.Result(at, func(piece []byte, last bool) error {
			c.show("result", 0, piece)
			_, err := c.assembly.Take(m, piece, last)
			return err
		}))
	}
	out, err := c.assembly.Outcome(at, how)
	c.must(err)
	return out
}
