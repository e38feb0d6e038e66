package session

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/session/internal/edit"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// OpenEditor is like OpenView, for a view whose page also has, at #edit, the editor of a scenario
// file. The file need not exist yet.
func OpenEditor(address, file string, models []sim.Model) (*View, error) {
	info, missing := os.Stat(file)
	_, builtin := scenarios.Find(file)
	switch folder, err := os.Stat(filepath.Dir(file)); {
	case builtin && (missing != nil || info.IsDir()):
		return nil, usage.Errorf("%s is a built-in scenario: get a copy to edit with the command \"examples %[1]s\"", file)
	case err != nil || !folder.IsDir():
		return nil, usage.Errorf("there is no directory %s: create it, or check the path", filepath.Dir(file))
	case missing == nil && info.IsDir():
		return nil, usage.Errorf("%s is a directory: specify a file in it, such as %s", file, filepath.Join(file, "scenario.yaml"))
	}
	return openView(address, nil, func(v *View) api.Config {
		b := editBackend{viewBackend{v: v}, edit.Open(file, models)}
		go b.file.Survey() // overlaps the browser's start; it only reads, so Close need not wait
		return api.Config{Backend: b, Editor: &api.Editor{Manual: http.HandlerFunc(v.serveManual)}}
	})
}

type editBackend struct {
	viewBackend
	file *edit.File
}

// SetManual sets the handler for the pages of the manual, to which an editor links.
func (v *View) SetManual(pages http.Handler) { v.manual.Store(&pages) }

func (v *View) serveManual(w http.ResponseWriter, r *http.Request) {
	if pages := v.manual.Load(); pages != nil {
		(*pages).ServeHTTP(w, r)
		return
	}
	http.Error(w, "This program has no manual. The command simnode docs opens it.", http.StatusNotFound)
}

func (b editBackend) View(ctx context.Context, job string, c view.Call) ([]byte, error) {
	if job != "" {
		return b.viewBackend.View(ctx, job, c)
	}
	answer, err := b.edit(ctx, c)
	if err != nil {
		known, _ := errors.AsType[*api.Error](api.ViewError(err))
		return nil, cmp.Or(known, api.Errorf(api.Invalid, "%v", err))
	}
	return json.Marshal(answer)
}

func (b editBackend) edit(ctx context.Context, c view.Call) (any, error) {
	q, _ := url.ParseQuery(c.Query) // what cannot be parsed counts as missing
	if err := b.file.CheckID(q.Get("file")); err != nil {
		return nil, err
	}
	switch c.Name {
	case "file":
		return b.file.Follow(ctx, q.Get("known"), q.Get("history")), nil
	case "save":
		var to struct{ Text, Base *string }
		if err := json.Unmarshal(c.Body, &to); err != nil || to.Text == nil || to.Base == nil {
			return nil, errors.New(`save expects JSON such as {"text": "model: platforms", "base": "REVISION"}`)
		}
		return b.file.Save(*to.Text, *to.Base)
	case "versions":
		return b.file.Versions(), nil
	case "version":
		id, err := strconv.Atoi(q.Get("id"))
		if err != nil {
			return nil, errors.New("version expects the id of a version, such as version?id=1")
		}
		return b.file.Version(id)
	case "keep":
		var unsaved struct {
			Text *string
			Base int
		}
		if err := json.Unmarshal(c.Body, &unsaved); err != nil || unsaved.Text == nil {
			return nil, errors.New(`keep expects JSON such as {"text": "model: platforms", "base": 1}`)
		}
		return b.file.Keep(*unsaved.Text, unsaved.Base), nil
	case "dismiss":
		var seen struct{ IDs []int }
		if err := json.Unmarshal(c.Body, &seen); err != nil {
			return nil, errors.New(`dismiss expects JSON such as {"ids": [1]}`)
		}
		return b.file.Dismiss(seen.IDs), nil
	case "forms":
		return b.file.Reference()
	case "survey":
		return b.file.Survey(), nil
	case "base", "terrain":
		data, err := b.file.Viewer().Serve(ctx, c)
		return json.RawMessage(data), err
	case "coverage":
		return b.file.Coverage(ctx, q.Get("select"))
	case "rename":
		return b.file.Rename(q.Get("path"), q.Get("from"), q.Get("to"))
	case "run":
		return b.run()
	}
	return nil, api.Errorf(api.NotFound, "the editor has no call %.60q; it has file, save, versions, version, keep, dismiss, "+
		"survey, forms, base, terrain, coverage, rename and run", c.Name)
}

// run starts the saved file, paused, in place of all earlier jobs.
func (b editBackend) run() (any, error) {
	b.v.settingUp.Lock()
	defer b.v.settingUp.Unlock()
	o := Options{File: b.file.Path, Models: b.file.Models, View: b.v, Paused: true}
	p, err := inMemory(o.request().Pack(b.v.life, plan.Outline))
	if err != nil {
		first, _, _ := strings.Cut(err.Error(), "\n")
		return nil, errors.New(first)
	}
	for _, old := range b.v.list() {
		_ = b.v.discard(b.v.life, old) // fails only when the view closes
	}
	j, err := b.v.startInMemory(&workspace{Options: o, plan: p})
	if err != nil {
		return nil, err
	}
	return edit.Started{Job: j.id}, nil
}
