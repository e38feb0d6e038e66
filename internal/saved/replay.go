package saved

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/node"
)

// Origins lists the checkpoints that a view can replay the run from, or none if the store has not
// been opened yet. They can still be read after the directory is closed.
func (w *Writer) Origins(context.Context) ([]view.Checkpoint, error) {
	if s := w.opened.Load(); s != nil {
		return w.dir.origins(s), nil
	}
	return nil, nil
}

// origins lists the checkpoints in a store that were not abandoned.
func (d *Dir) origins(s *checkpoint.Store) (list []view.Checkpoint) {
	for _, m := range s.Manifests() {
		if d.Settings.isAbandoned(m.Number) {
			continue
		}
		list = append(list, view.Checkpoint{Number: m.Number, At: m.At, Read: func(_ context.Context, restore func(*node.Restore, []byte) error) error {
			if err := readOrigin(s, m, restore); !errors.Is(err, checkpoint.ErrClosed) {
				return err
			}
			// The store is closed. Open it only for this read, so that it does not block a resume.
			again, err := checkpoint.Open(d.storeOptions(true))
			if err != nil {
				return err
			}
			defer again.Close()
			return readOrigin(again, m, restore)
		}})
	}
	return list
}

func readOrigin(s *checkpoint.Store, m *checkpoint.Manifest, restore func(*node.Restore, []byte) error) error {
	there, err := s.Manifest(m.Number)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(there.Parts, m.Parts, func(a, b checkpoint.PartRef) bool { return a.Root == b.Root }) {
		return fmt.Errorf("checkpoint %d has been replaced by a checkpoint of another run", m.Number)
	}
	recording, err := recordingOf(s, m)
	if err != nil {
		return err
	}
	regions, err := restoreOf(s, m)
	if err != nil {
		return err
	}
	return restore(regions, recording.State)
}

// Origins lists the checkpoints that a view can replay the run from, and leaves the store closed.
// If the run is active, the error wraps checkpoint.ErrInUse.
func (d *Dir) Origins() ([]view.Checkpoint, error) {
	s, err := checkpoint.Open(d.storeOptions(true))
	if err != nil {
		return nil, err
	}
	return d.origins(s), s.Close()
}
