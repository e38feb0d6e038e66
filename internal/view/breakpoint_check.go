package view

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file refuses the breakpoints that could never match, or would stop late.

// kindRun is a range of the scenario's entities that have one kind. It ends where the next begins.
type kindRun struct {
	first sim.EntityID
	kind  uint16
}

func kindRuns(kinds []uint16) (runs []kindRun) {
	for i, kind := range kinds {
		if i == 0 || kind != kinds[i-1] {
			runs = append(runs, kindRun{sim.EntityID(i + 1), kind})
		}
	}
	return runs
}

// identity is what is known of an entity, which need not exist at the time shown.
type identity struct {
	// Brief has at least the ID and the Name.
	Brief
	// kinds holds its kind, or all kinds if that is unknown.
	kinds sim.KindSet
}

// identify finds the name and the kind of an entity. Both are unknown for 0, and for a spawned entity
// that does not exist at the time shown.
func (v *Viewer) identify(ctx context.Context, d *description, id sim.EntityID) identity {
	unknown := identity{Brief{ID: id, Name: fmt.Sprintf("entity %d", id)}, sim.AnyKind}
	if !d.mayExist(id) {
		return unknown
	}
	if b, exists := v.names(ctx, []sim.EntityID{id})[id]; exists {
		return identity{d.brief(b), 1 << b.Kind}
	}
	if id > sim.EntityID(d.entities) {
		return unknown
	}
	next, _ := slices.BinarySearchFunc(d.kindRuns, id+1, func(r kindRun, id sim.EntityID) int {
		return cmp.Compare(r.first, id)
	})
	kind := d.kindRuns[next-1].kind
	return identity{d.brief(node.Brief{ID: id, Kind: kind}), 1 << kind}
}

// kindNames lists the kinds of a set, as in "boat or dinghy".
func (d *description) kindNames(kinds sim.KindSet) string {
	var names []string
	for i, k := range d.prog.Kinds {
		if kinds&(1<<i) != 0 {
			names = append(names, k.Name)
		}
	}
	return strings.Join(names, " or ")
}

// handlers returns the kinds that handle an event.
func (d *description) handlers(event int) (kinds sim.KindSet) {
	for i, k := range d.prog.Kinds {
		if (event == sim.StartEvent && k.Start != nil) || (event < len(k.Handlers) && k.Handlers[event] != nil) {
			kinds |= 1 << i
		}
	}
	return kinds
}

func neverHit(why, instead string) error {
	return errorf(Invalid, "%s, so this breakpoint would never be hit: %s", why, instead)
}

// narrowKinds limits a breakpoint to the kinds that its entity and its event allow. It returns
// what limits them, for messages.
func (d *description) narrowKinds(b *breakpoint, entity identity) (subject string, _ error) {
	subject = "kind " + d.kindNames(b.kinds)
	if entity.kinds != sim.AnyKind {
		if b.kinds&entity.kinds == 0 {
			why := fmt.Sprintf("%s is of kind %s, not %s", entity.Name, entity.Kind, d.kindNames(b.kinds))
			return "", neverHit(why, "leave out the kind, or choose another entity")
		}
		b.kinds = entity.kinds
		subject = entity.WithID()
	}
	if b.event < 0 {
		return subject, nil
	}
	handlers := d.handlers(b.event)
	switch {
	case handlers == 0:
		return "", neverHit("no kind has a handler for event "+b.Event, "choose another event")
	case b.kinds&handlers == 0:
		return "", neverHit(subject+" has no handler for event "+b.Event,
			"choose another event, or the kind "+d.kindNames(handlers))
	case b.kinds == sim.AnyKind:
		subject = fmt.Sprintf("event %s goes only to kind %s, which", b.Event, d.kindNames(handlers))
	}
	b.kinds &= handlers
	return subject, nil
}

// setCondition parses the condition of a breakpoint. subject is the result of narrowKinds.
func (d *description) setCondition(b *breakpoint, subject string) (err error) {
	if b.when, err = d.condition(b.When, b.kinds, true); err != nil {
		return cmp.Or(d.refuseOtherKinds(b, subject), err)
	}
	c := b.when
	if !c.holds(math.Inf(1)) && !c.holds(math.Inf(-1)) && !c.holds(c.Number) {
		return neverHit(fmt.Sprintf("no value meets %q", clip(b.When)), "compare with a finite number")
	}
	if b.event >= 0 || b.Log != "" { // only an event can match
		return nil
	}
	for kind, read := range c.attribute {
		if read == nil {
			continue
		}
		switch search, drifts := c.Crossing(d.prog, uint16(kind)); {
		case search != nil:
			if b.searches == nil {
				b.searches = make([]node.Crossing, len(c.attribute))
			}
			b.searches[kind] = search
		case drifts:
			return errorf(Invalid, "the exact time at which %q becomes true for kind %s cannot be found: "+
				"test it periodically in a rule, with \"every\" and \"if\", let the rule print a line, and break on that log line",
				clip(b.When), d.prog.Kinds[kind].Name)
		}
	}
	return nil
}

// refuseOtherKinds returns nil unless only kinds that a breakpoint excludes have the attribute of
// its condition.
func (d *description) refuseOtherKinds(b *breakpoint, subject string) error {
	c, err := d.condition(b.When, sim.AnyKind, true)
	if err != nil {
		return nil
	}
	var owners sim.KindSet
	for kind, read := range c.attribute {
		if read != nil {
			owners |= 1 << kind
		}
	}
	if owners == 0 || owners&b.kinds != 0 {
		return nil
	}
	name := conditionSyntax.FindStringSubmatch(b.When)[1]
	return neverHit(subject+" has no attribute "+clip(name),
		"set the condition on kind "+d.kindNames(owners)+", or choose another attribute")
}
