package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/latest"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/stopwatch"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/internal/server/internal/replica"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// Watermarks of the recording's queue, in bytes. Backpressure starts above queueHighWater and ends
// below queueLowWater.
const (
	queueHighWater = 32 << 20
	queueLowWater  = 4 << 20
)

type workKind byte

const (
	frameWork workKind = iota + 1
	floorWork
	finalWork
	finishWork
	saveWork
)

// work is an item in the recording's queue.
type work struct {
	kind   workKind
	from   int
	n      uint64
	data   []byte
	last   bool
	at     sim.Time
	frames []uint64
	how    control.Ending
	// saved is set for saveWork. It is called with the state of the recording at the time in the
	// field at, or with an error. It does not block.
	saved func(replica.Recorded, error)
}

// recording is the recorder's additional work for a task: it merges the observations of all
// members, writes them and produces the results. It has its own goroutine, so that a slow disk
// delays only the run.
type recording struct {
	executorHost
	task     *task
	recorder *record.Recorder
	// sink stands between the merger and the recorder.
	sink node.UntilRefusal
	// dir is the directory of the recorded files.
	dir      string
	merger   *node.Merger
	assembly *node.Assembly
	// reached is the latest floor received, as a sim.Time.
	reached atomic.Int64
	// merged is the time before which the recorder has all observations.
	merged latest.Value[sim.Time]
	// timing is that of the coordinator, once the run has ended.
	timing latest.Value[lbts.Timing]
	// admitted has an element for each piece of final states between awaitRecorder and the assembly.
	admitted chan struct{}
	// finished is set once the run has ended.
	finished atomic.Bool

	mu         sync.Mutex
	more       *sync.Cond
	queue      []work
	bytes      int
	backlogged bool
	// backlogs measures the time for which the run's members get no grants because of the queue.
	backlogs stopwatch.Stopwatch
	// working measures the time in which the queue is processed.
	working stopwatch.Stopwatch
	over    bool

	// Only the recording's goroutine uses the remaining fields.
	frames []uint64
	ended  []bool
	given  []bool
	// receipts holds, by member, what it has written of its final agents.
	receipts map[int]agents.Receipt
	end      *work
	// save is a pending request to save the recording for a checkpoint. It waits until exactly the
	// observations before save.at are recorded. later is the newest floor at or after save.at,
	// which is held back until the recording is saved.
	save, later *work
}

// recordOptions returns the options with which the recorder of a task's job writes into dir.
func (h *executorHost) recordOptions(s *task, dir string) record.Options {
	temporary := s.job.Unsaved() || h.brief.Temporary
	options := s.plan.RecordOptions(dir, !temporary)
	options.Resumable = true // any job may be handed over
	return options
}

// setUpAdder lets the member sum its counters and samples, if the recording allows that.
// Participants would have to wait for the deferred observations at each step.
func (h *executorHost) setUpAdder(s *task, o *node.PartOptions) (err error) {
	if len(s.job.Spec.Participants) > 0 {
		return nil
	}
	s.adder, err = record.NewAdder(s.plan.Program, h.recordOptions(s, ""), len(s.job.Members))
	if s.adder != nil {
		o.Adder = s.adder
	}
	return err
}

// Release implements control.Executor.
func (e *executor) Release(floor sim.Time, summing control.Summing, grid sums.Grid) {
	if s, err := e.current(); err == nil {
		s.part.Release(floor, summing, grid)
	}
}

// newRecording opens the files of a job in dir.
func newRecording(o executorHost, s *task, dir string) (r *recording, err error) {
	members, program := len(s.job.Members), s.plan.Program
	r = &recording{executorHost: o, task: s, dir: dir, frames: make([]uint64, members), ended: make([]bool, members), given: make([]bool, members)}
	r.more, r.admitted = sync.NewCond(&r.mu), make(chan struct{}, maxAdmitted)
	r.receipts = map[int]agents.Receipt{}
	options := o.recordOptions(s, dir)
	if from := s.job.Restore; from != nil {
		options.ResumeAt = from.At
	}
	simulation, err := s.plan.Open(options, s.start)
	if err != nil {
		return nil, err
	}
	r.recorder = simulation.Recorder
	if s.adder != nil {
		s.adder.CountRecorded(r.recorder)
	}
	r.recorder.SetWorkers(s.ctx, o.workers)
	r.sink.Sink = r.recorder
	r.merger = node.NewMerger(program, members, &r.sink)
	// A local run that records nothing has no directory for files.
	r.assembly = node.NewAssemblyIn(cmp.Or(dir, o.store.dir), program, members)
	return r, nil
}

// put queues work. It does not block.
func (r *recording) put(w work) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.over {
		w.refuseSave(errRecordingOver)
		return
	}
	r.queue = append(r.queue, w)
	r.bytes += len(w.data)
	if !r.backlogged && r.bytes > queueHighWater {
		r.backlogged = true
		if w.kind != finalWork { // no run waits for final states
			r.backlogs.Start()
		}
	}
	r.more.Signal()
}

// full reports whether the queue calls for backpressure.
func (r *recording) full() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.backlogged
}

// maxFinalWait limits how long a piece of final states holds up the other messages on its link.
const maxFinalWait = time.Second

// maxAdmitted is how many pieces of final states may wait in the recorder's inbox and queue.
const maxAdmitted = 16

// awaitRecorder holds a piece of final states back until this node's recording has room for it. The
// usual backpressure, which withholds grants, has no effect once the run has ended.
func (e *executor) awaitRecorder() {
	s := e.published.Load()
	if s == nil || !s.ready.Load() || s.recording == nil || s.recording.isOver() {
		return
	}
	wait := maxFinalWait
	if !s.recording.finished.Load() {
		// The agent keeps the pieces until it hears of the end, perhaps through this very link.
		wait = tickEvery
	}
	select {
	case s.recording.admitted <- struct{}{}:
	case <-s.ctx.Done():
	case <-time.After(wait):
	}
}

// finish notifies the recording that the run has ended at the given time.
func (r *recording) finish(at sim.Time, how control.Ending) {
	r.finished.Store(true)
	r.put(work{kind: finishWork, at: at, how: how})
}

// run processes the queue, and reports the result or error to the agent.
func (r *recording) run() {
	stop := context.AfterFunc(r.task.ctx, r.close)
	defer stop()
	defer r.startWallClock()()
	var data []byte
	err := guard("the recording", func() (err error) {
		defer r.assembly.Close()
		data, err = r.processQueue()
		return asNodeError(err)
	})
	r.close()
	r.save.refuseSave(errRecordingOver)
	if err == nil {
		if r.results == nil || r.results.secure(r.task.ctx, r.task.job, data) == nil {
			r.input(control.Recording{Epoch: r.task.job.Epoch, Result: data})
		}
		return
	}
	err = errors.Join(err, r.recorder.Close()) // another epoch may continue the files
	if errors.Is(err, errDropped) {
		return
	}
	r.lastFault.note(err)
	r.input(control.Recording{Epoch: r.task.job.Epoch, Err: err.Error(), Elsewhere: errors.As(err, new(*control.Unable))})
}

// asNodeError wraps a recording error in a *control.Unable, since another node has another disk and
// may succeed. It leaves nil and errDropped as they are.
func asNodeError(err error) error {
	if err == nil || errors.Is(err, errDropped) {
		return err
	}
	return &control.Unable{Err: err}
}

// close makes the recording take no more work.
func (r *recording) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.over = true
	refuseSaves(r.queue)
	r.queue = nil
	r.more.Signal()
}

func (r *recording) isOver() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.over
}

// processQueue processes queued work until the result is complete, and returns the result.
func (r *recording) processQueue() ([]byte, error) {
	var collector sync.WaitGroup
	defer collector.Wait()
	ctx, cancel := context.WithCancel(r.task.ctx)
	defer cancel()
	for {
		list, err := r.take()
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(list, func(w work) bool { return w.kind == finishWork }) {
			collector.Go(func() { collectOften(ctx) })
		}
		if err := r.doAll(list); err != nil {
			refuseSaves(list)
			return nil, err
		}
		r.merged.Set(r.merger.Done())
		if r.sink.Refused() != nil {
			r.wake() // Collect reports the refusal
		}
		if r.end != nil && !slices.Contains(r.ended, false) {
			return r.conclude()
		}
	}
}

func (r *recording) doAll(list []work) error {
	r.working.Start()
	defer r.working.Stop()
	for i := 0; i < len(list); i++ {
		if list[i].kind == frameWork {
			taken, err := r.takeFrames(list[i:])
			if err != nil {
				return err
			}
			i += taken - 1
			continue
		}
		if err := r.do(&list[i]); err != nil {
			return err
		}
		list[i].data = nil // r.end, r.save and r.later keep the whole list alive
	}
	return nil
}

// take waits for work and returns all of it. Its bytes count as queued until done is called.
func (r *recording) take() ([]work, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.queue) == 0 && !r.over {
		r.more.Wait()
	}
	if r.over {
		return nil, errDropped
	}
	list := r.queue
	r.queue = nil
	return list, nil
}

// done subtracts n processed bytes from the queue's size, and ends backpressure below
// queueLowWater.
func (r *recording) done(n int) {
	r.mu.Lock()
	r.bytes -= n
	free := r.backlogged && r.bytes < queueLowWater
	if free {
		r.backlogged = false
		r.backlogs.Stop()
	}
	r.mu.Unlock()
	if free {
		r.wake()
	}
}

// maxDecodedAtOnce is the number of bytes from which takeFrames adds no further frame.
const maxDecodedAtOnce = 1 << 20

// takeFrames merges the observation frames at the start of list, and returns their number. Frames
// that have queued up are decoded in parallel.
func (r *recording) takeFrames(list []work) (int, error) {
	var frames []node.ObservationFrame
	bytes := 0
	for i := 0; i < len(list) && list[i].kind == frameWork && bytes < maxDecodedAtOnce; i++ {
		w := &list[i]
		frames = append(frames, node.ObservationFrame{From: w.from, Number: w.n, Data: w.data})
		r.frames[w.from] = w.n
		bytes += len(w.data)
		w.data = nil
	}
	defer r.done(bytes)
	if err := r.merger.TakeAll(frames); err != nil {
		return 0, err
	}
	return len(frames), r.saveIfDue()
}

// do does any work but frameWork.
func (r *recording) do(w *work) error {
	defer r.done(len(w.data))
	switch w.kind {
	case saveWork:
		return r.beginSave(w)
	case floorWork:
		r.reached.Store(int64(w.at))
		return r.floor(w)
	case finishWork:
		r.end = w
		return nil
	}
	select {
	case <-r.admitted:
	default: // awaitRecorder has not admitted this piece
	}
	if r.takeReceipt(w) {
		return nil
	}
	r.ended[w.from] = r.ended[w.from] || w.last
	if len(w.data) == 0 && !r.given[w.from] {
		return nil // a failed run has no result
	}
	_, err := r.assembly.Take(w.from, w.data, w.last)
	// The assembly copies final states, but may refer to the summary in a member's first piece.
	if pool := r.executorHost.frames; pool != nil && r.given[w.from] {
		pool.Give(w.data)
	}
	r.given[w.from] = true
	return err
}

// conclude produces the results once all members have sent their parts. Their observations have
// arrived already, because links preserve order.
func (r *recording) conclude() ([]byte, error) {
	r.save.refuseSave(errRecordingOver)
	r.save = nil
	program := r.task.plan.Program
	at := min(r.end.at, program.End)
	if err := r.merger.Floor(at, r.frames); err != nil {
		return nil, err
	}
	var refusal error
	if refused := r.sink.Refused(); refused != nil { // the run may have ended without hearing of it
		refusal = errors.New(refused.Text)
		at = refused.Time
		r.end = &work{kind: finishWork, at: at, how: control.EndFailed}
		clear(r.receipts)
	}
	r.awaitClosing(r.task)
	if err := r.listFinalAgents(at); err != nil {
		return nil, err
	}
	out, err := r.finishFiles(at)
	if errors.As(err, new(*record.RowsError)) { // the model has failed, not the node
		r.assembly.Close()
		return r.keep(nil, finalLoad(out), err)
	}
	if err != nil {
		return nil, err
	}
	if err := r.storage.pruneAgents(r.task, r.dir); err != nil {
		return nil, err
	}
	if r.end.how == control.EndFailed {
		// On NFS, a file that is removed while open stays in its directory under a temporary name,
		// and keep would list it as a result.
		r.assembly.Close()
		if err := r.task.plan.KeepInputs(r.dir); err != nil { // the model's failure matters more
			r.log.Warn("the inputs of a failed job cannot be written", "job", r.task.job.ID, "error", err)
		}
		return r.keep(nil, nil, refusal)
	}
	origin, err := r.storage.provenance(r.task)
	if err != nil {
		return nil, err
	}
	var s *summary.Summary
	failure := guard("computing the results", func() (err error) {
		s, err = r.summarise(out, origin)
		return err
	})
	if err := r.assembly.Err(); err != nil {
		return nil, err // the disk has failed, not the model
	}
	r.assembly.Close()
	return r.keep(s, finalLoad(out), failure)
}

// finishFiles finishes the recorder, and returns the outcome unless the job has failed.
func (r *recording) finishFiles(at sim.Time) (*node.Outcome, error) {
	if r.end.how == control.EndFailed {
		return nil, r.recorder.Finish(at)
	}
	out, err := r.assembly.Outcome(at, r.end.how)
	if err != nil {
		return nil, err
	}
	err = r.recorder.Complete(out.Final(r.recorder))
	return out, cmp.Or(r.assembly.Err(), err)
}

func (r *recording) summarise(out *node.Outcome, origin provenance) (*summary.Summary, error) {
	job := r.task.job
	out.Timing = r.timing.Get()
	out.Rollback = job.Rollback
	out.Elapsed = r.task.clock.Elapsed()
	// The recording may take a processor from one of this node's workers, for which all others wait.
	each := time.Duration(max(r.workersOf(job)/len(job.Members), 1))
	for m := range out.Spent {
		out.Spent[m].Node = job.Members[m]
		out.Spent[m].Recording += max(r.backlogs.Elapsed(), r.working.Elapsed()/each)
	}
	plan, warned := *r.task.plan, *r.task.plan.Scenario
	if untied := control.Untied(job.Lacking); untied != "" {
		warned.Warnings = append(slices.Clip(warned.Warnings), warning.Mark(warning.Speed, "apart", "apart: "+untied))
		plan.Scenario = &warned
	}
	if note := cmp.Or(r.job(job.ID), job).OneNodeNote(); note != "" { // it may have changed in this epoch
		warned.Warnings = append(slices.Clip(warned.Warnings), warning.Mark(warning.Speed, "", note))
		plan.Scenario = &warned
	}
	run := summary.Run{Path: r.dir, Regions: len(job.Owner), Workers: r.workersOf(job), Recorder: r.recorder, Outcome: out, Wall: out.Elapsed}
	run.Paused = r.task.clock.pauses.Elapsed()
	run.IsJob = origin.isJob
	run.Note = origin.note
	run.OtherProgram = origin.otherProgram
	run.Corrected = origin.corrected
	run.Repeats = origin.repeats
	run.Dir = origin.dir
	run.From = origin.from
	run.Unarchived = r.task.archiver.Load().unarchived()
	run.Team.Workers = min(cmp.Or(job.Spec.Workers, r.workers), limits.Processors())
	plan.Name = origin.name
	if err := plan.UpdateBuilds(r.dir, origin.sample); err != nil {
		return nil, err
	}
	return plan.Summarize(run)
}

// workersOf counts the workers of all members.
func (r *recording) workersOf(job *control.Job) int {
	n := 0
	for m, name := range job.Members {
		each, own := job.Spec.Workers, 0
		if each == 0 {
			each = r.workersAt(name)
		}
		for _, owner := range job.Owner {
			if owner == m {
				own++
			}
		}
		n += min(each, own)
	}
	return n
}

// keep stores the job's result on disk, and returns its encoding for the Raft log. The result has
// no summary if the model failed, whether during the run or in computing its results.
func (r *recording) keep(s *summary.Summary, load *loadReading, failure error) ([]byte, error) {
	id := r.task.job.ID
	if failure != nil {
		s = nil
	}
	files, err := r.storage.resultFiles(id, s)
	if err != nil {
		return nil, fmt.Errorf("listing the files of %s: %w", id, err)
	}
	res := &result{
		Recorder: r.self, Files: files, Reached: min(r.end.at, r.task.plan.Program.End),
		End: plannedEnd(r.task.plan.Program, r.end.at), Wall: r.task.clock.Elapsed(), Load: load,
	}
	if failure != nil {
		res.Failure = failure.Error()
	}
	if s != nil {
		res.Events, res.Interrupted = s.Events, s.Interrupted
		text, err := s.JSON()
		if err != nil {
			return nil, err
		}
		res.Summary = string(text)
	}
	if err := r.store.finish(id, res); err != nil {
		return nil, err
	}
	data, err := json.Marshal(res)
	if err == nil && len(data) > maxLoggedResultBytes {
		res.Summary = ""
		data, err = json.Marshal(res)
	}
	return data, err
}
