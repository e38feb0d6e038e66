// Package nodeloop is the message loop of a cluster node. It feeds inputs to the node's
// control.Agent and control.Coordinator, and performs their outputs.
//
// The loop has no goroutine, clock or socket. Package server drives it in real time and package
// chaos in simulated time, in the same way: they Decode incoming payloads, collect inputs in an
// Inbox, and call Loop.Turn.
package nodeloop

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// Agent is a *control.Agent, or a wrapper that observes one.
type Agent interface {
	Step(now time.Duration, in control.Input) []control.Output
}

// Coordinator is a *control.Coordinator, or a wrapper that observes one.
type Coordinator interface {
	StepAll(now time.Duration, ins []control.Input) []control.Output
}

// Links connects a node to its peers.
type Links interface {
	// Send queues a payload without blocking. It returns link.ErrFull if the link's buffer is full.
	Send(to string, payload []byte) error
	// Boot returns the boot ID of the process at the other end of a link, or "" if none is known.
	Boot(of string) string
}

// Host is the process that a Loop runs in. The loop calls it synchronously, so its methods must not
// block.
type Host interface {
	Links
	// SendFailed reports a payload that was dropped because Send failed with an error other than
	// link.ErrFull.
	SendFailed(to string, err error)
	// Propose starts appending a command to the replicated log.
	Propose(control.Command)
	// Note logs a message for the operator.
	Note(control.Note)
	// ExecutorEpoch returns the epoch of the job that the executor holds, or 0 if it holds none.
	ExecutorEpoch() uint64
	// BacklogEnded reports that the links have caught up. The host responds with Inbox.Wake.
	BacklogEnded()
}

// Config describes a Loop. All fields but Relays are required.
type Config struct {
	// Self is the node's name, and Boot is its boot ID.
	Self, Boot  string
	Agent       Agent
	Coordinator Coordinator
	Host        Host
	// BacklogBytes is the number of queued bytes above which the outbox is backlogged.
	BacklogBytes int
	// Relays, unless zero, replaces the grouping that follows from the size of a job.
	Relays Relays
}

// Loop is the message loop of one process. It is not safe for concurrent use.
type Loop struct {
	cfg                Config
	outbox             Outbox
	forAgent, forCoord queue
	// posts has one for each epoch that is under way in the replicated state.
	posts []*post
}

// New returns a loop that has not seen any input.
func New(cfg Config) *Loop {
	return &Loop{cfg: cfg, outbox: Outbox{host: cfg.Host, limit: int64(cfg.BacklogBytes), queued: map[lane][]waiting{}}}
}

// Outbox returns the loop's outbox. While the outbox is not empty, the host must call Turn whenever
// a link may have free space.
func (l *Loop) Outbox() *Outbox { return &l.outbox }

// Turn runs one iteration of the loop. It handles and removes everything in the inbox, and retries
// the payloads in the outbox. The time now is measured from the start of the process.
func (l *Loop) Turn(now time.Duration, inbox *Inbox) {
	if inbox.state != nil {
		l.follow(inbox.state)
	}
	for _, in := range inbox.inputs {
		l.route(in)
	}
	if inbox.woken {
		if epoch := l.cfg.Host.ExecutorEpoch(); epoch != 0 {
			l.route(control.Progress{Epoch: epoch})
		}
	}
	if inbox.ticked {
		l.route(control.Tick{})
	}
	inbox.reset()
	for _, p := range l.posts {
		p.release(now)
	}
	l.step(now)
	l.outbox.flush()
}

// follow passes on a new replicated state, and drops the queued messages of epochs that have
// ended.
func (l *Loop) follow(state *control.State) {
	l.route(control.Applied{State: state})
	var posts []*post
	l.outbox.epoch = 0
	for _, job := range state.Jobs {
		if job.Epoch == 0 || !job.Active() {
			continue
		}
		p := l.postOf(job.Epoch)
		if p == nil {
			p = l.newPost(job)
		}
		if p.me >= 0 {
			l.outbox.epoch = job.Epoch
		}
		posts = append(posts, p)
	}
	if !slices.Equal(posts, l.posts) {
		l.posts = posts
		l.outbox.discard(func(epoch uint64) bool { return l.postOf(epoch) == nil })
	}
}

// route queues an input for the machines that it concerns.
func (l *Loop) route(in control.Input) {
	switch v := in.(type) {
	case control.Heard:
		if e, ok := v.Message.(*control.Envelope); ok {
			// Nothing is relayed before all members have the epoch, so an unknown one is over.
			if p := l.postOf(e.Epoch); p != nil {
				p.unpack(e)
			}
			return
		}
		if control.ForCoordinator(v.Message) {
			l.forCoord.add(in)
			return
		}
	case control.Lead, control.Follow, control.Members, control.Shrunk, control.Hold, control.Due:
		l.forCoord.add(in)
		return
	case control.Applied, control.Tick:
		l.forCoord.add(in)
	}
	l.forAgent.add(in)
}

// step runs both machines until neither has input left, since they send messages to each other
// directly.
func (l *Loop) step(now time.Duration) {
	for {
		forAgent := l.forAgent.take()
		for _, in := range forAgent {
			l.perform(l.cfg.Agent.Step(now, in))
		}
		if forCoord := l.forCoord.take(); len(forCoord) > 0 {
			l.perform(l.cfg.Coordinator.StepAll(now, forCoord))
		} else if len(forAgent) == 0 {
			return
		}
	}
}

func (l *Loop) perform(outputs []control.Output) {
	for _, out := range outputs {
		switch out := out.(type) {
		case control.Send:
			l.send(out)
		case control.Propose:
			l.cfg.Host.Propose(out.Command)
		case control.Note:
			l.cfg.Host.Note(out)
		}
	}
	for _, p := range l.posts {
		p.sendDown()
	}
}

func (l *Loop) send(s control.Send) {
	if s.To == l.cfg.Self {
		l.route(control.Heard{From: l.cfg.Self, Boot: l.cfg.Boot, Message: s.Message})
		return
	}
	epoch := s.Message.Head().Epoch
	if p := l.postOf(epoch); p == nil || !p.send(s) {
		l.outbox.sendIn(epoch, s.To, s.Boot, control.Payload(KindControl, s.Message))
	}
}

// queue is a double buffer, so that inputs can be added while earlier ones are handled.
type queue struct{ next, taken []control.Input }

func (q *queue) add(in control.Input) { q.next = append(q.next, in) }

// take returns the inputs added so far. They are valid until the next call.
func (q *queue) take() []control.Input {
	clear(q.taken)
	q.next, q.taken = q.taken[:0], q.next
	return q.taken
}
