package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
)

func TestTheTableOfInteractionsNamesWhoDidWhatAndChangesNothing(t *testing.T) {
	answer := func(services string) layoutAnswer {
		return answerIn(t, aboardCase(t, `%s
end: 1 min
messages: {halt: {}}
templates:
  post:
    parts:
      eye: {is: sensor, range: 100 m}
      radar: {is: sensor, range: 100 m, every: 7 s}
      vhf: {is: radio, range: 1 km, loss: 0.001}
      gun: {is: effector, effect: hit, reach: 1 km, damage: 0.25}
      dud: {is: effector, reach: 1 km, probability: 0}
    rules: [{on: eye.found, do: "vhf.send(halt()); gun.use(it); dud.use(it)"}]
  car:
    parts: {move: {is: mover, speed: 10 m/s}, phone: radio}
    rules: [{on: start, do: move.head(90 deg)}, {on: phone.halt, do: count(calls)}]
  deaf: {parts: {phone: radio}}
platforms: [{template: post, name: Gate}, {template: car, name: Red, at: [-200 m, 0 m]}, {template: deaf, at: [0 m, 500 m]}]
`, services).Load().Program, node.Options{Regions: 3})
	}
	without := answer("")
	all := answer("services: {log: interactions}")
	some := answer("services: {log: {is: interactions, kinds: [told]}}")
	if all.failure != "" || all.summary != without.summary || all.results != without.results {
		t.Errorf("with the table:\n%+v\nwithout:\n%+v\nwant equal, successful runs", all, without)
	}
	rows := []string{
		"detected,1,2,eye,\"\",100,,Gate,Gate,Red", "detected,1,2,radar,\"\",60,,Gate,Gate,Red",
		"lost,1,2,eye,\"\",,,Gate,Gate,Red", "lost,1,2,radar,\"\",,,Gate,Gate,Red",
		"affected,1,2,gun,hit,,0.25,Red,Gate,Red", "affected,1,2,dud,chance,,0,Red,Gate,Red", "told,1,2,phone,halt,,,Red,Gate,Red",
	}
	for _, row := range rows {
		if strings.Count(all.files, row) != 1 || strings.Contains(some.files, row) != strings.HasPrefix(row, "told") {
			t.Fatalf("the row %s is not as expected in\n%s\nand\n%s", row, all.files, some.files)
		}
	}
}
