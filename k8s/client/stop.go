package client

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/simnode/simnode/usage"
)

// Stop suspends a job and waits until its pods have saved their work and exited. It returns the
// job's final state, which is Stopped unless the job ended by itself.
func (c *Client) Stop(ctx context.Context, name string) (State, error) {
	j, err := c.Status(ctx, name)
	switch {
	case err != nil:
		return "", err
	case j.State == Done || j.State == Failed:
		return j.State, nil
	case j.object.Labels[queueLabel] != "":
		return "", usage.Errorf("job %s is in a Kueue queue, which would restart it immediately: deactivate its Workload, "+
			"or use --delete", name)
	}
	if err := c.patchJob(ctx, name, map[string]any{"suspend": true}); err != nil {
		return "", err
	}
	if j, err = c.Follow(ctx, name, false); err != nil {
		return "", err
	}
	return j.State, nil
}

// Delete removes a job and the other objects of its release, except the claim. The pods end first,
// because they need the other objects to save their work. It returns what was removed, as
// "kind/name".
func (c *Client) Delete(ctx context.Context, name string) (removed []string, err error) {
	job, missing := c.job(ctx, name)
	if missing != nil && !errors.As(missing, new(*NotFoundError)) {
		return nil, missing
	}
	if missing == nil {
		if err := c.checkNotHelm(job); err != nil {
			return nil, err
		}
		if err := c.removeJob(ctx, job); err != nil {
			return nil, err
		}
		removed = append(removed, "jobs/"+name)
	}
	for _, r := range releaseResources() {
		var list metav1.PartialObjectMetadataList
		err := c.do(ctx, c.request("GET", r).Param("labelSelector", objectsOf(name)), nil, &list)
		optional := r.apiVersion != "v1" && (apierrors.IsNotFound(err) || apierrors.IsForbidden(err))
		if err != nil && !optional {
			return removed, err
		}
		for _, o := range list.Items {
			if err := c.remove(ctx, r, o.Name); err != nil {
				return removed, err
			}
			removed = append(removed, r.plural+"/"+o.Name)
		}
	}
	if len(removed) == 0 {
		return nil, missing
	}
	return removed, nil
}

// objectsOf returns a selector for the objects of a run or a sweep.
func objectsOf(name string) string {
	return fmt.Sprintf("%s=simnode,%s=%s,%s in (run,sweep)", nameLabel, instanceLabel, name, componentLabel)
}

// removeJob deletes a Job, and waits until it is gone with its pods. Its other objects stay.
func (c *Client) removeJob(ctx context.Context, job *batchJob) error {
	c.disown(ctx, job)
	if err := c.removeExactly(ctx, jobs(), job); err != nil {
		return err
	}
	notified := newOnce(c.notify)
	return c.await(ctx, func() (bool, error) {
		now, err := c.Status(ctx, job.Name)
		if errors.As(err, new(*NotFoundError)) {
			return true, nil
		} else if err != nil {
			return false, err
		}
		c.reportLost(now, notified)
		return now.object.UID != job.UID, nil
	})
}

func (c *Client) checkNotHelm(job *batchJob) error {
	if release := job.Annotations["meta.helm.sh/release-name"]; release != "" {
		return usage.Errorf("job %s was installed by Helm: remove it with helm uninstall %s -n %s", job.Name, release, c.Namespace)
	}
	return nil
}

// releaseResources lists the resources that the chart creates besides the Job and the claim. Those
// outside "v1" depend on the values, and a cluster or a user's role may lack them.
func releaseResources() []resource {
	return []resource{
		{"v1", "services"}, {"v1", "configmaps"}, {"v1", "secrets"},
		{"policy/v1", "poddisruptionbudgets"}, {"networking.k8s.io/v1", "networkpolicies"},
		{"monitoring.coreos.com/v1", "podmonitors"}, {"monitoring.coreos.com/v1", "prometheusrules"},
	}
}

// remove deletes an object if it exists.
func (c *Client) remove(ctx context.Context, r resource, name string) error {
	return c.removeExactly(ctx, r, &metav1.ObjectMeta{Name: name})
}

// removeExactly deletes an object, but no later one of the same name if its UID is known. A Job
// stays until its pods are gone.
func (c *Client) removeExactly(ctx context.Context, r resource, o metav1.Object) error {
	options := metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}
	options.APIVersion, options.Kind = "v1", "DeleteOptions"
	if r == jobs() {
		options.PropagationPolicy = new(metav1.DeletePropagationForeground)
	}
	if uid := o.GetUID(); uid != "" {
		options.Preconditions = &metav1.Preconditions{UID: &uid}
	}
	request := c.request("DELETE", r, o.GetName()).SetHeader("Content-Type", "application/json")
	err := c.do(ctx, request, options, nil)
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	return err
}
