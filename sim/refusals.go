package sim

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/usage"
)

// refusal returns the error for the findings of a run that make its results wrong. It returns nil
// if there are none, or if an earlier release has stored the run.
func (p *Program) refusal(f *Final) error {
	if f == nil || p.Rules.IsSpared() {
		return nil
	}
	// The tasks of a team may have warned in any order.
	texts := warning.Refusals(slices.Concat(f.Findings, slices.Sorted(slices.Values(f.Warnings()))))
	if len(texts) == 0 {
		return nil
	}
	return usage.Errorf("%s", strings.Join(texts, "\n"))
}
