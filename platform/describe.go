package platform

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const (
	isDoc      = "the kind of part or service"
	enabledDoc = "false if the part starts switched off"
	// anyMessage stands for the types of messages, and ownUnit for the unit that the user chooses.
	anyMessage = "MESSAGE"
	ownUnit    = "UNIT"
)

// Manual describes the parts, the services and the rest of what a scenario can use.
func (p *params) Manual() (topics []manual.Topic) {
	blank := DefinePart(About{Name: "blank"}, func(*Slot, *struct{}) {})
	standard := tryOut([]Part{blank}, blank, blank.Name)
	for _, part := range p.catalogue {
		topics = append(topics, p.describe(part, len(standard.compiler.common.signals)))
	}
	slices.SortStableFunc(topics, func(a, b manual.Topic) int { return strings.Compare(a.Kind, b.Kind) })
	return append(topics, otherTopics(standard)...)
}

// tryOut installs a part, written as text, in a scenario that has nothing else. It returns nil if
// the text is not that of the part. Other problems do not matter: a part declares its names anyway.
func tryOut(catalogue []Part, part Part, text string) *Slot {
	var slot *Slot
	install := part.install
	part.install = func(s *Slot, settings any) {
		slot = s
		install(s, settings)
	}
	section := "templates:\n  sample:\n    parts:"
	if part.service {
		section = "services:"
	}
	const indent = "\n        "
	text = fmt.Sprintf("model: platforms\nend: 1 h\nmessages: {%s: {}}\n%s\n      sample:%s%s\n",
		anyMessage, section, indent, strings.ReplaceAll(text, "\n", indent))
	model := NewModel(sim.Model{Name: "platforms"}, append(slices.Clone(catalogue), part)...)
	_, _ = scenario.LoadText("sample.yaml", []byte(text), scenario.Options{Models: []sim.Model{model}})
	return slot
}

// describe installs a part with the settings of its example and without any. What differs depends
// on the settings. The first common signals are those of every scenario.
func (p *params) describe(part Part, common int) manual.Topic {
	t := manual.Topic{Name: part.Name, Kind: manual.Part, Role: part.Role, Summary: part.Summary,
		Doc:     part.Doc,
		Version: part.Version, Author: part.Author, Example: part.Example}
	if part.service {
		t.Kind = manual.Service
	}
	plain := tryOut(p.catalogue, part, fmt.Sprintf("%q", part.Name))
	s := tryOut(p.catalogue, part, part.Example)
	if s == nil || s.broken {
		s = plain
	}
	t.Incomplete = s == nil || s.broken
	for _, f := range settingFields(part.settings) {
		e := describeSetting(f)
		if value, ok := reflect.New(f.Type).Interface().(formula); ok && !t.Incomplete {
			if _, it := value.parts(); it != nil {
				e.Fields = describeFields(s.layoutOf(it))
			}
		}
		t.Settings = append(t.Settings, e)
	}
	if i := slices.IndexFunc(t.Settings, func(e manual.Entry) bool { return e.Unit == ownUnit }); i >= 0 {
		t.Doc = strings.TrimSpace(fmt.Sprintf("%s %s is the unit in which %s is given.", t.Doc,
			ownUnit, t.Settings[i].Name))
	}
	if s == nil {
		return t
	}
	s.describeNames(&t, false)
	t.CommonEvents = describeSignals(s.compiler.common.signals[common:], false)
	if plain != nil && !plain.broken {
		var without manual.Topic
		plain.describeNames(&without, false)
		generalize(t.Attributes, without.Attributes)
		generalize(t.Functions, without.Functions)
		generalize(t.Commands, without.Commands)
		generalize(t.Events, without.Events)
	}
	return t
}

// generalize marks what entries owe to the example, given the same entries without settings.
func generalize(entries, without []manual.Entry) {
	for i := range entries {
		e := &entries[i]
		k := slices.IndexFunc(without, func(o manual.Entry) bool { return o.Name == e.Name })
		if k < 0 {
			e.Note = strings.TrimPrefix(e.Note+"; only with settings like those of the example", "; ")
			continue
		}
		if e.Unit != without[k].Unit {
			e.Type, e.Unit = "number", ownUnitTimes(without[k].Unit)
		}
		if e.Allowed != without[k].Allowed {
			e.Allowed = "in the example, " + e.Allowed
		}
		generalize(e.Arguments, without[k].Arguments)
		generalize(e.Fields, without[k].Fields)
	}
}

func ownUnitTimes(unit string) string {
	if rest := strings.TrimPrefix(unit, "1"); rest == "" || rest[0] == '/' {
		return ownUnit + rest
	}
	return ownUnit + " " + unit
}

// describeNames adds the members and signals that every part has, or else the others.
func (s *Slot) describeNames(t *manual.Topic, standard bool) {
	for _, m := range s.members {
		switch {
		case m.standard != standard:
		case m.args == nil:
			t.Attributes = append(t.Attributes, m.describe())
		case m.result.Kind == script.Action:
			t.Commands = append(t.Commands, m.describe())
		default:
			t.Functions = append(t.Functions, m.describe())
		}
	}
	t.Events = describeSignals(s.signals, standard)
}

func otherTopics(standard *Slot) []manual.Topic {
	topic := func(name, summary, doc string) manual.Topic {
		return manual.Topic{Name: name, Kind: manual.Other, Summary: summary, Doc: doc}
	}
	keys := func(name, summary string, keys []key) manual.Topic {
		t := topic(name, summary, "")
		for _, k := range keys {
			t.Keys = append(t.Keys, manual.Entry{Name: k.name, Doc: k.doc})
		}
		return t
	}
	builtins := func(name, summary, doc string, list []script.Builtin) manual.Topic {
		t := topic(name, summary, doc)
		for _, b := range list {
			t.Functions = append(t.Functions,
				manual.Entry{Name: b.Name, Call: b.Name + "(" + b.Args + ")", Doc: b.Doc})
		}
		return t
	}
	part := topic("every-part", "the settings, attributes, commands and events that every part has",
		"Rules prefix these names with the name of the part, as in tank.level, tank.fill() and \"on: tank.empty\". "+
			"Any setting may be params.NAME. A setting that may vary can also be a distribution, or use the time and the "+
			"platform's variables, and its description states when it is read. All others are fixed before the run.")
	part.Settings = []manual.Entry{{Name: "is", Type: "name", Required: true, Doc: isDoc},
		{Name: "enabled", Type: "true or false", Default: "true", Doc: enabledDoc}}
	standard.describeNames(&part, true)
	platform := topic("every-platform", "the attributes, functions and events that every platform has",
		"A position has x, y and z, or on the earth lat, lon and alt. The value nobody means no platform.")
	standard.compiler.describePlatform(&platform)
	return []manual.Topic{
		keys("sections", "the top-level keys of a scenario, in addition to those common to all models", sectionKeys()),
		keys("templates", "the keys of a template", templateKeys()),
		keys("rules", "the keys of a rule", ruleKeys()),
		keys("lists", "the keys of a variable that is a list; its methods are append, pop, remove, index and clear",
			listKeys()),
		keys("tables", "the keys of a table", lookupKeys()),
		keys("platforms", "the keys of an entry in the platforms section", entryKeys()),
		part, platform,
		builtins("mathematics", "the mathematical functions of scripts",
			"The constants are pi, inf, true and false.", script.Mathematics()),
		builtins("distributions", "the functions that draw random values",
			"Each platform has its own random stream.", script.Distributions()),
	}
}

func (c *compiler) describePlatform(t *manual.Topic) {
	for _, a := range slices.Concat(ownAttributes(), clockAttributes(), boardingAttributes()) {
		t.Attributes = append(t.Attributes, describeValue(a.name, a.doc, a.compile(c).Type))
	}
	t.Attributes = append(t.Attributes, manual.Entry{Name: "PLATFORM", Type: platformName,
		Doc:    "any platform that a name, variable or field refers to",
		Fields: describeFields(c.common.layoutOf(contactType()))})
	for _, f := range functions() {
		t.Functions = append(t.Functions,
			manual.Entry{Name: f.name, Call: f.name + "(" + f.args + ")", Doc: f.doc})
	}
	c.needBoarding()
	c.reportSignal() // only a scenario with recorded tracks has declared it
	t.Events = describeSignals(c.common.signals, false)
}
