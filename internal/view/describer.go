package view

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

const (
	// maxListed limits the events of an answer.
	maxListed = 1000
	// maxListedBytes limits their JSON.
	maxListedBytes = 4 << 20
	// maxItems limits each list of an Occurrence.
	maxItems = 50
)

// describer is the visitor that describes some events in full. That costs too much to do for each
// candidate, so an earlier scan chooses them.
type describer struct {
	*description
	wanted []position
	// current is the event being handled.
	current Occurrence
	// state is its entity's state before it.
	state []sim.Field
	kept  []described
	bytes int
}

type described struct {
	Occurrence
	link  link
	bytes int
}

// occurrences describes the events at ascending positions.
func (v *Viewer) occurrences(ctx context.Context, d *description, wanted []position) (Occurrences, error) {
	all := Occurrences{Events: []Occurrence{}, Linked: []Brief{}}
	if len(wanted) == 0 {
		return all, nil
	}
	by := &describer{description: d, wanted: wanted}
	if _, err := v.scan(ctx, v.library.origins(ctx, wanted[0].time), wanted[len(wanted)-1], by); err != nil {
		return all, err
	}
	if len(by.wanted) > 0 {
		return all, errorf(Refused, "two replays differ at %v: the model is not deterministic; use the check command to find out why",
			by.wanted[0].time)
	}
	var ids []sim.EntityID
	for i, o := range by.kept {
		if cause := slices.IndexFunc(by.kept[:i], func(c described) bool { return c.link.made(o.link.stamp) }); cause >= 0 {
			o.Cause = &cause
		}
		all.Events, ids = append(all.Events, o.Occurrence), append(ids, o.mentioned(o.Did)...)
		for _, c := range o.Changes {
			ids = append(ids, linked([]sim.Field{c.Before, c.After})...)
		}
	}
	all.Linked = v.briefs(ctx, d, ids)
	return all, nil
}

// mentioned lists the entities that an event and its effects refer to.
func (e *Event) mentioned(did []sim.Effect) []sim.EntityID {
	ids := append(linked(e.Payload), e.Source)
	for _, effect := range did {
		ids = append(append(ids, effect.To), linked(effect.Fields)...)
	}
	return ids
}

// briefs names the first of some entities, as far as they exist at the time shown.
func (v *Viewer) briefs(ctx context.Context, d *description, ids []sim.EntityID) (found []Brief) {
	slices.Sort(ids)
	ids = slices.DeleteFunc(slices.Compact(ids), func(id sim.EntityID) bool { return !d.mayExist(id) })
	names := v.names(ctx, ids[:min(len(ids), maxListed/2)])
	for _, id := range ids {
		if b, ok := names[id]; ok {
			found = append(found, d.brief(b))
		}
	}
	return list(found)
}

func (d *describer) begin(e *visit) bool {
	if len(d.wanted) == 0 || e.at != d.wanted[0] {
		return false
	}
	e.listen()
	d.wanted, d.state = d.wanted[1:], stateBefore(e)
	event := e.Event()
	d.current = Occurrence{Event: d.event(&event), Label: event.Label, Done: e.at.done, Changes: []Change{}}
	d.current.Source = e.Message.Sender()
	return true
}

// stateBefore returns nil before a start, since a model's details may rely on its start handler.
func stateBefore(e *visit) []sim.Field {
	if e.Message.Event() == sim.StartEvent {
		return nil
	}
	return e.State()
}

func (d *describer) end(e *visit) bool {
	o, heard := d.current, e.replay.listener
	o.Did, o.Omitted = e.replay.prog.Effects(heard.Account(), maxItems)
	o.Did, o.Log = list(o.Did), firstItems(heard.Log(), &o.Omitted)
	if o.Failure = e.failure; o.Failure == "" {
		o.Label, o.Changes = e.Label(), firstItems(narrowed(changes(d.state, e.State())), &o.Omitted)
	}
	o.Name = node.Name(o.Kind, o.Entity, o.Label)
	data, _ := json.Marshal(o) // Serve reports an error
	d.kept = append(d.kept, described{o, linkOf(e), len(data)})
	for d.bytes += len(data); d.bytes > maxListedBytes && len(d.kept) > 1; {
		d.bytes -= d.kept[0].bytes
		d.kept = slices.Delete(d.kept, 0, 1)
	}
	return false
}

func firstItems[T any](all []T, omitted *int) []T {
	n := min(len(all), maxItems)
	*omitted += len(all) - n
	return append([]T{}, all[:n]...)
}
