package repeat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/flaw"
)

const (
	// mostShown is how many differences are shown with their values, and mostNamed how many more are named.
	mostShown = 8
	mostNamed = 40

	// The texts of a value that is not a number, and of a result that the repeat does not have.
	null    = "null"
	missing = "missing"
)

// difference is a result that has two values.
type difference struct {
	name, was, now string
	// where is empty, or says in which runs of a sweep the result differs.
	where string
}

func describe(differences []difference) string {
	const longestValue = 60
	var shown, named []string
	for i, d := range differences {
		if i >= mostShown {
			named = append(named, d.name)
			continue
		}
		shown = append(shown, fmt.Sprintf("%s was %s and is now %s%s",
			d.name, flaw.Clip(d.was, longestValue), flaw.Clip(d.now, longestValue), d.where))
	}
	if len(named) > 0 {
		shown = append(shown, "also "+strings.Join(wording.Abridge(named, mostNamed), ", "))
	}
	return strings.Join(shown, "; ")
}

// values holds results by their paths. Equal numbers have equal texts.
type values map[string]string

// differences lists the values that now has changed or lacks. A new result is no difference.
func (was values) differences(now values) (list []difference) {
	for _, path := range slices.Sorted(maps.Keys(was)) {
		value, exists := now[path]
		if !exists {
			value = missing
		}
		if value != was[path] {
			list = append(list, difference{name: path, was: was[path], now: value})
		}
	}
	return list
}

// keepShared removes the values that other lacks.
func (v values) keepShared(other values) {
	maps.DeleteFunc(v, func(path, _ string) bool {
		_, exists := other[path]
		return !exists
	})
}

// add adds the single values within decoded JSON.
func (v values) add(path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) { // The path a.b may occur twice.
			v.add(strings.TrimPrefix(path+"."+key, "."), value[key])
		}
	case []any:
		for i, item := range value {
			v.add(fmt.Sprintf("%s[%d]", path, i), item)
		}
	case json.Number:
		v[path] = numberText(string(value))
	case string:
		v[path] = strconv.Quote(value)
	case bool:
		v[path] = strconv.FormatBool(value)
	default:
		v[path] = null
	}
}

// decode reads JSON without rounding its whole numbers.
func decode(data []byte, to any) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder.Decode(to)
}

// numberText returns a number as values holds it, however it was written.
func numberText(text string) string {
	x, err := strconv.ParseFloat(text, 64)
	if err != nil || !strings.ContainsAny(text, ".eE") {
		return text
	}
	return floatText(x)
}

func floatText(x float64) string {
	switch size := math.Abs(x); {
	case math.IsNaN(x):
		return null
	case size == 0:
		return "0"
	case size < 1e-6 || size >= 1e21:
		return strconv.FormatFloat(x, 'g', -1, 64)
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}
