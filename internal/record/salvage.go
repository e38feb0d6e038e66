package record

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/sim"
)

// Salvager rescues the rows of a recording that was interrupted in another process and will never
// be resumed.
type Salvager struct {
	prog    *sim.Program
	options Options
}

// NewSalvager returns a Salvager that moves files into o.Dir. It retains the program's
// declarations, but not its entities.
func NewSalvager(p *sim.Program, o Options) *Salvager {
	declared := &sim.Program{End: p.End, TraceDetails: p.TraceDetails, Profile: p.Profile}
	for _, s := range p.Series {
		declared.Series = append(declared.Series, withoutModel(*s))
	}
	for _, k := range p.Kinds {
		declared.Kinds = append(declared.Kinds, &sim.KindInfo{Name: k.Name})
	}
	for _, e := range p.Events {
		declared.Events = append(declared.Events, &sim.EventInfo{Name: e.Name})
	}
	o.Resumable = true
	return &Salvager{declared, o}
}

// withoutModel replaces the functions of a series, which may refer to all the data of a model. A
// Salvager never calls them, but they tell the sort of the series.
func withoutModel(s sim.SeriesInfo) *sim.SeriesInfo {
	if s.KeyName != nil {
		s.KeyName = func(uint64) string { return "" }
	}
	if s.FinalRows != nil {
		s.FinalRows = func(*sim.Final) iter.Seq[[]sim.Observation] { return nil }
	}
	return &s
}

// Take moves the files out of the directory from, and returns how many it moved. from must be on
// the same file system, so that moving needs no free space. Spooled rows are first converted to
// Parquet files whose names end in ".partial".
func (s *Salvager) Take(from string) (files int, err error) {
	err = errors.Join(s.unspool(from), agentfiles.Move(from, s.options.Dir))
	entries, unread := stray.ReadDirWithout(from)
	for _, e := range entries {
		info, unseen := e.Info()
		isEmpty := unseen != nil || e.IsDir() || info.Size() == 0
		isScratch := e.Name() == spoolName+partial || e.Name() == sortedName
		if isEmpty || isScratch || asrun.Is(e.Name()) || e.Name() == written.Record {
			continue
		}
		if failed := s.move(from, e.Name()); failed != nil {
			err = errors.Join(err, failed)
			continue
		}
		files++
	}
	return files, errors.Join(err, unread)
}

func (s *Salvager) move(from, name string) error {
	if strings.HasSuffix(name, partial) {
		return os.Rename(filepath.Join(from, name), filepath.Join(s.options.Dir, name))
	}
	return written.Move(from, s.options.Dir, name)
}

// unspool makes the missing Parquet files from the spool. While they do not fit on the disk, it
// drops the last quarter of the spool to make room, since no other program can read a spool.
func (s *Salvager) unspool(dir string) error {
	f, err := os.OpenFile(filepath.Join(dir, spoolName+partial), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	for length := wholeBlocks(f, info.Size()); length > int64(len(spoolMagic)); length = wholeBlocks(f, length/4*3) {
		if err := f.Truncate(length); err != nil {
			return err
		}
		if err = s.convert(dir, &appender{file: f, length: length}); !DiskFull(err) {
			break
		}
	}
	return err
}

// wholeBlocks returns the end offset of the last block that lies within the first limit bytes of a
// spool.
func wholeBlocks(f *os.File, limit int64) int64 {
	var head [blockHead]byte
	for end := int64(len(spoolMagic)); ; {
		_, err := f.ReadAt(head[:], end)
		next := end + blockHead + int64(binary.LittleEndian.Uint32(head[:]))
		if err != nil || next > limit {
			return end
		}
		end = next
	}
}

func (s *Salvager) convert(dir string, spool *appender) error {
	r, err := prepare(s.prog, s.options)
	if err != nil {
		return err
	}
	r.options.Dir = dir
	r.plan()
	r.spool.out = spool
	complete := func(o *output) bool {
		_, err := os.Stat(o.path())
		return err == nil
	}
	for _, s := range r.series {
		s.late = slices.DeleteFunc(s.late, complete)
	}
	r.lateEvents = slices.DeleteFunc(r.lateEvents, complete)
	late := r.lateOutputs()
	if len(late) == 0 {
		return nil
	}
	err = r.fill(late)
	for _, o := range late {
		if o.out != nil {
			err = errors.Join(err, o.rows.close(), o.close())
		}
	}
	return err
}
