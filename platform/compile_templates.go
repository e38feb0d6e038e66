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
)

// readTemplates finds the templates that can have platforms. Other templates may be incomplete: for
// example, the rules of a base template may use parts that only its descendants have.
func (c *compiler) readTemplates() {
	before := c.doc.Problems()
	entries := c.source.entries("templates")
	dropped := c.doc.Problems() > before // such as the second template of a name
	for _, e := range entries {
		ValidName(e.Key, e.Value.Key())
		before := c.doc.Problems()
		e.Value.Known(templateKeyNames()...)
		c.definitions.list = append(c.definitions.list,
			&definition{name: e.Key, node: e.Value, incomplete: dropped || c.doc.Problems() > before})
	}
	for _, d := range c.definitions.list {
		c.definitions.trace(d)
	}
	for _, entry := range c.doc.Section("platforms").Items() {
		if t := c.use(c.definitions.namedAt(entry.Get("template"))); t != nil {
			t.listed = true
		}
	}
	for _, d := range c.definitions.list {
		if !d.extended && !d.node.Included() {
			c.use(d)
		}
	}
	for i := 0; i < len(c.world.templates); i++ {
		t := c.world.templates[i]
		t.useOffspring()
		for _, e := range override(t.merged("aboard"), t.merged("room")) {
			t.readLivingCargo(e)
		}
	}
}

// use returns the template of a definition, or nil after a problem.
func (c *compiler) use(d *definition) *template {
	w := c.world
	if d == nil {
		return nil
	}
	if i := slices.IndexFunc(w.templates, func(t *template) bool { return t.name == d.name }); i >= 0 {
		return w.templates[i]
	}
	if len(w.templates) == maxTemplates {
		d.node.Key().Errorf("use variables to distinguish platforms",
			"the platforms of a scenario can use at most %d templates", maxTemplates)
		return nil
	}
	t := &template{
		compiler: c,
		world:    w,
		name:     d.name,
		at:       d.node.Key(),
		line:     d.line,
		number:   len(w.templates),
		doc:      d.node.Get("doc").Text(),
	}
	t.handle = Template(t.number + 1)
	t.size = reflect.TypeFor[core]().Size()
	t.public = public{Strength: 1, Signature: 1}
	w.templates = append(w.templates, t)
	c.names.declareHandle(templateName, t.name, t.at, t.number+1)
	for _, ancestor := range t.line {
		c.readPublic(ancestor.node, &t.public)
		t.addParts(ancestor.node.Get("parts").Entries())
	}
	t.findParts()
	return t
}

var spawnPattern = regexp.MustCompile(`\bspawn\s*\(\s*(?:template\s*=\s*)?([\pL_][\pL\d_]*)`)

// useOffspring finds the templates that t carries or spawns. These templates are needed before any
// part is installed, so t's scripts are searched as text rather than compiled.
func (t *template) useOffspring() {
	c := t.compiler
	for _, e := range slices.Concat(t.merged("carries"), t.merged("aboard"), t.merged("room")) {
		c.use(c.definitions.named(e.Key))
	}
	for _, d := range t.line {
		for _, g := range spawnPattern.FindAllStringSubmatch(c.names.scriptsOf(d), -1) {
			c.use(c.definitions.named(g[1]))
		}
	}
	for _, s := range t.slots {
		if s.broken {
			continue
		}
		for _, f := range settingFields(s.part.settings) {
			if node := s.Setting(settingName(f)); f.Type == reflect.TypeFor[Template]() && node.IsText() {
				c.use(c.definitions.named(c.source.resolved(node).Text()))
			}
		}
	}
}

// spawns notes that the platforms of parent can spawn those of a template.
func (c *compiler) spawns(parent *template, of Template) {
	if of != 0 {
		t := c.world.templates[of-1]
		t.spawned, t.parents = true, append(t.parents, parent)
		if r := c.currentRule; r != nil {
			r.spawns = append(r.spawns, t)
		}
	}
}

// incomplete reports whether t may lack names because of a problem that has been reported.
func (t *template) incomplete() bool {
	return slices.ContainsFunc(t.line, func(d *definition) bool { return d.incomplete })
}

// merged returns the entries of a key in the template and all its ancestors. A later entry replaces
// an earlier entry of the same name.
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
func (c *compiler) readPublic(node scenario.Node, to *public) {
	if n := node.Get("side"); n.Exists() {
		to.Side = uint32(c.values.handle(n, sideName))
	}
	if n := node.Get("status"); n.Exists() {
		to.Status = uint32(c.values.handle(n, script.Text))
	}
	for _, item := range node.Get("group").Items() {
		to.Groups |= c.group(item).bit()
	}
	if n := node.Get("strength"); n.Exists() {
		to.Strength = c.values.number(`min:"0" max:"1e15"`, n, plainType())
	}
	if n := node.Get("signature"); n.Exists() {
		to.Signature = c.values.number(`min:"0" max:"1e15"`, n, plainType())
	}
}

// addParts adds the parts of one definition. An entry with the name of an inherited part changes
// that part's settings. If the entry is of another kind it replaces the part, and if the entry is
// "none" it removes the part.
func (t *template) addParts(entries []scenario.Entry) {
	for _, e := range entries {
		s := t.slot(e.Key)
		is := e.Value.Get("is")
		switch {
		case s != nil && e.Value.IsText() && e.Value.Text() == "none":
			t.slots = slices.DeleteFunc(t.slots, func(o *Slot) bool { return o == s })
			continue
		case s == nil:
			s = &Slot{compiler: t.compiler, template: t, name: e.Key}
			t.slots = append(t.slots, s)
		case is.Exists() && is.Text() != s.Setting("is").Text():
			s.settings = nil
		}
		s.at = e.Value
		if e.Value.IsText() {
			s.settings = []scenario.Entry{{Key: "is", Value: e.Value}}
			continue
		}
		s.settings = override(s.settings, e.Value.Entries())
	}
}

// findParts looks up what each part is.
func (t *template) findParts() {
	c := t.compiler
	if len(t.slots) > maxParts {
		t.slots[maxParts].Errorf("", "a template has at most %d parts", maxParts)
		t.slots = t.slots[:maxParts]
	}
	var names []string
	for _, part := range c.catalogue {
		if part.service == (t == c.services) {
			names = append(names, part.Name)
		}
	}
	what := map[bool]string{false: "part", true: "service"}[t == c.services]
	for i, s := range t.slots {
		is := s.Setting("is")
		name := c.source.resolved(is).Text()
		s.bit = 1 << i
		s.broken = !slices.Contains(names, name)
		t.checkName(s.name, s.at.Key())
		switch {
		case !is.Exists():
			s.Errorf("add \"is: NAME\"; "+spelling.Help(s.name, what+"s", names),
				"it does not specify what kind of %s it is", what)
		case s.broken:
			is.Errorf(spelling.Help(name, what+"s", names), "unknown %s %q", what, name)
		default:
			s.part = c.catalogue[slices.IndexFunc(c.catalogue, func(p Part) bool {
				return p.Name == name && p.service == (t == c.services)
			})]
		}
	}
}

func (c *compiler) readServices() {
	c.services.addParts(c.source.entries("services"))
	c.services.findParts()
}

func (t *template) checkMovers() {
	movers := slices.DeleteFunc(slices.Clone(t.slots), func(s *Slot) bool {
		return s.part.Role != MoverRole
	})
	if len(movers) > 1 {
		movers[1].Errorf("give it the name "+movers[0].name+" to replace that one",
			"%s already has a mover", t.name)
	}
}

// checkName reports a name of a part or variable that scripts could not use.
func (t *template) checkName(name string, at scenario.Node) {
	if ValidName(name, at) && (isOwnName(name) || name == "it" || name == "params") {
		at.Errorf("choose another name", "every platform already has %q", name)
	}
}

// addField adds a field to the state, and returns its offset.
func (t *template) addField(name string, of reflect.Type) uintptr {
	if !token.IsIdentifier(name) {
		name = "field"
	}
	for n, base := 2, name; slices.ContainsFunc(t.fields,
		func(f reflect.StructField) bool { return f.Name == name }) || name == "core" || name == "_"; n++ {
		name = fmt.Sprint(base, "_", n)
	}
	field := reflect.StructField{Name: name, Type: of}
	if !token.IsExported(name) {
		field.PkgPath = reflect.TypeFor[core]().PkgPath()
	}
	align := uintptr(of.Align())
	offset := (t.size + align - 1) / align * align
	t.fields = append(t.fields, field)
	t.size = offset + of.Size()
	return offset
}

// family implements World.Family.
func (c *compiler) family(name scenario.Node) (family []Template) {
	d := c.definitions.namedAt(name)
	for _, t := range c.world.templates {
		if d != nil && t.is(d.name) {
			family = append(family, t.handle)
		}
	}
	return family
}
