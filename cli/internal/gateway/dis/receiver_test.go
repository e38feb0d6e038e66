package dis

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func exerciseMapping(t testing.TB, options string) *mapping {
	loaded, err := scenario.Load("../../../../scenarios/exercise.yaml", scenario.Options{Models: []sim.Model{platforms.Model()}})
	must(t, err)
	s, err := parseSpec("127.0.0.1:0" + options)
	must(t, err)
	d := participant.Describe(loaded.Program)
	m, err := newMapping(s, d, exchange.Inlets(d))
	must(t, err)
	return m
}

// update returns the states that the sender would send for a scene.
func (s *sender) update(now scene) []entityState {
	return append(s.refresh(now), s.retire(now.wall)...)
}

// bench is a receiver with a clock.
type bench struct {
	*receiver
	now moment
}

func newBench(m *mapping) *bench {
	return &bench{newReceiver(m, func(string) {}), moment{wall: time.Unix(1e9, 0), pace: 1}}
}

func (b *bench) send(port uint16, s entityState) { b.hear(s.encode(), peer(port), b.now.wall) }

func (b *bench) after(d time.Duration) []participant.Input {
	b.now.time = b.now.time.Add(sim.Duration(d))
	b.now.wall = b.now.wall.Add(d)
	return b.step(b.now)
}

// expect steps, and compares the inputs with a text of +KIND for a report and -KIND for a drop.
func (b *bench) expect(t *testing.T, d time.Duration, want string) []participant.Input {
	t.Helper()
	got, inputs := "", b.after(d)
	for _, in := range inputs {
		got += map[any]string{false: "+", true: "-"}[in.Values["gone"]] + in.Values["kind"].(string)
	}
	if got != want {
		t.Fatalf("the inputs are %q, not %q", got, want)
	}
	return inputs
}

func TestEachPDUIsCountedForWhatItIs(t *testing.T) {
	m := exerciseMapping(t, ",type.other=none")
	good := bandit(1).encode()
	with := func(at int, bytes ...byte) []byte { return slices.Concat(good[:at], bytes, good[at+len(bytes):]) }
	for name, c := range map[string]struct {
		data []byte
		want Counts
	}{
		"empty":                 {nil, Counts{Bad: 1}},
		"cut":                   {good[:143], Counts{Bad: 1}},
		"cut, no length":        {with(9, 0)[:143], Counts{Bad: 1}},
		"length too low":        {with(9, 100), Counts{Bad: 1}},
		"no parameters":         {with(19, 255), Counts{Bad: 1}},
		"a byte more":           {append(with(0), 0), Counts{Used: 1, Bad: 1}},
		"NaN position":          {with(48, 255, 255), Counts{Bad: 1}},
		"NaN velocity":          {with(36, 255, 255), Counts{Bad: 1}},
		"earth's centre":        {with(48, make([]byte, 24)...), Counts{Bad: 1}},
		"version":               {with(0, 8), Counts{Unknown: 1}},
		"collision, no length":  {with(2, 4, 1, 0, 0, 0, 0, 0, 0), Counts{Unknown: 1}},
		"padded bundle":         {slices.Concat(with(2, 4, 1, 0, 0, 0, 0, 0, 20)[:24], good, good), Counts{Unknown: 1, Used: 2}},
		"version 3":             {with(0, 3), Counts{Unknown: 1}},
		"versions 4 and 5":      {slices.Concat(with(0, 4), with(0, 5)), Counts{Used: 2}},
		"padded in version 5":   {slices.Concat(with(0, 5, 1, 4, 1, 0, 0, 0, 0, 0, 20)[:20], make([]byte, 4), good), Counts{Unknown: 1, Used: 1}},
		"unpadded in version 7": {slices.Concat(with(2, 4, 1, 0, 0, 0, 0, 0, 20)[:20], good), Counts{Unknown: 1, Used: 1}},
		"updates":               {slices.Concat(updateOf(bandit(1)), good, updateOf(bandit(1)), good), Counts{Unmatched: 1, Used: 3}},
		"cut update":            {updateOf(bandit(1))[:15], Counts{Bad: 1}},
		"cut update, no length": {slices.Concat(with(2, 67, 1, 0, 0, 0, 0, 0, 0)[:15]), Counts{Bad: 1}},
		"exercise":              {with(1, 2), Counts{Foreign: 1}},
		"own":                   {with(12, 0, 1, 7400>>8, 7400&255), Counts{Own: 1}},
		"munition":              {with(20, 2), Counts{Unmatched: 1}},
		"across the hour":       {slices.Concat(with(4, 255), with(4, 1), with(4, 255)), Counts{Used: 2, Stale: 1}},
	} {
		b := newBench(m)
		b.hear(c.data, peer(1), b.now.wall)
		b.counts.Received, b.counts.Entities = 0, 0
		if b.counts != c.want {
			t.Errorf("%s: got counts %v, want %v", name, b.counts, c.want)
		}
	}
}

func TestOnlyNewsOfAnEntityBecomesAnInput(t *testing.T) {
	b := newBench(exerciseMapping(t, ""))
	s := bandit(1)
	b.send(1, s)
	b.expect(t, time.Second, "+aircraft")
	s.Location, _ = s.reckon(1)
	b.send(1, s)
	b.expect(t, 0, "")
	s.Force = 1
	b.send(1, s)
	b.noteRefused([]participant.Refused{{Input: b.expect(t, 0, "+aircraft")[0]}})
	b.expect(t, 0, "-aircraft")
	b.expect(t, retry, "+aircraft")
	s.Type.Domain = 3
	b.send(1, s)
	b.expect(t, 0, "-aircraft+ship")
	b.send(1, entityState{Version: 7, Exercise: 1, ID: s.ID, Timestamp: 100, Appearance: deactivated})
	b.expect(t, 0, "-ship")
	b.send(1, s) // it was overtaken
	b.expect(t, disorder, "")
	b.send(1, s) // its simulator has started again
	b.expect(t, 12*time.Second, "+ship")
	b.expect(t, time.Second, "-ship")
	b.after(time.Second)
	if len(b.tracks)+len(b.quotas) != 0 {
		t.Errorf("%d tracks and %d quotas are left, want none", len(b.tracks), len(b.quotas))
	}
}

// updateOf returns the Entity State Update PDU of a state.
func updateOf(s entityState) []byte {
	data := s.encode()
	data[2] = entityUpdateType
	data[9] = updateSize
	data[18] = 0
	return slices.Concat(data[:20], data[36:88])
}

func TestAnUpdateMovesAnEntityAndKeepsIt(t *testing.T) {
	b := newBench(exerciseMapping(t, ""))
	s := bandit(1)
	b.send(1, s)
	b.expect(t, 10*time.Second, "+aircraft")
	s.Location = centred(sim.Vec{X: -122, Y: 36, Z: 500})
	b.hear(updateOf(s), peer(1), b.now.wall)
	v := b.expect(t, 0, "+aircraft")[0].Values
	expectNear(t, "the entity", sim.Vec{X: v["at.lon"].(float64), Y: v["at.lat"].(float64), Z: v["at.alt"].(float64)}, sim.Vec{X: -122, Y: 36, Z: 500}, 1e-6)
	b.after(10 * time.Second)
	if v["side"] != "red" || b.counts.TimedOut != 0 {
		t.Errorf("got side %v and counts %v, want red and no timeout", v["side"], b.counts)
	}
}

func TestAStandingEntityMayBeSilentForLonger(t *testing.T) {
	moored := bandit(1)
	fixed := bandit(1)
	held := bandit(1)
	starting := bandit(1)
	moored.Velocity = vec32{X: 0.001}
	fixed.Algorithm = static
	held.Appearance = frozen
	starting.Velocity = vec32{}
	starting.Acceleration = vec32{X: 1}
	starting.Algorithm = fvw
	for i, c := range []struct {
		options string
		entityState
		seconds int
	}{
		{"", moored, 144}, {"", fixed, 144}, {"", held, 144}, {"", starting, 12}, {"", bandit(1), 12},
		{",timeout=3s", moored, 3}, {",timeout=3s,standing_timeout=20s", moored, 20}, {",standing_timeout=20s", bandit(1), 12},
	} {
		b := newBench(exerciseMapping(t, c.options))
		said := ""
		seconds := -1
		b.notify = func(text string) { said += text }
		for b.send(1, c.entityState); len(b.tracks) > 0 && seconds < 200; seconds++ {
			b.after(time.Second)
		}
		if seconds != c.seconds || b.counts.TimedOut != 1 || !strings.Contains(said, "entity 2:3:1 was removed") {
			t.Errorf("entity %d stays for %d s, not %d: %v: %s", i, seconds, c.seconds, b.counts, said)
		}
	}
}

func TestADestroyedEntityLeavesTheRunUnlessItIsKept(t *testing.T) {
	for options, want := range map[string][]string{"": {"+aircraft", "", "-aircraft", "", "+aircraft", "-aircraft"}, ",destroyed=keep": {"+aircraft", "", "", "", "", ""}} {
		b := newBench(exerciseMapping(t, options))
		s := bandit(1)
		for i, appearance := range []uint32{0, 2 << 3, destroyed, destroyed, 1 << 3, destroyed} {
			s.Appearance = appearance
			b.send(1, s)
			b.expect(t, 0, want[i])
		}
		b.after(time.Hour)
		if options == "" && (b.counts.Destroyed != 2 || b.counts.TimedOut != 0 || len(b.tracks) != 0) {
			t.Errorf("the counts are %v, want 2 destroyed, no timeout and no track left", b.counts)
		}
	}
}

func TestAnEntityThatHasLostItsStrengthIsSentAsDestroyed(t *testing.T) {
	s := newSender(exerciseMapping(t, ""), nil)
	now := scene{moment: moment{wall: time.Unix(1e9, 0), pace: 1}}
	var got []uint32
	for _, entities := range [][]exchange.Entity{{{ID: 1}}, {{ID: 1, Strength: 2}}, {{ID: 1, Strength: 1}}, {{ID: 1}}, nil} {
		now.entities = entities
		for _, pdu := range s.update(now) {
			got = append(got, pdu.Appearance)
		}
	}
	if want := []uint32{0, destroyed, destroyed | deactivated}; !slices.Equal(got, want) {
		t.Errorf("the entity appears as %x, not %x", got, want)
	}
}

func TestTheGeoidCountsInBothDirections(t *testing.T) {
	m := exerciseMapping(t, ",geoid=-34m")
	ship := bandit(1)
	b := newBench(m)
	sea := sim.Vec{X: -122, Y: 36.7}
	ship.Location = centred(sea.Plus(sim.Vec{Z: -34}))
	b.send(1, ship)
	if height := b.expect(t, 0, "+aircraft")[0].Values["at.alt"].(float64); math.Abs(height) > 1e-6 {
		t.Errorf("the ship is received at %g m, want 0 m", height)
	}
	sent := newSender(m, nil).update(scene{b.now, []exchange.Entity{{ID: 1, State: exchange.State{Position: sea}}}})
	expectNear(t, "the ship that is sent", sent[0].Location, ship.Location, 1e-6)
	flat, err := parseSpec("0,origin=36.7:-122,geoid=-34")
	must(t, err)
	expectNear(t, "the origin", flat.toWorld(sim.Vec{}), ship.Location, 1e-6)
}

func TestEachUnknownTypeIsNamedUpToALimit(t *testing.T) {
	var said []string
	r := newReceiver(exerciseMapping(t, ""), func(text string) { said = append(said, text) })
	for i := range byte(40) {
		r.hear([]byte{7, 1, 22 + i/2, 2, 0, 0, 0, 0, 0, 12, 0, 0}, peer(1), time.Time{})
	}
	if len(said) != maxUnknown || !strings.Contains(said[1], "type 23") || r.counts.Unknown != 40 {
		t.Errorf("got counts %v and messages %q, "+
			"want 40 unknown and %d messages, the second on type 23",
			r.counts, said, maxUnknown)
	}
}

func TestAFlooderHoldsUpNoOtherSender(t *testing.T) {
	b := newBench(exerciseMapping(t, ""))
	calm := bandit(60000)
	reported := map[any]int{}
	for range 11 {
		for n := range uint16(maxOfSender + 10) {
			b.send(1, bandit(n))
		}
		b.send(2, calm)
		for _, in := range b.after(feed.StepWall) {
			reported[in.Values["key"]]++
		}
	}
	// The flooder has its burst and a second of its rate, each time for another entity.
	if reported[calm.ID.key()] != 11 || len(reported) != 1101 || b.counts.Inputs != 1111 || b.counts.OverLimit != 110 {
		t.Errorf("got %d reports of the calm entity, %d entities and counts %v, "+
			"want 11, 1101, and 1111 inputs with 110 over the limit",
			reported[calm.ID.key()], len(reported), b.counts)
	}
	for n := range uint16(5 * maxOfSender) {
		b.send(3+n, bandit(n))
	}
	if len(b.tracks) != 4*maxOfSender {
		t.Errorf("a host with many ports has %d entities, want %d", len(b.tracks), 4*maxOfSender)
	}
}

func TestSidesGetForcesByOptionNameAndOrder(t *testing.T) {
	m := &mapping{forceOf: map[string]uint8{"navy": 1, "army": 1}}
	m.chooseForces([]string{"pirates", "red", "navy", "army", "blue"}, relations{})
	if want := (map[string]uint8{"navy": 1, "army": 1, "red": 2, "pirates": 3, "blue": 4}); !maps.Equal(m.forceOf, want) || m.sideOf[1] != "navy" {
		t.Errorf("the forces are %v, want %v, with navy as the side of force 1", m.forceOf, want)
	}
}

func TestEntityNumbersAreUniqueAndLimited(t *testing.T) {
	said := 0
	now := scene{moment: moment{wall: time.Unix(1e9, 0), pace: 1}}
	s := newSender(exerciseMapping(t, ""), func(string) { said++ })
	numbers := map[uint16]bool{}
	for id := range sim.EntityID(maxSent + 5) {
		now.entities = append(now.entities, exchange.Entity{ID: 1<<60 + 13*id}) // 13 divides maxSent
	}
	for _, pdu := range s.update(now) {
		numbers[pdu.ID.Number] = true
	}
	if len(numbers) != maxSent || numbers[0] || numbers[maxSent+1] || said != 1 {
		t.Errorf("got %d numbers and %d messages, want the numbers 1 to %d and 1 message",
			len(numbers), said, maxSent)
	}
}

func FuzzDatagram(f *testing.F) {
	m := exerciseMapping(f, "")
	turning := bandit(2)
	turning.Algorithm = rvb
	turning.Spin = vec32{Z: 0.1}
	for _, data := range append(openDIS(f), append(bandit(1).encode(), turning.encode()...)) {
		f.Add(data)
	}
	for _, v := range disco(f) {
		f.Add(v["PDU"])
		f.Add(v["PDU"][:30])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		b := newBench(m)
		b.hear(data, peer(1), b.now.wall)
		for _, in := range append(b.after(0), b.after(10*time.Second)...) {
			for name, value := range in.Values {
				if x, _ := value.(float64); math.IsNaN(x) || math.IsInf(x, 0) {
					t.Errorf("%s is %g, want a finite number", name, x)
				}
			}
		}
		b.after(3 * time.Minute)
		if len(b.tracks) != 0 {
			t.Error("an entity has not timed out")
		}
	})
}
