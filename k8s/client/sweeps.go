package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
)

// This file reads the ledger of a sweep that is not done.
//
// A large sweep fills its quota or its cluster, so its status is read in the pod of a running part.
// That reading gives up when the pod's memory is short, and a transfer pod then takes its place.

const (
	// watchTime is how long one process in a part's pod reports the status. The limit ends a process
	// whose client has gone.
	watchTime = 30 * time.Minute
	// rewatchPolls is the pause, in polls, after a part has not been able to report the status.
	rewatchPolls = 60
)

// SweepReport is one reading of a ledger. It is zero if no sweep has begun there.
type SweepReport struct {
	// Status is the JSON of a sweep.Status, and Line is its line of progress.
	Status json.RawMessage `json:"status,omitempty"`
	Line   string          `json:"line,omitempty"`
	// IsFinished is set if the sweep has its complete results.
	IsFinished bool `json:"finished,omitempty"`
}

// mayHaveRuns reports whether a job is a sweep that is not done, and whose pods may have stored runs.
func (c *Client) mayHaveRuns(ctx context.Context, j *Job) bool {
	return j.Shape == "sweep" && j.State != Done && j.ExitCode != codeBadUsage && !c.isEmpty(ctx, j.place)
}

// ReadSweep sets Sweep and Progress of a sweep that is not done. The job's own status is usable
// without them, so an error is only reported to the user.
func (c *Client) ReadSweep(ctx context.Context, j *Job) {
	if !c.mayHaveRuns(ctx, j) {
		return
	}
	var last SweepReport
	keep := func(r SweepReport) { last = r }
	err := errNoPart
	if p := j.first(Running); p != nil && !j.isLogSilent {
		err = c.readInPart(ctx, j, *p, 0, keep)
	}
	if err != nil {
		err = c.readInTransferPod(ctx, j, keep)
	}
	switch {
	case ctx.Err() != nil:
	case err != nil:
		c.notify(unreadLedger(j, err))
	case last.IsFinished && j.State != Running: // that is the sweep of an earlier job
	case last.Status != nil:
		j.Sweep = last.Status
		j.Progress = last.Line
	}
}

var errNoPart = errors.New("no part is running")

func unreadLedger(j *Job, err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		err = errors.New("no response in time")
	}
	return fmt.Sprintf("cannot read how far the whole sweep of job %s has come: %v", j.Name, err)
}

// readInPart reads the ledger in the pod of a part: once, or for the given time.
func (c *Client) readInPart(
	ctx context.Context, j *Job, p Pod, duration time.Duration, see func(SweepReport),
) error {
	ctx, cancel := context.WithTimeout(ctx, duration+consultTimeout)
	defer cancel()
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{containerOf(j.object)}}}
	pod.Name = p.Name
	return transfer{client: c, pod: pod}.readLedger(ctx, j, duration, see)
}

// readInTransferPod reads the ledger once, unless a pod for that would have to wait.
func (c *Client) readInTransferPod(ctx context.Context, j *Job, see func(SweepReport)) error {
	ctx, cancel := context.WithTimeout(ctx, consultTimeout)
	defer cancel()
	p := j.place
	p.cannotWait = true
	return c.withTransferPod(ctx, p, func(t transfer) error { return t.readLedger(ctx, j, 0, see) })
}

func (t transfer) readLedger(ctx context.Context, j *Job, duration time.Duration, see func(SweepReport)) error {
	read := func(r io.Reader) error {
		for in := json.NewDecoder(r); ; {
			var report SweepReport
			switch err := in.Decode(&report); {
			case err == io.EOF:
				return nil
			case err != nil:
				return err
			}
			see(report)
		}
	}
	return t.receive(ctx, read, "sweep-status", j.Results, duration.String())
}

// showSweep reports the progress of the whole sweep while a part runs, until ctx is done.
func (f *follower) showSweep(ctx context.Context) {
	show := func(r SweepReport) {
		f.isLedgerUnread.Store(false)
		if r.Line != "" {
			f.notify(r.Line)
		}
	}
	for pause := stallPolls; wait.Sleep(ctx, time.Duration(pause)*f.poll) == nil; {
		pause = stallPolls
		j := f.latest.Load()
		p := j.first(Running)
		if p == nil || f.watchInPart(ctx, j, *p, show) == nil {
			continue
		}
		// The end of a pod ends the reading before the status of the job shows that.
		if wait.Sleep(ctx, stallPolls*f.poll) != nil || !f.isRunning(*p) {
			pause = 0
			continue
		}
		pause = rewatchPolls
		if err := f.readInTransferPod(ctx, j, show); err != nil && ctx.Err() == nil {
			f.isLedgerUnread.Store(true)
			f.notified.say("ledger", unreadLedger(j, err))
		}
	}
}

// watchInPart reads the ledger in the pod of a part for as long as that runs. The stream from a lost
// machine would stay open.
func (f *follower) watchInPart(ctx context.Context, j *Job, p Pod, see func(SweepReport)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer wait.Beside(ctx, func(ctx context.Context) {
		for range wait.Poll(ctx, f.poll) {
			if !f.isRunning(p) {
				cancel()
			}
		}
	})()
	return f.readInPart(ctx, j, p, watchTime, see)
}

// isRunning reports whether a pod was running at the last poll. It is safe for concurrent use.
func (f *follower) isRunning(p Pod) bool {
	return slices.ContainsFunc(f.latest.Load().Pods, func(now Pod) bool {
		return now.uid == p.uid && now.State == Running && !now.Lost
	})
}

// FetchSoFar is like Fetch, for the partial results of a sweep that is not done. A transfer pod
// computes them, and changes nothing in the store. They do not replace complete results, so
// FetchSoFar also returns the directory that has them. text is nil if the sweep has no runs yet.
func (c *Client) FetchSoFar(ctx context.Context, j *Job, dir string) (text []byte, where string, err error) {
	if !c.mayHaveRuns(ctx, j) {
		return nil, "", nil
	}
	p := j.place
	p.setsUpModel = true
	receive := func(arriving string) (names []string, err error) {
		unpack := func(r io.Reader) (err error) {
			names, err = unpackResults(r, arriving)
			return err
		}
		err = c.withTransferPod(ctx, p, func(t transfer) error {
			t.launcher = launcherOf(j)
			return t.receive(ctx, unpack, "get-so-far", j.Results)
		})
		return names, err
	}
	got, err := c.fetch(ctx, j, dir, receive)
	if diagnosis.Of(err).Cause == diagnosis.NothingStored {
		return nil, "", nil
	}
	return got.summary, got.dir, err
}

// launcherOf returns the arguments with which the image's program becomes the job's program from the
// store, or nil if the job has none or is gone.
func launcherOf(j *Job) (args []string) {
	if j.object == nil {
		return nil
	}
	_, program := commandOf(j.object)
	if len(program) == 0 {
		return nil
	}
	for _, arg := range program {
		args = append(args, strings.ReplaceAll(arg, "$$", "$"))
	}
	return append(args, "--")
}
