package session

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/sim"
)

const (
	// maxAgain is the number of runs that clients may add to a view. Each stays in memory.
	maxAgain = 8
	// maxStays is the number of stay calls that are held at once. A browser has six connections to
	// a server for all its tabs.
	maxStays = 3
)

// serve answers the calls that concern the view as a whole, and leaves the others to the job.
func (v *View) serve(ctx context.Context, j *viewJob, c view.Call) ([]byte, error) {
	switch c.Name {
	case api.ParametersCall:
		return j.recipe.describe(v.Program, j.id)
	case "stay":
		defer v.stays.Add(-1)
		if v.stays.Add(1) > maxStays {
			return nil, api.Errorf(api.Exhausted, "the view is already open in %d pages", maxStays)
		}
		<-ctx.Done()
		return nil, ctx.Err()
	case view.ControlCall:
		var command struct{ Action string }
		_ = json.Unmarshal(c.Body, &command) // the viewer says so if it is not a command
		if command.Action == "again" || command.Action == "discard" {
			return v.changeRuns(ctx, j, c.Body)
		}
	}
	return j.serve(ctx, c)
}

// changeRuns executes the command again or discard, and names the job that came or went.
func (v *View) changeRuns(ctx context.Context, j *viewJob, body []byte) ([]byte, error) {
	var command struct {
		Action string
		Set    []string
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(&command)
	switch {
	case err != nil:
		err = api.Errorf(api.Invalid,
			`invalid command: %v; expected JSON such as {"action": "again", "set": ["seed=2"]}`, err)
	case command.Action == "again":
		j, err = v.again(ctx, j, command.Set)
	case command.Set != nil:
		err = api.Errorf(api.Invalid, `the discard action does not accept "set"`)
	case j.recipe.origin == "":
		err = api.Errorf(api.Conflict, "%s was not started from the view, so it cannot be discarded", j.id)
	default:
		err = v.discard(ctx, j)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(map[string]string{"job": j.id})
}

// again starts a run like that of a job, but with further overrides.
func (v *View) again(ctx context.Context, j *viewJob, set []string) (*viewJob, error) {
	switch {
	case j.recipe.fixed != "":
		return nil, api.Errorf(api.Conflict, "%s cannot be run again here: %s", j.id, j.recipe.fixed)
	case j.run.ended.Err() == nil:
		return nil, api.Errorf(api.Conflict, "%s has not ended: wait for it to end before running it again", j.id)
	case !v.settingUp.TryLock():
		return nil, api.Errorf(api.Exhausted, "another run is being set up: try again when it has started")
	}
	defer v.settingUp.Unlock()
	if len(v.runAgain()) >= maxAgain {
		return nil, api.Errorf(api.Conflict, "the view keeps at most %d additional runs: discard one", maxAgain)
	}
	p, err := j.recipe.plan(set)
	if err != nil {
		return nil, err
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	o := Options{Models: []sim.Model{p.Model}, View: v}
	return v.startInMemory(&workspace{Options: o, plan: p, origin: j.id})
}

// startInMemory starts a run that has its plan, and returns its job once it can be steered.
func (v *View) startInMemory(w *workspace) (*viewJob, error) {
	r := startIn(v.life, w)
	select {
	case <-r.running:
	case <-r.ended.Done():
	}
	if added := r.job.Load(); added != nil {
		return added, nil
	}
	return nil, r.err
}

// runAgain lists the jobs that clients have added.
func (v *View) runAgain() []*viewJob {
	return slices.DeleteFunc(slices.Clone(v.list()), func(j *viewJob) bool { return j.recipe.origin == "" })
}

// discard stops a job that a client has added, and forgets it.
func (v *View) discard(ctx context.Context, j *viewJob) error {
	j.run.stop(nil)
	if !wait.For(ctx, j.run.ended.Done()) {
		return ctx.Err()
	}
	j.close()
	v.mu.Lock()
	defer v.mu.Unlock()
	v.jobs = slices.DeleteFunc(slices.Clone(v.jobs), func(other *viewJob) bool { return other == j })
	return nil
}
