package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/usage"
)

const (
	fieldManager = "simnode"
	// identityAnnotation holds a hash of a Job's pod template and completions. The server adds
	// defaults to the Job itself, so the Job cannot be compared with a rendering.
	identityAnnotation = "simnode.io/identity"
)

// Upload is a file that must be in the store before the pods start.
type Upload struct {
	// Name is the file's path, relative to the run's location in the store.
	Name string
	Data []byte
}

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
// exists, Apply only continues it and, if resize is set, updates its parallelism. A different job
// with the same name is a usage error. upload may be nil.
func (c *Client) Apply(ctx context.Context, objects []map[string]any, upload *Upload, resize bool) (Outcome, error) {
	last := unstructured.Unstructured{Object: objects[len(objects)-1]}
	if last.GetKind() != "Job" {
		return 0, usage.Errorf("release %s is no run or sweep: apply the output of k8s render with kubectl", last.GetName())
	}
	job, err := identify(last)
	if err != nil {
		return 0, err
	}
	old, err := c.job(ctx, job.Name)
	if err == nil {
		return c.attach(ctx, old, job, resize)
	} else if !errors.As(err, new(*NotFoundError)) {
		return 0, err
	}

	// Check everything first, so that a refused release leaves nothing behind.
	var needed []unstructured.Unstructured
	for _, object := range objects {
		o := unstructured.Unstructured{Object: object}
		keep, err := c.keeps(ctx, o)
		if err == nil && !keep {
			needed, err = append(needed, o), c.apply(ctx, o, true)
		}
		if err != nil {
			return 0, err
		}
	}
	for _, o := range needed {
		if o.GetKind() == "Job" && upload != nil {
			if err := c.upload(ctx, job, upload); err != nil {
				return 0, err
			}
		}
		if err := c.apply(ctx, o, false); err != nil {
			return 0, err
		}
	}
	return Created, nil
}

// identify adds the identityAnnotation to a Job and decodes it. It rejects unknown fields, which
// the server would report as an internal error.
func identify(o unstructured.Unstructured) (*batchv1.Job, error) {
	spec, _ := o.Object["spec"].(map[string]any)
	data, err := json.Marshal([]any{spec["template"], spec["completions"]})
	if err == nil {
		err = unstructured.SetNestedField(o.Object, stored.Hash(data), "metadata", "annotations", identityAnnotation)
	}
	job := new(batchv1.Job)
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(o.Object, job, true)
	}
	if err != nil {
		return nil, usage.Errorf("the values do not make a valid Job: %w", err)
	}
	return job, nil
}

func (c *Client) attach(ctx context.Context, old, job *batchv1.Job, resize bool) (Outcome, error) {
	state := newJob(old).State
	switch identity := old.Annotations[identityAnnotation]; {
	case old.DeletionTimestamp != nil:
		return 0, usage.Errorf("job %s is being deleted: try again when k8s status no longer lists it", job.Name)
	case identity == "":
		return 0, usage.Errorf("job %s in namespace %s (%s) was not started by k8s run: see it with k8s status and k8s results, or choose another --name", job.Name, c.Namespace, state)
	case identity != job.Annotations[identityAnnotation]:
		return 0, usage.Errorf("job %s in namespace %s (%s) has another scenario or other settings, and a job cannot be changed: "+
			"choose another --name, or remove it with k8s stop %[1]s --delete -n %[2]s", job.Name, c.Namespace, state)
	case state == Done || state == Failed:
		return Attached, nil
	}
	outcome, changes := Attached, map[string]any{}
	if resize && count(old.Spec.Parallelism) != count(job.Spec.Parallelism) {
		changes["parallelism"] = job.Spec.Parallelism
	}
	if suspended(old) && !suspended(job) && state != Queued {
		outcome, changes["suspend"] = Continued, false
	}
	if len(changes) == 0 {
		return outcome, nil
	}
	return outcome, c.patchJob(ctx, job.Name, changes)
}

// keeps reports whether an object exists and must not be replaced. That applies to a claim, and to
// a Secret, whose keys are new in each rendering. It returns an error if the object belongs to
// something other than this release.
func (c *Client) keeps(ctx context.Context, o unstructured.Unstructured) (bool, error) {
	var old metav1.PartialObjectMetadata
	if err := c.get(ctx, resourceOf(o.GetAPIVersion(), o.GetKind()), o.GetName(), &old); apierrors.IsNotFound(err) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	labels, claim := o.GetLabels(), o.GetKind() == "PersistentVolumeClaim"
	if old.Labels[nameLabel] != labels[nameLabel] || old.Labels[instanceLabel] != labels[instanceLabel] ||
		!claim && old.Labels[componentLabel] != labels[componentLabel] {
		return false, usage.Errorf("%s %s in namespace %s belongs to something else: choose another --name", o.GetKind(), o.GetName(), c.Namespace)
	}
	return claim || o.GetKind() == "Secret", nil
}

func resourceOf(apiVersion, kind string) resource {
	plural := strings.ToLower(kind) + "s"
	if stem, ok := strings.CutSuffix(plural, "ys"); ok {
		plural = stem + "ies"
	}
	return resource{apiVersion, plural}
}

// apply performs a server-side apply.
func (c *Client) apply(ctx context.Context, o unstructured.Unstructured, dryRun bool) error {
	r := c.request("PATCH", resourceOf(o.GetAPIVersion(), o.GetKind()), o.GetName()).SetHeader("Content-Type", string(types.ApplyPatchType)).
		Param("fieldManager", fieldManager).Param("force", "true")
	if dryRun {
		r.Param("dryRun", metav1.DryRunAll)
	}
	err := c.do(ctx, r, o.Object, nil)
	if refusal, ok := errors.AsType[*apierrors.StatusError](err); ok && apierrors.IsNotFound(err) {
		if details := refusal.ErrStatus.Details; details != nil && details.Kind == "namespaces" {
			return usage.Errorf("there is no namespace %s: create it, or choose another with --namespace", c.Namespace)
		}
		return usage.Errorf("the cluster does not know the kind %s of %s: install what provides it, or turn it off in the values", o.GetKind(), o.GetAPIVersion())
	} else if err != nil {
		return fmt.Errorf("applying %s %s: %w", o.GetKind(), o.GetName(), err)
	}
	return nil
}
