package edit

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/annex"
	"github.com/simnode/simnode/internal/edit/sketch"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/view"
)

// Survey is what the file means. It does not change.
type Survey struct {
	Answer object
	// Viewer describes the program, which never runs.
	Viewer *view.Viewer
	// files are those that the scenario names, with their stamps from before they were read.
	files  []string
	stamps string
}

// stamps changes whenever one of the files does.
func stamps(paths ...string) (all string) {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			all += fmt.Sprintln(path, info.Size(), info.ModTime().UnixNano())
		}
	}
	return all
}

func (f *File) inputs() string {
	return stored.Hash([]byte(stamps(cmp.Or(f.latest.Load(), &Survey{}).files...)))
}

// Survey describes the file as it is now. Calls that have waited for their turn share one survey.
func (f *File) Survey() *Survey {
	f.settingUp.Lock()
	defer f.settingUp.Unlock()
	_, revision, _ := f.read()
	if old := f.latest.Load(); old != nil && old.Answer["revision"] == revision && old.stamps == stamps(old.files...) {
		return old
	}
	s := new(Survey)
	made := &sketch.Sketch{Opening: func(path string) { s.files, s.stamps = append(s.files, path), s.stamps+stamps(path) }}
	problems := f.load(made)
	if _, after, _ := f.read(); after != revision { // the setup may have read either text
		revision = ""
	}
	s.Viewer = view.New(view.Source{Setup: func() (*sim.Program, error) { return cmp.Or(made.Program, new(sim.Program)), nil }})
	about, _ := s.Viewer.Serve(context.Background(), view.Call{Name: "about"}) // only Setup could fail
	_ = json.Unmarshal(about, &s.Answer)                                       // for space, base, credit and terrain
	platforms := object{"total": made.Total}
	for _, name := range []string{"id", "entry", "template", "side", "name", "x", "y", "z"} {
		platforms[name] = append([]any{}, made.Lists[name]...)
	}
	for _, name := range []string{"templates", "sides", "shapes"} {
		s.Answer[name] = append([]any{}, made.Lists[name]...)
	}
	s.Answer["revision"], s.Answer["problems"], s.Answer["bounded"], s.Answer["platforms"] = revision, problems, made.Bounded, platforms
	made.Lists = nil
	f.latest.Store(s)
	return s
}

// warningPattern undoes scenario.Problem.String.
var warningPattern = regexp.MustCompile(`(?s)^(?:(.*?):([1-9]\d*):(\d+): )?(?:(\S+): )?(.*?)(?:; (.*))?$`)

// load sets the scenario up, and returns its problems or warnings. Like validate, it takes the first
// point if the scenario leaves a value to its sweep.
func (f *File) load(into *sketch.Sketch) []object {
	o, warnings := scenario.Options{Models: f.Models}, []string{}
	if *annex.Of(&o) = into; into.Start == nil {
		o.Keep = func(sim.EntityID, uintptr) bool { return false }
	}
	s, err := scenario.Load(f.Path, o)
	if into.IsSweep {
		if w, noSweep := sweep.Load(context.Background(), sweep.Spec{Name: f.Path}, f.Models); noSweep == nil {
			if warnings, o.Set = w.Template.Warnings, w.Describe(0); err != nil {
				s, err = scenario.Load(f.Path, o)
			}
		}
	}
	list := []object{}
	add := func(file string, line, column any, field, text, help string) {
		if file == f.Path {
			file = ""
		}
		list = append(list, object{"file": file, "line": line, "column": column, "field": field, "text": text, "help": help, "warning": err == nil})
	}
	if problems, failed := errors.AsType[scenario.Problems](err); failed {
		for _, p := range problems {
			add(p.File, p.Line, p.Column, p.Field, p.Text, p.Help)
		}
		return list
	}
	for _, text := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(warnings, s.Warnings, s.Program.Warnings)))) {
		m := warningPattern.FindStringSubmatch(text)
		add(m[1], json.Number(m[2]), json.Number(m[3]), m[4], m[5], m[6]) // an empty number is 0
	}
	return list
}

// Coverage starts the selected platforms and returns their figures.
func (f *File) Coverage(ctx context.Context, selected string) (json.RawMessage, error) {
	v := view.New(view.Source{Reached: 1, Setup: func() (*sim.Program, error) {
		f.settingUp.Lock()
		defer f.settingUp.Unlock()
		made := &sketch.Sketch{Start: strings.Split(selected, ","), Opening: func(string) {}}
		if f.load(made); made.Total == 0 {
			return nil, errors.New("it has no platforms")
		}
		return made.Program, nil
	}})
	defer v.Close()
	_, _ = v.Serve(ctx, view.Call{Name: "search", Query: "text=1"}) // unlike a frame, it waits for the replay
	frame, err := v.Serve(ctx, view.Call{Name: view.FrameCall, Query: "kinds=&figures=1&select=" + url.QueryEscape(selected)})
	if err != nil {
		return nil, err
	}
	var header struct{ Figures map[string]json.RawMessage }
	err = json.Unmarshal(frame[4:][:binary.LittleEndian.Uint32(frame)], &header)
	return header.Figures["entities"], err
}
