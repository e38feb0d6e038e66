package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
	"k8s.io/klog/v2"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/simnode/simnode/internal/bytesize"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

const (
	// transferLabel marks a transfer pod with its release.
	transferLabel = "simnode.io/transfer"
	// transferDeadline limits the life of a transfer pod whose client was killed.
	transferDeadline = 2 * time.Hour
)

// Fetch copies the results of a job that is Done into an output directory, where they replace those
// of an earlier run, and returns the content of summary.json. The directory's files change only
// after all new files have arrived.
func (c *Client) Fetch(ctx context.Context, j *Job, dir string) ([]byte, error) {
	lock, err := saved.LockOutput(dir)
	if err != nil {
		return nil, err
	}
	defer lock.Close()
	if err := saved.ClaimOutput(dir, ""); err != nil {
		return nil, err
	}
	arriving := filepath.Join(dir, ".fetching")
	if err := cmp.Or(os.RemoveAll(arriving), os.Mkdir(arriving, 0o777)); err != nil {
		return nil, err
	}
	defer os.RemoveAll(arriving)

	r, w := io.Pipe()
	sent := make(chan error, 1)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		err := c.inStore(ctx, j.object, []string{"get", j.Results}, nil, w)
		w.CloseWithError(err)
		sent <- err
	}()
	names, err := unpackResults(r, arriving)
	cancel()
	r.Close()
	if failed := <-sent; err != nil {
		if failed != nil && !errors.Is(failed, context.Canceled) && !errors.Is(failed, io.ErrClosedPipe) {
			err = failed
		}
		return nil, fmt.Errorf("fetching the results of job %s: %w", j.Name, err)
	}

	file := filepath.Join(arriving, summary.File)
	text, err := os.ReadFile(file)
	if err == nil && j.Shape != "sweep" {
		if text, err = withOutputs(text, dir, names); err == nil {
			err = os.WriteFile(file, text, 0o666)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%s of job %s: %w", summary.File, j.Name, err)
	}
	return text, replaceResults(names, arriving, dir)
}

// withOutputs makes a run's summary list the local files instead of those in the store.
func withOutputs(text []byte, dir string, names []string) ([]byte, error) {
	s, err := summary.Parse(text)
	if err != nil {
		return nil, err
	}
	s.Outputs = nil
	for _, name := range names {
		s.Outputs = append(s.Outputs, filepath.Join(dir, name))
	}
	return s.JSON()
}

func (c *Client) upload(ctx context.Context, job *batchv1.Job, u *Upload) error {
	place, _, query := splitPlace(job.Annotations[resultsAnnotation])
	c.notify(fmt.Sprintf("uploading %s to %s", bytesize.Format(uint64(len(u.Data))), place+u.Name))
	stream, err := packFile(u.Data)
	if err == nil {
		err = c.inStore(ctx, job, []string{"put", place + u.Name + query}, stream, io.Discard)
	}
	if err != nil {
		return fmt.Errorf("uploading the scenario: %w", err)
	}
	return nil
}

// inStore runs "simnode k8s store ARGS" in a pod that sees the store as the job's pods do. stdin
// may be nil.
func (c *Client) inStore(ctx context.Context, job *batchv1.Job, args []string, stdin io.Reader, stdout io.Writer) error {
	pod, err := transferPod(job)
	if err != nil {
		return err
	}
	// An interrupted request may still create the pod.
	defer func() {
		if err := c.remove(context.WithoutCancel(ctx), pods(), pod.Name); err != nil && !apierrors.IsForbidden(err) {
			c.notify(fmt.Sprintf("pod %s may be left, and ends by itself within %v: %v", pod.Name, transferDeadline, err))
		}
	}()
	if err := c.do(ctx, c.request("POST", pods()), pod, nil); err != nil {
		return err
	}
	notified := newOnce(c.notify)
	err = c.await(ctx, func() (bool, error) {
		var now corev1.Pod
		if err := c.get(ctx, pods(), pod.Name, &now); err != nil {
			return false, err
		}
		p := newPod(&now)
		if p.State != Waiting && p.State != Running {
			return false, fmt.Errorf("pod %s is %s (%s); its image must be of this version of the program", p.Name, p.State, cmp.Or(p.Why(), "no reason given"))
		}
		if p.State == Waiting {
			notified.pod("pod "+p.Name, p)
			for _, m := range c.obstacles(ctx, p, now.Spec) {
				notified.obstacle("", m)
			}
		}
		return p.State == Running, nil
	})
	if err != nil {
		return err
	}
	program := pod.Spec.Containers[0].Command
	if len(program) == 0 {
		program = []string{"/simnode"}
	}
	return c.exec(ctx, pod.Name, slices.Concat(program, []string{"k8s", "store"}, args), stdin, stdout)
}

// transferPod derives an idle pod from a Job's template. It keeps the image, the identity, the
// volumes and the environment, and drops everything that would make the pod count as a rank.
func transferPod(job *batchv1.Job) (*corev1.Pod, error) {
	template := job.Spec.Template.DeepCopy()
	spec := template.Spec
	i := slices.IndexFunc(spec.Containers, func(c corev1.Container) bool { return c.Name == containerName })
	if i < 0 || job.Annotations[resultsAnnotation] == "" {
		return nil, usage.Errorf("job %s was not made from simnode's chart: it needs a container %q and the annotation %s", job.Name, containerName, resultsAnnotation)
	}
	c := spec.Containers[i]
	c.Args, c.Ports = []string{"k8s", "store", "wait"}, nil
	c.StartupProbe, c.ReadinessProbe, c.LivenessProbe = nil, nil, nil
	c.Resources = corev1.ResourceRequirements{ // a quota may demand all four
		Requests: corev1.ResourceList{corev1.ResourceCPU: quantity.MustParse("100m"), corev1.ResourceMemory: quantity.MustParse("128Mi")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: quantity.MustParse("1"), corev1.ResourceMemory: quantity.MustParse("512Mi")},
	}
	spec.Containers, spec.Subdomain, spec.TopologySpreadConstraints = []corev1.Container{c}, "", nil
	if spec.Affinity != nil {
		spec.Affinity = &corev1.Affinity{NodeAffinity: spec.Affinity.NodeAffinity}
	}
	spec.ActiveDeadlineSeconds, spec.TerminationGracePeriodSeconds = new(int64(transferDeadline.Seconds())), new(int64(1))

	// The user's own labels stay: they may grant access to the store.
	labels := map[string]string{transferLabel: job.Name}
	maps.Copy(labels, template.Labels)
	maps.DeleteFunc(labels, func(key, _ string) bool {
		return key == instanceLabel || key == "job-name" || key == "controller-uid" ||
			strings.HasPrefix(key, "batch.kubernetes.io/") || strings.HasPrefix(key, "kueue.x-k8s.io/")
	})
	labels[componentLabel] = "transfer"
	meta := metav1.ObjectMeta{Name: job.Name + "-copy-" + strings.ToLower(rand.Text()[:5]), Labels: labels, Annotations: template.Annotations}
	if job.UID != "" { // delete the pod with the Job, at the latest
		meta.OwnerReferences = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: job.Name, UID: job.UID}}
	}
	return &corev1.Pod{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}, ObjectMeta: meta, Spec: spec}, nil
}

// exec runs a command in a pod. Like kubectl, it tries WebSocket first and SPDY if a proxy refuses
// that.
func (c *Client) exec(ctx context.Context, pod string, command []string, stdin io.Reader, stdout io.Writer) error {
	r := c.request("POST", pods(), pod, "exec").Param("container", containerName).
		Param("stdin", fmt.Sprint(stdin != nil)).Param("stdout", "true").Param("stderr", "true")
	for _, word := range command {
		r.Param("command", word)
	}
	webSocket, err := remotecommand.NewWebSocketExecutor(c.config, "GET", r.URL().String())
	if err != nil {
		return err
	}
	spdy, err := remotecommand.NewSPDYExecutor(c.config, "POST", r.URL())
	if err != nil {
		return err
	}
	either, err := remotecommand.NewFallbackExecutor(webSocket, spdy, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err != nil {
		return err
	}
	var stderr bytes.Buffer
	// client-go would also log the errors that it returns
	quiet := klog.NewContext(ctx, klog.Logger{})
	err = either.StreamWithContext(quiet, remotecommand.StreamOptions{Stdin: stdin, Stdout: stdout, Stderr: &stderr})
	switch {
	case err == nil:
		return nil
	case errors.As(err, new(exec.CodeExitError)):
		return fmt.Errorf("pod %s: %s", pod, cmp.Or(strings.TrimPrefix(strings.TrimSpace(stderr.String()), "simnode: "), err.Error()))
	case ctx.Err() != nil || errors.As(err, new(*apierrors.StatusError)):
		return c.classify(ctx, err)
	}
	return fmt.Errorf("pod %s: %w", pod, err)
}
