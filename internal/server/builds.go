package server

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

// The Raft log holds a run's sample, and the builds that have reproduced the sample. The job's first
// recorder takes the sample. A member of any other build must reproduce the sample and log its own
// build before it runs an event.
// That one rule covers the nodes that start a job, join it, or restart with another program.
// spotcheck.Member decides each step.

const (
	// samplePoll is the interval at which a member looks for a change of its job's sample.
	samplePoll = 2 * time.Millisecond
	// sampleRetry is the pause after a member has failed to log a sample.
	sampleRetry = 200 * time.Millisecond
	// editedWait is the head start of the members that have the job's declarations over a member
	// with an edited model.
	editedWait = time.Second
	// maxSampleBytes is the most that control.SetSample takes.
	maxSampleBytes = 64 << 10
)

// clientOf returns the client of a submission, or nil if the client has not identified itself. A
// client with another version of the model is refused, and so is one that does not allow the nodes'
// programs. Any other client of another program is asked for a sample.
func (b backend) clientOf(s api.Submission) (*spotcheck.Client, error) {
	sent, err := session.DecodeSubmitter(s.Client)
	if err != nil {
		return nil, api.Errorf(api.Invalid, "client: %v; leave it empty, or use simnode submit", err)
	}
	if sent == nil {
		return nil, nil
	}
	if err := sent.CheckVersion(b.config.Models); err != nil {
		return nil, api.Errorf(api.Invalid, "%v", err)
	}
	if len(sent.Allowed) > 0 {
		if err := b.checkAllowed(sent); err != nil {
			return nil, err
		}
		// The client asks for the model as the nodes have it, so there is nothing to compare.
		sent.Sample.Build = version.Build()
		sent.Sample.Commit = version.Commit()
	}
	if !sent.Sampled && !version.IsThisProgram(sent.Sample.Build) {
		return nil, api.ErrSampleWanted
	}
	return &spotcheck.Client{Sample: sent.Sample, Sampled: sent.Sampled}, nil
}

// checkAllowed refuses a client unless it allows all programs that may run its job. No check can
// show that two programs have the same model, so only their builds count.
func (b backend) checkAllowed(client *spotcheck.Client) error {
	var others []string
	allowsThis := slices.ContainsFunc(client.Allowed, version.IsThisProgram)
	isRefused := false
	for _, program := range b.programs() {
		build := string(program)
		if build == "" || build == client.Sample.Build {
			continue
		}
		others = append(others, build)
		isAllowed := slices.Contains(client.Allowed, build) || (program == ownProgram() && allowsThis)
		isRefused = isRefused || !isAllowed
	}
	if !isRefused {
		return nil
	}
	return api.Errorf(api.Invalid, "the nodes have another program (build %s) than the client (%v), so the job "+
		"would lack any edit that only the client has: restart the nodes with the client's program, or add "+
		"--nodes-build %[1]s to run the model as the nodes have it", strings.Join(others, ","), client.Build())
}

// accepted returns Job.Client for a client that this node has checked. client may be nil.
func accepted(client *spotcheck.Client) string {
	if client != nil {
		client.CheckedBy = version.Build()
	}
	return spotcheck.Encode(client)
}

// admitBuild returns once the job's sample in the Raft log lets this node work. from is the point
// at which the task resumes.
func (e *executor) admitBuild(s *task, from saved.Point) error {
	member := spotcheck.NewMember(s.plan.Program, processesOf(s.job), s.me)
	awaited := ""
	for range wait.Poll(s.ctx, samplePoll) {
		logged := e.loggedSample(s.job)
		if logged == "" && !s.records() {
			continue // The recorder goes first, since it knows the sample of any checkpoint.
		}
		if logged == awaited && logged != "" {
			continue // The other members are still setting their work aside.
		}
		sample, err := spotcheck.Decode[spotcheck.Sample](logged)
		if err != nil {
			return err
		}
		was := cmp.Or(sample, from.Sample)
		if decision := s.plan.Decide(was, s.job.Gate.HasRolled()); decision.Action == compat.Repeat {
			if err := e.repeatJob(s, logged, was, decision); err != nil {
				return err
			}
			awaited = logged
			continue
		}
		if s.hasTooManyRegions() {
			return e.correct(s, nil)
		}
		step, err := member.Next(sample)
		if err != nil {
			return refusal(s.job, err)
		}
		if step == spotcheck.Work {
			s.plan.NoteBuilds(sample)
			return nil
		}
		if step == spotcheck.Replace && !e.sampleStays(s, logged, editedWait) {
			continue
		}
		if step != spotcheck.Hold {
			if err := e.compareBuild(s, sample, from); err != nil {
				return refusal(s.job, err)
			}
			sample = s.plan.Sample()
		}
		next := spotcheck.Encode(member.Holding(sample))
		if len(next) > maxSampleBytes {
			return fmt.Errorf("the sample by which nodes compare their programs has %d bytes, but the "+
				"cluster's log takes %d: give the model's series shorter names", len(next), maxSampleBytes)
		}
		if e.replaceSample(s, logged, next) {
			return nil
		}
	}
	return errDropped
}

// processesOf identifies the process of each member of a job.
func processesOf(job *control.Job) []string {
	processes := slices.Clone(job.Members)
	for i, boot := range job.Boots {
		processes[i] += "/" + boot
	}
	return processes
}

// replaceSample logs the job's next sample. It returns false if another member has replaced the
// logged sample first, or if the task is dropped.
func (e *executor) replaceSample(s *task, logged, next string) bool {
	command := &control.SetSample{Job: s.job.ID, Was: logged, Sample: next}
	// After a restart all members get here at once, and one command is enough.
	pause := time.Duration(s.me) * time.Millisecond
	for e.sampleStays(s, logged, pause) {
		if e.commitCommand(s.ctx, control.Command{SetSample: command}) == nil {
			return true
		}
		pause = sampleRetry
	}
	return false
}

// sampleStays waits for the given time. It returns false as soon as the job's sample differs from
// logged, or the task is dropped.
func (e *executor) sampleStays(s *task, logged string, pause time.Duration) bool {
	began := time.Now()
	for range wait.Poll(s.ctx, samplePoll) {
		if e.loggedSample(s.job) != logged {
			return false
		}
		if time.Since(began) >= pause {
			return true
		}
	}
	return false
}

// compareBuild repeats the logged sample, was, or takes the job's first sample if was is nil. The
// task's plan then has the sample to log. The error is a usage error if the models differ.
func (e *executor) compareBuild(s *task, was *spotcheck.Sample, from saved.Point) error {
	if was == nil {
		if err := e.checkFirstBuild(s, from); err != nil {
			return err
		}
		was = from.Sample
	}
	note, err := s.plan.SpotCheckOn(s.ctx, len(s.job.Members), was, false)
	if note = spotcheck.JoinNotes(was.RepeatLine(), note); note != "" {
		e.log.Warn(note, "job", s.job.ID)
	}
	return err
}

// checkFirstBuild compares the first build that runs a job with the job's checkpoint and client.
// The node that accepted the job may have had a different build.
func (e *executor) checkFirstBuild(s *task, from saved.Point) error {
	own := fmt.Sprintf("%s %d", s.plan.Model.Name, s.plan.Model.Version)
	if m := from.Manifest; m != nil && m.Model != own {
		return usage.Errorf("the run was started by another program with model and version %q, but this program has %q",
			m.Model, own)
	}
	client, err := session.DecodeSubmitter(s.job.Client)
	if client == nil {
		return err
	}
	if err = client.CheckVersion(e.models); err == nil {
		err = s.plan.CheckClient(s.ctx, client)
	}
	if err != nil {
		return fmt.Errorf("%v", err) // not wrapped, or refusal would add a second remedy
	}
	return nil
}

// refusal returns the error of a member that has failed the spot check. A new job fails, since
// nothing tells which of its nodes is right. Any other job continues without the member.
func refusal(job *control.Job, err error) error {
	switch {
	case !usage.Is(err):
		return err
	case job.Phase == control.Initialising && job.Restore == nil:
		return fmt.Errorf("its model differs from another node's model: %w: run the same build on all nodes", err)
	}
	return &control.Unable{Err: fmt.Errorf("%w: restart the node with that program", err)}
}

// loggedSample returns the newest Job.Sample that this node has read.
func (e *executorHost) loggedSample(job *control.Job) string {
	if e.job != nil { // it is nil in some tests
		if now := e.job(job.ID); now != nil {
			return now.Sample
		}
	}
	return job.Sample
}

// withSample returns a copy of run that is complete for the manifest of a committed
// checkpoint. The builds of all members enter the Raft log before the members' checkpoint does.
func (e *executorHost) withSample(run *saved.Run, job *control.Job) *saved.Run {
	sampled := *run
	sampled.Closing = e.takesClosing || job.Closing
	sampled.Sample, _ = spotcheck.Decode[spotcheck.Sample](e.loggedSample(job)) // checked by admitBuild
	return &sampled
}

// readLog waits until this node has applied all that the Raft log has committed. It fails only when
// ctx is done or the node stops.
func (n *Node) readLog(ctx context.Context) error { return n.cluster.Fresh(ctx) }
