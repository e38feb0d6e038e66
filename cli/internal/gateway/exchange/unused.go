package exchange

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// maxTypes bounds the types that are counted apart, since other simulators choose them.
const maxTypes = 300

// ByType counts the messages that have arrived and were not used, by the name of their type.
type ByType map[string]int64

// Add counts a message.
func (c ByType) Add(name string) {
	if c[name] == 0 && len(c) >= maxTypes {
		name = "of further types"
	}
	c[name]++
}

// Snapshot returns a copy for the counts of a gateway, or nil if nothing was counted.
func (c ByType) Snapshot() *ByType {
	if len(c) == 0 {
		return nil
	}
	return new(maps.Clone(c))
}

// Clause returns the end of a line of counts, with the most frequent type first.
func (c *ByType) Clause() string {
	if c == nil {
		return ""
	}
	counts := *c
	list := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), strings.Compare(a, b))
	})
	for i, name := range list {
		list[i] = fmt.Sprint(counts[name], " ", name)
	}
	return "; not used: " + strings.Join(list, ", ")
}
