// Package spatial computes in the space of a run: distances, positions of moving things, boxes,
// circles, polygons and neighbour search (DESIGN.md).
//
// It promises:
//
//   - Space and Shape are immutable and safe for concurrent use; every method is a pure function of
//     its arguments. No method panics on any float, NaN and infinities included.
//   - Positions have one canonical form (Wrap). Every other method accepts any position and works
//     on its canonical form.
//   - Distance is symmetric bit for bit. BoxDistance and Gap never exceed the distance that
//     Distance returns for any points of the boxes.
//   - NextEnter and NextLeave agree with Position and Contains evaluated at that tick, and
//     NextWithin and NextBeyond with Position and Distance.
//   - Scene and Index return exactly what a scan of all entities with Position and Distance would,
//     bit for bit and in a defined order. Earlier calls never affect a result.
//
// Units are metres, seconds and, on the earth, degrees of longitude and latitude. The earth is a
// sphere of the mean radius of the IUGG; altitude counts in boxes, not in distances or shapes.
//
// # Terms
//
//   - leg: a period in which no motion starts or stops
//   - probe: to test one tick for a crossing
//   - copy: one period of an unrolled torus
package spatial
