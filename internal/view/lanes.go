package view

import (
	"context"
	"net/url"
	"slices"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The limits of Lanes.
const (
	maxLaneEntities = 12
	maxLanes        = 24
	maxSpans        = 200
)

// laner is the visitor that notes how the states of some entities change.
type laner struct {
	from     sim.Time
	entities map[sim.EntityID]*laned
}

type laned struct {
	EntityLanes
	// since is the time of the first values.
	since sim.Time
	// state is as the entity's last event left it.
	state []sim.Field
	spans []recent[Span]
}

func (l *laner) begin(e *visit) bool {
	x := l.entities[e.Entity]
	if x == nil || e.at.time < l.from {
		return false
	}
	if x.ID == 0 {
		x.ID = e.Entity
		x.Kind = e.replay.prog.Kinds[e.Kind].Name
		x.state = stateBefore(e)
		x.since = max(l.from, e.replay.from)
		if e.Entity>>60 == 1 { // it may not have been spawned
			x.since = e.at.time
		}
	}
	return true
}

func (l *laner) end(e *visit) bool {
	if e.failure != "" {
		return true
	}
	x, state := l.entities[e.Entity], e.State()
	if e.Message.Event() != sim.StartEvent {
		for _, c := range changes(x.state, state) {
			x.note(c, e.at)
		}
	}
	x.state, x.Label = state, e.Label()
	if e.Removed() {
		x.Until = moment(e.at.time)
	}
	return false
}

func (x *laned) note(c Change, at position) {
	c.Before.Value, c.After.Value = clip(c.Before.Value), clip(c.After.Value)
	c.Before.Items, c.After.Items = nil, nil
	i := slices.IndexFunc(x.Lanes, func(l Lane) bool { return l.Name == c.After.Name })
	if i < 0 {
		if i = len(x.Lanes); i == maxLanes {
			x.More = true
			return
		}
		x.Lanes, x.spans = append(x.Lanes, Lane{Name: c.After.Name}), append(x.spans, recent[Span]{most: maxSpans})
		x.spans[i].add(Span{Time: moment(x.since), Field: c.Before})
	}
	x.spans[i].add(Span{moment(at.time), at.done, c.After})
}

func (v *Viewer) lanes(ctx context.Context, d *description, q url.Values) (*Lanes, error) {
	ids, err := d.entitiesOf(q.Get("entity"), maxLaneEntities)
	if err != nil {
		return nil, err
	}
	s, err := v.stretchOf(ctx, d, q)
	if err != nil {
		return nil, err
	}
	l := &laner{s.from, map[sim.EntityID]*laned{}}
	for _, id := range ids {
		l.entities[id] = &laned{EntityLanes: EntityLanes{Until: moment(s.to.time), Lanes: []Lane{}}}
	}
	from, err := v.scan(ctx, s.origins, s.to, l)
	answer := &Lanes{moment(max(from, s.from)), moment(s.to.time), []EntityLanes{}}
	for _, id := range ids {
		x := l.entities[id]
		for i, spans := range x.spans {
			x.Lanes[i].Count, x.Lanes[i].Spans = spans.count, spans.list()
		}
		if x.ID != 0 {
			x.Name = node.Name(x.Kind, x.ID, x.Label)
			answer.Entities = append(answer.Entities, x.EntityLanes)
		}
	}
	return answer, err
}
