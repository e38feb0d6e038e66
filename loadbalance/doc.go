// Package loadbalance decides when and how the borders between regions move: load goes in, a new map or nothing comes out.
//
// A [Balancer] watches counters that the engine keeps anyway and adds up the time that uneven load wastes. Once that is
// several times what a change would cost, it asks for samples of each region's entities, weighs them by a [Strategy], and
// has [Shift] move the splits of the k-d tree. With even load it never asks for anything.
//
// The number of regions and their owners stay as they are: regions shrink where work is dense, and a node gets more work
// because its regions grow. A slow node needs more time for the same work, so equal busy times give it less of it.
//
// The package is pure: no clock, no goroutine, no randomness. Its input comes from wall time, which is harmless because no
// map changes a result.
package loadbalance
