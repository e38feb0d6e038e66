package node_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/nodeloop"
	"github.com/simnode/simnode/sim"
)

// virtualCluster runs real members under the real coordinator, on the clock of synctest. Messages
// and the replicated log take no time.
type virtualCluster struct {
	t     *testing.T
	load  workload
	work  atomic.Int64
	hosts map[string]*virtualHost
	// state belongs to the coordinator's goroutine.
	state    *control.State
	finished chan struct{}
	finish   func()
}

const virtualNodes, virtualBoot = 4, "1"

// speedupOnNodes divides the workers among virtualNodes members.
func (l workload) speedupOnNodes(t *testing.T, balance string) (speedup float64) {
	synctest.Test(t, func(t *testing.T) {
		c := &virtualCluster{t: t, load: l, hosts: map[string]*virtualHost{}, state: &control.State{}}
		c.finished = make(chan struct{})
		c.finish = sync.OnceFunc(func() { close(c.finished) })
		regions := choice.FirstRegions(l.program(t, nil), virtualNodes, l.Workers/virtualNodes)
		start := &control.Start{Job: "job-1"}
		for i := range virtualNodes {
			start.Members = append(start.Members, c.addHost(fmt.Sprint("n", i)).name)
			start.Boots = append(start.Boots, virtualBoot)
			start.Owner = append(start.Owner, slices.Repeat([]int{i}, regions/virtualNodes)...)
		}
		leader := c.addHost("leader")
		bundle := []byte("load")
		hash := fmt.Sprintf("%x", sha256.Sum256(bundle))
		leader.Propose(control.Command{Key: "a", Upload: &control.Upload{Hash: hash, Size: len(bundle), Data: bundle}})
		leader.Propose(control.Command{Key: "b", Submit: &control.Submit{Bundle: hash, Spec: control.Spec{Balance: balance}}})
		leader.Propose(control.Command{Key: "c", Start: start})
		leader.add(control.Lead{Term: 1})

		began := time.Now()
		var hosts sync.WaitGroup
		for _, h := range c.hosts {
			hosts.Go(func() { h.serve(h == leader) })
		}
		<-c.finished
		speedup = float64(c.work.Load()) / float64(time.Since(began))
		hosts.Wait()
	})
	return speedup
}

// virtualHost implements nodeloop.Host and control.Executor.
type virtualHost struct {
	*node.Part
	withoutStorage
	c     *virtualCluster
	name  string
	epoch uint64
	bell  chan struct{}
	mu    sync.Mutex
	inbox nodeloop.Inbox
}

// withoutStorage stands for the methods of an executor that such a job never calls.
type withoutStorage struct{ control.Executor }

func (c *virtualCluster) addHost(name string) *virtualHost {
	c.hosts[name] = &virtualHost{c: c, name: name, bell: make(chan struct{}, 1)}
	return c.hosts[name]
}

func (h *virtualHost) serve(leads bool) {
	cfg := control.Config{Horizon: 250 * time.Millisecond, ExpectedNodes: virtualNodes}
	loop := nodeloop.New(nodeloop.Config{
		Self: h.name, Boot: virtualBoot, Host: h,
		Agent: control.NewAgent(h.name, virtualBoot, cfg, h), Coordinator: control.NewCoordinator(h.name, cfg),
	})
	var ticks <-chan time.Time
	if leads {
		ticks = time.Tick(50 * time.Millisecond)
	}
	for began := time.Now(); ; {
		select {
		case <-h.c.finished:
			if h.Part != nil {
				h.Stop()
			}
			return
		case <-ticks:
			h.add(control.Tick{})
		case <-h.bell:
			h.mu.Lock()
			inbox := h.inbox
			h.inbox = nodeloop.Inbox{}
			h.mu.Unlock()
			loop.Turn(time.Since(began), &inbox)
		}
	}
}

// add queues an input or, for nil, a look at the executor.
func (h *virtualHost) add(in control.Input) {
	h.mu.Lock()
	defer h.mu.Unlock()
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

func (h *virtualHost) Send(to string, payload []byte) error {
	decoded, err := nodeloop.Decode(h.name, virtualBoot, slices.Clone(payload))
	h.c.hosts[to].add(decoded.Input)
	return err
}

func (h *virtualHost) Propose(cmd control.Command) {
	state, answer := h.c.state.Apply(cmd)
	if answer.Error != "" {
		h.Drop(answer.Error)
	}
	h.c.state = state
	for _, other := range h.c.hosts {
		other.add(control.Applied{State: state})
	}
}

func (h *virtualHost) Prepare(job *control.Job, me int) {
	part, err := node.NewPart(h.c.t.Context(), h.c.load.program(h.c.t, &h.c.work), node.PartOptions{
		Owner: job.Owner, Me: me, Workers: h.c.load.Workers / virtualNodes, Wake: func() { h.add(nil) },
	})
	if err != nil {
		h.Drop(err.Error())
		return
	}
	h.Part, h.epoch = part, job.Epoch
	tolls.OnPart(part)
	part.Start()
	h.add(control.Prepared{Epoch: job.Epoch})
}

// Cut takes its time on one worker, since parcels are encoded and decoded by one.
func (h *virtualHost) Cut(t sim.Time) ([][]byte, error) {
	parcels, err := h.Part.Cut(t)
	time.Sleep(tolls.Pause(h.c.load.Entities/h.c.load.Workers, h.Leaving(), 1))
	return parcels, err
}

// Samples also takes the time of the coordinator's plan.
func (h *virtualHost) Samples(t sim.Time) [][]loadbalance.Sample {
	samples := h.Part.Samples(t)
	time.Sleep(tolls.Sample * virtualNodes * time.Duration(len(slices.Concat(samples...))))
	return samples
}

func (h *virtualHost) Finish(_ sim.Time, _ control.Ending, reason string) {
	if reason != "" {
		h.c.t.Error(reason)
	}
	h.c.finish()
}

func (h *virtualHost) Drop(reason string) {
	h.c.t.Errorf("%s: %s", h.name, reason)
	h.c.finish()
}

func (h *virtualHost) Note(n control.Note) {
	if n.Level == control.Alarm {
		h.Drop(n.Text)
	}
}

func (h *virtualHost) Boot(string) string                   { return virtualBoot }
func (h *virtualHost) SendFailed(_ string, err error)       { h.Drop(err.Error()) }
func (h *virtualHost) ExecutorEpoch() uint64                { return h.epoch }
func (h *virtualHost) BacklogEnded()                        {}
func (h *virtualHost) Floor(sim.Time, []uint64) error       { return nil }
func (h *virtualHost) TakeRestored(int, []byte, bool) error { return nil }
func (h *virtualHost) Checkpoint(uint64, sim.Time, int)     { h.Drop("a checkpoint was not expected") }
