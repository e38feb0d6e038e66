package archive

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/simnode/simnode/checkpoint"
)

// Writer adds the recorded files and the manifests of a run to its archive, and prunes it. It lists
// the archive once and then keeps account, so a checkpoint costs the same however many there are.
// It is not safe for concurrent use, but several Writers may use one archive.
type Writer struct {
	*Archive
	keep Retention
	// known is nil until the archive has been listed.
	known *inventory
	// lastPut has the increment of each part that PutPart has stored last.
	lastPut map[int]*checkpoint.Part
}

// Retention says which checkpoints to keep, like the arguments of checkpoint.Store.Prune.
type Retention struct {
	// Last is the number of newest checkpoints.
	Last int
	// Every, unless 0, adds the first whose number is at or above each of its multiples.
	Every int
}

// NewWriter returns a Writer. It does not contact the archive.
func (a *Archive) NewWriter(keep Retention) *Writer {
	return &Writer{Archive: a, keep: keep, lastPut: map[int]*checkpoint.Part{}}
}

// PutPart is Archive.PutPart, and spares Commit reading the increment back.
func (w *Writer) PutPart(ctx context.Context, from *checkpoint.Store, number uint64, part int) error {
	p, err := from.Part(number, part)
	if err != nil {
		return err
	}
	w.NoteIncrement(number, part)
	if err := w.Archive.PutPart(ctx, from, number, part); err != nil {
		return err
	}
	w.lastPut[part] = p
	return nil
}

// NoteIncrement says that the archive may have got an increment. Prune then removes it even if no
// checkpoint that needs it is ever committed.
func (w *Writer) NoteIncrement(number uint64, part int) {
	if w.known != nil && number > w.known.lastNumber() {
		w.known.loose[increment{number, part}.key()] = true
	}
}

// Covered returns the length of the prefix of a recorded file that the archive holds without gaps,
// counting the pieces of all epochs. The next PutFile should start no later than there.
func (w *Writer) Covered(ctx context.Context, name string) (int64, error) {
	if err := checkName(name); err != nil {
		return 0, err
	}
	if err := w.refresh(ctx); err != nil {
		return 0, err
	}
	_, end := w.known.file(name).stored.cover(math.MaxInt64)
	return end, nil
}

// PutFile stores bytes [from, to) of a recorded file, reading them from the same offsets in r.
// Within an epoch, a file's bytes must not change once written. Storing an identical piece again
// has no effect. Pieces may overlap; Commit takes each byte from the newest epoch that has it.
func (w *Writer) PutFile(ctx context.Context, epoch uint64, name string, from, to int64, r io.ReaderAt) error {
	if from == to && from >= 0 {
		return checkName(name)
	}
	h := pieceHeader{name, epoch, from, to}
	if err := w.putPiece(ctx, h, r); err != nil {
		return err
	}
	if w.known != nil {
		w.known.addPiece(h)
	}
	return nil
}

// Commit writes a checkpoint's manifest, after which the checkpoint exists in the archive. The
// archive must already hold every increment that the parts need, and the first Length bytes of each
// file. Committing the same checkpoint again has no effect. A checkpoint that the archive lacks is
// refused if a newer one is already committed.
func (w *Writer) Commit(ctx context.Context, m *checkpoint.Manifest, files []File) error {
	if err := m.Check(); err != nil {
		return fmt.Errorf("archive %s: %w", w.where, err)
	}
	if err := w.refresh(ctx); err != nil {
		return err
	}
	if _, isCommitted := slices.BinarySearch(w.known.numbers, m.Number); isCommitted {
		return w.sameCheckpoint(ctx, m, files)
	}
	if last := w.known.lastNumber(); last > m.Number {
		return fmt.Errorf("archive %s: checkpoint %d is already committed, so %d cannot be", w.where, last, m.Number)
	}
	if err := w.checkParts(ctx, m); err != nil {
		return err
	}
	covered, err := w.coverFiles(m.Number, files)
	if err != nil {
		return err
	}
	data, err := seal(manifestKind, &committed{Format: w.format.Version(), Manifest: m, Files: covered})
	if err != nil {
		return w.failed("write", manifestKey(m.Number), err)
	}
	w.known.attempted = m.Number
	there, err := w.put(ctx, manifestKey(m.Number), int64(len(data)), false, writeBytes(data))
	if err != nil {
		return err
	}
	if there {
		if err := w.sameCheckpoint(ctx, m, files); err != nil {
			return err
		}
	}
	w.known.attempted = 0
	w.known.numbers = append(w.known.numbers, m.Number)
	if there { // The other writer may have taken the files from other epochs.
		w.known.unread = append(w.known.unread, m.Number)
	} else {
		w.known.addCheckpoint(&Checkpoint{m, covered}, w.keep)
	}
	return w.putMark(ctx, m.Number)
}

// checkParts returns an error unless the archive holds all increments that m needs.
func (w *Writer) checkParts(ctx context.Context, m *checkpoint.Manifest) error {
	for _, ref := range m.Parts {
		id := increment{m.Number, ref.Part}
		if there, err := w.hasIncrement(ctx, id); err != nil {
			return err
		} else if !there {
			return fmt.Errorf("archive %s: checkpoint %d cannot be committed: %s is missing", w.where, m.Number, id.key())
		}
		p, err := w.partOf(ctx, id)
		if err != nil {
			return err
		}
		if err := w.sameRoot(id, p.Root, ref.Root); err != nil {
			return err
		}
		for _, l := range p.Chain {
			older := increment{l.Number, ref.Part}
			if there, err := w.hasIncrement(ctx, older); err != nil {
				return err
			} else if !there {
				return fmt.Errorf("archive %s: checkpoint %d cannot be committed: it builds on %s, which is missing", w.where, m.Number, older.key())
			}
			if l.Number < ref.Base || !slices.Contains(m.Chain, l.Number) {
				return fmt.Errorf("archive %s: checkpoint %d: part %d builds on %d, which is not in its chain starting at %d",
					w.where, m.Number, ref.Part, l.Number, ref.Base)
			}
		}
	}
	return nil
}

func (w *Writer) partOf(ctx context.Context, id increment) (*checkpoint.Part, error) {
	if p := w.lastPut[id.part]; p != nil && p.Number == id.number {
		return p, nil
	}
	return w.readPartHeader(ctx, id.number, id)
}

// hasIncrement asks the archive only about an increment that is new to the Writer.
func (w *Writer) hasIncrement(ctx context.Context, id increment) (bool, error) {
	if w.known.increments[id] {
		return true, nil
	}
	there, err := w.exists(ctx, id.key())
	if there {
		w.known.addIncrement(id)
	}
	return there, err
}

// coverFiles returns the files of a checkpoint with their Spans set.
func (w *Writer) coverFiles(number uint64, files []File) (covered []File, _ error) {
	for _, f := range files {
		if err := checkName(f.Name); err != nil {
			return nil, fmt.Errorf("archive %s: %w", w.where, err)
		}
		spans, end := w.known.file(f.Name).stored.cover(f.Length)
		if end != f.Length {
			return nil, fmt.Errorf("archive %s: file %s should have %d bytes, but only the first %d are present", w.where, f.Name, f.Length, end)
		}
		covered = append(covered, File{f.Name, f.Length, spans})
	}
	if err := checkFiles(covered); err != nil {
		return nil, fmt.Errorf("archive %s: checkpoint %d: %w", w.where, number, err)
	}
	return covered, nil
}
