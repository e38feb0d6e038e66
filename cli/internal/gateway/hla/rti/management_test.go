package rti

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// managedStage has symbols for the MOM. The objects of a, b and c are A, B and C; F is the
// federation's.
func managedStage(t *testing.T) *stage {
	s := newStage(t)
	x := s.rti.executions["F"]
	for symbol, name := range map[string]string{"Federate": "HLAfederate", "Federation": "HLAfederation",
		"Resign": "HLAfederate.HLAservice.HLAresignFederationExecution", "Timing": "HLAfederate.HLAadjust.HLAsetTiming",
		"Convey":   "HLAfederate.HLAadjust.HLAsetSwitches",
		"Switches": "HLAfederation.HLAadjust.HLAsetSwitches"} {
		c := x.tree(strings.Contains(name, ".")).Named("HLAmanager." + name)
		s.symbols[symbol] = c.Handle
		suffix := ""
		if strings.HasSuffix(name, "HLAsetSwitches") {
			suffix = "To" // its parameters have the names of attributes
		}
		for _, m := range c.Members() {
			s.symbols[strings.TrimPrefix(m.Name, "HLA")+suffix] = m.Handle
		}
	}
	for i, symbol := range "FABCD" {
		s.symbols[string(symbol)] = firstManaged + uint32(i)
	}
	return s
}

// runBytes runs a script in which values are written as \x00 and so on, with W for three zeros.
func (s *stage) runBytes(script string) {
	s.Helper()
	pairs := []string{"With", "With", "W", "\x00\x00\x00"}
	for i := range 9 {
		pairs = append(pairs, fmt.Sprintf("\\%d", i), string(rune(i)))
	}
	s.run(strings.NewReplacer(pairs...).Replace(script))
}

func TestMOMListsFederatesAsTheyComeAndGo(t *testing.T) {
	managedStage(t).runBytes(`a subscribeObjectClassAttributes Federate federateHandle,federateName
  a discoverObjectInstance A Federate HLAfederate1
  a discoverObjectInstance B
  a discoverObjectInstance C
  a reflectAttributeValues A federateHandle:W\4W\1,federateName:W\1\0a
  a reflectAttributeValues B federateHandle:W\4W\2,federateName:W\1\0b
  a reflectAttributeValues C
b subscribeObjectClassAttributes Federation federatesInFederation
  b discoverObjectInstance F Federation HLAfederation
  b reflectAttributeValues F federatesInFederation:W\3W\4W\1W\4W\2W\4W\3
c crashes
  a removeObjectInstance C
  b reflectAttributeValues F federatesInFederation:W\2W\4W\1W\4W\2
d connect
d joinFederationExecutionWithName d test F
  a discoverObjectInstance D
  a reflectAttributeValues D federateHandle:W\4W\4,federateName:W\1\0d
  b reflectAttributeValues F federatesInFederation:W\3W\4W\1W\4W\2W\4W\4
a requestInstanceAttributeValueUpdate B federateName,federateType
  a reflectAttributeValues B federateName:W\1\0b
d requestClassAttributeValueUpdate Federate federateName
a queryAttributeOwnership A federateName
  a attributeIsOwnedByRTI A federateName
a deleteObjectInstance A ! DeletePrivilegeNotHeld
a updateAttributeValues A federateName:x ! AttributeNotOwned
a normalizeObjectInstanceHandle B`)
}

func TestMOMReportsChangesAndTimeOnRequest(t *testing.T) {
	s := managedStage(t)
	s.runBytes(`b resignFederationExecution
c resignFederationExecution
a subscribeObjectClassAttributes Federate timeRegulating,logicalTime,lookahead,ROlength
  a discoverObjectInstance A
  a reflectAttributeValues A timeRegulating:W\0,logicalTime:W\8W\0W\0,lookahead:W\0
a enableTimeRegulation @2
  a timeRegulationEnabled
  a reflectAttributeValues A timeRegulating:W\1
a timeAdvanceRequest @3
  a timeAdvanceGrant
a requestClassAttributeValueUpdate Federate logicalTime,lookahead
  a reflectAttributeValues A logicalTime:W\8W\0W\3,lookahead:W\8W\0W\2
a publishInteractionClass Timing
a sendInteraction Timing federate:W\4W\1,reportPeriod:W\1
a timeAdvanceRequest @4
  a timeAdvanceGrant
  a reflectAttributeValues A logicalTime:W\8W\0W\4
a subscribeObjectClassAttributes Federation autoProvide
  a discoverObjectInstance F
  a reflectAttributeValues F autoProvide:W\0
a publishInteractionClass Switches
a sendInteraction Switches autoProvideTo:W\1
  a reflectAttributeValues F autoProvide:W\1
a getAutoProvideSwitch = flag true`)
	if last := s.notes[len(s.notes)-1]; !strings.Contains(last, "does not support: 1, such as HLAROlength") {
		t.Errorf("got note %q, want one about the unserved HLAROlength", last)
	}
}

func TestMOMResignsADeadFederateButNotTheRun(t *testing.T) {
	s := managedStage(t)
	s.runBytes(`d connect
d joinFederationExecutionWithName provider test F
b enableTimeRegulation @1
  b timeRegulationEnabled
b publishObjectClassAttributes Bus place
b registerObjectInstance Bus
c subscribeObjectClassAttributes Bus place
  c discoverObjectInstance o1
c enableTimeConstrained
  c timeConstrainedEnabled
c timeAdvanceRequest @5
a publishInteractionClass Resign
a sendInteraction Resign federate:W\4W\4,resignAction:W\4
a sendInteraction Resign federate:W\4W\2,resignAction:W\7
a sendInteraction Resign federate:W\4W\2
a sendInteraction Resign federate:W\2\2,resignAction:W\4
a sendInteraction Resign federate:W\4W\2,resignAction:W\1
  b federateResigned
  c removeObjectInstance o1
  c timeAdvanceGrant @5
a sendInteraction Resign federate:W\4W\2,resignAction:W\1
b queryGALT ! FederateNotExecutionMember
a sendInteraction Resign federate:W\1,resignAction:W\5
  a federateResigned`)
	for i, want := range []string{"is the run", "unknown resign action 7", "lacks the parameter HLAresignAction", "has 5 bytes",
		`"b" of federation "F" was forced to resign: federate "a"`, "no federate with the handle 2"} {
		if !strings.Contains(s.notes[4+i], want) {
			t.Errorf("got %s, want %s", s.notes[4+i], want)
		}
	}
}

func TestModulesMayBringTheMIM(t *testing.T) {
	s := newStage(t)
	s.xml = []byte(`<objectModel><objects><objectClass><name>HLAmanager</name><objectClass><name>HLAfederate</name>
<attribute><name>Own</name></attribute><attribute><name>HLAfederateName</name><dataType>HLAunicodeString</dataType>
<transportation>HLAbestEffort</transportation><order>TimeStamp</order></attribute></objectClass></objectClass></objects></objectModel>`)
	s.run("d connect\ne connect\nd createFederationExecution G mim\nd joinFederationExecution test G\ne joinFederationExecutionWithModules test F mim")
	for who, federation := range map[string]string{"d": "G", "e": "F"} {
		c := s.rti.executions[federation].Objects.Named("HLAmanager.HLAfederate")
		s.do("%s subscribeObjectClassAttributes %d %d", who, c.Handle, c.MemberNamed("HLAfederateName").Handle)
		var last *fedpb.CallbackRequest
		for next := s.poll(who); next != nil; next = s.poll(who) {
			last = next
		}
		if values := last.GetReflectAttributeValues().GetValues().GetValues(); len(values) != 1 || len(values[0].Value) != 4+2*len("test-1") {
			t.Errorf("%s got %v, want only the name test-1", who, last)
		}
	}
}
