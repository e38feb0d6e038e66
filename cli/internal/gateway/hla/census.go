package hla

import (
	"maps"
	"strings"
	"sync"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
)

// census stands before the RTI, and counts what the other federates send by class. Subscribing to
// every class would tell the same, but would make federates send what nobody needs.
type census struct {
	rti        fedpro.Service
	federation string
	// joined is called after a federate has joined with its modules, and before its next call.
	joined func()

	mu   sync.Mutex
	sent map[publication]int64
}

// Open implements fedpro.Service.
func (c *census) Open(out fedpro.Outlet) fedpro.Ambassador {
	s := &countedSession{Outlet: out, census: c}
	s.Ambassador = c.rti.Open(s)
	return s
}

func (c *census) count(class publication) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sent[class]++
}

func (c *census) counts() map[publication]int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.sent)
}

type countedSession struct {
	fedpro.Outlet
	fedpro.Ambassador
	census   *census
	response *fedpb.CallResponse
	// classes holds the class of each of the federate's objects. It is nil unless the federate has
	// joined the run's federation.
	classes map[uint32]uint32
}

func (s *countedSession) Respond(r *fedpb.CallResponse) {
	s.response = r
	s.Outlet.Respond(r)
}

func (s *countedSession) Call(q *fedpb.CallRequest) {
	s.Ambassador.Call(q)
	if s.response.GetException() != nil {
		return
	}
	name := q.Name()
	switch federation, join := asJoin(q, nil); {
	case join != nil && federation == s.census.federation:
		s.classes = map[uint32]uint32{}
		s.census.joined()
	case join != nil || s.classes == nil:
		s.classes = nil
	case strings.HasPrefix(name, "registerObjectInstance"):
		s.classes[s.response.GetHandle().ID()] = subjectOf(q)
	case strings.HasPrefix(name, "deleteObjectInstance"):
		delete(s.classes, subjectOf(q))
	case strings.HasPrefix(name, "updateAttributeValues"):
		s.census.count(publication{s.classes[subjectOf(q)], true})
	case strings.HasPrefix(name, "send"):
		s.census.count(publication{subjectOf(q), false})
	}
}

// subjectOf returns the class or object that a call of any form is about, or 0.
func subjectOf(q *fedpb.CallRequest) uint32 {
	m := q.ProtoReflect()
	args := m.Get(m.WhichOneof(m.Descriptor().Oneofs().Get(0))).Message().Interface()
	if about, ok := args.(interface{ GetSubject() *fedpb.Handle }); ok {
		return about.GetSubject().ID()
	}
	return 0
}
