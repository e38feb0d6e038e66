package dis

import (
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"github.com/simnode/simnode/sim"
)

// This file has the PDUs of warfare and of simulation management.

const (
	fireType        = 2
	detonationType  = 3
	startType       = 13
	stopType        = 14
	acknowledgeType = 15
	// reliable is added to a type of simulation management for its form "with reliability".
	reliable = 40

	warfareFamily    = 2
	managementFamily = 5
	reliableFamily   = 10

	// From version 7 on, a bit in the status of a Fire, and two in that of a Detonation, say what it
	// is of.
	fireSort       = 1 << 4
	detonationSort = 3 << 4
	ofExpendable   = 1 << 4
)

// typeNames lists the PDU types of IEEE 1278.1-2012, from 0.
const typeNames = `Other, Entity State, Fire, Detonation, Collision, Service Request, Resupply Offer,
	Resupply Received, Resupply Cancel, Repair Complete, Repair Response, Create Entity,
	Remove Entity, Start/Resume, Stop/Freeze, Acknowledge, Action Request, Action Response,
	Data Query, Set Data, Data, Event Report, Comment, Electromagnetic Emission, Designator,
	Transmitter, Signal, Receiver, IFF, Underwater Acoustic, Supplemental Emission, Intercom Signal,
	Intercom Control, Aggregate State, IsGroupOf, Transfer Ownership, IsPartOf, Minefield State,
	Minefield Query, Minefield Data, Minefield Response NACK, Environmental Process, Gridded Data,
	Point Object State, Linear Object State, Areal Object State, TSPI, Appearance,
	Articulated Parts, LE Fire, LE Detonation, Create Entity-R, Remove Entity-R, Start/Resume-R,
	Stop/Freeze-R, Acknowledge-R, Action Request-R, Action Response-R, Data Query-R, Set Data-R,
	Data-R, Event Report-R, Comment-R, Record-R, Set Record-R, Record Query-R, Collision-Elastic,
	Entity State Update, Directed Energy Fire, Entity Damage Status, Information Operations Action,
	Information Operations Report, Attribute`

// typeName names the type of a PDU that has a whole header.
func typeName(pdu []byte) string {
	if !isKnown(pdu[0]) {
		return fmt.Sprint("of version ", pdu[0])
	}
	if names := strings.Split(typeNames, ","); int(pdu[2]) < len(names) {
		return strings.TrimSpace(names[pdu[2]])
	}
	return fmt.Sprint("of type ", pdu[2])
}

// eventHead is how each of these PDUs begins. From and To are the entity that fires and its target,
// or the sender of an order and its receiver.
type eventHead struct {
	Version, Exercise, PDUType, Family uint8
	Timestamp                          uint32
	Length                             uint16
	Status, _                          uint8
	From, To                           entityID
}

type descriptor struct {
	Munition                      entityType
	Warhead, Fuse, Quantity, Rate uint16
}

type fireBody struct {
	_, Event   entityID
	_          uint32
	Location   sim.Vec
	Descriptor descriptor
	_          vec32
	_          float32
}

type detonationBody struct {
	_, Event           entityID
	_                  vec32
	Location           sim.Vec
	Descriptor         descriptor
	_                  vec32
	Result, Parameters uint8
	_                  uint16
}

type startBody struct {
	RealTime, Simulated clockTime
	Request             uint32
}

type reliableStartBody struct {
	RealTime, Simulated clockTime
	_, Request          uint32
}

type stopBody struct {
	RealTime clockTime
	Reason   uint8
	Frozen   uint8
	_        [2]byte
	Request  uint32
}

type acknowledgeBody struct {
	Flag, Response uint16
	Request        uint32
}

// clockTime holds the hours since 1970, and a timestamp within the hour.
type clockTime struct {
	Hours    int32
	PastHour uint32
}

func (c clockTime) wall() time.Time {
	share := float64(c.PastHour>>1) / (1 << 31)
	return time.Unix(3600*int64(c.Hours), int64(share*float64(time.Hour)))
}

// pack encodes values of fixed sizes, one after the other.
func pack(values ...any) (data []byte) {
	for _, v := range values {
		data, _ = binary.Append(data, binary.BigEndian, v)
	}
	return data
}

// unpack is the inverse of pack. It returns the bytes that follow the values.
func unpack(data []byte, into ...any) (rest []byte, err error) {
	size := 0
	for _, v := range into {
		size += binary.Size(v)
	}
	if len(data) < size {
		return nil, fmt.Errorf("it has %d bytes, but needs %d", len(data), size)
	}
	for _, v := range into {
		n, _ := binary.Decode(data, binary.BigEndian, v)
		data = data[n:]
	}
	return data, nil
}

func isShot(pduType uint8) bool { return pduType == fireType || pduType == detonationType }

func isOrder(pduType uint8) bool {
	return pduType == startType || pduType == startType+reliable ||
		pduType == stopType || pduType == stopType+reliable
}

// event is a PDU that has been read: a shot or an order, as its type says.
type event struct {
	eventHead
	shot  shot
	order order
}

// decodeEvent reads a shot or an order, and returns the bytes after it.
func decodeEvent(pdu []byte) (e event, rest []byte, err error) {
	switch pdu[2] {
	case fireType:
		var b fireBody
		rest, err = unpack(pdu, &e.eventHead, &b)
		e.shot = shot{event: b.Event.Number, location: b.Location, munition: b.Descriptor.Munition}
		e.shot.sentAsExpendable = e.Version >= 7 && e.Status&fireSort == ofExpendable
	case detonationType:
		var b detonationBody
		rest, err = unpack(pdu, &e.eventHead, &b)
		rest = rest[min(len(rest), parameterSize*int(b.Parameters)):]
		e.shot = shot{
			detonates: true, event: b.Event.Number, location: b.Location,
			munition: b.Descriptor.Munition, result: b.Result,
		}
		e.shot.sentAsExpendable = e.Version >= 7 && e.Status&detonationSort == ofExpendable
	case startType:
		var b startBody
		rest, err = unpack(pdu, &e.eventHead, &b)
		e.order = order{starts: true, at: b.RealTime, simulated: b.Simulated, request: b.Request}
	case startType + reliable:
		var b reliableStartBody
		rest, err = unpack(pdu, &e.eventHead, &b)
		e.order = order{starts: true, at: b.RealTime, simulated: b.Simulated, request: b.Request}
	default:
		var b stopBody
		rest, err = unpack(pdu, &e.eventHead, &b)
		e.order = order{at: b.RealTime, reason: b.Reason, request: b.Request}
		e.order.frozen = frozenBehaviourOf(b.Frozen)
	}
	e.order.from, e.order.to = e.From, e.To
	return e, rest, err
}

// encodeEvent completes a head, and appends a body.
func (s *spec) encodeEvent(head eventHead, body any, now time.Time) []byte {
	head.Version = s.version
	head.Exercise = s.exercise
	head.Timestamp = timestamp(now)
	head.Length = uint16(binary.Size(head) + binary.Size(body))
	return pack(head, body)
}

func (s *spec) encodeShot(x shot, by, target entityID, now time.Time) []byte {
	head := eventHead{PDUType: fireType, Family: warfareFamily, From: by, To: target}
	if x.isExpendable() && s.version >= 7 {
		head.Status = ofExpendable
	}
	id := entityID{s.site, s.application, x.event}
	what := descriptor{Munition: x.munition, Quantity: 1}
	if !x.detonates {
		return s.encodeEvent(head, fireBody{Event: id, Location: x.location, Descriptor: what}, now)
	}
	head.PDUType = detonationType
	body := detonationBody{Event: id, Location: x.location, Descriptor: what, Result: x.result}
	return s.encodeEvent(head, body, now)
}

func (s *spec) encodeAcknowledgement(of *event, now time.Time) []byte {
	head := eventHead{PDUType: acknowledgeType, Family: managementFamily, From: s.address(), To: of.From}
	if of.PDUType > reliable {
		head.PDUType, head.Family = acknowledgeType+reliable, reliableFamily
	}
	return s.encodeEvent(head, of.order.acknowledgement(), now)
}
