package scenario

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// maxOwnParams limits the params that a scenario declares.
const maxOwnParams = 200

// ownParams describes the params that a scenario declares itself.
type ownParams struct {
	// structType has a field for each param.
	structType reflect.Type
	// textParams has the params that the file declares as texts.
	textParams map[string]bool
	// asTexts has the params that the setup is to read as texts although they look like something
	// else.
	asTexts      []string
	alternatives Alternatives
}

// declareParams gives each parameter of the file the type of the value that it has there.
func (l *loader) declareParams() {
	var members []reflect.StructField
	l.fields = nil
	l.areOwn = true
	params := l.root.Present("params")
	yamltree.RejoinCalls(params, "params", l.add)
	for i := 0; params != nil && i < len(params.Entries); i++ {
		e := params.Entries[i]
		if i == maxOwnParams {
			l.add(e.At, join("params", e.Key), faultf("put data into a table", "a scenario has at most %d params", maxOwnParams))
			break
		}
		if e.Value.Kind == yamltree.Scalar && readsAsText(e.Value) {
			l.own.textParams[e.Key] = true
		}
		member := declaredParam(i, e.Key, e.Value.Text)
		if l.own.textParams[e.Key] {
			member.Type, member.Tag = reflect.TypeFor[string](), declaredParam(i, e.Key, "").Tag
		}
		f, _ := newField(member, "param") // it accepts every type that declaredParam chooses
		f.path = []int{i}
		members, l.fields = append(members, member), append(l.fields, f)
	}
	l.own.structType = reflect.StructOf(members)
}

// unwrapTexts replaces each param that is written as {text: VALUE} by its value, and notes its name.
func (own *ownParams) unwrapTexts(params *node, isGroup func(path string) bool) {
	own.textParams = map[string]bool{}
	for i := 0; params != nil && i < len(params.Entries); i++ {
		e := params.Entries[i]
		if isGroup("params." + e.Key) {
			continue
		}
		if text := e.Value.Present("text"); text != nil && text.Kind == yamltree.Scalar && len(e.Value.Entries) == 1 {
			e.Value, own.textParams[e.Key] = text, true
		}
	}
}

// wrapTexts undoes unwrapTexts where a value would be read as another type.
func (own *ownParams) wrapTexts(params *node) {
	for name := range own.textParams {
		if e := params.Get(name); e != nil && e.Value.Kind == yamltree.Scalar && !readsAsText(e.Value) {
			e.Value = &node{Kind: yamltree.Mapping, At: e.At, Entries: []*entry{{Key: "text", At: e.At, Value: e.Value}}}
		}
	}
}

// computedPattern matches a value that begins with a number, or may be an expression.
var computedPattern = regexp.MustCompile(`^[-+]?\.?\d|\(|params\.`)

// readsAsText reports whether a single value declares a param that is a text.
func readsAsText(n *node) bool {
	_, isAngle := Node{node: n}.Quantity("deg") // such as "N 50"
	return declaredParam(0, "", n.Text).Type.Kind() == reflect.String && !isAngle && !computedPattern.MatchString(n.Text)
}

// IsTextParam reports whether a param is to be read as a text, whatever its value looks like.
func (d *Document) IsTextParam(name string) bool { return slices.Contains(d.asTexts, name) }

// codePattern matches a value without a unit that may be meant as a text: 007, 555-1234, true or inf.
var codePattern = regexp.MustCompile(
	`(?i)^([-+]?\.?\d[\d_.,/-]*(e[-+]?\d+)?|true|false|[-+]?\.?inf)$`)

// checkedProgram runs the setup and reports what is wrong with it. The codes in text params are
// read as texts first. If the scenario is refused, each value is read as what it looks like, and
// then made a text again if that mends a problem or, for a code, causes none.
func (l *loader) checkedProgram(seed uint64, antithetic bool) *sim.Program {
	if !l.hasSections {
		return l.checkedReading(seed, antithetic)
	}
	before, params := *l, l.root.Present("params")
	read := func(asTexts []string) (loader, *sim.Program) {
		c := before
		c.own.asTexts = asTexts
		p := c.checkedReading(seed, antithetic)
		return c, p
	}
	codes := slices.DeleteFunc(fieldNames(l.fields), func(name string) bool {
		return !l.own.textParams[name] || params.Present(name) == nil || !codePattern.MatchString(params.Present(name).Text)
	})
	var program *sim.Program
	*l, program = read(codes)
	if l.count == before.count {
		return program
	} else if len(codes) > 0 {
		*l, program = read(nil)
	}
	for _, name := range fieldNames(l.fields) {
		isCode := slices.Contains(codes, name)
		if !isCode && !l.mayNeedText(name, params.Present(name)) {
			continue
		}
		if c, p := read(append(slices.Clip(l.own.asTexts), name)); c.count < l.count || (isCode && c.count == before.count) {
			*l, program = c, p
		}
	}
	return program
}

// mayNeedText reports whether a problem may come from not reading a param as a text. A mistake in a
// formula is reported instead.
func (l *loader) mayNeedText(name string, value *node) bool {
	if value == nil || strings.Contains(value.Text, "params.") || (!l.own.textParams[name] && callPattern.MatchString(value.Text)) {
		return false
	}
	const textType = "a text" // as script.Type.String writes it in a problem
	return slices.ContainsFunc(l.list, func(p Problem) bool {
		return p.Field == join("params", name) || strings.Contains(p.Text, textType)
	})
}

var callPattern = regexp.MustCompile(`\w\(`)

// declaredParam returns the field for a parameter whose value is written as text.
func declaredParam(index int, name, text string) reflect.StructField {
	as := func(t reflect.Type, unit string) reflect.StructField {
		tag := fmt.Sprintf("param:%q unit:%q", name, unit)
		return reflect.StructField{Name: fmt.Sprint("P", index), Type: t, Tag: reflect.StructTag(tag)}
	}
	if filetype.Param.Matches(text) || isYAML(text) {
		return as(reflect.TypeFor[sim.File](), "")
	}
	number, rest := quantity.CutNumber(text)
	// Watts come before angles, among which "5 W" is a longitude.
	candidates := []reflect.StructField{as(reflect.TypeFor[float64](), ""), as(reflect.TypeFor[float64](), "W")}
	for u := range quantity.AllUnits {
		if u.Factor == "1" {
			candidates = append(candidates, as(reflect.TypeFor[float64](), u.Name))
		}
	}
	if keepsOwnUnit(text) {
		candidates = nil
	}
	if unit := strings.TrimSpace(rest); number != "" && !strings.ContainsAny(unit, " *()+-") {
		candidates = append(candidates, as(reflect.TypeFor[float64](), unit))
	}
	for _, c := range candidates {
		f, _ := newField(c, "param")
		if number != "" {
			if _, fault := f.parse(text, false); fault == nil {
				return c
			}
		}
	}
	if lower := strings.ToLower(text); lower == "true" || lower == "false" {
		return as(reflect.TypeFor[bool](), "")
	}
	return as(reflect.TypeFor[string](), "")
}

func isYAML(name string) bool { return filetype.YAML.Has(strings.ToLower(name)) }

// newParams returns zero parameters of the type that l.fields describe.
func (l *loader) newParams() any {
	if l.hasSections {
		return reflect.New(l.own.structType).Interface()
	}
	return l.scenario.Model.NewParams()
}
