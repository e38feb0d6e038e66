package harness

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/nodeloop"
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

	// charged is all the time of the message loop so far, and freeAt the end of its current work.
	charged, freeAt time.Duration
	// unslept is the work of handlers that has not taken its time yet.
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
	c.byName[name], c.hosts = h, append(c.hosts, h)
	return h
}

// serve runs the message loop until the run is over.
func (h *host) serve() {
	cfg := control.Config{Horizon: horizon, ExpectedNodes: h.c.Nodes}
	loop := nodeloop.New(nodeloop.Config{
		Self: h.name, Boot: boot, Host: h,
		Agent: control.NewAgent(h.name, boot, cfg, h), Coordinator: control.NewCoordinator(h.name, cfg),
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

// charge takes time on the message loop, and adds it to a field of h.spent.
func (h *host) charge(account *time.Duration, d time.Duration) {
	if d == 0 {
		return
	}
	h.c.mu.Lock()
	*account += d
	h.charged += d
	h.freeAt = h.c.now() + d
	h.c.mu.Unlock()
	time.Sleep(d)
}

// perform calls work, which must not block. For a real scenario, it then charges the processor time.
func (h *host) perform(account *time.Duration, work func()) {
	if h.c.isReal {
		h.charge(account, cputime.Of(work))
	} else {
		work()
	}
}

// pay takes the time of a handler and, on a single core, of the messages that interrupt it.
func (h *host) pay(now sim.Time, work time.Duration) {
	c := h.c
	c.mu.Lock()
	defer c.mu.Unlock()
	h.notePassing(now)
	h.spent.Handlers += work
	if now >= c.From && now < c.To {
		c.work += work
	}
	h.unslept += work
	if h.unslept < c.Grain {
		return
	}
	sharesCore := c.Workers == 1
	left := h.unslept
	h.unslept = 0
	if sharesCore {
		left += max(h.freeAt-c.now(), 0)
	}
	for left > 0 {
		before := h.charged
		c.mu.Unlock()
		time.Sleep(left)
		c.mu.Lock()
		left = 0
		if sharesCore {
			left = h.charged - before
		}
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
	eachEnd := c.Costs.Message + forBytes(len(payload), c.Costs.Byte)
	c.mu.Lock()
	h.sent++
	h.counts.Messages++
	to.counts.Messages++
	switch decoded.Input.(control.Heard).Message.(type) {
	case *control.Batch:
		h.counts.Frames++
		h.framesTo[to.index]++
		eachEnd += forBytes(len(payload), c.Costs.FrameByte)
	case *control.Parcel:
		h.counts.Parcels++
		eachEnd += forBytes(len(payload), c.Costs.ParcelByte)
	}
	c.mu.Unlock()
	h.charge(&h.spent.Messages, eachEnd)
	if c.Costs.Latency == 0 || c.Costs.Message == 0 { // timers of one instant may fire in any order
		to.add(decoded.Input, eachEnd+c.Costs.Protocol)
	} else {
		time.AfterFunc(c.Costs.Latency, func() { to.add(decoded.Input, eachEnd+c.Costs.Protocol) })
	}
	return nil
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
