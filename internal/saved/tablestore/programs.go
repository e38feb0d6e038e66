package tablestore

import (
	"context"
	"path"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/sharing"
)

// This file measures the shared files of one study, and removes its earlier programs.

// notes holds the notes of a study by the hashes of their files.
type notes map[string]sharing.Note

// readNotes returns the readable notes of the study at a place.
func readNotes(ctx context.Context, where string) (notes, error) {
	all := notes{}
	if IsMissingDir(where) {
		return all, nil
	}
	place, err := archive.Open(ctx, where)
	if err != nil {
		return nil, err
	}
	defer place.Close()
	listed, err := place.List(ctx, sharing.Notes)
	for hash := range listed {
		if note, unread := readNote(ctx, place, sharing.Notes+"/"+hash); unread == nil {
			all[hash] = note
		}
	}
	return all, err
}

// Holdings measures the shared files of a study.
type Holdings struct {
	// Programs are the executables of --build.
	Programs Amount `json:"programs,omitzero"`
	// Tables are the large tables, and the checkpoint of a sweep of forks.
	Tables Amount `json:"tables,omitzero"`
}

// Held measures the stored files that the study at a place uses.
func Held(ctx context.Context, where string) (Holdings, error) {
	all, err := readNotes(ctx, where)
	if err != nil {
		return Holdings{}, err
	}
	return all.measure(ctx, where, false)
}

// HeldAlone measures the stored files that only the study at a place uses, and that go with it.
func HeldAlone(ctx context.Context, where string) (Holdings, error) {
	all, err := readNotes(ctx, where)
	if err != nil {
		return Holdings{}, err
	}
	return all.measure(ctx, where, true)
}

// depths returns one note for each shared place that the notes lead to.
func (n notes) depths() map[int]sharing.Note {
	byDepth := map[int]sharing.Note{}
	for _, note := range n {
		byDepth[note.Depth] = note
	}
	return byDepth
}

// measure adds up the stored files of the notes. With alone, it leaves out the files that another
// study than the one at where uses.
func (n notes) measure(ctx context.Context, where string, alone bool) (h Holdings, _ error) {
	for depth, leading := range n.depths() {
		shared, study := leading.Locate(where)
		sizes, err := sharedSizes(ctx, shared, study, alone)
		if err != nil {
			return h, err
		}
		for hash, size := range sizes {
			switch note, isNoted := n[hash]; {
			case !isNoted || note.Depth != depth:
			case note.Program:
				h.Programs.add(size)
			default:
				h.Tables.add(size)
			}
		}
	}
	return h, nil
}

// sharedSizes lists the files in the shared place at where. With alone, it leaves out the files that
// a study with another path than study uses.
func sharedSizes(ctx context.Context, where, study string, alone bool) (map[string]int64, error) {
	if IsMissingDir(where) {
		return nil, nil
	}
	shared, err := archive.Open(ctx, where)
	if err != nil {
		return nil, err
	}
	defer shared.Close()
	sizes, err := shared.List(ctx, tablesDir)
	if err != nil || !alone {
		return sizes, err
	}
	live, _, err := readRegister(ctx, shared, Beside(where))
	for _, entry := range live {
		if hash := path.Base(entry); entry != path.Join(study, hash) {
			delete(sizes, hash)
		}
	}
	return sizes, err
}

// PrunePrograms makes the study at a place give up the executables that it no longer needs after a
// pruning of its work, and removes those that no other study uses. The study also keeps the
// executables whose hashes are pinned. With onlyShow, PrunePrograms only measures.
func PrunePrograms(
	ctx context.Context, where string, pinned []string, after turns.Pruning, onlyShow bool,
) (removed Amount, _ error) {
	isPinned := func(hash string, _ sharing.Note) bool { return slices.Contains(pinned, hash) }
	earlier, err := unneededPrograms(ctx, where, after, isPinned)
	if err != nil {
		return removed, err
	}
	alone, err := earlier.measure(ctx, where, true)
	if err != nil || onlyShow || len(earlier) == 0 {
		return alone.Programs, err
	}
	return alone.Programs, earlier.giveUp(ctx, where)
}

// remove removes the notes from the study whose place is open.
func (n notes) remove(ctx context.Context, place *archive.Archive) error {
	for hash := range n {
		if err := place.Delete(ctx, sharing.Notes+"/"+hash); err != nil {
			return err
		}
	}
	return nil
}

// giveUp removes the notes from the study at a place, and then the files that no study uses.
func (n notes) giveUp(ctx context.Context, where string) error {
	place, err := archive.Open(ctx, where)
	if err != nil {
		return err
	}
	defer place.Close()
	if err := n.remove(ctx, place); err != nil {
		return err
	}
	for _, leading := range n.depths() {
		shared, _ := leading.Locate(where)
		if _, err := TidyShared(ctx, shared); err != nil {
			return err
		}
	}
	return nil
}
