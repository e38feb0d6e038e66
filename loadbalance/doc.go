// Package loadbalance is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It decides when and how the borders between regions move. It takes load
// measurements and returns a new map, or nothing.
//
// A [Balancer] watches counters that the engine keeps anyway, and adds up the time that uneven load
// wastes. Once that is several times the cost of a change, it asks for samples of each region's
// entities, weighs them by a [Strategy], and calls [Shift] to move the splits of the k-d tree. With
// even load it never asks for samples.
//
// The number of regions and their owners do not change. Regions shrink where work is dense, and a
// node gets more work because its regions grow. A slow node needs more time for the same work, so
// equalizing busy time gives it less work.
//
// The package is pure: it has no clocks, goroutines or randomness. Its input derives from wall
// time, which is harmless because the map does not affect results.
package loadbalance
