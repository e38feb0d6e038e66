package node

import "github.com/simnode/simnode/sim"

// sealer encodes the output of one region for the other members, in the format that remote.go
// describes. A single process has nothing to seal.
type sealer struct {
	world  *world
	region int
	// pieces holds the encoded output for each other member.
	pieces []*piece
	// sealed lists the members whose piece is not empty.
	sealed []int
	// births lists the spawns that have not been sealed yet.
	births []timedEntity
	// deaths lists the removals of spawned entities that have not been sealed yet.
	deaths []sim.EntityID
	// lingering lists the removals that forgetLater holds back from deaths, oldest first.
	lingering []timedEntity
	// notices replaces births and deaths if only the viewers of an entity need them.
	notices []notice
	// sums holds what completed phases have added to totals, for the member's next vote.
	sums []sim.Patch
}

// timedEntity is a spawned entity with the time of its birth or removal.
type timedEntity struct {
	id sim.EntityID
	at sim.Time
}

// seal encodes what the region has sent to other members since the last call.
func (s *sealer) seal(out *outboxes) {
	w := s.world
	if !w.hasOtherMembers() {
		return
	}
	for _, j := range out.receivers {
		o := out.byRegion[j]
		if o.sent+len(o.pubs)+o.writes.len() == 0 || w.isLocal(j) {
			continue
		}
		p := s.pieceFor(w.members.owner[j])
		p.sent = append(p.sent, sentTo{j, w.earliestEffect(w.lookaheads, s.region, j, o)})
		p.leastEvent = min(p.leastEvent, o.least)
		p.data = appendSegment(p.data, s.region, j, o)
		if len(w.prog.Tiles) > 0 {
			p.reserve(o.writes.packedSize(), w.members.memory)
			p.data = o.writes.appendPacked(p.data)
		}
		o.reset()
	}
	if len(s.births)+len(s.deaths) > 0 {
		s.sealBirthsAndDeaths()
	}
	if len(s.notices) > 0 {
		s.sealNotices()
	}
}

// pieceFor returns the open piece for a member.
func (s *sealer) pieceFor(member int) *piece {
	if s.pieces == nil {
		s.pieces = make([]*piece, s.world.members.n)
	}
	if p := s.pieces[member]; p == nil || len(p.data) == 0 {
		s.pieces[member] = p.open()
		s.sealed = append(s.sealed, member)
	}
	return s.pieces[member]
}

// sealBirthsAndDeaths appends the region's births and deaths to the piece for every other member
// that must hear of them.
func (s *sealer) sealBirthsAndDeaths() {
	w := s.world
	first := sim.Never
	for _, b := range s.births {
		first = min(first, b.at)
	}
	for m := range w.members.n {
		if m == w.members.me || (w.tellsSharers() && !w.members.sharers[s.region].has(m)) {
			continue
		}
		p := s.pieceFor(m)
		if len(s.births) > 0 {
			p.data = append(p.data, segmentBirths)
			p.data = le.AppendUint16(p.data, uint16(s.region))
			p.data = le.AppendUint32(p.data, uint32(len(s.births)))
			for _, b := range s.births {
				p.data = le.AppendUint64(p.data, uint64(b.id))
			}
			p.sent = s.toEachRegion(p.sent, m, first)
		}
		if len(s.deaths) > 0 {
			p.data = append(p.data, segmentDeaths)
			p.data = le.AppendUint32(p.data, uint32(len(s.deaths)))
			for _, id := range s.deaths {
				p.data = le.AppendUint64(p.data, uint64(id))
			}
		}
	}
	s.births, s.deaths = s.births[:0], s.deaths[:0]
}

// toEachRegion appends to sent an entry for each region of a member, to account for births. first is the
// time of the earliest birth. Each entry's time stamp is first plus the lookahead to its region.
func (s *sealer) toEachRegion(sent []sentTo, member int, first sim.Time) []sentTo {
	w := s.world
	for _, j := range w.members.regions[member] {
		sent = append(sent, sentTo{j, first.Add(w.lookaheads.At(s.region, j))})
	}
	return sent
}
