package platform_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// harbour returns a scenario in which ships pass posts. The arguments are the template of the posts,
// and further parts of the ships.
func harbour(t *testing.T, post, shipParts string, own ...platform.Part) *platformtest.Case {
	return platformtest.New(t, platforms.Model(own...), `
end: 1 min
space: {kind: plane, max: [8 km, 2 km]}
sides: {blue: {}, red: {}}
groups: [alert]
messages: {hello: {}}
templates:
  post: {`+post+`}
  ship:
    parts: {move: {is: mover, speed: 90 m/s}, `+shipParts+`}
    rules: [{on: start, do: move.wander(everywhere)}]
  buoy: {}
platforms:
  - {template: post, count: 12, in: everywhere}
  - {template: ship, count: 12, in: everywhere}
`)
}

// hintsOf lists "nearby" if a program expects nearby sends, and the kinds that it expects to watch.
func hintsOf(p *sim.Program) string {
	var hints []string
	d := p.Declared()
	if d.NearbySends != nil {
		hints = append(hints, "nearby")
	}
	for kind, events := range d.Watching {
		if slices.Contains(events, true) && d.WatchingIsHint {
			hints = append(hints, p.Kinds[kind].Name)
		}
	}
	return strings.Join(hints, " ")
}

// countingPart returns a part that counts the setups of its scenario. A rollback needs a new one.
func countingPart(setups *int) platform.Part {
	about := platform.About{Name: "counting", Sends: platform.SendsNothing}
	return platform.DefinePart(about, func(*platform.Slot, *struct{}) { *setups++ })
}

const scanning = "eye: {is: sensor, range: 800 m, every: 5 s, sees: ship}"

func TestHintsFollowFromPartsAndRulesAndCauseNoRollback(t *testing.T) {
	scans := func(parts, action string) string {
		return fmt.Sprintf("parts: {%s, %s}, rules: [{on: eye.detected, do: %q}]", scanning, parts, action)
	}
	idle := func(name string, sends platform.Sends) platform.Part {
		return platform.DefinePart(platform.About{Name: name, Sends: sends}, func(*platform.Slot, *struct{}) {})
	}
	const talks = `rules: [{every: 9 s, do: vhf.send(hello())}, {on: vhf.hello, do: count(heard)}]`
	for _, c := range []struct{ name, post, shipParts, want string }{
		{"nobody looks", "", "", "nearby"},
		{"posts scan and count", scans("", "count(seen)"), "", "nearby post"},
		{"posts scan and track", scans("plot: tracker", "observe(tracks, len(plot.tracks))"), "", "nearby post"},
		{"posts scan and filter", scans("plot: {is: kalman, max_speed: 90 m/s}", "count(seen)"), "", "nearby post"},
		{"posts scan and keep a variable", "vars: {n: 0}, " + scans("", "n += 1"), "", "nearby post"},
		{"posts are told of changes", "parts: {eye: {is: sensor, range: 800 m}}", "", "nearby"},
		{"ships scan too", scans("", "count(seen)"), scanning, "nearby"},
		{"posts change sides", scans("", "side = red"), "", "nearby"},
		{"posts change their signature", scans("", "signature += 1"), "", "nearby"},
		{"posts join a group", scans("", "join(alert)"), "", "nearby"},
		{"posts leave", scans("", "remove()"), "", "nearby"},
		{"posts spawn", scans("", "spawn(buoy)"), "", "nearby"},
		{"posts give commands", scans("", "eye.switch_off()"), "", "nearby"},
		{"posts fail", scans("wear: {is: failure, after: 20 s}", "count(seen)"), "", "nearby"},
		{"radios with a range", "parts: {vhf: {is: radio, range: 2 km, delay: 1 s}}, " + talks, "", "nearby"},
		{"radios by wire", "parts: {vhf: {is: radio, delay: 1 s}}, " + talks, "", ""},
		{"a wire before other parts", "parts: {vhf: {is: radio, delay: 1 s}, " + scanning + "}, " + talks, "", ""},
		{"an effector", scans("arm: {is: effector, effect: touched, reach: 1 km}", "count(seen)"), "", ""},
		{"an own part that sends nothing", scans("", "count(seen)"), "own: mute", "nearby post"},
		{"an own part that sends in sight", scans("", "count(seen)"), "own: near", "nearby"},
		{"an own part that does not say", scans("", "count(seen)"), "own: plain", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			setups := 0
			s := harbour(t, c.post, "tally: counting, "+c.shipParts, countingPart(&setups),
				idle("mute", platform.SendsNothing), idle("near", platform.SendsInSight), idle("plain", 0))
			if got := hintsOf(s.Load().Program); got != c.want {
				t.Errorf("got the hints %q, want %q", got, c.want)
			}
			once := setups
			if s.Run(3); setups != 3*once {
				t.Errorf("a load and two runs took %d setups, and the load alone %d", setups, once)
			}
		})
	}
}

// liar returns a part that declares to send nothing, and does a deed every few seconds.
func liar(deed func(p *platform.Platform, poke sim.Event[sim.None])) platform.Part {
	about := platform.About{Name: "liar", Sends: platform.SendsNothing}
	return platform.DefinePart(about, func(s *platform.Slot, _ *struct{}) {
		pokes := platform.DefineState[int64](s)
		poke := platform.DefineEvent(s, "poke", sim.Interaction, func(p *platform.Platform, _ sim.None) { *pokes.Of(p)++ })
		act := platform.DefineEvent(s, "act", sim.Planned, func(p *platform.Platform, _ sim.None) {
			deed(p, poke)
			p.Context().Again(7 * sim.Second)
		})
		s.OnStart(func(p *platform.Platform) {
			act.Schedule(p.Context(), sim.FromSeconds(20+5*p.Rand().Float64()), sim.None{})
		})
	})
}

func TestAWrongHintCostsOneRollbackAndChangesNoResult(t *testing.T) {
	type event = sim.Event[sim.None]
	const posts = 12
	sendsOn := func(p *platform.Platform, poke event) { // to the next of its template
		to := (p.ID()-1)/posts*posts + p.ID()%posts + 1
		poke.Send(p.Context(), to, p.World().Lookahead(), sim.None{})
	}
	for _, c := range []struct {
		name, postParts, shipParts string
		deed                       func(*platform.Platform, event)
	}{
		{"posts send", "own: liar", "", sendsOn},
		{"ships send", "", "own: liar", sendsOn},
		{"posts publish", "own: liar", "", func(p *platform.Platform, _ event) { p.SetStrength(p.Rand().Float64()) }},
		{"posts hide", "own: liar", "", func(p *platform.Platform, _ event) { p.Hide() }},
		{"posts leave", "own: liar", "", func(p *platform.Platform, _ event) { p.Remove() }},
	} {
		t.Run(c.name, func(t *testing.T) {
			setups := 0
			post := "parts: {" + scanning + ", " + c.postParts + "}, rules: [{on: eye.detected, do: count(seen)}]"
			s := harbour(t, post, "tally: counting, "+c.shipParts, countingPart(&setups), liar(c.deed))
			if got := hintsOf(s.Load().Program); got != "nearby post" {
				t.Fatalf("got the hints %q, want both", got)
			}
			once := setups
			if seen := s.Run(2, 5).Number("seen"); seen == 0 {
				t.Error("the posts have seen nothing")
			}
			if setups != (4+2)*once {
				t.Errorf("a load and three runs took %d setups, and the load alone %d: want two rollbacks", setups, once)
			}
		})
	}
}
