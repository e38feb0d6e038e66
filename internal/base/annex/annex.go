// Package annex attaches the editor's sketch to a scenario.
package annex

// Holder adds no exported name to the struct that embeds it.
type Holder[A any] struct{ held A }

func (h *Holder[A]) annex() *A { return &h.held }

// Of returns what a Holder holds.
func Of[A any](holder interface{ annex() *A }) *A { return holder.annex() }
