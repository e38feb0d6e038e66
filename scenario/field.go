package scenario

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/reading/paramstruct"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

type fieldKind uint8

const (
	boolField fieldKind = iota
	textField
	intField
	uintField
	floatField
	durationField
	fileField
	tableField
	listField
)

// field is a parameter or a column of a table, as the tags of sim.Define declare it.
type field struct {
	name, doc string
	kind      fieldKind
	typ       reflect.Type
	// group is the path of a parameter's group, with which its name begins, or empty.
	group string
	// path leads to the field in the Go struct of the parameters or of a row, as for
	// reflect.Value.FieldByIndex.
	path    []int
	measure quantity.Measure
	// defaultText is the default, as a scenario would write it.
	defaultText string
	hasDefault  bool
	// min, max and above are the limits from the tags of those names, or nil.
	min, max, above *limit
	enum            []string
	// checkedChoices holds the values of a text column that its caller allows, and checks itself.
	checkedChoices []string
	// key and optional apply only to columns.
	key, optional bool
	// also holds a column's further headings, the preferred one first.
	also []string
	// synonyms holds the words that the model declares for the column's whole table.
	synonyms synonyms
	// heading replaces a column's name and further headings in the file, if it is not empty.
	heading string
	// required is set for a column that a file must have, even if its cells may be empty.
	required bool
	// presence is nil unless the rows have a sim.Presence for the column.
	presence *presenceField
	// zeroMeans says what a 0 stands for in a column that cannot tell it from an empty cell.
	zeroMeans string
	// hasGaps is set for a column of measurements, in which an unknown value is simply left out.
	hasGaps bool
	// elem describes the elements of a list.
	elem *field
	// columns describes the columns of a table.
	columns []*field
	// streamed is set for a table of type sim.Rows.
	streamed bool
	// step is the time between the rows of a table whose rows are consecutive time steps.
	step sim.Duration
	// time is pointInTime, timeOfDay, timeStamp or empty.
	time  string
	clock clockTag
	// isBearing is set for a column of degrees from north.
	isBearing bool
	// needs holds conditions that must all hold for the model to use the field.
	needs []condition
	// unless holds conditions under which the model does not use the field, if there are any and
	// all of them hold.
	unless []condition
	tag    reflect.StructTag
}

// limit is a bound of the allowed range.
type limit struct {
	text  string
	value float64
}

// paramFields reads the parameters that a model declares.
func paramFields(m sim.Model) (fields []*field, err error) {
	defer func() {
		// NewParams panics if the model was not created by sim.Define.
		if recover() != nil {
			err = fmt.Errorf("model %s: create it with sim.Define", m.Name)
		}
	}()
	t := reflect.TypeOf(m.NewParams()).Elem()
	if t.Kind() != reflect.Struct {
		return nil, fmt.Errorf("model %s: parameters must be a struct, not %v", m.Name, t)
	}
	params, err := paramstruct.List(t)
	if err != nil {
		return nil, fmt.Errorf("model %s: %w", m.Name, err)
	}
	for _, p := range params {
		f, err := newField(p.StructField, "param")
		if err != nil {
			return nil, fmt.Errorf("model %s: parameter %s: %w", m.Name, join(p.Group, p.Name), err)
		}
		f.setDeclaredNotation()
		f.name = p.Path
		f.group = p.Group
		f.path = p.Index
		if err := f.checkDefault(); err != nil {
			return nil, fmt.Errorf("model %s: parameter %s: %w", m.Name, f.name, err)
		}
		if slices.Contains(fieldNames(fields), f.name) {
			return nil, fmt.Errorf("model %s: two parameters are called %s", m.Name, f.name)
		}
		fields = append(fields, f)
	}
	all := paramSet{fields: fields}
	for _, f := range fields {
		if all.isGroup("params." + f.name) {
			return nil, fmt.Errorf("model %s: a parameter and a group are both called %s", m.Name, f.name)
		}
		if err := f.setConditions(fields); err != nil {
			return nil, fmt.Errorf("model %s: parameter %s: %w", m.Name, f.name, err)
		}
	}
	return fields, nil
}

// newField reads the tags of one struct field; nameTag is "param" or "col".
func newField(sf reflect.StructField, nameTag string) (*field, error) {
	f := &field{name: sf.Tag.Get(nameTag), doc: sf.Tag.Get("doc"), typ: sf.Type, tag: sf.Tag, measure: quantity.NewMeasure(sf.Tag.Get("unit"))}
	if f.name == "" {
		f.name = strings.ToLower(sf.Name)
	}
	f.defaultText, f.hasDefault = sf.Tag.Lookup("default")
	f.key = sf.Tag.Get("key") == "yes"
	f.optional = sf.Tag.Get("optional") == "yes" || f.hasDefault
	if e := sf.Tag.Get("enum"); e != "" {
		for word := range strings.SplitSeq(e, ",") {
			f.enum = append(f.enum, strings.TrimSpace(word))
		}
	}
	f.heading, f.required = sf.Tag.Get("heading"), sf.Tag.Get("required") == "yes"
	if also := sf.Tag.Get("also"); also != "" {
		if nameTag != "col" {
			return nil, fmt.Errorf("tag also: only a column of a table can have alternative headings")
		}
		for heading := range strings.SplitSeq(also, ",") {
			f.also = append(f.also, strings.TrimSpace(heading))
		}
	}
	if err := f.setKind(sf); err != nil {
		return nil, err
	}
	if of := f.innermost(); of.kind == durationField {
		of.time = sf.Tag.Get("time")
		if of.time != "" && of.time != pointInTime && of.time != timeOfDay && (of.time != timeStamp || nameTag != "col") {
			return nil, fmt.Errorf("tag time: %s is neither %s nor %s nor, in a column, %s", quote(of.time), pointInTime, timeOfDay, timeStamp)
		}
	}
	if err := f.setLimits(sf.Tag); err != nil {
		return nil, err
	}
	f.innermost().setNotation()
	f.clock = clockTag(sf.Tag.Get("clock"))
	f.isBearing = f.measure.Name == "deg" && hasWord(f.name, "heading", "bearing", "course")
	return f, f.setStep()
}

func (f *field) setStep() error {
	text, ok := f.tag.Lookup("step")
	if !ok || f.kind != tableField {
		return nil
	}
	if f.step, _ = quantity.ParseDuration(text); f.step == 0 {
		return fmt.Errorf("tag step: %s is not a duration above 0", quote(text))
	}
	return nil
}

func (f *field) setKind(sf reflect.StructField) error {
	t := sf.Type
	if t == reflect.TypeFor[sim.File]() {
		f.kind = fileField
		return nil
	}
	if rows, ok := reflect.New(t).Interface().(streamedParam); ok && t.Kind() == reflect.Struct {
		f.kind, f.streamed = tableField, true
		return f.setColumns(rows.RowType())
	}
	if !paramstruct.IsList(t) {
		return f.setScalarKind(t)
	}
	if sf.Tag.Get("table") == "yes" && t.Kind() == reflect.Slice {
		f.kind = tableField
		return f.setColumns(t.Elem())
	}
	if err := f.setListKind(); err != nil {
		return fmt.Errorf("list: %w", err)
	}
	return nil
}

func (f *field) setScalarKind(t reflect.Type) error {
	switch {
	case t == reflect.TypeFor[sim.Duration]():
		f.kind = durationField
		if f.measure.Name == "" {
			f.measure = quantity.NewMeasure("s")
		}
		if f.measure = f.measure.AsDuration(); f.measure.Dimension != quantity.Duration {
			return fmt.Errorf("unit %q of a sim.Duration: use a unit of time or none", f.measure.Name)
		}
	case t.Kind() == reflect.Bool:
		f.kind = boolField
	case t.Kind() == reflect.String:
		f.kind = textField
	case t.Kind() == reflect.Float64:
		f.kind = floatField
	case t.Kind() >= reflect.Int && t.Kind() <= reflect.Int64:
		f.kind = intField
	case t.Kind() >= reflect.Uint && t.Kind() <= reflect.Uint64:
		f.kind = uintField
	default:
		return fmt.Errorf("type %v: use bool, string, integers, float64, sim.Duration, "+
			"slices or arrays of these, sim.File, a struct of parameters, or a table: "+
			`a sim.Rows, or a slice of structs with the tag table:"yes"`, t)
	}
	return nil
}

func (f *field) setColumns(row reflect.Type) error {
	if row.Kind() != reflect.Struct {
		return fmt.Errorf("rows of a table are structs, not %v", row)
	}
	for _, sf := range reflect.VisibleFields(row) {
		if !sf.IsExported() || sf.Tag.Get("col") == "" || (len(sf.Index) > 1 && !lendsColumns(row.Field(sf.Index[0]).Type)) {
			continue
		}
		c, err := newField(sf, "col")
		if err != nil {
			return fmt.Errorf("column %s: %w", sf.Name, err)
		}
		if c.kind > durationField {
			return fmt.Errorf("column %s: type %v cannot be stored in a cell", c.name, c.typ)
		}
		c.setDeclaredNotation()
		c.path = sf.Index
		c.zeroMeans = sf.Tag.Get("zero")
		f.columns = append(f.columns, c)
	}
	if len(f.columns) == 0 {
		return fmt.Errorf("row type %v has no field with a col tag", row)
	}
	shared := declaredSynonyms(f.columns)
	for _, c := range f.columns {
		c.synonyms = shared
	}
	return f.setPresences(row)
}

// lendsColumns reports whether a row that embeds t gets its columns. That holds for the row types
// of package sim, such as sim.Edge.
func lendsColumns(t reflect.Type) bool { return t.PkgPath() == reflect.TypeFor[sim.Edge]().PkgPath() }

// checkDefault verifies that the default parses. A default file name is relative to the scenario,
// so it is checked only when a scenario is loaded.
func (f *field) checkDefault() error {
	switch {
	case f.kind == tableField:
		for _, c := range f.columns {
			if c.defaultText == "" {
				continue // The zero value.
			}
			if _, fault := c.parse(c.defaultText, true); fault != nil {
				return fmt.Errorf("column %s: default %s: %s", c.name, quote(c.defaultText), fault.Text)
			}
		}
	case !f.hasDefault, f.kind == fileField:
	case f.kind == listField:
		return f.checkDefaultList()
	default:
		if _, fault := f.parse(f.defaultText, false); fault != nil {
			return fmt.Errorf("default %s: %s", quote(f.defaultText), fault.Text)
		}
	}
	return nil
}

func (f *field) setLimits(tag reflect.StructTag) error {
	of := f.innermost()
	var errs [3]error
	of.min, errs[0] = f.limit(tag, "min")
	of.max, errs[1] = f.limit(tag, "max")
	of.above, errs[2] = f.limit(tag, "above")
	return cmp.Or(errs[:]...)
}

func (f *field) limit(tag reflect.StructTag, name string) (*limit, error) {
	text, ok := tag.Lookup(name)
	if !ok {
		return nil, nil
	}
	exact, fault := f.measure.Parse(text, true)
	if fault != nil {
		return nil, fmt.Errorf("tag %s: %s", name, fault.Text)
	}
	value, _ := exact.Float64()
	return &limit{text, value}, nil
}

// parse reads one scalar value; bare allows a number without its unit, as in the cells of a table.
func (f *field) parse(text string, bare bool) (reflect.Value, *fault) {
	switch f.kind {
	case boolField:
		return f.parseBool(text)
	case textField:
		return f.parseText(text)
	case floatField:
		return f.parseFloat(text, bare)
	case durationField:
		return f.parseDuration(text, bare)
	}
	return f.parseInt(text, bare)
}

func (f *field) parseBool(text string) (v reflect.Value, _ *fault) {
	// Spreadsheets write these two words in their user's language.
	switch strings.ToLower(text) {
	case "true", "yes", "on", "1", "t", "y", "1.0", "wahr", "vrai", "verdadero", "verdadeiro", "vero", "waar":
		return reflect.ValueOf(true).Convert(f.typ), nil
	case "false", "no", "off", "0", "f", "n", "0.0", "falsch", "faux", "falso", "onwaar":
		return reflect.ValueOf(false).Convert(f.typ), nil
	}
	return v, faultf("expected true or false", "%s is not true or false", quote(text))
}

func (f *field) parseText(text string) (v reflect.Value, _ *fault) {
	if len(f.enum) == 0 || slices.Contains(f.enum, text) {
		return reflect.ValueOf(text).Convert(f.typ), nil
	}
	key := spelling.Key(textfile.PlainSpaces(text))
	alike := slices.DeleteFunc(slices.Clone(f.enum), func(e string) bool { return !strings.EqualFold(spelling.Key(e), key) })
	if len(alike) == 1 {
		return reflect.ValueOf(alike[0]).Convert(f.typ), nil
	}
	return v, faultf(choiceHelp(text, "values", f.enum), "%s is not one of the allowed values", quote(text))
}

func (f *field) parseFloat(text string, bare bool) (v reflect.Value, _ *fault) {
	if x, ok := f.measure.Infinity(text); ok {
		return reflect.ValueOf(x).Convert(f.typ), f.inRange(x, text)
	}
	var x float64
	number, rest := quantity.CutNumber(text)
	if bare && number != "" && rest == "" && len(number) <= quantity.MaxNumberText {
		// Fast path for the typical cell of a large table. ParseFloat rounds to nearest, so the
		// result equals that of exact arithmetic.
		x, _ = strconv.ParseFloat(number, 64) // The only error is an overflow, to infinity.
	} else {
		r, fault := f.measure.Parse(text, bare)
		if fault != nil {
			return v, fault
		}
		x, _ = r.Float64()
	}
	if math.IsInf(x, 0) {
		return v, faultf("", "%s is too large", quote(text))
	}
	if fault := f.inRange(x, text); fault != nil {
		return v, fault
	}
	return reflect.ValueOf(x).Convert(f.typ), nil
}

func (f *field) parseInt(text string, bare bool) (v reflect.Value, _ *fault) {
	// Fast path for the typical cell of a large table: digits that are a valid value as they are.
	if bare && f.measure.Dimension == quantity.Plain && quantity.Digits(text) == len(text) {
		n, err := strconv.ParseInt(text, 10, f.typ.Bits())
		if err == nil && f.inRange(float64(n), text) == nil {
			return reflect.ValueOf(n).Convert(f.typ), nil
		}
	}
	r, fault := f.measure.Parse(text, bare)
	if fault != nil {
		return v, fault
	}
	if !r.IsInt() {
		return v, faultf("expected a whole number", "%s is not a whole number", quote(text))
	}
	low, high := f.intBounds()
	n := r.Num()
	if n.Cmp(low) < 0 || n.Cmp(high) > 0 {
		return v, faultf(fmt.Sprintf("expected a whole number from %v to %v", low, high), "%s is out of range", quote(text))
	}
	x, _ := r.Float64()
	if fault := f.inRange(x, text); fault != nil {
		return v, fault
	}
	v = reflect.New(f.typ).Elem()
	if f.kind == uintField {
		v.SetUint(n.Uint64())
	} else {
		v.SetInt(n.Int64())
	}
	return v, nil
}

// intBounds returns the smallest and largest value that the Go type holds.
func (f *field) intBounds() (low, high *big.Int) {
	bits := uint(f.typ.Bits())
	one := big.NewInt(1)
	if f.kind == uintField {
		return new(big.Int), new(big.Int).Sub(new(big.Int).Lsh(one, bits), one)
	}
	high = new(big.Int).Lsh(one, bits-1)
	return new(big.Int).Neg(high), new(big.Int).Sub(high, one)
}

func (f *field) parseDuration(text string, bare bool) (v reflect.Value, _ *fault) {
	// The typical cell of a large table needs no fractions: a float holds its 15 digits and its ticks.
	if decimals, ok := quantity.PlainDecimals(text); ok && bare && f.measure.Name == "s" && decimals <= 9 {
		if x, _ := strconv.ParseFloat(text, 64); x < 1e6 && f.inRange(x, text) == nil && len(text) <= quantity.MaxNumberText {
			return reflect.ValueOf(sim.Duration(math.Round(x * 1e9))), nil
		}
	}
	if d, ok := f.wholeTicks(text); ok && bare {
		return reflect.ValueOf(d), nil
	}
	r, fault := f.measure.Parse(text, bare)
	if fault != nil {
		return v, fault
	}
	x, _ := r.Float64()
	if fault := f.inRange(x, text); fault != nil {
		return v, fault
	}
	d, fault := f.measure.Ticks(r, text)
	return reflect.ValueOf(d), fault
}

// wholeTicks converts a plain number of minutes, hours or days without fractions, if the number is
// in range and needs no rounding.
func (f *field) wholeTicks(text string) (_ sim.Duration, ok bool) {
	const mostDecimals, longestUnit = 9, 1e9 // The unit is in seconds.
	digits, decimals, isPlain := digitsOf(text)
	ratio := f.measure.Ratio
	if !isPlain || len(text) > floatDigits || decimals > mostDecimals || !ratio.IsInt() ||
		!ratio.Num().IsInt64() || ratio.Num().Int64() > longestUnit {
		return 0, false
	}
	ticksPerDigit := ratio.Num().Int64() * int64(math.Pow10(mostDecimals-decimals))
	if digits >= math.MaxInt64/ticksPerDigit || f.excludes(float64(digits)/math.Pow10(decimals)) {
		return 0, false
	}
	return sim.Duration(digits * ticksPerDigit), true
}

// excludes reports whether x is outside the limits.
func (f *field) excludes(x float64) bool {
	return (f.min != nil && x < f.min.value) ||
		(f.max != nil && x > f.max.value) ||
		(f.above != nil && x <= f.above.value)
}

func (f *field) inRange(x float64, text string) *fault {
	if f.excludes(x) {
		return faultf("expected "+f.rangeText(), "%s is out of range", quote(text))
	}
	return nil
}

// rangeText describes the allowed range, or returns "" if there are no limits.
func (f *field) rangeText() string {
	var parts []string
	if f.above != nil {
		parts = append(parts, "more than "+f.limitText(f.above))
	}
	switch {
	case f.min != nil && f.max != nil:
		parts = append(parts, "from "+f.limitText(f.min)+" to "+f.limitText(f.max))
	case f.min != nil:
		parts = append(parts, "at least "+f.limitText(f.min))
	case f.max != nil:
		parts = append(parts, "at most "+f.limitText(f.max))
	}
	return strings.Join(parts, " and ")
}

// limitText prints a limit with its unit.
func (f *field) limitText(l *limit) string {
	if _, rest := quantity.CutNumber(l.text); rest == "" && f.measure.Name != "" {
		return l.text + " " + f.measure.Name
	}
	return l.text
}

// typeText returns the name of the field's type for messages and documentation. Bundles store it,
// so canReplace must know a name that is changed here.
func (f *field) typeText() string {
	switch f.kind {
	case boolField:
		return "true or false"
	case textField:
		return "text"
	case intField, uintField:
		return "whole number"
	case durationField:
		return "duration"
	case fileField:
		return "file"
	case tableField:
		return "table (CSV file)"
	case listField:
		return "list of " + f.elementsText()
	}
	if f.measure.Dimension != quantity.Plain {
		return string(f.measure.Dimension)
	}
	return "number"
}

func (f *field) plural() string {
	if f.kind == listField {
		return "lists of " + f.elementsText()
	}
	if f.kind == boolField || f.kind == textField {
		return f.typeText()
	}
	return f.typeText() + "s"
}

// valueText is typeText with an article where one is needed, as in "a length".
func (f *field) valueText() string {
	if f.kind == boolField || f.kind == textField {
		return f.typeText()
	}
	return "a " + f.typeText()
}
