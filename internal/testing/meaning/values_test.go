package meaning

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/manual"
)

// value is an expression that a condition can test.
type value struct {
	text string
	// dimension is the letter of its mark, or "" if the value is true or false.
	dimension string
	// guard, unless empty, is true while the value exists.
	guard string
	// member is the entry of the registry that it reads, such as "sensor.nearest.distance".
	member string
}

// registry holds the topics of the manual by name.
type registry map[string]manual.Topic

// valuesByOwner returns the values of the kits, of the platform itself, and of each part and
// service. All but the first come from the registry.
func (w *world) valuesByOwner(topics registry) (owners [][]value) {
	var ofKits, ofPlatform []value
	for _, dimension := range slices.Sorted(maps.Keys(branch(w.scenario, "values"))) {
		for _, text := range w.texts("values", dimension) {
			ofKits = append(ofKits, value{text: "(" + text + ")", dimension: dimension})
		}
	}
	for _, text := range w.texts("tests") {
		ofKits = append(ofKits, value{text: "(" + text + ")"})
	}
	for _, e := range topics["every-platform"].Attributes {
		text := e.Name
		if e.Name == "PLATFORM" {
			text = pick(w.rand, "boss", "foe", "mate")
		}
		needs := map[string]string{"aboard": "carrier", "carrier": "carrier", "passengers": "carrying"}
		if w.has(strings.Fields(needs[e.Name])...) {
			ofPlatform = append(ofPlatform, w.valuesOf(value{text: text, member: "every-platform." + e.Name}, e)...)
		}
	}
	owners = [][]value{ofKits, ofKits, ofPlatform}
	for name, topic := range w.ownersOfMembers(topics) {
		var list []value
		entries := slices.Concat(topic.Attributes, topic.Functions)
		for _, e := range entries {
			v := value{text: name + "." + e.Name + w.arguments(e), member: topic.Name + "." + e.Name}
			if v.text == "hand.item" {
				continue // Its buffer only counts.
			}
			if e.Name == "nearest" {
				v.guard = name + ".count > 0"
			}
			list = append(list, w.valuesOf(v, e)...)
		}
		if topic.Kind == manual.Part {
			list = append(list, value{text: name + ".working", member: "every-part.working"})
		}
		owners = append(owners, list)
	}
	return owners
}

// ownersOfMembers yields the subject's parts and the services, by name.
func (w *world) ownersOfMembers(topics registry) func(func(string, manual.Topic) bool) {
	all := merged(branch(w.scenario, "templates", "subject", "parts"), branch(w.scenario, "services"))
	return func(yield func(string, manual.Topic) bool) {
		for _, name := range slices.Sorted(maps.Keys(all)) {
			if !yield(name, topics[branch(all, name)["is"].(string)]) {
				return
			}
		}
	}
}

func (w *world) arguments(function manual.Entry) string {
	if function.Call == "" {
		return ""
	}
	var list []string
	for _, a := range function.Arguments {
		list = append(list, w.expand(map[string]string{
			"platform": "<<boss|mate|prey>>",
			"position": "<<position|site|boss.position>>",
			"duration": "now",
			"number":   "<<1|2>>",
			"text":     "<<patrol|chase>>",
		}[a.Type]))
	}
	return "(" + strings.Join(list, ", ") + ")"
}

// valuesOf returns what conditions can test of v, which an entry describes. It returns none for a
// type that it does not know, which fails TestKitsCoverTheRegistry.
func (w *world) valuesOf(v value, e manual.Entry) (list []value) {
	add := func(format, dimension string) {
		list = append(list, value{fmt.Sprintf(w.expand(format), v.text), dimension, v.guard, v.member})
	}
	dimension, isNumber := map[string]string{
		"m": "L", "m/s": "V", "s": "D", "deg": "A", "UNIT": "M", "UNIT/s": "F",
	}[e.Unit]
	switch {
	case isInstant.MatchString(v.member):
		add("(%s - $T(0))", "D")
	case isNumber:
		add("%s", dimension)
	case e.Type == "number" && e.Unit == "":
		add("%s", "N")
	case e.Type == "true or false":
		add("%s", "")
	case e.Type == "message":
		add("%s.n", "N")
	case e.Type == "position" && w.has("earth"):
		add("%s.<<lat|lat|lon>>", "A")
		add("<<%s.alt|distance(%s)|distance(%s, site)>>", "L")
		add("inside(disc, %s)", "")
	case e.Type == "position":
		add("(%s.<<x - ($X(0) m)|y - ($Y(0) m)>>)", "L")
		add("<<%s.z|distance(%s)|distance(%s, site)>>", "L")
		add("inside(disc, %s)", "")
	case e.Type == "list of records":
		add("len(%s)", "N")
		v.guard = "len(" + v.text + ") > 0"
		v.text += "[0]"
	default:
		if names := namesOf(v.member, e); names != "" {
			add("(%s <<==|!=>> <<"+names+">>)", "")
		}
	}
	for _, field := range e.Fields {
		inner := value{text: v.text + "." + field.Name, guard: v.guard, member: v.member + "." + field.Name}
		list = append(list, w.valuesOf(inner, field)...)
	}
	return list
}

// isInstant matches the members that are times since the start of the run.
var isInstant = regexp.MustCompile(`\.(now|time|began|heard|epoch)$`)

// namesOf returns the alternatives with which to compare a value that is no number.
func namesOf(member string, e manual.Entry) string {
	switch {
	case strings.HasSuffix(member, ".weekday"):
		return "Sat|Sun"
	case strings.HasSuffix(member, ".name"):
		return `"boss"|"mate"`
	case e.Type == "text" && e.Allowed != "":
		allowed := strings.TrimPrefix(e.Allowed, "in the example, ")
		return `"` + strings.NewReplacer(", ", `"|"`, " or ", `"|"`).Replace(allowed) + `"`
	}
	return map[string]string{
		"text":     `"busy"`,
		"platform": "boss|mate|nobody",
		"template": "leader|second",
		"side":     "red|blue",
		"relation": "hostile|friendly",
	}[e.Type]
}

// drawValue returns a value of any owner. It prefers numbers, since those can drift.
func (w *world) drawValue(owners [][]value) value {
	list := pick(w.rand, owners...)
	v := pick(w.rand, list...)
	if v.dimension == "" {
		v = pick(w.rand, list...)
	}
	if v.dimension == "" || w.rand.IntN(2) == 0 {
		return v
	}
	return w.formula(v, slices.Concat(owners...))
}

// formulas lists what can be computed from the values {a} and {b}, the constant {c} and the test {t}.
// The letter before the colon is the dimension of the result, unless that stays the same.
func formulas() []string {
	return []string{
		":{a} + {b}", ":{a} - {b}", ":{a} * k", ":{a} / k", ":{c} - {a}", ":-{a}", ":abs({a} - {c})",
		":min({a}, {b})", ":max({a}, {c})", ":clamp({a}, {c}, 2 * {c})", ":{a} if {t} else {b}",
		":twice({a})", ":larger({a}, {c})", ":{a} + {c} * (now - $T(0)) / $D(30)", ":{a} % {c}",
		":{a} * tank.share", "N:{a} // {c}", "N:{a} / {c}", "N:<<floor|ceil|round>>({a} / {c})",
		"N:sqrt(abs({a} / {c}))", "N:pow({a} / {c}, 2)", "N:exp(-abs({a}) / {c})",
		"N:<<sin|cos>>({a} / {c} * $A(90))", "N:<<log|log10>>(1 + abs({a} / {c}))",
		"N:tan(clamp({a} / {c}, -8, 8) * $A(10))", "A:atan2({a}, {c})",
		"A:<<asin|acos>>(clamp({a} / {c}, -1, 1))", "N:1 if known({a}) else 0",
	}
}

func (w *world) formula(a value, all []value) value {
	other := func(dimension string) value {
		differs := func(v value) bool { return v.dimension != dimension || v.guard != "" }
		if alike := slices.DeleteFunc(slices.Clone(all), differs); len(alike) > 0 {
			return pick(w.rand, alike...)
		}
		return a
	}
	size := map[string]float64{"L": 3e3, "V": 150, "A": 180, "D": 30, "M": 60, "F": 2, "N": 2}[a.dimension]
	dimension, pattern, _ := strings.Cut(w.expand(pick(w.rand, formulas()...)), ":")
	text := strings.NewReplacer(
		"{a}", a.text,
		"{b}", other(a.dimension).text,
		"{c}", fmt.Sprintf("($%s(%.5g))", a.dimension, size*w.between(0.2, 1)),
		"{t}", other("").text,
	).Replace(pattern)
	if dimension == "" {
		dimension = a.dimension
	}
	return value{text: "(" + text + ")", dimension: dimension, guard: a.guard}
}
