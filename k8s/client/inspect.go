package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/usage"
)

// This file reads from stores the facts about jobs that their Job objects lack.

const (
	// consultTimeout limits the time that consult spends on a store, whose answer is optional.
	consultTimeout = time.Minute
	// maxSurveys is the number of stores that Survey looks into at once.
	maxSurveys = 4
)

const earlierResults = "the results may be those of an earlier job, since the last one failed: "

// Inspect completes a job's status from its store, if the job is Gone or the store may know better.
func (c *Client) Inspect(ctx context.Context, j *Job) error {
	if !j.Gone {
		if j.unexplained() || j.stalled() || (j.State == Failed && j.placeNamed) {
			c.consult(ctx, j)
		}
		if j.State == Failed && j.placeNamed && j.Stored != nil && j.Stored.State == Done {
			j.Messages = []string{earlierResults + j.Reason}
			j.markDone()
		}
		c.readProgress(ctx, j)
		return ctx.Err()
	}
	var s *Stored
	users, err := c.usersDuring(ctx, func() error { return c.ask(ctx, j.place, &s, "show", j.place.where()) })
	if err != nil {
		return err
	}
	if s == nil {
		return nothingAt(j.place)
	}
	j.Stored = s
	j.Shape = s.Shape
	j.State = s.State
	j.Owner = s.Owner
	switch names := releasesOf(users[j.place.String()]); {
	case s.State == Done:
		if s.Last.Reason != "" && !s.Last.Succeeded {
			j.Messages = []string{earlierResults + s.Last.Reason}
		}
	case len(names) > 0:
		j.State, j.Messages = Running, []string{"job " + strings.Join(names, ", ") + " is using this path"}
	case s.State == Partial:
		j.State = Failed
		j.ExitCode = codeInterrupted
		j.Reason = "it was stopped early and has partial results"
	case s.State == Failed:
		j.ExitCode, j.Reason = cmp.Or(s.Last.ExitCode, codeFailed), s.Last.Reason
	}
	return nil
}

// ReadStore sets j.Stored, unless Inspect has done so. The job's own status is usable without it, so
// an error is only reported to the user.
func (c *Client) ReadStore(ctx context.Context, j *Job) {
	if j.Stored != nil || j.isStoreRead || c.isEmpty(ctx, j.place) {
		return
	}
	c.readStore(ctx, j)
}

func (c *Client) readStore(ctx context.Context, j *Job) {
	limited, cancel := context.WithTimeout(ctx, consultTimeout)
	defer cancel()
	j.isStoreRead = true
	j.Stored = nil
	err := c.ask(limited, j.place, &j.Stored, "show", j.place.where())
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("no response within %v", consultTimeout)
	}
	if err != nil && ctx.Err() == nil {
		c.notify(fmt.Sprintf("cannot read the store of job %s: %v", j.Name, err))
	}
}

// usersDuring calls read, and returns the users of the namespace's places before and after. Work
// that a job finishes meanwhile may have been read as unfinished, and would seem to have failed.
func (c *Client) usersDuring(ctx context.Context, read func() error) (map[string][]user, error) {
	before, err := c.users(ctx)
	if err == nil {
		err = read()
	}
	if err != nil {
		return nil, err
	}
	after, err := c.users(ctx)
	for place, users := range after {
		before[place] = append(before[place], users...)
	}
	return before, err
}

func nothingAt(p place) error {
	return diagnosis.NothingStored.Wrap(usage.Errorf(
		"no simnode data is stored at %s: k8s list shows the paths, and --path selects one", p))
}

// unexplained reports whether a job has failed, and either its pods do not say why or its results
// may be stored nevertheless.
func (j *Job) unexplained() bool { return j.State == Failed && (j.Reason == "" || j.Succeeded > 0) }

// stalled reports whether a job may have stored its results, but cannot complete: no pod is known
// to be working, and either one is lost or the others wait. The first parts of a sweep may have done
// all its work.
func (j *Job) stalled() bool {
	return j.State == Waiting && (j.Succeeded > 0 || len(j.lostNodes()) > 0)
}

// consult asks the store in order to correct the state of a job, and to find the reason for its
// failure. The status is usable without that, so an error is only reported to the user.
func (c *Client) consult(ctx context.Context, j *Job) {
	c.readStore(ctx, j)
	s := j.Stored
	if s == nil {
		return
	}
	// An earlier job may have left its results or its failure at the same place.
	own := s.isOf(j)
	switch {
	case s.State == Done && (j.Succeeded > 0 || (own && s.Last.Succeeded)):
		j.markDone()
	case !own || s.Last.Reason == "" || j.Reason != "":
	case j.State == Failed:
		j.Reason = s.Last.Reason
	case j.Gone:
		// An attempt without an end was not killed if its pod still runs.
		if users, err := c.users(ctx); s.Last.ExitCode != 0 || (err == nil && len(users[j.place.String()]) == 0) {
			j.State = Failed
			j.ExitCode = cmp.Or(s.Last.ExitCode, codeFailed)
			j.Reason = s.Last.Reason
		}
	}
}

// Work is a place in a store. Its JSON is an entry in the output of simnode k8s list.
type Work struct {
	// Claim or URL names the store.
	Claim string `json:"claim,omitempty"`
	URL   string `json:"url,omitempty"`
	// Stored has the state Running if the work is not done and has Jobs.
	Stored
	// Jobs names the jobs that use the place now.
	Jobs []string `json:"jobs,omitempty"`
}

// Survey lists the work in the store that access names or, if it names none, in the claims that
// the chart has made and in the stores of the namespace's jobs. If only some of the stores can be
// read, it returns their work and an error.
func (c *Client) Survey(ctx context.Context, access Access) ([]Work, error) {
	stores, unusable := c.stores(ctx, access)
	if len(stores) == 0 {
		return []Work{}, unusable
	}
	found, errs := make([][]Stored, len(stores)), make([]error, len(stores))
	users, err := c.usersDuring(ctx, func() error {
		var group sync.WaitGroup
		for first := range min(maxSurveys, len(stores)) {
			group.Go(func() {
				for i := first; i < len(stores); i += maxSurveys {
					if err := c.ask(ctx, stores[i], &found[i], "list", stores[i].top()); err != nil {
						errs[i] = fmt.Errorf("listing %s: %w", storeName(stores[i]), err)
					}
				}
			})
		}
		group.Wait()
		return nil
	})
	if err != nil {
		return nil, err
	}
	all := []Work{}
	for i, store := range stores {
		top := archive.Shown(store.top())
		for _, s := range found[i] {
			w := Work{Claim: store.claim(), Stored: s, Jobs: releasesOf(users[placeName(store.claim(), top+"/"+s.Path)])}
			if w.Claim == "" {
				w.URL = top
			}
			if w.State != Done && len(w.Jobs) > 0 {
				w.State = Running
			}
			all = append(all, w)
		}
	}
	return all, errors.Join(append(errs, unusable)...)
}

func storeName(p place) string {
	if claim := p.claim(); claim != "" {
		return "claim " + claim
	}
	return archive.Shown(p.top())
}

// stores returns one place in each store that Survey looks into, ordered by storeName. It may
// return some with an error.
func (c *Client) stores(ctx context.Context, access Access) (found []place, err error) {
	if access.namesStore() {
		p, err := c.renderPlace(ctx, "list", access)
		if err != nil {
			return nil, err
		}
		return []place{p}, nil
	}
	listed, err := c.List(ctx)
	if err != nil {
		return nil, err
	}
	var list corev1.PersistentVolumeClaimList
	if err := c.do(ctx, c.request("GET", claims()), nil, &list); err != nil {
		return nil, err
	}
	list.Items = slices.DeleteFunc(list.Items, func(claim corev1.PersistentVolumeClaim) bool {
		return claim.Status.Phase != corev1.ClaimBound || claim.DeletionTimestamp != nil
	})
	for _, j := range listed {
		usable := slices.ContainsFunc(list.Items, func(claim corev1.PersistentVolumeClaim) bool { return claim.Name == j.place.claim() })
		if usable || archive.IsURL(j.Results) {
			j.place.image, _ = access.Values["image"].(string)
			found = append(found, j.place)
		}
	}
	var errs []error
	for _, claim := range list.Items {
		name := claim.Labels[instanceLabel]
		if claim.Labels[nameLabel] != "simnode" || claim.Name != name+claimSuffix || claim.Labels[componentLabel] == "cluster" ||
			slices.ContainsFunc(found, func(p place) bool { return p.claim() == claim.Name }) {
			continue
		}
		if p, err := c.renderPlace(ctx, name, access); err != nil {
			errs = append(errs, err)
		} else {
			found = append(found, p)
		}
	}
	// The newest job is the likeliest to have an image that still exists and can list.
	slices.SortFunc(found, func(a, b place) int {
		return cmp.Or(cmp.Compare(storeName(a), storeName(b)), b.job.CreationTimestamp.Compare(a.job.CreationTimestamp.Time))
	})
	return slices.CompactFunc(found, func(a, b place) bool { return storeName(a) == storeName(b) }), errors.Join(errs...)
}

// Erased is what Erase has removed. Its JSON is the output of simnode k8s delete.
type Erased struct {
	// Place names the place for users.
	Place string `json:"place"`
	// Stored is what was there, or nil if there was nothing.
	Stored *Stored `json:"stored,omitempty"`
	// Shared measures the programs and large tables that no other study uses.
	Shared tablestore.Holdings `json:"shared,omitzero"`
	// Objects lists the job and its other objects, as "kind/name".
	Objects []string `json:"objects,omitempty"`
	// OwnClaim is the name of the claim if the chart made it for this job. Erase keeps it.
	OwnClaim string `json:"own_claim,omitempty"`
}

// Erase removes the checkpoints and results of a job from Locate, and then the job unless it is
// Gone. It refuses while anything uses the place. With onlyShow, it only says what it would remove.
func (c *Client) Erase(ctx context.Context, j *Job, onlyShow bool) (*Erased, error) {
	if !j.Gone {
		if err := c.checkNotHelm(j.object); err != nil {
			return nil, err
		}
	}
	if err := cmp.Or(c.checkUnused(ctx, j.place), c.checkNoForks(ctx, j.place)); err != nil {
		return nil, err
	}
	e, verb := &Erased{Place: j.place.String()}, "delete"
	if onlyShow {
		verb = "show"
	}
	if j.place.claim() == j.Name+claimSuffix {
		e.OwnClaim = j.place.claim()
	}
	err := c.withTransferPod(ctx, j.place, func(t transfer) error {
		// The pod may have taken long to start.
		if err := c.checkUnused(ctx, j.place); err != nil {
			return err
		}
		err := t.ask(ctx, &e.Shared, "held-alone", j.place.where())
		if err != nil {
			return err
		}
		err = t.ask(ctx, &e.Stored, verb, j.place.where())
		if err != nil || onlyShow {
			return err
		}
		t.removeUnusedShared(ctx, j.place)
		return ctx.Err()
	})
	switch {
	case err != nil:
		return nil, err
	case j.Gone && e.Stored == nil:
		return nil, nothingAt(j.place)
	case j.Gone:
	case onlyShow:
		e.Objects = []string{"jobs/" + j.Name}
	default:
		if e.Objects, err = c.Delete(ctx, j.Name); errors.As(err, new(*NotFoundError)) {
			err = nil
		}
	}
	return e, err
}

// removeUnusedShared removes the shared files that no study uses, after the work at a place has
// been erased.
func (t transfer) removeUnusedShared(ctx context.Context, p place) {
	// A study that was refused the store's shared place has one of its own.
	for _, where := range []string{within(p.where(), sharing.Dir), p.job.Annotations[sharedAnnotation]} {
		if where == "" { // the Job is of an earlier release
			return
		}
		switch err := t.ask(ctx, new(tablestore.Amount), "tidy", where); {
		case ctx.Err() != nil:
			return
		case err != nil:
			t.client.notify(fmt.Sprintf("warning: files that no study uses may remain in %s: %v",
				archive.Shown(where), err))
		}
	}
}

func (c *Client) checkUnused(ctx context.Context, p place) error {
	all, err := c.users(ctx)
	users := all[p.String()]
	if err != nil || len(users) == 0 {
		return err
	}
	text := fmt.Sprintf("nothing was deleted, because %s is in use by %s", p, strings.Join(releasesOf(users), ", "))
	if i := slices.IndexFunc(users, func(u user) bool { return u.lostNode != "" }); i >= 0 {
		return fmt.Errorf("%s; %s", text, c.lostMessage(users[i].lostNode))
	}
	return fmt.Errorf("%s: wait until its pods have ended, or stop them with k8s stop", text)
}

// checkNoForks refuses to delete the checkpoints at a place while a sweep reads its own from there.
func (c *Client) checkNoForks(ctx context.Context, p place) error {
	listed, err := c.List(ctx)
	if err != nil {
		return err
	}
	checkpoints := archive.Shown(within(p.where(), checkpointsDir))
	for _, j := range listed {
		from := shownFork(flagsOf(j.object))
		readsHere := strings.HasPrefix(from, checkpoints+"@") || strings.HasPrefix(from, checkpoints+"/")
		isActive := j.State == Queued || j.State == Waiting || j.State == Running
		if isActive && readsHere && j.place.claim() == p.claim() {
			return fmt.Errorf("nothing was deleted, because the forks of job %s start from a checkpoint "+
				"at %s: wait until they are done, or give them up with k8s stop %[1]s --delete -n %[3]s",
				j.Name, p, c.Namespace)
		}
	}
	return nil
}
