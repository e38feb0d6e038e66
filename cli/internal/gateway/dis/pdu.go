package dis

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/sim"
)

// Sizes in bytes.
const (
	headerSize    = 12
	stateSize     = 144
	updateSize    = 72
	parameterSize = 16
)

// The protocol versions from DIS 2.0.4 to IEEE 1278.1-2012 lay out an Entity State PDU alike.
const oldestVersion, newestVersion = 4, 7

func isKnown(version uint8) bool { return version >= oldestVersion && version <= newestVersion }

// The PDU types, their protocol family, and the character set of markings.
const (
	entityStateType  = 1
	entityUpdateType = 67
	entityFamily     = 1
	ascii            = 1
)

// Bits of an entity's appearance. destroyed is the highest of four degrees of damage.
const (
	destroyed   = 3 << 3
	frozen      = 1 << 21
	deactivated = 1 << 23
)

// entityID names an entity in an exercise.
type entityID struct{ Site, Application, Number uint16 }

func (id entityID) String() string {
	return fmt.Sprintf("%d:%d:%d", id.Site, id.Application, id.Number)
}

// firstKey is the least key of an entity of DIS.
const firstKey = 1e10

// key gives each part five decimal digits. Site 0, which some programs leave there, becomes 65536.
func (id entityID) key() int64 {
	return (int64(id.Site-1)+1)*firstKey + int64(id.Application)*1e5 + int64(id.Number)
}

// idOf is the inverse of key.
func idOf(key int64) entityID {
	return entityID{uint16(key / firstKey), uint16(key % firstKey / 1e5), uint16(key % 1e5)}
}

// entityType holds kind, domain, country, category, subcategory, specific and extra.
type entityType struct {
	Kind, Domain uint8
	Country      uint16
	Rest         [4]uint8
}

func (t entityType) numbers() [7]int {
	return [7]int{int(t.Kind), int(t.Domain), int(t.Country), int(t.Rest[0]), int(t.Rest[1]), int(t.Rest[2]), int(t.Rest[3])}
}

func (t entityType) String() string {
	return fmt.Sprintf("%d.%d.%d.%d.%d.%d.%d", t.Kind, t.Domain, t.Country, t.Rest[0], t.Rest[1], t.Rest[2], t.Rest[3])
}

type vec32 struct{ X, Y, Z float32 }

func (v vec32) wide() sim.Vec { return sim.Vec{X: float64(v.X), Y: float64(v.Y), Z: float64(v.Z)} }
func narrow(v sim.Vec) vec32  { return vec32{float32(v.X), float32(v.Y), float32(v.Z)} }

// entityState is an Entity State PDU as it is sent, without its variable parameters.
type entityState struct {
	Version, Exercise, PDUType, Family uint8
	Timestamp                          uint32
	Length                             uint16
	_                                  uint16

	ID                entityID
	Force, Parameters uint8
	Type, Guise       entityType
	Velocity          vec32
	Location          sim.Vec
	// Orientation holds the angles psi, theta and phi.
	Orientation vec32
	Appearance  uint32

	Algorithm          uint8
	_                  [15]byte
	Acceleration, Spin vec32

	CharacterSet uint8
	Marking      [11]byte
	_            uint32
}

// updatedBy returns the state after an Entity State Update PDU, which has only some of the fields.
func (s entityState) updatedBy(u *entityState) entityState {
	s.Timestamp = u.Timestamp
	s.Velocity = u.Velocity
	s.Location = u.Location
	s.Orientation = u.Orientation
	s.Appearance = u.Appearance
	return s
}

func (s entityState) encode() []byte {
	s.PDUType = entityStateType
	s.Family = entityFamily
	s.Length = stateSize
	s.Parameters = 0
	s.CharacterSet = ascii
	data, _ := binary.Append(nil, binary.BigEndian, &s) // its size is fixed
	return data
}

// errUnknown is the problem of a PDU that may be right, but that decode does not read.
var errUnknown = errors.New("it is not the state of an entity in versions 4 to 7")

// decode reads the first PDU of a datagram. rest is empty if there is no telling where the next is.
func decode(data []byte) (s entityState, rest []byte, err error) {
	if len(data) < headerSize {
		return s, nil, fmt.Errorf("it has %d bytes, but the header alone needs %d", len(data), headerSize)
	}
	version := data[0]
	kind := data[2]
	length := int(binary.BigEndian.Uint16(data[8:]))
	switch {
	case !isKnown(version):
		return s, nil, errUnknown
	case length > len(data) || (length > 0 && length < headerSize):
		return s, nil, fmt.Errorf("its length field says %d bytes, but it has %d", length, len(data))
	case kind != entityStateType && kind != entityUpdateType:
		// Version 7 aligns bundled PDUs, but senders differ whatever version they name.
		if length < len(data) && !isKnown(data[length]) {
			length = min((length+7)&^7, len(data))
		}
		if length > 0 {
			rest = data[length:]
		}
		return s, rest, errUnknown
	}
	fields, size := data, stateSize
	if kind == entityUpdateType {
		// An update lacks the types after its first 20 bytes, and all that follows the appearance.
		head := min(20, len(data))
		fields = slices.Concat(data[:head], make([]byte, 16), data[head:min(updateSize, len(data))], make([]byte, 56))
		size = updateSize
	}
	_, short := binary.Decode(fields, binary.BigEndian, &s)
	size += parameterSize * int(s.Parameters)
	if length == 0 { // as some libraries leave it
		length = min(size, len(data))
	}
	if short != nil || length != size {
		return s, nil, fmt.Errorf("it has %d bytes, but a PDU of type %d with %d parameters has %d", length, kind, s.Parameters, size)
	}
	return s, data[size:], nil
}

// Bounds of what is believed: in metres from the earth's centre, and in metres or radians and
// seconds.
const (
	nearest      = 6e6
	farthest     = 5e8
	greatestRate = 1e6
)

// check returns an error for values that no entity can have. NaN fails each comparison.
func (s *entityState) check() error {
	if r := s.Location.Length(); !(r >= nearest && r <= farthest) {
		return fmt.Errorf("entity %v is %.4g m from the earth's centre: expected earth-centred coordinates", s.ID, r)
	}
	for _, v := range []vec32{s.Velocity, s.Orientation, s.Acceleration, s.Spin} {
		if x := v.wide().Length(); math.IsNaN(x) || x > greatestRate {
			return fmt.Errorf("entity %v has a velocity, acceleration or angle of %.4g: expected at most %g", s.ID, x, greatestRate)
		}
	}
	return nil
}

// timestamp returns a relative one: 31 bits for the share of the hour, and a zero.
func timestamp(t time.Time) uint32 { return uint32(t.Sub(t.Truncate(time.Hour)).Hours()*(1<<31)) << 1 }

// isBefore compares timestamps that are less than half an hour apart.
func isBefore(a, b uint32) bool { return int32(a-b) < 0 }

// marking returns as much of a name as fits, in printable ASCII.
func marking(name string) (m [11]byte) {
	n := 0
	for _, r := range name {
		if r < ' ' || r > '~' {
			r = '?'
		}
		m[n], n = byte(r), n+1
		if n == len(m) {
			break
		}
	}
	return m
}
