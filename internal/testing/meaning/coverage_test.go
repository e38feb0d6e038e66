package meaning

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/models/platforms"
)

// exemption gives the reason why no world draws some names. A name of a topic stands for all its
// entries.
type exemption struct{ reason, names string }

func exemptions() []exemption {
	return []exemption{
		{"only inputs from outside make it act, and its own test replays those", "agent combat reckoner traffic"},
		{"it runs entities of its own, which are compared with SUMO and have their own relations", "roads"},
		{"it writes a table, and no script can read it", "interactions"},
		{"it only draws whether an effect succeeds, as the effector's probability does", "outcomes effector.outcome"},
		{
			"it only decides whether a scan detects or a message arrives, which is compared with brute force",
			"jammer sensor.law sensor.sweep_width sensor.sweep_speed sensor.power sensor.gain sensor.frequency " +
				"sensor.bandwidth sensor.noise_figure sensor.temperature sensor.losses sensor.threshold " +
				"sensor.sensitivity sensor.beamwidth sensor.sidelobes sensor.pulse_width sensor.pulses " +
				"sensor.swerling sensor.pfa sensor.passive sensor.min_frequency sensor.max_frequency " +
				"radio.horizon radio.antenna radio.terrain radio.relay radio.hops radio.power radio.gain " +
				"radio.frequency radio.bandwidth radio.noise_figure radio.temperature radio.losses " +
				"radio.threshold radio.sensitivity radio.beamwidth radio.sidelobes grid.refraction",
		},
		{
			"it chooses among several parts or services, of which a world has one",
			"driver.terrain drifter.weather tracker.radios heartbeat.radio monitor.radio",
		},
		{"it chooses the ways of a map, and the worlds have tables of links", "driver.for"},
		{"it acts only in a paced run", "sensor.stretch"},
		{"it only labels statistics", "resource.share_labels dispatcher.share_labels buffer.share_labels"},
		{"it ends the run or writes what no script can read", "every-platform.stop every-platform.gauge every-platform.print"},
	}
}

// A new setting, attribute, function or command must be drawn by a kit, or be exempt.
func TestKitsCoverTheRegistry(t *testing.T) {
	topics := registryOf(platforms.Model())
	drawn := map[string]bool{}
	for seed := range uint64(1000) {
		w, err := drawWorld(seed)
		if err != nil {
			t.Fatal(err)
		}
		w.noteNames(topics, drawn)
	}
	exempt := map[string]bool{}
	for _, e := range exemptions() {
		for name := range strings.FieldsSeq(e.names) {
			exempt[name] = true
		}
	}
	known := map[string]bool{}
	for _, topic := range manual.Of(platforms.Model()) {
		known[topic.Name] = true
		for _, name := range namesToDraw(topic) {
			known[name] = true
			isExempt := exempt[name] || exempt[topic.Name]
			if drawn[name] == isExempt {
				t.Errorf("%s: drawn is %v, and so is exempt; add it to testdata/kits.txt or to exemptions, "+
					"but not to both", name, isExempt)
			}
		}
	}
	for name := range exempt {
		if !known[name] {
			t.Errorf("%s is exempt, but not in the registry", name)
		}
	}
}

// namesToDraw returns the entries of a topic as TOPIC.NAME, and the fields of its values as
// TOPIC.NAME.FIELD.
func namesToDraw(topic manual.Topic) (names []string) {
	if topic.Name == "distributions" {
		return nil // No condition may draw.
	}
	for _, e := range slices.Concat(topic.Settings, topic.Commands) {
		names = append(names, topic.Name+"."+e.Name)
	}
	for _, e := range slices.Concat(topic.Attributes, topic.Functions) {
		if e.Fields == nil {
			names = append(names, topic.Name+"."+e.Name)
		}
		for _, field := range e.Fields {
			names = append(names, topic.Name+"."+e.Name+"."+field.Name)
		}
	}
	return names
}

var call = regexp.MustCompile(`(?:(\w+)\.)?(\w+)\(`)

// noteNames adds the names that a world uses, or that its conditions can draw.
func (w *world) noteNames(topics registry, drawn map[string]bool) {
	kinds := map[string]string{}
	groups := []tree{branch(w.scenario, "services")}
	for name := range branch(w.scenario, "templates") {
		groups = append(groups, branch(w.scenario, "templates", name, "parts"))
	}
	for _, parts := range groups {
		for name := range parts {
			kind, isNew := branch(parts, name)["is"].(string)
			if !isNew { // it changes an inherited part
				continue
			}
			if kinds[name] == "" || branch(w.scenario, "templates", "subject", "parts", name)["is"] == kind {
				kinds[name] = kind
			}
			for setting := range branch(parts, name) {
				drawn[kind+"."+setting] = true
				drawn["every-part."+setting] = true
			}
		}
	}
	owners := w.valuesByOwner(topics)
	text := w.files(w.answers(topics), writing{})["s.yaml"]
	for range 20 {
		text += " " + w.drawValue(owners).text
	}
	for _, v := range slices.Concat(owners...) {
		drawn[v.member] = true
		text += " " + v.text
	}
	for _, match := range call.FindAllStringSubmatch(strings.ReplaceAll(text, `\n`, " "), -1) {
		if match[1] == "" {
			drawn["every-platform."+match[2]] = true
			drawn["mathematics."+match[2]] = true
		} else {
			drawn[kinds[match[1]]+"."+match[2]] = true
			drawn["every-part."+match[2]] = true
		}
	}
}
