package server

import (
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
)

// record opens a task's recording, or continues the recording of the checkpoint that the task
// resumes from.
func (e *executor) record(s *task) (err error) {
	c := restoreCheckpoint(s.job)
	var origin control.Source
	if from := s.job.Restore; from != nil {
		isRecorders := func(source control.Source) bool { return c != nil && source.Part == c.Recorder }
		source := slices.IndexFunc(from.Sources, isRecorders)
		if source < 0 || !s.reads(from.Sources[source]) {
			return fmt.Errorf("internal error: this node is the recorder, "+
				"but is not assigned to read the output recorded up to %v; please report it", from.At)
		}
		origin = from.Sources[source]
		_, store, err := e.storage.openSource(s, c, origin)
		if err != nil {
			return err
		}
		if s.start, err = saved.ReadRecording(store, c.Number, c.Recorder); err != nil {
			return &unreadable{c.Recorder, err}
		}
	}
	dir, err := e.storage.recordedFiles(s, c, origin)
	if err != nil {
		return err
	}
	if s.recording, err = newRecording(e.executorHost, s, dir); c != nil && saved.IsDamage(err) {
		return &unreadable{c.Recorder, err}
	}
	return err
}

// reads reports whether this member reads the part of a source.
func (s *task) reads(source control.Source) bool {
	return team.Reader(source.Node, source.Part, s.job.Members) == s.job.Members[s.me]
}

// openPart returns a part of a committed checkpoint, and the store that was given.
func openPart(store saved.PartReader, c *control.Checkpoint, part int) (*checkpoint.Part, saved.PartReader, error) {
	p, err := saved.CommittedPart(store, c.Number, part, c.Parts[part].Root)
	if err != nil {
		return nil, nil, &unreadable{part, err}
	}
	return p, store, nil
}

// restoreCheckpoint returns the checkpoint that a job resumes from, or nil.
func restoreCheckpoint(job *control.Job) *control.Checkpoint {
	for i := range job.Checkpoints {
		if c := &job.Checkpoints[i]; job.Restore != nil && c.Number == job.Restore.Number {
			return c
		}
	}
	return nil
}

// Retrieve implements control.Executor.
func (e *executor) Retrieve() {
	s, err := e.current()
	if err != nil {
		return
	}
	e.group.Go(func() {
		err := guard("restoring a checkpoint", func() error { return e.retrieve(s) })
		err = blameDisk(err)
		var bad *unreadable
		switch {
		case s.ctx.Err() != nil:
		case errors.As(err, &bad):
			e.input(bad.asInput(s))
		case err != nil:
			e.lastFault.note(err)
			elsewhere := errors.As(err, new(*control.Unable)) || errors.As(err, new(*schema.Refusal))
			e.input(control.RestoreEnded{Epoch: s.job.Epoch, Err: err.Error(), Elsewhere: elsewhere})
		default:
			e.restored(s)
		}
	})
}

// unreadable is the error for a checkpoint part whose source has no intact copy, or is *unanswered.
type unreadable struct {
	part int
	err  error
}

func (u *unreadable) Error() string { return u.err.Error() }

func (u *unreadable) asInput(s *task) control.Unreadable {
	in := control.Unreadable{Epoch: s.job.Epoch, Number: s.job.Restore.Number, Part: u.part, Reason: u.err.Error()}
	if errors.As(u.err, new(*unanswered)) {
		in.Number = 0
	}
	return in
}

// retrieve reads the parts for which this member is the source, and sends the other members their
// pieces.
func (e *executor) retrieve(s *task) error {
	c := restoreCheckpoint(s.job)
	if c == nil {
		return errors.New("internal error: the checkpoint to resume from is not in the log; please report it")
	}
	var regions []node.RegionChunks
	for _, source := range s.job.Restore.Sources {
		if !s.reads(source) {
			continue
		}
		p, store, err := e.storage.openSource(s, c, source)
		if err != nil {
			return err
		}
		for _, g := range saved.Regions(store, p) {
			regions = append(regions, wrapStoreErrors(source.Part, g.Read))
		}
	}
	return s.part.Restore(s.ctx, regions, func(to int, data []byte, last bool) error {
		e.awaitLink(s.ctx, s.job.Members[to])
		if err := e.room(s.ctx, s.job.Members[to]); err != nil {
			return err
		}
		e.input(control.RestorePiece{Epoch: s.job.Epoch, To: to, Data: data, Last: last})
		return nil
	})
}

// wrapStoreErrors wraps read so that errors of the store, but not those of yield, become an
// *unreadable for the given part.
func wrapStoreErrors(part int, read node.RegionChunks) node.RegionChunks {
	return func(yield func(number uint64, kind byte, data []byte) error) error {
		var own error
		err := read(func(number uint64, kind byte, data []byte) error {
			own = yield(number, kind, data)
			return own
		})
		if err != nil && own == nil {
			return &unreadable{part, err}
		}
		return err
	}
}

// TakeRestored implements control.Executor.
func (e *executor) TakeRestored(from int, data []byte, last bool) error {
	s, err := e.current()
	if err != nil {
		return err
	}
	err = catchPanic("restoring a checkpoint", func() error { return s.part.TakeRestored(from, data) })
	if err == nil && last {
		e.group.Go(func() { e.restored(s) })
	}
	return err
}

// restored notes that one member has delivered all its pieces. Once all members have, it ends the
// restore and reports the outcome to the agent.
func (e *executor) restored(s *task) {
	if s.undelivered.Add(-1) != 0 {
		return
	}
	s.fetched.close()
	end := control.RestoreEnded{Epoch: s.job.Epoch}
	if err := catchPanic("restoring a checkpoint", s.part.EndRestore); err != nil {
		end.Err = err.Error()
	}
	if s.ctx.Err() == nil {
		e.input(end)
	}
}
