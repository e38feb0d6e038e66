package client

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
)

// sharedAnnotation holds the location of the shared place of a Job's store, as pods name it.
const sharedAnnotation = "simnode.io/shared"

// Upload is what must be in the store before the pods start.
type Upload struct {
	// Name is the path of a file with Data, relative to the run's location in the store. It is empty
	// if there is no such file.
	Name string
	Data []byte
	// Tables has the large tables that Data names, if it is a packed scenario. They go to the
	// store's shared place.
	Tables scenario.TableStore
	// Files go to the shared place too.
	Files []tablestore.SharedFile
	// Visit, unless nil, is called before the upload, and can run commands in the transfer pod.
	Visit study.Visit
}

func (c *Client) upload(ctx context.Context, job *batchJob, u *Upload) error {
	p := place{job: job}
	if err := c.withTransferPod(ctx, p, func(t transfer) error { return t.upload(ctx, p, u) }); err != nil {
		return fmt.Errorf("uploading to %s: %w", p, err)
	}
	return nil
}

// uploadAndRetire uploads the files of a release, and then calls retire to remove the job that the
// release replaces. It calls retire first only if a quota has no room for the transfer pod.
func (c *Client) uploadAndRetire(ctx context.Context, r release, u *Upload, retire func() error) error {
	if err := c.updateClaim(ctx, r.others()); err != nil {
		return err
	}
	if err := c.provideClaim(ctx, r.job, r.others()); err != nil {
		return err
	}
	// When a study gets new programs, the store stops keeping its earlier ones, which the old job
	// may still need. So the new programs are uploaded as plain files, and are marked as programs
	// only once that job is gone.
	plain := *u
	plain.Files = slices.Clone(u.Files)
	var programs []tablestore.SharedFile
	for i, f := range u.Files {
		if f.Program {
			programs = append(programs, f)
			plain.Files[i].Program = false
		}
	}
	p := place{job: r.job, makeRoom: retire}
	return c.withTransferPod(ctx, p, func(t transfer) error {
		if err := t.upload(ctx, p, &plain); err != nil {
			return fmt.Errorf("uploading to %s: %w", p, err)
		}
		if err := retire(); err != nil {
			return err
		}
		return t.share(ctx, p, programs)
	})
}

func (t transfer) upload(ctx context.Context, p place, u *Upload) error {
	if err := t.runVisit(ctx, u.Visit); err != nil {
		return err
	}
	file := within(p.where(), u.Name)
	tables := tablestore.SharedTables(scenario.LargeTables(u.Data), u.Tables)
	err := t.share(ctx, p, slices.Concat(tables, u.Files))
	if err != nil || u.Name == "" {
		return err
	}
	size := bytesize.Format(uint64(len(u.Data)))
	t.client.notify(fmt.Sprintf("uploading %s to %s", size, archive.Shown(file)))
	stream, err := packFile(u.Data)
	if err != nil {
		return err
	}
	return t.run(ctx, stream, io.Discard, "put", file)
}

// share records that the study at a place uses files, and uploads those that its store lacks.
func (t transfer) share(ctx context.Context, p place, files []tablestore.SharedFile) error {
	if len(files) == 0 {
		return nil
	}
	shared := p.job.Annotations[sharedAnnotation]
	study := strings.TrimPrefix(archive.Shown(p.where()), archive.Shown(parentOf(shared)))
	request, err := json.Marshal(tablestore.Needs{Depth: strings.Count(study, "/"), Files: files})
	if err != nil {
		return err
	}
	var g tablestore.Granted
	if err := t.ask(ctx, &g, "use", p.where(), string(request)); err != nil {
		return err
	}
	if g.Refused != "" {
		t.client.notify("this job cannot share files with others, and keeps its own: " + g.Refused)
		shared = within(p.where(), sharing.Dir)
	}
	missing := g.Missing
	for _, f := range files {
		if !slices.Contains(missing, f.SHA256) {
			continue
		}
		if err := t.send(ctx, shared, f); err != nil {
			return err
		}
		missing = slices.DeleteFunc(missing, func(hash string) bool { return hash == f.SHA256 })
	}
	return nil
}

// within is like archive.Join for a location of pods, which has slashes on every client.
func within(where, name string) string {
	location := archive.Shown(where)
	return location + "/" + name + where[len(location):]
}
