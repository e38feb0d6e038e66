package node

import "github.com/simnode/simnode/sim"

// notices is what one region tells another in one pass.
type notices struct {
	from   int
	events []eventNotice
	// revoked holds the numbers of events whose causes were undone. The sender numbers the events that
	// it tells the receiver in a window, from 0.
	revoked []int32
	// changes holds publications that were made or withdrawn, in that order.
	changes []viewChange
	_       padding
}

type eventNotice struct {
	msg sim.Message
	// caused is the time of the sender's event.
	caused sim.Time
	// blob is the payload, if that is large.
	blob []byte
}

// post is a speculator's exchange of notices.
type post struct {
	peers []peer
	// told lists the regions that have notices from the current pass.
	told []int
}

// peer is another region, as a speculator knows it.
type peer struct {
	// out is by the parity of the pass, since the receiver reads one while the sender fills the other.
	out *[2]notices
	// sent counts the events that the peer was told in this window.
	sent   int32
	isTold bool
	// events holds the index in the agenda of each event that the peer has told, by its number.
	events []int32
}

func newPost(regions int) post { return post{peers: make([]peer, regions)} }

// noticesFor returns what a region will read in the next pass.
func (s *speculator) noticesFor(region int) *notices {
	p := &s.peers[region]
	if p.out == nil {
		p.out = &[2]notices{{from: s.region.id}, {from: s.region.id}}
	}
	if !p.isTold {
		p.isTold, s.told = true, append(s.told, region)
	}
	return &p.out[s.pass%2]
}

// tellEvent tells a region of an event for one of its entities, and returns the event's number.
func (s *speculator) tellEvent(region int, m *sim.Message) int32 {
	r, n := s.region, s.noticesFor(region)
	notice := eventNotice{msg: *m, caused: r.now}
	if r.blobs.used > 0 && r.isLarge(m) {
		notice.blob = r.blobs.take(m.Body.A)
	}
	n.events = append(n.events, notice)
	s.peers[region].sent++
	return s.peers[region].sent - 1
}

// sendNotices ends a pass.
func (s *speculator) sendNotices() {
	for _, region := range s.told {
		p, to := &s.peers[region], s.rounds.all[region]
		p.isTold = false
		to.arriving.Lock()
		to.notices[s.pass%2] = append(to.notices[s.pass%2], &p.out[s.pass%2])
		to.arriving.Unlock()
	}
	if len(s.told) > 0 {
		s.told = s.told[:0]
		s.rounds.hasNotices.Store(true)
	}
}

// takeNotices applies the notices of the pass before.
func (s *speculator) takeNotices() {
	inbox := &s.shared.notices[(s.pass-1)%2]
	if len(*inbox) == 0 {
		return
	}
	for _, n := range *inbox {
		from := &s.peers[n.from]
		for k := range n.events {
			x := &n.events[k]
			if x.blob != nil {
				x.msg.Body.A, x.blob = s.region.blobs.put(x.blob), nil
			}
			i := s.addEvent(&x.msg, x.caused)
			s.wake(i)
			from.events = append(from.events, i)
		}
		for _, number := range n.revoked {
			s.revoke(from.events[number])
		}
		for k := range n.changes {
			s.changeView(&n.changes[k])
		}
		n.events, n.revoked = n.events[:0], n.revoked[:0]
		n.changes = n.changes[:0]
	}
	*inbox = (*inbox)[:0]
}

// endPost drops the notices of the last undo, since every region undoes all from the edge on anyway.
func (s *speculator) endPost() {
	for _, region := range s.told {
		n := &s.peers[region].out[s.pass%2]
		n.revoked, n.changes = n.revoked[:0], n.changes[:0]
	}
	s.told = s.told[:0]
	for i := range s.peers {
		p := &s.peers[i]
		*p = peer{out: p.out, events: p.events[:0]}
	}
}
