package sweep

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/opening"
	"github.com/simnode/simnode/internal/record/report"
)

// asData returns the top of the page for notebooks, with the findings about traffic, and those
// that follow the plots.
func (p *page) asData(traffic, later []finding) *opening.Opening {
	o := &opening.Opening{Title: p.Heading + p.headingSuffix(), Lead: p.lead()}
	if d := p.Decision; len(d.Rows) > 0 {
		o.Add(d.asData(p.Reading))
		o.WarningsAtRows = slices.DeleteFunc(slices.Clone(p.Warnings), func(line string) bool {
			return slices.Contains(d.Warnings, line)
		})
	}
	answers := opening.Section{Remark: p.Reading}
	for _, c := range p.Cards {
		answers.Answers = append(answers.Answers, opening.Answer{Title: c.Name, Value: c.Value, Lines: c.Lines})
	}
	o.Add(answers)
	addFindings(o, traffic)
	o.Add(opening.Section{}, report.Standalone(p.LeadPlots...)...)
	addFindings(o, later)
	return o
}

func addFindings(o *opening.Opening, findings []finding) {
	for _, f := range findings {
		var figures []report.Figure
		if f.Map != nil {
			figures = append(figures, *f.Map)
		}
		if f.Figures != nil && o.WantsFigures() {
			figures = append(figures, f.Figures()...)
		}
		section := opening.Section{Title: f.Title, Remark: f.Text, Columns: f.Columns, Rows: f.Rows}
		o.Add(section, report.Standalone(figures...)...)
	}
}

// asData returns the table for notebooks. reading follows its notes.
func (d Decision) asData(reading string) opening.Section {
	s := opening.Section{Columns: []string{d.RowHeading}}
	s.Notes = slices.Clone(d.Notes)
	if reading != "" {
		s.Notes = append(s.Notes, strings.TrimSpace(reading))
	}
	for _, c := range d.Columns {
		s.Columns = append(s.Columns, strings.TrimSpace(c.Heading()+"\n"+c.Preference()))
	}
	for _, row := range d.Rows {
		cells := []string{row.Name}
		if row.IsBaseline {
			cells[0] += "\n(baseline)"
		}
		for _, c := range row.Cells {
			cells = append(cells, strings.Join(c.lines(true), "\n"))
		}
		s.Rows = append(s.Rows, cells)
		for _, text := range row.Warnings {
			s.Rows = append(s.Rows, []string{"Warning: " + text})
		}
	}
	return s
}
