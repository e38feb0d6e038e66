// Package life is an event-driven Game of Life: a model with many small entities, of which few are
// active.
//
// It computes the generations of the rule exactly, on a plane with a dead border or on a torus. The
// cost depends on the changes: a cell whose neighbourhood is quiet has no events.
//
// A cell is an entity, and one generation takes one second. A cell that changes sends a message to
// its eight neighbours. They receive it a generation later, update their counts and, after all
// messages of that instant, decide their next state.
package life
