package hla

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
)

// expect compares callbacks with a text such as "+Tern; 1: Position=10; 2: removed". Of a vector it
// shows the first number.
func (p *peer) expect(list []*fedpb.CallbackRequest, want string, classes ...*class) {
	p.t.Helper()
	var lines []string
	for _, c := range list {
		if d := c.GetDiscoverObjectInstance(); d != nil {
			lines = append(lines, "+"+d.Name)
		} else if r := c.GetRemoveObjectInstanceWithTime(); r != nil {
			lines = append(lines, fmt.Sprint(p.seconds(r.Time), ": removed"))
		} else if r := cmp.Or(c.GetReflectAttributeValuesWithTime(), c.GetReceiveInteractionWithTime()); r != nil {
			of := classes[0]
			if c.GetReceiveInteractionWithTime() != nil {
				of = classes[slices.IndexFunc(classes, func(c *class) bool { return c.handle == r.Subject.ID() })]
			}
			lines = append(lines, fmt.Sprint(p.seconds(r.Time), ":", showValues(of, r.Values.Values)))
		}
	}
	if got := strings.Join(lines, "; "); got != want {
		p.t.Errorf("got  %s\nwant %s", got, want)
	}
}

func showValues(c *class, values []*fedpb.Value) (line string) {
	for _, v := range values {
		i := slices.Index(c.handles, v.Handle.ID())
		if i < 0 {
			continue
		}
		switch name := c.members[i]; name {
		case "Name", "Side", "relation":
			text, _ := decodeText(v.Value)
			line += " " + name + "=" + text
		case "Row":
			line += fmt.Sprint(" Row=", binary.BigEndian.Uint64(v.Value))
		case "Time":
			line += fmt.Sprint(" Time=", float64(binary.BigEndian.Uint64(v.Value))/1e9)
		default:
			line += fmt.Sprintf(" %s=%.6g", name, numberAt(v.Value))
		}
	}
	return line
}

//simnode:race
func TestInputsTakeEffectAtTheirStampsAndRowsComeBack(t *testing.T) {
	t.Parallel()
	for _, scale := range []string{"", ",time=integer", ",time=integer,tick=100ms"} {
		x := start(t, scale)
		p := x.join("a")
		heard := p.receives("SimnodeRow.heard", "Row", "Time", "n")
		end := p.receives("SimnodeEnd", "Time")
		for i, at := range []float64{2, 0.3, 0, 9.9, 10, 50} {
			p.say(at, float64(i))
		}
		p.expect(p.goTo(11), "1: Row=0 Time=0 n=2; 1: Row=1 Time=0.3 n=1; 3: Row=2 Time=2 n=0; 10: Row=3 Time=9.9 n=3; 10: Time=10", heard, end)
		x.end(p)
		if x.counts != (Counts{Received: 6, Applied: 4, Unreached: 2, Rows: 4}) {
			t.Errorf("%s: %v", scale, x.counts)
		}
	}
}

func TestDigestDependsOnNoArrivalAndIsThatOfTheReplay(t *testing.T) {
	t.Parallel()
	var digests []string
	for _, order := range [][2]string{{"a", "b"}, {"b", "a"}} {
		x := start(t, ",federates=2")
		peers := []*peer{x.join(order[0]), x.join(order[1])}
		heard := peers[0].receives("SimnodeRow.heard", "n")
		act := func(i int) {
			n := float64(order[i][0]-'a') * 10
			peers[i].say(2, n+2)
			peers[i].say(2, n+1)
			_, update := peers[i].owns("ship")
			update(2, encodeNumbers(500+n, 0, 0))
			peers[i].ask(11)
		}
		// The second sends for 2 s only when the run has had what the first sent for that time.
		act(0)
		peers[1].watches("SimnodeEntity.boat", "Position")
		for hasRun := false; !hasRun; {
			hasRun = slices.ContainsFunc(peers[1].goTo(2), func(c *fedpb.CallbackRequest) bool {
				return peers[1].seconds(c.GetReflectAttributeValuesWithTime().GetTime()) == 2
			})
		}
		act(1)
		peers[0].expect(peers[0].until("timeAdvanceGrant"), "3: n=2; 3: n=1; 3: n=12; 3: n=11", heard)
		digests = append(digests, x.end(peers...).Digest)

		o := optionsFor(t, harbour)
		o.Participants = nil
		o.Set = []string{"inputs=" + filepath.Join(x.options.Out, "inputs.csv")}
		s, err := session.Start(t.Context(), o).Wait(t.Context())
		must(t, err)
		digests = append(digests, s.Digest)
	}
	if len(slices.Compact(slices.Clone(digests))) != 1 {
		t.Errorf("the digests differ: %q", digests)
	}
}

func TestSensorSeesAnObjectThatIsReckonedUntilItIsDeleted(t *testing.T) {
	t.Parallel()
	x := start(t, "")
	p := x.join("a")
	p.watches("SimnodeEntity.ship", "Position") // an echo would be discovered
	seen := p.receives("SimnodeRow.seen", "relation")
	dropped := p.receives("SimnodeRow.dropped", "Time")
	ship, update := p.owns("ship")
	update(0, nil, encodeNumbers(-50, 0, 0), encodeText("red"))
	update(1, encodeNumbers(1350, 0, 0))
	update(2, nil, encodeNumbers(-100.01, 0, 0)) // in range just before 5 s, after its part's silence
	p.do(&fedpb.CallRequest_DeleteObjectInstanceWithTime{DeleteObjectInstanceWithTime: &fedpb.Delete{Subject: ship, Time: p.at(8.5)}})
	p.expect(p.goTo(11), "6: relation=hostile; 9: Time=8.5", seen, dropped)
	x.end(p)
}

func TestLiveObjectsLeaveTheRecordedOnesTheirKeys(t *testing.T) {
	t.Parallel()
	var set []string
	for _, want := range []string{"4: key=-1", "4: key=-1; 4: key=-2"} {
		o := optionsFor(t, harbour)
		o.Set = set
		x := startWith(t, o, patient)
		p := x.join("a")
		dropped := p.receives("SimnodeRow.dropped", "key")
		ship, update := p.owns("ship")
		update(1, encodeNumbers(500, 0, 0))
		gone := p.at(3 + float64(len(set))/2)
		p.do(&fedpb.CallRequest_DeleteObjectInstanceWithTime{DeleteObjectInstanceWithTime: &fedpb.Delete{Subject: ship, Time: gone}})
		p.expect(p.goTo(11), want, dropped)
		x.end(p)
		set = []string{"inputs=" + filepath.Join(o.Out, "inputs.csv")}
	}
}

func TestLateSubscribersAndRequestsGetWholeStatesAndOthersChanges(t *testing.T) {
	t.Parallel()
	x := start(t, ",federates=2")
	early, late := x.join("early"), x.join("late")
	early.watches("SimnodeEntity", "Position")
	early.ask(11)
	late.goTo(3.5)
	boat := late.watches("SimnodeEntity.boat", "Name", "Side", "Position", "Velocity", "strength")
	const whole = "Name=Tern Side=blue Position=%d Velocity=10 strength=1"
	late.expect(late.goTo(5.5), fmt.Sprintf("+Tern; 4: "+whole+"; 5: Position=50", 40), boat)
	late.do(&fedpb.CallRequest_RequestClassAttributeValueUpdate{RequestClassAttributeValueUpdate: &fedpb.Members{
		Subject: fedpb.NewHandle(boat.handle), Members: fedpb.NewHandleSet(boat.handles...)}})
	late.expect(late.goTo(11), fmt.Sprintf("6: "+whole+"; 7: Position=70; 8: removed", 60), boat)
	x.end(early, late)
}

func TestMoreAttributesThanOneRequestReads(t *testing.T) {
	t.Parallel()
	scenario := "model: platforms\nend: 2 s\nplatforms: [{template: t4, name: Last}]\ntemplates:\n"
	for i := range 300 {
		if i%60 == 0 {
			scenario += fmt.Sprintf("  t%d:\n    parts: {eye: {is: sensor, range: 1 m, every: 1 s}}\n    vars:\n", i/60)
		}
		scenario += fmt.Sprintf("      v%d: %[1]d\n", i)
	}
	x := startWith(t, optionsFor(t, scenario), patient)
	p := x.join("a")
	// The subclass comes first: an object keeps the class at which it is discovered, and the run
	// registers objects at the first subscription.
	last := p.watches("SimnodeEntity.t4", "Name", "v299")
	p.watches("SimnodeEntity", "ID")
	p.expect(p.goTo(3), "+Last; 1: Name=Last v299=299", last)
	x.end(p)
}

func TestRegionGetsAnObjectWhileItIsInside(t *testing.T) {
	t.Parallel()
	x := start(t, "")
	p := x.join("a")
	all := &class{name: "SimnodeEntity", members: []string{"Name", "Position"}}
	p.findObjectClass(all)
	axis := p.do(&fedpb.CallRequest_GetDimensionHandle{GetDimensionHandle: &fedpb.Name{Name: "SimnodeX"}}).Handle
	region := p.do(&fedpb.CallRequest_CreateRegion{CreateRegion: &fedpb.Subjects{Subjects: fedpb.NewHandleSet(axis.ID())}}).Handle
	p.do(&fedpb.CallRequest_SetRangeBounds{SetRangeBounds: &fedpb.Bounds{Region: region, Dimension: axis, Range: &fedpb.Range{Lower: 1e9 + 25, Upper: 1e9 + 45}}})
	regions := fedpb.NewHandleSet(region.ID())
	p.do(&fedpb.CallRequest_CommitRegionModifications{CommitRegionModifications: &fedpb.Subjects{Subjects: regions}})
	p.do(&fedpb.CallRequest_SubscribeObjectClassAttributesWithRegions{SubscribeObjectClassAttributesWithRegions: &fedpb.SubscribeWithRegions{
		Subject: fedpb.NewHandle(all.handle), Active: true,
		List: &fedpb.AssociationList{Associations: []*fedpb.Association{{Attributes: fedpb.NewHandleSet(all.handles...), Regions: regions}}}}})
	p.expect(p.goTo(11), "+Tern; 3: Name=Tern Position=30; 4: Position=40; 8: removed", all)
	x.end(p)
}

//simnode:race
func TestCrashedFederateLosesItsObjectsAndTheOthersGoOn(t *testing.T) {
	t.Parallel()
	x := start(t, ",federates=2,silence=2s")
	p, victim := x.join("a"), x.join("victim")
	dropped := p.receives("SimnodeRow.dropped", "key")
	_, update := victim.owns("ship")
	update(1, encodeNumbers(500, 0, 0))
	p.ask(11)
	victim.goTo(3.5)
	x.shows(func(list []participant.Federate) bool { return slices.Equal(list[0].WaitsFor, []string{"victim"}) })
	victim.client.Abort()
	p.expect(p.until("timeAdvanceGrant"), "4: key=-1", dropped)
	x.end(p)
	x.hasSaid("was lost")
}

func TestBadMessagesAreNamedAndNothingIsReadForNobody(t *testing.T) {
	t.Parallel()
	x := start(t, "")
	p := x.join("a")
	say := p.sends("SimnodeInput.say", "Entity", "n")
	must(t, p.interact(say, p.at(0), encodeText("Tower"), []byte{1}))
	must(t, p.interact(say, p.at(1), nil, encodeNumbers(1)))
	must(t, p.interact(say, p.at(2), encodeText("Towre\x1b"), encodeNumbers(1)))
	_, update := p.owns("ship")
	update(3, encodeNumbers(math.NaN(), 0, 0))
	update(4, encodeNumbers(0, 0, 0), nil, encodeText("green"))
	p.say(5, math.Inf(1))
	p.say(5, math.NaN())
	update(6, encodeNumbers(0, 0, 0)) // the bad side is forgotten
	p.owns("boat")
	p.goTo(11)
	x.end(p)
	if x.counts != (Counts{Received: 8, Applied: 1, Bad: 7, Unused: 1}) || x.reads != 0 || strings.Contains(x.said, "\x1b") {
		t.Errorf("%v, and %d reads", x.counts, x.reads)
	}
	x.hasSaid("parameter n of SimnodeInput.say: it has 1 bytes", "lacks the parameter Entity", `federate "a" for 2s was rejected`, "attribute Position", `"green"`,
		"further bad messages", `SimnodeEntity.boat", which the run does not use: it accepts objects of SimnodeEntity.ship`)
}

func TestFederateThatFloodsTheFutureIsRefusedAndTheRunGoesOn(t *testing.T) {
	t.Parallel()
	g := &Gateway{port: &port{}, federation: "simnode", name: "simnode"}
	run := session.Start(t.Context(), optionsFor(t, harbour))
	f := newFederate(t.Context(), g, feed.Host{Run: run.(participant.Run), Name: "hla", Pace: func() float64 { return 0 }, Notify: func(string) {}})
	must(t, f.enter())
	// Without a socket, all messages share one value.
	p := &peer{&link{ctx: t.Context(), client: fedpro.Local(f.lobby)}, t, g.clock}
	value := make([]byte, 1<<20)
	p.do(&fedpb.CallRequest_Connect{Connect: &fedpb.Connect{}})
	p.join("a").do(&fedpb.CallRequest_EnableTimeRegulation{EnableTimeRegulation: &fedpb.Timed{Time: p.at(0)}})
	say, accepted := p.sends("SimnodeInput.say", "n"), int64(0)
	for i := range 300 {
		at := 1 + float64(i)/1e4
		p.goTo(at)
		if p.interact(say, p.at(at), value) == nil {
			accepted++
		}
	}
	p.resign()
	must(t, f.play(func(err error) { t.Error(err) }))
	_, err := run.Wait(t.Context())
	if c := f.tally.Counts; err != nil || accepted > 256 || c.Received != accepted || c.Dropped == 0 || c.Bad+c.Dropped != accepted {
		t.Errorf("%d accepted: %v, %v", accepted, c, err)
	}
}

func TestFederateThatKnowsNeitherTheRunNorTime(t *testing.T) {
	t.Parallel()
	module := func(name string) []byte {
		return (&fom.Module{Interactions: []fom.InteractionClass{interaction(name, "")}}).XML()
	}
	path := filepath.Join(t.TempDir(), "given.xml")
	must(t, os.WriteFile(path, module("Given"), 0o666))
	x := startWith(t, optionsFor(t, harbour), ",federates=2,settle=1ms,linger=1h,fom="+path)
	p := x.connect()
	_, err := p.try(&fedpb.CallRequest_CreateFederationExecutionWithTime{CreateFederationExecutionWithTime: &fedpb.Create{
		Federation: "simnode", Module: &fedpb.Module{File: &fedpb.File{Name: "own", Content: module("Own")}}, TimeType: "HLAinteger64Time"}})
	if !strings.Contains(fmt.Sprint(err), "FederationExecutionAlreadyExists") {
		t.Fatal(err)
	}
	p.join("a")
	p.receives("Own")
	p.receives("Given")
	p.do(&fedpb.CallRequest_RegisterFederationSynchronizationPoint{RegisterFederationSynchronizationPoint: &fedpb.Point{Label: "ready"}})
	other := x.connect().join("b")
	// Both have settled, so only the point holds the run. It has shown itself after a glance.
	x.shows(func(list []participant.Federate) bool { return len(list) == 3 })
	heard := p.receives("SimnodeRow.heard", "Time", "n")
	p.say(5, 7) // in receive order, as it is not regulating
	for _, p := range []*peer{p, other} {
		p.do(&fedpb.CallRequest_SynchronizationPointAchieved{SynchronizationPointAchieved: &fedpb.PointAchieved{Label: "ready", Successfully: true}})
	}
	p.until("federationSynchronized")
	p.expect(p.until("receiveInteractionWithTime"), "0.1: Time=0 n=7", heard)
	x.end(p, other)
	x.hasSaid(`expects "HLAinteger64Time"`)
}

func TestFederateThatStaysIsToldOfTheEnd(t *testing.T) {
	t.Parallel()
	x := startWith(t, optionsFor(t, harbour), ",every=5s,settle=1h,linger=1ms")
	p := x.join("a")
	end := p.receives("SimnodeEnd", "Time")
	p.expect(p.goTo(11), "10: Time=10", end)
	p.until("connectionLost")
	x.end()
	x.hasSaid(`"a" has not resigned`)
}

//simnode:race
func TestStoppedRunResumesAtItsTimeWithoutOldRowsAndObjects(t *testing.T) {
	t.Parallel()
	o := optionsFor(t, harbour)
	o.Data = filepath.Join(t.TempDir(), "data")
	x := startWith(t, o, patient)
	p := x.join("a")
	_, update := p.owns("ship")
	update(1, encodeNumbers(500, 0, 0))
	p.say(2, 1)
	p.goTo(3.5)
	must(t, x.run.Stop(x.ctx))
	<-x.played
	if !errors.As(x.err, new(*feed.RunError)) {
		t.Fatalf("the stop is not noticed: %v", x.err)
	}
	_, _ = x.run.Wait(x.ctx)

	o.Resume = true
	x = startWith(t, o, patient)
	p = x.join("a")
	if now := p.seconds(p.do(&fedpb.CallRequest_QueryLogicalTime{QueryLogicalTime: &fedpb.Empty{}}).Time); now != 3 {
		t.Errorf("it joins at %v", now)
	}
	p.answered(p.asynchronous().watches("SimnodeEntity.boat", "Position"), "Position=30")
	p.do(&fedpb.CallRequest_UnsubscribeObjectClass{UnsubscribeObjectClass: subject(p.watches("SimnodeEntity.boat").handle)})
	heard := p.receives("SimnodeRow.heard", "Row", "n")
	dropped := p.receives("SimnodeRow.dropped", "Time")
	p.say(4, 2)
	p.expect(p.goTo(11), "3: removed; 4: Time=3; 5: Row=1 n=2", heard, dropped)
	x.end(p)
}
