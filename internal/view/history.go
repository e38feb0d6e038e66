package view

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"sync"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file answers calls about the past: series and rows come from the recorder, traces and
// pictures from replays.

// glance queries the run's recording or, if that is unavailable, the recording of the replay that
// has advanced furthest.
func (v *Viewer) glance(ctx context.Context, q record.Query) (*record.Glance, error) {
	if v.source.Records != nil {
		st, err := v.source.Run.Status(ctx)
		if err != nil {
			return nil, err
		}
		q.Now = st.Now
		if g, err := v.source.Records(ctx, q); !errors.Is(err, ErrGone) {
			return g, err
		}
	}
	var r *replay
	var recorder *record.Recorder
	v.locked(func() {
		r = v.replay
		recorder = v.furthest
		q.Now = v.furthestAt
	})
	if r != nil {
		if now, _ := r.now(); recorder == nil || now > q.Now {
			recorder, q.Now = r.Recorder, now
		}
	}
	if recorder == nil {
		return &record.Glance{}, nil
	}
	return recorder.Glance(q), nil
}

// series answers "series". A count over a part of an interval looks like a fall, so the answer says
// whether the last interval may be such a one.
func (v *Viewer) series(ctx context.Context, d *description) (*Series, error) {
	// The time is read first, since a run may end in between.
	at, st, err := v.where(ctx)
	if err != nil {
		return nil, err
	}
	g, err := v.glance(ctx, record.Query{})
	if err != nil {
		return nil, err
	}
	s := &Series{Times: []float64{}, Values: map[string][]*float64{}}
	for _, t := range g.Starts {
		s.Times = append(s.Times, t.Seconds())
	}
	for i, info := range d.prog.Series {
		s.Values[info.Name] = []*float64{}
		if i < len(g.Bins) {
			s.Values[info.Name] = list(g.Bins[i])
		}
	}
	// The series of a stored run come from a replay, which may still be intervals from the end.
	n := len(s.Times)
	reached := max(at.time, st.Now)
	end := d.prog.Horizon(reached)
	behind := n > 1 && s.Times[n-1]+1.5*s.Times[1] < end.Seconds()
	s.Unfinished = behind || reached < end
	return s, nil
}

func (v *Viewer) marks(ctx context.Context, d *description, q url.Values) (*Marks, error) {
	from, err := d.timeOf(cmp.Or(q.Get("from"), "start"))
	if err != nil {
		return nil, err
	}
	to, err := d.timeOf(cmp.Or(q.Get("to"), "end"))
	if err != nil {
		return nil, err
	}
	g, err := v.glance(ctx, record.Query{Rows: true, From: from, To: to})
	if err != nil {
		return nil, err
	}
	m := &Marks{Checkpoints: []CheckpointMark{}, Tables: []TableMarks{}}
	for i, t := range g.Tables[:min(len(g.Tables), len(d.prog.Series))] {
		if info := d.prog.Series[i]; info.Kind == sim.TableSeries {
			table := TableMarks{Name: info.Name, Count: t.Count, Rows: []Row{}}
			for _, row := range t.Rows {
				for i, f := range row.Row {
					id, _ := strconv.ParseUint(f.Value, 10, 64)
					if f.Entity {
						row.Row[i].Label = d.prog.EntityLabel(sim.EntityID(id))
					}
				}
				table.Rows = append(table.Rows, Row{moment(row.Time), row.Entity, list(row.Row)})
			}
			m.Tables = append(m.Tables, table)
		}
	}
	if v.source.Checkpoints == nil {
		return m, nil
	}
	stored, err := v.source.Checkpoints(ctx)
	for _, c := range stored {
		m.Checkpoints = append(m.Checkpoints, CheckpointMark{c.Number, moment(c.At)})
	}
	return m, unlessGone(err)
}

// runSeparateReplay runs a separate replay up to the time shown, or to a failure, and passes it to
// use. The replay starts from one of the origins that choose returns.
func (v *Viewer) runSeparateReplay(ctx context.Context, choose func([]Checkpoint) []Checkpoint, prepare func(*replay), use func(*replay, *node.Failure) error) error {
	if err := v.settle(ctx); err != nil {
		return err
	}
	if !wait.Send(ctx, v.aside, struct{}{}) {
		return ctx.Err()
	}
	defer func() { <-v.aside }()
	at, st, err := v.where(ctx)
	if err != nil {
		return err
	}
	r, err := v.library.open(ctx, choose(v.library.origins(ctx, at.time)), prepare)
	if err != nil {
		return err
	}
	if st.Failure != "" && v.shownReplay() == nil { // the run is shown as its failure left it
		at.time++
	}
	err = v.library.reach(ctx, r, at)
	failure, failed := errors.AsType[*node.Failure](err)
	if err != nil && !failed {
		return err
	}
	return use(r, failure)
}

func (v *Viewer) trace(ctx context.Context, d *description, q url.Values) (*Trace, error) {
	id, err := d.entityOf(q.Get("id"))
	if err != nil {
		return nil, err
	}
	limit, err := limitOf(q, 20, 10_000)
	if err != nil {
		return nil, err
	}
	from, err := d.timeOf(cmp.Or(q.Get("from"), "start"))
	if err != nil {
		return nil, err
	}
	t := &Trace{Entity: id, Name: v.identify(ctx, d, id).Name, Events: []Traced{}}
	tracer := &tracer{entity: id, from: from, kept: recent[tracedAccount]{most: limit}}
	tracer.earlier = q.Get("earlier") == "1"
	choose := func(origins []Checkpoint) []Checkpoint {
		if q.Get("from") == "" {
			return origins[defaultOrigin(origins):]
		}
		return slices.DeleteFunc(origins, func(c Checkpoint) bool { return c.At > from })
	}
	prepare := func(r *replay) {
		r.watcher, tracer.replay = tracer, r
		r.prog.Audit(id, new(sync.Mutex))
	}
	return t, v.runSeparateReplay(ctx, choose, prepare, func(r *replay, failure *node.Failure) (err error) {
		defer recoverStyle(&err)
		now, _ := r.Now()
		if from > now {
			return errorf(Invalid, "a trace looks back from %v, and %v is later: go to a later time first", now, from)
		}
		fatal := failure != nil && failure.Entity == id && r.Fatal() != nil && r.Fatal().Series == sim.TraceSeries
		if fatal {
			tracer.add(*r.Fatal())
		}
		t.From = moment(max(from, r.from))
		t.To = moment(now)
		t.Count = tracer.kept.count
		t.Earlier = tracer.histories.list(false)
		for _, o := range tracer.kept.list() {
			m, h := sim.Message{Key: o.Key, Seq: o.Seq}, r.prog.Handling(o.Row)
			if details := r.prog.DetailsAfter(o.Row, id, o.Time); details != nil {
				h.State = sim.DetailFields(details)
			}
			for i := range h.State {
				h.State[i].Items = nil // they would multiply the size of a long trace
			}
			e := node.Event{Time: o.Time, Event: m.Event(), Kind: o.Kind, Entity: id, Source: m.Source(), Payload: h.Payload, Stamp: o.stamp}
			did, _ := r.prog.Effects(o.Row, maxItems)
			t.Events = append(t.Events, Traced{Event: d.event(&e), Effects: h.Effects, Log: h.Log, State: h.State, Done: o.done, Did: list(did)})
		}
		var ids []sim.EntityID
		for _, e := range t.Events {
			ids = append(ids, e.mentioned(e.Did)...)
		}
		if q.Get("linked") == "1" {
			t.Linked = v.briefs(ctx, d, ids)
		}
		if q.Get("curves") == "1" {
			t.Curves = tracer.curves(now)
		}
		if fatal {
			t.Events[len(t.Events)-1].Failure = failure.Reason
		}
		return tracer.err
	})
}

// tracer keeps the last trace observations of an audited entity, in the order in which the entity
// handled its events.
type tracer struct {
	entity sim.EntityID
	from   sim.Time
	kept   recent[tracedAccount]
	replay *replay
	// stamp is that of the event being handled.
	stamp node.Stamp
	// removed is set once the entity is gone.
	removed bool
	// earlier is set if histories gets the states that kept has no more room for.
	earlier   bool
	histories fieldHistories
	err       error
}

type tracedAccount struct {
	sim.Observation
	done  uint64
	stamp node.Stamp
}

func (t *tracer) Before(e *node.Handled) { t.stamp = node.StampOf(e.Message) }

func (t *tracer) After(e *node.Handled) bool {
	if e.Entity == t.entity && e.Message.Time >= t.from {
		t.add(e.Observations[len(e.Observations)-1])
		t.removed = e.Removed()
	}
	return false
}

func (t *tracer) add(account sim.Observation) {
	if t.earlier && t.kept.count >= t.kept.most && t.err == nil {
		next := account.Time
		if t.kept.most > 1 {
			next = t.kept.back(t.kept.most - 2).Time
		}
		t.plot(t.kept.back(t.kept.most-1).Observation, next-1)
	}
	account.Row = slices.Clone(account.Row)
	_, done := t.replay.Now()
	t.kept.add(tracedAccount{account, done, t.stamp})
}

// defaultOrigin returns the index of the origin at which a trace starts by default: two stored
// checkpoints back, or as many images as cover about two seconds of work. The last origin is the
// start of the run.
func defaultOrigin(origins []Checkpoint) int {
	const stored, enough = 5, 10
	work := 0
	for i, c := range origins {
		work++
		if c.Number != 0 {
			work += stored - 1
		}
		if work >= enough {
			return i
		}
	}
	return len(origins) - 1
}

func (v *Viewer) pictures(ctx context.Context, d *description) (*Pictures, error) {
	p := &Pictures{Pictures: []Picture{}}
	if !d.about.Pictures {
		return p, nil
	}
	choose := func(origins []Checkpoint) []Checkpoint {
		if slices.ContainsFunc(d.prog.Series, func(s *sim.SeriesInfo) bool { return s.Kind == sim.TableSeries }) {
			return origins[len(origins)-1:] // only a replay from the start has all rows
		}
		return origins
	}
	return p, v.runSeparateReplay(ctx, choose, nil, func(r *replay, _ *node.Failure) (err error) {
		defer func() {
			if cause := recover(); cause != nil {
				err = errorf(Refused, "the model's pictures panicked at %v: %v", p.Time.Text, cause)
			}
		}()
		out := r.Outcome()
		p.Time = moment(out.End)
		if out.End == 0 {
			return nil
		}
		if err := r.Recorder.Finish(out.End); err != nil {
			return err
		}
		pictures, err := r.prog.Pictures(out.Final(r.Recorder))
		if err != nil {
			return errorf(Refused, "the model cannot draw its frames at %v: %v", out.End, err)
		}
		for _, picture := range pictures {
			p.Pictures = append(p.Pictures, Picture{picture.Title, picture.Caption, string(picture.SVG)})
		}
		return nil
	})
}
