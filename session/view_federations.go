package session

import (
	"context"
	"maps"
	"slices"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/participant"
)

// OpenFederations is OpenView for an RTI without a model. The status lists each federation as a
// job, whose ID is its name. list returns the federates by federation, and is called concurrently.
func OpenFederations(address string, list func() map[string][]participant.Federate) (*View, error) {
	noRun := api.Errorf(api.Conflict, "this is an RTI without a model, which has no run to show or steer: use simnode status")
	return openView(address, nil, func(v *View) api.Config {
		return api.Config{Backend: federations{viewBackend{v: v, noRun: noRun}, list}}
	})
}

type federations struct {
	viewBackend
	list func() map[string][]participant.Federate
}

func (b federations) Jobs() (jobs []*control.Job) {
	for _, name := range slices.Sorted(maps.Keys(b.list())) {
		jobs = append(jobs, &control.Job{ID: name, Name: "federation", Phase: control.Running, Epoch: 1})
	}
	return jobs
}

func (b federations) Progress(name string) (api.Progress, bool) {
	federates, exists := b.list()[name]
	return api.Progress{Phase: control.Running, Federation: api.FederationOf(federates)}, exists
}

func (b federations) Submit(context.Context, api.Submission) (string, error) { return "", b.noRun }
