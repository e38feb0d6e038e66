package view

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// someEntities returns the first and the last few that exist, so spawned ones too.
func (b *bench) someEntities() (ids []sim.EntityID) {
	for _, d := range must(b.look(b.t.Context(), node.Question{Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: maxDots}}))(b.t).Frame.Dots {
		ids = append(ids, d.ID)
	}
	slices.Sort(ids)
	return slices.Concat(ids[:min(3, len(ids))], ids[max(0, len(ids)-3):])
}

// arrive goes to a time, and waits for the moves before it.
func (b *bench) arrive(to sim.Time) {
	b.goTo(to)
	b.await(func(*State) bool { return !b.run.moves.Wants() || b.run.moves.Until.Load() >= int64(to) })
}

func TestKeptMovesGiveTheTracksOfAReplayWithoutRunningOne(t *testing.T) {
	for name, c := range map[string]struct {
		setup
		times []int
	}{
		"flight": {flight(), []int{3000, 6000, 50, 4000}},
		"rescue": {example("rescue", scenario.Options{}), []int{0, 1000, 5000, 700}},
		"crowd":  {example("crowd", shipped()["crowd"]), []int{3, 1}},
	} {
		kept := watchKeeping(t, c.setup, 3, new(tracks.Memory))
		replayed := watch(t, c.setup, 1)
		var ids []sim.EntityID
		for _, now := range c.times {
			kept.arrive(seconds(now))
			replayed.goTo(seconds(now))
			ids = append(ids, replayed.someEntities()...)
			for _, id := range ids {
				if got, want := kept.track(id), replayed.track(id); !reflect.DeepEqual(got, want) {
					t.Fatalf("%s at %d s:\n%v\nwant\n%v", name, now, got, want)
				}
			}
		}
		kept.do(Command{Action: "step", Count: 2})
		kept.track(ids[0])
		if kept.tracker.now() != (position{}) {
			t.Errorf("%s: the replay has run to %v, want no replay", name, kept.tracker.now())
		}
	}
}

func TestAReplayGoesOnWhereTheMemoryIsFull(t *testing.T) {
	tier.Full(t)
	kept := watchKeeping(t, flight(), 2, new(tracks.Memory))
	replayed := watch(t, flight(), 1)
	kept.arrive(seconds(3000))
	id := ask[Found](kept, "search", "text=craft").Entities[0].ID
	kept.track(id)
	for row := (&tracks.Move{Action: tracks.Leave}).AppendRow(nil); kept.run.moves.Wants(); {
		must(0,
			kept.run.moves.Observe(slices.Repeat([]sim.Observation{{Op: tracks.OpKept, Row: row}},
				1000)))(t)
	}
	kept.arrive(seconds(6000))
	replayed.goTo(seconds(6000))
	if got, want := kept.track(id), replayed.track(id); !reflect.DeepEqual(got, want) ||
		kept.tracker.now() == (position{}) {
		t.Errorf("with a replay at %v:\n%v\nwant\n%v", kept.tracker.now(), got, want)
	}
}

type observations []string

func (all *observations) Observe(obs []sim.Observation) error {
	for _, o := range obs {
		*all = append(*all, fmt.Sprint(o))
	}
	return nil
}

func TestKeepingMovesChangesNoObservation(t *testing.T) {
	var plain observations
	rescue := example("rescue", scenario.Options{End: "1 h"})
	must(node.Run(t.Context(), must(rescue())(t), node.Options{Sink: &plain, Trace: true, Places: true}))(t)
	var first []tracks.Move
	for _, sync := range []lbts.Sync{lbts.Conservative, lbts.Speculative} {
		var passed observations
		moves := &tracks.Memory{Next: &passed}
		must(node.Run(t.Context(), must(rescue())(t), node.Options{
			Sink:    moves,
			Trace:   true,
			Places:  true,
			Regions: 3,
			Sync:    sync,
		}))(t)
		if first == nil {
			first = moves.Of(1)
		}
		if !slices.Equal(passed, plain) || len(first) < 2 || !reflect.DeepEqual(moves.Of(1), first) {
			t.Errorf("%v: %d observations instead of %d, and %d moves of %d",
				sync, len(passed), len(plain), len(moves.Of(1)), len(first))
		}
	}
}

// BenchmarkTrack reports how long US air traffic takes to reach 14:00, and then the whole tracks of
// a first and a second entity.
func BenchmarkTrack(b *testing.B) {
	for _, way := range []string{"kept", "replayed"} {
		b.Run(way, func(b *testing.B) {
			spent := map[string]time.Duration{}
			timed := func(unit string, do func()) {
				began := time.Now()
				do()
				spent[unit] += time.Since(began)
			}
			for b.Loop() {
				v := watchKeeping(b, example("airspace-us", scenario.Options{}), 4,
					map[string]*tracks.Memory{"kept": {}}[way])
				timed("run-s", func() { v.goTo(seconds(14 * 3600)) })
				ids := v.someEntities()
				timed("first-s", func() { v.track(ids[len(ids)-1]) })
				timed("second-s", func() { v.track(ids[len(ids)-2]) })
			}
			for unit, d := range spent {
				b.ReportMetric(d.Seconds()/float64(b.N), unit)
			}
		})
	}
}
