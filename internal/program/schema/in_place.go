package schema

import (
	"bytes"
	"fmt"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
)

// A run lacks the mark of a conversion if it is older than the edit, but also if the call was added
// or renamed after the edit. Names tell these runs apart only if the function reads a field that the
// model has lost. Otherwise the stored values must be shown to differ from those of this program.

// inPlace is a function of sim.Convert that reads only fields which the program still has.
type inPlace struct {
	function declared.Conversion
	at       place
	// reads has the paths of those fields, in the form of conversion.sources.
	reads map[string]string
	// keepsType is set if the function has no new or retyped field to fill.
	keepsType bool
}

// hasLeavesOf reports whether a type has each leaf of a type in another table, and returns the paths
// of those leaves.
func (types typeTable) hasLeavesOf(id typeID, others typeTable, other typeID) (map[string]string, bool) {
	own := types.leavesOf(place{}, id)
	paths := map[string]string{}
	for _, l := range others.leavesOf(place{}, other) {
		if !slices.ContainsFunc(own, func(o leaf) bool { return o.at.path == l.at.path }) {
			return nil, false
		}
		paths[l.at.path] = l.at.path
	}
	return paths, true
}

// ConvertsInPlace reports whether the stored run must pass Tally.CheckConversions.
func (m *Mapping) ConvertsInPlace() bool { return len(m.inPlace) > 0 }

// CheckConversions returns a *Refusal if a conversion may change values that already have their new
// meaning. stored is nil if the two programs' runs could not be compared.
func (t *Tally) CheckConversions(stored Hashes) error {
	differs := func(s *sum) bool {
		hash, known := stored.find(s.key())
		return stored != nil && known && hash != s.hash()
	}
	var reasons []string
	for _, c := range t.mapping.inPlace {
		onlyFills := !c.keepsType && !t.rewritten[c.at.owner]
		if onlyFills || slices.ContainsFunc(t.read[c], differs) {
			continue
		}
		reasons = append(reasons, fmt.Sprintf("%s would change stored values of %s that may have their "+
			"new meaning already, since the spot check does not show them to differ from this program's: "+
			"if they have, remove that call for this run, or give it the name that the run knew; if not, "+
			"put the new values into a field with a new name, and read the stored one in the old type",
			c.function.Mark, c.at.owner))
	}
	if len(reasons) > 0 {
		return newRefusal(reasons...)
	}
	return nil
}

// readLeaves returns the leaves that the functions of a conversion read in place. Their sums are not
// among the tally's, since they are meant to differ.
func (t *Tally) readLeaves(c conversion, was, now place) (tallies []leafTally) {
	for _, f := range c.inPlace {
		read := conversion{from: c.from, to: c.to, sources: f.reads}
		for source, l := range t.mapping.leafPairs(read, was, now) {
			if l, ok := l.limitedTo(source); ok {
				s := &sum{name: source.at.String()}
				t.read[f] = append(t.read[f], s)
				tallies = append(tallies, leafTally{l, s})
			}
		}
	}
	return tallies
}

// rewriteNoter returns a function that converts a copy of a state of this program, and notes if that
// changes a field which the stored run has too. It returns nil if there is nothing to find.
func (t *Tally) rewriteNoter(c conversion, kind int) func(state unsafe.Pointer) {
	if len(c.inPlace) == 0 {
		return nil
	}
	m, at := t.mapping, c.inPlace[0].at
	own := &Mapping{stored: m.now, now: m.now, edits: m.edits}
	again := own.conversionOf(at, c.to, c.to)
	if len(own.reasons) > 0 {
		return nil
	}
	var kept []openPart
	for _, l := range m.leafPairs(conversion{from: c.from, to: c.to}, place{}, place{}) {
		kept = append(kept, openPart{at: l.at})
	}
	return func(state unsafe.Pointer) {
		before := m.now.program.AppendState(nil, uint16(kind), state)
		after, err := own.convertEncoded(again, before)
		if err != nil {
			return // The function need not accept the values of this program.
		}
		for i := range kept {
			was, _, _ := m.now.Types.locate(c.to, before, &kept[i])
			now, _, _ := m.now.Types.locate(c.to, after, &kept[i])
			if !slices.EqualFunc(was, now, bytes.Equal) {
				t.rewritten[at.owner] = true
			}
		}
	}
}
