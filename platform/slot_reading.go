package platform

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/scenario"
)

// This file warns of a setting whose value changes during a run while its part does not notice.

// The values of the tag read, which says when a part reads a setting.
const (
	readAtStart = "start"
	readAtSteps = "steps"
	readAtUse   = "use"
	readAtWait  = "wait"
)

// readingOf returns when a part reads a setting, or "" if the part does not say.
func readingOf(f reflect.StructField) string {
	if value, ok := reflect.New(f.Type).Interface().(formula); ok {
		if _, it := value.parts(); it != nil { // a formula cannot be computed before its record exists
			return cmp.Or(f.Tag.Get("read"), readAtUse)
		}
	}
	return f.Tag.Get("read")
}

// readingText says for the manual when a part reads a setting.
func readingText(f reflect.StructField) string {
	switch reading := readingOf(f); reading {
	case readAtStart:
		return "read at the start"
	case readAtSteps:
		return "follows step changes over time"
	case readAtUse:
		return "read at each use"
	case readAtWait:
		return "read for each wait"
	case "":
		return ""
	default:
		panic(fmt.Sprintf("the tag read of %s is %q, not start, steps, use or wait", f.Name, reading))
	}
}

// dependency is something besides the time that a value uses, and that may change during a run.
type dependency struct {
	name string
	// variable is nil unless the dependency is one. It changes only if a script assigns it.
	variable *variable
}

// dependsOn notes a dependency of the setting that is being compiled, if there is one.
func (c *compiler) dependsOn(d dependency) {
	if c.dependencies != nil {
		*c.dependencies = append(*c.dependencies, d)
	}
}

// compileSetting compiles a number within a setting. When all rules are known, it warns if the
// part would miss a change of that number.
func (s *Slot) compileSetting(node scenario.Node, in *scope, want script.Want) *script.Expr {
	c := s.compiler
	var dependencies []dependency
	outer := c.dependencies // one setting may cause another part to be installed
	c.dependencies = &dependencies
	e := c.values.expression(node, in, want)
	c.dependencies = outer
	if f, ok := s.settingAround(node); ok && e.OK() && !e.Const {
		c.deferred.last = append(c.deferred.last, func() {
			if problem, help := s.missedChange(f, e, firstChanging(dependencies)); problem != "" {
				node.Warn(warning.MissedChange, help, "%s", problem)
			}
		})
	}
	return e
}

// settingAround returns the setting whose value is a node, or contains that node.
func (s *Slot) settingAround(node scenario.Node) (reflect.StructField, bool) {
	if s.part.settings == nil {
		return reflect.StructField{}, false
	}
	for _, f := range settingFields(s.part.settings) {
		rest, within := strings.CutPrefix(node.Path(), s.Setting(settingName(f)).Path())
		if within && (rest == "" || rest[0] == '.' || rest[0] == '[') {
			return f, true
		}
	}
	return reflect.StructField{}, false
}

// firstChanging names the first dependency that may change, or returns "".
func firstChanging(dependencies []dependency) string {
	for _, d := range dependencies {
		if d.variable == nil || d.variable.assigned {
			return d.name
		}
	}
	return ""
}

// missedChange returns a warning and its remedy if the part would miss a change of a setting's
// value. Changing names what the value depends on besides the time.
func (s *Slot) missedChange(f reflect.StructField, e *script.Expr, changing string) (problem, help string) {
	name := settingName(f)
	reading := readingOf(f)
	if changing == "" && (!e.Drifts || s.follows(name)) {
		return "", ""
	}
	cause := cmp.Or(changing, "the time")
	const keep = "to keep the initial value, compute it in a variable that no rule changes"
	switch {
	case reading == readAtUse:
	case reading == readAtWait && e.Exponential && e.Drifts:
		problem = fmt.Sprintf("%s is read when a wait begins, so changes in its mean with %s are missed during a long wait",
			name, cause)
		help = "take the mean from a table of now with \"between: step\", or use a rule with rate"
	case reading == readAtWait:
	case reading == readAtSteps || s.follows(name):
		problem = fmt.Sprintf("%s is read when the platform starts and at step changes over time, so it does not follow %s",
			name, cmp.Or(changing, "a value that changes gradually or at unknown times"))
		help = "take it from a table of now with \"between: step\""
		if command := f.Tag.Get("command"); command != "" {
			help += fmt.Sprintf(", or call %s.%s in a rule", s.name, command)
		}
		help += "; " + keep
	case reading == readAtStart:
		problem = fmt.Sprintf("%s is read only when the platform starts, so it does not follow %s", name, cause)
		help = "write a value that does not change; " + keep
	default:
		problem = fmt.Sprintf("%s may not follow %s, since a %s does not declare when it reads the setting",
			name, cause, s.part.Name)
		help = "if the part reads it at each use, give the setting the tag read:\"use\" in Go; " + keep
	}
	return problem, help
}

// Exponential reports whether the number is drawn from an exponential distribution. A wait of
// that length has no memory, so a part draws it again when Slot.Follow tells of another mean.
func (n Number) Exponential() bool { return n.expr != nil && n.expr.Exponential }
