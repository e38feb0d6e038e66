package archive

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/agentfiles"
)

// Prune removes the checkpoints that the Writer's Retention does not keep, and then the increments
// and file pieces that no remaining one needs.
//
// It keeps whatever a pending commit may need: increments after the newest checkpoint, file bytes
// beyond that checkpoint's lengths, and pieces of later epochs. A concurrent Fetch of a pruned
// checkpoint may fail. While it has not been able to read every manifest, Prune removes nothing.
func (w *Writer) Prune(ctx context.Context) error {
	if w.keep.Last < 1 || w.keep.Every < 0 {
		return errors.New("at least one checkpoint must be kept")
	}
	if err := w.refresh(ctx); err != nil {
		return err
	}
	if err := w.readManifests(ctx); err != nil || w.known.newest == nil {
		return err
	}
	// Manifests go first, so that none names a removed object.
	if err := w.pruneManifests(ctx); err != nil {
		return err
	}
	w.known.loosenPieces()
	if err := w.pruneLoose(ctx); err != nil {
		return err
	}
	return w.pruneMarks(ctx)
}

// readManifests accounts for the checkpoints that others have committed. After an error, the next
// call reads only those that are left.
func (w *Writer) readManifests(ctx context.Context) error {
	for v := w.known; len(v.unread) > 0; v.unread = v.unread[1:] {
		switch c, err := w.Checkpoint(ctx, v.unread[0]); {
		case errors.Is(err, ErrUnknown): // pruned since the listing
			v.dropNumber(v.unread[0])
		case err != nil:
			return err
		default:
			v.addCheckpoint(c, w.keep)
		}
	}
	return nil
}

func (w *Writer) pruneManifests(ctx context.Context) error {
	v := w.known
	last := min(w.keep.Last, len(v.numbers))
	if v.newest.Manifest.Closing && last < len(v.numbers) {
		last++
	}
	oldestKept := v.numbers[len(v.numbers)-last]
	for _, c := range slices.Clone(v.passing) {
		if c.Manifest.Number >= oldestKept {
			continue
		}
		if err := w.Delete(ctx, manifestKey(c.Manifest.Number)); err != nil {
			return err
		}
		v.dropCheckpoint(c)
	}
	return nil
}

// pruneLoose removes the increments and pieces that nothing needs, and the temporary files that
// killed writers have left in a directory.
func (w *Writer) pruneLoose(ctx context.Context) error {
	v := w.known
	for key := range v.loose {
		if v.isPending(finishedKey(key)) {
			continue
		}
		id, isIncrement := parseIncrement(key)
		if isIncrement && v.uses[id] > 0 {
			delete(v.loose, key)
			continue
		}
		if isIncrement { // Even a failed request may remove it.
			delete(v.increments, id)
			w.forgetRoot(id)
		}
		if err := w.Delete(ctx, key); err != nil {
			return err
		}
		delete(v.loose, key)
	}
	return nil
}

// isPending reports whether a later commit may need an object. An unknown object may be needed too.
func (v *inventory) isPending(key string) bool {
	newest := v.newest.Manifest.Number
	if number, ok := parseManifest(key); ok {
		return number > newest
	}
	if id, ok := parseIncrement(key); ok {
		return id.number > newest
	}
	h, ok := parsePiece(key)
	return !ok || v.frontOf(h.Name).isPassedBy(h)
}

// front is how far the newest checkpoint has come in a file.
type front struct {
	epoch  uint64
	length int64
}

func (v *inventory) frontOf(name string) (f front) {
	for _, file := range v.newest.Files {
		if file.Name == name {
			f.length = file.Length
		}
		for _, s := range file.Spans {
			f.epoch = max(f.epoch, s.Epoch)
		}
	}
	return f
}

// isPassedBy reports whether a piece goes beyond the front.
func (f front) isPassedBy(h pieceHeader) bool {
	return h.Epoch > f.epoch || (h.Epoch == f.epoch && h.To > f.length)
}

// loosenPieces makes the pieces loose that neither a kept nor a future checkpoint needs. No commit
// counts on them from then on, since even a failed request may remove them.
func (v *inventory) loosenPieces() {
	needed := map[string]extents{}
	for name, file := range v.files {
		needed[name] = slices.Clone(file.lasting)
	}
	for _, c := range v.passing {
		for _, f := range c.Files {
			needed[f.Name] = needed[f.Name].withSpans(f.Spans)
		}
	}
	for name, file := range v.files {
		front, bytes := v.frontOf(name), needed[name]
		isObsolete := func(h pieceHeader) bool { return !front.isPassedBy(h) && !bytes.overlap(h.extent()) }
		if !slices.ContainsFunc(file.pieces, isObsolete) {
			continue
		}
		pieces := file.pieces
		*file = fileInventory{lasting: file.lasting}
		for _, h := range pieces {
			if isObsolete(h) {
				v.loose[h.key()] = true
			} else {
				v.addPiece(h)
			}
		}
	}
}

// pruneMarks leaves only the Writer's own mark, if it has one.
func (w *Writer) pruneMarks(ctx context.Context) error {
	v := w.known
	for _, key := range slices.Clone(v.marks) {
		if v.ownMark == "" || key == v.ownMark {
			continue
		}
		if err := w.Delete(ctx, key); err != nil {
			return err
		}
		v.marks = slices.DeleteFunc(v.marks, func(other string) bool { return other == key })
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
	subdirs := []string{marksDir, "checkpoints", "parts", "files", "segments", tablesDir, agentfiles.Root}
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
