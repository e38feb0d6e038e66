package chaos

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/node"
)

// The first byte of a restore piece is its type.
const (
	pieceOfPart byte = iota + 1
	pieceOfTape
)

// restoredFrom returns the checkpoint from which a job's epoch resumes, or nil.
func restoredFrom(job *control.Job) *control.Checkpoint {
	if job.Restore == nil {
		return nil
	}
	for i := range job.Checkpoints {
		if c := &job.Checkpoints[i]; c.Number == job.Restore.Number {
			return c
		}
	}
	return nil
}

// Retrieve implements control.Executor.
func (e *executor) Retrieve() {
	s := e.current("restore a checkpoint")
	e.w.snipe()
	s.fetched = newDisk()
	e.fetch(s, s.job.Restore.Sources)
}

// fetch gets the parts that this member reads from nodes that are no members, and then restores.
func (e *executor) fetch(s *task, sources []control.Source) {
	i := slices.IndexFunc(sources, func(x control.Source) bool { return s.reads(x) && x.Node != e.p.name })
	if i < 0 {
		e.restore(s)
		return
	}
	source := sources[i]
	holder, c := e.w.hosts[e.w.byName(source.Node)], restoredFrom(s.job)
	e.p.transfer(holder, func(reached bool) {
		switch {
		case s.gone:
		case !reached:
			e.p.put(control.Unreadable{Epoch: s.job.Epoch, Part: source.Part, Reason: "it does not answer"})
		default:
			s.fetched.take(holder.disk, s.job.ID, source.Part, c.Chain)
			e.fetch(s, sources[i+1:])
		}
	})
}

func (s *task) reads(source control.Source) bool {
	return team.Reader(source.Node, source.Part, s.job.Members) == s.p.name
}

func (e *executor) restore(s *task) {
	e.p.afterDisk(e.w.settings.setup, func() {
		if s.gone {
			return
		}
		var bad *unreadable
		switch err := e.retrieve(s); {
		case errors.As(err, &bad):
			e.w.truth.unfit++
			e.p.put(control.Unreadable{Epoch: s.job.Epoch, Number: s.job.Restore.Number, Part: bad.part, Reason: bad.err.Error()})
		case err != nil:
			e.p.put(control.RestoreEnded{Epoch: s.job.Epoch, Err: err.Error()})
		default:
			s.retrieved = true
			e.restored(s)
		}
	})
}

type unreadable struct {
	part int
	err  error
}

func (u *unreadable) Error() string { return u.err.Error() }

// retrieve reads the parts of which this member is the source, and sends the other members their
// share.
func (e *executor) retrieve(s *task) error {
	c := restoredFrom(s.job)
	if c == nil {
		return errors.New("the checkpoint is not in the log")
	}
	var regions []node.RegionChunks
	for _, source := range s.job.Restore.Sources {
		if !s.reads(source) {
			continue
		}
		key := partKey{s.job.ID, e.w.mutant.reads(s.job, c.Number), source.Part}
		from := e.p.disk
		if source.Archive {
			from = e.w.archive.disk
			e.w.archive.read++
		} else if source.Node != e.p.name {
			from = s.fetched
		}
		part := from.parts[key]
		if err := from.good(key, c.Parts[source.Part].Root, c.Chain); err != nil && (part == nil || !e.w.mutant.says("no hash check")) {
			if key.number == c.Number || part == nil {
				return &unreadable{source.Part, err}
			}
		}
		for _, region := range c.Parts[source.Part].Regions {
			regions = append(regions, chunksOf(from, key, region, c.Chain))
		}
		if source.Part == c.Recorder {
			e.sendTapePosition(s, part.tape)
		}
	}
	return s.part.Restore(context.Background(), regions, func(to int, data []byte, last bool) error {
		if len(data) > 0 {
			s.truth.moving[s.me*len(s.job.Members)+to]++
		}
		e.p.put(control.RestorePiece{Epoch: s.job.Epoch, To: to, Data: append([]byte{pieceOfPart}, data...), Last: last})
		return nil
	})
}

// chunksOf yields a region's chunks from part k and the earlier increments back to k's base, the
// newest increment first.
func chunksOf(from *disk, k partKey, region int, chain []uint64) node.RegionChunks {
	return func(yield func(number uint64, kind byte, data []byte) error) error {
		base := from.parts[k].base
		for _, n := range slices.Backward(chain) {
			if n < base || n > k.number {
				continue
			}
			x := from.parts[partKey{k.job, n, k.part}]
			if x == nil {
				continue // only a mutant reads a missing increment
			}
			for _, c := range x.chunks {
				if c.region != region {
					continue
				}
				if err := yield(n, c.kind, c.data); err != nil {
					return err
				}
			}
		}
		return nil
	}
}

// sendTapePosition gives the recorder n, the number of observations before the checkpoint.
func (e *executor) sendTapePosition(s *task, n int) {
	if s.recorder != nil {
		s.recorder.resume(n)
		return
	}
	data := binary.AppendUvarint([]byte{pieceOfTape}, uint64(n))
	e.p.put(control.RestorePiece{Epoch: s.job.Epoch, To: s.job.Recorder, Data: data})
}

// resume positions the tape after n observations, and checks n against the reference.
func (r *recorder) resume(n int) {
	at := r.task.job.Restore.At
	if want := r.tape.ref.below(at); n != want {
		r.w.fail("%s goes on after %d observations at %v, where the undisturbed run has %d", r.task.p.boot, n, at, want)
	}
	r.tape.n = n
	r.resumed = true
}

// TakeRestored implements control.Executor.
func (e *executor) TakeRestored(from int, data []byte, last bool) error {
	s := e.current("take in what was restored")
	if len(data) == 0 {
		return errors.New("an empty piece")
	}
	if data[0] == pieceOfTape {
		n, _ := binary.Uvarint(data[1:])
		if s.recorder == nil {
			return errors.New("what was recorded comes to a member that does not record")
		}
		s.recorder.resume(int(n))
		return nil
	}
	if err := s.part.TakeRestored(from, data[1:]); err != nil {
		return err
	}
	if len(data) > 1 {
		s.truth.moving[from*len(s.job.Members)+s.me]--
		e.w.snipe()
	}
	if last {
		s.lasts++
		e.restored(s)
	}
	return nil
}

// restored ends the restore, once this member has read its own parts and has the last piece from
// every other member. Until then it does nothing.
func (e *executor) restored(s *task) {
	if !s.retrieved || s.lasts < len(s.job.Members)-1 || s.restored {
		return
	}
	s.restored = true
	in := control.RestoreEnded{Epoch: s.job.Epoch}
	if s.recorder != nil && !s.recorder.resumed {
		in.Err = "nobody told what was recorded"
	} else if err := s.part.EndRestore(); err != nil {
		in.Err = err.Error()
	}
	s.truth.restoredAt(s)
	e.p.put(in)
	e.w.snipe()
}
