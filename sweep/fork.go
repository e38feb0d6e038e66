package sweep

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"

	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// No process holds the large checkpoint of a fork. Spec.Fork then refers to a file: a large table
// of a store, which each worker opens itself, or a temporary file, which the workers inherit.

const (
	// referencePrefix starts a Spec.Fork that has only the SHA-256 and the size of the checkpoint.
	referencePrefix = "simnode fork by hash "
	// largeFork is the size in bytes above which a checkpoint stays outside its Spec.
	largeFork = 4 << 20
)

// temporaryFile has no name, so it lasts as long as a process refers to it, and no longer.
type temporaryFile struct{ *os.File }

func referenceTo(fork scenario.LargeTable) []byte {
	return fmt.Appendf(nil, "%s%s %d", referencePrefix, fork.SHA256, fork.Bytes)
}

// forkReference returns what s.Fork refers to, if it is a reference.
func (s *Spec) forkReference() (t scenario.LargeTable, isReference bool) {
	text, isReference := bytes.CutPrefix(s.Fork, []byte(referencePrefix))
	if !isReference {
		return t, false
	}
	if _, err := fmt.Sscan(string(text), &t.SHA256, &t.Bytes); err != nil {
		t.SHA256 = string(text) // openFork refuses it
	}
	return t, true
}

// forkHash returns the SHA-256 of the packed checkpoint, or of no bytes if there is none.
func (s *Spec) forkHash() string {
	if t, isReference := s.forkReference(); isReference {
		return t.SHA256
	}
	return stored.Hash(s.Fork)
}

// forkContent returns the packed checkpoint of a spec that has been opened.
func (s *Spec) forkContent() (scenario.LargeTable, io.ReaderAt) {
	if t, isReference := s.forkReference(); isReference {
		return t, s.forkFile
	}
	return scenario.LargeTable{SHA256: s.forkHash(), Bytes: int64(len(s.Fork))}, bytes.NewReader(s.Fork)
}

// temporaryFork returns the file that workers must inherit, or nil.
func (s *Spec) temporaryFork() *os.File {
	f, _ := s.forkFile.(temporaryFile)
	return f.File
}

// readImage reads the checkpoint in s.From. It streams a large one into a temporary file, sets
// s.Fork to refer to that, and returns an image without regions.
func (s *Spec) readImage(ctx context.Context, choice saved.Choice) (*saved.Image, error) {
	take := func(image *saved.Image, regions []node.RegionChunks) bool {
		var t scenario.LargeTable
		s.forkFile, t, s.unwritten = writeTemporary(image, untilDone(ctx, regions))
		s.Fork = referenceTo(t)
		return s.unwritten == nil
	}
	stream := &saved.ImageStream{Above: largeFork, Take: take}
	return choice.StreamImage(ctx, s.From, stream)
}

// untilDone returns regions whose reading ends once ctx is done.
func untilDone(ctx context.Context, regions []node.RegionChunks) (list []node.RegionChunks) {
	for _, read := range regions {
		list = append(list, func(yield func(uint64, byte, []byte) error) error {
			return read(func(number uint64, kind byte, data []byte) error {
				return cmp.Or(ctx.Err(), yield(number, kind, data))
			})
		})
	}
	return list
}

// packFork checks the result of readImage, and completes s.Fork and s.ForkNote.
func (s *Spec) packFork(ctx context.Context, image *saved.Image, models []sim.Model) (err error) {
	defer releaseMemory()
	if image.Regions == nil {
		s.ForkNote, err = replicate.CheckImage(ctx, image, models)
		return err
	}
	s.forkFile = nil
	s.Fork, s.ForkNote, err = replicate.PackImage(ctx, image, models)
	return err
}

// warnOfHeldFork names the reason why a large checkpoint is in memory.
func (s *Sweep) warnOfHeldFork() {
	if err := s.Spec.unwritten; err != nil {
		line := warning.Markf(warning.ForkStart, "--from", "each process of the sweep holds the whole "+
			"checkpoint in memory, since no temporary file can take it (%v): set TMPDIR to a disk with room", err)
		s.Template.Warnings = append(s.Template.Warnings, line)
	}
}

func writeTemporary(
	image *saved.Image, regions []node.RegionChunks,
) (_ io.ReaderAt, t scenario.LargeTable, _ error) {
	f, err := os.CreateTemp("", "simnode-fork-")
	if err != nil {
		return nil, t, err
	}
	if err = os.Remove(f.Name()); err == nil {
		t.Bytes, err = replicate.WriteImage(f, image, regions)
	}
	hash := sha256.New()
	if err == nil {
		_, err = io.Copy(hash, io.NewSectionReader(f, 0, t.Bytes))
	}
	if err != nil {
		_ = f.Close()
		_ = os.Remove(f.Name()) // for a system that removes no open file
		return nil, t, err
	}
	t.SHA256 = hex.EncodeToString(hash.Sum(nil))
	return temporaryFile{f}, t, nil
}

// openFork opens the checkpoint. It replaces the reference to a small one by the checkpoint.
func (s *Spec) openFork() (*replicate.Snapshot, error) {
	t, isReference := s.forkReference()
	if !isReference {
		s.forkFile = nil
	} else if err := s.findFork(t); err != nil {
		return nil, usage.Errorf("the sweep's checkpoint %s cannot be read: %w; start the sweep again",
			s.From, err)
	}
	if s.forkFile == nil {
		return replicate.Unpack(s.Fork, s.LargeTables.Open)
	}
	return replicate.UnpackFrom(s.forkFile, t.Bytes, s.LargeTables.Open)
}

// findFork sets s.forkFile for a large checkpoint, and s.Fork for a small one.
func (s *Spec) findFork(t scenario.LargeTable) error {
	if s.forkFile != nil {
		return nil
	}
	content, err := s.LargeTables.Open(t)
	switch {
	case err != nil:
		return err
	case t.Bytes < 0:
		return errors.New("its size is negative")
	case t.Bytes > largeFork:
		s.forkFile = content
		return nil
	}
	data, err := readAll(content, t.Bytes)
	if err == nil {
		s.Fork = data
	}
	return err
}

func readAll(content io.ReaderAt, size int64) ([]byte, error) {
	data := make([]byte, size)
	_, err := io.ReadFull(io.NewSectionReader(content, 0, size), data)
	return data, err
}

// releaseMemory returns the garbage of a large checkpoint or setup to the system. The process that
// only hands out runs would hold it for minutes, beside the workers.
func releaseMemory() {
	if garbage.IsHeapLarge() {
		debug.FreeOSMemory()
	}
}
