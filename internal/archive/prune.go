package archive

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/formats/agentfiles"
)

// Prune removes old checkpoints, and then the increments and file pieces that no remaining one
// needs. Like checkpoint.Store.Prune, it keeps the newest checkpoints, as many as last says. Unless
// every is 0, it also keeps the first whose number is at or above each multiple of every.
//
// It keeps whatever a pending commit may need: increments after the newest checkpoint, file bytes
// beyond that checkpoint's lengths, and pieces of later epochs. A concurrent Fetch of a pruned
// checkpoint may fail. If a manifest is damaged, Prune removes nothing.
func (a *Archive) Prune(ctx context.Context, last, every int) error {
	if last < 1 || every < 0 {
		return errors.New("at least one checkpoint must be kept")
	}
	all, err := a.Checkpoints(ctx)
	if err != nil || len(all) == 0 {
		return err
	}
	if all[len(all)-1].Manifest.Closing {
		last++
	}
	var kept []Checkpoint
	for i, c := range all {
		if keeps(c.Manifest, len(all)-i, last, uint64(every)) {
			kept = append(kept, c)
			continue
		}
		// Remove manifests first, so that none names a removed object.
		if err := a.Delete(ctx, manifestKey(c.Manifest.Number)); err != nil {
			return err
		}
	}
	newest := all[len(all)-1]
	if err := a.pruneParts(ctx, kept, newest.Manifest.Number); err != nil {
		return err
	}
	if err := a.prunePieces(ctx, kept, newest); err != nil {
		return err
	}
	return a.removeUnfinished(ctx, newest.Manifest.Number)
}

// keeps reports whether to keep a checkpoint. fromEnd is 1 for the newest.
func keeps(m *checkpoint.Manifest, fromEnd, last int, every uint64) bool {
	return fromEnd <= last || (every > 0 && m.Number/every != m.Parent/every)
}

// pruneParts removes the increments that no kept checkpoint needs, and the temporary files of
// increments. It leaves alone whatever is numbered above newest.
func (a *Archive) pruneParts(ctx context.Context, kept []Checkpoint, newest uint64) error {
	needed := make(map[increment]bool)
	for _, c := range kept {
		for _, ref := range c.Manifest.Parts {
			for _, n := range c.Manifest.Chain {
				if n >= ref.Base {
					needed[increment{n, ref.Part}] = true
				}
			}
		}
	}
	err := a.removeIf(ctx, "parts", func(key string) bool {
		id, ok := parseIncrement(finishedKey(key))
		return ok && id.number <= newest && (!needed[id] || key != id.key())
	})
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.roots, func(id increment, _ string) bool { return id.number <= newest && !needed[id] })
	return err
}

// prunePieces removes the file pieces that neither a kept nor a future checkpoint needs.
func (a *Archive) prunePieces(ctx context.Context, kept []Checkpoint, newest Checkpoint) error {
	needed := make(map[string]bool)
	for _, c := range kept {
		for _, f := range c.Files {
			for _, p := range f.Pieces {
				needed[f.header(p).key()] = true
			}
		}
	}
	epoch := uint64(0)
	length := make(map[string]int64)
	for _, f := range newest.Files {
		length[f.Name] = f.Length
		for _, p := range f.Pieces {
			epoch = max(epoch, p.Epoch)
		}
	}
	return a.removeIf(ctx, "files", func(key string) bool {
		h, ok := parsePiece(finishedKey(key))
		pending := h.Epoch > epoch || (h.Epoch == epoch && h.To > length[h.Name])
		return ok && !pending && !needed[key]
	})
}

// removeUnfinished removes the temporary manifest files, numbered up to newest, that killed writers
// left in a directory.
func (a *Archive) removeUnfinished(ctx context.Context, newest uint64) error {
	if a.dir == "" {
		return nil
	}
	return a.removeIf(ctx, "checkpoints", func(key string) bool {
		n, ok := parseManifest(finishedKey(key))
		return ok && n <= newest && key != finishedKey(key)
	})
}

// finishedKey returns the final name of a temporary file, which has the form NAME.NUMBER.tmp. It
// returns other names unchanged.
func finishedKey(key string) string {
	name, ok := strings.CutSuffix(key, ".tmp")
	if !ok || path.Ext(name) == "" {
		return key
	}
	return strings.TrimSuffix(name, path.Ext(name))
}

// Clear removes a run with all its checkpoints. If it is interrupted, no checkpoint is left that
// lacks its data.
func (a *Archive) Clear(ctx context.Context) error {
	subdirs := []string{"checkpoints", "parts", "files", "segments", tablesDir, agentfiles.Root}
	for _, subdir := range subdirs {
		if err := a.removeIf(ctx, subdir, func(string) bool { return true }); err != nil {
			return err
		}
	}
	if err := cmp.Or(a.Delete(ctx, bundleObject), a.Delete(ctx, runObject)); err != nil {
		return err
	}
	// Only empty directories remain.
	switch {
	case a.dir == "":
		a.RemoveEmptyDirs(ctx, subdirs)
	case a.prefix != "":
		return os.RemoveAll(filepath.Join(a.dir, filepath.FromSlash(a.prefix)))
	}
	return nil
}
