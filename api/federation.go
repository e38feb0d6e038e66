package api

import (
	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/participant"
)

// Federation is the HLA federation in which a job takes part.
type Federation struct{ Federates []participant.Federate }

// FederationOf returns federates as participant.Abridge limits them, or nil if there are none.
func FederationOf(federates []participant.Federate) *Federation {
	if len(federates) == 0 {
		return nil
	}
	return &Federation{participant.Abridge(federates)}
}

func toFederates(federation *Federation) (list []*pb.Federate) {
	if federation == nil {
		return nil
	}
	for _, f := range federation.Federates {
		list = append(list, &pb.Federate{Name: f.Name, Type: f.Type, Regulating: f.Regulating, Constrained: f.Constrained,
			Time: f.Time, Lookahead: f.Lookahead, Request: f.Request, WaitsFor: f.WaitsFor})
	}
	return list
}

func fromFederates(federates []*pb.Federate) *Federation {
	var list []participant.Federate
	for _, f := range federates {
		list = append(list, participant.Federate{Name: f.Name, Type: f.Type, Regulating: f.Regulating, Constrained: f.Constrained,
			Time: f.Time, Lookahead: f.Lookahead, Request: f.Request, WaitsFor: f.WaitsFor})
	}
	return FederationOf(list)
}
