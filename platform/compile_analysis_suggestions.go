package platform

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// maxSuggestions limits the names that are suggested for one value.
const maxSuggestions = 300

// suggester lists the names that each value of a scenario may be.
type suggester struct {
	*compiler
	// byKind holds the names as they are written in a value.
	byKind map[analysis.Kind][]string
}

func newSuggester(c *compiler) suggester {
	byKind := map[analysis.Kind][]string{}
	add := func(kind analysis.Kind, name string) { byKind[kind] = append(byKind[kind], name) }
	for _, name := range c.names.declared {
		for _, meaning := range c.names.globals[name] {
			add(c.globalKind(name, meaning), name)
		}
	}
	byKind[analysis.TemplateKind] = c.definitions.names() // also those without platforms
	for _, e := range c.doc.Section("params").Entries() {
		add(analysis.ParamKind, "params."+e.Key)
	}
	for _, s := range c.allSlots() {
		if kind := s.symbol().Kind; !slices.Contains(byKind[kind], s.name) {
			add(kind, s.name)
		}
	}
	for _, o := range c.world.series {
		if o.function == "count" {
			add(analysis.SeriesKind, o.name)
		} else {
			add(analysis.SeriesKind, o.name+".mean")
		}
	}
	return suggester{c, byKind}
}

// allSlots returns the services and the parts of all templates.
func (c *compiler) allSlots() []*Slot {
	slots := slices.Clone(c.services.slots)
	for _, t := range c.world.templates {
		slots = append(slots, t.slots...)
	}
	return slots
}

// globalKind returns the kind of one meaning of a name that all scripts know.
func (c *compiler) globalKind(name string, meaning *script.Expr) analysis.Kind {
	_, hasBody := c.names.bodies[name]
	switch {
	case meaning.Type.Kind == script.Handle:
		return analysis.Kind(meaning.Type.Name)
	case meaning.Type.Kind == script.Position:
		return analysis.PlaceKind
	case !meaning.OK():
		return analysis.PlatformKind // whose template is unknown
	case hasBody:
		return analysis.FunctionKind
	case c.messages.named(name) != nil:
		return analysis.MessageKind
	}
	return analysis.TableKind
}

func (s suggester) suggestAll() {
	s.suggestKinds("sides.*.*", analysis.SideKind)
	s.suggestKinds("areas.*.centre", analysis.PlaceKind)
	s.suggestKinds("areas.*", analysis.PlaceKind)
	s.suggestKinds("routes.*", analysis.PlaceKind)
	s.suggestKinds("templates.*.vars.*.list", analysis.MessageKind)
	s.suggestKinds("templates.*.vars.*.message", analysis.MessageKind)
	s.suggestKinds("platforms.template", analysis.TemplateKind)
	s.suggestKinds("platforms.count", analysis.ParamKind)
	s.suggestKinds("platforms.at", analysis.PlaceKind)
	s.suggestKinds("platforms.in", analysis.AreaKind)
	s.suggestKinds("platforms.in.centre", analysis.PlaceKind)
	s.suggestKinds("results.*", analysis.SeriesKind)
	s.suggestKinds("record.track_kinds", analysis.TemplateKind)
	s.suggestKinds("apart.kinds", analysis.TemplateKind)
	s.suggestKinds("apart.entities", analysis.PlatformKind)
	s.suggest("messages.*.*", fieldTypeNames())
	s.suggestVariables()
	for _, owner := range []string{"templates.*", "platforms"} {
		s.suggestKinds(owner+".side", analysis.SideKind)
		s.suggestKinds(owner+".group", analysis.GroupKind)
		s.suggestKinds(owner+".vars.*", analysis.TemplateKind, analysis.SideKind, analysis.PlaceKind,
			analysis.AreaKind, analysis.RouteKind, analysis.PlatformKind)
	}
	for _, key := range cargoKeys() {
		ofKeys := newSuggestion("templates.*."+key, s.byKind[analysis.TemplateKind])
		ofKeys.AsKeys = true
		s.analysis.Suggestions = append(s.analysis.Suggestions, ofKeys)
	}
	s.suggestSettings("services", s.services)
	for _, d := range s.definitions.list {
		s.suggestAncestors(d)
		s.suggestSettings("templates."+d.name+".parts", s.unbuiltTemplate(d.line))
	}
	s.suggestKinds("services.*.*", analysis.ParamKind)
	s.suggestKinds("templates.*.parts.*.*", analysis.ParamKind)
}

// suggestVariables suggests, by its type, the values that an entry can give to a variable.
func (s suggester) suggestVariables() {
	kinds := map[string][]analysis.Kind{}
	for _, t := range s.world.templates {
		for _, v := range t.vars {
			kind := analysis.ParamKind
			switch {
			case v.Type.Kind == script.Position:
				kind = analysis.PlaceKind
			case v.Type.Kind == script.Handle && v.Type.Name != script.Text:
				kind = analysis.Kind(v.Type.Name)
			}
			if !slices.Contains(kinds[v.Name], kind) {
				kinds[v.Name] = append(kinds[v.Name], kind)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		s.suggestKinds("platforms.vars."+name, kinds[name]...)
	}
}

// cargoKeys are the keys of a template whose own keys name templates.
func cargoKeys() []string { return []string{"aboard", "room", "carries"} }

// suggestAncestors suggests the templates that a definition can extend without a cycle.
func (s suggester) suggestAncestors(d *definition) {
	var names []string
	for _, other := range s.definitions.list {
		if !slices.Contains(other.line, d) {
			names = append(names, other.name)
		}
	}
	s.suggest("templates."+d.name+".extends", names)
}

func (s suggester) suggestSettings(path string, t *template) {
	for _, slot := range t.slots {
		if slot.part.settings == nil {
			continue // its kind is unknown
		}
		for _, f := range settingFields(slot.part.settings) {
			if kinds := settingKinds(f); kinds != nil {
				s.suggestKinds(path+"."+slot.name+"."+settingName(f), kinds...)
			}
		}
	}
}

// settingKinds returns the kinds of names that a setting takes.
func settingKinds(f reflect.StructField) []analysis.Kind {
	if kind := f.Tag.Get("names"); kind != "" {
		return []analysis.Kind{analysis.Kind(kind)}
	}
	switch f.Type {
	case reflect.TypeFor[sim.Vec]():
		return []analysis.Kind{analysis.PlaceKind}
	case reflect.TypeFor[*MessageType]():
		return []analysis.Kind{analysis.MessageKind}
	case reflect.TypeFor[Selection]():
		return []analysis.Kind{
			analysis.TemplateKind, analysis.SideKind, analysis.GroupKind, analysis.RelationKind,
		}
	}
	if name := handleName(f.Type); name != "" && name != script.Text {
		return []analysis.Kind{analysis.Kind(name)}
	}
	return nil
}

func (s suggester) suggestKinds(path string, kinds ...analysis.Kind) {
	var names []string
	for _, kind := range kinds {
		names = append(names, s.byKind[kind]...)
	}
	s.suggest(path, names)
}

// suggestParts suggests the parts and services among which a setting chooses.
func (s *Slot) suggestParts(setting string, among []*Slot) {
	if s.compiler.analysis == nil || setting == "" {
		return
	}
	path := "templates." + s.template.name + ".parts."
	if s.part.service {
		path = "services."
	}
	s.compiler.suggest(path+s.name+"."+setting, namesOf(among, (*Slot).Name))
}

func (c *compiler) suggest(path string, names []string) {
	c.analysis.Suggestions = append(c.analysis.Suggestions, newSuggestion(path, names))
}

func newSuggestion(path string, names []string) analysis.Suggestion {
	first := names[:min(len(names), maxSuggestions)]
	return analysis.Suggestion{Path: strings.Split(path, "."), Names: append([]string{}, first...)}
}
