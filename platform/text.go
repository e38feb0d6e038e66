package platform

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// This file compiles the single values of a scenario.

// isScriptName reports whether a script can use text as a name. A pattern that counted the letters
// would take milliseconds to compile, at every start of the program.
func isScriptName(text string) bool {
	return utf8.RuneCountInString(text) <= 60 && wordPattern.MatchString(text)
}

var wordPattern = regexp.MustCompile(`^[\pL_][\pL\d_]*$`)

func source(node scenario.Node) script.Source {
	return script.Source{
		Text:   node.Text(),
		Report: func(offset int, help, problem string) { node.At(offset).Errorf(help, "%s", problem) },
		Warn:   func(offset int, help, doubt string) { node.At(offset).Warnf(help, "%s", doubt) },
		Where:  func(offset int) string { return node.At(offset).Where() },
	}
}

// resolved returns the value of the parameter that a node names as params.NAME, or else the node.
func (w *World) resolved(node scenario.Node) scenario.Node {
	if !node.IsText() {
		return node
	}
	name, ok := strings.CutPrefix(node.Text(), "params.")
	if value := w.doc.Section("params").Get(name); ok && value.IsText() {
		w.usedParams[name] = true
		return value
	}
	return node
}

// literal returns a value that is in a notation of scenarios rather than of scripts, or nil.
func (w *World) literal(node scenario.Node, want script.Type) *script.Expr {
	switch {
	case want.Kind == script.Position && !node.IsText():
		if at, ok := w.coordinates(node); ok {
			return script.ConstantPosition(at)
		}
		return script.Failed()
	case want.Kind == script.Invalid && node.IsMapping():
		return w.literal(node, positionType())
	case !node.IsText():
		if node.Text(); !node.Exists() {
			node.Errorf("set a value, or remove the line", "has no value")
		}
		return script.Failed()
	case want.Kind == script.Number:
		if x, ok := w.resolved(node).Quantity(want.Dim.Unit()); ok && (want != secondsType() || !w.isLength(node)) {
			return script.Constant(want, x)
		}
	case want.Kind == script.Handle:
		if e := w.global(w.resolved(node).Text(), want); e != nil && e.Type == want {
			return e
		}
	}
	return nil
}

// isLength reports whether a value is a length. Elsewhere in scenarios, "5 m" is also 5 minutes,
// which here would let a range pass for a period.
func (w *World) isLength(node scenario.Node) bool {
	_, ok := w.resolved(node).Quantity("m")
	return ok
}

// expression compiles a value that may draw random numbers.
func (w *World) expression(node scenario.Node, in *scope, want script.Want) *script.Expr {
	if e := w.literal(node, want.Type); e != nil {
		return e
	}
	in.at = node
	return w.compiler.Expression(source(node), in, want)
}

// fixed compiles a value that is known before the run.
func (w *World) fixed(node scenario.Node, want script.Want) *script.Expr {
	e := w.literal(node, want.Type)
	if e == nil {
		w.compiler.Under(script.Unguarded, func() { e = w.compiler.Steady(source(node), &scope{world: w, at: node}, want) })
	}
	if e.OK() && !e.Const {
		node.Errorf("write a value, or an expression of params", "this must be known before the run")
		return script.Failed()
	}
	return e
}

// textOrExpression is like expression for a value of any type. A bare word that names nothing is a
// text, since YAML has removed its quotes.
func (w *World) textOrExpression(node scenario.Node, in *scope, want script.Type) *script.Expr {
	if want.Kind == script.List {
		return w.listValue(node, in, want)
	}
	if node.IsText() && (want == textType() || want.Kind == script.Invalid) {
		text := w.resolved(node).Text()
		isWords := !strings.ContainsAny(text, `()."'+*/<>=`) && (text == "" || isScriptName(strings.Fields(text + " x")[0]))
		if known := in.Lookup(text, want) != nil || script.IsBuiltin(text); isWords && (want == textType() || !known && !strings.Contains(text, " - ")) {
			return script.ConstantHandle(textType(), uint64(w.Text(text)))
		}
	}
	return w.expression(node, in, script.Want{Type: want})
}

func (w *World) flag(node scenario.Node) bool {
	if node.IsText() {
		switch strings.ToLower(w.resolved(node).Text()) {
		case "yes", "on", "true":
			return true
		case "no", "off", "false":
			return false
		}
	}
	e := w.fixed(node, script.Want{Type: boolType()})
	return e.OK() && e.Bool(nil)
}

// choice returns a text, which must be one of the allowed ones if there are any.
func (w *World) choice(node scenario.Node, allowed []string) string {
	text := w.resolved(node).Text()
	if allowed != nil && node.IsText() && !slices.Contains(allowed, text) {
		node.Errorf(spelling.Help(text, "values", allowed), "%q is not one of the allowed values", text)
		return allowed[0]
	}
	return text
}

// handle returns what a node names, which must be of a type. It returns 0 after a problem.
func (w *World) handle(node scenario.Node, typeName string) uint64 {
	t, name := script.HandleOf(typeName), w.resolved(node).Text()
	switch e := w.global(name, t); {
	case typeName == script.Text:
		return uint64(w.Text(name))
	case e != nil && e.Type == t:
		return e.Handle(nil)
	case node.IsText():
		node.Errorf(w.nameHelp(name, t), "unknown %s %q", typeName, name)
	}
	return 0
}

// nameHelp lists the names of a type, unless there are many.
func (w *World) nameHelp(got string, t script.Type) string {
	var names []string
	for _, name := range w.globalNames {
		if slices.ContainsFunc(w.globals[name], func(e *script.Expr) bool { return e.Type == t }) {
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
	if !isScriptName(name) || script.IsKeyword(name) {
		at.Errorf("use up to 60 letters, digits and _, starting with a letter, and no word of the script language", "%q cannot be a name", name)
		return false
	}
	return true
}

// declare gives a name a constant meaning in all scripts. It may have one of each type.
func (w *World) declare(name string, at scenario.Node, e *script.Expr) {
	if slices.ContainsFunc(w.globals[name], func(o *script.Expr) bool { return o.Type == e.Type }) {
		at.Errorf("choose another name", "there is already %v called %q", e.Type, name)
		return
	}
	if w.globals[name] == nil {
		w.globalNames = append(w.globalNames, name)
	}
	w.globals[name] = append(w.globals[name], e)
}

func (w *World) declareHandle(typeName, name string, at scenario.Node, handle int) {
	w.declare(name, at, script.ConstantHandle(script.HandleOf(typeName), uint64(handle)))
}

// global returns the meaning of a name of the scenario that fits a type best, or nil.
func (w *World) global(name string, want script.Type) *script.Expr {
	meanings := w.globals[name]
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

// params compiles the name "params".
func (w *World) params() *script.Expr {
	e := &script.Expr{Type: script.Type{Kind: script.Object, Name: "list of params"}}
	if section := w.doc.Section("params"); section.IsMapping() {
		for _, p := range section.Entries() {
			e.Members = append(e.Members, script.Member{Name: p.Key, Get: func() *script.Expr { return w.param(p.Key, p.Value) }})
		}
	}
	return e
}

func (w *World) param(name string, node scenario.Node) *script.Expr {
	w.usedParams[name] = true
	switch {
	case !node.IsText():
		return script.Failed() // the loader reports it
	case w.doc.IsTextParam(name):
		return script.ConstantHandle(textType(), uint64(w.Text(node.Text())))
	case w.openParams[name]:
		node.Errorf("", "the value depends on itself")
		return script.Failed()
	}
	for _, unit := range []string{"", "m", "s", "W", "deg", "m/s"} { // as an angle, "5 W" is a longitude
		if x, ok := node.Quantity(unit); ok {
			return script.Constant(script.NumberOf(unit), x)
		}
	}
	text := node.Text()
	if !strings.Contains(text, "(") && !strings.Contains(text, "params.") && !startsNumber.MatchString(text) {
		if lower := strings.ToLower(text); lower == "true" || lower == "false" {
			return script.ConstantBool(lower == "true")
		}
		return script.ConstantHandle(textType(), uint64(w.Text(text)))
	}
	w.openParams[name] = true
	defer delete(w.openParams, name)
	if w.paramUses++; w.paramUses > maxParamUses {
		node.Errorf("write their values out", "params are computed from one another more than %d times", maxParamUses)
		return script.Failed()
	}
	return w.compiler.Expression(source(node), &scope{world: w, at: node}, script.Want{})
}

// maxParamUses stops params that each use the one before twice from taking exponential time.
const maxParamUses = 100_000

var startsNumber = regexp.MustCompile(`^[-+]?\.?\d`)
