package session

import (
	"bytes"
	"context"
	"io"
	"os"
	"slices"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/formats/agentfiles"
)

// downloadAgents replaces the files of agents in out with those that the job's index lists, if it
// has one. It leaves out those that the job has lost, of which it returns a warning.
func downloadAgents(
	ctx context.Context, fetch Fetch, files []api.File, out output,
) (missing string, err error) {
	var listed []agentfiles.File
	if slices.ContainsFunc(files, func(f api.File) bool { return f.Name == agentfiles.Index }) {
		var index bytes.Buffer
		if err := fetch(ctx, agentfiles.Index, &index); err != nil {
			return "", err
		}
		if listed, err = agentfiles.ReadIndex(&index); err != nil {
			return "", err
		}
	}
	present := agentfiles.Sizes{}
	if out.store != nil {
		if present, err = agentfiles.PruneStore(ctx, out.store, listed); err != nil {
			return "", err
		}
	}
	for _, f := range listed {
		if present.Has(f) {
			continue
		}
		err := out.writeAgents(f, func(w io.Writer) error { return fetch(ctx, f.Key, w) })
		if err == nil {
			present[f.Key] = f.Bytes
		} else if !isKind(err, api.NotFound) {
			return "", err
		}
	}
	return present.Missing(listed), nil
}

// writeAgents is like write. In a directory, readers of Parquet ignore its unfinished file.
func (out output) writeAgents(f agentfiles.File, fill func(io.Writer) error) error {
	if out.store == nil {
		return agentfiles.Save(out.dir, f, fill)
	}
	return out.write(f.Key, func(to *os.File) error { return agentfiles.Verified(f.Key, to, fill) })
}
