package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// maxLabels is the number of keys that a sim.KeyedSeries can have.
const maxLabels = 1000

// othersKey and othersLabel stand for all platforms that have no label of their own.
const (
	othersKey   = 0
	othersLabel = "(others)"
)

// labelling says which platforms have a label of their own in the series of one part. That is
// decided before the run, since a handler cannot know how many labels a series has.
type labelling struct {
	// last is the greatest ID up to which all platforms have a label.
	last sim.EntityID
	// chosen holds the further platforms that the section results asks for.
	chosen []sim.EntityID
}

func (l *labelling) key(id sim.EntityID) uint64 {
	if id <= l.last || slices.Contains(l.chosen, id) {
		return uint64(id)
	}
	return othersKey
}

// leavesOut reports whether some platforms may lack a label. l may be nil.
func (l *labelling) leavesOut() bool { return l != nil && l.last != math.MaxUint64 }
