package server

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/simnode/simnode/internal/base/alarm"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

const (
	// tickEvery is the interval between ticks of the protocol's state machines. A run's progress
	// never depends on a tick.
	tickEvery = 50 * time.Millisecond
	// retryEvery is the interval between attempts to send on a full link.
	retryEvery = time.Millisecond
	// maxInboxBytes is the size of the inbox in bytes above which receiving from links blocks.
	maxInboxBytes = 64 << 20
	// maxOutboxBytes is the size of the outbox in bytes above which the run slows down.
	maxOutboxBytes = 8 << 20
	// maxInboxResultPieces is the number of this member's pieces of a result or restore in the inbox
	// at which loop.room blocks.
	maxInboxResultPieces = 8
)

// links connects this node to its peers.
type links = nodeloop.Links

// loop is the goroutine that drives the node's message loop in real time, as its nodeloop.Host.
type loop struct {
	links
	core  *nodeloop.Loop
	agent *control.Agent
	coord *control.Coordinator
	exec  *executor
	// propose appends a command to the Raft log in the background.
	propose func(control.Command)
	log     *slog.Logger
	start   time.Time

	// woken is set when the executor has something to collect.
	woken  atomic.Bool
	signal chan struct{}
	// handled tells spin that inputs have been handled. It is closed when the loop has exited.
	handled chan struct{}
	asks    chan positionRequest
	// ended is closed when the loop has exited.
	ended chan struct{}

	mu      sync.Mutex
	hasRoom *sync.Cond
	inbox   nodeloop.Inbox
	// bytes is the size of the messages in the inbox, and finals the number of result pieces in it.
	bytes, finals int
	over          bool

	// taken holds the inputs being processed. Only the loop's goroutine uses it.
	taken      nodeloop.Inbox
	grantWaits prometheus.Histogram
	// samples holds a sampler for each run that this node coordinates.
	samples map[string]*sampler

	published atomic.Pointer[loopStatus]
	// state is the last replicated state that was put into the inbox.
	state atomic.Pointer[control.State]
	// observers are given the positions of their jobs after every batch of inputs.
	observers atomic.Pointer[[]*jobGate]
}

// positionRequest asks for the coordinator's position in a job.
type positionRequest struct {
	job   string
	reply chan control.Position
}

// runStatus is what the coordinator knows of a run.
type runStatus struct {
	control.CoordinatorStatus
	// rate is the number of events per second.
	rate float64
}

// loopStatus is a snapshot of the loop's state for other goroutines.
type loopStatus struct {
	// runs holds the runs that this node coordinates, in order of submission.
	runs        []runStatus
	coordCounts control.CoordinatorCounts
	agent       control.AgentStatus
	agentCounts control.AgentCounts
	inputs      int
	outputs     int64
	at          time.Time
}

// run returns the status of a run, or nil if this node does not coordinate it.
func (s *loopStatus) run(job string) *runStatus {
	for i := range s.runs {
		if s.runs[i].Job == job {
			return &s.runs[i]
		}
	}
	return nil
}

func newLoop(self, boot string, cfg control.Config, exec *executor, log *slog.Logger) *loop {
	cfg.Horizon = cmp.Or(cfg.Horizon, 250*time.Millisecond)
	l := &loop{
		agent: control.NewAgent(self, boot, cfg, exec), coord: control.NewCoordinator(self, cfg), exec: exec,
		log: log, start: time.Now(), signal: make(chan struct{}, 1), asks: make(chan positionRequest), ended: make(chan struct{}),
		handled: make(chan struct{}, 1),
	}
	l.hasRoom = sync.NewCond(&l.mu)
	l.grantWaits = prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "simnode_grant_wait_seconds", Help: "Time from a report by this node to its next grant or window.",
		Buckets: []float64{1e-5, 2.5e-5, 5e-5, 1e-4, 2.5e-4, 5e-4, 1e-3, 2.5e-3, 5e-3, 1e-2, 2.5e-2, 5e-2, 0.1, 0.25, 0.5, 1, 2.5},
	})
	l.core = nodeloop.New(nodeloop.Config{
		Self: self, Boot: boot, Agent: &timedAgent{agent: l.agent, waits: l.grantWaits}, Coordinator: l.coord, Host: l, BacklogBytes: maxOutboxBytes,
	})
	l.state.Store(&control.State{})
	l.observers.Store(new([]*jobGate))
	l.publish(0)
	return l
}

// wake signals that the executor has something to collect. It does not block.
func (l *loop) wake() {
	if !l.woken.Swap(true) {
		l.notify()
	}
}

func (l *loop) notify() { wait.Signal(l.signal) }

// put adds an input to the inbox. It does not block.
func (l *loop) put(in control.Input) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(in, 0)
}

func (l *loop) add(in control.Input, size int) {
	switch in := in.(type) {
	case control.FinalPart, control.RestorePiece:
		l.finals++
	case control.Applied:
		l.state.Store(in.State)
	}
	l.inbox.Add(in)
	l.bytes += size
	l.notify()
}

// receive adds a message of size bytes from another node to the inbox. It blocks while the inbox is
// full.
func (l *loop) receive(in control.Input, size int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.bytes > maxInboxBytes && !l.over {
		l.hasRoom.Wait()
	}
	l.add(in, size)
}

// room waits until both the inbox and the links can take another piece of a result or of a restored
// checkpoint. It also returns when the loop exits or ctx is done.
func (l *loop) room(ctx context.Context, _ string) error {
	stop := context.AfterFunc(ctx, l.unblock)
	defer stop()
	l.mu.Lock()
	defer l.mu.Unlock()
	for (l.finals >= maxInboxResultPieces || l.full()) && !l.over && ctx.Err() == nil {
		l.hasRoom.Wait()
	}
	return ctx.Err()
}

// unblock wakes the goroutines that are blocked in room or receive, so that they check again.
func (l *loop) unblock() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hasRoom.Broadcast()
}

// full reports whether the outbox is backlogged.
func (l *loop) full() bool { return l.core.Outbox().Backlogged() }

// run processes inputs until ctx is done.
func (l *loop) run(ctx context.Context) {
	tick := time.NewTicker(tickEvery)
	defer tick.Stop()
	retry := time.NewTimer(time.Hour)
	defer retry.Stop()
	due := alarm.New()
	defer due.Close()
	defer l.close()
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.signal:
			for l.take() {
				l.handleInputs()
			}
			wait.Signal(l.handled)
		case <-due.C:
			l.take()
			l.taken.Add(control.Due{})
			l.handleInputs()
		case ask := <-l.asks:
			l.take()
			l.handleInputs()
			ask.reply <- l.coord.PositionOf(ask.job)
		case <-retry.C:
			l.handleInputs()
		case <-tick.C:
			l.take()
			l.taken.Add(control.Tick{})
			inputs := l.taken.Len()
			l.handleInputs()
			l.publish(inputs)
		}
		if at, needed := l.coord.NextDue(); needed {
			due.Set(at - time.Since(l.start))
		}
		if l.core.Outbox().Bytes() > 0 {
			retry.Reset(retryEvery)
		} else if wait := l.core.Wait(); wait > 0 {
			retry.Reset(wait)
		}
	}
}

// position returns the coordinator's position in a job after it has processed all earlier inputs.
func (l *loop) position(ctx context.Context, job string) (control.Position, error) {
	to := make(chan control.Position, 1)
	select {
	case l.asks <- positionRequest{job, to}:
		return <-to, nil
	case <-l.ended:
		return control.Position{}, context.Canceled
	case <-ctx.Done():
		return control.Position{}, ctx.Err()
	}
}

func (l *loop) close() {
	close(l.ended)
	close(l.handled)
	l.mu.Lock()
	l.over = true
	l.hasRoom.Broadcast()
	l.mu.Unlock()
}

// take moves the waiting inputs to l.taken and reports whether there are any.
func (l *loop) take() bool {
	l.mu.Lock()
	l.inbox, l.taken = l.taken, l.inbox
	l.bytes, l.finals = 0, 0
	l.hasRoom.Broadcast()
	l.mu.Unlock()
	if l.woken.Swap(false) {
		l.taken.Wake()
	}
	return !l.taken.Empty()
}

func (l *loop) handleInputs() {
	l.core.Turn(time.Since(l.start), &l.taken)
	for _, o := range *l.observers.Load() {
		o.position.Set(l.coord.PositionOf(o.id))
	}
}

// Propose implements nodeloop.Host.
func (l *loop) Propose(c control.Command) { l.propose(c) }

// SendFailed implements nodeloop.Host.
func (l *loop) SendFailed(to string, err error) {
	l.log.Debug("cannot send message", "to", to, "error", err)
}

// ExecutorEpoch implements nodeloop.Host.
func (l *loop) ExecutorEpoch() uint64 {
	if s := l.exec.task; s != nil {
		return s.job.Epoch
	}
	return 0
}

// BacklogEnded implements nodeloop.Host.
func (l *loop) BacklogEnded() {
	l.unblock()
	l.wake()
}

// Note implements nodeloop.Host.
func (l *loop) Note(n control.Note) {
	level := map[control.Level]slog.Level{control.Info: slog.LevelInfo, control.Warn: slog.LevelWarn, control.Alarm: slog.LevelError}[n.Level]
	fields := make([]any, len(n.Fields))
	for i, f := range n.Fields {
		fields[i] = f
	}
	l.log.Log(context.Background(), level, n.Text, fields...)
}

// publish stores a new loopStatus for other goroutines. inputs is the size of the last batch of
// inputs, for the metrics.
func (l *loop) publish(inputs int) {
	s := &loopStatus{
		coordCounts: l.coord.Counts(), agent: l.agent.Status(), agentCounts: l.agent.Counts(),
		inputs: inputs, outputs: l.core.Outbox().Bytes(), at: time.Now(),
	}
	samples := map[string]*sampler{}
	for _, job := range l.state.Load().Jobs {
		if !job.Active() {
			continue
		}
		run := runStatus{CoordinatorStatus: l.coord.StatusOf(job.ID)}
		if run.Running { // otherwise the sampler starts anew: the count jumps at a restore
			samples[job.ID] = cmp.Or(l.samples[job.ID], new(sampler))
			run.rate = samples[job.ID].rate(job.ID, eventsOf(&run.CoordinatorStatus), s.at)
		}
		if run.Job != "" {
			s.runs = append(s.runs, run)
		}
	}
	l.samples = samples
	l.published.Store(s)
}

// timedAgent measures how long an agent waits for a grant after reporting.
type timedAgent struct {
	agent *control.Agent
	waits prometheus.Observer
	// reported is the time of the first report since the last grant, or zero.
	reported time.Time
}

// Step implements nodeloop.Agent.
func (a *timedAgent) Step(now time.Duration, in control.Input) []control.Output {
	if h, ok := in.(control.Heard); ok && !a.reported.IsZero() {
		switch h.Message.(type) {
		case *control.Grants, *control.Window:
			a.waits.Observe(time.Since(a.reported).Seconds())
			a.reported = time.Time{}
		}
	}
	outputs := a.agent.Step(now, in)
	for _, out := range outputs {
		if s, ok := out.(control.Send); ok && a.reported.IsZero() {
			if _, ok := s.Message.(*control.Report); ok {
				a.reported = time.Now()
			}
		}
	}
	return outputs
}
