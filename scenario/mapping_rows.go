package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// This file has the keys of a mapping that say which rows of a table are data.

const (
	hiddenKey  = "hidden"
	readHidden = "read"
	skipHidden = "skip"

	totalsKey = "totals"
	noTotals  = "none"
)

// choice returns the word under a key of the mapping, or "".
func (m tableMapping) choice(key string) string {
	if n := m.written.Present(key); n != nil {
		return n.Text
	}
	return ""
}

// addHelp says how to give the table's mapping a further key.
func (m tableMapping) addHelp(key, value string) string {
	if m.written != nil || m.key == "" {
		return fmt.Sprintf("add `%s: %s` to its mapping", key, value)
	}
	return fmt.Sprintf("write `%s: {%s: {%s: %s}}`", mappingsKey, yamltree.Quote(m.key), key, value)
}

// checkRowChoices checks these keys in the mapping n of one table.
func (b *binder) checkRowChoices(path string, n *node) {
	check := func(key string, allowed ...string) {
		if given := n.Present(key); given != nil && !slices.Contains(allowed, given.Text) {
			b.add(given.At, join(path, key),
				faultf("allowed: "+strings.Join(allowed, ", "), "unknown choice %s", given.Flow()))
		}
	}
	check(hiddenKey, readHidden, skipHidden)
	check(totalsKey, noTotals)
	check(speedsKey, uncheckedSpeeds)
}
