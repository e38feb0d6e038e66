package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/internal/wording"
	"github.com/simnode/simnode/record/report"
)

// These limits keep the answers and their first plots on one screen.
const (
	openingAnswers  = 6
	openingPlots    = 2 // they fill a row
	openingWarnings = 3
	// cardPoints is the number of points that a card can list one by one.
	cardPoints = 4
)

// firstScreen is the top of the page: the answers, and how they change with what was varied.
type firstScreen struct {
	// Doubts are the first warnings that can bias an answer, and MoreDoubts the rest of them.
	Doubts, MoreDoubts []string
	// Notices are the other warnings.
	Notices []string
	// Ranking is nil unless the sweep has alternatives. The cards then have the other answers.
	Ranking *ranking
	Cards   []card
	// Reading says how to read the cards.
	Reading string
	// LeadPlots precede the verdicts, and MorePlots follow them.
	LeadPlots, MorePlots []report.Figure
}

// card is an answer, with lines that explain it.
type card struct {
	Name, Value string
	Lines       []cardLine
}

// cardLine is a text, followed by a verdict that stands out and by the mark that qualifies both.
type cardLine struct {
	Text, Verdict, Mark string
	IsUnclear           bool
}

// chooseAnswers returns the outputs with which the page opens. Without ranks, these are the outputs
// that the sweep names and the scenario's own results, or else single values and means.
func (s *Summary) chooseAnswers() []string {
	names := titles.Answers(s.Titles)
	shown := s.firstShown(pageListed)
	if len(names) == 0 {
		named := slices.Concat(s.declared.Asked, s.declared.Own)
		names = slices.DeleteFunc(slices.Clone(shown), func(name string) bool {
			return !slices.Contains(named, name)
		})
	}
	if len(names) == 0 {
		names = s.changingFirst(slices.DeleteFunc(slices.Clone(shown), isDetail))
	}
	if len(names) == 0 {
		names = shown
	}
	return names[:min(len(names), openingAnswers)]
}

// changingFirst moves the outputs that always have the same value to the end.
func (s *Summary) changingFirst(names []string) []string {
	var changing, constant []string
	for _, name := range names {
		lowest, highest := s.extremes(name)
		if o := s.Points[lowest].Outputs[name]; lowest != highest || o.Min < o.Max {
			changing = append(changing, name)
		} else {
			constant = append(constant, name)
		}
	}
	return append(changing, constant...)
}

// isDetail reports whether an output is a statistic other than a mean, or a step of a splitting.
func isDetail(name string) bool {
	dot := strings.LastIndex(name, ".")
	statistics := []string{"count", "sum", "min", "max", "last", "low", "high", "confidence"}
	return strings.HasPrefix(name, "reached.") || (dot > 0 && slices.Contains(statistics, name[dot+1:]))
}

// sortWarnings divides the warnings into Doubts and MoreDoubts, which can bias an answer, and
// Notices. If there are no answers, all warnings count as doubts, since any may give the reason.
func (p *page) sortWarnings() {
	for _, line := range p.Warnings {
		w := warning.Read(line)
		aboutOther := slices.Contains(p.Outputs, w.Subject) && !slices.Contains(p.answerNames, w.Subject)
		switch {
		case len(p.answerNames) > 0 && (!w.CanBias || aboutOther):
			p.Notices = append(p.Notices, line)
		case len(p.Doubts) < openingWarnings:
			p.Doubts = append(p.Doubts, line)
		default:
			p.MoreDoubts = append(p.MoreDoubts, line)
		}
	}
}

// addAnswers adds the cards and the plots, in the way that suits the design.
func (p *page) addAnswers() {
	var plots []report.Figure
	switch {
	case len(p.Sensitivity) > 0:
		plots = p.addEffects()
	case p.Fit != nil:
		plots = p.addBestFit()
	case len(p.Points) == 1:
		plots = p.addOnlyPoint()
	default:
		p.Ranking = p.rank()
		for _, name := range p.Ranking.others(p.answerNames) {
			p.Cards = append(p.Cards, p.rangeCard(name))
		}
		if len(p.Cards) > 0 {
			p.Reading = p.aboutMeans()
		}
		if len(p.Cards) > 0 && p.Comparison != nil {
			p.Reading += " Verdicts compare a point with the baseline."
		}
		plots = p.responses()
	}
	p.mentionOtherAnswers()
	if p.WarmUp > 0 {
		p.Reading += " Statistics are collected from " + p.WarmUpText() + ", the end of the warm-up."
	}
	lead := min(len(plots), openingPlots)
	p.LeadPlots, p.MorePlots = plots[:lead], plots[lead:]
}

// mentionOtherAnswers names the results that the user has asked for, but for which there is no card.
func (p *page) mentionOtherAnswers() {
	var others []string
	for _, name := range p.firstShown(len(p.Outputs)) {
		isNamed := slices.Contains(p.declared.Asked, name) || slices.Contains(p.declared.Own, name)
		if isNamed && !slices.Contains(p.answerNames, name) {
			others = append(others, p.title(name))
		}
	}
	if len(others) > 0 {
		p.Reading += " More results are under “Outputs” below: " + wording.Some(others) + "."
	}
}

// addCardsAt adds a card for each answer at a point.
func (p *page) addCardsAt(point int) {
	for _, f := range p.answers(p.answerNames, point) {
		c := card{Name: f.Name, Value: f.Value}
		if f.Doc != "" {
			c.Lines = []cardLine{{Text: f.Doc}}
		}
		p.Cards = append(p.Cards, c)
	}
	p.Reading = p.aboutMeans()
}

func (s *Summary) hasReplications() bool {
	return slices.ContainsFunc(s.Points, func(point Point) bool { return point.N > 1 })
}

func (s *Summary) aboutMeans() string {
	if !s.hasReplications() {
		return "Each value is that of a single run; more replications would give confidence intervals."
	}
	return "Each value is the mean of the runs, with its " + s.level() + " confidence interval."
}

// addOnlyPoint adds the cards of a sweep with a single point. It returns histograms of the answers,
// unless the page shows series over time, which tell more.
func (p *page) addOnlyPoint() (plots []report.Figure) {
	p.addCardsAt(0)
	if len(p.Varied) > 0 {
		p.Reading = "At " + settings(0, p.Varied) + ". " + p.Reading
	}
	for _, name := range p.answerNames {
		s := &section{page: p, Name: name}
		if o := s.at(0); len(p.bands) == 0 && o.Histogram != nil && o.Min < o.Max {
			c := s.histogram(0)
			c.Title = p.title(name) + ": single runs"
			plots = append(plots, c.Figure())
		}
	}
	return plots
}

// addBestFit opens with the best values of the parameters, and the answers there.
func (p *page) addBestFit() (plots []report.Figure) {
	best := slices.IndexFunc(p.Points, func(point Point) bool { return point.Point == p.Fit.Point })
	for _, f := range p.Varied {
		p.Cards = append(p.Cards, card{Name: "Best " + f.Name, Value: f.text(best)})
	}
	// A brief summary has the outputs of these points.
	isExtreme := func(o overview) bool { return o.Lowest.Index == best || o.Highest.Index == best }
	if best < maxLines || slices.Contains(p.sample, best) || slices.ContainsFunc(p.Overview, isExtreme) {
		p.addCardsAt(best)
	}
	p.Reading = fmt.Sprintf("At point %d, which has the %s. %s", p.Fit.Point, p.Fit.Goal, p.Reading)
	for _, c := range p.Fit.charts {
		if name := c.Y.Label; c.X.Label == "round" && slices.Contains(p.Outputs, name) {
			c = scaledChart(c, float64(cmp.Or(p.factors[name], 1)))
			c.Y.Label = p.withUnit(name)
		}
		plots = append(plots, c.Figure())
	}
	return append(plots, p.responses()...)
}

// addEffects opens with the parameters that matter most for each answer.
func (p *page) addEffects() (plots []report.Figure) {
	const listed = 3
	for _, name := range p.answerNames {
		c := card{Name: p.title(name), Value: "no effect found"}
		i := slices.IndexFunc(p.Sensitivity, func(s Sensitivity) bool { return s.Output == name })
		if i >= 0 {
			of := p.Sensitivity[i]
			c.Value = withoutParams(of.Effects[0].Parameter) + " matters most"
			if !of.leadIsClear() {
				c.Value = withoutParams(of.Effects[0].Parameter) + " may matter most"
			}
			for _, e := range of.Effects[:min(len(of.Effects), listed)] {
				size := quantity(e.weight(), p.unitSuffix(name))
				if e.Total != nil {
					size = quantity(e.Total.times(100), " "+titles.Percent)
				}
				c.Lines = append(c.Lines, cardLine{Text: withoutParams(e.Parameter) + ": " + size})
			}
			plots = append(plots, p.effectsChart(of).Figure())
		}
		p.Cards = append(p.Cards, c)
	}
	measure := "the share of the answer's variance to which a parameter contributes"
	if p.Design == morrisDesign {
		measure = "the mean size of the answer's change over the range of a parameter"
	}
	p.Reading = "Each value is " + measure + ", with its " + p.Level + " confidence interval."
	return plots
}

// rangeCard shows the range of an answer's means, and then each of a few points, or the lowest and
// the highest of many.
func (p *page) rangeCard(name string) card {
	lowest, highest := p.extremes(name)
	c := card{Name: p.title(name), Value: "no estimate"}
	if !finite(p.mean(name, lowest)) {
		return c
	}
	low, high := p.Points[lowest].Outputs[name], p.Points[highest].Outputs[name]
	c.Value = low.meanText()
	if high.meanText() != c.Value {
		c.Value += " to " + high.meanText()
	}
	c.Value += p.suffixOf(name, low)
	switch {
	case lowest == highest && low.Min == low.Max && p.Failed == 0 && !low.isUnseen():
		c.Lines = []cardLine{{Text: "The same at every point that has a value."}}
	case len(p.Points) <= cardPoints:
		for i := range p.Points {
			c.Lines = append(c.Lines, p.lineAt("", name, i))
		}
	default:
		c.Lines = []cardLine{p.lineAt("Lowest at ", name, lowest), p.lineAt("Highest at ", name, highest)}
	}
	return c
}

// lineAt gives an answer at a point, with its verdict.
func (p *page) lineAt(prefix, name string, index int) cardLine {
	point := p.Points[index]
	o := point.Outputs[name]
	line := cardLine{Text: prefix + p.where(index) + ": " + quantity(o.Estimate, "") + o.boundSuffix()}
	warned := []int{point.Point}
	if p.Comparison != nil && finite(float64(o.Mean)) {
		line.Verdict, line.IsUnclear = p.verdictOf(name, o)
	}
	if o.Difference != nil {
		warned = append(warned, p.Comparison.Baseline)
		line.Mark = o.Difference.Margin.markIn(p.differenceSuffix(name))
	}
	// The table of verdicts has room to count the runs.
	if p.caveat(warned...) != "" {
		line.Mark = ", but with warnings" + line.Mark
	}
	if point.Failed > 0 {
		line.Mark += fmt.Sprintf(" (%d of %d runs failed)", point.Failed, point.N+point.Failed)
	}
	return line
}

// responses plots each answer that changes against the parameter that explains it best. A single
// answer is also plotted against the second best.
func (p *page) responses() (plots []report.Figure) {
	names := p.answerNames
	if len(p.Varied) == 1 && p.Varied[0].axis.Names != nil {
		names = p.Ranking.others(names) // Along a list of names, a plot would only repeat the ranking.
	}
	for _, name := range names {
		lowest, highest := p.extremes(name)
		if lowest == highest {
			continue
		}
		s := &section{page: p, Name: name}
		y := report.Axis{Label: p.withUnit(name), Log: needsLog(s.at(lowest), s.at(highest))}
		factors := s.factorsForAxis()
		for _, f := range factors[:min(len(factors), max(1, openingPlots/len(p.answerNames)))] {
			c := s.response(f, y)
			c.Caption = strings.TrimSpace(titles.Find(p.Titles, name).Doc + " " + c.Caption)
			plots = append(plots, c.Figure())
		}
	}
	return plots
}

// factorsForAxis returns the factors that vary, beginning with the best for an axis. Along a grid,
// that is the number with the most values, which leaves the fewest curves. Otherwise it is the
// factor along which the output changes most smoothly.
func (s *section) factorsForAxis() []factor {
	factors := s.plottedFactors()
	cost := map[string]float64{}
	for _, f := range factors {
		cost[f.Name] = float64(f.allCurves)
		if f.curves == nil {
			cost[f.Name] = s.roughness(f)
		}
	}
	rank := func(f factor) int {
		switch {
		case f.curves == nil:
			return 2
		case f.axis.Names != nil && f.allCurves > 1:
			return 1
		}
		return 0
	}
	slices.SortStableFunc(factors, func(a, b factor) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(cost[a.Name], cost[b.Name]))
	})
	return factors
}

// roughness adds up the steps of the output along a factor. Points with the same value of the
// factor stay in the random order of the sample.
func (s *section) roughness(f factor) (sum float64) {
	points := slices.DeleteFunc(slices.Clone(s.sample), func(i int) bool {
		return !finite(s.mean(s.Name, i))
	})
	slices.SortStableFunc(points, func(a, b int) int { return cmp.Compare(f.at[a], f.at[b]) })
	for i := 1; i < len(points); i++ {
		sum += math.Abs(s.mean(s.Name, points[i]) - s.mean(s.Name, points[i-1]))
	}
	return sum
}
