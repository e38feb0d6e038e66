package view

import (
	"cmp"
	"context"
	"math"
	"net/url"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

func (v *Viewer) closest(ctx context.Context, d *description, q url.Values) (*Closest, error) {
	limit, err := limitOf(q, 10, 100)
	if err != nil {
		return nil, err
	}
	if d.drawing().Space.Kind == sim.NoSpace {
		return nil, errorf(Refused, "model %s has no space, so no entity is closer than another", d.prog.Model.Name)
	}
	space, err := spatial.New(d.drawing().Space)
	if err != nil {
		return nil, err
	}
	question := &node.FrameQuestion{Kinds: sim.AnyKind, Limit: maxDots}
	if q.Get("kind") == "" {
		question.Published = d.prog.Space.Kind != sim.NoSpace
	} else if question.Kinds, err = d.kinds(q.Get("kind")); err != nil {
		return nil, err
	}
	for i, k := range d.prog.Kinds {
		if k.Dots() != nil && question.Kinds>>i&1 != 0 && !question.Published {
			return nil, errorf(Refused, "the dots of %s are not entities: choose another kind", k.Name)
		}
	}
	a, err := v.settledLook(ctx, node.Question{Frame: question})
	if err != nil {
		return nil, err
	}
	if a.Frame.Density != nil {
		return nil, errorf(Refused, "the search for closest pairs is limited to %d entities: choose a kind that has fewer", maxDots)
	}
	pairs := closestPairs(space, a.Frame.Dots, limit)
	if q.Get("in") == "space" {
		pairs = closestInSpace(space, a.Frame.Dots, pairs)
	}
	var ids []sim.EntityID
	for _, p := range pairs {
		ids = append(ids, p.a.ID, p.b.ID)
	}
	names := v.names(ctx, ids)
	brief := func(dot *node.Dot) Brief {
		return d.brief(node.Brief{ID: dot.ID, Kind: uint16(dot.Kind), Label: names[dot.ID].Label, Position: placeOf(dot)})
	}
	c := &Closest{Time: moment(a.At), Pairs: []Pair{}}
	for _, p := range pairs {
		c.Pairs = append(c.Pairs, Pair{brief(p.a), brief(p.b), p.distance, math.Abs(p.a.Z - p.b.Z), p.inSpace(space)})
	}
	return c, nil
}

func placeOf(d *node.Dot) sim.Vec { return sim.Vec{X: d.X, Y: d.Y, Z: d.Z} }

type pair struct {
	a, b     *node.Dot
	distance float64
}

// inSpace returns the pair's distance including the difference in altitude, which distances on the
// earth omit.
func (p pair) inSpace(space *spatial.Space) float64 {
	if space.Spec().Kind != sim.Earth {
		return p.distance
	}
	return fp.Hypot(p.distance, p.a.Z-p.b.Z)
}

func indexOf(space *spatial.Space, dots node.Dots) *spatial.Index {
	index := spatial.NewIndex(space)
	for i := range dots {
		index.Put(dots[i].ID, uint32(i), sim.At(placeOf(&dots[i])), 0)
	}
	return index
}

// closestInSpace replaces pairs with the same number of pairs that are closest in space. A pair
// whose ground distance exceeds the last pair's distance in space cannot be among them.
func closestInSpace(space *spatial.Space, dots node.Dots, pairs []pair) []pair {
	order := func(p, q pair) int {
		return cmp.Or(cmp.Compare(p.inSpace(space), q.inSpace(space)), cmp.Compare(p.a.ID, q.a.ID), cmp.Compare(p.b.ID, q.b.ID))
	}
	slices.SortFunc(pairs, order)
	index, n := indexOf(space, dots), len(pairs)
	var hits []spatial.Hit
	for i := 0; i < len(dots) && n > 0 && pairs[n-1].inSpace(space) > 0; i++ {
		a := &dots[i]
		hits = index.Near(0, placeOf(a), pairs[n-1].inSpace(space), hits[:0])
		for _, h := range hits {
			p := pair{a, &dots[h.Slot], space.Distance(placeOf(a), placeOf(&dots[h.Slot]))}
			if at, known := slices.BinarySearchFunc(pairs, p, order); a.ID < h.ID && !known && at < n {
				pairs = slices.Insert(pairs[:n-1], at, p)
			}
		}
	}
	return pairs
}

// closestPairs returns the n closest pairs. They involve at most 2n dots, which are the dots with
// the nearest neighbours.
func closestPairs(space *spatial.Space, dots node.Dots, n int) (pairs []pair) {
	index := indexOf(space, dots)
	var hits []spatial.Hit
	addNearest := func(d *node.Dot, k int) {
		hits = index.Nearest(0, placeOf(d), k+1, hits[:0])
		hits = slices.DeleteFunc(hits, func(h spatial.Hit) bool { return h.ID == d.ID })
		for _, h := range hits[:min(k, len(hits))] {
			pairs = append(pairs, pair{d, &dots[h.Slot], h.Dist})
		}
	}
	order := func(p, q pair) int {
		return cmp.Or(cmp.Compare(p.distance, q.distance), cmp.Compare(p.a.ID, q.a.ID), cmp.Compare(p.b.ID, q.b.ID))
	}
	for i := range dots {
		addNearest(&dots[i], 1)
	}
	slices.SortFunc(pairs, order)
	nearest := pairs[:min(len(pairs), 2*n)]
	pairs = nil
	for _, p := range nearest {
		addNearest(p.a, n)
	}
	for i, p := range pairs {
		if p.a.ID > p.b.ID {
			p.a, p.b = p.b, p.a
		}
		p.distance = space.Distance(placeOf(p.a), placeOf(p.b)) // make it symmetric
		pairs[i] = p
	}
	slices.SortFunc(pairs, order)
	pairs = slices.Compact(pairs)
	return pairs[:min(len(pairs), n)]
}
