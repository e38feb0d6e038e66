package grid

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

func (d *distribution) pictures(f *sim.Final) ([]sim.Picture, error) {
	t := d.tally(f)
	pictures := []sim.Picture{d.drawLoadPoints(t)}
	if len(t.byYear) > 1 {
		pictures = append(pictures, drawYears(t))
	}
	return append(pictures, drawIncidents(f, d.log, d.describe, feederIncident.colour)...), nil
}

func (d *distribution) drawLoadPoints(t *tally) sim.Picture {
	const most = 25
	buses := d.loadPoints()
	caption := fmt.Sprintf("Up to %d load points, by their time without supply in this run; "+
		"load_points.csv has all. A few long repairs decide the order. For means with intervals, "+
		"run a sweep with params.load_points.", most)
	slices.SortStableFunc(buses, func(a, b int) int {
		return cmp.Compare(t.byBus[b].saidi, t.byBus[a].saidi)
	})
	var rows []barRow
	for _, bus := range buses[:min(most, len(buses))] {
		rows = append(rows, barRow{d.Name(bus), t.byBus[bus].per(t.years)})
	}
	return sim.Picture{Name: "load-points", Title: "Load points", Caption: caption, SVG: drawBars(rows)}
}

func drawYears(t *tally) sim.Picture {
	var rows []barRow
	for _, percent := range []int{0, 10, 25, 50, 75, 90, 95, 100} {
		of := func(index string) float64 {
			return stats.Quantile(t.sortedYears(index), float64(percent)/100)
		}
		names := map[int]string{0: "best year", 50: "median", 100: "worst year"}
		rows = append(rows, barRow{
			cmp.Or(names[percent], fmt.Sprint(percent, " % of years")),
			indices{saifi: of("saifi"), saidi: of("saidi"), maifi: of("maifi"), eens: of("eens")},
		})
	}
	caption := fmt.Sprintf("The value of each index that a share of the %d years does not exceed. "+
		"years.csv has every year.", len(t.byYear))
	return sim.Picture{Name: "years", Title: "Good and bad years", Caption: caption, SVG: drawBars(rows)}
}

type barRow struct {
	label string
	indices
}

// drawBars draws a column of bars for each index.
func drawBars(rows []barRow) []byte {
	const (
		rowHeight    = 20
		left         = 160
		columnWidth  = 200
		longestBar   = 135
		longestLabel = 18
	)
	svg := []byte(picture.Start(picture.Width, rowHeight*(len(rows)+2)))
	write := func(x float64, row int, text string) {
		svg = fmt.Appendf(svg, `<text x="%.1f" y="%d">%s</text>`,
			x, rowHeight*(row+2)+4, html.EscapeString(text))
	}
	for row, r := range rows {
		quoted := strconv.Quote(r.label) // XML allows no control characters.
		write(10, row, report.Shorten(quoted[1:len(quoted)-1], longestLabel))
	}
	for i, column := range []struct{ index, title string }{
		{"saidi", "SAIDI (h)"}, {"saifi", "SAIFI"}, {"maifi", "MAIFI"}, {"eens", "Not supplied (MWh)"},
	} {
		x := float64(left + i*columnWidth)
		write(x, -1, column.title)
		var values []float64
		for _, r := range rows {
			values = append(values, r.byName()[column.index].(float64))
		}
		for row, value := range values {
			length := longestBar * value / cmp.Or(slices.Max(values), 1)
			svg = fmt.Appendf(svg, `<rect x="%.0f" y="%d" width="%.1f" height="14" %s/>`,
				x, rowHeight*(row+2)-7, length, picture.Category(i).Fill())
			write(x+length+4, row, report.Rounded(value))
		}
	}
	return append(svg, "</svg>"...)
}

func (d *distribution) describe(i feederIncident) string {
	what := strings.ReplaceAll(string(i.What), "_", " ")
	switch {
	case i.Line != 0:
		return fmt.Sprintf("%s: line %q", what, d.entityName(i.Line))
	case i.Customers == 1:
		return what + ": 1 customer"
	}
	return fmt.Sprintf("%s: %d customers", what, i.Customers)
}

func (i feederIncident) colour() picture.Colour {
	switch i.What {
	case lineFault, transformerFault, transientFault, breakerOpened, "recloser_opened", "fuse_opened",
		lockedOut, supplyLost:
		return picture.Alarm
	}
	return picture.Category(0)
}
