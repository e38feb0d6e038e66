package platform

import (
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// uncompiled describes values that the compiler may not have read, because they are never used or
// have a problem. A word there is a use if it can mean only one thing. Otherwise the word is an
// obstacle to renaming anything that it may mean.
type uncompiled struct {
	*references
	// faulty is set for values with a problem, where only params.NAME is certain.
	faulty bool
	// template names the template of the values, if that is known.
	template string
	// parameters holds the names of the function's parameters, if the value is a function body.
	parameters []string
}

// addUncompiled notes the words that the compiler has not read.
func (r *references) addUncompiled() {
	for _, e := range r.c.source.entries("functions") {
		name, parameters := splitSignature(e.Key)
		if _, isUncalled := r.c.names.uncalled[name]; isUncalled {
			uncompiled{references: r, parameters: parameters}.addValue(e.Value)
		}
	}
	for _, e := range r.c.doc.Section("params").Entries() {
		if !r.c.source.usedParams[e.Key] && isComputedParam(e.Value.Text()) {
			uncompiled{references: r}.addValue(e.Value)
		}
	}
	r.addOverridden()
	if r.c.doc.Failed() {
		uncompiled{references: r, faulty: true}.addFaulty()
	}
}

// addOverridden notes the values of definitions that all their heirs override.
func (r *references) addOverridden() {
	inForce := map[scenario.Node]bool{}
	for _, t := range r.c.world.templates {
		for _, node := range t.overridable() {
			inForce[node] = true
		}
	}
	for _, d := range r.c.definitions.list {
		if d.node.Included() {
			continue
		}
		for _, node := range r.c.unbuiltTemplate([]*definition{d}).overridable() {
			if !inForce[node] {
				uncompiled{references: r, template: d.name}.addValue(node)
			}
		}
	}
}

// overridable returns the values of a template that an heir can replace.
func (t *template) overridable() []scenario.Node {
	values := []scenario.Node{lastWritten(t.line, "cross_section")}
	for _, key := range append(cargoKeys(), "vars") {
		for _, e := range t.merged(key) {
			values = append(values, e.Value)
		}
	}
	for _, s := range t.slots {
		values = append(values, s.settingValues()...)
	}
	return values
}

// settingValues returns the values of all settings but "is".
func (s *Slot) settingValues() (values []scenario.Node) {
	for _, e := range s.settings {
		if e.Key != "is" {
			values = append(values, e.Value)
		}
	}
	return values
}

// addFaulty notes the values that the compiler may have skipped after a problem.
func (u uncompiled) addFaulty() {
	for _, at := range slices.SortedFunc(maps.Keys(u.failed), analysis.Position.Compare) {
		u.addScript(u.failed[at])
	}
	for _, s := range u.c.allSlots() {
		if s.broken {
			for _, node := range s.settingValues() {
				u.addValue(node)
			}
		}
	}
	for _, section := range []string{"places", "areas", "routes"} {
		u.addValue(u.c.doc.Section(section))
	}
	for _, entry := range u.c.doc.Section("platforms").Items() {
		if len(u.SymbolsAt(startOf(entry.Get("template")))) == 0 {
			u.addValue(entry)
		}
	}
}

// addValue notes the words of all single values in a node.
func (u uncompiled) addValue(node scenario.Node) {
	for _, single := range singleValues(node) {
		u.addScript(source(single))
	}
}

// singleValues returns the single values in a node, at any depth.
func singleValues(node scenario.Node) (values []scenario.Node) {
	switch {
	case node.IsText():
		values = append(values, node)
	case node.IsList():
		for _, item := range node.Items() {
			values = append(values, singleValues(item)...)
		}
	case node.IsMapping():
		for _, e := range node.Entries() {
			values = append(values, singleValues(e.Value)...)
		}
	}
	return values
}

func (u uncompiled) addScript(s script.Source) {
	words, parsed := script.Words(s.Text)
	for _, word := range words {
		at := u.c.scripts.PlaceIn(s, word.Offset)
		if u.IsRead(at) {
			continue
		}
		symbols := u.Called(word.Name)
		if parsed {
			symbols = u.possible(word, symbols)
		}
		certain := parsed && u.isCertain(word, symbols)
		for _, symbol := range symbols {
			if certain {
				u.Use(at, symbol)
			} else {
				u.Obstruct(at, symbol, u.obstacle())
			}
		}
	}
}

func (u uncompiled) obstacle() string {
	if u.faulty {
		return "the word cannot be resolved there because of a problem; fix the problem first"
	}
	return "that value is not in use, so the word cannot be resolved; use or remove the value"
}

func (u uncompiled) isCertain(word script.Word, symbols []analysis.Symbol) bool {
	if followsParams(word) {
		return true
	}
	differs := func(s analysis.Symbol) bool { return s.Kind != symbols[0].Kind }
	return !u.faulty && word.After == nil && !word.IsKeyword && !slices.ContainsFunc(symbols, differs)
}

func followsParams(word script.Word) bool { return slices.Equal(word.After, []string{"params"}) }

// possible returns those of the symbols that a word can mean where it stands.
func (u uncompiled) possible(word script.Word, symbols []analysis.Symbol) (kept []analysis.Symbol) {
	for _, symbol := range symbols {
		if u.mayMean(word, symbol) {
			kept = append(kept, symbol)
		}
	}
	return kept
}

func (u uncompiled) mayMean(word script.Word, symbol analysis.Symbol) bool {
	is := func(kinds ...analysis.Kind) bool { return slices.Contains(kinds, symbol.Kind) }
	callable := is(analysis.MessageKind, analysis.FunctionKind, analysis.TableKind)
	switch {
	case followsParams(word):
		return is(analysis.ParamKind)
	case is(analysis.RecordedKind, analysis.ColumnKind) || u.parts.sharedKinds[symbol.Kind]:
		return false // no script names these
	case word.After != nil && is(analysis.ChoiceKind):
		return word.After[len(word.After)-1] == symbol.Part
	case word.After != nil:
		path := append(slices.Clip(word.After), word.Name)
		return is(analysis.FieldKind, analysis.MessageKind) || slices.Contains(resultSymbols(path), symbol)
	case word.IsKeyword:
		return is(analysis.FieldKind, analysis.VariableKind)
	case word.IsCalled:
		return callable
	case slices.Contains(u.parameters, word.Name) || isOwnName(word.Name):
		return false
	case is(analysis.PartKind, analysis.VariableKind, analysis.ChoiceKind):
		return u.template == "" || u.template == symbol.Owner
	}
	return !is(analysis.ParamKind, analysis.FieldKind, analysis.ResultKind)
}
