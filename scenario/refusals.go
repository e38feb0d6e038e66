package scenario

import (
	"errors"
	"slices"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// refuse makes a problem of each finding with the code warning.Refused, unless an earlier release
// has stored the run. p may be nil.
func (l *loader) refuse(findings []placedWarning, p *sim.Program) {
	if l.isSpared() {
		return
	}
	if p != nil {
		for _, text := range warning.Refusals(p.Warnings) {
			l.addRefusal(newProblem(l.place("model"), "model", faultf("", "%s", text)))
		}
	}
	for _, finding := range findings {
		if finding.Code == warning.Refused {
			l.addRefusal(finding.Problem)
		}
	}
}

func (l *loader) isSpared() bool { return l.options.isSpared() }

func (o Options) isSpared() bool { return o.Rules.IsSpared() }

// Predates reports whether the run has a rule version before v, and so lacks what its checkpoints
// would have under v. It is for simnode itself.
func (d *Document) Predates(v ruleset.Version) bool { return d.rules < v }

func (r *problemList) addRefusal(p Problem) {
	p.sparesStored = true
	if slices.Contains(r.list, p) {
		return
	}
	r.count++
	if r.count <= maxProblems {
		r.list = append(slices.Clip(r.list), p) // The points of a sweep share the list.
	}
}

// RefusesOnlyNewWork reports whether err refuses a scenario that would open if an earlier release
// had stored it. It is for simnode itself.
func RefusesOnlyNewWork(err error) bool {
	problems, ok := errors.AsType[Problems](err)
	return ok && slices.ContainsFunc(problems, func(p Problem) bool { return p.sparesStored })
}
