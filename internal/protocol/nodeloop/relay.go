package nodeloop

import (
	"cmp"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
)

// This file takes the messages between the coordinator and the members of a large job through
// relays, which combine reports and hand out grants. internal/protocol/control/DESIGN.md says why that is safe. In a
// job of any size, it puts a member's grants and window into one message.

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

	// down holds the letters of the coordinator's current step, by the member that gets them first.
	// addressed lists the members that have any.
	down      [][]control.Letter
	addressed []int

	// up holds the reports that this node has yet to pass on, and upAt is when it last did.
	up   control.Envelope
	upAt time.Duration
	// wait is what Loop.Wait returns for this epoch.
	wait time.Duration
}

// newPost returns the post for the epoch of a job.
func (l *Loop) newPost(job *control.Job) *post {
	relays := cmp.Or(l.cfg.Relays, defaultRelays(len(job.Members)))
	relays.Group = max(relays.Group, 1)
	return &post{
		Relays: relays,
		loop:   l,
		job:    job,
		me:     slices.Index(job.Members, l.cfg.Self),
		down:   make([][]control.Letter, len(job.Members)),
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

// send takes charge of a message for another node. It returns false if the message needs no post.
func (p *post) send(s control.Send) bool {
	if !control.Relayed(s.Message) {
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
	if !ok {
		return false
	}
	first := member
	if !p.direct(member, p.loop.cfg.Self) {
		first = p.relayOf(member / p.Group)
	}
	if len(p.down[first]) == 0 {
		p.addressed = append(p.addressed, first)
	}
	p.down[first] = append(p.down[first], control.Letter{Member: member, Message: s.Message})
	switch s.Message.(type) {
	case *control.Grants, *control.Window:
	case *control.Release:
		if first == member { // it must arrive before the parcels of a cut that follows
			p.sendDown()
		}
	default:
		p.sendDown() // the others are rare, and can be large
	}
	return true
}

// sendDown sends the letters that the coordinator has collected, in one message for each member.
func (p *post) sendDown() {
	for _, member := range p.addressed {
		if letters := p.down[member]; len(letters) == 1 && letters[0].Member == member {
			p.sendTo(member, letters[0].Message)
		} else {
			p.sendLetters(member, p.loop.cfg.Self, letters...)
		}
		p.down[member] = slices.Delete(p.down[member], 0, len(p.down[member]))
	}
	p.addressed = p.addressed[:0]
}

// sendLetters sends an envelope to the process that is the given member.
func (p *post) sendLetters(member int, coordinator string, letters ...control.Letter) {
	e := &control.Envelope{Header: control.Header{Epoch: p.job.Epoch}, Coordinator: coordinator, Letters: letters}
	p.sendTo(member, e)
}

// sendTo sends single letters and envelopes on one lane, so that none overtakes another.
func (p *post) sendTo(member int, m control.Message) {
	p.loop.outbox.sendIn(p.job.Epoch, p.job.Members[member], p.job.Boots[member], control.Payload(KindControl, m))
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
			labels := append(r.Labels, report.Labels...) // each is reported only once
			r.Regions, r.Asides = lbts.Combine(r.Regions, report.Regions), report.Asides
			r.Labels = labels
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
