package saved

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
)

// A run directory keeps a segment (see package gate) as long as one of its checkpoints needs the
// segment, or the archive has no copy.
//
// The order of a roll-over makes a crash harmless: the segment is written, then the journal is
// replaced, and only then can a checkpoint lack the inputs. Such a checkpoint enters the archive
// after the segment. A segment is named by its end time and its hash, so no segment overwrites
// another.

// unarchived is the suffix of a segment's file name until the archive has the segment.
const unarchived = ".new"

func packSegment(s *gate.State, before sim.Time) (name string, data []byte, err error) {
	data, err = s.Segment(before).Pack()
	return fmt.Sprintf("%019d-%s.json.gz", int64(before), stored.Hash(data)), data, err
}

// KeepSegment stores the inputs of s before a time, if the archive or an earlier checkpoint needs
// them, and returns the name for gate.Change. It first removes the segments that nothing needs.
func (w *Writer) KeepSegment(s *gate.State, before sim.Time) (name string, err error) {
	dir := w.dir.file(segmentsName)
	archives := w.run.Settings.Policy.Archive != ""
	oldest := slices.Min(append(w.Times(), before))
	entries, _ := stray.ReadDirWithout(dir) // the first segment creates the directory
	for _, e := range entries {
		digits, _, _ := strings.Cut(e.Name(), "-")
		end, _ := strconv.ParseInt(digits, 10, 64)
		awaitsCopy := archives && strings.HasSuffix(e.Name(), unarchived)
		if sim.Time(end) <= oldest && !awaitsCopy {
			_ = os.Remove(filepath.Join(dir, e.Name())) // the next roll-over tries again
		}
	}
	if oldest == before && !archives {
		return "", nil
	}
	name, data, err := packSegment(s, before)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	if err := stored.SyncDir(w.dir.Path); err != nil {
		return "", err
	}
	return name, stored.WriteFile(filepath.Join(dir, name+unarchived), data)
}

// Times returns the times of the checkpoints that the run can resume from, oldest first.
func (w *Writer) Times() (times []sim.Time) {
	if s := w.opened.Load(); s != nil {
		for _, c := range w.dir.origins(s) {
			times = append(times, c.At)
		}
	}
	return times
}

// ArchiveSegment is KeepSegment for a run that has no directory.
func ArchiveSegment(ctx context.Context, to *archive.Archive, s *gate.State, before sim.Time) (name string, err error) {
	name, data, err := packSegment(s, before)
	if err == nil {
		err = putSegment(ctx, to, name, data)
	}
	return name, err
}

func putSegment(ctx context.Context, to *archive.Archive, name string, data []byte) error {
	return to.Put(ctx, segmentsName+"/"+name, bytes.NewReader(data), int64(len(data)))
}

// archiveSegments copies the segments that the archive lacks.
func (d *Dir) archiveSegments(ctx context.Context, to *archive.Archive) error {
	entries, err := stray.ReadDirWithout(d.file(segmentsName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		name, lacks := strings.CutSuffix(e.Name(), unarchived)
		if !lacks {
			continue
		}
		path := filepath.Join(d.file(segmentsName), name)
		data, err := os.ReadFile(path + unarchived)
		if err == nil {
			err = putSegment(ctx, to, name, data)
		}
		if err == nil {
			err = os.Rename(path+unarchived, path)
		}
		if err != nil {
			return err
		}
	}
	return err
}

// segmentSource returns the content of the named segment.
type segmentSource func(name string) ([]byte, error)

// readSegment is the segmentSource of a run directory.
func (d *Dir) readSegment(name string) ([]byte, error) {
	path := filepath.Join(d.file(segmentsName), name)
	if !isFile(path) {
		path += unarchived
	}
	return os.ReadFile(path)
}

func segmentsIn(ctx context.Context, a *archive.Archive) segmentSource {
	return func(name string) ([]byte, error) {
		var data bytes.Buffer
		err := a.Get(ctx, segmentsName+"/"+name, &data)
		return data.Bytes(), err
	}
}

func unpackSegment(name string, get segmentSource) (*gate.State, error) {
	data, err := get(filepath.Base(name))
	if err != nil {
		return nil, err
	}
	if !strings.HasSuffix(name, "-"+stored.Hash(data)+".json.gz") {
		return nil, fmt.Errorf("%s/%s is damaged", segmentsName, name)
	}
	return gate.Unpack(data)
}

// recall adds the inputs from time t onwards to s, if they fit into memory. On error it returns s.
func recall(s *gate.State, t sim.Time, get segmentSource) (*gate.State, error) {
	const copies = 4 // copies of each input in memory while the journal is assembled and written
	size := s.Size
	return s.Recall(t, func(name string) (*gate.State, error) {
		segment, err := unpackSegment(name, get)
		if err != nil {
			return nil, err
		}
		size += segment.Size
		if footprint.Check(copies*uint64(size)) != nil {
			return nil, errors.New("the inputs do not fit in this machine's memory")
		}
		return segment, nil
	})
}

// Recall adds the inputs from t on to the state of the run's participants.
func (d *Dir) Recall(s *gate.State, t sim.Time) (*gate.State, error) {
	return recall(s, t, d.readSegment)
}

func cannotRecall(m *checkpoint.Manifest, why error) error {
	return fmt.Errorf("the journal has rolled over since checkpoint %d at %v, and %w: "+
		"choose a later checkpoint, or fork from this one with sweep --from", m.Number, m.At, why)
}

// fetchJournal writes the inputs after checkpoint m into a directory that is being restored from m.
// That is needed only if the archived run's journal has rolled over. The inputs come from the
// segments and from the newest intact checkpoint.
func (d *Dir) fetchJournal(ctx context.Context, a *archive.Archive, m *checkpoint.Manifest) error {
	s, err := newestGate(ctx, a, m.Number, d.Settings.Participants, d.file(fetchedName))
	if err != nil || s == nil || s.Forgotten.Before == 0 || s.Fence() < m.At {
		return err
	}
	if s, err = recall(s, m.At, segmentsIn(ctx, a)); err != nil {
		return cannotRecall(m, err)
	}
	j, err := d.OpenJournal(s)
	if err != nil {
		return err
	}
	return j.Close()
}

// newestGate returns the state of the participants in the newest intact checkpoint whose number is
// greater than after, or nil if there is none. It creates and removes the directory scratch.
func newestGate(ctx context.Context, a *archive.Archive, after uint64, terms []gate.Terms, scratch string) (*gate.State, error) {
	numbers, err := a.Numbers(ctx)
	if err != nil || len(terms) == 0 {
		return nil, err
	}
	for _, n := range slices.Backward(numbers) {
		if n <= after {
			break
		}
		if s, err := ArchivedGate(ctx, a, n, terms, checkpoint.Options{Dir: scratch}); !IsDamage(err) {
			return s, err
		}
	}
	return nil, nil
}

// ArchivedGate returns the state of the participants that an archived checkpoint holds. It fetches
// a part of the checkpoint into a temporary store, whose directory it then removes.
func ArchivedGate(ctx context.Context, a *archive.Archive, number uint64, terms []gate.Terms, temporary checkpoint.Options) (*gate.State, error) {
	c, err := a.Checkpoint(ctx, number)
	if err != nil {
		return nil, err
	}
	about, err := metaOf(c.Manifest)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temporary.Dir)
	store, err := a.Fetch(ctx, number, []int{about.Recorder}, temporary)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	r, err := ReadRecording(store, number, about.Recorder)
	if err != nil {
		return nil, err
	}
	return r.gate(terms, c.Manifest.At)
}
