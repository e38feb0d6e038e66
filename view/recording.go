package view

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/annex"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/geo/playback"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

// This file plays a recording, which takes the place of both the run and its replays.

// recordingHolder is embedded in Source, whose other fields are then empty.
type recordingHolder = annex.Holder[*playback.File]

// openRecording sets a pace at which the run takes two minutes, but no less than real time.
func (v *Viewer) openRecording(f *playback.File) {
	v.recording, v.source.Reached, v.pace = f, f.End, max(1, math.Floor(f.End.Seconds()/120))
	v.source.Setup = func() (*sim.Program, error) { return f.Program, nil }
	v.source.Records = func(_ context.Context, q record.Query) (*record.Glance, error) {
		g := new(record.Glance)
		err := json.Unmarshal(f.Records, g)
		for i, t := range g.Tables {
			g.Tables[i].Rows = slices.DeleteFunc(t.Rows, func(r sim.Row[[]sim.Field]) bool { return r.Time < q.From || r.Time > q.To })
		}
		return g, err
	}
}

func needsModel() error {
	return errorf(Refused, "this is a recording, which has no events or states: to compute the run again, open it with view --replay")
}

func (v *Viewer) playRecording(ctx context.Context) error {
	v.locked(func() { v.phase = Running })
	clock, end := &player{Viewer: v}, v.recording.End
	for range wait.Poll(ctx, tick) {
		now := min(clock.goal(sim.Time(v.played.Load()), Status{Over: true}), end)
		if v.played.Store(int64(now)); now == end {
			break
		}
	}
	return ctx.Err()
}

// readTracks brings tracks nearer to a position.
func (v *Viewer) readTracks(wanted []*tracked, to position) error {
	for _, e := range wanted {
		for started := time.Now(); e.lacks(to) && time.Since(started) < trackWork; {
			moves, reached, err := v.recording.Moves(e.id, e.reached.time, to.time)
			if err != nil {
				return err
			}
			e.follow(moves, position{time: reached})
			e.begun = true
		}
	}
	return nil
}
