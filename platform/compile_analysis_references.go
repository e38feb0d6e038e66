package platform

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// references collects where the names of a scenario are written. The compiler tells it of each name
// that it resolves, through methods that do nothing on a nil *references.
type references struct {
	c *compiler
	analysis.Index
	texts texts
	parts partNames
	// failed holds the scripts with faults, by their first character.
	failed map[analysis.Position]script.Source
	// later runs when all declarations are in the index.
	later []func()
}

func newReferences(c *compiler) *references {
	return &references{
		c:      c,
		texts:  texts{byValue: map[*script.Expr]*writtenText{}},
		parts:  newPartNames(),
		failed: map[analysis.Position]script.Source{},
	}
}

// complete returns all references. Each step leaves alone the words that earlier steps have read.
func (r *references) complete() []analysis.Reference {
	r.addDeclarations()
	for _, add := range r.later {
		add()
	}
	r.addRunSettings()
	r.addTexts()
	r.addUncompiled()
	return r.References()
}

// character is a character of a single value.
type character struct {
	node   scenario.Node
	offset int
}

func (c character) Position() (analysis.Position, bool) { return c.node.Position(c.offset) }

func startOf(node scenario.Node) character { return character{node, 0} }

// behind returns the character that follows a prefix of a single value.
func behind(prefix string, node scenario.Node) character {
	return character{node, utf8.RuneCountInString(prefix)}
}

// value notes a value that names a symbol, either directly or through a param.
func (r *references) value(node scenario.Node, symbol analysis.Symbol) {
	if r != nil {
		r.Use(startOf(r.c.source.resolved(node)), symbol)
	}
}

// key notes a key that is the name of a symbol.
func (r *references) key(e scenario.Entry, symbol analysis.Symbol) {
	if r != nil {
		r.Use(startOf(e.KeyNode()), symbol)
	}
}

// param notes a value that is written as params.NAME.
func (r *references) param(node scenario.Node, name string) {
	if r != nil {
		r.Use(behind("params.", node), analysis.ParamKind.Named(name))
	}
}

// group notes the mention of a group, which declares the group.
func (r *references) group(node scenario.Node, name string) {
	if r != nil {
		r.Declare(startOf(r.c.source.resolved(node)), analysis.GroupKind.Named(name))
	}
}

// series notes a call that writes a series, which declares the series.
func (r *references) series(call *script.Call, name string) {
	if r != nil && name != "" {
		r.Declare(call.WordAt("name"), analysis.SeriesKind.Named(name))
	}
}

// recorded notes the table and the columns that a rule records, which declares them.
func (r *references) recorded(rule scenario.Node, table string) {
	if r == nil {
		return
	}
	r.Declare(startOf(rule.Get("record")), analysis.RecordedKind.Named(table))
	r.declareKeys(analysis.ColumnKind, table, rule.Get("columns").Entries())
	for _, e := range rule.Get("tolerance").Entries() {
		r.key(e, analysis.ColumnKind.In(table, e.Key))
	}
}

// templateCall notes the template of a call such as spawn, and the variables that the call sets.
func (r *references) templateCall(call *script.Call, t *template) {
	if r == nil {
		return
	}
	r.Use(call.WordAt("template"), analysis.TemplateKind.Named(t.name))
	for i, name := range call.Keywords() {
		if name != "template" && t.variable(name) != nil {
			r.Use(call.KeywordAt(i), analysis.VariableKind.In(t.name, name))
		}
	}
}

// messageCall notes the fields that a call names when it makes a message.
func (r *references) messageCall(call *script.Call, m *MessageType) {
	if r == nil {
		return
	}
	for i, name := range call.Keywords() {
		r.Use(call.KeywordAt(i), analysis.FieldKind.In(m.Name, name))
	}
}

// trigger notes an item of a rule's key "on". The signal is nil after a problem.
func (r *references) trigger(t *template, node scenario.Node, s *signal) {
	if r == nil || !node.IsText() {
		return
	}
	part, _, _ := strings.Cut(node.Text(), ".")
	r.event(t, node.Text(), s, startOf(node), behind(part+".", node))
	if s == nil {
		r.fault(source(node))
	}
}

// event notes the words of an event's name, whose signal may be nil. afterDot is where the second
// word starts, if there is one.
func (r *references) event(t *template, name string, s *signal, start, afterDot analysis.Written) {
	if r == nil {
		return
	}
	part, event, hasPart := strings.Cut(name, ".")
	if slot := t.slot(part); slot != nil && hasPart {
		r.Use(start, slot.symbol())
		r.partSignal(slot, afterDot, event, s)
	}
	switch {
	case s == nil:
	case !hasPart:
		r.Use(start, analysis.EventKind.Named(s.name))
	case r.c.messages.named(event) != nil && s.layout.Name == event:
		r.Use(afterDot, analysis.MessageKind.Named(event))
	}
}

// commonSignal notes where the scenario names a common signal: in a setting of the part that
// declares the signal, or else in the name of that part.
func (r *references) commonSignal(s *Slot, name string) {
	if r == nil {
		return
	}
	event := analysis.EventKind.Named(name)
	for _, e := range s.settings {
		value := r.c.source.resolved(e.Value)
		if value.IsText() && value.Text() == name && s.namesKind(e.Key) == analysis.EventKind {
			r.Declare(startOf(value), event)
			return
		}
	}
	if s.name == name {
		r.Declare(startOf(s.keyNode()), event)
	}
}

// column notes that a table has a column named after a variable, which is an obstacle to renaming
// the variable. It does nothing if the key "columns" gives the column's heading.
func (r *references) column(b *batch, table scenario.Table, v *variable) {
	if r != nil && !b.node.Get("columns").Get(v.Name).Written() && table.Rows.Len() > 0 {
		r.Obstruct(startOf(table.Cell(0, v.Name, v.Name)),
			analysis.VariableKind.In(b.template.name, v.Name),
			"a column of that table sets the variable, and the editor changes only this file")
	}
}

// fieldOfPart notes that a part finds a field of a message by its name.
func (r *references) fieldOfPart(s *Slot, m *MessageType, field string) {
	if r != nil {
		r.Obstruct(startOf(s.keyNode()), analysis.FieldKind.In(m.Name, field),
			"the "+s.part.Name+" there refers to the field by this name")
	}
}

// fault notes a script that may not have been read to its end.
func (r *references) fault(s script.Source) {
	if at, ok := s.Position(0); ok {
		r.failed[at] = s
	}
}

// scriptObserver is the script.Observer that notes references.
type scriptObserver struct{ *references }

func (o scriptObserver) Failed(s script.Source) { o.fault(s) }

func (o scriptObserver) Name(at script.Place, name string, meaning *script.Expr) {
	o.MarkRead(at)
	o.texts.noteAttribute(name)
	if meaning == nil {
		return
	}
	if slices.Contains(o.c.names.globals[name], meaning) {
		o.Use(at, o.c.globalKind(name, meaning).Named(name))
		return
	}
	if meaning.Call != nil {
		return // a built-in function
	}
	switch in := at.Scope().(type) {
	case resultScope:
		o.resultWord(at, []string{name})
	case *scope:
		if symbol, ok := in.ownSymbol(name); ok {
			o.Use(at, symbol)
		}
	}
}

func (o scriptObserver) Member(at script.Place, path []string, of *script.Expr) {
	name := path[len(path)-1]
	o.MarkRead(at)
	o.texts.noteAttribute(name)
	_, inResults := at.Scope().(resultScope)
	switch message := o.c.messages.ofType(of.Type); {
	case message != nil:
		o.Use(at, analysis.FieldKind.In(message.Name, name))
	case o.parts.objects[of] != nil:
		o.partMember(o.parts.objects[of], at, name)
	case of.Type == platformType():
		for _, slot := range o.c.allSlots() {
			if slot.name == name && slot.postings != nil {
				o.Use(at, slot.symbol())
			}
		}
	case of.Type == paramsType():
		o.Use(at, analysis.ParamKind.Named(name))
	case inResults && of.Type.Kind == script.Object:
		o.resultWord(at, path)
	}
}

// ownSymbol returns the variable, part or service that scope.own finds for a name.
func (s *scope) ownSymbol(name string) (analysis.Symbol, bool) {
	if s.template == nil {
		return analysis.Symbol{}, false
	}
	if s.template.variable(name) != nil {
		return analysis.VariableKind.In(s.template.name, name), true
	}
	if slot := s.slot(name); slot != nil {
		return slot.symbol(), true
	}
	return analysis.Symbol{}, false
}

// resultWord notes the last word of the path of a result, such as desk in control.desk.
func (r *references) resultWord(at analysis.Written, path []string) {
	r.later = append(r.later, func() { r.UseFirstDeclared(at, resultSymbols(path)...) })
}

// resultSymbols lists what the last word of the path of a result may name.
func resultSymbols(path []string) []analysis.Symbol {
	name := path[len(path)-1]
	switch {
	case len(path) > 3 || name == "params":
		return nil
	case len(path) == 3:
		return []analysis.Symbol{analysis.PartKind.In(path[0], path[1]).Choice(name)}
	case len(path) == 1:
		return []analysis.Symbol{
			analysis.SeriesKind.Named(name),
			analysis.ServiceKind.Named(name),
			analysis.TemplateKind.Named(name),
		}
	case path[0] == "platforms":
		return []analysis.Symbol{analysis.TemplateKind.Named(name)}
	case path[0] == "strength":
		return []analysis.Symbol{analysis.SideKind.Named(name)}
	}
	return []analysis.Symbol{
		analysis.PartKind.In(path[0], name),
		analysis.ServiceKind.Named(path[0]).Choice(name),
	}
}
