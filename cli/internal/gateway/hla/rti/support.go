package rti

import (
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
)

// askedClass is the class that a support service asks about. These have exceptions of their own.
func (m model) askedClass(c call) class {
	k := class{c.says("Interaction") || c.says("Parameter"), c.subject().ID()}
	return m.checkClass(k, k.pick("InvalidObjectClassHandle", "InvalidInteractionClassHandle"))
}

func (f *federate) nameServices(c call, out *response) bool {
	switch x := f.x; c.name {
	case "getFederateHandle":
		g := x.federateNamed(c.text())
		require(g != nil, "NameNotFound", "no federate %.256q is joined", c.text())
		out.Handle = g.handle
	case "getFederateName":
		out.Name = x.federateName(c.subject().ID())
	case "getObjectClassHandle", "getInteractionClassHandle":
		k := x.tree(c.says("Interaction")).Named(c.text())
		require(k != nil, "NameNotFound", "the FOM has no class %.256q", c.text())
		out.Handle = fedpb.NewHandle(k.Handle)
	case "getObjectClassName", "getInteractionClassName":
		out.Name = x.className(x.askedClass(c))
	case "getAttributeHandle", "getParameterHandle":
		k := x.askedClass(c)
		m := x.at(k).MemberNamed(c.text())
		require(m != nil, "NameNotFound", "%s has no %s %.256q",
			x.className(k), k.pick("attribute", "parameter"), c.text())
		out.Handle = fedpb.NewHandle(m.Handle)
	case "getAttributeName", "getParameterName":
		k := x.askedClass(c)
		require(c.other().ID() != 0, k.pick("InvalidAttributeHandle", "InvalidParameterHandle"),
			"the handle was not issued by this RTI")
		out.Name = x.memberName(k, x.member(k, c.other()))
	case "getObjectInstanceHandle":
		v := f.knownAs[c.text()]
		require(v != nil, "ObjectInstanceNotKnown", "the federate knows no object %.256q", c.text())
		out.Handle = v.object.handle
	case "getObjectInstanceName":
		out.Name = f.view(c.subject()).object.name
	case "getOrderType":
		require(c.text() == fom.Receive || c.text() == fom.TimeStamp, "InvalidOrderName",
			"unknown order type %.256q; use Receive or TimeStamp", c.text())
		out.Order = orderType(c.text() == fom.TimeStamp)
	case "getOrderName":
		order := c.args.(*fedpb.Order).Order
		require(order == 0 || order == 1, "InvalidOrderType", "unknown order type %d", order)
		out.Name = [...]string{fom.Receive, fom.TimeStamp}[order]
	case "getTransportationTypeHandle":
		out.Handle = fedpb.NewHandle(x.Transportations.Handle(c.text()))
		require(out.Handle.ID() != 0, "InvalidTransportationName", "the FOM has no transportation %.256q", c.text())
	case "getTransportationTypeName":
		out.Name = x.transportationName(c.subject())
	case "getDimensionHandle":
		out.Handle = fedpb.NewHandle(x.Dimensions.Handle(c.text()))
		require(out.Handle.ID() != 0, "NameNotFound", "the FOM has no dimension %.256q", c.text())
	case "getDimensionName":
		out.Name, _ = x.dimension(c.subject().ID())
	default:
		return false
	}
	return true
}

func (f *federate) supportServices(c call, out *response) bool {
	switch x := f.x; c.name {
	case "getKnownObjectClassHandle":
		out.Handle = fedpb.NewHandle(f.view(c.subject()).class.id)
	case "getUpdateRateValue":
		out.Rate = x.rate(c.text())
	case "getUpdateRateValueForAttribute":
		x.member(f.view(c.subject()).class, c.other())
		out.Rate = 0 // which stands for every update
	case "getAvailableDimensionsForObjectClass", "getAvailableDimensionsForInteractionClass":
		out.Handles = fedpb.NewHandleSet(x.at(x.askedClass(c)).Dimensions()...)
	case "getDimensionUpperBound":
		_, out.Number = x.dimension(c.subject().ID())
	case "normalizeServiceGroup":
		out.Number = uint32(c.args.(*fedpb.Group).Group)
		require(out.Number < 7, "InvalidServiceGroup", "unknown group %d; expected 0 to 6", out.Number)
	case "normalizeFederateHandle":
		out.Number = x.checkFederate(c.subject().ID())
	case "normalizeObjectClassHandle", "normalizeInteractionClassHandle":
		out.Number = x.askedClass(c).id
	case "normalizeObjectInstanceHandle":
		out.Number = c.subject().ID()
		isManaged := firstManaged <= out.Number && out.Number <= firstManaged+x.lastFederate
		require((0 < out.Number && out.Number <= x.lastObject) || isManaged, "InvalidObjectInstanceHandle",
			"no object has had the handle %d", out.Number)
	default:
		return false
	}
	return true
}
