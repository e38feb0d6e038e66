package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/simnode/simnode/usage"
)

// This file handles the objects of a release one at a time.

// A writeMode says whether the server stores an object or only checks it.
type writeMode bool

const (
	forReal writeMode = true
	dryRun  writeMode = false
)

func isClaim(o unstructured.Unstructured) bool { return o.GetKind() == "PersistentVolumeClaim" }

// replaceable reports whether a rendering may take the place of an existing object. A claim holds
// results, and a Secret's keys are new in each rendering.
func replaceable(o unstructured.Unstructured) bool { return !isClaim(o) && o.GetKind() != "Secret" }

func resourceOf(o unstructured.Unstructured) resource {
	plural := strings.ToLower(o.GetKind()) + "s"
	if stem, ok := strings.CutSuffix(plural, "ys"); ok {
		plural = stem + "ies"
	}
	return resource{o.GetAPIVersion(), plural}
}

// existing returns the metadata of the object that has o's name, or nil if there is none. It
// returns an error if the object belongs to something other than this release.
func (c *Client) existing(ctx context.Context, o unstructured.Unstructured) (*metav1.PartialObjectMetadata, error) {
	old := new(metav1.PartialObjectMetadata)
	if err := c.get(ctx, resourceOf(o), o.GetName(), old); apierrors.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	labels := o.GetLabels()
	// A run and a sweep may follow each other under one name.
	ofJob := slices.Contains([]string{"run", "sweep"}, old.Labels[componentLabel])
	if old.Labels[nameLabel] != labels[nameLabel] || old.Labels[instanceLabel] != labels[instanceLabel] ||
		(!isClaim(o) && !ofJob) {
		return nil, usage.Errorf("%s %s in namespace %s belongs to something else: choose another --name", o.GetKind(), o.GetName(), c.Namespace)
	}
	return old, nil
}

func ownedByJob(o metav1.Object, job string) bool {
	return slices.ContainsFunc(o.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return r.Kind == "Job" && r.Name == job })
}

// checkAvailable checks that a job which does not exist yet can create or reuse an object, and
// reports whether the object exists. If an earlier Job owns the object, checkAvailable waits until
// it is gone, since Kubernetes would otherwise delete it while the new Job uses it.
func (c *Client) checkAvailable(ctx context.Context, o unstructured.Unstructured, job string) (found bool, err error) {
	var old *metav1.PartialObjectMetadata
	err = c.awaitEarlier(ctx, job, o.GetKind()+" "+o.GetName(), func() (gone bool, err error) {
		if old, err = c.existing(ctx, o); old == nil || (old.DeletionTimestamp == nil && !ownedByJob(old, job)) {
			return err == nil, err
		}
		if isClaim(o) { // it stays for as long as any pod names it
			return false, usage.Errorf("claim %s is being deleted: try again when it is gone, or choose another --name", o.GetName())
		}
		return false, nil
	})
	if err != nil {
		return false, err
	}
	return c.tryOut(ctx, o, old != nil)
}

// tryOut checks that an object could be created or, if it exists, brought in line with its
// rendering. It reports whether the object exists after all.
func (c *Client) tryOut(
	ctx context.Context, o unstructured.Unstructured, exists bool,
) (found bool, err error) {
	switch {
	case !exists:
		if err = c.create(ctx, o, dryRun, nil); apierrors.IsAlreadyExists(err) {
			return true, nil
		}
	case isClaim(o):
		_, err = c.claimGrowth(ctx, o)
	case replaceable(o):
		err = c.apply(ctx, o, dryRun)
	}
	return exists, err
}

// awaitEarlier waits until what an earlier Job of this name has left is gone. It fails if
// there is such a Job, because then another client has just created it.
func (c *Client) awaitEarlier(ctx context.Context, job, what string, gone func() (bool, error)) error {
	notified := newOnce(c.notify)
	return c.await(ctx, func() (bool, error) {
		if done, err := gone(); done || err != nil {
			return done, err
		}
		if _, err := c.job(ctx, job); err == nil {
			return false, fmt.Errorf("job %s was started by someone else in the meantime: try again", job)
		} else if !errors.As(err, new(*NotFoundError)) {
			return false, err
		}
		notified.say("", "waiting for Kubernetes to delete "+what+" of the earlier job")
		return false, nil
	})
}

// awaitEarlierPods waits for the pods of an earlier Job of this name to end. A kubelet keeps an
// immutable Secret for as long as one of its pods uses it, and would give a new pod the old keys.
func (c *Client) awaitEarlierPods(ctx context.Context, job string) error {
	// A pod that is overdue is on a lost machine, which gets no new pod.
	return c.awaitEarlier(ctx, job, "the pods", func() (bool, error) {
		var list corev1.PodList
		err := c.do(ctx, c.request("GET", pods()).Param("labelSelector", instanceLabel+"="+job), nil, &list)
		return err == nil && !slices.ContainsFunc(list.Items, func(p corev1.Pod) bool {
			return ownedByJob(&p, job) && (p.DeletionTimestamp == nil || time.Since(p.DeletionTimestamp.Time) < overdue)
		}), err
	})
}

// setJobAsOwner makes a Job the owner of the other objects of its release, except the claim. If the
// Job is gone already, Kubernetes deletes them at once. The job runs either way, so errors are
// warnings.
func (c *Client) setJobAsOwner(ctx context.Context, job *batchJob, objects []unstructured.Unstructured) {
	owner := metav1.OwnerReference{APIVersion: "batch/v1", Kind: "Job", Name: job.Name, UID: job.UID}
	for _, o := range slices.DeleteFunc(slices.Clone(objects), isClaim) {
		old, err := c.existing(ctx, o)
		if old != nil && !ownedByJob(old, job.Name) {
			err = c.setOwners(ctx, resourceOf(o), o.GetName(), append(old.OwnerReferences, owner))
		}
		if err != nil && ctx.Err() == nil && !apierrors.IsNotFound(err) {
			c.notify(fmt.Sprintf("warning: %s %s may outlive the job, until k8s stop --delete removes it: %v", o.GetKind(), o.GetName(), err))
		}
		if errors.As(err, new(*UnreachableError)) {
			return
		}
	}
}

// replace puts a rendering in the place of an object that another release of this name has made. A
// Secret stays as it is, and a claim gets only the annotations.
func (c *Client) replace(ctx context.Context, o unstructured.Unstructured) error {
	switch {
	case replaceable(o):
		return c.apply(ctx, o, forReal)
	case isClaim(o):
		return c.patch(ctx, claims(), o.GetName(), map[string]any{"metadata": map[string]any{"annotations": o.GetAnnotations()}})
	}
	return nil
}

// disown removes a Job from the owners of its objects, as far as it can, so that they outlast its
// pods. Without the network policy, ranks may be unable to take their last checkpoint.
func (c *Client) disown(ctx context.Context, job *batchJob) {
	for _, r := range releaseResources() {
		var list metav1.PartialObjectMetadataList
		if err := c.do(ctx, c.request("GET", r).Param("labelSelector", instanceLabel+"="+job.Name), nil, &list); errors.As(err, new(*UnreachableError)) {
			return
		}
		for _, o := range list.Items {
			if ownedByJob(&o, job.Name) {
				_ = c.setOwners(ctx, r, o.Name, slices.DeleteFunc(o.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == job.UID }))
			}
		}
	}
}

func (c *Client) setOwners(ctx context.Context, r resource, name string, owners []metav1.OwnerReference) error {
	return c.patch(ctx, r, name, map[string]any{"metadata": map[string]any{"ownerReferences": owners}})
}

// claimGrowth compares a rendered claim with the existing one, and reports whether that must
// grow. Kubernetes allows no other change, so any other difference is a usage error.
func (c *Client) claimGrowth(ctx context.Context, o unstructured.Unstructured) (grow bool, err error) {
	var old, now corev1.PersistentVolumeClaim
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &now); err != nil {
		return false, usage.Errorf("the values do not produce a valid claim: %w", err)
	}
	if err := c.get(ctx, claims(), o.GetName(), &old); apierrors.IsNotFound(err) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	var differences []string
	differs := func(key string, has, wanted any) {
		differences = append(differences, fmt.Sprintf("storage.%s %v, not %v", key, has, wanted))
	}
	has, wanted := old.Spec.Resources.Requests.Storage(), now.Spec.Resources.Requests.Storage()
	if wanted.Cmp(*has) < 0 {
		differs("size", has, wanted)
	}
	// A rendering without a class accepts the one that the cluster chose.
	if has, wanted := old.Spec.StorageClassName, now.Spec.StorageClassName; wanted != nil && (has == nil || *has != *wanted) {
		class := "none"
		if has != nil && *has != "" {
			class = *has
		}
		differs("storageClass", class, *wanted)
	}
	for _, mode := range now.Spec.AccessModes {
		if len(old.Spec.AccessModes) > 0 && !slices.Contains(old.Spec.AccessModes, mode) {
			differs("accessMode", old.Spec.AccessModes[0], mode)
		}
	}
	if len(differences) == 0 {
		return wanted.Cmp(*has) > 0, nil
	}
	advice := "use it as it is with --claim " + old.Name + ", or choose another --name"
	if old.Status.Phase == corev1.ClaimPending {
		advice = fmt.Sprintf("it has no volume yet, so remove its job with k8s stop %s --delete -n %s, "+
			"and then the claim with kubectl delete pvc %s -n %[2]s",
			old.Labels[instanceLabel], c.Namespace, old.Name)
	}
	return false, usage.Errorf("claim %s exists with %s, and a claim can only grow: %s", old.Name, strings.Join(differences, ", and "), advice)
}

// updateClaim brings the claim among objects, if there is one, in line with its rendering.
func (c *Client) updateClaim(ctx context.Context, objects []unstructured.Unstructured) error {
	i := slices.IndexFunc(objects, isClaim)
	if i < 0 {
		return nil
	}
	o := objects[i]
	if grow, err := c.claimGrowth(ctx, o); !grow {
		return err
	}
	size, _, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", "resources", "requests", "storage")
	spec := map[string]any{"resources": map[string]any{"requests": map[string]any{"storage": size}}}
	err := c.patch(ctx, claims(), o.GetName(), map[string]any{"spec": spec})
	if refusal, ok := errors.AsType[*apierrors.StatusError](err); ok {
		why, _, _ := strings.Cut(refusal.Error(), "\n") // a listing of the whole claim may follow
		return usage.Errorf("claim %s cannot grow to storage.size %v (%s): use it as it is with --claim %[1]s, or choose another --name", o.GetName(), size, why)
	} else if err == nil {
		c.notify(fmt.Sprintf("expanding claim %s to %v", o.GetName(), size))
	}
	return err
}

// create creates an object unless its name is taken. answer may be nil.
func (c *Client) create(ctx context.Context, o unstructured.Unstructured, mode writeMode, answer any) error {
	return c.write(ctx, c.request("POST", resourceOf(o)).Param("fieldValidation", metav1.FieldValidationStrict), o, mode, answer)
}

// apply performs a server-side apply.
func (c *Client) apply(ctx context.Context, o unstructured.Unstructured, mode writeMode) error {
	r := c.request("PATCH", resourceOf(o), o.GetName()).SetHeader("Content-Type", string(types.ApplyPatchType)).Param("force", "true")
	return c.write(ctx, r, o, mode, nil)
}

func (c *Client) write(ctx context.Context, r *rest.Request, o unstructured.Unstructured, mode writeMode, answer any) error {
	if mode == dryRun {
		r.Param("dryRun", metav1.DryRunAll)
	}
	err := c.do(ctx, r.Param("fieldManager", fieldManager), o.Object, answer)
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
