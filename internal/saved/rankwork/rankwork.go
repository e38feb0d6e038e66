// Package rankwork lists the work in an archive of ranks as package turns needs it, and removes the
// work of other programs.
package rankwork

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

// How ranks store the end of their run.
const (
	EndingsDir = "ranks/ended"
	// Finished is the name of the run's final ending. Other endings are named after their clusters.
	Finished     = "finished"
	EndingHeader = "simnode ending 1 "
)

// Ending records how a run ended. It is written after the results, and makes all ranks exit.
type Ending struct {
	// Hash is the hash of the scenario.
	Hash string `json:"hash"`
	// Run has the bundle's hash and the overrides, since a run without a checkpoint is not archived.
	// It is nil unless the ending is final, and in endings that earlier releases wrote.
	Run *saved.Settings `json:"run,omitempty"`
	// Final is set if the run is complete. Any other ending applies only to its cluster, so that
	// the run can be tried again.
	Final bool `json:"final,omitempty"`
	// Cluster is the ID of the cluster that has written the ending, if that is known.
	Cluster string `json:"cluster,omitempty"`
	// Summary is the run summary in JSON. It is empty if Failure is set.
	Summary string `json:"summary,omitempty"`
	// Out is the location of the result files.
	Out     string `json:"out,omitempty"`
	Failure string `json:"failure,omitempty"`
	// Diagnosis is that of Failure.
	Diagnosis diagnosis.Diagnosis `json:"diagnosis,omitzero"`
	// Sample identifies the program. It is nil in endings that earlier releases wrote.
	Sample *spotcheck.Sample `json:"sample,omitempty"`
}

// Listing is the content of an archive of ranks.
type Listing struct {
	turns.Store
	// Newest has the newest intact manifest of each archived run that has one, by the run's name.
	Newest map[string]*checkpoint.Manifest
}

// List reads one manifest of each archived run, the final ending, and then the turns.
func List(ctx context.Context, a *archive.Archive) (Listing, error) {
	l := Listing{Newest: map[string]*checkpoint.Manifest{}}
	names, err := a.Names(ctx)
	if err != nil {
		return l, err
	}
	for _, name := range names {
		if err := l.addRun(ctx, a, name); err != nil {
			return l, err
		}
	}
	if err := l.addEnding(ctx, a); err != nil {
		return l, err
	}
	l.Turns, err = turns.ReadRanks(ctx, a, l.Work)
	return l, err
}

func (l *Listing) addRun(ctx context.Context, a *archive.Archive, name string) error {
	m, err := NewestManifest(ctx, a, name)
	if m == nil {
		return err
	}
	sizes, err := a.List(ctx, name)
	w := saved.WorkOf(name, m)
	// Only an ending shows that a run has finished. After its closing checkpoint, a program may still
	// fail to compute the results, and those of the program before then stay.
	w.Runs = []turns.Run{{Scenario: m.Scenario}}
	for _, size := range sizes {
		w.Bytes += size
	}
	l.Newest[name] = m
	l.Work = append(l.Work, w)
	return err
}

// NewestManifest returns the newest intact manifest of an archived run, or nil if it has none.
func NewestManifest(ctx context.Context, a *archive.Archive, name string) (*checkpoint.Manifest, error) {
	run, err := a.Sub(name)
	if err != nil {
		return nil, err
	}
	numbers, err := run.Numbers(ctx)
	for _, number := range slices.Backward(numbers) {
		c, err := run.Checkpoint(ctx, number)
		if err == nil {
			return c.Manifest, nil
		}
		if !errors.As(err, new(*archive.DamageError)) && !errors.Is(err, archive.ErrUnknown) {
			return nil, err
		}
	}
	return nil, err
}

func (l *Listing) addEnding(ctx context.Context, a *archive.Archive) error {
	var data bytes.Buffer
	err := a.Get(ctx, EndingsDir+"/"+Finished, &data)
	if archive.IsMissing(err) { // the run has not finished
		return nil
	}
	var ending Ending
	// The ranks report a damaged ending when they need it.
	if err == nil && stored.Unseal(EndingHeader, data.Bytes(), &ending) == nil {
		w := OfEnding(ending.Sample, ending.Summary)
		w.Bytes = int64(data.Len())
		w.Runs = []turns.Run{{Scenario: ending.Hash}}
		w.IsFinished = true
		l.Work = append(l.Work, w)
	}
	return err
}

// OfEnding describes the ending of a run as work. sample is nil if an earlier release wrote the
// ending, and summary is in JSON. The work is named after the run's digest, not after its file,
// because a later ending overwrites that file.
func OfEnding(sample *spotcheck.Sample, summary string) turns.Work {
	if sample == nil {
		sample = new(spotcheck.Sample)
	}
	var run struct {
		Digest string `json:"digest"`
	}
	_ = json.Unmarshal([]byte(summary), &run) // a failure has no summary
	return turns.Work{Name: EndingsDir + "/" + run.Digest, Authors: sample.Hashes(), Extent: 1}
}

// Prune removes the archived runs and the turns of the named builds, and of the programs in whose
// place a newer one has finished; see turns.Prune. With onlyShow it removes nothing.
func Prune(ctx context.Context, a *archive.Archive, named []string, onlyShow bool) (turns.Pruning, error) {
	l, err := List(ctx, a)
	if err != nil {
		return turns.Pruning{}, err
	}
	p, err := turns.Prune(l.Store, nil, named)
	if err != nil || onlyShow {
		return p, usage.Wrap(err)
	}
	for _, w := range p.Work {
		if err := l.remove(ctx, a, w); err != nil {
			return p, err
		}
	}
	// The turns are removed last, since work without a turn would be mistaken for the work of an
	// earlier release.
	for _, build := range p.Builds {
		if err := a.Delete(ctx, turns.RanksDir+"/"+build+turns.Suffix); err != nil {
			return p, err
		}
	}
	return p, nil
}

func (l *Listing) remove(ctx context.Context, a *archive.Archive, w turns.Work) error {
	if l.Newest[w.Name] == nil {
		return a.Delete(ctx, EndingsDir+"/"+Finished)
	}
	run, err := a.Sub(w.Name)
	if err != nil {
		return err
	}
	return run.Clear(ctx)
}
