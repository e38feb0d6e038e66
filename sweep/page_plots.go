package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/record/report"
)

const (
	pageBoxes   = 24
	pageDetails = 3 // points with a histogram and a curve of convergence
)

// plot adds the figures of an output, whose axes may be logarithmic.
func (s *section) plot(log bool) {
	y := report.Axis{Label: s.withUnit(s.Name), Log: log}
	plotted := s.plottedFactors()
	for _, f := range plotted {
		s.Response = append(s.Response, s.response(f, y).Figure())
	}
	if len(plotted) > 1 {
		s.Parallel = s.parallelPlot(plotted, log)
	}
	var detailed []int
	for i := range s.Points {
		if o := s.at(i); o != nil && o.N > 1 && o.Histogram != nil {
			detailed = append(detailed, i)
		}
	}
	if len(detailed) > 1 && !s.at(detailed[0]).Proportion {
		s.Response = append(s.Response, s.boxes(y).Figure())
	}
	slices.SortStableFunc(detailed, func(a, b int) int { return cmp.Compare(s.at(a).Mean, s.at(b).Mean) })
	for _, i := range spread(detailed, pageDetails) {
		s.Details = append(s.Details, s.histogram(i).Figure(), s.convergence(i).Figure())
	}
}

// plottedFactors returns the first factors, without those that have a single value.
func (p *page) plottedFactors() []factor {
	first := slices.Clone(p.Varied[:min(len(p.Varied), pageFactors)])
	return slices.DeleteFunc(first, func(f factor) bool { return slices.Min(f.at) == slices.Max(f.at) })
}

// needsLog reports whether the lowest and the highest mean are too far apart for a linear axis.
func needsLog(lowest, highest *Output) bool {
	return lowest.Mean > 0 && highest.Mean > 1000*lowest.Mean
}

// scaledChart returns a chart whose values are multiplied by a positive factor.
func scaledChart(c report.Chart, factor float64) report.Chart {
	c.Curves = slices.Clone(c.Curves)
	for i := range c.Curves {
		marks := slices.Clone(c.Curves[i].Marks)
		for k := range marks {
			marks[k].Y *= factor
			marks[k].Low *= factor
			marks[k].High *= factor
		}
		c.Curves[i].Marks = marks
	}
	return c
}

func (e Estimate) mark(x float64) report.Mark {
	return report.Mark{X: x, Y: float64(e.Mean), Low: float64(e.Interval[0]), High: float64(e.Interval[1])}
}

func (s *section) response(f factor, y report.Axis) report.Chart {
	c := report.Chart{Title: s.title(s.Name) + ", by " + f.Name, X: f.axis, Y: y}
	if f.curves == nil || f.axis.Names != nil {
		c.Shape = report.Dots
	}
	if f.curves == nil {
		f.curves = [][]int{s.sample}
		f.fixed = nil
		if len(s.Varied) > 1 {
			c.Caption = "The other parameters vary from dot to dot. "
		}
	}
	for _, points := range f.curves {
		curve := report.Curve{Name: settings(points[0], f.fixed)}
		for _, i := range points {
			curve.Marks = append(curve.Marks, s.at(i).mark(f.at[i]))
		}
		c.Curves = append(c.Curves, curve)
	}
	if f.allCurves > len(f.curves) {
		c.Caption = fmt.Sprintf("%d of %s settings of the other parameters.", len(f.curves), s.Count(f.allCurves))
	} else {
		c.Caption += s.share(len(slices.Concat(f.curves...)))
	}
	return c
}

// byAlternative has a dot for each point, above its name. The summary must have all their outputs.
func (s *section) byAlternative(y report.Axis) report.Chart {
	var x report.Axis
	var marks []report.Mark
	for i := range s.Points {
		x.Names = append(x.Names, s.where(i))
		marks = append(marks, s.at(i).mark(float64(i)))
	}
	return report.Chart{
		Title: s.title(s.Name), X: x, Y: y, Shape: report.Dots, Curves: []report.Curve{{Marks: marks}},
	}
}

// share returns a caption saying that a plot shows only n of the points, or "" if it shows all.
func (p *page) share(n int) string {
	if n == len(p.Points) {
		return ""
	}
	return fmt.Sprintf("%s of %s points.", p.Count(n), p.Count(len(p.Points)))
}

func (s *section) boxes(y report.Axis) report.Chart {
	rows := spread(s.Rows, pageBoxes)
	x := s.axisOf(rows)
	var marks []report.Mark
	for i, r := range rows {
		q := s.at(r.Index).Quantiles
		if q.P05 <= 0 {
			y.Log = false
		}
		marks = append(marks, q.box(float64(i)))
	}
	return report.Chart{
		Title: "Spread of single runs", Caption: "Median, quartiles, and 5th to 95th percentile. " + s.share(len(rows)),
		X: x, Y: y, Shape: report.Boxes, Curves: []report.Curve{{Marks: marks}},
	}
}

// detail returns a chart about one point.
func (p *page) detail(title string, point int, marks []report.Mark) report.Chart {
	c := report.Chart{Title: title, Curves: []report.Curve{{Marks: marks}}}
	if len(p.Varied) > 0 {
		c.Caption = p.where(point)
	}
	return c
}

func (s *section) histogram(point int) report.Chart {
	o, x := s.at(point), report.Axis{Label: s.withUnit(s.Name)}
	first, width := o.Histogram.First, o.Histogram.Width
	if o.Proportion {
		x = report.Axis{Label: s.title(s.Name), Names: []string{"false", "true"}}
		width = 1
	} else if width == 0 {
		x.Names = []string{"", report.Number(first), ""}
		first = 1
		width = 1
	}
	var marks []report.Mark
	for i, n := range o.Histogram.Counts {
		marks = append(marks, report.Mark{X: first + fp.Unfused(float64(i)*width), Y: float64(n), Width: width})
	}
	c := s.detail("Distribution", point, marks)
	c.X = x
	c.Y.Label = "runs"
	c.Shape = report.Bars
	return c
}

func (s *section) convergence(point int) report.Chart {
	o := s.at(point)
	var marks []report.Mark
	for _, e := range o.Convergence {
		if e.N >= min(o.N/10, 30) { // the first intervals would dwarf the rest
			marks = append(marks, e.mark(float64(e.N)))
		}
	}
	c := s.detail("Convergence", point, marks)
	c.X, c.Y.Label = report.Axis{Label: "runs", Log: o.N > 300}, s.withUnit(s.Name)
	c.Caption = strings.TrimSpace("The mean of the runs so far. " + c.Caption)
	return c
}
