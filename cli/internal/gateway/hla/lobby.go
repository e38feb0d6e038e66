package hla

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/internal/base/wait"
)

// lobby stands between the other federates and the RTI. They were not written for a federation that
// is there before them, and no service says that they are ready, so it learns from their calls.
type lobby struct {
	rti        fedpro.Service
	federation string
	clock      clock
	tally      *tally
	// changed is signalled when attendance has.
	changed chan struct{}

	mu         sync.Mutex
	attendance attendance
	// published holds all that was ever published, and fresh what has not been taken yet.
	published map[publication]bool
	fresh     []publication
}

// attendance says how far the federates of the run's federation have come.
type attendance struct {
	// sessions counts those that are open, also of federates that have resigned.
	sessions int
	// arrived counts the joins, except those of federates that were lost while they prepared.
	arrived int
	// preparing counts the members that have not asked to advance.
	preparing   int
	hasAdvanced bool
	// prepared is the wall time at which one of them last joined, declared or synchronized.
	prepared time.Time
}

type publication struct {
	class    uint32
	isObject bool
}

func (l *lobby) change(do func(*attendance)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	do(&l.attendance)
	wait.Signal(l.changed)
}

func (l *lobby) current() attendance {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.attendance
}

func (l *lobby) publish(p publication) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.published[p] {
		l.published[p], l.fresh = true, append(l.fresh, p)
	}
}

func (l *lobby) takeFresh() (fresh []publication) {
	l.mu.Lock()
	defer l.mu.Unlock()
	fresh, l.fresh = l.fresh, nil
	return fresh
}

// Open implements fedpro.Service.
func (l *lobby) Open(out fedpro.Outlet) fedpro.Ambassador {
	v := &visitor{Outlet: out, lobby: l}
	v.rti = l.rti.Open(v)
	l.change(func(a *attendance) { a.sessions++ })
	return v
}

// visitor is a session in the lobby.
type visitor struct {
	fedpro.Outlet
	lobby *lobby
	rti   fedpro.Ambassador
	// exception names that of the last call, if it had one.
	exception string
	// modules holds those with which it would have created the federation.
	modules []*fedpb.Module
	// These flags are atomic because another federate can clear them by resigning this federate.
	isMember, isPreparing atomic.Bool
}

func (v *visitor) Callback(c *fedpb.CallbackRequest) {
	switch c.Callback.(type) {
	case *fedpb.CallbackRequest_FederateResigned, *fedpb.CallbackRequest_ConnectionLost:
		v.isMember.Store(false)
		v.endPreparing(func(a *attendance) { a.arrived-- })
	case *fedpb.CallbackRequest_FederationSynchronized:
		v.prepare() // the next phase of a start-up may follow
	}
	v.Outlet.Callback(c)
}

func (v *visitor) Respond(r *fedpb.CallResponse) {
	v.exception = r.GetException().GetName()
	v.Outlet.Respond(r)
}

func (v *visitor) Call(q *fedpb.CallRequest) {
	if !v.isMember.Load() {
		v.approach(q)
		return
	}
	v.rti.Call(q)
	if v.exception != "" {
		return
	}
	switch x := q.Call.(type) {
	case *fedpb.CallRequest_PublishObjectClassAttributes:
		v.lobby.publish(publication{x.PublishObjectClassAttributes.GetSubject().ID(), true})
	case *fedpb.CallRequest_PublishInteractionClass:
		v.lobby.publish(publication{x.PublishInteractionClass.GetSubject().ID(), false})
	case *fedpb.CallRequest_ResignFederationExecution:
		v.isMember.Store(false)
		v.endPreparing(func(*attendance) {})
	case *fedpb.CallRequest_TimeAdvanceRequest, *fedpb.CallRequest_TimeAdvanceRequestAvailable,
		*fedpb.CallRequest_NextMessageRequest, *fedpb.CallRequest_NextMessageRequestAvailable, *fedpb.CallRequest_FlushQueueRequest:
		v.endPreparing(func(a *attendance) { a.hasAdvanced = true })
	}
	begins := func(word string) bool { return strings.HasPrefix(q.Name(), word) }
	if slices.ContainsFunc([]string{"publish", "subscribe", "enable", "synchronization"}, begins) {
		v.prepare()
	}
}

// prepare begins the time to settle anew, unless the federate has asked to advance.
func (v *visitor) prepare() {
	if v.isPreparing.Load() {
		v.lobby.change(func(a *attendance) { a.prepared = time.Now() })
	}
}

func (v *visitor) endPreparing(also func(*attendance)) {
	if v.isPreparing.Swap(false) {
		v.lobby.change(func(a *attendance) { a.preparing--; also(a) })
	}
}

func (v *visitor) Close(lost string) {
	v.rti.Close(lost)
	v.endPreparing(func(a *attendance) { a.arrived-- })
	v.lobby.change(func(a *attendance) { a.sessions-- })
}

// approach serves a call of a federate that is no member. Most try to create the federation, ignore
// that it exists, and join without their modules. Those are added to the join.
func (v *visitor) approach(q *fedpb.CallRequest) {
	l := v.lobby
	federation, complete := asJoin(q, v.modules)
	if federation == l.federation && len(v.modules) > 0 {
		q = &fedpb.CallRequest{Call: complete}
	}
	v.rti.Call(q)
	switch c := asCreation(q); {
	case c.GetFederation() == l.federation && v.exception == "FederationExecutionAlreadyExists":
		v.modules = c.Modules.GetModules()
		if c.TimeType != "" && c.TimeType != l.clock.scale().String() {
			l.tally.name("other types of time", "a federate expects %.70q, but the federation has %v: set time=float or time=integer", c.TimeType, l.clock)
		}
	case complete != nil && federation != l.federation:
		l.tally.name("other federations", "a federate asks for federation %.70q, but the run is in %q: "+
			"use federation=NAME to change it", federation, l.federation)
	case complete != nil && v.exception == "":
		v.modules = nil
		v.isMember.Store(true)
		v.isPreparing.Store(true)
		l.change(func(a *attendance) {
			a.arrived++
			a.preparing++
			a.prepared = time.Now()
		})
	}
}

// asJoin returns a join of any form with further modules, or nil for another call.
func asJoin(q *fedpb.CallRequest, modules []*fedpb.Module) (federation string, complete fedpb.Call) {
	with := func(own *fedpb.ModuleSet) *fedpb.ModuleSet {
		return &fedpb.ModuleSet{Modules: slices.Concat(modules, own.GetModules())}
	}
	if j := cmp.Or(q.GetJoinFederationExecution(), q.GetJoinFederationExecutionWithModules()); j != nil {
		return j.Federation, &fedpb.CallRequest_JoinFederationExecutionWithModules{
			JoinFederationExecutionWithModules: &fedpb.Join{Type: j.Type, Federation: j.Federation, Modules: with(j.Modules)}}
	}
	if j := cmp.Or(q.GetJoinFederationExecutionWithName(), q.GetJoinFederationExecutionWithNameAndModules()); j != nil {
		return j.Federation, &fedpb.CallRequest_JoinFederationExecutionWithNameAndModules{
			JoinFederationExecutionWithNameAndModules: &fedpb.JoinWithName{Name: j.Name, Type: j.Type, Federation: j.Federation, Modules: with(j.Modules)}}
	}
	return "", nil
}

// asCreation returns the arguments of a creation of any form, or nil for another call.
func asCreation(q *fedpb.CallRequest) *fedpb.CreateWithModules {
	if c := cmp.Or(q.GetCreateFederationExecution(), q.GetCreateFederationExecutionWithTime()); c.GetModule() != nil {
		return &fedpb.CreateWithModules{Federation: c.Federation, Modules: &fedpb.ModuleSet{Modules: []*fedpb.Module{c.Module}}, TimeType: c.TimeType}
	}
	if c := cmp.Or(q.GetCreateFederationExecutionWithMIM(), q.GetCreateFederationExecutionWithMIMAndTime()); c != nil {
		return &fedpb.CreateWithModules{Federation: c.Federation, Modules: c.Modules, TimeType: c.TimeType}
	}
	return cmp.Or(q.GetCreateFederationExecutionWithModules(), q.GetCreateFederationExecutionWithModulesAndTime())
}
