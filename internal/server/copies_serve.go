package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

const (
	// pieceBytes is the size of a piece of a stream. One piece is under way at a time, so that the
	// jobs of the two nodes keep their links.
	pieceBytes = 1 << 20
	// streamIdle is how long a stream waits for its reader.
	streamIdle = 3 * holderPatience
	// mirrorDir is where package replica keeps the recorded files of a partner.
	mirrorDir = "mirror"
)

// outflow is a stream of a content of this node's copy, which another node reads piece by piece.
type outflow struct {
	ctx    context.Context
	pieces chan outPiece
	// filling is the piece being written.
	filling []byte

	mu sync.Mutex
	// last is the piece that was sent last, and ends at offset. It may have come too late.
	last   outPiece
	offset int64
}

type outPiece struct {
	piece
	err error
}

// Write implements io.Writer.
func (s *outflow) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		n := min(len(rest), pieceBytes-len(s.filling))
		s.filling, rest = append(s.filling, rest[:n]...), rest[n:]
		if len(s.filling) == pieceBytes && !s.offer(false, nil) {
			return 0, io.ErrClosedPipe
		}
	}
	return len(p), nil
}

// offer waits until the reader takes the piece that has been written, and reports whether it has.
func (s *outflow) offer(done bool, err error) bool {
	ctx, cancel := context.WithTimeout(s.ctx, streamIdle)
	defer cancel()
	next := outPiece{piece{Data: s.filling, Done: done}, err}
	s.filling = nil
	return wait.Send(ctx, s.pieces, next)
}

// streamFor returns the stream of a request, which it starts at the first request, or nil.
func (c *copies) streamFor(q pieceRequest) *outflow {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.streams[q.Stream]; s != nil || q.Offset > 0 {
		return s
	}
	s := &outflow{ctx: c.ctx, pieces: make(chan outPiece)}
	c.streams[q.Stream] = s
	c.exec.group.Go(func() {
		err := catchPanic("reading a checkpoint", func() error { return c.write(s, q.partID, q.content) })
		if !errors.Is(err, io.ErrClosedPipe) {
			s.offer(true, c.blame(err))
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.streams, q.Stream)
	})
	return s
}

// blame converts an error in reading this node's copy into the kind of api error that askPiece
// describes.
func (c *copies) blame(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.As(blameDisk(err), new(*control.Unable)), errors.As(err, new(*stored.FormatError)),
		errors.Is(err, checkpoint.ErrClosed), c.ctx.Err() != nil:
		return api.Errorf(api.Unavailable, "%v", err)
	}
	return api.Errorf(api.NotFound, "%v", err)
}

// nextPiece answers a request for a piece. The piece is empty if it is not ready yet.
func (c *copies) nextPiece(ctx context.Context, q pieceRequest) (piece, error) {
	if !control.IsJobID(q.Job) {
		return piece{}, calls.ErrIncomplete
	}
	s := c.streamFor(q)
	if s == nil {
		return piece{}, api.Errorf(api.Conflict, "the transfer broke off")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if q.Offset == s.offset && !s.last.Done {
		ctx, cancel := context.WithTimeout(ctx, answerWithin)
		defer cancel()
		select {
		case s.last = <-s.pieces:
			s.offset += int64(len(s.last.Data))
		case <-ctx.Done():
			return piece{}, nil
		}
	}
	return s.last.piece, s.last.err
}

// write writes a content of this node's copy of a part.
func (c *copies) write(w io.Writer, id partID, what content) error {
	if id.isResults() {
		return c.writeResults(w, id.Job, what)
	}
	held := c.heldOf(id.Job)
	l, err := held.listing(id)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return c.writeStored(w, id, what)
	case err != nil:
		return err
	case what.File.Name != "":
		return writeRecorded(w, held.files(), what)
	case what.Increment == 0:
		return json.NewEncoder(w).Encode(l)
	}
	return copyFileTo(w, held.increment(what.Increment, id.Part))
}

// writeStored is write for a part that this node has stored as a member.
func (c *copies) writeStored(w io.Writer, id partID, what content) error {
	if what.File.Name != "" {
		// A mirror is always newer than the files that the node has recorded itself.
		dir := filepath.Join(c.exec.checkpointsOf(id.Job), mirrorDir)
		if !(saved.Recording{Files: []record.FileState{what.File}}).In(dir) {
			own, _ := c.store.job(id.Job) // nextPiece has checked the ID
			dir = filesOf(own)
		}
		return writeRecorded(w, dir, what)
	}
	return c.exec.withStore(id.Job, func(store *checkpoint.Store) error {
		if what.Increment != 0 {
			return store.ExportIncrement(what.Increment, id.Part, w)
		}
		l, err := c.listStored(store, id)
		if err != nil {
			return err
		}
		return json.NewEncoder(w).Encode(l)
	})
}

func (c *copies) listStored(store *checkpoint.Store, id partID) (*listing, error) {
	p, err := store.Part(id.Number, id.Part)
	if err != nil {
		return nil, err
	}
	l := &listing{Increments: append(slices.Clip(p.Chain), checkpoint.Link{Number: p.Number, Root: p.Root})}
	if m, err := store.Manifest(id.Number); err == nil {
		l.Wall = saved.PointOf(m).Wall
	} else if s := c.exec.published.Load(); s != nil && s.job.ID == id.Job {
		l.Wall = s.clock.Elapsed()
	} else {
		l.Wall = saved.PointOf(store.Latest()).Wall
	}
	if isRecorder := len(saved.Regions(store, p)) < len(p.Regions); !isRecorder {
		return l, nil
	}
	recording, err := saved.ReadRecording(store, id.Number, id.Part)
	l.Files = recording.Files
	return l, err
}

// checkFileName returns an error unless name can be that of a recorded file.
func checkFileName(name string) error {
	if name != filepath.Base(name) || strings.HasPrefix(name, ".") {
		return fmt.Errorf("%q is not the name of a recorded file", name)
	}
	return nil
}

// writeRecorded writes the wanted bytes of a recorded file in dir.
func writeRecorded(w io.Writer, dir string, what content) error {
	if err := checkFileName(what.File.Name); err != nil {
		return err
	}
	path := filepath.Join(dir, what.File.Name)
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) { // the run has completed the file since
		f, err = os.Open(strings.TrimSuffix(path, ".partial"))
	}
	if err != nil {
		return err
	}
	defer f.Close()
	wanted := what.File.Length - what.Skip
	_, err = io.CopyN(w, io.NewSectionReader(f, what.Skip, wanted), wanted)
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("%s has fewer than the %d bytes that were saved", path, what.File.Length)
	}
	return err
}

func copyFileTo(w io.Writer, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}
