package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/titles"
)

// These limits keep the answers and their first plots on one screen.
const (
	openingAnswers = 6
	openingPlots   = 2 // they fill a row
)

// firstScreen is the top of the page: the answers, and how they change with what was varied.
type firstScreen struct {
	// Decision has no rows if the page opens with Cards.
	Decision Decision
	Cards    []card
	// Reading says how to read the cards.
	Reading string
	// Doubts are the warnings that stand at no row and can bias an answer, and Notices the others.
	Doubts, Notices []string
	// LeadPlots precede the findings, and MorePlots follow them.
	LeadPlots, MorePlots []report.Figure
}

// card is an answer, with lines that explain it.
type card struct {
	Name, Value string
	Lines       []string
}

// namedAnswers returns the outputs with a rank. Without ranks, these are the outputs that the sweep
// names and the scenario's own results.
func (s *Summary) namedAnswers() []string {
	if names := titles.Answers(s.Titles); len(names) > 0 {
		return names
	}
	named := slices.Concat(s.declared.Asked, s.declared.Own)
	return slices.DeleteFunc(s.firstShown(pageListed), func(name string) bool {
		return !slices.Contains(named, name)
	})
}

// chooseAnswers returns up to n outputs to open with. If none is named, it picks a few single values
// and means.
func (s *Summary) chooseAnswers(n int) []string {
	if names := s.namedAnswers(); len(names) > 0 {
		return names[:min(len(names), n)]
	}
	names := s.changingFirst(slices.DeleteFunc(s.firstShown(pageListed), isDetail))
	if len(names) == 0 {
		names = s.firstShown(pageListed)
	}
	return names[:min(len(names), n, openingAnswers)]
}

// changingFirst moves the outputs that always have the same value to the end.
func (s *Summary) changingFirst(names []string) []string {
	var changing, constant []string
	for _, name := range names {
		lowest, highest := s.extremes(name)
		if o := s.Points[lowest].Outputs[name]; lowest != highest || (o != nil && o.Min < o.Max) {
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

// sortWarnings divides warnings into Doubts, which can bias one of the answers, and Notices. If there
// are no answers, all warnings count as doubts, since any may give the reason.
func (p *page) sortWarnings(lines, answers []string) {
	for _, line := range lines {
		w := warning.Read(line)
		aboutOther := slices.Contains(p.Outputs, w.Subject) && !slices.Contains(answers, w.Subject)
		if len(answers) > 0 && (!w.CanBias || aboutOther) {
			p.Notices = append(p.Notices, line)
		} else {
			p.Doubts = append(p.Doubts, line)
		}
	}
}

// Lead is for the template of the page.
func (p *page) Lead() []string { return p.lead() }

// addAnswers adds the table or the cards, the warnings and the plots.
func (p *page) addAnswers() {
	var plots []report.Figure
	if p.opensWithDecision() {
		p.Decision = decide(p.display)
		p.sortWarnings(p.Decision.Warnings, p.chooseAnswers(mostColumns))
		plots = append(p.samplePlots(), p.responses()...)
	} else {
		p.sortWarnings(p.Warnings, p.answerNames)
		plots = p.addCards()
		p.Reading = joinWords(p.Reading, p.aboutOtherAnswers(p.answerNames))
	}
	if p.WarmUp > 0 && p.Fork == nil {
		p.Reading += " Statistics are collected from " + p.WarmUpText() + ", the end of the warm-up."
	}
	lead := min(len(plots), openingPlots)
	p.LeadPlots, p.MorePlots = plots[:lead], plots[lead:]
}

// addCards adds the cards that suit the design, and returns its plots.
func (p *page) addCards() []report.Figure {
	switch {
	case p.isSensitivity():
		return p.addEffects()
	case p.Fit != nil:
		return p.addBestFit()
	}
	return p.addOnlyPoint()
}

// addCardsAt adds a card for each answer at a point.
func (p *page) addCardsAt(point int) {
	for _, f := range p.answers(p.answerNames, point) {
		c := card{Name: f.Name, Value: f.Value}
		if f.Doc != "" {
			c.Lines = []string{f.Doc}
		}
		p.Cards = append(p.Cards, c)
	}
	p.Reading = p.aboutMeans()
}

func (s *Summary) hasReplications() bool {
	return slices.ContainsFunc(s.Points, func(point Point) bool { return point.N > 1 })
}

func (s *display) aboutMeans() string {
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
		p.Reading = "At " + p.where(0) + ". " + p.Reading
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
	p.Reading = fmt.Sprintf("These values have the %s. %s", p.Fit.Goal, p.Reading)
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
		of := p.sensitivityOf(name)
		c := card{Name: p.title(name), Value: of.verdict()}
		if of.hasEffect() {
			for _, e := range of.Effects[:min(len(of.Effects), listed)] {
				size := quantity(e.weight(), p.unitSuffix(name))
				if e.Total != nil {
					size = quantity(e.Total.times(100), " "+titles.Percent)
				}
				c.Lines = append(c.Lines, withoutParams(e.Parameter)+": "+size)
			}
			plots = append(plots, p.effectsChart(of).Figure())
		}
		c.Lines = append(c.Lines, of.Chance.cardLines()...)
		p.Cards = append(p.Cards, c)
	}
	measure := "the share of the answer's variance to which a parameter contributes"
	if p.Design == morrisDesign {
		measure = "the mean size of the answer's change over the range of a parameter"
	}
	p.Reading = "Each value is " + measure + ", with its " + p.Level + " confidence interval."
	p.Reading = joinWords(p.Reading, p.aboutChance())
	return plots
}

// responses plots each answer that changes against the names of the alternatives, or else against
// the parameter that explains it best. A single answer is also plotted against the second best.
func (p *page) responses() (plots []report.Figure) {
	for _, name := range p.answerNames {
		lowest, highest := p.extremes(name)
		if lowest == highest {
			continue
		}
		s := &section{page: p, Name: name}
		y := report.Axis{Label: p.withUnit(name), Log: needsLog(s.at(lowest), s.at(highest))}
		for _, c := range s.leadCharts(y) {
			c.Caption = strings.TrimSpace(titles.Find(p.Titles, name).Doc + " " + c.Caption)
			plots = append(plots, c.Figure())
		}
	}
	return plots
}

// leadCharts returns the plots of the section's output for the top of the page.
func (s *section) leadCharts(y report.Axis) (charts []report.Chart) {
	if s.HasNames && len(s.Points) <= pageBoxes {
		return []report.Chart{s.byAlternative(y)}
	}
	factors := s.factorsForAxis()
	for _, f := range factors[:min(len(factors), max(1, openingPlots/len(s.answerNames)))] {
		charts = append(charts, s.response(f, y))
	}
	return charts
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
