package client

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/usage"
)

// logAttempts is how often the log of a pod that does not go on may fail before it is given up.
const logAttempts = 3

// Logs passes each line of a rank's log to print. If follow is set, it reconnects if the stream
// closes, and continues with the pods that replace the current one, until the rank is done or the
// job has ended or is gone.
func (c *Client) Logs(ctx context.Context, name string, rank int, follow bool, print func(line string) error) error {
	j, err := c.Status(ctx, name)
	if err != nil {
		return err
	}
	if rank < 0 || rank >= j.Ranks {
		return usage.Errorf("job %s has no %s %d: choose --rank from 0 to %d", name, j.Unit(), rank, j.Ranks-1)
	}
	r := &rankLog{Client: c, job: j, rank: rank, print: print, passed: map[string]bool{}, notified: newOnce(c.notify)}
	started := r.started()
	for _, p := range started[:max(len(started)-1, 0)] {
		r.passed[p.uid] = true
	}
	if follow {
		return r.follow(ctx)
	}
	if len(started) == 0 {
		return r.noLog()
	}
	log := &podLog{pod: started[len(started)-1], print: print}
	if err := c.readLog(ctx, log, false); err != nil {
		return err
	}
	return log.flush()
}

// rankLog follows the pods of one rank.
type rankLog struct {
	*Client
	// job is the latest status of the Job, and never that of a successor with its name.
	job   *Job
	rank  int
	print func(line string) error
	// passed holds the UIDs of the pods whose log is not, or no longer, to be read.
	passed   map[string]bool
	notified *once
}

// errJobGone ends the log of a job that was deleted, as ttlSecondsAfterFinished does.
var errJobGone = errors.New("the job is gone")

// refresh updates the job's status, and says what the job waits for.
func (r *rankLog) refresh(ctx context.Context) error {
	j, err := r.Status(ctx, r.job.Name)
	if errors.As(err, new(*NotFoundError)) || (err == nil && j.object.UID != r.job.object.UID) {
		return errJobGone
	} else if err != nil {
		return err
	}
	r.job = j
	if !r.over() {
		for _, m := range j.Messages {
			r.notified.obstacle("", m)
		}
	}
	return nil
}

// started returns the rank's pods that may have a log, oldest first.
func (r *rankLog) started() []Pod {
	return slices.DeleteFunc(slices.Clone(r.job.Pods), func(p Pod) bool { return p.Rank != r.rank || p.State == Waiting })
}

// over reports whether the rank gets no further pod.
func (r *rankLog) over() bool {
	state := r.job.State
	return state == Done || state == Failed || state == Stopped || slices.ContainsFunc(r.started(), func(p Pod) bool { return p.State == Done })
}

// podState reports whether a pod exists, whether it has ended or been replaced, and whether it
// should go on. A pod of a job that is over may do neither: it is about to end, or is lost.
func (r *rankLog) podState(uid string) (exists, ended, goesOn bool) {
	started := r.started()
	i := slices.IndexFunc(started, func(p Pod) bool { return p.uid == uid })
	if i < 0 {
		return false, false, false
	}
	ended = started[i].State == Done || started[i].State == Failed || i < len(started)-1
	return true, ended, !ended && !r.over()
}

func (r *rankLog) noLog() error {
	j := r.job
	return fmt.Errorf("%s %d has no pod with a log, and job %s is %s: see k8s status %[3]s -n %[5]s", j.Unit(), r.rank, j.Name, j.State, r.Namespace)
}

func (r *rankLog) follow(ctx context.Context) error {
	var last *podLog
	for {
		var next *Pod
		err := r.await(ctx, func() (bool, error) {
			if err := r.refresh(ctx); err != nil {
				return false, err
			}
			started := r.started()
			if i := slices.IndexFunc(started, func(p Pod) bool { return !r.passed[p.uid] }); i >= 0 {
				next = &started[i]
			}
			return next != nil || r.over(), nil
		})
		if next != nil {
			if last != nil && last.lost != nil {
				r.notify(last.lost.Error())
			}
			if last != nil {
				r.notify(fmt.Sprintf("%s %d continues in pod %s", r.job.Unit(), r.rank, next.Name))
			}
			last, r.passed[next.uid] = &podLog{pod: *next, print: r.print}, true
			err = r.followPod(ctx, last)
		}
		switch {
		case errors.Is(err, errJobGone):
			r.notify(fmt.Sprintf("job %s was deleted", r.job.Name))
			return nil
		case err != nil:
			return err
		case next == nil && last == nil:
			return r.noLog()
		case next == nil:
			return last.lost
		}
	}
}

// followPod reads the log of a pod to its end. The end of a stream does not tell that: proxies and
// the kubelet close streams early, and without an error. The log is complete once the pod has ended
// and a further reading brings nothing.
func (r *rankLog) followPod(ctx context.Context, log *podLog) error {
	for failures := 0; ; {
		exists, ended, goesOn := r.podState(log.pod.uid)
		if !exists {
			return nil
		}
		before := log.progress.Load()
		err := r.readWatched(ctx, log, goesOn)
		news := log.progress.Load() != before
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case log.printErr != nil, apierrors.IsForbidden(err):
			return err
		case news:
			failures = 0
		case err == nil && ended:
			return log.flush()
		case err != nil && !goesOn:
			if failures++; failures == logAttempts {
				log.lost = fmt.Errorf("the rest of the log of pod %s cannot be read: %s", log.pod.Name, logTrouble(err))
				return nil
			}
		case err != nil && !apierrors.IsNotFound(err):
			r.notified.say(log.pod.uid, fmt.Sprintf("the log of pod %s cannot be read; retrying: %s", log.pod.Name, logTrouble(err)))
		}
		if !news || !ended {
			_ = wait.Sleep(ctx, r.poll) // await sees the end of ctx
		}
		if err := r.await(ctx, func() (bool, error) { err := r.refresh(ctx); return err == nil, err }); err != nil {
			return err
		}
	}
}

// logTrouble says why a log could not be read. The API server has just answered, so it is the
// pod's machine that is out of reach.
func logTrouble(err error) string {
	if unreachable, ok := errors.AsType[*UnreachableError](err); ok {
		return unreachable.Err.Error()
	}
	return err.Error()
}

// readWatched is readLog, but gives up on a silent stream once the pod should not go on. The stream
// from a lost machine stays open.
func (r *rankLog) readWatched(ctx context.Context, log *podLog, follow bool) error {
	reading, cancel := context.WithCancel(ctx)
	defer cancel()
	watcher := *r // its refreshes are its own
	defer wait.Beside(reading, func(reading context.Context) {
		for {
			before := log.progress.Load()
			if wait.Sleep(reading, r.silence) != nil {
				return
			}
			if log.printing.Load() || log.progress.Load() != before {
				continue
			}
			err := watcher.refresh(reading)
			if _, _, goesOn := watcher.podState(log.pod.uid); !goesOn || errors.Is(err, errJobGone) {
				cancel()
			}
		}
	})()
	err := r.readLog(reading, log, follow)
	if err != nil && log.printErr == nil && reading.Err() != nil {
		return errors.New("its machine is not responding")
	}
	return err
}

// podLog prints each line of a pod's log once, however often it is read.
type podLog struct {
	pod   Pod
	print func(line string) error
	// since is where the next reading starts. The API takes whole seconds, and the times of
	// standard output and error interleave, so it is a second or two before the last line.
	since time.Time
	// recent holds the printed lines that such a reading brings again.
	recent []stampedLine
	// unfinished is the end of the last reading if that had no line break, and may have been cut.
	unfinished string
	printErr   error
	// lost says why the log could not be read to its end.
	lost error
	// progress counts the printed lines.
	progress atomic.Int64
	printing atomic.Bool
}

type stampedLine struct {
	at time.Time
	// raw is the line as the kubelet sends it, with its time.
	raw string
}

// readLog prints the lines of a log that have not been printed yet.
func (c *Client) readLog(ctx context.Context, log *podLog, follow bool) error {
	r := c.request("GET", pods(), log.pod.Name, "log").Param("container", containerName).Param("follow", fmt.Sprint(follow)).Param("timestamps", "true")
	if !log.since.IsZero() {
		r.Param("sinceTime", log.since.UTC().Format(time.RFC3339))
	}
	stream, err := r.Stream(ctx)
	if err != nil {
		return c.classify(ctx, err)
	}
	defer stream.Close()
	printed := map[string]int{}
	for _, line := range log.recent {
		printed[line.raw]++
	}
	for lines := bufio.NewReader(stream); ; {
		raw, err := lines.ReadString('\n')
		switch {
		case err == io.EOF:
			log.unfinished = raw
			return nil
		case err != nil:
			return fmt.Errorf("reading the log: %w", err)
		case printed[raw] > 0:
			printed[raw]--
		case log.add(raw) != nil:
			return log.printErr
		}
	}
}

// add prints a line and remembers it.
func (l *podLog) add(raw string) error {
	text := strings.TrimSuffix(raw, "\n")
	stamp, rest, _ := strings.Cut(text, " ")
	at, err := time.Parse(time.RFC3339Nano, stamp)
	if err != nil { // a message of the kubelet
		at, rest = l.since, text
	} else if since := at.Truncate(time.Second).Add(-time.Second); since.After(l.since) {
		l.since = since
		l.recent = slices.DeleteFunc(l.recent, func(line stampedLine) bool { return line.at.Before(since) })
	}
	l.recent = append(l.recent, stampedLine{at, raw})
	l.printing.Store(true)
	l.printErr = l.print(rest)
	l.progress.Add(1)
	l.printing.Store(false)
	return l.printErr
}

// flush prints a last line that has no line break.
func (l *podLog) flush() error {
	if l.unfinished == "" {
		return nil
	}
	return l.add(l.unfinished)
}
