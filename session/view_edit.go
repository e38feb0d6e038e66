package session

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/edit"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/view"
)

// OpenEditor is like OpenView, for a view that also serves the editor of a scenario file. The file
// need not exist yet. The editor's address has "edit" in its fragment.
func OpenEditor(address, file string, models []sim.Model) (*View, error) {
	editor, err := edit.Open(file, models)
	if err != nil {
		return nil, err
	}
	return openView(address, nil, func(v *View) api.Backend {
		return editBackend{viewBackend{v: v}, editor, Options{File: file, Models: models, View: v, Paused: true}}
	})
}

type editBackend struct {
	viewBackend
	editor  *edit.Editor
	options Options
}

// Edits makes the server pass the editor's calls to View, without a job.
func (editBackend) Edits() {}

func (b editBackend) View(ctx context.Context, job string, c view.Call) ([]byte, error) {
	switch {
	case job != "":
		return b.viewBackend.View(ctx, job, c)
	case c.Name != "run":
		return b.editor.Serve(ctx, c)
	}
	b.v.settingUp.Lock()
	defer b.v.settingUp.Unlock()
	p, err := PackOutline(b.v.life, b.options)
	if err == nil {
		err = p.prepareInMemory()
	}
	if err != nil {
		first, _, _ := strings.Cut(err.Error(), "\n")
		return nil, api.Errorf(api.Invalid, "%s", first)
	}
	for _, old := range b.v.list() {
		if err := b.v.discard(ctx, old); err != nil {
			return nil, err
		}
	}
	j, err := b.v.startInMemory(&workspace{Options: b.options, plan: p})
	if err != nil {
		return nil, api.Errorf(api.Invalid, "%v", err)
	}
	return json.Marshal(map[string]string{"job": j.id})
}

// prepareInMemory completes the setup of an outline, for a run without output.
func (p *Plan) prepareInMemory() error {
	if err := cmp.Or(p.Check(), p.checkRoom()); err != nil {
		return err
	}
	// A setup that was abandoned would go on, and hold memory beyond the view's limit.
	if err := p.setUpWhole(context.Background(), p.Program.End); err != nil {
		return err
	}
	p.Level, p.Program.Tracks = record.Off, nil
	return nil
}
