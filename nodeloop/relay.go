package nodeloop

import (
	"cmp"
	"slices"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/lbts"
)

// This file takes the messages between the coordinator and the members of a large job through
// relays, which combine reports and hand out grants. control/DESIGN.md says why that is safe.

// Relays says how the members of a job are grouped. The last member of a group is its relay. Nodes
// need not agree on it, since an envelope says where its letters go.
type Relays struct {
	// Group is the number of members in a group. With 1, there are no relays.
	Group int
	// Hold is the least time between two envelopes with reports from one relay.
	Hold time.Duration
}

// defaultRelays returns the grouping for a job with so many members. Up to 256, the coordinator
// keeps up alone. Reports are held for less time than it takes to apply one of each member, and it
// gets at most 8,000 envelopes with reports a second.
func defaultRelays(members int) Relays {
	if members <= 256 {
		return Relays{}
	}
	return Relays{Group: 32, Hold: time.Duration(members) * 4 * time.Microsecond}
}

// post is a loop's state of relaying in one epoch.
type post struct {
	Relays
	loop *Loop
	job  *control.Job
	// index gives the index of each member by name. Only a coordinator fills it.
	index map[string]int
	// me is this node's index among the members, or -1.
	me int

	// down holds the coordinator's letters for one group. It addresses members in their order, so one
	// group at a time is enough.
	down  []control.Letter
	group int

	// up holds the reports that this node has yet to pass on, and upAt is when it last did.
	up   control.Envelope
	upAt time.Duration
	// wait is what Loop.Wait returns for this epoch.
	wait time.Duration
}

// newPost returns the post for the epoch of a job.
func (l *Loop) newPost(job *control.Job) *post {
	return &post{
		Relays: cmp.Or(l.cfg.Relays, defaultRelays(len(job.Members))),
		loop:   l,
		job:    job,
		me:     slices.Index(job.Members, l.cfg.Self),
	}
}

// postOf returns the post of an epoch, or nil.
func (l *Loop) postOf(epoch uint64) *post {
	for _, p := range l.posts {
		if p.job.Epoch == epoch {
			return p
		}
	}
	return nil
}

// relayOf returns the last member of a group.
func (p *post) relayOf(group int) int { return min((group+1)*p.Group, len(p.job.Members)) - 1 }

// direct reports whether a member has no relay on its way to a coordinator, since one of the two
// would be that relay.
func (p *post) direct(member int, coordinator string) bool {
	relay := p.relayOf(member / p.Group)
	return relay == member || p.job.Members[relay] == coordinator
}

// find returns the index of a member, and whether there is one with that name.
func (p *post) find(name string) (int, bool) {
	if p.index == nil {
		p.index = make(map[string]int, len(p.job.Members))
		for i, name := range p.job.Members {
			p.index[name] = i
		}
	}
	i, ok := p.index[name]
	return i, ok
}

// sendByRelay sends a message for another node through a relay, or reports that it goes directly.
func (p *post) sendByRelay(s control.Send) bool {
	if p.Group < 2 || !control.Relayed(s.Message) {
		return false
	}
	if control.ForCoordinator(s.Message) {
		if p.me < 0 || p.direct(p.me, s.To) {
			return false
		}
		p.sendLetters(p.relayOf(p.me/p.Group), s.To, control.Letter{Member: p.me, Message: s.Message})
		return true
	}
	member, ok := p.find(s.To)
	if !ok || p.direct(member, p.loop.cfg.Self) {
		return false
	}
	group := member / p.Group
	if group != p.group {
		p.sendDown()
	}
	p.group, p.down = group, append(p.down, control.Letter{Member: member, Message: s.Message})
	switch s.Message.(type) {
	case *control.Grants, *control.Window, *control.Release:
	default:
		p.sendDown() // the others are rare, and can be large
	}
	return true
}

// sendDown sends the letters that the coordinator has collected for a group.
func (p *post) sendDown() {
	if len(p.down) > 0 {
		p.sendLetters(p.relayOf(p.group), p.loop.cfg.Self, p.down...)
		p.down = p.down[:0]
	}
}

// sendLetters sends an envelope to the process that is the given member.
func (p *post) sendLetters(member int, coordinator string, letters ...control.Letter) {
	e := &control.Envelope{Header: control.Header{Epoch: p.job.Epoch}, Coordinator: coordinator, Letters: letters}
	p.loop.outbox.sendIn(p.job.Epoch, p.job.Members[member], p.job.Boots[member], control.Payload(KindControl, e))
}

// unpack delivers or passes on the letters of an envelope.
func (p *post) unpack(e *control.Envelope) {
	job := p.job
	for _, x := range e.Letters {
		switch up := control.ForCoordinator(x.Message); {
		case x.Member >= len(job.Members):
		case up && e.Coordinator == p.loop.cfg.Self:
			p.loop.route(control.Heard{From: job.Members[x.Member], Boot: job.Boots[x.Member], Message: x.Message})
		case up:
			p.passUp(e.Coordinator, x)
		case x.Member == p.me:
			p.loop.route(control.Heard{From: e.Coordinator, Message: x.Message})
		default:
			p.sendLetters(x.Member, e.Coordinator, x)
		}
	}
}

// passUp holds a report for the next envelope. Any other letter leaves at once, after the reports.
func (p *post) passUp(coordinator string, x control.Letter) {
	up := &p.up
	if up.Coordinator != coordinator {
		p.sendUp()
		up.Epoch, up.Coordinator = p.job.Epoch, coordinator
	}
	report, ok := x.Message.(*control.Report)
	if !ok {
		up.Letters = append(up.Letters, x)
		p.sendUp()
		return
	}
	for _, held := range up.Letters {
		if r := held.Message.(*control.Report); held.Member == x.Member && r.Header == report.Header {
			r.Regions, r.Asides = lbts.Combine(r.Regions, report.Regions), report.Asides
			return
		}
	}
	up.Letters = append(up.Letters, x)
}

func (p *post) sendUp() {
	if up := &p.up; len(up.Letters) > 0 {
		p.loop.outbox.sendIn(p.job.Epoch, up.Coordinator, "", control.Payload(KindControl, up))
		up.Letters = up.Letters[:0]
	}
}

// release sends the held reports if their time has come, or if the clock has gone back.
func (p *post) release(now time.Duration) {
	p.wait = 0
	if len(p.up.Letters) == 0 {
		return
	}
	if since := now - p.upAt; since >= 0 && since < p.Hold {
		p.wait = p.Hold - since
		return
	}
	p.upAt = now
	p.sendUp()
}

// Wait returns how long after the last Turn the host must call Turn again, for the reports that
// this node holds as a relay. It returns 0 if there are none.
func (l *Loop) Wait() (longest time.Duration) {
	for _, p := range l.posts { // a node is a relay of one job at most
		longest = max(longest, p.wait)
	}
	return longest
}
