package rti

import (
	"bytes"
	"testing"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

const connectEvolved = "d connectWithConfiguration -:-:API.version=1516-2010\n"

// evolvedStage has a fourth federate, d, which speaks HLA Evolved.
func evolvedStage(t *testing.T) *stage {
	s := managedStage(t)
	s.run(connectEvolved + "d joinFederationExecutionWithName d test F")
	return s
}

func TestEvolvedIsToldFromTheSettings(t *testing.T) {
	for settings, want := range map[string]bool{
		"API.version=IEEE 1516-2010\n":                   true,
		"crcHost=a\r\n API.version = IEEE 1516-2010\r\n": true,
		"crcHost=a,API.version=IEEE 1516.1-2010,b=c":     true,
		"API.version=IEEE 1516-2025\ncrcPort=2010":       false,
		"": false,
	} {
		args := &fedpb.Connect{Configuration: &fedpb.Configuration{Settings: settings}}
		if got := speaksEvolved(call{args: args}); got != want {
			t.Errorf("%q: got %v, want %v", settings, got, want)
		}
	}
}

func TestEvolvedFederateGetsProducersOnlyWithItsSwitch(t *testing.T) {
	evolvedStage(t).runBytes(`a publishObjectClassAttributes Bus place
a publishInteractionClass Horn
b subscribeObjectClassAttributes Bus place
d subscribeObjectClassAttributes Bus place
d subscribeInteractionClass Horn
a registerObjectInstance Bus
  b discoverObjectInstance o1 Bus HLAobject1 a
  d discoverObjectInstance o1 Bus HLAobject1 nobody
a updateAttributeValues o1 place:x
  b reflectAttributeValues o1 place:x - reliable a
  d reflectAttributeValues o1 place:x - reliable nobody
a sendInteraction Horn text:x
  d receiveInteraction Horn text:x - reliable nobody
a deleteObjectInstance o1
  b removeObjectInstance o1 - a
  d removeObjectInstance o1 - nobody
d publishInteractionClass Convey
d sendInteraction Convey federate:W\4W\4,conveyProducingFederateTo:W\1
d getConveyRegionDesignatorSetsSwitch = flag false
d sendInteraction Convey federate:W\4W\4,conveyRegionDesignatorSetsTo:W\1
d getConveyRegionDesignatorSetsSwitch = flag true
a registerObjectInstance Bus
  b discoverObjectInstance o2
  d discoverObjectInstance o2 Bus HLAobject2 a`)
}

func TestFOMTurnsProducersOnForEvolvedFederates(t *testing.T) {
	s := newStage(t)
	s.xml = []byte(`<objectModel><switches>
<conveyProducingFederate isEnabled="true"/></switches></objectModel>`)
	s.run(connectEvolved + `d joinFederationExecutionWithModules test F switches
d subscribeObjectClassAttributes Bus place
a publishObjectClassAttributes Bus place
a registerObjectInstance Bus
  d discoverObjectInstance o1 Bus HLAobject1 a`)
}

func TestFlushIsGrantedInTheStandardOfTheLastConnect(t *testing.T) {
	evolvedStage(t).run(`a enableTimeRegulation @3
  a timeRegulationEnabled
d enableTimeConstrained
  d timeConstrainedEnabled
d flushQueueRequest @8
  d timeAdvanceGrant @3
d resignFederationExecution
d disconnect
d connect
d joinFederationExecution test F
d flushQueueRequest @8
  d flushQueueGrant @8`)
}

func TestEvolvedFederateResignsOthersAndIsResigned(t *testing.T) {
	evolvedStage(t).runBytes(`a publishObjectClassAttributes Bus place
b publishObjectClassAttributes Bus place
a registerObjectInstance Bus
b registerObjectInstance Bus
c subscribeObjectClassAttributes Bus place
  c discoverObjectInstance o1
  c discoverObjectInstance o2
d publishInteractionClass Resign
d sendInteraction Resign federate:W\1,resignAction:W\0
# 1 divests, and 2 deletes.
d sendInteraction Resign federate:W\1,resignAction:W\1
  a federateResigned
d sendInteraction Resign federate:W\2,resignAction:W\2
  b federateResigned
  c removeObjectInstance o2
d sendInteraction Resign federate:W\4,resignAction:W\6
  d connectionLost
d disconnect`)
}

func TestEvolvedFederateGetsExceptionsThatItsAdapterKnows(t *testing.T) {
	s := evolvedStage(t)
	s.xml = bytes.ReplaceAll(s.xml, []byte("1000"), []byte("10"))
	s.run(`a getTransportationTypeName 9 ! InvalidTransportationTypeHandle
d getTransportationTypeName 9 ! InvalidTransportationType
d resignFederationExecution
d joinFederationExecutionWithModules test F other ! InconsistentFDD`)
}

func TestURLStandsForAModuleOfTheSameFileName(t *testing.T) {
	s := newStage(t)
	s.run(connectEvolved + `d createFederationExecution G C:\foms\straße.xml`)
	module := &fedpb.Module{Url: "jar:file:/opt/federate.jar!/hla/stra%C3%9Fe.xml"}
	create := &fedpb.CallRequest_CreateFederationExecution{
		CreateFederationExecution: &fedpb.Create{Federation: "G", Module: module}}
	s.call("d", &fedpb.CallRequest{Call: create}, "FederationExecutionAlreadyExists")
	join := func(federation, exception string) {
		modules := &fedpb.ModuleSet{Modules: []*fedpb.Module{module}}
		c := &fedpb.CallRequest_JoinFederationExecutionWithModules{
			JoinFederationExecutionWithModules: &fedpb.Join{Federation: federation, Modules: modules}}
		s.call("d", &fedpb.CallRequest{Call: c}, exception)
	}
	join("F", "CouldNotOpenFOM")
	join("G", "")
}
