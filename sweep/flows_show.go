package sweep

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/record/report"
)

// addMap gives a comparison its map, if the page has room for the map.
func (c *flowComparer) addMap(to *FlowComparison, m report.Map) {
	if len(m.SVG) > c.room {
		c.warnf("the map of %s with %s is omitted to keep the report small; %s lists its links",
			to.Network, longLabel(to.Label), linksMapFile)
		return
	}
	c.room -= len(m.SVG)
	to.figure = &report.Figure{
		Title: "Mean difference in " + longLabel(to.Unit),
		SVG:   template.HTML(m.SVG), // mapdraw escapes all text
		Caption: m.Caption + " Each interval is calculated separately, so some links differ by chance. " +
			"A link is also pale if the remaining gaps could explain its difference. " +
			"All links are in " + linksFile + " and " + linksMapFile + ".",
	}
}

// flowFindings returns a finding for each comparison. streets limits the number of gains that a
// finding lists, and the number of losses.
func (s *display) flowFindings(streets int) (list []finding) {
	for _, c := range s.flows() {
		f := s.streets(c, streets)
		f.Title = fmt.Sprintf("Traffic on %s with %s", longLabel(c.Network), longLabel(c.Label))
		baseline := s.Comparison.Baseline
		f.Text = s.flowText(c, longLabel(s.Comparison.Label), s.caveat(c.Point, baseline))
		list = append(list, f)
	}
	return list
}

// maps is flowFindings for the page, which names points by their settings and has room for maps.
func (p *page) maps() (list []finding) {
	for _, c := range p.flows() {
		f := p.streets(c, maxStreets)
		f.Title = "Traffic on " + longLabel(c.Network) + " with " + p.WhereIs(c.Point)
		caveat := ""
		if p.warnedRuns(c.Point, p.Comparison.Baseline) != "" {
			caveat = ", but with warnings"
		}
		f.Text = p.flowText(c, p.baselineName(p.Varied), caveat)
		f.Map = c.figure
		list = append(list, f)
	}
	return list
}

func (s *Summary) flows() []FlowComparison {
	if s.Comparison == nil {
		return nil
	}
	return s.Comparison.Flows
}

// streets returns a table of up to n gains and as many losses.
func (s *display) streets(c FlowComparison, n int) finding {
	f := finding{Columns: []string{
		"Street", "Link", "Baseline (" + c.Unit + ")", "Difference [" + s.level() + " interval]",
	}}
	gains := c.Gains[:min(len(c.Gains), n)]
	losses := c.Losses[:min(len(c.Losses), n)]
	for _, d := range slices.Concat(gains, losses) {
		difference := d.Difference.String()
		if d.Difference.Mean > 0 {
			difference = "+" + difference
		}
		difference += d.Margin.markWithAdvice()
		f.Rows = append(f.Rows, []string{
			longLabel(cmp.Or(d.Name, "-")), longLabel(d.Key),
			report.Rounded(float64(d.Baseline)), difference,
		})
	}
	return f
}

// flowText says what the table of a comparison holds.
func (s *display) flowText(c FlowComparison, baseline, caveat string) string {
	runs := wording.Counted(c.N, "run")
	if p := s.point(c.Point); p != nil && p.N > c.N {
		runs = fmt.Sprintf("%d of %d runs", c.N, p.N)
	}
	text := "The streets that gain and lose the most compared with %s, in %s%s."
	if len(c.Gains)+len(c.Losses) == 0 {
		text = "No link differs clearly from %s in its total traffic, in %s%s."
	}
	return fmt.Sprintf(text, baseline, runs, caveat)
}

// delayTable returns one table with the delays of all comparisons, or nil if there are none. It has
// no verdicts, since the table of decision shows those.
func (p *page) delayTable() []finding {
	f := finding{
		Title: "Delay of trips",
		Text: "A trip is affected if its fastest route on empty roads meets a change. " +
			"Each " + p.Level + " interval is that of one alternative alone.",
		Columns: []string{
			"Alternative", "Network", "Trips that arrive", "Per trip (s)", "Affected trips",
			"Per affected trip (s)", "In total (h)",
		},
	}
	for _, c := range p.flows() {
		d := c.Delay
		if d == nil {
			continue
		}
		trips := wholeNumber(d.Trips)
		if d.hasOtherArrivals() {
			trips += " (baseline: " + wholeNumber(d.BaselineTrips) + ")"
		}
		perAffected := "–"
		if d.PerAffected != nil {
			perAffected = d.text(d.Trips / d.Affected)
		}
		total := "–"
		if d.hasSameTrips() {
			total = d.text(d.Trips / 3600)
		}
		f.Rows = append(f.Rows, []string{
			p.WhereIs(c.Point), longLabel(c.Network), trips, d.text(1), wholeNumber(d.Affected), perAffected, total,
		})
	}
	if f.Rows == nil {
		return nil
	}
	return []finding{f}
}
