package scenario

import (
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// maxOwnParams limits the params that a scenario declares.
const maxOwnParams = 200

// declareParams gives each parameter of the file the type of the value that it has there.
func (l *loader) declareParams() {
	var members []reflect.StructField
	l.fields = nil
	params := l.root.Present("params")
	yamltree.RejoinCalls(params, "params", l.add)
	for i := 0; params != nil && i < len(params.Entries); i++ {
		e := params.Entries[i]
		if i == maxOwnParams {
			l.add(e.At, join("params", e.Key), faultf("put data into a table", "a scenario has at most %d params", maxOwnParams))
			break
		}
		member := declaredParam(i, e.Key, e.Value.Text)
		f, _ := newField(member, "param") // it accepts every type that declaredParam chooses
		f.index = i
		members, l.fields = append(members, member), append(l.fields, f)
	}
	l.ownParams = reflect.StructOf(members)
}

// declaredParam returns the field for a parameter whose value is written as text.
func declaredParam(index int, name, text string) reflect.StructField {
	as := func(t reflect.Type, unit string) reflect.StructField {
		tag := fmt.Sprintf("param:%q unit:%q", name, unit)
		return reflect.StructField{Name: fmt.Sprint("P", index), Type: t, Tag: reflect.StructTag(tag)}
	}
	lower := strings.TrimSuffix(strings.ToLower(text), ".gz")
	for _, ending := range []string{".csv", ".tsv", ".parquet", ".geojson", ".json", ".gpx", ".asc"} {
		if strings.HasSuffix(lower, ending) || isYAML(text) {
			return as(reflect.TypeFor[sim.File](), "")
		}
	}
	number, rest := quantity.CutNumber(text)
	// Watts come before angles, among which "5 W" is a longitude.
	candidates := []reflect.StructField{as(reflect.TypeFor[float64](), ""), as(reflect.TypeFor[float64](), "W")}
	for u := range quantity.AllUnits {
		if u.Factor == "1" {
			candidates = append(candidates, as(reflect.TypeFor[float64](), u.Name))
		}
	}
	if unit := strings.TrimSpace(rest); number != "" && !strings.ContainsAny(unit, " *()+-") {
		candidates = append(candidates, as(reflect.TypeFor[float64](), unit))
	}
	for _, c := range candidates {
		if f, _ := newField(c, "param"); number != "" {
			if _, fault := f.parse(text, false); fault == nil {
				return c
			}
		}
	}
	if lower == "true" || lower == "false" {
		return as(reflect.TypeFor[bool](), "")
	}
	return as(reflect.TypeFor[string](), "")
}

func isYAML(name string) bool {
	return slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(path.Ext(name)))
}

// newParams returns zero parameters of the type that l.fields describe.
func (l *loader) newParams() any {
	if l.hasSections {
		return reflect.New(l.ownParams).Interface()
	}
	return l.scenario.Model.NewParams()
}
