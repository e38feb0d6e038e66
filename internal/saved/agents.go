package saved

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/record"
)

// The files of agents follow a checkpoint wherever its recorded files go, except into an export.

// agentIndex returns the state of the index of agents, if the recording has one.
func (r Recording) agentIndex() (_ record.FileState, ok bool) {
	for _, f := range r.Files {
		if f.Name == agentfiles.Index+partialSuffix {
			return f, true
		}
	}
	return record.FileState{}, false
}

// agentFiles returns the files of agents that belong to the recording, whose index is in dir.
func (r Recording) agentFiles(dir string) ([]agentfiles.File, error) {
	state, ok := r.agentIndex()
	if !ok {
		return nil, nil
	}
	var index bytes.Buffer
	if err := readRecorded(dir, state, &index); err != nil {
		return nil, err
	}
	return agentfiles.ReadIndex(&index)
}

// agents copies the files of agents from dir. The members of a job have none there, since they
// write theirs to the archive.
func (c *Copier) agents(ctx context.Context, dir string, r Recording) (err error) {
	index, ok := r.agentIndex()
	if !ok || index.Length <= c.indexed {
		return nil
	}
	if c.indexed == 0 { // An earlier epoch may have copied most of them.
		var files []agentfiles.File
		if files, err = r.agentFiles(dir); err == nil {
			err = agentfiles.Upload(ctx, dir, c.to, files)
		}
	} else {
		err = c.newAgents(ctx, dir, index)
	}
	if err == nil {
		c.indexed = index.Length
	}
	return err
}

// newAgents copies the files that the index lists after c.indexed.
func (c *Copier) newAgents(ctx context.Context, dir string, index record.FileState) error {
	f, err := openRecorded(dir, index.Name)
	if err != nil {
		return err
	}
	defer f.Close()
	rows := make([]byte, index.Length-c.indexed)
	if _, err := f.ReadAt(rows, c.indexed); err != nil {
		return fmt.Errorf("reading %s: %w", f.Name(), err)
	}
	files, err := agentfiles.ReadIndex(strings.NewReader(agentfiles.Header + string(rows)))
	if err != nil {
		return err
	}
	return agentfiles.UploadNew(ctx, dir, c.to, files)
}

// shareAgents gives the output directory to the files of agents that are in from.
func (r Recording) shareAgents(from, to string) error {
	files, err := r.agentFiles(from)
	if err != nil || len(files) == 0 {
		return err
	}
	return agentfiles.Share(from, to, files)
}

// fetchAgents fetches the files of agents for the only checkpoint in a new run directory.
func (d *Dir) fetchAgents(ctx context.Context, from *archive.Archive) error {
	r, err := recordingOf(d.store, d.store.Latest())
	if err != nil {
		return err
	}
	files, err := r.agentFiles(d.RecordingDir())
	if err != nil || len(files) == 0 {
		return err
	}
	return agentfiles.Download(ctx, from, d.RecordingDir(), files)
}
