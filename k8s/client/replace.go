package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// This file replaces the Job of a study. All lasting state is in the store, and the old Job and its
// pods are gone before the new Job is created. So a client may be killed after any step: the next
// client finds the old Job, a Job that is being deleted, or none.

const (
	// ranksAnnotation, on the chart's Secret, is the number of ranks that its certificate covers.
	ranksAnnotation = "simnode.io/ranks"
	// writtenAnnotation, on a Job whose scenario is in a store, is its scenario.Written. Unlike the
	// name of a ConfigMap, a location stays the same when the scenario is packed there again.
	writtenAnnotation = "simnode.io/scenario"
)

// CarryOut starts the job of a release as Apply does, but replaces a different or failed job of the
// order's study.
func (c *Client) CarryOut(
	ctx context.Context, order *study.Order, objects []map[string]any, upload *Upload, resize bool,
) (Outcome, error) {
	r, err := newRelease(objects)
	if err != nil {
		return 0, err
	}
	if err := r.noteScenario(order.Given.Bundle); err != nil {
		return 0, err
	}
	old, err := c.Status(ctx, r.job.Name)
	if errors.As(err, new(*NotFoundError)) {
		err = nil
	} else if apierrors.IsForbidden(err) {
		if lacking := c.checkRights(ctx, r.all); lacking != nil {
			err = lacking
		}
	}
	if err != nil {
		return 0, err
	}
	alike := r
	if old != nil && order.AsBefore != nil {
		if alike, err = newRelease(order.AsBefore); err != nil {
			return 0, err
		}
	}
	if old != nil {
		foreign := identityOf(old.object) == "" // attach refuses it
		isSame := old.serves(alike.job) && !order.IsOther(starterOf(old.object))
		if foreign || (isSame && !order.Fresh) {
			order.Identity = identityOf(old.object)
			return c.attach(ctx, old.object, alike.job, alike.others(), resize)
		}
		what := fmt.Sprintf("job %s in namespace %s (%s)", old.Name, c.Namespace, old.State)
		if err := checkOwner(order, what, old.Owner); err != nil {
			return 0, err
		}
	}
	if err := c.checkReplacement(ctx, old, r); err != nil {
		return 0, err
	}
	if order.Fresh {
		err = c.startOver(ctx, order, old, alike.job) // it would delete an upload, so that follows
	} else {
		upload, err = c.retireIfAllowed(ctx, order, old, alike.job, r, upload)
	}
	if err != nil {
		return 0, err
	}
	order.Identity = identityOf(r.job)
	return c.createSuccessor(ctx, r, upload, resize)
}

// noteScenario gives the Job of a release the writtenAnnotation, if it needs one.
func (r release) noteScenario(bundle []byte) error {
	if strings.HasPrefix(scenarioOf(r.job), scenarioMount) {
		return nil
	}
	written, err := scenario.Written(bundle)
	r.job.Annotations[writtenAnnotation] = written
	r.all[len(r.all)-1].SetAnnotations(r.job.Annotations)
	return err
}

// serves reports whether an existing job can stay in place of a rendered Job: the two are
// equivalent, and the job has not failed and is not being deleted.
func (j *Job) serves(job *batchJob) bool {
	if was := j.object.Annotations[writtenAnnotation]; was != "" && was != job.Annotations[writtenAnnotation] {
		return false
	}
	return j.State != Failed && j.object.DeletionTimestamp == nil &&
		identityOf(j.object) == identityOf(job) && canResize(j.object, job) && len(changedLimits(j.object, job)) == 0
}

// checkReplacement refuses a release that could not be created, while the study is untouched. old
// may be nil.
func (c *Client) checkReplacement(ctx context.Context, old *Job, r release) error {
	if err := c.checkRights(ctx, r.all); err != nil {
		return err
	}
	if old != nil && c.denied(ctx, right{group: "batch", resource: "jobs"}, "delete", old.Name) {
		return usage.Errorf("replacing job %s needs the permission to delete jobs in namespace %s: "+
			"ask the cluster's administrator for the Role that k8s role prints, or choose another --name",
			old.Name, c.Namespace)
	}
	for _, o := range r.others() {
		found, err := c.existing(ctx, o)
		if err == nil {
			_, err = c.tryOut(ctx, o, found != nil)
		}
		if err != nil {
			return err
		}
	}
	if err := c.checkClaimExists(ctx, r.job, r.others()); err != nil {
		return err
	}
	// The server looks at the name last, and at the quota before. The old Job will make room there.
	err := c.create(ctx, r.all[len(r.all)-1], dryRun, nil)
	if apierrors.IsAlreadyExists(err) || (old != nil && fullQuota(err) != "") {
		return nil
	}
	return err
}

// retireIfAllowed retires old, which may be nil, or returns an error if the order must not replace
// its study. If there is a job to retire, the upload for the release r comes first. due is the
// upload if it has not been made yet.
func (c *Client) retireIfAllowed(
	ctx context.Context, order *study.Order, old *Job, next *batchJob, r release, upload *Upload,
) (due *Upload, err error) {
	found, err := c.checkStoredWork(ctx, order, old, next)
	if err != nil {
		return nil, err
	}
	isAnew := found.other != nil && !order.Resume
	var news string
	if old != nil {
		if news, err = c.explainReplacement(ctx, order, old, next, isAnew); err != nil {
			return nil, err
		}
	}
	if found.notice != "" {
		c.notify(found.notice)
	}
	retire := sync.OnceValue(func() error { return c.retire(ctx, old, news) })
	if old == nil || upload == nil {
		return upload, retire()
	}
	return nil, c.uploadAndRetire(ctx, r, upload, retire)
}

// checkShape refuses a sweep at the place of a run, and the reverse, since one would overwrite the
// results of the other. s is what the place holds.
func checkShape(p place, s *Stored) error {
	shape := p.job.Labels[componentLabel]
	if s.Shape == shape {
		return nil
	}
	// A sweep's results would keep an unfinished run from being continued. Without a summary, a place
	// counts as a run if it has only an upload, and as a sweep if it has been used for both.
	isUnfinishedRun := s.Shape == "run" && s.State == Stopped && !s.Last.Started.IsZero()
	if s.State != Done && s.State != Partial && !isUnfinishedRun {
		return nil
	}
	return usage.Errorf("%s holds a %s (%s), whose results this %s would overwrite: choose another "+
		"--name or --path, or add --fresh to delete the %[2]s and start over", p, s.Shape, s.State, shape)
}

// retire prints news, and deletes a job once its pods have saved their work. old may be nil.
func (c *Client) retire(ctx context.Context, old *Job, news string) error {
	if old == nil {
		return nil
	}
	c.notify(news)
	if old.first(Running) != nil {
		c.notify(fmt.Sprintf("waiting for the pods of job %s to save their work", old.Name))
	}
	return c.removeJob(ctx, old.object)
}

// startOver retires a job, which may be nil, and deletes the work at the place of the next one.
func (c *Client) startOver(ctx context.Context, order *study.Order, old *Job, next *batchJob) error {
	p := place{job: next}
	var news string
	if old != nil {
		news = withDetails(fmt.Sprintf("replacing job %s (%s) to start over", old.Name, old.State),
			changedSettings(old.object, next))
	}
	if c.isEmpty(ctx, p) {
		return c.retire(ctx, old, news)
	}
	all, err := c.users(ctx)
	if err != nil {
		return err
	}
	names := releasesOf(all[p.String()])
	names = slices.DeleteFunc(names, func(name string) bool { return name == next.Name })
	if len(names) > 0 {
		return usage.Errorf("cannot start over, because %s is in use by %s: stop that with k8s stop, "+
			"or choose another --path", p, strings.Join(names, ", "))
	}
	if err := c.checkNoForks(ctx, p); err != nil {
		return err
	}
	retire := sync.OnceValue(func() error { return c.retire(ctx, old, news) })
	isHere := old != nil && old.place.String() == p.String()
	if isHere {
		p.makeRoom = retire
	}
	// The pod comes first, so that a wrong image or store shows while the study is untouched.
	return c.withTransferPod(ctx, p, func(t transfer) error {
		var was *Stored
		if err := t.ask(ctx, &was, "show", p.where()); err != nil {
			return err
		}
		if was != nil && !isHere {
			if err := checkOwner(order, "the study at "+p.String(), was.Owner); err != nil {
				return err
			}
		}
		if err := retire(); err != nil {
			return err
		}
		if err := c.awaitEarlierPods(ctx, next.Name); err != nil {
			return err
		}
		if err := c.checkUnused(ctx, p); err != nil {
			return err
		}
		if err := t.ask(ctx, &was, "delete", p.where()); err != nil {
			return err
		}
		if was != nil {
			c.notify(fmt.Sprintf("deleted the %s at %s (%s)", was.Shape, p, was.State))
		}
		return nil
	})
}

// isEmpty reports whether a place is in a claim that does not exist yet, or has no volume.
func (c *Client) isEmpty(ctx context.Context, p place) bool {
	if p.claim() == "" {
		return false
	}
	var claim corev1.PersistentVolumeClaim
	err := c.get(ctx, claims(), p.claim(), &claim)
	return apierrors.IsNotFound(err) || (err == nil && claim.Status.Phase == corev1.ClaimPending)
}

// createSuccessor creates the Job of a release, which takes over what earlier Jobs have left. It
// never replaces a Job that another client has created meanwhile.
func (c *Client) createSuccessor(ctx context.Context, r release, upload *Upload, resize bool) (Outcome, error) {
	err := c.removeOutgrownSecret(ctx, r)
	if err == nil {
		err = c.launch(ctx, r, upload)
	}
	if err == nil {
		c.removeLeftovers(ctx, r)
		return Created, nil
	}
	faster, none := c.job(ctx, r.job.Name)
	if none != nil {
		return 0, err
	}
	if identityOf(faster) == identityOf(r.job) {
		return c.attach(ctx, faster, r.job, r.others(), resize)
	}
	if identityOf(faster) != "" {
		c.setJobAsOwner(ctx, faster, r.others()) // what this client has added goes with the Job
	}
	return 0, usage.Errorf("another command has just started job %s with different settings: "+
		"see k8s status %[1]s, and repeat this command if it should take over", r.job.Name)
}

// removeOutgrownSecret deletes the keys of an earlier Job if their certificate has too few ranks.
func (c *Client) removeOutgrownSecret(ctx context.Context, r release) error {
	i := slices.IndexFunc(r.all, func(o unstructured.Unstructured) bool { return o.GetKind() == "Secret" })
	if i < 0 {
		return nil
	}
	old, err := c.existing(ctx, r.all[i])
	if old == nil || ownedByJob(old, r.job.Name) {
		return err
	}
	ranks, err := strconv.Atoi(old.Annotations[ranksAnnotation])
	if err != nil || ranks >= count(r.job.Spec.Completions) {
		return nil
	}
	return c.removeExactly(ctx, resourceOf(r.all[i]), old)
}

// removeLeftovers deletes the objects of earlier Jobs that a release does not have, such as the
// ConfigMap of another scenario. A Secret stays, since --secret may name it. Errors are ignored,
// because the job runs, and the next replacement tries again.
func (c *Client) removeLeftovers(ctx context.Context, r release) {
	for _, kind := range releaseResources() {
		var list metav1.PartialObjectMetadataList
		request := c.request("GET", kind).Param("labelSelector", objectsOf(r.job.Name))
		if kind.plural == "secrets" || c.do(ctx, request, nil, &list) != nil {
			continue
		}
		for _, old := range list.Items {
			needed := slices.ContainsFunc(r.all, func(o unstructured.Unstructured) bool {
				return resourceOf(o) == kind && o.GetName() == old.Name
			})
			if needed || len(old.OwnerReferences) > 0 {
				continue
			}
			// The object may be that of yet another client, which has replaced this Job already.
			now, err := c.job(ctx, r.job.Name)
			if err != nil || now.DeletionTimestamp != nil || identityOf(now) != identityOf(r.job) {
				return
			}
			_ = c.removeExactly(ctx, kind, &old)
		}
	}
}
