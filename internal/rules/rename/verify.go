package rename

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
)

// verify compares the analyses of the old and the new text, whose lines have the same numbers.
func (r *renaming) verify(before, after *analysis.Analysis) error {
	// The new name may be one that the scenario used without declaring it. The scenario then gains
	// references, and shows the problems that the unknown name had hidden.
	mends := after.Errors() < before.Errors()
	lost, gained := difference(r.renamedAll(before.References), after.References)
	problem, hasProblem := newProblem(before.Problems, after.Problems)
	switch {
	case len(lost) > 0 && !isScriptName(r.To):
		return fmt.Errorf("%s cannot use the name %q; %s", lost[0].At.Where(), r.To, script.NameHelp)
	case hasProblem && !mends:
		return fmt.Errorf("that name would cause a problem: %s", describe(problem))
	case len(lost) > 0:
		return fmt.Errorf("in %s, %s would not refer to %v; choose another name",
			lost[0].At.Where(), lost[0].Symbol.Name, lost[0].Symbol)
	case len(gained) > 0 && !mends:
		return fmt.Errorf("in %s, %s already has another meaning; choose another name",
			gained[0].At.Where(), r.To)
	}
	return nil
}

// renamedAll returns the references that the new text should have. Their columns are not updated.
func (r *renaming) renamedAll(references []analysis.Reference) []analysis.Reference {
	renamed := slices.Clone(references)
	for i, ref := range references {
		if r.symbols[ref.Symbol] {
			renamed[i].Symbol.Name = r.To
		}
		if r.symbols[ref.Symbol.Parent()] {
			renamed[i].Symbol.Owner = r.To
		}
		if r.symbols[ref.Symbol.Holder()] {
			renamed[i].Symbol.Part = r.To
		}
	}
	return renamed
}

// difference returns the references that only want has, and those that only got has. Since columns
// move, it matches the references of a line by their order.
func difference(want, got []analysis.Reference) (lost, gained []analysis.Reference) {
	got = inOrder(got)
	for _, ref := range inOrder(want) {
		i := slices.IndexFunc(got, func(other analysis.Reference) bool {
			return lineOf(other.At) == lineOf(ref.At) && other.Symbol == ref.Symbol
		})
		if i < 0 {
			lost = append(lost, ref)
			continue
		}
		gained = append(gained, got[:i]...)
		got = got[i+1:]
	}
	return lost, append(gained, got...)
}

func inOrder(references []analysis.Reference) []analysis.Reference {
	return slices.SortedFunc(slices.Values(references), func(a, b analysis.Reference) int {
		return cmp.Or(
			a.At.Compare(b.At),
			cmp.Compare(a.Symbol.Kind, b.Symbol.Kind),
			cmp.Compare(a.Symbol.Owner, b.Symbol.Owner),
			cmp.Compare(a.Symbol.Part, b.Symbol.Part),
			cmp.Compare(a.Symbol.Name, b.Symbol.Name),
		)
	})
}

// line is a line of a file.
type line struct {
	file   string
	number int
}

func lineOf(at analysis.Position) line { return line{at.File, at.Line} }

// newProblem finds a line that has more errors or more warnings than before, and returns such a
// problem from that line. It does not compare messages, since they may contain the changed name.
func newProblem(before, after []analysis.Problem) (analysis.Problem, bool) {
	type key struct {
		line    line
		warning bool
	}
	known := map[key]int{}
	for _, p := range before {
		known[key{lineOf(p.Position), p.Warning}]++
	}
	for _, p := range after {
		k := key{lineOf(p.Position), p.Warning}
		if known[k] == 0 {
			return p, true
		}
		known[k]--
	}
	return analysis.Problem{}, false
}

func describe(p analysis.Problem) string {
	if p.Line == 0 {
		return p.Text
	}
	return fmt.Sprintf("%s (%s)", p.Text, p.Where())
}
