package scenario

import (
	"slices"

	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// Alternatives holds the single values that the params of a scenario have in any of its runs.
type Alternatives struct {
	// Written holds those of the file: in params and in sweep.vary.
	Written []string
	// Chosen holds those that the overrides, or the points of the sweep, put in their place.
	Chosen []string
}

// Alternatives returns the values of the params, also of those runs that are not this one.
func (d *Document) Alternatives() Alternatives { return d.alternatives }

// writtenValues returns Alternatives.Written. No override may have been applied yet.
func (l *loader) writtenValues() []string {
	values := Node{node: l.root.Present("params")}.Words()
	if vary := l.root.Present("sweep").Present("vary"); vary != nil {
		for _, e := range vary.Entries {
			if within(e.Key, "params") && e.Value.Kind == yamltree.List {
				values = append(values, Node{node: e.Value}.Words()...)
			}
		}
	}
	return values
}

// noteChosenValues completes the alternatives, once the sweep has been read.
func (l *loader) noteChosenValues() {
	chosen := Node{node: l.root.Present("params")}.Words()
	for _, f := range l.factors {
		if !l.sweeping || f.field.kind != textField {
			continue
		}
		for _, v := range f.list {
			chosen = append(chosen, v.node.Text)
		}
	}
	slices.Sort(chosen)
	l.own.alternatives.Chosen = slices.Compact(chosen)
}
