package scenario

import (
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// Factor is something that a sweep varies.
type Factor struct {
	Path         string
	Numeric, Log bool
	Unit         string
}

// Value is the value of a factor at a point.
type Value struct {
	// Text is the value in YAML: --set Path=Text reproduces it exactly.
	Text string
	// Number is in the factor's Unit, if the factor is Numeric.
	Number float64
}

// Plain returns the value as the user gave it, without the quotation marks that Text may need.
func (v Value) Plain() string {
	if text, err := strconv.Unquote(v.Text); err == nil {
		return text
	}
	return v.Text
}

// factor is a Factor with its values: a list, a range or a distribution.
type factor struct {
	Factor
	at    place
	field *field
	// param is the parameter that Path leads into, if any.
	param        *field
	list         []level
	valueRange   *valueRange
	distribution *distribution
	// uncertain is set if the user has named a distribution. A uniform one has a valueRange.
	uncertain bool
	// tabled is set for a column of sweep.table.
	tabled bool
	// listed is set as well if that table has a mapping on each line.
	listed bool
	// omitted, unless nil, is the parameter's default at the listed points that leave it out. It
	// stays out of the tree, since a default is checked differently from a value that is given.
	omitted *node
	// size is the number of values, or 0 for a continuous range.
	size int
	// axis is the dimension of the design, which linked factors share.
	axis int
	// sum is a hash of the values.
	sum [32]byte
}

// level is a Value together with its node for the scenario's tree.
type level struct {
	Value
	node *node
	// sum is a hash of a listed value.
	sum [32]byte
}

func (f *factor) key() string {
	if f.tabled {
		return f.Path
	}
	return join("sweep.vary", f.Path)
}

func (f *factor) readsFile() bool { return f.field.kind == fileField || f.field.kind == tableField }

// level returns value k of a factor that is not continuous.
func (f *factor) level(k int) level {
	if f.valueRange != nil {
		return f.levelOf(f.valueRange.nth(k, f.size))
	}
	return f.list[k]
}

// sample returns the value at u in [0, 1].
func (f *factor) sample(u float64) level {
	if f.distribution != nil {
		return f.quantile(f.distribution.along(u))
	}
	if f.size == 0 {
		return f.levelOf(f.valueRange.sample(u))
	}
	return f.level(min(int(u*float64(f.size)), f.size-1))
}

// sampleTypical is like sample, but leaves out the outer eighths of a distribution.
func (f *factor) sampleTypical(u float64) level {
	if f.distribution != nil {
		u = 0.125 + fp.Unfused(0.75*u)
	}
	return f.sample(u)
}

// Span is the place of a factor in the design.
type Span struct {
	// Axis is an index of Template.Axes.
	Axis int
	// Count is the number of values that are listed, or given by a step or a count. It is 0 for a
	// plain range and for a distribution.
	Count int
	// Low and High are the extreme numbers, or the middles of a distribution's outer quarters.
	Low, High float64
}

// Spans returns the span of each of Factors.
func (t *Template) Spans() (spans []Span) {
	for _, f := range t.first.factors {
		s := Span{f.axis, f.size, f.sampleTypical(0).Number, f.sampleTypical(1).Number}
		for _, v := range f.list {
			s.Low, s.High = min(s.Low, v.Number), max(s.High, v.Number)
		}
		spans = append(spans, s)
	}
	return spans
}

// within reports whether path equals outer or is nested below it.
func within(path, outer string) bool {
	p, o := splitPath(path), splitPath(outer)
	return len(p) >= len(o) && slices.Equal(p[:len(o)], o)
}

func samePath(a, b string) bool { return slices.Equal(splitPath(a), splitPath(b)) }

// variablePaths returns the paths that can be varied, parameters first, and their types.
func (ps *paramSet) variablePaths() (paths []string, fields []*field) {
	add := func(f *field, names ...string) {
		for _, name := range names {
			paths, fields = append(paths, name), append(fields, f)
		}
	}
	for _, f := range ps.fields {
		add(f, "params."+f.name)
	}
	add(&field{kind: durationField, typ: reflect.TypeFor[sim.Duration](), measure: quantity.NewMeasure("s"), above: &limit{"0", 0}}, "end")
	add(&field{kind: durationField, typ: reflect.TypeFor[sim.Duration](), measure: quantity.NewMeasure("s")},
		warmUpKey)
	add(lengthsField(), "space.min", "space.max", "space.size")
	add(textList(nil), "space.periodic")
	add(angleField(180), "space.west", "space.east")
	add(angleField(90), "space.south", "space.north")
	add(&field{kind: fileField, typ: reflect.TypeFor[sim.File](), hasDefault: true}, inputsKey)
	return paths, fields
}

// resolve finds the field that f.Path refers to, and checks that it can be varied.
func (sr sweepReader) resolve(f *factor) *fault {
	paths, fields := sr.variablePaths()
	i := slices.IndexFunc(paths, func(p string) bool { return within(f.Path, p) })
	switch {
	case f.Path == "seed":
		return faultf("every replication gets its own seed: set replications instead", "the seed cannot be varied")
	case sr.isGroup(f.Path):
		member := join(f.Path, sr.keysBelow(f.Path)[0])
		return faultf("vary its members, such as "+member+"; with sweep.linked they advance together",
			"a group cannot be varied as a whole")
	case i < 0 || !isPath(f.Path):
		help := choiceHelp("", "paths", paths)
		names := make([]string, len(paths))
		for k, p := range paths {
			names[k] = p[strings.Index(p, ".")+1:]
		}
		if k := slices.Index(names, Nearest(f.Path[strings.Index(f.Path, ".")+1:], names)); k >= 0 {
			help = choiceHelp(paths[k], "paths", paths)
		}
		return faultf(help, "unknown parameter")
	case i < len(sr.fields):
		f.param = fields[i]
	}
	f.field = fields[i]
	for _, step := range splitPath(f.Path)[len(splitPath(paths[i])):] {
		if k, _ := strconv.Atoi(step); f.field.elem == nil || strconv.Itoa(k) != step {
			return faultf("vary the whole value", "%s has no element %s", paths[i], quote(step))
		}
		f.field = f.field.elem
	}
	f.Numeric = f.field.numeric()
	return sr.conflict(f)
}

// conflict returns a fault if another factor or a flag also sets the varied path. A single run may
// set it with a flag, which is how a replication is repeated. For a listed factor, --set gives the
// value of the points that leave it out.
func (sr sweepReader) conflict(f *factor) *fault {
	path := f.Path
	for _, other := range sr.factors {
		if within(path, other.Path) || within(other.Path, path) {
			return faultf("keep one", "%s is already varied", other.Path)
		}
	}
	if !sr.sweeping {
		return nil
	}
	conflict := faultf("to fix it at one value, replace that override with ", "is varied, so it cannot also be set").
		Advise(diagnosis.VaryValue.As("--vary " + path + "=VALUE").With(path))
	for _, s := range sr.options.Set {
		if set, _, _ := strings.Cut(s, "="); within(strings.TrimSpace(set), path) && !f.listed {
			return conflict
		}
	}
	if path == "end" && sr.options.End != "" {
		return conflict
	}
	return nil
}

func (sr sweepReader) readFactor(e *entry) {
	f := &factor{Factor: Factor{Path: e.Key}, at: e.At}
	f.uncertain = e.Value.Present("distribution") != nil
	problem := sr.resolve(f)
	if problem == nil && f.Numeric && !f.uncertain {
		problem = misspeltDistribution(e.Value)
	}
	switch {
	case problem != nil:
	case f.uncertain:
		problem = sr.readDistribution(f, e.Value)
	case e.Value.Kind == yamltree.Mapping:
		problem = sr.readRange(f, e.Value)
	case e.Value.Kind != yamltree.List:
		problem = faultf("write [10, 20, 40] or {from: 10, to: 40, step: 10}", "expected a list or a range, not %v", e.Value.Kind)
	case len(e.Value.Items) == 0:
		problem = faultf("specify at least one value", "the list is empty")
	default:
		sr.readList(f, e.Value.Items)
	}
	if problem != nil {
		sr.add(f.at, f.key(), problem)
		return
	}
	sr.factors = append(sr.factors, f)
}

// readList reads the listed values of a factor, stopping at the first invalid one. Files among the
// values are opened only when loading a sweep.
func (sr sweepReader) readList(f *factor, items []*node) {
	before := sr.count
	all := newHasher()
	seen := map[[32]byte]bool{}
	f.size, f.Unit = len(items), f.field.unitOf(items[0].Text)
	if slices.ContainsFunc(items, f.field.isInfinite) { // No axis, and no JSON number, holds inf.
		f.Numeric, f.Unit = false, ""
	}
	if f.tabled && !f.listed && f.field.kind == floatField {
		// The table has warned of its cells as the user wrote them.
		defer func(warnings []placedWarning) { sr.warnings = warnings }(sr.warnings)
	}
	for i, n := range items {
		v := reflect.New(f.field.typ).Elem()
		if sr.sweeping || !f.readsFile() {
			sr.tables, sr.spellings = map[string]*tableFile{}, spellings{}
			sr.bind(f.field, f.key(), n, v)
		}
		if sr.count == before && !f.tabled {
			sr.checkComma(f.field, f.key(), items, i)
		}
		if sr.count != before {
			return
		}
		h, value := newHasher(), Value{Text: n.YAML()}
		h.value(v)
		if f.readsFile() {
			h.text(n.Text)
		}
		sum := h.sum()
		if seen[sum] && !f.tabled && !sr.isLinked(f.Path) {
			sr.add(n.At, f.key(), faultf("keep one; for more runs, increase replications", "%s is given twice", quote(n.Summary())))
			return
		}
		seen[sum] = true
		if f.Numeric {
			value.Number, _ = f.inUnit(f.field.exactValue(n.Text, v)).Float64()
		}
		all.text(string(sum[:]) + value.Text)
		f.list = append(f.list, level{value, n, sum})
	}
	f.sum = all.sum()
}

func (f *field) isInfinite(n *node) bool {
	_, infinite := f.measure.Infinity(n.Text)
	return infinite
}

// exactValue returns the unrounded value, in the field's unit, of a text that was parsed as v.
func (f *field) exactValue(text string, v reflect.Value) *big.Rat {
	switch f.kind {
	case intField:
		return new(big.Rat).SetInt64(v.Int())
	case uintField:
		return new(big.Rat).SetUint64(v.Uint())
	}
	x, _ := f.measure.Parse(text, false)
	return x
}

// unitOf returns the smallest unit that the texts use, or else the field's own unit.
func (f *field) unitOf(texts ...string) string {
	if !f.numeric() {
		return ""
	}
	best, found := f.measure, false
	for _, text := range texts {
		_, name := quantity.CutNumber(text)
		m := f.writtenMeasure(strings.TrimSpace(name))
		if !f.whole() && m.Dimension != quantity.Plain && m.Dimension == best.Dimension && (!found || m.Ratio.Cmp(best.Ratio) < 0) {
			best, found = m, true
		}
	}
	return best.Name
}

// writtenMeasure returns the measure of a unit in which a value of f is written. Durations in words
// other than years count as having no unit, since released sweeps have their columns in f's unit.
func (f *field) writtenMeasure(name string) quantity.Measure {
	u, ok := f.measure.Unit(name)
	if !ok || (u.Dimension == quantity.Duration && u.Name != name && u.Name != "yr") {
		return quantity.Measure{}
	}
	return quantity.Measure{Name: u.Name, Dimension: u.Dimension, Ratio: u.Ratio()}
}

// inUnit converts x from the field's unit to the factor's.
func (f *factor) inUnit(x *big.Rat) *big.Rat {
	u, ok := f.field.measure.Unit(f.Unit)
	if !ok {
		return x
	}
	y := new(big.Rat).Mul(x, f.field.measure.Ratio)
	return y.Quo(y, u.Ratio())
}
