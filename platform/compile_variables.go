package platform

import (
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// variable is one of a template's vars.
type variable struct {
	script.Field
	// list is nil unless the variable is a list.
	list    *script.ListVariable
	bit     uint64
	initial *script.Expr
	set     func(*script.Frame)
	// isPercentage is set if the first value is written like 10%.
	isPercentage bool
	// low and high bound the initial values of a numeric variable. If steady is set, the bounds
	// hold for the whole run: all initial values are known, and no script assigns the variable.
	low, high float64
	steady    bool
	// tracked is set if a recorded track may change the variable, between low and high.
	tracked bool
	// isUsed is set once a script or a setting has named the variable.
	isUsed bool
	// assigned is set once a script that assigns the variable has been compiled.
	assigned bool
	// overwritten is set if a launch or a recorded track sets it in a platform that has started.
	overwritten bool
}

// mayChange reports whether the variable may change once its platform has started. All scripts must
// have been compiled.
func (v *variable) mayChange() bool { return v.assigned || v.overwritten || v.list != nil }

func (t *template) variable(name string) *variable {
	return firstWith(t.vars, func(v *variable) bool { return v.Name == name })
}

func (t *template) variableNames() []string {
	return namesOf(t.vars, func(v *variable) string { return v.Name })
}

// readVariables declares the variables. Each has the type of its initial value, which may use
// earlier ones.
func (t *template) readVariables() {
	for _, e := range t.merged("vars") {
		if len(t.vars) == maxVariables {
			e.Value.Key().Errorf("", "a template has at most %d variables", maxVariables)
			break
		}
		t.checkName(e.Key, e.Value.Key())
		if t.slot(e.Key) != nil {
			e.Value.Key().Errorf("choose another name", "%s has a part called %q", t.name, e.Key)
		}
		in := t.scope()
		in.withoutParts = true
		list, value := t.firstValue(e, in)
		v := &variable{
			Field:   script.Field{Name: e.Key, Type: value.Type, Cell: script.NewCell(value.Type)},
			list:    list,
			bit:     1 << len(t.vars),
			initial: value,
		}
		v.isPercentage = e.Value.IsText() && strings.HasSuffix(e.Value.Text(), "%")
		if value.OK() {
			v.Offset = t.addField(e.Key, goType(v.Type))
			if list != nil {
				list.Field = v.Field
			}
			v.set = v.Variable().Assign(value)
			v.low, v.high = math.Inf(1), math.Inf(-1)
			v.mayStartWith(value)
		}
		t.vars = append(t.vars, v)
	}
	t.readCargo()
}

// firstValue compiles the initial value of a variable, and describes it if it is a list.
func (t *template) firstValue(e scenario.Entry, in *scope) (*script.ListVariable, *script.Expr) {
	c := t.compiler
	switch {
	case e.Value.Get("list").Written():
		return c.values.readList(e.Value, in)
	case e.Value.Get("message").Written():
		return nil, c.values.blankMessage(e.Value)
	case e.Value.IsList():
		e.Value.Errorf("write a list as {list: number, max: 10, values: [1, 2]}, and a position as {x: ..., y: ...}",
			"the type is not known")
		return nil, script.Failed()
	}
	value := c.values.textOrExpression(e.Value, in, script.Type{})
	if value.OK() && (value.Type.Words() == 0 || value.Type.Kind == script.Record) {
		e.Value.Errorf("write {list: TYPE, max: 10}, or {message: NAME}",
			"the initial value of a variable cannot be %v", value.Type)
		value = script.Failed()
	}
	return nil, value
}

// Variable compiles the variable, which scripts can read and assign.
func (v *variable) Variable() *script.Expr {
	if v.list != nil && v.initial.OK() {
		return v.list.Expr()
	}
	return v.Field.Variable()
}

func (v *variable) mayStartWith(value *script.Expr) {
	if v.Type.Kind == script.Number {
		v.mayHold(value.Range())
	}
}

func (v *variable) mayHold(low, high float64) {
	v.low = min(v.low, low)
	v.high = max(v.high, high)
}

// assignmentPattern matches an assignment, and an argument of spawn or launch.
var assignmentPattern = regexp.MustCompile(`([\pL_][\pL\d_]*)[\s)\\]*[-+*/%]*=(?:[^=]|$)`)

// findSteadyVariables lets a setting such as a speed take its bounds from a variable. Parts are
// installed before rules are compiled, so the text of the rules is searched for assignments.
func (c *compiler) findSteadyVariables() {
	assigned := map[string]bool{}
	for _, d := range c.definitions.list {
		for _, g := range assignmentPattern.FindAllStringSubmatch(c.names.scriptsOf(d), -1) {
			assigned[g[1]] = true
		}
	}
	for _, t := range c.world.templates {
		tracked := slices.ContainsFunc(c.roster.batches, func(b *batch) bool {
			return b.template == t && b.tracks != nil
		})
		for _, v := range t.vars {
			v.tracked = tracked
			v.steady = v.Type.Kind == script.Number && !assigned[v.Name]
		}
	}
}

// expr compiles the variable's name.
func (v *variable) expr() *script.Expr {
	switch {
	case v.Type.Kind == script.Invalid:
		return script.Failed()
	case v.steady:
		e := v.Variable()
		e.Lasting = !v.tracked
		return e.Within(v.low, v.high)
	}
	e := v.Variable()
	if assign := e.Assign; assign != nil {
		e.Assign = func(value *script.Expr) func(*script.Frame) {
			v.assigned = true
			return assign(value)
		}
	}
	return e
}

// refuseHiddenNames refuses a variable that hides a place, a platform or the like, and has a type
// so similar that no error would reveal the mix-up.
func (c *compiler) refuseHiddenNames() {
	for _, t := range c.world.templates {
		for _, e := range t.merged("vars") {
			v := t.variable(e.Key)
			for _, other := range c.names.globals[e.Key] {
				// A variable that starts as its namesake, as in {home: home}, hides it on purpose.
				if v != nil && v.isUsed && v.initial != other && interchangeable(v.Type, other.Type) {
					e.Value.Key().Warn(warning.Refused,
						"rename one of them", "in the template's scripts, %s could mean "+
							"this variable or the %s %[1]s", e.Key, c.globalKind(e.Key, other))
				}
			}
		}
	}
}

// interchangeable reports whether values of two types fit the same argument.
func interchangeable(a, b script.Type) bool {
	hasPosition := func(t script.Type) bool { return t == positionType() || t == platformType() }
	return a == b || (hasPosition(a) && hasPosition(b))
}
