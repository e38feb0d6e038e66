package view

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

const (
	// After a look, the next one waits for a multiple of the look's duration. All clients together
	// thus cost a run at full speed a sixtieth of its time. A paced run has time to spare, so it
	// uses a smaller multiple.
	fullSpeedSpacing, pacedSpacing = 60, 2
	maxSpacing                     = 3 * time.Second
)

// spaced runs look after any earlier look has finished and the spacing has elapsed.
func (v *Viewer) spaced(ctx context.Context, look func() error) error {
	if !wait.Send(ctx, v.looking, struct{}{}) {
		return ctx.Err()
	}
	defer func() { <-v.looking }()
	for {
		s, err := v.State(ctx)
		if err != nil {
			return err
		}
		spacing := time.Duration(0)
		switch {
		case s.Phase == Running && s.Pace > 0 && s.Behind == 0, s.Phase == Moving && s.Replay:
			spacing = pacedSpacing
		case s.Phase == Running, s.Phase == Moving:
			spacing = fullSpeedSpacing
		}
		left := min(spacing*v.lookCost, maxSpacing) - time.Since(v.looked)
		if left <= 0 {
			break
		}
		if err := wait.Sleep(ctx, min(left, 5*tick)); err != nil { // the run may pause meanwhile
			return err
		}
	}
	started := time.Now()
	defer func() { v.looked, v.lookCost = time.Now(), time.Since(started) }()
	return look()
}

// look queries the run or replay that is shown. If the run is gone, it starts a replay instead.
func (v *Viewer) look(ctx context.Context, q node.Question) (a *node.Answer, err error) {
	if v.source.recording != nil {
		q.At = sim.Time(v.played.Load())
		return v.source.recording.Look(q)
	}
	for {
		if r := v.shownReplay(); r != nil {
			r.mu.Lock()
			defer r.mu.Unlock()
			return callError(r.Look(q))
		}
		if a, err = v.lookAtRun(ctx, q); !errors.Is(err, ErrGone) {
			return callError(a, err)
		}
		if err := v.awaitReplay(ctx); err != nil {
			return nil, err
		}
	}
}

// callError converts the engine's errors into the errors of a call.
func callError(a *node.Answer, err error) (*node.Answer, error) {
	if errors.Is(err, node.ErrNotRunning) {
		return nil, errorf(Early, "%v; try again in a moment", err)
	}
	if errors.Is(err, node.ErrStyle) {
		return nil, errorf(Refused, "%v", err)
	}
	return a, err
}

func (v *Viewer) lookAtRun(ctx context.Context, q node.Question) (*node.Answer, error) {
	st, err := v.source.Run.Status(ctx)
	if err != nil {
		return nil, err
	}
	q.At = st.Now
	return v.source.Run.Look(ctx, q)
}

// awaitReplay orders a replay to the time at which the run ended, and waits briefly for it to
// start.
func (v *Viewer) awaitReplay(ctx context.Context) (err error) {
	st, err := v.source.Run.Status(ctx)
	if err != nil {
		return err
	}
	v.locked(func() {
		switch {
		case v.shown || v.current != nil:
		case v.problem != "":
			err = errorf(Refused, "%s", v.problem)
		default:
			err = v.enqueue(order{do: func(ctx context.Context) error { return v.goTo(ctx, st.Now) }}, false)
		}
	})
	if err != nil {
		return err
	}
	return wait.Sleep(ctx, tick)
}

// settledLook is like look, but first waits until the view has stopped moving.
func (v *Viewer) settledLook(ctx context.Context, q node.Question) (a *node.Answer, err error) {
	if _, err := v.look(ctx, node.Question{}); err != nil {
		return nil, err
	}
	if err := v.settle(ctx); err != nil {
		return nil, err
	}
	err = v.spaced(ctx, func() (err error) {
		a, err = v.look(ctx, q)
		return err
	})
	return a, err
}

// settle waits until the view is not moving.
func (v *Viewer) settle(ctx context.Context) error {
	for range wait.Poll(ctx, tick) {
		if s, err := v.State(ctx); err != nil || s.Phase != Moving {
			return err
		}
	}
	return ctx.Err()
}

func (v *Viewer) entity(ctx context.Context, d *description, q url.Values) (*Entity, error) {
	id, err := d.entityOrAgentOf(q.Get("id"))
	if q.Get("agents") == "1" {
		id, err = v.meant(ctx, d, q.Get("id"))
	}
	if err != nil {
		return nil, err
	}
	a, err := v.lookFor(ctx, d, id)
	if err != nil {
		return nil, err
	}
	x := a.Entity
	if x == nil && d.isAgent(id) {
		return nil, errorf(NotFound, "%s does not exist at %v: it has been removed, has not been created yet, "+
			"or is passing between blocks in the middle of a step", d.agentName(id), a.At)
	} else if x == nil && v.source.recording != nil {
		return nil, errorf(NotFound, "entity %d is not on the map at %v: it is hidden, has been removed or has not appeared yet%s",
			id, a.At, d.unrecorded())
	} else if x == nil {
		return nil, errorf(NotFound, "entity %d does not exist at %v: it has been removed or has not been spawned yet", id, a.At)
	}
	e := &Entity{
		Brief: d.brief(x.Brief), Time: moment(a.At), Region: &x.Region, Node: x.Node, State: list(x.State), Motion: d.motion(x.Motion, a.At),
		Public: list(x.Public), Pending: []Event{}, PendingCount: x.PendingCount, SeesCount: x.SeesCount, Sees: []Neighbour{},
		Details: x.Details,
	}
	if !d.hasPosition(x.Brief) {
		e.Motion = []sim.Field{{Name: "position", Value: "none"}}
	}
	for i := range x.Pending {
		e.Pending = append(e.Pending, d.event(&x.Pending[i]))
	}
	var seen []sim.EntityID
	for _, n := range x.Sees {
		seen = append(seen, n.ID)
	}
	links := linked(slices.Concat(x.State, x.Public))
	for _, pending := range e.Pending {
		links = append(links, slices.DeleteFunc(pending.mentioned(nil), func(other sim.EntityID) bool { return other == id })...)
	}
	names := v.names(ctx, seen)
	e.Linked = v.briefs(ctx, d, links)
	for _, n := range x.Sees {
		n.Label = names[n.ID].Label
		e.Sees = append(e.Sees, Neighbour{d.brief(n.Brief), n.Distance})
	}
	if v.shownReplay() != nil || v.source.recording != nil {
		e.Region = nil
		if run, err := v.lookAtRun(ctx, node.Question{Entity: id}); err == nil && run.Entity != nil {
			e.Region, e.Node = &run.Entity.Region, run.Entity.Node
		}
	}
	return e, nil
}

// unrecorded ends a list of the reasons why a recording lacks an entity.
func (d *description) unrecorded() string {
	var kinds []string
	for _, k := range d.prog.Kinds {
		if k.Style.Hidden {
			kinds = append(kinds, k.Name)
		}
	}
	if kinds == nil {
		return ""
	}
	return fmt.Sprintf(", or it is of one of the kinds that the recording lacks (%s): "+
		"to see those, use view --replay", strings.Join(kinds, ", "))
}

// hasPosition reports whether an entity is drawn at a position that the model has given it.
func (d *description) hasPosition(b node.Brief) bool {
	p := d.prog
	if p.Kinds[b.Kind].Tiles {
		return p.Tiles[b.ID-p.FirstTile].Side > 0
	}
	if p.Space.Kind != sim.NoSpace {
		return true
	}
	if p.Placed == nil || !p.Placed.HasPositions() {
		return false
	}
	at, placed := p.Placed.NodeOf(b.ID)
	return placed && p.Placed.Position(at) == b.Position
}

// names returns the briefs of those of the given entities that can be found.
func (v *Viewer) names(ctx context.Context, ids []sim.EntityID) map[sim.EntityID]node.Brief {
	briefs := map[sim.EntityID]node.Brief{}
	if len(ids) == 0 {
		return briefs
	}
	if a, err := v.look(ctx, node.Question{Name: ids}); err == nil {
		for _, b := range a.Briefs {
			briefs[b.ID] = b
		}
	}
	return briefs
}

// motion describes a motion at time t.
func (d *description) motion(m *sim.Motion, t sim.Time) []sim.Field {
	space, err := spatial.New(d.prog.Space)
	if m == nil || err != nil {
		return []sim.Field{}
	}
	number := func(name, unit string, x float64) sim.Field {
		return sim.Field{Name: name, Value: strconv.FormatFloat(x, 'g', 6, 64), Unit: unit, Number: &x}
	}
	v := space.Velocity(*m, t)
	fields := []sim.Field{number("vx", "m/s", v.X), number("vy", "m/s", v.Y), number("vz", "m/s", v.Z)}[:max(d.prog.Space.Dims, 2)]
	if d.prog.Space.Kind == sim.Earth {
		fields = []sim.Field{number("course", "deg", v.X), number("speed", "m/s", v.Y), number("climb", "m/s", v.Z)}
	}
	return append(fields, sim.Field{Name: "since", Value: m.Start.String()}, sim.Field{Name: "until", Value: m.Stop.String()})
}

func (v *Viewer) load(ctx context.Context) (*Load, error) {
	l := &Load{Regions: []Region{}}
	a, err := callError(v.lookAtRun(ctx, node.Question{Regions: true}))
	l.Wall = time.Since(v.made).Seconds()
	if err != nil {
		return l, unlessGone(err)
	}
	least := sim.Never
	for _, r := range a.Regions {
		least = min(least, r.Next)
	}
	for _, r := range a.Regions {
		region := Region{Region: r.Region, Node: r.Node, Events: r.Events, Busy: r.Busy.Seconds(), Entities: r.Entities, Ghosts: r.Ghosts, Queued: r.Queued}
		if r.Box != nil {
			region.Box = new(boxOf(*r.Box))
		}
		if r.Next != sim.Never {
			region.Lead = new(r.Next.Sub(least).Seconds())
		}
		l.Regions = append(l.Regions, region)
	}
	return l, nil
}
