package scenario

import (
	"slices"

	"github.com/simnode/simnode/internal/results/formulas"
	"github.com/simnode/simnode/sim"
)

// DescribeFormulas sets a function that describes the section results, given the finished program.
// It is for package platform.
func (d *Document) DescribeFormulas(describe func(*sim.Program) *formulas.Section) {
	d.update(func() { d.describeFormulas = describe })
}

// Formulas sets the scenario up, and returns its section results. It returns nil if the setup fails,
// or if the model has no such section. It is for simnode's own sweeps.
func (v *Variant) Formulas(seed uint64, antithetic bool) *formulas.Section {
	l, p := v.setUp(seed, antithetic)
	if l.err() != nil || l.document == nil || l.document.describeFormulas == nil {
		return nil
	}
	section := l.document.describeFormulas(p)
	section.Info = p.ResultsInfo()
	section.AboutInput = warningLines(l.warnings)
	// A formula can decide whether the whole scenario reads a param such as 007 as a text.
	for _, name := range slices.Sorted(slices.Values(l.document.asTexts)) {
		section.Effects = append(section.Effects, "params."+name+" is a text")
	}
	return section
}
