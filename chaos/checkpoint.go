package chaos

import (
	"encoding/json"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// saving tracks the checkpoint part that a task is writing, and its copy on the partner.
type saving struct {
	key     partKey
	at      sim.Time
	partner int
	// holder is the node that has the copy if the member has no partner, or empty.
	holder  string
	capture *node.Capture
	part    *storedPart
	// written is set once all chunks are written. logged is set once the part holds the tape's
	// position, and from the start on a member that is not the recorder.
	written, logged bool
	// own is set once the part is durable, copied once its copy is, and reported once the agent has
	// been given the outcome.
	own, copied, reported bool
	over                  bool
}

// Checkpoint implements control.Executor.
func (e *executor) Checkpoint(n uint64, at sim.Time, partner int) {
	s := e.current("take a checkpoint")
	s.truth.beginSave(s, n, at)
	capture, err := s.part.Checkpoint(n, at)
	if err != nil {
		e.w.fail("%s cannot begin checkpoint %d: %v", e.p.boot, n, err)
		return
	}
	key := partKey{s.job.ID, n, s.me}
	v := &saving{key: key, at: at, partner: partner, capture: capture, part: e.p.disk.begin(key), logged: s.recorder == nil}
	s.open = v
	if s.recorder != nil {
		s.write(func() error { return s.recorder.save(v) })
	}
	s.writeChunk(v)
	e.w.snipe()
}

// writeChunk writes the next piece of a checkpoint part after a disk delay, and reschedules itself
// until it can seal the part. A failure is reported to the agent.
func (s *task) writeChunk(v *saving) {
	w := s.p.w
	s.p.afterDisk(w.settings.store, func() {
		switch {
		case s.gone || v.over:
			return
		case s.cutting: // regions must not be read during a cut
			s.writeChunk(v)
			return
		case !s.p.storesCheckpoints():
			s.saveFails(v, "the disk is full")
			return
		}
		more, err := v.capture.Next(func(region int, kind byte, data []byte) error {
			v.part.chunks = append(v.part.chunks, storedChunk{region, kind, data})
			s.copyOut(v, copyMessage{Op: copyChunk, Region: region, Kind: kind, Data: data})
			return nil
		})
		w.snipe()
		switch {
		case err != nil:
			s.saveFails(v, err.Error())
		case more:
			s.writeChunk(v)
		default:
			v.written = true
			s.seal(v)
		}
	})
}

// seal computes the part's root, ends the copy to the partner and schedules the sync. It does
// nothing until v.written and v.logged are both set.
func (s *task) seal(v *saving) {
	w := s.p.w
	if !v.written || !v.logged || v.over {
		return
	}
	v.part.base = v.capture.Base()
	v.part.root = v.part.sum()
	if w.mutant.says("own part not awaited") {
		v.own = true
	}
	s.copyOut(v, copyMessage{Op: copyEnd, Base: v.part.base, Tape: v.part.tape, Root: v.part.root})
	if w.mutant.says("copy not awaited") {
		v.copied = true
	}
	s.saved(v)
	s.p.afterDisk(w.settings.sync, func() {
		if s.gone || v.over {
			return
		}
		v.part.synced, v.own = true, true
		if v.partner < 0 {
			s.findHolder(v)
		}
		s.saved(v)
		w.snipe()
	})
}

// saved notifies the agent once the part and its copy are both durable.
func (s *task) saved(v *saving) {
	if !v.own || !v.copied || v.reported {
		return
	}
	v.reported = true
	part := control.CheckpointPart{Root: v.part.root, Base: v.part.base, Partner: v.holder}
	if v.partner >= 0 {
		part.Partner = s.job.Members[v.partner]
	}
	for _, r := range v.capture.Regions() {
		part.Regions = append(part.Regions, r.Region)
		part.Entities += r.Entities
		part.Events += r.Events
		part.Digest += r.Digest
	}
	for _, c := range v.part.chunks {
		part.Chunks++
		part.Bytes += uint64(len(c.data))
	}
	s.p.put(control.Saved{Epoch: s.job.Epoch, Number: v.key.number, Part: part})
}

func (s *task) saveFails(v *saving, why string) {
	if v.reported {
		return
	}
	v.reported = true
	s.p.put(control.Saved{Epoch: s.job.Epoch, Number: v.key.number, Err: why})
}

// Abandon implements control.Executor.
func (e *executor) Abandon(n uint64) {
	s := e.current("give a checkpoint up")
	e.w.truth.abandoned++
	v := s.open
	if v == nil || v.key.number != n {
		e.w.fail("%s is to give up checkpoint %d, which it does not take", e.p.boot, n)
		return
	}
	s.open, v.over = nil, true
	s.afterCut(v.capture.Abandon)
	e.p.disk.remove(v.key)
	if s.recorder != nil {
		s.recorder.forget(v)
	}
}

// Committed implements control.Executor.
func (e *executor) Committed(n uint64, kept []control.Checkpoint) {
	s := e.task
	if s == nil || s.part == nil {
		e.w.fail("%s is told of checkpoint %d without a job", e.p.boot, n)
		return
	}
	if v := s.open; v != nil && v.key.number == n {
		if !v.reported {
			e.w.fail("checkpoint %d is committed, and %s has not stored its part", n, e.p.boot)
		}
		s.open, v.over = nil, true
		s.chain = append(s.chain, n)
		s.afterCut(v.capture.Keep)
	}
	if kept != nil {
		e.w.pruneCopies(e.p.host, s.job.ID, n, kept)
	}
}

// afterCut runs do now, or at the end of the current cut if one is in progress.
func (s *task) afterCut(do func()) {
	if s.cutting {
		s.deferred = append(s.deferred, do)
		return
	}
	do()
}

// Values of copyMessage.Op.
const (
	copyChunk byte = iota + 1
	copyEnd
	copyAnswer
)

// copyMessage is a message between a member and its partner about the copy of a part.
type copyMessage struct {
	Op     byte
	Epoch  uint64
	Job    string
	Number uint64
	Part   int
	Region int
	Kind   byte
	Data   []byte
	Base   uint64
	Tape   int
	Root   string
	Err    string
}

func (s *task) copyOut(v *saving, m copyMessage) {
	if v.partner < 0 {
		return
	}
	m.Epoch = s.job.Epoch
	m.Job = s.job.ID
	m.Number = v.key.number
	m.Part = s.me
	s.p.sendCopy(s.job.Members[v.partner], s.job.Boots[v.partner], m)
}

// sendCopy sends a copyMessage to a process.
func (p *process) sendCopy(to, boot string, m copyMessage) {
	data, err := json.Marshal(m)
	if err != nil {
		p.w.fail("a copy cannot be written: %v", err)
		return
	}
	p.w.trace.fold(uint64(p.i)<<8|uint64(m.Op), checksum(data))
	p.loop.Outbox().Send(to, boot, append([]byte{nodeloop.KindCopy}, data...))
	p.schedule()
}

// receiveCopy handles a copyMessage from another node. It ignores messages of other epochs.
func (p *process) receiveCopy(from int, boot string, data []byte) {
	var m copyMessage
	if err := json.Unmarshal(data, &m); err != nil {
		p.w.fail("%s got a copy that cannot be read: %v", p.boot, err)
		return
	}
	s := p.exec.task
	if s == nil || s.part == nil || s.gone || s.job.Epoch != m.Epoch {
		return
	}
	key := partKey{m.Job, m.Number, m.Part}
	if m.Op == copyAnswer {
		v := s.open
		switch {
		case v == nil || v.key != key:
		case m.Err != "":
			s.saveFails(v, "the copy: "+m.Err)
		default:
			v.copied = true
			s.saved(v)
			p.w.snipe()
		}
		return
	}
	part := p.disk.parts[key]
	if part == nil || part.synced {
		part = p.disk.begin(key)
	}
	if m.Op == copyChunk {
		part.chunks = append(part.chunks, storedChunk{m.Region, m.Kind, m.Data})
		return
	}
	part.base = m.Base
	part.tape = m.Tape
	part.root = m.Root
	p.afterDisk(p.w.settings.sync, func() {
		answer := copyMessage{Op: copyAnswer, Epoch: m.Epoch, Job: m.Job, Number: m.Number, Part: m.Part}
		switch {
		case p.disk.parts[key] != part:
			return // the part or the disk has been replaced
		case !p.storesCheckpoints():
			answer.Err = "the disk is full"
		case part.sum() != part.root:
			p.w.fail("a copy at %s of part %d of checkpoint %d is not what was sent", p.boot, m.Part, m.Number)
		default:
			part.synced = true
		}
		p.sendCopy(p.w.hosts[from].name, boot, answer)
	})
}
