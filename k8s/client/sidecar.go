package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// A cluster may inject a container into each pod, such as the proxy of a service mesh. If that
// sidecar outlives simnode, the pod is held: the Job counts it as active, and neither ends nor
// starts another pod in its place. The client then applies the Job's rules itself.
//
// A sidecar that ends with 143 or 137, as most do when they are told to, fails its pod even if
// simnode is done. The chart's Job then gives up that index rather than repeat it, and the Job of a
// sweep continues with the others. So its count of failed indexes may include finished parts.

// releasePolls is the number of polls in which Follow tries to delete a held pod.
const releasePolls = 10

// sidecarOf returns a container that keeps a pod alive after simnode has ended, or "".
func sidecarOf(status corev1.PodStatus) string {
	if status.Phase == corev1.PodSucceeded || status.Phase == corev1.PodFailed {
		return ""
	}
	for _, c := range status.ContainerStatuses {
		if c.State.Terminated == nil {
			return c.Name
		}
	}
	return ""
}

// failsJob reports whether the chart's podFailurePolicy fails the Job of a pod that has ended.
func (p Pod) failsJob() bool {
	fatal := []int{codeFailed, codeBadUsage, codeInterrupted}
	return !p.disrupted && slices.Contains(fatal, *p.ExitCode)
}

// countUncounted adds the ranks or parts that are done although their pods have failed.
func (j *Job) countUncounted() {
	for _, p := range j.Pods {
		// Any other index is repeated.
		if !p.uncounted || !j.indexHasFailed(p.Rank) {
			continue
		}
		later := func(q Pod) bool { return q.Rank == p.Rank && q.created.After(p.created) }
		if !slices.ContainsFunc(j.Pods, later) {
			j.Succeeded++
			j.concludeIfDone()
		}
	}
}

// concludeIfDone marks a job as Done if enough of its pods are.
func (j *Job) concludeIfDone() {
	if j.Succeeded >= j.Ranks || (j.Shape == "run" && j.Succeeded > 0) {
		j.markDone()
		j.Messages = nil
	}
}

// countHeldPods gives a job the state that it would have if its held pods had ended.
func (j *Job) countHeldPods() {
	if j.State != Waiting && j.State != Running {
		return
	}
	for _, p := range j.Pods {
		if p.heldBy == "" {
			continue
		}
		if !p.deleted {
			j.Active = max(j.Active-1, 0)
		}
		if p.State == Done {
			j.Succeeded++
		} else if p.failsJob() && j.State != Failed {
			j.State = Failed
			j.ExitCode = *p.ExitCode
			j.Messages = []string{fmt.Sprintf("pod %s failed with exit code %d", p.Name, j.ExitCode)}
		}
		j.concludeIfDone()
	}
}

// isBlockedBy reports whether the Job has something to do that waits for the end of a held pod.
func (j *Job) isBlockedBy(p Pod) bool {
	switch {
	case j.State == Failed: // ending the other parts; ranks end by themselves
		return p.failsJob() && j.Shape == "sweep" && j.Active > 0
	case j.State != Waiting && j.State != Running:
		return false
	case p.State == Done: // starting the next part
		return count(j.object.Spec.Parallelism) < j.Ranks && j.Succeeded+j.Active < j.Ranks
	}
	return true // replacing the pod
}

// releaseHeldPods deletes the held pods that block a job. The others stay, with their logs.
func (f *follower) releaseHeldPods(ctx context.Context, j *Job) error {
	for _, p := range j.Pods {
		if p.heldBy == "" || p.deleted {
			continue
		}
		held := fmt.Sprintf("container %s keeps pod %s alive after simnode has ended",
			p.heldBy, p.Name)
		if !j.isBlockedBy(p) {
			f.notified.say("held", fmt.Sprintf("%s; when the job has ended, free its pods with "+
				"k8s stop %s --delete", held, j.Name))
			continue
		}
		f.notified.say(p.uid+"held", held+": deleting the pod, since the job waits for it")
		err := f.remove(ctx, pods(), p.Name)
		f.releases[p.uid]++
		if f.releases[p.uid] >= releasePolls {
			return errors.Join(fmt.Errorf("job %s cannot continue: %s, and the pod cannot be "+
				"deleted: delete it with kubectl, or turn the sidecar off with the value "+
				"podAnnotations", j.Name, held), err)
		}
	}
	return nil
}
