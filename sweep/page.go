package sweep

import (
	"cmp"
	_ "embed" // the page
	"fmt"
	"html/template"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/sim"
)

// These limits keep the page quick to write and to open.
const (
	pageBytes   = 4_900_000
	pageListed  = 500 // outputs in the overview
	pageOutputs = 40  // outputs with plots and a table
	pagePoints  = 1000
	pageCells   = 70_000 // in all tables of points
)

var (
	//go:embed page.html
	pageText string
	//go:embed page.js
	pageScript string
)

// page is what page.html shows.
type page struct {
	*display
	firstScreen
	Heading string
	Facts   []report.Fact
	// Level is the confidence, such as "95 %".
	Level    string
	Overview []overview
	// Sections holds one section for each of the first outputs in Overview.
	Sections []template.HTML
	Script   template.JS
	Varied   []factor
	// Found and OverTime follow the plots of the answers.
	Found, OverTime []template.HTML
	// Traffic has the delays and the maps of roads, which are folded.
	Traffic []template.HTML
	// HasNames is set if a table of points has named the alternatives.
	HasNames bool
	// answerNames are the outputs that have cards, or plots at the top of the page.
	answerNames []string
	// sample lists the points in tables and scatter plots.
	sample []int
}

// overview has the points at which the mean of an output is lowest and highest; both are 0 if it
// has no values.
type overview struct {
	Name, WithUnit  string
	Lowest, Highest pointRow
}

// section is the part of the page about one output.
type section struct {
	*page
	Index             int
	Name, Note        string
	Response, Details []report.Figure
	Parallel          *parallelPlot
	Rows              []pointRow
	Found             []finding
}

// pointRow is an output at a point.
type pointRow struct {
	// Index is the index in Summary.Points.
	Index                 int
	Where, Mean, Interval string
	Cells                 []pageCell
	Imprecise             bool
	// Warned counts the runs with a warning that can bias a result.
	Warned int
}

// pageCell is a cell of a table. It is sorted by Key, if that is set, and otherwise by Text.
type pageCell struct{ Text, Key string }

// Page returns the report: one HTML file of less than 5 MB that loads nothing. Equal summaries give
// equal bytes. It needs the fields that are not part of the summary's JSON.
func (s *Summary) Page() ([]byte, error) {
	t, err := report.Template(pageText)
	render := func(name string, data any) string {
		var b strings.Builder
		if err == nil {
			err = t.ExecuteTemplate(&b, name, data)
		}
		return b.String()
	}
	p := newPage(s)
	found := p.findingsAbout("")
	if !p.opensWithDecision() {
		found = append(p.unseenFindings(p.firstShown(pageListed)), found...)
	}
	traffic := slices.Concat(p.delayTable(), p.maps())
	overTime := p.overTime()
	data := p.asData(traffic, slices.Concat(found, overTime)).Line()
	room := pageBytes - len(render("page", p)) - len(data)
	fitting := func(findings []finding) (list []template.HTML) {
		for _, f := range findings {
			if text := render("finding", f); len(text) <= room {
				list, room = append(list, template.HTML(text)), room-len(text) // escaped by the template
			}
		}
		return list
	}
	p.Found = fitting(found)
	p.Traffic = fitting(traffic)
	p.OverTime = fitting(overTime)
	for i := range min(len(p.Overview), pageOutputs) {
		text := render("output", p.section(i))
		if room -= len(text); room < 0 {
			break
		}
		p.Sections = append(p.Sections, template.HTML(text)) // escaped by the template
	}
	text := render("page", p)
	if err != nil {
		return nil, fmt.Errorf("making the report: %w", err)
	}
	return []byte(text + data), nil
}

// findingsAbout returns the design's findings about an output or, for "", about the whole sweep.
func (s *display) findingsAbout(output string) []finding {
	list := slices.DeleteFunc(s.designFindings(), func(f finding) bool { return f.Output != output })
	if s.Fit != nil && output == "" {
		list[0].Figures = nil // The page opens with them.
	}
	return list
}

// subject names what was swept: the scenario's file or, if the user has named none, the model.
func (s *display) subject() string {
	if s.Scenario == "" || asrun.ShownName(s.Scenario) == asrun.FromPython {
		return s.Model
	}
	return strings.TrimSuffix(filepath.Base(s.Scenario), filepath.Ext(s.Scenario))
}

func newPage(of *Summary) *page {
	s := of.inUnits(of.chooseUnits())
	p := &page{
		display: s, Heading: cmp.Or(s.Title, "Sweep of "+s.subject()), Level: s.level(),
		Script: template.JS(pageScript),
	}
	if len(s.Points) == 0 {
		p.Doubts = s.Warnings
		return p
	}
	p.Facts = p.facts()
	p.Varied = s.varied()
	p.HasNames = slices.ContainsFunc(s.Points, func(point Point) bool { return point.FullName != "" })
	p.sample = s.sample()
	for _, name := range s.firstShown(pageListed) {
		lowest, highest := p.extremes(name)
		p.Overview = append(p.Overview, overview{name, p.withUnit(name), p.row(name, lowest), p.row(name, highest)})
	}
	p.answerNames = p.chooseAnswers(openingAnswers)
	p.addAnswers()
	return p
}

// sample picks points at random. Taking every nth point would follow the pattern of a grid or a
// Sobol sequence.
func (s *Summary) sample() []int {
	n := pageCells / min(max(len(s.Outputs), 1), pageOutputs) / (10 + len(s.Factors))
	return rand.New(rand.NewPCG(1, 1)).Perm(len(s.Points))[:min(n, pagePoints, len(s.Points))]
}

func (p *page) facts() []report.Fact {
	fewest, most := p.Points[0].N, 0
	for _, point := range p.Points {
		fewest, most = min(fewest, point.N), max(most, point.N)
	}
	points, each := p.Count(len(p.Points)), p.Count(fewest)
	if len(p.Factors) > 0 {
		points += " (" + p.Design + ")"
	}
	if most > fewest {
		each += " to " + p.Count(most)
	}
	facts := []report.Fact{
		{Name: "points", Value: points}, {Name: "successful runs per point", Value: each}, {Name: "runs", Value: p.Count(p.Runs)},
		{Name: "failed", Value: p.Count(p.Failed)}, {Name: "seed", Value: fmt.Sprint(p.Seed)},
	}
	if p.WarmUp > 0 {
		facts = append(facts, report.Fact{Name: "warm-up", Value: p.WarmUpText()})
	}
	if len(p.Builds) > 0 {
		facts = append(facts, report.Fact{Name: "computed by build", Value: strings.Join(p.Builds, ", ")})
	}
	return facts
}

// WarmUpText is the end of the warm-up.
func (p *page) WarmUpText() string { return sim.FromSeconds(p.WarmUp).String() }

// Columns are the headings of a pointRow's Cells.
func (p *page) Columns() (names []string) {
	for _, f := range p.Varied {
		names = append(names, f.Name)
	}
	names = append(names, "n", "Mean", p.Level+" interval", "Min", "5 %", "Median", "95 %", "Max")
	if p.Failed > 0 {
		names = append(names, "Failed")
	}
	return names
}

// Words splits a text, so that the page can keep a number such as 7.8e-05 on one line.
func (*page) Words(text string) []string { return strings.Fields(text) }

// Count prints a whole number.
func (*page) Count(n int) string { return report.Number(float64(n)) }

// extremes returns the indexes of the first points with the lowest and the highest mean.
func (s *Summary) extremes(name string) (lowest, highest int) {
	low := s.mean(name, 0)
	high := low
	for i := range s.Points {
		switch mean := s.mean(name, i); {
		case !finite(mean):
		case !finite(low):
			lowest = i
			highest = i
			low = mean
			high = mean
		case mean < low:
			lowest, low = i, mean
		case mean > high:
			highest, high = i, mean
		}
	}
	return lowest, highest
}

// mean returns the mean of an output at a point, or NaN if a brief summary omits the point.
func (s *Summary) mean(name string, point int) float64 {
	if o := s.Points[point].Outputs[name]; o != nil {
		return float64(o.Mean)
	}
	return math.NaN()
}

func (p *page) section(index int) *section {
	o := p.Overview[index]
	s := &section{page: p, Index: index, Name: o.Name, Found: p.findingsAbout(o.Name)}
	shown := slices.Concat(p.sample, []int{o.Lowest.Index, o.Highest.Index})
	slices.Sort(shown)
	for _, i := range slices.Compact(shown) {
		s.Rows = append(s.Rows, p.row(o.Name, i))
	}
	lowest, highest := s.at(o.Lowest.Index), s.at(o.Highest.Index)
	higher := func(p Point) bool { return p.Outputs != nil && p.Outputs[o.Name].Max > lowest.Min }
	switch {
	case !finite(float64(lowest.Mean)):
		s.Note = "There are too few values to estimate this output."
	case !slices.ContainsFunc(p.Points, higher) && !highest.Proportion:
		s.Note = "Every value of this output is " + o.Lowest.Mean + p.unitSuffix(o.Name) + "."
	default:
		s.plot(needsLog(lowest, highest))
		if p.Comparison != nil {
			s.Found = append(s.Found, s.comparison())
		}
	}
	return s
}

func (s *section) at(point int) *Output { return s.Points[point].Outputs[s.Name] }

func (p *page) row(name string, index int) pointRow {
	point := p.Points[index]
	o := point.Outputs[name]
	r := pointRow{Index: index, Where: p.where(index), Mean: report.Number(float64(o.Mean)), Interval: "–",
		Imprecise: point.Precise != nil && !*point.Precise, Warned: point.Warned}
	width := float64(o.Interval[1] - o.Interval[0])
	if width > 0 {
		mean, low, high := stats.Format(float64(o.Mean), float64(o.Interval[0]), float64(o.Interval[1]))
		r.Mean, r.Interval = mean, low+" to "+high
	}
	if o.isUnseen() {
		r.Interval = o.boundText()
	}
	for _, f := range p.Varied {
		r.Cells = append(r.Cells, pageCell{f.text(index), fmt.Sprint(f.at[index])})
	}
	r.Cells = append(r.Cells, pageCell{Text: p.Count(o.N)}, pageCell{r.Mean, fmt.Sprint(o.Mean)}, pageCell{r.Interval, fmt.Sprintf("%.4g", width)})
	for _, x := range []Number{o.Min, o.Quantiles.P05, o.Quantiles.P50, o.Quantiles.P95, o.Max} {
		r.Cells = append(r.Cells, pageCell{Text: report.Number(float64(x))})
	}
	if p.Failed > 0 {
		r.Cells = append(r.Cells, pageCell{Text: p.Count(point.Failed)})
	}
	return r
}

// where names the point with an index.
func (p *page) where(index int) string { return p.pointName(index, p.Varied) }

// WhereIs names the point with a number.
func (p *page) WhereIs(number int) string {
	index, found := p.indexOf(number)
	if !found {
		return "-"
	}
	return p.where(index)
}

// settings names the values of some factors at a point.
func settings(point int, factors []factor) string {
	var parts []string
	for _, f := range factors {
		parts = append(parts, f.Name+" = "+f.text(point))
	}
	return strings.Join(parts, ", ")
}
