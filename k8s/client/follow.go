package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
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
	case p.State == Waiting && why != "" && p.Reason != "ContainerCreating":
		o.obstacle(who+" waits: ", p.Why())
	case p.State == Running:
		o.say(key, fmt.Sprintf("%s runs in pod %s on %s", who, p.Name, p.Node))
	case p.State == Failed && p.ExitCode != nil:
		o.say(key, fmt.Sprintf("%s ended with exit code %d%s", who, *p.ExitCode, why))
	case p.State == Failed:
		o.say(key, who+" was lost"+why)
	case p.State == Done:
		o.say(key, who+" is done")
	}
}

// Follow waits until a job is Done, Failed or Stopped, and returns its last status. Meanwhile it
// reports changes of the pods through Notify and, if progress is set, forwards the progress lines
// of one pod.
func (c *Client) Follow(ctx context.Context, name string, progress bool) (*Job, error) {
	j, err := c.Status(ctx, name)
	if err != nil {
		return nil, err
	}
	uid, selector, unit, notified := j.object.UID, podsOf(j.object), j.Unit(), newOnce(c.notify)
	reportPod := func(p Pod) { notified.pod(fmt.Sprint(unit, " ", p.Rank), p) }

	var streams sync.WaitGroup
	defer streams.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	streams.Go(func() { c.watchPods(ctx, selector, reportPod) })
	live := make(chan Pod) // has a receiver whenever no log is being read
	if progress {
		streams.Go(func() { c.showProgress(ctx, live, unit) })
	}

	err = c.await(ctx, func() (done bool, err error) {
		j, err = c.Status(ctx, name)
		if errors.As(err, new(*NotFoundError)) || err == nil && j.object.UID != uid {
			err = fmt.Errorf("job %s was deleted before it ended", name)
		}
		if err != nil {
			return false, err
		}
		for _, p := range j.Pods {
			reportPod(p)
		}
		if j.State == Done || j.State == Failed || j.State == Stopped {
			return true, nil
		}
		if j.State == Queued {
			notified.say(string(Queued), "waiting for admission to queue "+j.object.Labels[queueLabel])
		}
		for _, m := range j.Messages {
			notified.obstacle("", m)
		}
		if p := j.first(Running); p != nil {
			select {
			case live <- *p:
			default:
			}
		}
		return false, nil
	})
	return j, err
}

// watchPods reports every change of the selected pods until ctx is done. Polling alone would miss
// the termination message of an evicted pod, which vanishes as soon as it has one.
func (c *Client) watchPods(ctx context.Context, selector string, changed func(Pod)) {
	for {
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
		select {
		case <-ctx.Done():
			return
		case <-time.After(4 * c.poll):
		}
	}
}

// showProgress forwards the progress lines of one live pod after another. It ignores a log that
// cannot be read, which is no reason to stop following the job.
func (c *Client) showProgress(ctx context.Context, live <-chan Pod, unit string) {
	// The log also contains the pod's log records and its summary.
	isProgress := regexp.MustCompile(`^(\d+ %  |[\d,]+ runs, |(job-\d+|the run) is |setting up |checkpointing recovered)|; the run continues and will retry$`)
	for {
		var p Pod
		select {
		case <-ctx.Done():
			return
		case p = <-live:
		}
		stream, err := c.request("GET", pods(), p.Name, "log").Param("container", containerName).Param("follow", "true").Param("tailLines", "1").Stream(ctx)
		if err != nil {
			continue
		}
		_ = eachLine(stream, func(line string) error {
			if isProgress.MatchString(line) {
				if unit == "part" { // a part knows only its own share
					line = fmt.Sprintf("part %d: %s", p.Rank, line)
				}
				c.notify(line)
			}
			return nil
		})
		stream.Close()
	}
}
