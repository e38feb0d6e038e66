package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/server/internal/replica"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// executorHost holds what an executor needs from its node. Its functions may be called from any
// goroutine.
type executorHost struct {
	// models lists the models that a scenario may name.
	models []sim.Model
	// frames provides the memory for event frames. It is nil in some tests.
	frames    *nodeloop.Frames
	lastFault *lastFault
	// monitor is Node.monitor.
	monitor *crash.Link
	// self is the name of the node.
	self string
	// workers is the number of regions that this node runs in parallel, unless the job overrides
	// it.
	workers int
	// capacity is passed on as node.PartOptions.Capacity.
	capacity float64
	// workersAt returns the number of workers of any node, or 1 if that is unknown.
	workersAt func(node string) int
	store     store
	// storage keeps the checkpoints and the output of jobs.
	storage storage
	// brief is what the parent of a local run tells its nodes. It is zero on any other node.
	brief saved.Brief
	// disk is Config.disk.
	disk checkpoint.Disk
	log  *slog.Logger
	// input passes an input to the agent.
	input func(control.Input)
	// deliver sends a payload to a node, waiting while the link is full.
	deliver func(ctx context.Context, to string, payload []byte) error
	// wake signals the loop to call Collect. It does not block.
	wake func()
	// unpacker sets up the bundles of jobs.
	unpacker plan.Unpacker
	// spare is Config.spare.
	spare *plan.Spare
	// pagingFile creates a paging file.
	pagingFile func() (*paging.File, error)
	// archive is nil if the node has no archive.
	archive *lazyArchive
	// takesClosing is set if jobs archive a closing checkpoint, as those of ranks do.
	takesClosing bool
	// disposable is control.Config.Disposable.
	disposable bool
	// runName returns the name of a job's run in the archive.
	runName func(job string) string
	// job returns a job from the replicated state, or nil.
	job func(id string) *control.Job
	// commitCommand appends a command to the Raft log.
	commitCommand func(context.Context, control.Command) error
	// results gives the results of jobs a second copy. It is nil in some tests.
	results *resultCopies
	// noteAttempt is Node.noteAttempt.
	noteAttempt func(control.StoreAttempt)
	// readLog is Node.readLog.
	readLog func(context.Context) error
	// peers makes calls to other nodes.
	peers *calls.Peers
	// room waits until the links can take another piece of a result or restored checkpoint.
	room func(ctx context.Context, to string) error
	// unacknowledged returns the bytes that the link to a node still holds. It is nil in some tests.
	unacknowledged func(to string) int
	// full reports whether the links are backlogged.
	full func() bool
}

// executor runs this member's part of one job at a time. It implements control.Executor, whose
// methods are called from the loop and do not block.
type executor struct {
	executorHost
	// bundle returns the data of a complete bundle in the replicated state, or nil. It is called
	// from the loop.
	bundle func(hash string) []byte
	task   *task
	// replicaStore stores the checkpoints of the job that was prepared last. It may be nil.
	replicaStore atomic.Pointer[replica.Store]
	stores       stores
	// copies is nil in some tests.
	copies *copies
	// archiver copies the job's checkpoints to the archive. It is nil until a checkpoint to copy is
	// committed, and again after stopArchiver.
	archiver atomic.Pointer[archiver]
	// group tracks the goroutines of all tasks.
	group sync.WaitGroup
	// recordings holds, by job ID, a channel that is closed when the job's latest recording on this
	// node has stopped writing. The entry is removed then.
	recordings sync.Map
	// published is the current task, or nil, for readers outside the loop.
	published atomic.Pointer[task]
	// backlog is the value of Collected.Backlog that Collect returned last, for detecting a change.
	backlog bool
	// resigned is the reason why this node can no longer work, or nil while it can.
	resigned atomic.Pointer[string]
	// lastPaging is the file of the last task that has paged, or nil.
	lastPaging atomic.Pointer[paging.File]
	journals   journals
	watches    modelWatches
}

var _ control.Executor = (*executor)(nil)

// task is this member's part of one epoch of a job.
type task struct {
	job      *control.Job
	me       int
	ctx      context.Context
	cancel   context.CancelFunc
	clock    jobClock
	crowding crowding

	// prepare sets plan, run, start, part and recording before the Prepared input is sent. The loop
	// uses them only once ready is set.
	plan *plan.Plan
	run  *saved.Run
	// paging is nil unless the job pages.
	paging *paging.File
	// start is the state of the recording at the checkpoint that the epoch resumes from.
	start        saved.Recording
	part         *node.Part
	adder        *record.Adder  // nil if the members sum nothing
	export       *agents.Export // nil unless the job writes its agents
	recording    *recording     // nil except on the recorder
	replicaStore *replica.Store
	saves        saves
	// undelivered counts the members, this one included, that have yet to deliver all their pieces of
	// the checkpoint that the epoch resumes from.
	undelivered atomic.Int64
	fetched     *fetched
	// trouble is the reason why the archive cannot be read, if any.
	trouble atomic.Pointer[string]
	// archiver is that of the task's epoch. It is nil until there is a checkpoint to copy.
	archiver atomic.Pointer[archiver]
	ended    bool
	// hasToldRefusal is set once Collect has returned the refusal of an observation.
	hasToldRefusal bool
	// ready is set once prepare has succeeded.
	ready atomic.Bool
}

func (s *task) records() bool { return s.me == s.job.Recorder }

// errDropped ends work that belongs to a dropped task.
var errDropped = errors.New("the job was dropped")

// errNotPrepared is returned by calls that need a prepared task when there is none.
var errNotPrepared = errors.New("internal error: no job is set up here; please report it")

// Prepare implements control.Executor.
func (e *executor) Prepare(job *control.Job, me int) {
	if e.task != nil {
		e.Drop("another job is starting")
	}
	s := &task{job: job, me: me, fetched: newFetched(e.store.dir, job.Epoch, e.log)}
	s.crowding.growth = footprint.NewGuard()
	watched, leave := e.watches.of(job.ID).Include(crash.Blame(context.Background(), job))
	defer leave()
	s.ctx, s.cancel = context.WithCancel(watched)
	s.replicaStore = e.replicaStoreFor(job)
	e.task, e.backlog = s, false
	e.published.Store(s)
	s.clock.follow(job)
	data := e.bundle(job.Bundle)
	e.group.Go(func() {
		err := errors.New("its scenario is not in the log of this node")
		if data != nil {
			err = guard("the setup of "+job.ID, func() error { return e.prepare(s, data) })
		}
		s.ready.Store(err == nil)
		// Drop releases only a task that is ready, so this goroutine releases a task that failed or
		// was dropped during its setup.
		dropped := s.ctx.Err() != nil
		if err != nil || dropped {
			s.release()
			s.paging.Collect()
		}
		if dropped {
			return
		}
		if err != nil {
			err = cmp.Or(s.pagingFault(), blameDisk(err))
		}
		if bad, ok := errors.AsType[*unreadable](err); ok {
			e.input(bad.asInput(s)) // the coordinator starts another epoch
			return
		}
		p := control.Prepared{Epoch: job.Epoch}
		if err != nil {
			e.lastFault.note(err)
			p.Err, p.Elsewhere = err.Error(), errors.As(err, new(*control.Unable))
		}
		e.input(p)
	})
}

// prepare sets up a task. It may take a long time.
func (e *executor) prepare(s *task, data []byte) error {
	if err := e.monitor.Begin(s.ctx, s.job); err != nil {
		return err
	}
	spec := s.job.Spec
	member := plan.Member{Job: s.job, Index: s.me, Spare: e.spare}
	member.Team.Workers = min(cmp.Or(s.job.Spec.Workers, e.workers), limits.Processors())
	member.RegionsIn = e.brief.RegionsIn
	member.ParsedIn = e.brief.ParsedIn
	err := e.openPaging(s)
	if err != nil {
		return err
	}
	unpacker := e.unpacker
	unpacker.Paging = s.paging
	if s.plan, err = unpacker.UnpackFor(member, data, e.models); err != nil {
		return err
	}
	if s.ctx.Err() != nil {
		return errDropped
	}
	if err := e.storage.admit(s); err != nil {
		return err
	}
	o := node.PartOptions{
		Owner: s.job.Owner, Sheets: s.job.Sheets, Map: s.job.Map(), Me: s.me, Workers: e.workers, Bins: s.plan.Bins(), Wake: e.wake,
		Trace: s.plan.Traces(), Capacity: e.capacity, Hop: s.job.Hop, Checkpoints: true, // any job may be handed over
	}
	if err := s.plan.SetUpMember(s.ctx, s.job, &o); err != nil {
		return err
	}
	p := s.plan.Program
	s.plan.SetGoverned(s.job.Gate.IsGoverned())
	if s.job.Gate != nil {
		if p.Journal, err = e.journals.open(s.ctx, s.job.ID, e.job, p.Journal); err != nil {
			return err
		}
	}
	program, run := s.plan.Program, s.plan.Saved(saved.PolicyOf(spec.Checkpoints))
	s.run = &run
	o.Observe, o.Places = s.plan.IsObserved(), s.plan.Places()
	if program.Tracks != nil && !s.records() {
		program.Tracks.Added = nil
	}
	if err := cmp.Or(e.setUpAdder(s, &o), e.setUpExport(s)); err != nil {
		return err
	}
	if e.frames != nil {
		o.Memory = e.frames
	}
	if spec.Workers > 0 {
		o.Workers = spec.Workers
	}
	if from := s.job.Restore; from != nil {
		o.Restore = &node.RestoredFrom{At: from.At}
		o.SetUpAgain = s.plan.AnotherProgram
		s.undelivered.Store(int64(len(s.job.Members)))
	}
	o.Freedom = choice.FreedomFor(spec.Balance)
	o.Export = s.export
	if s.part, err = node.NewPart(s.ctx, program, o); err != nil {
		return err
	}
	if s.records() {
		ended, err := e.storage.claimRecording(s)
		if err != nil {
			return err
		}
		if err := e.record(s); err != nil {
			ended()
			return err
		}
		e.group.Go(func() {
			defer ended()
			s.recording.run()
		})
	}
	s.part.Start()
	return nil
}

// release frees a task's resources. It waits for running handlers.
func (s *task) release() {
	s.cancel()
	if s.part != nil {
		s.part.Stop()
	}
	s.fetched.close()
}

// current returns the current task, or errNotPrepared unless that is ready.
func (e *executor) current() (*task, error) {
	if e.task == nil || !e.task.ready.Load() {
		return nil, errNotPrepared
	}
	return e.task, nil
}

// Shape implements control.Executor.
func (e *executor) Shape() control.Shape {
	s, err := e.current()
	if err != nil {
		return control.Shape{}
	}
	return s.part.Shape()
}

// State implements control.Executor.
func (e *executor) State() []control.RegionState {
	s, err := e.current()
	if err != nil {
		return nil
	}
	return s.part.State()
}

// Grant implements control.Executor.
func (e *executor) Grant(grants []lbts.Grant) error {
	s, err := e.current()
	if err != nil {
		return err
	}
	s.clock.grant()
	return s.part.Grant(grants)
}

// WindowWidth implements control.Executor.
func (e *executor) WindowWidth() sim.Duration {
	s, err := e.current()
	if err != nil {
		return 0
	}
	return s.part.WindowWidth()
}

// Speculate implements control.Executor.
func (e *executor) Speculate(end sim.Time) {
	if s, err := e.current(); err == nil {
		s.part.Speculate(end)
	}
}

// Speculated implements control.Executor.
func (e *executor) Speculated() control.Speculated {
	s, err := e.current()
	if err != nil {
		return control.Speculated{}
	}
	speculated := s.part.Speculated()
	speculated.Crowded = speculated.Promising && s.crowding.check(len(s.job.Members), footprint.Free)
	return speculated
}

// Open implements control.Executor.
func (e *executor) Open(end sim.Time, needs []lbts.Need) error {
	s, err := e.current()
	if err != nil {
		return err
	}
	if end > 0 {
		s.clock.grant()
	}
	return s.part.Open(end, needs)
}

// Hold implements control.Executor.
func (e *executor) Hold(on bool) {
	s, err := e.current()
	if err != nil {
		return
	}
	if !on {
		s.clock.begin() // start the clock even if this member's regions have no events
	}
	s.part.Hold(on)
}

// Collect implements control.Executor.
func (e *executor) Collect() control.Collected {
	s, err := e.current()
	if err != nil {
		return control.Collected{}
	}
	c := s.part.Collect()
	c.Backlog = e.full()
	if r := s.recording; r != nil {
		c.Backlog = c.Backlog || r.full()
		if refused := r.sink.Refused(); refused != nil {
			c.Failure = refused
			c.Changed = c.Changed || !s.hasToldRefusal
			s.hasToldRefusal = true
		}
	}
	c.Fault = cmp.Or(c.Fault, s.pagingFault())
	e.lastFault.note(c.Fault)
	if why := e.resigned.Load(); why != nil && c.Fault == nil {
		c.Fault = &control.Unable{Err: errors.New(*why)}
	}
	if c.Backlog != e.backlog {
		e.backlog, c.Changed = c.Backlog, true
	}
	return c
}

// Receive implements control.Executor.
func (e *executor) Receive(from int, n uint64, data []byte) error {
	s, err := e.current()
	if err != nil {
		return err
	}
	return s.part.Receive(from, n, data)
}

// Cut implements control.Executor. It recovers from panics, because encoding the states of
// migrating entities may run model code.
func (e *executor) Cut(t sim.Time) (parcels [][]byte, err error) {
	s, err := e.current()
	if err != nil {
		return nil, err
	}
	// With one processor, the coordinator's request to the others has not been written yet.
	runtime.Gosched()
	err = catchPanic("a cut", func() error {
		parcels, err = s.part.Cut(t)
		return err
	})
	return parcels, err
}

// TakeParcel implements control.Executor.
func (e *executor) TakeParcel(from int, data []byte) error {
	s, err := e.current()
	if err != nil {
		return err
	}
	return catchPanic("a cut", func() error { return s.part.TakeParcel(from, data) })
}

// EndCut implements control.Executor.
func (e *executor) EndCut() (next []sim.Time, err error) {
	s, err := e.current()
	if err != nil {
		return nil, err
	}
	err = catchPanic("a cut", func() error {
		next, err = s.part.EndCut()
		return err
	})
	return next, err
}

// Finish implements control.Executor.
func (e *executor) Finish(at sim.Time, how control.Ending, _ string) {
	s, err := e.current()
	if err != nil || s.ended {
		return
	}
	s.ended = true
	s.clock.grant()
	s.clock.end()
	s.saves.cancel()
	if s.recording != nil {
		s.recording.finish(at, how)
	}
	e.group.Go(func() {
		s.part.Stop()
		if err := e.sendResult(s, at, how); err != nil && s.ctx.Err() == nil {
			e.input(control.Recording{Epoch: s.job.Epoch, Err: err.Error()})
		}
	})
}

// Drop implements control.Executor.
func (e *executor) Drop(reason string) {
	s := e.task
	if s == nil {
		return
	}
	crash.Absolve()
	e.task = nil
	e.published.CompareAndSwap(s, nil)
	e.log.Info("job dropped", "job", s.job.ID, "epoch", s.job.Epoch, "reason", reason)
	s.cancel()
	if s.ready.Load() {
		file := s.paging
		e.group.Go(func() {
			s.release()
			file.Collect()
		})
	}
}

// Record implements control.Executor.
func (e *executor) Record(from int, n uint64, data []byte) error {
	return e.giveRecorder(work{kind: frameWork, from: from, n: n, data: data})
}

// Floor implements control.Executor.
func (e *executor) Floor(at sim.Time, frames []uint64) error {
	return e.giveRecorder(work{kind: floorWork, at: at, frames: frames})
}

// RecordFinal implements control.Executor.
func (e *executor) RecordFinal(from int, data []byte, last bool) error {
	return e.giveRecorder(work{kind: finalWork, from: from, data: data, last: last})
}

func (e *executor) giveRecorder(w work) error {
	s, err := e.current()
	if err != nil {
		return err
	}
	if s.recording == nil {
		return fmt.Errorf("internal error: member %d of %s is not the recorder; please report it", s.me, s.job.ID)
	}
	s.recording.put(w)
	return nil
}

// resign makes the next Collect report that this node cannot work for the job. It may be called
// from any goroutine.
func (e *executor) resign(why string) {
	e.resigned.Store(&why)
	e.wake()
}

// stop drops the job and waits until all of the executor's goroutines have ended, ctx is done, or
// a call of the model is stuck.
func (e *executor) stop(ctx context.Context) error {
	e.Drop("the node is shutting down")
	e.stopArchiver()
	done := wait.Go(func() {
		all := func(*openStore) bool { return true }
		e.closeStores(all)
		e.group.Wait()
		e.closeStores(all) // a reader may have opened another
	})
	return e.awaitUnlessStuck(ctx, done)
}
