package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/usage"
)

const (
	// transferLabel marks a transfer pod with its release.
	transferLabel = "simnode.io/transfer"
	// transferDeadline limits the life of a transfer pod whose client was killed.
	transferDeadline = 2 * time.Hour
	// acceptPolls is the time, in polls, for a node to accept the first transfer pod. Pods are sent
	// to a lost node until Kubernetes notices, which takes most of a minute.
	acceptPolls = 20
	// setupPolls is the time, in polls, for which a missing image or Secret may be a passing fault.
	setupPolls = 60
	// maxAvoided is the largest number of nodes that a transfer pod avoids.
	maxAvoided = 32
)

// A transfer is a running pod that sees a store as a job's pods do.
type transfer struct {
	client *Client
	pod    *corev1.Pod
	// launcher, unless nil, precedes each command, so that a program from the store runs it.
	launcher []string
}

// run runs "simnode k8s store ARGS" in the pod. stdin may be nil.
func (t transfer) run(ctx context.Context, stdin io.Reader, stdout io.Writer, args ...string) error {
	program := t.pod.Spec.Containers[0].Command
	if len(program) == 0 {
		program = []string{"/simnode"}
	}
	command := slices.Concat(program, t.launcher, []string{"k8s", "store"}, args)
	return t.client.exec(ctx, t.pod.Name, command, stdin, stdout)
}

// ask is like run for a command that prints JSON.
func (t transfer) ask(ctx context.Context, answer any, args ...string) error {
	var out bytes.Buffer
	if err := t.run(ctx, nil, &out, args...); err != nil {
		return err
	}
	if json.Unmarshal(out.Bytes(), answer) != nil { // a program that lacks the command prints its help
		return usage.Errorf("image %s contains another version of the program, which cannot do this: "+
			"specify an image of this version with --image", t.pod.Spec.Containers[0].Image)
	}
	return nil
}

// runVisit calls visit, which may be nil, with a function that runs commands in the pod.
func (t transfer) runVisit(ctx context.Context, visit study.Visit) error {
	if visit == nil {
		return nil
	}
	return visit(func(answer any, args ...string) error { return t.ask(ctx, answer, args...) })
}

// ask runs one command that prints JSON in a pod of its own.
func (c *Client) ask(ctx context.Context, p place, answer any, args ...string) error {
	return c.withTransferPod(ctx, p, func(t transfer) error { return t.ask(ctx, answer, args...) })
}

// unacceptedError means that a node has not reacted to a pod.
type unacceptedError struct{ node string }

func (e *unacceptedError) Error() string { return "node " + e.node + " is not responding" }

// withTransferPod starts a transfer pod, calls use and removes the pod.
func (c *Client) withTransferPod(ctx context.Context, p place, use func(transfer) error) error {
	c.removeEndedTransferPods(ctx)
	for patience := acceptPolls * c.poll; ; patience *= 2 {
		pod, err := transferPod(p)
		if err != nil {
			return err
		}
		err = c.awaitQuota(ctx, "a pod to access "+storeName(p), func() error {
			err := c.createTransferPod(ctx, pod.DeepCopy(), p)
			switch full := fullQuota(err); {
			case full != "" && p.cannotWait:
				return fmt.Errorf("namespace %s has no room for another pod: %s", c.Namespace, full)
			case full != "" && p.makeRoom != nil:
				return cmp.Or(p.makeRoom(), err)
			}
			return err
		})
		if err == nil {
			err = c.awaitTransferPod(ctx, pod.Name, patience, p.cannotWait)
		}
		if err == nil {
			err = use(transfer{client: c, pod: pod})
		}
		// An interrupted request may still have created the pod. It keeps its grace period even on
		// a lost node, since a kubelet that is only slow can crash if a pod vanishes as it starts.
		if err := c.remove(context.WithoutCancel(ctx), pods(), pod.Name); err != nil && !apierrors.IsForbidden(err) {
			c.notify(fmt.Sprintf("pod %s may have been left running, and will exit by itself within %v: %v",
				pod.Name, transferDeadline, err))
		}
		silent, again := errors.AsType[*unacceptedError](err)
		if !again {
			return err
		}
		c.notify(fmt.Sprintf("node %s has not accepted pod %s within %v; trying another pod", silent.node, pod.Name, patience))
		p.avoid = append([]string{silent.node}, p.avoid...)
	}
}

// removeEndedTransferPods removes what killed clients have left. A transfer pod has no owner, since
// it must outlive its Job. Errors are ignored: the next transfer tries again.
func (c *Client) removeEndedTransferPods(ctx context.Context) {
	var list corev1.PodList
	_ = c.do(ctx, c.request("GET", pods()).Param("labelSelector", transferLabel), nil, &list)
	for _, pod := range list.Items {
		ended := pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
		if ended && time.Since(pod.CreationTimestamp.Time) > transferDeadline {
			_ = c.remove(ctx, pods(), pod.Name)
		}
	}
}

// createTransferPod creates the pod with the first resources that the namespace admits: small
// ones, those of the job, or the defaults of a LimitRange. If none is admitted, the error is
// that of a full quota, provided that there was one.
func (c *Client) createTransferPod(ctx context.Context, pod *corev1.Pod, p place) error {
	container := &pod.Spec.Containers[0]
	small := corev1.ResourceRequirements{ // a quota may demand all four
		Requests: corev1.ResourceList{corev1.ResourceCPU: quantity.MustParse("100m"), corev1.ResourceMemory: quantity.MustParse("128Mi")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: quantity.MustParse("1"), corev1.ResourceMemory: quantity.MustParse("512Mi")},
	}
	choices := []corev1.ResourceRequirements{small, container.Resources, {}}
	if p.setsUpModel {
		choices = slices.Insert(choices, 0, withMemoryLimitOf(container.Resources, small))
	}
	var first error
	for _, container.Resources = range choices {
		err := c.do(ctx, c.request("POST", pods()), pod, nil)
		if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
			return err
		}
		if first == nil || (fullQuota(first) == "" && fullQuota(err) != "") {
			first = err
		}
	}
	return fmt.Errorf("starting a pod to access %s: %w", storeName(p), first)
}

// withMemoryLimitOf returns small with the memory limit of a job's pods, if that is higher or absent.
func withMemoryLimitOf(job, small corev1.ResourceRequirements) corev1.ResourceRequirements {
	roomy := *small.DeepCopy()
	switch limit, isLimited := job.Limits[corev1.ResourceMemory]; {
	case !isLimited:
		delete(roomy.Limits, corev1.ResourceMemory)
	case limit.Cmp(*small.Limits.Memory()) > 0:
		roomy.Limits[corev1.ResourceMemory] = limit
	}
	return roomy
}

// awaitTransferPod waits until a pod runs, and says why it waits.
func (c *Client) awaitTransferPod(ctx context.Context, name string, patience time.Duration, cannotWait bool) error {
	notified := newOnce(c.notify)
	unbound := time.Now()
	fine := time.Now()
	hopeless := regexp.MustCompile(`Image|CreateContainerConfigError`)
	return c.await(ctx, func() (bool, error) {
		var now corev1.Pod
		if err := c.get(ctx, pods(), name, &now); err != nil {
			return false, err
		}
		p := newPod(&now)
		if p.Node == "" {
			unbound = time.Now()
		}
		if !hopeless.MatchString(p.Reason) {
			fine = time.Now()
		}
		switch {
		case p.State == Running:
			return true, nil
		case p.State != Waiting:
			return false, fmt.Errorf("pod %s is %s (%s); its image must contain this version of the program",
				p.Name, p.State, cmp.Or(p.Why(), "no reason given"))
		case now.Status.StartTime == nil && time.Since(unbound) > patience:
			return false, &unacceptedError{p.Node}
		case cannotWait && (p.Reason == corev1.PodReasonUnschedulable || hopeless.MatchString(p.Reason)):
			return false, fmt.Errorf("pod %s cannot start (%s)", p.Name, p.Why())
		case time.Since(fine) > setupPolls*c.poll:
			return false, usage.Errorf("pod %s cannot start (%s): check the image and the Secret of the store, "+
				"which k8s run and k8s results take as --image and --store-secret", p.Name, p.Why())
		}
		notified.pod("pod "+p.Name, p)
		for _, m := range c.obstacles(ctx, p, now.Spec) {
			notified.obstacle("", m)
		}
		return false, nil
	})
}

// transferPod derives an idle pod from a Job's template. It keeps the image, the identity, the
// store and the environment. It drops everything that would make the pod count as a rank, wait for
// a queue or a gang, or need an object that goes with the Job.
func transferPod(p place) (*corev1.Pod, error) {
	template := p.job.Spec.Template.DeepCopy()
	spec := template.Spec
	i := slices.IndexFunc(spec.Containers, func(c corev1.Container) bool { return c.Name == containerName })
	if i < 0 || p.job.Annotations[resultsAnnotation] == "" {
		return nil, usage.Errorf("job %s was not created from simnode's chart: it needs a container %q and the annotation %s",
			p.job.Name, containerName, resultsAnnotation)
	}
	c := spec.Containers[i]
	c.Image = cmp.Or(p.image, c.Image)
	c.Args = []string{"k8s", "store", "wait"}
	c.Ports = nil
	c.StartupProbe = nil
	c.ReadinessProbe = nil
	c.LivenessProbe = nil
	ofTheJob := []string{"secret", "scenario"}
	c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return slices.Contains(ofTheJob, m.Name) })
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return slices.Contains(ofTheJob, v.Name) })
	spec.Containers = []corev1.Container{c}
	spec.Subdomain = ""
	spec.TopologySpreadConstraints = nil
	spec.SchedulingGates = nil
	spec.SchedulerName = ""
	spec.Affinity = avoiding(spec.Affinity, p.avoid)
	spec.ActiveDeadlineSeconds, spec.TerminationGracePeriodSeconds = new(int64(transferDeadline.Seconds())), new(int64(1))

	// The user's own labels and annotations stay: they may grant access to the store.
	scheduling := regexp.MustCompile(`^(job-name|controller-uid)$|^([^/]*\.)?(batch\.kubernetes\.io|kueue\.x-k8s\.io|volcano\.sh|scheduling\.[^/]*|yunikorn\.apache\.org)/`)
	drop := func(key, _ string) bool { return key == instanceLabel || scheduling.MatchString(key) }
	labels := map[string]string{transferLabel: p.job.Name}
	maps.Copy(labels, template.Labels)
	maps.DeleteFunc(labels, drop)
	maps.DeleteFunc(template.Annotations, drop)
	labels[componentLabel] = "transfer"
	meta := metav1.ObjectMeta{Name: p.job.Name + "-copy-" + strings.ToLower(rand.Text()[:5]), Labels: labels, Annotations: template.Annotations}
	return &corev1.Pod{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}, ObjectMeta: meta, Spec: spec}, nil
}

// avoiding returns the node affinity in a, with a preference for nodes other than the given ones.
// They stay allowed, since one may be only slow, and the only one there is.
func avoiding(a *corev1.Affinity, nodes []string) *corev1.Affinity {
	affinity := &corev1.NodeAffinity{}
	if a != nil && a.NodeAffinity != nil {
		affinity = a.NodeAffinity
	}
	for _, node := range nodes[:min(len(nodes), maxAvoided)] {
		other := corev1.NodeSelectorRequirement{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpNotIn, Values: []string{node}}
		affinity.PreferredDuringSchedulingIgnoredDuringExecution = append(affinity.PreferredDuringSchedulingIgnoredDuringExecution,
			corev1.PreferredSchedulingTerm{Weight: 100, Preference: corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{other}}})
	}
	return &corev1.Affinity{NodeAffinity: affinity}
}
