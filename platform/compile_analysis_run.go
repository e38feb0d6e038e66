package platform

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// addRunSettings notes the names in the sections that every model has, such as record and sweep.
func (r *references) addRunSettings() {
	doc := r.c.doc
	r.useAll(doc.Section("record").Get("track_kinds"), analysis.TemplateKind)
	for _, set := range doc.Section("apart").Items() {
		r.useAll(set.Get("kinds"), analysis.TemplateKind)
		r.useAll(set.Get("groups"), analysis.GroupKind)
		r.useAll(set.Get("entities"), analysis.PlatformKind)
	}
	for _, e := range doc.Section("titles").Entries() {
		r.addOutput(e.KeyNode())
	}
	for _, e := range doc.Section("mappings").Entries() {
		r.addVaried(e.KeyNode())
	}
	sweep := doc.Section("sweep")
	for _, e := range slices.Concat(sweep.Get("vary").Entries(), sweep.Get("baseline").Entries()) {
		r.addLevels(r.addVaried(e.KeyNode()), e.Value)
	}
	for _, path := range singleValues(sweep.Get("linked")) {
		r.addVaried(path)
	}
	choose := sweep.Get("choose")
	for _, e := range choose.Get("limits").Entries() {
		r.addOutput(e.KeyNode())
	}
	fit := sweep.Get("fit")
	for _, outputs := range []scenario.Node{
		sweep.Get("outputs"), sweep.Get("over_time"), sweep.Get("keep_tables"), sweep.Get("until"),
		sweep.Get("split").Get("series"), fit.Get("minimize"), fit.Get("maximize"), fit.Get("series"),
		choose.Get("minimize"), choose.Get("maximize"),
	} {
		for _, output := range singleValues(outputs) {
			r.addOutput(output)
		}
	}
}

// addVaried notes a path that a sweep varies. It returns the value of the param that the path names,
// which is missing for any other path.
func (r *references) addVaried(path scenario.Node) scenario.Node {
	name, isParam := strings.CutPrefix(path.Text(), "params.")
	if !isParam {
		return scenario.Node{}
	}
	r.param(path, name)
	return r.c.doc.Section("params").Get(name)
}

// addLevels notes the values that a sweep gives a param. Each value names the same kind of symbol
// as the param's own value.
func (r *references) addLevels(param, levels scenario.Node) {
	if !param.Exists() || levels.IsMapping() { // a mapping is a range or a distribution
		return
	}
	named := r.SymbolsAt(startOf(param))
	for _, level := range singleValues(levels) {
		for _, symbol := range named {
			r.UseFirstDeclared(startOf(level), symbol.Kind.In(symbol.Owner, level.Text()))
		}
		if len(named) > 0 || isComputedParam(level.Text()) {
			uncompiled{references: r}.addValue(level)
		} else {
			r.text(level, nil)
		}
	}
}

// addOutput notes the names in the path of an output, such as wait.of.red.mean.
func (r *references) addOutput(output scenario.Node) {
	text := strings.TrimPrefix(output.Text(), "series.")
	done := strings.TrimSuffix(output.Text(), text)
	path := strings.Split(text, ".")
	for i, name := range path {
		symbols := resultSymbols(path[:i+1])
		if len(path) == 1 {
			symbols = slices.Insert(symbols, 0, analysis.ResultKind.Named(name))
		}
		if i == 0 && done != "" {
			symbols = append(symbols, analysis.RecordedKind.Named(name))
		}
		if len(path) == 1 {
			symbols = append(symbols, possibleOwners(name)...)
		}
		at := behind(done, output)
		switch label, isLabel := r.labelType(path[:i]); {
		case !isLabel:
			r.UseFirstDeclared(at, symbols...)
		case label == textType():
			r.texts.add(&writtenText{at, name, script.ComparedText}, nil)
		default:
			r.UseFirstDeclared(at, analysis.Kind(label.Name).Named(name))
		}
		done += name + "."
	}
}

// possibleOwners lists the services that may have declared a table: its name starts with theirs,
// as in city_trips. Longer names come first.
func possibleOwners(table string) []analysis.Symbol {
	var services []analysis.Symbol
	for end := len(table) - 1; end > 0; end-- {
		if table[end] == '_' {
			services = append(services, analysis.ServiceKind.Named(table[:end]))
		}
	}
	return services
}

// labelType returns the type of the labels that follow a path such as wait.of.
func (r *references) labelType(path []string) (script.Type, bool) {
	name, isLabelled := strings.CutSuffix(strings.Join(path, "."), ".of")
	o := firstWith(r.c.world.series, func(o *series) bool { return o.name == name })
	if !isLabelled || o == nil {
		return script.Type{}, false
	}
	return o.label, true
}
