package platforms_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func TestMessagesOfTimeZeroArrive(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
messages: {hello: {}}
templates:
  post:
    parts:
      wire: {is: radio, network: wire, delay: 100 ms}
      slow: {is: radio, network: slow, range: 2 km, delay: 2 s}
      fast: {is: radio, network: fast, range: 2 km, delay: 100 ms}
    rules:
      - {on: start, do: "wire.send(hello()); slow.send(hello()); fast.send(hello())"}
      - {on: wire.hello, do: "observe(wire, now)"}
      - {on: slow.hello, do: "observe(slow, now)"}
      - {on: fast.hello, do: "observe(fast, now)"}
platforms: [{template: post}, {template: post, at: [2 km, 0 m]}, {template: post, at: [900 km, 0 m]}]
`).Run(3)
	for name, want := range map[string]float64{"wire.count": 6, "wire.max": 0.1, "slow.count": 2, "slow.max": 2, "fast.count": 2, "fast.max": 0.2} {
		r.Expect(name, want, 0)
	}
}

func TestOnlyARadioIsFasterThanAGivenLookahead(t *testing.T) {
	const text = `
end: 1 min
messages: {hello: {}}
templates:
  post:
    parts:
      vhf: {is: radio, range: 2 km, delay: 10 us}
      eye: {is: sensor, range: 2 km}
      arm: {is: effector, effect: touched, reach: 2 km, exclusive: true}
    rules:
      - {at: 1 s, do: vhf.send(hello())}
      - {on: vhf.hello, do: "observe(heard, now); arm.use(it.sender)"}
      - {on: eye.found, do: "observe(seen, now)"}
      - {on: arm.done, do: "observe(used, now)"}
platforms: [{template: post}, {template: post, at: [1 km, 0 m]}]
`
	for _, c := range []struct {
		key, note string
		late      float64
	}{{"", `with "lookahead: 100ms"`, 10e-6}, {"lookahead: 100ms", "fastest message: 10", 0.1}} {
		s := platformtest.New(t, platforms.Model(), text+c.key)
		if notes := fmt.Sprint(s.Load().Notes); !strings.Contains(notes, c.note) {
			t.Errorf("want %q in %s", c.note, notes)
		}
		r := s.Run(2)
		r.Expect("heard.max", 1.00001, 1e-9)
		r.Expect("seen.max", c.late, 1e-9)
		r.Expect("used.max", 1.00001+4*c.late, 1e-9)
	}
}

// radioPost is a platform of a random scenario. It sends one message: to all, one or a group.
type radioPost struct {
	x, y, reach, network, to int
	relay, wired, member     bool
	off, toGroup             bool
}

// radioDelivery is the arrival of the message of one post at another, after a number of links.
type radioDelivery struct{ from, to, links int }

const radioHops = 3

func randomRadioPosts(r *rand.Rand) (posts []radioPost, text string) {
	text = fmt.Sprintf(`
end: 1 min
messages: {call: {}}
templates:
  post:
    vars: {reach: 0 m, channel: c0, to: nobody, to_group: false, off: false, when: 0 s}
    parts: {vhf: {is: radio, range: "min(reach, 500 m)", network: channel, delay: 1 s, hops: %d}, log: log}
    rules:
      - {on: start, if: off, do: vhf.switch_off()}
      - at: when
        do: |
          if to_group: vhf.send(call(), group=crew)
          elif to != nobody: vhf.send(call(), to=to)
          else: vhf.send(call())
      - {on: vhf.call, do: "log.note(it.sender, now - it.sent)"}
  relay: {extends: post, parts: {vhf: {relay: true}}}
  wired_post: {extends: post, parts: {vhf: {range: unlimited, network: c1}}}
  wired_relay: {extends: wired_post, parts: {vhf: {relay: true}}}
platforms:
`, radioHops)
	const n = 40
	for i := range n {
		p := radioPost{x: r.IntN(1000), y: r.IntN(1000), reach: 150 + r.IntN(300), network: r.IntN(3) / 2, to: -1,
			relay: r.IntN(2) == 0, wired: r.IntN(15) == 0, member: i == 0 || r.IntN(2) == 0, off: r.IntN(10) == 0, toGroup: r.IntN(4) == 0}
		template, to, group := map[bool]string{false: "post", true: "relay"}[p.relay], "nobody", "[]"
		if p.wired {
			template, p.network = "wired_"+template, 1
		}
		if !p.toGroup && r.IntN(3) == 0 {
			p.to = r.IntN(n)
			to = fmt.Sprint("p", p.to)
		}
		if p.member {
			group = "crew"
		}
		posts = append(posts, p)
		text += fmt.Sprintf("  - {template: %s, name: p%d, at: [%d m, %d m], group: %s, vars: {reach: %d m, channel: c%d, to: %s, to_group: %t, off: %t, when: %d s}}\n",
			template, i, p.x, p.y, group, p.reach, p.network, to, p.toGroup, p.off, 1+r.IntN(20))
	}
	return posts, text
}

// searchRadioPosts finds the deliveries by a breadth-first search from each post.
func searchRadioPosts(posts []radioPost) map[radioDelivery]int {
	want := map[radioDelivery]int{}
	for from, origin := range posts {
		reached, senders := map[int]bool{from: true}, []radioPost{origin}
		for links := 1; links <= radioHops && !origin.off; links++ {
			var next []radioPost
			for _, a := range senders {
				for i, b := range posts {
					if reached[i] || b.off || a.network != b.network || !a.wired && math.Hypot(float64(a.x-b.x), float64(a.y-b.y)) > float64(a.reach) {
						continue
					}
					if reached[i] = true; (origin.to < 0 || origin.to == i) && (!origin.toGroup || b.member) {
						want[radioDelivery{from, i, links}] = 1
					}
					if b.relay && origin.to != i {
						next = append(next, b)
					}
				}
			}
			senders = next
		}
	}
	return want
}

func TestDeliveriesEqualABruteForceSearch(t *testing.T) {
	var lock sync.Mutex
	got := map[radioDelivery]int{}
	log := platform.DefinePart(platform.About{Name: "log"}, func(s *platform.Slot, _ *struct{}) {
		type note struct {
			From sim.EntityID `param:"sender"`
			Age  float64      `param:"age" unit:"s"`
		}
		platform.Command(s, "note", "", func(p *platform.Platform, a note) {
			lock.Lock()
			defer lock.Unlock()
			got[radioDelivery{int(a.From) - 1, int(p.ID()) - 1, int(a.Age)}]++
		})
	})
	seeds := 8
	if tier.IsReduced() {
		seeds = 1
	}
	for seed := range seeds {
		posts, text := randomRadioPosts(rand.New(rand.NewPCG(uint64(seed), 1)))
		want, c := searchRadioPosts(posts), platformtest.New(t, platforms.Model(log), text)
		for _, regions := range []int{1, 2 + seed%6} {
			clear(got)
			if _, err := c.Try(node.Options{Regions: regions, Workers: min(regions, 2)}); err != nil {
				t.Fatal(err)
			}
			if len(want) < 100 || !maps.Equal(got, want) {
				t.Fatalf("seed %d, %d regions: delivered\n%v, want\n%v", seed, regions, got, want)
			}
		}
	}
}

func TestARadioNeedsNoDelayWithLookaheadZero(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
lookahead: 0
messages: {call: {}}
templates:
  post:
    parts: {vhf: {is: radio, delay: 0 s, relay: true}}
    rules: [{at: 1 s, do: vhf.send(call())}, {on: vhf.call, do: "observe(heard, now)"}]
platforms: [{template: post, count: 3}]
`).Run()
	r.Expect("heard.count", 6, 0)
	r.Expect("heard.max", 1, 0)
}

func TestRelaysTakeAMessageOnceWhateverTheDelays(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 210 s
messages: {call: {}}
templates:
  relay:
    parts: {vhf: {is: radio, range: 1 km, delay: "uniform(100 ms, 1 s)", relay: true, hops: 5}}
    rules:
      - {at: 0 s, every: 1 s, if: now < 200 s, do: vhf.send(call())}
      - {on: vhf.call, do: count(calls)}
      - {at: 209 s, do: "observe(sent, vhf.sent); observe(received, vhf.received); observe(relayed, vhf.relayed)"}
platforms: [{template: relay, count: 5, in: {centre: [0 m, 0 m], radius: 400 m}}]
`).Run(3)
	for name, want := range map[string]float64{"calls": 5 * 4 * 200, "sent.min": 200, "received.max": 800, "relayed.min": 800} {
		r.Expect(name, want, 0)
	}
}

func TestLossIsDrawnForEachReceiverByItsDistance(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 2001 s
messages: {call: {}}
templates:
  mast:
    parts: {vhf: {is: radio, range: 10 km, loss: it.distance / 10 km}, wire: {is: radio, network: wire, loss: 0.05}}
    rules: [{at: 0 s, every: 1 s, if: now < 2000 s, do: "vhf.send(call()); wire.send(call())"}]
  post:
    parts: {vhf: radio, wire: {is: radio, network: wire}}
    rules:
      - {on: vhf.call, if: self == near, do: count(near)}
      - {on: vhf.call, if: self == far, do: count(far)}
      - {on: wire.call, do: count(wire)}
platforms: [{template: mast}, {template: post, name: near, at: [2 km, 0 m]}, {template: post, name: far, at: [0 m, 7 km]}]
`).Run(2)
	for name, trials := range map[string][2]float64{"near": {2000, 0.8}, "far": {2000, 0.3}, "wire": {4000, 0.95}} {
		n, p := trials[0], trials[1]
		r.Expect(name, n*p, 4*math.Sqrt(n*p*(1-p)))
	}
}

// Antennas of 30 m and 2 m see each other at 28,405 m.
func TestTheHorizonComesFromBothAntennas(t *testing.T) {
	for _, limit := range []string{"range: horizon", "range: 50 km, horizon: true"} {
		r := platformtest.New(t, platforms.Model(), `
end: 1 min
space: {kind: earth}
places: {coast: {lat: 40 deg, lon: -74 deg, alt: 20 m}, beach: {lat: 40 deg, lon: -74 deg}}
messages: {call: {}}
templates:
  unit:
    parts: {vhf: {is: radio, `+limit+`}}
    rules: [{at: 1 s, do: vhf.send(call())}, {on: vhf.call, do: "observe(heard, distance(it.sender))"}]
  mast: {extends: unit, parts: {vhf: {antenna: 10 m}}}
platforms:
  - {template: mast, at: coast}
  - {template: unit, at: "ahead(beach, 90 deg, 28404 m)"}
  - {template: unit, at: "ahead(beach, 270 deg, 28406 m)"}
`).Run(2)
		r.Expect("heard.count", 2, 0)
		r.Expect("heard.max", 28404, 0.01)
	}
}

// radioRidge is a terrain with a wall of 100 m at x = 0, on a plain that is 10 m high.
type radioRidge struct{}

func (radioRidge) Height(sim.Vec) float64 { return 10 }
func (radioRidge) Clear(a, b sim.Vec) bool {
	return min(a.Z, b.Z) > 10 && (a.X*b.X > 0 || a.Z+(b.Z-a.Z)*a.X/(a.X-b.X) > 100)
}

func TestARelayCarriesMessagesOverTerrain(t *testing.T) {
	ridge := platform.DefineService(platform.About{Name: "ridge", Role: platform.TerrainRole}, func(s *platform.Slot, _ *struct{}) { s.Provide(radioRidge{}) })
	for settings, want := range map[string][2]float64{"range: 5 km": {1, 2}, "range: 5 km, terrain: none": {1, 1}, "range: unlimited": {1, 1}} {
		r := platformtest.New(t, platforms.Model(ridge), `
end: 1 min
services: {ground: ridge}
messages: {call: {}}
templates:
  post:
    parts: {vhf: {is: radio, delay: 1 s, `+settings+`}}
    rules: [{at: 1 s, if: self == west, do: vhf.send(call())}, {on: vhf.call, do: "observe(age, now - it.sent)"}]
  mast: {parts: {vhf: {is: radio, delay: 1 s, range: 5 km, relay: true, antenna: 120 m}}}
platforms:
  - {template: post, name: west, at: [-1 km, 0 m]}
  - {template: post, at: [-2 km, 0 m]}
  - {template: post, at: [1 km, 0 m]}
  - {template: mast, at: [1 m, 0 m]}
`).Run(2)
		r.Expect("age.count", 2, 0)
		r.Expect("age.min", want[0], 0)
		r.Expect("age.max", want[1], 0)
	}
}

func TestAWireReachesSpawnedPlatformsAndNeedsNoRange(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), `
end: 1 min
messages: {call: {}}
templates:
  post:
    parts: {wire: radio}
    rules:
      - {at: 1 s, do: spawn(child)}
      - {on: wire.call, do: "wire.send(call(), to=it.sender); wire.send(call(), to=nobody)"}
      - {at: 2 s, do: wire.send(call())}
  child:
    parts: {wire: radio}
    rules: [{on: start, do: "wire.send(call(), to=parent)"}, {on: wire.call, do: count(calls)}]
platforms: [{template: post}]
`)
	if s := c.Load(); strings.Contains(strings.Join(s.Notes, "\n"), "range") || len(s.Warnings) > 0 {
		t.Errorf("notes %q, warnings %q", s.Notes, s.Warnings)
	}
	c.Run(2).Expect("calls", 2, 0)
}

func TestMistakesWithRadiosAreReportedOnce(t *testing.T) {
	for _, c := range [][]string{
		{"{is: radio, network: red}", "s.yaml:7:29: templates.unit.rules[0].do: no radio on the network red receives the message call"},
		{"{is: radio, delay: exponential(1 s)}", "max(10 ms, exponential(1 s))"},
		{"{is: radio, delay: 0 s}", "the minimum delay must be above 0"},
		{"{is: radio, delay: 1 s + exponential(1 s), relay: true}", "the maximum value must be known"},
		{"{is: radio, range: exponential(1 km)}", "the maximum value must be known"},
		{"{is: radio, loss: it.distance / 1 km}", "does not know the distance"},
		{"{is: radio, network: fuel}", "the variable fuel is a mass", "no radio on the network fuel"},
		{"{is: radio, range: 5 kg, loss: 2, hops: 0}", "range", "loss", "hops"},
	} {
		platformtest.New(t, platforms.Model(), `
end: 1 min
messages: {call: {}}
templates:
  unit:
    parts: {vhf: `+c[0]+`}
    rules: [{on: start, do: vhf.send(call())}]
    vars: {fuel: 1 kg}
  car: {extends: unit}
  van: {extends: unit}
  base: {parts: {vhf: radio}, rules: [{on: vhf.call, do: count(calls)}]}
platforms: [{template: car}, {template: van}, {template: base}]
`).Refused(c[1:]...)
	}
}

func TestALonelyRadioAndUnusedHopsAreWarnedOf(t *testing.T) {
	s := platformtest.New(t, platforms.Model(), `
end: 1 min
templates: {van: {parts: {vhf: {is: radio, network: red, hops: 2}}}, car: {parts: {vhf: {is: radio, network: rde}}}}
platforms: [{template: van, count: 2}, {template: car}]
`).Load()
	if len(s.Warnings) != 2 || !strings.Contains(s.Warnings[0], "hops: not used") || !strings.Contains(s.Warnings[1], "no other platform is on the network rde") {
		t.Errorf("warnings: %q", s.Warnings)
	}
}
