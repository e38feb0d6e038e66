//go:build !nok8s

package k8scmd

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/usage"
)

// This file implements --from. The client reads the checkpoint as sweep does, so that it refuses
// the same forks before a Job exists. The pods read it where it is if that is in their store, and
// otherwise get a copy, which travels like a large table.

const (
	// jobPrefix marks the BASE of --from as the name of a job.
	jobPrefix = "job:"
	// claimMount is where the pods see a claim.
	claimMount = "/store"
)

// forkBase is the run that a sweep forks from.
type forkBase struct {
	// client, unless nil, finds the runs on Kubernetes.
	client *client.Client
	// name is that of the job, or empty for any other run.
	name string
	// fetched is a temporary directory with the job's checkpoint, or empty.
	fetched string
	// inStore is the job's checkpoint as the pods find it, or empty if they need a copy.
	inStore string
}

// close removes what was fetched. The system removes what is left of a temporary directory.
func (b *forkBase) close() {
	if b.fetched != "" {
		_ = os.RemoveAll(b.fetched)
	}
}

// findBase decides what --from names. If that is a job, it fetches the checkpoint and makes the
// sweep read it from there.
func (f *k8sFlags) findBase(ctx context.Context, r *k8sRelease) error {
	from := f.design.Spec.From
	where, _, err := saved.CutChoice(from)
	if err != nil || from == "" {
		return err
	}
	choice := from[len(where):] // with its @
	name, marked := strings.CutPrefix(where, jobPrefix)
	isLocal := !marked && isStoredRun(where)
	switch isName := regexp.MustCompile(`^[a-z]([a-z0-9-]*[a-z0-9])?$`).MatchString(name); {
	case marked && !isName:
		return usage.Errorf("--from %s: %q is not the name of a job: k8s list shows the runs", from, name)
	case !isName, isLocal && f.base.client == nil:
		return nil
	case f.base.client == nil:
		return usage.Errorf("--from %s is no run on this machine: to fork from the job %s, add --upload, "+
			"without which no cluster is contacted", from, name)
	}
	j, shared, err := f.base.locate(ctx, r, name)
	switch {
	case err != nil && isLocal:
		return fmt.Errorf("%w\nto fork from %s on this machine without looking for a job of that name, "+
			"use --from ./%s", err, name, from)
	case err != nil, j == nil && isLocal:
		return err
	case j == nil:
		return usage.Errorf("--from %s: there is no run %s on this machine or in namespace %s: k8s list "+
			"shows the runs; if its job is gone, give the --claim or --store that it had",
			from, name, f.base.client.Namespace)
	case isLocal && j.Shape != "sweep":
		return usage.Errorf("--from %s may mean the run on this machine or the job in namespace %s: "+
			"use --from ./%[1]s for the first, or --from %[3]s%[1]s for the second",
			from, f.base.client.Namespace, jobPrefix)
	case isLocal:
		return nil
	case name == r.Name, shared && placeOf(j, "") == r.inStore(r.path()):
		return usage.Errorf("the forks would take the place of the run %s that they start from: "+
			"give them a --name and a --path of their own", name)
	}
	f.design.Spec.From, err = f.base.fetch(ctx, j, choice, shared)
	return err
}

// isStoredRun reports whether sweep --from would look for a checkpoint at a path. Other files, such
// as the user's program, may well have the name of a job.
func isStoredRun(path string) bool {
	if export, err := zip.OpenReader(path); err == nil {
		export.Close()
		return true
	}
	return saved.HoldsRun(path) || saved.IsArchive(path) || len(saved.ArchivesIn(path)) > 0
}

// locate returns the job with a name, and whether it uses the release's store. Without a Job, it
// looks in that store and then in the job's own claim. It returns nil if it finds nothing.
func (b *forkBase) locate(
	ctx context.Context, r *k8sRelease, name string,
) (j *client.Job, shared bool, err error) {
	if j, err = b.client.Status(ctx, name); err == nil {
		shared, err = b.sharesStore(ctx, r, j)
		return j, shared, err
	}
	if !errors.As(err, new(*client.NotFoundError)) {
		return nil, false, err
	}
	if r.text("storage.existingClaim") != "" || r.text("storage.url") != "" {
		if j, err = b.stored(ctx, name, r.accessTo("")); j != nil || err != nil {
			return j, true, err
		}
	}
	j, err = b.stored(ctx, name, client.Access{DefaultImage: r.text("image")})
	return j, false, err
}

// stored returns a job that is gone, or nil if it has left nothing at the place.
func (b *forkBase) stored(ctx context.Context, name string, at client.Access) (*client.Job, error) {
	j, err := b.client.Locate(ctx, name, at)
	if err == nil {
		err = b.client.Inspect(ctx, j)
	}
	if diagnosis.Of(err).Cause == diagnosis.NothingStored || errors.As(err, new(*client.NotFoundError)) {
		return nil, nil
	}
	return j, err
}

// sharesStore reports whether an existing job uses the store of a release.
func (b *forkBase) sharesStore(ctx context.Context, r *k8sRelease, j *client.Job) (bool, error) {
	path, inClaim := strings.CutPrefix(placeOf(j, ""), claimMount+"/")
	if !inClaim || r.text("storage.existingClaim") == "" {
		return r.holds(j.Results), nil
	}
	there, err := b.client.Locate(ctx, j.Name, r.accessTo(path))
	return err == nil && !there.Gone, err
}

// fetch brings a job's checkpoint to this machine, and returns what sweep --from calls it.
func (b *forkBase) fetch(
	ctx context.Context, j *client.Job, choice string, shared bool,
) (from string, err error) {
	if b.fetched, err = os.MkdirTemp("", "simnode-fork-"); err != nil {
		return "", err
	}
	b.name = j.Name
	dir := filepath.Join(b.fetched, j.Name)
	at := cmp.Or(strings.TrimPrefix(choice, "@"), "latest")
	m, err := b.client.FetchCheckpoint(ctx, j, at, dir)
	if err != nil {
		return "", explainMissing(j, err)
	}
	pinned := choice
	if at == "latest" {
		pinned = fmt.Sprint("@", m.Number)
	}
	if shared {
		b.inStore = placeOf(j, "/checkpoints") + pinned
	}
	return dir + pinned, nil
}

// explainMissing turns a pod's report that it has no such checkpoint into one about the job.
func explainMissing(j *client.Job, err error) error {
	said, ok := errors.AsType[*diagnosis.Error](err)
	if !ok || diagnosis.Of(said).Cause != diagnosis.NoCheckpoint {
		return err
	}
	where := placeOf(j, "/checkpoints")
	byName := strings.NewReplacer(where, j.Name, archive.Shown(where), j.Name)
	return usage.Errorf("job %s", byName.Replace(said.Error()))
}

// placeOf returns a directory in the place of a job, as its pods name it.
func placeOf(j *client.Job, dir string) string {
	location := archive.Shown(j.Results)
	return strings.TrimSuffix(location, "/results") + dir + j.Results[len(location):]
}

// pinFork tells the pods of a sweep of forks where its checkpoint is, and plans the upload of a copy
// if they need one.
func (f *k8sFlags) pinFork(r *k8sRelease) {
	b, s := &f.base, f.sweep
	if s == nil || s.Spec.From == "" {
		return
	}
	r.tables = s.Spec.LargeTables.Open // the run has the tables whose files are gone
	if f.run.End != s.Spec.End {       // from+T
		f.run.End = s.Spec.End
		k8s.Set(r.Values, "scenario.end", s.Spec.End)
	}
	from := s.Spec.From
	switch {
	case b.inStore != "":
		addArgs(r.Values, command.PinFork(s, b.inStore, "")...)
		return
	case b.name != "":
		from = b.name + from[strings.LastIndex(from, "@"):]
	case r.holds(from[:strings.LastIndex(from, "@")]):
		addArgs(r.Values, command.PinFork(s, from, "")...)
		return
	}
	addArgs(r.Values, command.PinFork(s, from, r.inStore(sharing.Dir))...)
	parcel := s.Parcel(0)
	r.forkFiles = tablestore.SharedTables(parcel.Tables, parcel.From)
	r.forkFiles[len(r.forkFiles)-1].What = "the checkpoint " + from
}

// withFork adds the copy of a checkpoint, if the pods need one, to an upload that may be nil.
func (r *k8sRelease) withFork(upload *client.Upload) *client.Upload {
	if r.forkFiles == nil {
		return upload
	}
	upload = cmp.Or(upload, new(client.Upload))
	upload.Files = append(upload.Files, r.forkFiles...)
	return upload
}

// text returns a value that was given for the release, or "".
func (r *k8sRelease) text(key string) string {
	text, _ := k8s.Get(r.Values, key).(string)
	return text
}

// path returns the release's path in its store.
func (r *k8sRelease) path() string { return cmp.Or(r.text("storage.path"), r.Name) }

// inStore returns a path in the release's store, as the pods name it.
func (r *k8sRelease) inStore(path string) string {
	store := cmp.Or(r.text("storage.url"), claimMount)
	location := archive.Shown(store)
	return strings.TrimSuffix(location, "/") + "/" + path + store[len(location):]
}

// holds reports whether a URL is in the release's object store.
func (r *k8sRelease) holds(url string) bool {
	path, below := strings.CutPrefix(archive.Shown(url), archive.Shown(r.inStore("")))
	return archive.IsURL(url) && below && r.inStore(path) == url
}

// accessTo returns the way to a path in the release's store. An empty path is the job's name.
func (r *k8sRelease) accessTo(path string) client.Access {
	values := maps.Clone(r.Values)
	storage, _ := values["storage"].(map[string]any)
	storage = maps.Clone(storage)
	if delete(storage, "path"); path != "" {
		storage["path"] = path
	}
	values["storage"] = storage
	return client.Access{Values: values}
}
