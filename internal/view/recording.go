package view

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/sim"
)

// This file plays a recording, which takes the place of both the run and its replays.

// OpenRecording returns a viewer that plays a file such as tracks.play. The caller must close the
// viewer. The initial pace plays the run in two minutes, or in real time if that is faster.
func OpenRecording(path string) (*Viewer, error) {
	f, err := playback.Open(path)
	if err != nil {
		return nil, err
	}
	v := New(Source{
		recording: f,
		Reached:   f.End,
		Setup:     func() (*sim.Program, error) { return f.Program, nil },
		Records: func(_ context.Context, q record.Query) (*record.Glance, error) {
			return recordsOf(f, q)
		},
	})
	v.pace = max(1, math.Floor(f.End.Seconds()/120))
	return v, nil
}

// recordsOf returns the series of a recording, and its rows within the times of a query.
func recordsOf(f *playback.File, q record.Query) (*record.Glance, error) {
	g := new(record.Glance)
	err := json.Unmarshal(f.Records, g)
	outside := func(r sim.Row[[]sim.Field]) bool { return r.Time < q.From || r.Time > q.To }
	for i, t := range g.Tables {
		g.Tables[i].Rows = slices.DeleteFunc(t.Rows, outside)
	}
	return g, err
}

func needsModel() error {
	return errorf(Refused,
		"this is a recording, which has no events or states: to compute the run again, "+
			"open it with view --replay")
}

func (v *Viewer) playRecording(ctx context.Context) error {
	v.locked(func() { v.phase = Running })
	clock := &player{Viewer: v}
	end := v.source.recording.End
	for range wait.Poll(ctx, tick) {
		now := min(clock.goal(sim.Time(v.played.Load()), Status{Over: true}), end)
		v.played.Store(int64(now))
		if now == end {
			break
		}
	}
	return ctx.Err()
}

// readTracks extends tracks towards a position, and spends at most about trackWork on each.
func (v *Viewer) readTracks(wanted []*tracked, to position) error {
	for _, e := range wanted {
		for started := time.Now(); e.lacks(to) && time.Since(started) < trackWork; {
			moves, reached, err := v.source.recording.Moves(e.id, e.reached.time, to.time)
			if err != nil {
				return err
			}
			e.follow(moves, position{time: reached})
			e.begun = true
		}
	}
	return nil
}
