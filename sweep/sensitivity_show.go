package sweep

import "slices"

// This file has the sentence and the table with which a sensitivity analysis opens.

const noEffect = "no effect found"

// isSensitivity reports whether the points are only the way to the effects of the parameters.
func (s *Summary) isSensitivity() bool { return s.Design == saltelliDesign || s.Design == morrisDesign }

// sensitivityOf returns the entry of an output, or one without effects.
func (s *Summary) sensitivityOf(name string) Sensitivity {
	if i := slices.IndexFunc(s.Sensitivity, func(of Sensitivity) bool { return of.Output == name }); i >= 0 {
		return s.Sensitivity[i]
	}
	return Sensitivity{Output: name}
}

// verdict names the parameter that matters most.
func (s Sensitivity) verdict() string {
	switch {
	case !s.hasEffect():
		return noEffect
	case !s.leadIsClear():
		return withoutParams(s.Effects[0].Parameter) + " may matter most"
	}
	return withoutParams(s.Effects[0].Parameter) + " matters most"
}

// concludeSensitivity returns the conclusion about the first answer that varies.
func (s *display) concludeSensitivity() string {
	if len(s.Points) == 0 || len(s.Outputs) == 0 {
		return ""
	}
	answers := s.chooseAnswers(mostColumns)
	varies := func(name string) bool { return len(s.sensitivityOf(name).Effects) > 0 }
	name := answers[max(0, slices.IndexFunc(answers, varies))]
	of := s.sensitivityOf(name)
	title := "“" + s.title(name) + "”"
	var claim string
	switch {
	case of.hasEffect():
		claim = "For " + title + ", the parameter " + of.verdict()
	case slices.Contains(s.unaffected, name):
		claim = "No varied parameter has an observable effect on " + title
	default:
		return "Too few points have a value of " + title + " to tell which parameter matters."
	}
	if of.Chance != nil {
		claim += ", and chance causes " + of.Chance.percent(of.Chance.InRuns) + " of the variance of single runs"
	}
	lacksValues := slices.ContainsFunc(s.Points, func(p Point) bool {
		o := p.Outputs[name]
		return o != nil && o.Missing+o.Infinite > 0
	})
	return claim + s.reservation(lacksValues) + "."
}

// sensitivityTable returns the table for the overview of a cluster. It has a row for each answer,
// and the Point of a row only tells it from the others.
func (s *display) sensitivityTable() Decision {
	d := Decision{Lead: s.lead(), RowHeading: "Answer", Warnings: s.Warnings}
	d.Columns = []DecisionColumn{{Output: "parameter", Title: "Parameter"}, {Output: "effect", Title: s.measures()[0]}}
	if s.Design == saltelliDesign {
		d.Columns = append(d.Columns, DecisionColumn{Output: "chance", Title: "Chance in a single run"})
	}
	for i, name := range s.chooseAnswers(mostColumns) {
		of := s.sensitivityOf(name)
		cells := []DecisionCell{{Value: of.verdict()}, {Value: "-"}, {Value: "-"}}
		if of.hasEffect() {
			weight := of.Effects[0].weight()
			cells[1] = DecisionCell{Value: weight.meanText(), Interval: weight.intervalText()}
		}
		if of.Chance != nil {
			cells[2].Value = shareText(of.Chance.InRuns)
		}
		d.Rows = append(d.Rows, DecisionRow{Point: i, Name: s.effectsTitle(name), Cells: cells[:len(d.Columns)]})
	}
	d.Notes = []string{sensitivityFile + " has the effects of all parameters."}
	return d
}
