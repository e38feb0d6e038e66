package report

import (
	"fmt"
	"html/template"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/opening"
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

// Remarks returns the sentences that follow the answers.
func (v *view) Remarks() (list []string) {
	if v.Counted() != "" { // not by its number: a run that has converged skips to the last
		list = append(list, "Results, maps and plots are of the last iteration, unless they are marked.")
	}
	if end := v.ownWarmUp(); end != 0 {
		list = append(list, fmt.Sprintf("Statistics are collected from %v, the end of the warm-up.", end))
	}
	if len(v.Own) > 0 {
		list = append(list, "Results are rounded; summary.json has them at full precision.")
	}
	return list
}

// asData returns the top of the page for notebooks.
func (v *view) asData() *opening.Opening {
	section := opening.Section{Remark: strings.Join(v.Remarks(), " ")}
	if v.SweepCommand != "" {
		section.Remark = "These results are one random draw; a sweep gives means with intervals. " + section.Remark
	}
	for _, f := range v.Own {
		answer := opening.Answer{Title: f.Name, Value: clip(f.Value), Lines: []string{clip(f.Doc)}}
		section.Answers = append(section.Answers, answer)
	}
	var figures []Figure
	if v.Lead != nil {
		figures = append(figures, v.Lead.still())
	}
	for _, p := range v.LeadPlots {
		figures = append(figures, p.Figure)
	}
	o := &opening.Opening{Title: clip(v.Title)}
	o.Add(section, Standalone(figures...)...)
	return o
}

// still returns a map as a static figure, with the frame that the page shows at first.
func (m mapFigure) still() Figure {
	for _, frame := range m.Frames {
		if frame.Shown {
			m.SVG = template.HTML(strings.TrimSuffix(string(m.SVG), "</svg>")) + frame.SVG + "</svg>"
			m.Caption = frame.Label
		}
	}
	return m.Figure
}

// Standalone gives drawings what they otherwise have from the page: namespaces, and light colours.
// It leaves out the figures that could not be drawn.
func Standalone(figures ...Figure) (list []opening.Figure) {
	const start = "<svg" + namespace + ` xmlns:xlink="http://www.w3.org/1999/xlink"`
	end := "<style>:root { " + string(style()) + " color: var(--ink); }</style></svg>"
	for _, f := range figures {
		if rest, isDrawn := strings.CutPrefix(strings.TrimSpace(string(f.SVG)), "<svg"); isDrawn {
			rest = strings.TrimPrefix(rest, namespace) // the maps of a sweep have kept it
			svg := start + strings.TrimSuffix(rest, "</svg>") + end
			alone := opening.Figure{Title: f.Title, Caption: f.Caption, SVG: []byte(svg)}
			for _, e := range f.Legend {
				alone.Legend = append(alone.Legend, opening.Key{Colour: string(e.Colour), Name: e.Name})
			}
			list = append(list, alone)
		}
	}
	return list
}
