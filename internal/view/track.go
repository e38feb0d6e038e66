package view

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Tracks come from the moves that the run has kept. Beyond those they come from a replay that is
// kept between calls, so that following a run takes each of its events only once.

const (
	// maxTracks limits the entities of a call.
	maxTracks = 8
	// keptTracks limits the tracks that are remembered for all clients.
	keptTracks = 32
	// trackWork is how long a call replays before it answers with what it has.
	trackWork = 300 * time.Millisecond
	// trackSpacing is how many times as long the replay then rests, if the run has no time to spare.
	trackSpacing = 4
	// trackIdle is how long the replay is kept without a call.
	trackIdle = time.Minute
)

// Tracks is the answer to "tracks?entity=ID,ID": where up to 8 entities have been until the time
// shown.
type Tracks struct {
	Tracks []Track `json:"tracks"`
	// Altitude is set if the space has a third axis.
	Altitude bool `json:"altitude"`
	// NoReplay says why the tracks hold only the places at which calls have found their entities.
	NoReplay string `json:"no_replay,omitempty"`
}

// Track is the way of one entity.
type Track struct {
	ID sim.EntityID `json:"id,string"`
	// Points hold seconds, x, y and z. Across the antimeridian or a periodic edge, x and y go on
	// beyond their bounds.
	Points [][4]float64 `json:"points"`
	// Thinned is set if points were dropped to stay within 2,000.
	Thinned bool `json:"thinned"`
	// Reached is set if the replay has only come so far. The next call goes on from there.
	Reached *Moment `json:"reached,omitempty"`
}

// tracked is an entity whose track was asked for.
type tracked struct {
	id sim.EntityID
	// replayed is complete up to reached.
	replayed path
	reached  position
	// begun is set once the entity was sought at the start of the run.
	begun bool
	// removed is set if the entity ended at reached.
	removed bool
	// sighted stands in for replayed while no replay is possible.
	sighted path
}

func (e *tracked) lacks(to position) bool { return !e.begun || (!e.removed && e.reached.before(to)) }

// tracker is the node.Watcher of the replay for tracks.
type tracker struct {
	// gate is a semaphore that guards the other fields.
	gate chan struct{}
	// entities ends with those that were asked for last.
	entities []*tracked
	// active are those of which the replay has skipped nothing.
	active []*tracked
	replay *replay
	// idle frees the replay.
	idle *time.Timer
	// rested is when the replay may work again beside a run that has no time to spare.
	rested time.Time
}

func (v *Viewer) tracks(ctx context.Context, d *description, q url.Values) (*Tracks, error) {
	ids, err := d.entitiesOf(q.Get("entity"), maxTracks)
	if err != nil {
		return nil, err
	}
	space, err := spatial.New(d.prog.Space)
	if err != nil || d.prog.Space.Kind == sim.NoSpace {
		return nil, errorf(Refused, "the model has no space, so its entities have no tracks")
	}
	t := &v.tracker
	if !wait.Send(ctx, t.gate, struct{}{}) {
		return nil, ctx.Err()
	}
	defer t.release()
	to, err := v.positionOf(ctx, d, nil)
	if err != nil {
		return nil, err
	}
	wanted := t.want(ids, space, v.source.Start.At)
	answer := &Tracks{Tracks: []Track{}, Altitude: d.prog.Space.Kind == sim.Earth || d.prog.Space.Dims == 3}
	err = v.replayTracks(ctx, wanted, to)
	if refusal, ok := errors.AsType[*Error](err); ok && refusal.Fault == Refused {
		answer.NoReplay = refusal.Text
		to, err = v.sight(ctx, ids, wanted)
	}
	for _, e := range wanted {
		answer.Tracks = append(answer.Tracks, e.track(to, answer.NoReplay == ""))
	}
	return answer, err
}

func (e *tracked) track(to position, replayed bool) Track {
	track, p := Track{ID: e.id, Points: [][4]float64{}}, e.sighted
	var end position
	if replayed {
		p, end = e.replayed, e.reached
		if e.lacks(to) {
			track.Reached = new(moment(end.time))
		}
	} else if n := len(p.points); n > 0 {
		end = p.points[n-1].at
	}
	if to.before(end) {
		end = to
	}
	p = p.upTo(end)
	for _, w := range p.points {
		track.Points = append(track.Points, [4]float64{w.at.time.Seconds(), w.place[0], w.place[1], w.place[2]})
	}
	track.Thinned = p.thinned
	return track
}

// release ends a call.
func (t *tracker) release() {
	if t.idle != nil {
		t.idle.Stop()
	}
	t.idle = time.AfterFunc(trackIdle, t.freeReplay)
	<-t.gate
}

func (t *tracker) freeReplay() {
	t.gate <- struct{}{}
	t.replay = nil
	<-t.gate
}

// want finds or adds entities, and forgets those that were not asked for the longest.
func (t *tracker) want(ids []sim.EntityID, space *spatial.Space, start sim.Time) (wanted []*tracked) {
	for _, id := range ids {
		e := &tracked{id: id, reached: position{time: start}, replayed: path{space: space}, sighted: path{space: space}}
		if i := slices.IndexFunc(t.entities, func(e *tracked) bool { return e.id == id }); i >= 0 {
			e = t.entities[i]
			t.entities = slices.Delete(t.entities, i, i+1)
		}
		t.entities, wanted = append(t.entities, e), append(wanted, e)
	}
	t.entities = slices.Delete(t.entities, 0, max(0, len(t.entities)-keptTracks))
	return wanted
}

// replayTracks brings tracks nearer to a position.
func (v *Viewer) replayTracks(ctx context.Context, wanted []*tracked, to position) error {
	if v.source.recording != nil {
		return v.readTracks(wanted, to)
	}
	t, from := &v.tracker, position{time: sim.Never}
	for _, e := range wanted {
		if e.lacks(to) && e.reached.before(from) {
			from = e.reached
		}
	}
	s, err := v.State(ctx)
	if err != nil || from.time == sim.Never {
		return err
	}
	if s.Phase == Running && (s.Pace == 0 || s.Behind > 0) && time.Now().Before(t.rested) {
		return nil
	}
	started := time.Now()
	if t.replay == nil || from.before(t.now()) {
		t.replay = nil // its memory may be needed for the next
		r, err := v.library.open(ctx, v.library.origins(ctx, from.time), nil)
		if err != nil {
			return err
		}
		t.replay = r
	}
	defer func() { t.rested = time.Now().Add(trackSpacing * time.Since(started)) }()
	if err := t.activate(); err != nil {
		return err
	}
	if run, ok := v.source.Run.(interface{ Moves() *tracks.Memory }); ok && run.Moves() != nil {
		recall(run.Moves(), wanted, to)
	}
	for slices.ContainsFunc(wanted, func(e *tracked) bool { return e.lacks(to) }) {
		if err := t.advance(&v.library, to); err != nil || ctx.Err() != nil || time.Since(started) > trackWork {
			return err
		}
	}
	return nil
}

// recall continues tracks with the moves that the run has kept, which arrive a little late.
func recall(kept *tracks.Memory, wanted []*tracked, to position) {
	for began := time.Now(); kept.Wants() && kept.Until.Load() < int64(to.time) && time.Since(began) < trackWork; {
		time.Sleep(tick)
	}
	if until := sim.Time(kept.Until.Load()); until < to.time {
		to = position{time: until}
	}
	for _, e := range wanted {
		moves := slices.Clone(kept.Of(e.id))
		// Only a replay knows where a spawned entity is that has never published.
		if e.lacks(to) && (e.id>>60 != 1 || (len(moves) > 0 && moves[0].Action == tracks.Publish)) {
			e.follow(moves, to)
		}
	}
}

// follow continues a track up to a position. It overwrites moves.
func (e *tracked) follow(moves []tracks.Move, to position) {
	moves = slices.DeleteFunc(moves, func(m tracks.Move) bool { return m.Time < e.reached.time || m.Time >= to.time })
	slices.SortStableFunc(moves, func(a, b tracks.Move) int { return cmp.Compare(a.Seq, b.Seq) })
	e.reached = to
	for _, m := range moves {
		if m.Action == tracks.Remove {
			e.reached, e.removed = position{m.Time, 1}, true
		} else if e.replayed.turn(position{m.Time, 1}, m.Motion); m.Time == 0 {
			e.replayed.points = e.replayed.points[len(e.replayed.points)-1:] // its first place was provisional
		}
	}
}

func (t *tracker) now() (p position) {
	p.time, p.done = t.replay.Now()
	return p
}

// activate chooses the tracks that the replay can continue, and begins those that are new.
func (t *tracker) activate() error {
	t.active = slices.DeleteFunc(slices.Clone(t.entities), func(e *tracked) bool { return e.removed || e.reached.before(t.now()) })
	for _, e := range t.active {
		if e.begun {
			continue
		}
		a, err := callError(t.replay.Look(node.Question{Entity: e.id}))
		if err != nil {
			return err
		}
		e.begun = true
		if a.Entity != nil {
			e.replayed.turn(t.now(), *cmp.Or(a.Entity.Motion, new(sim.At(a.Entity.Position))))
		}
	}
	return nil
}

// advance runs the replay for one time slice.
func (t *tracker) advance(l *library, to position) error {
	_, err := l.advance(t.replay, to.time.Add(sim.Duration(min(to.done, 1))), t)
	reached := t.now()
	if _, failed := errors.AsType[*node.Failure](err); failed || reached.time >= t.replay.End() {
		// no event is left
		reached = position{time: sim.Never}
		t.replay = nil
		err = nil
	}
	for _, e := range t.active {
		if e.lacks(reached) {
			e.reached = reached
		}
	}
	return err
}

// Before notes where a spawned entity was before its first event.
func (t *tracker) Before(h *node.Handled) { t.After(h) }

func (t *tracker) After(h *node.Handled) bool {
	for _, e := range t.active {
		if e.id == h.Entity && e.lacks(t.now()) {
			if h.Message.Event() == sim.StartEvent { // its place until then was only provisional
				e.replayed.points = nil
			}
			if e.replayed.turn(t.now(), h.Motion()); h.Removed() {
				e.reached, e.removed = t.now(), true
			}
		}
	}
	return false
}

// sight notes where entities are at the position shown, which it returns.
func (v *Viewer) sight(ctx context.Context, ids []sim.EntityID, wanted []*tracked) (position, error) {
	a, err := v.settledLook(ctx, node.Question{Name: ids})
	if err != nil {
		return position{}, err
	}
	at := position{time: a.At}
	for _, e := range wanted {
		i, p := slices.IndexFunc(a.Briefs, func(b node.Brief) bool { return b.ID == e.id }), &e.sighted
		if i >= 0 && (len(p.points) == 0 || p.points[len(p.points)-1].at.before(at)) {
			p.add(at, a.Briefs[i].Position, Point{})
		}
	}
	return at, nil
}
