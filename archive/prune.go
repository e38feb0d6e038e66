package archive

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/simnode/simnode/checkpoint"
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
	var kept []Checkpoint
	for i, c := range all {
		if keeps(c.Manifest, len(all)-i, last, uint64(every)) {
			kept = append(kept, c)
			continue
		}
		// Remove manifests first, so that none names a removed object.
		if err := a.remove(ctx, manifestKey(c.Manifest.Number)); err != nil {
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
	return fromEnd <= last || every > 0 && m.Number/every != m.Parent/every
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
	objects, err := a.list(ctx, "parts")
	if err != nil {
		return err
	}
	for _, o := range objects {
		id, ok := parseIncrement(finishedKey(o.key))
		if !ok || id.number > newest || needed[id] && o.key == id.key() {
			continue
		}
		if err := a.remove(ctx, o.key); err != nil {
			return err
		}
		a.mu.Lock()
		delete(a.roots, id)
		a.mu.Unlock()
	}
	return nil
}

// prunePieces removes the file pieces that neither a kept nor a future checkpoint needs.
func (a *Archive) prunePieces(ctx context.Context, kept []Checkpoint, newest Checkpoint) error {
	needed := make(map[string]bool)
	for _, c := range kept {
		for _, f := range c.Files {
			for _, p := range f.Pieces {
				h := pieceHeader{f.Name, p.Epoch, p.From, p.To}
				needed[h.key()] = true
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
	objects, err := a.list(ctx, "files")
	if err != nil {
		return err
	}
	for _, o := range objects {
		h, ok := parsePiece(finishedKey(o.key))
		pending := h.Epoch > epoch || h.Epoch == epoch && h.To > length[h.Name]
		if !ok || pending || needed[o.key] {
			continue
		}
		if err := a.remove(ctx, o.key); err != nil {
			return err
		}
	}
	return nil
}

// removeUnfinished removes the temporary manifest files, numbered up to newest, that killed writers
// left in a directory.
func (a *Archive) removeUnfinished(ctx context.Context, newest uint64) error {
	if a.dir == "" {
		return nil
	}
	objects, err := a.list(ctx, "checkpoints")
	if err != nil {
		return err
	}
	for _, o := range objects {
		n, ok := parseManifest(finishedKey(o.key))
		if !ok || n > newest || o.key == finishedKey(o.key) {
			continue
		}
		if err := a.remove(ctx, o.key); err != nil {
			return err
		}
	}
	return nil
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
	for _, subdir := range []string{"checkpoints", "parts", "files", tablesDir} {
		all, err := a.list(ctx, subdir)
		for _, o := range all {
			err = cmp.Or(err, a.remove(ctx, o.key))
		}
		if err != nil {
			return err
		}
	}
	if err := cmp.Or(a.remove(ctx, bundleObject), a.remove(ctx, runObject)); err != nil || a.dir == "" || a.prefix == "" {
		return err
	}
	// Only empty directories remain.
	return os.RemoveAll(filepath.Join(a.dir, filepath.FromSlash(a.prefix)))
}
