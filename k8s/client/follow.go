package client

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/usage"
)

// once prints each notification only the first time. It is safe for concurrent use.
type once struct {
	mu     sync.Mutex
	said   map[string]bool
	notify func(string)
}

func newOnce(notify func(string)) *once { return &once{said: map[string]bool{}, notify: notify} }

func (o *once) say(key, line string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.said[key] {
		o.said[key] = true
		o.notify(line)
	}
}

// obstacle reports why something is waiting. Reasons that differ only in a quoted pod name are
// reported once.
func (o *once) obstacle(prefix, why string) {
	o.say(regexp.MustCompile(`pods "[^"]*"`).ReplaceAllString(why, ""), prefix+why)
}

// pod reports a pod's state. A reason for waiting is reported only for the first pod that has it.
func (o *once) pod(who string, p Pod) {
	key, why := p.uid+string(p.State), p.Why()
	if why != "" {
		why = ": " + why
	}
	switch {
	case p.Lost:
		o.say(p.uid+"lost", fmt.Sprintf("%s is lost in pod %s on %s", who, p.Name, p.Node))
	case p.State == Waiting && why != "" && p.Reason != "ContainerCreating":
		o.obstacle(who+" is waiting: ", p.Why())
	case p.State == Running:
		o.say(key, fmt.Sprintf("%s is running in pod %s on %s", who, p.Name, p.Node))
	case p.State == Failed && p.ExitCode != nil:
		o.say(key, fmt.Sprintf("%s ended with exit code %d%s", who, *p.ExitCode, why))
	case p.State == Failed:
		o.say(key, who+" was lost"+why)
	case p.State == Done:
		o.say(key, who+" is done")
	}
}

// Times of Follow, in polls.
const (
	// completePolls is how long a Job whose results are stored gets to complete.
	completePolls = 10
	// stallPolls is how long a job must be stalled before the first look into its store, and
	// relookPolls the time between later looks while pods that may still be working are lost.
	stallPolls  = 10
	relookPolls = 120
)

// Follow waits until a job is Done, Failed or Stopped, and returns its last status, as completed by
// Inspect. A job is Done once its results are stored, even if the Job cannot complete or is Gone.
// Meanwhile Follow reports changes of the pods through Notify and, if progress is set, how far the
// job has come.
func (c *Client) Follow(ctx context.Context, name string, progress bool) (*Job, error) {
	return c.FollowOrder(ctx, nil, name, progress)
}

// FollowOrder is Follow for the job that CarryOut has given an order. It fails if another command
// replaces that job, or if its pods cannot start. A nil order accepts any job.
func (c *Client) FollowOrder(ctx context.Context, order *study.Order, name string, progress bool) (*Job, error) {
	j, err := c.Status(ctx, name)
	if err != nil {
		return nil, err
	}
	if order != nil && order.Identity != identityOf(j.object) {
		return nil, replaced(name)
	}
	f := &follower{Client: c, job: j, unit: j.Unit(), notified: newOnce(c.notify), live: make(chan Pod), ended: map[int]Pod{}}
	f.releases = map[string]int{}
	f.ordered = order != nil
	f.latest.Store(new(*j))
	var streams sync.WaitGroup
	defer streams.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	selector := podsOf(j.object)
	streams.Go(func() { c.watchPods(ctx, selector, f.report) })
	if progress {
		streams.Go(func() { f.showLogs(ctx) })
	}
	if progress && j.Shape == "sweep" {
		streams.Go(func() { f.showSweep(ctx) })
	}
	if err := c.await(ctx, func() (bool, error) { return f.look(ctx) }); err != nil {
		return nil, err
	}
	return f.job, ctx.Err()
}

type follower struct {
	*Client
	// job is the last status.
	job      *Job
	unit     string
	notified *once
	// live has a receiver whenever no log is being read.
	live chan Pod
	// situation sums up the last status, and since is when it arose.
	situation string
	since     time.Time
	// consulted is the time of the last look into the store in this situation, or zero.
	consulted time.Time
	// releases counts the attempts to delete each held pod, by UID.
	releases map[string]int
	// ordered is set if the job is that of a study.Order, so that the user can correct it.
	ordered bool
	// misconfigured is since when no pod can start for lack of its image or a Secret, or zero.
	misconfigured time.Time

	// latest is a copy of job, for other goroutines.
	latest atomic.Pointer[Job]
	// isLedgerUnread is set while the progress of the whole sweep cannot be read.
	isLedgerUnread atomic.Bool

	mu sync.Mutex
	// ended holds, by exit code, the first pod that was seen to end with it, preferring a diagnosis.
	ended map[int]Pod
}

// report is safe for concurrent use.
func (f *follower) report(p Pod) {
	f.notified.pod(fmt.Sprint(f.unit, " ", p.Rank), p)
	f.mu.Lock()
	defer f.mu.Unlock()
	if p.ExitCode == nil {
		return
	}
	if first, ok := f.ended[*p.ExitCode]; !ok || (p.hasDiagnosis && !first.hasDiagnosis) {
		f.ended[*p.ExitCode] = p
	}
}

// look polls the job once, and reports whether it has ended.
func (f *follower) look(ctx context.Context) (done bool, err error) {
	j, err := f.Status(ctx, f.job.Name)
	if err == nil && f.ordered && identityOf(j.object) != identityOf(f.job.object) {
		return true, replaced(j.Name) // the store may hold the results of another study by now
	}
	if errors.As(err, new(*NotFoundError)) || (err == nil && j.object.UID != f.job.object.UID) {
		return true, f.concludeGone(ctx)
	} else if err != nil {
		return false, err
	}
	f.job = j
	f.latest.Store(new(*j))
	for _, p := range j.Pods {
		f.report(p)
	}
	f.reportLost(j, f.notified)
	if err := f.releaseHeldPods(ctx, j); err != nil {
		return false, err
	}
	lost := len(j.lostNodes()) > 0
	if now := fmt.Sprint(j.State, j.Succeeded, lost); now != f.situation {
		f.situation = now
		f.since = time.Now()
		f.consulted = time.Time{}
	}
	switch {
	case j.State == Done:
		return j.complete || lost || time.Since(f.since) > completePolls*f.poll, nil
	case j.State == Failed || j.State == Stopped:
		return true, f.Inspect(ctx, j)
	case j.State == Queued:
		f.notified.say(string(Queued), "waiting for admission to queue "+j.object.Labels[queueLabel])
	}
	for _, m := range j.Messages {
		f.notified.obstacle("", m)
	}
	if err := f.checkStart(j); err != nil {
		return false, err
	}
	if p := j.first(Running); p != nil {
		select {
		case f.live <- *p:
		default:
		}
	}
	due := (f.consulted.IsZero() && time.Since(f.since) > stallPolls*f.poll) ||
		(!f.consulted.IsZero() && lost && time.Since(f.consulted) > relookPolls*f.poll)
	if due && j.stalled() {
		f.consult(ctx, j)
		f.consulted = time.Now()
	}
	return j.State == Done, nil
}

func replaced(name string) error {
	return fmt.Errorf("another command has replaced job %s: see k8s status %[1]s", name)
}

// checkStart advises the user if the pods lack their image or a Secret, and gives up once that is
// no passing fault. Kubernetes would try for ever.
func (f *follower) checkStart(j *Job) error {
	i := slices.IndexFunc(j.Pods, func(p Pod) bool {
		return p.State == Waiting && (strings.Contains(p.Reason, "Image") || p.Reason == "CreateContainerConfigError")
	})
	hasStarted := slices.ContainsFunc(j.Pods, func(p Pod) bool { return p.State != Waiting })
	if !f.ordered || i < 0 || hasStarted {
		f.misconfigured = time.Time{}
		return nil
	}
	check := "--image " + containerOf(j.object).Image + " and the value imagePullSecrets"
	if !strings.Contains(j.Pods[i].Reason, "Image") {
		check = "--store-secret and the value extraEnv"
	}
	advice := "check " + check + "; a corrected command replaces the job"
	if f.misconfigured.IsZero() {
		f.misconfigured = time.Now()
		f.notified.say(advice, advice)
	}
	if time.Since(f.misconfigured) <= setupPolls*f.poll {
		return nil
	}
	return usage.Errorf("the pods of job %s cannot start (%s), and Kubernetes keeps trying: %s",
		j.Name, j.Pods[i].Why(), advice)
}

// concludeGone finds out how a job has ended whose Job has gone between two polls, as it does with
// ttlSecondsAfterFinished.
func (f *follower) concludeGone(ctx context.Context) error {
	j := f.job
	j.Gone = true
	j.Active = 0
	j.Pods = nil
	j.Messages = nil
	f.mu.Lock()
	if _, ok := f.ended[0]; ok {
		j.Succeeded = max(j.Succeeded, 1)
	}
	for _, code := range []int{codeInterrupted, codeBadUsage, codeFailed} {
		if p, ok := f.ended[code]; ok && j.State != Done {
			j.State = Failed
			j.ExitCode = code
			j.Reason = p.Message
		}
	}
	f.mu.Unlock()
	if j.Shape == "run" && j.Succeeded > 0 {
		j.markDone()
	} else if j.State != Failed || j.unexplained() {
		f.consult(ctx, j)
	}
	if j.State != Done && j.State != Failed {
		return cmp.Or(ctx.Err(), fmt.Errorf("job %s was deleted before it ended", j.Name))
	}
	return nil
}

// watchPods reports every change of the selected pods until ctx is done. Polling alone would miss
// the termination message of an evicted pod, which vanishes as soon as it has one.
func (c *Client) watchPods(ctx context.Context, selector string, changed func(Pod)) {
	for range wait.Poll(ctx, 4*c.poll) {
		if stream, err := c.request("GET", pods()).Param("labelSelector", selector).Param("watch", "true").Stream(ctx); err == nil {
			for events := json.NewDecoder(stream); ; {
				var event struct{ Object corev1.Pod }
				if events.Decode(&event) != nil {
					break
				}
				changed(newPod(&event.Object))
			}
			stream.Close()
		}
	}
}

// showLogs forwards the progress lines of one live pod after another. Those of a part serve only
// while the ledger cannot be read. A log that cannot be read is no reason to stop following the job.
func (f *follower) showLogs(ctx context.Context) {
	for {
		var p Pod
		select {
		case <-ctx.Done():
			return
		case p = <-f.live:
		}
		stream, err := f.request("GET", pods(), p.Name, "log").Param("container", containerName).Param("follow", "true").Param("tailLines", "1").Stream(ctx)
		if err != nil {
			continue
		}
		for lines := bufio.NewReader(stream); err == nil; {
			var line string
			line, err = lines.ReadString('\n')
			line = strings.TrimSuffix(line, "\n")
			isWanted := f.unit == "rank" || f.isLedgerUnread.Load()
			if (isWanted && isProgress(line)) || isAboutStoring(line) {
				f.notify(wordFullStore(progressOf(f.unit, p, line)))
			}
		}
		stream.Close()
	}
}
