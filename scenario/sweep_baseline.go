package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

const baselineKey = "sweep.baseline"

// readBaseline finds the point that sweep.baseline names. A single run does not look for it, since
// the points may come from flags or a table.
func (sr sweepReader) readBaseline(n *node) {
	if n == nil {
		return
	}
	point, notNumber := strconv.Atoi(n.Text)
	switch name := sr.sweep.Design; {
	case n.Kind != yamltree.Mapping && notNumber != nil:
		sr.reject(baselineKey, "write, for example, 0 or {params.servers: 2}", "expected the number of a point or its values")
	case name == fitDesign || name == saltelliDesign || name == morrisDesign:
		sr.reject(baselineKey, "remove it", "design %s has no baseline", name)
	case !sr.sweeping:
	case sr.points < 2:
		sr.add(sr.place(baselineKey), baselineKey,
			faultf("add vary, or use ", "there is no other point to compare with").Advise(diagnosis.Flag("--vary")))
	case n.Kind == yamltree.Mapping && !sr.sweep.combines():
		sr.reject(baselineKey, "specify the number of a point", "design %s samples its values", name)
	case n.Kind == yamltree.Mapping:
		if point, problem := sr.findPoint(n); problem != nil {
			sr.add(sr.place(baselineKey), baselineKey, problem)
		} else {
			sr.sweep.Baseline = &point
		}
	case point < 0 || point >= sr.points:
		sr.reject(baselineKey, fmt.Sprintf("expected 0 to %d", sr.points-1), "there is no point %d", point)
	default:
		sr.sweep.Baseline = &point
	}
}

// findPoint returns the only point of a grid that has the values in n.
func (sr sweepReader) findPoint(n *node) (point int, _ *fault) {
	differs := make([][]func(k int) bool, len(sr.sizes))
	for _, e := range n.Entries {
		f, problem := sr.varied(e.Key, e.Key)
		if problem != nil {
			return 0, problem
		}
		want := sr.meaning(f, e.Value)
		differs[f.axis] = append(differs[f.axis], func(k int) bool { return !reflect.DeepEqual(want, sr.meaning(f, f.level(k).node)) })
	}
	for axis, size := range sr.sizes {
		var found []int
		for k := 0; k < size && len(found) < 2; k++ {
			if !slices.ContainsFunc(differs[axis], func(at func(int) bool) bool { return at(k) }) {
				found = append(found, k)
			}
		}
		switch len(found) {
		case 0:
			return 0, faultf("use values that are varied, with their units; sweep plan shows points", "no point has these values")
		case 2:
			return 0, faultf("specify a value for each varied path, or the number of a point", "several points have these values")
		}
		point = point*size + found[0]
	}
	return point, nil
}

// meaning returns something that is equal for all spellings of a factor's value.
func (sr sweepReader) meaning(f *factor, n *node) any {
	if !f.readsFile() && f.field.kind != listField {
		if v, problem := sr.parse(f.field, sr.calendar.elapsed(f.field, n.Text)); problem == nil {
			return v.Interface()
		}
	}
	return n.YAML()
}
