// Package partition is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It provides the map that divides space into regions. It is a k-d tree of splits,
// built by weighted recursive coordinate bisection (M. Berger, S. Bokhari, "A partitioning strategy
// for nonuniform problems on multiprocessors", 1987).
//
// It guarantees:
//
//   - Every position lies in exactly one region of each sheet.
//   - A map depends on the set of points, not on their order.
//   - A Map is immutable and safe for concurrent use; moving a split makes a new Map.
//   - Gap never exceeds the true distance between two regions, and Near never misses a region.
//
// The package is pure: it has no clocks, goroutines or randomness.
package partition
