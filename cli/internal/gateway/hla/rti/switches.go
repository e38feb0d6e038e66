package rti

import (
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// switches are those that each federate has for itself.
type switches struct {
	classAdvice, interactionAdvice, attributeAdvice, scopeAdvice bool

	conveyRegions, conveyProducer bool
	// provides is the answer of Options.AutoProvide.
	provides bool
	whenLost fedpb.ResignAction
}

func (m model) initialSwitches() switches {
	s := switches{
		classAdvice:       m.enabled("objectClassRelevanceAdvisory"),
		interactionAdvice: m.enabled("interactionRelevanceAdvisory"),
		attributeAdvice:   m.enabled("attributeRelevanceAdvisory"),
		scopeAdvice:       m.enabled("attributeScopeAdvisory"),
		conveyRegions:     m.enabled("conveyRegionDesignatorSets"),
		conveyProducer:    m.enabled("conveyProducingFederate"),
		whenLost:          fedpb.ResignAction_CANCEL_THEN_DELETE_THEN_DIVEST,
	}
	// A FOM writes NoAction for NO_ACTION.
	for name, action := range fedpb.ResignAction_value {
		if strings.EqualFold(strings.ReplaceAll(name, "_", ""), m.Switch("automaticResignAction").ResignAction) {
			s.whenLost = fedpb.ResignAction(action)
		}
	}
	return s
}

func (x *execution) autoProvides() bool {
	if x.autoProvide != nil {
		return *x.autoProvide
	}
	return x.enabled("autoProvide")
}

func (f *federate) switchServices(c call, out *response) bool {
	// access gets or sets a switch, and reports whether that turns it on.
	access := func(value *bool) bool {
		was := *value
		if r, ok := c.args.(*fedpb.Switch); ok {
			*value = r.On
		} else {
			out.Flag = was
		}
		return *value && !was
	}
	switch c.name {
	case "getObjectClassRelevanceAdvisorySwitch", "setObjectClassRelevanceAdvisorySwitch":
		if access(&f.classAdvice) {
			f.adviseAllClasses()
		}
	case "getInteractionRelevanceAdvisorySwitch", "setInteractionRelevanceAdvisorySwitch":
		if access(&f.interactionAdvice) {
			f.adviseAllClasses()
		}
	case "getAttributeRelevanceAdvisorySwitch", "setAttributeRelevanceAdvisorySwitch":
		if access(&f.attributeAdvice) {
			for _, o := range f.ownObjects() {
				f.x.adviseOwner(o)
			}
		}
	case "getAttributeScopeAdvisorySwitch", "setAttributeScopeAdvisorySwitch":
		access(&f.scopeAdvice)
	case "getConveyRegionDesignatorSetsSwitch", "setConveyRegionDesignatorSetsSwitch":
		access(&f.conveyRegions)
	case "getAutomaticResignDirective":
		out.Action = f.whenLost
	case "setAutomaticResignDirective":
		f.whenLost = resignAction(c)
	case "getAutoProvideSwitch":
		out.Flag = f.x.autoProvides()
	case "getAdvisoriesUseKnownClassSwitch", "getNonRegulatedGrantSwitch":
		out.Flag = true
	case "getServiceReportingSwitch", "getExceptionReportingSwitch", "getSendServiceReportsToFileSwitch",
		"getDelaySubscriptionEvaluationSwitch", "getAllowRelaxedDDMSwitch":
		out.Flag = false
	case "setServiceReportingSwitch", "setExceptionReportingSwitch", "setSendServiceReportsToFileSwitch":
		require(!c.args.(*fedpb.Switch).On, internalError,
			"%s cannot turn reports on, since simnode sends none", c.name)
	default:
		return false
	}
	return true
}
