package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/usage"
)

// Names that the chart gives to the store.
const (
	storeVolume = "store"
	storeMount  = "/store"
	claimSuffix = "-store"
	// valuesAnnotation, on a claim that the chart has made, holds the values that a pod needs in
	// order to use the claim.
	valuesAnnotation = "simnode.io/values"
)

// Access says how to reach a store without a Job.
type Access struct {
	// Values are values of the chart. If they hold more than "image", they determine the place,
	// even if a Job of that name exists.
	Values map[string]any
	// DefaultImage, if set, is used unless the values, a Job or the claim name an image.
	DefaultImage string
}

func (a Access) choosesPlace() bool {
	_, image := a.Values["image"]
	return len(a.Values) > 1 || (len(a.Values) == 1 && !image)
}

func (a Access) namesStore() bool {
	claim, _ := k8s.Get(a.Values, "storage.existingClaim").(string)
	url, _ := k8s.Get(a.Values, "storage.url").(string)
	return claim != "" || url != ""
}

// A place is where a run or a sweep keeps its work, and how pods get there.
type place struct {
	// job is a Job, real or only rendered, whose pods use the place.
	job *batchJob
	// image replaces that of the job unless it is empty.
	image string
	// avoid lists nodes that may be lost.
	avoid []string
	// makeRoom, unless nil, is called while a full quota refuses a transfer pod.
	makeRoom func() error
	// cannotWait gives up a transfer pod that lacks room, its image or a Secret.
	cannotWait bool
	// setsUpModel lets a transfer pod use as much memory as a pod of the job.
	setsUpModel bool
}

// where returns the place's path or URL, as pods name it.
func (p place) where() string { return parentOf(p.job.Annotations[resultsAnnotation]) }

func (p place) claim() string { return claimOf(p.job.Spec.Template.Spec) }

// top returns the top of the store. A Job does not tell which part of a URL is the path, so there
// it is the directory above the place.
func (p place) top() string {
	if p.claim() != "" {
		return storeMount
	}
	return parentOf(p.where())
}

func (p place) String() string { return placeName(p.claim(), p.where()) }

// placeName identifies a place in a namespace, for users too.
func placeName(claim, where string) string {
	if claim == "" {
		return archive.Shown(where)
	}
	return fmt.Sprintf("%s in claim %s", strings.TrimPrefix(where, storeMount+"/"), claim)
}

func parentOf(where string) string {
	parent, _, query := splitPlace(where)
	return strings.TrimSuffix(parent, "/") + query
}

func claimOf(spec corev1.PodSpec) string {
	for _, v := range spec.Volumes {
		if v.Name == storeVolume && v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// Locate returns the job with the given name or, if there is none at the place that access
// describes, a job that is Gone, of which only Inspect tells more. Unless access names a store, the
// place is in the claim that the chart makes for that name.
func (c *Client) Locate(ctx context.Context, name string, access Access) (*Job, error) {
	j, missing := c.Status(ctx, name)
	if missing != nil && !errors.As(missing, new(*NotFoundError)) {
		return nil, missing
	}
	if missing == nil && !access.choosesPlace() {
		j.place.image, _ = access.Values["image"].(string)
		return j, nil
	}
	p, err := c.renderPlace(ctx, name, access)
	switch {
	case apierrors.IsNotFound(err) && missing != nil && !access.choosesPlace():
		return nil, fmt.Errorf("%w; for the data of a deleted job, specify its store with --claim or --store", missing)
	case err != nil:
		return nil, err
	case missing == nil && j.place.String() == p.String():
		j.place.job, j.placeNamed = p.job, true
		return j, nil
	}
	return &Job{Name: name, Namespace: c.Namespace, Gone: true, Results: p.job.Annotations[resultsAnnotation], place: p}, nil
}

// renderPlace makes a place from the Job that the chart would make of the values.
func (c *Client) renderPlace(ctx context.Context, name string, access Access) (place, error) {
	values := map[string]any{}
	if access.DefaultImage != "" {
		values["image"] = access.DefaultImage
	}
	if url, _ := k8s.Get(access.Values, "storage.url").(string); url == "" {
		claim, _ := k8s.Get(access.Values, "storage.existingClaim").(string)
		kept, err := c.valuesOfClaim(ctx, cmp.Or(claim, name+claimSuffix))
		if err != nil {
			return place{}, err
		}
		if claim != "" && claim != name+claimSuffix { // the path is that of another release
			delete(kept, "storage")
		}
		k8s.Merge(values, kept)
	}
	k8s.Merge(values, access.Values)
	// The pods of a sweep need no keys.
	values["shape"], values["scenario"] = "sweep", map[string]any{"builtin": "none"}
	delete(values, "monitoring")
	objects, err := k8s.Release{Name: name, Namespace: c.Namespace, Values: values}.Objects()
	if err != nil {
		return place{}, err
	}
	job, err := identify(unstructured.Unstructured{Object: objects[len(objects)-1]})
	return place{job: job}, err
}

// valuesOfClaim returns the values in a claim's annotation, if any. It fails unless a pod can use
// the claim.
func (c *Client) valuesOfClaim(ctx context.Context, name string) (map[string]any, error) {
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		return nil, usage.Errorf("invalid claim %q: use lower-case letters, digits, dots and dashes", name)
	}
	var claim corev1.PersistentVolumeClaim
	switch err := c.get(ctx, claims(), name, &claim); {
	case apierrors.IsNotFound(err):
		return nil, usage.Errorf("%w in namespace %s: specify the store with --claim or --store", err, c.Namespace)
	case err != nil:
		return nil, err
	case claim.DeletionTimestamp != nil:
		return nil, usage.Errorf("claim %s is being deleted, and no pod can use it", name)
	case claim.Status.Phase != corev1.ClaimBound:
		return nil, usage.Errorf("claim %s is not bound to a volume, so it is empty", name)
	case claim.Annotations[valuesAnnotation] == "":
		return nil, nil
	}
	values, err := k8s.ParseValues([]byte(claim.Annotations[valuesAnnotation]))
	if err != nil {
		return nil, usage.Errorf("the annotation %s of claim %s is damaged: %w; remove it", valuesAnnotation, name, err)
	}
	defaults, err := k8s.Release{}.AllValues()
	if err != nil {
		return nil, err
	}
	// The annotation has whole values, so a default that is missing from one was set to null.
	for key, value := range values {
		kept, isMap := value.(map[string]any)
		usual, _ := defaults[key].(map[string]any)
		for name := range usual {
			if _, ok := kept[name]; isMap && !ok && key != "storage" {
				kept[name] = nil
			}
		}
	}
	return values, nil
}

// Remember brings the values on a release's claim up to date, since Apply keeps a claim that
// exists. Without that, the name of a job that is Gone could lead to the place of an earlier one.
func (c *Client) Remember(ctx context.Context, objects []map[string]any) error {
	for _, object := range objects {
		o := unstructured.Unstructured{Object: object}
		if values := o.GetAnnotations()[valuesAnnotation]; values != "" {
			return c.patch(ctx, claims(), o.GetName(), map[string]any{"metadata": map[string]any{"annotations": map[string]string{valuesAnnotation: values}}})
		}
	}
	return nil
}

// A user is a job that may start pods at a place, or a pod that has not ended.
type user struct {
	// release is the name of the job or standing cluster.
	release string
	// lostNode is the pod's node if that is lost.
	lostNode string
}

// users returns the users of the namespace's places, by placeName.
func (c *Client) users(ctx context.Context) (map[string][]user, error) {
	all := map[string][]user{}
	listed, err := c.List(ctx)
	if err != nil {
		return nil, err
	}
	for _, j := range listed {
		name := j.place.String()
		if j.State == Queued || j.State == Waiting || j.State == Running {
			all[name] = append(all[name], user{release: j.Name})
		}
	}
	var list corev1.PodList
	if err := c.do(ctx, c.request("GET", pods()).Param("labelSelector", nameLabel+"=simnode"), nil, &list); err != nil {
		return nil, err
	}
	for i := range list.Items {
		object := &list.Items[i]
		p, u := newPod(object), user{release: object.Labels[instanceLabel]}
		if p.Lost {
			u.lostNode = p.Node
		}
		if name := placeOfPod(object.Spec); name != "" && p.State != Done && p.State != Failed {
			all[name] = append(all[name], u)
		}
	}
	return all, nil
}

// placeOfPod returns the placeName of a rank, a part or a node of a standing cluster, or "".
func placeOfPod(spec corev1.PodSpec) string {
	for _, container := range spec.Containers {
		for _, arg := range container.Args {
			if flag, where, _ := strings.Cut(arg, "="); container.Name == containerName && (flag == "--out" || flag == "--archive") {
				return placeName(claimOf(spec), parentOf(strings.ReplaceAll(where, "$$", "$")))
			}
		}
	}
	return ""
}

// releasesOf returns the sorted names of the users' releases.
func releasesOf(users []user) []string {
	names := map[string]bool{}
	for _, u := range users {
		names[u.release] = true
	}
	return slices.Sorted(maps.Keys(names))
}
