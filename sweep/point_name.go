package sweep

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/scenario"
)

// pointName returns the name of a point, or else its values, as in "drones = 2". A summary that was
// read from JSON has no factors, so its Params serve instead.
func (s *display) pointName(index int, varied []factor) string {
	point := s.Points[index]
	switch {
	case point.FullName != "":
		return longLabel(point.FullName)
	case len(varied) > 0:
		return settings(index, varied)
	case len(point.Params) == 0:
		return s.subject()
	}
	var parts []string
	for _, path := range slices.Sorted(maps.Keys(point.Params)) {
		text := fmt.Sprint(point.Params[path])
		if x, isNumber := point.Params[path].(float64); isNumber && s.listsValues() {
			text = report.Number(x)
		} else if isNumber {
			text = report.Rounded(x)
		}
		parts = append(parts, longLabel(withoutParams(path))+" = "+longLabel(text))
	}
	return strings.Join(parts, ", ")
}

// baselineName also names a baseline that has no runs.
func (s *display) baselineName(varied []factor) string {
	if i, found := s.indexOf(s.Comparison.Baseline); found {
		return s.pointName(i, varied)
	}
	return longLabel(s.Comparison.Label)
}

// labelOf returns the Label of the point with a number. It also serves a point that a brief summary
// has left without Params.
func (s *display) labelOf(number int) string {
	point := s.point(number)
	if point == nil {
		return "-"
	}
	if point.Params != nil || point.FullName != "" {
		return longLabel(point.Label())
	}
	whole := Point{Params: s.paramsOf(point.Values)}
	return longLabel(whole.Label())
}

// paramsOf returns Point.Params for Point.Values.
func (s *Summary) paramsOf(values []scenario.Value) map[string]any {
	params := map[string]any{}
	for i, v := range values {
		f := s.Factors[i]
		params[f.Path] = v.Plain()
		if f.Numeric && f.Unit == "" {
			params[f.Path] = v.Number
		}
	}
	return params
}

// runName names a run in a warning, as in "replication 3 with forklifts=2".
func (s *Sweep) runName(point, replication int) string {
	return fmt.Sprint("replication ", replication, withLabel(s.PointLabel(point)))
}

// withLabel returns what follows the number of a replication, which is "" if nothing is varied.
func withLabel(label string) string {
	if label == "" || label == "-" {
		return ""
	}
	return " with " + longLabel(label)
}

// axisOf returns an axis with a place for each of some rows.
func (p *page) axisOf(rows []pointRow) report.Axis {
	factors := p.plottedFactors()
	var names []string
	for _, f := range factors {
		names = append(names, f.Name)
	}
	x := report.Axis{Label: strings.Join(names, "; ")}
	for _, r := range rows {
		var values []string
		for _, f := range factors {
			values = append(values, f.text(r.Index))
		}
		if p.HasNames {
			x.Label = "alternative"
			values = []string{r.Where}
		}
		x.Names = append(x.Names, strings.Join(values, "; "))
	}
	return x
}
