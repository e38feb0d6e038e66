package view

import (
	"cmp"

	"github.com/simnode/simnode/internal/record/playback"
)

// answeredSeries is a series as the answer to "about" has it.
type answeredSeries struct {
	SeriesInfo
	// Title is what plots call the series, as in the report.
	Title string `json:"title"`
	// AnswerUnit is the unit in which the scenario asks for a result of a gauge or sample, if any.
	// For "%", the values tell whether the series is itself a share.
	AnswerUnit string `json:"answer_unit,omitempty"`
	// AnswerFactor converts the values to AnswerUnit.
	AnswerFactor float64 `json:"answer_factor,omitempty"`
}

// addSeries describes the series and the model's plots, with their titles.
func (d *description) addSeries(captions *playback.Captions) {
	for _, s := range d.prog.Series {
		info := SeriesInfo{s.Name, s.Kind.String(), s.Unit, s.Doc}
		answer := captions.Units[s.Name]
		d.series = append(d.series, answeredSeries{info, captions.Titles[s.Name], answer.Unit, answer.Factor})
		d.about.Series = append(d.about.Series, info)
	}
	for _, plot := range d.prog.Plots {
		plot.Title = cmp.Or(captions.Titles[plot.Title], plot.Title)
		d.about.Plots = append(d.about.Plots, plot)
	}
}
