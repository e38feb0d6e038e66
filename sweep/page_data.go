package sweep

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/outdir/opening"
	"github.com/simnode/simnode/record/report"
)

// asData returns the top of the page for notebooks, with the findings about traffic, and those
// that follow the verdicts.
func (p *page) asData(traffic, later []finding) *opening.Opening {
	o := &opening.Opening{Title: p.Heading + p.headingSuffix()}
	if r := p.Ranking; r != nil {
		f := r.finding()
		f.Text = strings.TrimSpace(f.Text + " " + strings.Join(r.Notes, " "))
		addFindings(o, []finding{f})
	}
	answers := opening.Section{Remark: p.Reading}
	for _, c := range p.Cards {
		answer := opening.Answer{Title: c.Name, Value: c.Value}
		for _, line := range c.Lines {
			answer.Lines = append(answer.Lines, strings.TrimSuffix(line.Text+", "+line.Verdict, ", ")+line.Mark)
		}
		answers.Answers = append(answers.Answers, answer)
	}
	o.Add(answers)
	addFindings(o, traffic)
	o.Add(opening.Section{}, report.Standalone(p.LeadPlots...)...)
	if v := p.Verdicts(); v != nil {
		o.Add(v.asData())
	}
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

func (v *verdicts) asData() opening.Section {
	s := opening.Section{Title: v.Title, Remark: v.Text, Columns: slices.Concat([]string{"At"}, v.Answers)}
	for _, row := range v.Rows {
		cells := []string{row.Where}
		for _, c := range row.Cells {
			cells = append(cells, strings.TrimSpace(c.Verdict+" "+c.Text)+c.Mark)
		}
		s.Rows = append(s.Rows, cells)
		if row.Mark != "" {
			s.Rows = append(s.Rows, []string{"", row.Mark})
		}
	}
	return s
}
