package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
)

// options returns the texts that params have in the other runs of the scenario, so that a script
// may well compare with them. Those that an override has replaced count only if what replaces them
// is known, since it may be a misspelling of one of them.
func (c *compiler) options() []string {
	values := c.doc.Alternatives()
	isUnknown := func(text string) bool {
		return !slices.Contains(values.Written, text) && !c.names.comparedTexts[text] &&
			!isComputedParam(text) && c.names.globals[text] == nil &&
			spelling.Nearest(text, values.Written) != ""
	}
	if slices.ContainsFunc(values.Chosen, isUnknown) {
		return values.Chosen
	}
	return slices.Concat(values.Chosen, values.Written)
}
