package edit

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/annex"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/edit/sketch"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/view"
)

// survey is the answer to "survey". It does not change.
type survey struct {
	Revision string    `json:"revision"`
	Problems []problem `json:"problems"`
	sketch.Layout
	// These are as in the answer to the view's "about".
	Space   view.Space      `json:"space"`
	Base    int             `json:"base"`
	Credit  string          `json:"credit"`
	Terrain json.RawMessage `json:"terrain,omitempty"`

	// stamps holds the stamp of the file and of those that it names, from before they were read.
	stamps map[string]string
	// viewer describes the program, and never runs it.
	viewer *view.Viewer
}

type problem struct {
	File    string `json:"file"`
	Line    int    `json:"line"`
	Column  int    `json:"column"`
	Field   string `json:"field"`
	Text    string `json:"text"`
	Help    string `json:"help"`
	Warning bool   `json:"warning"`
}

// stamp changes whenever a file does.
func stamp(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	return fmt.Sprint(info.Size(), info.ModTime().UnixNano())
}

// changes returns the present stamps of the files that have changed since the survey.
func (s *survey) changes() map[string]string {
	now := map[string]string{}
	for path, was := range s.stamps {
		if is := stamp(path); is != was {
			now[path] = is
		}
	}
	return now
}

// survey describes the file as it is now. Calls that have waited for their turn share one survey.
func (e *Editor) survey(ctx context.Context) *survey {
	e.settingUp.Lock()
	defer e.settingUp.Unlock()
	s := &survey{Problems: []problem{}, stamps: map[string]string{e.path: stamp(e.path)}}
	_, s.Revision, _ = e.read()
	if old := e.latest.Load(); old.Revision == s.Revision && len(old.changes()) == 0 {
		return old
	}
	made := sketch.Sketch{Layout: sketch.Empty(), Opening: func(path string) { s.stamps[path] = cmp.Or(s.stamps[path], stamp(path)) }}
	warnings, err := e.load(context.WithoutCancel(ctx), &made)
	problems, _ := errors.AsType[scenario.Problems](err)
	for _, p := range problems {
		s.Problems = append(s.Problems, problem{p.File, p.Line, p.Column, p.Field, p.Text, p.Help, false})
	}
	for _, line := range warnings {
		s.Problems = append(s.Problems, parseWarning(line))
	}
	for i, p := range s.Problems {
		if p.File == e.path {
			s.Problems[i].File = ""
		}
	}
	s.viewer = view.New(view.Source{Setup: func() (*sim.Program, error) { return cmp.Or(made.Program, new(sim.Program)), nil }})
	about, _ := s.viewer.Serve(context.Background(), view.Call{Name: "about"}) // only Setup could fail
	_ = json.Unmarshal(about, s)
	s.Layout = made.Layout
	e.latest.Store(s)
	return s
}

// inputs changes when a file that the scenario names has changed since the latest survey.
func (e *Editor) inputs() string {
	changes := e.latest.Load().changes()
	maps.DeleteFunc(changes, func(path, _ string) bool { return path == e.path })
	return stored.Hash(fmt.Append(nil, changes))
}

// load loads the scenario as validate does: if it leaves a value to its sweep, the first point.
func (e *Editor) load(ctx context.Context, into *sketch.Sketch) (warnings []string, _ error) {
	o := scenario.Options{Models: e.models}
	if *annex.Of(&o) = into; into.Start == nil {
		o.Keep = func(sim.EntityID, uintptr) bool { return false }
	}
	s, err := scenario.Load(e.path, o)
	if scenario.IsSweep(e.path, o) {
		if w, noSweep := sweep.Load(ctx, sweep.Spec{Name: e.path}, e.models); noSweep == nil {
			if warnings, o.Set = w.Template.Warnings, w.Describe(0); err != nil && o.Set != nil {
				s, err = scenario.Load(e.path, o)
			}
		}
	}
	if err != nil {
		return nil, err
	}
	repeated := func(w string) bool { return slices.Contains(s.Warnings, w) }
	return slices.Concat(slices.DeleteFunc(warnings, repeated), s.Warnings, s.Program.Warnings), nil
}

var warningPattern = regexp.MustCompile(`^(?:(.*?):(\d+):(\d+): )?(?:(\S+): )?(.*?)(?:; (.*))?$`)

// parseWarning undoes scenario.Problem.String.
func parseWarning(text string) problem {
	m := warningPattern.FindStringSubmatch(strings.ReplaceAll(text, "\n", " "))
	line, _ := strconv.Atoi(m[2]) // 0 if there is none
	column, _ := strconv.Atoi(m[3])
	return problem{m[1], line, column, m[4], m[5], m[6], true}
}

// coverage starts the selected platforms and returns their figures. If that fails, which a rule
// with a problem may cause, it starts them without rules.
func (e *Editor) coverage(ctx context.Context, selected string) (data []byte, err error) {
	ids := []sim.EntityID{}
	for text := range strings.SplitSeq(selected, ",") {
		id, _ := strconv.ParseUint(text, 10, 64) // the viewer reports a wrong one
		ids = append(ids, sim.EntityID(id))
	}
	e.settingUp.Lock()
	defer e.settingUp.Unlock()
	if data, err = e.figures(ctx, selected, sketch.Sketch{Start: ids}); err != nil && ctx.Err() == nil {
		data, err = e.figures(ctx, selected, sketch.Sketch{Start: ids, Bare: true})
	}
	return data, err
}

func (e *Editor) figures(ctx context.Context, selected string, asked sketch.Sketch) ([]byte, error) {
	v := view.New(view.Source{Reached: 1, Setup: func() (*sim.Program, error) {
		made := asked
		if _, err := e.load(ctx, &made); made.Platforms.Total == 0 {
			return nil, cmp.Or(err, errors.New("it has no platforms"))
		}
		return made.Program, nil
	}})
	defer v.Close()
	state, err := v.Control(ctx, view.Command{Action: "goto", To: "1 ns"})
	for err == nil && state.Phase == view.Moving {
		if err = wait.Sleep(ctx, time.Millisecond); err == nil {
			state, err = v.State(ctx)
		}
	}
	if err == nil && state.Problem+state.Failure != "" {
		err = api.Errorf(api.Conflict, "the platforms cannot start: %s", cmp.Or(state.Problem, state.Failure))
	}
	if err != nil {
		return nil, err
	}
	frame, err := v.Serve(ctx, view.Call{Name: view.FrameCall, Query: "kinds=&figures=1&select=" + url.QueryEscape(selected)})
	if err != nil {
		return nil, err
	}
	var header struct {
		Figures struct{ Entities json.RawMessage }
	}
	err = json.Unmarshal(frame[4:][:binary.LittleEndian.Uint32(frame)], &header)
	return header.Figures.Entities, err
}
