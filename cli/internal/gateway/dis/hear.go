package dis

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
)

// This file sorts the PDUs that arrive. Its functions return the count to which a PDU belongs.

// hear takes a datagram.
func (r *receiver) hear(data []byte, address netip.AddrPort, now time.Time) {
	for more := true; more; more = len(data) > 0 {
		r.mu.Lock()
		count, rest := r.take(data, source{address: address}, now)
		r.counts.Received++
		*count++
		if count != &r.counts.Used && count != &r.counts.Own && count != &r.counts.Bad {
			r.unused.Add(typeName(data))
		}
		r.mu.Unlock()
		data = rest
	}
}

// take keeps the first PDU of a datagram if it is of use.
func (r *receiver) take(data []byte, from source, now time.Time) (count *int64, rest []byte) {
	s, rest, err := decode(data)
	switch {
	case err == nil:
		return r.takeState(&s, from, now), rest
	case !errors.Is(err, errUnknown):
		return r.bad(from, err), rest
	case !isKnown(data[0]):
		return r.ignore(from, "it has version %d, and only versions 4 to 7 are read", data[0]), rest
	case !isShot(data[2]) && !isOrder(data[2]):
		name := typeName(data)
		if int(data[2]) > strings.Count(typeNames, ",") {
			name = "not in the standard"
		}
		return r.ignore(from, "it has type %d (%s), which is not read", data[2], name), rest
	}
	e, after, err := decodeEvent(data)
	size := len(data) - len(after)
	switch {
	case err != nil:
		return r.bad(from, err), rest
	case e.Length == 0 || len(after) == 0: // some libraries leave it at 0, and Disco's Fire says too little
		rest = after
	case int(e.Length) < size:
		return r.bad(from, fmt.Errorf("its length field says %d bytes, but it needs %d", e.Length, size)), nil
	}
	if count := r.screen(e.Exercise, e.From, from); count != nil {
		return count, rest
	}
	if isShot(e.PDUType) {
		return r.takeShot(&e, data[:size], from, now), rest
	}
	return r.keepOrder(e.order, from, now, func() { r.reply(r.encodeAcknowledgement(&e, now)) }), rest
}

func (r *receiver) bad(from source, err error) *int64 {
	r.sayOnce("a PDU from %v is invalid: %v; further ones are only counted", from, err)
	return &r.counts.Bad
}

// ignore names each reason once.
func (r *receiver) ignore(from source, reason string, args ...any) *int64 {
	if len(r.unknown.said) < maxUnknown {
		r.unknown.sayOnce("ignoring a PDU from %v: "+fmt.Sprintf(reason, args...), from)
	}
	return &r.counts.Unknown
}

// screen returns nil for a message from another simulator of the same exercise.
func (r *receiver) screen(exercise uint8, id entityID, from source) *int64 {
	switch {
	case exercise != r.exercise:
		r.sayOnce("%v sends PDUs for exercise %d, which are ignored: "+
			"to join that exercise, add exercise=%[2]d", from, exercise)
		return &r.counts.Foreign
	case !r.isOwn(id):
		return nil
	case from.federate != "" || from.address.Port() != r.ownPort:
		r.sayOnce("%v uses the same site and application as this run, so its entities are ignored: "+
			"change yours with application=N", from)
	}
	return &r.counts.Own
}

func (s *spec) isOwn(id entityID) bool { return id.Site == s.site && id.Application == s.application }

func (r *receiver) takeState(s *entityState, from source, now time.Time) *int64 {
	leaves := s.Appearance&deactivated != 0
	if err := s.check(); err != nil && !leaves {
		return r.bad(from, err)
	}
	if count := r.screen(s.Exercise, s.ID, from); count != nil {
		return count
	}
	t := r.tracks[s.ID.key()]
	isHeard := t != nil && t.account != nil
	switch {
	case isHeard && isBefore(s.Timestamp, t.last.Timestamp) && now.Sub(t.heard) < disorder:
		r.sayOnce("a PDU of entity %v is ignored because its timestamp is earlier than the previous one; "+
			"further ones are only counted", s.ID)
		return &r.counts.Stale
	case s.PDUType == entityUpdateType && isHeard:
		*s = t.last.updatedBy(s)
	case s.PDUType == entityUpdateType && !leaves:
		r.sayOnce("an Entity State Update PDU of entity %v is ignored "+
			"because no Entity State PDU has been accepted for it", s.ID)
		return &r.counts.Unmatched
	}
	return r.keep(s.ID.key(), s, from, now)
}

func (r *receiver) takeShot(e *event, pdu []byte, from source, now time.Time) *int64 {
	if !r.takesShots(from) {
		return &r.counts.Unknown
	}
	if err := e.shot.check(); err != nil {
		return r.bad(from, err)
	}
	e.shot.by, e.shot.target = r.partyOf(e.From), r.partyOf(e.To)
	heard := heardShot{shot: e.shot, name: typeName(pdu), identity: e.identity(pdu)}
	return r.keepShot(heard, from, now)
}

func (r *receiver) takesShots(from source) bool {
	if len(r.shotInlets) == 0 {
		r.sayOnce("fire and detonations from %v are ignored: %s", from, exchange.NoShotInletHelp)
	}
	return len(r.shotInlets) > 0
}

func (r *receiver) partyOf(id entityID) party {
	switch {
	case id == entityID{}:
		return party{}
	case r.isOwn(id):
		return party{id: r.numbers.entity(id.Number)}
	}
	return party{key: id.key()}
}

func (r *receiver) keepOrder(o order, from source, now time.Time, acknowledge func()) *int64 {
	switch {
	case r.steering == nil:
		r.sayOnce("an order from %v to %s is ignored: %s", from, o.verb(), steerHelp)
		return &r.counts.Unknown
	case !r.isMeant(o.to):
		r.sayOnce("an order to %s is ignored because it is for %v, and the run is %v", o.verb(), o.to, r.address())
		return &r.counts.Unmatched
	case !r.steering.add(o, now, acknowledge):
		r.sayOnce("an order from %v is ignored because too many others are waiting for their time", from)
		return &r.counts.OverLimit
	}
	for _, wish := range o.unmet() {
		r.sayOnce("an order from %v to %s is followed, but not its request for "+wish,
			from, o.verb())
	}
	return &r.counts.Used
}
