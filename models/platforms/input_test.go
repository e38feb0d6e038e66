package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

type values = map[string]any

const commandedBoat = `
end: 100 s
space: {kind: plane, max: [10 km, 10 km]}
sides: [blue, red]
routes: {lane: [[0 m, 100 m], [0 m, 200 m]]}
messages: {order: {to: position, speed: speed, word: text, flag: side, urgent: bool, about: platform}}
templates:
  boat:
    accepts:
      order: {speed: {min: 0 m/s, max: 50 m/s, default: 20 m/s}, word: {values: [hurry, rest]}, urgent: {default: false}}
      move.go:
      move.follow:
      move.pursue:
      move.orbit:
      move.set_speed: {as: throttle, speed: {max: 30 m/s}}
      mode.go:
    parts:
      move: {is: mover, speed: 10 m/s, pause: 7 s}
      mode: {is: machine, states: [a, b, c], transitions: {a: [b]}}
    rules:
      - on: outside.order
        if: it.word == "hurry" and it.flag == red and it.about == buoy and it.sender == nobody and not it.urgent
        after: 1 s
        do: move.set_speed(it.speed); move.go(it.to)
      - {on: move.arrived, do: "observe(arrived, now)"}
      - {on: mode.left, do: count(changes)}
  float: {}
platforms: [{template: boat, name: boat}, {template: float, name: buoy, at: [300 m, 0 m]}]`

func TestInputsActLikeRulesAndCommands(t *testing.T) {
	order := values{"to.x": "1 km", "to.y": 0, "word": "hurry", "flag": "red", "about": "buoy"}
	for _, test := range []struct {
		input   string
		values  values
		arrival float64
	}{
		{"move.go", values{"position.x": 300, "position.y": "0.4 km"}, 60},
		{"order", order, 61},
		{"move.follow", values{"route": "lane"}, 37}, // with the pause of the settings
		{"move.follow", values{"route": "lane", "pause": 0}, 30},
		{"move.follow", values{"route": "lane", "pause": 1, "reverse": true}, 41},
		{"move.pursue", values{"target": "buoy", "within": 100}, 30},
	} {
		c := boatCase(t)
		c.Send(10*sim.Second, "boat", test.input, test.values)
		if got := c.Run(3).Number("arrived.max"); got < test.arrival-1e-3 || got > test.arrival+1e-3 {
			t.Errorf("%s %v arrives at %g s, not %g s", test.input, test.values, got, test.arrival)
		}
	}
}

func boatCase(t *testing.T, changes ...string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), strings.NewReplacer(changes...).Replace(commandedBoat))
}

func TestTheSpeedLimitCoversInputs(t *testing.T) {
	for most, c := range map[float64]*platformtest.Case{50: boatCase(t), 80: boatCase(t, "max: 30 m/s", "max: 80 m/s")} {
		if got := c.Load().Program.Limits.Speed; got < most || got > most*1.001 {
			t.Errorf("the limit is %g m/s, not %g m/s", got, most)
		}
	}
}

func TestInputsThatWouldFailAreRefusedByName(t *testing.T) {
	c := boatCase(t)
	for want, in := range map[string]struct {
		name   string
		values values
	}{
		"position.x: 20000 m is too large": {"move.go", values{"position.x": "20 km", "position.y": 0}},
		"position.z":                       {"move.go", values{"position.x": 0, "position.y": 0, "position.z": 1}},
		"speed: -1 m/s is too small":       {"throttle", values{"speed": -1}},
		"speed: 31 m/s is too large":       {"throttle", values{"speed": 31}},
		`did you mean "lane"`:              {"move.follow", values{"route": "lanes"}},
		"pause: -0.5 s is out of range":    {"move.follow", values{"route": "lane", "pause": -0.5}},
		"there is no platform 3":           {"move.pursue", values{"target": 3}},
		"specify both at.x and at.y":       {"move.pursue", values{"target": 2, "at.x": 5}},
		`state: "d" is not allowed`:        {"mode.go", values{"state": "d"}},
	} {
		if _, err := c.Resolve(0, "boat", in.name, in.values); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, not %q", in, err, want)
		}
	}
}

func TestACommandThatCannotBeCarriedOutIsCountedAndTheRunGoesOn(t *testing.T) {
	c := boatCase(t)
	c.Send(sim.Second, "boat", "mode.go", values{"state": "c"})
	c.Send(2*sim.Second, "boat", "move.orbit", values{"centre.x": 0, "centre.y": 0, "radius": "1 mm"})
	c.Send(3*sim.Second, "boat", "mode.go", values{"state": "b"})
	r := c.Run(2)
	r.Expect("declined_inputs", 2, 0)
	r.Expect("changes", 1, 0)
}

func TestMistakesInAcceptsHavePlacesAndHints(t *testing.T) {
	for _, test := range [][3]string{
		{"      move.go:", "      move.goo:", `s.yaml:11:7: templates.boat.accepts.move.goo: boat has no command "move.goo"`},
		{"      move.go:", "      head:", `did you mean "move.head"`},
		{"      move.go:", "      orders:", `did you mean "order"`},
		{"      move.go:", "      move.idle:", `no command "move.idle"`},
		{"      move.go:", "      move.wander: {area: {values: [lane]}}", `"lane" is not one of the allowed values`},
		{"      move.go:", "      move.go: {position.x: {min: -1 km}}", "-1000 m is out of range"},
		{"      move.go:", "      move.go: {positon.x: {min: 1 km}}", `did you mean "position.x"`},
		{"      move.go:", "      move.go: {as: throttle}", "boat accepts an input called throttle already"},
		{", speed: {max: 30 m/s}", "", "{move.set_speed: {speed: {max: "},
		{"max: 30 m/s", "max: 30 kg", "s.yaml:15:"},
		{"max: 30 m/s", "min: 31 m/s, max: 30 m/s", "30 m/s is out of range"},
		{"max: 50 m/s, ", "", "the maximum speed of set_speed must be known"},
		{"default: 20 m/s", "default: 60 m/s", "60 m/s is out of range"},
		{"word: {values: [hurry, rest]}, ", "", "the possible values of word must be known"},
		{"about: platform", "about: platform, time: time", "already has a column called time"},
		{"  float: {}", "  float: {accepts: [order], extends: []}", "the possible values of word"},
		{"  float: {}", "  float: {rules: [{on: outside.order, do: remove()}]}", `add "accepts: [order]" to it`},
		{"  float: {}", "  float: {accepts: [m.go], parts: {m: {is: machine, states: [x]}}}\n  raft: {accepts: [m.go], parts: {m: {is: mover, speed: 1 kt}}}",
			"float accepts an input called m.go with different fields or bounds"},
		{"  float: {}", "  float: {accepts: [vhf.send], parts: {vhf: radio}}", "accept a message, and call vhf.send"},
		{"  float: {}", "  float: {accepts: {order: {as: other, word: {values: a}}}}", "float does nothing with this message"},
		{"  float: {}", "  float: {accepts: [{order: {}}]}", "write all of accepts as"},
	} {
		t.Run(test[2], func(t *testing.T) { boatCase(t, test[0], test[1]).Refused(test[2]) })
	}
}

// everyCommand has all parts, and no rule that an input could make fail. ACCEPTS stands for the
// commands of the parts that follow.
const everyCommand = `
end: 40 s
lookahead: 100 ms
ranges: slant
sides: {blue: {hostile: [red]}, red: {}}
messages: {poke: {}}
areas: {bay: {centre: SPOT, radius: 2 km}}
routes: {lane: [SPOT, SPOT], dot: [SPOT]}
templates:
  base:
    side: blue
    accepts: {poke: {}, ACCEPTS}
    parts:
      sensor: {is: sensor, range: 2 km, sector: 90 deg}
      tracker: tracker
      radio: radio
      heartbeat: {is: heartbeat, every: 10 s}
      monitor: monitor
      machine: {is: machine, states: [a, b, c], transitions: {a: [b], b: [c], c: [a]}}
      store: {is: store, capacity: 10 L}
      effector: {is: effector, effect: hit, reach: 5 km, damage: 0.1, uses: 1 L}
      failure: {is: failure, after: exponential(100 s), repair: 1 s}
      traffic: {is: traffic, of: ghost, silence: 10 s}
      agent: {is: agent, action: poke, observes: {level: store.level}}
    rules: [{on: outside.poke, do: count(pokes)}]
  boat: {extends: base, carries: {boat: 0}, accepts: {MOVER}, parts: {mover: {is: mover, speed: 50 m/s, consumption: 1 L/km}}}
  raft: {accepts: {DRIFTER}, parts: {drifter: {is: drifter, spread: 1 m/s}}}
  ghost: {accepts: {RECKONER}, parts: {reckoner: {is: reckoner, max_speed: 100 m/s, every: 3 s, course_error: "normal(0 deg, 9 deg)"}}}
  squad: {strength: 3, side: red, accepts: {AGGREGATE}, parts: {aggregate: {is: aggregate, members: raft, split_within: 100 m}}}
  armed: {accepts: {COMBAT}, parts: {combat: {is: combat, radius: 1 km}}}
  noisy: {accepts: {JAMMER}, parts: {jammer: {is: jammer, power: 1 W, frequency: 1 GHz, bandwidth: 1 MHz}}}
  depot:
    accepts: {RESOURCE, DISPATCHER}
    parts: {resource: resource, dispatcher: {is: dispatcher, task: poke}}
    rules: [{every: 1 s, do: dispatcher.add(poke())}]
  tender: {accepts: {TICKET, RESPONDER}, parts: {ticket: {is: ticket, for: resource}, responder: {is: responder, task: poke}}}
  shed: {accepts: {BUFFER, PORTER, TOOL}, parts: {buffer: {is: buffer, level: 3}, porter: {is: porter, for: buffer}, tool: tool}}
  post: {accepts: {KALMAN}, parts: {eye: {is: sensor, range: 3 km, every: 2 s, false_alarms: 1}, kalman: {is: kalman, max_speed: 50 m/s}}}
  van: {accepts: {DRIVER}, parts: {driver: {is: driver, roads: roads.geojson, speed: 30 m/s}}}
platforms:
  - {template: boat, count: 4, in: bay}
  - {template: raft, in: bay}
  - {template: ghost, in: bay}
  - {template: squad, in: bay}
  - {template: armed, in: bay}
  - {template: noisy, in: bay}
  - {template: depot, in: bay}
  - {template: shed}
  - {template: tender, count: 2, in: bay}
  - {template: post, in: bay}
  - {template: van, in: bay}`

// commandsOfParts returns, for each built-in part, the entries of accepts for all its commands.
func commandsOfParts(flat bool) map[string][]string {
	all := map[string][]string{}
	for _, topic := range manual.Of(platforms.Model()) {
		// Satellites need the earth, and their parts have only the commands of every part.
		if topic.Kind != manual.Part || (topic.Name == "orbiter" || topic.Name == "passes") && topic.Commands == nil {
			continue
		}
		names := []string{"switch_on", "switch_off", "fail", "repair"}
		for _, command := range topic.Commands {
			names = append(names, command.Name)
		}
		for _, name := range names {
			switch entry := topic.Name + "." + name; {
			case entry == "radio.send", entry == "dispatcher.add", entry == "porter.put":
			case entry == "mover.set_altitude" && flat:
			case entry == "combat.fire", entry == "combat.detonate":
				all[topic.Name] = append(all[topic.Name], entry+": {munition: {values: [shell]}}")
			case entry == "mover.set_speed":
				all[topic.Name] = append(all[topic.Name], entry+": {speed: {max: 300 m/s}}")
			default:
				all[topic.Name] = append(all[topic.Name], entry+": {}")
			}
		}
	}
	return all
}

func TestNoAcceptedCommandFailsARun(t *testing.T) {
	first, end := tier.Seeds(3)
	spaces := append(randomSpaces(), randomSpace{"", "[%.4f m, %.4f m]", "x (m),y (m)", 0, 12000})
	commands := map[bool]map[string][]string{false: commandsOfParts(false), true: commandsOfParts(true)}
	for seed := 2 * first; seed < 2*end; seed++ {
		r, space, text := rand.New(rand.NewPCG(seed, 1)), spaces[seed%6], everyCommand
		var common []string
		for part, entries := range commands[strings.HasSuffix(space.yaml, "12 km]}")] {
			if mark := strings.ToUpper(part); strings.Contains(text, mark) {
				text = strings.Replace(text, mark, strings.Join(entries, ", "), 1)
			} else {
				common = append(common, entries...)
			}
		}
		slices.Sort(common)
		for text = strings.Replace(text, "ACCEPTS", strings.Join(common, ", "), 1); strings.Contains(text, "SPOT"); {
			text = strings.Replace(text, "SPOT", fmt.Sprintf(space.spot, space.at(r.Float64()), space.at(r.Float64())), 1)
		}
		if strings.Contains(space.yaml, "torus") { // it has no roads
			text = strings.Join(slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return strings.Contains(line, "van") }), "\n")
		}
		if space.yaml != "" {
			text += "\nspace: " + space.yaml
		}
		c := platformtest.New(t, platforms.Model(), text, space.files(r)...)
		p := c.Load().Program
		// Parts that are off ignore most commands, so only some runs switch them off.
		c.Inputs = slices.DeleteFunc(platformtest.RandomInputs(p, r, 3000, p.End), func(in sim.Input) bool {
			return (strings.HasSuffix(in.Name, ".fail") || strings.HasSuffix(in.Name, "_off") || in.Name == "failure.cause") && r.IntN(10) > 0
		})
		if _, err := c.Try(node.Options{}); err != nil || len(c.Inputs) < 1500 {
			t.Errorf("seed %d, with %d inputs: %v", seed, len(c.Inputs), err)
		}
	}
}
