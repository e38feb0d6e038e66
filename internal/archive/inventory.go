package archive

import (
	"context"
	"fmt"
	"slices"
)

// This file holds what a Writer knows of its archive, and finds out whether that is still true.
//
// After each commit, a Writer adds an empty object to marksDir, and Prune removes the earlier marks.
// So that directory is short, and its listing changes whenever another Writer commits or the
// archive is cleared. The Writer then lists the whole archive again.

const marksDir = "newest"

type inventory struct {
	// marks is the sorted listing of marksDir, unless somebody else has changed the archive.
	marks []string
	// ownMark is the last mark that this Writer has added, or empty.
	ownMark string

	// numbers are those of all committed checkpoints, ascending.
	numbers []uint64
	// unread lists the numbers whose manifests the fields below do not account for yet.
	unread []uint64
	// attempted is the number of a manifest that a failed write may have stored, or 0.
	attempted uint64
	newest    *Checkpoint
	// passing holds the checkpoints that only Retention.Last can keep.
	passing []*Checkpoint

	increments map[increment]bool
	// uses counts the checkpoints that need an increment.
	uses map[increment]int
	// loose holds the keys of temporary files, obsolete pieces, and increments that may have no use.
	loose map[string]bool
	files map[string]*fileInventory
}

// fileInventory is the inventory of one recorded file.
type fileInventory struct {
	pieces []pieceHeader
	// stored is what the pieces hold.
	stored extents
	// lasting is what the checkpoints that Retention.Every keeps need.
	lasting extents
}

// refresh makes w.known agree with the archive.
func (w *Writer) refresh(ctx context.Context) error {
	listed, err := w.list(ctx, marksDir)
	if err != nil {
		return err
	}
	var marks []string
	for _, o := range listed {
		marks = append(marks, o.key)
	}
	if w.known == nil || !slices.Equal(marks, w.known.marks) {
		w.known, err = w.takeInventory(ctx, marks)
		return err
	}
	v := w.known
	if v.attempted == 0 {
		return nil
	}
	there, err := w.exists(ctx, manifestKey(v.attempted))
	if err != nil {
		return err
	}
	if there {
		v.numbers = append(v.numbers, v.attempted)
		v.unread = append(v.unread, v.attempted)
	}
	v.attempted = 0
	return nil
}

// takeInventory lists the archive. The marks must have been listed before, so that a commit which
// these listings miss changes the marks.
func (a *Archive) takeInventory(ctx context.Context, marks []string) (*inventory, error) {
	v := &inventory{
		marks: marks, increments: map[increment]bool{}, uses: map[increment]int{},
		loose: map[string]bool{}, files: map[string]*fileInventory{},
	}
	for _, subdir := range []string{"checkpoints", "parts", "files"} {
		all, err := a.list(ctx, subdir)
		if err != nil {
			return nil, err
		}
		for _, o := range all {
			v.addObject(o.key)
		}
	}
	v.unread = slices.Clone(v.numbers)
	return v, nil
}

func (v *inventory) addObject(key string) {
	if key != finishedKey(key) {
		v.loose[key] = true
	} else if number, ok := parseManifest(key); ok {
		v.numbers = append(v.numbers, number)
	} else if id, ok := parseIncrement(key); ok {
		v.addIncrement(id)
	} else if h, ok := parsePiece(key); ok {
		v.addPiece(h)
	}
}

// putMark tells other Writers of a commit.
func (w *Writer) putMark(ctx context.Context, number uint64) error {
	key := fmt.Sprintf("%s/%019d", marksDir, number)
	if _, err := w.put(ctx, key, 0, false, writeBytes(nil)); err != nil {
		return err
	}
	v := w.known
	if at, isListed := slices.BinarySearch(v.marks, key); !isListed {
		v.marks = slices.Insert(v.marks, at, key)
	}
	v.ownMark = key
	return nil
}

// lastNumber returns the number of the newest committed checkpoint, or 0.
func (v *inventory) lastNumber() uint64 {
	if len(v.numbers) == 0 {
		return 0
	}
	return v.numbers[len(v.numbers)-1]
}

func (v *inventory) file(name string) *fileInventory {
	if v.files[name] == nil {
		v.files[name] = new(fileInventory)
	}
	return v.files[name]
}

func (v *inventory) addPiece(h pieceHeader) {
	delete(v.loose, h.key())
	f := v.file(h.Name)
	f.pieces = append(f.pieces, h)
	f.stored = f.stored.with(h.extent())
}

func (v *inventory) addIncrement(id increment) {
	v.increments[id] = true
	v.loose[id.key()] = true
}

// addCheckpoint accounts for what a checkpoint among v.numbers needs.
func (v *inventory) addCheckpoint(c *Checkpoint, keep Retention) {
	m := c.Manifest
	if v.newest == nil || m.Number > v.newest.Manifest.Number {
		v.newest = c
	}
	for _, id := range c.increments() {
		v.uses[id]++
	}
	if every := uint64(keep.Every); every == 0 || m.Number/every == m.Parent/every {
		v.passing = append(v.passing, c)
		return
	}
	for _, f := range c.Files {
		file := v.file(f.Name)
		file.lasting = file.lasting.withSpans(f.Spans)
	}
}

// dropCheckpoint accounts for the removal of a manifest among v.passing.
func (v *inventory) dropCheckpoint(c *Checkpoint) {
	v.dropNumber(c.Manifest.Number)
	v.passing = slices.DeleteFunc(v.passing, func(other *Checkpoint) bool { return other == c })
	for _, id := range c.increments() {
		if v.uses[id]--; v.uses[id] == 0 {
			delete(v.uses, id)
			v.loose[id.key()] = true
		}
	}
}

func (v *inventory) dropNumber(number uint64) {
	if at, found := slices.BinarySearch(v.numbers, number); found {
		v.numbers = slices.Delete(v.numbers, at, at+1)
	}
}

// increments lists the increments that a checkpoint may need.
func (c *Checkpoint) increments() (ids []increment) {
	for _, ref := range c.Manifest.Parts {
		for _, n := range c.Manifest.Chain {
			if n >= ref.Base {
				ids = append(ids, increment{n, ref.Part})
			}
		}
	}
	return ids
}
