package server

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// ArchiveTiming bounds what a node does with its archive; what is 0 has the default.
type ArchiveTiming struct {
	// Copy is how long a part of a checkpoint, or what was recorded, may take to be copied or fetched; default 10
	// minutes. Look is how long a call may that moves little; default 30 s.
	Copy, Look time.Duration
	// Pause is before the second attempt after one that failed; default 1 s. It doubles up to 30 s.
	Pause time.Duration
}

func (t ArchiveTiming) withDefaults() ArchiveTiming {
	return ArchiveTiming{cmp.Or(t.Copy, 10*time.Minute), cmp.Or(t.Look, 30*time.Second), cmp.Or(t.Pause, time.Second)}
}

// mostPause is the longest pause between attempts.
const mostPause = 30 * time.Second

// vault is the archive of a node, which is opened when it is needed: a node starts without it, too.
type vault struct {
	where string
	times ArchiveTiming
	mu    sync.Mutex
	open  *archive.Archive
}

// newVault returns nil for a node without an archive.
func newVault(where string, times ArchiveTiming) *vault {
	if where == "" {
		return nil
	}
	return &vault{where: where, times: times.withDefaults()}
}

// all returns the archive.
func (v *vault) all(ctx context.Context) (*archive.Archive, error) {
	if v == nil {
		return nil, errors.New("this node has no archive: start it with the same --archive as the other nodes")
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.open == nil {
		a, err := archive.Open(ctx, v.where)
		if err != nil {
			return nil, err
		}
		v.open = a
	}
	return v.open, nil
}

// run returns the place of a run in the archive.
func (v *vault) run(ctx context.Context, name string) (*archive.Archive, error) {
	a, err := v.all(ctx)
	if err != nil {
		return nil, err
	}
	return a.Sub(name)
}

func (v *vault) close() error {
	if v == nil {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.open == nil {
		return nil
	}
	a := v.open
	v.open = nil
	return a.Close()
}

// within calls f, whose context ends after d. If f does not return for that, as on a file system that hangs, it is left
// to itself, and left is closed when it has returned; otherwise left is nil.
func within(ctx context.Context, d time.Duration, f func(context.Context) error) (left <-chan struct{}, err error) {
	ctx, cancel := context.WithTimeout(ctx, d)
	done, returned := make(chan error, 1), make(chan struct{})
	go func() {
		defer close(returned)
		defer cancel()
		done <- guard("the archive", func() error { return f(ctx) })
	}()
	select {
	case err = <-done:
		return nil, err
	case <-ctx.Done():
	}
	select { // it is about to return, most likely
	case err = <-done:
		return nil, err
	case <-time.After(time.Second):
		return returned, fmt.Errorf("no response within %v", d)
	}
}

// runSettings stand in an archive: how the run is done. They are laid out as those of a run in one process, so that
// either kind goes on with both.
type runSettings struct {
	Format       int            `json:"format"`
	ID           string         `json:"id"`
	Name         string         `json:"name"`
	Model        string         `json:"model"`
	ModelVersion int            `json:"model_version"`
	Hash         string         `json:"hash"`
	Bundle       string         `json:"bundle"`
	Arch         string         `json:"arch"`
	Seed         string         `json:"seed,omitempty"`
	End          string         `json:"end,omitempty"`
	Set          []string       `json:"set,omitempty"`
	Record       string         `json:"record,omitempty"`
	Pace         string         `json:"pace,omitempty"`
	Balance      string         `json:"balance,omitempty"`
	Out          string         `json:"out"`
	Saving       savingSettings `json:"saving"`
	// After is the highest number of a checkpoint that the run used elsewhere.
	After uint64 `json:"after,omitempty"`
}

type savingSettings struct {
	Every     time.Duration `json:"every,omitempty"`
	Auto      bool          `json:"auto,omitempty"`
	EverySim  sim.Duration  `json:"every_sim,omitempty"`
	MTBF      time.Duration `json:"mtbf"`
	Keep      int           `json:"keep"`
	KeepEvery int           `json:"keep_every,omitempty"`
	Grace     time.Duration `json:"grace"`
}

const runSettingsFormat = 1

// settingsOf are those of a job.
func settingsOf(job *control.Job, s *scenario.Scenario) *runSettings {
	hash, c := hex.EncodeToString(s.Hash[:]), job.Spec.Checkpoints
	id := sha256.Sum256([]byte(hash + " " + job.Bundle))
	seed, end, set, level := job.Spec.Seed, job.Spec.End, job.Spec.Set, job.Spec.Record
	keep := c.KeepLast
	if keep == 0 {
		keep = control.DefaultKeepLast
	}
	mtbf := 24 * time.Hour
	if c.MTBF > 0 {
		mtbf = time.Duration(c.MTBF) * time.Millisecond
	}
	return &runSettings{
		Format: runSettingsFormat, ID: hex.EncodeToString(id[:]), Name: job.Name, Model: s.Program.Model.Name, ModelVersion: s.Program.Model.Version,
		Hash: hash, Bundle: job.Bundle, Arch: architecture, Seed: seed, End: end, Set: set, Record: level, Pace: job.Spec.Pace, Out: "results",
		Balance: job.Spec.Balance,
		Saving: savingSettings{
			Every: time.Duration(c.Every) * time.Millisecond, Auto: c.MTBF > 0, EverySim: c.EverySim, MTBF: mtbf,
			Keep: keep, KeepEvery: int(c.KeepEvery), Grace: defaultGrace,
		},
	}
}

// readSettings reads the settings of an archived run.
func readSettings(run *archive.Run) (*runSettings, error) {
	s := new(runSettings)
	if err := json.Unmarshal(run.Settings, s); err != nil {
		return nil, fmt.Errorf("its settings cannot be read: %w", err)
	}
	if s.Format != runSettingsFormat {
		return nil, fmt.Errorf("its settings have format %d, but this program reads %d: use the version that wrote it", s.Format, runSettingsFormat)
	}
	return s, nil
}

// manifestMeta is what a manifest tells of a run besides, laid out as that of a run in one process. Recorder is the
// part that holds what was recorded.
type manifestMeta struct {
	Regions  int           `json:"regions"`
	Nodes    int           `json:"nodes"`
	Entities uint64        `json:"entities"`
	Events   uint64        `json:"events"`
	Digest   string        `json:"digest"`
	Wall     time.Duration `json:"wall"`
	End      sim.Time      `json:"end"`
	Level    string        `json:"level"`
	Recorder int           `json:"recorder,omitempty"`
}
