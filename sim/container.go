package sim

import "unsafe"

// This file serves entities that hold many agents as rows of their state, as in package swarm.

// DrawDots makes the live view draw each entity of a kind as any number of dots. dots passes each
// to draw, with its values of the attributes by which the view colours and sizes the kind. Those
// names may be empty, and a missing value is NaN. dots must not change the state.
func DrawDots[S any](k Kind[S], dots func(s *S, colour, size string, draw func(Dot))) {
	k.b.mustBeInSetup("DrawDots")
	k.b.prog.Kinds[k.id].dots = func(state unsafe.Pointer, colour, size string, draw func(Dot)) {
		dots((*S)(state), colour, size, draw)
	}
}

// Dot is one of the dots of DrawDots.
type Dot struct {
	At           Vec
	Colour, Size float64
}

// Dots returns the function that DrawDots was given for the kind, or nil.
func (k *KindInfo) Dots() func(state unsafe.Pointer, colour, size string, draw func(Dot)) {
	return k.dots
}

// Restricted returns a context for code that acts for a part of the entity. It can draw, observe
// and send, but a call that concerns the entity as a whole fails the run, with the advice.
func (c *Context) Restricted(advice string) *Context {
	own := *c
	own.eng = &restrictedEngine{c.eng, advice}
	return &own
}

type restrictedEngine struct {
	Engine
	advice string
}

func (e *restrictedEngine) refusal(call string) *Breach {
	return &Breach{Reason: call + " cannot be used here: " + e.advice}
}

func (e *restrictedEngine) Schedule(Duration, uint16, Priority, Body) Ref {
	panic(e.refusal("Event.Schedule"))
}

func (e *restrictedEngine) Spawn(uint16, Vec) (EntityID, unsafe.Pointer) {
	panic(e.refusal("sim.Spawn"))
}

func (e *restrictedEngine) Again(Duration) Ref           { panic(e.refusal("Context.Again")) }
func (e *restrictedEngine) Publish(Motion, Body)         { panic(e.refusal("Publish")) }
func (e *restrictedEngine) Hide()                        { panic(e.refusal("Context.Hide")) }
func (e *restrictedEngine) Position() Vec                { panic(e.refusal("Context.Position")) }
func (e *restrictedEngine) Near(float64, KindSet) []Seen { panic(e.refusal("Context.Near")) }
func (e *restrictedEngine) Nearest(int, KindSet) []Seen  { panic(e.refusal("Context.Nearest")) }
func (e *restrictedEngine) Within(Box, KindSet) []Seen   { panic(e.refusal("Context.Within")) }
func (e *restrictedEngine) Remove()                      { panic(e.refusal("Context.Remove")) }

func (e *restrictedEngine) Logging() bool {
	l, ok := e.Engine.(Logger)
	return ok && l.Logging()
}

func (e *restrictedEngine) Log(line string) { e.Engine.(Logger).Log(line) }

// mustBeWhole refuses a call that would bypass a restrictedEngine.
func (c *Context) mustBeWhole(call string) {
	if e, ok := c.eng.(*restrictedEngine); ok {
		panic(e.refusal(call))
	}
}
