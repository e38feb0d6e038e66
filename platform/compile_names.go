package platform

import (
	"hash/fnv"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// symbols holds the names that all scripts of a scenario know, and gives texts their handles.
type symbols struct {
	world *World
	// globals holds the meanings of each name, at most one of each type.
	globals map[string][]*script.Expr
	// declared holds the keys of globals in the order of their declaration.
	declared []string
	// places holds the meanings that are positions, which are few among the names of many platforms.
	places map[string]*script.Expr
	// uncalled holds the scenario's tables and functions that no script has called.
	uncalled map[string]scenario.Node
	// bodies holds the text of each function.
	bodies map[string]string
	// endlessTables names the lookup tables that have the value inf.
	endlessTables []string
	// givenTexts holds the texts that a value can have, but not those that are only compared.
	givenTexts map[Text]bool
	// comparedTexts holds the texts that a script compares a value with.
	comparedTexts map[string]bool
	sources       textSources
	drawn         drawnNames
	// hidden holds where each name is declared that an attribute of every platform hides.
	hidden map[string]scenario.Node
	// incomplete is set if a file that may name platforms could not be read.
	incomplete bool
}

func newSymbols(w *World) *symbols {
	return &symbols{
		world:         w,
		globals:       map[string][]*script.Expr{},
		places:        map[string]*script.Expr{},
		uncalled:      map[string]scenario.Node{},
		bodies:        map[string]string{},
		givenTexts:    map[Text]bool{},
		comparedTexts: map[string]bool{},
		sources:       newTextSources(),
		drawn:         drawnNames{items: map[script.Type]map[Text]*script.Expr{}},
		hidden:        map[string]scenario.Node{},
	}
}

// text implements World.Text.
func (sym *symbols) text(s string) Text {
	t := sym.intern(s)
	sym.givenTexts[t] = true
	return t
}

func (sym *symbols) intern(s string) Text {
	if s == "" {
		return 0
	}
	h := fnv.New32a()
	h.Write([]byte(s))
	for sum := h.Sum32(); ; sum++ {
		known, taken := sym.world.texts[Text(sum)]
		if !taken {
			sym.world.texts[Text(sum)] = s
		}
		if !taken || known == s {
			return Text(sum)
		}
	}
}

// expectTexts makes room for n more texts.
func (sym *symbols) expectTexts(n int) {
	sym.world.texts = withRoom(sym.world.texts, n)
	sym.givenTexts = withRoom(sym.givenTexts, n)
}

// expectNames makes room for n more declarations.
func (sym *symbols) expectNames(n int) {
	sym.globals = withRoom(sym.globals, n)
	sym.declared = slices.Grow(sym.declared, n)
}

// withRoom returns m, or a copy that can take n more keys. A map that grows by itself hashes its
// keys again each time that it doubles.
func withRoom[K comparable, V any](m map[K]V, n int) map[K]V {
	if n <= len(m) {
		return m
	}
	larger := make(map[K]V, len(m)+n)
	maps.Copy(larger, m)
	return larger
}

// help lists the names of a type, unless there are many.
func (sym *symbols) help(got string, t script.Type) string {
	var names []string
	for _, name := range sym.declared {
		if slices.ContainsFunc(sym.globals[name], func(e *script.Expr) bool { return e.Type == t }) {
			names = append(names, name)
		}
	}
	const listed = 30
	switch near := spelling.Nearest(got, names); {
	case len(names) == 0:
		return "declare it under " + t.Name + "s"
	case len(names) > listed && near != "":
		return "did you mean \"" + near + "\"?"
	case len(names) > listed:
		return ""
	}
	return spelling.Help(got, "", names)
}

// ValidName reports whether a name can be used in scripts, and reports a problem if not.
func ValidName(name string, at scenario.Node) bool {
	if !script.IsWord(name) || script.IsKeyword(name) {
		at.Errorf(script.NameHelp, "%q is not a valid name", name)
		return false
	}
	return true
}

// declare gives a name a constant meaning in all scripts. A name may have one meaning of each type.
func (sym *symbols) declare(name string, at scenario.Node, e *script.Expr) {
	meanings := sym.globals[name]
	if slices.ContainsFunc(meanings, func(o *script.Expr) bool { return o.Type == e.Type }) {
		at.Errorf("choose another name", "there is already %v called %q", e.Type, name)
		return
	}
	if hiddenByAttribute(name, e.Type) {
		sym.hidden[name] = at
	}
	if e.Type == positionType() {
		sym.places[name] = e
	}
	if meanings == nil {
		sym.declared = append(sym.declared, name)
	}
	sym.globals[name] = append(meanings, e)
}

// declareFailed declares a name whose declaration has a problem, so that its uses report no others.
func (sym *symbols) declareFailed(name string, at scenario.Node) {
	if sym.globals[name] == nil {
		sym.declare(name, at, script.Failed())
	}
}

// refuseIfHiding is called where a script uses an attribute that every platform has.
func (sym *symbols) refuseIfHiding(attribute string) {
	if at, ok := sym.hidden[attribute]; ok {
		delete(sym.hidden, attribute)
		at.Warn(warning.Refused, "choose another name",
			"a script uses %s, which has a built-in meaning that hides this one", attribute)
	}
}

// hiddenByAttribute reports whether a declared name of type t would be silently hidden in scripts
// by an attribute that every platform has.
func hiddenByAttribute(name string, t script.Type) bool {
	switch name {
	case "position", "self", "parent", "nobody":
		return interchangeable(t, positionType())
	case "side":
		return t == script.HandleOf(sideName)
	}
	return false
}

func (sym *symbols) declareHandle(typeName, name string, at scenario.Node, handle int) {
	sym.declare(name, at, script.ConstantHandle(script.HandleOf(typeName), uint64(handle)))
}

// global returns the meaning of a name of the scenario that fits a type best, or nil.
func (sym *symbols) global(name string, want script.Type) *script.Expr {
	meanings := sym.globals[name]
	for _, t := range []script.Type{want, positionType(), platformType()} {
		if e := firstWith(meanings, func(e *script.Expr) bool { return e.Type == t }); e != nil {
			return e
		}
	}
	if meanings == nil {
		return nil
	}
	return meanings[0]
}

// allTexts returns the texts in no particular order. Builder.DefineTexts sorts them.
func (sym *symbols) allTexts() []string {
	return slices.AppendSeq(slices.Clone(sym.declared), maps.Values(sym.world.texts))
}

func (sym *symbols) isPlatform(name string) bool {
	e := sym.global(name, platformType())
	return e != nil && e.Type == platformType()
}

var callPattern = regexp.MustCompile(`([\pL_][\pL\d_]*)\s*\(`)

// scripts returns the texts of the definition's own rules and processes.
func (d *definition) scripts() []string {
	return slices.Concat(d.node.Get("rules").Words(), d.node.Get("process").Words())
}

// scriptsOf returns the text of the scripts of a definition, and of the functions that they may call.
func (sym *symbols) scriptsOf(d *definition) string {
	texts := d.scripts()
	added := map[string]bool{}
	for i := 0; i < len(texts) && len(sym.bodies) > 0; i++ {
		for _, g := range callPattern.FindAllStringSubmatch(texts[i], -1) {
			if !added[g[1]] {
				texts = append(texts, sym.bodies[g[1]])
				added[g[1]] = true
			}
		}
	}
	return strings.Join(texts, "\n")
}

// declareTable declares a table, which is nil if it has a problem.
func (sym *symbols) declareTable(name string, at scenario.Node, table *script.Table) {
	if table != nil && table.Key.Kind != script.Number {
		for _, row := range table.Rows {
			sym.drawn.keys = append(sym.drawn.keys, row.Name)
		}
	}
	e := sym.declareCallable(name, at, func(c *script.Call) *script.Expr {
		if table == nil {
			return script.Failed()
		}
		return sym.compileLookup(table, c)
	})
	e.Table = func() *script.Table {
		delete(sym.uncalled, name)
		return table
	}
}

// declareCallable declares a table or a function, and warns later if no script calls it.
func (sym *symbols) declareCallable(
	name string, at scenario.Node, compile func(*script.Call) *script.Expr,
) *script.Expr {
	if ValidName(name, at) && isReservedFunction(name) {
		at.Errorf("choose another name", "every platform already has the function %s", name)
	}
	if !at.Included() {
		sym.uncalled[name] = at
	}
	e := script.NewFunction(func(c *script.Call) *script.Expr {
		delete(sym.uncalled, name)
		return compile(c)
	})
	sym.declare(name, at, e)
	return e
}
