package chaos

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/holders"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// executor implements control.Executor. It runs a process's part of a job on the real engine, one
// time slice at a time.
type executor struct {
	p       *process
	w       *world
	state   *control.State
	task    *task
	backlog bool
	choice  holders.Choice
	// mends is set once the process looks after the copies of its parts.
	mends bool
	// refused holds when each node last failed to copy a part of this process. It is never iterated.
	refused map[string]time.Duration
}

var _ control.Executor = (*executor)(nil)

// task is a process's part of one job.
type task struct {
	p        *process
	job      *control.Job
	me       int
	spec     jobSpec
	prog     *sim.Program
	declared declared.Program
	part     *node.Part
	truth    *jobTruth
	// activeSlices is the number of time slices in progress.
	activeSlices int
	// holding is set while no new time slice may start.
	holding bool
	// holdsValues is set if the last Collect has left values in the member's sums.
	holdsValues bool
	woken       bool
	ended       bool
	gone        bool
	// windows is set once the member has had a window.
	windows bool
	// rounds is set once the member has had a speculative window.
	rounds bool
	// cutting is set while this member is in a cut.
	cutting  bool
	deferred []func()
	// open is the checkpoint that is neither committed nor abandoned yet, or nil.
	open *saving
	// chain lists the committed checkpoints of the epoch.
	chain []uint64
	// fetched holds the parts that this member has got from nodes that are no members.
	fetched *disk
	// retrieved is set once this member has read the checkpoint parts of which it is the source.
	retrieved bool
	// lasts counts the other members that have sent their last piece of the restore.
	lasts int
	// restored is set once the restore is complete.
	restored bool
	// inputsSeen counts the inputs of the gate that a mutant has dealt with.
	inputsSeen int

	// pendingWrites is the recorder's queue of pending disk writes.
	pendingWrites []func() error
	writing       bool
	recorder      *recorder
}

// jobSpec is the content of a job's bundle.
type jobSpec struct {
	program uint64
	trace   bool
}

const bundleFormat = "program %d trace %t\n"

func (s jobSpec) bundle() []byte { return fmt.Appendf(nil, bundleFormat, s.program, s.trace) }

func parseSpec(data []byte) (s jobSpec, err error) {
	_, err = fmt.Sscanf(string(data), bundleFormat, &s.program, &s.trace)
	return s, err
}

// Prepare implements control.Executor.
func (e *executor) Prepare(job *control.Job, me int) {
	if e.task != nil {
		e.w.fail("%s is to prepare %s before it dropped another job", e.p.boot, job.ID)
		return
	}
	s := &task{p: e.p, job: job, me: me, truth: e.w.truth.claim(e.p, job, me)}
	e.task, e.backlog = s, false
	e.startMending()
	b := e.state.Bundle(job.Bundle)
	e.p.later(e.w.work.exp(e.w.settings.setup), func() {
		if s.gone {
			return
		}
		in := control.Prepared{Epoch: job.Epoch}
		if err := e.prepare(s, b); err != nil {
			in.Err = err.Error()
			e.w.fail("%s cannot set %s up: %v", e.p.boot, job.ID, err)
		}
		e.p.put(in)
	})
}

func (e *executor) prepare(s *task, b *control.Bundle) (err error) {
	if b == nil {
		return errors.New("its bundle is not in the log")
	}
	if s.spec, err = parseSpec(b.Data); err != nil {
		return err
	}
	end, err := endIn(s.job.Spec)
	if err != nil {
		return err
	}
	if s.prog, err = newProgram(s.spec.program, end, s.job.Gate.Journal(nil), nil); err != nil {
		return err
	}
	keepApart(s.prog, s.job)
	s.declared = s.prog.Declared()
	o := node.PartOptions{
		Checkpoints: true, Map: s.job.Map(), Sheets: s.job.Sheets, Hop: s.job.Hop, Memory: &e.p.frames, Window: e.w.settings.window,
		Owner: s.job.Owner, Me: s.me, Workers: e.p.workers, Observe: true, Trace: s.spec.trace, TurnEvents: e.w.settings.sliceEvents,
		Wake: func() { s.woken = true }, Freedom: e.w.settings.freedom,
	}
	if o.Adder, err = e.w.newAdder(s); err != nil {
		return err
	}
	if r := s.job.Restore; r != nil {
		o.Restore = &node.RestoredFrom{At: r.At}
	}
	s.part, err = node.NewPart(context.Background(), s.prog, o)
	if err != nil {
		return err
	}
	if s.me == s.job.Recorder {
		if s.recorder, err = newRecorder(e.w, s); err != nil {
			return err
		}
	}
	if s.job.Gate != nil {
		s.inputsSeen = s.prog.Journal.Extended()
	}
	s.truth.prepared(s)
	e.follow()
	return nil
}

// current returns the task. If no task is set up, it fails the run at once.
func (e *executor) current(what string) *task {
	if e.task == nil || e.task.part == nil {
		e.w.fail("%s is to %s without a job", e.p.boot, what)
		panic("no job") // world.play recovers and reports the failure above
	}
	e.w.truth.checkSender(e.p, e.task, what)
	return e.task
}

// wake makes the agent call Collect in the next iteration of the message loop.
func (e *executor) wake() {
	if s := e.task; s != nil && s.part != nil {
		s.woken = false
		e.p.nextIteration(e.p.inbox.Wake)
	}
}

// wakeIfAsked calls wake if the node.Part has requested it.
func (s *task) wakeIfAsked() {
	if s.woken {
		s.p.exec.wake()
	}
}

// maxSliceTime caps the simulated duration of a time slice or a disk operation, however slow a
// fault makes the node.
const maxSliceTime = 5 * time.Second

// startSlices starts a time slice on every idle worker, unless the task is held, ended or gone.
func (s *task) startSlices() {
	w := s.p.w
	for !s.holding && !s.ended && !s.gone && s.activeSlices < s.p.workers {
		s.activeSlices++
		d := w.work.exp(w.settings.timeSlice)
		s.p.later(min(scaled(d, s.p.slow), maxSliceTime), s.runSlice)
	}
}

// runSlice does all the work of one time slice at once, at the end of the slice's simulated
// duration.
func (s *task) runSlice() {
	s.activeSlices--
	if s.gone {
		return
	}
	w := s.p.w
	s.woken = false
	did := s.part.Turn()
	if did {
		s.woken = false // ignore wake-ups caused by wall time, which is not simulated
		w.truth.checkSlice(s)
	}
	if s.holding && s.activeSlices == 0 {
		s.part.Hold(true)
		s.woken = true
	}
	if s.woken || (did && w.work.Bernoulli(w.settings.flush)) {
		s.p.exec.wake()
	}
	if did {
		s.startSlices()
	}
}

// Shape implements control.Executor.
func (e *executor) Shape() control.Shape { return e.current("state the shape").part.Shape() }

// State implements control.Executor.
func (e *executor) State() []control.RegionState { return e.current("state its regions").part.State() }

// Grant implements control.Executor.
func (e *executor) Grant(grants []lbts.Grant) error {
	s := e.current("take grants")
	s.truth.granted(s, grants)
	grants = e.w.mutant.granted(grants)
	err := s.part.Grant(grants)
	s.startSlices()
	s.wakeIfAsked()
	return err
}

// WindowWidth implements control.Executor.
func (e *executor) WindowWidth() sim.Duration {
	return e.current("ask for windows").part.WindowWidth()
}

// Open implements control.Executor.
func (e *executor) Open(end sim.Time, needs []lbts.Need) error {
	s := e.current("open a window")
	if end == 0 && s.holding && e.w.mutant.says("window left open") {
		return nil
	}
	s.windows = s.windows || end > 0
	err := s.part.Open(end, needs)
	s.startSlices()
	s.wakeIfAsked()
	return err
}

// Release implements control.Executor.
func (e *executor) Release(floor sim.Time, summing control.Summing, grid sums.Grid) {
	e.current("release observations").part.Release(floor, summing, grid)
}

// Speculate implements control.Executor.
func (e *executor) Speculate(end sim.Time) {
	s := e.current("speculate")
	switch {
	case end == 0 && (!s.rounds || (s.holding && e.w.mutant.says("rounds left running"))):
		return
	case len(s.job.Members) > 1:
		e.w.fail("%s is to speculate on %v", s.job.ID, s.job.Members)
	case end > 0 && e.w.mutant.says("long rounds"):
		end = end.Add(100 * sim.Millisecond)
	}
	s.rounds = true
	s.part.Speculate(end)
	s.startSlices()
	s.wakeIfAsked()
}

// Speculated implements control.Executor.
func (e *executor) Speculated() control.Speculated {
	return e.current("state its rounds").part.Speculated()
}

// SetOnPace implements control.Executor. Simulated workers never wait for a higher bound.
func (e *executor) SetOnPace(bool) {}

// SetTiming implements control.Executor. Simulated jobs have no summary that would show it.
func (e *executor) SetTiming(lbts.Timing) {}

// Hold implements control.Executor.
func (e *executor) Hold(on bool) {
	s := e.task
	if s == nil || s.part == nil || s.gone {
		return
	}
	if on && e.w.mutant.ignoresHold() {
		return
	}
	s.holding = on
	switch {
	case !on:
		s.part.Hold(false)
		s.wakeIfAsked()
		s.startSlices()
	case s.activeSlices == 0:
		s.part.Hold(true)
	}
}

// backlogged reports whether the backlog of the links or of the disk exceeds its limit.
func (e *executor) backlogged() bool {
	s := e.task
	return e.p.loop.Outbox().Backlogged() || (s != nil && len(s.pendingWrites) > e.w.settings.fullDisk)
}

// Collect implements control.Executor.
func (e *executor) Collect() control.Collected {
	s := e.current("collect")
	s.woken = false
	c := s.part.Collect()
	s.holdsValues = c.Deferred.Any
	if s.holdsValues {
		e.w.shootSummingMember(s)
	}
	if len(c.Batches) > 0 {
		s.startSlices() // the member's vote may have completed a poll
	}
	if r := s.recorder; r != nil && r.sink.Refused() != nil {
		c.Failure = r.sink.Refused()
		c.Changed = c.Changed || !r.hasToldRefusal
		r.hasToldRefusal = true
	}
	c.Busy = c.Busy || (s.activeSlices > 0 && !e.w.mutant.ignoresHold())
	if c.Backlog = e.backlogged(); c.Backlog != e.backlog {
		e.backlog, c.Changed = c.Backlog, true
	}
	return c
}

// Receive implements control.Executor.
func (e *executor) Receive(from int, n uint64, data []byte) error {
	s := e.current("receive events")
	s.truth.received(s, from, n, data)
	err := s.part.Receive(from, n, e.w.mutant.promised(data))
	s.startSlices()
	s.wakeIfAsked()
	return err
}

// Cut implements control.Executor.
func (e *executor) Cut(t sim.Time) ([][]byte, error) {
	s := e.current("cut")
	s.truth.beginCut(s, t)
	s.cutting = true
	parcels, err := s.part.Cut(t)
	if err == nil {
		s.truth.parcels(s, parcels)
	}
	e.w.snipe()
	return parcels, err
}

// TakeParcel implements control.Executor.
func (e *executor) TakeParcel(from int, data []byte) error {
	s := e.current("take a parcel")
	err := s.part.TakeParcel(from, data)
	if err == nil && s.truth.adopting != "" && e.w.mutant.says("kept twice") {
		err = s.part.TakeParcel(from, data)
	}
	s.truth.arrived(s, from)
	e.w.snipe()
	return err
}

// EndCut implements control.Executor.
func (e *executor) EndCut() ([]sim.Time, error) {
	s := e.current("end a cut")
	next, err := s.part.EndCut()
	s.cutting = false
	for _, do := range s.deferred {
		do()
	}
	s.deferred = nil
	s.truth.endCut(s)
	return next, err
}

// Finish implements control.Executor.
func (e *executor) Finish(at sim.Time, how control.Ending, reason string) {
	s := e.current("finish")
	if s.ended {
		return
	}
	s.ended = true
	s.truth.finished(s, at, how, reason)
	if s.recorder != nil {
		s.write(func() error {
			s.recorder.end(at, how, reason == control.Uneven)
			return nil
		})
	}
	e.p.later(e.w.work.exp(e.w.settings.timeSlice), func() {
		if s.gone {
			return
		}
		if err := e.sendResult(s, at, how); err != nil {
			e.p.put(control.Recording{Epoch: s.job.Epoch, Err: err.Error()})
		}
	})
}

// sendResult passes the task's part of the result to the agent. If the run failed, the part is
// empty.
func (e *executor) sendResult(s *task, at sim.Time, how control.Ending) error {
	if how == control.EndFailed {
		e.p.put(control.FinalPart{Epoch: s.job.Epoch, Last: true})
		return nil
	}
	return s.part.Result(at, func(piece []byte, last bool) error {
		e.p.put(control.FinalPart{Epoch: s.job.Epoch, Data: piece, Last: last})
		return nil
	})
}

// Drop implements control.Executor.
func (e *executor) Drop(reason string) {
	if s := e.task; s != nil {
		s.gone = true
		s.truth.dropped(s)
		e.w.note("%s drops %s: %s", e.p.boot, s.job.ID, reason)
	}
	e.task = nil
}

// Record implements control.Executor.
func (e *executor) Record(from int, n uint64, data []byte) error {
	return e.record(func(r *recorder) error {
		if err := r.take(from, n, data); err != nil {
			return err
		}
		return r.savePosition()
	})
}

// Floor implements control.Executor.
func (e *executor) Floor(at sim.Time, frames []uint64) error {
	return e.record(func(r *recorder) error { return r.floor(&control.Floor{At: at, Frames: frames}) })
}

// RecordFinal implements control.Executor.
func (e *executor) RecordFinal(from int, data []byte, last bool) error {
	return e.record(func(r *recorder) error { return r.final(from, data, last) })
}

func (e *executor) record(do func(r *recorder) error) error {
	s := e.current("record")
	if s.recorder == nil {
		return errors.New("this member does not record")
	}
	s.write(func() error { return do(s.recorder) })
	return nil
}

// write queues an operation of the recorder. Operations run in order, each after a disk delay; an
// error fails the run.
func (s *task) write(do func() error) {
	s.pendingWrites = append(s.pendingWrites, do)
	if !s.writing {
		s.writing = true
		s.writeNext()
	}
}

func (s *task) writeNext() {
	w := s.p.w
	s.p.afterDisk(w.settings.write, func() {
		if s.gone || len(s.pendingWrites) == 0 {
			return
		}
		before := s.p.exec.backlogged()
		do := s.pendingWrites[0]
		s.pendingWrites = s.pendingWrites[1:]
		if err := do(); err != nil {
			w.fail("%s cannot record %s: %v", s.p.boot, s.job.ID, err)
			return
		}
		if (before && !s.p.exec.backlogged()) || s.recorder.sink.Refused() != nil {
			s.p.exec.wake()
		}
		if s.recorder.complete() {
			data, err := s.recorder.result()
			if err != nil {
				w.fail("%s cannot make the results of %s: %v", s.p.boot, s.job.ID, err)
				return
			}
			s.p.put(control.Recording{Epoch: s.job.Epoch, Result: data})
			return
		}
		if s.writing = len(s.pendingWrites) > 0; s.writing {
			s.writeNext()
		}
	})
}
