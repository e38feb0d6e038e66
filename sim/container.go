package sim

import (
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/agents"
)

// This file serves entities that hold many agents as rows of their state, as in package swarm.

// Agents describes the agents that an entity with the state S holds. An agent is a struct A with
// the fields Position, a Vec, and State. No function may change a state.
type Agents[S, A any] struct {
	// Kinds names the kinds of agents, of which there are 1 to 64.
	Kinds []string
	// Initial holds the number of agents of each kind at the start.
	Initial []int
	// Rows returns the agents of an entity. Between steps, each agent is in exactly one entity.
	Rows func(s *S) []A
	// Identify returns an ID from 1 to 1<<58 - 1 that no other of these agents ever has, and an index
	// in Kinds.
	Identify func(a *A) (id uint64, kind int)
	// Attributes are numbers that are computed from an agent.
	Attributes map[string]func(a A) float64
}

// HoldAgents makes everything outside the model, such as the live view, tracks and Python, show the
// agents that the entities of a kind hold instead of those entities. Call it after Builder.SetSpace.
func HoldAgents[S, A any](k Kind[S], held Agents[S, A]) {
	k.b.mustBeInSetup("HoldAgents")
	info := k.b.prog.Kinds[k.id]
	rows, ok := rowsOf(reflect.TypeFor[A]())
	switch n := len(held.Kinds); {
	case !ok:
		k.b.faultf("the agents of kind %s must be structs with the fields Position, a sim.Vec, and State", info.Name)
	case n == 0 || n > agents.MaxKinds || len(held.Initial) != n:
		k.b.faultf("the agents of kind %s need 1 to %d Kinds, and an Initial for each", info.Name, agents.MaxKinds)
	case held.Rows == nil || held.Identify == nil:
		k.b.faultf("the agents of kind %s need the functions Rows and Identify", info.Name)
	}
	rows.Of = func(state unsafe.Pointer) (unsafe.Pointer, int) {
		list := held.Rows((*S)(state))
		return unsafe.Pointer(unsafe.SliceData(list)), len(list)
	}
	rows.Identify = func(first unsafe.Pointer, ids []uint64, kinds []uint8) {
		list := unsafe.Slice((*A)(first), len(ids))
		for i := range list {
			id, kind := held.Identify(&list[i])
			ids[i], kinds[i] = id, uint8(kind)
		}
	}
	for name, read := range held.Attributes {
		if read != nil {
			rows.Attributes[name] = func(agent unsafe.Pointer) float64 { return read(*(*A)(agent)) }
		}
	}
	table := agents.Table{Name: info.Name, Kinds: held.Kinds, Initial: held.Initial}
	table.Dims = max(2, k.b.Space().Dims)
	info.agents = agents.NewTable(table, rows)
}

// rowsOf returns what the type of an agent says about its rows, or false if it lacks a field.
func rowsOf(agent reflect.Type) (rows agents.Rows, ok bool) {
	if agent.Kind() != reflect.Struct {
		return rows, false
	}
	position, _ := agent.FieldByName("Position")
	state, _ := agent.FieldByName("State")
	rows = stateRows(state)
	rows.Size = agent.Size()
	rows.Position = position.Offset
	return rows, position.Type == reflect.TypeFor[Vec]() && len(position.Index) == 1 && len(state.Index) == 1
}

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

// mustBeWhole refuses a call that would bypass a restrictedEngine.
func (c *Context) mustBeWhole(call string) {
	if e, ok := c.eng.(*restrictedEngine); ok {
		panic(e.refusal(call))
	}
}
