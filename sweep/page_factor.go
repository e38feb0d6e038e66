package sweep

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/record/report"
)

const (
	pageFactors = 12 // with a plot of the response
	pageCurves  = 8  // in one plot
	pageMarks   = 200
)

// factor is a varied parameter as the page shows it.
type factor struct {
	Name, unit string
	axis       report.Axis
	// drawn is set if the design has chosen the values, whose last digits then mean nothing.
	drawn bool
	// at is the position of each point on the axis.
	at []float64
	// values has the number at each point in unit, which need not be the unit of the axis.
	values []float64
	// curves holds, on a grid, lists of points along which the factors in fixed keep their values.
	curves [][]int
	// allCurves is the number of such lists, of which curves is a selection.
	allCurves int
	fixed     []factor
}

// listsValues reports whether the user, and not the design, has chosen the values of the factors.
func (s *Summary) listsValues() bool { return s.Design == "grid" || s.Design == "table" }

func (s *Summary) varied() (factors []factor) {
	for i := range s.Factors {
		factors = append(factors, s.factor(i))
	}
	if s.listsValues() {
		for i := range min(len(factors), pageFactors) {
			factors[i].findCurves(factors)
		}
	}
	return factors
}

func (s *Summary) factor(index int) factor {
	from := s.Factors[index]
	f := factor{Name: longLabel(strings.TrimPrefix(from.Path, "params.")), unit: from.Unit}
	f.axis = report.Axis{Label: f.Name, Log: from.Log}
	f.drawn = !s.listsValues()
	categories := map[string]int{}
	largest := 0.0
	for _, p := range s.Points {
		v := p.Values[index]
		if !from.Numeric {
			if _, seen := categories[v.Text]; !seen {
				categories[v.Text], f.axis.Names = len(f.axis.Names), append(f.axis.Names, v.Plain())
			}
			v.Number = float64(categories[v.Text])
		}
		f.values = append(f.values, v.Number)
		largest = max(largest, math.Abs(v.Number))
	}
	unit, size := f.unit, 1.0
	if from.Numeric {
		unit, size = numeral.LongerUnit(largest, f.unit)
	}
	if unit != "" {
		f.axis.Label += " (" + wording.Unit(unit) + ")"
	}
	for _, x := range f.values {
		f.at = append(f.at, x/size)
	}
	return f
}

func (f *factor) text(point int) string {
	if f.axis.Names != nil {
		return longLabel(f.axis.Names[int(f.at[point])])
	}
	x := f.values[point]
	unit, size := numeral.LongerUnit(x, f.unit)
	number := report.Rounded(x / size)
	if !f.drawn {
		unit, size = numeral.ExactUnit(x, f.unit)
		number = report.Number(x / size)
	}
	if per, isRate := strings.CutPrefix(f.unit, "1/"); isRate {
		return number + "/" + per
	}
	return strings.TrimSpace(number + " " + unit)
}

// longLabel shortens only a name that is too long for any page.
func longLabel(name string) string { return report.Shorten(name, 200) }

// determines reports whether the value of g follows from the value of f, as when the factors are
// linked or g has only one value.
func (f *factor) determines(g factor) bool {
	values := map[float64]float64{}
	for point, x := range f.at {
		if y, seen := values[x]; seen && y != g.at[point] {
			return false
		}
		values[x] = g.at[point]
	}
	return true
}

func (f *factor) findCurves(all []factor) {
	f.fixed = slices.DeleteFunc(slices.Clone(all), f.determines)
	compare := func(a, b int) int {
		for _, g := range f.fixed {
			if order := cmp.Compare(g.at[a], g.at[b]); order != 0 {
				return order
			}
		}
		return 0
	}
	points := make([]int, len(f.at))
	for i := range points {
		points[i] = i
	}
	slices.SortFunc(points, func(a, b int) int { return cmp.Or(compare(a, b), cmp.Compare(f.at[a], f.at[b]), a-b) })
	for from, to := 0, 1; from < len(points); to++ {
		if to == len(points) || compare(points[from], points[to]) != 0 {
			f.curves, from = append(f.curves, spread(points[from:to], pageMarks)), to
		}
	}
	if len(f.curves) > len(points)/2 || f.zigzags(all) {
		f.scatter(all)
	}
	f.allCurves, f.curves = len(f.curves), spread(f.curves, pageCurves)
}

// zigzags reports whether another factor goes both up and down along a curve, as in a list of
// unrelated points. A line would pass off its effect as that of f.
func (f *factor) zigzags(all []factor) bool {
	for _, g := range all {
		rising := func(a, b int) int { return cmp.Compare(g.at[a], g.at[b]) }
		falling := func(a, b int) int { return rising(b, a) }
		for _, points := range f.curves {
			if f.axis.Names == nil && !slices.IsSortedFunc(points, rising) && !slices.IsSortedFunc(points, falling) {
				return true
			}
		}
	}
	return false
}

// scatter drops the curves of points that form no grid. A few points each get a colour instead.
func (f *factor) scatter(all []factor) {
	f.curves = nil
	f.fixed = slices.DeleteFunc(slices.Clone(all), func(g factor) bool { return g.Name == f.Name })
	if len(f.at) <= pageCurves {
		for point := range f.at {
			f.curves = append(f.curves, []int{point})
		}
	}
}

// spread picks at most n evenly spaced items, including the first and the last.
func spread[T any](items []T, n int) []T {
	if len(items) <= n {
		return items
	}
	picked := make([]T, n)
	for i := range picked {
		picked[i] = items[i*(len(items)-1)/(n-1)]
	}
	return picked
}
