package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/design"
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
	isNumber := notNumber == nil
	isPoint := isNumber && point >= 0 && point < sr.points
	switch name := sr.sweep.Design; {
	case n.Kind == yamltree.List:
		sr.reject(baselineKey, "write, for example, 0 or {params.servers: 2}",
			"expected the name of a point, its number or its values")
	case name == fitDesign || name == saltelliDesign || name == morrisDesign:
		sr.reject(baselineKey, "remove it", "design %s has no baseline", name)
	case !sr.sweeping:
	case sr.points < 2:
		sr.add(sr.place(baselineKey), baselineKey,
			faultf("add vary, or use ", "there is no other point to compare with").Advise(diagnosis.Flag("--vary")))
	case isPoint:
		sr.refuseNumberThatIsName(point, n.Text)
		sr.sweep.Baseline = &point
	case isNumber && !sr.names.has(n.Text):
		sr.reject(baselineKey, fmt.Sprintf("expected 0 to %d", sr.points-1), "there is no point %d", point)
	case sr.hasDistribution():
		sr.rejectComparisonOfDraws(baselineKey)
	case !sr.sweep.combines():
		sr.reject(baselineKey, "specify the number of a point", "design %s samples its values", name)
	default:
		if point, problem := sr.findPoint(n); problem != nil {
			sr.add(sr.place(baselineKey), baselineKey, problem)
		} else {
			sr.sweep.Baseline = &point
		}
	}
}

// refuseNumberThatIsName refuses a baseline that is the number of one point and the name of another.
func (sr sweepReader) refuseNumberThatIsName(point int, text string) {
	row, problem := sr.names.rowNamed(text)
	if problem != nil || row == design.Grid(sr.sizes, point)[tableAxis] {
		return
	}
	help := fmt.Sprintf("write {%s: %s} for the name, or else the values of point %d",
		sr.headingOfNames(), text, point)
	sr.warn(warning.Refused, sr.place(baselineKey), baselineKey,
		faultf(help, "%s is the number of one point and the name of another", text))
}

// findPoint returns the only point of a grid that n describes: by its name, or by a mapping of
// values, among which can be the name.
func (sr sweepReader) findPoint(n *node) (point int, _ *fault) {
	entries := n.Entries
	if n.Kind == yamltree.Scalar {
		entries = []*entry{{Key: sr.headingOfNames(), Value: n}}
	}
	differs := make([][]func(k int) bool, len(sr.sizes))
	for _, e := range entries {
		if e.Key == sr.headingOfNames() {
			row, problem := sr.names.rowNamed(e.Value.Text)
			if problem != nil {
				return 0, problem
			}
			differs[tableAxis] = append(differs[tableAxis], func(k int) bool { return k != row })
			continue
		}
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
			return 0, faultf(sr.uniquePointHelp(), "several points have these values")
		}
		point = point*size + found[0]
	}
	return point, nil
}

func (sr sweepReader) uniquePointHelp() string {
	i := slices.IndexFunc(sr.factors, func(f *factor) bool { return !f.tabled })
	if len(sr.names.places) == 0 || i < 0 {
		return "specify a value for each varied path, or the number of a point"
	}
	return fmt.Sprintf("add a value for each path of vary, as in {%s: NAME, %s: %s}",
		sr.headingOfNames(), sr.factors[i].Path, sr.factors[i].sample(0).Text)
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
