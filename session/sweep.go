package session

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// packedSweep is the bundle of a sweep job, encoded as JSON.
type packedSweep struct {
	sweep.Spec
	Program      string `json:"program"`
	ModelVersion int    `json:"model_version"`
}

// SubmitSweep submits a sweep to a cluster. Of the options, only Key, Priority, TimeLimit,
// Patience, Nodes, Notify, Workers (parallel runs per node) and Regions (per run) apply. An empty
// name is derived from the scenario.
func SubmitSweep(ctx context.Context, c *api.Client, name string, s *sweep.Sweep, o Options) (*Job, error) {
	if err := RefuseLargeTables(s.Spec.Bundle, noSweepTables); err != nil {
		return nil, err
	}
	bundle, err := json.Marshal(packedSweep{s.Spec, s.Program, s.Template.Model.Version})
	if err != nil {
		return nil, err
	}
	if len(bundle) > api.MaxBundle {
		return nil, usage.Errorf("the sweep packs to %d MiB with its inputs and checkpoint, and a cluster accepts at most %d: "+
			"use sweep --part instead", len(bundle)>>20, api.MaxBundle>>20)
	}
	spec := control.Spec{Sweep: true, Nodes: o.Nodes, Workers: o.Workers, Regions: o.Regions, Participants: o.Participants}
	submission := api.Submission{Name: cmp.Or(name, ScenarioName(s.Spec.Name)), Bundle: bundle, Spec: spec}
	return submit(ctx, c, submission, modelOfSweep(s), o)
}

// UnpackSweep opens the bundle that SubmitSweep has sent.
func UnpackSweep(bundle []byte, models []sim.Model) (*sweep.Sweep, error) {
	var p packedSweep
	if err := json.Unmarshal(bundle, &p); err != nil {
		return nil, fmt.Errorf("the bundle is not a sweep packed by simnode submit: %w", err)
	}
	// A node must not open the paths that a client names.
	if err := RefuseLargeTables(p.Bundle, noSweepTables); err != nil {
		return nil, err
	}
	s, err := sweep.Open(p.Spec, models)
	if err != nil {
		return nil, err
	}
	if m := s.Template.Model; m.Version != p.ModelVersion {
		return nil, fmt.Errorf("the sweep is for version %d of model %s, but this node has version %d: use the same build everywhere", p.ModelVersion, m.Name, m.Version)
	}
	s.Program = cmp.Or(p.Program, s.Program)
	return s, nil
}

// SweepResults is Results for a job that is a sweep.
func (j *Job) SweepResults(ctx context.Context, dir string) (*sweep.Summary, error) {
	results, err := j.results(ctx)
	text := bytes.NewBuffer(results.Summary)
	if err == nil && text.Len() == 0 { // the summary is too large for a message
		err = j.fetch(ctx, summary.File, text)
	}
	if err != nil {
		return nil, err
	}
	s := new(sweep.Summary)
	if err := json.Unmarshal(text.Bytes(), s); err != nil {
		return nil, fmt.Errorf("%s: the summary cannot be read: %w", j.ID, err)
	}
	if dir == "" {
		return s, nil
	}
	if archive.IsURL(dir) {
		if err := s.RemoveOtherFiles(ctx, dir); err != nil {
			return nil, err
		}
	}
	return s, download(ctx, j.fetch, text.Bytes(), results.Files, dir)
}
