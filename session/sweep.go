package session

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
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
	// Large lists what the client has put into the cluster's archive; see sweep.Parcel.
	Large []scenario.LargeTable `json:"large,omitempty"`
}

// SubmitSweep submits a sweep to a cluster. Of the options, only Key, Priority, TimeLimit,
// Patience, Nodes, MaxNodes, NodesBuilds, Notify, Workers (parallel runs per node) and Regions (per
// run) apply. An empty name is derived from the scenario.
func SubmitSweep(ctx context.Context, c *api.Client, name string, s *sweep.Sweep, o Options) (*Job, error) {
	bundle, upload, err := packSweep(s)
	if err != nil {
		return nil, err
	}
	if len(bundle) > api.MaxBundle {
		return nil, usage.Errorf("the sweep packs to %d MiB with its inputs, and a cluster accepts at most %d: "+
			"use sweep --part instead", len(bundle)>>20, api.MaxBundle>>20)
	}
	spec := control.Spec{Sweep: true, Nodes: o.Nodes, Workers: o.Workers, Regions: o.Regions, Participants: o.Participants}
	submission := api.Submission{Name: cmp.Or(name, ScenarioName(s.Spec.Name)), Bundle: bundle, Spec: spec}
	submission.MaxNodes = o.MaxNodes
	return submit(ctx, c, submission, upload, modelOfSweep(s), o)
}

// packSweep returns the bundle of a sweep's job. The bundle holds the checkpoint of a fork only if
// that spares the cluster an archive.
func packSweep(s *sweep.Sweep) ([]byte, tableUpload, error) {
	pack := func(p sweep.Parcel) ([]byte, tableUpload, error) {
		bundle, err := json.Marshal(packedSweep{p.Spec, s.Program, s.Template.Model.Version, p.Tables})
		return bundle, tableUpload{p.Tables, p.From}, err
	}
	if whole := s.Parcel(api.MaxBundle); len(whole.Tables) == 0 {
		if bundle, upload, err := pack(whole); len(bundle) <= api.MaxBundle {
			return bundle, upload, err
		}
	}
	return pack(s.Parcel(0))
}

// SweepTables lists the large tables that SubmitSweep has sent beside a bundle. It lists none for
// any other data.
func SweepTables(bundle []byte) []scenario.LargeTable {
	var p struct{ Large []scenario.LargeTable }
	if json.Unmarshal(bundle, &p) != nil {
		return nil
	}
	invalid := func(t scenario.LargeTable) bool { return !scenario.IsTableHash(t.SHA256) }
	return slices.DeleteFunc(p.Large, invalid)
}

// UnpackSweep opens the bundle that SubmitSweep has sent, if it needs no large tables.
func UnpackSweep(bundle []byte, models []sim.Model) (*sweep.Sweep, error) {
	return UnpackSweepFrom(nil, bundle, models)
}

// UnpackSweepFrom is like UnpackSweep, and looks for large tables as tables/SHA256 in dirs.
func UnpackSweepFrom(dirs []string, bundle []byte, models []sim.Model) (*sweep.Sweep, error) {
	var p packedSweep
	if err := json.Unmarshal(bundle, &p); err != nil {
		return nil, fmt.Errorf("the bundle is not a sweep packed by simnode submit: %w", err)
	}
	// A node must not open the paths that a client names.
	p.LargeTables = tablestore.Places{Stores: dirs, OnlyStores: true}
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
	if err := checkDownload(results.Files, dir); err != nil {
		return nil, err
	}
	unchanged := func(_, _ string) ([]byte, error) { return text.Bytes(), nil }
	place, err := download(ctx, j.fetch, unchanged, results.Files, dir)
	if place != dir {
		s.KeptIn = place
	}
	return s, err
}
