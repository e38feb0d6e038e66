package platform

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// This file compiles the single values of a scenario.

// valueCompiler turns a node into an expression, whether it holds a literal, a param or a script.
type valueCompiler struct {
	*compilation
	compiler *compiler
	// openParams holds the params that are being compiled.
	openParams map[string]bool
	// paramUses counts how often a param has been compiled as a script.
	paramUses int
}

func source(node scenario.Node) script.Source {
	return script.Source{
		Text:     node.Text(),
		Report:   func(offset int, help, problem string) { node.At(offset).Errorf(help, "%s", problem) },
		Warn:     func(offset int, code, help, doubt string) { node.At(offset).Warn(code, help, "%s", doubt) },
		Where:    func(offset int) string { return node.At(offset).Where() },
		Position: node.Position,
	}
}

// globalScope returns the scope of a value that belongs to no platform.
func (vc *valueCompiler) globalScope(at scenario.Node) *scope {
	return &scope{compiler: vc.compiler, at: at}
}

// number returns a number that is known before the run. limits has the tags min, max and above.
func (vc *valueCompiler) number(limits reflect.StructTag, node scenario.Node, t script.Type) float64 {
	return vc.compiler.common.fixedNumber(limits, node, t)
}

// literal returns a value that is in a notation of scenarios rather than of scripts, or nil.
func (vc *valueCompiler) literal(node scenario.Node, want script.Type) *script.Expr {
	switch {
	case want.Kind == script.Position && !node.IsText():
		if at, ok := vc.coordinates(node); ok {
			return script.ConstantPosition(at)
		}
		return script.Failed()
	case want.Kind == script.Invalid && node.IsMapping():
		return vc.literal(node, positionType())
	case !node.IsText():
		node.Text()
		if !node.Exists() {
			node.Errorf("set a value, or remove the line", "has no value")
		}
		return script.Failed()
	case want.Kind == script.Number:
		if x, ok := quantityIn(vc.source.resolved(node), want.Dim.Unit()); ok &&
			(want != secondsType() || !vc.source.isLength(node)) {
			return script.Constant(want, x)
		}
	case want.Kind == script.Handle:
		name := vc.source.resolved(node).Text()
		if e := vc.names.global(name, want); e != nil && e.Type == want {
			vc.refs.value(node, analysis.Kind(want.Name).Named(name))
			return e
		}
	}
	return nil
}

// quotientPattern matches a number in the notation of scripts that a slash follows, directly or
// after a unit. Its group is all that follows the number.
var quotientPattern = regexp.MustCompile(
	`^[-+−]?[\d_.]+(?:[eE][-+]?\d+)?\s*((?:1|[\pL°][\pL\d]*)?\s*/.*)$`)

// quantityIn is Node.Quantity, but leaves a quotient such as 48/h to the scripts. They divide, and
// h may be a variable.
func quantityIn(node scenario.Node, unit string) (float64, bool) {
	x, ok := node.Quantity(unit)
	if !ok || !strings.Contains(node.Text(), "/") {
		return x, ok
	}
	g := quotientPattern.FindStringSubmatch(textfile.PlainSpaces(node.Text()))
	if g == nil {
		return x, true
	}
	_, isSymbol := quantity.FindUnit(g[1])
	return x, isSymbol
}

// expression compiles a value that may draw random numbers.
func (vc *valueCompiler) expression(node scenario.Node, in *scope, want script.Want) *script.Expr {
	if e := vc.literal(node, want.Type); e != nil {
		return e
	}
	in.at = node
	return vc.scripts.Expression(source(node), in, want)
}

// fixed compiles a value that is known before the run.
func (vc *valueCompiler) fixed(node scenario.Node, want script.Want) *script.Expr {
	e := vc.literal(node, want.Type)
	if e == nil {
		vc.scripts.Under(script.Unguarded, func() {
			e = vc.scripts.Steady(source(node), vc.globalScope(node), want)
		})
	}
	if e.OK() && !e.Const {
		node.Errorf("write a value, or an expression of params", "this must be known before the run")
		return script.Failed()
	}
	return e
}

// textOrExpression is like expression for a value of any type. A bare word that names nothing is a
// text, since YAML has removed its quotes.
func (vc *valueCompiler) textOrExpression(node scenario.Node, in *scope, want script.Type) *script.Expr {
	if want.Kind == script.List {
		return vc.listValue(node, in, want)
	}
	if node.IsText() && (want == textType() || want.Kind == script.Invalid) {
		text := vc.source.resolved(node).Text()
		isWords := !strings.ContainsAny(text, `()."'+*/<>=`) &&
			(text == "" || script.IsWord(strings.Fields(text + " x")[0]))
		meaning := in.Lookup(text, want)
		known := (meaning != nil && !meaning.Yields) || script.IsBuiltin(text)
		if meaning != nil && meaning.Yields && want != textType() {
			node.Warn(warning.Refused,
				fmt.Sprintf(`for its value write (%s), and for the text '"%[1]s"'`, text),
				"on its own, this word could be a value or a text")
		}
		if isWords && (want == textType() || (!known && !strings.Contains(text, " - "))) {
			return vc.text(node, text)
		}
	}
	return vc.expression(node, in, script.Want{Type: want})
}

// text compiles a text that is the value of a node.
func (vc *valueCompiler) text(node scenario.Node, text string) *script.Expr {
	value := script.ConstantHandle(textType(), uint64(vc.names.text(text)))
	vc.refs.text(node, value)
	vc.noteIfParam(node, value)
	return value
}

// noteIfParam notes a text that a param gives. value is nil for one that no script can compare.
func (vc *valueCompiler) noteIfParam(node scenario.Node, value *script.Expr) {
	if strings.HasPrefix(node.Path(), "params.") || (node.IsText() && strings.HasPrefix(node.Text(), "params.")) {
		vc.names.sources.passedParams[value] = true
	}
}

func (vc *valueCompiler) flag(node scenario.Node) bool {
	if node.IsText() {
		switch strings.ToLower(vc.source.resolved(node).Text()) {
		case "yes", "on", "true":
			return true
		case "no", "off", "false":
			return false
		}
	}
	e := vc.fixed(node, script.Want{Type: boolType()})
	return e.OK() && e.Bool(nil)
}

// handle returns what a node names, which must be of a type. It returns 0 after a problem.
func (vc *valueCompiler) handle(node scenario.Node, typeName string) uint64 {
	t := script.HandleOf(typeName)
	name := vc.source.resolved(node).Text()
	switch e := vc.names.global(name, t); {
	case typeName == script.Text:
		vc.refs.text(node, nil)
		vc.noteIfParam(node, nil)
		return uint64(vc.names.text(name))
	case e != nil && e.Type == t:
		vc.refs.value(node, analysis.Kind(typeName).Named(name))
		return e.Handle(nil)
	case node.IsText():
		node.Errorf(vc.names.help(name, t), "unknown %s %q", typeName, name)
	}
	return 0
}

func paramsType() script.Type { return script.Type{Kind: script.Object, Name: "list of params"} }

// params compiles the name "params".
func (vc *valueCompiler) params() *script.Expr {
	e := &script.Expr{Type: paramsType()}
	if section := vc.doc.Section("params"); section.IsMapping() {
		for _, p := range section.Entries() {
			e.Members = append(e.Members, script.Member{Name: p.Key, Get: func() *script.Expr {
				return vc.param(p.Key, p.Value)
			}})
		}
	}
	return e
}

func (vc *valueCompiler) param(name string, node scenario.Node) *script.Expr {
	vc.source.usedParams[name] = true
	switch {
	case !node.IsText():
		return script.Failed() // the loader reports it
	case vc.doc.IsTextParam(name):
		return vc.text(node, node.Text())
	case vc.openParams[name]:
		node.Errorf("", "the value depends on itself")
		return script.Failed()
	}
	// Watts come before angles, among which "5 W" is a longitude.
	for _, unit := range []string{"", "m", "s", "W", "deg", "m/s", "1/s", "kg", "J", "m3"} {
		if x, ok := quantityIn(node, unit); ok {
			return script.Constant(script.NumberOf(unit), x)
		}
	}
	text := node.Text()
	if x, ok := (quantity.Measure{Unbounded: true}).Infinity(text); ok {
		return script.Constant(plainType(), x)
	}
	if !isComputedParam(text) {
		if lower := strings.ToLower(text); lower == "true" || lower == "false" {
			return script.ConstantBool(lower == "true")
		}
		return vc.text(node, text)
	}
	vc.openParams[name] = true
	defer delete(vc.openParams, name)
	vc.paramUses++
	if vc.paramUses > maxParamUses {
		node.Errorf("specify their values directly",
			"params are computed from one another more than %d times", maxParamUses)
		return script.Failed()
	}
	return vc.scripts.Expression(source(node), vc.globalScope(node), script.Want{})
}

// isComputedParam reports whether the value of a param is an expression rather than a text.
func isComputedParam(text string) bool {
	return strings.Contains(text, "(") || strings.Contains(text, "params.") ||
		startsNumber.MatchString(text)
}

// maxParamUses prevents exponential compile time in a chain of params where each param uses the
// previous param twice.
const maxParamUses = 100_000

var startsNumber = regexp.MustCompile(`^[-+−]?\.?\d`)

func (vc *valueCompiler) cellValue(cell scenario.Node, t script.Type) *script.Expr {
	if t.Kind == script.Position {
		at, _ := vc.compiler.places.position(cell)
		return script.ConstantPosition(at)
	}
	return script.ConstantHandle(t, vc.handle(cell, t.Name))
}

// coordinates reads {x: 1 km, y: 2 km}, [1 km, 2 km] or {lat: 40 deg, lon: -74 deg}.
func (vc *valueCompiler) coordinates(node scenario.Node) (sim.Vec, bool) {
	w := vc.world
	names := w.axisNames()
	before := vc.doc.Problems()
	var axes []scenario.Node
	switch items := node.IsList(); {
	case node.Get("lat").Written() && !w.earth:
		node.Errorf("add \"space: {kind: earth}\", or write x and y", "a latitude can be used only on the earth")
	case items && w.earth:
		node.Errorf("write {lat: 40 deg, lon: -74 deg}", "in a list, the order of latitude and longitude is ambiguous")
	case items && (len(node.Items()) < 2 || len(node.Items()) > 3):
		node.Errorf("write [x, y] or [x, y, z]", "a position has two or three coordinates")
	case items:
		axes = node.Items()
	case !node.Exists():
		node.Errorf("write {"+names[0]+": ..., "+names[1]+": ...}", "has no value")
	default:
		node.Known(names[:]...)
		axes = []scenario.Node{node.Get(names[0]), node.Get(names[1])}
		if node.Get(names[2]).Written() {
			axes = append(axes, node.Get(names[2]))
		}
	}
	var v [3]float64
	for i := 0; i < len(axes) && vc.doc.Problems() == before; i++ {
		v[i] = vc.number(w.axisLimits(i), axes[i], w.axisType(i))
	}
	if v[2] != 0 && w.space.Spec().Dims == 2 {
		axes[2].Errorf("give the space three lengths", "the space has no third axis")
	}
	return vc.atlas.locate(sim.Vec{X: v[0], Y: v[1], Z: v[2]}), vc.doc.Problems() == before
}
