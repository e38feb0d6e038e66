package rti

import (
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// This file serves federates of HLA Evolved (IEEE 1516.1-2010). Their clients speak the protocol of
// HLA 4, but drop or refuse what the older standard does not have.

// speaksEvolved reads the setting API.version, which Pitch's adapters add to a call of connect.
func speaksEvolved(c call) bool {
	r, _ := c.args.(*fedpb.Connect)
	isSeparator := func(r rune) bool { return r == '\n' || r == ',' }
	for setting := range strings.FieldsFuncSeq(r.GetConfiguration().GetSettings(), isSeparator) {
		key, value, _ := strings.Cut(setting, "=")
		if strings.TrimSpace(key) == "API.version" {
			return strings.HasSuffix(strings.TrimSpace(value), "2010")
		}
	}
	return false
}

// evolvedCallback replaces a callback that HLA Evolved lacks. The other such callbacks answer
// services that it lacks too.
func evolvedCallback(callback fedpb.Callback) fedpb.Callback {
	switch c := callback.(type) {
	case *fedpb.CallbackRequest_FlushQueueGrant:
		grant := &fedpb.Timed{Time: c.FlushQueueGrant.Time}
		return &fedpb.CallbackRequest_TimeAdvanceGrant{TimeAdvanceGrant: grant}
	case *fedpb.CallbackRequest_FederateResigned:
		reason := &fedpb.Reason{Reason: "the RTI resigned this federate: " + c.FederateResigned.Reason}
		return &fedpb.CallbackRequest_ConnectionLost{ConnectionLost: reason}
	}
	return callback
}

// evolvedException returns an exception's name in HLA Evolved. CouldNotOpenFOM and ErrorReadingFOM
// stay, because the Java adapter renames those itself and does not accept their older names.
func evolvedException(name string) string {
	switch name {
	case "InconsistentFOM":
		return "InconsistentFDD"
	case "InvalidTransportationTypeHandle":
		return "InvalidTransportationType"
	}
	return name
}

// conveysProducer reports whether the federate is told who produced an object or a message. Only
// HLA Evolved has a switch for that.
func (f *federate) conveysProducer() bool { return !f.isEvolved || f.conveyProducer }

// shownProducer returns a producer as the federate sees it. A hidden producer is an empty handle.
func (f *federate) shownProducer(producer *fedpb.Handle) *fedpb.Handle {
	if f.conveysProducer() {
		return producer
	}
	return &fedpb.Handle{}
}

// shownRetraction returns a message's retraction handle as the federate sees it. In HLA Evolved the
// handle selects an overload of the callback, and no call tells which overloads a federate has.
func (f *federate) shownRetraction(handle *fedpb.Handle) *fedpb.Handle {
	switch {
	case !f.isEvolved:
	case f.rti.options.HideRetractions:
		return nil
	case !f.x.hasNotedRetraction:
		f.x.hasNotedRetraction = true
		f.rti.note("federate %q of HLA Evolved gets time-stamped messages at the callbacks that have "+
			"a retraction handle: if it lacks those, use retraction_handles=no", f.name)
	}
	return handle
}

// managedResignAction decodes the MOM's HLAresignAction, which counts from 1 in HLA Evolved.
func (f *federate) managedResignAction(number uint32) fedpb.ResignAction {
	var first uint32
	if f.isEvolved {
		first = 1
	}
	last := first + uint32(fedpb.ResignAction_NO_ACTION)
	require(first <= number && number <= last, internalError,
		"unknown resign action %d: expected %d to %d", number, first, last)
	return fedpb.ResignAction(number - first)
}
