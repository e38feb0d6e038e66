package sim

import (
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/exactsum"
)

// NearSum is a query that adds up an entity's neighbours, with their attributes of type A. It is
// faster than a loop over Context.Near, since it needs no sorted list.
type NearSum[A any] struct{ public Public[A] }

// Summed is the sum of some neighbours. It does not depend on their order: each of the n terms of a
// sum is first rounded, by less than n * 2^-50 times the largest term, so that the terms add up
// exactly. A sum is NaN if one of its terms is not finite, or is close to overflowing.
type Summed[A any] struct {
	Count int
	// Offset is the sum of Context.Offset from the entity to each neighbour.
	Offset Vec
	// Distance is the sum of the distances to the neighbours, in metres.
	Distance float64
	// Public holds the sum of each attribute, as Public.Of reads it.
	Public A
}

// DefineNearSum declares a sum over neighbours. A is None, or a type for DefinePublic that consists
// of float64 alone.
func DefineNearSum[A any](b *Builder) NearSum[A] {
	if t := reflect.TypeFor[A](); !onlyFloats(t) {
		b.faultf("published attributes %v cannot be summed: make each of them a float64, or loop over Context.Near", t)
	}
	return NearSum[A]{DefinePublic[A](b)}
}

func onlyFloats(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return onlyFloats(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if !onlyFloats(t.Field(i).Type) {
				return false
			}
		}
		return true
	}
	return t.Kind() == reflect.Float64
}

// Near returns the sum of the neighbours that Context.Near(radius, kinds) would return, and the sum
// of the neighbours that are closer than innerRadius, which may be 0.
func (n NearSum[A]) Near(c *Context, radius, innerRadius float64, kinds KindSet) (all, inner Summed[A]) {
	terms := c.gather(radius, kinds, n.public.id)
	all.set(terms)
	inner.set(keepCloser(terms, innerRadius))
	return all, inner
}

func (s *Summed[A]) set(terms []exactsum.Term) {
	var sums exactsum.Row
	exactsum.Columns(&sums, sliceAs[exactsum.Row](terms))
	t := (*exactsum.Term)(unsafe.Pointer(&sums))
	s.Count = len(terms)
	s.Offset = t.Offset
	s.Distance = t.Distance
	s.Public = *(*A)(unsafe.Pointer(&t.Public))
}

func keepCloser(terms []exactsum.Term, radius float64) []exactsum.Term {
	n := 0
	for i := range terms {
		if terms[i].Distance < radius {
			terms[n] = terms[i]
			n++
		}
	}
	return terms[:n]
}

func (c *Context) gather(radius float64, kinds KindSet, publicType uint16) []exactsum.Term {
	if publicType == 0 {
		panic(breach("a NearSum was used that has not been declared: get it from DefineNearSum in setup"))
	}
	c.mustBeWhole("NearSum.Near")
	return c.shared.engine.Gather(radius, kinds, publicType)
}
