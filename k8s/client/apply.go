package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

const (
	fieldManager = "simnode"
	// identityAnnotation holds a hash of a Job's pod template and of a run's completions. The server
	// adds defaults to the Job itself, so the Job cannot be compared with a rendering.
	identityAnnotation = "simnode.io/identity"
)

// Outcome is the state in which Apply found the job.
type Outcome int

const (
	// Created means that the job did not exist.
	Created Outcome = iota
	// Attached means that the same job existed. It may have ended.
	Attached
	// Continued means that the same job existed and was stopped, and now runs again.
	Continued
)

// Apply starts the job of a release, given its objects with the Job last. If the same job already
// exists, Apply only continues it, enlarges its claim, adds parts and, if resize is set, updates its
// parallelism. A different job with the same name is a usage error. upload may be nil.
//
// The Job owns all other objects except the claim, so they are deleted with it.
func (c *Client) Apply(ctx context.Context, objects []map[string]any, upload *Upload, resize bool) (Outcome, error) {
	r, err := newRelease(objects)
	if err != nil {
		return 0, err
	}
	job := r.job
	old, err := c.job(ctx, job.Name)
	absent := errors.As(err, new(*NotFoundError))
	if absent || apierrors.IsForbidden(err) {
		if err := c.checkRights(ctx, r.all); err != nil {
			return 0, err
		}
	}
	if absent {
		if err = c.launch(ctx, r, upload); err == nil {
			return Created, nil
		}
		// The failure may be due to another k8s run, which has created the Job first.
		if faster, none := c.job(ctx, job.Name); none == nil {
			old, err = faster, nil
			if identityOf(old) != "" {
				c.setJobAsOwner(ctx, old, r.others()) // what this one has added goes with the Job, even if they differ
			}
		}
	}
	if err != nil {
		return 0, err
	}
	return c.attach(ctx, old, job, r.others(), resize)
}

// A release holds the rendered objects of a run or a sweep.
type release struct {
	// all has the Job last.
	all []unstructured.Unstructured
	job *batchJob
}

func newRelease(objects []map[string]any) (r release, err error) {
	for _, object := range objects {
		r.all = append(r.all, unstructured.Unstructured{Object: object})
	}
	last := r.all[len(r.all)-1]
	if last.GetKind() != "Job" {
		return r, usage.Errorf("release %s is not a run or sweep: apply the output of k8s render with kubectl", last.GetName())
	}
	r.job, err = identify(last)
	return r, err
}

func (r release) others() []unstructured.Unstructured { return r.all[:len(r.all)-1] }

// identityOf returns "" for a Job that k8s run has not started.
func identityOf(job *batchJob) string { return job.Annotations[identityAnnotation] }

// launch creates all objects of a release, of which the Job is the last. Only one of several
// clients can create the Job, and until then each only adds what is missing, so none changes what
// the Job's pods use.
func (c *Client) launch(ctx context.Context, r release, upload *Upload) error {
	job := r.job
	others, last := r.others(), r.all[len(r.all)-1]
	// Check everything first, so that a refused release leaves nothing behind.
	var missing, present []unstructured.Unstructured
	for _, o := range others {
		found, err := c.checkAvailable(ctx, o, job.Name)
		if err != nil {
			return err
		}
		if found {
			present = append(present, o)
		} else {
			missing = append(missing, o)
		}
	}
	if err := c.checkClaimExists(ctx, job, others); err != nil {
		return err
	}
	if err := c.createJob(ctx, last, dryRun, nil); err != nil {
		return err
	}
	if err := c.awaitEarlierPods(ctx, job.Name); err != nil {
		return err
	}
	if err := c.updateClaim(ctx, others); err != nil {
		return err
	}
	for _, o := range missing {
		if err := c.create(ctx, o, forReal, nil); apierrors.IsAlreadyExists(err) {
			present = append(present, o)
		} else if err != nil {
			return err
		}
	}
	if upload != nil {
		if err := c.upload(ctx, job, upload); err != nil {
			return err
		}
	}
	var created batchJob
	if err := c.createJob(ctx, last, forReal, &created); err != nil {
		return err
	}
	// The job runs, and an interrupt must not leave its objects without an owner.
	ctx = context.WithoutCancel(ctx)
	for _, o := range present {
		if err := c.replace(ctx, o); err != nil {
			c.notify(fmt.Sprintf("warning: %s %s from an earlier release could not be updated: %v", o.GetKind(), o.GetName(), err))
		}
	}
	c.setJobAsOwner(ctx, &created, others)
	return nil
}

// checkClaimExists refuses a job whose claim neither exists nor is among the other objects.
func (c *Client) checkClaimExists(
	ctx context.Context, job *batchJob, others []unstructured.Unstructured,
) error {
	if claim := claimOf(job.Spec.Template.Spec); claim != "" && !slices.ContainsFunc(others, isClaim) {
		// Any other error, such as a missing right, does not keep the pods from using the claim.
		if apierrors.IsNotFound(c.get(ctx, claims(), claim, new(corev1.PersistentVolumeClaim))) {
			return usage.Errorf("there is no claim %s in namespace %s: check --claim, or create the claim first", claim, c.Namespace)
		}
	}
	return nil
}

// Upload puts a file into the store of a release without starting its job. objects are as for
// Apply. Of them it creates only the claim, if that is missing.
func (c *Client) Upload(ctx context.Context, objects []map[string]any, upload *Upload) error {
	job, err := identify(unstructured.Unstructured{Object: objects[len(objects)-1]})
	if err != nil {
		return err
	}
	var all []unstructured.Unstructured
	for _, object := range objects {
		all = append(all, unstructured.Unstructured{Object: object})
	}
	if err := c.provideClaim(ctx, job, all); err != nil {
		return err
	}
	return c.upload(ctx, job, upload)
}

// provideClaim creates the claim among the objects of a release, if it is missing.
func (c *Client) provideClaim(ctx context.Context, job *batchJob, objects []unstructured.Unstructured) error {
	if err := c.checkClaimExists(ctx, job, objects); err != nil {
		return err
	}
	for _, claim := range objects {
		if !isClaim(claim) {
			continue
		}
		found, err := c.checkAvailable(ctx, claim, job.Name)
		if err == nil && !found {
			err = c.create(ctx, claim, forReal, nil)
		}
		if err != nil && !apierrors.IsAlreadyExists(err) {
			return err
		}
	}
	return nil
}

// identify adds the identityAnnotation to a Job and decodes it. It rejects unknown fields, which
// the server would report as an internal error.
func identify(o unstructured.Unstructured) (*batchJob, error) {
	spec, _ := o.Object["spec"].(map[string]any)
	fixed := []any{withoutOwnFacts(spec["template"])}
	if o.GetLabels()[componentLabel] != "sweep" {
		fixed = append(fixed, spec["completions"])
	}
	data, err := json.Marshal(fixed)
	if err == nil {
		err = unstructured.SetNestedField(o.Object, stored.Hash(data), "metadata", "annotations", identityAnnotation)
	}
	job := new(batchJob)
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(o.Object, job, true)
	}
	if err != nil {
		return nil, usage.Errorf("the values do not produce a valid Job: %w", err)
	}
	return job, nil
}

// withoutOwnFacts returns a pod template without the variables by which the chart tells a pod its
// address, its Job, its client and its owner. Jobs of older charts lack them, and are the same jobs.
func withoutOwnFacts(template any) any {
	var pod map[string]any
	if data, err := json.Marshal(template); err != nil || utiljson.Unmarshal(data, &pod) != nil {
		return template
	}
	containers, _, _ := unstructured.NestedFieldNoCopy(pod, "spec", "containers")
	list, _ := containers.([]any)
	for _, c := range list {
		container, _ := c.(map[string]any)
		env, _ := container["env"].([]any)
		env = slices.DeleteFunc(env, func(v any) bool {
			variable, _ := v.(map[string]any)
			facts := []any{
				"SIMNODE_POD_IP", "SIMNODE_BATCH_JOB", spotcheck.Variable, version.BuildsVariable, attempts.OwnerVariable,
			}
			return slices.Contains(facts, variable["name"]) || variable["value"] == "[$(SIMNODE_POD_IP)]:7374"
		})
		if delete(container, "env"); len(env) > 0 {
			container["env"] = env
		}
	}
	return pod
}

func (c *Client) attach(ctx context.Context, old, job *batchJob, others []unstructured.Unstructured, resize bool) (Outcome, error) {
	state := newJob(old).State
	switch identity := identityOf(old); {
	case old.DeletionTimestamp != nil:
		return 0, usage.Errorf("job %s is being deleted: try again when k8s status no longer lists it", job.Name)
	case identity == "":
		return 0, usage.Errorf("job %s in namespace %s (%s) was not started by k8s run: inspect it with k8s status and k8s results, "+
			"or choose another --name", job.Name, c.Namespace, state)
	case identity != identityOf(job) || !canResize(old, job):
		return 0, usage.Errorf("job %s in namespace %s (%s) has a different scenario or different settings, "+
			"and a job cannot be changed: "+
			"choose another --name, or remove it with k8s stop %[1]s --delete -n %[2]s", job.Name, c.Namespace, state)
	}
	if err := c.updateClaim(ctx, others); err != nil {
		return 0, err
	}
	c.setJobAsOwner(ctx, old, others) // the k8s run that created the Job may have been killed before it could
	if state == Done || state == Failed {
		return Attached, nil
	}
	outcome, changes := Attached, map[string]any{}
	if resize && count(old.Spec.Parallelism) != count(job.Spec.Parallelism) {
		changes["parallelism"] = job.Spec.Parallelism
	}
	was, now := count(old.Spec.Completions), count(job.Spec.Completions)
	if was != now {
		changes["completions"] = now
		changes["parallelism"] = now
		changes["maxFailedIndexes"] = job.Spec.MaxFailedIndexes
		c.notify(fmt.Sprintf("job %s grows from %d to %d parts", job.Name, was, now))
	}
	if suspended(old) && !suspended(job) && state != Queued {
		outcome, changes["suspend"] = Continued, false
	}
	if len(changes) == 0 {
		return outcome, nil
	}
	return outcome, c.patchJob(ctx, job.Name, changes)
}

// canResize reports whether a Job has the completions of next, or can get them while its pods run.
// Kubernetes changes the completions only to the parallelism, and Kueue would queue the Job again.
// A Job never shrinks, since the parts that stay may all have left the work to the others.
func canResize(old, next *batchJob) bool {
	was, now := count(old.Spec.Completions), count(next.Spec.Completions)
	canGrow := now == count(next.Spec.Parallelism) && old.Labels[queueLabel] == ""
	return now == was || (now > was && canGrow)
}
