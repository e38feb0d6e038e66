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
		c.disown(ctx, job)
		if err := c.remove(ctx, jobs(), name); err != nil {
			return nil, err
		}
		notified := newOnce(c.notify)
		err := c.await(ctx, func() (bool, error) {
			now, err := c.Status(ctx, name)
			if errors.As(err, new(*NotFoundError)) {
				return true, nil
			} else if err != nil {
				return false, err
			}
			c.reportLost(now, notified)
			return now.object.UID != job.UID, nil
		})
		if err != nil {
			return nil, err
		}
		removed = append(removed, "jobs/"+name)
	}
	selector := fmt.Sprintf("%s=simnode,%s=%s,%s in (run,sweep)", nameLabel, instanceLabel, name, componentLabel)
	for _, r := range releaseResources() {
		var list metav1.PartialObjectMetadataList
		err := c.do(ctx, c.request("GET", r).Param("labelSelector", selector), nil, &list)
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

// remove deletes an object if it exists. A Job stays until its pods are gone.
func (c *Client) remove(ctx context.Context, r resource, name string) error {
	policy := metav1.DeletePropagationBackground
	if r == jobs() {
		policy = metav1.DeletePropagationForeground
	}
	err := c.do(ctx, c.request("DELETE", r, name).Param("propagationPolicy", string(policy)), nil, nil)
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
