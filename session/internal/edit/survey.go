package edit

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// surveyed holds a survey and the inputs from which the survey was made. It is immutable.
type surveyed struct {
	survey Survey
	// viewer describes the program, which never runs.
	viewer *view.Viewer
	// files are the files that the scenario names.
	files []string
	// stamps holds the stamp that each file had before it was read.
	stamps string
}

// stamps returns a string that changes whenever any of the files changes.
func stamps(paths ...string) (all string) {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			all += fmt.Sprintln(path, info.Size(), info.ModTime().UnixNano())
		}
	}
	return all
}

// inputs returns SavedFile.Inputs.
func (f *File) inputs() string {
	var files []string
	if s := f.latest.Load(); s != nil {
		files = s.files
	}
	return stored.Hash([]byte(stamps(files...)))
}

// Survey describes the file as it is now.
func (f *File) Survey() Survey { return f.surveyed().survey }

// Viewer serves the base map and the terrain of the file as it is now.
func (f *File) Viewer() *view.Viewer { return f.surveyed().viewer }

// surveyed returns the latest survey if it is still up to date, and otherwise makes a new survey.
func (f *File) surveyed() *surveyed {
	f.settingUp.Lock()
	defer f.settingUp.Unlock()
	_, revision, _ := f.read()
	old := f.latest.Load()
	if old != nil && old.survey.Revision == revision && old.stamps == stamps(old.files...) {
		return old
	}
	s := new(surveyed)
	a := f.analyse(analysis.Request{Opening: func(path string) {
		s.files = append(s.files, path)
		s.stamps += stamps(path)
	}})
	if _, after, _ := f.read(); after != revision { // the setup may have read either text
		revision = ""
	}
	s.survey = Survey{Outline: a.Outline, Revision: revision}
	s.viewer = view.New(view.Source{Setup: func() (*sim.Program, error) { return a.Program, nil }})
	// Only a Setup that fails could make these two calls fail.
	about, _ := s.viewer.Serve(context.Background(), view.Call{Name: "about"})
	_ = json.Unmarshal(about, &s.survey.About)
	f.latest.Store(s)
	return s
}

// keepNothing is the sim.Keep of a program that never runs.
func keepNothing(sim.EntityID, uintptr) bool { return false }

// analyse analyses the saved file. If the scenario relies on its sweep to set a value, analyse uses
// the first point of the sweep, as validate does.
func (f *File) analyse(request analysis.Request) *analysis.Analysis {
	o := scenario.Options{Models: f.Models}
	if request.Start == nil {
		o.Keep = keepNothing
	}
	a := scenario.Analyse(f.Path, o, request)
	if !a.IsSweep {
		return a
	}
	s, err := sweep.Load(context.Background(), sweep.Spec{Name: f.Path}, f.Models)
	if err != nil {
		return a
	}
	if a.Errors() > 0 {
		o.Set = s.Describe(0)
		a = scenario.Analyse(f.Path, o, request)
	}
	if a.Errors() == 0 {
		s.Template.AddWarnings(a)
	}
	return a
}

// Reference returns the schema and the manual from which the editor builds its forms.
func (f *File) Reference() (Reference, error) {
	schema, err := scenario.Schema(f.Models)
	r := Reference{Schema: schema, Topics: []manual.Topic{}}
	if i := slices.IndexFunc(f.Models, manual.Has); i >= 0 {
		r.Topics = manual.Of(f.Models[i])
	}
	return r, err
}

// Coverage starts the selected platforms and returns their figures.
func (f *File) Coverage(ctx context.Context, selected string) (Coverage, error) {
	v := view.New(view.Source{Reached: 1, Setup: func() (*sim.Program, error) {
		f.settingUp.Lock()
		defer f.settingUp.Unlock()
		a := f.analyse(analysis.Request{Start: strings.Split(selected, ",")})
		if a.Platforms.Total == 0 {
			return nil, errors.New("it has no platforms")
		}
		return a.Program, nil
	}})
	defer v.Close()
	// Search first, because a search call waits for the replay and a frame call does not. The frame
	// call reports any error.
	_, _ = v.Serve(ctx, view.Call{Name: "search", Query: "text=1"})
	query := "kinds=&figures=1&select=" + url.QueryEscape(selected)
	frame, err := v.Serve(ctx, view.Call{Name: view.FrameCall, Query: query})
	if err != nil {
		return nil, err
	}
	var header struct{ Figures view.FrameFigures }
	headerSize := binary.LittleEndian.Uint32(frame)
	err = json.Unmarshal(frame[4:][:headerSize], &header)
	return header.Figures.Entities, err
}
