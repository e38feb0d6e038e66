package server

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/archiving"
	"github.com/simnode/simnode/scenario"
)

// Archives implements api.Backend.
func (b backend) Archives(ctx context.Context) (string, []api.ArchivedRun, error) {
	if b.exec.archive == nil {
		return "", nil, nil
	}
	var where string
	var runs []api.ArchivedRun
	_, err := archiving.Call(ctx, b.exec.archive.times.Look, func(ctx context.Context) error {
		all, err := b.exec.archive.all(ctx)
		if err != nil {
			return err
		}
		where = all.String()
		names, err := all.Names(ctx)
		for _, name := range names {
			runs = append(runs, archivedRun(ctx, all, name))
		}
		return err
	})
	if err != nil {
		return "", nil, b.unreadableArchive(err)
	}
	return where, runs, nil
}

// archivedRun describes a run in the archive. Any error goes into the Problem field.
func archivedRun(ctx context.Context, all *archive.Archive, name string) api.ArchivedRun {
	a, s, err := archiving.OpenRun(ctx, all, name)
	if err != nil {
		return api.ArchivedRun{Name: name, Problem: err.Error()}
	}
	out := api.ArchivedRun{Name: name, Title: s.Name, Model: s.Model}
	list, err := a.Checkpoints(ctx)
	for _, c := range list {
		out.Checkpoints = append(out.Checkpoints, api.ArchivedCheckpoint{Number: c.Manifest.Number, At: c.Manifest.At, Committed: c.Manifest.Written})
	}
	if err != nil {
		out.Problem = err.Error()
	}
	return out
}

// ArchiveTrouble implements api.Backend.
func (b backend) ArchiveTrouble(ctx context.Context, id string) string {
	job := b.machine.state.Load().Job(id)
	if b.exec.archive == nil || job == nil || job.Recorder >= len(job.Members) {
		return ""
	}
	if _, trouble := b.exec.archived(id, 0); trouble != "" {
		return trouble
	}
	recorder := job.Members[job.Recorder]
	if recorder == b.config.Name {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	a, err := askArchived.Ask(ctx, b.peers, recorder, epochID{Job: id})
	if err != nil {
		return "" // an unresponsive node is reported elsewhere
	}
	return a.Trouble
}

// origin finds the archived checkpoint that a submission resumes from. It fills in s with the
// archived run's scenario and all choices that can change a result. run identifies the archived
// run, for checkResumable.
func (b backend) origin(ctx context.Context, s *api.Submission) (from *control.Origin, m *checkpoint.Manifest, run saved.Settings, err error) {
	name, number, bad := api.ParseFrom(s.From)
	if bad != nil {
		return nil, nil, run, bad
	}
	if b.exec.archive == nil {
		return nil, nil, run, api.Errorf(api.Invalid, "node %s has no archive: start it with --archive, or use a node that has one", b.config.Name)
	}
	var settings saved.Settings
	var bundle []byte
	var c *archive.Checkpoint
	_, err = b.exec.archive.inRun(ctx, b.exec.archive.times.Copy, name, func(ctx context.Context, a *archive.Archive) error {
		run, err := a.Run(ctx)
		if errors.Is(err, archive.ErrNone) {
			return api.Errorf(api.NotFound, "there is no run %q in the archive of node %s; simnode archives lists them", name, b.config.Name)
		} else if err != nil {
			return err
		}
		if settings, err = saved.ArchivedSettings(a, run); err != nil {
			return api.Errorf(api.Conflict, "archived run %s: %v", name, err)
		}
		if bundle, err = a.Bundle(ctx); err != nil {
			return err
		}
		if c, err = pickCheckpoint(ctx, a, name, number); err != nil {
			return err
		}
		return b.adoptTables(ctx, a, bundle)
	})
	var told *api.Error
	switch {
	case errors.As(err, &told):
		return nil, nil, run, told
	case errors.As(err, new(*archive.DamageError)), errors.As(err, new(*stored.FormatError)):
		return nil, nil, run, api.Errorf(api.Conflict, "archived run %s: %v", name, err)
	case err != nil:
		return nil, nil, run, b.unreadableArchive(err)
	}
	if err := settings.CheckArch(b.config.Models); err != nil {
		return nil, nil, run, api.Errorf(api.Conflict, "archived run %s: %v", name, err)
	}
	s.Name, s.Bundle = cmp.Or(s.Name, settings.Name), bundle
	changes := s.Spec.Values.Without(setting.ChangesOutput)
	end := s.Spec.End // Only ranks give one, after plan.CheckLaterEnd.
	s.Spec.Values = changes.Over(settings.Values)
	s.Spec.End = cmp.Or(end, s.Spec.End)
	s.Spec.Set = settings.Set
	s.Spec.Rules = saved.RulesOf(c.Manifest)
	if s.Spec.Participants, err = gate.ChangeTerms(settings.Participants, s.Spec.Participants); err != nil {
		return nil, nil, run, api.Errorf(api.Invalid, "run %s: %v", name, err)
	}
	start, err := saved.Logged(c.Manifest)
	if err != nil {
		return nil, nil, run, api.Errorf(api.Conflict, "checkpoint %d of archived run %s: %v", c.Manifest.Number, name, err)
	}
	from = control.NewOrigin(name, *start)
	from.After = settings.After
	run = settings
	if end != "" {
		run.Hash = "" // it is that of the earlier end
	}
	return from, c.Manifest, run, nil
}

// pickCheckpoint returns the given checkpoint of a run, or the newest if number is 0.
func pickCheckpoint(ctx context.Context, a *archive.Archive, name string, number uint64) (*archive.Checkpoint, error) {
	if number > 0 {
		c, err := a.Checkpoint(ctx, number)
		if errors.Is(err, archive.ErrUnknown) {
			return nil, api.Errorf(api.NotFound, "archived run %s has no checkpoint %d (it may have been pruned); simnode archives -o json lists them", name, number)
		}
		return c, err
	}
	list, err := a.Checkpoints(ctx)
	switch n := len(list); {
	case errors.As(err, new(*archive.DamageError)) && n > 0:
		return nil, api.Errorf(api.Conflict, "archived run %s: %v; the newest checkpoint whose manifest is intact is %d: use %s@%d to resume from it", name, err, list[n-1].Manifest.Number, name, list[n-1].Manifest.Number)
	case err != nil:
		return nil, err
	case n == 0:
		return nil, api.Errorf(api.NotFound, "archived run %s has no checkpoint yet: resubmit its scenario", name)
	default:
		return &list[n-1], nil
	}
}

// checkResumable returns an error unless sc can continue the archived run. It returns nil if from
// is nil, since nothing is resumed.
func checkResumable(sc *scenario.Scenario, from *control.Origin, run scenario.Identity) error {
	if from == nil {
		return nil
	}
	run.Hash = cmp.Or(run.Hash, hex.EncodeToString(sc.Hash[:]))
	if err := sc.CheckStored(run); err != nil {
		return api.Errorf(api.Conflict, "archived run %s: %v: resume with the program that started it", from.Run, err)
	}
	return nil
}
