package chaos

import (
	"hash/crc32"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// Mutant is a deliberate bug at an interface between the state machines. A nil Mutant changes
// nothing.
type Mutant struct {
	// Name describes the bug.
	Name string
	// send replaces a message that a state machine sends. It returns nil to drop the message.
	send func(p *process, m control.Message) control.Message
	// hear replaces a message that a state machine receives.
	hear func(p *process, h control.Heard) control.Heard
	// frame replaces the messages that a link delivers for a frame.
	frame func(l *peer, frame []byte, messages [][]byte) [][]byte
	// envelope alters an envelope with several letters on its arrival.
	envelope func(e *control.Envelope)
	// grant replaces a grant before the node.Part receives it.
	grant func(g lbts.Grant) lbts.Grant
	// times changes a coordinator's timeouts.
	times func(c *control.Config)
	// extend replaces the call with which a member extends its journal.
	extend func(j *sim.Journal, inputs []sim.Input, fence sim.Time)
	// take alters a participant's change before the log applies it.
	take func(c *gate.Change, p *gate.Participant)
	// gate replaces the gate that a coordinator sees.
	gate func(j *control.Job) *gate.State
	// show alters a copy of a job, which a coordinator then sees.
	show func(j *control.Job)
	// command replaces a command before the log applies it to a state.
	command func(c control.Command, s *control.State) control.Command
	// start alters a job to which the log has just given its first members, beside those of s.
	start func(j *control.Job, s *control.State)
	// noHold lets time slices run while regions are held. toAny sends a message for one boot ID to
	// any process of that node.
	noHold, toAny bool
	// lie names a bug in the executor; see says.
	lie string
}

// says reports whether the mutant is the named executor bug.
func (m *Mutant) says(what string) bool { return m != nil && m.lie == what }

// reads returns the number of the checkpoint that a restore reads. That is number, except under the
// mutant that reads an older checkpoint.
func (m *Mutant) reads(job *control.Job, number uint64) uint64 {
	if n := len(job.Checkpoints); m.says("an older one read") && n > 1 && job.Checkpoints[n-2].Epoch == job.Checkpoints[n-1].Epoch {
		return job.Checkpoints[n-2].Number
	}
	return number
}

func (m *Mutant) sends(p *process, x control.Message) control.Message {
	if m == nil || m.send == nil {
		return x
	}
	return m.send(p, copied(x))
}

// copied returns a deep copy of a message.
func copied(m control.Message) control.Message {
	c, err := control.Parse(control.Append(nil, m))
	if err != nil {
		panic(err) // world.play recovers and reports it
	}
	return c
}

func (m *Mutant) heard(p *process, h control.Heard) control.Heard {
	if m == nil || m.hear == nil {
		return h
	}
	h.Message = copied(h.Message)
	return m.hear(p, h)
}

func (m *Mutant) received(l *peer, frame []byte, messages [][]byte) [][]byte {
	if m == nil || m.frame == nil {
		return messages
	}
	return m.frame(l, frame, messages)
}

func (m *Mutant) granted(grants []lbts.Grant) []lbts.Grant {
	if m == nil || m.grant == nil {
		return grants
	}
	list := slices.Clone(grants)
	for i := range list {
		list[i] = m.grant(list[i])
	}
	return list
}

func (m *Mutant) config(c control.Config) control.Config {
	if m != nil && m.times != nil {
		m.times(&c)
	}
	return c
}

func (m *Mutant) ignoresHold() bool { return m != nil && m.noHold }
func (m *Mutant) sendsToAny() bool  { return m != nil && m.toAny }

// changes returns a Mutant.send function that applies change to every message of type T.
func changes[T control.Message](change func(p *process, m T)) func(*process, control.Message) control.Message {
	return func(p *process, m control.Message) control.Message {
		if x, ok := m.(T); ok {
			change(p, x)
		}
		return m
	}
}

// changesAsides returns a Mutant.send function that applies change to the control.Asides of every
// message that has them.
func changesAsides(change func(*control.Asides)) func(*process, control.Message) control.Message {
	return func(_ *process, m control.Message) control.Message {
		switch m := m.(type) {
		case *control.Report:
			change(&m.Asides)
		case *control.Full:
			change(&m.Asides)
		case *control.CutDone:
			change(&m.Asides)
		}
		return m
	}
}

// Mutants returns a new instance of every mutant that seeds without participants catch. Mutants
// keep no state between runs, but some keep state within a run.
func Mutants() []*Mutant {
	return slices.Concat(linkMutants(), takeoverMutants(), reportMutants(), memberMutants(), checkpointMutants(), balanceMutants(), windowMutants(), relayMutants(), roundMutants())
}

func linkMutants() []*Mutant {
	return []*Mutant{
		{Name: "links deliver again what comes again", frame: func(l *peer, frame []byte, messages [][]byte) [][]byte {
			key := crc32.ChecksumIEEE(frame)
			if l.seen == nil {
				l.seen = map[uint32][][]byte{}
			}
			if len(messages) == 0 {
				return l.seen[key]
			}
			l.seen[key] = slices.Clone(messages)
			return messages
		}},
		{Name: "links deliver out of order", frame: func(_ *peer, _ []byte, messages [][]byte) [][]byte {
			slices.Reverse(messages)
			return messages
		}},
		{Name: "links lose a batch", send: func(_ *process, m control.Message) control.Message {
			if b, ok := m.(*control.Batch); ok && b.Number == 2 {
				return nil
			}
			return m
		}},
		{Name: "links lose observations", send: func(_ *process, m control.Message) control.Message {
			if b, ok := m.(*control.Observed); ok && b.Number == 3 {
				return nil
			}
			return m
		}},
		{Name: "what is for one process goes to the one before it", toAny: true},
	}
}

func takeoverMutants() []*Mutant {
	return []*Mutant{
		{Name: "a takeover does not wait for what is on the way", send: changes(func(_ *process, m *control.Settle) { clear(m.Frames) })},
		{Name: "a takeover forgets the bounds that are held", send: changes(func(_ *process, m *control.Full) {
			for i := range m.Regions {
				m.Regions[i].Held = 0
			}
			m.Speculated.Reached = 0
		})},
		{Name: "a takeover forgets cuts", send: changes(func(_ *process, m *control.Frozen) {
			m.CutNumber = 0
			m.CutAt = 0
			m.CutDone = true
		})},
		{Name: "a takeover takes a cut for complete", send: changes(func(_ *process, m *control.Frozen) { m.CutDone = true })},
		{Name: "a takeover forgets the end", send: changes(func(_ *process, m *control.Frozen) { m.Finishing = nil })},
		{Name: "members obey coordinators of earlier terms", hear: func(p *process, h control.Heard) control.Heard {
			if head := h.Message.Head(); head.Term > 0 && head.Term < p.term && !control.ForCoordinator(h.Message) {
				head.Term, h.From = p.term, p.agent.Status().Coordinator
			}
			return h
		}},
		{Name: "members take messages of other epochs", hear: func(p *process, h control.Heard) control.Heard {
			if s := p.exec.task; s != nil && !control.ForCoordinator(h.Message) {
				h.Message.Head().Epoch = s.job.Epoch
			}
			return h
		}},
		{Name: "a coordinator takes who is silent for lost at once", times: func(c *control.Config) {
			c.LostAfter, c.GoneAfter = c.SilentAfter, c.SilentAfter
		}},
		{Name: "a coordinator waits for ever for who is lost", times: func(c *control.Config) {
			c.LostAfter, c.GoneAfter = 24*time.Hour, 24*time.Hour
		}},
	}
}

func reportMutants() []*Mutant {
	return []*Mutant{
		{Name: "reports forget what was sent", send: changes(func(_ *process, m *control.Report) {
			for i := range m.Regions {
				m.Regions[i].Sent = nil
			}
		})},
		{Name: "reports come before what they count on", send: reportsBeforeBatches()},
		{Name: "reports state what has not come", send: changes(func(_ *process, m *control.Report) {
			for i := range m.Regions {
				for k := range m.Regions[i].Received {
					m.Regions[i].Received[k].Batch++
				}
			}
		})},
		{Name: "reports state a later next event", send: changes(func(_ *process, m *control.Report) {
			for i := range m.Regions {
				m.Regions[i].Next = m.Regions[i].Next.Add(1)
			}
		})},
		{Name: "reports forget failures", send: changesAsides(func(a *control.Asides) { a.Failure = nil })},
		{Name: "reports forget that an entity asked for the end", send: changesAsides(func(a *control.Asides) { a.StopAsked = false })},
		{Name: "reports forget observations", send: changesAsides(func(a *control.Asides) { a.Observed = 0 })},
	}
}

// reportsBeforeBatches delays the list of sent batches by one report.
func reportsBeforeBatches() func(*process, control.Message) control.Message {
	return func(p *process, m control.Message) control.Message {
		r, ok := m.(*control.Report)
		if !ok {
			return m
		}
		for i := range r.Regions {
			x := &r.Regions[i]
			if p.late == nil {
				p.late = map[int][]lbts.Sent{}
			}
			x.Sent, p.late[x.Region] = p.late[x.Region], x.Sent
		}
		return m
	}
}

func memberMutants() []*Mutant {
	return []*Mutant{
		{Name: "grants forget what they need", send: changes(func(_ *process, m *control.Grants) {
			for i := range m.Grants {
				m.Grants[i].Needs = nil
			}
		})},
		{Name: "the bound itself is run", grant: func(g lbts.Grant) lbts.Grant {
			g.Bound = g.Bound.Add(1)
			return g
		}},
		{Name: "regions run farther than they may", grant: func(g lbts.Grant) lbts.Grant {
			g.Bound = g.Bound.Add(sim.Second)
			return g
		}},
		{Name: "regions run while they are held", noHold: true},
		{Name: "the floor passes before observations are in", send: changes(func(_ *process, m *control.Floor) { clear(m.Frames) })},
		{Name: "the end comes early", send: changes(func(_ *process, m *control.Finish) { m.At-- })},
	}
}

func checkpointMutants() []*Mutant {
	return []*Mutant{
		{Name: "a part is told to be durable before it is", lie: "own part not awaited"},
		{Name: "the copy of a part is not awaited", lie: "copy not awaited"},
		{Name: "what is read of a checkpoint is not checked", lie: "no hash check"},
		{Name: "an older checkpoint is restored", lie: "an older one read"},
		{Name: "what others restored is lost", send: changes(func(_ *process, m *control.Restored) {
			if len(m.Data) > 0 && m.Data[0] == pieceOfPart {
				m.Data = m.Data[:1]
			}
		})},
		{Name: "the floor at a checkpoint is left out", send: withoutFloors()},
	}
}

// withoutFloors drops the floor messages whose time is that of a checkpoint.
func withoutFloors() func(*process, control.Message) control.Message {
	at := sim.Time(-1)
	return func(_ *process, m control.Message) control.Message {
		switch m := m.(type) {
		case *control.Cut:
			if m.Save > 0 {
				at = m.At
			}
		case *control.Floor:
			if m.At == at {
				return nil
			}
		}
		return m
	}
}
