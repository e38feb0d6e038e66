// Package crowd takes snapshots of a swarm, from which tracks, recordings and the report's picture
// are made. A snapshot counts all agents, and holds a bounded sample of them. Those of regions or
// members merge into one that does not depend on how the agents were divided.
package crowd

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/sim"
)

// Snapshot is a swarm at one time. It has its own names, since the model may be edited later.
type Snapshot struct {
	// Kinds names the kinds of agents.
	Kinds []string
	// Attributes describes Agent.Values.
	Attributes []Attribute
	// Counts holds the number of agents of each kind, in the sample or not.
	Counts []int
	// Sample is the largest of which Agents holds every agent of the chosen kinds.
	Sample agents.Sample
	// Agents is in the order of IDs.
	Agents []Agent
}

// Attribute is a number that each agent has.
type Attribute struct{ Name, Unit string }

// Agent is one agent of a Snapshot.
type Agent struct {
	ID uint64
	// Kind is an index in Snapshot.Kinds.
	Kind   uint8
	At     sim.Vec
	Values []float32
}

// Total returns the sum of Counts.
func (s *Snapshot) Total() (total int) {
	for _, n := range s.Counts {
		total += n
	}
	return total
}

// Append appends the encoding of the snapshot, which recordings store.
func (s *Snapshot) Append(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(s.Kinds)))
	for i, name := range s.Kinds {
		b = binary.AppendUvarint(appendText(b, name), uint64(s.Counts[i]))
	}
	b = binary.AppendUvarint(b, uint64(len(s.Attributes)))
	for _, a := range s.Attributes {
		b = appendText(appendText(b, a.Name), a.Unit)
	}
	return appendAgents(binary.AppendUvarint(b, uint64(s.Sample)), s.Agents)
}

func appendText(b []byte, text string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func appendAgents(b []byte, list []Agent) []byte {
	before := uint64(0)
	for _, a := range list {
		b = append(binary.AppendUvarint(b, a.ID-before), a.Kind)
		for _, x := range [...]float64{a.At.X, a.At.Y, a.At.Z} {
			b = binary.AppendUvarint(b, wire.PackFloat(x))
		}
		for _, v := range a.Values {
			b = binary.LittleEndian.AppendUint32(b, math.Float32bits(v))
		}
		before = a.ID
	}
	return b
}

var errInvalid = errors.New("the recorded agents of a swarm are invalid")

// Decode is the reverse of Append.
func Decode(data []byte) (*Snapshot, error) {
	r := wire.NewReader(data)
	s := readHead(&r)
	s.Agents = s.readAgents(nil, &r)
	if r.Err() != nil {
		return nil, errInvalid
	}
	return s, nil
}

// DecodeHead is Decode without the agents.
func DecodeHead(data []byte) (*Snapshot, error) {
	r := wire.NewReader(data)
	s := readHead(&r)
	if r.Err() != nil {
		return nil, errInvalid
	}
	return s, nil
}

func readHead(r *wire.Reader) *Snapshot {
	s := new(Snapshot)
	text := func() string { return string(r.Bytes(int(r.Uvarint()))) }
	for n := r.Uvarint(); n > 0 && r.Err() == nil; n-- {
		s.Kinds = append(s.Kinds, text())
		s.Counts = append(s.Counts, int(r.Uvarint()))
	}
	for n := r.Uvarint(); n > 0 && r.Err() == nil; n-- {
		s.Attributes = append(s.Attributes, Attribute{text(), text()})
	}
	s.Sample = agents.Sample(r.Uvarint())
	return s
}

// readAgents appends all that r holds to list.
func (s *Snapshot) readAgents(list []Agent, r *wire.Reader) []Agent {
	number := func() float64 { return wire.UnpackFloat(r.Uvarint()) }
	values := make([]float32, 0, partSize*len(s.Attributes))
	for id := uint64(0); r.Len() > 0 && r.Err() == nil; {
		id += r.Uvarint()
		a := Agent{ID: id, Kind: r.Uint8(), At: sim.Vec{X: number(), Y: number(), Z: number()}}
		if int(a.Kind) >= len(s.Kinds) || !isFinite(a.At) {
			r.Fail(errInvalid)
		}
		for range s.Attributes {
			values = append(values, math.Float32frombits(r.Uint32()))
		}
		a.Values = values[len(values)-len(s.Attributes):]
		list = append(list, a)
	}
	return list
}

func isFinite(at sim.Vec) bool {
	return math.Abs(at.X)+math.Abs(at.Y)+math.Abs(at.Z) <= math.MaxFloat64
}
