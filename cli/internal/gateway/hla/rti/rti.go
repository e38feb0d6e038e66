// Package rti serves the services of IEEE 1516.1-2025 (HLA 4) to the sessions of package fedpro.
// It has no goroutines and no clocks: the same calls in the same order give the same callbacks.
// Package timing holds every message until it is due; this package decides who gets it.
package rti

import (
	"cmp"
	"fmt"
	"sync"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/participant"
)

// Options configure an RTI.
type Options struct {
	// Notify is told of joins, resignations, losses and input that is not used. It is called by
	// one goroutine at a time, and may call Status.
	Notify func(string)
	// AutoProvide is asked about each federate that joins, and must not call the RTI. If it agrees,
	// the federate is asked for the attributes of its objects whenever they come into anybody's
	// scope, whatever the FOM's switch says. Its updates without a time or a tag are answers, which
	// reach only those who have asked or have no values yet. It is also essential, as package timing
	// has it: it is never resigned for lagging, and must enable asynchronous delivery.
	AutoProvide func(federation, federate string) bool
	// HideRetractions leaves retraction handles out of messages to federates of HLA Evolved.
	HideRetractions bool
}

// RTI is a fedpro.Service with any number of federations.
type RTI struct {
	options Options
	limits  limits

	// parsing lets one call at a time unpack and parse modules, which bounds their memory.
	parsing sync.Mutex
	// telling keeps the notes in order. It is taken before mu.
	telling sync.Mutex

	mu         sync.Mutex
	executions map[string]*execution
	// outbox holds the callbacks of the current call until its response has gone.
	outbox []posted
	notes  []string
}

type posted struct {
	to       fedpro.Outlet
	callback *fedpb.CallbackRequest
}

// Federation is the state of a federation execution, with its federates in the order of joining.
type Federation struct {
	Name      string
	Federates []participant.Federate
}

// New returns an RTI without federations.
func New(o Options) *RTI {
	return &RTI{options: o, limits: defaultLimits(), executions: map[string]*execution{}}
}

// Status lists the federations by name.
func (r *RTI) Status() []Federation {
	r.mu.Lock()
	defer r.mu.Unlock()
	var all []Federation
	for _, name := range keys(r.executions) {
		one := Federation{Name: name}
		for _, f := range r.executions[name].federates {
			one.Federates = append(one.Federates, f.status())
		}
		all = append(all, one)
	}
	return all
}

// Open begins a session.
func (r *RTI) Open(out fedpro.Outlet) fedpro.Ambassador { return &session{rti: r, out: out} }

func (r *RTI) note(format string, args ...any) {
	if r.options.Notify != nil {
		r.notes = append(r.notes, fmt.Sprintf(format, args...))
	}
}

// change runs do under the lock, and then sends the callbacks and notes that it caused.
func (r *RTI) change(do func()) {
	noted := false
	r.locked(func() {
		before := len(r.notes)
		do()
		for _, p := range r.outbox {
			p.to.Callback(p.callback)
		}
		clear(r.outbox)
		r.outbox, noted = r.outbox[:0], len(r.notes) > before
	})
	if !noted {
		return
	}
	r.telling.Lock()
	defer r.telling.Unlock()
	var notes []string
	r.locked(func() { notes, r.notes = r.notes, nil })
	for _, n := range notes {
		r.options.Notify(n)
	}
}

func (r *RTI) locked(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	do()
}

// A session is a connection to the RTI, which is one federate at a time.
type session struct {
	rti       *RTI
	out       fedpro.Outlet
	connected bool
	// isEvolved is set if the federate has connected through the API of HLA Evolved.
	isEvolved bool
	joined    *federate
}

func (s *session) tell(callback fedpb.Callback) {
	if s.isEvolved {
		callback = evolvedCallback(callback)
	}
	s.rti.outbox = append(s.rti.outbox, posted{s.out, &fedpb.CallbackRequest{Callback: callback}})
}

// Call serves one call.
func (s *session) Call(request *fedpb.CallRequest) {
	c, out := unwrap(request), &response{}
	var brought modules
	out.Exception = try(func() { brought = s.load(c) })
	s.rti.change(func() {
		f := s.joined
		if out.Exception == nil {
			if e := try(func() { s.serve(c, brought, out) }); e != nil {
				out = &response{Exception: e}
			}
		}
		if f = cmp.Or(f, s.joined); f != nil {
			f.x.drain()
		}
		if s.isEvolved && out.Exception != nil {
			out.Exception.Name = evolvedException(out.Exception.Name)
		}
		s.out.Respond(out)
	})
}

// Close resigns a federate that has not done so itself.
func (s *session) Close(lost string) {
	lost = cmp.Or(lost, "it ended its session without resigning")
	s.rti.change(func() {
		if f := s.joined; f != nil {
			f.lose(lost)
			f.x.drain()
		}
	})
}

// serve offers the call to each group of services, which reports whether the call is its own.
func (s *session) serve(c call, brought modules, out *response) {
	if s.connectionServices(c, out) {
		return
	}
	require(s.connected, "NotConnected", "call connect first")
	if s.federationServices(c, brought, out) {
		return
	}
	f := s.joined
	require(f != nil, "FederateNotExecutionMember", "join a federation execution first")
	served := f.timeServices(c, out) || f.messageServices(c, out) || f.regionServices(c, out) ||
		f.objectServices(c, out) || f.publicationServices(c) || f.subscriptionServices(c) ||
		f.modeServices(c) || f.pointServices(c) || f.nameServices(c, out) ||
		f.supportServices(c, out) || f.switchServices(c, out)
	if !served {
		throw(internalError, "simnode does not support %s; `simnode docs docs/reference/hla-services.md` lists the supported services", c.name)
	}
}
