package summary

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// maxWarnings is the maximum number of non-finite results that warnings name individually.
const maxWarnings = 100

// ResultsAndNulls is like Results, for a sweep. Instead of warnings it returns the sign of each
// infinite result, keyed by a name such as queues.2.wait.
//
// It also returns the sorted names of the booleans
// without a value, which are the keys of the results that hold a nil *bool.
func ResultsAndNulls(f *sim.Final) (data json.RawMessage, signs map[string]int, booleans []string, err error) {
	n := new(nuller)
	data, _, err = askResults(f, n)
	slices.Sort(n.booleans)
	return data, n.signs, n.booleans, err
}

// encode encodes a model's results as JSON, or as an empty object if there are none. JSON
// has no NaN or infinities, so each of these becomes null, with a warning that names it.
//
// To leave struct tags, embedding and the like to encoding/json, two copies of the results are
// encoded, with different digits substituted for such numbers. The nulls go where the two texts
// differ.
func (n *nuller) encode(results map[string]any) (data json.RawMessage, warnings []string, err error) {
	if results == nil {
		return json.RawMessage("{}"), nil, nil
	}
	for name, v := range results {
		if v == (*bool)(nil) {
			n.booleans = append(n.booleans, name)
		}
	}
	data, err = Encode(results)
	if _, found := nonFinite(err); !found {
		return data, nil, err
	}
	marked, err := Encode(withStandIns(results, markOf))
	if err != nil {
		return nil, nil, err
	}
	other, err := Encode(withStandIns(results, func(float64) float64 { return 9 }))
	if err != nil {
		return nil, nil, err
	}
	if len(marked) != len(other) {
		return nil, nil, errors.New("they differ each time they are encoded")
	}
	n.dec = json.NewDecoder(bytes.NewReader(marked))
	n.marked = marked
	n.other = other
	n.signs = map[string]int{}
	n.dec.UseNumber()
	if err := n.value("", ""); err != nil {
		return nil, nil, err
	}
	if n.unnamed > 0 {
		n.warnings = append(n.warnings, warning.Markf(warning.NotFinite, "",
			"%s more results are not finite and were written as null", Group(n.unnamed)))
	}
	return append(n.out, marked[n.copied:]...), n.warnings, nil
}

// nonFinite returns the number that encoding/json rejected, if err is such a rejection.
func nonFinite(err error) (x float64, found bool) {
	refused, ok := errors.AsType[*json.UnsupportedValueError](err)
	if !ok || !refused.Value.CanFloat() {
		return 0, false
	}
	return refused.Value.Float(), true
}

// markOf returns the digit that substitutes for a non-finite number. nameOf maps the digit back to
// the number's name.
func markOf(x float64) float64 {
	switch {
	case x > 0:
		return 1
	case x < 0:
		return 2
	}
	return 3
}

func nameOf(mark json.Token) string {
	return map[string]string{"1": "+Inf", "2": "-Inf", "3": "NaN"}[fmt.Sprint(mark)]
}

// withStandIns returns a deep copy of the results in which non-finite numbers are replaced.
func withStandIns(results map[string]any, standIn func(float64) float64) any {
	return copier{standIn, map[reference]bool{}}.copy(reflect.ValueOf(results)).Interface()
}

type copier struct {
	standIn func(float64) float64
	// open is the set of references being followed. A cycle is left for encoding/json to report.
	open map[reference]bool
}

type reference struct {
	to  uintptr
	typ reflect.Type
}

func (c copier) copy(v reflect.Value) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	out.Set(v)
	c.replace(out)
	return out
}

// replace substitutes the non-finite numbers in v in place, but copies anything that v refers to.
func (c copier) replace(v reflect.Value) {
	if (!v.CanSet() && v.Kind() != reflect.Struct) || v.IsZero() || encodesItself(v.Type()) {
		return
	}
	switch v.Kind() {
	case reflect.Float32, reflect.Float64:
		if x := v.Float(); math.IsNaN(x) || math.IsInf(x, 0) {
			v.SetFloat(c.standIn(x))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			c.replace(v.Field(i))
		}
	case reflect.Array:
		for i := range v.Len() {
			c.replace(v.Index(i))
		}
	case reflect.Interface:
		v.Set(c.copy(v.Elem()))
		// If a non-finite number is out of reach, as behind a MarshalJSON method, replace the whole
		// value that holds it.
		_, err := json.Marshal(v.Interface())
		if x, found := nonFinite(err); found && v.NumMethod() == 0 {
			v.Set(reflect.ValueOf(c.standIn(x)))
		}
	case reflect.Pointer, reflect.Slice, reflect.Map:
		if ref := (reference{v.Pointer(), v.Type()}); !c.open[ref] {
			c.open[ref] = true
			v.Set(c.follow(v))
			delete(c.open, ref)
		}
	}
}

// follow copies what a pointer, slice or map refers to.
func (c copier) follow(v reflect.Value) reflect.Value {
	switch v.Kind() {
	case reflect.Slice:
		out := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		for i := range reflect.Copy(out, v) {
			c.replace(out.Index(i))
		}
		return out
	case reflect.Map:
		out := reflect.MakeMap(v.Type())
		for key, value := range v.Seq2() {
			out.SetMapIndex(key, c.copy(value))
		}
		return out
	}
	return c.copy(v.Elem()).Addr()
}

func encodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[json.Marshaler]()) || p.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// nuller copies the JSON text marked to out, and writes null for each value that differs in other.
type nuller struct {
	dec                *json.Decoder
	marked, other, out []byte
	copied             int
	warnings           []string
	unnamed            uint64
	signs              map[string]int
	booleans           []string // the results that hold a nil *bool
}

// value reads the next value. path has the form .queues[2].wait, and dotted the form
// .queues.2.wait.
func (n *nuller) value(path, dotted string) error {
	from := int(n.dec.InputOffset())
	token, err := n.dec.Token()
	if err != nil {
		return err
	}
	if opening, ok := token.(json.Delim); ok {
		return n.members(path, dotted, opening)
	}
	to := int(n.dec.InputOffset())
	if bytes.Equal(n.marked[from:to], n.other[from:to]) {
		return nil
	}
	from = to - len(bytes.TrimLeft(n.marked[from:to], ":, \n"))
	n.out, n.copied = append(append(n.out, n.marked[n.copied:from]...), "null"...), to
	if sign := map[string]int{"+Inf": 1, "-Inf": -1}[nameOf(token)]; sign != 0 {
		n.signs[strings.TrimPrefix(dotted, ".")] = sign
	}
	if len(n.warnings) == maxWarnings {
		n.unnamed++
		return nil
	}
	name := strings.TrimPrefix(path, ".")
	n.warnings = append(n.warnings, warning.Markf(warning.NotFinite, name,
		"result %s is %s and was written as null", name, nameOf(token)))
	return nil
}

// members reads the rest of an array or object.
func (n *nuller) members(path, dotted string, opening json.Delim) error {
	for i := 0; n.dec.More(); i++ {
		step, dottedStep := fmt.Sprintf("[%d]", i), fmt.Sprint(".", i)
		if opening == '{' {
			key, err := n.dec.Token()
			if err != nil {
				return err
			}
			step = fmt.Sprint(".", key)
			dottedStep = step
		}
		if err := n.value(path+step, dotted+dottedStep); err != nil {
			return err
		}
	}
	_, err := n.dec.Token()
	return err
}
