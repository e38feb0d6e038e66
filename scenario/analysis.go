package scenario

import (
	"cmp"
	"errors"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// Analyse is Load for the editor. It describes as much of a scenario as its problems allow.
func Analyse(path string, o Options, request analysis.Request) *analysis.Analysis {
	o.request = &request
	l := newLoader(nil, path, o)
	f, err := find(path, o)
	if err == nil {
		l.file = f.path
		l.files = f.files
		err = l.load(f.text)
	}
	a := analysis.New(request)
	if d := l.document; d != nil { // if there were several setups, the last setup counts
		a = d.analysis
		if d.completeAnalysis != nil {
			d.completeAnalysis()
		}
	}
	a.Program = cmp.Or(l.scenario.Program, a.Program, &sim.Program{Space: l.space})
	a.IsSweep = l.root.Get("sweep") != nil
	a.Bounded = l.space.Kind != sim.NoSpace && len(l.root.Present("space").Entries) > 1
	if problems, failed := errors.AsType[Problems](err); failed {
		for _, p := range problems {
			a.Problems = append(a.Problems, p.analysed(l.file))
		}
		return a
	}
	l.addWarnings(a, l.scenario.warnings)
	for _, text := range warning.Unaccepted(a.Program.Warnings, l.scenario.AcceptWarnings) {
		a.Problems = append(a.Problems, analysis.Problem{Text: text, Warning: true})
	}
	return a
}

// AddWarnings adds the warnings of the sweep to the analysis of one of its points.
func (t *Template) AddWarnings(a *analysis.Analysis) { t.first.addWarnings(a, t.warnings) }

// addWarnings adds the warnings that the analysis does not have yet, up to a limit of maxWarnings.
func (l *loader) addWarnings(a *analysis.Analysis, warnings []placedWarning) {
	warnings = byPlace(warnings)
	var all []warning.Warning
	for _, w := range warnings {
		all = append(all, w.asWarning())
	}
	for i, judged := range warning.Judge(all, l.scenario.AcceptWarnings) {
		if judged.Accepted {
			continue
		}
		p := warnings[i].analysed(l.file)
		if len(a.Problems) >= maxWarnings {
			p = analysis.Problem{Text: "there are more warnings", Warning: true}
		}
		if !slices.Contains(a.Problems, p) {
			a.Problems = append(a.Problems, p)
		}
	}
}

func (p Problem) analysed(scenarioFile string) analysis.Problem {
	at := positionOf(p.place(), p.Field, scenarioFile)
	return analysis.Problem{Position: at, Text: p.Text, Help: p.Help}
}

// analysed puts the mark at the end of what the editor shows.
func (w placedWarning) analysed(scenarioFile string) analysis.Problem {
	p := w.Problem.analysed(scenarioFile)
	p.Warning = true
	if p.Help != "" {
		p.Help = warning.Mark(w.Code, w.Field, p.Help)
	} else {
		p.Text = warning.Mark(w.Code, w.Field, p.Text)
	}
	return p
}

func positionOf(at place, field, scenarioFile string) analysis.Position {
	if at.File == scenarioFile {
		at.File = ""
	}
	return analysis.Position{File: at.File, Line: at.Line, Column: at.Column, Field: field}
}

// Analysis returns the analysis that the setup is to fill in. It is nil except under Analyse.
func (d *Document) Analysis() *analysis.Analysis { return d.analysis }

// CompleteAnalysisWith makes Analyse call complete after the setup. By then the document ignores
// any problems that are reported, so complete may read values that the scenario does not use.
func (d *Document) CompleteAnalysisWith(complete func()) { d.completeAnalysis = complete }

// KeyNode returns the key as a single value.
func (e Entry) KeyNode() Node {
	key := e.Value.Key().With(e.Key)
	key.node.TextAt = &key.node.At
	return key
}

// Position returns where a character of a single value is written. For a cell of a table, it
// returns the row. It reports false for a value that no file has, such as a default.
func (v Node) Position(offset int) (analysis.Position, bool) {
	if !v.IsText() {
		return analysis.Position{}, false
	}
	at := *cmp.Or(v.node.TextAt, &v.node.At)
	if lines := v.origin().lines; at.Line >= 1 && at.Line <= len(lines) {
		if v.node.MadeUp && v.node.TextAt == nil {
			return analysis.Position{}, false
		}
		at = yamltree.Locate(lines, at, v.node.Text, offset)
	}
	return positionOf(at, v.path, v.doc.file), true
}

// JoinField returns the Problem.Field for key, where field is the path of the enclosing mapping.
func JoinField(field, key string) string { return join(field, key) }
