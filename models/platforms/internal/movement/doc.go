// Package movement holds the parts that move a platform off the roads: the mover, the drifter and
// the orbiter with its passes, and the reckoner and traffic, which follow reported positions. The
// services for terrain and weather are here too.
package movement
