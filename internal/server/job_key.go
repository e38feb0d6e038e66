package server

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sweep"
)

// identify completes a submission that has a key. If the submission repeats the job with that key,
// it gets the hash of that job's bundle. The replicated state recognises a repeat by that hash, and
// another program may pack the same scenario into other bytes.
func (b backend) identify(ctx context.Context, job *control.Submit, bundle []byte) error {
	if job.Key == "" {
		return nil
	}
	given, err := readSubmitted(bundle, job.Spec)
	if err == nil {
		job.Written, err = given.written()
	}
	if err != nil {
		return api.Errorf(api.Invalid, "%v", err)
	}
	jobs := b.machine.state.Load().Jobs
	i := slices.IndexFunc(jobs, func(j *control.Job) bool { return j.Key == job.Key })
	if i < 0 || jobs[i].Spec.Sweep != job.Spec.Sweep {
		return nil
	}
	if err := b.matchJob(ctx, jobs[i], given, job.Written); err != nil {
		return api.Errorf(api.Conflict, "key %q belongs to %s, which has a different scenario or "+
			"settings (%v): choose another key", job.Key, jobs[i].ID, err)
	}
	job.Bundle = jobs[i].Bundle
	return nil
}

// matchJob returns an error that says how a submission differs from a job, if it does.
func (b backend) matchJob(ctx context.Context, job *control.Job, given submitted, written string) error {
	bundle, err := b.findBundle(ctx, job)
	if err != nil { // the job has ended under an earlier release, or its files are lost
		if !given.wasSubmittedAs(job, written) {
			return errors.New("the as-run.yaml among its results shows its scenario and input files")
		}
		bundle = given.data
	}
	was, err := readSubmitted(bundle, job.Spec)
	if err != nil {
		return err
	}
	if was.From != given.From {
		return fmt.Errorf("--from was %q and is now %q", was.From, given.From)
	}
	if !bytes.Equal(was.Fork, given.Fork) {
		return fmt.Errorf("checkpoint %s has changed", given.From)
	}
	models := b.config.Models
	_, err = scenario.Match(was.Identity(models), given.Identity(models), scenario.SameText)
	return err
}

// submitted is a packed scenario with its overrides. A run uses only some fields of a sweep.
type submitted struct {
	sweep.Spec
	isSweep bool
	// data is the bundle of the job. For a sweep, it is JSON that contains Spec.
	data []byte
}

func readSubmitted(data []byte, spec control.Spec) (s submitted, err error) {
	s = submitted{isSweep: spec.Sweep, data: data}
	if spec.Sweep {
		err = json.Unmarshal(data, &s.Spec)
	} else {
		s.Spec = sweep.Spec{Bundle: data, Seed: spec.Seed, End: spec.End, Set: spec.Set}
	}
	return s, err
}

// written returns control.Job.Written. It includes the overrides of a sweep, which its job lacks.
func (s submitted) written() (string, error) {
	written, err := scenario.Written(s.Bundle)
	if err != nil || !s.isSweep {
		return written, err
	}
	data, err := json.Marshal([]any{written, s.Seed, s.End, s.Set, s.Vary, s.Replications, stored.Hash(s.Fork)})
	return stored.Hash(data), err
}

// wasSubmittedAs reports whether a job whose bundle has been dropped had the same files.
func (s submitted) wasSubmittedAs(job *control.Job, written string) bool {
	if job.Written != "" {
		return job.Written == written
	}
	// For a built-in scenario that has since changed, a job of an earlier release has kept only the
	// scenario's name.
	if job.Name == written {
		return true
	}
	encode := base64.StdEncoding.AppendEncode
	for form := range scenario.EarlierForms(s.Bundle) {
		if s.isSweep {
			form = bytes.Replace(s.data, encode(nil, s.Bundle), encode(nil, form), 1)
		}
		if stored.Hash(form) == job.Bundle {
			return true
		}
	}
	return false
}
