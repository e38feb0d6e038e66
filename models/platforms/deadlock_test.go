package platforms_test

import (
	"fmt"
	"testing"
)

func TestARunNamesPlatformsThatHoldWhatTheOtherNeeds(t *testing.T) {
	const named = "deadlock from 2h to the end: ben has waited since 2h for yard.cranes, which " +
		"loader 2 holds; loader 2 has waited since 1h for yard.bays, which ben holds"
	for _, c := range []struct {
		cranes              int
		first, second, want string
	}{
		{1, "", "", named},
		{2, "", "amount=2", named},
		{2, "", "", ""},
		{1, "hold=2 d", "", ""},
		{1, "", "patience=2 d", ""},
	} {
		t.Run(fmt.Sprint(c.cranes, c.first, c.second), func(t *testing.T) {
			r := caseOf(t, `
end: 1 d
lookahead: 0
templates:
  yard: {parts: {cranes: {is: resource, capacity: %d}, bays: resource}}
  truck: {parts: {crane: {is: ticket, for: cranes}, bay: {is: ticket, for: bays}}}
  loader: {extends: truck, rules: [{on: start, do: crane.request()}, {at: 1 h, do: bay.request()}]}
  unloader: {extends: truck, rules: [{on: start, do: bay.request(%s)}, {at: 2 h, do: crane.request(%s)}]}
platforms: [{template: yard}, {template: loader}, {template: unloader, name: ben}]
`, c.cranes, c.first, c.second).Run()
			expectWarningOn(t, r.Final.Warnings(), "deadlock", c.want)
		})
	}
}

func TestARunNamesALoopOfFullBuffers(t *testing.T) {
	for pallets, want := range map[int]string{
		3: "",
		4: "for room in station.stock of mill, which mill empties",
	} {
		r := caseOf(t, `
end: 1 d
lookahead: 0
templates:
  feeder:
    parts: {hand: {is: porter, for: stock}}
    rules: [{on: start, do: hand.put(at=saw)}]
  station:
    parts: {stock: {is: buffer, capacity: 1}, hand: {is: porter, for: stock}}
    rules:
      - {on: [start, hand.delivered], do: hand.get()}
      - {on: hand.got, after: exponential(1 h), do: hand.put(at=mill if self == saw else saw)}
platforms: [{template: station, name: saw}, {template: station, name: mill}, {template: feeder, count: %d}]
`, pallets).Run()
		expectWarningOn(t, r.Final.Warnings(), "deadlock", want)
	}
}

func TestARunNamesARepairThatWaitsForTheUserOfTheMachine(t *testing.T) {
	for _, c := range []struct {
		hands      int
		wear, want string
	}{
		{1, "after: 1 h", "which is broken until mill mends it"},
		{1, "after: 3 h", "which is broken until mill mends it"},
		{1, "after: 3 h, repair: 2 d", ""},
		{2, "after: 3 h", ""},
	} {
		r := caseOf(t, `
end: 1 d
lookahead: 0
templates:
  crew: {parts: {hands: {is: resource, capacity: %d}}}
  station:
    parts:
      machine: {is: resource, on_failure: resume}
      wear: {is: failure, parts: [machine], %s}
      fitter: {is: ticket, for: hands}
      own: {is: ticket, for: machine}
    rules:
      - {on: wear.down, do: "fitter.request(hold=2 d); own.request(hold=1 h)"}
      - {on: fitter.released, do: wear.mend()}
  job:
    parts: {hand: {is: ticket, for: hands}, work: {is: ticket, for: machine}}
    rules: [{on: start, do: hand.request()}, {at: 2 h, do: work.request(hold=2 h)}]
platforms: [{template: crew}, {template: station, name: mill}, {template: job}]
`, c.hands, c.wear).Run()
		expectWarningOn(t, r.Final.Warnings(), "deadlock", c.want)
	}
}
