// Package edit answers the calls of the editor's page, which web/src/edit/answers.ts describes.
package edit

import (
	"context"
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/text/encoding/unicode"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
	"github.com/simnode/simnode/view"
)

// Editor reads, writes and surveys one scenario file. It is safe for concurrent use.
type Editor struct {
	path   string
	models []sim.Model
	// writing guards the file and its format.
	writing sync.Mutex
	format  format
	// settingUp admits one setup at a time.
	settingUp sync.Mutex
	latest    atomic.Pointer[survey]
}

// Open returns the editor of a file, which need not exist yet.
func Open(path string, models []sim.Model) (*Editor, error) {
	info, missing := os.Stat(path)
	_, builtin := scenarios.Find(path)
	switch folder, err := os.Stat(filepath.Dir(path)); {
	case builtin && (missing != nil || info.IsDir()):
		return nil, usage.Errorf("%s is a built-in scenario: get a copy to edit with the command examples %[1]s", path)
	case err != nil || !folder.IsDir():
		return nil, usage.Errorf("there is no directory %s: create it, or check the path", filepath.Dir(path))
	case missing == nil && info.IsDir():
		return nil, usage.Errorf("%s is a directory: name a file in it, such as %s", path, filepath.Join(path, "scenario.yaml"))
	}
	e := &Editor{path: path, models: models, format: format{encoding: unicode.UTF8}}
	e.latest.Store(&survey{})
	return e, nil
}

// Serve answers every call but "run".
func (e *Editor) Serve(ctx context.Context, c view.Call) ([]byte, error) {
	q, _ := url.ParseQuery(c.Query) // what cannot be parsed counts as missing
	switch c.Name {
	case "file":
		return json.Marshal(e.follow(ctx, q.Get("known")))
	case "save":
		var to struct{ Text, Base *string }
		if err := json.Unmarshal(c.Body, &to); err != nil || to.Text == nil || to.Base == nil {
			return nil, api.Errorf(api.Invalid, `save expects JSON such as {"text": "model: platforms", "base": "REVISION"}`)
		}
		f, err := e.save(*to.Text, *to.Base)
		data, _ := json.Marshal(f)
		return data, err
	case "forms":
		schema, err := scenario.Schema(e.models)
		topics := []manual.Topic{}
		if i := slices.IndexFunc(e.models, manual.Has); i >= 0 {
			topics = manual.Of(e.models[i])
		}
		data, _ := json.Marshal(map[string]any{"schema": json.RawMessage(schema), "topics": topics})
		return data, err
	case "survey":
		return json.Marshal(e.survey(ctx))
	case "base", "terrain":
		return e.survey(ctx).viewer.Serve(ctx, c)
	case "coverage":
		return e.coverage(ctx, q.Get("select"))
	}
	return nil, api.Errorf(api.NotFound, "the editor has no call %.60q; it has file, save, survey, forms, base, terrain, coverage and run", c.Name)
}
