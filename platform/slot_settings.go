package platform

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Number is a setting that is computed whenever the part reads it, so it may be a distribution, or
// use the time and the platform's variables. One that was left out is 0.
type Number struct {
	expr *script.Expr
	word string
	node *scenario.Node
	// inputs is nil if expr is nil or a constant.
	inputs *settingInputs
	// wait is nil unless the number is a time.
	wait *wait
	// low and high are the bounds of expr, which handlers ask for.
	low, high float64
}

// Given reports whether the setting has a value, from the scenario or by default.
func (n Number) Given() bool { return n.expr != nil || n.word != "" }

// Word returns the word that was written instead of a number, if the tag enum allows any.
func (n Number) Word() string { return n.word }

// Of computes the number, in its base unit.
func (n Number) Of(p *Platform) float64 {
	if n.expr == nil {
		return 0
	}
	return n.expr.Number(&p.frame)
}

// Duration computes a number of seconds as a duration.
func (n Number) Duration(p *Platform) sim.Duration { return sim.FromSeconds(n.Of(p)) }

// Fixed returns the number, if it is known before the run.
func (n Number) Fixed() (float64, bool) {
	low, high := n.Range()
	return low, low == high
}

// Range returns bounds of the number, which may be infinite.
func (n Number) Range() (low, high float64) { return n.low, n.high }

// Highest returns the upper bound of a number from which a limit of the engine is derived. It
// reports a problem if there is none.
func (n Number) Highest() float64 {
	_, high := n.Range()
	if math.IsInf(high, 1) {
		n.node.Errorf(fmt.Sprintf("limit it, as in min(%s, %s)", n.node.Text(), n.expr.Type.Dim.Example()),
			"the maximum value must be known before the run")
		return 0
	}
	return high
}

// Formula is a setting like Number that also knows a record T as "it".
type Formula[T any] struct{ number Number }

// Given reports whether the setting has a value.
func (f Formula[T]) Given() bool { return f.number.Given() }

// Fixed returns the number, if it is known before the run.
func (f Formula[T]) Fixed() (float64, bool) { return f.number.Fixed() }

// Range returns bounds of the number, which may be infinite.
func (f Formula[T]) Range() (low, high float64) { return f.number.Range() }

// Of computes the number for a record.
func (f Formula[T]) Of(p *Platform, it T) float64 {
	before, used := p.frame.It, len(p.words)
	p.frame.It = p.reserve(unsafe.Sizeof(it))
	*(*T)(p.frame.It) = it
	x := f.number.Of(p)
	p.frame.It, p.words = before, p.words[:used]
	return x
}

// formula is implemented by pointers to Number and Formula.
type formula interface {
	// parts returns the number to set, and the type of "it" or nil.
	parts() (*Number, reflect.Type)
}

func (n *Number) parts() (*Number, reflect.Type)     { return n, nil }
func (f *Formula[T]) parts() (*Number, reflect.Type) { return &f.number, reflect.TypeFor[T]() }

func settingName(f reflect.StructField) string {
	return cmp.Or(f.Tag.Get("param"), strings.ToLower(f.Name))
}

// settingFields lists the settings in a struct, and those in the structs that it embeds.
func settingFields(t reflect.Type) []reflect.StructField {
	return slices.DeleteFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
		return !f.IsExported() || f.Anonymous
	})
}

// readSettings returns a pointer to the part's settings.
func (s *Slot) readSettings() any {
	to := reflect.New(s.part.settings)
	names := append([]string{"is"}, s.readFields(to.Elem(), s.Setting)...)
	if !s.part.service {
		names = append(names, "enabled")
		if node := s.Setting("enabled"); node.Exists() && !s.compiler.values.flag(node) {
			s.template.off |= s.bit
		}
	}
	for _, e := range s.settings {
		if !slices.Contains(names, e.Key) {
			e.Value.Key().Errorf(spelling.Help(e.Key, "settings", names[1:]),
				"a %s has no such setting", s.part.Name)
		}
	}
	return to.Interface()
}

// ReadMapping reads a mapping within a setting of type scenario.Node into a struct, whose fields
// are like those of a part's settings. It reports unknown keys.
func ReadMapping[S any](s *Slot, mapping scenario.Node) *S {
	to := new(S)
	mapping.Known(s.readFields(reflect.ValueOf(to).Elem(), mapping.Get)...)
	return to
}

// readFields sets the fields of a struct of settings, and returns their names.
func (s *Slot) readFields(to reflect.Value, get func(name string) scenario.Node) (names []string) {
	for _, f := range settingFields(to.Type()) {
		names = append(names, settingName(f))
		node := get(settingName(f))
		text, hasDefault := f.Tag.Lookup("default")
		switch {
		case node.Exists():
		case hasDefault:
			node = node.With(text)
		case f.Tag.Get("optional") != "yes":
			node.Errorf(s.settingHelp(f), "missing: every %s needs this setting", s.part.Name)
		}
		if kind := f.Tag.Get("names"); kind != "" {
			s.Refers(node, kind)
		}
		s.readSetting(f, node, to.FieldByIndex(f.Index).Addr().Interface())
	}
	return names
}

func (s *Slot) settingHelp(f reflect.StructField) string {
	help := f.Tag.Get("doc")
	if s.part.Example != "" {
		help += "; for example " + s.part.Example
	}
	return strings.TrimPrefix(help, "; ")
}

func (s *Slot) readSetting(f reflect.StructField, node scenario.Node, to any) {
	c := s.compiler
	if raw, ok := to.(*scenario.Node); ok {
		*raw = c.source.resolved(node)
		return
	}
	if !node.Exists() {
		return
	}
	switch to := to.(type) {
	case formula:
		s.readNumber(f.Tag, node, to)
	case *bool:
		*to = c.values.flag(node)
	case *string:
		*to = c.source.choice(node, words(f.Tag.Get("enum")))
	case *[]string:
		for _, item := range node.Items() {
			*to = append(*to, c.source.choice(item, words(f.Tag.Get("enum"))))
		}
	case *float64:
		isCompass := false
		if f.Tag.Get("compass") == "yes" && node.IsText() {
			*to, isCompass = quantity.ReadCompass(c.source.resolved(node).Text())
		}
		if !isCompass {
			*to = s.fixedNumber(f.Tag, node, s.numberType(f.Tag.Get("unit")))
		}
	case *sim.Duration:
		*to = sim.FromSeconds(s.fixedNumber(f.Tag, node, secondsType()))
	case *sim.Time:
		var isPoint bool
		if *to, isPoint = c.source.resolved(node).Time(); !isPoint {
			*to = sim.Time(sim.FromSeconds(s.fixedNumber(f.Tag, node, secondsType())))
		}
	case *int:
		*to = whole(node, s.fixedNumber(f.Tag, node, plainType()))
	case *Stretch:
		*to = c.values.stretch(node)
	case *sim.Vec:
		*to, _ = c.places.position(node)
	case *Selection:
		*to = c.selection(node)
		to.idle = !s.Setting(settingName(f)).Exists()
	case *Template:
		*to = Template(c.values.handle(node, templateName))
		c.spawns(s.template, *to)
	case **MessageType:
		*to = s.chooseMessage(node)
	case *Route:
		*to = c.places.routeOf(node)
	case *Area:
		*to = c.places.areaOf(node)
	default:
		name := handleName(f.Type)
		if name == "" {
			panic(fmt.Sprintf("setting %s cannot have the type %v", f.Name, f.Type))
		}
		reflect.ValueOf(to).Elem().SetUint(c.values.handle(node, name))
	}
}

func (s *Slot) readNumber(tag reflect.StructTag, node scenario.Node, to formula) {
	n, it := to.parts()
	n.node = &node
	word := s.compiler.source.resolved(node)
	if word.IsText() && slices.Contains(words(tag.Get("enum")), word.Text()) {
		n.word = word.Text()
		return
	}
	scope := s.template.scope()
	if it != nil {
		scope.it = s.layoutOf(it)
	}
	want := script.Want{Type: s.numberType(tag.Get("unit"))}
	choosesUnit := tag.Get("unit") == "own" && !s.hasOwn
	if choosesUnit {
		want = script.Want{}
	}
	var e *script.Expr
	var inputs *settingInputs
	var law *script.Law
	compile := func() *script.Expr {
		e, inputs = s.compileSetting(node, scope, want)
		return e
	}
	isTime := tag.Get("unit") == "s" && !s.part.service
	switch {
	case isTime:
		_, law = s.compiler.scripts.Law(compile)
	case it != nil: // It is computed anew for each record.
		compile().Decides()
	default:
		s.keeps(compile())
	}
	if choosesUnit && e.OK() && e.Type.Kind != script.Number {
		node.Errorf("", "expected a number, not %v", e.Type)
		return
	}
	if choosesUnit {
		s.own = e.Type.Dim
		s.hasOwn = true
		s.broken = !e.OK()
	}
	if e.OK() {
		n.expr = s.limited(tag, node, e)
		n.low, n.high = n.expr.Range()
	}
	if e.OK() && isTime {
		n.wait = s.template.newWait(s.name + "." + s.nameOfSetting(node))
		n.expr = n.wait.setLength(n.expr, law)
	}
	if e.OK() && !e.Const {
		n.inputs = inputs
		value := *n
		s.compiler.deferred.last = append(s.compiler.deferred.last, func() { s.refuseMissedChange(value) })
	}
}

// nameOfSetting returns the name of the setting that a node is or lies in, or "".
func (s *Slot) nameOfSetting(node scenario.Node) string {
	f, _ := s.settingAround(node)
	return settingName(f)
}

// Number compiles a value within a setting of type scenario.Node, in a base unit.
func (s *Slot) Number(node scenario.Node, unit string) (n Number) {
	if node.Exists() {
		s.readNumber(reflect.StructTag(fmt.Sprintf("unit:%q", unit)), node, &n)
	}
	return n
}

// Measure is Number for a value in any unit, which it returns. True and false are 1 and 0.
func (s *Slot) Measure(node scenario.Node) (n Number, unit string) {
	e := s.compiler.values.expression(node, s.template.scope(), script.Want{})
	holds := e.Bool
	if e.Type.Kind == script.Bool {
		e = (&script.Expr{Type: plainType(), Number: func(f *script.Frame) float64 {
			if holds(f) {
				return 1
			}
			return 0
		}}).Within(0, 1)
	}
	if e.Type.Kind != script.Number {
		if e.OK() {
			node.Errorf("take a number from it, such as a coordinate or a distance",
				"expected a number or true or false, not %v", e.Type)
		}
		return n, ""
	}
	n = Number{expr: e, node: &node}
	n.low, n.high = e.Range()
	return n, e.Type.Dim.Unit()
}

// Condition compiles a value within a setting of type scenario.Node that is true or false. One that
// was left out is false.
func (s *Slot) Condition(node scenario.Node) func(p *Platform) bool {
	if !node.Exists() {
		return func(*Platform) bool { return false }
	}
	test := s.compiler.values.expression(node, s.template.scope(), script.Want{Type: boolType()})
	test.Decides()
	holds := test.Bool
	return func(p *Platform) bool { return holds(&p.frame) }
}

func (s *Slot) fixedNumber(tag reflect.StructTag, node scenario.Node, t script.Type) float64 {
	if e := s.compiler.values.fixed(node, script.Want{Type: t}); e.OK() {
		e = s.limited(tag, node, e)
		if e.Const {
			return e.Number(nil)
		}
	}
	return 0
}

// limited returns e with the limits of a tag enforced.
func (s *Slot) limited(tag reflect.StructTag, node scenario.Node, e *script.Expr) *script.Expr {
	l, _ := s.limitOf(tag, e.Type)
	return l.enforce(e, func(f *script.Frame, problem string) {
		if f == nil {
			node.Errorf("", "%s", problem)
			return
		}
		platformOf(f).Fail("%s: %s: %s; limit it with clamp, min or max", node.Where(), node.Path(),
			problem)
	})
}

// limit is the allowed range of a number, ends included.
type limit struct {
	low, high float64
	// takesInf is set by the tag inf:"max", with which inf stands for high.
	takesInf bool
	// text describes it.
	text string
}

// limitTags lists the tags that limit a number, each with its words.
func limitTags() [][2]string {
	return [][2]string{{"above", "more than "}, {"min", "at least "}, {"max", "at most "}}
}

func (s *Slot) limitOf(tag reflect.StructTag, t script.Type) (l limit, bounded bool) {
	if l, known := s.compiler.records.limits[limitKey{tag, t}]; known {
		return l, true
	}
	l = limit{low: math.Inf(-1), high: math.Inf(1)}
	var said []string
	for _, key := range limitTags() {
		text, ok := tag.Lookup(key[0])
		if !ok {
			continue
		}
		e := s.compiler.values.fixed(s.at.With(text), script.Want{Type: t})
		if !e.OK() {
			panic(fmt.Sprintf("its tag %s:%q is not %v", key[0], text, t))
		}
		said = append(said, key[1]+text)
		switch key[0] {
		case "above":
			l.low = math.Nextafter(e.Number(nil), l.high)
		case "min":
			l.low = e.Number(nil)
		default:
			l.high = e.Number(nil)
		}
	}
	l.text = cmp.Or(strings.Join(said, " and "), "a number")
	if l.takesInf = tag.Get("inf") == "max"; l.takesInf {
		l.text += ", or inf"
	}
	if said != nil {
		s.compiler.records.limits[limitKey{tag, t}] = l
	}
	return l, said != nil
}

func (l limit) problem(x float64, t script.Type) string {
	if math.IsNaN(x) {
		return "the value is unknown, as those of a missing contact are: first test it with known(...)"
	}
	return fmt.Sprintf("%s is out of range: expected %s", quantityText(x, t), l.text)
}

// postponed returns e, but hides from enforce a constant that is out of range under a guard.
func (l limit) postponed(e *script.Expr, at script.Place) *script.Expr {
	if x, _ := e.Range(); e.Const && (x < l.low || x > l.high) && at.Excuses() {
		nearest := max(l.low, min(x, l.high))
		return (&script.Expr{Type: e.Type, Steady: true, Number: e.Number}).Within(nearest, nearest)
	}
	return e
}

// enforce returns e with a test of its range. A constant is tested at once, with a nil frame, and
// replaced by an allowed value if it fails.
func (l limit) enforce(e *script.Expr, fail func(f *script.Frame, problem string)) *script.Expr {
	test := func(f *script.Frame) float64 {
		x := e.Number(f)
		if !(x >= l.low && x <= l.high) {
			if l.takesInf && math.IsInf(x, 1) {
				return l.high
			}
			fail(f, l.problem(x, e.Type))
			return 0
		}
		return x
	}
	if e.Const {
		return script.Constant(e.Type, test(nil))
	}
	// The upper limit is no bound for Highest: it is usually far too high to derive limits from.
	low, high := e.Range()
	tested := &script.Expr{Type: e.Type, Number: test, Steady: e.Steady, Memoryless: e.Memoryless}
	tested.Clocked, tested.Next = e.Clocked, e.Next
	tested.Rate = e.Rate
	tested.RowEnds = e.RowEnds
	tested.OnAwait = e.OnAwait
	tested.Exponential = e.Exponential
	if math.IsInf(l.high, 1) {
		tested.Veto = e.Veto
	}
	return tested.Within(max(low, l.low), high)
}

func quantityText(x float64, t script.Type) string {
	return strings.TrimSpace(fmt.Sprintf("%g %s", x, t.Dim.Unit()))
}

func whole(node scenario.Node, x float64) int {
	if x != math.Trunc(x) || math.Abs(x) > 1<<53 {
		node.Errorf("use round(...)", "%g is not a whole number", x)
		return 0
	}
	return int(x)
}
