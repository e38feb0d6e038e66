package hla

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// connectEvolved connects as Pitch's adapter for HLA Evolved does.
func (x *trial) connectEvolved() *peer {
	p := x.connect()
	p.do(&fedpb.CallRequest_Disconnect{Disconnect: &fedpb.Empty{}})
	settings := &fedpb.Configuration{Settings: "API.version=IEEE 1516-2010\n"}
	p.do(&fedpb.CallRequest_ConnectWithConfiguration{
		ConnectWithConfiguration: &fedpb.Connect{Configuration: settings}})
	return p
}

func TestRetractionHandlesAreOptionalOnlyInHLAEvolved(t *testing.T) {
	t.Parallel()
	getsHandle := func(p *peer) bool {
		list := p.until("reflectAttributeValuesWithTime")
		return list[len(list)-1].GetReflectAttributeValuesWithTime().Retraction != nil
	}
	for option, want := range map[string]bool{"": true, ",retraction_handles=no": false} {
		x := start(t, ",federates=2"+option)
		modern := x.connect().join("modern")
		evolved := x.connectEvolved().join("evolved")
		for _, p := range []*peer{modern, evolved} {
			p.watches("SimnodeEntity.boat", "Position")
			p.ask(11)
		}
		if !getsHandle(modern) {
			t.Errorf("%q: a federate of HLA 4 got no handle", option)
		}
		if got := getsHandle(evolved); got != want {
			t.Errorf("%q: a federate of HLA Evolved got a handle: %v, want %v", option, got, want)
		}
		x.end(modern, evolved)
		if n := strings.Count(x.said, "use retraction_handles=no"); n > 1 || (n == 1) != want {
			t.Errorf("%q: the option was named %d times", option, n)
		}
	}
}

func TestRunStartsWithoutAnEvolvedFederateThatWasResigned(t *testing.T) {
	t.Parallel()
	x := startWith(t, optionsFor(t, harbour), ",every=1s,settle=1h,linger=1ms")
	dead := x.connectEvolved().join("dead")
	dead.watches("SimnodeEntity.boat", "Position")
	p := x.join("a")
	resign := p.sends("HLAmanager.HLAfederate.HLAservice.HLAresignFederationExecution",
		"HLAfederate", "HLAresignAction")
	found := p.do(&fedpb.CallRequest_GetFederateHandle{GetFederateHandle: &fedpb.Name{Name: "dead"}})
	must(t, p.interact(resign, p.at(0), found.Handle.Data, []byte{0, 0, 0, 4}))
	p.goTo(11)
	dead.until("connectionLost")
	x.end()
}
