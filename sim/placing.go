package sim

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/declared"
)

// This file holds the declarations that let a model run faster in parallel. None changes a result.

// EventType is an Event with any payload.
type EventType interface{ number() uint16 }

func (e Event[P]) number() uint16 { return e.id }

// SetWatching declares that the kind's handlers of these events only watch. The model then promises
// three things:
//
//   - Entities send nothing to one another.
//   - A handler that watches does not publish, hide, spawn or remove, and schedules only events that
//     watch. It may query, record, and change the entity's state.
//   - No other handler makes a query, except before the first publication can be visible.
//
// A breach fails the run. In return, regions run the other events ahead of their time, and seldom
// wait for each other. The model needs a space, and has no steps, layers or claims.
func (k Kind[S]) SetWatching(event EventType, more ...EventType) {
	k.b.mustBeInSetup("SetWatching")
	info := k.b.prog.Kinds[k.id]
	for _, e := range append([]EventType{event}, more...) {
		if e == nil || int(e.number()) >= len(k.b.prog.Events) {
			k.b.faultf("SetWatching of kind %s needs events that DefineEvent has returned", info.Name)
			return
		}
		info.watching = append(info.watching, e.number())
	}
}

// ExpectWatching is like SetWatching for all handlers of the kind but OnStart, except that it is a
// hint. If it is wrong, the results are the same, but a run in several regions has to roll back
// once. It is ignored without a Limits.Speed, where SetWatching is not allowed, and beside that.
func (k Kind[S]) ExpectWatching() {
	k.b.mustBeInSetup("ExpectWatching")
	k.b.prog.Kinds[k.id].likelyWatches = true
}

func (k *KindInfo) watches() bool { return len(k.watching) > 0 }

// hasSharedState reports whether entities can affect each other by more than sends and publications.
func (p *Program) hasSharedState() bool { return p.Steps.Every > 0 || len(p.Tiles) > 0 || p.HasClaims }

// checkWatching reports the declarations that SetWatching excludes.
func (b *Builder) checkWatching() {
	p := b.prog
	i := slices.IndexFunc(p.Kinds, (*KindInfo).watches)
	switch {
	case i < 0:
	case p.Space.Kind == NoSpace:
		b.errorf("kind %s has events that only watch, which needs a space: call SetSpace, or omit SetWatching",
			p.Kinds[i].Name)
	case p.hasSharedState():
		b.errorf("kind %s has events that only watch, but the model has steps, a grid, a field, a group, "+
			"a total or a claim, through which any event may affect others: omit SetWatching", p.Kinds[i].Name)
	}
}

// watching returns the fields Watching and WatchingIsHint of declared.Program.
func (p *Program) watching() (byKind [][]bool, isHint bool) {
	if isHint = !slices.ContainsFunc(p.Kinds, (*KindInfo).watches); isHint {
		isExpected := slices.ContainsFunc(p.Kinds, func(k *KindInfo) bool { return k.likelyWatches })
		if !isExpected || p.Space.Kind == NoSpace || p.Limits.Speed == 0 || p.hasSharedState() {
			return nil, false
		}
	}
	for _, k := range p.Kinds {
		watches := slices.Repeat([]bool{isHint && k.likelyWatches}, len(p.Events))
		for _, event := range k.watching {
			watches[event] = true
		}
		byKind = append(byKind, watches)
	}
	return byKind, isHint
}

// ExpectNearbySends tells the engine that entities send only to those that they can see, or to
// entities of the scenario within a distance, in metres. The nodes of a cluster then wait only for
// their neighbours. Unlike Limits.LocalSends, it is a hint. If it is wrong, the results are the same,
// but a job has to roll back once.
func (b *Builder) ExpectNearbySends(metres float64) {
	b.mustBeInSetup("ExpectNearbySends")
	if !(metres >= 0 && metres <= math.MaxFloat64) {
		b.errorf("the distance of %g m for nearby sends must be 0 or more, and finite", metres)
	}
	b.prog.nearbySends = &metres
}

// ExpectHub adds an exception to ExpectNearbySends: the scenario's entities at one position, such as
// one that counts what all others have done, exchange events with the scenario's entities anywhere.
// Their node then waits for all others, and those wait for it. A model has at most one hub.
func (b *Builder) ExpectHub(at Vec) {
	b.mustBeInSetup("ExpectHub")
	if !finite(at.X) || !finite(at.Y) || !finite(at.Z) {
		b.errorf("the position %v of the hub is not finite", at)
	}
	hub := [3]float64{at.X, at.Y, at.Z}
	if b.prog.hub != nil && *b.prog.hub != hub {
		b.errorf("there are hubs at %v and %v: give their entities one position", *b.prog.hub, hub)
	}
	b.prog.hub = &hub
}

// ExpectAgents tells the engine that the handlers of OnStart will create count agents, as entities
// or within states, each of which then takes about so many bytes. The plan command, the spot check
// and replays can then tell whether the model fits into memory before they create it. It is a
// hint, and its calls add up. Package swarm calls it for its agents.
func (b *Builder) ExpectAgents(count, bytesEach int) {
	b.mustBeInSetup("ExpectAgents")
	if count < 0 || bytesEach < 0 {
		b.errorf("ExpectAgents got %d agents of %d bytes: both must be 0 or more", count, bytesEach)
		return
	}
	b.prog.expected.Agents += float64(count)
	b.prog.expected.Bytes += fp.Unfused(float64(count) * float64(bytesEach))
}

// SetSeats gives a second position to each of count entities, from first on, that stay where they
// are. seat is called with their indexes from 0. A job on five or more nodes divides these entities
// by their seats, so those that send to each other should sit together. Their own positions can
// then spread each crowd over all workers of a smaller run. It is a hint, replaces no position that
// a handler sees, and has no effect in a model with a Limits.Speed.
func (b *Builder) SetSeats(first EntityID, count int, seat func(index int) Vec) {
	b.mustBeInSetup("SetSeats")
	end := uint64(len(b.prog.EntityKind)) + 1
	if first == 0 || uint64(first) > end || count < 0 || uint64(count) > end-uint64(first) || seat == nil {
		b.errorf("SetSeats needs a function, and entities that have been added: it got %d from entity %d on, of %d",
			count, first, len(b.prog.EntityKind))
		return
	}
	at := func(index int) [3]float64 {
		v := seat(index)
		return [3]float64{v.X, v.Y, v.Z}
	}
	b.prog.seats = append(b.prog.seats, declared.Seats{First: uint64(first), Count: uint64(count), At: at})
}

// checkSeats reports the first entity with two seats, or with one that is not finite. These would fail
// only a job on many nodes.
func (b *Builder) checkSeats() {
	byFirst := func(x, y declared.Seats) int { return cmp.Compare(x.First, y.First) }
	end := uint64(0)
	for _, s := range slices.SortedFunc(slices.Values(b.prog.seats), byFirst) {
		if s.Count > 0 && s.First < end {
			b.errorf("entity %d has two seats: call SetSeats only once for it", s.First)
			return
		}
		end = max(end, s.First+s.Count)
		for i := range s.Count {
			if at := s.At(int(i)); !finite(at[0]) || !finite(at[1]) || !finite(at[2]) {
				b.errorf("entity %d: seat %v is not finite", s.First+i, Vec{X: at[0], Y: at[1], Z: at[2]})
				return
			}
		}
	}
}
