package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
)

// This file moves the results of a job from one node to another, with the calls that move a part of
// a checkpoint. Type resultCopies decides when.

// resultTakers returns the nodes to ask for a copy of results.
func (c *copies) resultTakers() []control.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.choice.ForResults(c.self, c.nodes.all(), time.Since(c.started))
}

// placeResults is place for results that this node has.
func (c *copies) placeResults(ctx context.Context, nodes []control.Node, job *control.Job, id resultID) string {
	return c.place(ctx, nodes, partID{Job: job.ID}, string(id), job.Epoch)
}

// writeResults is write for results.
func (c *copies) writeResults(w io.Writer, job string, what content) error {
	holder, r, err := c.store.find(resultRef{Job: job, Result: what.Result})
	switch {
	case r == nil:
		return cmp.Or(err, fmt.Errorf("node %s does not have these results", c.self))
	case what.File.Name == "":
		return json.NewEncoder(w).Encode(r)
	}
	f, err := holder.open(job, what.File.Name)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}

// pullResults is pull for results. After an error it leaves no files behind.
func (c *copies) pullResults(ctx context.Context, job *control.Job, p *pull) error {
	if c.has(p.holdRequest) {
		return nil
	}
	id := resultID(p.Root)
	r := new(result)
	err := c.download(ctx, p.From, p.partID, content{Result: id}, func(from io.Reader) error {
		return json.NewDecoder(from).Decode(r)
	})
	if err != nil {
		return err
	}
	into := c.store.copyOf(id)
	if err := c.fillCopy(ctx, job, p, into, r); err != nil {
		return errors.Join(err, into.remove(job.ID))
	}
	return nil
}

// fillCopy fetches the files of a result into a store, and then makes the result durable there.
func (c *copies) fillCopy(ctx context.Context, job *control.Job, p *pull, into store, r *result) error {
	files, err := into.create(job.ID)
	if err != nil {
		return err
	}
	w := &carefulWriter{c: c, count: &p.copied}
	if !job.Phase.Ended() {
		// A cluster takes sweeps while its disks are down to their reserve. Small results must get
		// their second copy there too.
		w.unchecked = pieceBytes
	}
	for _, f := range r.Files {
		if err := c.pullResultFile(ctx, p, f, files, w); err != nil {
			return err
		}
	}
	dir := filepath.Dir(files)
	ofJob := filepath.Dir(dir)
	if err := syncDirs(files, dir, ofJob, filepath.Dir(ofJob)); err != nil {
		return err
	}
	return into.finish(job.ID, r)
}

// pullResultFile fetches a file of results into dir, through w.
func (c *copies) pullResultFile(ctx context.Context, p *pull, file api.File, dir string, w *carefulWriter) error {
	if !filepath.IsLocal(file.Name) {
		return fmt.Errorf("%q is not the name of a result file", file.Name)
	}
	f, err := os.OpenFile(filepath.Join(dir, file.Name), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	w.f = f
	what := content{Result: resultID(p.Root), File: record.FileState{Name: file.Name}}
	err = c.download(ctx, p.From, p.partID, what, func(r io.Reader) error {
		size, err := io.Copy(w, r)
		if err == nil && size != file.Size {
			err = fmt.Errorf("%s has %d bytes on node %s, expected %d", file.Name, size, p.From, file.Size)
		}
		return err
	})
	if err == nil {
		err = c.sync(f)
	}
	return cmp.Or(err, f.Close())
}
