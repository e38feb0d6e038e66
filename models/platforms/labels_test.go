package platforms_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestPartsOnManyPlatformsHaveTotalsInPlaceOfLabels(t *testing.T) {
	const north = "{template: station, name: north}"
	for _, c := range []struct {
		platforms, results string
		stations           float64
		labels             []string
	}{
		{"{template: station, count: 1001}", "", 1001, nil},
		{"{template: source}", "", 1001, nil},
		{north + ", {template: source}", "", 1002, []string{"(others)", "north"}},
		{north + ", {template: station, count: 1000}", "own: station.plugs.busy.of(north).mean",
			1001, []string{"(others)", "north"}},
		{north + ", {template: station, name: south}", "", 2, []string{"north", "south"}},
	} {
		source := "{}"
		if strings.Contains(c.platforms, "source") {
			source = `{rules: [{on: start, do: "for i in range(1001): spawn(station)"}]}`
		}
		r := caseOf(t, `
end: 2 h
lookahead: 0
messages: {job: {}}
templates:
  source: %[1]s
  station:
    parts:
      plugs: {is: resource, preemption: resume}
      car: {is: ticket, for: plugs}
      stock: {is: buffer, level: 2}
      desk: {is: dispatcher, task: job}
      crew: {is: responder, task: job}
    rules: [{on: start, do: "car.request(hold=1 h); crew.join(self); desk.add(job())"}]
platforms: [%[2]s]
results: {%[3]s}
`, source, c.platforms, c.results).Run()
		r.Expect("station.plugs.busy.mean", c.stations/2, 1e-9)
		r.Expect("station.plugs.wait.count", c.stations, 0)
		r.Expect("station.stock.level.last", 2*c.stations, 0)
		r.Expect("station.desk.busy.last", c.stations, 0)
		busy := r.Results["station"].(map[string]any)["plugs"].(map[string]any)["busy"].(map[string]any)
		if got := slices.Sorted(maps.Keys(busy["of"].(map[string]any))); !slices.Equal(got, c.labels) {
			t.Errorf("%s: got the labels %q, want %q", c.platforms, got, c.labels)
		}
		if c.labels != nil {
			r.Expect("station.plugs.busy.of.north.mean", 0.5, 0)
		}
		expectWarningOn(t, r.Final.Warnings(), "station.plugs", "")
	}
}

func TestAFewSpawnedPlatformsCanKeepTheirLabels(t *testing.T) {
	c := caseOf(t, `
end: 2 h
lookahead: 0
templates:
  source: {rules: [{on: start, do: "for i in range(3): spawn(station)"}]}
  station:
    parts: {plugs: {is: resource, share_labels: false}, car: {is: ticket, for: plugs}}
    rules: [{on: start, do: car.request(hold=1 h)}]
platforms: [{template: source}]
`)
	busy := c.Run().Results["station"].(map[string]any)["plugs"].(map[string]any)["busy"].(map[string]any)
	if labels := busy["of"].(map[string]any); len(labels) != 3 {
		t.Errorf("got the labels %v, want three", labels)
	}
}
