package saved

import (
	"bytes"
	"context"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/agentfiles"
)

// The files of agents follow a checkpoint wherever its recorded files go, except into an export.

// agentFiles returns the files of agents that belong to the recording, whose index is in dir.
func (r Recording) agentFiles(dir string) ([]agentfiles.File, error) {
	for _, f := range r.Files {
		if f.Name == agentfiles.Index+partialSuffix {
			var index bytes.Buffer
			if err := readRecorded(dir, f, &index); err != nil {
				return nil, err
			}
			return agentfiles.ReadIndex(&index)
		}
	}
	return nil, nil
}

// archiveAgents copies the files of agents from dir. The members of a job have none there, since
// they write theirs to the archive.
func (r Recording) archiveAgents(ctx context.Context, dir string, to *archive.Archive) error {
	files, err := r.agentFiles(dir)
	if err != nil || len(files) == 0 {
		return err
	}
	return agentfiles.Upload(ctx, dir, to, files)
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
