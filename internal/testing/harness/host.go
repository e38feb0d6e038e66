package harness

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// tickEvery and horizon are those of package server.
const tickEvery, horizon = 50 * time.Millisecond, 250 * time.Millisecond

// host is a node. It implements nodeloop.Host and, with executor.go, control.Executor.
type host struct {
	*node.Part
	withoutRestore
	c     *cluster
	name  string
	index int
	job   *control.Job
	bell  chan struct{}
	// isHolding is set while a timer runs for the reports that the host holds as a relay.
	isHolding atomic.Bool

	// mu guards inbox, and owed, which is the time for receiving it.
	mu    sync.Mutex
	inbox nodeloop.Inbox
	owed  time.Duration

	loop, recorder goroutine
	// writers and readers hold the ends of the links, by the index of the other host.
	writers, readers []goroutine
	// timer is nil unless the scenario is real.
	timer *parallel.Timer
	// taken is all the time that the goroutines above have taken from each worker, and takenUntil
	// is when the workers have their cores again.
	taken, takenUntil time.Duration
	// unslept is the time of handlers that pay has yet to sleep for; see Job.Grain.
	unslept time.Duration

	spent Spent
	// cutBegan is the wall time at which the newest cut started.
	cutBegan time.Duration
	// recording is nil unless the host is the recorder.
	recording *recording

	counts   Counts
	framesTo []int
	sent     int
	// passed is how many of Job.From and Job.To the member has passed. passedAt and countsAt hold
	// the wall time and its counts when it did.
	passed   int
	passedAt [2]time.Duration
	countsAt [2]Counts
}

func (c *cluster) addHost(name string) *host {
	h := &host{c: c, name: name, index: len(c.hosts), bell: make(chan struct{}, 1), framesTo: make([]int, c.Nodes)}
	h.writers = make([]goroutine, c.Nodes+1)
	h.readers = make([]goroutine, c.Nodes+1)
	if c.isReal {
		h.timer = &parallel.Timer{Of: cputime.Of}
	}
	c.byName[name], c.hosts = h, append(c.hosts, h)
	return h
}

// serve runs the message loop until the run is over.
func (h *host) serve() {
	cfg := control.Config{Horizon: horizon, ExpectedNodes: h.c.Nodes}
	var coordinator nodeloop.Coordinator = control.NewCoordinator(h.name, cfg)
	if h.c.Workers > 1 {
		coordinator = timedCoordinator{coordinator, h}
	}
	loop := nodeloop.New(nodeloop.Config{
		Self: h.name, Boot: boot, Host: h, Agent: control.NewAgent(h.name, boot, cfg, h), Coordinator: coordinator,
	})
	var ticks <-chan time.Time
	if h == h.c.leader {
		ticks = time.Tick(tickEvery)
	}
	var inbox nodeloop.Inbox
	for {
		select {
		case <-h.c.done:
			if h.Part != nil {
				h.Stop()
			}
			if h.recording != nil {
				h.recording.assembly.Close()
			}
			return
		case <-ticks:
			h.add(control.Tick{}, 0)
		case <-h.bell:
			h.charge(&h.spent.Messages, h.swapInbox(&inbox))
			loop.Turn(h.c.now(), &inbox)
			if wait := loop.Wait(); wait > 0 && !h.isHolding.Swap(true) {
				time.AfterFunc(wait, h.endHolding)
			}
		}
	}
}

// timedCoordinator charges the coordinator's measured processor time in a real scenario. That time
// grows with the number of regions, so Costs.Protocol covers it only if each node has one region.
type timedCoordinator struct {
	plain nodeloop.Coordinator
	h     *host
}

// StepAll implements nodeloop.Coordinator.
func (c timedCoordinator) StepAll(now time.Duration, ins []control.Input) (outs []control.Output) {
	c.h.perform(&c.h.loop, &c.h.spent.Messages, func() { outs = c.plain.StepAll(now, ins) })
	return outs
}

// swapInbox exchanges an empty inbox for the host's, and returns the time for receiving that.
func (h *host) swapInbox(empty *nodeloop.Inbox) (owed time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	*empty, h.inbox = h.inbox, *empty
	owed, h.owed = h.owed, 0
	return owed
}

func (h *host) endHolding() {
	h.isHolding.Store(false)
	h.add(control.Due{}, 0)
}

// add queues an input that takes some time to receive or, for nil, a look at the executor.
func (h *host) add(in control.Input, cost time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.owed += cost
	if in == nil {
		h.inbox.Wake()
	} else {
		h.inbox.Add(in)
	}
	select {
	case h.bell <- struct{}{}:
	default:
	}
}

// notePassing notes the counts if the member has just passed Job.From or Job.To.
func (h *host) notePassing(now sim.Time) {
	c, mark := h.c, h.passed
	if mark == 2 || now < [2]sim.Time{c.From, c.To}[mark] {
		return
	}
	h.passedAt[mark], h.countsAt[mark] = c.now(), h.counts
	h.passed++
	c.passed[mark]++
	if c.passed[mark] == (c.Nodes+1)/2 {
		c.leaderAt[mark] = c.leader.counts
	}
}

// Send implements nodeloop.Links.
func (h *host) Send(name string, payload []byte) error {
	c, to := h.c, h.c.byName[name]
	decoded, err := nodeloop.Decode(h.name, boot, slices.Clone(payload))
	if err != nil {
		return err
	}
	var frame, parcel time.Duration // to encode, and again to apply
	c.mu.Lock()
	h.sent++
	h.counts.Messages++
	to.counts.Messages++
	switch decoded.Input.(control.Heard).Message.(type) {
	case *control.Batch:
		h.counts.Frames++
		h.framesTo[to.index]++
		frame = forBytes(len(payload), c.Costs.FrameByte)
	case *control.Parcel:
		h.counts.Parcels++
		parcel = forBytes(len(payload), c.Costs.ParcelByte)
	}
	c.mu.Unlock()

	eachEnd := c.Costs.Message + forBytes(len(payload), c.Costs.Byte)
	owed := frame + parcel + c.Costs.Protocol
	delay := c.Costs.Latency
	if c.Workers == 1 {
		h.charge(&h.spent.Messages, eachEnd+frame+parcel)
		owed += eachEnd
	} else {
		h.takeCores(&h.spent.Messages, frame) // workers encode their own frames
		h.charge(&h.spent.Messages, parcel)
		delay = h.carry(to, eachEnd)
	}
	if c.Costs.Latency == 0 || c.Costs.Message == 0 { // timers of one instant may fire in any order
		to.add(decoded.Input, owed)
	} else {
		time.AfterFunc(delay, func() { to.add(decoded.Input, owed) })
	}
	return nil
}

// carry books a message on both ends of a link, and returns the time until the message has been read.
func (h *host) carry(to *host, eachEnd time.Duration) time.Duration {
	now := h.c.now()
	took := parallel.Took{Serial: eachEnd}
	written := h.book(&h.writers[to.index], now, &h.spent.Messages, took)
	read := to.book(&to.readers[h.index], written+h.c.Costs.Latency, &to.spent.Messages, took)
	return read - now
}

// Note implements nodeloop.Host. An alarm ends the run.
func (h *host) Note(n control.Note) {
	if n.Level == control.Alarm {
		h.Drop(n.Text)
	}
}

// ExecutorEpoch implements nodeloop.Host.
func (h *host) ExecutorEpoch() uint64 {
	if h.job == nil {
		return 0
	}
	return h.job.Epoch
}

func (h *host) Boot(string) string             { return boot }
func (h *host) SendFailed(_ string, err error) { h.Drop(err.Error()) }
func (h *host) Propose(cmd control.Command)    { h.c.apply(cmd) }
func (h *host) BacklogEnded()                  {}
