package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// backend implements api.Backend for a node.
type backend struct{ *Node }

var _ api.Backend = backend{}

// watchEvery is the interval at which the progress of a watched job is polled.
const watchEvery = 200 * time.Millisecond

// Submit implements api.Backend.
func (b backend) Submit(ctx context.Context, s api.Submission) (string, error) {
	client, err := b.clientOf(s)
	if err != nil {
		return "", err
	}
	if s.Spec.Sweep {
		return b.submitSweep(ctx, s, client)
	}
	var from *control.Origin
	var manifest *checkpoint.Manifest
	var archived saved.Settings
	end := s.Spec.End
	if s.From != "" {
		if from, manifest, archived, err = b.origin(ctx, &s); err != nil {
			return "", err
		}
	}
	brief := &b.config.brief
	if b.config.isLocal() {
		s.Spec.Rules = brief.Rules
	}
	path, err := scenario.CheckBundle(s.Bundle)
	if err != nil {
		return "", api.Errorf(api.Invalid, "%v", err)
	}
	passed, err := b.check(ctx, s.Bundle, &check{
		Name: s.Name, Spec: s.Spec, Client: client, From: from, Archived: archived, Sample: saved.PointOf(manifest).Sample,
	})
	if err != nil {
		return "", err
	}
	job := &passed.Job
	if from != nil {
		if err := b.setOriginsEnd(ctx, &s, end, from, passed.Run); err != nil {
			return "", err
		}
	}
	saves := s.Spec.Checkpoints != (control.Checkpoints{})
	job.Closing = passed.TakesClosing && saves && !b.config.Control.Disposable
	job.Key = s.Key
	job.Name = cmp.Or(s.Name, session.ScenarioName(path))
	job.Spec = s.Spec
	job.Team.MaxNodes = s.MaxNodes
	job.From = from
	study := &job.Team.Study
	if from != nil && end != "" {
		*study = team.Study{} // it describes the archived run
	} else if from != nil {
		study.Span = max(study.Span-from.Checkpoint.At.Seconds(), 0)
	}
	pace := job.Pace
	job.After = brief.After
	if brief.Start != nil {
		job.From = control.NewOrigin("the run directory", *brief.Start)
	}
	if brief.Paused {
		job.Pace = standstill
	}
	bundles := [][]byte{s.Bundle}
	if packed, err := b.startingGate(ctx, from, s.Spec.Participants, passed.MayStretch, passed.WantsGovernor); err != nil {
		return "", err
	} else if len(packed) > 0 {
		job.Gate, bundles = stored.Hash(packed), append(bundles, packed)
	}
	id, err := b.enqueue(ctx, job, bundles...)
	if err == nil && job.Pace == standstill {
		b.group.Go(func() { b.pauseAtStart(id, pace) })
	}
	return id, err
}

// enqueue appends a job and its bundles to the Raft log, and returns the job's ID. The first bundle
// is the scenario, and the second, if any, that of job.Gate.
func (b backend) enqueue(ctx context.Context, job *control.Submit, bundles ...[]byte) (string, error) {
	job.Bundle, job.User = stored.Hash(bundles[0]), api.Caller(ctx)
	b.bindToPrograms(job, bundles[0])
	if err := cmp.Or(b.identify(ctx, job, bundles[0]), b.checkSpace(ctx, job)); err != nil {
		return "", err
	}
	answer, err := b.commitWithBundles(ctx, control.Command{Submit: job}, bundles...)
	return answer.Job, err
}

// commitWithBundles is commitCommand for a command that needs bundles in the replicated state. The
// state may drop a bundle of ended jobs at any moment, and the bundle is then uploaded again.
func (b backend) commitWithBundles(
	ctx context.Context, cmd control.Command, bundles ...[]byte,
) (answer control.Answered, err error) {
	const attempts = 4
	for attempt := range attempts {
		for _, data := range bundles {
			hash := stored.Hash(data)
			if attempt == 0 && b.bundle(hash) != nil { // after a refusal, this node's state may be stale
				continue
			}
			if err := b.upload(ctx, hash, data); err != nil {
				return answer, err
			}
		}
		answer, err = b.commitCommand(ctx, cmd)
		if err == nil || !control.BundleMissing(err.Error()) {
			break
		}
	}
	return answer, err
}

// upload appends a bundle to the Raft log in pieces. Repeating a piece has no effect.
func (b backend) upload(ctx context.Context, hash string, data []byte) error {
	for at := 0; at < len(data); at += control.MaxPiece {
		part := data[at:min(at+control.MaxPiece, len(data))]
		if _, err := b.commitCommand(ctx, control.Command{Upload: &control.Upload{Hash: hash, Size: len(data), Offset: at, Data: part}}); err != nil {
			return err
		}
	}
	return nil
}

// commitCommand appends a command to the Raft log and returns its answer. It waits until this node
// has applied the command too, so that the client's next read sees the change.
func (b backend) commitCommand(ctx context.Context, cmd control.Command) (control.Answered, error) {
	cmd.Key, cmd.At = rand.Text(), time.Now().UnixMilli()
	ctx, cancel := context.WithTimeout(ctx, b.config.OrderFor)
	defer cancel()
	answer, err := b.apply(ctx, cmd)
	if err != nil {
		return answer, api.Errorf(api.Unavailable, "no coordinator accepted the request within %v: %v; check the cluster with simnode nodes", b.config.OrderFor, err)
	}
	if answer.Error != "" {
		return answer, api.Errorf(api.Conflict, "%s", answer.Error)
	}
	return answer, b.applied(ctx, cmd.Key)
}

// applied waits until this node has applied the command with the given key. It does not wait on a
// node that cannot follow the log, whose answers say that they are stale.
func (b backend) applied(ctx context.Context, key string) error {
	if b.checkFollowsLog() != nil {
		return nil
	}
	ctx, cancel := wait.Either(ctx, b.ctx)
	defer cancel()
	hasKey := func(a control.Answered) bool { return a.Key == key }
	switch {
	case b.machine.await(ctx, func(s *control.State) bool { return slices.ContainsFunc(s.Keys, hasKey) }):
		return nil
	case b.checkFollowsLog() != nil:
		return nil
	case b.ctx.Err() != nil:
		return api.Errorf(api.Unavailable, "this node is shutting down; try another node")
	}
	return api.Errorf(api.Unavailable, "the request succeeded, but this node has not caught up yet; check again in a moment")
}

// apply appends a command to the Raft log and returns its answer. The caller sets cmd.Key.
func (n *Node) apply(ctx context.Context, cmd control.Command) (answer control.Answered, err error) {
	data, err := control.MarshalCommand(cmd)
	if err != nil {
		return answer, err
	}
	if data, err = n.cluster.Apply(ctx, data); err != nil {
		return answer, err
	}
	return answer, json.Unmarshal(data, &answer)
}

// Fresh implements api.Backend.
func (b backend) Fresh(ctx context.Context) error {
	err := b.cluster.Fresh(ctx)
	if err == nil {
		return nil
	}
	if fault := b.checkFollowsLog(); fault != nil {
		return fmt.Errorf("%w; %w", err, fault)
	}
	return err
}

// Cluster implements api.Backend.
func (b backend) Cluster() api.ClusterStatus {
	leader, term := b.cluster.Leader()
	return api.ClusterStatus{Cluster: b.config.Cluster, Node: b.config.Name, Leader: leader, Term: term}
}

// Jobs implements api.Backend.
func (b backend) Jobs() []*control.Job {
	var list []*control.Job
	for _, job := range b.machine.state.Load().Jobs {
		list = append(list, withLastLoss(b.ended.displayed(job)))
	}
	return list
}

// job returns a job as it is shown to users, or nil if there is no such job.
func (b backend) job(id string) *control.Job {
	job := b.machine.state.Load().Job(id)
	if job == nil {
		return nil
	}
	return withLastLoss(b.ended.displayed(job))
}

// FindJob is job, for package api.
func (b backend) FindJob(id string) *control.Job { return b.job(id) }

// displayedJob returns a job as it is shown to users. A job whose model could not compute its
// results is shown as failed, although it ran to its end. A job that was stopped gets a reason
// such as "stopped by a user at TIME", unless it has one already.
func displayedJob(job *control.Job) *control.Job {
	r, err := decodeResult(job)
	if err != nil || r == nil {
		return withAdvice(job)
	}
	seen := *job
	switch {
	case r.Failure != "":
		seen.Phase, seen.Reason = control.Failed, r.Failure
	case r.Interrupted && job.Reason == "":
		seen.Reason = stopText(job, r.Reached)
	}
	return withAdvice(&seen)
}

// progressOf returns the progress of a job.
func (b backend) progressOf(ctx context.Context, job *control.Job) api.Progress {
	if job.Phase.Ended() {
		return finalProgress(job)
	}
	p := api.Progress{Phase: job.Phase, Reason: job.Reason}
	if began := b.machine.beganAt(job.ID); began > 0 {
		p.Wall = max(time.Since(time.UnixMilli(began)), 0)
	}
	if c := job.Newest(); c != nil && (job.Away || job.Epoch == 0) {
		p.Now = c.At
	}
	if !job.Active() {
		p.Wall, p.Reason = 0, job.Explanation()
		if job.Waiting() {
			p.Reason, p.Cause = b.waits(job)
		} else if job.Cause == control.LacksNodes {
			p.Cause = diagnosis.LacksNodes
		}
		return p
	}
	p.Pace = job.Pace
	now, why := b.progressSource.progress(ctx, job.ID)
	if now == nil {
		now = &progress{}
		now.waitFor(diagnosis.NoCoordinator, why)
	}
	b.progressSource.last.fill(job.ID, job.Epoch, now)
	p.Now = now.Now
	p.End = now.End
	p.Done = now.Done
	p.Stretch = stretchOf(job, now.Now)
	p.Events = now.Events
	p.Rate = now.Rate
	p.Reason = now.Waits
	p.Cause = now.Cause
	p.CheckpointTrouble = now.Unsaved
	p.Sweep, p.Reason = now.Sweep, cmp.Or(p.Reason, job.Explanation())
	if !now.LacksNodes { // or the reason names them already
		p.Reason = job.WithUnhealthy(p.Reason, b.nodes.all())
	}
	return p
}

// decodeResult returns the result of a job that has ended as the Raft log holds it, or else nil.
func decodeResult(job *control.Job) (*result, error) {
	if len(job.Result) == 0 || !job.Phase.Ended() {
		return nil, nil
	}
	r := &result{}
	if err := json.Unmarshal(job.Result, r); err != nil {
		return nil, fmt.Errorf("the result of %s in the log cannot be read: %w", job.ID, err)
	}
	return r, nil
}

// Watch implements api.Backend.
func (b backend) Watch(ctx context.Context, id string) (<-chan api.Progress, error) {
	if err := b.checkCurrent(ctx); err != nil {
		return nil, err
	}
	if b.machine.state.Load().Job(id) == nil {
		return nil, api.Errorf(api.NotFound, "no job %q", id)
	}
	return stream(ctx, b.Node, 1, func(ctx context.Context, out chan<- api.Progress) { b.watch(ctx, id, out) }), nil
}

// stream returns a channel with room for size values, which fill sends on a goroutine of the node.
// The context of fill is also done when the node shuts down. The channel closes when fill returns.
func stream[T any](ctx context.Context, n *Node, size int, fill func(context.Context, chan<- T)) <-chan T {
	out := make(chan T, size)
	n.group.Go(func() {
		defer close(out)
		ctx, cancel := wait.Either(ctx, n.ctx)
		defer cancel()
		fill(ctx, out)
	})
	return out
}

func (b backend) watch(ctx context.Context, id string, out chan<- api.Progress) {
	var last api.Progress
	for first, tick := true, time.Tick(watchEvery); ; first = false {
		_, updated := b.machine.watch()
		job := b.job(id)
		if job == nil || b.checkCurrent(ctx) != nil {
			return
		}
		if p := b.followedProgress(ctx, job); first || p != last {
			if !wait.Send(ctx, out, p) {
				return
			}
			last = p
		}
		if job.Phase.Ended() || !b.changed(ctx, job, updated, tick) {
			return
		}
	}
}

// changed waits for the next tick, or until the job changes its phase or is forgotten. It returns
// false if ctx is done.
func (b backend) changed(ctx context.Context, job *control.Job, updated <-chan struct{}, tick <-chan time.Time) bool {
	for {
		select {
		case <-ctx.Done():
			return false
		case <-tick:
			return true
		case <-updated:
			var state *control.State
			state, updated = b.machine.watch()
			if now := state.Job(job.ID); now == nil || now.Phase != job.Phase {
				return true
			}
		}
	}
}

// Save implements api.Backend.
func (b backend) Save(ctx context.Context, id string) error {
	_, err := b.commitCommand(ctx, control.Command{Save: &control.Save{Job: id}})
	return err
}

// Ready implements api.Backend.
func (b backend) Ready() error {
	err := b.checkJoined()
	problem := b.health()[b.config.Name].Problem()
	switch {
	case problem == "":
		return err
	case err != nil:
		return fmt.Errorf("%w; this node is unhealthy: %s", err, problem)
	}
	return fmt.Errorf("%w: %s", api.ErrUnhealthy, problem)
}

// checkJoined returns an error unless this node has a leader and has read the log.
func (b backend) checkJoined() error {
	if leader, _ := b.cluster.Leader(); leader == "" {
		if why := b.cluster.WhyNoLeader(); why != "" {
			return errors.New("the cluster has no coordinator: " + why)
		}
		return errors.New("the cluster has no coordinator yet")
	}
	if b.machine.state.Load().Cluster == "" {
		return errors.New("this node has not read the cluster's log yet")
	}
	return nil
}

// plannedEnd returns the end time of a run that has reached a time, or 0 if it has none.
func plannedEnd(p *sim.Program, reached sim.Time) sim.Time {
	if p.End == sim.Never {
		return 0
	}
	return p.Horizon(reached)
}
