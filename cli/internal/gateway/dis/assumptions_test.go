package dis

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// assumed returns the mapping of a scenario with some sides, and what the gateway says of it.
func assumed(t *testing.T, sides, options string) (m *mapping, said string) {
	file := filepath.Join(t.TempDir(), "s.yaml")
	must(t, os.WriteFile(file, []byte("model: platforms\nend: 1 s\nsides: "+sides+
		"\ntemplates: {ship: {}, tank: {}, buoy: {}, mine: {}}\nplatforms: [{template: ship}]\n"), 0o600))
	loaded, err := scenario.Load(file, scenario.Options{Models: []sim.Model{platforms.Model()}})
	must(t, err)
	s, err := parseSpec("127.0.0.1:0" + options)
	must(t, err)
	// A gateway to a cluster gets the description as JSON.
	text, err := json.Marshal(participant.Describe(loaded.Program))
	must(t, err)
	var d participant.Description
	must(t, json.Unmarshal(text, &d))
	m, err = newMapping(s, &d, nil)
	must(t, err)
	m.sayAssumptions(&feed.Host{Notify: func(line string) { said += line + "\n" }}, &d)
	return m, said
}

func TestForcesFollowFromNamesAndRelations(t *testing.T) {
	for _, c := range []struct{ sides, options, want string }{
		{"{Red: {}, Blue: {hostile: [Red]}}", "", "Blue:1 Red:2"},
		{"[RED_navy, blue_reserve, blue, white, green]", "", "RED_navy:2 blue:1 blue_reserve:4 green:6 white:3"},
		{"[north, south, east]", "", "east:3 north:1 south:2"},
		{"{navy: {hostile: [pirates]}, pirates: {}, ferries: {}}", "", "ferries:3 navy:1 pirates:2"},
		{"{ferries: {}, navy: {hostile: [pirates]}, pirates: {}}", "", "ferries:3 navy:1 pirates:2"},
		{"{pirates: {}, navy: {hostile: [pirates]}}", ",force.navy=1", "navy:1 pirates:2"},
		{"{navy: {hostile: [pirates]}, pirates: {}}", ",force.navy=2", "navy:2 pirates:1"},
		{"{blue: {hostile: [red]}, red: {}}", ",force.blue=9", "blue:9 red:2"},
		{"{blue: {hostile: [red, rebels], friendly: [host]}, red: {}, rebels: {}, host: {}}", "",
			"blue:1 host:4 rebels:5 red:2"},
		{"{a: {friendly: [b]}, b: {hostile: [red]}, red: {hostile: [b]}}", "", "a:4 b:1 red:2"},
	} {
		m, _ := assumed(t, c.sides, c.options)
		if got := fmt.Sprint(m.forceOf); got != "map["+c.want+"]" {
			t.Errorf("%s%s: the forces are %s, want %s", c.sides, c.options, got, c.want)
		}
	}
}

func TestTheGatewaySaysWhatItHasGuessed(t *testing.T) {
	_, said := assumed(t, "{pirates: {}, Blue: {hostile: [pirates]}, ferries: {}}",
		",force.ferries=6,type.tank=1.1.220,type.mine=none")
	const want = "forces: pirates 2 (opposing, guessed as an enemy of Blue), " +
		"Blue 1 (friendly, guessed from its name), ferries 6 (neutral, as given); to set one, add force.SIDE=N\n" +
		"entity types: ship 1.3 (guessed), tank 1.1.220 (as given), buoy 0 (unknown), mine none (as given); " +
		"to set one, add type.KIND=1.3.225\n"
	if said != want {
		t.Errorf("the gateway says\n%s", said)
	}
}

func detonationAt(place sim.Vec, event uint16, stamp time.Time) []byte {
	s := shot{detonates: true, event: event, location: centred(place), munition: entityType{Kind: munitionKind}}
	return other().encodeShot(s, bandit(1).ID, entityID{}, stamp)
}

// The offsets of some fields in a Fire and a Detonation PDU.
const (
	statusAt         = 10
	firedKindAt      = 64
	detonationKindAt = 72
)

func with(pdu []byte, offset int, value byte) []byte {
	pdu[offset] = value
	return pdu
}

func TestExpendablesHitNothing(t *testing.T) {
	const target = `model: platforms
space: {kind: earth}
templates:
  frigate:
    parts: {gun: {is: combat, radius: 50 m, munitions: [flare]}}
    rules:
      - {on: gun.hit, do: count(hits)}
      - {on: gun.fired, do: count(fires)}
      - {on: gun.detonated, if: it.munition == "flare", do: count(flares)}
platforms: [{template: frigate, at: {lat: 36.7 deg, lon: -122 deg}}]
`
	synctest.Test(t, func(t *testing.T) {
		g, w := wired(t, ",munition.flare=8.2")
		o := judged(t, target, sim.Second)
		o.Participants = o.Participants[:1]
		x := start(t, o, g, "1")
		here := sim.Vec{X: -122, Y: 36.7}
		burst := func(event uint16) []byte { return detonationAt(here, event, time.Now()) }
		fire := func(event uint16) []byte {
			return other().encodeShot(shot{event: event, location: centred(here)}, entityID{}, entityID{}, time.Now())
		}
		for _, pdu := range [][]byte{
			with(burst(1), statusAt, ofExpendable),
			with(burst(2), detonationKindAt, expendableKind),
			with(fire(3), statusAt, ofExpendable),
			with(fire(4), firedKindAt, expendableKind),
			with(with(burst(5), detonationKindAt, expendableKind), detonationKindAt+1, 2), // a flare
			with(burst(6), statusAt, 2<<4),                                                // an explosion of something else
			with(with(burst(7), statusAt, ofExpendable), 0, 6),                            // version 6 has padding there
			fire(8),
		} {
			w.incoming <- pdu
		}
		var r struct{ Hits, Fires, Flares int }
		must(t, json.Unmarshal(x.wait(t).Results, &r))
		if r.Hits != 2 || r.Fires != 1 || r.Flares != 1 {
			t.Errorf("got %+v, want 2 hits, 1 fire and 1 flare", r)
		}
		if got := x.counts.String(); !strings.HasSuffix(got, "not used: 2 Detonation, 2 Fire") ||
			!strings.Contains(x.said, "is of an expendable") || !strings.HasPrefix(x.said, "entity types: frigate") {
			t.Errorf("the counts are %s, after\n%s", got, x.said)
		}
	})
}

func TestTheRunFlagsItsOwnExpendables(t *testing.T) {
	for _, detonates := range []bool{false, true} {
		chaff := shot{detonates: detonates, munition: entityType{Kind: expendableKind}}
		if pdu := other().encodeShot(chaff, entityID{}, entityID{}, time.Now()); pdu[statusAt] != 0x10 {
			t.Errorf("the status of %s is %#x", typeName(pdu), pdu[statusAt])
		}
	}
}

func TestAShotThatArrivesTwiceIsKeptOnce(t *testing.T) {
	m := exerciseMapping(t, "")
	unstamped := time.Unix(0, 0)
	first, second := time.Unix(100, 0), time.Unix(101, 0)
	here, there := monterey(), sim.Vec{X: -122, Y: 36.7}
	for name, c := range map[string]struct {
		a, b     []byte
		after    time.Duration
		repeated int64
	}{
		"a copy":              {detonationAt(here, 1, first), detonationAt(here, 1, first), 0, 1},
		"a relay's copy":      {detonationAt(here, 1, first), detonationAt(here, 1, second), time.Second, 1},
		"a copy of event 0":   {detonationAt(here, 0, first), detonationAt(here, 0, first), 0, 1},
		"the next event":      {detonationAt(here, 1, first), detonationAt(here, 2, first), 0, 0},
		"another place":       {detonationAt(here, 1, first), detonationAt(there, 1, first), 0, 0},
		"a restarted sender":  {detonationAt(here, 1, first), detonationAt(here, 1, first), repeatWindow, 0},
		"another event 0":     {detonationAt(here, 0, first), detonationAt(here, 0, second), 0, 0},
		"no number, no stamp": {detonationAt(here, 0, unstamped), detonationAt(here, 0, unstamped), 0, 0},
	} {
		r := newReceiver(m, func(string) {})
		r.hear(c.a, peer(1), first)
		r.hear(c.b, peer(2), first.Add(c.after))
		if r.counts.Repeated != c.repeated || int64(len(r.shots)) != 2-c.repeated {
			t.Errorf("%s: %d shots are kept, and the counts are %v", name, len(r.shots), r.counts)
		}
	}
}

func TestTheMemoryOfShotsIsBounded(t *testing.T) {
	var r recentShots
	now := time.Unix(100, 0)
	const last = 2*maxRecent + 1
	for identity := range uint64(last) {
		r.add(identity+1, now)
	}
	if r.has(1, now) || !r.has(last-maxRecent, now) || !r.has(last, now) {
		t.Errorf("%d and %d shots are remembered", len(r.older), len(r.newer))
	}
}
