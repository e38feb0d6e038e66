package rti

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
)

// This file serves the management object model (MOM). Its objects are owned by execution.manager,
// and their attributes are sent to each subscriber separately, in receive order.

// firstManaged is the handle of the federation's object. The handle of a federate's object is
// firstManaged plus the federate's handle.
const firstManaged = 1 << 31

// A profile holds the state that determines the conditional attributes of a federate's object.
type profile struct {
	switches
	regulating, constrained, asynchronous, advancing bool
	// time is 0 unless HLAsetTiming has asked for the periodic attributes.
	time timing.Time
}

func (f *federate) profile() profile {
	c := f.clock
	p := profile{f.switches, c.Regulating(), c.Constrained(), c.Asynchronous(), c.Advancing(), 0}
	if f.reportsTime {
		p.time = c.Time()
	}
	return p
}

func encodeWord(n uint32) []byte { return binary.BigEndian.AppendUint32(nil, n) }

func encodeFlag(on bool) []byte {
	if on {
		return encodeWord(1)
	}
	return encodeWord(0)
}

// encodeHandle encodes a handle or a time as an array of bytes. nil becomes an empty array.
func encodeHandle(h *fedpb.Handle) []byte {
	return append(encodeWord(uint32(len(h.GetData()))), h.GetData()...)
}

func encodeTime(t timing.Time, isDefined bool) []byte {
	return encodeHandle(optional(t, isDefined).Value)
}

// managedValues returns the encoded values of a MOM object's supported attributes, by name.
func (x *execution) managedValues(o *object, withPeriodic bool) map[string][]byte {
	on := encodeFlag(true)
	off := encodeFlag(false)
	none := encodeHandle(nil)
	version := fom.EncodeText("simnode")
	f := o.about
	if f == nil {
		members := encodeWord(uint32(len(x.federates)))
		for _, g := range x.federates {
			members = append(members, encodeHandle(g.handle)...)
		}
		return map[string][]byte{
			"HLAfederationName":              fom.EncodeText(x.name),
			"HLAfederatesInFederation":       members,
			"HLARTIversion":                  version,
			"HLAMIMdesignator":               fom.EncodeText("HLAstandardMIM"),
			"HLAtimeImplementationName":      fom.EncodeText(x.scale.String()),
			"HLAautoProvide":                 encodeFlag(x.autoProvides()),
			"HLAlastSaveName":                none,
			"HLAlastSaveTime":                none,
			"HLAnextSaveName":                none,
			"HLAnextSaveTime":                none,
			"HLAadvisoriesUseKnownClass":     on,
			"HLAnonRegulatedGrant":           on,
			"HLAdelaySubscriptionEvaluation": off,
			"HLAallowRelaxedDDM":             off,
		}
	}
	p := f.profile()
	values := map[string][]byte{
		"HLAfederateHandle":               encodeHandle(f.handle),
		"HLAfederateName":                 fom.EncodeText(f.name),
		"HLAfederateType":                 fom.EncodeText(f.kind),
		"HLARTIversion":                   version,
		"HLAfederateState":                encodeWord(1), // active
		"HLAtimeRegulating":               encodeFlag(p.regulating),
		"HLAtimeConstrained":              encodeFlag(p.constrained),
		"HLAasynchronousDelivery":         encodeFlag(p.asynchronous),
		"HLAtimeManagerState":             encodeFlag(p.advancing),
		"HLAobjectClassRelevanceAdvisory": encodeFlag(p.classAdvice),
		"HLAattributeScopeAdvisory":       encodeFlag(p.scopeAdvice),
		"HLAinteractionRelevanceAdvisory": encodeFlag(p.interactionAdvice),
		"HLAattributeRelevanceAdvisory":   encodeFlag(p.attributeAdvice),
		"HLAconveyRegionDesignatorSets":   encodeFlag(p.conveyRegions),
		"HLAconveyProducingFederate":      encodeFlag(f.conveysProducer()),
		"HLAautomaticResignAction":        encodeWord(uint32(p.whenLost)),
		"HLAserviceReporting":             off,
		"HLAexceptionReporting":           off,
		"HLAsendServiceReportsToFile":     off,
	}
	if withPeriodic || f.reportsTime {
		lookahead, err := f.clock.Lookahead()
		values["HLAlogicalTime"] = encodeTime(f.clock.Time(), true)
		values["HLAlookahead"] = encodeTime(lookahead, err == nil)
		values["HLAGALT"] = encodeTime(f.clock.PeekGALT())
		values["HLALITS"] = encodeTime(f.clock.PeekLITS())
	}
	return values
}

// manage registers the MOM object of federate f, or of the federation if f is nil.
func (x *execution) manage(f *federate) *object {
	o := &object{
		id:    firstManaged,
		name:  "HLAfederation",
		about: f,
		owner: x.manager,
		owned: &modes{},
		holds: 1,
	}
	c := x.Objects.Named(fom.Manager + ".HLAfederation")
	if f != nil {
		c = x.Objects.Named(fom.Manager + ".HLAfederate")
		o.id = firstManaged + f.id
		o.name = fmt.Sprint("HLAfederate", f.id)
	}
	o.class = class{id: c.Handle}
	o.handle = fedpb.NewHandle(o.id)
	for name := range x.managedValues(o, true) {
		o.owned.set = append(o.owned.set, c.MemberNamed(name).Handle)
		o.owned.list = append(o.owned.list, mode{transportation: fom.ReliableHandle})
	}
	slices.Sort(o.owned.set)
	put(x.byClass, o.class, o.id, o)
	x.review(o)
	return o
}

// retire removes the object of a federate that has left.
func (x *execution) retire(o *object) {
	o.owner = nil
	o.owned = nil
	o.about = nil
	for _, g := range x.federates {
		if v := g.known[o.id]; v != nil {
			m := &message{kind: removal, producer: x.manager.handle}
			m.add(&delivery{to: g, view: v})
			g.send(m)
		}
	}
	x.letGo(o)
}

// reportChanges sends the attributes of an object that differ from what its subscribers have.
func (x *execution) reportChanges(o *object) {
	for _, g := range x.federates {
		if v := g.known[o.id]; v != nil {
			g.reflect(v, v.scope, true)
		}
	}
}

// reflect sends the federate each attribute in set that is in scope for the federate.
func (f *federate) reflect(v *view, set []uint32, onlyChanges bool) {
	o := v.object
	m := &message{producer: f.x.manager.handle}
	values := f.x.managedValues(o, !onlyChanges)
	for _, a := range set {
		name := f.x.memberName(o.class, a)
		value := values[name]
		if value == nil || !has(v.scope, a) || (onlyChanges && bytes.Equal(value, v.reflected[a])) {
			continue
		}
		// Telling a federate its own bounds is a promise, just as if it had queried them.
		if o.about == f && name == "HLAGALT" {
			f.clock.GALT()
		} else if o.about == f && name == "HLALITS" {
			f.clock.LITS()
		}
		p := m.part(fom.ReliableHandle, nil)
		p.values = append(p.values, &fedpb.Value{Handle: fedpb.NewHandle(a), Value: value})
		v.reflected[a] = value
	}
	if len(m.parts) > 0 {
		m.add(&delivery{to: f, view: v, scope: v.scope})
		f.send(m)
	}
}

// managedName returns the name of a class relative to HLAmanager, and whether the class belongs to
// the MOM.
func (m model) managedName(k class) (string, bool) {
	root := k.pick(fom.ObjectRoot, fom.InteractionRoot)
	return strings.CutPrefix(m.className(k), root+"."+fom.Manager+".")
}

// noteOfMOM notes a use of the MOM that simnode cannot serve, up to maxNotesOfMOM per federate.
func (f *federate) noteOfMOM(format string, args ...any) {
	f.notesOfMOM++
	if f.notesOfMOM <= maxNotesOfMOM {
		f.rti.note("federate %q %s", f.name, fmt.Sprintf(format, args...))
	}
}

// noteUnserved notes the parts of a subscription to the MOM that simnode never sends.
func (f *federate) noteUnserved(k class, set []uint32) {
	name, isManaged := f.x.managedName(k)
	if isManaged && k.interaction && strings.Contains(name, "HLAreport") {
		f.noteOfMOM("subscribes to %s, but simnode sends no reports", name)
	}
	for _, o := range []*object{f.managed, f.x.managed} {
		if rest := minus(set, o.owned.set); o.class == k && len(rest) > 0 {
			f.noteOfMOM("subscribes to attributes of %s that simnode does not support: %d, such as %s",
				name, len(rest), f.x.memberName(k, rest[0]))
		}
	}
}

// obey executes an interaction of the MOM, and throws an exception if the interaction is invalid.
func (f *federate) obey(k class, name string, values []*fedpb.Value) {
	x := f.x
	// word reads a 32-bit parameter. A handle may be prefixed with its length.
	word := func(parameter string) uint32 {
		i := slices.IndexFunc(values, func(v *fedpb.Value) bool {
			return x.memberName(k, v.Handle.ID()) == parameter
		})
		require(i >= 0, internalError, "it lacks the parameter %s", parameter)
		b := values[i].Value
		if len(b) == 8 && parameter == "HLAfederate" {
			b = bytes.TrimPrefix(b, encodeWord(4))
		}
		require(len(b) == 4, internalError, "%s has %d bytes: encode it as specified in the standard MIM",
			parameter, len(values[i].Value))
		return binary.BigEndian.Uint32(b)
	}
	target := func() *federate {
		g := x.federate(word("HLAfederate"))
		require(g != nil, internalError, "no federate with the handle %d is joined",
			word("HLAfederate"))
		return g
	}
	switch name {
	case "HLAfederation.HLAadjust.HLAsetSwitches":
		x.autoProvide = new(word("HLAautoProvide") != 0)
		x.reportChanges(x.managed)
	case "HLAfederate.HLAadjust.HLAsetSwitches":
		g := target()
		changed := g.switches
		for _, v := range values {
			switch parameter := x.memberName(k, v.Handle.ID()); parameter {
			case "HLAfederate":
			case "HLAconveyRegionDesignatorSets":
				changed.conveyRegions = word(parameter) != 0
			case "HLAconveyProducingFederate":
				changed.conveyProducer = word(parameter) != 0
			default:
				throw(internalError, "simnode does not support its parameter %s", parameter)
			}
		}
		g.switches = changed
	case "HLAfederate.HLAadjust.HLAsetTiming":
		g := target()
		g.reportsTime = word("HLAreportPeriod") != 0
		x.reportChanges(g.managed)
	case "HLAfederate.HLAservice.HLAresignFederationExecution":
		g := target()
		action := f.managedResignAction(word("HLAresignAction"))
		require(!g.provides, internalError, "%q is the run: stop the run instead", g.name)
		why := fmt.Sprintf("federate %q requested it", f.name)
		f.rti.note("federate %q of federation %q was forced to resign: %s", g.name, x.name, why)
		g.leave(deletes(action))
		g.tell(&fedpb.CallbackRequest_FederateResigned{FederateResigned: &fedpb.Reason{Reason: why}})
	default:
		throw(internalError, "simnode does not support it")
	}
}
