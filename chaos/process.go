package chaos

import (
	"fmt"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/lbts"
)

// process is one process of a node. It drives the production message loop in simulated time, as its
// nodeloop.Host.
type process struct {
	*host
	boot   string
	born   time.Duration
	over   bool
	loop   *nodeloop.Loop
	inbox  nodeloop.Inbox
	frames nodeloop.Frames
	agent  *control.Agent
	coord  *control.Coordinator
	exec   *executor
	peers  []*peer // nil for itself
	// shift is the sum of the clock's jumps.
	shift time.Duration
	// leaving is set once the process has announced that it is shutting down.
	leaving bool
	// draining is set while the process wants to hand its regions over.
	draining bool

	// arrivals run in order at the start of the message loop's next iteration.
	arrivals []func()
	// scheduled is set while the message loop's next iteration is scheduled.
	scheduled bool
	// relayArmed is set while an iteration is scheduled for the reports that the process holds.
	relayArmed bool
	// stopped holds the actions that fell due while the process was stopped.
	stopped []func()
	// hearing is the message that the agent is handling, before any mutation. It is nil for other
	// inputs.
	hearing *control.Heard
	// term is the highest term that the agent has received in its epoch.
	term    uint64
	applied int
	// last is the agent's status at the previous check.
	last control.AgentStatus
	// newest is the highest epoch that the agent has been in.
	newest uint64
	// view is what its coordinator knows, and views what it knew at each tick of its last step.
	view  view
	views []view
	// late holds the sent batches that a mutant reports late. It is never iterated.
	late map[int][]lbts.Sent
}

func newProcess(h *host) *process {
	s := h.w.settings
	p := &process{host: h, boot: fmt.Sprintf("%s.%d", h.name, h.boots), born: h.w.now}
	p.exec = &executor{p: p, w: h.w}
	p.agent = control.NewAgent(h.name, p.boot, s.config, h.w.mutant.executor(p.exec))
	p.coord = control.NewCoordinator(h.name, h.w.mutant.config(s.config))
	p.loop = nodeloop.New(nodeloop.Config{
		Self: h.name, Boot: p.boot, Agent: probe{p}, Coordinator: probe{p}, Host: p, BacklogBytes: s.fullLinks, Relays: s.relays,
	})
	p.openLinks()
	return p
}

// later runs do after d. It drops do if the process has died by then, and defers do while the
// process is stopped.
func (p *process) later(d time.Duration, do func()) {
	p.w.after(d, func() { p.runIfAlive(do) })
}

// afterDisk runs do after a disk operation that takes mean on average on a healthy disk.
func (p *process) afterDisk(mean time.Duration, do func()) {
	p.later(min(scaled(p.w.work.exp(mean), p.diskSlow), maxSliceTime), do)
}

func (p *process) runIfAlive(do func()) {
	switch {
	case p.over:
	case p.pauses > 0:
		p.stopped = append(p.stopped, do)
	default:
		do()
	}
}

// now returns the state machines' clock, which is steady plus the clock's jumps. The links use
// steady, which does not jump.
func (p *process) now() time.Duration    { return p.steady() + p.shift }
func (p *process) steady() time.Duration { return time.Duration(float64(p.w.now-p.born) * p.rate) }

func (p *process) tick() {
	p.put(control.Tick{})
	p.later(p.w.settings.tick, p.tick)
}

// put queues an input for the message loop.
func (p *process) put(in control.Input) { p.nextIteration(func() { p.inbox.Add(in) }) }

// nextIteration schedules an iteration of the message loop, and runs do at its start.
func (p *process) nextIteration(do func()) {
	p.arrivals = append(p.arrivals, do)
	p.schedule()
}

// schedule ensures that the message loop runs soon, unless the process is stopped.
func (p *process) schedule() {
	if !p.scheduled && p.pauses == 0 {
		p.scheduled = true
		p.later(p.w.work.exp(p.w.settings.step), p.iterate)
	}
}

func (p *process) iterate() {
	arrivals := p.arrivals
	p.arrivals, p.scheduled = nil, false
	for _, do := range arrivals {
		do()
	}
	p.loop.Turn(p.now(), &p.inbox)
	p.armRelay()
	p.transmit()
	p.w.user.noteHold(p)
	for _, x := range p.w.user.wanted {
		p.w.checkPosition(p, x)
	}
	p.w.truth.watch(p)
}

// Propose implements nodeloop.Host.
func (p *process) Propose(c control.Command) { p.w.log.propose(p.i, c) }

// Note implements nodeloop.Host.
func (p *process) Note(n control.Note) {
	// A job may outlive an internal error by excluding the node or by being set aside.
	if strings.Contains(n.Text, "internal error") {
		p.w.fail("%s notes: %s", p.boot, n.Text)
	}
	p.w.truth.checkNote(p, n)
	p.w.note("%s notes: %s %v", p.boot, n.Text, n.Fields)
}

// ExecutorEpoch implements nodeloop.Host.
func (p *process) ExecutorEpoch() uint64 {
	if s := p.exec.task; s != nil {
		return s.job.Epoch
	}
	return 0
}

// BacklogEnded implements nodeloop.Host.
func (p *process) BacklogEnded() { p.exec.wake() }
