package hla

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// answered waits, without advancing, for values in receive order, and compares those.
func (p *peer) answered(c *class, want string) {
	p.t.Helper()
	list := p.until("reflectAttributeValues")
	if got := showValues(c, list[len(list)-1].GetReflectAttributeValues().Values.Values); got != " "+want {
		p.t.Errorf("got%s, want %s", got, want)
	}
}

func (p *peer) asynchronous() *peer {
	p.do(&fedpb.CallRequest_EnableAsynchronousDelivery{EnableAsynchronousDelivery: &fedpb.Empty{}})
	return p
}

func (p *peer) requests(c *class) {
	p.do(&fedpb.CallRequest_RequestClassAttributeValueUpdate{RequestClassAttributeValueUpdate: &fedpb.Members{
		Subject: fedpb.NewHandle(c.handle), Members: fedpb.NewHandleSet(c.handles...)}})
}

func TestObjectsComeBeforeTheStartPointAndTimeZeroStaysOpen(t *testing.T) {
	t.Parallel()
	x := start(t, "")
	p := x.join("a").asynchronous()
	p.do(&fedpb.CallRequest_RegisterFederationSynchronizationPoint{RegisterFederationSynchronizationPoint: &fedpb.Point{Label: "populated"}})
	boat := p.watches("SimnodeEntity.boat", "Name", "Side", "Position")
	p.answered(boat, "Name=Tern Side=blue Position=0")
	p.requests(boat)
	p.answered(boat, "Name=Tern Side=blue Position=0")
	heard := p.receives("SimnodeRow.heard", "Time")
	p.say(0, 1)
	p.do(&fedpb.CallRequest_SynchronizationPointAchieved{SynchronizationPointAchieved: &fedpb.PointAchieved{Label: "populated", Successfully: true}})
	p.expect(p.goTo(2.5), "1: Name=Tern Side=blue Position=10; 1: Time=0; 2: Position=20", boat, heard)
	x.end(p)
}

//simnode:race
func TestLateJoinerThatHoldsTheRunIsAnsweredAndNobodyElse(t *testing.T) {
	t.Parallel()
	x := start(t, "")
	early := x.join("early").asynchronous()
	early.answered(early.watches("SimnodeEntity.boat", "Position"), "Position=0")
	early.goTo(3.5)
	late := x.join("late").asynchronous()
	boat := late.watches("SimnodeEntity.boat", "Position")
	late.answered(boat, "Position=30")
	late.answered(late.watches("SimnodeEntity.tower", "Name"), "Name=Tower") // which was not read so far
	late.requests(boat)
	late.answered(boat, "Position=30")
	late.ask(11)
	if slices.ContainsFunc(early.goTo(11), func(c *fedpb.CallbackRequest) bool { return c.GetReflectAttributeValues() != nil }) {
		t.Error("a federate got the answer to another")
	}
	x.end(early, late)
}

func TestTrackThatBeginsLaterIsNoObjectAtTheStart(t *testing.T) {
	t.Parallel()
	o := optionsFor(t, "model: platforms\nend: 5 s\ntemplates: {ship: {}}\nplatforms: [{template: ship, tracks: t.csv}]\n")
	must(t, os.WriteFile(filepath.Join(filepath.Dir(o.File), "t.csv"),
		[]byte("id,time (s),x (m),y (m)\nlate,2.5,7,0\nlate,9,7,0\nearly,0,3,0\nearly,9,3,0\n"), 0o666))
	x := startWith(t, o, patient)
	p := x.join("a")
	ship := p.watches("SimnodeEntity.ship", "Position")
	p.expect(p.goTo(6), "+early; 1: Position=3; +late; 3: Position=7", ship)
	x.end(p)
}

func TestRunStartsWithoutAFederateThatTheMOMHasResigned(t *testing.T) {
	t.Parallel()
	x := start(t, "")
	dead, p := x.join("dead"), x.join("a")
	resign := p.sends("HLAmanager.HLAfederate.HLAservice.HLAresignFederationExecution", "HLAfederate", "HLAresignAction")
	h := p.do(&fedpb.CallRequest_GetFederateHandle{GetFederateHandle: &fedpb.Name{Name: "dead"}}).Handle
	must(t, p.interact(resign, p.at(0), append(binary.BigEndian.AppendUint32(nil, 4), h.Data...), []byte{0, 0, 0, 4}))
	p.goTo(11)
	dead.until("federateResigned")
	dead.client.Close()
	x.end(p)
	if strings.Contains(x.said, "does not use") {
		t.Error("the run has complained of the interaction")
	}
}

// waitsFor returns once the run has said that it waits for a federate to achieve a point.
func (x *trial) waitsFor(federate, label string) {
	x.t.Helper()
	text := `"` + federate + `" to achieve the synchronization point "` + label + `"`
	for isSaid := false; !isSaid; time.Sleep(5 * time.Millisecond) {
		must(x.t, x.ctx.Err())
		x.mu.Lock()
		isSaid = strings.Contains(x.said, text)
		x.mu.Unlock()
	}
}

func (p *peer) registersPoint(label string, federates ...uint32) {
	point := &fedpb.Point{Label: label, Federates: fedpb.NewHandleSet(federates...)}
	p.do(&fedpb.CallRequest_RegisterFederationSynchronizationPointWithSet{
		RegisterFederationSynchronizationPointWithSet: point})
}

func (p *peer) achieves(label string) {
	p.do(&fedpb.CallRequest_SynchronizationPointAchieved{
		SynchronizationPointAchieved: &fedpb.PointAchieved{Label: label, Successfully: true}})
}

func TestRunWaitsForEveryPhaseOfAStartUp(t *testing.T) {
	t.Parallel()
	x := startWith(t, optionsFor(t, harbour), ",every=1s,federates=2,settle=1ms,linger=1h")
	leader := x.connect().join("leader")
	own := leader.do(&fedpb.CallRequest_GetFederateHandle{
		GetFederateHandle: &fedpb.Name{Name: "leader"}})
	leader.registersPoint("present")
	leader.registersPoint("loaded")
	leader.registersPoint("private", own.Handle.ID()) // which is not announced to the run
	other := x.connect().join("other")
	for _, label := range []string{"present", "loaded"} {
		leader.achieves(label)
		x.waitsFor("other", label)
		other.achieves(label)
	}
	x.waitsFor("leader", "private")
	heard := leader.receives("SimnodeRow.heard", "Time")
	leader.say(5, 1) // in receive order, so at the run's time
	leader.achieves("private")
	leader.expect(leader.until("receiveInteractionWithTime"), "1: Time=0", heard)
	x.end(leader, other)
	x.hasSaid("use settle=T")
}

func TestPointForTheEndDoesNotHoldAFederationThatAdvances(t *testing.T) {
	t.Parallel()
	x := startWith(t, optionsFor(t, harbour), ",every=1s,federates=2,settle=1ms,linger=1h")
	leader := x.join("leader")
	leader.registersPoint("finished")
	watcher := x.connect().join("watcher")
	leader.goTo(11)
	x.end(leader, watcher)
}
