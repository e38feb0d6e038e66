package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// pigeon is a user's radio, which flies to the first platform in 10 ms.
func pigeon() platform.Part {
	return platform.DefinePart(platform.About{Name: "pigeon", Role: platform.RadioRole}, func(s *platform.Slot, _ *struct{}) {
		first := platform.Shared[*loft](s)
		l := &loft{inbox: s.Inbox(), home: first}
		if *first == nil {
			*first = l
		}
		l.land = platform.DefineEvent(s, "land", sim.Interaction, l.inbox.Deliver)
		s.Delays(10 * sim.Millisecond)
		s.Provide(l)
	})
}

type loft struct {
	inbox *platform.Inbox
	land  sim.Event[platform.Message]
	home  **loft
}

func (l *loft) Inbox() *platform.Inbox { return l.inbox }
func (l *loft) Send(p *platform.Platform, m platform.Message) {
	(*l.home).land.Send(p.Context(), 1, 10*sim.Millisecond, m)
}

func TestAMonitorLosesAndRegainsAPlatformThroughAnyRadio(t *testing.T) {
	for _, link := range []string{"{is: radio, delay: 10 ms}", "{is: radio, delay: 10 ms, range: 5 km}", "pigeon"} {
		r := platformtest.New(t, platforms.Model(pigeon()), `
end: 1 min
messages: {heartbeat: {}}
templates:
  base:
    parts: {link: `+link+`, watch: {is: monitor, missed: 3}}
    rules:
      - {on: watch.found, do: count(found)}
      - {on: watch.lost, if: it.id == weak and it.name == "weak", do: "observe(lost, now); observe(heard, it.heard); observe(x, it.position.x)"}
      - {on: watch.lost, do: count(losses)}
      - {on: watch.back, do: "observe(back, now)"}
      - {when: watch.missing == 1 and watch.alive == 1 and watch.hears(strong) and not watch.hears(weak), do: count(agreed)}
  agent:
    parts: {beat: {is: heartbeat, every: 1 s}, link: `+link+`}
    rules:
      - {at: 5500 ms, if: self == weak, do: beat.fail()}
      - {at: 20500 ms, do: beat.switch_off(); beat.repair()}
      - {at: 22500 ms, do: beat.switch_on()}
      - {at: 40500 ms, if: self == weak, do: remove()}
platforms: [{template: base}, {template: agent, name: weak, at: [3 km, 0 m]}, {template: agent, name: strong}]
`).Run(3)
		// The strong one misses two beats, and its third arrives just in time.
		for name, want := range map[string]float64{"found": 2, "losses": 2, "lost.min": 8.01, "heard.min": 5.01, "x.min": 3000,
			"back.sum": 23.01, "lost.max": 43.01, "agreed": 2} {
			r.Expect(name, want, 1e-12)
		}
	}
}

func TestAMonitorThatWasOffCountsAnew(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), `
end: 1 min
templates:
  base:
    parts: {link: radio, watch: {is: monitor, missed: 2, grace: 300 ms}}
    rules: [{at: 5 s, do: watch.switch_off()}, {at: 30 s, do: watch.switch_on()}, {on: watch.lost, do: "observe(lost, now)"}]
  agent:
    parts: {link: radio, beat: {is: heartbeat, every: 2 s, first: 1 s}}
    rules: [{at: 10 s, if: self == weak, do: link.fail()}]
platforms: [{template: base}, {template: agent, name: weak}, {template: agent}]
`).Run(2)
	r.Expect("lost.sum", 34.3, 1e-12)
}

func TestAMonitorOfManyPlatformsKnowsEachOnce(t *testing.T) {
	for _, all := range []string{"ear.alive + ear.missing", "len(ear.platforms)"} {
		r := platformtest.New(t, platforms.Model(), `
end: 100 s
templates:
  post:
    parts: {wire: {is: radio}, ear: {is: monitor}}
    rules:
      - {on: ear.found, do: count(found)}
      - {on: ear.lost, do: "count(lost); observe(heard, 1 if ear.hears(it.id) else 0)"}
      - {at: 99 s, do: "observe(alive, ear.alive); observe(known, `+all+`)"}
  buoy: {parts: {wire: {is: radio}, beat: {is: heartbeat, every: 10 s, first: "uniform(0 s, 10 s)"}}}
  wreck: {extends: buoy, rules: [{at: 20 s, do: remove()}]}
platforms: [{template: post}, {template: wreck, count: 300}, {template: buoy, count: 700}]`).Run(3)
		for name, want := range map[string]float64{"found": 1000, "lost": 300, "heard.max": 0, "alive.max": 700, "known.max": 1000} {
			r.Expect(name, want, 0)
		}
	}
}

func TestHeartbeatsNeedARadioAndAListener(t *testing.T) {
	for _, c := range [][3]string{
		{"{beat: {is: heartbeat, every: 1 s}}", "{link: radio, watch: monitor}", "agent.beat needs a radio"},
		{"{link: radio, beat: {is: heartbeat, every: 1 s}}", "{link: radio}", "no monitor receives these heartbeats"},
		{"{link: radio}", "{link: radio, watch: monitor}", "no platform sends heartbeats"},
		{"{link: {is: radio, network: red}, beat: {is: heartbeat, every: 1 s}}", "{link: radio, watch: monitor}",
			"no radio on the network red"},
	} {
		platformtest.New(t, platforms.Model(), "end: 1 min\ntemplates: {agent: {parts: "+c[0]+"}, base: {parts: "+c[1]+"}}\n"+
			"platforms: [{template: agent}, {template: base}]").Refused(c[2])
	}
}
