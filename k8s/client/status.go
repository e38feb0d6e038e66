package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/usage"
)

// Labels, annotations and names that the chart sets.
const (
	nameLabel         = "app.kubernetes.io/name"
	instanceLabel     = "app.kubernetes.io/instance"
	componentLabel    = "app.kubernetes.io/component"
	queueLabel        = "kueue.x-k8s.io/queue-name"
	resultsAnnotation = "simnode.io/results"
	containerName     = "simnode"
)

// State is the state of a job, a pod or stored work.
type State string

// The states. A pod is never Queued, Stopped or Partial.
const (
	// Queued means that Kueue has not admitted the job.
	Queued   State = "queued"
	Waiting  State = "waiting"
	Running  State = "running"
	Stopping State = "stopping"
	// Stopped means that the job is suspended and has no live pods.
	Stopped State = "stopped"
	Done    State = "done"
	Failed  State = "failed"
	// Partial means that a store has the results of a run that was ended early. Its job is Failed.
	Partial State = "partial"
)

// Job is the status of a release. Its JSON is the output of simnode k8s status.
type Job struct {
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
	// Shape is "run" or "sweep".
	Shape string `json:"shape"`
	State State  `json:"state"`
	// Owner comes from the Job or, if that is Gone, from the store.
	Owner study.Owner `json:"owner,omitempty"`
	// Ranks is the number of ranks, or of a sweep's parts.
	Ranks int `json:"ranks"`
	// Active is the number of them that have a pod.
	Active int `json:"active"`
	// Succeeded is the number of them that are done.
	Succeeded int       `json:"succeeded"`
	Created   time.Time `json:"created,omitzero"`
	// Progress is the last progress line of a running job, as in "42 %  10h of 1d". Inspect takes it
	// from the log of one pod, and ReadSweep replaces it with the line of the whole sweep.
	Progress string `json:"progress,omitempty"`
	// Sweep is the JSON of a sweep.Status. Only ReadSweep sets it.
	Sweep json.RawMessage `json:"sweep,omitempty"`
	// Results is the location of the results, as pods see it.
	Results string `json:"results"`
	// ExitCode is the exit code of the pod that failed the job, or 1 if no pod did. It is 0 unless
	// State is Failed.
	ExitCode int `json:"exit_code,omitempty"`
	// Messages explain why the job failed or is waiting.
	Messages []string `json:"messages,omitempty"`
	// Reason says why the job failed, in the words of the pod that failed it. It is empty if
	// neither a pod nor the store has told.
	Reason string `json:"reason,omitempty"`
	// Gone is set if the Job no longer exists.
	Gone bool `json:"gone,omitempty"`
	// Stored is nil unless the store was asked and has something.
	Stored *Stored `json:"stored,omitempty"`
	// Pods is sorted by rank, then by creation time. List omits it.
	Pods []Pod `json:"pods,omitempty"`

	// object is nil for a job that Locate has found to be Gone.
	object *batchJob
	place  place
	// placeNamed is set if the user has asked for the place, whatever the job has done there.
	placeNamed bool
	// isStoreRead is set once the store has been asked, even in vain.
	isStoreRead bool
	// isLogSilent is set if the first running pod has not sent its log in time.
	isLogSilent bool
	// complete is set once the Job is. Its results may be stored before that.
	complete bool
}

// Pod is one attempt at a rank or part.
type Pod struct {
	Name  string `json:"name"`
	Rank  int    `json:"rank"`
	State State  `json:"state"`
	Node  string `json:"node,omitempty"`
	// ExitCode is nil until the process has ended.
	ExitCode *int `json:"exit_code,omitempty"`
	// Reason is Kubernetes' reason why the pod is waiting or ended, such as Unschedulable, Evicted
	// or OOMKilled.
	Reason string `json:"reason,omitempty"`
	// Message explains the wait, or is the termination message. If Kubernetes has ended the pod,
	// its explanation comes first.
	Message string `json:"message,omitempty"`
	// cause and hasDiagnosis describe the termination message.
	cause        diagnosis.Cause
	hasDiagnosis bool
	// advice says how to keep Kubernetes from ending further pods for the same reason.
	advice string
	// Lost is set if the pod has not ended and its node does not answer. State is then outdated.
	Lost bool `json:"lost,omitempty"`

	uid     string
	created time.Time
	// heldBy is a container that keeps the pod alive after simnode has ended, or "".
	heldBy string
	// uncounted is set if simnode is done, but the Job will not count that: a sidecar has failed.
	uncounted bool
	// disrupted is set if the pod was evicted or preempted.
	disrupted bool
	// deleted is set once the pod is being deleted.
	deleted bool
}

// Unit returns the name for one index of the job: "rank" or "part".
func (j *Job) Unit() string {
	if j.Shape == "sweep" {
		return "part"
	}
	return "rank"
}

// List returns the namespace's jobs, by name.
func (c *Client) List(ctx context.Context) ([]*Job, error) {
	var list batchJobList
	if err := c.do(ctx, c.request("GET", jobs()).Param("labelSelector", nameLabel+"=simnode"), nil, &list); err != nil {
		return nil, err
	}
	all := []*Job{}
	for i := range list.Items {
		j := newJob(&list.Items[i])
		// A held pod is active but not ready, and so are the ranks of a run that lacks some.
		// Without the right to list pods, the Job must do.
		unsure := j.Active > count(j.object.Status.Ready) || j.hasFailedIndexes()
		if unsure && c.readPods(ctx, j) == nil {
			j.Pods = nil
		}
		all = append(all, j)
	}
	return all, nil
}

// Status returns a job with its pods. It does not look into the store; see Inspect.
func (c *Client) Status(ctx context.Context, name string) (*Job, error) {
	object, err := c.job(ctx, name)
	if err != nil {
		return nil, err
	}
	j := newJob(object)
	if err := c.readPods(ctx, j); err != nil {
		return nil, err
	}
	lost := j.lostNodes()
	switch {
	case j.State == Stopped && (cmp.Or(j.first(Running), j.first(Stopping)) != nil || len(lost) > 0):
		j.State = Stopping
	case j.State == Failed:
		j.Reason = cmp.Or(j.Reason, j.reasonOfPods())
	}
	if j.State == Waiting || j.State == Running {
		if p := j.first(Waiting); p != nil {
			j.Messages = c.obstacles(ctx, *p, object.Spec.Template.Spec)
		} else if j.Active < min(j.Ranks-j.Succeeded, count(object.Spec.Parallelism)) {
			j.Messages = c.lastEvent(ctx, string(object.UID), corev1.EventTypeWarning)
		}
		if p := j.givenUp(); p != nil {
			j.Messages = append(j.Messages, j.failedTooOften(*p))
		} else if removals := j.removals(); removals != "" {
			j.Messages = append(j.Messages, removals)
		}
	}
	for _, node := range lost {
		j.Messages = append(j.Messages, c.lostMessage(node))
	}
	// A pod that outlasts its job may be on a node whose loss Kubernetes has yet to notice.
	j.place.avoid = lost
	if j.State == Done || j.State == Failed {
		j.place.avoid = j.nodesOf(func(p Pod) bool { return p.State != Done && p.State != Failed })
	}
	return j, nil
}

// readPods adds its pods to a job, and counts those that are held.
func (c *Client) readPods(ctx context.Context, j *Job) error {
	var list corev1.PodList
	request := c.request("GET", pods()).Param("labelSelector", podsOf(j.object))
	if err := c.do(ctx, request, nil, &list); err != nil {
		return err
	}
	for i := range list.Items {
		j.Pods = append(j.Pods, newPod(&list.Items[i]))
	}
	slices.SortFunc(j.Pods, func(a, b Pod) int {
		return cmp.Or(a.Rank-b.Rank, a.created.Compare(b.created), cmp.Compare(a.Name, b.Name))
	})
	j.countUncounted()
	j.countHeldPods()
	if j.State == Waiting && j.first(Running) != nil {
		j.State = Running
	}
	return nil
}

// reasonOfPods returns why the pod that failed the job has ended, or "" if it no longer exists.
// A pod with a diagnosis comes first, since the other ranks know only the text of its failure.
func (j *Job) reasonOfPods() string {
	diagnosed := slices.DeleteFunc(slices.Clone(j.Pods), func(p Pod) bool { return !p.hasDiagnosis })
	for _, p := range slices.Concat(diagnosed, j.Pods) {
		if p.ExitCode == nil || *p.ExitCode != j.ExitCode || p.Message == "" {
			continue
		}
		// A rank or part that gives up does not know why its earlier pods were asked to stop.
		if removals := j.removals(); removals != "" && p.cause == diagnosis.TooManyStarts {
			return p.Message + "\n" + removals
		}
		return p.Message
	}
	if p := j.givenUp(); p != nil && p.Why() != "" {
		return j.failedTooOften(*p)
	}
	return ""
}

// givenUp returns the last failed pod of the first index that has failed too often, or nil if none
// is left. An index whose work is done may have failed because of a sidecar.
func (j *Job) givenUp() (last *Pod) {
	for i, p := range j.Pods {
		if last != nil && p.Rank != last.Rank {
			break
		}
		switch {
		case p.State == Done:
			last = nil
		case p.State != Failed || !j.indexHasFailed(p.Rank):
		case p.ExitCode == nil || *p.ExitCode != codeStopped:
			last = &j.Pods[i]
		}
	}
	return last
}

func (j *Job) hasFailedIndexes() bool {
	failed := j.object.Status.FailedIndexes
	return failed != nil && *failed != ""
}

// indexHasFailed reports whether the Job has given up an index. It lists them as in "1,3-5".
func (j *Job) indexHasFailed(index int) bool {
	if !j.hasFailedIndexes() {
		return false
	}
	for span := range strings.SplitSeq(*j.object.Status.FailedIndexes, ",") {
		from, to, _ := strings.Cut(span, "-")
		first, _ := strconv.Atoi(from)
		last, _ := strconv.Atoi(cmp.Or(to, from))
		if first <= index && index <= last {
			return true
		}
	}
	return false
}

// job returns the Job of a release.
func (c *Client) job(ctx context.Context, name string) (*batchJob, error) {
	if err := checkName("name", name); err != nil {
		return nil, err
	}
	object := new(batchJob)
	switch err := c.get(ctx, jobs(), name, object); {
	case apierrors.IsNotFound(err):
		return nil, usage.Wrap(&NotFoundError{name, c.Namespace})
	case err != nil:
		return nil, err
	case object.Labels[nameLabel] != "simnode":
		return nil, usage.Errorf("job %s in namespace %s is not a simnode job: check the name and --namespace", name, c.Namespace)
	}
	return object, nil
}

// NotFoundError is returned if a namespace has no job of the given name.
type NotFoundError struct{ Name, Namespace string }

func (e *NotFoundError) Error() string {
	return fmt.Sprintf("no job %s in namespace %s: k8s status lists the jobs, and --namespace chooses another namespace",
		e.Name, e.Namespace)
}

// podsOf returns a selector for the pods of a Job. It excludes those of an earlier Job with the
// same name.
func podsOf(job *batchJob) string { return controllerUIDLabel + "=" + string(job.UID) }

// first returns the first pod in a state that is not lost, or nil.
func (j *Job) first(state State) *Pod {
	if i := slices.IndexFunc(j.Pods, func(p Pod) bool { return p.State == state && !p.Lost }); i >= 0 {
		return &j.Pods[i]
	}
	return nil
}

func count(n *int32) int {
	if n == nil {
		return 0
	}
	return int(*n)
}

func suspended(job *batchJob) bool { return job.Spec.Suspend != nil && *job.Spec.Suspend }

// markDone takes back any failure.
func (j *Job) markDone() {
	j.State = Done
	j.ExitCode = 0
	j.Reason = ""
}

func newJob(object *batchJob) *Job {
	j := &Job{
		Name: object.Name, Namespace: object.Namespace, Shape: object.Labels[componentLabel], State: Waiting,
		Ranks: count(object.Spec.Completions), Active: int(object.Status.Active), Succeeded: int(object.Status.Succeeded),
		Created: object.CreationTimestamp.UTC(), Results: object.Annotations[resultsAnnotation], object: object, place: place{job: object},
		Owner: study.Owner(variableOf(object, attempts.OwnerVariable)),
	}
	switch {
	case object.DeletionTimestamp != nil:
		j.State = Stopping
	case suspended(object) && object.Labels[queueLabel] != "":
		j.State = Queued
	case suspended(object) && j.Active+count(object.Status.Terminating) > 0:
		j.State = Stopping
	case suspended(object):
		j.State = Stopped
	case count(object.Status.Ready) > 0:
		j.State = Running
	}
	for _, condition := range object.Status.Conditions {
		switch {
		case condition.Status != corev1.ConditionTrue:
		case condition.Type == conditionComplete:
			j.State, j.complete = Done, true
		// FailureTarget becomes Failed when all pods have ended, which a lost one never does.
		case condition.Type == conditionFailed || condition.Type == conditionFailureTarget:
			j.State = Failed
			j.ExitCode = codeFailed
			j.Messages = []string{condition.Reason + ": " + condition.Message}
			if condition.Reason == reasonDeadlineExceeded {
				j.Messages[0] += "; to continue, allow more time with " +
					"k8s run --value job.activeDeadlineSeconds=SECONDS"
				j.Reason = j.Messages[0]
			}
			// The condition outlives the pod, but holds the pod's exit code only in this text.
			if m := regexp.MustCompile(`failed with exit code (\d+)`).FindStringSubmatch(condition.Message); m != nil {
				j.ExitCode, _ = strconv.Atoi(m[1])
			}
		}
	}
	// A rank succeeds only after the results and the ending of the whole run are stored.
	if j.Shape == "run" && j.Succeeded > 0 {
		j.markDone()
		j.Messages = nil
	}
	return j
}

func newPod(object *corev1.Pod) Pod {
	status := object.Status
	p := Pod{
		Name: object.Name, State: Waiting, Node: object.Spec.NodeName, Reason: status.Reason, Message: status.Message,
		uid: string(object.UID), created: object.CreationTimestamp.Time,
		deleted: object.DeletionTimestamp != nil,
	}
	p.Rank, _ = strconv.Atoi(object.Annotations[completionIndexAnnotation])
	for _, c := range status.Conditions {
		if (c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse) || (c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue) {
			p.Reason, p.Message = c.Reason, c.Message
			p.disrupted = c.Type == corev1.DisruptionTarget
		}
	}
	var process corev1.ContainerState
	for _, c := range status.ContainerStatuses {
		if c.Name == containerName {
			process = c.State
		}
	}
	switch end := process.Terminated; {
	case end != nil:
		p.State = Done
		p.heldBy = sidecarOf(status)
		p.uncounted = end.ExitCode == 0 && status.Phase == corev1.PodFailed
		p.ExitCode = new(int(end.ExitCode))
		text, said := fromPod(end.Message)
		p.Message = cmp.Or(text, p.Message)
		p.cause = said.Cause
		p.hasDiagnosis = !said.IsZero()
		if end.ExitCode != 0 {
			p.State = Failed
		}
		if end.Reason != "Error" && end.Reason != "Completed" { // these only repeat the exit code
			p.Reason = cmp.Or(end.Reason, p.Reason)
		}
	case status.Phase == corev1.PodFailed:
		p.State = Failed
	case object.DeletionTimestamp != nil:
		p.State = Stopping
	case process.Running != nil:
		p.State = Running
	case process.Waiting != nil:
		p.Reason, p.Message = process.Waiting.Reason, process.Waiting.Message
	}
	p.noteRemoval(status, process.Terminated)
	p.noteLackOfMemory(object.Annotations[study.MemoryAdvice])
	p.Lost = p.State != Done && p.State != Failed && isLost(object, time.Now())
	return p
}

// Why joins the pod's reason and message.
func (p Pod) Why() string {
	if p.Reason == "" || p.Message == "" {
		return p.Reason + p.Message
	}
	return p.Reason + ": " + p.Message
}

// obstacles finds the reasons for waiting that a pod's own status omits: an unbound claim, or a
// volume that cannot be mounted.
func (c *Client) obstacles(ctx context.Context, p Pod, spec corev1.PodSpec) (found []string) {
	if p.Reason == "ContainerCreating" {
		return c.lastEvent(ctx, p.uid, corev1.EventTypeWarning)
	}
	for _, v := range spec.Volumes {
		if p.Node != "" || v.PersistentVolumeClaim == nil {
			continue
		}
		var claim corev1.PersistentVolumeClaim
		if c.get(ctx, claims(), v.PersistentVolumeClaim.ClaimName, &claim) == nil && claim.Status.Phase != corev1.ClaimBound {
			why := c.lastEvent(ctx, string(claim.UID), "")
			what := strings.Join(append([]string{"claim " + claim.Name + " is not bound to a volume"}, why...), ": ")
			found = append(found, what+otherStores(claim, why))
		}
	}
	return found
}

// otherStores returns the advice for a claim that is not bound, or "" if a volume may be on its way.
// why is the claim's last event.
func otherStores(claim corev1.PersistentVolumeClaim, why []string) string {
	hasClass := claim.Spec.StorageClassName != nil && *claim.Spec.StorageClassName != ""
	hasFailed := slices.ContainsFunc(why, func(event string) bool {
		return strings.HasPrefix(event, "ProvisioningFailed:") || strings.HasPrefix(event, "FailedBinding:")
	})
	if hasClass && !hasFailed {
		return ""
	}
	return "; if no storage class provides such a volume, repeat k8s run with an existing --claim, " +
		"or with an object store in --store"
}

func claims() resource { return resource{"v1", "persistentvolumeclaims"} }

// lastEvent returns an object's newest event if it has the given type; "" matches any type. Events
// are only hints, so it returns nil if they cannot be read.
func (c *Client) lastEvent(ctx context.Context, uid, eventType string) []string {
	var list corev1.EventList
	r := c.request("GET", resource{"v1", "events"}).Param("fieldSelector", "involvedObject.uid="+uid)
	if c.do(ctx, r, nil, &list) != nil || len(list.Items) == 0 {
		return nil
	}
	slices.SortStableFunc(list.Items, func(a, b corev1.Event) int { return a.LastTimestamp.Compare(b.LastTimestamp.Time) })
	last := list.Items[len(list.Items)-1]
	if eventType != "" && last.Type != eventType {
		return nil
	}
	return []string{last.Reason + ": " + last.Message}
}
