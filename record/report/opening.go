package report

import "slices"

// openingPlots is the number of plots that the page shows without being unfolded. They fill a row.
const openingPlots = 2

// detail says how much a plot shows.
type detail int

const (
	// unchanging is a plot whose values never change.
	unchanging detail = iota
	// sparse is a plot of a few dots or steps.
	sparse
	// curve is a plot whose values change often.
	curve
)

// detailOf returns the detail of the richest of some series.
func detailOf(series ...Series) detail {
	const changesOfCurve = 10
	most := unchanging
	for _, s := range series {
		values := slices.DeleteFunc(slices.Clone(s.Stats.Bins), func(v float64) bool { return !fits(v) })
		switch changes := len(slices.Compact(values)) - 1; {
		case changes >= changesOfCurve:
			return curve
		case changes > 0:
			most = sparse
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
func (v *view) chooseOpening() {
	canLead := func(f mapFigure) bool { return f.Note == "" && !f.bare }
	if i := slices.IndexFunc(v.Drawings, canLead); i >= 0 {
		v.Lead = new(v.Drawings[i])
		v.Drawings = slices.Delete(v.Drawings, i, i+1)
	}
	v.OwnPlots = v.takeLeadPlots(v.OwnPlots, sparse)
	if len(v.LeadPlots) > 0 {
		return
	}
	v.Plots = v.takeLeadPlots(v.Plots, curve)
	if v.Lead == nil {
		v.Plots = v.takeLeadPlots(v.Plots, sparse)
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
