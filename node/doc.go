// Package node is part of the engine, and is not meant for use outside simnode.
// Its API is kept compatible, but a name whose type comes from internal/ is no promise.
//
// It is the simulation engine. It partitions a program into regions, each with its own
// event queue, runs them on workers under grants, and migrates entities between them at cuts.
//
// [Run] runs a whole program in one process, [Part] runs one member's regions of a cluster job, and
// [Stepper] runs a single region event by event. The digest, the results and the order of
// observations depend only on the program, never on the number of regions, workers or processors.
// DESIGN.md explains why.
package node
