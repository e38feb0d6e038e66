package hla

import (
	"bytes"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
)

const (
	vesselClass = "BaseEntity.PhysicalEntity.Platform.SurfaceVessel"
	// equator is the earth-centred x of origin=0:0, where y points east and z north.
	equator = 6378137
)

// skirmish has a boat that goes east, and fires back as it sinks.
const skirmish = `model: platforms
end: 10 s
sides: {blue: {hostile: [red]}, red: {}}
templates:
  tower:
    side: blue
    accepts: [ships.update]
    parts: {radar: {is: sensor, range: 1 km, every: 1 s}, ships: {is: traffic, of: ship}}
    rules:
      - {on: radar.found, if: it.template == ship, record: seen, columns: {relation: it.relation, metres: round(it.distance / (1 m))}}
      - {on: ships.dropped, record: dropped, columns: {key: it.key}}
  boat:
    parts: {move: {is: mover, speed: 10 m/s}, gun: {is: combat}}
    rules: [{on: start, do: move.head(90 deg)}, {on: gun.detonated, do: gun.fire(it.by); remove()}]
  ship: {parts: {move: {is: reckoner, max_speed: 200 m/s}}}
platforms: [{template: tower, at: [0 m, 0 m]}, {template: boat, name: Tern, at: [0 m, 100 m]}]
`

// ownsSpatial registers an object, and returns a function that updates it in time-stamp order.
func (p *peer) ownsSpatial(name string, more ...string) (*fedpb.Handle, func(float64, ...[]byte)) {
	c := &class{name: name, members: append([]string{"Spatial"}, more...)}
	p.findObjectClass(c)
	of, members := fedpb.NewHandle(c.handle), fedpb.NewHandleSet(c.handles...)
	p.do(&fedpb.CallRequest_PublishObjectClassAttributes{
		PublishObjectClassAttributes: &fedpb.Members{Subject: of, Members: members}})
	h := p.do(&fedpb.CallRequest_RegisterObjectInstance{RegisterObjectInstance: &fedpb.Named{Subject: of}}).Handle
	p.do(&fedpb.CallRequest_ChangeAttributeOrderType{ChangeAttributeOrderType: &fedpb.AttributeOrder{
		Subject: h, Members: members, Order: fedpb.OrderType_TIMESTAMP}})
	return h, func(seconds float64, values ...[]byte) {
		p.do(&fedpb.CallRequest_UpdateAttributeValuesWithTime{UpdateAttributeValuesWithTime: &fedpb.Send{
			Subject: h, Values: c.valueMap(values), Time: p.at(seconds)}})
	}
}

func (p *peer) next(name string) *fedpb.CallbackRequest {
	p.t.Helper()
	list := p.until(name)
	return list[len(list)-1]
}

func TestRPRPlatformsAndShotsPassInLogicalTimeAndAreReplayed(t *testing.T) {
	t.Parallel()
	x := startWith(t, optionsFor(t, skirmish), patient+",origin=0:0,fom=testdata/rpr.xml")
	p := x.join("a")
	p.watches(vesselClass, "Spatial")
	boat := p.next("discoverObjectInstance").GetDiscoverObjectInstance().Name
	p.receives("WeaponFire")
	ship, update := p.ownsSpatial(vesselClass, "ForceIdentifier")
	name := p.do(&fedpb.CallRequest_GetObjectInstanceName{GetObjectInstanceName: subject(ship.ID())}).GetName()
	// It is 500 m east of the tower, and goes east at 8 m/s. Its class stands for its type.
	spatial := slices.Concat([]byte{2, 7: 0}, encodeNumbers(equator, 500, 0), make([]byte, 16), []byte{4: 0x41, 11: 0})
	update(0.5, nil, []byte{2})
	update(1.5, spatial)
	update(2, spatial[:50])
	_, unused := p.ownsSpatial("BaseEntity.AggregateEntity")
	unused(1, spatial)
	unused(2, spatial)
	must(t, p.interact(p.sends("Comment"), p.at(0)))
	detonation := p.sends("MunitionDetonation", "FiringObjectIdentifier", "TargetObjectIdentifier")
	p.do(&fedpb.CallRequest_ChangeInteractionOrderType{ChangeInteractionOrderType: &fedpb.InteractionOrder{
		Subject: fedpb.NewHandle(detonation.handle), Order: fedpb.OrderType_TIMESTAMP}})
	must(t, p.interact(detonation, p.at(3), nil, []byte("nobody\x00")))
	must(t, p.interact(detonation, p.at(4.25), []byte(name+"\x00"), []byte(boat+"\x00")))

	p.ask(7)
	r := p.next("reflectAttributeValuesWithTime").GetReflectAttributeValuesWithTime()
	if v := r.Values.Values[0].Value; p.seconds(r.Time) != 1 || math.Abs(numberAt(v[16:])-10) > 1e-6 {
		t.Errorf("at %g s, the boat's Spatial is %x", p.seconds(r.Time), v)
	}
	fire := p.next("receiveInteractionWithTime").GetReceiveInteractionWithTime().Values.Values
	if string(fire[0].Value) != boat+"\x00" || string(fire[1].Value) != name+"\x00" {
		t.Errorf("the fire is %v", fire)
	}
	removal := p.next("removeObjectInstanceWithTime").GetRemoveObjectInstanceWithTime()
	if p.seconds(removal.Time) != 5 || removal.ReceivedOrder != fedpb.OrderType_TIMESTAMP {
		t.Errorf("the removal is %v", removal)
	}
	p.until("timeAdvanceGrant")
	live := x.end(p)

	for file, want := range map[string]string{"seen": "hostile,504", "shots": "\n4.250000001,", "dropped": ",-1"} {
		if text, _ := os.ReadFile(filepath.Join(x.options.Out, file+".csv")); !bytes.Contains(text, []byte(want)) {
			t.Errorf("%s lacks %q:\n%s", file, want, text)
		}
	}
	if got := x.counts.String(); !strings.HasPrefix(got, "6 messages received: 4 applied, 1 bad, 1 ignored") ||
		!strings.HasSuffix(got, "not used: 2 BaseEntity.AggregateEntity, 1 Comment, 1 MunitionDetonation") {
		t.Errorf("the counts are %s", got)
	}
	again := session.Options{Models: x.options.Models, File: filepath.Join(x.options.Out, "as-run.yaml"), Out: t.TempDir()}
	replay, err := session.Start(x.ctx, again).Wait(x.ctx)
	must(t, err)
	if replay.Digest != live.Digest {
		t.Errorf("the replay has the digest %v, and the run %v", replay.Digest, live.Digest)
	}
}

//simnode:race
func TestAnRPRFederateJoinsAPausedRunAndSteersIt(t *testing.T) {
	t.Parallel()
	o := optionsFor(t, skirmish)
	o.Pace, o.End = "1", "1 h"
	x := startWith(t, o, ",origin=0:0,steer=wait")
	x.shows(func([]participant.Federate) bool { return strings.Contains(x.said, "paused until") })
	module, err := os.ReadFile("testdata/rpr.xml")
	must(t, err)
	p := x.connect()
	p.do(&fedpb.CallRequest_JoinFederationExecutionWithModules{JoinFederationExecutionWithModules: &fedpb.Join{
		Type: "test", Federation: "simnode",
		Modules: &fedpb.ModuleSet{Modules: []*fedpb.Module{{File: &fedpb.File{Name: "rpr", Content: module}}}}}})
	p.watches(vesselClass, "Spatial")
	awaitFrozen := func(want byte) {
		const isFrozen = 32
		for got := 1 - want; got != want; {
			update := p.next("reflectAttributeValues").GetReflectAttributeValues()
			if len(update.Tag) != 8 {
				t.Errorf("an update has the tag %q, want a timestamp", update.Tag)
			}
			got = update.Values.Values[0].Value[isFrozen]
		}
	}
	awaitFrozen(1)
	p.receives("Acknowledge")
	must(t, p.interact(p.sends("StartResume", "RequestIdentifier"), p.at(0), []byte{0, 0, 0, 7}))
	if v := p.next("receiveInteraction").GetReceiveInteraction().Values.Values[0].Value; v[3] != 7 {
		t.Errorf("request %x is acknowledged", v)
	}
	awaitFrozen(0)
	stop := p.sends("StopFreeze", "Reason", "RunInternalSimulationClock")
	must(t, p.interact(stop, p.at(0), []byte{1}, []byte{1}))
	awaitFrozen(1)
	p.receives("Acknowledge.AcknowledgeR")
	reliable := p.sends("Acknowledge.AcknowledgeR").handle
	for frozen, order := range []string{"StartResume.StartResumeR", "StopFreeze.StopFreezeR"} {
		must(t, p.interact(p.sends(order), p.at(0)))
		if class := p.next("receiveInteraction").GetReceiveInteraction().Subject.ID(); class != reliable {
			t.Errorf("%s is acknowledged with class %d, want %d", order, class, reliable)
		}
		awaitFrozen(byte(frozen))
	}
	_ = p.interact(stop, p.at(0), []byte{2}, []byte{0}) // the stop may overtake the answer
	if s, err := x.run.Wait(x.ctx); err != nil || !s.Interrupted {
		t.Errorf("the run was not stopped: %v", err)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.hasSaid("not its request for a running clock")
	x.hasSaid("forces: blue 1 (friendly, guessed from its name), red 2 (opposing, ")
	x.hasSaid("entity types: tower 0 (unknown), boat 1.3 (guessed), ship 1.3 (guessed);")
}

func TestRPRExpendablesAndRepeatedDetonationsHitNothing(t *testing.T) {
	t.Parallel()
	const scenario = `model: platforms
end: 10 s
templates:
  boat: {parts: {gun: {is: combat}}, rules: [{on: gun.hit, do: count(hits)}]}
platforms: [{template: boat, name: Tern, at: [0 m, 0 m]}]
`
	x := startWith(t, optionsFor(t, scenario), patient+",origin=0:0,fom=testdata/rpr.xml")
	p := x.join("a")
	detonation := p.sends("MunitionDetonation", "TargetObjectIdentifier", "EventIdentifier", "MunitionType")
	p.do(&fedpb.CallRequest_ChangeInteractionOrderType{ChangeInteractionOrderType: &fedpb.InteractionOrder{
		Subject: fedpb.NewHandle(detonation.handle), Order: fedpb.OrderType_TIMESTAMP}})
	const munition, expendable = 2, 8
	for _, c := range []struct{ second, event, kind byte }{
		{1, 1, munition}, {2, 1, munition}, {2, 2, expendable}, {3, 0, munition}, {3, 0, munition}, {8, 1, munition},
	} {
		must(t, p.interact(detonation, p.at(float64(c.second)),
			[]byte("Tern\x00"), []byte{0, c.event, 0}, []byte{c.kind, 7: 0}))
	}
	p.goTo(11)
	if results := x.end(p).Results; !bytes.Contains(results, []byte(`"hits": 4,`)) {
		t.Errorf("the results are %s, want 4 hits", results)
	}
	if got := x.counts.String(); !strings.HasSuffix(got, "not used: 2 MunitionDetonation") {
		t.Errorf("the counts are %s", got)
	}
}

func TestRPRPlatformsStayOutWithoutAnOriginOrIfToldSo(t *testing.T) {
	t.Parallel()
	for option, want := range map[string]string{"": "as in origin=", ",rpr=no": "which the run does not use"} {
		x := start(t, ",fom=testdata/rpr.xml"+option)
		p := x.join("a")
		_, update := p.ownsSpatial(vesselClass)
		update(1, []byte{1})
		p.goTo(11)
		x.end(p)
		x.hasSaid(want)
		if got := x.counts.String(); !strings.HasSuffix(got, "not used: 1 "+vesselClass) {
			t.Errorf("the counts are %s", got)
		}
	}
}
