package scenario

import (
	"github.com/simnode/simnode/internal/rules/analysis"
)

// StartAgain is for simnode itself. It asks for a new setup in place of this one, which must then
// end with an error. The new setup gets the finding from Finding, and cannot ask again.
func (d *Document) StartAgain(finding any) { d.update(func() { d.finding = finding }) }

// Finding is for simnode itself. It returns what was given to StartAgain, or nil.
func (d *Document) Finding() any {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.finding
}

// forgetSetup drops what a setup has reported. The warnings about the content of files stay, since
// a file is parsed only once.
func (d *Document) forgetSetup(request *analysis.Request) {
	d.problems = problemList{}
	d.reported = map[Problem]bool{}
	d.repeats = 0
	d.notes, d.formats = nil, nil
	d.tables = nil
	if request != nil {
		d.analysis = analysis.New(*request)
	}
	for _, w := range d.fileWarnings {
		d.warnOnce(w.Problem, w)
	}
}
