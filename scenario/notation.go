package scenario

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// This file infers the notation of a parameter's values, such as percentages, from its declaration
// or from the value that the scenario file gives it.

// setDeclaredNotation completes setNotation for a parameter or column that a model declares.
func (f *field) setDeclaredNotation() {
	m := &f.innermost().measure
	if resembling, isPercentage := m.Resembling(f.defaultText); isPercentage {
		*m = resembling
		m.Percent = quantity.AsFraction
	} else if m.Percent == quantity.AsFraction && f.innermost().max == nil &&
		hasWord(f.name, "probability", "fraction") {
		m.Doubtful = math.Nextafter(1, 2)
	}
	m.Unbounded = f.kind == floatField && f.tag.Get("infinite") == "yes"
	if list := words(f.name); m.Name == "" && f.innermost().numeric() && slices.Contains(list, "per") {
		unit := units.SymbolInHeading(strings.Join(list[slices.Index(list, "per"):], " "))
		if _, _, known := units.Parse(unit); known && unit != "" {
			m.Implied = unit
		}
	}
}

// noteWrittenParams lets the values in the file guide the reading of those that replace them. It is
// called before any override is applied.
func (l *loader) noteWrittenParams() {
	if l.hasSections {
		l.own.alternatives.Written = l.writtenValues()
	}
	for _, f := range l.fields {
		e := l.givenParam(f.name)
		if e == nil || e.Value.Kind != yamltree.Scalar || f.kind != floatField {
			continue
		}
		resembling, isPercentage := f.measure.Resembling(e.Value.Text)
		if isPercentage {
			f.measure = resembling
		}
		if !l.hasSections {
			continue
		}
		// In scripts, inf is a number and 5% is 0.05. Only a param such as 5 may count in percent.
		f.measure.Unbounded = true
		v, _ := f.parse(e.Value.Text, false)
		if f.measure.Percent == quantity.PerhapsFraction && (isPercentage || magnitude(v) <= 1) {
			f.measure.Percent = quantity.AsFraction
		}
	}
}

// checkPercentSign refuses an override that replaces a percentage by a doubtful plain number. It
// skips parameters that are floats, whose fields make that check themselves.
func (b *binder) checkPercentSign(path string, v *node) {
	if f := b.paramAt(path); (f != nil && f.kind == floatField) || strings.HasPrefix(path, titlesKey) {
		return
	}
	was := b.root
	for _, step := range b.steps(path) {
		if was = was.Child(step); was == nil {
			return
		}
	}
	m, _ := quantity.Measure{Percent: quantity.AsFraction}.Resembling(was.Text)
	if doubt := m.LostPercentSign(v.Text); doubt != nil {
		b.warn(warning.Refused, v.At, path, doubt)
	}
}

// assumptionCode returns the code of the warning that calendar.assumption has given for a text.
func (f *field) assumptionCode(text string, assumed *fault) string {
	if assumed.Refuses || f.measure.LostPercentSign(text) != nil {
		return warning.Refused
	}
	if f.measure.Dimension == quantity.Duration {
		return warning.AssumedTime
	}
	return warning.AssumedUnit
}

// keepsOwnUnit reports whether a param that a scenario declares with this text holds a number of
// the unit as it is written, as 48/h and 2 kg/h do. Stored runs and sweeps have that number.
func keepsOwnUnit(text string) bool {
	_, unit := quantity.CutNumber("1" + quantity.NewNumeral(text).Rest) // without an exponent
	unit = strings.TrimSpace(unit)
	_, isListed := quantity.FindUnit(unit)
	_, _, isSymbol := units.Parse(unit)
	return unit != "" && !isListed && (isSymbol || strings.Contains(unit, "/"))
}
