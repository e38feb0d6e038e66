package scaling

import (
	"errors"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/nodeloop"
)

// host is a simulated node with one core. It implements nodeloop.Host.
type host struct {
	c    *cluster
	id   int32
	name string
	loop *nodeloop.Loop
	// engine is nil on the coordinator's node.
	engine *engine
	agent  agent
	// relay is set once the host has held reports of others.
	relay bool

	// arrived, inputs and woken wait for the next turn.
	arrived []packet
	inputs  []control.Input
	woken   bool
	// sending holds the messages on their way from here, in the order of their arrival.
	sending               []packet
	turn, arrive, release timer

	// free is when the core has done the work charged so far, and busy is the sum of that work. The
	// events of the engine count in neither: they yield to it.
	free, busy time.Duration
	// read is the reading of Setting.Clock up to which the host's code has been charged.
	read     time.Time
	messages int
}

type packet struct {
	at       time.Duration
	from, to int32
	payload  []byte
}

// agent lets go of the messages of its last step. Those of a cut would otherwise stay in memory for
// every pair of nodes.
type agent struct {
	*control.Agent
	out []control.Output
}

func (a *agent) Step(now time.Duration, in control.Input) []control.Output {
	clear(a.out)
	a.out = a.Agent.Step(now, in)
	return a.out
}

func newHost(c *cluster, id int, name string) *host {
	h := &host{c: c, id: int32(id), name: name}
	h.turn.fire = h.takeTurn
	h.arrive.fire = h.deliver
	c.index[name] = id
	h.release.fire = h.needTurn
	if id < c.Nodes {
		h.engine = newEngine(h)
	}
	cfg := control.Config{Horizon: horizon, ExpectedNodes: c.Nodes}
	h.agent.Agent = control.NewAgent(name, boot, cfg, h.engine)
	h.loop = nodeloop.New(nodeloop.Config{Self: name, Boot: boot, Agent: &h.agent, Coordinator: control.NewCoordinator(name, cfg), Host: h, Relays: c.Relays})
	return h
}

// charge takes the core for some time.
func (h *host) charge(d time.Duration) {
	h.free, h.busy = max(h.free, h.c.now)+d, h.busy+d
}

func (h *host) chargeBytes(n int) { h.charge(time.Duration(float64(n) * h.c.Byte)) }

func (h *host) chargeMessage(payload []byte) {
	h.messages++
	h.charge(h.c.Message)
	h.chargeBytes(len(payload))
}

// timed reports whether the host is charged what its code really takes.
func (h *host) timed() bool { return (h.engine == nil || h.relay) && h.c.Clock != nil }

func (h *host) chargeCode() {
	if h.timed() {
		now := h.c.Clock()
		h.charge(now.Sub(h.read))
		h.read = now
	}
}

func (h *host) add(in control.Input) {
	h.inputs = append(h.inputs, in)
	h.needTurn()
}

func (h *host) wake() {
	h.woken = true
	h.needTurn()
}

func (h *host) needTurn() { h.c.schedule(&h.turn, max(h.c.now, h.free)) }

// takeTurn passes all that is waiting to the loop, as package server does.
func (h *host) takeTurn() {
	inbox := &h.c.inbox
	if h.timed() {
		h.read = h.c.Clock()
	}
	for _, in := range h.inputs {
		inbox.Add(in)
	}
	for _, p := range h.arrived {
		h.chargeMessage(p.payload)
		decoded, err := nodeloop.Decode(h.c.hosts[p.from].name, boot, p.payload)
		if err != nil {
			h.c.fail(err)
			return
		}
		inbox.Add(decoded.Input)
	}
	if h.woken {
		inbox.Wake()
	}
	h.inputs = nil
	h.arrived = nil
	h.woken = false
	h.loop.Turn(h.c.now, inbox)
	h.chargeCode()
	clear(h.agent.out)
	if wait := h.loop.Wait(); wait > 0 {
		h.relay = true
		h.c.schedule(&h.release, h.c.now+wait)
	}
}

// Send implements nodeloop.Links.
func (h *host) Send(to string, payload []byte) error {
	h.chargeCode()
	h.chargeMessage(payload)
	h.sending = append(h.sending, packet{h.free + h.c.Latency, h.id, int32(h.c.index[to]), payload})
	h.c.schedule(&h.arrive, h.sending[0].at)
	return nil
}

// deliver passes the first message on its way to its receiver.
func (h *host) deliver() {
	to := h.c.hosts[h.sending[0].to]
	to.arrived = append(to.arrived, h.sending[0])
	to.needTurn()
	h.sending[0], h.sending = (packet{}), h.sending[1:]
	if len(h.sending) == 0 {
		h.sending = nil
		return
	}
	h.c.schedule(&h.arrive, h.sending[0].at)
}

func (h *host) Boot(string) string             { return boot }
func (h *host) SendFailed(_ string, err error) { h.c.fail(err) }
func (h *host) Propose(cmd control.Command)    { h.c.apply(cmd) }
func (h *host) ExecutorEpoch() uint64          { return h.engine.epoch }
func (h *host) BacklogEnded()                  {}

// Note implements nodeloop.Host. An alarm ends the run.
func (h *host) Note(n control.Note) {
	if n.Level == control.Alarm {
		h.c.fail(errors.New(n.Text))
	}
}
