package view

import (
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func harbour(t *testing.T) *bench {
	path := filepath.Join(t.TempDir(), "harbour.yaml")
	must(0, os.WriteFile(path, []byte(`
model: platforms
start: 2025-03-03 22:30+05:30
end: 4 h
sides: {ours: {}, red: {}}
groups: [fleet, reserve]
messages: {hail: {word: text, of: side, sort: template, in_: group, who: platform, fuel: mass}, hail2: {at: position}}
templates:
  boat:
    side: ours
    group: [fleet, reserve]
    status: adrift
    vars: {fuel: 4 kg, note: calm, foe: red, friend: nobody}
    parts:
      vhf: {is: radio, range: 1 km, delay: 1 s}
      eye: {is: sensor, range: 1 km, every: 1 h}
      chart: {is: tracker, reports: [hail2], timeout: 2 h}
      pulse: {is: heartbeat, every: 1 h}
      watch: {is: monitor}
      mode: {is: machine, states: [wait, work]}
    rules:
      - at: 1 min
        if: name == "Seahorse"
        do: |
          vhf.send(hail("all well", side, dinghy, reserve, self, fuel))
          vhf.send(hail2(position))
          spawn(dinghy, note="new")
          mode.go(work)
          status = "a <= b"
          fuel = 6 kg
      - {on: vhf.hail, after: 1 min, do: "note = it.word; friend = it.who"}
      - {on: eye.found, record: finds, columns: {target: it.id}}
  dinghy: {vars: {note: none yet}, status: 007}
platforms:
  - {template: boat, name: Seahorse}
  - {template: boat, name: Tern, side: red, at: [9 m, 0 m], status: O'Hara}
  - {template: dinghy}
`), 0o600))(t)
	return watch(t, example(path, scenario.Options{}), 2)
}

func TestConditionsTakeTexts(t *testing.T) {
	b := harbour(t)
	b.goTo(seconds(200))
	for condition, want := range map[string]int{
		"name = Seahorse": 1, "NAME = seahorse": 1, "name != Tern": 3, `name = ""`: 2, "boat.name != Tern": 1, "status = adrift": 0,
		`status = "a <= b"`: 1, "status = O'Hara": 1, `status == 'O'Hara'`: 1, "status = 007": 2, "note = none yet": 1, "note = all well": 1,
		"mode.state = work": 1, "foe = red": 2, "boat.foe = 2.0": 2, "side = ours": 2, "fuel < 5 kg": 1, "fuel > 5000 g": 1,
		"chart.nearest.template = boat": 0,
	} {
		if f := frameOf(b, "where="+url.QueryEscape(condition)); f.Count != want {
			t.Errorf("%s: %d dots, want %d", condition, f.Count, want)
		}
	}
	b.refuses(FrameCall, "where=status=sunk", `no text "sunk"; it has 007, `)
	b.refuses(FrameCall, "where=fuel>5ft", "is a length, not a mass")
	if got := slices.Sorted(maps.Values(frameOf(b, "colour=status").Texts)); fmt.Sprint(got) != "[007 O'Hara a <= b]" {
		t.Errorf("the colours are %q, want 007, O'Hara and a <= b", got)
	}
	b.goTo(0)
	b.give(Command{Action: "break", Breakpoint: &Breakpoint{When: "note = all well"}})
	if s := b.do(Command{Action: "continue"}); s.Hit == 0 || s.Now.Seconds != 121 {
		t.Errorf("got the state %+v, want a hit at 121 s", s)
	}
}

func TestEveryAttributeThatIsOfferedIsAccepted(t *testing.T) {
	for _, name := range []string{"city", "dispatch", "emergency", "exercise", "grid-chain", "harbour", "lanchester", "pursuit", "radar", "rescue", "survey"} {
		if !tier.IsFull() && name != "radar" {
			continue
		}
		d := must(describe(&Source{Setup: example(name, scenario.Options{})}))(t)
		for _, k := range d.about.Kinds {
			for i, attribute := range slices.Concat(k.Attributes, k.Texts) {
				condition := attribute + " = 0"
				if i >= len(k.Attributes) {
					condition = attribute + ` = ""`
				}
				_, err := d.condition(condition, sim.AnyKind, attribute != "region")
				if _, ofFilter := d.filter([]string{condition}); err != nil || ofFilter != nil {
					t.Errorf("%s: %s of %s: %.200v, %.200v, want no errors",
						name, attribute, k.Name, err, ofFilter)
				}
			}
		}
	}
	d := must(describe(&Source{Setup: example("radar", scenario.Options{})}))(t)
	if _, err := d.filter([]string{"radar.nearest.name = x"}); err == nil ||
		!strings.Contains(err.Error(), "only if a script") {
		t.Errorf("what no script uses: %v, want 'only if a script'", err)
	}
}

func TestNamesAreNeverNumbers(t *testing.T) {
	b := harbour(t)
	b.goTo(seconds(100))
	answer := func(name, query string) string {
		return string(must(b.Serve(t.Context(), Call{Name: name, Query: query}))(t))
	}
	all := answer("entity", "id=2")
	b.goTo(seconds(7300))
	b.await(func(*State) bool { return ask[Marks](b, "marks", "").Tables[0].Count >= 6 }) // rows arrive late
	all += answer("trace", "id=1&from=0s") + answer("trace", "id=2&from=0s") +
		answer("events", "from=0s") + answer("marks", "")
	// The handle of a text is a hash of 32 bits. IDs have 19 digits.
	if hash := regexp.MustCompile(`"value":"\d{7,10}"|:\d{7,10}[ }]|Words`).FindString(all); hash != "" {
		t.Errorf("got the raw value %s in %s, want only names", hash, all)
	}
	for _, want := range []string{
		`{"name":"Name","value":"Tern"},{"name":"Status","value":"O'Hara"},{"name":"Groups","value":"fleet, reserve"},{"name":"Side","value":"red"}`,
		`{"name":"Message.Type","value":"hail"}`, `{"name":"Message.word","value":"all well"},{"name":"Message.of","value":"ours"}`,
		`{"name":"it.sort","value":"dinghy"},{"name":"it.in_","value":"reserve"},{"name":"it.who","value":"1","entity":true,"label":"Seahorse"}`,
		`{"name":"note","value":"new"}`, `{"name":"target","value":"2","entity":true,"label":"Tern"}`, "Name:Seahorse Status:adrift",
	} {
		if !strings.Contains(all, want) {
			t.Errorf("no answer has %s", want)
		}
	}
	if !regexp.MustCompile(`"target","value":"\d{19}","entity":true,"label":"[a-z]\w{9}"`).MatchString(answer("marks", "")) {
		t.Errorf("the spawned platform has no name in %s", answer("marks", ""))
	}
}

func TestATrackersTracksHaveTheColourOfTheSideThatItKnows(t *testing.T) {
	b := harbour(t)
	b.goTo(seconds(7300))
	var colours []string
	for _, e := range frameOf(b, "figures=1").Figures.Entities {
		for _, f := range e.Figures {
			if f.Layer == "tracks" && e.ID == 1 {
				colours = append(colours, f.Colour)
			}
		}
	}
	if got := strings.Join(colours, " "); got != "red grey blue" {
		t.Errorf("Tern, the dinghy without a side and the spawned one are %s, want red grey blue", got)
	}
}

func TestTimesMayBeDatesOrTimesOfDay(t *testing.T) {
	b := harbour(t)
	for to, want := range map[string]sim.Time{
		"2025-03-04 00:00": seconds(5400), " 2025-03-03T17:00:01Z ": seconds(1), "2025-03-04 1:00 am": seconds(9000), "23:00": seconds(1800),
	} {
		if got := must(must(b.program())(t).timeOf(to))(t); got != want {
			t.Errorf("%s is %v, want %v", to, got, want)
		}
	}
	if start := ask[About](b, "about", "").Start; start != "2025-03-03T22:30:00+05:30" {
		t.Errorf("it starts at %s, want 2025-03-03T22:30:00+05:30", start)
	}
	for _, to := range []string{"2025-03-03 22:29", "2025-03-04 02:31", "9999-01-01", "0001-01-01"} {
		b.refuses("marks", "to="+url.QueryEscape(to), "lasts 4h and starts at 2025-03-03T22:30")
	}
	watch(t, flight(), 1).refuses("marks", "to=0001-01-01", "starts at no particular date")
}
