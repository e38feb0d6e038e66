package scaling

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

const (
	// flushNext is the least time between two flushes of a busy node.Part.
	flushNext = 300 * time.Microsecond
	// moveBytes is the size of a move in a parcel.
	moveBytes = 10
)

// engine stands for a node.Part, and flushes when that does. Its regions advance together, since a
// worker runs the one that is farthest behind. They have events at all times, and publish to all
// their neighbours whenever they run.
type engine struct {
	// Executor is nil: its other methods serve checkpoints, balancing and the end of a run.
	control.Executor
	h      *host
	c      *cluster
	epoch  uint64
	random *rand.Rand

	first  int // region
	bounds []sim.Time
	waits  []lbts.Grant
	peers  []peer
	// around lists the neighbours of each region.
	around [][]int

	// at is the time before which all events have run, and flushedAt what it was at the last flush,
	// at the wall time flushed.
	at, flushedAt sim.Time
	flushed       time.Duration
	hold, changed bool
	// cost is the node's wall time for a unit of simulated time. stepCost applies up to stepEnd.
	cost, stepCost float64
	stepEnd        sim.Time

	// running is set while the regions run to until, and yielded is the host's busy time that the
	// timer done allows for.
	running bool
	until   sim.Time
	done    timer
	yielded time.Duration
	next    milestone
}

// peer is a member that owns a neighbouring region.
type peer struct {
	member                   int
	sent, received, reported uint64
}

func newEngine(h *host) *engine {
	c := h.c
	e := &engine{h: h, c: c, random: rand.New(rand.NewPCG(c.Seed, uint64(h.id))), first: int(h.id) * c.grid.perNode}
	e.cost = c.Alone.Seconds() * c.Slowdown * e.vary(c.NodeDeviation)
	e.bounds, e.done.fire = make([]sim.Time, c.grid.perNode), e.ran
	for k := range e.bounds {
		e.around = append(e.around, c.grid.around(e.first+k))
		for _, j := range e.around[k] {
			if e.peer(j/c.grid.perNode) == nil {
				e.peers = append(e.peers, peer{member: j / c.grid.perNode})
			}
		}
	}
	return e
}

// vary draws a factor with a mean of 1.
func (e *engine) vary(deviation float64) float64 {
	return max(1+float64(deviation*e.random.NormFloat64()), 0.1)
}

func (e *engine) peer(member int) *peer {
	for k := range e.peers {
		if e.peers[k].member == member {
			return &e.peers[k]
		}
	}
	return nil
}

// reach records that the member has passed a milestone, unless it has before.
func (e *engine) reach(m milestone) {
	if e.next == m {
		e.next++
		e.c.pass(m)
	}
}

// run lets the regions run up to their bound or the next flush, if they can.
func (e *engine) run() {
	bound := slices.Min(e.bounds)
	if e.running || e.hold || e.at >= bound {
		return
	}
	e.reach(started)
	if e.at >= e.c.cutAt() {
		e.reach(resumed)
		return
	}
	if e.at >= e.stepEnd {
		e.stepEnd = e.stepEnd.Add(e.c.Lookahead)
		e.stepCost = e.cost * e.vary(e.c.StepDeviation)
	}
	from := max(e.c.now, e.h.free)
	after := func(since time.Duration) sim.Time { return e.at + sim.Time(float64(e.flushed+since-from)/e.stepCost) }
	flush := min(after(e.c.ReportEvery), max(after(flushNext), e.flushedAt.Add(e.c.Lookahead/2)))
	e.running, e.yielded = true, e.h.busy
	e.until = min(bound, e.stepEnd, max(flush, e.at.Add(100*sim.Microsecond))) // at least one time slice
	e.c.schedule(&e.done, from+time.Duration(float64(e.until-e.at)*e.stepCost))
}

// ran ends what run began, once the time that messages took meanwhile is made up for.
func (e *engine) ran() {
	if lost := e.h.busy - e.yielded; lost > 0 {
		e.yielded = e.h.busy
		e.c.schedule(&e.done, e.c.now+lost)
		return
	}
	e.running = false
	e.at = e.until
	e.changed = true
	if e.at >= e.c.warmAt() {
		e.reach(warm)
	}
	if e.at >= e.c.cutAt() {
		e.reach(atCut)
	}
	since := e.c.now - e.flushed
	due := since > e.c.ReportEvery || (since > flushNext && e.at >= e.flushedAt.Add(e.c.Lookahead/2))
	if due || e.hold || e.at >= slices.Min(e.bounds) {
		e.h.wake() // Collect goes on
		return
	}
	e.run()
}

func (e *engine) Collect() control.Collected {
	c := control.Collected{Changed: e.changed}
	published := e.at > e.flushedAt
	if published {
		c.Observations = e.observationFrame()
		e.h.chargeBytes(int(e.at.Sub(e.flushedAt).Seconds() * e.c.FrameBytes))
		for k := range e.peers {
			p := &e.peers[k]
			p.sent++
			c.Batches = append(c.Batches, control.Outgoing{To: p.member, Number: p.sent})
		}
		// The frames are empty. A member receives as many bytes as it sends.
		e.h.chargeBytes(int(e.at.Sub(e.flushedAt).Seconds() * e.c.FrameBytes))
	}
	for k := 0; k < len(e.around) && e.changed; k++ {
		c.Reports = append(c.Reports, e.report(k, published))
	}
	for k := range e.peers {
		e.peers[k].reported = e.peers[k].received
	}
	e.changed = false
	e.flushed = e.c.now
	e.flushedAt = e.at
	e.run()
	c.Busy = e.running
	return c
}

// report returns the report of the member's region k.
func (e *engine) report(k int, published bool) lbts.Report {
	r := lbts.Report{Region: e.first + k, Next: e.at}
	for _, j := range e.around[k] {
		p := e.peer(j / e.c.grid.perNode)
		if published {
			r.Sent = append(r.Sent, lbts.Sent{To: j, Batch: p.sent, Least: e.flushedAt.Add(e.c.Lookahead)})
		}
		if p.received > p.reported {
			r.Received = append(r.Received, lbts.Received{From: j, Batch: p.received})
		}
	}
	return r
}

func (e *engine) Grant(grants []lbts.Grant) error {
	e.waits = append(e.waits, grants...)
	e.retryGrants()
	return nil
}

// retryGrants applies the grants whose frames have arrived.
func (e *engine) retryGrants() {
	e.waits = slices.DeleteFunc(e.waits, func(g lbts.Grant) bool {
		for _, n := range g.Needs {
			if e.peer(n.From/e.c.grid.perNode).received < n.Batch {
				return false
			}
		}
		e.bounds[g.Region-e.first] = max(e.bounds[g.Region-e.first], g.Bound)
		return true
	})
	e.run()
}

func (e *engine) Receive(from int, n uint64, _ []byte) error {
	e.peer(from).received, e.changed = n, true
	if !e.running {
		e.h.wake()
	}
	e.retryGrants()
	return nil
}

func (e *engine) Hold(on bool) {
	e.hold = on
	e.run()
}

// chargeMoves charges one end of a parcel with the moves of a member.
func (e *engine) chargeMoves(parcels int, each time.Duration) {
	e.h.charge(time.Duration(parcels*e.c.Moves) * each)
	e.h.chargeBytes(parcels * e.c.Moves * moveBytes)
}

func (e *engine) Cut(t sim.Time) ([][]byte, error) {
	if t != e.at {
		return nil, fmt.Errorf("cut at %v while node %s is at %v", t, e.h.name, e.at)
	}
	e.h.charge(time.Duration(float64(e.c.Cut) * e.cost / e.c.Alone.Seconds() / e.c.Slowdown))
	e.chargeMoves(e.c.Nodes-1, e.c.MoveOut)
	return make([][]byte, e.c.Nodes), nil
}

func (e *engine) TakeParcel(int, []byte) error {
	e.chargeMoves(1, e.c.MoveIn)
	return nil
}

func (e *engine) EndCut() ([]sim.Time, error) {
	return slices.Repeat([]sim.Time{e.at}, len(e.bounds)), nil
}

func (e *engine) Prepare(job *control.Job, _ int) {
	e.epoch = job.Epoch
	e.h.add(control.Prepared{Epoch: job.Epoch})
}

func (e *engine) Shape() control.Shape {
	return control.Shape{End: sim.Never, CutEvery: sim.Duration(e.c.cutAt()), Lookahead: []sim.Duration{e.c.Lookahead}, Workers: 1}
}

func (e *engine) State() (list []control.RegionState) {
	for k, bound := range e.bounds {
		list = append(list, control.RegionState{Region: e.first + k, Next: e.at, Held: bound})
	}
	return list
}

func (e *engine) Counters() []loadbalance.Counters {
	return make([]loadbalance.Counters, len(e.bounds))
}

func (e *engine) Floor(sim.Time, []uint64) error { return nil }

func (e *engine) Drop(reason string) {
	e.c.fail(fmt.Errorf("node %s has dropped the job: %s", e.h.name, reason))
}
