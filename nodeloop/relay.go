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
	// job is nil if there is none.
	job *control.Job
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
	// wait is the result of Loop.Wait.
	wait time.Duration
}

// resetPost starts over for the epoch of a job, which may be nil.
func (l *Loop) resetPost(job *control.Job) {
	l.post = (post{job: job})
	if job == nil {
		return
	}
	p := &l.post
	p.Relays, p.me = cmp.Or(l.cfg.Relays, defaultRelays(len(job.Members))), slices.Index(job.Members, l.cfg.Self)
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
func (l *Loop) sendByRelay(s control.Send) bool {
	p := &l.post
	if p.Group < 2 || !control.Relayed(s.Message) || s.Message.Head().Epoch != l.epoch {
		return false
	}
	if control.ForCoordinator(s.Message) {
		if p.me < 0 || p.direct(p.me, s.To) {
			return false
		}
		l.sendLetters(p.relayOf(p.me/p.Group), s.To, control.Letter{Member: p.me, Message: s.Message})
		return true
	}
	member, ok := p.find(s.To)
	if !ok || p.direct(member, l.cfg.Self) {
		return false
	}
	group := member / p.Group
	if group != p.group {
		l.sendDown()
	}
	p.group, p.down = group, append(p.down, control.Letter{Member: member, Message: s.Message})
	switch s.Message.(type) {
	case *control.Grants, *control.Window, *control.Release:
	default:
		l.sendDown() // the others are rare, and can be large
	}
	return true
}

// sendDown sends the letters that the coordinator has collected for a group.
func (l *Loop) sendDown() {
	if p := &l.post; len(p.down) > 0 {
		l.sendLetters(p.relayOf(p.group), l.cfg.Self, p.down...)
		p.down = p.down[:0]
	}
}

// sendLetters sends an envelope to the process that is the given member.
func (l *Loop) sendLetters(member int, coordinator string, letters ...control.Letter) {
	e := &control.Envelope{Header: control.Header{Epoch: l.epoch}, Coordinator: coordinator, Letters: letters}
	l.outbox.Send(l.post.job.Members[member], l.post.job.Boots[member], control.Payload(KindControl, e))
}

// unpack delivers or passes on the letters of an envelope. It drops those of another epoch, which
// is over: nothing is relayed before all members have the epoch.
func (l *Loop) unpack(e *control.Envelope) {
	job := l.post.job
	if job == nil || e.Epoch != l.epoch {
		return
	}
	for _, x := range e.Letters {
		switch up := control.ForCoordinator(x.Message); {
		case x.Member >= len(job.Members):
		case up && e.Coordinator == l.cfg.Self:
			l.route(control.Heard{From: job.Members[x.Member], Boot: job.Boots[x.Member], Message: x.Message})
		case up:
			l.passUp(e.Coordinator, x)
		case x.Member == l.post.me:
			l.route(control.Heard{From: e.Coordinator, Message: x.Message})
		default:
			l.sendLetters(x.Member, e.Coordinator, x)
		}
	}
}

// passUp holds a report for the next envelope. Any other letter leaves at once, after the reports.
func (l *Loop) passUp(coordinator string, x control.Letter) {
	up := &l.post.up
	if up.Coordinator != coordinator {
		l.sendUp()
		up.Epoch, up.Coordinator = l.epoch, coordinator
	}
	report, ok := x.Message.(*control.Report)
	if !ok {
		up.Letters = append(up.Letters, x)
		l.sendUp()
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

func (l *Loop) sendUp() {
	if up := &l.post.up; len(up.Letters) > 0 {
		l.outbox.Send(up.Coordinator, "", control.Payload(KindControl, up))
		up.Letters = up.Letters[:0]
	}
}

// release sends the held reports if their time has come, or if the clock has gone back.
func (l *Loop) release(now time.Duration) {
	p := &l.post
	p.wait = 0
	if len(p.up.Letters) == 0 {
		return
	}
	if since := now - p.upAt; since >= 0 && since < p.Hold {
		p.wait = p.Hold - since
		return
	}
	p.upAt = now
	l.sendUp()
}

// Wait returns how long after the last Turn the host must call Turn again, for the reports that
// this node holds as a relay. It returns 0 if there are none.
func (l *Loop) Wait() time.Duration { return l.post.wait }
