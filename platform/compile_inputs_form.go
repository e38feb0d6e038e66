package platform

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// form turns the fields of a message or the arguments of a command into those of an input, and the
// values of an input back into a record.
type form struct {
	slot   *Slot
	entry  *acceptance
	fields []sim.InputField
	// hidden holds the bounds that fields cannot state, since they must allow their defaults.
	hidden []limit
	checks []func(values []sim.InputValue) error
	stores []func(record unsafe.Pointer, values []sim.InputValue)
	// problems is the number that the scenario had before.
	problems int
}

// Bounds of what the scenario and the parts leave open. They keep sums and products finite.
const (
	greatestArgument   = 1e15
	farthestCoordinate = 1e9
)

// allowed is what a value from outside can be: low and high for a number, texts for a text.
type allowed struct {
	low, high float64
	texts     []string
}

// describe tells scripts of it.
func (a allowed) describe(f *script.Field) {
	if f.Type.Kind == script.Number {
		f.Bounds = &[2]float64{a.low, a.high}
	}
	if f.Type == textType() && !strings.Contains(strings.Join(a.texts, ""), ",") {
		f.Choices = strings.Join(a.texts, ",")
	}
}

func newForm(s *Slot, a *acceptance) *form {
	return &form{slot: s, entry: a, problems: s.compiler.doc.Problems()}
}

// complete reports whether the form can be used.
func (f *form) complete() bool {
	names := []string{renameKey}
	for _, field := range f.fields {
		same := func(name string) bool { return strings.EqualFold(name, field.Name) }
		if slices.ContainsFunc(sim.InputColumns(), same) || slices.ContainsFunc(names[1:], same) {
			f.entry.at.Errorf("rename the field",
				"a table of inputs already has a column called %s", strings.ToLower(field.Name))
		}
		names = append(names, field.Name)
	}
	f.entry.limits.Known(names...)
	return f.slot.compiler.doc.Problems() == f.problems
}

func (f *form) check(values []sim.InputValue) error {
	for _, check := range f.checks {
		if err := check(values); err != nil {
			return err
		}
	}
	return nil
}

// record returns the record of an input. It lasts for the event.
func (f *form) record(p *Platform, size uintptr, values []sim.InputValue) unsafe.Pointer {
	record := p.reserve(size)
	clear(unsafe.Slice((*byte)(record), size))
	for _, store := range f.stores {
		store(record, values)
	}
	return record
}

func isOptional(a argument) bool { return a.tag.Get("optional") == "yes" }

// store says how an argument is kept. put reports false if it was left out.
func (f *form) store(a argument, put func(to unsafe.Pointer, values []sim.InputValue) bool) {
	f.stores = append(f.stores, func(record unsafe.Pointer, values []sim.InputValue) {
		if put(unsafe.Add(record, a.Offset), values) && a.given != nil {
			*(*bool)(unsafe.Add(record, a.given.Offset)) = true
		}
	})
}

// keepDefault gives an argument that is no field the default of its part, or leaves it out if it is
// optional.
func (f *form) keepDefault(a argument) {
	if isOptional(a) {
		return
	}
	value := f.slot.compiler.values.fixed(f.slot.at.With(a.tag.Get("default")), script.Want{Type: a.Type})
	f.stores = append(f.stores, func(record unsafe.Pointer, _ []sim.InputValue) {
		a.Store(func(*script.Frame) unsafe.Pointer { return record }, value)(nil)
	})
}

// defaultOf returns the default that the scenario or else the part gives, or a missing node.
func (f *form) defaultOf(a argument) scenario.Node {
	node := f.entry.limits.Get(a.Name).Get("default")
	if text, ok := a.tag.Lookup("default"); ok && !node.Written() {
		return node.With(text)
	}
	return node
}

// add adds the fields of an argument.
func (f *form) add(a argument, choices []string) allowed {
	i, limits := len(f.fields), f.entry.limits.Get(a.Name)
	switch {
	case a.Type.Kind == script.Number:
		return f.addNumber(a)
	case a.Type.Kind == script.Position:
		f.addPosition(a)
	case a.Type.Kind == script.Bool:
		limits.Known("default")
		f.fields = append(f.fields, sim.InputField{Name: a.Name, Doc: a.Doc, Type: sim.BoolInput})
		if node := f.defaultOf(a); node.Written() && f.slot.compiler.values.flag(node) {
			f.fields[i].Default = &sim.InputValue{Whole: 1}
		} else if node.Written() || isOptional(a) {
			f.fields[i].Default = &sim.InputValue{}
		}
		f.store(a, func(to unsafe.Pointer, values []sim.InputValue) bool {
			*(*bool)(to) = values[i].Whole != 0
			return true
		})
	case a.Type == platformType():
		f.addPlatform(a)
	case a.Type.Kind == script.Handle:
		return allowed{texts: f.addName(a, choices)}
	}
	return allowed{}
}

func (f *form) addPlatform(a argument) {
	w := f.slot.compiler.world
	i := len(f.fields)
	f.entry.limits.Get(a.Name).Known("default")
	f.fields = append(f.fields, sim.InputField{Name: a.Name, Doc: a.Doc, Type: sim.EntityInput})
	if node := f.defaultOf(a); node.Written() || isOptional(a) {
		f.fields[i].Default = &sim.InputValue{}
		if node.Written() && node.Text() != "nobody" {
			f.fields[i].Default.Whole = int64(f.slot.compiler.values.handle(node, platformName))
		}
	}
	f.checks = append(f.checks, func(values []sim.InputValue) error {
		if err := w.checkPlatform(values[i].Whole); err != nil {
			return fmt.Errorf("%s: %w", a.Name, err)
		}
		return nil
	})
	f.store(a, func(to unsafe.Pointer, values []sim.InputValue) bool {
		*(*sim.EntityID)(to) = sim.EntityID(values[i].Whole)
		return values[i].Whole != 0 || !isOptional(a)
	})
}

// addName adds a text, or the name of a side, an area or the like. It returns the allowed ones.
func (f *form) addName(a argument, names []string) []string {
	c := f.slot.compiler
	i, limits := len(f.fields), f.entry.limits.Get(a.Name)
	limits.Known("values", "default")
	f.slot.Refers(limits.Get("values"), a.Type.Name)
	f.slot.Refers(limits.Get("default"), a.Type.Name)
	for k := 0; a.Type != textType() && k < len(c.names.declared); k++ {
		if c.names.global(c.names.declared[k], a.Type).Type == a.Type {
			names = append(names, c.names.declared[k])
		}
	}
	if names == nil && a.Type != textType() && isOptional(a) && !limits.Written() {
		return nil // it can only be left out, so it needs no field
	} else if names == nil && a.Type != textType() {
		f.entry.at.Errorf("declare one under "+a.Type.Name+"s",
			"%s is %v, but the scenario declares none", a.Name, a.Type)
	} else if items := limits.Get("values").Items(); items != nil {
		all := names
		names = nil
		for _, item := range items {
			names = append(names, c.source.choice(item, all))
			if all == nil {
				c.refs.text(item, nil)
			}
		}
	} else if names == nil {
		f.entry.at.Errorf(fmt.Sprintf("list them, as in \"accepts: {%s: {%s: {values: [a, b]}}}\"",
			f.entry.name, a.Name),
			"the possible values of %s must be known before the run", a.Name)
	}
	handles := map[string]uint64{}
	for _, name := range names {
		handles[name] = c.values.handle(f.entry.at.With(name), a.Type.Name)
	}
	field := sim.InputField{Name: a.Name, Doc: a.Doc, Type: sim.TextInput, Enum: slices.Clone(names)}
	switch node := f.defaultOf(a); {
	case limits.Get("default").Written():
		field.Default = &sim.InputValue{Text: c.source.resolved(node).Text()}
		if !slices.Contains(names, field.Default.Text) {
			node.Errorf(spelling.Help(field.Default.Text, "values", names),
				"%q is not one of the allowed values", field.Default.Text)
		}
	case node.Written() && slices.Contains(names, node.Text()):
		field.Default = &sim.InputValue{Text: node.Text()}
	case isOptional(a):
		field.Default, field.Enum = &sim.InputValue{}, append(field.Enum, "")
	}
	f.fields = append(f.fields, field)
	f.store(a, func(to unsafe.Pointer, values []sim.InputValue) bool {
		*(*uint64)(to) = handles[values[i].Text]
		return values[i].Text != ""
	})
	return names
}

// number is a field that holds one.
type number struct {
	index int
	// If optional is set, the value absent stands for one that was left out.
	optional bool
	absent   float64
}

func (n number) of(values []sim.InputValue) (x float64, given bool) {
	x = values[n.index].Number
	if n.optional && x == n.absent {
		return 0, false
	}
	return x, true
}

// addBounded adds a field for a number within a range, which the scenario may narrow. The high end
// that it returns is the scenario's own: that of a part is too high to derive limits from.
func (f *form) addBounded(a argument, l limit) (number, allowed) {
	limits, high := f.entry.limits.Get(a.Name), math.Inf(1)
	limits.Known("min", "max", "default")
	read := func(node scenario.Node) float64 {
		x := f.slot.fixedNumber("", node, a.Type)
		if (x < l.low || x > l.high || math.IsInf(x, 0)) && f.slot.compiler.doc.Problems() == f.problems {
			node.Errorf("expected "+boundsText(l, a.Type), "%s is out of range", quantityText(x, a.Type))
		}
		return x
	}
	if node := limits.Get("min"); node.Written() {
		l.low = read(node)
	}
	if node := limits.Get("max"); node.Written() {
		l.high = read(node)
		high = l.high
	}
	n, shown := number{index: len(f.fields)}, l
	field := sim.InputField{Name: a.Name, Doc: a.Doc, Type: sim.NumberInput, Unit: a.Type.Dim.Unit()}
	switch node := f.defaultOf(a); {
	case limits.Get("default").Written():
		field.Default = &sim.InputValue{Number: read(node)}
	case node.Written():
		field.Default = &sim.InputValue{
			Number: max(l.low, min(f.slot.fixedNumber("", node, a.Type), l.high)),
		}
	case isOptional(a):
		// An input has a value for every field, so one that the argument cannot have stands for
		// none.
		n.optional = true
		if a.given != nil {
			n.absent = map[bool]float64{true: -1, false: -10 * greatestArgument}[l.low > -1]
			field.Doc = strings.TrimPrefix(fmt.Sprintf("%s; %g means none", a.Doc, n.absent), "; ")
		}
		field.Default = &sim.InputValue{Number: n.absent}
		f.hidden = append(f.hidden, limit{low: l.low, high: l.high})
		shown.low, shown.high = min(l.low, n.absent), max(l.high, n.absent)
		f.checks = append(f.checks, func(values []sim.InputValue) error {
			if x, given := n.of(values); given && (x < l.low || x > l.high) {
				return fmt.Errorf("%s: %s is out of range: expected %s", a.Name,
					quantityText(x, a.Type), boundsText(l, a.Type))
			}
			return nil
		})
	}
	if !math.IsInf(shown.low, 0) {
		field.Min = &shown.low
	}
	if !math.IsInf(shown.high, 0) {
		field.Max = &shown.high
	}
	f.fields = append(f.fields, field)
	return n, allowed{low: l.low, high: high}
}

func boundsText(l limit, t script.Type) string {
	if l.low == math.SmallestNonzeroFloat64 {
		return "more than 0 and at most " + quantityText(l.high, t)
	}
	return fmt.Sprintf("from %s to %s", quantityText(l.low, t), quantityText(l.high, t))
}

func (f *form) addNumber(a argument) allowed {
	l, _ := f.slot.limitOf(a.tag, a.Type)
	if a.tag != "" { // it is for a part, and not for the scenario's own rules
		l.low = max(l.low, -greatestArgument)
		l.high = min(l.high, greatestArgument)
	}
	n, within := f.addBounded(a, l)
	f.store(a, func(to unsafe.Pointer, values []sim.InputValue) bool {
		x, given := n.of(values)
		switch a.Held {
		case script.AsInteger:
			*(*int64)(to) = int64(x)
		case script.AsTicks:
			*(*sim.Duration)(to) = sim.FromSeconds(x)
		default:
			*(*float64)(to) = x
		}
		return given
	})
	return within
}

// addPosition adds a field for each axis of the space. The third may be left out.
func (f *form) addPosition(a argument) {
	w := f.slot.compiler.world
	var axes []number
	for axis, name := range w.axisNames() {
		if axis == 2 && !w.earth && w.space.Spec().Dims == 2 {
			break
		}
		coordinate := a
		coordinate.Name, coordinate.Type = a.Name+"."+name, w.axisType(axis)
		coordinate.tag = ""
		if axis == 2 {
			coordinate.tag = `default:"0 m"`
		} else if isOptional(a) {
			coordinate.tag = `optional:"yes"`
			coordinate.given = cmp.Or(a.given, &script.Field{})
		}
		n, _ := f.addBounded(coordinate, w.axisRange(axis))
		axes = append(axes, n)
	}
	position := func(values []sim.InputValue) (at sim.Vec, hasX, hasY bool) {
		at.X, hasX = axes[0].of(values)
		at.Y, hasY = axes[1].of(values)
		if len(axes) > 2 {
			at.Z, _ = axes[2].of(values)
		}
		return at, hasX, hasY
	}
	b := w.space.Spec().Bounds
	f.checks = append(f.checks, func(values []sim.InputValue) error {
		switch at, hasX, hasY := position(values); {
		case hasX != hasY:
			return fmt.Errorf("%s: specify both %s and %s, or neither", a.Name,
				f.fields[axes[0].index].Name, f.fields[axes[1].index].Name)
		case hasX && w.earth && at.X < b.Min.X && at.X > b.Max.X:
			return fmt.Errorf("%s.lon: %g deg is outside the space: expected from %g deg east to %g deg",
				a.Name, at.X, b.Min.X, b.Max.X)
		}
		return nil
	})
	f.store(a, func(to unsafe.Pointer, values []sim.InputValue) bool {
		at, given, _ := position(values)
		if given {
			*(*sim.Vec)(to) = w.space.Wrap(w.fromWritten(at))
		}
		return given
	})
}
