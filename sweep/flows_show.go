package sweep

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"

	"github.com/simnode/simnode/internal/wording"
	"github.com/simnode/simnode/record/report"
)

// addMap gives a comparison its map, if the page has room for the map.
func (c *flowComparer) addMap(to *FlowComparison, m report.Map) {
	if len(m.SVG) > c.room {
		c.warnf("the map of %s at point %d is omitted to keep the report small; %s lists its links",
			to.Network, to.Point, linksMapFile)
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

// flowFindings returns a finding for each map, with up to so many gains and as many losses.
func (s *Summary) flowFindings(streets int) (list []finding) {
	if s.Comparison == nil {
		return nil
	}
	for _, c := range s.Comparison.Flows {
		f := finding{
			Title: fmt.Sprintf("Traffic on %s at point %d (%s)",
				longLabel(c.Network), c.Point, longLabel(c.Label)),
			Text: s.flowText(c),
			Columns: []string{
				"Street", "Link", "Baseline (" + c.Unit + ")",
				"Difference [" + s.level() + " interval]",
			},
			Map: c.figure,
		}
		gains := c.Gains[:min(len(c.Gains), streets)]
		losses := c.Losses[:min(len(c.Losses), streets)]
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
		list = append(list, f)
	}
	return list
}

// flowText says what the table of a comparison holds.
func (s *Summary) flowText(c FlowComparison) string {
	runs := wording.Counted(c.N, "run")
	if p := s.point(c.Point); p != nil && p.N > c.N {
		runs = fmt.Sprintf("%d of %d runs", c.N, p.N)
	}
	text := "The streets that gain and lose the most compared with point %d, in %s%s."
	if len(c.Gains)+len(c.Losses) == 0 {
		text = "No link differs clearly from point %d in its total traffic, in %s%s."
	}
	return fmt.Sprintf(text, s.Comparison.Baseline, runs, s.caveat(c.Point, s.Comparison.Baseline))
}
