package platform

import (
	"strings"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario"
)

// addDeclarations notes the names that the sections declare, and the keys that templates merge by
// name. Unlike the compiler, it also visits the keys that a later template overrides.
func (r *references) addDeclarations() {
	src := r.c.source
	r.declareKeys(analysis.ParamKind, "", r.c.doc.Section("params").Entries())
	r.declareKeys(analysis.ResultKind, "", r.c.doc.Section("results").Entries())
	r.declareKeys(analysis.PlaceKind, "", src.entries("places"))
	r.declareKeys(analysis.AreaKind, "", src.entries("areas"))
	r.declareKeys(analysis.RouteKind, "", src.entries("routes"))
	r.declareKeys(analysis.TableKind, "", src.entries("tables"))
	r.declareKeys(analysis.ServiceKind, "", src.entries("services"))
	r.declareKeys(analysis.TemplateKind, "", src.entries("templates"))
	r.declareKeys(analysis.MessageKind, "", src.entries("messages"))
	for _, e := range src.entries("messages") {
		r.declareKeys(analysis.FieldKind, e.Key, e.Value.Entries())
	}
	for _, e := range src.entries("functions") {
		name, _ := splitSignature(e.Key)
		r.Declare(startOf(e.KeyNode()), analysis.FunctionKind.Named(name))
	}
	for _, section := range src.sections("sides") {
		for _, name := range keysOrItems(section) {
			r.Declare(startOf(name), analysis.SideKind.Named(name.Text()))
		}
	}
	for _, d := range r.c.definitions.list {
		r.addTemplate(d)
	}
	for _, entry := range r.c.doc.Section("platforms").Items() {
		r.addEntry(entry)
	}
}

func (r *references) declareKeys(kind analysis.Kind, owner string, entries []scenario.Entry) {
	for _, e := range entries {
		r.Declare(startOf(e.KeyNode()), kind.In(owner, e.Key))
	}
}

// keysOrItems returns the names in a value that may be either a mapping or a list.
func keysOrItems(node scenario.Node) (names []scenario.Node) {
	if !node.IsMapping() {
		return node.Items()
	}
	for _, e := range node.Entries() {
		names = append(names, e.KeyNode())
	}
	return names
}

// splitSignature splits the key of a function into its name and its parameters.
func splitSignature(key string) (name string, parameters []string) {
	match := signaturePattern.FindStringSubmatch(key)
	if match == nil {
		return key, nil
	}
	return strings.TrimSpace(match[1]), words(match[2])
}

func (r *references) addTemplate(d *definition) {
	for _, ancestor := range d.line {
		r.declareKeys(analysis.PartKind, d.name, ancestor.node.Get("parts").Entries())
		r.declareKeys(analysis.VariableKind, d.name, ancestor.node.Get("vars").Entries())
	}
	for _, ancestor := range d.line {
		r.addAccepts(d, ancestor.node.Get("accepts"))
	}
	for _, key := range cargoKeys() {
		for _, e := range d.node.Get(key).Entries() {
			r.key(e, analysis.TemplateKind.Named(e.Key))
		}
	}
}

// addAccepts notes the messages with their fields, and the parts whose commands are accepted.
func (r *references) addAccepts(d *definition, accepts scenario.Node) {
	for _, node := range keysOrItems(accepts) {
		name := node.Text()
		if part, _, isCommand := strings.Cut(name, "."); isCommand {
			r.UseFirstDeclared(startOf(node), analysis.PartKind.In(d.name, part))
			continue
		}
		r.Use(startOf(node), analysis.MessageKind.Named(name))
		for _, e := range accepts.Get(name).Entries() {
			field, _, _ := strings.Cut(e.Key, ".") // a position has a key for each coordinate
			r.key(e, analysis.FieldKind.In(name, field))
		}
	}
}

// addEntry notes the name in an entry of platforms, and the variables that the entry sets.
func (r *references) addEntry(entry scenario.Node) {
	name := r.c.source.resolved(entry.Get("name"))
	// A repeated name is a problem, and only its first use is a declaration.
	if platform := analysis.PlatformKind.Named(name.Text()); !r.IsDeclared(platform) {
		r.Declare(startOf(name), platform)
	}
	template := r.c.source.resolved(entry.Get("template")).Text()
	for _, key := range []string{"vars", "columns"} {
		for _, e := range entry.Get(key).Entries() {
			r.key(e, analysis.VariableKind.In(template, e.Key))
		}
	}
}

// useAll notes one or more names as uses of all declared symbols that have the name and a kind.
func (r *references) useAll(names scenario.Node, kind analysis.Kind) {
	for _, item := range names.Items() {
		item = r.c.source.resolved(item)
		for _, symbol := range r.Called(item.Text()) {
			if symbol.Kind == kind {
				r.Use(startOf(item), symbol)
			}
		}
	}
}
