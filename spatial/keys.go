package spatial

import (
	"math"

	"github.com/simnode/simnode/internal/base/condition"
	"github.com/simnode/simnode/sim"
)

// A condition reads one or two cache lines of each candidate. For those that a scene applies often,
// it keeps what they compare in one array, which stays in the cache.

const (
	mostKeyColumns = 2
	// leastKeyed is the number of candidates from which a query uses a column.
	leastKeyed = 4
	// testsPerKey is how often conditions must have tested each entity before a column is made.
	testsPerKey = 8
)

// keyColumn holds the key of each entity for conditions that differ only in their bounds.
type keyColumn struct {
	kinds sim.KindSet
	like  condition.Condition
	// keys is by handle. Entities of other kinds have condition.NoKey.
	keys []int64
}

type keyColumns struct {
	all []keyColumn
	// tests counts the candidates that a further column would have served.
	tests int
}

func (sc *Scene) setKey(column *keyColumn, h Handle) {
	for len(column.keys) <= int(h) {
		column.keys = append(column.keys, condition.NoKey)
	}
	switch r := sc.at(h); {
	case !r.is(column.kinds):
		column.keys[h] = condition.NoKey
	case column.like.Subject() == condition.Motion:
		column.keys[h] = int64(r.stop)
	case r.has&hasPublic == 0:
		column.keys[h] = column.like.Key(&condition.Public{}, 0)
	default:
		column.keys[h] = column.like.Key((*condition.Public)(sc.publics.at(h)), r.kind>>tagShift)
	}
}

// keysFor returns the keys for a condition, or nil.
func (sc *Scene) keysFor(kinds sim.KindSet, c condition.Condition) []int64 {
	columns := &sc.keyColumns
	for i := range columns.all {
		if column := &columns.all[i]; column.kinds == kinds && column.like.IsLike(c) {
			return column.keys
		}
	}
	columns.tests += len(sc.candidates.handles)
	if len(columns.all) == mostKeyColumns || columns.tests < testsPerKey*sc.count {
		return nil
	}
	column := keyColumn{kinds: kinds, like: c}
	for h := Handle(1); h <= sc.last; h++ {
		sc.setKey(&column, h)
	}
	columns.all, columns.tests = append(columns.all, column), 0
	return column.keys
}

// keepByKey drops the candidates that are of other kinds or fail a condition. It does nothing, and
// returns false, if the condition has no column.
func (sc *Scene) keepByKey(q *Query, w condition.Condition) bool {
	low, high, ok := w.KeyBounds()
	if w.Subject() == condition.Motion {
		low, high = int64(q.Now)+1, math.MaxInt64
		ok = q.Now < sim.Never
	}
	if !ok {
		return false
	}
	keys := sc.keysFor(q.Kinds, w)
	if keys == nil {
		return false
	}
	c := &sc.candidates
	handles, squares := c.handles, c.squares[:len(c.handles)]
	kept := 0
	for i, h := range handles {
		handles[kept], squares[kept] = h, squares[i]
		step := 0 // compiles to no branch, which would often be mispredicted
		if uint64(keys[h]-low) <= uint64(high-low) {
			step = 1
		}
		kept += step
	}
	c.handles, c.squares = handles[:kept], squares[:kept]
	return true
}
