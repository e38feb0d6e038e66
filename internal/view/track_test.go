package view

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

func (b *bench) track(id sim.EntityID) Track {
	b.t.Helper()
	for {
		if track := ask[Tracks](b, "tracks", fmt.Sprint("entity=", id)).Tracks[0]; track.Reached == nil {
			return track
		}
	}
}

func seconds(n int) sim.Time { return sim.Time(n) * sim.Time(sim.Second) }

// flight is a model whose only aircraft is spawned at 100 s, climbs across the antimeridian, and is
// removed at 5,100 s.
func flight() setup {
	earth := sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}}
	return custom(earth, 2*sim.Hour, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: 100 * sim.Second, Range: 10, Speed: 300})
		port, craft := sim.DefineKind[int](b, "port", ""), sim.DefineKind[int](b, "craft", "")
		launch, land := sim.DefineEvent[sim.None](b, "launch", sim.Planned), sim.DefineEvent[sim.None](b, "land", sim.Planned)
		sim.Handle(port, launch, func(c *sim.Context, _ *int, _ sim.None) { sim.Spawn(c, craft, c.Position(), 0) })
		sim.OnStart(craft, func(c *sim.Context, _ *int) {
			c.Publish(sim.Motion{Start: c.Now(), Stop: sim.Never, From: sim.Vec{X: 175, Y: 50, Z: 7}, Vel: sim.Vec{X: 85, Y: 250, Z: 2}})
			land.Schedule(c, 5000*sim.Second, sim.None{})
		})
		sim.Handle(craft, land, func(c *sim.Context, _ *int, _ sim.None) { c.Remove() })
		launch.Init(b, sim.Add(port, sim.Vec{X: 175, Y: 50}, 0), seconds(100), sim.None{})
	})
}

func TestATrackLastsFromBirthToTheTimeShownOrRemoval(t *testing.T) {
	b := watch(t, flight(), 2)
	b.goTo(seconds(3000))
	id := ask[Found](b, "search", "text=craft").Entities[0].ID
	b.track(1)
	b.track(id)
	kept := b.tracker.replay
	for _, now := range []int{3000, 4000, 2000, 6000, 4500} {
		b.goTo(seconds(now))
		points, end := b.track(id).Points, float64(min(now, 5100))
		first, last := points[0], points[len(points)-1]
		if first[0] != 100 || first[3] != 7 || math.Abs(first[1]-175) > 1e-9 || last[0] != end || last[1] < 180 || math.Abs(last[3]-7-2*(end-100)) > 1e-6 || len(points) < 10 {
			t.Errorf("at %d s: %d points from %v to %v", now, len(points), first, last)
		}
	}
	if b.goTo(seconds(50)); len(b.track(id).Points) > 0 || b.tracker.replay != kept {
		t.Error("a track before its birth, or a second replay for one entity")
	}
	b.do(Command{Action: "continue"})
	if <-b.run.done; b.run.out.Digest != undisturbed(t, flight(), sim.Never).Digest {
		t.Error("tracks have changed the run")
	}
	if points := b.track(1).Points; points[len(points)-1][0] != 7200 {
		t.Errorf("at the end: %v", points)
	}
}

func TestTracksLeadToWhereTheMapHasItsEntities(t *testing.T) {
	for name, o := range map[string]scenario.Options{
		"wolf-sheep": {End: "5 s"},
		"crowd":      {End: "5 s", Set: shipped()["crowd"].Set},
	} {
		b := watch(t, example(name, o), 2)
		for _, now := range []int{2, 4, 3} {
			b.goTo(seconds(now))
			dots := must(b.look(t.Context(), node.Question{Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: maxDots}}))(t).Frame.Dots
			dots = slices.DeleteFunc(dots, func(d node.Dot) bool { return b.prog.Kinds[d.Kind].Tiles })
			for _, d := range dots[:3] {
				points := b.track(d.ID).Points
				last, space := points[len(points)-1], must(spatial.New(b.prog.Space))(t)
				if space.Distance(space.Wrap(sim.Vec{X: last[1], Y: last[2]}), sim.Vec{X: d.X, Y: d.Y}) > 1e-6 {
					t.Errorf("%s at %d s: %+v has the track %v", name, now, d, points)
				}
			}
			b.tracker.freeReplay() // as after a long pause
		}
	}
}

func TestALongTrackKeepsItsEndsItsPeakAndItsLaps(t *testing.T) {
	torus := sim.Space{Kind: sim.Torus, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 10, Y: 10, Z: 10}}, Periodic: [3]bool{true, true}}
	p := path{space: must(spatial.New(torus))(t)}
	for i := range 20_000 {
		m := sim.Motion{Start: seconds(i), Stop: sim.Never, From: sim.Vec{X: float64(27 * i % 10)}, Vel: sim.Vec{X: 27}}
		if i == 77 {
			m.From.Z = 1
		}
		p.turn(position{seconds(i), 1}, m)
	}
	p = p.upTo(position{time: seconds(20_000)})
	n, peak := len(p.points), slices.ContainsFunc(p.points, func(w waypoint) bool { return w.place[2] == 1 })
	if n > maxWaypoints || !p.thinned || !peak || p.points[0].at.time != 0 || p.points[n-1].place[0] != 27*20_000 {
		t.Errorf("%d points from %v to %v, peak %v", n, p.points[0], p.points[n-1], peak)
	}
}

func TestWithoutAReplayATrackHasWhatWasSeen(t *testing.T) {
	b := watch(t, patrols(patrolPlane, 40, sim.Vec{X: 1}, nil), 2)
	b.source.MostEntities = 1
	b.goTo(seconds(2))
	b.track(1)
	b.goTo(seconds(4))
	if got := ask[Tracks](b, "tracks", "entity=1"); fmt.Sprint(got.Tracks[0].Points) != "[[2 2 10 0] [4 4 10 0]]" || got.Altitude || !strings.Contains(got.NoReplay, "at most 1") {
		t.Errorf("%+v", got)
	}
	for id := range sim.EntityID(40) {
		b.track(id + 1)
	}
	if n := len(b.tracker.entities); n != keptTracks {
		t.Errorf("%d tracks are kept", n)
	}
	b.refuses("tracks", "entity=1,2,3,4,5,6,7,8,9", "at most 8")
	b.refuses("tracks", "entity=41", "no entity 41")
	watch(t, pedigrees(), 1).refuses("tracks", "entity=1", "no space")
}

func (b *bench) refuses(name, query, want string) {
	b.t.Helper()
	if _, err := b.Serve(b.t.Context(), Call{Name: name, Query: query}); err == nil || !strings.Contains(err.Error(), want) {
		b.t.Errorf("%s?%s: %v, want %q", name, query, err, want)
	}
}
