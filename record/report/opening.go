package report

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// openingPlots is the number of plots that the page shows without being unfolded. They fill a row.
const openingPlots = 2

// detail says how much a plot shows.
type detail int

const (
	// unchanging is a plot whose values never change.
	unchanging detail = iota
	// rowCount is a plot that only counts the rows of a table.
	rowCount
	// sparse is a plot of a few dots or steps.
	sparse
	// scattered is a plot of many values with more gaps between them.
	scattered
	// curve is a plot whose values change often.
	curve
)

// detailOf returns the detail of the richest of some series.
func detailOf(series ...Series) detail {
	const changesOfCurve = 10
	most := unchanging
	for _, s := range series {
		values := slices.DeleteFunc(slices.Clone(s.Stats.Bins), func(v float64) bool { return !fits(v) })
		isDense := 2*len(values) > len(s.Stats.Bins)
		changes := len(slices.Compact(values)) - 1
		isRich := changes >= changesOfCurve
		_, lastChange := changesOf(s)
		switch {
		case changes == 0, s.counts() && lastChange == 1: // nothing, or only a count at the start
		case s.Kind == sim.TableSeries:
			most = max(most, rowCount)
		case isRich && isDense:
			return curve
		case isRich:
			most = scattered
		default:
			most = max(most, sparse)
		}
	}
	return most
}

// timePlot is a plot over simulated time.
type timePlot struct {
	Figure
	detail detail
}

// chooseOpening moves the best picture and the best plots from their sections to the top of the
// page. The model's pictures come before maps, and the model's plots before those of single series.
// A bare map is shown only if no plot changes, and a count of rows only if there is nothing else.
func (v *view) chooseOpening() {
	v.takeLead(func(f mapFigure) bool { return !f.bare })
	v.OwnPlots = v.takeLeadPlots(v.OwnPlots, sparse)
	if len(v.LeadPlots) > 0 {
		return
	}
	v.Plots = v.takeLeadPlots(v.Plots, curve)
	v.Plots = v.takeLeadPlots(v.Plots, scattered)
	if v.Lead == nil {
		v.Plots = v.takeLeadPlots(v.Plots, sparse)
	}
	if v.Lead == nil && len(v.LeadPlots) == 0 {
		v.takeLead(func(f mapFigure) bool { return f.bare })
	}
	if v.Lead == nil && len(v.LeadPlots) == 0 {
		v.Plots = v.takeLeadPlots(v.Plots, rowCount)
	}
}

// takeLead opens the page with the first drawing of the wanted sort that could be drawn.
func (v *view) takeLead(wanted func(mapFigure) bool) {
	canLead := func(f mapFigure) bool { return f.Note == "" && wanted(f) }
	if i := slices.IndexFunc(v.Drawings, canLead); i >= 0 {
		v.Lead = new(v.Drawings[i])
		v.Drawings = slices.Delete(v.Drawings, i, i+1)
	}
}

// takeLeadPlots fills the opening with plots that have enough detail, and returns the other plots.
func (v *view) takeLeadPlots(plots []timePlot, least detail) (rest []timePlot) {
	for _, p := range plots {
		if len(v.LeadPlots) < openingPlots && p.detail >= least && p.Note == "" {
			v.LeadPlots = append(v.LeadPlots, p)
		} else {
			rest = append(rest, p)
		}
	}
	return rest
}
