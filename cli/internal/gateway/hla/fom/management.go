package fom

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// Manager is the name of both the object class and the interaction class that hold the management
// object model.
const Manager = "HLAmanager"

// The attributes of the standard's classes HLAfederate and HLAfederation, of 2025 and 2010.
// Reprinted with permission from IEEE 1516.2(TM)-2025.
const (
	federateAttributes = `HLAfederateHandle HLAfederateName HLAfederateType HLAfederateHost
	HLARTIversion HLAFOMmoduleDesignatorList HLAtimeConstrained HLAtimeRegulating
	HLAasynchronousDelivery HLAfederateState HLAtimeManagerState HLAlogicalTime HLAlookahead HLAGALT
	HLALITS HLAROlength HLATSOlength HLAreflectionsReceived HLAupdatesSent HLAinteractionsReceived
	HLAinteractionsSent HLAdirectedInteractionsReceived HLAdirectedInteractionsSent
	HLAobjectInstancesThatCanBeDeleted HLAobjectInstancesUpdated HLAobjectInstancesReflected
	HLAobjectInstancesDeleted HLAobjectInstancesRemoved HLAobjectInstancesRegistered
	HLAobjectInstancesDiscovered HLAtimeGrantedTime HLAtimeAdvancingTime
	HLAobjectClassRelevanceAdvisory HLAattributeRelevanceAdvisory HLAattributeScopeAdvisory
	HLAinteractionRelevanceAdvisory HLAconveyRegionDesignatorSets HLAautomaticResignAction
	HLAserviceReporting HLAexceptionReporting HLAsendServiceReportsToFile HLAreportServiceFile
	HLAconveyProducingFederate`

	federationAttributes = `HLAfederationName HLAfederatesInFederation HLARTIversion HLAMIMdesignator
	HLAFOMmoduleDesignatorList HLAcurrentFDD HLAtimeImplementationName HLAlastSaveName HLAlastSaveTime
	HLAnextSaveName HLAnextSaveTime HLAautoProvide HLAadvisoriesUseKnownClass
	HLAdelaySubscriptionEvaluation HLAnonRegulatedGrant HLAallowRelaxedDDM`
)

// Management returns the object classes of the management object model, and the interactions that
// simnode serves. The module states only names, so it agrees with the MIM of any edition.
func Management() *Module {
	object := func(name, attributes string) ObjectClass {
		c := ObjectClass{Name: name}
		for name := range strings.FieldsSeq(attributes) {
			c.Attributes = append(c.Attributes, Attribute{Name: name})
		}
		return c
	}
	group := func(name string, classes ...InteractionClass) InteractionClass {
		return InteractionClass{Name: name, Classes: classes}
	}
	leaf := func(name, parameter string) InteractionClass {
		return InteractionClass{Name: name, Parameters: []Parameter{{Name: parameter}}}
	}
	switches := InteractionClass{Name: "HLAsetSwitches", Parameters: []Parameter{
		{Name: "HLAconveyRegionDesignatorSets"}, {Name: "HLAconveyProducingFederate"},
	}}
	federate := group("HLAfederate",
		group("HLAadjust", leaf("HLAsetTiming", "HLAreportPeriod"), switches),
		group("HLAservice", leaf("HLAresignFederationExecution", "HLAresignAction")))
	federate.Parameters = []Parameter{{Name: "HLAfederate"}}
	federation := group("HLAfederation", group("HLAadjust", leaf("HLAsetSwitches", "HLAautoProvide")))
	objects := []ObjectClass{
		object("HLAfederate", federateAttributes), object("HLAfederation", federationAttributes),
	}
	objects[0].Dimensions = []string{"HLAfederate"}
	federate.Dimensions = []string{"HLAfederate"}
	return &Module{Name: "HLAstandardMIM", Objects: []ObjectClass{{Name: Manager, Classes: objects}},
		Interactions: []InteractionClass{group(Manager, federate, federation)}}
}

// EncodeText returns an HLAunicodeString.
func EncodeText(text string) []byte {
	units := utf16.Encode([]rune(text))
	b := binary.BigEndian.AppendUint32(nil, uint32(len(units)))
	for _, u := range units {
		b = binary.BigEndian.AppendUint16(b, u)
	}
	return b
}
