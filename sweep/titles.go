package sweep

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/summary"
)

// titleSet returns what decides the titles of outputs. own and units are those of a Row.
func (s *Sweep) titleSet(own []string, units map[string]string) titles.Set {
	return titles.Set{
		Model:    slices.Concat(s.Template.Model.Titles, timeshares.Titles()),
		Scenario: s.Template.Titles, Asked: s.wanted, Own: own, Units: units,
	}
}

// seriesToList gives an example of outputs: the statistics of series that the model has titles for.
func (s *Sweep) seriesToList() string {
	var names []string
	for _, t := range s.Template.Model.Titles {
		if strings.HasPrefix(t.Result, titles.SeriesPrefix) && t.Rank > 0 {
			names = append(names, t.Result)
		}
	}
	if names == nil {
		return "such as series.NAME.mean"
	}
	return fmt.Sprintf("as with --set 'sweep.outputs=[%s]'", strings.Join(names, ", "))
}

// answers returns the estimates of some outputs at a point, such as "9.5 h [9.0, 10.0]".
func (s *display) answers(outputs []string, index int) (facts []report.Fact) {
	point := s.Points[index]
	for _, name := range outputs {
		o := point.Outputs[name]
		if o == nil {
			continue
		}
		text := quantity(o.Estimate, s.suffixOf(name, o)) + o.boundSuffix()
		if o.N != point.N+point.Failed {
			text += ", n = " + summary.Group(uint64(o.N))
		}
		t := titles.Find(s.Titles, name)
		facts = append(facts, report.Fact{Name: t.Title, Value: text, Doc: t.Doc})
	}
	return facts
}

func (s *display) printAnswers(w io.Writer, outputs []string) {
	if len(s.Points[0].Params) > 0 {
		fmt.Fprintf(w, "At %s:\n", summary.OneLine(s.pointName(0, s.varied())))
	}
	for _, f := range s.answers(outputs, 0) {
		fmt.Fprintf(w, "%s: %s\n", summary.OneLine(f.Name), summary.OneLine(f.Value))
	}
	if len(outputs) > 0 {
		fmt.Fprintf(w, "\nEach value is the mean of the runs, with its %s confidence interval.\n", s.level())
	}
}

// About explains the section's output, and gives the name that a title has replaced.
func (s *section) About() string {
	t := titles.Find(s.Titles, s.Name)
	if t.Title == s.Name {
		return t.Doc
	}
	return strings.TrimSpace(t.Doc + " In files and settings, this output is " + s.Name + ".")
}

// newPoint returns a point with its number, name and values, and without results.
func (s *Sweep) newPoint(point int) Point {
	p := Point{Point: point, Values: s.Template.Point(point)}
	p.Name, p.FullName = s.Template.PointName(point)
	return p
}

// PointLabel describes a point as Point.Label does. It is empty if nothing is varied.
func (s *Sweep) PointLabel(point int) string {
	if point < len(s.labels) {
		return s.labels[point]
	}
	if s.labels != nil {
		return ""
	}
	if _, name := s.Template.PointName(point); name != "" {
		return name
	}
	var parts []string
	for i, v := range s.Template.Point(point) {
		parts = append(parts, withoutParams(s.Template.Factors[i].Path)+"="+v.Plain())
	}
	return strings.Join(parts, ", ")
}
