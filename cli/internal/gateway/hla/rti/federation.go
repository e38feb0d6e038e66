package rti

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
)

// An execution is a federation execution.
type execution struct {
	name string
	model
	// files has the file names of the modules with which it was created. It never changes.
	files []string
	scale timing.Scale
	clock *timing.Federation
	// federates is in the order of joining, and former in that of resigning.
	federates []*federate
	former    []formerFederate
	points    []*point
	// objects and byClass keep a deleted object while it is held, named until that is final.
	objects  map[uint32]*object
	byClass  map[class]map[uint32]*object
	named    map[string]*object
	reserved map[string]*federate
	regions  map[uint32]*region
	// updateRegions are those that objects are associated with, in no order.
	updateRegions []outline
	// manager stands for the RTI as the owner of the MOM's objects. It is no member.
	manager *federate
	// managed is the federation's object in the MOM.
	managed *object
	// autoProvide overrides the FOM's switch, unless it is nil.
	autoProvide *bool
	// hasNotedRetraction is set once a federate of HLA Evolved has got a retraction handle.
	hasNotedRetraction bool

	lastFederate, lastObject, lastRegion uint32
}

// A formerFederate keeps its name, since messages that it produced arrive after it has gone.
type formerFederate struct {
	id   uint32
	name string
}

type federate struct {
	*session
	x          *execution
	id         uint32
	handle     *fedpb.Handle
	name, kind string
	clock      *timing.Federate
	switches
	declarations
	known map[uint32]*view
	// knownAs has the latest object that it has discovered under each name.
	knownAs map[string]*view
	// entries counts towards the limit of that name.
	entries int
	// stale says that messages may wait for it which it no longer wants.
	stale bool
	// overflowed says that too much waits for it.
	overflowed bool

	// managed is the federate's object in the MOM, and reported is the profile that was last sent
	// to its subscribers.
	managed  *object
	reported profile
	// reportsTime is set once HLAsetTiming has asked for the federate's periodic attributes.
	reportsTime bool
	notesOfMOM  int
}

func (s *session) connectionServices(c call, out *response) bool {
	switch c.name {
	case "connect", "connectWithCredentials", "connectWithConfiguration",
		"connectWithConfigurationAndCredentials":
		require(!s.connected, "AlreadyConnected", "this session has already called connect")
		s.connected = true
		s.isEvolved = speaksEvolved(c)
		out.Connected = &fedpb.Connected{}
		if c.says("With") {
			out.Connected.Message = "simnode uses no credentials, and no setting except API.version"
		}
	case "disconnect":
		require(s.joined == nil, "FederateIsExecutionMember", "resign before disconnecting")
		s.connected = false
	default:
		return false
	}
	return true
}

// creation is the arguments of any form of createFederationExecution.
type creation interface {
	GetFederation() string
	GetTimeType() string
}

func (s *session) federationServices(c call, brought modules, out *response) bool {
	switch c.name {
	case "createFederationExecution", "createFederationExecutionWithTime",
		"createFederationExecutionWithModules", "createFederationExecutionWithModulesAndTime",
		"createFederationExecutionWithMIM", "createFederationExecutionWithMIMAndTime":
		s.rti.create(c.args.(creation), brought)
	case "destroyFederationExecution":
		x := s.rti.execution(c.text())
		require(len(x.federates) == 0, "FederatesCurrentlyJoined",
			"%d federates have yet to resign from %q", len(x.federates), x.name)
		delete(s.rti.executions, x.name)
	case "listFederationExecutions":
		set := &fedpb.FederationSet{}
		for _, name := range keys(s.rti.executions) {
			set.Federations = append(set.Federations,
				&fedpb.Federation{Name: name, TimeType: s.rti.executions[name].scale.String()})
		}
		s.tell(&fedpb.CallbackRequest_ReportFederationExecutions{
			ReportFederationExecutions: &fedpb.FederationsReport{Report: set}})
	case "listFederationExecutionMembers":
		s.listMembers(c.text())
	case "joinFederationExecution", "joinFederationExecutionWithModules":
		r := c.args.(*fedpb.Join)
		out.Joined = s.join(r.Federation, "", r.Type, brought)
	case "joinFederationExecutionWithName", "joinFederationExecutionWithNameAndModules":
		r := c.args.(*fedpb.JoinWithName)
		out.Joined = s.join(r.Federation, r.Name, r.Type, brought)
	case "resignFederationExecution":
		require(s.joined != nil, "FederateNotExecutionMember", "there is nothing to resign from")
		s.joined.resign(resignAction(c))
	default:
		return false
	}
	return true
}

func (r *RTI) execution(name string) *execution {
	x := r.executions[name]
	require(x != nil, "FederationExecutionDoesNotExist", "there is no federation %.256q, only %q",
		name, keys(r.executions))
	return x
}

func (r *RTI) create(c creation, brought modules) {
	name, scale := c.GetFederation(), timing.Float
	require(name != "", internalError, "a federation needs a name")
	within(len(name), maxNameBytes, "bytes in a name")
	require(r.executions[name] == nil, "FederationExecutionAlreadyExists", "%q already exists; join it", name)
	switch c.GetTimeType() {
	case "", timing.Float.String():
	case timing.Integer.String():
		scale = timing.Integer
	default:
		throw("CouldNotCreateLogicalTimeFactory", "unknown time implementation %.256q; use %v or %v",
			c.GetTimeType(), timing.Float, timing.Integer)
	}
	within(len(r.executions)+1, r.limits.federations, "federations")
	x := &execution{name: name, model: brought.onto(model{}), scale: scale, clock: timing.New(scale),
		objects: map[uint32]*object{}, named: map[string]*object{},
		byClass:  map[class]map[uint32]*object{},
		reserved: map[string]*federate{}, regions: map[uint32]*region{}}
	x.files = brought.files()
	x.manager = &federate{handle: &fedpb.Handle{}, switches: switches{provides: true}}
	x.managed, r.executions[name] = x.manage(nil), x
	r.noteIgnored(x, model{fom.New()})
}

func (s *session) listMembers(name string) {
	x := s.rti.executions[name]
	if x == nil {
		s.tell(&fedpb.CallbackRequest_ReportFederationExecutionDoesNotExist{
			ReportFederationExecutionDoesNotExist: &fedpb.Name{Name: name}})
		return
	}
	set := &fedpb.FederateSet{}
	for _, f := range x.federates {
		set.Federates = append(set.Federates, &fedpb.Federate{Name: f.name, Type: f.kind})
	}
	s.tell(&fedpb.CallbackRequest_ReportFederationExecutionMembers{
		ReportFederationExecutionMembers: &fedpb.FederatesReport{Federation: name, Report: set}})
}

func (s *session) join(federation, name, kind string, brought modules) *fedpb.Joined {
	require(s.joined == nil, "FederateAlreadyExecutionMember", "resign before joining again")
	x := s.rti.execution(federation)
	within(max(len(name), len(kind)), maxNameBytes, "bytes in a federate's name or type")
	require(x.federateNamed(name) == nil, "FederateNameAlreadyInUse",
		"%q already has a federate %q; choose another name", x.name, name)
	within(len(x.federates)+1, s.rti.limits.federates, "federates")
	if name == "" {
		name = x.freeName(cmp.Or(kind, "federate"))
	}
	before, merged := x.model, brought.onto(x.model)
	f := &federate{session: s, x: x, id: next(&x.lastFederate), name: name, kind: kind,
		switches: merged.initialSwitches(), declarations: newDeclarations(),
		known: map[uint32]*view{}, knownAs: map[string]*view{}}
	f.handle, f.clock = fedpb.NewHandle(f.id), x.clock.Join(name, f)
	if ask := s.rti.options.AutoProvide; ask != nil {
		f.provides = ask(x.name, name)
		f.clock.Essential = f.provides
	}
	x.model = merged
	x.federates = append(x.federates, f)
	s.joined = f
	f.managed = x.manage(f)
	x.reportChanges(x.managed)
	for _, p := range x.points {
		if p.open {
			p.announce(f)
		}
	}
	s.rti.note("federate %q joined federation %q", name, x.name)
	s.rti.noteIgnored(x, before)
	return &fedpb.Joined{Federate: f.handle, TimeType: x.scale.String()}
}

// freeName counts within a type, so that a name does not depend on when other types join.
func (x *execution) freeName(kind string) string {
	used := map[string]bool{}
	for _, f := range x.former {
		used[f.name] = true
	}
	for n := 1; ; n++ {
		if name := fmt.Sprintf("%s-%d", kind, n); !used[name] && x.federateNamed(name) == nil {
			return name
		}
	}
}

func (x *execution) federate(id uint32) *federate {
	for _, f := range x.federates {
		if f.id == id {
			return f
		}
	}
	return nil
}

func (x *execution) federateNamed(name string) *federate {
	for _, f := range x.federates {
		if f.name == name {
			return f
		}
	}
	return nil
}

func (x *execution) checkFederate(id uint32) uint32 {
	require(0 < id && id <= x.lastFederate, "InvalidFederateHandle", "no federate has had the handle %d", id)
	return id
}

func (x *execution) federateName(id uint32) string {
	if f := x.federate(x.checkFederate(id)); f != nil {
		return f.name
	}
	i := slices.IndexFunc(x.former, func(f formerFederate) bool { return f.id == id })
	require(i >= 0, "FederateHandleNotKnown", "federate %d resigned long ago", id)
	return x.former[i].name
}

func resignAction(c call) fedpb.ResignAction {
	a := c.args.(*fedpb.Resign).Action
	require(0 <= a && a <= fedpb.ResignAction_NO_ACTION, "InvalidResignAction", "unknown action %d", a)
	return a
}

func deletes(a fedpb.ResignAction) bool {
	return a == fedpb.ResignAction_DELETE_OBJECTS || a == fedpb.ResignAction_DELETE_OBJECTS_THEN_DIVEST ||
		a == fedpb.ResignAction_CANCEL_THEN_DELETE_THEN_DIVEST
}

func (f *federate) resign(a fedpb.ResignAction) {
	both := deletes(a) && a != fedpb.ResignAction_DELETE_OBJECTS
	if !both && a != fedpb.ResignAction_UNCONDITIONALLY_DIVEST_ATTRIBUTES {
		for _, o := range f.ownObjects() {
			require(deletes(a) && f.owns(o, fom.PrivilegeHandle), "FederateOwnsAttributes",
				"the federate owns attributes of %q; resign with DELETE_OBJECTS_THEN_DIVEST", o.name)
		}
	}
	f.rti.note("federate %q resigned from federation %q", f.name, f.x.name)
	f.leave(deletes(a))
}

// lose resigns a federate that cannot do so itself. Nobody could take its objects over, so they
// stay only if its directive expressly divests them.
func (f *federate) lose(why string) {
	if why != fedpro.Stopped {
		f.rti.note("federate %q of federation %q was lost and has been resigned: %s", f.name, f.x.name, why)
	}
	f.leave(f.whenLost != fedpb.ResignAction_UNCONDITIONALLY_DIVEST_ATTRIBUTES)
}

func (f *federate) leave(deletes bool) {
	x := f.x
	x.federates = filter(x.federates, func(g *federate) bool { return g != f })
	x.former = append(x.former[max(0, len(x.former)+1-maxFormerNames):], formerFederate{f.id, f.name})
	f.joined, f.switches = nil, switches{}
	for _, o := range f.ownObjects() {
		if deletes && f.owns(o, fom.PrivilegeHandle) {
			f.delete(o, &message{producer: f.handle})
		} else {
			f.divest(o, &modes{})
		}
	}
	for _, id := range keys(f.known) {
		o := f.known[id].object
		f.forget(f.known[id])
		x.adviseOwner(o)
	}
	maps.DeleteFunc(x.reserved, func(_ string, g *federate) bool { return g == f })
	maps.DeleteFunc(x.regions, func(_ uint32, r *region) bool { return r.creator == f })
	// Messages in the queues of others may keep the federate from being collected.
	f.declarations = declarations{}
	f.known = nil
	f.knownAs = nil
	for _, g := range x.federates {
		g.adviseAllClasses()
	}
	x.retire(f.managed)
	x.reportChanges(x.managed)
	// Its last messages come before the synchronization that its leaving completes.
	f.clock.Resign()
	x.dispatch()
	for _, p := range x.points {
		delete(p.members, f.id)
	}
	x.points = slices.DeleteFunc(x.points, x.synchronize)
}

// room checks that the federate may have n more entries.
func (f *federate) room(n int) {
	within(f.entries+n, f.rti.limits.entries, "declarations and associations of one federate")
}
