package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func onePlatform(t *testing.T, end, template string) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), "end: "+end+`
space: {kind: plane, max: [100 km, 100 km]}
platforms: [{template: a, at: [1 km, 1 km]}]
templates:
  a: `+template)
}

func TestEventsThatHardlyAdvanceTheTimeFailTheRunAndNameTheirCause(t *testing.T) {
	const tank = "tank: {is: store, capacity: 1 kWh, level: 0.6 kWh, drain: 1 kW}"
	for _, c := range []struct{ name, template, want string }{
		{"setting", `{parts: {
      move: {is: mover, speed: 2 km/h if battery.share < 0.2 else 10 km/h, consumption: 100 Wh/km},
      battery: {is: store, capacity: 1 kWh, drain: -500 W}}, rules: [{on: start, do: move.head(90 deg)}]}`,
			"parts.move.speed keeps turning"},
		{"rules with unequal rates", `{parts: {` + tank + `}, rules: [{every: 1 min, do: pass},
      {when: tank.share < 0.5, do: tank.set_drain(-0.01 W)}, {when: tank.share >= 0.5, do: tank.set_drain(1 kW)}]}`,
			"rules[2]"},
		{"process", `{parts: {` + tank + `}, process: "while true:\n wait(tank.share < 0.5); tank.set_drain(-1 kW)\n` +
			` wait(tank.share > 0.5); tank.set_drain(1 kW)"}`, "process keeps turning"},
		{"ever smaller refills", `{vars: {gift: 1 Wh}, parts: {` + tank + `},
      rules: [{on: tank.empty, do: "gift = max(gift / 2, 1e-5 J); tank.add(gift)"}]}`, "a.tank keeps having events"},
		{"border", `{parts: {move: {is: mover, speed: 1 m/s}}, rules: [
      {when: "distance(point(0 m, 1 km)) < 2 km", do: move.head(90 deg)},
      {when: "distance(point(0 m, 1 km)) >= 2 km", do: move.head(270 deg)}]}`, "keeps turning"},
		{"shrinking legs", `{vars: {leg: 10 m}, parts: {move: {is: mover, speed: 1 m/s}}, rules: [{on: [start, move.arrived],
      do: "leg /= 2; move.go(ahead(position, 0 deg, leg + 0.005 mm))"}]}`, "a.move keeps having events"},
		{"shrinking period", `{vars: {gap: 1 s}, rules: [{every: gap, do: "gap = max(gap / 2, 1 ns)"}]}`, "keep coming 1ns apart"},
		{"shrinking wait", `{process: "gap = 1 s\nwhile true:\n wait(gap + 1 ns); gap /= 2"}`, "keep coming 1ns apart"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := onePlatform(t, "10 h", c.template)
			_, err := run.Try(node.Options{Regions: 1})
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("expected an error with %q, got %v", c.want, err)
			}
			if _, other := run.Try(node.Options{Regions: 3, Workers: 1}); other == nil || other.Error() != err.Error() {
				t.Errorf("one region gives %v, and three give %v", err, other)
			}
		})
	}
}

func TestARunThatResumesInTheMidstOfHasteFailsAtTheSameEvent(t *testing.T) {
	run := onePlatform(t, "10 h", `{parts: {tank: {is: store, capacity: 10 L, drain: 1 L/s}}, rules: [
      {when: tank.level < 5 L, do: tank.set_drain(-1 L/s)}, {when: tank.level > 5 L, do: tank.set_drain(1 L/s)}]}`)
	_, want := run.Try(node.Options{})
	image := watchedUntil(t, run.Load().Program, sim.Time(5*sim.Second+2*sim.Microsecond))
	if _, got := run.Try(node.Options{Restore: image.Restore()}); got == nil || want == nil || got.Error() != want.Error() {
		t.Errorf("the whole run gives %v, and the resumed one %v", want, got)
	}
}

func TestFastModelsAreNotTakenForEndless(t *testing.T) {
	const tank = "parts: {tank: {is: store, capacity: 1 J, level: 0 J}}"
	for _, c := range []struct{ name, end, template string }{
		{"nanoseconds", "300 us", `{rules: [{every: 1 ns, do: pass}]}`},
		{"burst", "1 d", `{rules: [{rate: 1e7/s, do: pass}, {every: 1 us, do: pass}, {at: 30 ms, do: remove()}]}`},
		{"crossings after each pulse", "1 d", `{` + tank + `, rules: [{at: 30 ms, do: remove()},
      {every: 1 us, do: "tank.take(1 J); tank.set_drain(-3 MW)"}, {when: tank.level > 0, do: pass}]}`},
		{"oscillator", "3 ms", `{` + tank + `, rules: [
      {when: tank.share < 0.1, do: tank.set_drain(-10 MW)}, {when: tank.share > 0.9, do: tank.set_drain(10 MW)}]}`},
	} {
		t.Run(c.name, func(t *testing.T) { onePlatform(t, c.end, c.template).Run() })
	}
}
