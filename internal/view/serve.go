package view

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"strconv"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/node"
)

// Call is a request to a viewer.
type Call struct {
	Name string
	// Query is encoded as in a URL. Body is the JSON of a Command, for ControlCall.
	Query string
	Body  []byte
}

const (
	// ControlCall is the only call that changes anything.
	ControlCall = "control"
	// FrameCall is the only call whose answer is not JSON.
	FrameCall = "frame"
)

// Serve answers a call.
func (v *Viewer) Serve(ctx context.Context, c Call) ([]byte, error) {
	ctx, cancel := wait.Either(ctx, v.closed)
	defer cancel()
	answer, err := v.answer(ctx, c)
	if failure, ok := errors.AsType[*node.Failure](err); ok {
		err = errorf(Refused, "%v", failure)
	} else if errors.Is(err, playback.ErrUnreadable) {
		err = errorf(Refused, "%v", err)
	}
	if data, ok := answer.([]byte); ok || err != nil {
		return data, err
	}
	return json.Marshal(answer)
}

func (v *Viewer) answer(ctx context.Context, c Call) (any, error) {
	q, err := url.ParseQuery(c.Query)
	if err != nil {
		return nil, errorf(Invalid, "the query of %s: %v", clip(c.Name), err)
	}
	d, err := v.program()
	if err != nil {
		return nil, errorf(Refused, "the scenario cannot be set up: %v", err)
	}
	switch c.Name {
	case "about":
		return d.withAgents(d.aboutRun()), nil
	case "state":
		return v.State(ctx)
	case ControlCall:
		var command Command
		decoder := json.NewDecoder(bytes.NewReader(c.Body))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&command); err != nil {
			return nil, errorf(Invalid, `the command: %v; expected JSON such as {"action": "pause"}`, err)
		}
		return v.Control(ctx, command)
	case FrameCall:
		return v.frame(ctx, d, q)
	case "figures":
		return fixedFigures(d.prog.DrawnFigures(), maxFixedPoints, q.Get("heights") == "1"), nil
	case "base":
		return fixedFigures(d.prog.BaseMap().Figures, maxBasePoints, false), nil
	case "terrain":
		if f := v.source.recording; f != nil {
			return terrainOf(f.Terrain), nil
		}
		return terrainOf(playback.SampleRelief(d.prog.Terrain())), nil
	case "entity":
		return v.entity(ctx, d, q)
	case "road":
		return v.road(ctx, d, q)
	case "trace":
		return v.trace(ctx, d, q)
	case "events":
		return v.events(ctx, d, q)
	case "causes":
		return v.causes(ctx, d, q, maxLinks)
	case "lanes":
		return v.lanes(ctx, d, q)
	case "tracks":
		return v.tracks(ctx, d, q)
	case "search":
		return v.search(ctx, d, q)
	case "named":
		return v.named(ctx, d, q)
	case "closest":
		return v.closest(ctx, d, q)
	case "series":
		return v.series(ctx, d)
	case "marks":
		return v.marks(ctx, d, q)
	case "stretch":
		return v.stretch(ctx, d)
	case "load":
		return v.load(ctx)
	case "pictures":
		return v.pictures(ctx, d)
	}
	return nil, errorf(NotFound, "unknown view call %q: expected about, state, control, frame, figures, base, terrain, entity, "+
		"road, trace, events, causes, lanes, tracks, search, named, closest, series, marks, stretch, load or pictures", clip(c.Name))
}

// limitOf parses the query parameter limit.
func limitOf(q url.Values, usual, most int) (int, error) {
	if !q.Has("limit") {
		return usual, nil
	}
	n, err := strconv.Atoi(q.Get("limit"))
	if err != nil || n < 1 || n > most {
		return 0, errorf(Invalid, "limit %q: expected a number from 1 to %d", clip(q.Get("limit")), most)
	}
	return n, nil
}
