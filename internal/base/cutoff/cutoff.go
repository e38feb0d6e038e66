// Package cutoff takes what a model declares with sim.OnCutOff to the environments that call it,
// so that package sim needs no exported name for the engine.
package cutoff

import "unsafe"

// Handler returns a row of an agent's table for an entity's state. context is a *sim.Context.
type Handler func(context any, state unsafe.Pointer, asked bool) (row []byte)

// Handlers holds an agent's handlers by kind. sim.AgentInfo embeds it.
type Handlers struct{ byKind map[uint16]Handler }

func (h *Handlers) handlers() *Handlers { return h }

// Of returns the handlers of a *sim.AgentInfo. Only setup may change the map.
func Of(agent interface{ handlers() *Handlers }) map[uint16]Handler { return agent.handlers().byKind }

// New returns empty handlers.
func New() Handlers { return Handlers{map[uint16]Handler{}} }
