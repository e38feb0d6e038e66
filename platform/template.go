package platform

import (
	"fmt"
	"go/token"
	"reflect"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Limits on templates. Two of a model's 64 kinds are kept for groups and totals.
const (
	maxTemplates = 62
	maxAncestors = 32
	maxParts     = 32
	maxVariables = 64
	maxRules     = 64
)

// definition is a template as it was written.
type definition struct {
	name string
	node scenario.Node
	// line holds its ancestors, each after its own, and then itself. It is nil until it is known.
	line     []*definition
	visiting bool
	extended bool
	// orphan is set if a problem has hidden an ancestor.
	orphan bool
}

// template is a definition with all that it inherits, of which there can be platforms.
type template struct {
	world     *World
	name, doc string
	at        scenario.Node
	line      []*definition
	// number is the index in World.templates, and handle is one more.
	number int
	handle Template
	kind   sim.Kind[core]

	public public
	vars   []*variable
	slots  []*Slot
	// guests holds the slots from Slot.Guests that must be told of starts and switches.
	guests []*Slot
	// announced holds the slots of which others see whether they work.
	announced    []*Slot
	crossSection Formula[Contact]
	// off has a bit for each part that starts switched off.
	off     uint32
	carries []cargo
	deck    State[deck]
	ride    State[ride]
	// fields and size are those of the state after the core.
	fields []reflect.StructField
	size   uintptr

	accepts []*acceptance
	inputs  []*input
	// outside has the signals of the messages that it accepts. It is nil if there are none.
	outside *Slot
	added   []func(id sim.EntityID, name string)

	rules, conditions []*rule
	ruling            State[ruling]
	changed           []func(*Platform)
	watchers          []*watcher
	audience          audience
	watches           []*Watch
	// forked holds what its platforms do at a fork.
	forked []func(*Platform)
	// looks is the range, and glances holds those that scripts need.
	looks   derived
	glances []*derived
	// listed is set if an entry of platforms names it, and spawned if a part or rule can make one.
	moves, listed, spawned bool
	// count is the number of its platforms at the start, and ids holds the first of them.
	count int
	ids   []sim.EntityID

	prospect prospect
}

func (w *World) definition(name string) *definition {
	return firstWith(w.definitions, func(d *definition) bool { return d.name == name })
}

func (w *World) definitionNames() []string {
	return namesOf(w.definitions, func(d *definition) string { return d.name })
}

// definitionAt returns the definition that a node names, or nil.
func (w *World) definitionAt(node scenario.Node) *definition {
	name := w.resolved(node).Text()
	d := w.definition(name)
	if d == nil && node.IsText() {
		node.Errorf(spelling.Help(name, "templates", w.definitionNames()), "unknown template %q", name)
	}
	return d
}

// readTemplates finds the templates of which there can be platforms. The others may be incomplete,
// such as one whose rules use the parts of those that extend it.
func (w *World) readTemplates() {
	for _, e := range w.entries("templates") {
		ValidName(e.Key, e.Value.Key())
		e.Value.Known(keyNames(templateKeys())...)
		w.definitions = append(w.definitions, &definition{name: e.Key, node: e.Value})
	}
	for _, d := range w.definitions {
		w.trace(d)
	}
	for _, entry := range w.doc.Section("platforms").Items() {
		if t := w.use(w.definitionAt(entry.Get("template"))); t != nil {
			t.listed = true
		}
	}
	for _, d := range w.definitions {
		if !d.extended && !d.node.Included() {
			w.use(d)
		}
	}
	for i := 0; i < len(w.templates); i++ {
		t := w.templates[i]
		t.useOffspring()
		for _, e := range override(t.merged("aboard"), t.merged("room")) {
			t.readLivingCargo(e)
		}
	}
}

// trace finds the ancestors of a definition.
func (w *World) trace(d *definition) {
	if d.line != nil {
		return
	}
	d.visiting = true
	var line []*definition
	for _, item := range d.node.Get("extends").Items() {
		parent := w.definitionAt(item)
		if parent != nil && parent.visiting {
			item.Errorf("remove one extends", "%s extends itself", parent.name)
		}
		if parent == nil || parent.visiting {
			d.orphan = true
			continue
		}
		w.trace(parent)
		parent.extended = true
		if line = append(line, slices.DeleteFunc(slices.Clone(parent.line), func(a *definition) bool { return slices.Contains(line, a) })...); len(line) > maxAncestors {
			item.Errorf("merge some", "a template has at most %d ancestors", maxAncestors)
			line = nil
		}
	}
	d.line, d.visiting = append(line, d), false
}

// use returns the template of a definition, or nil after a problem.
func (w *World) use(d *definition) *template {
	if d == nil {
		return nil
	}
	if i := slices.IndexFunc(w.templates, func(t *template) bool { return t.name == d.name }); i >= 0 {
		return w.templates[i]
	}
	if len(w.templates) == maxTemplates {
		d.node.Key().Errorf("let variables tell platforms apart", "a scenario has platforms of at most %d templates", maxTemplates)
		return nil
	}
	t := &template{world: w, name: d.name, at: d.node.Key(), line: d.line, number: len(w.templates), doc: d.node.Get("doc").Text()}
	t.handle, t.size, t.public = Template(t.number+1), reflect.TypeFor[core]().Size(), public{Strength: 1, Signature: 1}
	w.templates = append(w.templates, t)
	w.declareHandle(templateName, t.name, t.at, t.number+1)
	for _, ancestor := range t.line {
		w.readPublic(ancestor.node, &t.public)
		t.addParts(ancestor.node.Get("parts").Entries())
	}
	t.findParts()
	return t
}

var spawnPattern = regexp.MustCompile(`\bspawn\s*\(\s*(?:template\s*=\s*)?([\pL_][\pL\d_]*)`)

// useOffspring finds the templates that t carries or spawns. They are needed before any part is
// installed, so its scripts are only searched.
func (t *template) useOffspring() {
	w := t.world
	for _, e := range slices.Concat(t.merged("carries"), t.merged("aboard"), t.merged("room")) {
		w.use(w.definition(e.Key))
	}
	for _, d := range t.line {
		for _, g := range spawnPattern.FindAllStringSubmatch(w.scriptsOf(d), -1) {
			w.use(w.definition(g[1]))
		}
	}
	for _, s := range t.slots {
		if s.broken {
			continue
		}
		for _, f := range settingFields(s.part.settings) {
			if node := s.Setting(settingName(f)); f.Type == reflect.TypeFor[Template]() && node.IsText() {
				w.use(w.definition(w.resolved(node).Text()))
			}
		}
	}
}

// spawns notes that there can be spawned platforms of a template.
func (w *World) spawns(t Template) {
	if t != 0 {
		w.templates[t-1].spawned = true
	}
}

// incomplete reports whether t may lack names because of a problem that has been reported.
func (t *template) incomplete() bool {
	return slices.ContainsFunc(t.line, func(d *definition) bool { return d.orphan })
}

// is reports whether t is a template or extends it.
func (t *template) is(name string) bool {
	return slices.ContainsFunc(t.line, func(d *definition) bool { return d.name == name })
}

// merged returns the entries of a key in all ancestors. A later one replaces one of the same name.
func (t *template) merged(key string) (list []scenario.Entry) {
	for _, d := range t.line {
		list = override(list, d.node.Get(key).Entries())
	}
	return list
}

func override(list, with []scenario.Entry) []scenario.Entry {
	for _, e := range with {
		if i := slices.IndexFunc(list, func(o scenario.Entry) bool { return o.Key == e.Key }); i >= 0 {
			list[i] = e
		} else {
			list = append(list, e)
		}
	}
	return list
}

// readPublic reads the keys that both templates and entries of platforms have.
func (w *World) readPublic(node scenario.Node, to *public) {
	if n := node.Get("side"); n.Exists() {
		to.Side = uint32(w.handle(n, sideName))
	}
	if n := node.Get("status"); n.Exists() {
		to.Status = uint32(w.handle(n, script.Text))
	}
	for _, item := range node.Get("group").Items() {
		to.Groups |= w.group(item).bit()
	}
	if n := node.Get("strength"); n.Exists() {
		to.Strength = w.common.fixedNumber(`min:"0" max:"1e15"`, n, plainType())
	}
	if n := node.Get("signature"); n.Exists() {
		to.Signature = w.common.fixedNumber(`min:"0" max:"1e15"`, n, plainType())
	}
}

func (t *template) slot(name string) *Slot {
	return firstWith(t.slots, func(s *Slot) bool { return s.name == name })
}

// addParts adds the parts of one definition. One with the name of an inherited part changes its
// settings, replaces it if it is of another kind, and removes it if it is "none".
func (t *template) addParts(entries []scenario.Entry) {
	for _, e := range entries {
		s, is := t.slot(e.Key), e.Value.Get("is")
		switch {
		case s != nil && e.Value.IsText() && e.Value.Text() == "none":
			t.slots = slices.DeleteFunc(t.slots, func(o *Slot) bool { return o == s })
			continue
		case s == nil:
			s = &Slot{world: t.world, template: t, name: e.Key}
			t.slots = append(t.slots, s)
		case is.Exists() && is.Text() != s.Setting("is").Text():
			s.settings = nil
		}
		if s.at = e.Value; e.Value.IsText() {
			s.settings = []scenario.Entry{{Key: "is", Value: e.Value}}
			continue
		}
		s.settings = override(s.settings, e.Value.Entries())
	}
}

// findParts looks up what each part is.
func (t *template) findParts() {
	w := t.world
	if len(t.slots) > maxParts {
		t.slots[maxParts].Errorf("", "a template has at most %d parts", maxParts)
		t.slots = t.slots[:maxParts]
	}
	var names []string
	for _, part := range w.catalogue {
		if part.service == (t == w.services) {
			names = append(names, part.Name)
		}
	}
	what := map[bool]string{false: "part", true: "service"}[t == w.services]
	for i, s := range t.slots {
		is := s.Setting("is")
		name := w.resolved(is).Text()
		s.bit, s.broken = 1<<i, !slices.Contains(names, name)
		t.checkName(s.name, s.at.Key())
		switch {
		case !is.Exists():
			s.Errorf("add \"is: NAME\"; "+spelling.Help(s.name, what+"s", names), "it does not say what kind of %s it is", what)
		case s.broken:
			is.Errorf(spelling.Help(name, what+"s", names), "unknown %s %q", what, name)
		default:
			s.part = w.catalogue[slices.IndexFunc(w.catalogue, func(p Part) bool { return p.Name == name && p.service == (t == w.services) })]
		}
	}
}

func (w *World) readServices() {
	w.services.addParts(w.entries("services"))
	w.services.findParts()
}

func (t *template) checkMovers() {
	movers := slices.DeleteFunc(slices.Clone(t.slots), func(s *Slot) bool { return s.part.Role != MoverRole })
	if len(movers) > 1 {
		movers[1].Errorf("give it the name "+movers[0].name+" to replace that one", "%s has a mover already", t.name)
	}
}

// checkName reports a name of a part or variable that scripts could not use.
func (t *template) checkName(name string, at scenario.Node) {
	if ValidName(name, at) && (isOwnName(name) || name == "it" || name == "params") {
		at.Errorf("choose another name", "every platform has %q already", name)
	}
}

// addField adds a field to the state, and returns its offset.
func (t *template) addField(name string, of reflect.Type) uintptr {
	if !token.IsIdentifier(name) {
		name = "field"
	}
	for n, base := 2, name; slices.ContainsFunc(t.fields, func(f reflect.StructField) bool { return f.Name == name }) || name == "core" || name == "_"; n++ {
		name = fmt.Sprint(base, "_", n)
	}
	field := reflect.StructField{Name: name, Type: of}
	if !token.IsExported(name) {
		field.PkgPath = reflect.TypeFor[core]().PkgPath()
	}
	align := uintptr(of.Align())
	offset := (t.size + align - 1) / align * align
	t.fields, t.size = append(t.fields, field), offset+of.Size()
	return offset
}

func (t *template) stateType() reflect.Type {
	first := reflect.StructField{Name: "core", Type: reflect.TypeFor[core](), PkgPath: reflect.TypeFor[core]().PkgPath()}
	return reflect.StructOf(append([]reflect.StructField{first}, t.fields...))
}

func (t *template) newCore(at sim.Vec) core {
	return core{Motion: sim.At(at), Public: t.public, Off: t.off}
}

func (t *template) start(c *sim.Context, state *core) {
	if state.Absent {
		return
	}
	p := t.begin(c, state)
	state.Shown, state.Started, p.changed = c.Now(), true, true
	for _, v := range t.vars {
		if state.Given&v.bit == 0 {
			v.set(&p.frame)
		}
	}
	for _, cargo := range t.carries {
		if *cargo.aboard(p) = cargo.initial; cargo.lives {
			p.stock(cargo)
		}
	}
	for _, slots := range [...][]*Slot{t.slots, t.guests} {
		for _, s := range slots {
			for _, start := range s.start {
				start(p)
			}
		}
	}
	for _, r := range t.rules {
		r.startTimer(p)
	}
	t.world.started.Raise(p, sim.None{})
	p.end()
}
